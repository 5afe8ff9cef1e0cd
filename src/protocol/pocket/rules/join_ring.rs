//! A new node announces itself, and nodes pass on whom they know. `catch_up` has the mechanism.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "join_ring",
    title: "Announce new nodes to the whole ring",
    source: "Added: RainTree assumes that all nodes have the same address book",
    breaks_without: "No node knows of one that is added later, so it misses their broadcasts.",
    default: true,
};

impl Rules {
    /// Whether the ring grows beyond the configured nodes and the open sockets.
    pub(crate) fn grows_ring(&self) -> bool {
        self.join_ring
    }
}
