//! Messages under way, connections, links and their faults.
//!
//! What comes in: messages to post, connections to dial and to close, links to cut. What goes out: messages as they
//! fall due, and what becomes of each. The network never calls a node: it is asked.

mod arrival;
mod compat;
mod connections;
mod dice;
mod envelope;
mod links;
mod options;
mod own;
mod sending;
mod trap;

use std::hash::Hash;
use std::sync::Arc;

use crate::collections::{SortedMap, SortedSet};
use crate::node::{Connection, NodeId, fingerprint_of};

pub use dice::Dice;
pub use envelope::{Cause, Envelope, EnvelopeId, Payload};
pub use options::{DELAY_MS_MAX, Options, read_percent, write_percent};
pub use own::OwnOptions;
pub use trap::{MessageKind, TRAPS_MAX, Trap, Treatment, Who};

#[doc(hidden)]
pub use compat::*;

/// The most messages that are under way at a time; one more is lost, and so is a second one that chance or a person
/// makes.
///
/// What answers a dial or closes a connection may go beyond it, by as much again: so a full network can still say so.
pub const ENVELOPES_MAX: usize = 1 << 17;

/// The network of one world.
#[derive(Clone, Debug)]
pub struct Network<M> {
    /// How it treats messages by itself.
    pub options: Options,
    envelopes: SortedMap<EnvelopeId, Envelope<M>>,
    /// Messages in the order in which they fall due. One that waits for a paused node stands in no queue.
    queue: SortedSet<(u64, EnvelopeId)>,
    paused: SortedSet<NodeId>,
    /// When the youngest message of a link falls due, so that none overtakes it.
    last_due_ms: SortedMap<(NodeId, NodeId), u64>,
    /// Links that are cut, one way each.
    cuts: Arc<SortedSet<(NodeId, NodeId)>>,
    connections: Arc<SortedMap<Line, Ends>>,
    dials: Arc<SortedMap<(NodeId, NodeId), u16>>,
    /// What single links have of their own, one way each.
    own_options: Arc<SortedMap<(NodeId, NodeId), OwnOptions>>,
    traps: Vec<Trap<M>>,
    next_number: u64,
    envelopes_print: u64,
    /// [`ENVELOPES_MAX`], or less in a test.
    pub(crate) envelopes_max: usize,
    /// Messages that found no room or were trapped since the last step.
    lost: Vec<(Envelope<M>, Cause)>,
}

/// A connection together with the end that did not dial.
type Line = (NodeId, Connection);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum End {
    Pending,
    Open,
    Closed,
    /// Closed, and the other end has not heard of it, nor is word of it on its way.
    Unheard,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Ends {
    dialler: End,
    acceptor: End,
}

/// What the moment of posting is like.
#[derive(Clone, Copy, Debug)]
pub struct Posting {
    /// Milliseconds of the run's time.
    pub now_ms: u64,
    /// The frame that is being made.
    pub frame: u64,
}

/// What a message does when it falls due.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields of a variant are named in its sentence")]
pub enum Arrival<M> {
    Message {
        from: NodeId,
        over: Option<Connection>,
        message: M,
    },
    Connected {
        peer: NodeId,
        over: Connection,
    },
    Disconnected {
        peer: NodeId,
        over: Connection,
    },
    /// It reaches nobody.
    Lost(Cause),
}

impl<M: Clone + Hash> Network<M> {
    /// A quiet network: nothing under way, nothing cut.
    pub fn new(options: Options) -> Self {
        Self {
            options,
            envelopes: SortedMap::new(),
            queue: SortedSet::new(),
            paused: SortedSet::new(),
            last_due_ms: SortedMap::new(),
            cuts: Arc::default(),
            connections: Arc::default(),
            dials: Arc::default(),
            own_options: Arc::default(),
            traps: Vec::new(),
            next_number: 0,
            envelopes_print: 0,
            envelopes_max: ENVELOPES_MAX,
            lost: Vec::new(),
        }
    }

    /// The next number of the world's numbering.
    pub fn number(&mut self) -> u64 {
        self.next_number += 1;
        self.next_number
    }

    /// The least time between a step and what it causes at another node, in milliseconds.
    pub fn lookahead_ms(&self) -> u64 {
        let own = self.own_options.values().map(|own| own.over(&self.options).least_ms());
        own.fold(self.options.least_ms(), u64::min)
    }

    /// All messages under way, oldest first.
    pub fn envelopes(&self) -> impl Iterator<Item = &Envelope<M>> {
        self.envelopes.values()
    }

    /// A message under way.
    pub fn envelope(&self, id: EnvelopeId) -> Option<&Envelope<M>> {
        self.envelopes.get(&id)
    }

    /// How many messages are under way.
    pub fn envelopes_len(&self) -> usize {
        self.envelopes.len()
    }

    /// Whether one message more may be sent.
    pub fn has_room(&self) -> bool {
        self.envelopes.len() < self.envelopes_max
    }

    /// The messages that found no room or were trapped since this was asked last.
    pub fn take_lost(&mut self) -> Vec<(Envelope<M>, Cause)> {
        std::mem::take(&mut self.lost)
    }

    /// The messages in the order in which they fall due, without those that wait for a paused node.
    pub fn due(&self) -> impl Iterator<Item = (u64, EnvelopeId)> {
        self.queue.iter().copied()
    }

    /// Whether a message waits for its receiver to go on.
    pub fn waits(&self, envelope: &Envelope<M>) -> bool {
        self.paused.contains(&envelope.to)
    }

    /// Takes a message out: to deliver it, or because it is lost.
    pub fn take(&mut self, id: EnvelopeId) -> Option<Envelope<M>> {
        let envelope = self.envelopes.remove(&id)?;
        self.queue.remove(&(envelope.due_ms, id));
        self.envelopes_print = self.envelopes_print.wrapping_sub(envelope.print);
        Some(envelope)
    }

    /// Lets a message fall due later. `false` if it is not under way.
    pub fn delay(&mut self, id: EnvelopeId, due_ms: u64) -> bool {
        let Some(envelope) = self.envelopes.get_mut(&id) else { return false };
        if self.queue.remove(&(envelope.due_ms, id)) {
            self.queue.insert((due_ms, id));
        }
        envelope.due_ms = due_ms;
        true
    }

    /// A second message like this one, due at the same time. `None` if it is not under way, or there is no room.
    pub fn duplicate(&mut self, id: EnvelopeId) -> Option<EnvelopeId> {
        let mut twin = self.envelopes.get(&id)?.clone();
        twin.id = EnvelopeId(self.number());
        self.enqueue(twin)
    }

    /// Messages to this node wait from now on.
    pub fn pause(&mut self, node: NodeId) {
        self.paused.insert(node);
        for envelope in self.envelopes.values().filter(|envelope| envelope.to == node) {
            self.queue.remove(&(envelope.due_ms, envelope.id));
        }
    }

    /// Messages that waited for this node fall due, not before now.
    pub fn resume(&mut self, node: NodeId, now_ms: u64) {
        self.paused.remove(&node);
        for envelope in self.envelopes.values_mut().filter(|envelope| envelope.to == node) {
            envelope.due_ms = envelope.due_ms.max(now_ms);
            self.queue.insert((envelope.due_ms, envelope.id));
        }
    }

    /// Takes all messages out, the oldest first.
    pub fn take_envelopes(&mut self) -> Vec<Envelope<M>> {
        (self.queue, self.envelopes_print) = (SortedSet::new(), 0);
        std::mem::take(&mut self.envelopes).into_values().collect()
    }

    /// Puts a message of another world under way, due at this time, with a number of this one's.
    pub fn put_envelope(&mut self, mut envelope: Envelope<M>, due_ms: u64) -> EnvelopeId {
        let id = EnvelopeId(self.number());
        (envelope.id, envelope.due_ms) = (id, due_ms);
        self.queue.insert((due_ms, id));
        self.envelopes_print = self.envelopes_print.wrapping_add(envelope.print);
        self.envelopes.insert(id, envelope);
        id
    }

    /// The next number comes after this one.
    pub fn number_after(&mut self, number: u64) {
        self.next_number = self.next_number.max(number);
    }

    /// A fingerprint of what decides over messages: links, connections, how often was dialled, traps.
    pub fn links_fingerprint(&self) -> u64 {
        fingerprint_of(&(&*self.cuts, &*self.connections, &*self.dials, &self.paused, &self.traps))
    }

    /// A fingerprint without clock or numbering: what is under way, what is cut, what is connected.
    pub fn fingerprint(&self) -> u64 {
        let print = fingerprint_of(&(self.envelopes_print, &*self.cuts, &*self.connections, &self.paused));
        // A network that treats all messages alike has the print that it always had.
        if self.traps.is_empty() { print } else { fingerprint_of(&(print, &self.traps)) }
    }
}

/// What became of a message on its way out.
#[derive(Clone, Copy, Debug)]
enum Put {
    UnderWay(EnvelopeId),
    Trapped,
    Full,
}

impl Put {
    fn id(self) -> Option<EnvelopeId> {
        match self {
            Put::UnderWay(id) => Some(id),
            Put::Trapped | Put::Full => None,
        }
    }
}

/// What became of a message on its way out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Posted<M> {
    /// It is under way; and so is a second one if chance has doubled it.
    UnderWay(EnvelopeId, Option<EnvelopeId>),
    /// There is no room for it, or it was trapped.
    Refused,
    /// It was lost at once.
    Lost(Envelope<M>, Cause),
}

#[cfg(test)]
mod tests;
