//! Plays one timed run while a generator adds its lines. It takes only what the policy allows, stops at the first
//! violation or at its budget of events, and gathers the evidence for a pass.

use std::cell::Cell;

use super::workload::{crashable, down_max};
use super::{Coverage, FaultPolicy, Line, Outcome, Reason};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::node::Finding;
use crate::scenario::{Condition, Scenario, write_action};
use crate::system_model::FaultSet;
use crate::timeline::Cursor;
use crate::world::{Action, Status, World};

/// A run with more events is abandoned: without some rules, messages multiply.
pub const EVENTS_MAX: u64 = 10_000;
/// The convergence timeout of a protocol that declares none.
const TIMEOUT_MS_DEFAULT: u64 = 10_000;

/// The violation that a schedule causes.
#[derive(Clone, Copy)]
pub struct Violation {
    pub property: &'static str,
    /// The time by which it is violated; `None` in an untimed schedule, whose last step violates it.
    pub end_ms: Option<u64>,
}

/// When a lasting failure of a liveness property counts, rather than being explained by the faults.
#[derive(Clone, Copy)]
pub enum Deadlines {
    Never,
    WhenHealed,
    /// The same, but as many nodes may be down as the protocol promises to do without.
    WithinTolerance,
    /// For a comparison with the fix. Properties see the stale state of a paused node, which only shows how far it got.
    UnlessPaused,
}

/// An expectation that is followed from step to step.
pub struct Watched {
    pub text: String,
    pub condition: Condition,
    pub counter: u64,
}

pub struct Runner<'a> {
    pub scenario: &'a Scenario,
    pub policy: &'a FaultPolicy,
    pub run: Cursor<Erased>,
    pub(super) properties: Vec<&'static str>,
    pub deadlines: Deadlines,
    /// The longest convergence timeout of the protocol's properties.
    pub timeout_ms: u64,
    /// The lines that were possible, and the faults among them.
    pub lines: Vec<Line>,
    pub faults: FaultSet,
    /// A number that no request of the run has had.
    pub fresh_value: u64,
    /// For each try of a request, what shows that it has succeeded.
    pub tries: Vec<Vec<Watched>>,
    /// `None` if the run cannot pass, as in a replay that only asks for a violation.
    pub coverage: Option<Coverage>,
    is_after_line: bool,
    /// Counts the events of a search's runs. This one is abandoned when the count exceeds `events_max`.
    events: &'a Cell<u64>,
    events_max: u64,
    pub violation: Option<Violation>,
}

impl<'a> Runner<'a> {
    /// Starts at `run`, the end of the scenario.
    pub fn new(
        (scenario, policy, run): (&'a Scenario, &'a FaultPolicy, Cursor<Erased>),
        properties: Vec<&'static str>,
        deadlines: Deadlines,
        events: &'a Cell<u64>,
    ) -> Self {
        let timeout_ms = (0..run.statuses().len()).map(|index| run.world().deadline_ms(index)).max();
        // Starting a cluster is work too.
        events.update(|count| count + run.world().roster().len() as u64);
        let mut runner = Self {
            scenario,
            policy,
            run,
            properties,
            deadlines,
            timeout_ms: timeout_ms.filter(|ms| *ms > 0).unwrap_or(TIMEOUT_MS_DEFAULT),
            lines: Vec::new(),
            faults: FaultSet::NONE,
            fresh_value: 1,
            tries: Vec::new(),
            coverage: None,
            is_after_line: false,
            events,
            events_max: events.get() + EVENTS_MAX,
            violation: None,
        };
        runner.check(false);
        runner
    }

    pub fn world(&self) -> &World<Erased> {
        self.run.world()
    }

    /// The earliest time for the next line. A line comes before the events of its millisecond.
    pub fn next_line_ms(&self) -> u64 {
        (self.world().now_ms() + u64::from(!self.is_after_line)).max(self.scenario.end_ms() + 1)
    }

    /// Abandons the run after this many more events.
    pub fn limit_events(&mut self, events: u64) {
        self.events_max = self.events.get() + events;
    }

    /// Whether the run has a violation or was abandoned.
    pub fn is_stopped(&self) -> bool {
        self.violation.is_some() || self.events.get() > self.events_max
    }

    /// The outcome if the run ends here, unless it has a violation.
    pub fn conclude<V>(&mut self) -> Outcome<V> {
        let is_stopped = self.is_stopped();
        let Some(coverage) = self.coverage.as_mut().filter(|_| !is_stopped) else {
            return Outcome::Undecided(Reason::Incomplete);
        };
        coverage.see_properties(&self.run, true);
        coverage.conclude(self.run.world().frame())
    }

    /// Plays the next event if it is due by `until_ms`.
    pub fn step(&mut self, until_ms: u64) -> bool {
        let has_stepped = !self.is_stopped() && self.run.advance(until_ms);
        if has_stepped {
            self.check(false);
        }
        has_stepped
    }

    pub fn run_until(&mut self, until_ms: u64) {
        while self.step(until_ms) {}
    }

    /// Plays up to a line's time and then the line, unless it is impossible or the policy forbids it. Only what was
    /// played is in `lines` and `faults`, and `check_workload` refuses a line that can never be played.
    pub fn take(&mut self, at_ms: u64, words: impl Into<String>) {
        self.run_until(at_ms.saturating_sub(1));
        let line = Line::new(at_ms, words);
        if !self.is_stopped()
            && let Some(action) = line.resolve(self.scenario, self.policy, &mut self.run)
        {
            self.record(line, &action);
        }
    }

    pub fn take_all(&mut self, lines: &[Line]) {
        for line in lines {
            self.take(line.at_ms, &line.words);
        }
    }

    /// The same for an action on the present world, which saves reading its line.
    pub fn apply(&mut self, at_ms: u64, action: Action<Erased>) {
        self.run_until(at_ms.saturating_sub(1));
        if !self.is_stopped() && self.policy.allows(self.world(), &action) {
            self.record(Line::new(at_ms, write_action(self.world(), &action)), &action);
        }
    }

    fn record(&mut self, line: Line, action: &Action<Erased>) {
        if self.run.take(line.at_ms, action.clone()).is_ok() {
            self.faults.add(self.run.world().faults_of(action));
            self.fresh_value += u64::from(matches!(action, Action::Request { .. }));
            self.lines.push(line);
            self.check(true);
        }
    }

    /// Whether `expect property ID` would fail now.
    pub fn fails(&self, id: &str) -> bool {
        self.run.properties().any(|(it, status)| it.id == id && matches!(status.reported(), Finding::Broken { .. }))
    }

    fn check(&mut self, is_after_line: bool) {
        self.events.update(|count| count + 1);
        self.is_after_line = is_after_line;
        if let (Some(coverage), Some(step)) = (&mut self.coverage, self.run.step()) {
            coverage.see(&self.run);
            for it in self.tries.iter_mut().flatten() {
                it.counter = it.condition.count(it.counter, it.condition.measure(step, self.run.world()));
            }
        }
        if !self.run.statuses().iter().any(|status| status.is_broken) {
            return;
        }
        let violated = self.run.properties().find(|(property, status)| {
            status.is_broken
                && self.properties.contains(&property.id)
                && (property.kind == PropertyKind::Safety || self.must_converge())
        });
        let end_ms = Some(self.world().now_ms().max(self.scenario.end_ms()));
        self.violation = violated.map(|(property, _)| Violation { property: property.id, end_ms });
    }

    pub fn must_converge(&self) -> bool {
        let world = self.world();
        let network = world.network();
        let nodes_min = self.scenario.info().map_or(0, |info| info.proof.nodes_min);
        match self.deadlines {
            Deadlines::Never => false,
            Deadlines::UnlessPaused => world.machines().all(|(_, machine)| machine.status() != Status::Paused),
            Deadlines::WhenHealed | Deadlines::WithinTolerance => {
                let all_run = world.machines().all(|(_, machine)| machine.status() == Status::Running);
                (all_run || (matches!(self.deadlines, Deadlines::WithinTolerance) && self.is_within_tolerance()))
                    && world.roster().len() >= self.policy.live_sizes.map_or(nodes_min, |(min, _)| min).into()
                    && world.chaos().is_none()
                    && network.cuts().next().is_none()
                    && network.own_options().next().is_none()
                    && network.traps().is_empty()
                    && network.options.loss == 0
            }
        }
    }

    /// Whether each node that does not run is one of those that may stay down.
    fn is_within_tolerance(&self) -> bool {
        let Ok(info) = self.scenario.info() else { return false };
        let machines = Vec::from_iter(self.world().machines().map(|(_, machine)| machine.status()));
        let crashable = crashable(info, &machines);
        let down = crashable.iter().filter(|status| ![Status::Running, Status::Paused].contains(status)).count();
        let stopped = machines.iter().filter(|status| **status != Status::Running).count();
        stopped == down && down <= down_max(info, crashable.len())
    }
}
