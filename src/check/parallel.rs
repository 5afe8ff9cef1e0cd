//! Runs a [`Slice`] as a pipeline over several threads, with the same result as on one.
//!
//! Each chunk passes four stages:
//!
//! 1. Any thread expands it.
//! 2. The calling thread adds to the tables what they lacked for it, and copies the new entries for the helpers.
//! 3. The first helper adds those to a replica of the tables, which all helpers read, and admits the successors.
//! 4. The calling thread checks the new states.
//!
//! Stages 2 to 4 take the chunks in order. Only 2 and 4 touch a protocol's values, which need not be `Send`.
//! WebAssembly builds do not have this module.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::sync::{Mutex, MutexGuard, RwLock, TryLockError};
use std::thread;
use std::time::Duration;

use super::expand::{Batch, Level};
use super::replica::{Replication, Update};
use super::slice::Slice;
use super::store::{Store, Unchecked};
use super::tables::{Id, Tables};
use crate::model::Model;

/// Starting a thread pays only if it gets about this many chunks.
const CHUNKS_PER_HELPER: usize = 8;
/// How far stage 1 may run ahead of stage 2, also into the next slice. The further it does, the more successors are
/// unknown; the less it does, the more often the calling thread has to expand a chunk itself.
pub(super) const CHUNKS_AHEAD: usize = 96;
/// While fewer chunks than this wait for stage 2, and fewer for stage 3, the first helper prefers stage 1.
const CHUNKS_WAITING: usize = 16;
/// How long a helper without work sleeps. The first never does, because the pipeline would wait for it.
const IDLE: Duration = Duration::from_micros(100);
/// A waiting thread spins for some microseconds before it yields, which spares a CPU that shares its core.
const SPINS: usize = 200;
const HEALTHY: &str = "no thread of the search has panicked";

pub(super) struct Pipeline {
    replica: RwLock<Tables>,
    replication: Replication,
    /// One for each chunk of a slice, and of those after it.
    slots: Vec<Mutex<Slot>>,
    /// The number of the state at which the first slot's chunk starts, if the slots were filled for the next slice.
    pub next_state: Option<u32>,
}

/// The results of a chunk's stages. Its buffers are reused, because memory that one thread allocates and another frees
/// slows both down. It is aligned so that neighbouring slots share no cache line.
#[derive(Default)]
#[repr(align(128))]
struct Slot {
    batch: Batch,
    /// The length of the rows that the batch was expanded from; 0 if it was not.
    rows_len: usize,
    update: Update,
    /// The memory that is left for the store.
    bytes_max: usize,
    unchecked: Unchecked,
}

impl Pipeline {
    /// How many threads beside the calling one are worth starting.
    pub fn helpers(threads: usize, chunks: usize) -> usize {
        threads.saturating_sub(1).min(chunks / CHUNKS_PER_HELPER)
    }

    pub fn new(tables: &mut Tables) -> Self {
        let replica = RwLock::new(tables.clone());
        let replication = Replication::start(tables);
        Self { replica, replication, slots: Vec::new(), next_state: None }
    }

    /// Does what [`Slice::run`] does. `later` are the chunks that follow at this depth. Returns `false`, and does
    /// nothing, if no thread can be started.
    pub fn run<P: Model>(
        &mut self,
        helpers: usize,
        slice: &mut Slice<'_, P>,
        (chunks, later): (&[&[Id]], &[&[Id]]),
        store: &mut Store,
    ) -> bool {
        let Self { replica, replication, slots, next_state } = self;
        let all = [chunks, later].concat();
        let mut update = Update::default();
        replication.collect(&mut slice.space.interner.tables, &mut update);
        update.apply(replica.get_mut().expect(HEALTHY));
        slots.resize_with(slots.len().max(all.len()), Mutex::default);
        // A slice that ends within a chunk shifts those after it.
        let is_other = |(slot, rows): (&mut Mutex<Slot>, &&[Id])| slot.get_mut().expect(HEALTHY).rows_len != rows.len();
        let kept = match next_state.take() {
            Some(state) if state == store.counts.expanded => slots.iter_mut().zip(&all).position(is_other),
            _ => Some(0),
        };
        slots[kept.unwrap_or(all.len())..].iter_mut().for_each(Slot::clear);

        let shared = &Shared {
            level: slice.level,
            chunks: &all,
            len: chunks.len(),
            slots,
            replica,
            progress: Progress::default(),
        };
        let has_run = thread::scope(|scope| {
            let _closing = Closing(shared);
            let store = &mut *store;
            let Ok(first) = thread::Builder::new().spawn_scoped(scope, || shared.fill_store(store)) else {
                return false;
            };
            for _ in 1..helpers {
                // If a thread cannot be started, the others do its share.
                _ = thread::Builder::new().spawn_scoped(scope, || shared.expand_all());
            }
            shared.call_protocol(slice, replication, &|| first.is_finished());
            true
        });
        if has_run {
            slots[..chunks.len()].iter_mut().for_each(Slot::clear);
            slots.rotate_left(chunks.len());
            *next_state = Some(store.counts.expanded);
        }
        has_run
    }
}

impl Slot {
    fn clear(slot: &mut Mutex<Self>) {
        slot.get_mut().expect(HEALTHY).rows_len = 0;
    }

    fn fill(&mut self, tables: &Tables, level: &Level, rows: &[Id]) {
        if std::mem::replace(&mut self.rows_len, rows.len()) != rows.len() {
            tables.expand(level, rows, &mut self.batch);
        }
    }
}

/// What the threads of a slice share.
struct Shared<'s> {
    level: &'s Level,
    /// The slice's `len` chunks, and some that follow.
    chunks: &'s [&'s [Id]],
    len: usize,
    slots: &'s [Mutex<Slot>],
    replica: &'s RwLock<Tables>,
    progress: Progress,
}

/// How many chunks have entered stage 1, and passed stages 2 and 3. Waiting threads poll it, so nothing else may share
/// its cache line.
#[derive(Default)]
#[repr(align(128))]
struct Progress {
    claimed: AtomicUsize,
    resolved: AtomicUsize,
    admitted: AtomicUsize,
    /// Whether the helpers should return.
    is_closed: AtomicBool,
}

impl Shared<'_> {
    fn slot(&self, index: usize) -> MutexGuard<'_, Slot> {
        self.slots[index].lock().expect(HEALTHY)
    }

    /// Expands the next chunk, unless it is more than `ahead` chunks ahead of stage 2. Returns whether it did.
    fn expand_next(&self, tables: &Tables, ahead: usize) -> bool {
        let end = self.chunks.len().min(self.progress.resolved.load(SeqCst) + ahead);
        let claim = |index| (index < end).then_some(index + 1);
        let Ok(index) = self.progress.claimed.try_update(SeqCst, SeqCst, claim) else { return false };
        // If this thread was held up, the calling one has expanded the chunk, and `fill` does nothing.
        self.slot(index).fill(tables, self.level, self.chunks[index]);
        true
    }

    fn expand_or_yield(&self, tables: &Tables) {
        if !self.expand_next(tables, CHUNKS_AHEAD) {
            (0..SPINS).for_each(|_| std::hint::spin_loop());
            thread::yield_now();
        }
    }

    /// The work of the calling thread: stages 2 and 4, and stage 1 while it waits.
    fn call_protocol<P: Model>(
        &self,
        slice: &mut Slice<'_, P>,
        replication: &mut Replication,
        has_store_failed: &dyn Fn() -> bool,
    ) {
        let Progress { claimed, resolved, admitted, .. } = &self.progress;
        let mut len = self.len;
        let mut index = 0;
        let mut checked = 0;
        while checked < len {
            if checked < admitted.load(SeqCst) {
                slice.check(&self.slot(checked).unchecked);
                checked += 1;
                continue;
            }
            claimed.fetch_max(len.min(index + 1), SeqCst);
            match self.slots[..len].get(index).map(Mutex::try_lock) {
                Some(Ok(mut slot)) => {
                    slot.fill(&slice.space.interner.tables, self.level, self.chunks[index]);
                    let Some(bytes_max) = slice.resolve(&slot.batch) else {
                        len = index;
                        continue;
                    };
                    replication.collect(&mut slice.space.interner.tables, &mut slot.update);
                    slot.bytes_max = bytes_max;
                    drop(slot);
                    index += 1;
                    resolved.store(index, SeqCst);
                }
                Some(Err(TryLockError::Poisoned(_))) => panic!("a helper of the search has panicked"),
                Some(Err(TryLockError::WouldBlock)) | None => {
                    assert!(!has_store_failed(), "a helper of the search has panicked");
                    self.expand_or_yield(&slice.space.interner.tables);
                }
            }
        }
    }

    /// The work of the first helper: stage 3, and its share of stage 1.
    fn fill_store(&self, store: &mut Store) {
        let mut applied = 0;
        let mut index = 0;
        while !self.progress.is_closed.load(SeqCst) {
            let resolved = self.progress.resolved.load(SeqCst);
            if applied < resolved {
                // Taking the lock waits for the other helpers' chunks, so it is taken once for all updates.
                let mut replica = self.replica.write().expect(HEALTHY);
                (applied..resolved).for_each(|index| self.slot(index).update.apply(&mut replica));
                applied = resolved;
            }
            let replica = self.replica.read().expect(HEALTHY);
            // The slice cannot end before its last chunk is admitted.
            let backlog_max = CHUNKS_WAITING.min(self.len - resolved);
            if resolved - index < backlog_max && self.expand_next(&replica, CHUNKS_WAITING) {
                continue;
            }
            if index == resolved {
                self.expand_or_yield(&replica);
                continue;
            }
            let mut slot = self.slot(index);
            let Slot { batch, bytes_max, unchecked, .. } = &mut *slot;
            store.admit(&replica, self.level, (self.chunks[index], batch), *bytes_max, unchecked);
            drop(slot);
            index += 1;
            self.progress.admitted.store(index, SeqCst);
        }
    }

    /// The work of the other helpers.
    #[expect(clippy::disallowed_methods, reason = "no result depends on how long a helper sleeps")]
    fn expand_all(&self) {
        while !self.progress.is_closed.load(SeqCst) {
            if !self.expand_next(&self.replica.read().expect(HEALTHY), CHUNKS_AHEAD) {
                thread::sleep(IDLE);
            }
        }
    }
}

/// Makes the helpers return when the slice ends, also by a panic.
struct Closing<'s>(&'s Shared<'s>);

impl Drop for Closing<'_> {
    fn drop(&mut self) {
        self.0.progress.is_closed.store(true, SeqCst);
    }
}
