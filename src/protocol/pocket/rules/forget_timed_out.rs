//! A request that timed out is forgotten.

use crate::error::StreamError;
use crate::node::RuleCard;

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "forget_timed_out",
    title: "A request that timed out is forgotten",
    source: "Bug 4 of the first implementation",
    breaks_without: "Its answer, when it comes late after all, breaks the socket.",
    default: true,
};

impl Rules {
    /// Whether a request without an answer stays in the list of those that wait.
    pub fn keeps_request(&self, is_timed_out: bool) -> bool {
        !(self.forget_timed_out && is_timed_out)
    }

    /// How the socket breaks at the answer to a request that timed out and is still listed; `None` if it is dropped.
    pub fn late_answer_error(&self, nonce: u32) -> Option<StreamError> {
        (!self.forget_timed_out).then_some(StreamError::LateAnswer(nonce))
    }
}
