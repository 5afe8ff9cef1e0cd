//! The network module's notes: structured records of why a step did what it did. `narration` turns them into text.

use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use crate::error::SocketError;
use crate::limits::ConfigField;
use crate::node::NodeId;
use crate::socket::note::SocketNote;
use crate::socket::{Fault, Kind, SocketId};
use crate::wire::domain_message::BroadcastId;

/// An explanation emitted by the network module or by a property check.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, IntoStaticStr, VariantNames)]
pub enum NetNote {
    /// A note from one of the sockets.
    Socket {
        id: SocketId,
        peer: NodeId,
        note: SocketNote,
    },
    NotConfigured(ConfigField),
    Stops {
        sockets: usize,
    },
    /// The network module stopped while its consumer was stalled.
    DropsSink {
        packets: u32,
    },
    Stalls,
    WillFail {
        peer: NodeId,
        what: Fault,
    },
    Drains,
    // ---- property violations ----
    CallsTwice,
    Overflows,
    MixesUp {
        asked: NodeId,
    },
    // ---- commands ----
    Pings(NodeId),
    PingEnds {
        peer: NodeId,
        is_alive: bool,
    },
    // ---- the pool ----
    Dials {
        peer: NodeId,
    },
    Accepts {
        peer: NodeId,
    },
    PeerConnected {
        id: SocketId,
        peer: NodeId,
    },
    PeerDisconnected {
        id: SocketId,
        peer: NodeId,
    },
    NotOpened {
        peer: Option<NodeId>,
        error: SocketError,
    },
    Reuses {
        id: SocketId,
        peer: NodeId,
    },
    Retires {
        id: SocketId,
        peer: NodeId,
    },
    Evicts {
        id: SocketId,
        peer: NodeId,
        kind: Kind,
    },
    PoolIsFull {
        peer: NodeId,
        kind: Kind,
        limit: u32,
    },
    Probes {
        id: SocketId,
        peer: NodeId,
    },
    IsGone {
        id: SocketId,
        peer: NodeId,
    },
    IsNotListening(NodeId),
    NoSocket(NodeId),
    /// A write failed. `why` is the socket's error, if it reported one.
    NotWritten {
        to: NodeId,
        why: Option<SocketError>,
    },
    /// A request was not answered, because of a socket error or, if `why` is `None`, too many pending responses.
    NotAnswered {
        to: NodeId,
        nonce: u32,
        why: Option<SocketError>,
    },
    /// `count` packets are written at once.
    Floods {
        to: NodeId,
        count: u32,
    },
    // ---- received packets ----
    /// A raw packet arrived. `text` is set if it is short.
    HearsRaw {
        from: NodeId,
        nonce: u32,
        bytes: u32,
        text: Option<String>,
    },
    /// The response to a user's request arrived.
    HearsAnswer {
        from: NodeId,
        nonce: u32,
        text: String,
    },
    BadDomainMessage(NodeId),
    Broadcast(BroadcastNote),
}

/// A note about a broadcast.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, IntoStaticStr, VariantNames)]
pub enum BroadcastNote {
    Broadcasts {
        id: BroadcastId,
        nodes: usize,
    },
    Hears {
        id: BroadcastId,
        from: NodeId,
        level: u8,
        is_new: bool,
    },
    FailedToAck {
        id: BroadcastId,
        to: NodeId,
    },
    /// An unacknowledged copy is sent to the target's neighbours instead.
    SendsInstead {
        id: BroadcastId,
        to: Vec<NodeId>,
    },
    Offers {
        id: BroadcastId,
        to: NodeId,
    },
    IsOffered {
        id: BroadcastId,
        from: NodeId,
        wants: bool,
    },
    UnrecognisedAck {
        from: NodeId,
        acker: NodeId,
    },
    /// A property violation: the broadcast has not reached these nodes.
    Misses {
        id: BroadcastId,
        nodes: Vec<NodeId>,
    },
    /// The property cannot be checked, because more than `limit` broadcasts were incomplete at once.
    Untracked {
        limit: usize,
    },
    AddsToRing {
        nodes: Vec<NodeId>,
    },
    AsksForSummary {
        to: NodeId,
    },
    ComparesSummary {
        from: NodeId,
        is_up_to_date: bool,
    },
    /// A missed broadcast arrives in a summary.
    HearsMissed {
        id: BroadcastId,
        from: NodeId,
    },
}
