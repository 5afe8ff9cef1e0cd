//! Disconnected nodes count as representatives if too few are left without them.

use crate::collections::SortedSet;
use crate::node::{NodeId, RuleInfo};

use super::Rules;

pub const CARD: RuleInfo = RuleInfo {
    id: "count_absent",
    title: "Count disconnected nodes if too few are left",
    source: "Added: PBFT tolerates one fault in four because a faulty replica stays a member",
    breaks_without: "When one of four nodes crashes it leaves the peer tables, and three are too few to begin a round.",
    default: true,
};

impl Rules {
    /// The participants of a round: the peer table or, if that has fewer than `len_min` nodes, all nodes that this one
    /// stays connected to. All of those count towards the quorum's size, so two small groups cannot both reach one.
    pub(crate) fn representatives(
        &self,
        table: &SortedSet<NodeId>,
        wanted: &SortedSet<NodeId>,
        len_min: usize,
    ) -> Vec<NodeId> {
        let absent = wanted.iter().filter(|_| self.count_absent && table.len() < len_min);
        table.iter().chain(absent).copied().collect::<SortedSet<NodeId>>().iter().copied().collect()
    }

    /// Whether nodes that have left can make up for a small cluster.
    pub(crate) fn counts_absent(&self) -> bool {
        self.count_absent
    }
}
