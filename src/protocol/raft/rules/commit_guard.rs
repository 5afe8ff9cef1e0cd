//! Reject a leader with a lower commit index.

use crate::node::RuleInfo;

use super::Rules;
use crate::numbers::Index;

pub const CARD: RuleInfo = RuleInfo {
    id: "commit_guard",
    title: "Reject a leader with a lower commit index",
    source: "The raft-conference talk",
    breaks_without: "In raft-conference, where votes do not compare logs, a node with an empty log wins and a \
                     committed entry is lost.",
    default: false,
};

impl Rules {
    /// Whether a follower rejects this leader because its own commit index is higher.
    pub fn refuses_commit(&self, own: Index, leader_commit: Index) -> bool {
        self.commit_guard && leader_commit < own
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_lower_commit_index_is_rejected() {
        let variant = Rules { commit_guard: true, ..Rules::default() };
        assert!(variant.refuses_commit(2, 1) && !variant.refuses_commit(2, 2));
        assert!(!Rules::default().refuses_commit(2, 1));
    }
}
