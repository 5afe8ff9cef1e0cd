//! Commit only when a majority has the whole log.

use crate::node::RuleInfo;

use super::Rules;
use crate::numbers::Index;

pub const CARD: RuleInfo = RuleInfo {
    id: "commit_when_equal",
    title: "Commit only when a majority has the whole log",
    source: "The raft-conference talk",
    breaks_without: "This is what raft-conference does. With it, a leader that keeps receiving writes commits nothing.",
    default: false,
};

impl Rules {
    /// Whether a leader whose log ends at `last` may commit when a majority has stored it up to `majority`.
    pub fn has_enough(&self, majority: Index, last: Index) -> bool {
        !self.commit_when_equal || majority == last
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn with_the_rule_a_majority_needs_the_whole_log() {
        let variant = Rules { commit_when_equal: true, ..Rules::default() };
        assert!(variant.has_enough(5, 5) && !variant.has_enough(3, 5));
        assert!(Rules::default().has_enough(3, 5));
    }
}
