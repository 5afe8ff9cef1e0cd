//! Reject messages from an earlier term.

use crate::node::RuleInfo;

use super::Rules;
use crate::numbers::Term;

pub const CARD: RuleInfo = RuleInfo {
    id: "ignore_stale",
    title: "Reject messages from an earlier term",
    source: "Raft §5.1; the raft-conference talk",
    breaks_without: "A stale leader temporarily overwrites the new leader's entries.",
    default: true,
};

impl Rules {
    /// Whether a message from term `theirs` is rejected as stale.
    pub fn is_stale(&self, own: Term, theirs: Term) -> bool {
        self.term && self.ignore_stale && theirs < own
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_earlier_term_is_stale() {
        assert!(Rules::default().is_stale(2, 1));
        assert!(!Rules::default().is_stale(2, 2));
        assert!(!Rules { ignore_stale: false, ..Rules::default() }.is_stale(2, 1));
        assert!(!Rules { term: false, ..Rules::default() }.is_stale(2, 0), "nothing is stale without terms");
    }
}
