//! Public names of earlier releases. They keep working, and the documentation does not show them.

use super::plan::{Fix, Scenario, Verdict};
use crate::view::Exhibit;

pub use super::NetworkFault as Weather;
pub use super::act::{envelope_kind as letter_kind, write_envelope as write_letter};
pub use super::config_warnings::config_warnings as hindrances;
pub use super::diagnostic::Diagnostic as Complaint;
pub use super::expectation::Operator as Relation;
pub use super::plan::PlannedAction as Deed;
pub use super::redundancy::redundant_lines_with as sift_with;
pub use super::script_cursor::ScriptCursor as Deeds;

#[doc(hidden)]
impl Scenario {
    #[must_use]
    pub fn mended<P: Exhibit>(&self, fix: &Fix) -> Self {
        self.with_fix(fix)
    }

    pub fn hindrances(&self) -> Vec<String> {
        self.config_warnings()
    }

    pub fn last_deed_ms(&self) -> u64 {
        self.last_planned_ms()
    }
}

#[doc(hidden)]
impl Verdict {
    pub fn fixed_by(&self) -> &[String] {
        self.fix().map_or(&[], |fix| &fix.by)
    }
}
