//! Finds out if the code would fail the course's tests of speed and of the number of calls. One run without faults does
//! what those tests do. Computation takes no simulated time, so real times can only be longer.
//!
//! Exceeding a limit is a failure where the checked part has that test. Elsewhere it is a warning about a later part.

use serde::Serialize;

use crate::facts::{self, Fact};
use crate::plan::Plan;
use crate::play::{Ended, Run, Stage, with_param};
use crate::report::Report;
use crate::scope::Part;
use crate::tester::head;

/// The names of the two checks, for `--skip`.
pub const SPEED: &str = "speed";
pub const RPC_COUNT: &str = "rpc_count";

/// TestSpeed allows a third of a heartbeat interval for each request.
const REQUEST_MS_MAX: u64 = 33;
/// TestCount allows this many calls among three servers: for the first election, for its commands, and in an idle second.
const ELECTION_CALLS_MAX: usize = 30;
const COMMANDS_CALLS_MAX: usize = 42;
const IDLE_CALLS_MAX: usize = 60;
const COUNTED_COMMANDS: i64 = 12;
/// The course's tester looks for a leader after this time at the earliest.
const FIRST_LOOK_MS: u64 = 450;
const TIMED_REQUESTS: u64 = 10;
/// The lab's network takes this long to another node and back, and the course's almost no time.
const ROUND_TRIP_MS: u64 = 2;
/// The measurement ends if anything takes longer.
const WAIT_MS_MAX: u64 = 10_000;

/// A limit of the course that the code exceeds.
#[derive(Serialize)]
pub struct Excess {
    pub check: &'static str,
    pub message: String,
}

struct Measurement<'a> {
    run: Run<'a>,
    now_ms: u64,
    exceeded: Vec<Excess>,
}

/// Adds the limits that the code exceeds to the report.
///
/// # Errors
/// The run has ended before a limit that applies was measured.
pub fn check(stage: Stage<'_>, report: &mut Report) -> Result<(), String> {
    let own = if stage.scope.has_service() { SPEED } else { RPC_COUNT };
    let is_on = |check: &str| stage.built.checks_off.iter().all(|off| off != check);
    let applies = stage.scope.part >= Part::Log && !stage.built.lacks_pace_test && is_on(own);
    let script = with_param(&head(stage.scope, &Plan::draw(stage.scope, 0, 0)), "facts", 2);
    let (run, _) = Run::open_as_written(stage, &script).expect("the adapter has these parameters");
    let mut measurement = Measurement { run, now_ms: 0, exceeded: Vec::new() };
    let measured = if stage.scope.has_service() { measurement.of_service() } else { measurement.of_raft() };
    for excess in measurement.exceeded.into_iter().filter(|it| is_on(it.check)) {
        if applies && excess.check == own {
            report.exceeded_limits.push(excess);
        } else {
            report.warnings.push(excess.message);
        }
    }
    if measured.is_ok() || !applies || (stage.is_stopped)() {
        return Ok(());
    }
    let waited = || format!("An election or a request took more than {} s.", WAIT_MS_MAX / 1_000);
    let why = measurement.run.record.violation.map_or_else(waited, |violation| violation.text);
    Err(format!(
        "The check “{own}” could not finish its run, which has no faults. {why}\n--skip {own} leaves that check out."
    ))
}

impl Measurement<'_> {
    fn sleep(&mut self, ms: u64) -> Result<(), Ended> {
        self.now_ms += ms;
        self.run.play_before(self.now_ms, |_| false).map(drop)
    }

    /// Returns how long it has taken.
    fn wait(&mut self, is_done: impl Fn(&Run<'_>) -> bool) -> Result<u64, Ended> {
        let began_ms = self.now_ms;
        if !is_done(&self.run) && !self.run.play_before(began_ms + WAIT_MS_MAX, is_done)? {
            return Err(Ended);
        }
        let taken_ms = self.run.stepper.now_ms().saturating_sub(began_ms);
        self.sleep(taken_ms + 1)?;
        Ok(taken_ms)
    }

    fn act(&mut self, line: &str) -> Result<(), Ended> {
        if self.run.stepper.act(self.now_ms, line) { self.run.see() } else { Err(Ended) }
    }

    fn elect(&mut self) -> Result<usize, Ended> {
        self.sleep(FIRST_LOOK_MS)?;
        self.wait(|run| !run.leading.is_empty())?;
        self.run.leading.last().copied().ok_or(Ended)
    }

    /// Counts the calls since the last count.
    fn count(&mut self, calls_max: usize, when: &str) {
        let events = facts::read(&std::mem::take(&mut self.run.record.facts));
        let calls = events.iter().filter(|it| matches!(it.fact, Fact::Call)).count();
        if calls > calls_max {
            let message = format!("three servers make {calls} calls {when}. The course's TestCount allows {calls_max}");
            self.exceeded.push(Excess { check: RPC_COUNT, message });
        }
    }

    fn of_raft(&mut self) -> Result<(), Ended> {
        let leader = self.elect()?;
        self.count(ELECTION_CALLS_MAX, "for their first election");
        let has_log = self.run.stage.scope.part >= Part::Log;
        if has_log {
            self.act(&format!("submit 1..{COUNTED_COMMANDS} at s{leader}"))?;
            self.wait(|run| run.stepper.is_settled())?;
            self.count(COMMANDS_CALLS_MAX, &format!("for {COUNTED_COMMANDS} commands"));
        }
        self.sleep(1_000)?;
        self.count(IDLE_CALLS_MAX, "in an idle second");
        if has_log {
            // No test of Raft has this limit, so nothing depends on whether it can be measured.
            _ = self.time_applies(leader);
        }
        Ok(())
    }

    fn time_applies(&mut self, leader: usize) -> Result<(), Ended> {
        let mut total_ms = 0;
        for command in 0..TIMED_REQUESTS {
            self.act(&format!("submit {} at s{leader}", 101 + command))?;
            total_ms += self.wait(|run| run.notes.0 == leader && run.notes.1.contains(&"Applies"))?;
        }
        self.time(total_ms, ROUND_TRIP_MS, "the leader applies a command", "after its Start");
        Ok(())
    }

    fn of_service(&mut self) -> Result<(), Ended> {
        self.elect()?;
        // The clerk finds the leader first.
        self.act("get x at c0")?;
        self.wait(|run| run.record.answers.len() == 1)?;
        self.act(&format!("fill {TIMED_REQUESTS} at c0"))?;
        let total_ms = self.wait(|run| run.record.answers.len() == 2)?;
        self.time(total_ms, 2 * ROUND_TRIP_MS, "a clerk gets its answer", "after its request");
        Ok(())
    }

    fn time(&mut self, total_ms: u64, network_ms: u64, what: &str, when: &str) {
        let each_ms = (total_ms / TIMED_REQUESTS).saturating_sub(network_ms);
        if each_ms > REQUEST_MS_MAX {
            let message = format!(
                "{what} {each_ms} ms {when}, without any fault. The key/value lab's TestSpeed allows {REQUEST_MS_MAX} ms. \
                 Look for a wait for the next heartbeat, or a loop that sleeps"
            );
            self.exceeded.push(Excess { check: SPEED, message });
        }
    }
}
