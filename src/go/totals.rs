//! The counts that a search reports, summed over its runs.

use serde::{Deserialize, Serialize};

use crate::play::Record;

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
    /// The first hint of each of the first few rules.
    pub hints: Vec<String>,
    /// Those rules. Only a lane's result has them in its JSON.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hint_rules: Vec<String>,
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
            hint_rules: record.hints.iter().map(|hint| hint.rule.clone()).collect(),
        }
    }

    pub fn add(&mut self, other: Self) {
        self.runs += other.runs;
        self.undecided_runs += other.undecided_runs;
        self.uncertain_runs += other.uncertain_runs;
        self.simulated_ms += other.simulated_ms;
        self.frames += other.frames;
        self.elections += other.elections;
        for (hint, rule) in other.hints.into_iter().zip(other.hint_rules) {
            if self.hints.len() < HINTS_MAX && !self.hint_rules.contains(&rule) {
                self.hint_rules.push(rule);
                self.hints.push(hint);
            }
        }
    }
}
