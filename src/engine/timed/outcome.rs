//! The three outcomes of a run, and their tally.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::coverage::Evidence;

/// How a run or a search has ended. `V` describes a violation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[doc(hidden)]
pub enum Outcome<V = ()> {
    Held(Evidence),
    Violated(V),
    Undecided(Reason),
}

impl<V> Outcome<V> {
    /// Its name in JSON.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Held(_) => "held",
            Self::Violated(_) => "violated",
            Self::Undecided(_) => "undecided",
        }
    }

    pub fn violation(&self) -> Option<&V> {
        if let Self::Violated(violation) = self { Some(violation) } else { None }
    }

    pub fn reason(&self) -> Option<Reason> {
        if let Self::Undecided(reason) = self { Some(*reason) } else { None }
    }
}

/// Why nothing is decided. Of several reasons, the first is reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[doc(hidden)]
pub enum Reason {
    Incomplete,
    Excused,
    Unconfirmed,
    NothingChecked,
    GaveUp,
    StrayAnswer,
    Unanswered,
    NoProgress,
    NoRead,
    Undisturbed,
}

impl Reason {
    pub fn clause(self) -> &'static str {
        match self {
            Self::Incomplete => "a limit was reached before the end",
            Self::Excused => "the cluster stalled with settings that have a configuration warning",
            Self::Unconfirmed => "a property failed, but with faults or settings that may explain it",
            Self::NothingChecked => "nothing was checked that could have failed",
            Self::GaveUp => "a property could not be checked",
            Self::StrayAnswer => "a node answered a request that it was not asked, so no read was judged",
            Self::Unanswered => "no request was answered",
            Self::NoProgress => "no request that shows progress succeeded",
            Self::NoRead => "no read succeeded, so linearizability had nothing to judge",
            Self::Undisturbed => "no fault happened during a request",
        }
    }
}

/// Counts outcomes. Only one with evidence counts as passed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[doc(hidden)]
#[non_exhaustive]
pub struct Tally {
    passed: u64,
    failed: u64,
    #[serde(default)]
    undecided: u64,
    /// The undecided ones by their reason.
    #[serde(default)]
    #[cfg_attr(feature = "typescript", ts(type = "Array<[string, number]>"))]
    reasons: Vec<(Reason, u64)>,
}

impl Tally {
    pub fn count<V>(&mut self, outcome: &Outcome<V>) {
        match outcome {
            Outcome::Held(_) => self.passed += 1,
            Outcome::Violated(_) => self.failed += 1,
            Outcome::Undecided(reason) => self.count_undecided(*reason, 1),
        }
    }

    fn count_undecided(&mut self, reason: Reason, runs: u64) {
        self.undecided += runs;
        match self.reasons.binary_search_by_key(&reason, |it| it.0) {
            Ok(index) => self.reasons[index].1 += runs,
            Err(index) => self.reasons.insert(index, (reason, runs)),
        }
    }

    pub fn add(&mut self, other: &Self) {
        self.passed += other.passed;
        self.failed += other.failed;
        for (reason, runs) in &other.reasons {
            self.count_undecided(*reason, *runs);
        }
    }

    pub fn passed(&self) -> u64 {
        self.passed
    }

    pub fn failed(&self) -> u64 {
        self.failed
    }

    pub fn runs(&self) -> u64 {
        self.passed.saturating_add(self.failed).saturating_add(self.undecided)
    }

    /// The counts, with the reasons of the undecided ones.
    pub fn describe(&self) -> String {
        let reasons: Vec<_> =
            self.reasons.iter().map(|(reason, runs)| format!("in {runs}, {}", reason.clause())).collect();
        if reasons.is_empty() { self.to_string() } else { format!("{self} ({})", reasons.join("; ")) }
    }

    /// A sentence with the most frequent reason, if no run of a protocol is decided.
    pub fn untested(&self, name: &str) -> Option<String> {
        let why = self.reasons.iter().max_by_key(|it| it.1).map_or("there was no run", |it| it.0.clause());
        (self.passed + self.failed == 0).then(|| format!("{name} was not tested: {why}."))
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} passed, {} failed", self.passed, self.failed)?;
        if self.undecided > 0 { write!(f, ", {} undecided", self.undecided) } else { Ok(()) }
    }
}
