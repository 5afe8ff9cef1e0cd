//! The configuration of a single search, and its findings.

use serde::Serialize;

use crate::check::{BYTES_MAX, Scope};
use crate::scenario::Fix;

/// The configuration of a search that starts at the end of a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchConfig {
    /// Starts at this frame instead of at the end.
    pub frame: Option<usize>,
    /// If set, every schedule starts with the enabled action at this index.
    pub first: Option<usize>,
    /// How many steps of each kind a schedule may have.
    pub scope: Scope,
    /// The ids of the properties to check; empty for all that the search can check.
    pub properties: Vec<String>,
    /// The requests of clients, as in a script but without the target node; empty for the protocol's examples.
    pub requests: Vec<String>,
    /// Conditions to reach at the same time, written as after `expect`; empty in a search for a violation.
    pub reach: Vec<String>,
    /// The maximum length of a schedule.
    pub lines_max: u32,
    /// The memory limit, in bytes.
    pub bytes_max: usize,
    /// The rules under test, as the fix that a verdict would name.
    pub fix: Fix,
}

impl Default for SearchConfig {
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

/// A schedule that violates a property or reaches a condition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Counterexample {
    /// The violated property; `None` in a search for a condition.
    pub property: Option<&'static str>,
    /// The steps that would not happen by themselves.
    pub lines: Vec<ScheduleLine>,
    /// A scenario that plays it.
    pub script: String,
}

/// A step of a schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct ScheduleLine {
    /// The step as a line of a script.
    pub words: String,
    /// What it does, in a sentence.
    pub sentence: String,
    /// How the run changes without it, in a sentence.
    pub without: String,
    /// The frame before it; `None` in a timed run.
    pub before: Option<BranchPoint>,
}

/// The frame before a step, with the rest of the schedule's budgets and requests: enough to search the alternatives
/// there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct BranchPoint {
    /// The frame's number.
    pub frame: usize,
    /// The time of the step, in milliseconds.
    pub time_ms: u64,
    /// The remaining steps of each kind, by budget name.
    pub steps: Vec<(String, u8)>,
    /// The remaining requests.
    pub requests: Vec<String>,
}

/// What a search has found so far.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Findings {
    /// The shortest counterexample to the rules under test.
    pub found: Option<Counterexample>,
    /// The number of schedules that violate a property even with the fix.
    pub others: u64,
    /// The first of those.
    pub other: Option<Counterexample>,
}
