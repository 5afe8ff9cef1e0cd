//! Log entries and the commands that they carry.

use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::members::membership::Membership;
use crate::node::{NodeId, fingerprint_of};
use crate::numbers::{TERM_MAX, Term};

/// Maximum length of a client name in characters. The simulator limits keys and values to that too, so that they fit a table.
pub const WORD_CHARS_MAX: usize = 40;
/// Maximum size of a key in real time.
pub const KEY_BYTES_MAX: usize = 1_000;
/// Maximum size of a value in real time.
pub const VALUE_BYTES_MAX: usize = 32_000;

/// Whether a key and a value are within the limits of real time.
pub fn fit(key: &str, value: &str) -> bool {
    key.len() <= KEY_BYTES_MAX && value.len() <= VALUE_BYTES_MAX
}

/// Whether a key, value or client name is within [`WORD_CHARS_MAX`].
pub fn is_short(word: &str) -> bool {
    // Fast path: the length in bytes is an upper bound on the number of characters.
    word.len() <= WORD_CHARS_MAX || word.chars().count() <= WORD_CHARS_MAX
}

/// A command for the state machine, or a configuration change.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Command {
    /// The no-op that a leader appends at the start of its term.
    Noop,
    /// Sets a key. A value without a key, as in raft-conference, is stored under [`Command::PLAIN_KEY`].
    Write {
        /// The key; `None` for [`Command::PLAIN_KEY`].
        key: Option<Arc<str>>,
        /// The new value.
        value: Arc<str>,
    },
    /// Increments a number. It is not idempotent, so applying it twice is visible.
    Increase {
        /// The key to increment; an unset key counts as 0.
        key: Arc<str>,
        /// The amount to add.
        by: u32,
    },
    /// A new configuration, in effect from this entry on.
    Change(Box<Membership>),
    /// Sets a key if it holds the expected value when the entry is applied.
    CompareAndSet {
        /// The key to compare and set.
        key: Arc<str>,
        /// The value that it has to hold.
        expected: Arc<str>,
        /// The new value.
        value: Arc<str>,
    },
    /// Removes a key.
    Delete {
        /// The key, which need not exist.
        key: Arc<str>,
    },
    /// Gives the store the limits and checks of real time. As an entry, it takes effect at one index on all nodes, so
    /// the earlier entries of a stored log keep their results.
    Extend,
}

impl Command {
    /// The key under which a value without a key is stored.
    pub const PLAIN_KEY: &'static str = "value";

    /// Creates a [`Command::Write`].
    pub fn write(key: Option<&str>, value: &str) -> Self {
        Self::Write { key: key.map(Arc::from), value: Arc::from(value) }
    }

    /// The key that it may change.
    pub fn key(&self) -> Option<&str> {
        match self {
            Self::Write { key, .. } => Some(key.as_deref().unwrap_or(Self::PLAIN_KEY)),
            Self::Increase { key, .. } | Self::CompareAndSet { key, .. } | Self::Delete { key } => Some(key),
            Self::Noop | Self::Change(_) | Self::Extend => None,
        }
    }

    /// The size of its key and values.
    pub(crate) fn bytes(&self) -> usize {
        let values = match self {
            Self::Write { value, .. } => value.len(),
            Self::CompareAndSet { expected, value, .. } => expected.len() + value.len(),
            _ => 0,
        };
        self.key().map_or(0, str::len) + values
    }
}

/// A client name and serial number, used to apply a retried command only once (thesis §6.3).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ClientSession {
    /// The client's name.
    pub client: Arc<str>,
    /// The command's serial number. A session starts at 1.
    pub serial: u64,
}

impl ClientSession {
    /// Starts the name of a forwarding node's session. No client of a script can have such a name.
    const FORWARDER: char = '#';

    /// The session of a node that forwards a request for a client without one.
    pub(crate) fn of_forwarder(node: NodeId, ticket: u64) -> Self {
        Self { client: format!("{}{}", Self::FORWARDER, node.0).into(), serial: ticket }
    }

    /// Whether this can be the first command of its session. A node's tickets also count requests without a session.
    pub(crate) fn may_begin(&self) -> bool {
        self.serial <= 1 || self.client.starts_with(Self::FORWARDER)
    }
}

/// A log entry. Clones share the payload, because an entry is copied into logs, disks and messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The term in which a leader created it.
    pub term: Term,
    proposal: Arc<Proposal>,
}

/// The payload of an entry: its command and client session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "(Command, Option<ClientSession>)", into = "(Command, Option<ClientSession>)")]
pub struct Proposal {
    /// The command to apply.
    pub command: Command,
    /// The client session, if the command has one.
    pub session: Option<ClientSession>,
    /// The fingerprint of the other fields, cached because an entry is hashed in every log and on every disk.
    digest: u64,
}

impl From<(Command, Option<ClientSession>)> for Proposal {
    fn from((command, session): (Command, Option<ClientSession>)) -> Self {
        // Stores hold the digests of their logs, and nodes compare them, so their definition must not change.
        let digest = match &command {
            Command::CompareAndSet { key, expected, value } => {
                let write = Command::Write { key: Some(Arc::clone(key)), value: Arc::clone(value) };
                fingerprint_of(&(fingerprint_of(&(&write, &session)), expected))
            }
            _ => fingerprint_of(&(&command, &session)),
        };
        Self { command, session, digest }
    }
}

impl From<Proposal> for (Command, Option<ClientSession>) {
    fn from(proposal: Proposal) -> Self {
        (proposal.command, proposal.session)
    }
}

impl Proposal {
    /// Tells a retry from another command with the same serial number.
    pub(crate) fn digest(&self) -> u64 {
        self.digest
    }
}

// Equal proposals have equal digests.
impl Hash for Proposal {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.digest);
    }
}

impl Entry {
    /// Creates an entry.
    pub fn new(term: Term, command: Command, session: Option<ClientSession>) -> Self {
        Self { term, proposal: Arc::new(Proposal::from((command, session))) }
    }

    /// Whether the entry is valid in a run with `nodes` nodes.
    pub fn is_sound(&self, nodes: usize) -> bool {
        let is_sound = match &self.command {
            Command::Noop | Command::Extend => true,
            Command::Write { key, value } => fit(key.as_deref().unwrap_or_default(), value),
            Command::Increase { key, .. } | Command::Delete { key } => fit(key, ""),
            Command::Change(members) => members.is_sound(nodes),
            Command::CompareAndSet { key, expected, value } => fit(key, expected) && fit(key, value),
        };
        let is_named = self.session.as_ref().is_none_or(|session| is_short(&session.client));
        is_sound && is_named && self.term <= TERM_MAX
    }
}

impl Deref for Entry {
    type Target = Proposal;

    fn deref(&self) -> &Proposal {
        &self.proposal
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn length_is_measured_in_characters() {
        for character in ["a", "é"] {
            assert_eq!([40, 41].map(|count| is_short(&character.repeat(count))), [true, false], "{character}");
        }
    }
}
