//! Followers remind a new leader of its turn until it answers.

use crate::node::RuleInfo;
use crate::params::Params;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "repeat_hand_over",
    title: "Repeat a hand-over until the new leader answers",
    source: "Added: the design documents send each message only once",
    breaks_without: "With rotation, one lost message leaves all nodes following a leader that does not know it.",
    default: true,
};

impl Rules {
    /// How long a follower waits to hear from a new leader; `None` if it never asks. The leader's first status poll
    /// comes in half of this time.
    pub(crate) fn hand_over_timeout_ms(&self, params: &Params) -> Option<u32> {
        (self.repeat_hand_over && self.rotates()).then(|| params.leader_timeout_ms.saturating_mul(2))
    }
}
