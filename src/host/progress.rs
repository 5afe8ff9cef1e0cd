//! Shows how far a search is: in one line that is rewritten in a terminal, and otherwise in a line now and then.

use std::io::{self, IsTerminal, Write};
use std::time::Instant;

use crate::output::print_error;

const ERASE_REST: &str = "\x1b[K";

/// The real time since then.
pub fn ms_since(start: Instant) -> u64 {
    start.elapsed().as_millis() as u64
}

/// The progress line on the standard error.
pub struct Progress {
    began: Instant,
    next_ms: u64,
    is_terminal: bool,
}

impl Progress {
    /// Starts the clock.
    pub fn begin() -> Self {
        Self { began: Instant::now(), next_ms: 0, is_terminal: io::stderr().is_terminal() }
    }

    /// Writes the time and the counts, if a line is due.
    pub fn show(&mut self, counts: impl FnOnce() -> String) {
        let now_ms = ms_since(self.began);
        if now_ms < self.next_ms {
            return;
        }
        let (start, end, period_ms) = if self.is_terminal { ("\r", ERASE_REST, 200) } else { ("", "\n", 10_000) };
        _ = write!(io::stderr(), "{start}Searching for {} s: {}{end}", now_ms / 1_000, counts());
        self.next_ms = now_ms + period_ms;
    }

    /// Ends a line that is being rewritten.
    pub fn end(&self) {
        if self.is_terminal {
            print_error("");
        }
    }
}
