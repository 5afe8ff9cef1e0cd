//! The steps of a failure, as plain data.

use std::fmt;
use std::sync::Arc;

use consensus_lab_api::inspector::SourceFile;
use serde::{Deserialize, Serialize};

pub use super::fields::Field;

/// `term: 2`, with a dash for an empty list.
impl fmt::Display for Field {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let value = if self.value.is_empty() { "–" } else { &self.value };
        if self.name.is_empty() { f.write_str(value) } else { write!(f, "{}: {value}", self.name) }
    }
}

/// How the steps of an explanation were chosen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub enum StepsKind {
    /// Replays have shown that each is needed.
    #[default]
    Needed,
    /// The replays ran out, so some may be unnecessary.
    Unreduced,
    /// They are the last changes before a deadline, and the exchange that repeats.
    Liveness,
}

/// One step of a failing run.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct FailureStep {
    /// Its frame in the run.
    pub frame: usize,
    /// Its time, in milliseconds.
    pub time_ms: f64,
    /// The node that takes it, or that a fault affects. Empty if there is none.
    pub node: String,
    /// What causes it.
    pub input: StepInput,
    /// The cells of its node that it changes.
    pub changes: Vec<StepChange>,
    /// Its notes, as sentences.
    pub notes: Vec<String>,
    /// What it sends.
    pub messages: Vec<StepMessage>,
    /// Its answers to clients, each after its request.
    pub replies: Vec<String>,
    /// How many more times it happens, if it is part of the exchange that repeats; otherwise 0.
    pub repeats: usize,
    /// The lines of a JavaScript plug-in that it runs, counted from 1. The handler's is first.
    pub lines: Vec<u32>,
    /// What it does on those lines.
    pub source: Vec<SourceLine>,
}

/// What kind of event causes a step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub enum InputKind {
    /// A message arrives.
    Message,
    /// A timer fires.
    Timer,
    /// A client sends a request.
    Request,
    /// A fault or a repair.
    Fault,
    /// Anything else, such as a new node or a write that becomes durable.
    #[default]
    Other,
}

/// The event that causes a step.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct StepInput {
    /// Its kind.
    pub kind: InputKind,
    /// The kind of a message, the name of a timer, or a request with its arguments. Otherwise empty.
    pub name: String,
    /// The sender of a message. Otherwise empty.
    pub from: String,
    /// The fields of a message. One that has its own text has that as a single field without a name.
    pub fields: Vec<Field>,
    /// The frame that sent a message.
    pub sent_frame: Option<usize>,
    /// The event without its fields: "Grant from c", "Timer give_up", "Request lock", "a crashes".
    pub text: String,
}

/// A cell that a step changes.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct StepChange {
    /// The id of its column.
    pub column: String,
    /// The title of its column.
    pub title: String,
    /// Its text before the step. For a restart, that is its text before the crash.
    pub before: String,
    /// Its text after the step.
    pub after: String,
    /// Whether the new value violates the property.
    pub is_violating: bool,
    /// The text of its cell after the step, if `after` adds keys to that.
    #[serde(skip)]
    pub(super) cell: Option<String>,
}

/// A message that a step sends to one or more nodes.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct StepMessage {
    /// Its kind.
    pub kind: &'static str,
    /// Its receivers.
    pub to: Vec<String>,
    /// Its content. It may be empty.
    pub text: String,
}

/// A line of a plug-in that a step runs.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct SourceLine {
    /// Its number, counted from 1.
    pub line: u32,
    /// What the step does there. A `call` leads to an effect in another function, and a `return` has none.
    #[cfg_attr(
        feature = "typescript",
        ts(type = "'handler' | 'write' | 'save' | 'send' | 'reply' | 'timer' | 'call' | 'return' | 'throw'")
    )]
    pub kind: &'static str,
    /// The values involved.
    pub text: String,
    /// Its file, if the plug-in is a bundle with a source map.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", ts(optional))]
    pub file: Option<String>,
    /// With a file, the number of the line in the bundle.
    #[serde(rename = "bundleLine", skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", ts(optional, rename = "bundleLine"))]
    pub bundle_line: Option<u32>,
    /// That file, or the plug-in's only one, to quote from.
    #[serde(skip)]
    pub code: Arc<SourceFile>,
}

/// A column that the violated property reads.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct ColumnRead {
    /// Its id, or `state.FIELD` for a field that has no column.
    pub column: String,
    /// Its title.
    pub title: String,
    /// The nodes whose value violates the property.
    pub nodes: Vec<String>,
    /// For a field that has no column: its value at each running node, after each step and at the failure.
    pub values: Vec<FieldValue>,
}

/// The value of a node's field at a frame.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct FieldValue {
    /// The frame.
    pub frame: usize,
    /// The node's name.
    pub node: String,
    /// The value, as a cell would show it.
    pub text: String,
}
