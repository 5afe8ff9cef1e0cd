//! The leader hands its office on.

use crate::collections::SortedSet;
use crate::node::{NodeId, Roster, RuleCard};

use super::Rules;

pub const CARD: RuleCard = RuleCard {
    id: "rotate_leader",
    title: "Leaders take turns",
    source: "it-chain's architecture text",
    breaks_without: "A leader that leaves out what others bring does so for as long as it is there.",
    default: false,
};

impl Rules {
    /// Whether a leader hands on after its time.
    pub fn rotates(&self) -> bool {
        self.rotate_leader
    }

    /// To whom of its table a leader hands on: the next in the order of names. `None` if it stays in office.
    pub fn successor(&self, roster: &Roster, table: &SortedSet<NodeId>, leader: NodeId) -> Option<NodeId> {
        self.rotate_leader.then(|| {
            let order = roster.in_order(table.iter().copied().collect());
            let place = order.iter().position(|node| *node == leader).unwrap_or(0);
            order[(place + 1) % order.len()]
        })
    }
}
