//! The state that survives a crash (term, vote, log and snapshot), and the writes that update it.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::entry::Entry;
use crate::members::membership::Membership;
use crate::node::{Disk, NodeId};
use crate::numbers::{Index, Term};

use super::log::{Base, Log, Sealed};
use super::store::Store;

/// The replicated state as of a log entry. It replaces the log up to that entry (§7).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Snapshot {
    /// The last entry that it covers.
    pub last: Base,
    /// The configuration as of that entry.
    pub membership: Membership,
    /// The state machine as of that entry.
    pub store: Arc<Store>,
}

/// The persistent state (Figure 2).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Persistent {
    /// The latest term that the node has seen.
    pub current_term: Term,
    /// The candidate that received this node's vote in that term.
    pub voted_for: Option<NodeId>,
    /// The log.
    pub log: Log,
    /// The latest snapshot.
    pub snapshot: Option<Arc<Snapshot>>,
    /// The ticket of the last forwarded request. Persisted so that a response from before a crash matches no later
    /// request.
    pub tickets: u64,
}

/// The next input for an external state machine. The node's own store has already applied it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Applied {
    /// A committed entry. All earlier entries have been applied.
    Entry {
        /// The entry's index.
        index: Index,
        /// The entry.
        entry: Entry,
    },
    /// The leader's snapshot, which replaces everything applied so far.
    Snapshot(Arc<Snapshot>),
    /// In real time, in place of an entry. Its JSON is documented for programs.
    #[serde(rename = "change")]
    Change {
        /// The entry's index.
        index: Index,
        /// The key of its command.
        key: Arc<str>,
        /// What the key holds after it.
        value: Option<Arc<str>>,
    },
    /// In real time, in place of a snapshot, and at each start. Its JSON is documented for programs.
    #[serde(rename = "snapshot")]
    Values {
        /// The last index that was applied.
        index: Index,
        /// All keys with their values.
        entries: Vec<(Arc<str>, Arc<str>)>,
    },
}

impl Applied {
    pub(crate) fn values_of(store: &Store) -> Self {
        let entries = store.pairs().map(|(key, value)| (Arc::clone(key), Arc::clone(value))).collect();
        Self::Values { index: store.applied_index(), entries }
    }
}

/// A disk write. Its size does not depend on the length of the log.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Write {
    /// Saves the current term and vote.
    Vote {
        /// The latest term that the node has seen (Figure 2).
        current_term: Term,
        /// The candidate that has its vote in that term, if any (Figure 2).
        voted_for: Option<NodeId>,
    },
    /// Writes an entry and discards any later ones. Ignored if the disk lacks the preceding entry.
    Append {
        /// The entry's 1-based index.
        index: Index,
        /// The entry with its digest.
        sealed: Sealed,
    },
    /// Discards all entries after this index.
    Truncate(Index),
    /// Saves the ticket of the last forwarded request.
    Tickets(u64),
    /// Saves a snapshot. If the log contains its last entry, the entries after `base` are kept; otherwise the whole log
    /// is discarded.
    Snapshot {
        /// The store and configuration as of the snapshot's last entry (§7).
        snapshot: Arc<Snapshot>,
        /// The last entry to discard.
        base: Index,
    },
}

impl Persistent {
    /// The disk of a node with this initial configuration, which may include learners. By default, a node starts with
    /// the voters in its [`Context`](crate::node::Context).
    pub fn of_members(membership: Membership) -> Self {
        let snapshot = Snapshot { membership, ..Snapshot::default() };
        Self { snapshot: Some(Arc::new(snapshot)), ..Self::default() }
    }
}

impl Disk for Persistent {
    type Write = Write;

    fn apply(&mut self, write: Write) {
        match write {
            Write::Vote { current_term, voted_for } => {
                self.current_term = current_term;
                self.voted_for = voted_for;
            }
            Write::Append { index, sealed } => {
                if index <= self.log.last_index() + 1 && index >= self.log.first_index() {
                    self.log.truncate(index - 1);
                    self.log.append_sealed(sealed);
                }
            }
            Write::Tickets(tickets) => self.tickets = tickets,
            Write::Truncate(last) => self.log.truncate(last),
            Write::Snapshot { snapshot, base } => {
                align_with_snapshot(&mut self.log, snapshot.last, base);
                self.snapshot = Some(snapshot);
            }
        }
    }
}

/// Aligns a log with a snapshot. If the log contains the snapshot's last entry, the entries after `base` are kept;
/// otherwise the whole log is discarded (§7).
pub fn align_with_snapshot(log: &mut Log, last: Base, base: Index) {
    if log.digest_at(last.index) == Some(last.digest) {
        log.compact(base.min(last.index));
    } else {
        log.restart(last);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::start;
    use crate::note::Note;
    use crate::storage::entry::Command;
    use crate::tests::fixture::{Bench, notes};

    fn entry(term: Term) -> Entry {
        Entry::new(term, Command::Noop, None)
    }

    #[test]
    fn a_node_begins_with_the_members_on_its_disk() {
        let membership = Membership { learners: [NodeId(3)].into_iter().collect(), ..Membership::of([NodeId(0)]) };
        let disk = Persistent::of_members(membership.clone());
        let mut bench = Bench::new(4, 3, &[]);
        for (node, note) in [
            (0, Note::Starts { term: 0, entries: 0 }),
            (1, Note::WaitsToBeAdded),
            (3, Note::Starts { term: 0, entries: 0 }),
        ] {
            bench.ctx.me = NodeId(node);
            let (state, effects) = start(&bench.ctx, &disk);
            assert_eq!(state.membership(), &membership);
            assert_eq!(notes(&effects.into_iter().collect::<Vec<_>>()), [note], "node {node}");
        }
    }

    #[test]
    fn an_append_outside_the_log_is_ignored() {
        let mut disk = Persistent::default();
        (0..5).for_each(|_| disk.log.append(entry(1)));
        disk.log.compact(2);
        let before = disk.clone();
        let write = |index| Write::Append { index, sealed: before.log.seal(entry(2)) };
        for index in [1, 2, 7, 9] {
            disk.apply(write(index));
            assert_eq!(disk, before, "entry {index} is covered by the snapshot, or leaves a gap");
        }
        for index in [6, 4, 3] {
            disk.apply(write(index));
            assert_eq!((disk.log.last_index(), disk.log.last_term()), (index, 2));
            assert_eq!(disk.log.term_at(index - 1), Some(1), "earlier entries are kept");
        }
    }
}
