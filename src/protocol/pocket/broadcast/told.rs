//! What a node knows of broadcasts, and what it sends of them.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use crate::node::NodeId;
use crate::wire::domain_message::BroadcastId;
use crate::youngest::keep;

/// The most broadcasts of which a node keeps the text; the oldest is dropped.
pub const BROADCASTS_MAX: usize = 32;
/// The most broadcasts that a node knows for such that it has heard; the oldest is forgotten.
pub const KNOWN_MAX: usize = 256;

/// A broadcast as one node knows it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Broadcast {
    /// Its name, which no other has.
    pub id: BroadcastId,
    /// What it says.
    pub text: String,
    /// The level at which it came first; one above the tree at the node that began it.
    pub level: u8,
    /// How often it came.
    pub received: u32,
    /// How often it came after the first time.
    pub duplicates: u32,
    /// How often it was handed on to the consensus.
    pub handed: u32,
    /// How much was sent of it.
    pub sent: u32,
    /// How much of that was acknowledged.
    pub acked: u32,
    /// How much was not acknowledged in time.
    pub unacked: u32,
    /// How often it was offered again.
    pub(super) rounds: u8,
}

impl Broadcast {
    pub(super) fn new(id: BroadcastId, text: String, level: u8) -> Self {
        Self { id, text, level, received: 0, duplicates: 0, handed: 0, sent: 0, acked: 0, unacked: 0, rounds: 0 }
    }
}

/// The broadcasts of which one node knows.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Broadcasts {
    /// Those of which it keeps the text, oldest first.
    kept: Vec<Broadcast>,
    /// Those that it has heard, oldest first.
    known: VecDeque<BroadcastId>,
    /// Which start of the node this is, and how many broadcasts it began since.
    start: u32,
    begun: u32,
}

impl Broadcasts {
    pub fn new(start: u32) -> Self {
        Self { kept: Vec::new(), known: VecDeque::new(), start, begun: 0 }
    }

    /// The name of this node's next broadcast.
    pub(super) fn next(&mut self, source: NodeId) -> BroadcastId {
        self.begun = self.begun.wrapping_add(1);
        BroadcastId { source, start: self.start, number: self.begun }
    }

    pub(super) fn find(&mut self, id: BroadcastId) -> Option<&mut Broadcast> {
        self.kept.iter_mut().rfind(|told| told.id == id)
    }

    pub(super) fn knows(&self, id: BroadcastId) -> bool {
        self.known.contains(&id)
    }

    /// Keeps a broadcast, and knows it from now on.
    pub(super) fn keep(&mut self, told: Broadcast) {
        if !self.knows(told.id) {
            keep(&mut self.known, told.id, KNOWN_MAX);
        }
        if self.kept.len() >= BROADCASTS_MAX {
            self.kept.remove(0);
        }
        self.kept.push(told);
    }

    /// Those of which it keeps the text, oldest first.
    pub fn kept(&self) -> &[Broadcast] {
        &self.kept
    }

    /// Whether it keeps no more than it may.
    pub fn is_within_bounds(&self) -> bool {
        self.kept.len() <= BROADCASTS_MAX && self.known.len() <= KNOWN_MAX
    }
}

/// A neighbour on the ring to whom a broadcast is offered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Neighbour {
    pub is_right: bool,
    /// How many places away.
    pub steps: u16,
}

/// One copy of a broadcast on its way to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Sending {
    pub id: BroadcastId,
    pub to: NodeId,
    pub level: u8,
    /// Whether it was sent because another copy was not acknowledged.
    pub is_second: bool,
}
