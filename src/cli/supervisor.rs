//! Runs a search until it ends, reaches its time limit or gets a signal, and shows its progress on a terminal.

use std::io::{self, IsTerminal, Write};
use std::time::{Duration, Instant};

use consensus_lab_engine::lab::checker::Search;
use serde::Serialize;

use super::system::Interrupt;

/// A search that ends sooner shows no progress.
const FIRST_PROGRESS: Duration = Duration::from_secs(1);
const PROGRESS_INTERVAL: Duration = Duration::from_millis(250);
/// A progress line is cut to this width, because a line that wraps cannot be overwritten.
const PROGRESS_COLUMNS: usize = 79;
const ERASE_LINE: &str = "\r\x1b[K";

/// Why a search was stopped before its end.
#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
pub enum Stop {
    #[serde(rename = "time limit")]
    TimeLimit,
    #[serde(rename = "signal")]
    Signal,
}

impl Stop {
    pub fn describe(self) -> String {
        format!(
            "Stopped: {}.",
            if self == Self::Signal { "interrupted" } else { "the time limit was reached. --time-limit raises it" }
        )
    }
}

pub struct Supervisor {
    interrupt: Interrupt,
    /// Applies to each search separately.
    time_limit: Option<Duration>,
}

impl Supervisor {
    /// Catches Ctrl-C and SIGTERM from now on.
    pub fn new(time_limit_ms: Option<u64>) -> io::Result<Self> {
        Ok(Self { interrupt: Interrupt::catch()?, time_limit: time_limit_ms.map(Duration::from_millis) })
    }

    /// Calls `advance` until it returns `true`. Returns the reason if the search was stopped before that.
    pub fn finish<S>(
        &self,
        search: &mut S,
        advance: impl Fn(&mut S) -> bool,
        progress: impl Fn(&S) -> String,
    ) -> Option<Stop> {
        let start = Instant::now();
        let is_terminal = io::stderr().is_terminal();
        let mut next_progress = FIRST_PROGRESS;
        let stopped = loop {
            if advance(search) {
                break None;
            }
            let elapsed = start.elapsed();
            if self.interrupt.is_requested() {
                break Some(Stop::Signal);
            }
            if self.time_limit.is_some_and(|limit| elapsed >= limit) {
                break Some(Stop::TimeLimit);
            }
            if is_terminal && elapsed >= next_progress {
                next_progress = elapsed + PROGRESS_INTERVAL;
                let line = format!("[{}s] {}", elapsed.as_secs(), progress(search));
                show(&line.chars().filter(|it| !it.is_control()).take(PROGRESS_COLUMNS).collect::<String>());
            }
        };
        if next_progress > FIRST_PROGRESS {
            show("");
        }
        stopped
    }

    pub fn finish_search(
        &self,
        label: &str,
        search: &mut Search,
        advance: impl Fn(&mut Search) -> bool,
    ) -> Option<Stop> {
        self.finish(search, advance, |search| {
            let known = search.known();
            let runs = known.runs + search.report().sampling.map_or(0, |sampling| sampling.runs);
            let best =
                known.found.map_or("nothing yet".to_owned(), |found| format!("best {} steps", found.lines.len()));
            format!("{label}: {} states, {} moves, {runs} timed runs, {best}", known.states, known.moves)
        })
    }
}

fn show(line: &str) {
    // Progress that cannot be shown is no reason to end the search.
    let _ = write!(io::stderr(), "{ERASE_LINE}{line}");
}
