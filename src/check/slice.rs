//! The part of a breadth-first search that calls the protocol, and so stays on the search's own thread: it computes
//! what an expansion found missing in the tables, and checks new states.
//!
//! On several threads a state's check lags behind the expansion of later ones. To intern the same values with any
//! number of threads, a slice therefore runs to its end even after it has found a target.

use std::hint::black_box;

use super::expand::{Batch, Level};
use super::space::Space;
use super::store::{Counts, NewState, Store, Unchecked};
use super::tables::Id;
use crate::model::Model;

/// The work on some consecutive chunks of one depth.
pub(super) struct Slice<'s, P: Model> {
    pub space: &'s mut Space<P>,
    pub level: &'s Level,
    /// The memory that the interner, apart from its checked clusters, and the store may take together.
    pub bytes_max: usize,
    /// The size of the store when the slice began.
    pub store_bytes: usize,
    pub is_out_of_memory: bool,
    /// Whether the stored states are in canonical form.
    pub is_symmetric: bool,
    /// The counts at the first state that violates a property or reaches the goal.
    pub found: Option<Counts>,
}

impl<P: Model> Slice<'_, P> {
    /// Expands the chunks and admits their successors, all on this thread.
    pub fn run(&mut self, chunks: &[&[Id]], store: &mut Store, batch: &mut Batch) {
        let mut unchecked = Unchecked::default();
        for rows in chunks {
            self.space.interner.tables.expand(self.level, rows, batch);
            let Some(bytes_max) = self.resolve(batch) else { return };
            store.admit(&self.space.interner.tables, self.level, (rows, batch), bytes_max, &mut unchecked);
            self.check(&unchecked);
        }
    }

    /// Adds to the tables what they lacked for a batch. Returns the memory that is left for the store, or `None` if the
    /// slice has to end because none was left before, or because the protocol has turned out not to be symmetric.
    pub fn resolve(&mut self, batch: &Batch) -> Option<usize> {
        if self.is_out_of_memory {
            return None;
        }
        let interner = &mut self.space.interner;
        for unknown in &batch.unknown {
            while let Err(missing) = interner.tables.look_up(self.level, unknown.cause, unknown.observer) {
                interner.compute(missing);
                if self.is_symmetric && interner.tables.symmetry.is_none() {
                    return None;
                }
            }
        }
        // How many clusters are checked by now depends on the threads.
        let left = self.bytes_max.saturating_sub(interner.bytes() - interner.tables.checked.bytes());
        self.is_out_of_memory = left < self.store_bytes;
        Some(left)
    }

    /// Checks new states, which have to come in the order in which they were admitted.
    pub fn check(&mut self, unchecked: &Unchecked) {
        let checked = &self.space.interner.tables.checked;
        black_box(unchecked.states.iter().fold(0, |prefetched, it| prefetched ^ checked.prefetch(it.cluster.whole)));
        for &NewState { offset, cluster, counts } in &unchecked.states {
            if self.found.is_none() && self.space.is_target(&unchecked.rows[offset..], cluster) {
                self.found = Some(counts);
            }
        }
    }
}
