//! Each election starts a new, numbered term.

use crate::node::RuleInfo;

use super::Rules;
use crate::numbers::{TERM_MAX, Term};

pub const CARD: RuleInfo = RuleInfo {
    id: "term",
    title: "Terms",
    source: "Raft §5.1; the raft-conference talk",
    breaks_without: "Nodes cannot distinguish a stale leader from the current one, so their logs flip with every \
                     heartbeat.",
    default: true,
};

impl Rules {
    /// Whether one term is later than another. Always false without terms.
    pub fn is_later_term(&self, term: Term, than: Term) -> bool {
        self.term && term > than
    }

    /// The term that a leader of this term puts on what it sends.
    pub fn stamp(&self, current: Term) -> Term {
        if self.term { current } else { 0 }
    }

    /// Whether a term differs from the node's current term.
    pub fn is_of_other_term(&self, own: Term, theirs: Term) -> bool {
        self.term && theirs != own
    }

    /// Whether this term can have no candidates. The first election starts term 1.
    pub fn is_no_election(&self, term: Term) -> bool {
        self.term && term == 0
    }

    /// The term of a new election; `None` on overflow.
    pub fn next_term(&self, current: Term) -> Option<Term> {
        if !self.term {
            return Some(current);
        }
        (current < TERM_MAX).then_some(current + 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terms_grow_by_one_and_end_before_they_overflow() {
        assert_eq!(Rules::default().next_term(3), Some(4));
        assert_eq!(Rules::default().next_term(TERM_MAX), None);
        assert_eq!(Rules { term: false, ..Rules::default() }.next_term(0), Some(0));
    }

    #[test]
    fn without_terms_all_messages_are_current() {
        let (rules, without) = (Rules::default(), Rules { term: false, ..Rules::default() });
        assert_eq!((rules.stamp(3), without.stamp(3)), (3, 0));
        assert!(rules.is_later_term(3, 2) && !rules.is_later_term(3, 3) && !without.is_later_term(3, 2));
        assert!(rules.is_of_other_term(3, 2) && !rules.is_of_other_term(3, 3) && !without.is_of_other_term(3, 0));
        assert!(rules.is_no_election(0) && !rules.is_no_election(1) && !without.is_no_election(0));
    }
}
