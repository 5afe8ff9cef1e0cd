//! A leader steps down for a candidate with a higher term.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "leader_heeds_candidates",
    title: "A leader steps down for a candidate with a higher term",
    source: "Raft §5.1; the raft-conference talk",
    breaks_without: "A leader that no node follows any more blocks the election of the only node with a complete log.",
    default: true,
};

impl Rules {
    /// Whether a leader adopts the higher term of a candidate.
    pub fn leader_heeds_candidates(&self) -> bool {
        self.term && self.leader_heeds_candidates
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use consensus_lab_testing::bench::on_and_off;

    #[test]
    fn a_leader_yields_to_a_candidate_only_with_terms() {
        assert_eq!(on_and_off(CARD.id, Rules::leader_heeds_candidates), (true, false));
        let without_terms = |rules: &Rules| Rules { term: false, ..*rules }.leader_heeds_candidates();
        assert_eq!(on_and_off(CARD.id, without_terms), (false, false), "no term is higher");
    }
}
