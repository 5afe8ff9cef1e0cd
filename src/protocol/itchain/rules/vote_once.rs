//! One vote per election.

use crate::ledger::disk::Ballot;
use crate::node::{NodeId, RuleInfo};

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "vote_once",
    title: "One vote per election",
    source: "The P2P component's design document (July 2018)",
    breaks_without: "One node votes for two candidates, and both become leader.",
    default: true,
};

impl Rules {
    /// Whether a node may vote for this candidate, given its earlier vote.
    pub fn may_vote_for(&self, ballot: Ballot, candidate: NodeId) -> bool {
        let is_free = ballot.voted_for.is_none_or(|voted_for| self.terms && voted_for == candidate);
        !self.vote_once || (is_free && !ballot.is_forgotten)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn node_votes_for_only_one_candidate() {
        let rules = Rules { vote_once: true, terms: true, ..Rules::default() };
        let (one, other) = (NodeId(1), NodeId(2));
        assert!(
            rules.may_vote_for(Ballot::new(1, None), one)
                && rules.may_vote_for(Ballot::new(1, Some(one)), one)
                && !rules.may_vote_for(Ballot::new(1, Some(one)), other)
        );
        assert!(!rules.may_vote_for(Ballot::forgotten(1), one));
        let original = Rules { terms: false, ..rules.clone() };
        assert!(
            !original.may_vote_for(Ballot::new(1, Some(one)), one),
            "without terms a second request may be of a second election"
        );
        assert!(Rules { vote_once: false, ..rules }.may_vote_for(Ballot::new(1, Some(one)), other));
    }
}
