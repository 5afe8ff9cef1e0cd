//! Prefer the leader with the later term.

use crate::message::Leader;
use crate::node::{Roster, RuleInfo};

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "leader_by_term",
    title: "Prefer the leader with the later term",
    source: "Fixes a bug in the first implementation",
    breaks_without: "When two networks merge, each peer table is the larger one in turn, and two leaders remain.",
    default: true,
};

impl Rules {
    /// Whether a node adopts the leader of a peer's table. Each side is given as its leader and its table size.
    pub fn adopts(&self, roster: &Roster, own: (Option<Leader>, u32), theirs: (Option<Leader>, u32)) -> bool {
        let Some(their_leader) = theirs.0 else { return false };
        match own.0 {
            Some(own_leader) if self.leader_by_term => their_leader.comes_before(own_leader, roster),
            None if self.leader_by_term => true,
            own_leader if theirs.1 == own.1 => self.wins_tie(roster, own_leader, their_leader),
            _ => theirs.1 > own.1,
        }
    }

    /// Whether a node switches to another leader of the same term. Two such leaders are legitimate, because there is no
    /// election below four nodes.
    pub fn prefers(&self, roster: &Roster, own: Leader, theirs: Leader) -> bool {
        self.leader_by_term && theirs.term == own.term && theirs.is_named_before(own, roster)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::samples::leader;
    use consensus_lab_testing::bench::roster;

    #[test]
    fn a_later_term_wins_and_then_the_smaller_name() {
        let rules = Rules { leader_by_term: true, ..Rules::default() };
        let adopts = |own, theirs| rules.adopts(&roster(3), own, theirs);
        assert!(adopts((leader(1, 0), 9), (leader(2, 1), 2)) && !adopts((leader(2, 1), 2), (leader(1, 0), 9)));
        assert!(adopts((leader(1, 1), 2), (leader(1, 0), 2)) && !adopts((leader(1, 0), 2), (leader(1, 1), 9)));
        assert!(adopts((None, 9), (leader(1, 2), 1)) && !adopts((leader(1, 2), 1), (None, 9)));
    }

    #[test]
    fn in_the_original_design_only_a_larger_table_wins() {
        let rules = Rules { leader_by_term: false, tie_smaller_leader: false, ..Rules::default() };
        let adopts = |own, theirs| rules.adopts(&roster(3), own, theirs);
        assert!(adopts((leader(2, 0), 2), (leader(1, 1), 3)));
        assert!(!adopts((leader(1, 1), 2), (leader(2, 0), 2)) && !adopts((None, 2), (leader(1, 0), 2)));
    }
}
