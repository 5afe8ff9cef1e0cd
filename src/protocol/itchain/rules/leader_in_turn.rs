//! In a view change, the term alone says which member is to lead.

use crate::node::RuleInfo;
use crate::params::Params;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "leader_in_turn",
    title: "The term determines the next leader",
    source: "Castro and Liskov, Practical Byzantine Fault Tolerance (1999)",
    breaks_without: "Nodes that have heard from different peers vote for different leaders in one term, and none wins.",
    default: true,
};

impl Rules {
    /// Whether the members take the terms of view changes in turn. With rotation, they take all terms in turn anyway.
    pub(crate) fn takes_turns(&self, params: &Params) -> bool {
        self.leader_in_turn && self.agrees_on_members(params) && !self.rotates()
    }
}
