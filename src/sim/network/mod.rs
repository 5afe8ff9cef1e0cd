//! Messages under way, connections, links and their faults.
//!
//! What comes in: messages to post, connections to dial and to close, links to cut. What goes out: messages as they
//! fall due, and what becomes of each. The network never calls a node: it is asked.

mod compat;
mod dice;
mod envelope;
mod options;
mod own;
mod trap;

use std::hash::Hash;
use std::sync::Arc;

use crate::collections::{SortedMap, SortedSet};
use crate::node::{Connection, NodeId, ParamError, fingerprint_of};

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

    // ---- links ----

    /// Whether messages pass from one node to another.
    pub fn is_up(&self, from: NodeId, to: NodeId) -> bool {
        !self.cuts.contains(&(from, to))
    }

    /// The links that are cut, one way each.
    pub fn cuts(&self) -> impl Iterator<Item = (NodeId, NodeId)> {
        self.cuts.iter().copied()
    }

    /// Cuts a link one way. Messages under way on it are lost when they fall due. `false` if it was cut already.
    pub fn cut(&mut self, from: NodeId, to: NodeId) -> bool {
        from != to && self.is_up(from, to) && Arc::make_mut(&mut self.cuts).insert((from, to))
    }

    /// Heals a link one way. `false` if it was whole.
    pub fn heal(&mut self, from: NodeId, to: NodeId) -> bool {
        !self.is_up(from, to) && Arc::make_mut(&mut self.cuts).remove(&(from, to))
    }

    /// What single links have of their own, one way each.
    pub fn own_options(&self) -> impl Iterator<Item = ((NodeId, NodeId), &OwnOptions)> {
        self.own_options.iter().map(|(link, own)| (*link, own))
    }

    /// Gives a link options of its own, one way; without any it is as everywhere again.
    ///
    /// # Errors
    /// An option that does not exist or a value that it cannot have; nothing is changed then.
    pub fn set_own(&mut self, link: (NodeId, NodeId), settings: &[(String, String)]) -> Result<(), ParamError> {
        let mut own = self.own_options.get(&link).cloned().unwrap_or_default();
        settings.iter().try_for_each(|(id, value)| own.set(id, value))?;
        let all = Arc::make_mut(&mut self.own_options);
        if settings.is_empty() {
            _ = all.remove(&link)
        } else {
            _ = all.insert(link, own)
        }
        Ok(())
    }

    fn options_on(&self, link: (NodeId, NodeId)) -> Options {
        self.own_options.get(&link).map_or_else(|| self.options.clone(), |own| own.over(&self.options))
    }

    // ---- traps ----

    /// What befalls messages by themselves, the oldest first.
    pub fn traps(&self) -> &[Trap<M>] {
        &self.traps
    }

    /// Sets a trap. One that is there already is not set twice.
    pub fn set_trap(&mut self, trap: Trap<M>) {
        let is_same = |other: &Trap<M>| other.nth.is_none() && other.what == trap.what && other.is_on(&trap);
        let is_there = trap.nth.is_none() && self.traps.iter().any(is_same);
        if !is_there && self.traps.len() < TRAPS_MAX {
            self.traps.push(trap);
        }
    }

    /// Whether there are traps for messages of this kind on this link alone.
    pub fn has_traps(&self, kind: &MessageKind<M>, link: (Who, Who)) -> bool {
        self.traps.iter().any(|trap| trap.is_within(kind, link))
    }

    /// Takes the traps away that are for messages of this kind on this link alone.
    pub fn take_traps(&mut self, kind: &MessageKind<M>, link: (Who, Who)) {
        self.traps.retain(|trap| !trap.is_within(kind, link));
    }

    // ---- messages ----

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

    /// Posts a message. The message, and a second one if chance doubles it; or the message that was lost at once.
    pub fn send(
        &mut self,
        moment: Posting,
        (from, to): (NodeId, NodeId),
        over: Option<Connection>,
        message: M,
        dice: &mut Dice,
    ) -> Posted<M> {
        let options = self.options_on((from, to));
        let obstacle = if over.is_some_and(|over| self.end(from, to, over) != Some(End::Open)) {
            Some(Cause::Closed)
        } else if !self.is_up(from, to) {
            Some(Cause::Cut)
        } else if dice.happens(options.loss) {
            Some(Cause::Chance)
        } else {
            None
        };
        let content = Payload::Message(message);
        if let Some(cause) = obstacle {
            let due_ms = moment.now_ms;
            let envelope = self.envelope_of(moment, (from, to), over, content, due_ms);
            return Posted::Lost(envelope, cause);
        }
        let is_double = dice.happens(options.duplication);
        let twin = is_double.then(|| content.clone());
        match self.post(moment, (from, to), over, content, dice) {
            Put::UnderWay(id) => {
                let twin = twin.and_then(|content| self.post(moment, (from, to), over, content, dice).id());
                Posted::UnderWay(id, twin)
            }
            Put::Trapped | Put::Full => Posted::Refused,
        }
    }

    /// A message that cannot even leave: for the record.
    pub fn undeliverable(
        &mut self,
        moment: Posting,
        link: (NodeId, NodeId),
        over: Option<Connection>,
        content: Payload<M>,
    ) -> Envelope<M> {
        self.envelope_of(moment, link, over, content, moment.now_ms)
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

    // ---- apart from a world ----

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

    // ---- connections ----

    /// Dials: the message that asks for the connection. Where it finds no room, the dialler soon hears that there is
    /// none.
    pub fn dial(&mut self, moment: Posting, from: NodeId, to: NodeId, dice: &mut Dice) -> Option<EnvelopeId> {
        let dials = Arc::make_mut(&mut self.dials).get_or_insert_with((from, to), Default::default);
        let over = Connection { dialler: from, attempt: *dials };
        *dials = dials.wrapping_add(1);
        Arc::make_mut(&mut self.connections).insert((to, over), Ends { dialler: End::Pending, acceptor: End::Pending });
        let put = self.post(moment, (from, to), Some(over), Payload::Dial, dice);
        if matches!(put, Put::Full) {
            self.refuse(moment, (to, from), over, Cause::Full);
        }
        put.id()
    }

    /// Closes one end of a connection; the other end hears of it if it is open. Nothing happens if it is closed.
    pub fn close(&mut self, moment: Posting, from: NodeId, peer: NodeId, over: Connection, dice: &mut Dice) {
        if !matches!(self.end(from, peer, over), Some(End::Open | End::Pending)) {
            return;
        }
        if matches!(self.end(peer, from, over), Some(End::Open | End::Pending)) {
            self.tell_closed(moment, (from, peer), over, dice);
        } else {
            self.set_end(from, peer, over, End::Closed);
        }
    }

    /// Closes one end and sends word of it to the other, if it can.
    fn tell_closed(&mut self, moment: Posting, (from, to): (NodeId, NodeId), over: Connection, dice: &mut Dice) {
        if self.is_up(from, to) {
            self.set_end(from, to, over, End::Closed);
            if matches!(self.post(moment, (from, to), Some(over), Payload::Close, dice), Put::Full) {
                self.set_end(from, to, over, End::Unheard);
            }
        } else {
            self.set_end(from, to, over, End::Unheard);
        }
    }

    /// A machine has stopped: all its ends close, and the other ends hear of it.
    pub fn close_all(&mut self, moment: Posting, node: NodeId, dice: &mut Dice) {
        let lines: Vec<Line> = self
            .connections
            .keys()
            .filter(|(acceptor, over)| *acceptor == node || over.dialler == node)
            .copied()
            .collect();
        for (acceptor, over) in lines {
            let peer = if acceptor == node { over.dialler } else { acceptor };
            self.close(moment, node, peer, over, dice);
        }
    }

    /// Whether anybody has dialled anybody, and the connection is not closed at both ends.
    pub fn has_connections(&self) -> bool {
        !self.connections.is_empty()
    }

    /// Whether a node's end of a connection is open.
    pub fn is_open(&self, node: NodeId, peer: NodeId, over: Connection) -> bool {
        self.end(node, peer, over) == Some(End::Open)
    }

    // ---- arrival ----

    /// What this message would do now. Nothing changes.
    pub fn arrival(&self, envelope: &Envelope<M>, is_receiver_up: bool) -> Arrival<M> {
        let &Envelope { from, to, over, .. } = envelope;
        let is_reachable = self.is_up(from, to);
        let end = over.map(|over| self.end(to, from, over));
        match (&envelope.content, over) {
            _ if !is_receiver_up => Arrival::Lost(Cause::ReceiverDown),
            (Payload::Refuse, Some(over)) => match end {
                Some(Some(End::Pending)) => Arrival::Disconnected { peer: from, over },
                // It accepted, and never hears from the dialler, to whom the connection was not made.
                Some(Some(End::Open)) if self.end(from, to, over) != Some(End::Open) => {
                    Arrival::Disconnected { peer: from, over }
                }
                _ => Arrival::Lost(Cause::Closed),
            },
            _ if !is_reachable => Arrival::Lost(Cause::Cut),
            (Payload::Dial, Some(_)) if !self.is_up(to, from) => Arrival::Lost(Cause::Cut),
            (Payload::Dial | Payload::Accept, Some(over)) => match end {
                Some(Some(End::Pending)) => Arrival::Connected { peer: from, over },
                _ => Arrival::Lost(Cause::Closed),
            },
            (Payload::Close, Some(over)) => match end {
                Some(Some(End::Open)) => Arrival::Disconnected { peer: from, over },
                // A dialler that still waits for its connection has its answer.
                Some(Some(End::Pending)) if over.dialler == to => Arrival::Disconnected { peer: from, over },
                Some(Some(End::Pending)) => Arrival::Lost(Cause::NotOpen),
                _ => Arrival::Lost(Cause::Closed),
            },
            (Payload::Message(message), over) => match end {
                None | Some(Some(End::Open)) => Arrival::Message { from, over, message: message.clone() },
                Some(Some(End::Pending)) => Arrival::Lost(Cause::NotOpen),
                Some(_) => Arrival::Lost(Cause::Closed),
            },
            (_, None) => Arrival::Lost(Cause::Closed),
        }
    }

    /// What follows for the connections when a message, taken out before, has arrived or was lost.
    pub fn settle(&mut self, moment: Posting, envelope: &Envelope<M>, arrival: &Arrival<M>, dice: &mut Dice) {
        let &Envelope { from, to, over: Some(over), .. } = envelope else { return };
        match (&envelope.content, arrival) {
            (Payload::Dial, Arrival::Connected { .. }) => {
                self.set_end(to, from, over, End::Open);
                self.post(moment, (to, from), Some(over), Payload::Accept, dice);
            }
            (Payload::Accept, Arrival::Connected { .. }) => self.set_end(to, from, over, End::Open),
            (Payload::Refuse | Payload::Close, Arrival::Disconnected { .. }) => {
                self.set_end(to, from, over, End::Closed);
                self.forget_half(from, to, over);
            }
            // Whoever speaks over a connection that has ended at the other end is told, as by TCP.
            (Payload::Message(_) | Payload::Accept, Arrival::Lost(Cause::Closed))
                if self.end(to, from, over) == Some(End::Unheard) =>
            {
                self.tell_closed(moment, (to, from), over, dice);
            }
            (_, Arrival::Lost(cause)) => self.settle_lost(moment, envelope, *cause),
            _ => {}
        }
    }

    /// The same of a message that was lost.
    fn settle_lost(&mut self, moment: Posting, envelope: &Envelope<M>, cause: Cause) {
        let &Envelope { from, to, over: Some(over), .. } = envelope else { return };
        match (&envelope.content, cause) {
            (Payload::Refuse, _) => self.forget_half(from, to, over),
            (Payload::Close, Cause::NotOpen) => self.set_end(to, from, over, End::Closed),
            // Where the other end is closed as well, the connection is gone, and nothing follows.
            (Payload::Close, Cause::Cut | Cause::ByHand | Cause::Trapped | Cause::ReceiverDown) => {
                self.set_end(from, to, over, End::Unheard);
                // A dialler that has no answer yet gets none any more.
                if over.dialler == to && self.end(to, from, over) == Some(End::Pending) {
                    self.refuse(moment, (from, to), over, cause);
                }
            }
            (Payload::Dial, Cause::Closed) if self.end(to, from, over) == Some(End::Unheard) => {
                self.refuse(moment, (to, from), over, cause);
            }
            // It is a second one, or nobody waits any more.
            (Payload::Dial, Cause::Closed) => {}
            (Payload::Dial, cause) => self.refuse(moment, (to, from), over, cause),
            (Payload::Accept, Cause::Cut | Cause::ByHand | Cause::Trapped) => {
                self.refuse(moment, (from, to), over, Cause::Cut);
                self.refuse(moment, (to, from), over, Cause::Cut);
            }
            _ => {}
        }
    }

    /// The wait of one end is over without a connection: soon if the other side says no, late if nothing comes back.
    fn refuse(&mut self, moment: Posting, (from, to): (NodeId, NodeId), over: Connection, cause: Cause) {
        let wait_ms = match cause {
            Cause::Cut | Cause::ByHand | Cause::Trapped | Cause::Chance => self.options_on((to, from)).dial_timeout_ms,
            _ => self.options_on((from, to)).latency_ms,
        };
        let due_ms = moment.now_ms.saturating_add(wait_ms);
        let envelope = self.envelope_of(moment, (from, to), Some(over), Payload::Refuse, due_ms);
        self.put(moment, envelope);
    }

    /// A dial that came to nothing leaves no half of a connection behind at the other end. The dialler waits for word
    /// of its own.
    fn forget_half(&mut self, node: NodeId, peer: NodeId, over: Connection) {
        if node != over.dialler && self.end(node, peer, over) == Some(End::Pending) {
            self.set_end(node, peer, over, End::Closed);
        }
    }

    // ---- the fingerprint ----

    /// A fingerprint without clock or numbering: what is under way, what is cut, what is connected.
    pub fn fingerprint(&self) -> u64 {
        let print = fingerprint_of(&(self.envelopes_print, &*self.cuts, &*self.connections, &self.paused));
        // A network that treats all messages alike has the print that it always had.
        if self.traps.is_empty() { print } else { fingerprint_of(&(print, &self.traps)) }
    }

    // ---- helpers ----

    fn post(
        &mut self,
        moment: Posting,
        (from, to): (NodeId, NodeId),
        over: Option<Connection>,
        content: Payload<M>,
        dice: &mut Dice,
    ) -> Put {
        let options = self.options_on((from, to));
        let least_ms = match content {
            Payload::Dial => options.connect_ms,
            _ => options.latency_ms,
        };
        let delay_ms = least_ms + dice.between(0, options.jitter_ms);
        let due_ms = moment.now_ms.saturating_add(delay_ms);
        let may_be_overtaken = matches!(content, Payload::Message(_)) && dice.happens(options.reordering);
        let due_ms = if may_be_overtaken {
            let extra_ms = 2 * options.latency_ms + options.jitter_ms;
            due_ms.saturating_add(dice.between(0, extra_ms))
        } else if matches!(content, Payload::Dial) {
            due_ms
        } else {
            self.in_order((from, to), due_ms, moment.now_ms)
        };
        let envelope = self.envelope_of(moment, (from, to), over, content, due_ms);
        self.put(moment, envelope)
    }

    /// Puts a message under way, as the traps on its way have it.
    fn put(&mut self, moment: Posting, mut envelope: Envelope<M>) -> Put {
        // Nobody can take from a node that it has waited long enough.
        let is_lost = |what: Treatment| what == Treatment::Drop && !matches!(envelope.content, Payload::Refuse);
        let caught: Vec<Treatment> =
            self.traps.iter_mut().filter_map(|trap| trap.catches(&envelope).then_some(trap.what)).collect();
        if !caught.is_empty() {
            self.traps.retain(|trap| !trap.is_spent());
        }
        if caught.iter().any(|what| is_lost(*what)) {
            self.settle_lost(moment, &envelope, Cause::Trapped);
            self.lost.push((envelope, Cause::Trapped));
            return Put::Trapped;
        }
        let mut twins = 0;
        for what in caught {
            match what {
                Treatment::Delay { by_ms } => envelope.due_ms = envelope.due_ms.saturating_add(by_ms),
                Treatment::Duplicate => twins += 1,
                Treatment::Drop => {}
            }
        }
        let Some(id) = self.enqueue(envelope) else { return Put::Full };
        for _ in 0..twins {
            self.duplicate(id);
        }
        Put::UnderWay(id)
    }

    /// Not before the youngest message of the same link.
    fn in_order(&mut self, link: (NodeId, NodeId), due_ms: u64, now_ms: u64) -> u64 {
        // Links whose messages have all arrived hold nothing back; forgetting them keeps the list short.
        if self.last_due_ms.len() > 2 * self.envelopes.len() + 64 {
            self.last_due_ms.retain(|_, last_ms| *last_ms > now_ms);
        }
        let last_ms = self.last_due_ms.get_or_insert_with(link, Default::default);
        *last_ms = due_ms.max(*last_ms);
        *last_ms
    }

    fn envelope_of(
        &mut self,
        moment: Posting,
        (from, to): (NodeId, NodeId),
        over: Option<Connection>,
        content: Payload<M>,
        due_ms: u64,
    ) -> Envelope<M> {
        let id = EnvelopeId(self.number());
        let print = fingerprint_of(&(from, to, over, &content));
        Envelope { id, from, to, over, content, sent_ms: moment.now_ms, sent_frame: moment.frame, due_ms, print }
    }

    /// Puts a message under way, if there is room.
    fn enqueue(&mut self, envelope: Envelope<M>) -> Option<EnvelopeId> {
        let room = match envelope.content {
            Payload::Message(_) | Payload::Dial => self.envelopes_max,
            Payload::Accept | Payload::Refuse | Payload::Close => self.envelopes_max.saturating_mul(2),
        };
        if self.envelopes.len() >= room {
            self.lost.push((envelope, Cause::Full));
            return None;
        }
        let id = envelope.id;
        if !self.paused.contains(&envelope.to) {
            self.queue.insert((envelope.due_ms, id));
        }
        self.envelopes_print = self.envelopes_print.wrapping_add(envelope.print);
        self.envelopes.insert(id, envelope);
        Some(id)
    }

    /// How a node's end of a connection with a peer stands; `None` if there is no such connection any more.
    fn end(&self, node: NodeId, peer: NodeId, over: Connection) -> Option<End> {
        let acceptor = if over.dialler == node { peer } else { node };
        let ends = self.connections.get(&(acceptor, over))?;
        Some(if over.dialler == node { ends.dialler } else { ends.acceptor })
    }

    fn set_end(&mut self, node: NodeId, peer: NodeId, over: Connection, end: End) {
        let acceptor = if over.dialler == node { peer } else { node };
        let connections = Arc::make_mut(&mut self.connections);
        let Some(ends) = connections.get_mut(&(acceptor, over)) else { return };
        let place = if over.dialler == node { &mut ends.dialler } else { &mut ends.acceptor };
        *place = end;
        if [ends.dialler, ends.acceptor].iter().all(|end| matches!(end, End::Closed | End::Unheard)) {
            connections.remove(&(acceptor, over));
        }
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
