//! The leader keeps the members in step with the peers. `agreement/roll_call.rs` decides when.

use crate::node::RuleInfo;
use crate::params::Params;

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "manage_members",
    title: "Admit newcomers and remove absent members",
    source: "Added: in the design documents, peers join and leave freely",
    breaks_without: "Members that have left count forever, until too few are left for a quorum.",
    default: true,
};

impl Rules {
    /// Whether the leader changes the members without being asked.
    pub(crate) fn manages_members(&self, params: &Params) -> bool {
        self.manage_members && self.agrees_on_members(params)
    }

    /// Whether exactly two thirds of the members can be a quorum.
    pub(crate) fn allows_least_quorum(&self) -> bool {
        self.manage_members
    }

    /// The fewest of these members that can agree on a block. Two thirds of 3k members are enough: two such quorums
    /// share k members, and at most k - 1 lie.
    pub(crate) fn least_quorum(&self, members: usize) -> usize {
        let usual = self.quorum(members) as usize;
        if self.manage_members { usual.min((2 * members).div_ceil(3)) } else { usual }
    }
}
