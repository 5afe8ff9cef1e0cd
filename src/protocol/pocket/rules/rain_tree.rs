//! A broadcast goes down a tree.

use crate::broadcast::raintree::{levels, places};
use crate::node::{NodeId, RuleCard};

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "rain_tree",
    title: "A broadcast goes down a tree",
    source: "RainTree: at each level to the nodes at one third and at two thirds of one's list",
    breaks_without: "Who broadcasts sends a message to every other node itself.",
    default: true,
};

impl Rules {
    /// Whether a node passes on a broadcast that reached it at this level: a leaf does not.
    pub fn passes_on(&self, reached: u8) -> bool {
        self.rain_tree && reached > 1
    }

    /// Who gets a copy that is not to be passed on from the first of a ring, which begins a broadcast: without a tree
    /// everybody else, with one those who are told twice.
    pub fn told_directly(&self, ring: &[NodeId]) -> Vec<NodeId> {
        if !self.rain_tree {
            return ring.iter().skip(1).copied().collect();
        }
        let first = places(ring.len(), levels(ring.len())).filter_map(|place| ring.get(place).copied());
        self.told_twice(first.collect())
    }
}
