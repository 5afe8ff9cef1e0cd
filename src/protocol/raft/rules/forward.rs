//! Forward writes to the leader.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "forward",
    title: "Forward writes to the leader",
    source: "The raft-conference talk",
    breaks_without: "A write sent to a follower never reaches a log.",
    default: true,
};

impl Rules {
    /// Whether a non-leader forwards client requests.
    pub fn forwards(&self) -> bool {
        self.forward
    }
}
