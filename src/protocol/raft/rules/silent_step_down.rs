//! A candidate steps down without replying.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "silent_step_down",
    title: "A candidate steps down without replying",
    source: "The raft-conference talk",
    breaks_without: "This is what the code of raft-conference does. With it, the vote is granted one election later.",
    default: false,
};

impl Rules {
    /// Whether a node that steps down because of a request for votes answers that request.
    pub fn answers_when_yielding(&self) -> bool {
        !self.silent_step_down
    }
}
