//! The part of a session that consists of independent runs.

use super::totals::{Runs, Totals, Variants};
use crate::module::{Module, Transport};
use crate::registry::Registry;
use crate::timed::progress::ProgressTest;
use crate::timed::reach::{Gap, Sample};
use crate::timed::{Outcome, Tally, script::Judged};

/// Only lower seeds get a run of the progress test, because those are played on one thread.
const PROGRESS_SEEDS: u64 = 200;

/// The runs of one protocol over one transport, under one fault profile.
struct Row {
    name: String,
    profile: String,
    runs: Runs,
}

/// The independent runs of a session, with their tallies.
#[derive(Default)]
pub struct Batch {
    /// In the order of their first runs.
    rows: Vec<Row>,
    variants: Variants,
    progress: Vec<(&'static str, ProgressTest)>,
    /// The first run's note on a slow network.
    pub(super) note: Option<String>,
}

impl Batch {
    /// Adds the progress test for a module, if it has one.
    pub fn test_progress(&mut self, registry: &Registry, module: &'static Module) {
        if module.transport == Transport::Direct {
            self.progress.extend(ProgressTest::new(registry, module).map(|test| (module.key, test)));
        }
    }

    /// Completes the run of a seed with that of the progress test, which can make it fail.
    pub fn complete(&mut self, module: &Module, seed: u64, judged: Judged) -> Judged {
        self.note = self.note.take().or_else(|| judged.note.clone());
        let is_due = seed < PROGRESS_SEEDS && judged.outcome.violation().is_none();
        let test = self.progress.iter_mut().find(|(key, _)| is_due && *key == module.key);
        match test.and_then(|(_, test)| test.play(seed)) {
            Some(failure) => judged.failed_with(failure),
            None => judged,
        }
    }

    /// The runs with this name and profile. A row without any counts as untested.
    pub fn row(&mut self, name: &str, profile: &str) -> &mut Runs {
        let index = self.rows.iter().position(|row| row.name == name && row.profile == profile).unwrap_or_else(|| {
            self.rows.push(Row { name: name.to_owned(), profile: profile.to_owned(), runs: Runs::default() });
            self.rows.len() - 1
        });
        &mut self.rows[index].runs
    }

    /// Counts a run in the row with this name and profile.
    pub fn count<V>(&mut self, name: &str, profile: &str, variant: usize, outcome: &Outcome<V>, sample: &Sample) {
        self.row(name, profile).count(outcome, sample);
        self.variants.count(name, variant, outcome);
    }

    pub(super) fn sum(&self) -> Runs {
        sum_of(&self.rows)
    }

    /// The totals, and each row's name, profile and tally. `is_whole` says that no other runs are to come.
    pub(super) fn totals(&self, is_whole: bool) -> (Totals, Vec<(&str, &str, Tally)>) {
        self.totals_with(is_whole, &|runs| runs.reach.gaps())
    }

    /// The same where other strategies have a say in what was not reached.
    pub(super) fn totals_with(
        &self,
        is_whole: bool,
        gaps_of: &dyn Fn(&Runs) -> Vec<Gap>,
    ) -> (Totals, Vec<(&str, &str, Tally)>) {
        let mut totals = Totals::default();
        let mut tallies = Vec::new();
        for rows in self.rows.chunk_by(|one, other| one.name == other.name) {
            let sum = sum_of(rows);
            let gaps = if is_whole { gaps_of(&sum) } else { Vec::new() };
            totals.add(&rows[0].name, &sum, &gaps, is_whole);
            tallies.extend(rows.iter().map(|row| (&*row.name, &*row.profile, row.runs.judge(&gaps))));
        }
        if is_whole {
            totals.add_variants(&self.variants);
        }
        (totals, tallies)
    }
}

fn sum_of(rows: &[Row]) -> Runs {
    let mut sum = Runs::default();
    rows.iter().for_each(|row| sum.add(&row.runs));
    sum
}
