//! Reset the vote count in each round.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "count_anew",
    title: "Reset the vote count in each round",
    source: "Fixes a bug in the first implementation",
    breaks_without: "One voter's votes from several rounds add up, so a leader has more votes than voters.",
    default: true,
};

impl Rules {
    /// Whether a candidate forgets the votes of earlier rounds.
    pub fn counts_per_round(&self) -> bool {
        self.count_anew
    }

    /// A candidate's vote count after another vote, given the number of voters and the previous count.
    pub fn count_votes(&self, voters: usize, counted: u32) -> u32 {
        if self.count_anew { u32::try_from(voters).unwrap_or(u32::MAX) } else { counted.saturating_add(1) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use consensus_lab_testing::bench::on_and_off;

    #[test]
    fn a_voter_counts_once() {
        assert_eq!(on_and_off(CARD.id, |rules: &Rules| rules.count_votes(2, 2)), (2, 3));
    }
}
