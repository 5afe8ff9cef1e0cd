//! A candidate follows whatever leader it hears, an old one too.

use crate::node::RuleCard;

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "follow_any_leader",
    title: "A candidate follows whatever leader it hears, an old one too",
    source: "The talk, B10",
    breaks_without: "This is what the talk’s code does. A candidate gives up for a leader that it then refuses.",
    default: false,
};

impl Rules {
    /// Whether a candidate gives up for a leader of an earlier term, too.
    pub fn follows_any_leader(&self) -> bool {
        self.candidate_steps_down && self.follow_any_leader
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use consensus_lab_testing::bench::on_and_off;

    #[test]
    fn a_candidate_gives_up_for_an_old_leader_as_the_talk_has_it_alone() {
        assert_eq!(on_and_off(CARD.id, Rules::follows_any_leader), (true, false));
        let stays = |rules: &Rules| Rules { candidate_steps_down: false, ..*rules }.follows_any_leader();
        assert_eq!(on_and_off(CARD.id, stays), (false, false));
    }
}
