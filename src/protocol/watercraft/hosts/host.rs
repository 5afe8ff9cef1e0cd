//! Which node is the host: all choose by the same order, so they need no votes.

use std::cmp::Ordering;

use crate::node::{Context, NodeId, Roster};

use crate::WaterCraft;
use crate::state::State;

impl State {
    /// Whether one node is better placed to be host than another: whoever was replaced less often, then by the policy.
    pub fn prefers(&self, roster: &Roster, one: NodeId, other: NodeId) -> bool {
        match self.replaced.count(one).cmp(&self.replaced.count(other)) {
            Ordering::Less => true,
            Ordering::Equal => self.policy.prefers(roster, one, other),
            Ordering::Greater => false,
        }
    }

    /// The best placed of this node and its peers, those left out that it has passed over.
    pub fn best_host(&self, ctx: &Context<WaterCraft>) -> NodeId {
        let mut best = ctx.me;
        for (node, peer) in self.peers() {
            if !peer.is_passed_over && self.prefers(&ctx.roster, node, best) {
                best = node;
            }
        }
        best
    }
}
