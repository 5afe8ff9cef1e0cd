//! Log entries and the commands that they carry.

use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::members::membership::Membership;
use crate::node::fingerprint_of;
use crate::numbers::{TERM_MAX, Term};
use crate::released::WireCommand;

/// Maximum length of a key, a value or a client name, in characters.
pub const WORD_CHARS_MAX: usize = 40;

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
}

impl Command {
    /// The key under which a value without a key is stored.
    pub const PLAIN_KEY: &'static str = "value";

    /// Creates a [`Command::Write`].
    pub fn write(key: Option<&str>, value: &str) -> Self {
        Self::Write { key: key.map(Arc::from), value: Arc::from(value) }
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
    /// Whether this can be the first command of its session. A node's tickets also count requests without a session.
    pub(crate) fn may_begin(&self) -> bool {
        self.serial <= 1 || self.is_of_forwarder()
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
#[serde(from = "(WireCommand, Option<ClientSession>)", into = "(WireCommand, Option<ClientSession>)")]
pub struct Proposal {
    /// The command to apply.
    pub command: Command,
    /// The client session, if the command has one.
    pub session: Option<ClientSession>,
    pub(crate) expected: Option<Arc<str>>,
    /// The fingerprint of the other fields, cached because an entry is hashed in every log and on every disk.
    digest: u64,
}

impl From<(Command, Option<ClientSession>)> for Proposal {
    fn from((command, session): (Command, Option<ClientSession>)) -> Self {
        let digest = fingerprint_of(&(&command, &session));
        Self { command, session, expected: None, digest }
    }
}

impl Proposal {
    /// For a compare-and-set, the value that the key has to hold for the [`Command::Write`] to be carried out.
    pub fn expected(&self) -> Option<&str> {
        self.expected.as_deref()
    }

    pub(crate) fn compare_and_set(
        key: Arc<str>,
        expected: Arc<str>,
        value: Arc<str>,
        session: Option<ClientSession>,
    ) -> Self {
        let write = Self::from((Command::Write { key: Some(key), value }, session));
        Self { digest: fingerprint_of(&(write.digest, &expected)), expected: Some(expected), ..write }
    }
}

impl From<Proposal> for (Command, Option<ClientSession>) {
    fn from(proposal: Proposal) -> Self {
        (proposal.command, proposal.session)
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

    /// An entry that sets `key` to `value` if it holds `expected` when the entry is applied.
    pub fn compare_and_set(
        term: Term,
        key: Arc<str>,
        expected: Arc<str>,
        value: Arc<str>,
        session: Option<ClientSession>,
    ) -> Self {
        Self { term, proposal: Arc::new(Proposal::compare_and_set(key, expected, value, session)) }
    }

    /// Whether the entry is valid in a run with `nodes` nodes.
    pub fn is_sound(&self, nodes: usize) -> bool {
        let is_sound = match &self.command {
            Command::Noop => true,
            Command::Write { key, value } => key.as_deref().is_none_or(is_short) && is_short(value),
            Command::Increase { key, .. } => is_short(key),
            Command::Change(members) => members.is_sound(nodes),
        };
        let is_named = self.session.as_ref().is_none_or(|session| is_short(&session.client));
        is_sound && is_named && self.expected().is_none_or(is_short) && self.term <= TERM_MAX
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
