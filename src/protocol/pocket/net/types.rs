//! What a network module hears, asks for and keeps: plain values, without what is done with them.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::super::broadcast::{Neighbour, Sending};
use super::super::error::SocketError;
use super::super::limits::ConfigField;
use super::super::request::Order;
use super::super::socket::{Fault, Outgoing, Packet, Purpose, Socket, SocketId, SocketState, SocketTimer};
use super::super::wire::{Encoding, Wire};
use super::note::{BroadcastNote, NetNote};
use crate::node::{Connection, Delay, NodeId};
use crate::wire::domain_message::{BroadcastId, DomainMessage};

/// The most payloads that wait for one socket to open, and their most bytes.
pub const WAITING_MAX: usize = 1_024;
pub const WAITING_BYTES_MAX: usize = 1 << 24;

/// Since something was written to a socket.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Silence {
    /// Nothing was, or something came back.
    #[default]
    None,
    /// So many bytes had come when it was written.
    Waits { heard: u64 },
    /// It was asked whether it is still there, and so many bytes had come then.
    Asked { heard: u64 },
}

/// Something that reaches the network module.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NetEvent {
    Connected { peer: NodeId, over: Connection },
    Disconnected { peer: NodeId, over: Connection },
    Wire { from: NodeId, over: Connection, wire: Wire },
    Timer(NetTimer),
    Order(Order),
}

/// Something that the network module asks for.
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
    Reply(Order, Reply),
    Note(NetNote),
    /// Bytes for the consensus: over a connection of its own, or as a datagram.
    Hand {
        from: NodeId,
        over: Option<Connection>,
        bytes: Vec<u8>,
    },
    /// A text for the consensus.
    HandText {
        from: NodeId,
        text: String,
    },
    /// A connection of the consensus is open, or ended.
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

/// Acts in their order.
pub type Acts = Vec<Act>;

/// The names of the network module's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum NetTimer {
    Socket(SocketId, SocketTimer),
    /// A raw request is answered when it ends.
    Answer(SocketId, u32),
    /// Broadcasts are offered to the neighbours when it ends.
    CleanUp(BroadcastId),
    /// A socket that lost against a crossed one is closed when it ends.
    Retire(SocketId),
    /// Something was written to a socket and nothing has come back.
    Probe(SocketId),
}

/// What came of an order.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Reply {
    /// A socket is being opened, or there already.
    Opens(SocketId),
    Reuses(SocketId),
    /// So many sockets are closed.
    Closes(u32),
    Stopped,
    EndsStream,
    /// So many bytes were written: the link has taken them.
    Wrote(u32),
    Answered(String),
    Alive,
    /// The answer to a ping was another one.
    NotAlive,
    Told(BroadcastId),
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
    /// The socket ended before the link had taken what was written.
    NotTaken,
    /// The order asks for more than any may.
    TooLarge,
}

/// How a network module stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum NetStatus {
    /// It listens.
    Listening,
    /// It was never started: this field of its configuration is missing.
    NotConfigured(ConfigField),
    Stopped,
}

/// For whom a socket was opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Owner {
    /// The network module: for whatever is to be sent to this node.
    Pool,
    /// The consensus of this node asked for it, or that of the other end.
    Consensus,
}

/// A socket and what the network module keeps of it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Pooled {
    pub socket: Socket,
    pub owner: Owner,
    /// When it was used last, counted in uses.
    pub(super) used: u64,
    /// It lost against a crossed one and takes nothing more.
    pub retires: bool,
    /// How many bytes had come when that was looked at last.
    pub(super) heard: u64,
    /// The consensus was told that it is open.
    pub(super) is_told: bool,
    pub(super) silence: Silence,
    /// The peer dialled again while this socket was open, so it may have restarted and lost its end.
    pub(super) may_be_stale: bool,
    /// What waits until it is open, and then until the writers before it have gone.
    pub(super) waiting: VecDeque<QueuedWrite>,
}

/// Something to be written, and what its response is for, if one is asked for.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct QueuedWrite {
    pub body: Vec<u8>,
    pub encoding: Encoding,
    pub is_domain: bool,
    pub reason: Option<WriteReason>,
}

impl QueuedWrite {
    /// Bytes that no consensus hears.
    pub fn raw(body: impl Into<Vec<u8>>, reason: Option<WriteReason>) -> Self {
        Self { body: body.into(), encoding: Encoding::Binary, is_domain: false, reason }
    }

    /// How its chunks are flagged.
    pub(super) fn outgoing(&self, purpose: Purpose) -> Outgoing {
        Outgoing { purpose, is_domain: self.is_domain, encoding: self.encoding, ..Outgoing::default() }
    }

    /// A text that no consensus hears.
    pub fn text(text: String, reason: Option<WriteReason>) -> Self {
        Self { encoding: Encoding::Utf8, ..Self::raw(text, reason) }
    }

    /// What two network modules say to each other.
    pub fn domain(domain: &DomainMessage, reason: Option<WriteReason>) -> Self {
        Self { body: domain.to_bytes(), encoding: Encoding::Binary, is_domain: true, reason }
    }
}

/// What an open request is for, or a write of which its writer wants to hear.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum WriteReason {
    Ping(Order),
    Ask(Order),
    /// No response is asked for: the order is answered when the link has taken what it wrote.
    Write(Order),
    Broadcast(Sending),
    Offer {
        id: BroadcastId,
        neighbour: Neighbour,
    },
}

/// A packet in the sink.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Arrived {
    pub(super) socket: SocketId,
    /// The other end, for the socket may be gone when the packet is consumed.
    pub(super) from: NodeId,
    pub(super) packet: Packet,
}

/// A raw packet or text that came, to be looked at.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReceivedPacket {
    pub from: NodeId,
    pub nonce: u32,
    pub bytes: u32,
    /// The beginning of it, as text.
    pub text: String,
}

impl ReceivedPacket {
    /// Whether the text is all of it.
    pub fn is_whole(&self) -> bool {
        self.text.len() == self.bytes as usize
    }
}

impl Reply {
    /// Whether nothing came of the order.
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
            | Self::Told(_)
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

    /// Whether this may wait, too.
    pub(super) fn has_room_for(&self, write: &QueuedWrite) -> bool {
        let bytes = self.waiting_bytes() + write.body.len();
        self.waiting.len() < WAITING_MAX && bytes <= WAITING_BYTES_MAX
    }

    /// Whether no more waits than may.
    pub(super) fn is_within_bounds(&self) -> bool {
        let is_within = self.waiting.len() <= WAITING_MAX && self.waiting_bytes() <= WAITING_BYTES_MAX;
        is_within && self.socket.is_within_bounds()
    }

    fn waiting_bytes(&self) -> usize {
        self.waiting.iter().map(|write| write.body.len()).sum()
    }

    /// Whether it is open or on its way there.
    pub(super) fn is_alive(&self) -> bool {
        self.is_open() || self.socket.is_opening()
    }
}
