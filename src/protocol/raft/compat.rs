//! Public names of earlier releases. They keep working, and the documentation does not show them.

use crate::collections::SortedSet;
use crate::node::{NodeId, RuleSet};
use crate::{Entry, Index, Membership, Message, Params, Rules, State, Store, Term, Timer};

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

    pub fn asks_first(&self) -> bool {
        self.uses_pre_vote()
    }

    pub fn fits(&self, own: Option<Term>, prev_log_term: Term) -> bool {
        self.passes_consistency_check(own, prev_log_term)
    }

    pub fn has_learned(&self, match_index: Index, last: Index, batch: u32) -> bool {
        self.has_caught_up(match_index, last, batch)
    }

    pub fn heeds_answers(&self) -> bool {
        self.adopts_term_from_responses()
    }

    pub fn is_named(&self, position: usize) -> bool {
        self.is_designated_leader(position)
    }

    pub fn joins_both(&self) -> bool {
        self.uses_joint_consensus()
    }

    pub fn keeps_log(&self) -> bool {
        self.persists_log()
    }

    pub fn keeps_vote(&self) -> bool {
        self.persists_vote()
    }

    pub fn leads_on(&self, is_member: bool) -> bool {
        self.stays_leader(is_member)
    }

    pub fn lease_lets_stand(&self, is_sticky: bool) -> bool {
        self.lease_allows_election(is_sticky)
    }

    pub fn rests_after_vote(&self) -> bool {
        self.resets_timer_on_vote()
    }

    pub fn stands_again(&self) -> bool {
        self.retries_election()
    }

    pub fn watches_leader(&self) -> bool {
        self.has_election_timeout()
    }

    pub fn who_learns_first(
        &self,
        members: &Membership,
        voters: &SortedSet<NodeId>,
        has_caught_up: impl Fn(NodeId) -> bool,
    ) -> Option<Vec<NodeId>> {
        self.required_learners(members, voters, has_caught_up)
    }
}

#[doc(hidden)]
impl State {
    pub fn may_stand(&self, me: NodeId) -> bool {
        self.may_campaign(me)
    }
}

#[doc(hidden)]
impl Store {
    pub fn apply_unasked(&mut self, entry: &Entry) {
        self.apply_without_result(entry);
    }
}

#[doc(hidden)]
impl Message {
    pub fn has_term(&self) -> bool {
        self.has_valid_term()
    }
}

#[doc(hidden)]
impl Params {
    pub fn patience_ms(&self) -> u64 {
        self.convergence_timeout_ms()
    }
}

fn is_on(rules: &Rules, id: &str) -> bool {
    rules.is_on(Rules::find(id).expect("a released rule keeps its id"))
}
