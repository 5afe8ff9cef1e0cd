//! Warns if the code would fail the course's tests of speed and of the number of calls. One run without faults does what
//! those tests do. Computation takes no simulated time, so real times can only be longer.

use crate::facts::{self, Fact};
use crate::plan::Plan;
use crate::play::{Ended, Run, Stage, with_param};
use crate::scope::Part;
use crate::tester::head;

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

struct Measurement<'a> {
    run: Run<'a>,
    now_ms: u64,
    warnings: Vec<String>,
}

pub fn warnings(stage: Stage<'_>) -> Vec<String> {
    let script = with_param(&head(stage.scope, &Plan::draw(stage.scope, 0, 0)), "facts", 2);
    let (run, _) = Run::open_as_written(stage, &script).expect("the adapter has these parameters");
    let mut measurement = Measurement { run, now_ms: 0, warnings: Vec::new() };
    let measured = if stage.scope.has_service() { measurement.of_service() } else { measurement.of_raft() };
    if measured.is_err() && !(stage.is_stopped)() {
        measurement
            .warnings
            .push("speed and calls were not measured: a run without faults did not come to its end".to_owned());
    }
    measurement.warnings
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
            self.warnings
                .push(format!("three servers make {calls} calls {when}. The course's TestCount allows {calls_max}"));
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
            let mut total_ms = 0;
            for command in 0..TIMED_REQUESTS {
                self.act(&format!("submit {} at s{leader}", 101 + command))?;
                total_ms += self.wait(|run| run.notes.0 == leader && run.notes.1.contains(&"Applies"))?;
            }
            self.time(total_ms, ROUND_TRIP_MS, "the leader applies a command", "after its Start");
        }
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
            self.warnings.push(format!(
                "{what} {each_ms} ms {when}, without any fault. The key/value lab's TestSpeed allows {REQUEST_MS_MAX} ms. \
                 Look for a wait for the next heartbeat, or a loop that sleeps"
            ));
        }
    }
}
