//! Runs that others have recorded. What comes in: a text, as ITF (Quint, Apalache, TLC) or as the log of etcd's raft.
//! What goes out: one plain table of states, or what is wrong with the text, and where.
//!
//! Nothing of a trace is ever run, and each of its sizes has a bound here.
//!
//! - `json`: JSON values with their positions
//! - `itf`, `expression`, `layout`: the Informal Trace Format, its values, and which of them are rows and columns
//! - `etcd`, `event`, `laws`: the log of etcd's raft, its lines, and what must be true of it
//! - `table`: the states, of which only what changes is kept

#![deny(missing_docs)]

use consensus_lab_api::collections;

mod etcd;
mod event;
mod expression;
mod itf;
mod json;
mod laws;
mod layout;
mod table;

use thiserror::Error;

pub use json::parse_number;
pub use table::{Breach, Law, Shown, Trace, TraceColumn, TraceEnvelope, TraceState};

/// The longest text that is read, in bytes.
pub const BYTES_MAX: usize = 64 << 20;
/// The most states.
pub const STATES_MAX: usize = 100_000;
/// The most cells that change, over all states.
pub const CHANGES_MAX: usize = 4_000_000;
/// The most bytes of text in all cells.
pub const TEXT_BYTES_MAX: usize = 256 << 20;
/// The most rows of the table.
pub const ROWS_MAX: usize = 100;
/// The most columns of the table.
pub const COLUMNS_MAX: usize = 200;

/// What is wrong with a trace.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("Line {line}, column {column}: {message}")]
pub struct TraceError {
    /// A sentence.
    pub message: String,
    /// The line, from 1.
    pub line: u32,
    /// The character of the line, from 1.
    pub column: u32,
}

impl TraceError {
    /// What is wrong at a byte of a text.
    fn at(text: &str, at: usize, message: impl Into<String>) -> Self {
        let before = text.get(..at).unwrap_or(text);
        let (lines, last) = before.rsplit_once('\n').unwrap_or(("", before));
        let breaks = lines.matches('\n').count() + usize::from(last.len() < before.len());
        let number = |count: usize| u32::try_from(count + 1).unwrap_or(u32::MAX);
        Self { message: message.into(), line: number(breaks), column: number(last.chars().count()) }
    }
}

/// Whether a text can only be a trace: no script begins so.
pub fn is_trace(text: &str) -> bool {
    text.trim_start_matches(['\u{feff}', ' ', '\t', '\n', '\r']).starts_with(['{', '['])
}

/// Reads a trace of either kind.
///
/// ```
/// # mod consensus_lab { pub use consensus_lab_trace as trace; }
/// use consensus_lab::trace::read;
///
/// let text = r##"{"vars": ["votes"], "states": [{"votes": {"#map": [["a", 1]]}}, {"votes": 2}]}"##;
/// assert_eq!(read(text).expect("it is ITF").moments.len(), 2);
/// let mistake = read(r#"{"vars": ["votes"], "states": [{}]}"#).expect_err("a variable is missing");
/// assert_eq!(mistake.to_string(), "Line 1, column 32: State 0 has no “votes”, which “vars” names.");
/// ```
///
/// # Errors
/// A text that is no trace, or one that is too large.
pub fn read(text: &str) -> Result<Trace, TraceError> {
    if text.len() > BYTES_MAX {
        return Err(TraceError::at(text, 0, format!("The trace has more than {} MB.", BYTES_MAX >> 20)));
    }
    if etcd::is_log(text) { etcd::read(text) } else { itf::read(text) }
}

#[cfg(test)]
mod tests;
