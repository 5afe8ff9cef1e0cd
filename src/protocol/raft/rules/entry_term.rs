//! Entries record their term.

use crate::node::RuleInfo;

use super::Rules;
use crate::numbers::Term;

pub const CARD: RuleInfo = RuleInfo {
    id: "entry_term",
    title: "Entries record their term",
    source: "Raft §5.3; the raft-conference talk",
    breaks_without: "Two different entries at the same index cannot be distinguished.",
    default: true,
};

impl Rules {
    /// The term that a leader of this term gives its entries.
    pub fn entry_term(&self, current: Term) -> Term {
        if self.entry_term { current } else { 0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use consensus_lab_testing::bench::on_and_off;

    #[test]
    fn an_entry_carries_the_term_of_its_leader() {
        let term_in = |current| on_and_off(CARD.id, |rules: &Rules| rules.entry_term(current));
        assert_eq!((term_in(3), term_in(4)), ((3, 0), (4, 0)));
        assert_eq!(term_in(0), (0, 0), "before the first election");
    }
}
