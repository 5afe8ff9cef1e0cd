//! A candidate steps down even for a stale leader.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "follow_any_leader",
    title: "A candidate steps down even for a stale leader",
    source: "The raft-conference talk",
    breaks_without: "This is what the code of raft-conference does. With it, a candidate steps down for a leader that \
                     it then rejects.",
    default: false,
};

impl Rules {
    /// Whether a candidate also steps down for a leader of an earlier term.
    pub fn follows_any_leader(&self) -> bool {
        self.candidate_steps_down && self.follow_any_leader
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use consensus_lab_testing::bench::on_and_off;

    #[test]
    fn following_a_stale_leader_requires_candidate_steps_down() {
        assert_eq!(on_and_off(CARD.id, Rules::follows_any_leader), (true, false));
        let stays = |rules: &Rules| Rules { candidate_steps_down: false, ..*rules }.follows_any_leader();
        assert_eq!(on_and_off(CARD.id, stays), (false, false));
    }
}
