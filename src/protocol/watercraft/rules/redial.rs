//! Nodes dial again those that they remember.

use crate::node::{NodeId, RuleCard};

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "redial",
    title: "Nodes dial again those that they remember",
    source: "A fault of the first implementation",
    breaks_without: "A healed partition stays apart, and a node that starts again stays alone.",
    default: true,
};

impl Rules {
    /// Whether rounds of redialling go on at a node that wants so many connections and has so many.
    pub fn redials(&self, wanted: usize, open: usize) -> bool {
        self.redial && open < wanted
    }

    /// Whom of those that it remembers a node dials when it starts again.
    pub fn dialled_at_start(&self, remembered: impl Iterator<Item = NodeId>) -> Vec<NodeId> {
        if self.redial { remembered.collect() } else { Vec::new() }
    }
}
