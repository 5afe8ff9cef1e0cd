//! What a crash leaves of a node: writes come in, the term, the vote, the log and the snapshot are there at the next
//! start.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::entry::Entry;
use crate::members::membership::Membership;
use crate::node::{Disk, NodeId};
use crate::numbers::{Index, Term};

use super::log::{Base, Log, Sealed};
use super::store::Store;

/// The state of the cluster up to an entry of the log, which need not be kept any longer (§7).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Snapshot {
    /// The last entry that it covers.
    pub last: Base,
    /// The members as of that entry.
    pub membership: Membership,
    /// What the entries up to it have come to.
    pub store: Arc<Store>,
}

/// The persistent state (Figure 2).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Persistent {
    /// The latest term that the node has seen.
    pub current_term: Term,
    /// For whom it voted in that term.
    pub voted_for: Option<NodeId>,
    /// The log.
    pub log: Log,
    /// The latest snapshot.
    pub snapshot: Option<Arc<Snapshot>>,
    /// How many requests the node has handed on: an answer to one from before a crash is none to a later one.
    pub tickets: u64,
}

/// What comes next for a state machine beside the node; the node's own store holds it already.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Applied {
    /// An entry is committed: all before it were applied.
    Entry {
        /// Where it stands in the log.
        index: Index,
        /// What it asks for.
        entry: Entry,
    },
    /// The leader's snapshot has taken the place of all that was applied.
    Snapshot(Arc<Snapshot>),
}

/// A change of the disk. None of them grows with the log.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Write {
    /// The term, and whom the node voted for in it.
    Vote {
        /// The latest term that the node has seen (Figure 2).
        current_term: Term,
        /// The candidate that has its vote in that term, if any (Figure 2).
        voted_for: Option<NodeId>,
    },
    /// One entry, behind which the log ends. A disk that lacks the entry before it keeps what it has.
    Append {
        /// Its place in the log, from 1.
        index: Index,
        /// The entry, as the log keeps it.
        sealed: Sealed,
    },
    /// The log ends at this index.
    Truncate(Index),
    /// So many requests were handed on.
    Tickets(u64),
    /// A snapshot. If the log has its last entry, what stands behind `base` is kept; otherwise the log begins behind
    /// the snapshot.
    Snapshot {
        /// The store and the members as they were at its last entry (§7).
        snapshot: Arc<Snapshot>,
        /// The last entry that the log forgets.
        base: Index,
    },
}

impl Persistent {
    /// The disk of a node that begins with these members, learners among them. Without one it begins with the voters
    /// that its [`Context`](crate::node::Context) names.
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
                follow_snapshot(&mut self.log, snapshot.last, base);
                self.snapshot = Some(snapshot);
            }
        }
    }
}

/// Fits a log to a snapshot. If it has the snapshot's last entry, what stands behind `base` is kept; otherwise it
/// begins anew behind the snapshot (§7).
pub fn follow_snapshot(log: &mut Log, last: Base, base: Index) {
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
    fn an_entry_is_written_where_it_belongs_or_not_at_all() {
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
            assert_eq!(disk.log.term_at(index - 1), Some(1), "what stands before it stays");
        }
    }
}
