//! Elect the leader by majority.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "majority",
    title: "Elect the leader by majority",
    source: "The P2P component's design document (July 2018) requires all votes",
    breaks_without: "If one node in the peer table is silent, no candidate ever gets all the votes.",
    default: true,
};

impl Rules {
    /// Whether a candidate can win without all votes.
    pub(crate) fn elects_by_majority(&self) -> bool {
        self.majority
    }

    /// The number of votes that a candidate needs from other nodes, given the size of its peer table.
    pub fn votes_needed(&self, size: u32) -> u32 {
        if self.majority { size / 2 } else { size.saturating_sub(1) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn with_its_own_vote_a_candidate_has_more_than_half() {
        let with = Rules { majority: true, ..Rules::default() };
        let without = Rules { majority: false, ..Rules::default() };
        for size in 1..9 {
            assert!(2 * (with.votes_needed(size) + 1) > size && 2 * with.votes_needed(size) <= size, "{size}");
            assert_eq!(without.votes_needed(size), size - 1);
        }
    }
}
