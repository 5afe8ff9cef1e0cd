//! The states that a breadth-first search has reached: the visited set, the rows of the next depth, and the parents.
//!
//! Like the [`Tables`], it holds no protocol value, so another thread can fill it. It cannot check a property, and
//! lists the new states that need a check instead.

use std::hint::black_box;

use super::expand::{Batch, Level, Successor};
use super::hash::FingerprintSet;
use super::state::{Cluster, State};
use super::tables::{Id, Tables};

#[derive(Default)]
pub(super) struct Store {
    /// The fingerprints of states or, at a level that `checks_only`, of that level's clusters.
    pub visited: FingerprintSet,
    /// For each stored state, in the order of discovery: the number of its parent and the low half of its fingerprint.
    /// A start state has its own number and its frame instead.
    pub parents: Vec<(u32, u32)>,
    /// The rows of the states at the next depth.
    pub next: Vec<Id>,
    pub counts: Counts,
    /// Whether it has run out of memory. It then admits nothing more.
    pub is_full: bool,
}

#[derive(Clone, Copy, Default)]
pub(super) struct Counts {
    /// The number of the state that is being expanded, or will be next.
    pub expanded: u32,
    pub states: u64,
    pub generated: u64,
}

/// New states whose clusters may not have been checked yet.
#[derive(Default)]
pub(super) struct Unchecked {
    pub rows: Vec<Id>,
    pub states: Vec<NewState>,
}

pub(super) struct NewState {
    /// Where it starts in [`Unchecked::rows`].
    pub offset: usize,
    pub cluster: Cluster,
    /// The counts when it was admitted.
    pub counts: Counts,
}

impl Store {
    #[inline]
    pub fn bytes(&self) -> usize {
        self.visited.bytes()
            + self.next.capacity() * size_of::<Id>()
            + self.parents.capacity() * size_of::<(u32, u32)>()
    }

    /// Admits the new states among the successors of the states in `rows`, until it exceeds `bytes_max`. Replaces the
    /// contents of `unchecked` with those that need a check.
    pub fn admit(
        &mut self,
        tables: &Tables,
        level: &Level,
        (mut rows, batch): (&[Id], &mut Batch),
        bytes_max: usize,
        unchecked: &mut Unchecked,
    ) {
        tables.complete(level, rows, batch);
        let mut prefetched = 0;
        for successor in batch.successors.iter().flatten() {
            prefetched ^= self.visited.prefetch(successor.fingerprint);
        }
        black_box(prefetched);
        unchecked.rows.clear();
        unchecked.states.clear();
        let mut start = 0;
        for end in &batch.ends {
            if self.is_full {
                break;
            }
            let state;
            (state, rows) = State::split(rows, level.nodes).expect("the batch was expanded from these rows");
            for successor in batch.successors[start..*end].iter().flatten() {
                if self.visit(tables, level, successor.fingerprint) {
                    self.add(tables, level, state, *successor, unchecked);
                }
            }
            start = *end;
            self.counts.expanded += 1;
            self.is_full = self.bytes() > bytes_max;
        }
    }

    /// Counts a successor, and returns whether it is new.
    #[inline]
    fn visit(&mut self, tables: &Tables, level: &Level, fingerprint: u64) -> bool {
        // Expansion drops most known clusters, but which ones depends on the threads, so none of them is counted.
        let is_new = !(level.checks_only && tables.checked.contains(fingerprint)) && self.visited.add(fingerprint);
        self.counts.generated += u64::from(is_new || !level.checks_only);
        self.counts.states += u64::from(is_new);
        is_new
    }

    fn add(
        &mut self,
        tables: &Tables,
        level: &Level,
        state: State<'_>,
        successor: Successor,
        unchecked: &mut Unchecked,
    ) {
        let Successor { fingerprint, transition, permutation, needs_row } = successor;
        if !level.is_last {
            self.parents.push((self.counts.expanded, fingerprint as u32));
        }
        if !needs_row {
            return;
        }
        // The last rows are never expanded, and which of them are needed depends on the threads.
        let offset = unchecked.rows.len();
        let rows = if level.is_last { &mut unchecked.rows } else { &mut self.next };
        let start = rows.len();
        tables.write_after(state, transition, rows);
        if permutation != 0 {
            tables.permute(rows, start, level.nodes, permutation.into());
        }
        if !level.has_goal && !tables.effects[transition.effect as usize].is_checked {
            return;
        }
        let cluster = tables.cluster(State::split(&rows[start..], level.nodes).expect("a row was written there").0);
        if !level.is_last {
            if tables.checked.contains(cluster.whole) {
                return;
            }
            unchecked.rows.extend_from_slice(&self.next[start..]);
        }
        unchecked.states.push(NewState { offset, cluster, counts: self.counts });
    }
}
