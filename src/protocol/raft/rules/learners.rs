//! A new server learns the log before it votes.

use crate::collections::SortedSet;
use crate::node::{NodeId, RuleCard};

use super::Rules;
use crate::members::membership::Membership;
use crate::message::Change;
use crate::numbers::Index;

pub const CARD: RuleCard = RuleCard {
    id: "learners",
    title: "A new server learns the log before it votes",
    source: "Thesis §4.2.1; Raft §6",
    breaks_without: "A new server counts for the majority before it has the log: one crash more, and nothing is committed.",
    default: true,
};

impl Rules {
    /// Whether a change asks for a learner where there are none.
    pub fn refuses_learner(&self, change: &Change) -> bool {
        !self.learners && matches!(change, Change::Learn(_))
    }

    /// The new ones among the coming voters, if they are to be learners for now: none votes before all have learned.
    pub fn who_learns_first(
        &self,
        members: &Membership,
        voters: &SortedSet<NodeId>,
        has_learned: impl Fn(NodeId) -> bool,
    ) -> Option<Vec<NodeId>> {
        let new: Vec<NodeId> = voters.iter().copied().filter(|node| !members.voters.contains(node)).collect();
        let is_ready = |node: &NodeId| members.learners.contains(node) && has_learned(*node);
        (self.learners && !new.iter().all(is_ready)).then_some(new)
    }

    /// Whether a learner may vote now: it has answered, and what it lacks fits in one message.
    pub fn has_learned(&self, match_index: Index, last: Index, batch: u32) -> bool {
        match_index > 0 && last.saturating_sub(match_index) <= batch.into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_learner_votes_when_it_lacks_no_more_than_a_message() {
        let rules = Rules::default();
        assert!(!rules.has_learned(0, 3, 64), "it never answered");
        assert!(!rules.has_learned(35, 100, 64));
        assert!(rules.has_learned(36, 100, 64));
    }
}
