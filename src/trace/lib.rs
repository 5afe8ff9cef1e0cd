//! Readers of recorded runs: a program's own frames, ITF (Quint, Apalache), TLC's output and JSON dumps, and logs of etcd's raft.
//!
//! Each becomes one table of states, or an error with its position. Nothing in a trace is executed, every size has a
//! bound, and reading takes time in proportion to the text.
//!
//! - `file_kind`: what a text is meant as
//! - `json`: JSON values with their positions
//! - `frames`: what a user's own program writes
//! - `document`, `itf`, `tlc`: the outer structure of JSON traces
//! - `tlc_text`, `toolbox`, `tla`: what TLC prints and the Toolbox exports, and their values
//! - `embedded`: a trace inside other text
//! - `other_outputs`: what Quint and Apalache write besides ITF
//! - `states`, `expression`, `layout`: their states and values, and which of these are rows and columns
//! - `etcd`, `log_lines`, `event`, `invariants`: logs of etcd's raft, and Raft's invariants on them
//! - `history`: Jepsen's client histories
//! - `kept`: a model checker's trace without what was skipped
//! - `table`: the result, stored as changes
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

use consensus_lab_api::collections;
use consensus_lab_history::has_operations;

mod document;
mod embedded;
mod etcd;
mod event;
mod expression;
mod file_kind;
mod frames;
mod history;
mod invariants;
mod itf;
mod json;
mod kept;
mod layout;
mod log_lines;
mod other_outputs;
mod states;
mod table;
mod tla;
mod tlc;
mod tlc_text;
mod toolbox;

use thiserror::Error;

pub use file_kind::{FileKind, SAVED_RUN_MAGIC};
pub use frames::{FRAMES_BYTES_MAX, FRAMES_MAX, Network};
pub use json::parse_number;
pub use table::{CellValue, CheckedProperty, Trace, TraceColumn, TraceEnvelope, TraceState, Violation};

/// Maximum size of the input, in bytes.
pub const BYTES_MAX: usize = 64 << 20;
/// Maximum number of states.
pub const STATES_MAX: usize = 100_000;
/// Maximum number of cell changes across all states.
pub const CHANGES_MAX: usize = 4_000_000;
/// Maximum total size of all cell texts, in bytes.
pub const TEXT_BYTES_MAX: usize = 256 << 20;
/// Maximum number of rows.
pub const ROWS_MAX: usize = 100;
/// Maximum number of columns.
pub const COLUMNS_MAX: usize = 200;
/// The title of a trace that does not name its source. A caller that knows the file's name shows that instead.
pub const UNTITLED: &str = "A trace";

const NOT_A_TRACE: &str = "This is not a trace. Expected frames (objects with “nodes”, in an array or one on each line), \
                           ITF (with “vars” and “states”), a counterexample of TLC as text or from -dumpTrace json, or a log of etcd's raft with one JSON “event” per line.";
const NOT_SUPPORTED: &str = "This is neither a scenario nor a trace. A scenario has a line like “protocol raft”. A trace is \
                             frames in JSON, ITF, a counterexample of TLC, a log of etcd's raft, or a Jepsen history.";

/// An error in a trace, with its position.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("Line {line}, column {column}: {message}")]
pub struct TraceError {
    /// The error message.
    pub message: String,
    /// The line, from 1.
    pub line: u32,
    /// The column in characters, from 1.
    pub column: u32,
}

impl TraceError {
    /// Creates an error at a byte offset of `text`.
    fn at(text: &str, at: usize, message: impl Into<String>) -> Self {
        let before = text.get(..at).unwrap_or(text);
        let (lines, last) = before.rsplit_once('\n').unwrap_or(("", before));
        let breaks = lines.matches('\n').count() + usize::from(last.len() < before.len());
        let number = |count: usize| u32::try_from(count + 1).unwrap_or(u32::MAX);
        Self { message: message.into(), line: number(breaks), column: number(last.chars().count()) }
    }
}

/// The history in a document's first fenced block of JSON or after its comments, with the document's line numbers.
pub fn fenced_history(text: &str) -> Option<String> {
    if has_operations(text) { None } else { embedded::extract(text).filter(|block| has_operations(block)) }
}

fn starts_like_json(text: &str) -> bool {
    text.trim_start_matches([' ', '\t', '\n', '\r']).starts_with(['{', '['])
}

/// The number that a trace's own tool gives to its first state: TLC counts from 1.
pub fn first_state_number(text: &str) -> usize {
    if has_operations(text) || frames::are_meant(text) {
        return 0;
    }
    let embedded = embedded::extract(text);
    let text = embedded.as_deref().unwrap_or(text);
    tla_document(text).unwrap_or_else(|| document::read(text)).map_or(0, |document| document.first_number)
}

/// Indexes a trace whose states are written in TLA+; `None` for any other.
fn tla_document(text: &str) -> Option<Result<document::Document, TraceError>> {
    if tlc_text::has_states(text) {
        return Some(tlc_text::read(text));
    }
    (toolbox::is_export(text) && !log_lines::has_event(text)).then(|| toolbox::read(text))
}

/// Reads a trace in any of the formats.
///
/// ```
/// # mod consensus_lab { pub use consensus_lab_trace as trace; }
/// use consensus_lab::trace::read;
///
/// let text = r##"{"vars": ["votes"], "states": [{"votes": {"#map": [["a", 1]]}}, {"votes": 2}]}"##;
/// assert_eq!(read(text).expect("it is ITF").moments.len(), 2);
/// let error = read(r#"{"vars": ["votes"], "states": [{}]}"#).expect_err("a variable is missing");
/// assert_eq!(error.to_string(), "Line 1, column 32: State 0 has no “votes”, which “vars” names.");
/// ```
///
/// # Errors
/// The text is not a valid trace, or is too large.
pub fn read(text: &str) -> Result<Trace, TraceError> {
    if frames::are_meant(text) {
        return frames::read(text);
    }
    if text.len() > BYTES_MAX {
        return Err(TraceError::at(text, 0, format!("The trace has more than {} MB.", BYTES_MAX >> 20)));
    }
    let mut trace = read_supported(text).map_err(|error| match FileKind::of(text) {
        FileKind::History | FileKind::Trace => other_outputs::recognise(text).unwrap_or(error),
        FileKind::Unknown => TraceError::at(text, 0, NOT_SUPPORTED),
        _ => TraceError::at(text, 0, NOT_A_TRACE),
    })?;
    trace.notices.extend(frames::doubt(text));
    Ok(trace)
}

fn read_supported(text: &str) -> Result<Trace, TraceError> {
    if has_operations(text) {
        return history::read(text);
    }
    let embedded = embedded::extract(text);
    let text = embedded.as_deref().unwrap_or(text);
    if let Some(document) = tla_document(text) {
        return states::read(text, &document?);
    }
    if embedded.is_some() && has_operations(text) {
        return history::read(text);
    }
    if embedded.is_some() && frames::are_meant(text) {
        return frames::read(text);
    }
    let is_log = || log_lines::has_event(text) || log_lines::is_reformatted(text);
    let document = match starts_like_json(text).then(|| document::read(text)) {
        // A specification may have variables that look like a log's event.
        Some(Ok(document)) if document.format != document::Format::BareList => document,
        Some(document) if !is_log() => document?,
        _ => return etcd::read(text),
    };
    states::read(text, &document)
}

#[cfg(test)]
mod tests;
