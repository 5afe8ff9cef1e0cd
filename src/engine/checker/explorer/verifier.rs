//! Turns a failing random run into a counterexample: checks that the rule is the cause, and shrinks the run.
//!
//! Switching a rule shifts the timing of everything after it, so one run that holds with the fix can be luck. The fix
//! therefore also has to hold in variations of the run, with other seeds and times.
//!
//! If other rules are switched too, a control experiment on fresh runs rejects the counterexample when those rules fail
//! about as often with the fix.

use std::cell::Cell;
use std::rc::Rc;

use super::super::config::Counterexample;
use super::super::report::StartState;
use super::super::start_point::StartPoint;
use super::Cluster;
use crate::check::shrink;
use crate::erased::Erased;
use crate::info::{PropertyInfo, PropertyKind, ProtocolInfo};
use crate::network::SimRng;
use crate::scenario::{measure_strictly, read_with};
use crate::timed::Line;
use crate::timed::Runner;
use crate::timed::generators::{scheduler::Scheduler, walk::HELD_MS};
use crate::timed::runner::{Deadlines, EVENTS_MAX, Violation};
use crate::timed::shrink::{remove_lines, replace_fates, shorten_waits, with_wait};
use crate::world::Action;

/// The most replays in one pass of shrinking. A run in epochs has hundreds of lines.
const SHRINK_TRIES_MAX: usize = 750;
/// The same for a run with a larger budget of events, whose replays take many times as long.
const EXTENDED_TRIES_MAX: usize = 25;
/// The most other rules that a counterexample may switch.
const OTHER_RULES_MAX: usize = 4;
/// The variations that are played before and after shrinking.
const VARIATIONS_BEFORE: u64 = 3;
const VARIATIONS_AFTER: u64 = 16;
/// With other rules switched, at least this many variations have to fail without the fix.
const FAILING_VARIATIONS_MIN: usize = 4;
/// The most that a variation delays a line relative to the one before.
const SHIFT_MS_MAX: u64 = 300;
/// The check for races tries waits of up to this many message delays.
const RACE_HOPS_MAX: u64 = 4;
/// An outage has to outlast this many times the usual wait, so that slow recovery is not reported as none.
const OUTAGE_FACTOR: u64 = 3;
/// The runs of a control experiment, and how many of them may fail with the fix regardless of the rest.
const CONTROL_RUNS: u32 = 30;
const CONTROL_NOISE: u32 = 1;

#[derive(Clone)]
pub struct Found {
    pub counterexample: Counterexample,
    pub start: StartState,
    /// The cluster, if the search generated it and switched other rules in it.
    pub altered: Option<Cluster>,
    /// Whether it tests a rule in a generated cluster, and needs the parameters that were drawn for that.
    pub is_tuned: bool,
    pub lines: Vec<Line>,
    pub violation: Violation,
}

impl Found {
    pub fn new(point: &StartPoint, start: StartState, lines: Vec<Line>, violation: Violation) -> Self {
        let counterexample = point.counterexample(&lines, violation);
        Self { counterexample, start, altered: None, is_tuned: false, lines, violation }
    }
}

/// A run that violates a property.
#[derive(Clone)]
pub struct Suspect<'a> {
    pub point: Rc<StartPoint>,
    /// `None` at one of the search's own start states.
    pub cluster: Option<Cluster>,
    pub lines: Vec<Line>,
    pub property: &'a PropertyInfo,
    pub info: &'a ProtocolInfo,
    /// Counts the events of all replays.
    pub events: &'a Cell<u64>,
    /// The budget of each replay, if it is not the usual one.
    pub events_max: Option<u64>,
}

impl Suspect<'_> {
    /// Shrinks it; `None` if it does not stand up to the checks. `given` describes its start state unless it has a cluster.
    pub fn confirm(mut self, given: &StartState, scheduler: &mut Scheduler) -> Option<Found> {
        self.failing_variations(VARIATIONS_BEFORE)?;
        self.shrink_lines();
        if let Some(cluster) = self.cluster.clone() {
            self = self.in_simplest(cluster)?;
            self.shrink_lines();
        }
        let altered = self.cluster.clone().filter(|it| !it.switched.is_empty());
        self.failing_variations(VARIATIONS_AFTER).filter(|it| altered.is_none() || *it >= FAILING_VARIATIONS_MIN)?;
        self.tidy();
        self.failing_variations(VARIATIONS_BEFORE)?;
        let (violation, lines) = self.blame(&self.lines)?;
        if !self.is_lasting() || self.is_race() {
            return None;
        }
        let start = if self.cluster.is_some() { self.point.generated() } else { given.clone() };
        let is_tuned = !self.point.fix.is_empty() && self.cluster.as_ref().is_some_and(|it| !it.params.is_empty());
        let found = Found { altered, is_tuned, ..Found::new(&self.point, start, lines, violation) };
        let scenario = read_with(self.point.scenario.registry(), &found.counterexample.script, None).ok()?;
        let names_fix = self.point.fix.is_empty() || scenario.fix().is_some();
        let is_sound = names_fix && measure_strictly(&scenario, self.point.seed).ok()?.is_as_declared;
        (is_sound && (found.altered.is_none() || self.is_fix_decisive(scheduler))).then_some(found)
    }

    /// A runner that checks the property, and any others that `is_checked` accepts.
    fn runner(&self, has_fix: bool, is_checked: fn(PropertyKind) -> bool) -> Runner<'_> {
        let checked = self.info.properties.iter().filter(|it| it.id == self.property.id || is_checked(it.kind));
        let mut runner = self.point.runner(has_fix, checked.map(|it| it.id).collect(), self.events);
        if let Some(events) = self.events_max {
            runner.limit_events(events);
        }
        runner
    }

    fn fails(&self, has_fix: bool, lines: &[Line]) -> bool {
        self.runner(has_fix, |_| false).play(lines).is_some()
    }

    /// Whether the lines violate no invariant with the fix, nor the property at `end_ms` or later. True without a fix.
    pub fn holds_with_fix(&self, lines: &[Line], end_ms: Option<u64>) -> bool {
        if self.point.fix.is_empty() {
            return true;
        }
        let mut runner = self.runner(true, |kind| kind == PropertyKind::Safety);
        runner.take_all(lines);
        if let Some(end_ms) = end_ms {
            runner.run_until(end_ms);
        }
        let fails_at_end = end_ms.is_some() && runner.fails(self.property.id);
        !fails_at_end && runner.play(&[]).is_none() && !runner.is_stopped()
    }

    /// The violation and the lines that lead to it, but only if the fix prevents it.
    fn blame(&self, lines: &[Line]) -> Option<(Violation, Vec<Line>)> {
        let mut runner = self.runner(false, |_| false);
        let violation = runner.play(lines)?;
        let lines = runner.lines;
        self.holds_with_fix(&lines, violation.end_ms).then_some((violation, lines))
    }

    fn tries_max(&self) -> usize {
        if self.events_max.is_some() { EXTENDED_TRIES_MAX } else { SHRINK_TRIES_MAX }
    }

    fn shrink_lines(&mut self) {
        self.lines = remove_lines(&self.lines, self.tries_max(), &mut |lines| self.blame(lines).is_some());
    }

    /// Shortens the waits. A message that a timed walk holds back for good reads better as a lost one.
    fn tidy(&mut self) {
        let lose = |action: &Action<Erased>| match *action {
            Action::Delay { envelope, by_ms: HELD_MS } => Some(Action::Drop { envelope }),
            _ => None,
        };
        let is_whole =
            &mut |lines: &[Line]| self.blame(lines).is_some_and(|(_, possible)| possible.len() == lines.len());
        let lines = replace_fates(self.lines.clone(), self.point.origin(false), lose, is_whole);
        self.lines = shorten_waits(lines, self.point.scenario.end_ms(), &mut |lines| self.blame(lines).is_some());
        self.shrink_lines();
    }

    /// The violation of lines that fail with the fix too, and not because some fault lasts.
    pub fn either_way(&self, lines: &[Line]) -> Option<(Violation, Vec<Line>)> {
        let play = |has_fix| {
            let mut runner = self.runner(has_fix, |_| false);
            runner.deadlines = Deadlines::WhenHealed;
            Some((runner.play(lines)?, runner.lines))
        };
        play(true).and_then(|_| play(false))
    }

    /// Shrinks such a run.
    pub fn unrelated(&self) -> Option<Counterexample> {
        let lines = remove_lines(&self.lines, self.tries_max(), &mut |lines| self.either_way(lines).is_some());
        self.either_way(&lines).map(|(violation, lines)| self.point.counterexample(&lines, violation))
    }

    fn in_cluster(&self, cluster: Cluster) -> Option<Self> {
        Some(Self { point: cluster.start(&self.point)?, cluster: Some(cluster), ..self.clone() })
    }

    /// `None` if the other rules are too many, or break the protocol even with the fix and no faults.
    fn in_simplest(&self, mut cluster: Cluster) -> Option<Self> {
        let fails = |it: &Cluster| self.in_cluster(it.clone()).and_then(|run| run.blame(&self.lines)).is_some();
        let suffice = |rules: &[usize]| fails(&Cluster { switched: rules.to_vec(), ..cluster.clone() });
        cluster.switched = shrink(cluster.switched.clone(), SHRINK_TRIES_MAX, suffice);
        let is_viable = |run: &Self| cluster.switched.is_empty() || run.runner(true, |_| true).play(&[]).is_none();
        self.in_cluster(cluster.clone()).filter(|run| cluster.switched.len() <= OTHER_RULES_MAX && is_viable(run))?;
        while let Some(simpler) = cluster.simpler(self.info).into_iter().find(fails) {
            cluster = simpler;
        }
        self.in_cluster(cluster)
    }

    /// How many variations fail without the fix; `None` if one fails with it.
    fn failing_variations(&self, count: u64) -> Option<usize> {
        if self.point.fix.is_empty() {
            return Some(0);
        }
        let vary = |seed: u64| {
            let cluster = self.cluster.clone().map(|it| Cluster { seed: it.seed + seed, ..it });
            let mut run = cluster.map_or(Some(self.clone()), |it| self.in_cluster(it))?;
            // Shorter waits expose a fix that merely wins a race against a fault.
            if seed % 2 == 1 {
                let mut rng = SimRng::new(seed);
                let mut old_ms = run.point.scenario.end_ms() + 1;
                let mut new_ms = old_ms;
                for Line { at_ms, .. } in &mut run.lines {
                    let wait_ms = at_ms.saturating_sub(old_ms);
                    new_ms +=
                        if seed % 4 == 1 { wait_ms + rng.between(0, SHIFT_MS_MAX) } else { rng.between(0, wait_ms) };
                    old_ms = std::mem::replace(at_ms, new_ms);
                }
            }
            run.holds_with_fix(&run.lines, None).then(|| usize::from(run.fails(false, &run.lines)))
        };
        (1..=count).map(vary).sum()
    }

    /// Whether the fix merely wins a race: the property fails with it too if one line comes a few messages earlier or
    /// later. An invariant has to hold at any speed, so there a race counts as a counterexample.
    fn is_race(&self) -> bool {
        let latency_ms = self.point.timeline.world().network().options.latency_ms;
        let waits = (0..=RACE_HOPS_MAX).map(|hops| hops * latency_ms + hops.min(1));
        let moved = |index, wait_ms| with_wait(&self.lines, self.point.scenario.end_ms(), index, wait_ms);
        let races = |index| waits.clone().any(|wait_ms| self.fails(true, &moved(index, wait_ms)));
        !self.point.fix.is_empty() && self.property.kind != PropertyKind::Safety && (1..self.lines.len()).any(races)
    }

    /// Whether an availability property still fails after a much longer wait. True for other properties.
    pub fn is_lasting(&self) -> bool {
        let mut runner = self.runner(false, |_| false);
        runner.timeout_ms *= OUTAGE_FACTOR;
        runner.limit_events(OUTAGE_FACTOR * self.events_max.unwrap_or(EVENTS_MAX));
        self.property.kind != PropertyKind::Availability || runner.play(&self.lines).is_some()
    }

    /// A control experiment on fresh runs. If the other rules violate the property about as often with the fix as
    /// without it, they are the cause, and the fix only happens to avoid one of their failures.
    fn is_fix_decisive(&self, scheduler: &mut Scheduler) -> bool {
        let mut without = 0;
        let mut with = 0;
        for _ in 0..CONTROL_RUNS {
            let mut runner = self.point.runner(false, Vec::new(), self.events);
            scheduler.play_single_faults(&mut runner, true, false, true);
            without += u32::from(self.fails(false, &runner.lines));
            with += u32::from(self.fails(true, &runner.lines));
        }
        with <= CONTROL_NOISE || 2 * with <= without
    }
}
