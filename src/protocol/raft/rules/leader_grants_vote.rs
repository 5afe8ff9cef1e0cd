//! A leader votes for a higher term without comparing logs.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "leader_grants_vote",
    title: "A leader votes for a higher term without comparing logs",
    source: "The raft-conference talk",
    breaks_without: "In raft-conference, the leader and the only node with a complete log prevent each other from \
                     leading.",
    default: false,
};

impl Rules {
    /// Whether a leader grants its vote without comparing logs.
    pub fn leader_grants_vote(&self) -> bool {
        self.leader_grants_vote
    }
}
