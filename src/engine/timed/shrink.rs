//! Shrinks a failing run: first the moves of its plan, then the lines of its schedule. The caller says whether another run
//! fails in the same way.

use super::plan::{Move, Plan};
use super::{FaultPolicy, Line};
use crate::check::shrink;
use crate::erased::Erased;
use crate::scenario::{Scenario, write_action};
use crate::timeline::Cursor;
use crate::world::Action;

/// The waits that are tried between two lines.
const WAITS_MS: [u64; 4] = [100, 1_000, 5_000, 10_000];

type Fails<'a> = &'a mut dyn FnMut(&[Line]) -> bool;

/// The smallest run that is known to fail, as a plan or a schedule, and its failure.
pub struct Shrinker<'a, R, F> {
    pub run: R,
    pub failure: F,
    /// Plays another run, and returns its failure if that is like the given one.
    pub replay: &'a dyn Fn(&R, &F) -> Option<F>,
}

impl<R, F> Shrinker<'_, R, F> {
    /// Goes on with another run if that fails in the same way.
    pub fn attempt(&mut self, run: R) -> bool {
        let Some(failure) = (self.replay)(&run, &self.failure) else { return false };
        self.run = run;
        self.failure = failure;
        true
    }
}

impl<A: Clone, S: Clone, F> Shrinker<'_, Plan<A, S>, F> {
    /// Tries the plan without any move, and then with at most `tries_max` subsets of them.
    pub fn remove_moves(&mut self, tries_max: usize) {
        let moves = self.run.moves.clone();
        let mut fails = |moves: &[Move<A>]| self.attempt(self.run.with(|plan| plan.moves = moves.to_vec()));
        if !fails(&[]) {
            shrink(moves, tries_max, fails);
        }
    }
}

/// Removes lines that are not pinned, with at most `tries_max` replays.
pub fn remove_lines(lines: &[Line], tries_max: usize, fails: Fails<'_>) -> Vec<Line> {
    let keeping = |kept: &[usize]| -> Vec<Line> {
        let is_kept = |index: &usize| lines[*index].is_pinned || kept.binary_search(index).is_ok();
        (0..lines.len()).filter(is_kept).map(|index| lines[index].clone()).collect()
    };
    let removable = (0..lines.len()).filter(|index| !lines[*index].is_pinned).collect();
    keeping(&shrink(removable, tries_max, |kept| fails(&keeping(kept))))
}

/// The lines with another wait before the one at this index.
pub fn with_wait(lines: &[Line], start_ms: u64, index: usize, wait_ms: u64) -> Vec<Line> {
    let at_ms = lines[..index].last().map_or(start_ms, |line| line.at_ms) + wait_ms;
    let mut moved = lines.to_vec();
    for line in &mut moved[index..] {
        line.at_ms = at_ms + line.at_ms - lines[index].at_ms;
    }
    moved
}

/// Replaces each wait by a shorter, round one.
pub fn shorten_waits(mut lines: Vec<Line>, start_ms: u64, fails: Fails<'_>) -> Vec<Line> {
    for index in 0..lines.len() {
        let mut all = WAITS_MS.into_iter().map(|wait_ms| with_wait(&lines, start_ms, index, wait_ms));
        lines = all.find(|moved| moved[index].at_ms < lines[index].at_ms && fails(moved)).unwrap_or(lines);
    }
    lines
}

/// Gives each message the other fate that `replace` offers for it. The lines are played from `run`.
pub fn replace_fates(
    mut lines: Vec<Line>,
    (scenario, policy, mut run): (&Scenario, &FaultPolicy, Cursor<Erased>),
    replace: fn(&Action<Erased>) -> Option<Action<Erased>>,
    fails: Fails<'_>,
) -> Vec<Line> {
    for index in 0..lines.len() {
        let Some(mut action) = lines[index].resolve(scenario, policy, &mut run) else { continue };
        if let Some(other) = replace(&action) {
            let mut changed = lines.clone();
            changed[index].words = write_action(run.world(), &other);
            if fails(&changed) {
                lines = changed;
                action = other;
            }
        }
        // An impossible line is skipped, as in every replay.
        let _ = run.take(lines[index].at_ms, action);
    }
    lines
}
