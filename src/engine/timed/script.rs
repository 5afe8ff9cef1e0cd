//! Judges a finished script by its expectations, as `run` would, and gathers the evidence for a pass.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::control::{Failure, PROOF};
use super::{Coverage, Outcome, Reason, reach::Sample};
use crate::network::Options;
use crate::scenario::{Claim, Diagnostic, Measured, Run, Scenario};

/// The number of events between checks of the expectations.
const SLICE_EVENTS: u64 = 500;
/// What a run fails to do if its history fills up.
pub const ENDS: &str = "the run ends";

/// How a run failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    /// The text of the `expect` line, or else what kind of failure it is. The shrinker preserves it.
    pub expected: String,
    /// What was found instead.
    pub message: String,
    /// The time of the frame that shows it.
    pub time_ms: u64,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Expected “{}”: {}", self.expected, self.message.replace('\n', " "))
    }
}

/// A run with the script that replays it.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Judged {
    pub script: String,
    pub outcome: Outcome<Violation>,
    pub events: u64,
    pub sample: Sample,
    /// The property that its violation is about, if any.
    pub(crate) property: Option<String>,
    /// Whether its script must not be shrunk: it expects an answer, and would fail without the request too.
    pub(crate) is_minimal: bool,
    /// A sentence on a slower network, on which the run has stalled.
    pub(crate) note: Option<String>,
}

impl Judged {
    pub(crate) fn new(script: String, outcome: Outcome<Violation>, events: u64) -> Self {
        Self { script, outcome, events, sample: Sample::default(), property: None, is_minimal: false, note: None }
    }

    /// If it has failed: the property that the failed expectation claims, or else `PROOF`.
    pub fn violated(&self) -> Option<&str> {
        self.outcome.violation().map(|_| self.property.as_deref().unwrap_or(PROOF))
    }

    /// Takes the script and the violation of another run of the same seed.
    pub(crate) fn failed_with(self, Failure { property, violation, schedule }: Failure) -> Self {
        let property = Some(property.to_owned());
        Self { script: schedule.to_string(), outcome: Outcome::Violated(violation), property, ..self }
    }

    /// Adds to its violation that the same run holds on the default network.
    pub(crate) fn blame_latency(&mut self, slow_ms: u64) {
        if let Outcome::Violated(violation) = &mut self.outcome {
            violation.message += &format!(" {}", slow_network(slow_ms));
        }
    }
}

/// What to say about a stall that needs this latency.
pub fn slow_network(slow_ms: u64) -> String {
    let usual_ms = Options::default().latency_ms;
    format!("The network is slow: the run stalls with a latency of {slow_ms} ms, and not with {usual_ms} ms.")
}

/// The evidence that a pass of a script needs. `progress` is as for [`Coverage::new`].
pub fn coverage(scenario: &Scenario, progress: &'static str) -> Result<Coverage, Diagnostic> {
    let is_expected = |index| scenario.expectations.iter().any(|it| it.claim == Claim::Property(index));
    let all = scenario.info()?.properties.iter().enumerate();
    let properties = Vec::from_iter(all.filter(|(index, _)| is_expected(*index)).map(|(_, it)| it.id));
    let has_proof = scenario.expectations.iter().any(|it| !matches!(it.claim, Claim::Property(_)));
    Ok(Coverage::new(scenario, &properties, progress, has_proof))
}

/// Plays a script until it violates an expectation. If `may_skip`, a line that has become impossible is left out, which
/// lets generators and shrinkers write lines without knowing the state of the cluster.
pub fn judge(script: &str, scenario: &Scenario, coverage: &mut Coverage, may_skip: bool) -> Result<Judged, Diagnostic> {
    let mut run = Run::new(scenario, scenario.seed.unwrap_or(1))?;
    let mut property = None;
    let outcome = loop {
        let advanced = if may_skip { run.advance_skipping() } else { run.advance() };
        let frames = run.here().world().frame();
        match advanced {
            Ok(true) => coverage.see(run.here()),
            Ok(false) => _ = run.end(),
            Err(_) => {}
        }
        if advanced == Ok(true) && frames % SLICE_EVENTS != 0 {
            continue;
        }
        let failures = run.failures();
        if let Some(first) = failures.iter().filter(|it| !it.is_unchecked).min_by_key(|it| it.frame) {
            let expected = first.expected.clone();
            let properties = &scenario.info()?.properties;
            property = first.property.map(|index| properties[index].id.to_owned());
            break Outcome::Violated(Violation { expected, message: first.message.clone(), time_ms: first.time_ms });
        }
        match advanced {
            Ok(true) => {}
            Err(Diagnostic { message, .. }) if !scenario.expectations.is_empty() => {
                let time_ms = run.here().world().now_ms();
                break Outcome::Violated(Violation { expected: ENDS.to_owned(), message, time_ms });
            }
            _ if failures.is_empty() => break coverage.conclude(frames),
            _ => break Outcome::Undecided(Reason::GaveUp),
        }
    };
    let sample = Sample { is_outgrown: coverage.sample.is_outgrown, ..Sample::default() };
    Ok(Judged { property, sample, ..Judged::new(script.to_owned(), outcome, run.here().world().frame()) })
}

impl Measured {
    /// The outcome of a user's script that has passed. Its own expectations say what evidence it needs.
    pub fn held(&self) -> Outcome {
        Coverage::default().conclude(self.frames as u64)
    }
}
