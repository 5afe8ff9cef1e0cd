//! A newcomer gives up on peers that do not introduce it.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "leave_silent_contact",
    title: "A newcomer gives up on a silent contact",
    source: "Added: the README has timeouts only for members and the host",
    breaks_without: "A newcomer whose contact crashed behind a cut link asks it for an introduction forever.",
    default: true,
};

/// How often a newcomer repeats its request. That outlasts any round trip that the ping timeout allows by default.
const REPEATS_MAX: u8 = 8;

impl Rules {
    /// The count of a newcomer's repeated requests after one more; `None` if it gives up instead.
    pub(crate) fn count_request(&self, repeats: u8) -> Option<u8> {
        if self.leave_silent_contact { (repeats < REPEATS_MAX).then_some(repeats + 1) } else { Some(repeats) }
    }
}
