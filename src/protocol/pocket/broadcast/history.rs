//! A node's bounded record of the broadcasts it has seen, with delivery statistics.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use crate::bounded::push_bounded;
use crate::node::NodeId;
use crate::wire::domain_message::BroadcastId;

/// Maximum number of broadcasts whose text is retained. The oldest is evicted first.
pub const BROADCASTS_MAX: usize = 32;
/// Maximum number of broadcast ids remembered for deduplication. The oldest is evicted first.
pub const KNOWN_MAX: usize = 256;

/// One node's record of a broadcast.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Broadcast {
    /// The unique id.
    pub id: BroadcastId,
    /// The content.
    pub text: String,
    /// The tree level at which it first arrived. At the source, this is one above the top level.
    pub level: u8,
    /// The number of copies received.
    pub received: u32,
    /// The number of duplicate copies received.
    pub duplicates: u32,
    /// The number of copies delivered to the consensus layer.
    pub handed: u32,
    /// The number of copies sent.
    pub sent: u32,
    /// The number of sent copies that were acknowledged.
    pub acked: u32,
    /// The number of sent copies that were not acknowledged in time.
    pub unacked: u32,
    /// The number of clean-up rounds so far.
    pub(super) rounds: u8,
}

impl Broadcast {
    pub(super) fn new(id: BroadcastId, text: String, level: u8) -> Self {
        Self { id, text, level, received: 0, duplicates: 0, handed: 0, sent: 0, acked: 0, unacked: 0, rounds: 0 }
    }
}

/// The broadcasts that a node has seen.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Broadcasts {
    /// The broadcasts whose text is retained, oldest first.
    kept: Vec<Broadcast>,
    /// The ids remembered for deduplication, oldest first.
    known: VecDeque<BroadcastId>,
    /// The node's start count. `begun` counts the broadcasts that it has initiated since that start.
    start: u32,
    begun: u32,
}

impl Broadcasts {
    pub fn new(start: u32) -> Self {
        Self { kept: Vec::new(), known: VecDeque::new(), start, begun: 0 }
    }

    /// Allocates the id of this node's next broadcast.
    pub(super) fn next(&mut self, source: NodeId) -> BroadcastId {
        self.begun = self.begun.wrapping_add(1);
        BroadcastId { source, start: self.start, number: self.begun }
    }

    /// How many broadcasts this node has initiated since its start.
    pub(super) fn begun(&self) -> u32 {
        self.begun
    }

    pub(super) fn find(&mut self, id: BroadcastId) -> Option<&mut Broadcast> {
        self.kept.iter_mut().rfind(|record| record.id == id)
    }

    pub(super) fn knows(&self, id: BroadcastId) -> bool {
        self.known.contains(&id)
    }

    /// Whether it still remembers the id of every broadcast since the node's start.
    pub(super) fn is_complete(&self) -> bool {
        self.known.len() < KNOWN_MAX
    }

    /// Stores a broadcast and marks its id as seen. Returns the one that it evicts.
    pub(super) fn keep(&mut self, record: Broadcast) -> Option<Broadcast> {
        if !self.knows(record.id) {
            push_bounded(&mut self.known, record.id, KNOWN_MAX);
        }
        let evicted = (self.kept.len() >= BROADCASTS_MAX).then(|| self.kept.remove(0));
        self.kept.push(record);
        evicted
    }

    /// The broadcasts whose text is retained, oldest first.
    pub fn kept(&self) -> &[Broadcast] {
        &self.kept
    }

    /// Whether both lists are within their limits.
    pub fn is_within_bounds(&self) -> bool {
        self.kept.len() <= BROADCASTS_MAX && self.known.len() <= KNOWN_MAX
    }
}

/// The ring position of a neighbour to which a broadcast is offered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Neighbour {
    pub is_right: bool,
    /// The distance on the ring.
    pub steps: u16,
}

/// One copy of a broadcast in flight to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Sending {
    pub id: BroadcastId,
    pub to: NodeId,
    pub level: u8,
    /// Whether it was sent because another copy was not acknowledged.
    pub is_second: bool,
}
