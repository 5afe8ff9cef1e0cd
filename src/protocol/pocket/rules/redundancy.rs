//! Send twice to the tree's first two targets.

use crate::node::{NodeId, RuleInfo};

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "redundancy",
    title: "Send twice to the tree's first two targets",
    source: "RainTree, redundancy layer: specified but never implemented",
    breaks_without: "If a node at the top of the tree fails to read its only copy, it gets no other.",
    default: true,
};

impl Rules {
    /// The first targets to which the source of a broadcast sends a second copy.
    pub fn redundant_recipients(&self, first: Vec<NodeId>) -> Vec<NodeId> {
        if self.redundancy { first } else { Vec::new() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_the_rule_no_second_copy_is_sent() {
        let recipients =
            |redundancy| Rules { redundancy, ..Rules::default() }.redundant_recipients(vec![NodeId(1)]).len();
        assert_eq!([true, false].map(recipients), [1, 0]);
    }
}
