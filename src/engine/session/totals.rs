//! The totals of a batch of runs. A protocol or a variant of which nothing is decided does not pass,
//! and neither does a search with a gap.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::timed::reach::{Gap, Reach, Sample};
use crate::timed::{Outcome, Tally};

/// Fewer runs of a variant may all be undecided by chance.
pub const VARIANT_RUNS_MIN: u64 = 10;

/// The runs of each protocol, by the variant of its workload. The passes of one say nothing about another.
#[derive(Default)]
pub struct Variants(BTreeMap<String, BTreeMap<usize, Tally>>);

impl Variants {
    pub fn count<V>(&mut self, name: &str, variant: usize, outcome: &Outcome<V>) {
        self.0.entry(name.to_owned()).or_default().entry(variant).or_default().count(outcome);
    }
}

/// The outcomes of some runs, each taken by itself, and what they have reached.
#[derive(Clone, Default)]
pub struct Runs {
    pub tally: Tally,
    pub reach: Reach,
}

impl Runs {
    pub fn count<V>(&mut self, outcome: &Outcome<V>, sample: &Sample) {
        self.tally.count(outcome);
        self.reach.count(sample, outcome);
    }

    pub fn add(&mut self, other: &Self) {
        self.tally.add(&other.tally);
        self.reach.add(&other.reach);
    }

    /// Their tally in a search with these gaps.
    pub fn judge(&self, gaps: &[Gap]) -> Tally {
        self.reach.judge(&self.tally, gaps)
    }
}

/// The totals of a batch of runs.
#[derive(Clone, Default, Serialize, Deserialize)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Totals {
    #[serde(flatten)]
    pub tally: Tally,
    /// A sentence for each protocol of which no run is decided, and for each gap.
    pub untested: Vec<String>,
    remedies: Vec<String>,
}

impl Totals {
    /// Adds the runs of one protocol. `is_whole` says that no others could still test it.
    pub(super) fn add(&mut self, name: &str, runs: &Runs, gaps: &[Gap], is_whole: bool) {
        self.tally.add(&runs.judge(gaps));
        self.remedies = self.tally.remedies();
        match runs.tally.untested(name).filter(|_| is_whole) {
            Some(sentence) => self.untested.push(sentence),
            None => self.untested.extend(gaps.iter().map(|gap| format!("{name} was not tested: {}.", gap.clause()))),
        }
        self.untested.extend(outgrown(name, &runs.reach).filter(|_| is_whole));
    }

    /// Names each untested variant of a protocol that is otherwise tested.
    pub(super) fn add_variants(&mut self, variants: &Variants) {
        for (name, all) in variants.0.iter().filter(|(_, all)| all.values().any(|tally| tally.passed() > 0)) {
            for (number, tally) in all.iter().filter(|(_, tally)| tally.runs() >= VARIANT_RUNS_MIN) {
                let name = if *number == 0 {
                    format!("{name} without a variant")
                } else {
                    format!("Variant {number} of {name}")
                };
                self.untested.extend(tally.untested(&name));
            }
        }
    }

    /// The last lines of a report, each with a prefix.
    pub fn text(&self, prefix: &str) -> String {
        let caveat = if self.untested.is_empty() { "" } else { "; not everything was tested" };
        let sentences: String =
            self.untested.iter().chain(&self.remedies).flat_map(|sentence| [prefix, sentence, "\n"]).collect();
        format!("{sentences}{prefix}{}{caveat}", self.tally)
    }
}

/// The sentence for a search in which `observe` has outgrown its limits.
pub(super) fn outgrown(name: &str, reach: &Reach) -> Option<String> {
    reach.outgrown().map(|clause| format!("{name} was not tested: {clause}."))
}
