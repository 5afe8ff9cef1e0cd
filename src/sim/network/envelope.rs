//! What is under way between two nodes, and what can become of it.

use thiserror::Error;

use crate::node::{Connection, NodeId};

/// A message's number: larger is younger. Messages and timers of one world share the numbering.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EnvelopeId(pub u64);

/// Something under way from one node to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Envelope<M> {
    /// Its number; a larger one is younger.
    pub id: EnvelopeId,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The connection that carries it; `None` for a datagram.
    pub over: Option<Connection>,
    /// What it carries.
    pub content: Payload<M>,
    /// When it was sent, in milliseconds of the run's time.
    pub sent_ms: u64,
    /// The frame whose step sent it.
    pub sent_frame: u64,
    /// When it arrives, in milliseconds of the run's time.
    pub due_ms: u64,
    /// What it adds to the world's fingerprint.
    pub(super) print: u64,
}

impl<M> Envelope<M> {
    /// A fingerprint of who sends what to whom, and over what.
    pub fn fingerprint(&self) -> u64 {
        self.print
    }
}

/// What a message carries: a message of the protocol, or what the network itself does to make and end connections.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Payload<M> {
    /// A message of the protocol.
    Message(M),
    /// Asks for the connection.
    Dial,
    /// Tells the dialler that the connection is open.
    Accept,
    /// Tells the dialler that there is no connection. It arrives whatever the links are: it is the dialler's own wait.
    Refuse,
    /// Tells the other end that this end has closed.
    Close,
}

impl<M> Payload<M> {
    /// What the network itself sends, as scripts call it; for a message the empty word.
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
#[expect(missing_docs, reason = "each says itself in its sentence")]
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
    Chance,
    #[error("you dropped it")]
    ByHand,
    #[error("such messages are dropped")]
    Trapped,
    #[error("too many messages are in flight")]
    Full,
}
