//! One vote per term.

use crate::node::{NodeId, RuleInfo};

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "vote_once",
    title: "One vote per term",
    source: "Raft §5.2; the raft-conference talk",
    breaks_without: "Two candidates can win in the same term.",
    default: true,
};

impl Rules {
    /// Whether a node may vote for this candidate, given its earlier vote.
    pub fn may_vote_for(&self, voted_for: Option<NodeId>, candidate: NodeId) -> bool {
        !self.vote_once || voted_for.is_none_or(|voted_for| voted_for == candidate && !self.never_reset_vote)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_vote_is_repeated_for_the_same_candidate_and_given_to_no_other() {
        let (rules, one, other) = (Rules::default(), NodeId(1), NodeId(2));
        assert!(rules.may_vote_for(None, one) && rules.may_vote_for(Some(one), one));
        assert!(!rules.may_vote_for(Some(one), other));
        assert!(Rules { vote_once: false, ..Rules::default() }.may_vote_for(Some(one), other));
        let variant = Rules { never_reset_vote: true, ..Rules::default() };
        assert!(!variant.may_vote_for(Some(one), one), "raft-conference refuses even the same candidate");
    }
}
