//! The three outcomes of a run, and their tally.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::coverage::Evidence;

/// How a run or a search has ended. `V` describes a violation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[expect(missing_docs, reason = "a variant without a comment is what its name says")]
pub enum Outcome<V = ()> {
    Held(Evidence),
    Violated(V),
    Undecided(Reason),
}

/// What a run or a search has shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "SearchVerdict"))]
#[expect(missing_docs, reason = "a variant without a comment is what its name says")]
pub enum Verdict {
    Held,
    Violated,
    #[default]
    Undecided,
}

impl<V> Outcome<V> {
    /// Whether the run held, was violated or is undecided.
    pub fn verdict(&self) -> Verdict {
        match self {
            Self::Held(_) => Verdict::Held,
            Self::Violated(_) => Verdict::Violated,
            Self::Undecided(_) => Verdict::Undecided,
        }
    }

    /// Its name in JSON.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Held(_) => "held",
            Self::Violated(_) => "violated",
            Self::Undecided(_) => "undecided",
        }
    }

    /// The violation, if there was one.
    pub fn violation(&self) -> Option<&V> {
        if let Self::Violated(violation) = self { Some(violation) } else { None }
    }

    /// Why the run is undecided, if it is.
    pub fn reason(&self) -> Option<Reason> {
        if let Self::Undecided(reason) = self { Some(*reason) } else { None }
    }
}

/// Why nothing is decided. Of several reasons, the first is reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[expect(missing_docs, reason = "a variant without a comment is what its name says")]
pub enum Reason {
    Incomplete,
    Excused,
    NoQuorum,
    Unconfirmed,
    NothingChecked,
    GaveUp,
    StrayAnswer,
    Unanswered,
    NoProgress,
    NoRead,
    NoWrite,
    NoWrittenValue,
    /// Only a whole search gives this one.
    Unreached,
    /// The script has an error, or cannot be read.
    Invalid,
}

impl Reason {
    /// The reason, as a clause of a report.
    pub fn clause(self) -> &'static str {
        match self {
            Self::Incomplete => "a limit was reached before the end",
            Self::Excused => "the cluster stalled with settings that have a configuration warning",
            Self::NoQuorum => "the cluster stalled after departures that may have taken away its quorum",
            Self::Unconfirmed => "a property failed, but with faults or settings that may explain it",
            Self::NothingChecked => "nothing was checked that could have failed",
            Self::GaveUp => "a property could not be checked",
            Self::StrayAnswer => "a node answered a request that it was not asked, so no read was judged",
            Self::Unanswered => "no request was answered",
            Self::NoProgress => "no request that shows progress succeeded",
            Self::NoRead => "no read succeeded, so linearizability had nothing to judge",
            Self::NoWrite => "no write succeeded",
            Self::NoWrittenValue => "no read returned a written value",
            Self::Unreached => "the search never reached a state that the properties need",
            Self::Invalid => "the script is invalid",
        }
    }

    /// What to do about it, as a sentence.
    pub fn remedy(self) -> &'static str {
        match self {
            Self::Incomplete => {
                "Use “swarm”, which plays long runs to their end, or let the nodes send fewer messages."
            }
            Self::Excused => "Change the parameters that the warning names; “run” prints it for the run's script.",
            Self::NoQuorum => "Only the invariants were tested. Play more seeds, or use “--faults churn-10s”.",
            Self::Unconfirmed => "Search for that property alone, with “find --property”, and with the default rules.",
            Self::NothingChecked => "Declare a property or a proof, and do not exclude it in the workload.",
            Self::GaveUp => "Keep fewer requests open, or less in the history of “observe”; “run” says why it gave up.",
            Self::StrayAnswer => "Send the result back to the node that was asked, and reply there.",
            Self::Unanswered => "Reply to each request, and let the workload send one that a node accepts.",
            Self::NoProgress => "Send that request in a script with the same network, and see why it is not done.",
            Self::NoRead => "Let the workload send reads, and answer them as done.",
            Self::NoWrite => "Let the workload send writes, and answer them as done.",
            Self::NoWrittenValue => "Let the workload read a key that it writes, and answer reads after a write too.",
            Self::Unreached => {
                "Check that the protocol can get there, and how the property spells its fields. If it takes rare faults, \
                 search longer."
            }
            Self::Invalid => "Correct the line that its error names.",
        }
    }

    /// Whether the success of some request would remove it.
    pub(crate) fn is_about_requests(self) -> bool {
        matches!(self, Self::StrayAnswer | Self::Unanswered) || self.goal().is_some()
    }

    /// The goal that a run with this reason has missed.
    pub(crate) fn goal(self) -> Option<&'static str> {
        match self {
            Self::NoProgress => Some("a request succeeds"),
            Self::NoRead => Some("a read succeeds"),
            Self::NoWrite => Some("a write succeeds"),
            Self::NoWrittenValue => Some("a read returns a written value"),
            _ => None,
        }
    }
}

/// Counts outcomes. Only one with evidence counts as passed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Tally {
    passed: u64,
    failed: u64,
    undecided: u64,
    /// The undecided ones by their reason.
    #[cfg_attr(feature = "typescript", ts(type = "Array<[string, number]>"))]
    reasons: Vec<(Reason, u64)>,
}

impl Tally {
    /// Counts one run.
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

    /// Adds the counts of `other`.
    pub fn add(&mut self, other: &Self) {
        self.passed += other.passed;
        self.failed += other.failed;
        for (reason, runs) in &other.reasons {
            self.count_undecided(*reason, *runs);
        }
    }

    /// The same with this many of the passed runs undecided, because of a gap in their search.
    pub(super) fn with_unreached(&self, runs: u64) -> Self {
        let mut tally = Self { passed: self.passed - runs, ..self.clone() };
        if runs > 0 {
            tally.count_undecided(Reason::Unreached, runs);
        }
        tally
    }

    /// The runs that have held, each taken by itself.
    pub fn held(&self) -> u64 {
        self.passed.saturating_add(self.runs_with(Reason::Unreached))
    }

    fn runs_with(&self, reason: Reason) -> u64 {
        self.reasons.iter().find(|it| it.0 == reason).map_or(0, |it| it.1)
    }

    /// Whether some run is undecided for this reason.
    pub fn has(&self, reason: Reason) -> bool {
        self.reasons.iter().any(|it| it.0 == reason)
    }

    /// Each reason of an undecided run, with what to do about it.
    pub fn remedies(&self) -> Vec<String> {
        self.reasons.iter().map(|(it, _)| format!("Undecided: {}. {}", it.clause(), it.remedy())).collect()
    }

    /// The number of runs that held.
    pub fn passed(&self) -> u64 {
        self.passed
    }

    /// The number of runs with a violation.
    pub fn failed(&self) -> u64 {
        self.failed
    }

    /// The number of all runs, undecided ones too.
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
        let invalid = self.runs_with(Reason::Invalid);
        let others = [(self.undecided.saturating_sub(invalid), "undecided"), (invalid, "invalid")];
        others.into_iter().filter(|(count, _)| *count > 0).try_for_each(|(count, word)| write!(f, ", {count} {word}"))
    }
}
