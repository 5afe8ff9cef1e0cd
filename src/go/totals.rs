//! The counts that a search reports, summed over its runs.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::play::Record;

/// A report shows only a few hints, so that they do not bury the verdict.
const HINTS_MAX: usize = 3;
const LOST_VOTE_RULES: [&str; 2] = ["vote_cleared", "vote_forgotten"];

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
    /// The first hint of each rule.
    pub hints: Vec<String>,
    /// Those rules. Only a lane's result has them in its JSON.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    hint_rules: Vec<String>,
    /// The rules that a run has shown this design not to need. They too are only in a lane's JSON.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    refuted_rules: BTreeSet<String>,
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
            refuted_rules: if record.keeps_lost_vote {
                LOST_VOTE_RULES.map(str::to_owned).into()
            } else {
                BTreeSet::new()
            },
        }
    }

    pub fn add(&mut self, other: Self) {
        self.runs += other.runs;
        self.undecided_runs += other.undecided_runs;
        self.uncertain_runs += other.uncertain_runs;
        self.simulated_ms += other.simulated_ms;
        self.frames += other.frames;
        self.elections += other.elections;
        self.refuted_rules.extend(other.refuted_rules);
        for (hint, rule) in other.hints.into_iter().zip(other.hint_rules) {
            if !self.hint_rules.contains(&rule) {
                self.hint_rules.push(rule);
                self.hints.push(hint);
            }
        }
    }

    /// Keeps only what the report shows.
    pub fn finish(&mut self) {
        let refuted = std::mem::take(&mut self.refuted_rules);
        let hints = self.hints.drain(..).zip(self.hint_rules.drain(..));
        self.hints = hints.filter(|(_, rule)| !refuted.contains(rule)).map(|(hint, _)| hint).take(HINTS_MAX).collect();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::play::Hint;

    #[test]
    fn a_later_run_refutes_the_hints_about_a_lost_vote() {
        let hint = |rule: &str| Hint { frame: 0, time_ms: 0, text: rule.to_owned(), rule: rule.to_owned() };
        let mut totals =
            Totals::of(&Record { hints: ["vote_cleared", "no_conflict"].map(hint).into(), ..Record::default() });
        totals.add(Totals::of(&Record { keeps_lost_vote: true, ..Record::default() }));
        totals.finish();
        assert_eq!(totals.hints, ["no_conflict"]);
    }
}
