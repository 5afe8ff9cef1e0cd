//! Why a plug-in could not be loaded, or why one of its calls failed.

use std::fmt;
use std::sync::Arc;

use crate::limits::{ANSWER_BYTES_MAX, MEMORY_BYTES_MAX};
use crate::source_map::{SourceMap, place};
use crate::text::plain;

const NAMED_CALLERS_MAX: usize = 3;

/// The cause of a [`Failure`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FailureKind {
    /// The JavaScript engine is missing, or is not the pinned one.
    Engine,
    /// The code or its description is not acceptable.
    Invalid,
    /// The code threw an exception, panicked or trapped.
    Exception,
    /// A call used up its fuel.
    Fuel,
    /// The memory limit was reached.
    Memory,
    /// Calls were nested too deeply.
    Stack,
    /// An answer is too large.
    Oversized,
    /// An answer does not follow the interface.
    Malformed,
    /// The same step gave two different results.
    Nondeterministic,
}

/// A plug-in's failure. Its texts are bounded and have no control characters.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub struct Failure {
    /// The cause.
    pub kind: FailureKind,
    /// What went wrong.
    pub message: String,
    /// The line of the source, where it is known.
    pub line: Option<u32>,
    /// The call that failed, such as `b handles Prepare from a`; empty while the plug-in is loaded.
    pub during: String,
    /// Whether the source did not load because it has imports.
    pub has_imports: bool,
    /// The lines that have called `line`, the nearest first.
    pub(crate) callers: Box<[u32]>,
    /// Turns those lines into the author's when they are shown.
    pub(crate) map: Option<Arc<SourceMap>>,
}

impl Failure {
    /// A failure without a line.
    pub fn new(kind: FailureKind, message: impl AsRef<str>) -> Self {
        Self {
            kind,
            message: plain(message.as_ref()),
            line: None,
            during: String::new(),
            has_imports: false,
            callers: Box::default(),
            map: None,
        }
    }

    pub(crate) fn invalid(message: impl AsRef<str>) -> Self {
        Self::new(FailureKind::Invalid, message)
    }

    pub(crate) fn out_of_fuel() -> Self {
        Self::new(FailureKind::Fuel, "out of fuel: an endless loop, or too much work for one call")
    }

    pub(crate) fn rejected_promise() -> Self {
        let message = "an async function has thrown, or a promise was rejected. Remove “async” to see the error";
        Self::new(FailureKind::Exception, message)
    }

    pub(crate) fn out_of_stack() -> Self {
        Self::new(FailureKind::Stack, "stack overflow: calls are nested too deeply")
    }

    pub(crate) fn out_of_memory() -> Self {
        Self::new(FailureKind::Memory, format!("out of memory: the limit is {} MiB", MEMORY_BYTES_MAX >> 20))
    }

    pub(crate) fn oversized(len: usize) -> Self {
        Self::new(FailureKind::Oversized, format!("oversized answer: {len} bytes, and the limit is {ANSWER_BYTES_MAX}"))
    }

    pub(crate) fn unshowable() -> Self {
        Self::new(FailureKind::Exception, "threw a value that cannot be shown")
    }

    pub(crate) fn malformed(message: impl fmt::Display) -> Self {
        Self::new(FailureKind::Malformed, format!("malformed answer: {message}"))
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let map = self.map.as_deref();
        let all = self.line.iter().chain(&self.callers).copied();
        let mut lines = Vec::from_iter(all.filter(|line| !map.is_some_and(|map| map.is_of_package(*line))));
        if lines.is_empty() {
            lines.extend(self.line);
        }
        if let Some(line) = lines.first() {
            write!(f, "{}: ", place(map, *line))?;
        }
        f.write_str(&self.message)?;
        for (depth, line) in lines.iter().skip(1).take(NAMED_CALLERS_MAX).enumerate() {
            write!(f, ", {}from {}", if depth == 0 { "called " } else { "" }, place(map, *line))?;
        }
        if self.during.is_empty() { Ok(()) } else { write!(f, " (when {})", self.during) }
    }
}
