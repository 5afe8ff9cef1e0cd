//! One node is the leader, and the others are followers.

use crate::node::RuleInfo;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "one_leader",
    title: "Single leader",
    source: "The raft-conference talk",
    breaks_without: "Every node accepts writes on its own, and the logs diverge.",
    default: true,
};

impl Rules {
    /// Whether the node at this position (from 1) is a designated leader, if leaders are designated at startup.
    pub fn is_designated_leader(&self, position: usize) -> bool {
        !self.one_leader || position == 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_is_named() {
        let rules = Rules::default();
        assert!(rules.is_designated_leader(1) && !rules.is_designated_leader(2));
        assert!(Rules { one_leader: false, ..rules }.is_designated_leader(2));
    }
}
