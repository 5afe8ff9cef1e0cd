//! The entries of a log: what a client or the cluster asks for, and in which term a leader took it up.

use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::members::membership::Membership;
use crate::node::fingerprint_of;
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

/// One entry of a log. Clones share what was asked for: it stands in logs, on disks and in messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The term in which a leader created it.
    pub term: Term,
    proposal: Arc<Proposal>,
}

/// What an entry asks for, and for whom.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "(Command, Option<ClientSession>)", into = "(Command, Option<ClientSession>)")]
pub struct Proposal {
    /// What the store is asked for.
    pub command: Command,
    /// Who asks, if that is to be known.
    pub session: Option<ClientSession>,
    /// The fingerprint of both, found once: an entry is hashed in every log and on every disk that it comes to.
    digest: u64,
}

impl From<(Command, Option<ClientSession>)> for Proposal {
    fn from((command, session): (Command, Option<ClientSession>)) -> Self {
        let digest = fingerprint_of(&(&command, &session));
        Self { command, session, digest }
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

    /// Whether a cluster of so many nodes that there ever were can have it.
    pub fn is_sound(&self, nodes: usize) -> bool {
        let is_sound = match &self.command {
            Command::Noop => true,
            Command::Write { key, value } => key.as_deref().is_none_or(is_short) && is_short(value),
            Command::Increase { key, .. } => is_short(key),
            Command::Change(members) => members.is_sound(nodes),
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
    fn a_word_is_measured_by_its_characters() {
        for character in ["a", "é"] {
            assert_eq!([40, 41].map(|count| is_short(&character.repeat(count))), [true, false], "{character}");
        }
    }
}
