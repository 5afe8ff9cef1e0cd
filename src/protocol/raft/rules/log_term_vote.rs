//! The election restriction: the log with the later last term is more up to date; if the terms are equal, the longer
//! one is.

use crate::node::RuleInfo;

use super::Rules;
use crate::numbers::{Index, Term};

pub const CARD: RuleInfo = RuleInfo {
    id: "log_term_vote",
    title: "Vote only for an up-to-date log",
    source: "Raft §5.4.1; the raft-conference talk",
    breaks_without: "A node with a longer log but an earlier last term wins and erases entries that a majority had.",
    default: true,
};

impl Rules {
    /// Whether a candidate's log is at least as up to date as the voter's. Each is given as (last term, last index).
    pub fn is_up_to_date(&self, own: (Term, Index), theirs: (Term, Index)) -> bool {
        if self.log_term_vote { theirs >= own } else { self.is_as_long(own.1, theirs.1) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_longer_log_of_an_earlier_term_is_not_up_to_date() {
        let rules = Rules::default();
        assert!(!rules.is_up_to_date((1, 2), (0, 4)));
        assert!(rules.is_up_to_date((1, 2), (2, 1)));
        assert!(!rules.is_up_to_date((1, 2), (1, 1)));
        assert!(Rules { log_term_vote: false, ..rules }.is_up_to_date((1, 2), (0, 4)), "then the length decides");
    }
}
