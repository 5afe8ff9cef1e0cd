//! The network module's data types: events, actions, timers, replies and pool entries.

use std::collections::VecDeque;

use std::cmp::Ordering;

use serde::{Deserialize, Serialize};

use super::super::broadcast::{Neighbour, Sending};
use super::super::error::SocketError;
use super::super::limits::ConfigField;
use super::super::request::Order;
use super::super::socket::{Fault, Outgoing, Packet, Purpose, Socket, SocketId, SocketState, SocketTimer};
use super::super::wire::{Encoding, Wire};
use super::note::{BroadcastNote, NetNote};
use crate::node::{Connection, Delay, Ignored, NodeId, RequestId};
use crate::wire::domain_message::{BroadcastId, DomainMessage};

/// Maximum number of payloads queued for a socket that is opening. `WAITING_BYTES_MAX` limits their total size.
pub const WAITING_MAX: usize = 1_024;
pub const WAITING_BYTES_MAX: usize = 1 << 24;

/// The keepalive state of a socket.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Silence {
    /// Nothing was written, or the peer has responded since.
    #[default]
    None,
    /// Waiting for traffic after a write. `heard` is the number of bytes received at that time.
    Waits { heard: u64 },
    /// A probe is outstanding. `heard` is the number of bytes received when it was sent.
    Asked { heard: u64 },
}

/// An input to the network module.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NetEvent {
    Connected { peer: NodeId, over: Connection },
    Disconnected { peer: NodeId, over: Connection },
    Wire { from: NodeId, over: Connection, wire: Wire },
    Timer(NetTimer),
    Order(Order),
}

/// An action requested by the network module.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Act {
    Connect(NodeId),
    Disconnect {
        peer: NodeId,
        over: Connection,
    },
    Send {
        to: NodeId,
        over: Connection,
        wire: Wire,
    },
    SetTimer(NetTimer, Delay),
    CancelTimer(NetTimer),
    Reply {
        order: Order,
        reply: Reply,
        id: RequestId,
    },
    Note(NetNote),
    /// Delivers bytes to the consensus layer, over a dedicated connection or as a datagram.
    Hand {
        from: NodeId,
        over: Option<Connection>,
        bytes: Vec<u8>,
    },
    /// Delivers a broadcast text to the consensus layer.
    HandText {
        from: NodeId,
        text: String,
    },
    /// A dedicated connection of the consensus layer has opened.
    Opened {
        peer: NodeId,
        over: Connection,
    },
    Ended {
        peer: NodeId,
        over: Connection,
    },
}

impl From<BroadcastNote> for Act {
    fn from(note: BroadcastNote) -> Self {
        Self::Note(NetNote::Broadcast(note))
    }
}

/// An ordered list of actions.
pub type Acts = Vec<Act>;

/// The network module's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum NetTimer {
    Socket(SocketId, SocketTimer),
    /// The delay before responding to a raw request.
    Answer(SocketId, u32),
    /// The delay before offering a broadcast to the neighbours.
    CleanUp(BroadcastId),
    /// The delay before asking a peer for its summary.
    Poll(NodeId),
    /// The grace period of a socket retired after crossed dials.
    Retire(SocketId),
    /// The keepalive timeout.
    Probe(SocketId),
}

/// Recordings name a timer by its position among the node's timers, so this order is part of their format. It is that of
/// the variants, except that the poll of a peer comes directly before the clean-ups of that peer's broadcasts.
impl Ord for NetTimer {
    fn cmp(&self, other: &Self) -> Ordering {
        match (*self, *other) {
            (Self::Socket(one, timer), Self::Socket(other, other_timer)) => (one, timer).cmp(&(other, other_timer)),
            (Self::Answer(one, nonce), Self::Answer(other, other_nonce)) => (one, nonce).cmp(&(other, other_nonce)),
            (Self::CleanUp(one), Self::CleanUp(other)) => one.cmp(&other),
            (Self::Poll(one), Self::Poll(other)) => one.cmp(&other),
            (Self::Poll(peer), Self::CleanUp(id)) => peer.cmp(&id.source).then(Ordering::Less),
            (Self::CleanUp(id), Self::Poll(peer)) => id.source.cmp(&peer).then(Ordering::Greater),
            (Self::Retire(one), Self::Retire(other)) | (Self::Probe(one), Self::Probe(other)) => one.cmp(&other),
            _ => self.rank().cmp(&other.rank()),
        }
    }
}

impl PartialOrd for NetTimer {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl NetTimer {
    fn rank(self) -> u8 {
        match self {
            Self::Socket(..) => 0,
            Self::Answer(..) => 1,
            Self::CleanUp(_) | Self::Poll(_) => 2,
            Self::Retire(_) => 3,
            Self::Probe(_) => 4,
        }
    }
}

/// The outcome of a command.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Reply {
    /// A new socket is opening.
    Opens(SocketId),
    Reuses(SocketId),
    /// This many sockets were closed.
    Closes(u32),
    Stopped,
    EndsStream,
    /// The link accepted this many bytes, or packets for a flood.
    Wrote(u32),
    Answered(String),
    Alive,
    /// A ping failed or its response was not `PONG`.
    NotAlive,
    BroadcastStarted(BroadcastId),
    WillFail(Fault),
    Stalled,
    Drained,
    Refused(SocketError),
    NotConfigured(ConfigField),
    IsStopped,
    NoSocket,
    Itself,
    TooMuchWaits,
    PoolIsFull,
    /// The socket closed before the link accepted the whole write.
    NotTaken,
    /// The command exceeds a size limit.
    TooLarge,
}

/// The status of a network module.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum NetStatus {
    /// Accepting connections.
    Listening,
    /// Not started, because this configuration field is missing.
    NotConfigured(ConfigField),
    Stopped,
}

/// The layer that owns a socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Owner {
    /// The network module, which uses it for any traffic to the peer.
    Pool,
    /// The consensus layer, at either end, requested it as a dedicated connection.
    Consensus,
}

/// A socket in the pool, with its bookkeeping.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Pooled {
    pub socket: Socket,
    pub owner: Owner,
    /// The logical time of its last use, for LRU eviction.
    pub(super) used: u64,
    /// Whether it is retired after crossed dials and takes no new writes.
    pub retires: bool,
    /// The number of bytes received at the last retirement check.
    pub(super) heard: u64,
    /// Whether the consensus layer was notified that it is open.
    pub(super) is_reported: bool,
    pub(super) silence: Silence,
    /// The peer dialled again while this socket was open, so it may have restarted and lost its end.
    pub(super) may_be_stale: bool,
    /// Writes queued until the socket is open and has capacity for another writer.
    pub(super) waiting: VecDeque<QueuedWrite>,
}

/// A payload to write, and the reason to track its completion or response, if any.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct QueuedWrite {
    pub body: Vec<u8>,
    pub encoding: Encoding,
    pub is_domain: bool,
    pub reason: Option<WriteReason>,
    /// The id of the command in `reason`.
    #[serde(skip)]
    pub(crate) request_id: Ignored<RequestId>,
}

/// A submitted write or request, and the id of the command that waits for it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct Tracked<T>(pub T, #[serde(skip)] pub Ignored<RequestId>);

impl QueuedWrite {
    /// Raw bytes, which are not delivered to the consensus layer.
    pub fn raw(body: impl Into<Vec<u8>>, reason: Option<WriteReason>) -> Self {
        Self { body: body.into(), encoding: Encoding::Binary, is_domain: false, reason, request_id: Ignored::default() }
    }

    /// The header flags for its chunks.
    pub(super) fn outgoing(&self, purpose: Purpose) -> Outgoing {
        Outgoing { purpose, is_domain: self.is_domain, encoding: self.encoding, ..Outgoing::default() }
    }

    /// Raw text, which is not delivered to the consensus layer.
    pub fn text(text: String, reason: Option<WriteReason>) -> Self {
        Self { encoding: Encoding::Utf8, ..Self::raw(text, reason) }
    }

    /// A domain message for the peer's network module.
    pub fn domain(domain: &DomainMessage, reason: Option<WriteReason>) -> Self {
        Self { is_domain: true, ..Self::raw(domain.to_bytes(), reason) }
    }
}

/// The originator of a pending request or tracked write.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum WriteReason {
    Ping(Order),
    Ask(Order),
    /// A write without a response. The command completes when the link has accepted its bytes.
    Write(Order),
    Broadcast(Sending),
    Offer {
        id: BroadcastId,
        neighbour: Neighbour,
    },
    /// It has no response. A timer repeats it until the peer's own summary arrives.
    Summary,
}

/// A packet in the sink.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Arrived {
    pub(super) socket: SocketId,
    /// The sender, stored here because the socket may be gone by the time the packet is consumed.
    pub(super) from: NodeId,
    pub(super) packet: Packet,
}

/// A received raw packet, retained for display.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReceivedPacket {
    pub from: NodeId,
    pub nonce: u32,
    pub bytes: u32,
    /// A prefix of the packet, as text.
    pub text: String,
}

impl ReceivedPacket {
    /// Whether `text` is the whole packet.
    pub fn is_whole(&self) -> bool {
        self.text.len() == self.bytes as usize
    }
}

impl Reply {
    /// Whether the command failed.
    pub fn is_refusal(&self) -> bool {
        match self {
            Self::NotAlive
            | Self::Refused(_)
            | Self::NotConfigured(_)
            | Self::IsStopped
            | Self::NoSocket
            | Self::Itself
            | Self::TooMuchWaits
            | Self::PoolIsFull
            | Self::NotTaken
            | Self::TooLarge => true,
            Self::Opens(_)
            | Self::Reuses(_)
            | Self::Closes(_)
            | Self::Stopped
            | Self::EndsStream
            | Self::Wrote(_)
            | Self::Answered(_)
            | Self::Alive
            | Self::BroadcastStarted(_)
            | Self::WillFail(_)
            | Self::Stalled
            | Self::Drained => false,
        }
    }
}

impl Pooled {
    /// Whether it may be written to.
    pub fn is_open(&self) -> bool {
        self.socket.state() == SocketState::Open
    }

    /// Whether a summary waits to be written.
    pub(crate) fn has_queued_summary(&self) -> bool {
        self.waiting.iter().any(|write| matches!(write.reason, Some(WriteReason::Summary)))
    }

    /// Whether the queue has capacity for this write.
    pub(super) fn has_room_for(&self, write: &QueuedWrite) -> bool {
        let bytes = self.waiting_bytes() + write.body.len();
        self.waiting.len() < WAITING_MAX && bytes <= WAITING_BYTES_MAX
    }

    /// Whether the queue and the socket's buffers are within their limits.
    pub(super) fn is_within_bounds(&self) -> bool {
        let is_within = self.waiting.len() <= WAITING_MAX && self.waiting_bytes() <= WAITING_BYTES_MAX;
        is_within && self.socket.is_within_bounds()
    }

    fn waiting_bytes(&self) -> usize {
        self.waiting.iter().map(|write| write.body.len()).sum()
    }

    /// Whether it is open or opening.
    pub(super) fn is_alive(&self) -> bool {
        self.is_open() || self.socket.is_opening()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timers_have_the_order_that_recordings_count_in() {
        let clean_up = |source, start, number| NetTimer::CleanUp(BroadcastId { source: NodeId(source), start, number });
        let timers = [
            NetTimer::Socket(SocketId(1), SocketTimer::Idle),
            NetTimer::Socket(SocketId(2), SocketTimer::Idle),
            NetTimer::Answer(SocketId(1), 7),
            NetTimer::Poll(NodeId(0)),
            clean_up(0, 1, 2),
            clean_up(0, 2, 1),
            NetTimer::Poll(NodeId(1)),
            clean_up(1, 1, 1),
            NetTimer::Retire(SocketId(2)),
            NetTimer::Probe(SocketId(1)),
        ];
        for (at, one) in timers.iter().enumerate() {
            for (other_at, other) in timers.iter().enumerate() {
                assert_eq!(one.cmp(other), at.cmp(&other_at), "{one:?} and {other:?}");
            }
        }
    }
}
