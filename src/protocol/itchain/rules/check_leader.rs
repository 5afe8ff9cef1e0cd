//! Check on the leader when a candidate asks for a vote.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "check_leader",
    title: "Dial the leader when a candidate asks for a vote",
    source: "Added: the design documents assume that every node notices a closed connection",
    breaks_without: "Nodes that were cut off when the leader crashed follow it forever, and refuse to elect another.",
    default: true,
};

impl Rules {
    /// Whether a follower that is asked for its vote dials its leader again, and gives it up if that fails. Nor does
    /// it then follow, on the word of others, a leader that it has lost.
    pub(crate) fn checks_leader(&self) -> bool {
        self.check_leader
    }
}
