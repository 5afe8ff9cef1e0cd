//! Judges the [suspects](Suspect) of the fast walks in the simulator, and limits the time that false ones take.

use std::cell::Cell;

use consensus_lab_api::walker::Lack;

use super::explorer::Found;
use super::walks::Suspect;
use crate::timed::progress::{ProgressTest, WalkedRun};
use crate::timed::runner::{Deadlines, Violation};
use crate::timed::{Line, shrink::remove_lines};

const LACKS: [Lack; 3] = [Lack::Liveness, Lack::Answer, Lack::Service];
/// False suspects of one lack get one part in this many of the work at first, and later less.
const EARLY_PERIOD: u64 = 4;
const EARLY_SUSPECTS: u64 = 30;
const LATE_PERIOD: u64 = 25;
/// A liveness property has to stay false for this many times its deadline, because a walk fires timers at will, and a
/// protocol may back off.
const OUTAGE_FACTOR: u64 = 3;
const OUTAGE_EVENTS_MAX: u64 = 50_000;
/// A short walk leaves more to the timers, such as who wins the next election, and the simulator draws other times.
const SHRUNK_SEEDS: u64 = 8;
const SHRINK_TRIES_MAX: usize = 60;

/// For each lack: the suspects so far, and the amount of work from which the walks look for the next.
#[derive(Default)]
pub(super) struct Suspects([(u64, u64); LACKS.len()]);

impl Suspects {
    /// What the walks should look for, once the search has worked this long.
    pub fn wanted(&self, test: Option<&ProgressTest>, spent_us: u64) -> Vec<Lack> {
        let is_wanted = |lack: &Lack| *lack == Lack::Liveness || test.is_some_and(|test| test.wants(*lack));
        LACKS.into_iter().filter(|lack| spent_us >= self.0[*lack as usize].1).filter(is_wanted).collect()
    }

    /// Records that a suspect has taken this much work.
    pub fn charge(&mut self, lack: Lack, spent_us: u64, work_us: u64) {
        let (count, due_us) = &mut self.0[lack as usize];
        *count += 1;
        *due_us = spent_us + work_us.max(1_000) * if *count < EARLY_SUSPECTS { EARLY_PERIOD } else { LATE_PERIOD };
    }
}

/// The shortest form of a suspect that `is_confirmed` accepts. Shrinking takes longer than the first look.
pub(super) fn confirmed(suspect: &Suspect, is_confirmed: &mut dyn FnMut(&WalkedRun) -> bool) -> Option<WalkedRun> {
    let whole = suspect.run().filter(|run| is_confirmed(run))?;
    let shrunk = suspect.shrunk().and_then(|shrunk| shrunk.run());
    let mut variants = shrunk.iter().flat_map(|run| (1..=SHRUNK_SEEDS).map(|seed| WalkedRun { seed, ..run.clone() }));
    Some(variants.find(|run| is_confirmed(run)).unwrap_or(whole))
}

/// The counterexample for a suspect whose liveness property really stays false.
pub(super) fn of_liveness(suspect: &Suspect) -> Option<Found> {
    let point = suspect.point();
    let lines_of = |run: &WalkedRun| Vec::from_iter(run.lines.iter().map(|(line, _)| line.clone()));
    let run = confirmed(suspect, &mut |run| run.seed == 1 && outage(suspect, &lines_of(run)).is_some())?;
    let lines = remove_lines(&lines_of(&run), SHRINK_TRIES_MAX, &mut |lines| outage(suspect, lines).is_some());
    let (violation, lines) = outage(suspect, &lines)?;
    Some(Found::new(point, point.generated(), lines, violation))
}

/// The violation of a property that stays false after these lines, and those of them that are possible.
fn outage(suspect: &Suspect, lines: &[Line]) -> Option<(Violation, Vec<Line>)> {
    let events = Cell::new(0);
    let mut runner = suspect.point().runner(false, suspect.liveness(), &events);
    if suspect.keeps_down() {
        runner.deadlines = Deadlines::WithinTolerance;
    }
    runner.limit_events(OUTAGE_EVENTS_MAX);
    let violation = runner.play(lines)?;
    runner.violation = None;
    runner.deadlines = Deadlines::Never;
    let end_ms = OUTAGE_FACTOR * runner.timeout_ms;
    while runner.fails(violation.property) && runner.step(end_ms) {}
    (runner.fails(violation.property) && !runner.is_stopped()).then_some((violation, runner.lines))
}
