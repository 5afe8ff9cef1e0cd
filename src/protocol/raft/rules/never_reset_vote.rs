//! A follower never resets its vote.

use crate::node::RuleInfo;

use super::Rules;
use crate::state::Role;

pub const CARD: RuleInfo = RuleInfo {
    id: "never_reset_vote",
    title: "A follower never resets its vote",
    source: "The code of the raft-conference talk",
    breaks_without: "This is what the code of raft-conference does. With it, a follower only ever votes once.",
    default: false,
};

impl Rules {
    /// Whether a node that adopts a higher term as a follower is free to vote in it.
    pub fn frees_vote(&self, was: Role) -> bool {
        !self.never_reset_vote || was != Role::Follower
    }

    /// Whether a follower checks a candidate's term.
    pub fn follower_heeds_candidates(&self) -> bool {
        !self.never_reset_vote
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_follower_keeps_its_vote_and_a_candidate_does_not() {
        let variant = Rules { never_reset_vote: true, ..Rules::default() };
        assert!(!variant.frees_vote(Role::Follower) && variant.frees_vote(Role::Candidate));
        assert!(Rules::default().frees_vote(Role::Follower));
    }
}
