//! No reply to stale messages.

use crate::node::RuleInfo;

use super::Rules;
use crate::numbers::Term;

pub const CARD: RuleInfo = RuleInfo {
    id: "silent_refusal",
    title: "No reply to stale messages",
    source: "The raft-conference talk",
    breaks_without: "This is how raft-conference describes it. With it, a stale leader steps down only when the new \
                     leader reaches it.",
    default: false,
};

impl Rules {
    /// Whether a rejected leader is sent the later term.
    pub fn answers_old_leader(&self, own: Term, theirs: Term) -> bool {
        self.answers_stale() && theirs < own
    }

    /// Whether a stale message gets a reply with the current term.
    pub fn answers_stale(&self) -> bool {
        !self.silent_refusal
    }
}
