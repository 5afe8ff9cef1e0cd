//! What an explanation can learn about the code of a [loaded](crate::loaded) protocol.
//!
//! Each question comes with a closure that calls the protocol as usual. The inspector repeats those calls in a copy of
//! the code, so it cannot change a run, and it works through any wrapper, such as the socket layer.

use std::sync::Arc;

/// Looks into a protocol's source. It leaves out whatever it cannot establish.
pub trait Inspector {
    /// The lines of the step that `take` takes, the handler's first.
    fn lines(&mut self, take: &mut dyn FnMut()) -> Vec<TracedLine>;

    /// The fields that a violated property reads. `check` replays the run through the observer, and then checks it.
    fn reads(&mut self, check: &mut dyn FnMut()) -> Vec<FieldRead>;

    /// The text of a field of the state that `observe` passes to an observer.
    fn field_text(&mut self, field: &str, observe: &mut dyn FnMut()) -> Option<String>;

    /// The text of a cell that `show` draws, with the keys of its nested objects. `None` if it has no such object.
    fn keyed_text(&mut self, _column: usize, _show: &mut dyn FnMut()) -> Option<String> {
        None
    }

    /// The file in which the author wrote a traced line, and its number there. `None` for a bundler's own code.
    fn origin(&self, line: u32) -> Option<(Arc<SourceFile>, u32)> {
        Some((Arc::default(), line))
    }
}

/// A file that an author has written.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct SourceFile {
    /// Its name in a source map; `None` if it is the very file that runs.
    pub name: Option<String>,
    /// Empty if it is not known.
    pub text: String,
}

/// What a step did at a line of the source.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TracedLine {
    /// Counted from 1.
    pub line: u32,
    /// One of [`LINE_KINDS`].
    pub kind: &'static str,
    /// Such as `grants: a → a c`.
    pub text: String,
}

/// What a step can do at a line.
pub const LINE_KINDS: [&str; 9] = ["handler", "write", "save", "send", "reply", "timer", "call", "return", "throw"];

/// A field of the nodes' states that a property reads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldRead {
    /// Its key in a state.
    pub field: String,
    /// Its heading, if it needs a column of its own.
    pub title: String,
    /// The index of the column that shows it.
    pub column: Option<usize>,
    /// The names of the nodes whose value violates the property.
    pub nodes: Vec<String>,
}
