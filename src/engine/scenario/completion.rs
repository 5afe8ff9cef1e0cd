//! What may stand at a place of a script: the reader tells what it looked for where it finds the caret.

use serde::Serialize;

/// Stands in a text where somebody asks what may stand there. Nobody types it.
pub(super) const CARET: &str = "\u{1}";

/// A word that may stand at a place of a script.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Completion {
    /// The word by which one finds it.
    pub word: String,
    /// What it is, in a few words; empty where it says so itself.
    pub help: String,
    /// What to write there: more than the word where that alone says nothing, as `loss=1%`.
    pub insert: String,
}

/// What the reader looked for at the caret.
#[derive(Clone, Debug, Default)]
pub(super) struct Sought {
    pub words: Vec<String>,
    pub list: Option<List>,
}

/// A list whose words have something to say of themselves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum List {
    Actions,
    Columns,
    Faults,
    Ladders,
    NetworkOptions,
    Params,
    Rules,
    /// Rules with a sign, as the `rules` line has them.
    Switches,
}
