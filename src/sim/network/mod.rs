//! The simulated network: messages in flight, connections, links and their faults.
//!
//! The network is passive and never calls a node. The world sends messages, dials and closes connections and cuts
//! links, then asks which messages are due and whether each is delivered or lost.

mod arrival;
mod connections;
mod envelope;
mod links;
mod options;
mod ordered;
mod overrides;
mod recorded;
mod rng;
mod sending;
mod trap;

use std::hash::Hash;
use std::sync::Arc;

use crate::collections::{SortedMap, SortedSet};
use crate::node::{Connection, NodeId, fingerprint_of};

pub use envelope::{Cause, Envelope, EnvelopeId, Payload};
pub use options::{DELAY_MS_MAX, Options, read_percent, write_percent};
pub use overrides::LinkOverrides;
pub use rng::SimRng;
pub use trap::{MessageKind, NodeFilter, TRAPS_MAX, Trap, Treatment};

/// Maximum number of messages in flight. Further messages, including duplicates, are lost.
///
/// Control messages that answer a dial or close a connection may go up to twice this limit, so that a full network can
/// still report failures.
pub const ENVELOPES_MAX: usize = 1 << 17;

/// The network of one world.
#[derive(Clone, Debug)]
pub struct Network<M> {
    /// The default latencies and fault rates.
    pub options: Options,
    envelopes: SortedMap<EnvelopeId, Envelope<M>>,
    /// Messages ordered by due time. Those addressed to a paused node are not queued.
    queue: SortedSet<(u64, EnvelopeId)>,
    paused: SortedSet<NodeId>,
    /// The due time of each link's latest message, to keep delivery in FIFO order.
    last_due_ms: SortedMap<(NodeId, NodeId), u64>,
    /// The cut links, one entry per direction.
    cuts: Arc<SortedSet<(NodeId, NodeId)>>,
    connections: Arc<SortedMap<ConnectionKey, Ends>>,
    dials: Arc<SortedMap<(NodeId, NodeId), u16>>,
    /// The per-link overrides, one entry per direction.
    own_options: Arc<SortedMap<(NodeId, NodeId), LinkOverrides>>,
    traps: Vec<Trap<M>>,
    next_number: u64,
    envelopes_hash: u64,
    /// [`ENVELOPES_MAX`], or less in a test.
    pub(crate) envelopes_max: usize,
    /// Whether datagrams keep their order on each link, and are never duplicated.
    pub(crate) has_ordered_links: bool,
    /// Messages lost to the capacity limit or to a trap since the last step.
    lost: Vec<(Envelope<M>, Cause)>,
    /// The frame and the fingerprint of a message that no cut and no trap loses.
    spared: Option<(u64, u64)>,
}

/// The accepting node and the connection's id.
type ConnectionKey = (NodeId, Connection);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum End {
    Pending,
    Open,
    Closed,
    /// Closed, but the other end does not know, and no notification is in flight.
    Unheard,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Ends {
    dialler: End,
    acceptor: End,
}

/// The time and frame at which a message is sent.
#[derive(Clone, Copy, Debug)]
pub struct Posting {
    /// The virtual time, in milliseconds.
    pub now_ms: u64,
    /// The frame being computed.
    pub frame: u64,
}

/// The result of delivering an envelope.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the variants mirror those of `Event`")]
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
    /// The envelope is lost.
    Lost(Cause),
}

impl<M: Clone + Hash> Network<M> {
    /// Creates a network with no messages in flight and no cut links.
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
            envelopes_hash: 0,
            envelopes_max: ENVELOPES_MAX,
            has_ordered_links: false,
            lost: Vec::new(),
            spared: None,
        }
    }

    /// Lets this message of another run pass cuts and traps, if it is sent in the same frame again.
    pub fn spare(&mut self, envelope: &Envelope<M>) {
        self.spared = Some((envelope.sent_frame, envelope.hash));
    }

    fn is_spared(&self, envelope: &Envelope<M>) -> bool {
        self.spared == Some((envelope.sent_frame, envelope.hash))
    }

    /// Allocates the world's next sequence number.
    pub fn number(&mut self) -> u64 {
        self.next_number += 1;
        self.next_number
    }

    /// The minimum time between a step and its effect on another node, in milliseconds.
    pub fn lookahead_ms(&self) -> u64 {
        let own = self.own_options.values().map(|own| own.over(&self.options).least_ms());
        own.fold(self.options.least_ms(), u64::min)
    }

    /// All messages in flight, oldest first.
    pub fn envelopes(&self) -> impl Iterator<Item = &Envelope<M>> {
        self.envelopes.values()
    }

    /// Looks up a message in flight.
    pub fn envelope(&self, id: EnvelopeId) -> Option<&Envelope<M>> {
        self.envelopes.get(&id)
    }

    /// The number of messages in flight.
    pub fn envelopes_len(&self) -> usize {
        self.envelopes.len()
    }

    /// Whether there is capacity for another message.
    pub fn has_room(&self) -> bool {
        self.envelopes.len() < self.envelopes_max
    }

    /// Appends the messages of [`take_lost`](Self::take_lost) to a list.
    pub(crate) fn move_lost(&mut self, to: &mut Vec<(Envelope<M>, Cause)>) {
        if !self.lost.is_empty() {
            to.append(&mut self.lost);
        }
    }

    /// The messages ordered by due time, except those addressed to a paused node.
    pub fn due(&self) -> impl Iterator<Item = (u64, EnvelopeId)> {
        self.queue.iter().copied()
    }

    /// The first of [`due`](Self::due).
    pub(crate) fn first_due(&self) -> Option<&(u64, EnvelopeId)> {
        self.queue.first()
    }

    /// Whether a message is waiting for its receiver to resume.
    pub fn waits(&self, envelope: &Envelope<M>) -> bool {
        !self.paused.is_empty() && self.paused.contains(&envelope.to)
    }

    /// Removes a message in order to deliver or drop it.
    pub fn take(&mut self, id: EnvelopeId) -> Option<Envelope<M>> {
        let envelope = self.envelopes.remove(&id)?;
        self.queue.remove(&(envelope.due_ms, id));
        self.envelopes_hash = self.envelopes_hash.wrapping_sub(envelope.hash);
        Some(envelope)
    }

    /// Changes a message's due time. Returns `false` if it is not in flight.
    pub fn delay(&mut self, id: EnvelopeId, due_ms: u64) -> bool {
        let Some(envelope) = self.envelopes.get_mut(&id) else { return false };
        if self.queue.remove(&(envelope.due_ms, id)) {
            self.queue.insert((due_ms, id));
        }
        envelope.due_ms = due_ms;
        true
    }

    /// Adds a copy of a message with the same due time. Returns `None` if it is not in flight or the network is full.
    pub fn duplicate(&mut self, id: EnvelopeId) -> Option<EnvelopeId> {
        let mut copy = self.envelopes.get(&id)?.clone();
        copy.id = EnvelopeId(self.number());
        self.enqueue(copy)
    }

    /// Holds back messages to this node until it resumes.
    pub fn pause(&mut self, node: NodeId) {
        self.paused.insert(node);
        for envelope in self.envelopes.values().filter(|envelope| envelope.to == node) {
            self.queue.remove(&(envelope.due_ms, envelope.id));
        }
    }

    /// Requeues the messages to this node. Overdue ones become due now.
    pub fn resume(&mut self, node: NodeId, now_ms: u64) {
        self.paused.remove(&node);
        for envelope in self.envelopes.values_mut().filter(|envelope| envelope.to == node) {
            // A recorded message can be overdue although its receiver was not paused.
            self.queue.remove(&(envelope.due_ms, envelope.id));
            envelope.due_ms = envelope.due_ms.max(now_ms);
            self.queue.insert((envelope.due_ms, envelope.id));
        }
    }

    /// Removes and returns all messages, oldest first.
    pub fn take_envelopes(&mut self) -> Vec<Envelope<M>> {
        (self.queue, self.envelopes_hash) = (SortedSet::new(), 0);
        std::mem::take(&mut self.envelopes).into_values().collect()
    }

    /// Inserts a message from another world, with this due time and a new id.
    pub fn put_envelope(&mut self, mut envelope: Envelope<M>, due_ms: u64) -> EnvelopeId {
        let id = EnvelopeId(self.number());
        (envelope.id, envelope.due_ms) = (id, due_ms);
        self.queue.insert((due_ms, id));
        self.envelopes_hash = self.envelopes_hash.wrapping_add(envelope.hash);
        self.envelopes.insert(id, envelope);
        id
    }

    /// Ensures that future sequence numbers are greater than `number`.
    pub fn number_after(&mut self, number: u64) {
        self.next_number = self.next_number.max(number);
    }

    /// A fingerprint of the state that affects delivery: cuts, connections, dial counters, paused nodes and traps.
    pub fn links_fingerprint(&self) -> u64 {
        fingerprint_of(&(&*self.cuts, &*self.connections, &*self.dials, &self.paused, &self.traps))
    }

    /// A fingerprint of the messages in flight, cuts and connections. It excludes times and sequence numbers.
    pub fn fingerprint(&self) -> u64 {
        let hash = fingerprint_of(&(self.envelopes_hash, &*self.cuts, &*self.connections, &self.paused));
        // Traps are hashed only if there are any, which keeps recorded fingerprints valid.
        if self.traps.is_empty() { hash } else { fingerprint_of(&(hash, &self.traps)) }
    }
}

/// The result of queueing an envelope.
#[derive(Clone, Copy, Debug)]
enum Queued {
    UnderWay(EnvelopeId),
    Trapped,
    Full,
}

impl Queued {
    fn id(self) -> Option<EnvelopeId> {
        match self {
            Queued::UnderWay(id) => Some(id),
            Queued::Trapped | Queued::Full => None,
        }
    }
}

/// The result of sending a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Posted<M> {
    /// It is in flight, along with a copy if it was randomly duplicated.
    UnderWay(EnvelopeId, Option<EnvelopeId>),
    /// The network is full, or a trap dropped it.
    Refused,
    /// It was lost immediately.
    Lost(Envelope<M>, Cause),
}

#[cfg(test)]
mod tests;
