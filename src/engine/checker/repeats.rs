//! Random strategies whose requests repeat values, for a plug-in that leaves open whether they may.
//!
//! Such a plug-in may rely on unique values. So a failure here is only a warning, unless it also happens once its
//! values are made unique, and an exception in these runs is no failure of the plug-in.

use std::rc::Rc;
use std::sync::Arc;

use consensus_lab_api::loaded::Loaded;
use consensus_lab_api::walker::Lack;

use super::explorer::Found;
use super::query::Query;
use super::scheduler::Scheduler;
use super::start_point::StartPoint;
use super::strategy::{RANDOM, SLICE_US_MIN, Setup, Strategy};
use super::suspects::{self, Suspects};
use super::walks::Suspect;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::scenario::{saved_failure::as_test, write_action};
use crate::timed::Line;
use crate::timed::progress::{ProgressTest, StallWarning, WalkedRun};
use crate::world::Action;

/// They get one part in this many of the search's work at first, and less once they have had this much.
const EARLY_PERIOD: u64 = 3;
const EARLY_US: u64 = 1_000_000;
const LATE_PERIOD: u64 = 8;

const ADVICE: &str = "To make that a failure, add: workload: { values: 'repeated' }. If clients never repeat a value, \
                      add: workload: { values: 'unique' }.";

pub(super) struct Repeats {
    plugin: Arc<dyn Loaded>,
    strategies: Vec<Box<dyn Strategy>>,
    scheduler: Scheduler,
    suspects: Suspects,
    spent_us: u64,
    /// Their next turn is due once the other strategies have worked this long.
    due_us: u64,
    is_over: bool,
    pub warning: Option<StallWarning>,
}

impl Repeats {
    /// `None` if the plug-in has decided, or has no value that could repeat.
    pub fn new(setup: &Setup<'_>) -> Option<Self> {
        let plugin = setup.info.loaded.clone().filter(|plugin| !plugin.actions_with_repeats().is_empty())?;
        let mut info = setup.info.clone();
        info.workload.actions = plugin.actions_with_repeats();
        let setup = Setup { info: &info, events: Rc::default(), ..setup.clone() };
        let strategies = Vec::from_iter(RANDOM.iter().filter_map(|begin| begin(&setup)));
        let mut scheduler = Scheduler::default();
        for strategy in &strategies {
            scheduler.add(strategy.weight(), strategy.handicap_us());
        }
        let suspects = Suspects::default();
        Some(Self { plugin, strategies, scheduler, suspects, spent_us: 0, due_us: 0, is_over: false, warning: None })
    }

    pub fn set_seed(&mut self, seed: u64) {
        self.strategies.iter_mut().for_each(|strategy| strategy.set_seed(seed));
    }

    pub fn lift_limits(&mut self, query: &Query) {
        self.strategies.iter_mut().for_each(|strategy| strategy.lift_limit(query));
    }

    pub fn is_due(&self, others_us: u64) -> bool {
        !self.is_over && others_us >= self.due_us && self.strategies.iter().any(|strategy| strategy.has_work())
    }

    /// Works for a moment. Returns a counterexample only if it needs no repeated value.
    pub fn advance(&mut self, first: &StartPoint, test: Option<&mut ProgressTest>) -> Option<Found> {
        let index = self.scheduler.next(|index| self.strategies[index].has_work())?;
        let mut lacks = self.suspects.wanted(test.as_deref(), self.spent_us);
        lacks.retain(|lack| *lack != Lack::Answer);
        let was_hypothetical = self.plugin.set_hypothetical(true);
        let was_sampling = self.plugin.set_sampling(true);
        let strategy = &mut self.strategies[index];
        let before_us = self.plugin.work_us() + strategy.own_work_us();
        strategy.look_for(&lacks);
        strategy.advance();
        let mut found = strategy.record().found.clone();
        if let Some(suspect) = strategy.take_suspect() {
            let judging_us = self.plugin.work_us();
            found = self.judge(&suspect, test);
            self.suspects.charge(suspect.lack(), self.spent_us, self.plugin.work_us() - judging_us);
        }
        let found = found.and_then(|found| self.classify(first, &found));
        self.plugin.set_sampling(was_sampling);
        self.plugin.set_hypothetical(was_hypothetical);

        let strategy = &self.strategies[index];
        let work_us = self.plugin.work_us() + strategy.own_work_us() - before_us + SLICE_US_MIN;
        self.scheduler.charge(index, work_us, strategy.progress());
        self.spent_us += work_us;
        self.due_us += work_us * (if self.spent_us < EARLY_US { EARLY_PERIOD } else { LATE_PERIOD } - 1);
        found
    }

    /// A stalled request becomes the warning at once. One that stalls with unique values too is left to the other walks.
    fn judge(&mut self, suspect: &Suspect, test: Option<&mut ProgressTest>) -> Option<Found> {
        if suspect.lack() == Lack::Liveness {
            return suspects::of_liveness(suspect);
        }
        let test = test?;
        let run = suspects::confirmed(suspect, &mut |run| test.confirms(run))?;
        let (lines, numbers): (Vec<Line>, Vec<u64>) = run.lines.iter().cloned().unzip();
        let lines = self.without_repeats(suspect.point(), &lines).into_iter().zip(numbers).collect();
        if !test.confirms(&WalkedRun { lines, ..run }) {
            let failure = test.failure_after(&run)?;
            self.warn(failure.property, &failure.schedule.to_string());
        }
        None
    }

    fn classify(&mut self, first: &StartPoint, found: &Found) -> Option<Found> {
        self.is_over = true;
        let Found { start, lines, violation, counterexample, .. } = found;
        if let Some(point) = first.at_end_of(&start.script, None) {
            let unique = self.without_repeats(&point, lines);
            if point.violates(&unique, *violation) {
                return Some(Found::new(&point, start.clone(), unique, *violation));
            }
        }
        self.warn(violation.property, &counterexample.script);
        None
    }

    fn warn(&mut self, property: &str, script: &str) {
        self.is_over = true;
        self.warning = Some(StallWarning {
            summary: format!("{property} is violated if a request repeats an earlier value."),
            advice: ADVICE.to_owned(),
            script: as_test(script, property),
        });
    }

    /// The same lines with the values that the plug-in's own workload could have sent.
    fn without_repeats(&self, point: &StartPoint, lines: &[Line]) -> Vec<Line> {
        let mut run = point.timeline.here().clone();
        let mut requests = Vec::new();
        for (index, line) in lines.iter().enumerate() {
            if let Some(Action::Request { node, request }) = point.take(&mut run, line) {
                requests.push((index, node, Erased::write_request(&request, run.world().roster())));
            }
        }
        let unique = self.plugin.without_repeats(&Vec::from_iter(requests.iter().map(|(.., words)| words.clone())));
        let mut lines = lines.to_vec();
        for ((index, node, _), words) in requests.into_iter().zip(unique) {
            if let Ok(request) = point.request(&words) {
                lines[index].words = write_action(run.world(), &Action::Request { node, request });
            }
        }
        lines
    }
}
