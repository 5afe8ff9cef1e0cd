//! Replicate writes immediately.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "push",
    title: "Replicate writes immediately",
    source: "Raft §5.3; the raft-conference talk",
    breaks_without: "A write waits for the next heartbeat.",
    default: true,
};

impl Rules {
    /// Whether a leader sends entries as soon as it has them.
    pub fn sends_at_once(&self) -> bool {
        self.push
    }
}
