//! The leader appends writes to its log.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "persist",
    title: "The leader appends writes to its log",
    source: "The raft-conference talk",
    breaks_without: "Writes are lost: no log contains them.",
    default: true,
};

impl Rules {
    /// Whether a leader appends a client's command to its log.
    pub fn stores_writes(&self) -> bool {
        self.persist
    }
}
