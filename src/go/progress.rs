//! Shows how far a search is: in one line that is rewritten in a terminal, and otherwise in a line now and then.

use std::io::{self, IsTerminal, Write};
use std::time::Instant;

use consensus_lab_api::view::count_of;
use consensus_lab_host::output::print_error;

use crate::totals::Totals;

pub fn ms_since(start: Instant) -> u64 {
    start.elapsed().as_millis() as u64
}

pub struct Progress {
    began: Instant,
    next_ms: u64,
    is_terminal: bool,
}

impl Progress {
    pub fn begin() -> Self {
        Self { began: Instant::now(), next_ms: 0, is_terminal: io::stderr().is_terminal() }
    }

    pub fn show(&mut self, totals: &Totals) {
        let now_ms = ms_since(self.began);
        if now_ms < self.next_ms {
            return;
        }
        let (start, end, period_ms) = if self.is_terminal { ("\r", "", 200) } else { ("", "\n", 10_000) };
        let seconds = now_ms / 1_000;
        let runs = count_of(totals.runs, "run");
        let simulated = totals.simulated_ms / 1_000;
        _ = write!(io::stderr(), "{start}Searching for {seconds} s: {runs}, {simulated} s of simulated time{end}");
        self.next_ms = now_ms + period_ms;
    }

    pub fn end(&self) {
        if self.is_terminal {
            print_error("");
        }
    }
}
