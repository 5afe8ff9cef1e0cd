//! A node's network module: manages the sockets and delivers payloads to the consensus layer.
//!
//! Its inputs are network events, timers, user commands and outgoing payloads. Its output is an ordered list of
//! [`Act`]s. Payloads are opaque bytes, so the module is independent of the consensus protocol.
//!
//! An incoming message passes through [`Net::on_event`] → a [`Socket`] → the bounded sink → `consume`, which dispatches
//! it to the consensus layer or the broadcast logic. Responses go directly to their pending request.

mod accessors;
mod consume;
mod dial;
mod discarded;
pub mod note;
mod orders;
mod probe;
mod recent;
mod types;
mod write;

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::broadcast::Broadcasts;
use super::catch_up::CatchUp;
use super::error::SocketError;
use super::request::Order;
use super::socket::note::SocketNote;
use super::socket::{Env, Fault, Output, Socket, SocketId, SocketTimer};
use super::wire::Wire;
use crate::collections::{SortedMap, SortedSet};
use crate::node::{Delay, NodeId, RequestId};
use discarded::Discarded;
use note::NetNote;
use types::{Arrived, Tracked};

pub use consume::{SHOWN_CHARS_MAX, answer_to};
pub use recent::{Outcome, Recent};
pub use types::{
    Act, Acts, NetEvent, NetStatus, NetTimer, Owner, Pooled, QueuedWrite, ReceivedPacket, Reply, WAITING_MAX,
    WriteReason,
};

pub use self::{
    recent::Recent as Record,
    types::{QueuedWrite as Job, ReceivedPacket as Heard, WAITING_BYTES_MAX, WriteReason as Errand},
};

/// Maximum number of packets in the sink. Readers block while it is full.
pub const SINK_MAX: usize = 100;
/// The sink also counts as full at this many bytes.
pub const SINK_BYTES_MAX: usize = 1 << 24;
/// Maximum number of peer requests awaiting a response. `OWED_BYTES_MAX` limits their total size.
pub const OWED_MAX: usize = 100;
pub const OWED_BYTES_MAX: usize = 1 << 24;
/// Maximum number of write commands waiting for the link to accept their bytes.
pub const WRITES_MAX: usize = 1_024;
/// Maximum number of raw packets, and of closed sockets, retained for display.
pub const KEPT_MAX: usize = 16;
/// A hard cap on a node's sockets, regardless of the configured limits.
pub const SOCKETS_MAX: usize = 4_096;

/// The network module of one node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Net {
    status: NetStatus,
    sockets: SortedMap<SocketId, Pooled>,
    is_configured: bool,
    next_socket: u32,
    uses: u64,
    sink: VecDeque<Arrived>,
    is_stalled: bool,
    reasons: SortedMap<(SocketId, u32), Tracked<WriteReason>>,
    /// Responses waiting for the configured response time.
    owed: SortedMap<(SocketId, u32), QueuedWrite>,
    /// Write commands waiting for the link to accept their bytes, by socket and receipt number.
    writes: SortedMap<(SocketId, u32), Tracked<Order>>,
    next_receipt: u32,
    /// The backoff level per peer: incremented when opening a socket times out, and decremented when it succeeds.
    late: SortedMap<NodeId, u8>,
    /// The number of dials per peer whose socket closed before the network reported a result.
    given_up: SortedMap<NodeId, u32>,
    faults: SortedSet<(NodeId, Fault)>,
    pub(super) broadcasts: Broadcasts,
    pub(super) catch_up: CatchUp,
    heard: VecDeque<ReceivedPacket>,
    closed: VecDeque<Socket>,
    recent: Recent,
    /// The number of consensus payloads that were lost.
    lost: u32,
    /// How many times the opened and the closed callbacks have run.
    opened_count: u32,
    closed_count: u32,
    pub(super) discarded: Discarded,
}

impl Net {
    /// Validates the configuration and starts listening. `start` is the node's start count, from 1.
    pub fn start(env: &Env<'_>, start: u32, acts: &mut Acts) -> Self {
        let missing = env.params.limits.missing();
        let mut net = Self {
            status: missing.map_or(NetStatus::Listening, NetStatus::NotConfigured),
            sockets: SortedMap::new(),
            is_configured: env.cluster.contains(&env.me),
            next_socket: 0,
            uses: 0,
            sink: VecDeque::new(),
            is_stalled: false,
            reasons: SortedMap::new(),
            owed: SortedMap::new(),
            writes: SortedMap::new(),
            next_receipt: 0,
            late: SortedMap::new(),
            given_up: SortedMap::new(),
            faults: SortedSet::new(),
            broadcasts: Broadcasts::new(start),
            catch_up: CatchUp::default(),
            heard: VecDeque::new(),
            closed: VecDeque::new(),
            recent: Recent::default(),
            lost: 0,
            opened_count: 0,
            closed_count: 0,
            discarded: Discarded::default(),
        };
        match missing {
            Some(field) => acts.push(Act::Note(NetNote::NotConfigured(field))),
            None => net.dial_configured(env, acts),
        }
        net
    }

    /// Handles an event.
    pub fn on_event(&mut self, env: &Env<'_>, event: NetEvent, acts: &mut Acts) {
        self.discarded = Discarded::default();
        self.catch_up.unsaved.clear();
        match event {
            NetEvent::Connected { peer, over } => self.connected(env, peer, over, acts),
            NetEvent::Disconnected { peer, over } => self.disconnected(env, peer, over, acts),
            NetEvent::Wire { from, over, wire } => match self.socket_over(from, over) {
                Some(id) if matches!(wire, Wire::Probe { .. } | Wire::Alive { .. }) => {
                    self.probed(env, id, &wire, acts);
                    self.feed(env, id, acts);
                }
                Some(id) => {
                    if matches!(wire, Wire::Bytes { .. }) && self.sockets.get(&id).is_some_and(Pooled::is_open) {
                        self.hear_from(from);
                    }
                    self.with(env, id, acts, |socket, out| socket.receive(wire, env, out));
                    self.pump(env, id, acts);
                    self.feed(env, id, acts);
                }
                None => acts.push(Act::Note(NetNote::NoSocket(from))),
            },
            NetEvent::Timer(timer) => self.handle_timer(env, timer, acts),
            NetEvent::Order(order) => self.order(env, order, acts),
        }
    }

    // ---- helpers ----

    /// Replies to a command.
    pub(super) fn reply(&mut self, order: Order, request_id: RequestId, reply: Reply, acts: &mut Acts) {
        self.recent.answers(&order, &reply);
        acts.push(Act::Reply { order, reply, id: request_id });
    }

    /// Counts lost consensus payloads.
    fn lose(&mut self, payloads: u32) {
        self.lost = self.lost.saturating_add(payloads);
    }

    /// Runs `act` on a socket and processes the socket's outputs.
    fn with<T>(
        &mut self,
        env: &Env<'_>,
        id: SocketId,
        acts: &mut Acts,
        act: impl FnOnce(&mut Socket, &mut Vec<Output>) -> T,
    ) -> Option<T> {
        let mut outputs = Vec::new();
        let pooled = self.sockets.get_mut(&id)?;
        let value = act(&mut pooled.socket, &mut outputs);
        let (peer, over, is_closed) = (pooled.socket.peer(), pooled.socket.over(), pooled.socket.is_closed());
        // Callbacks may cause further writes, so emit the existing sends first to preserve stream order.
        let mut callbacks = Vec::new();
        let mut has_written = false;
        for output in outputs {
            match (output, over) {
                (Output::Send(wire), Some(over)) => {
                    has_written |= matches!(wire, Wire::Bytes { .. });
                    acts.push(Act::Send { to: peer, over, wire });
                }
                (Output::CloseLink, Some(over)) => acts.push(Act::Disconnect { peer, over }),
                (Output::Send(_) | Output::CloseLink, None) => {}
                (Output::SetTimer(timer, after_ms), _) => {
                    acts.push(Act::SetTimer(NetTimer::Socket(id, timer), Delay::exactly(after_ms)));
                }
                (Output::CancelTimer(timer), _) => acts.push(Act::CancelTimer(NetTimer::Socket(id, timer))),
                (Output::Note(note), _) => {
                    if let SocketNote::Becomes { to, .. } = note {
                        self.recent.enters(peer, to);
                    }
                    acts.push(Act::Note(NetNote::Socket { id, peer, note }));
                }
                (output, _) => callbacks.push(output),
            }
        }
        for output in callbacks {
            match output {
                Output::Opened => self.opened(env, id, acts),
                Output::Closed => self.closed_count = self.closed_count.saturating_add(1),
                Output::Lost(payloads) => self.lose(payloads),
                Output::Answered { nonce, packet } => self.answered(env, (id, nonce), &packet, acts),
                Output::TimedOut { nonce } => {
                    let error = SocketError::RequestTimedOut { peer, nonce };
                    self.request_failed(env, (id, nonce), Reply::Refused(error), acts);
                }
                Output::Taken { receipt } => self.taken((id, receipt), acts),
                Output::NotTaken { receipt } => self.not_taken((id, receipt), Reply::NotTaken, acts),
                Output::Abandoned { nonce } => self.request_failed(env, (id, nonce), Reply::NoSocket, acts),
                _ => {}
            }
        }
        if is_closed {
            self.ended(env, id, acts);
        } else {
            self.start_keepalive(env, id, has_written, acts);
        }
        Some(value)
    }

    fn handle_timer(&mut self, env: &Env<'_>, timer: NetTimer, acts: &mut Acts) {
        match timer {
            // A peer that is waiting for our response is silent but not idle.
            NetTimer::Socket(id, SocketTimer::Idle) if self.owes(id) && env.params.idle_ms > 0 => {
                acts.push(Act::SetTimer(timer, Delay::exactly(env.params.idle_ms)));
            }
            NetTimer::Socket(id, timer) => {
                self.with(env, id, acts, |socket, out| socket.timer(timer, env, out));
                self.pump(env, id, acts);
            }
            NetTimer::Answer(id, nonce) => {
                let Some(answer) = self.owed.remove(&(id, nonce)) else { return };
                self.respond(env, id, nonce, &answer, acts);
            }
            NetTimer::CleanUp(id) => self.clean_up(env, id, acts),
            NetTimer::Poll(peer) => self.poll(env, peer, acts),
            NetTimer::Retire(id) => self.retire(env, id, acts),
            NetTimer::Probe(id) => self.probe(env, id, acts),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::violated_after;
    use crate::wire::chunk_reader::Packet;

    #[test]
    fn called_once_notices_a_callback_that_is_repeated_or_missing() {
        assert!(violated_after(|net| assert_eq!(net.callbacks(), (1, 0))).is_empty());
        // An open socket that was reported open twice, never, or was reported closed.
        for counts in [(2, 0), (0, 0), (1, 1)] {
            assert_eq!(violated_after(|net| (net.opened_count, net.closed_count) = counts), ["called_once"]);
        }
        let closed = |times| violated_after(|net| (net.sockets, net.closed_count) = (SortedMap::new(), times));
        assert!(closed(1).is_empty());
        assert_eq!(closed(2), ["called_once"]);
    }

    #[test]
    fn bounded_buffers_notices_one_item_too_many_in_the_sink_or_at_a_socket() {
        let socket = |net: &Net| *net.sockets.keys().next().expect("a socket is open");
        let sink = |len| {
            violated_after(|net| {
                net.sink.resize(len, Arrived { socket: socket(net), from: NodeId(1), packet: Packet::default() });
            })
        };
        let queue = |len| {
            violated_after(|net| {
                let pooled = net.sockets.get_mut(&socket(net)).expect("it exists");
                pooled.waiting.resize(len, QueuedWrite::raw("x", None));
            })
        };
        assert!(sink(SINK_MAX).is_empty() && queue(WAITING_MAX).is_empty());
        assert_eq!(sink(SINK_MAX + 1), ["bounded_buffers"]);
        assert_eq!(queue(WAITING_MAX + 1), ["bounded_buffers"]);
    }
}
