//! State for replacing unreachable hosts: how often each host was replaced, and which nodes cannot reach the current
//! one.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;
use crate::node::NodeId;

/// Maximum number of times that a host is replaced, so that the choice stabilizes even if no node is well connected.
pub const REPLACED_MAX: u8 = 8;
/// Number of ticks after which a report of an unreachable host expires.
pub const ACCUSATION_TICKS: u8 = 12;

/// How often each host was replaced. Hosts that were never replaced are omitted.
pub type Counts = SortedMap<NodeId, u8>;

/// A node's record of unreachable hosts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Replaced {
    pub(crate) counts: Arc<Counts>,
    /// The nodes that cannot reach this node's host, each with the ticks until its report expires.
    pub(crate) missed_by: SortedMap<NodeId, u8>,
    /// The number of consecutive ticks for which the reports have reached the threshold.
    pub(crate) ticks: u16,
}

impl Replaced {
    /// How often a node was replaced.
    pub fn count(&self, node: NodeId) -> u8 {
        self.counts.get(&node).copied().unwrap_or(0)
    }

    /// All counts, if there are any.
    pub fn counts(&self) -> Option<Arc<Counts>> {
        (!self.counts.is_empty()).then(|| Arc::clone(&self.counts))
    }

    /// Clears the reports when the host changes.
    pub fn clear_accusations(&mut self) {
        self.missed_by = SortedMap::new();
        self.ticks = 0;
    }

    /// Discards the reports of nodes in the host's peer list, since the host evidently reaches them.
    pub fn host_reaches(&mut self, listed: &[NodeId]) {
        self.missed_by.retain(|node, _| listed.binary_search(node).is_err());
    }
}
