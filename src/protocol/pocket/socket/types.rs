//! The data types of the socket API.

use serde::{Deserialize, Serialize};

use crate::node::{Buggify, NodeId, RequestId, Roster};
use crate::params::Params;
use crate::rules::Rules;
use crate::wire::Encoding;
use crate::wire::chunk_reader::StreamPosition;

/// A socket's id, assigned sequentially by its node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct SocketId(pub u32);

/// Whether a socket was accepted or dialled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Kind {
    Inbound,
    Outbound,
}

/// The read-only context of a socket's step.
#[derive(Clone, Copy, Debug)]
pub struct Env<'a> {
    pub me: NodeId,
    pub roster: &'a Roster,
    pub cluster: &'a [NodeId],
    pub rules: &'a Rules,
    pub params: &'a Params,
    pub buggify: Buggify,
    /// The id of the command that the step executes.
    pub(crate) request_id: RequestId,
}

impl<'a> Env<'a> {
    /// Creates a context with an empty cluster and buggify disabled.
    pub fn new(me: NodeId, roster: &'a Roster, rules: &'a Rules, params: &'a Params) -> Self {
        Self { me, roster, cluster: &[], rules, params, buggify: Buggify::default(), request_id: RequestId::NONE }
    }
}

/// The role of a payload.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Purpose {
    #[default]
    Plain,
    /// A plain payload whose acceptance by the link is reported with this receipt number.
    Receipted { receipt: u32 },
    /// A request with this timeout.
    Request { within_ms: u32 },
    /// The response to the peer's request with this nonce. A nonce of 0 makes it a plain payload.
    Response { nonce: u32 },
}

/// How a payload is sent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Outgoing {
    pub purpose: Purpose,
    pub is_error: bool,
    pub is_domain: bool,
    pub encoding: Encoding,
}

/// Why a socket is closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum CloseCause {
    ByUser,
    ContextCancelled,
    /// The network module stopped.
    RunnerStopped,
    /// It was evicted to make room for another socket.
    Evicted,
    /// The peer does not answer.
    PeerGone,
    Error,
    /// Two nodes dialled each other at once, and the other socket remains.
    Crossed,
    /// The idle timeout expired.
    Idle,
}

impl CloseCause {
    /// Whether the link can still carry what is queued.
    pub fn leaves_link_whole(self) -> bool {
        !matches!(self, Self::PeerGone | Self::Error)
    }
}

/// An injectable fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Fault {
    /// The next write to the link fails.
    Write,
    /// The next flush of the link fails.
    Flush,
    /// The callback for an opened socket fails.
    OpenedCallback,
    /// The read routine ends as soon as it starts.
    ReadStart,
    WriteStart,
    /// The next read from the link fails.
    Read,
    /// The next chunk cannot be decoded.
    Decode,
    /// The signature of the hello is wrong.
    Signature,
    /// The hello declares a wrong length.
    KeyLength,
}

/// The timers of a socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum SocketTimer {
    /// The dial or handshake timeout.
    Opening,
    /// A request's deadline.
    Request(u32),
    /// The idle timeout.
    Idle,
    /// The timeout for flushing the queue on close.
    Flush,
}

/// The state of the read routine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ReadRoutine {
    /// Not started, or ended.
    Stopped,
    /// Waiting for bytes at this position.
    Waits(StreamPosition),
    /// Bytes are available to read.
    Runs,
    /// The sink is full.
    BlockedBySink,
    /// Blocked forever on a packet whose nonce matches no request.
    StuckAt { nonce: u32 },
}

/// The state of the write routine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum WriteRoutine {
    /// Not started, or ended.
    Stopped,
    /// It waits for new data.
    WaitsForData,
    /// The peer has not granted more yet.
    WaitsForCredit,
}

/// A socket's statistics.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Counters {
    pub bytes_in: u64,
    pub bytes_out: u64,
    pub packets_in: u64,
    pub packets_out: u64,
    /// Invalid chunks.
    pub rejected: u64,
    /// Chunks without a body.
    pub empty: u64,
    /// Duplicate stream fragments.
    pub had_already: u64,
    /// Responses that arrived after their request timed out.
    pub late: u64,
}

/// A pending request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Pending {
    pub nonce: u32,
    /// Whether it has timed out but was not removed.
    pub is_timed_out: bool,
}
