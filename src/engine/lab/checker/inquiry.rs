//! What one search is asked, and what it finds.

use serde::Serialize;

use crate::check::{BYTES_MAX, Scope};
use crate::scenario::Fix;

/// What is asked about the frame at which a scenario ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Inquiry {
    /// Not at its end, but at this frame.
    pub frame: Option<usize>,
    /// Every schedule begins with this one of the lines that can come first.
    pub first: Option<usize>,
    /// What may happen.
    pub scope: Scope,
    /// The ids of properties of which none may break; empty for all that can.
    pub properties: Vec<String>,
    /// What clients ask, in the words of a script without the node that is asked. Empty for what the protocol offers to
    /// try first.
    pub requests: Vec<String>,
    /// What nodes must show at once in the run that is searched for, in the words behind `expect`; empty where a
    /// failure is.
    pub reach: Vec<String>,
    /// The most lines of a schedule.
    pub lines_max: u32,
    /// The most memory, in bytes.
    pub bytes_max: usize,
    /// The rules that are said to be at fault, as a verdict names what mends a run.
    pub fix: Fix,
}

impl Default for Inquiry {
    fn default() -> Self {
        Self {
            frame: None,
            first: None,
            scope: Scope::default(),
            properties: Vec::new(),
            requests: Vec::new(),
            reach: Vec::new(),
            lines_max: u32::MAX,
            bytes_max: BYTES_MAX,
            fix: Fix::default(),
        }
    }
}

/// A schedule that breaks a property, or comes to what was searched for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "HuntFound"))]
pub struct Counterexample {
    /// The property that breaks; `None` where no failure was searched for.
    pub property: Option<&'static str>,
    /// What happens that would not happen by itself, a line a step.
    pub lines: Vec<ScheduleLine>,
    /// A scenario that plays it.
    pub script: String,
}

/// A line of a schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "HuntLine"))]
pub struct ScheduleLine {
    /// As a script has it.
    pub words: String,
    /// What it does, in a sentence.
    pub sentence: String,
    /// What becomes of the run without it, in a sentence.
    pub without: String,
    /// Where it is taken; `None` in a run whose clock goes on.
    pub before: Option<Crossroads>,
}

/// The frame before a line, with what the schedule still has in store there: enough to ask for the other roads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Crossroads {
    /// The frame's number.
    pub frame: usize,
    /// The time of the line, in milliseconds.
    pub time_ms: u64,
    /// How many steps of each kind are still to come, by the word for it.
    pub steps: Vec<(String, u8)>,
    /// What clients still ask.
    pub requests: Vec<String>,
}

/// What a search has found so far.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Finds {
    /// The shortest schedule for which the rules are at fault.
    pub found: Option<Counterexample>,
    /// How many schedules break a property whatever the rules are that were asked about.
    pub others: u64,
    /// The first of those.
    pub other: Option<Counterexample>,
}
