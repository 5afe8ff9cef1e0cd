//! Who hears a leader takes no part in an election.

use crate::node::{Delay, RuleCard};

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "leader_stickiness",
    title: "A node that hears its leader ignores elections",
    source: "Thesis §4.2.3",
    breaks_without: "A server that was removed, or hears nobody, disrupts a cluster that works.",
    default: true,
};

impl Rules {
    /// Whether a leader itself ignores elections.
    pub fn is_leader_sticky(&self, hears_majority: bool) -> bool {
        self.leader_stickiness && hears_majority
    }

    /// Whether a request for a vote is not heeded: this node heard a leader lately, or leads and heard a majority
    /// lately, and the leader did not send the candidate.
    pub fn is_disruptive(&self, is_sticky: bool, is_transfer: bool) -> bool {
        self.leader_stickiness && is_sticky && !is_transfer
    }

    /// Whether a node keeps the time since it heard a leader, or as a leader a majority.
    pub fn remembers_leader(&self) -> bool {
        self.leader_stickiness
    }

    /// After how long a leader looks whether it still hears a majority; `None`: it does not look.
    pub fn next_quorum_check(&self, no_leader_ms: u32) -> Option<Delay> {
        ((self.check_quorum || self.leader_stickiness) && self.acknowledges()).then(|| Delay::exactly(no_leader_ms))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leader_watches_for_a_majority_to_step_down_or_to_heed_no_candidate() {
        let rules = |check_quorum, leader_stickiness, commit| Rules {
            check_quorum,
            leader_stickiness,
            commit,
            incremental: false,
            ..Rules::default()
        };
        assert!(
            rules(true, false, true).next_quorum_check(9).is_some()
                && rules(false, true, true).next_quorum_check(9).is_some()
        );
        assert!(rules(false, false, true).next_quorum_check(9).is_none());
        assert!(rules(true, true, false).next_quorum_check(9).is_none(), "it hears nobody");
    }

    #[test]
    fn a_candidate_that_the_leader_sent_is_heeded_all_the_same() {
        let rules = Rules::default();
        assert!(rules.is_disruptive(true, false));
        assert!(!rules.is_disruptive(true, true) && !rules.is_disruptive(false, false));
    }
}
