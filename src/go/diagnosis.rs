//! A trace as text. The report begins with it, and a saved failure has it for the page.

use serde::Serialize;

use crate::play::{Record, node_name};
use crate::sources::Place;
use crate::trace::{Step, Trace};

/// A line is shown with this many of its frames.
pub const FRAMES_MAX: usize = 3;

/// A step of a [`Trace`].
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Sentence {
    frame: u64,
    pub time_ms: u64,
    pub text: String,
}

impl Sentence {
    fn new(Step { when, text, at, .. }: &Step, servers: usize) -> Self {
        let frames: Vec<String> = at.0.iter().take(FRAMES_MAX).map(Place::to_string).collect();
        let place = if frames.is_empty() { String::new() } else { format!(" ({})", frames.join(", called from ")) };
        let text = format!("{} {text}{place}.", node_name(when.node, servers));
        Self { frame: when.frame, time_ms: when.time_ms, text }
    }
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Diagnosis {
    /// The frame of the failure.
    frame: u64,
    is_established: bool,
    /// What is known of the cause.
    pub trace_heading: String,
    pub trace: Vec<Sentence>,
}

impl Diagnosis {
    pub fn new(trace: &Trace, record: &Record) -> Self {
        let mut steps: Vec<&Step> = trace.steps.iter().collect();
        steps.sort_by_key(|step| step.when.frame);
        steps.extend(&trace.blocked);
        let end = if steps.is_empty() { '.' } else { ':' };
        let trace_heading = match trace.place() {
            Some(place) if trace.is_established => format!("Traced to {place}{end}"),
            Some(place) => format!("The cause is not established. The failure shows at {place}{end}"),
            None if steps.is_empty() => "The cause is not established. Start from the failing step.".to_owned(),
            None => "The cause is not established. The failure shows in these steps:".to_owned(),
        };
        Self {
            frame: record.frames,
            is_established: trace.is_established,
            trace_heading,
            trace: steps.into_iter().map(|step| Sentence::new(step, record.servers)).collect(),
        }
    }
}
