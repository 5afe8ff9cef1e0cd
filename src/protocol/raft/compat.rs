//! Public names of earlier releases. They keep working, and the documentation does not show them.

use super::message::Timer;
use super::rules::Rules;
use crate::node::RuleBook;

pub use super::numbers::INDEX_MAX;
pub use super::state::PENDING_MAX;
pub use super::storage::entry::{ClientSession as Session, WORD_CHARS_MAX};
pub use super::storage::log::LOG_ENTRIES_MAX;
pub use super::storage::store::{CLIENTS_MAX, KEYS_MAX, PARTS_MAX};

#[doc(hidden)]
#[expect(non_upper_case_globals, reason = "they stand in for variants")]
impl Timer {
    pub const NoLeader: Self = Self::ElectionTimeout;
    pub const Election: Self = Self::Candidacy;
}

#[doc(hidden)]
impl Rules {
    pub fn counts_terms(&self) -> bool {
        is_on(self, "term")
    }

    pub fn keeps_what_is_behind(&self) -> bool {
        is_on(self, "incremental") && is_on(self, "consistency_check")
    }

    pub fn learns_first(&self) -> bool {
        is_on(self, "learners")
    }

    pub fn may_stand(&self, is_sticky: bool) -> bool {
        !(is_on(self, "lease_read") && is_sticky)
    }

    pub fn sends_periodically(&self) -> bool {
        is_on(self, "replicate")
    }
}

fn is_on(rules: &Rules, id: &str) -> bool {
    rules.is_on(Rules::find(id).expect("a released rule keeps its id"))
}
