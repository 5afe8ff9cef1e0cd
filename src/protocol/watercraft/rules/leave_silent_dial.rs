//! A newcomer stops waiting for dials that neither succeed nor fail.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "leave_silent_dial",
    title: "A newcomer stops waiting for an unanswered dial",
    source: "Added to the original design",
    breaks_without: "A node that dials a paused peer when it starts serves no request until that peer resumes.",
    default: true,
};

/// As long as it waits for an introduction.
const TICKS_MAX: u8 = 8;

impl Rules {
    /// The count of the ticks that a newcomer has waited for its dials after one more; `None` if it stops waiting.
    pub(crate) fn count_dial_tick(&self, ticks: u8) -> Option<u8> {
        if self.leave_silent_dial { (ticks < TICKS_MAX).then_some(ticks + 1) } else { Some(ticks) }
    }
}
