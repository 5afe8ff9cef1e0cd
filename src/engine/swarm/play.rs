//! Plays a script until it violates an expectation. A line that has become impossible is left out, which lets the
//! generator and the shrinker write lines without knowing the state of the cluster.

use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};

use crate::lab::{Diagnostic, Lab, Limits, Progress, open_script};
use crate::registry::Registry;
use crate::view::Expected;

/// The number of events between checks of the expectations.
const SLICE_EVENTS: usize = 500;

/// The result of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Report {
    /// The first violation; the run stopped soon after it.
    pub violation: Option<Violation>,
    /// How many frames were played.
    pub events: u64,
    /// Whether a property was inconclusive, as linearizability is with too many concurrent requests. This is not a
    /// violation.
    pub is_undecided: bool,
}

/// How a run failed.
#[derive(Clone, Debug, PartialEq, Eq)]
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

/// Plays a script to the time of its `run` line. A panic is a violation, and so is a full history if the script expects
/// anything.
///
/// # Errors
/// The script is invalid or has no `run` line.
pub fn run(registry: &Registry, script: &str) -> Result<Report, Diagnostic> {
    let (mut lab, end_ms) = open(registry, script)?;
    let mut report = Report::default();
    if let Err(panic) = catch_unwind(AssertUnwindSafe(|| play(&mut *lab, end_ms, &mut report))) {
        let message = panic.downcast_ref::<String>().map(String::as_str).or(panic.downcast_ref::<&str>().copied());
        let message = message.unwrap_or_default().to_owned();
        report.violation = Some(Violation { expected: "no panic".to_owned(), message, time_ms: end_ms });
    }
    Ok(report)
}

/// The lab of a script, and the time at which its run ends.
pub(super) fn open(registry: &Registry, script: &str) -> Result<(Box<dyn Lab>, u64), Diagnostic> {
    let lab = open_script(registry, script, Some("1"), false)?;
    let end_ms = lab.setup().end_ms.ok_or_else(|| Diagnostic::plain("A random run needs a “run” line."))?;
    Ok((lab, end_ms as u64))
}

fn play(lab: &mut dyn Lab, end_ms: u64, report: &mut Report) {
    let mut undecided_lines = Vec::new();
    loop {
        let progress = lab.run(Limits { until_ms: end_ms, events_max: SLICE_EVENTS });
        let status = lab.status();
        report.events = status.frames as u64;
        let expectations = status.outcome.expectations;
        let mut broken: Vec<&Expected> = expectations.iter().filter(|it| it.standing == "broken").collect();
        broken.retain(|expected| !undecided_lines.contains(&expected.line));
        broken.sort_by_key(|expected| expected.frame);
        for Expected { line, text, words, frame, .. } in broken {
            lab.seek(frame.unwrap_or_default(), None).expect("the shown branch exists");
            let frame = lab.frame(None);
            let mut unchecked = frame.properties.iter().filter(|property| property.standing == "unchecked");
            if unchecked.any(|property| text.ends_with(&format!("property {}", property.id))) {
                undecided_lines.push(*line);
                report.is_undecided = true;
                continue;
            }
            let time_ms = frame.time_ms as u64;
            report.violation = Some(Violation { expected: text.clone(), message: words.clone(), time_ms });
            return;
        }
        match progress {
            Ok(Progress::Events | Progress::Behind) => {}
            Err(error) if !expectations.is_empty() => {
                let (expected, message) = ("the run ends".to_owned(), error.to_string());
                report.violation = Some(Violation { expected, message, time_ms: status.end_ms as u64 });
                return;
            }
            _ => return,
        }
    }
}
