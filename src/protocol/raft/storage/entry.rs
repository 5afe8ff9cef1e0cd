//! The entries of a log: what a client or the cluster asks for, and in which term a leader took it up.

use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::members::membership::Membership;
use crate::node::{NodeId, fingerprint_of};
use crate::numbers::{TERM_MAX, Term};

/// The most characters of a key, of a value and of a client's name.
pub const WORD_CHARS_MAX: usize = 40;

/// Whether a word is as short as a key, a value or a client's name must be.
pub fn is_short(word: &str) -> bool {
    // Most words are: they have no more bytes than that.
    word.len() <= WORD_CHARS_MAX || word.chars().count() <= WORD_CHARS_MAX
}

/// What an entry asks of the store, or of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Command {
    /// Nothing: the first entry of a leader's term.
    Noop,
    /// Set a key; a value without a key is what the talk writes: it is kept under [`Command::PLAIN_KEY`].
    Write {
        /// The key; `None` for [`Command::PLAIN_KEY`].
        key: Option<Arc<str>>,
        /// What it holds afterwards.
        value: Arc<str>,
    },
    /// Add to a number: done twice, it shows.
    Increase {
        /// The key of the number; without a value it counts as 0.
        key: Arc<str>,
        /// How much is added.
        by: u32,
    },
    /// The cluster has these members from here on.
    Change(Box<Membership>),
}

impl Command {
    /// Where a value without a key is kept.
    pub const PLAIN_KEY: &'static str = "value";

    /// A write.
    pub fn write(key: Option<&str>, value: &str) -> Self {
        Self::Write { key: key.map(Arc::from), value: Arc::from(value) }
    }
}

/// A client and which of its commands this is, so that a command that is sent twice is done once (thesis §6.3).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ClientSession {
    /// The client's name.
    pub client: Arc<str>,
    /// Counts the client's commands, from 1: with the first its session begins.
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

/// One entry of a log. Clones share what was asked for: it stands in logs, on disks and in messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The term in which a leader created it.
    pub term: Term,
    proposal: Arc<Proposal>,
}

/// What an entry asks for, and for whom.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "(WireCommand, Option<ClientSession>)", into = "(WireCommand, Option<ClientSession>)")]
pub struct Proposal {
    /// What the store is asked for.
    pub command: Command,
    /// Who asks, if that is to be known.
    pub session: Option<ClientSession>,
    expected: Option<Arc<str>>,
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

    fn compare_and_set(key: Arc<str>, expected: Arc<str>, value: Arc<str>, session: Option<ClientSession>) -> Self {
        let write = Self::from((Command::Write { key: Some(key), value }, session));
        Self { digest: fingerprint_of(&(write.digest, &expected)), expected: Some(expected), ..write }
    }
}

/// A serialized command with its condition. The variants of [`Command`] keep their encoding, because stored links
/// compare how many bytes the sockets have carried.
#[derive(Serialize, Deserialize)]
enum WireCommand {
    Noop,
    Write { key: Option<Arc<str>>, value: Arc<str> },
    Increase { key: Arc<str>, by: u32 },
    Change(Box<Membership>),
    CompareAndSet { key: Arc<str>, expected: Arc<str>, value: Arc<str> },
}

impl From<(WireCommand, Option<ClientSession>)> for Proposal {
    fn from((command, session): (WireCommand, Option<ClientSession>)) -> Self {
        let command = match command {
            WireCommand::Noop => Command::Noop,
            WireCommand::Write { key, value } => Command::Write { key, value },
            WireCommand::Increase { key, by } => Command::Increase { key, by },
            WireCommand::Change(members) => Command::Change(members),
            WireCommand::CompareAndSet { key, expected, value } => {
                return Self::compare_and_set(key, expected, value, session);
            }
        };
        Self::from((command, session))
    }
}

impl From<Proposal> for (WireCommand, Option<ClientSession>) {
    fn from(proposal: Proposal) -> Self {
        let command = match (proposal.command, proposal.expected) {
            (Command::Write { key: Some(key), value }, Some(expected)) => {
                WireCommand::CompareAndSet { key, expected, value }
            }
            (Command::Noop, _) => WireCommand::Noop,
            (Command::Write { key, value }, _) => WireCommand::Write { key, value },
            (Command::Increase { key, by }, _) => WireCommand::Increase { key, by },
            (Command::Change(members), _) => WireCommand::Change(members),
        };
        (command, proposal.session)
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
    /// An entry of this term.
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

    /// Whether a cluster of so many nodes that there ever were can have it.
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
    fn a_word_is_measured_by_its_characters() {
        for character in ["a", "é"] {
            assert_eq!([40, 41].map(|count| is_short(&character.repeat(count))), [true, false], "{character}");
        }
    }
}
