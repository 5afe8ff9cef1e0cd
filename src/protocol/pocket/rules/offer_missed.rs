//! Save broadcasts, and compare them with a peer that may have missed some. `crate::catch_up` has the mechanism.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "offer_missed",
    title: "Send a returning node the broadcasts that it has missed",
    source: "Added: anti-entropy with the peers that have failed to answer",
    breaks_without: "A node misses a broadcast for good if it is away for long, or if its neighbours crash.",
    default: true,
};

impl Rules {
    /// Whether nodes keep an archive. It takes over where repeated offers fail, so it needs their rules too.
    pub(crate) fn catches_up(&self) -> bool {
        self.offer_missed && self.clean_up && self.offer_again
    }
}
