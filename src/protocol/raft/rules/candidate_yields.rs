//! A candidate steps down on a higher term.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "candidate_yields",
    title: "A candidate steps down on a higher term",
    source: "Raft §5.1; the raft-conference talk",
    breaks_without: "Two candidates keep incrementing their terms, and neither votes for the other.",
    default: true,
};

impl Rules {
    /// Whether a candidate adopts the higher term of another candidate.
    pub fn candidate_yields(&self) -> bool {
        self.term && self.candidate_yields
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use consensus_lab_testing::bench::on_and_off;

    #[test]
    fn a_candidate_yields_only_with_terms() {
        assert_eq!(on_and_off(CARD.id, Rules::candidate_yields), (true, false));
        let without_terms = |rules: &Rules| Rules { term: false, ..*rules }.candidate_yields();
        assert_eq!(on_and_off(CARD.id, without_terms), (false, false), "no term is higher");
    }
}
