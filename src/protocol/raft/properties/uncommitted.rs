//! The writes that leaders acknowledge without committing them, as they do without the rule `commit`. To its client such
//! a write is committed, so Leader Completeness covers it.

use std::hash::{Hash, Hasher};

use serde::{Deserialize, Serialize};

use super::log_digests::LogDigests;
use crate::node::fingerprint_of;
use crate::numbers::{Index, Term};
use crate::state::State;
use crate::storage::entry::Command;

/// The number of writes that are remembered. The oldest is forgotten.
const WRITES_MAX: usize = 64;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct UncommittedWrite {
    pub term: Term,
    pub index: Index,
    /// The digest of the log up to and including the entry.
    digest: u64,
    /// The fingerprint of the command.
    command: u64,
    is_acknowledged: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UncommittedWrites(Vec<UncommittedWrite>);

// A search hashes the observer at every step, and with the rule on this is empty.
impl Hash for UncommittedWrites {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        UncommittedWrite::hash_slice(&self.0, hasher);
    }
}

impl UncommittedWrites {
    /// Records the entry that a leader has just appended, unless its answer waits for the commit.
    pub fn append(&mut self, leader: &State) {
        let index = leader.log.last_index();
        let Some((entry, digest)) = leader.log.get(index).zip(leader.log.digest_at(index)) else { return };
        let is_write =
            matches!(entry.command, Command::Write { .. } | Command::Increase { .. } | Command::Delete { .. });
        if !is_write || index <= leader.commit_index || leader.pending.contains_key(&index) {
            return;
        }
        if self.0.len() == WRITES_MAX {
            self.0.remove(0);
        }
        let command = fingerprint_of(&entry.command);
        self.0.push(UncommittedWrite { term: leader.current_term, index, digest, command, is_acknowledged: false });
    }

    /// Records that a client was told that this command is stored. Returns whether it is one of these writes.
    pub fn acknowledge(&mut self, command: &Command) -> bool {
        let command = fingerprint_of(command);
        let Some(write) = self.0.iter_mut().rfind(|write| write.command == command) else { return false };
        write.is_acknowledged = true;
        true
    }

    /// The first acknowledged write of an earlier term that the log of a leader of `term` lacks.
    pub fn first_missing(&self, term: Term, log: &LogDigests) -> Option<UncommittedWrite> {
        let is_missing = |write: &UncommittedWrite| match log.at(write.index) {
            Some(own) => own.digest != write.digest,
            None => write.index > log.last(),
        };
        self.0.iter().copied().filter(|write| write.is_acknowledged && write.term < term).find(is_missing)
    }
}
