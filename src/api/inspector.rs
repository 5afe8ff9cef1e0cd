//! What an explanation can learn about the code of a [loaded](crate::loaded) protocol.
//!
//! Each question comes with a closure that calls the protocol as usual. The inspector repeats those calls in a copy of
//! the code, so it cannot change a run, and it works through any wrapper, such as the socket layer.

/// Looks into a protocol's source. It leaves out whatever it cannot establish.
pub trait Inspector {
    /// The lines of the step that `take` takes, the handler's first.
    fn lines(&mut self, take: &mut dyn FnMut()) -> Vec<TracedLine>;

    /// The fields that a violated property reads. `check` replays the run through the observer, and then checks it.
    fn reads(&mut self, check: &mut dyn FnMut()) -> Vec<FieldRead>;

    /// The text of a field of the state that `observe` passes to an observer.
    fn field_text(&mut self, field: &str, observe: &mut dyn FnMut()) -> Option<String>;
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
