//! The counts that a search reports, summed over its runs.

use serde::{Deserialize, Serialize};

use crate::play::{Record, class_of};

/// A report shows only a few hints, so that they do not bury the verdict.
const HINTS_MAX: usize = 3;

/// What a search has done.
#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Totals {
    pub runs: u64,
    /// The runs that grew too long, or that could not be judged at their end.
    pub undecided_runs: u64,
    /// The runs with a snapshot that the adapter could not follow.
    pub uncertain_runs: u64,
    pub simulated_ms: u64,
    pub frames: u64,
    pub elections: usize,
    /// The first few that differ in more than their numbers.
    pub hints: Vec<String>,
}

impl Totals {
    pub fn of(record: &Record) -> Self {
        Self {
            runs: 1,
            undecided_runs: record.is_undecided.into(),
            uncertain_runs: record.is_uncertain.into(),
            simulated_ms: record.end_ms,
            frames: record.frames,
            elections: record.leaders.len(),
            hints: record.hints.iter().map(|hint| hint.text.clone()).collect(),
        }
    }

    pub fn add(&mut self, other: Self) {
        self.runs += other.runs;
        self.undecided_runs += other.undecided_runs;
        self.uncertain_runs += other.uncertain_runs;
        self.simulated_ms += other.simulated_ms;
        self.frames += other.frames;
        self.elections += other.elections;
        for hint in other.hints {
            if self.hints.len() < HINTS_MAX && !self.hints.iter().any(|known| class_of(known) == class_of(&hint)) {
                self.hints.push(hint);
            }
        }
    }
}
