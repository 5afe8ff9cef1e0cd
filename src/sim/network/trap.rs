//! Traps: filters that drop, duplicate or delay messages of one kind as they are sent, either all or only the n-th.

use std::hash::{Hash, Hasher};

use super::envelope::{Envelope, Payload};
use crate::node::NodeId;
use crate::system_model::FaultKind;

/// Maximum number of active traps.
pub const TRAPS_MAX: usize = 64;

/// A message kind, with the function that classifies messages.
pub struct MessageKind<M> {
    /// The kind's name in scripts.
    pub word: &'static str,
    /// Returns the kind of a message.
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

/// What a trap does to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[expect(missing_docs, reason = "the fields of a variant are named in its sentence")]
pub enum Treatment {
    /// Drops it.
    Drop,
    /// Delivers it twice.
    Duplicate,
    /// Delays it by `by_ms` milliseconds.
    Delay { by_ms: u64 },
}

impl Treatment {
    /// Its row in the table of faults.
    pub fn fault_kind(self) -> FaultKind {
        match self {
            Self::Drop => FaultKind::Drop,
            Self::Duplicate => FaultKind::Duplicate,
            Self::Delay { .. } => FaultKind::Delay,
        }
    }
}

/// Matches one end of a link; `None` matches any node.
pub type NodeFilter = Option<NodeId>;

/// A fault that is applied to matching messages as they are sent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Trap<M> {
    /// The fault to apply.
    pub what: Treatment,
    /// The message kind to match.
    pub kind: MessageKind<M>,
    /// The sender to match.
    pub from: NodeFilter,
    /// The receiver to match.
    pub to: NodeFilter,
    /// If set, the trap affects only the n-th match from now on and is then removed. Otherwise it affects every match.
    pub nth: Option<u32>,
}

impl<M> Trap<M> {
    /// Whether this trap is for `kind` and matches only links that the given pattern also matches.
    pub(super) fn is_within(&self, kind: &MessageKind<M>, (from, to): (NodeFilter, NodeFilter)) -> bool {
        self.kind == *kind && (from.is_none() || from == self.from) && (to.is_none() || to == self.to)
    }

    /// Whether it matches the same messages as `other`.
    pub(super) fn is_on(&self, other: &Self) -> bool {
        (self.kind, self.from, self.to) == (other.kind, other.from, other.to)
    }

    /// Whether the trap fires for this envelope. A trap for the n-th message also counts down.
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

    /// Whether a one-shot trap has fired.
    pub(super) fn is_spent(&self) -> bool {
        self.nth == Some(0)
    }
}
