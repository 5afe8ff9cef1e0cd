//! A restarted node numbers its start on disk before it makes a change. `versions::starts` has the mechanism.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "count_starts",
    title: "Count starts on disk, so that no change’s id repeats",
    source: "Added to the original design",
    breaks_without: "A restarted node can reuse the id of a deleted value, and its new value is then deleted too.",
    default: true,
};

impl Rules {
    /// Whether ids include the number of the start. Only changes with versions have ids.
    pub(crate) fn counts_starts(&self) -> bool {
        self.count_starts && self.has_versions()
    }
}
