//! Traps: what befalls messages of a kind by themselves as they leave, each of them or the n-th alone.

use std::hash::{Hash, Hasher};

use super::envelope::{Envelope, Payload};
use crate::node::NodeId;

/// The most traps that a network has at a time.
pub const TRAPS_MAX: usize = 64;

/// A kind of message as scripts call it, with the way to tell it.
pub struct MessageKind<M> {
    /// The word for it in scripts.
    pub word: &'static str,
    /// The kind of a message.
    pub of: fn(&M) -> &'static str,
}

impl<M> Clone for MessageKind<M> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<M> Copy for MessageKind<M> {}

impl<M> std::fmt::Debug for MessageKind<M> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.word)
    }
}

impl<M> PartialEq for MessageKind<M> {
    fn eq(&self, other: &Self) -> bool {
        self.word == other.word
    }
}

impl<M> Eq for MessageKind<M> {}

impl<M> Hash for MessageKind<M> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.word.hash(hasher);
    }
}

/// What befalls a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[expect(missing_docs, reason = "the fields of a variant are named in its sentence")]
pub enum Treatment {
    /// It is lost.
    Drop,
    /// A second one arrives as well.
    Duplicate,
    /// It arrives so much later.
    /// It arrives so much later.
    Delay { by_ms: u64 },
}

/// One end of a link, or any.
pub type Who = Option<NodeId>;

/// Messages of a kind on a link, and what befalls them as they leave.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Trap<M> {
    /// What befalls them.
    pub what: Treatment,
    /// The kind of the messages.
    pub kind: MessageKind<M>,
    /// Their senders.
    pub from: Who,
    /// Their receivers.
    pub to: Who,
    /// Counted from now on, the message for which it waits: it befalls this one and is gone. `None`: every message.
    pub nth: Option<u32>,
}

impl<M> Trap<M> {
    /// Whether it is about such messages at most as are on this link, or on any.
    pub(super) fn is_within(&self, kind: &MessageKind<M>, (from, to): (Who, Who)) -> bool {
        self.kind == *kind && (from.is_none() || from == self.from) && (to.is_none() || to == self.to)
    }

    /// Whether it is about the same messages as another.
    pub(super) fn is_on(&self, other: &Self) -> bool {
        (self.kind, self.from, self.to) == (other.kind, other.from, other.to)
    }

    /// Whether this message steps on it. A trap for the n-th message counts it.
    pub(super) fn catches(&mut self, envelope: &Envelope<M>) -> bool {
        let is_here = self.from.is_none_or(|from| from == envelope.from) && self.to.is_none_or(|to| to == envelope.to);
        let kind = match &envelope.content {
            Payload::Message(message) => (self.kind.of)(message),
            other => other.word(),
        };
        if !is_here || kind != self.kind.word {
            return false;
        }
        match &mut self.nth {
            None => true,
            Some(left) => {
                *left = left.saturating_sub(1);
                *left == 0
            }
        }
    }

    /// Whether it has had its message.
    pub(super) fn is_spent(&self) -> bool {
        self.nth == Some(0)
    }
}
