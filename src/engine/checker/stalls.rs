//! Gives the [progress test](crate::timed::progress) its turns in a plug-in's search.

use crate::timed::control::Failure;
use crate::timed::progress::ProgressTest;

/// It gets one part in this many of the search's work for its first runs, which find nearly all stalls, and later less.
const EARLY_PERIOD: u64 = 3;
const EARLY_RUNS: u64 = 150;
const LATE_PERIOD: u64 = 20;

pub(super) struct Stalls {
    pub test: ProgressTest,
    runs: u64,
    /// Its next run is due once the other strategies have worked this long.
    due_us: u64,
}

impl Stalls {
    pub fn new(test: ProgressTest) -> Self {
        Self { test, runs: 0, due_us: 0 }
    }

    pub fn has_calm_runs(&self) -> bool {
        self.runs < self.test.calm_runs() && self.test.has_work(self.runs)
    }

    pub fn has_early_runs(&self) -> bool {
        self.runs < EARLY_RUNS && self.test.has_work(self.runs)
    }

    pub fn is_due(&self, spent_us: u64) -> bool {
        self.has_calm_runs() || (spent_us >= self.due_us && self.test.has_work(self.runs))
    }

    /// Plays the next run. `work_us` measures the plug-in's work so far.
    pub fn advance(&mut self, seed: u64, work_us: &dyn Fn() -> u64) -> Option<Failure> {
        let first = if self.has_calm_runs() { 0 } else { seed.wrapping_sub(1).rotate_left(32) };
        let before_us = work_us();
        let failure = self.test.play(first.wrapping_add(self.runs));
        self.runs += 1;
        let period = if self.runs < EARLY_RUNS { EARLY_PERIOD } else { LATE_PERIOD };
        self.due_us += (work_us() - before_us).max(1_000) * (period - 1);
        failure
    }
}
