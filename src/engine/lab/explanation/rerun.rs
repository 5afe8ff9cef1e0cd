//! Plays a run again from a fork, with rules switched or one scripted action left out, and tells whether it holds.

use std::sync::Arc;

use super::Fuel;
use super::failure::{Failure, Test};
use super::record::{Fork, Past, RECORDS_MAX, Record, WITH_CELLS_MAX};
use crate::erased::Erased;
use crate::node::Finding;
use crate::scenario::{Claim, Scenario, When};
use crate::schedule::earliest;
use crate::timeline::Timeline;
use crate::world::Action;

/// The number of steps for all reruns of one explanation. A plug-in's steps are much slower.
const STEPS_MAX: usize = 50_000;
const PLUGIN_STEPS_MAX: usize = 6_000;
/// A rerun goes on for this long after a violation, so that one that is only delayed does not count as prevented.
const MARGIN_MS: u64 = 2_000;

/// Rule indices with their new values.
pub(super) type Switches = [(usize, bool)];

/// A scripted or manual action of the original run.
struct Scripted {
    frame: usize,
    at_ms: u64,
    /// The number of events that preceded it within its millisecond.
    events_before: usize,
    words: Arc<str>,
}

/// How a rerun differs from the original.
#[derive(Clone, Copy)]
pub(super) struct Variant<'a> {
    /// The index of the fork at which it starts.
    pub fork: usize,
    pub switches: &'a Switches,
    /// The frame of an action to leave out.
    pub omitted: Option<usize>,
}

pub(super) struct Reruns<'a> {
    pub scenario: &'a Scenario,
    pub failure: &'a Failure,
    pub past: &'a Past,
    fuel: &'a Fuel,
    script: Vec<Scripted>,
    until_ms: u64,
    steps_left: usize,
}

impl<'a> Reruns<'a> {
    pub fn new(
        scenario: &'a Scenario,
        timeline: &Timeline<Erased>,
        failure: &'a Failure,
        past: &'a Past,
        fuel: &'a Fuel,
    ) -> Self {
        let now_ms = failure.world.now_ms();
        let end_ms = scenario.run_ms.unwrap_or(u64::MAX).max(now_ms);
        let until_ms = match &failure.test {
            Test::Safety(_) => now_ms.saturating_add(MARGIN_MS),
            Test::Liveness(_) => now_ms,
            Test::Assertion(failed) => match (failed.when, &failed.claim) {
                (When::During(from_ms, _), Claim::Cell { .. } | Claim::Property(_) | Claim::Answer { .. }) => {
                    from_ms.max(now_ms).saturating_add(MARGIN_MS)
                }
                _ => failed.last_ms().unwrap_or(end_ms),
            },
        }
        .min(end_ms);
        let (mut script, mut events) = (Vec::new(), (0, 0));
        for frame in 1..=timeline.branch().last() {
            let Some(entry) = timeline.entry(frame).filter(|entry| entry.at_ms <= until_ms) else { break };
            if events.0 != entry.at_ms {
                events = (entry.at_ms, 0);
            }
            match &entry.line {
                Some(line) => {
                    let words = line.words.clone();
                    script.push(Scripted { frame, at_ms: entry.at_ms, events_before: events.1, words });
                }
                None => events.1 += 1,
            }
        }
        let steps_left = if failure.info.loaded.is_some() { PLUGIN_STEPS_MAX } else { STEPS_MAX };
        Self { scenario, failure, past, fuel, script, until_ms, steps_left }
    }

    /// Whether the variant avoids the failure; `None` if the steps have run out. With `records`, it is recorded and has
    /// steps of its own, so that the final rerun is always possible.
    pub async fn holds(&mut self, variant: Variant<'_>, mut records: Option<&mut Vec<Record>>) -> Option<bool> {
        let Fork { mut cursor, mut judge, mut recorder } = self.past.forks[variant.fork].clone();
        let fork_frame = cursor.position().frame;
        for &(rule, on) in variant.switches {
            cursor.take(cursor.world().now_ms(), Action::Switch { rule, on }).ok()?;
        }
        let is_kept = |line: &&Scripted| line.frame > fork_frame && Some(line.frame) != variant.omitted;
        let mut script = self.script.iter().filter(is_kept).peekable();
        let mut own_steps = RECORDS_MAX;
        let steps_left = if records.is_some() { &mut own_steps } else { &mut self.steps_left };
        // The first line is due at once, unless the fork is frame 0.
        let first = script.peek().filter(|line| line.frame == fork_frame + 1);
        let mut events = first.map_or((0, 0), |line| (line.at_ms, line.events_before));
        loop {
            self.fuel.spend().await;
            *steps_left = steps_left.checked_sub(1)?;
            let (due_ms, events_max) =
                script.peek().map_or((self.until_ms, usize::MAX), |it| (it.at_ms, it.events_before));
            let is_before =
                |ms: u64| ms < due_ms || (ms == due_ms && (if events.0 == ms { events.1 } else { 0 }) < events_max);
            if let Some(next) = earliest(cursor.world()).filter(|next| is_before(next.due_ms)) {
                events = (next.due_ms, if events.0 == next.due_ms { events.1 + 1 } else { 1 });
                cursor.take(next.due_ms, next.action).ok()?;
            } else if let Some(line) = script.next() {
                let undoes = |action: &Action<Erased>| matches!(action, Action::Switch { rule, .. } if variant.switches.iter().any(|(own, _)| own == rule));
                // An action that has become impossible is skipped.
                let action = self.scenario.read_line(cursor.world(), &line.words).ok().filter(|it| !undoes(it));
                if action.is_none_or(|action| cursor.take(line.at_ms.max(cursor.world().now_ms()), action).is_err()) {
                    continue;
                }
            } else {
                break;
            }
            judge.see(&cursor);
            if let Some(records) = &mut records {
                let is_key = cursor.step().is_some_and(|step| step.key_fields.0 != step.key_fields.1);
                let has_cells = records.len() < WITH_CELLS_MAX || (is_key && records.len() < 2 * WITH_CELLS_MAX);
                records.extend(recorder.record(&cursor, self.failure, has_cells));
            }
            if matches!(self.failure.test, Test::Safety(index) if cursor.standings()[index].is_broken) {
                return Some(false);
            }
        }
        judge.close(&cursor);
        Some(match self.failure.test {
            Test::Safety(_) => true,
            Test::Liveness(index) => !matches!(cursor.standings()[index].finding, Finding::Broken { .. }),
            Test::Assertion(_) => judge.outcome().standing == "holds",
        })
    }
}
