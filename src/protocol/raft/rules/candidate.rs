//! A node must win an election to become leader.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "candidate",
    title: "Candidates ask for votes",
    source: "Raft §5.2; the raft-conference talk",
    breaks_without: "An isolated node makes itself leader, so there are two leaders.",
    default: true,
};

impl Rules {
    /// Whether a node requests votes when its election timeout expires. Otherwise it becomes leader immediately.
    pub fn asks_for_votes(&self) -> bool {
        self.candidate
    }
}
