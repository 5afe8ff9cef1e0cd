//! What a node knows of hosts that others could not reach: how often each was replaced, and who misses its own.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;
use crate::node::NodeId;

/// So often a host is replaced at most: where nobody reaches enough others, somebody has to stay.
pub const REPLACED_MAX: u8 = 8;
/// For so many ticks a member remembers who did not reach its host.
pub const MISSES_TICKS: u8 = 12;

/// How often each host was replaced; those that never were are not in it.
pub type Counts = SortedMap<NodeId, u8>;

/// What a node knows of hosts that others could not reach.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replaced {
    pub(crate) counts: Arc<Counts>,
    /// Who does not reach this node's host, each with the ticks for which that is remembered.
    pub(crate) missed_by: SortedMap<NodeId, u8>,
    /// For how many ticks they have been too many.
    pub(crate) ticks: u16,
}

// Where nobody ever missed a host, a state has the fingerprint that it had before there was this to know.
impl Hash for Replaced {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        if *self != Self::default() {
            (&self.counts, &self.missed_by, self.ticks).hash(hasher);
        }
    }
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

    /// There is another host: nobody has missed it yet.
    pub fn begin_anew(&mut self) {
        self.missed_by = SortedMap::new();
        self.ticks = 0;
    }

    /// The host lists these, so it reaches them.
    pub fn host_reaches(&mut self, listed: &[NodeId]) {
        self.missed_by.retain(|node, _| listed.binary_search(node).is_err());
    }
}
