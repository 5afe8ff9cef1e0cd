//! Plays one timed run and decides whether it violates a property.
//!
//! An invariant counts at any frame. A liveness or availability property counts once it has failed for longer than the
//! protocol's convergence timeout, and only if the faults do not explain that: either all of them are healed, or the
//! run is compared with one that has the fix and holds under the same faults.

use std::cell::Cell;

use super::super::start_point::{StartPoint, TimedStep, Violation};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::node::Finding;
use crate::scenario::write_action;
use crate::system_model::FaultSet;
use crate::timeline::Cursor;
use crate::world::{Action, Status, World};

/// A run with more events is abandoned without a verdict: without some rules, messages multiply.
const EVENTS_MAX: u64 = 10_000;
/// The convergence timeout of a protocol that declares none.
const TIMEOUT_MS_DEFAULT: u64 = 10_000;

pub struct Player<'a> {
    point: &'a StartPoint<Erased>,
    properties: Vec<&'static str>,
    pub run: Cursor<Erased>,
    /// The longest convergence timeout of the protocol's properties.
    pub timeout_ms: u64,
    /// The lines that were possible.
    pub lines: Vec<TimedStep>,
    /// The faults among them, and the number of requests.
    pub faults: FaultSet,
    requests: u64,
    is_after_line: bool,
    /// Counts the events of a search's runs. This one is abandoned when the count exceeds `events_max`.
    events: &'a Cell<u64>,
    pub events_max: u64,
    pub violation: Option<Violation>,
}

impl<'a> Player<'a> {
    pub fn new(point: &'a StartPoint<Erased>, has_fix: bool, ids: Vec<&'static str>, events: &'a Cell<u64>) -> Self {
        let start = match &point.fixed {
            Some(fixed) if has_fix => fixed,
            _ => point.timeline.here(),
        };
        let indices = 0..start.standings().len();
        let timeout_ms = indices.map(|index| start.world().deadline_ms(index)).max().filter(|ms| *ms > 0);
        // Starting a cluster is work too.
        events.update(|count| count + start.world().roster().len() as u64);
        let mut player = Self {
            point,
            properties: ids,
            run: start.clone(),
            timeout_ms: timeout_ms.unwrap_or(TIMEOUT_MS_DEFAULT),
            lines: Vec::new(),
            faults: FaultSet::NONE,
            requests: 0,
            is_after_line: false,
            events,
            events_max: events.get() + EVENTS_MAX,
            violation: None,
        };
        player.check(false);
        player
    }

    pub fn world(&self) -> &World<Erased> {
        self.run.world()
    }

    /// The earliest time for the next line. A line comes before the events of its millisecond.
    pub fn next_line_ms(&self) -> u64 {
        (self.world().now_ms() + u64::from(!self.is_after_line)).max(self.point.scenario.end_ms() + 1)
    }

    /// Whether the run has a violation or was abandoned.
    pub fn is_stopped(&self) -> bool {
        self.violation.is_some() || self.events.get() > self.events_max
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

    /// Plays up to a line's time and then the line, unless it is impossible.
    pub fn take(&mut self, line: TimedStep) {
        self.run_until(line.0.saturating_sub(1));
        if !self.is_stopped()
            && let Some(action) = self.point.take(&mut self.run, &line)
        {
            self.record(line, &action);
        }
    }

    /// The same for an action on the present world, which saves reading its line.
    pub fn apply(&mut self, at_ms: u64, action: Action<Erased>) {
        self.run_until(at_ms.saturating_sub(1));
        if self.is_stopped() || !self.world().tolerates(&action) {
            return;
        }
        let words = write_action(self.world(), &action);
        if self.run.take(at_ms, action.clone()).is_ok() {
            self.record((at_ms, words), &action);
        }
    }

    fn record(&mut self, line: TimedStep, action: &Action<Erased>) {
        self.faults.add(self.run.world().faults_of(action));
        self.requests += u64::from(matches!(action, Action::Request { .. }));
        self.lines.push(line);
        self.check(true);
    }

    /// A number that no request of the run has had.
    pub fn fresh_value(&self) -> u64 {
        self.point.used_value_max + self.requests + 1
    }

    /// Abandons the run after this many more events.
    pub fn limit_events(&mut self, events: u64) {
        self.events_max = self.events.get() + events;
    }

    pub fn take_all(&mut self, lines: &[TimedStep]) {
        for line in lines {
            self.take(line.clone());
        }
    }

    /// Whether the fix has an effect on this run: its last frame then comes at another time.
    pub fn differs_with_fix(&self) -> bool {
        let mut fixed = Self::new(self.point, true, Vec::new(), self.events);
        fixed.take_all(&self.lines);
        while fixed.world().frame() < self.world().frame() && fixed.step(u64::MAX) {}
        fixed.world().now_ms() != self.world().now_ms()
    }

    /// Whether any of the protocol's properties is false now, however briefly.
    pub fn is_unsettled(&self) -> bool {
        self.run.standings().iter().any(|standing| matches!(standing.finding, Finding::Broken { .. }))
    }

    /// Whether `expect property ID` would fail now.
    pub fn fails(&self, id: &str) -> bool {
        self.run.properties().any(|(it, standing)| it.id == id && matches!(standing.reported(), Finding::Broken { .. }))
    }

    /// Takes the lines and leaves the cluster alone. A property that is false throughout the second timeout is violated.
    /// The run ends early once all properties have held for a quarter of the timeout.
    pub fn play(&mut self, lines: &[TimedStep]) -> Option<Violation> {
        self.take_all(lines);
        let last_ms = self.lines.last().map_or(self.point.scenario.end_ms(), |(at_ms, _)| *at_ms);
        let middle_ms = last_ms + self.timeout_ms;
        let end_ms = last_ms + 2 * self.timeout_ms;
        let mut lasting = self.properties.clone();
        let mut calm_since_ms = last_ms;
        loop {
            // The present state lasts until then.
            let next_ms = self.run.next_ms().unwrap_or(u64::MAX);
            if self.is_unsettled() {
                calm_since_ms = next_ms;
            } else if next_ms.saturating_sub(calm_since_ms) > self.timeout_ms / 4 {
                return self.violation;
            }
            if next_ms > middle_ms {
                lasting.retain(|id| self.fails(id));
            }
            if lasting.is_empty() || !self.step(end_ms) {
                break;
            }
        }
        if !self.is_stopped() && self.must_converge() {
            self.violation = lasting.first().map(|property| Violation { property, end_ms: Some(end_ms) });
        }
        self.violation
    }

    fn check(&mut self, is_after_line: bool) {
        self.events.update(|count| count + 1);
        self.is_after_line = is_after_line;
        if !self.run.standings().iter().any(|standing| standing.is_broken) {
            return;
        }
        let violated = self.run.properties().find(|(property, standing)| {
            standing.is_broken
                && self.properties.contains(&property.id)
                && (property.kind == PropertyKind::Safety || self.must_converge())
        });
        let end_ms = Some(self.world().now_ms().max(self.point.scenario.end_ms()));
        self.violation = violated.map(|(property, _)| Violation { property: property.id, end_ms });
    }

    /// Whether a lasting failure counts, rather than being explained by the faults.
    fn must_converge(&self) -> bool {
        let world = self.world();
        let network = self.world().network();
        let nodes_min = self.point.scenario.info().map_or(0, |info| info.proof.nodes_min);
        // Properties see the stale state of a paused node, so a comparison would only show how far it had got.
        (self.point.fixed.is_some() && world.machines().all(|(_, machine)| machine.status() != Status::Paused))
            || (world.machines().all(|(_, machine)| machine.status() == Status::Running)
                && world.roster().len() >= nodes_min.into()
                && world.chaos().is_none()
                && network.cuts().next().is_none()
                && network.own_options().next().is_none()
                && network.traps().is_empty()
                && network.options.loss == 0)
    }
}
