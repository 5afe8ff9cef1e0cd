//! A long leader timeout is for slow links. It does not delay the repair of a lost message.

use crate::node::RuleInfo;
use crate::params::Params;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "repeat_votes",
    title: "Repeat votes during a long leader timeout",
    source: "Added: the design documents send each message only once",
    breaks_without: "After heavy loss, one more lost vote stops a healthy network for sixteen leader timeouts.",
    default: true,
};

impl Rules {
    /// The part of a leader timeout after which a node repeats its messages: the timeout after its first doubling.
    pub(crate) fn repeat_interval_ms(&self, params: &Params, timeout_ms: u32) -> u32 {
        let repeats = self.repeat_votes && self.agrees_on_members(params);
        if repeats { timeout_ms.min(params.leader_timeout_ms.saturating_mul(2)) } else { timeout_ms }
    }
}
