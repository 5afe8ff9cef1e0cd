//! Tell a candidate about the current leader.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "tell_candidates",
    title: "Tell a candidate about the current leader",
    source: "Added: in the design documents, a node that has a leader does not reply",
    breaks_without: "A node that only loses its connection to the leader remains a candidate forever, and no node \
                     replies.",
    default: true,
};

impl Rules {
    /// Whether a node that has a leader answers a candidate with its table.
    pub fn informs_candidates(&self) -> bool {
        self.tell_candidates
    }
}
