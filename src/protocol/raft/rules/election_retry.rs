//! Retry an election that times out.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "election_retry",
    title: "Retry an election that times out",
    source: "Raft §5.2; the raft-conference talk",
    breaks_without: "After a split vote, both candidates wait forever.",
    default: true,
};

impl Rules {
    /// Whether a candidate tries again after a while.
    pub fn retries_election(&self) -> bool {
        self.election_retry
    }
}
