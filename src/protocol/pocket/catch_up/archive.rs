//! What a node keeps on disk for catching up: the latest broadcasts, and the nodes that it has learned of.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::{SortedMap, SortedSet};
use crate::node::{NODES_MAX, NodeId};
use crate::wire::domain_message::BroadcastId;
use crate::wire::summary::Inventory;

/// Maximum number of broadcasts in an archive.
pub const ARCHIVED_MAX: usize = 256;

/// An addition to the archive.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Entry {
    Member(NodeId),
    Broadcast(BroadcastId, Arc<str>),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Archive {
    /// The nodes of the ring besides the configured ones.
    pub members: SortedSet<NodeId>,
    /// In the order of arrival.
    broadcasts: Vec<(BroadcastId, Arc<str>)>,
    /// The highest evicted id of each source. Without it, two full archives would trade their oldest entries for ever.
    evicted: SortedMap<NodeId, BroadcastId>,
}

impl Archive {
    pub fn is_empty(&self) -> bool {
        self.members.is_empty() && self.broadcasts.is_empty()
    }

    pub fn is_within_bounds(&self) -> bool {
        self.broadcasts.len() <= ARCHIVED_MAX && self.members.len().max(self.evicted.len()) <= NODES_MAX
    }

    /// Whether it has this broadcast, or has evicted it or a later one of its source.
    pub fn covers(&self, id: BroadcastId) -> bool {
        let is_evicted = self.evicted.get(&id.source).is_some_and(|highest| id <= *highest);
        is_evicted || self.broadcasts.iter().any(|(other, _)| *other == id)
    }

    pub fn add(&mut self, entry: Entry) {
        match entry {
            Entry::Member(node) => _ = self.members.insert(node),
            Entry::Broadcast(id, _) if self.covers(id) => {}
            Entry::Broadcast(id, text) => self.broadcasts.push((id, text)),
        }
        if self.broadcasts.len() > ARCHIVED_MAX {
            self.evict();
        }
    }

    /// Evicts the lowest id of the oldest entry's source.
    fn evict(&mut self) {
        let oldest = self.broadcasts[0].0;
        let lowest = self.ids().filter(|id| id.source == oldest.source).fold(oldest, Ord::min);
        self.broadcasts.retain(|(id, _)| *id != lowest);
        self.evicted.insert(lowest.source, lowest);
    }

    pub(crate) fn ids(&self) -> impl Iterator<Item = BroadcastId> {
        self.broadcasts.iter().map(|(id, _)| *id)
    }

    pub fn inventory(&self) -> Inventory {
        Inventory { ids: self.ids().collect(), evicted: self.evicted.values().copied().collect() }
    }

    /// The broadcasts that a peer lacks, oldest first.
    pub fn missing_from(&self, theirs: &Inventory) -> impl Iterator<Item = &(BroadcastId, Arc<str>)> {
        self.broadcasts.iter().filter(|(id, _)| !theirs.covers(*id))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn full_archives_do_not_ask_for_what_they_have_evicted() {
        let archive_of = |sources: [u16; 2]| {
            let mut archive = Archive::default();
            for source in sources.map(NodeId) {
                for number in (1..=200).rev() {
                    archive.add(Entry::Broadcast(BroadcastId { source, start: 1, number }, "news".into()));
                }
            }
            archive
        };
        let (one, other) = (archive_of([0, 1]), archive_of([1, 0]));
        assert_eq!(one.missing_from(&Archive::default().inventory()).count(), ARCHIVED_MAX);
        assert_eq!(one.missing_from(&other.inventory()).count(), 0);
        assert_eq!(other.missing_from(&one.inventory()).count(), 0);
    }
}
