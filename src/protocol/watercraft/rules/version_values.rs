//! Values have versions, so that a host with an old register cannot undo later changes. `versions` has the mechanism.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "version_values",
    title: "Give values versions, and keep the newer one in a merge",
    source: "Added to the original design",
    breaks_without: "A host that returns from a pause or a partition undoes the changes that were made without it.",
    default: true,
};

impl Rules {
    /// Whether the register has versions. They serve only to merge registers, so they need that rule too.
    pub(crate) fn has_versions(&self) -> bool {
        self.version_values && self.merge_registers
    }
}
