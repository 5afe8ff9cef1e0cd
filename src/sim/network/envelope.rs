//! Envelopes (messages in flight), their payloads, and the reasons why they are lost.

use thiserror::Error;

use crate::node::{Connection, NodeId};

/// An envelope's sequence number. Envelopes and timers of a world share one increasing sequence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EnvelopeId(pub u64);

/// A message in flight from one node to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Envelope<M> {
    /// Its sequence number.
    pub id: EnvelopeId,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The connection that carries it; `None` for a datagram.
    pub over: Option<Connection>,
    /// The payload.
    pub content: Payload<M>,
    /// When it was sent, in virtual milliseconds.
    pub sent_ms: u64,
    /// The frame whose step sent it.
    pub sent_frame: u64,
    /// When it arrives, in virtual milliseconds.
    pub due_ms: u64,
    /// Its contribution to the world's fingerprint.
    pub(super) hash: u64,
}

impl<M> Envelope<M> {
    /// A fingerprint of the sender, receiver, connection and payload.
    pub fn fingerprint(&self) -> u64 {
        self.hash
    }
}

/// The payload of an envelope: a protocol message, or a control message that opens or closes a connection.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Payload<M> {
    /// A message of the protocol.
    Message(M),
    /// Requests a connection.
    Dial,
    /// Tells the dialler that the connection is open.
    Accept,
    /// Tells a node that the connection attempt failed. It models a local timeout, so it arrives even over a cut link.
    Refuse,
    /// Tells the other end that this end has closed.
    Close,
}

impl<M> Payload<M> {
    /// The script keyword of a control message; empty for a protocol message.
    pub fn word(&self) -> &'static str {
        match self {
            Payload::Message(_) => "",
            Payload::Dial => "dial",
            Payload::Accept => "accept",
            Payload::Refuse => "refuse",
            Payload::Close => "close",
        }
    }
}

/// Why a message did not arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Error)]
#[expect(missing_docs, reason = "the error messages document the variants")]
pub enum Cause {
    #[error("the link is cut")]
    Cut,
    #[error("the receiver is down")]
    ReceiverDown,
    #[error("there is no such node")]
    NoSuchNode,
    #[error("the connection is closed")]
    Closed,
    #[error("the connection is not open yet")]
    NotOpen,
    #[error("lost by chance")]
    Random,
    #[error("you dropped it")]
    ByHand,
    #[error("such messages are dropped")]
    Trapped,
    #[error("too many messages are in flight")]
    Full,
}
