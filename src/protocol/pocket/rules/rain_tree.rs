//! Broadcast along a tree (RainTree).

use crate::broadcast::raintree::{levels, places};
use crate::node::{NodeId, RuleInfo};

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "rain_tree",
    title: "Broadcast along a tree (RainTree)",
    source: "RainTree: at each level, send to the nodes one third and two thirds of the way along the list",
    breaks_without: "The source of a broadcast sends it directly to every other node.",
    default: true,
};

impl Rules {
    /// Whether a node forwards a broadcast that it received at this level. A leaf does not.
    pub fn passes_on(&self, reached: u8) -> bool {
        self.rain_tree && reached > 1
    }

    /// The nodes to which the source (the first of the ring) sends a copy that must not be forwarded: all others
    /// without a tree, and the redundant targets with one.
    pub fn direct_recipients(&self, ring: &[NodeId]) -> Vec<NodeId> {
        if !self.rain_tree {
            return ring.iter().skip(1).copied().collect();
        }
        let first = places(ring.len(), levels(ring.len())).filter_map(|place| ring.get(place).copied());
        self.redundant_recipients(first.collect())
    }
}
