//! A leader steps down on a higher term.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "leader_steps_down",
    title: "A leader steps down on a higher term",
    source: "Raft §5.1; the raft-conference talk",
    breaks_without: "Two leaders of different terms coexist.",
    default: true,
};

impl Rules {
    /// Whether a leader adopts a higher term.
    pub fn leader_yields(&self) -> bool {
        self.term && self.leader_steps_down
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use consensus_lab_testing::bench::on_and_off;

    #[test]
    fn a_leader_yields_only_with_terms() {
        assert_eq!(on_and_off(CARD.id, Rules::leader_yields), (true, false));
        let without_terms = |rules: &Rules| Rules { term: false, ..*rules }.leader_yields();
        assert_eq!(on_and_off(CARD.id, without_terms), (false, false), "no term is higher");
    }
}
