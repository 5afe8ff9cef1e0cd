//! What is too old is ignored without an answer.

use crate::node::RuleCard;

use super::Rules;
use crate::numbers::Term;

pub const CARD: RuleCard = RuleCard {
    id: "silent_refusal",
    title: "Outdated messages get no reply",
    source: "The talk, A8",
    breaks_without: "This is the talk’s wording. An old leader learns of its end only when the new one reaches it.",
    default: false,
};

impl Rules {
    /// Whether a leader that is not followed is told of the later term.
    pub fn answers_old_leader(&self, own: Term, theirs: Term) -> bool {
        self.answers_stale() && theirs < own
    }

    /// Whether a stale message is answered with the own term.
    pub fn answers_stale(&self) -> bool {
        !self.silent_refusal
    }
}
