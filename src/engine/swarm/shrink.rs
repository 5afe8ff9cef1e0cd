//! Shrinks a failing script: it ends the run at the violation, writes the random faults out as lines, and removes
//! lines. Every step is kept only if the script still fails in the same way.

use std::panic::{AssertUnwindSafe, catch_unwind};

use super::play::{read, run};
use crate::erased::Erased;
use crate::lab::{Limits, Progress, open_script};
use crate::network::DELAY_MS_MAX;
use crate::registry::Registry;
use crate::scenario::{LINES_MAX, When, read_line, write_action};
use crate::timed::script::{Judged, Violation};
use crate::timed::shrink::{Shrinker, remove_lines};
use crate::timed::{Line, Outcome, Schedule};
use crate::world::{Action, Chaos, World};

/// How many scripts one round of removing lines may play.
const TRIES_MAX: usize = 400;
/// A longer run is too slow to replay hundreds of times, so its lines are not removed.
const FRAMES_MAX: usize = 100_000;

/// A short script that fails as `script` does, with the violation in a comment on its first line. A script that does
/// not fail is returned as it is.
pub fn shrink(registry: &Registry, script: &str) -> String {
    shrink_by(registry, script, &|script| run(registry, script).ok()?.violation)
}

/// As [`shrink`], for a failure that only the caller's `check` of a script can see.
pub fn shrink_by(registry: &Registry, script: &str, check: &dyn Fn(&str) -> Option<Violation>) -> String {
    let Some(violation) = check(script) else { return script.to_owned() };
    let best = shrunk(registry, Failing { script: script.to_owned(), violation }, check);
    format!("# {}\n{}", best.violation, best.script)
}

impl Judged {
    /// Shrinks its script, if that fails.
    #[must_use]
    pub fn shrunk(self, registry: &Registry) -> Self {
        if self.is_minimal {
            return self;
        }
        let Outcome::Violated(violation) = self.outcome else { return self };
        let check = &|script: &str| run(registry, script).ok()?.violation;
        let best = shrunk(registry, Failing { script: self.script, violation }, check);
        Self { script: best.script, outcome: Outcome::Violated(best.violation), ..self }
    }
}

/// A text that was seen to fail.
struct Failing {
    script: String,
    violation: Violation,
}

fn shrunk(registry: &Registry, failing: Failing, check: &dyn Fn(&str) -> Option<Violation>) -> Failing {
    let alike = |script: String, best: &Failing| {
        let violation = check(&script).filter(|violation| violation.expected == best.violation.expected)?;
        Some(Failing { script, violation })
    };
    let mut best = Shrinker {
        run: Schedule::read(&failing.script),
        failure: failing,
        replay: &|schedule, best| alike(schedule.to_string(), best),
    };
    best.truncate(registry);
    // Written-out faults can change the order of events within a millisecond. If that hides the violation, they get a
    // second chance in the shorter script.
    for _ in 0..2 {
        let Some((written_out, _)) = replay(registry, &best.run) else { break };
        best.attempt(written_out);
        remove_lines(&best.run.lines.clone(), TRIES_MAX, &mut |lines| {
            best.keeps_expected_nodes(lines) && best.attempt(Schedule { lines: lines.to_vec(), ..best.run.clone() })
        });
        best.truncate(registry);
    }
    let without_impossible_lines = replay(registry, &best.run).and_then(|(_, script)| alike(script, &best.failure));
    without_impossible_lines.unwrap_or(best.failure)
}

impl Shrinker<'_, Schedule, Failing> {
    /// Whether these lines still start each node that the expectation names. Without that node it would fail in any run.
    fn keeps_expected_nodes(&self, lines: &[Line]) -> bool {
        let is_named = |name| self.failure.violation.expected.split([' ', ':']).any(|word| word == name);
        self.run.lines.iter().all(|line| {
            let spawned = line.words.strip_prefix("spawn ").and_then(|rest| rest.split(' ').next());
            !spawned.is_some_and(is_named) || lines.iter().any(|kept| kept.words == line.words)
        })
    }

    /// Drops the other expectations, and then everything after the violation.
    fn truncate(&mut self, registry: &Registry) {
        let mut shorter = self.run.clone();
        shorter.expectations.retain(|expectation| *expectation == self.failure.violation.expected);
        self.attempt(shorter);
        // A stalled cluster's last frame is long before its deadline. Without that time, correct code would fail too.
        let Failing { script, violation } = &self.failure;
        let expectations = read(registry, script).map(|scenario| scenario.expectations).unwrap_or_default();
        if expectations.iter().any(|it| it.text == violation.expected && it.when == When::End) {
            return;
        }
        let mut shorter = Schedule { end_ms: Some(violation.time_ms), ..self.run.clone() };
        shorter.lines.retain(|line| line.at_ms <= violation.time_ms);
        self.attempt(shorter);
    }
}

/// Plays a schedule. Returns it with the faults of its `chaos` lines written out, and the script that the lab exports;
/// `None` if the run is too long.
fn replay(registry: &Registry, schedule: &Schedule) -> Option<(Schedule, String)> {
    let script = schedule.to_string();
    let play = || {
        let scenario = read(registry, &script).ok()?;
        let world = World::new(scenario.beginning(1).ok()?);
        let mut lines: Vec<Line> = schedule.lines.iter().flat_map(|line| without_faults(line, &world)).collect();
        let mut lab = open_script(registry, &script, Some("1"), false).ok()?;
        for _ in 0..FRAMES_MAX {
            let due = lab.choices(1).pop().map(|choice| (choice.line, choice.due_ms));
            if lab.run(Limits { until_ms: scenario.end_ms(), events_max: 1 }).ok()? != Progress::Events {
                // Within a millisecond the schedule's own lines stay first.
                lines.sort_by_key(|line| line.at_ms);
                return Some((Schedule { lines, ..schedule.clone() }, lab.script()));
            }
            let frame = lab.frame(None);
            let is_fault = !frame.is_by_hand && !["befall", "calm"].contains(&frame.line.as_str());
            if is_fault && due != Some((frame.line.clone(), frame.time_ms)) && lines.len() < LINES_MAX as usize {
                lines.push(Line::new(frame.time_ms as u64, frame.line));
            }
        }
        None
    };
    // A run that panics cannot be written out, but its lines can still be removed.
    catch_unwind(AssertUnwindSafe(play)).unwrap_or_else(|_| Some((schedule.clone(), script.clone())))
}

/// What remains of a `chaos` line once its faults are written out: it drives `buggify`, and heals everything at its end.
fn without_faults(line: &Line, world: &World<Erased>) -> Vec<Line> {
    let write = |chaos, seed, for_ms| write_action(world, &Action::Chaos { chaos: Box::new(chaos), seed, for_ms });
    match read_line(world, &line.words) {
        Ok(Action::Chaos { chaos, seed, for_ms }) if chaos.weights != Chaos::quiet().weights => {
            let quiet = Chaos { buggify: chaos.buggify, pause_ms: (DELAY_MS_MAX, DELAY_MS_MAX), ..Chaos::quiet() };
            let heal = Line::pinned(line.at_ms + for_ms, write(Chaos::quiet(), 1, 1));
            vec![Line::new(line.at_ms, write(quiet, seed, for_ms)), heal]
        }
        _ => vec![line.clone()],
    }
}
