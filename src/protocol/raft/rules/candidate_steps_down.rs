//! A candidate steps down for a leader.

use crate::node::RuleInfo;

use super::Rules;
use crate::numbers::Term;

pub const CARD: RuleInfo = RuleInfo {
    id: "candidate_steps_down",
    title: "A candidate steps down for a leader",
    source: "Raft §5.2; the raft-conference talk",
    breaks_without: "A candidate remains a candidate forever, even though it hears from a leader.",
    default: true,
};

impl Rules {
    /// Whether a candidate becomes a follower on hearing from a leader of term `heard`. Stale leaders are ignored.
    pub fn follows_heard_leader(&self, own: Term, heard: Term) -> bool {
        self.candidate_steps_down && !self.is_stale(own, heard)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leader_of_the_same_term_is_followed_and_one_of_an_earlier_term_is_not() {
        let rules = Rules::default();
        assert!(rules.follows_heard_leader(3, 3) && rules.follows_heard_leader(3, 4));
        assert!(!rules.follows_heard_leader(3, 2));
        assert!(!Rules { candidate_steps_down: false, ..Rules::default() }.follows_heard_leader(3, 3));
    }
}
