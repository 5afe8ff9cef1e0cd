//! Collects the results of all checks, so that one run of the audit shows every false statement.

use std::collections::BTreeMap;

/// The result of checking one statement. The error says why it is false.
pub type Verdict = Result<(), String>;

/// What is being checked. Most variants have the name of their statement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Check {
    /// The audit's replay is the lab's run, and nothing panics.
    Run,
    /// The explanation is about a failure that the run has.
    Failure,
    Step,
    Order,
    Merge,
    Span,
    EarlierAssertion,
    Deadline,
    SentEarlier,
    Lost,
    Ends,
    Repeats,
    NeverArrive,
    Awaited,
    Warning,
    Instead,
    /// Whether the turning point’s step has the fix decides whether the run fails.
    TurningPoint,
    Highlight,
    /// No line contradicts the faults and repairs that the chain has mentioned so far.
    Belief,
    Needs,
    Fix,
    BothSides,
    BothElections,
    BothVotes,
    StaleRead,
    Wording,
    Tables,
    Row,
    RowsSuffice,
    RowIsNeeded,
    Caption,
    CaptionFact,
    CaptionPhrase,
    CaptionOrder,
    CaptionMerge,
    CaptionRepair,
    CaptionCount,
    CaptionCause,
    CaptionLost,
    CaptionSummary,
    CaptionCells,
    CaptionWording,
    /// No text has the remains of a template.
    Placeholders,
}

/// A statement that is false.
pub struct Finding {
    pub check: Check,
    run: String,
    text: String,
    reason: String,
}

#[derive(Default)]
pub struct Report {
    /// The name of the run that is being checked.
    run: String,
    checked: BTreeMap<Check, usize>,
    pub findings: Vec<Finding>,
}

impl Report {
    pub fn new(run: &str) -> Self {
        Self { run: run.to_owned(), ..Self::default() }
    }

    /// Counts a statement, which `text` puts into words, and keeps it if it is false.
    pub fn add(&mut self, check: Check, text: &str, verdict: Verdict) {
        *self.checked.entry(check).or_default() += 1;
        if let Err(reason) = verdict {
            self.findings.push(Finding { check, run: self.run.clone(), text: text.to_owned(), reason });
        }
    }

    pub fn merge(&mut self, other: Self) {
        for (check, count) in other.checked {
            *self.checked.entry(check).or_default() += count;
        }
        self.findings.extend(other.findings);
    }

    /// Prints the findings. Fails if there are any, or if a check has seen fewer statements than its minimum.
    pub fn conclude(mut self, minimums: &[(Check, usize)]) {
        self.findings.sort_by_key(|finding| finding.check);
        for Finding { check, run, text, reason } in &self.findings {
            println!("FALSE {check:?} | {run} | {reason} | {text}");
        }
        println!("Checked {} statements: {:?}", self.checked.values().sum::<usize>(), self.checked);
        for (check, minimum) in minimums {
            let count = self.checked.get(check).copied().unwrap_or(0);
            assert!(count >= *minimum, "{check:?} has checked {count} statements, and at least {minimum} are expected");
        }
        assert!(self.findings.is_empty(), "{} statements are false", self.findings.len());
    }
}
