//! The simulated disk: pending writes, and a journal of recent durable ones.
//!
//! With zero latency, a write is durable before anything else happens. Otherwise a step's writes stay pending in a
//! [`Flush`], together with the step's outward effects, so that no other node observes state that a crash could still
//! lose. The journal makes it possible to simulate a disk that loses writes after acknowledging them.

use crate::model::Model;
use crate::node::Effect;

/// Maximum number of durable writes that a fault can lose. The journal keeps at least this many.
pub const LOST_WRITES_MAX: u32 = 16;

/// [`LOST_WRITES_MAX`] as a `usize`.
const KEPT: usize = LOST_WRITES_MAX as usize;

/// The pending writes of one step, and the effects that wait for them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Flush<P: Model> {
    pub(super) due_ms: u64,
    pub(super) number: u64,
    pub(super) writes: Vec<P::Write>,
    pub(super) effects: Vec<Effect<P>>,
}

impl<P: Model> Flush<P> {
    /// The numbers of pending writes and of waiting messages.
    pub fn waiting(&self) -> (usize, usize) {
        let is_envelope = |effect: &&Effect<P>| matches!(effect, Effect::Send { .. });
        (self.writes.len(), self.effects.iter().filter(is_envelope).count())
    }
}

/// The latest writes to a disk, so that they can be rolled back.
///
/// The disk is snapshotted every [`KEPT`] writes rather than on each one, because snapshots share structure and the
/// first write after a snapshot has to copy.
#[derive(Clone, Debug)]
pub(super) struct Journal<D, W> {
    base: D,
    /// `base` after the first [`KEPT`] writes, once there are that many.
    middle: D,
    /// All writes since `base`, each with whether it is the first of its flush.
    writes: Vec<(W, bool)>,
    apply: fn(&mut D, W),
}

impl<D: Clone, W: Clone> Journal<D, W> {
    /// Creates an empty journal for a disk.
    pub fn new(disk: D, apply: fn(&mut D, W)) -> Self {
        Self { middle: disk.clone(), base: disk, writes: Vec::new(), apply }
    }

    /// Applies a write to the disk and records it.
    pub fn write(&mut self, disk: &mut D, write: W, is_first: bool) {
        self.writes.push((write.clone(), is_first));
        (self.apply)(disk, write);
        if self.writes.len() == 2 * KEPT {
            self.writes.drain(..KEPT);
            self.base = std::mem::replace(&mut self.middle, disk.clone());
        } else if self.writes.len() == KEPT {
            self.middle = disk.clone();
        }
    }

    /// How many writes can be lost.
    pub fn len(&self) -> u32 {
        u32::try_from(self.writes.len().min(KEPT)).unwrap_or(LOST_WRITES_MAX)
    }

    /// The number of writes in the last `flushes` flushes; `None` if the journal does not reach back that far.
    pub fn writes_of(&self, flushes: u32) -> Option<u32> {
        let firsts = (1..).zip(self.writes.iter().rev()).filter(|(_, (_, is_first))| *is_first);
        let last = flushes.checked_sub(1)?;
        let (count, _) = firsts.take(KEPT).nth(usize::try_from(last).ok()?)?;
        (count <= LOST_WRITES_MAX).then_some(count)
    }

    /// The disk without its last `writes` writes; `None` if the journal does not reach back that far.
    pub fn before(&self, writes: u32) -> Option<D> {
        let kept = self.writes.len().checked_sub(usize::try_from(writes).ok()?)?;
        let mut disk = self.base.clone();
        self.writes.iter().take(kept).for_each(|(write, _)| (self.apply)(&mut disk, write.clone()));
        Some(disk)
    }

    /// Removes the last `writes` writes, after the disk has lost them.
    pub fn forget(&mut self, writes: u32) {
        let kept = self.writes.len().saturating_sub(usize::try_from(writes).unwrap_or(usize::MAX));
        self.writes.truncate(kept);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::Disk;
    use serde::{Deserialize, Serialize};

    /// A disk that records every write.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
    struct Tape(Vec<u32>);

    impl Disk for Tape {
        type Write = u32;
        fn apply(&mut self, write: u32) {
            self.0.push(write);
        }
    }

    #[test]
    fn recent_writes_can_be_rolled_back() {
        let (mut tape, mut journal) = (Tape::default(), Journal::new(Tape::default(), Tape::apply));
        for write in 0..200 {
            journal.write(&mut tape, write, true);
            assert_eq!(journal.len(), (write + 1).min(LOST_WRITES_MAX));
            assert!(journal.writes.len() < 2 * KEPT, "what can no longer be lost is forgotten");
            for lost in 0..=journal.len() {
                let kept = &tape.0[..tape.0.len() - lost as usize];
                assert_eq!(journal.before(lost).map(|before| before.0), Some(kept.to_vec()), "{lost} of {write}");
            }
        }
    }

    #[test]
    fn journal_stays_consistent_after_lost_writes() {
        let (mut tape, mut journal) = (Tape::default(), Journal::new(Tape::default(), Tape::apply));
        for write in 0..300 {
            journal.write(&mut tape, write, true);
            if write % 7 == 6 {
                tape = journal.before(5).expect("there are more");
                journal.forget(5);
            }
            assert_eq!(journal.before(0).as_ref(), Some(&tape), "{write}");
        }
    }

    #[test]
    fn a_flush_has_as_many_writes_as_its_step() {
        let (mut tape, mut journal) = (Tape::default(), Journal::new(Tape::default(), Tape::apply));
        for (write, is_first) in [(1, true), (2, false), (3, true), (4, true), (5, false), (6, false)] {
            journal.write(&mut tape, write, is_first);
        }
        assert_eq!([1, 2, 3, 4, 0].map(|flushes| journal.writes_of(flushes)), [Some(3), Some(4), Some(6), None, None]);
        for (count, lost) in [(LOST_WRITES_MAX, Some(LOST_WRITES_MAX)), (LOST_WRITES_MAX + 1, None)] {
            let (mut tape, mut journal) = (Tape::default(), Journal::new(Tape::default(), Tape::apply));
            (0..count).for_each(|write| journal.write(&mut tape, write, write == 0));
            assert_eq!(journal.writes_of(1), lost, "a flush of {count} writes");
        }
    }
}
