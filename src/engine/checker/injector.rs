//! Systematic fault injection: the clock runs, and every combination of a few faults is tried, fewest first.
//!
//! A plug-in's liveness property need not hold while a node is paused or cut off. So a run that violates one is healed
//! and played on, unless a comparison with the fix shows that its faults can be tolerated.

use std::rc::Rc;

use super::config::{Findings, SearchConfig};
use super::report::Injection;
use super::start_point::{StartPoint, plain};
use crate::check::{Failure, InjectionProgress, Interventions, Plan};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::model::Presentation;
use crate::scenario::{Diagnostic, Scenario};
use crate::system_model::FaultSet;
use crate::timed::{Line, runner::Violation};
use crate::world::Status;

/// A search that injects faults and requests into a timed run.
pub trait FaultInjector {
    /// Plays about `events_max` events. Returns `true` once it has a counterexample.
    fn advance(&mut self, events_max: u64) -> bool;

    /// Whether it checks a liveness property.
    fn is_patient(&self) -> bool;

    /// The progress so far.
    fn tried(&self) -> InjectionProgress;

    /// What it has found so far.
    fn finds(&self) -> &Findings;

    /// The faults that it has injected so far.
    fn injected(&self) -> FaultSet {
        FaultSet::NONE
    }
}

/// Plays a scenario, and injects faults during the `window_ms` after its end.
///
/// # Errors
/// A scenario that cannot be played, or a configuration that does not apply to it.
pub fn inject_faults(
    scenario: &Scenario,
    seed: u64,
    config: &SearchConfig,
    window_ms: u64,
) -> Result<Box<dyn FaultInjector>, Diagnostic> {
    inject_faults_from(Rc::new(StartPoint::new(scenario, seed, config)?), config, window_ms)
        .map(|(injector, _)| injector)
}

/// The same from a start state that is already played, with a description of what it injects.
pub(super) fn inject_faults_from(
    point: Rc<StartPoint>,
    config: &SearchConfig,
    window_ms: u64,
) -> Result<(Box<dyn FaultInjector>, Injection), Diagnostic> {
    let properties = point.properties(config, |kind| kind != PropertyKind::Availability)?;
    let mut plan = Plan { window_ms, ..Plan::new(properties.clone()) };
    let list = point.request_list(&config.requests, plan.sampled_max as u64)?;
    let world = point.timeline.world();
    let injection = Injection {
        window_ms,
        requests: list.all.iter().map(|request| Erased::write_request(request, world.roster())).collect(),
        request_forms: list.forms,
        properties,
        is_restricted: world.system_model().excluded != FaultSet::NONE || !world.system_model().parts.is_empty(),
    };
    plan.requests = list.all;
    let mut interventions = Interventions::new(point.timeline.here(), plan).map_err(plain)?;
    interventions.set_request_rows(list.rows);
    Ok((Box::new(Injector { point, interventions, finds: Findings::default() }), injection))
}

struct Injector {
    point: Rc<StartPoint>,
    interventions: Interventions<Erased>,
    finds: Findings,
}

impl FaultInjector for Injector {
    fn advance(&mut self, events_max: u64) -> bool {
        let until = self.tried().events + events_max;
        while self.finds.found.is_none()
            && let Some(failure) = self.interventions.advance(until.saturating_sub(self.tried().events))
        {
            self.keep(failure);
        }
        self.finds.found.is_some()
    }

    fn is_patient(&self) -> bool {
        self.interventions.is_patient()
    }

    fn tried(&self) -> InjectionProgress {
        self.interventions.tried()
    }

    fn finds(&self) -> &Findings {
        &self.finds
    }

    fn injected(&self) -> FaultSet {
        self.interventions.injected()
    }
}

impl Injector {
    /// Shrinks and keeps a failure if the fix prevents it.
    fn keep(&mut self, Failure { property, interventions, end_ms }: Failure<Erased>) {
        let mut violation = Violation { property, end_ms: Some(end_ms) };
        let actions = interventions.into_iter().map(|injected| (injected.at_ms, injected.action));
        let Some(mut lines) = self.point.words(actions) else { return };
        let must_heal = self.must_heal(&lines, violation);
        if must_heal && !self.repairs(&lines).is_empty() {
            let Some(later) = self.heal(&mut lines, property, end_ms) else { return };
            violation = later;
        }
        if self.point.blames_rules(&lines, violation, &mut self.finds) {
            let lines =
                self.point.shrink_steps(lines, violation, &|lines| !must_heal || self.repairs(lines).is_empty());
            self.finds.found = Some(self.point.counterexample(&lines, violation));
        }
    }

    fn must_heal(&self, lines: &[Line], violation: Violation) -> bool {
        let info = Erased::info(self.point.timeline.world().rules());
        info.loaded.is_some()
            && info.properties.iter().any(|it| it.id == violation.property && it.kind != PropertyKind::Safety)
            && (self.point.fix.is_empty() || !self.point.holds_with_fix(lines, violation))
    }

    /// The actions that undo the faults of these lines. Nodes may stay down as far as the protocol promises that, or,
    /// if none ever restarts, as long as they are a minority.
    fn repairs(&self, lines: &[Line]) -> Vec<String> {
        let start = self.point.timeline.world();
        let end = self.point.end_of(self.point.timeline.here(), lines, None);
        let world = end.world();
        let size = world.roster().len();
        let unpromised = if self.point.policy.allows_word("restart") { 0 } else { size.saturating_sub(1) / 2 };
        let down_max = Erased::info(world.rules()).tolerance.map_or(unpromised, |it| it.down.of(size));
        let down = world.machines().filter(|(_, machine)| machine.state().is_none()).count();
        let mut repairs = Vec::new();
        if world.network().cuts().any(|cut| start.network().cuts().all(|old| old != cut)) {
            repairs.push("merge".to_owned());
        }
        for (node, machine) in world.machines() {
            let name = world.roster().name(node);
            match machine.status() {
                status if start.machine(node).is_some_and(|old| old.status() == status) => {}
                Status::Paused => repairs.push(format!("resume {name}")),
                Status::Crashed | Status::Left if down > down_max => repairs.push(format!("restart {name}")),
                _ => {}
            }
        }
        repairs
    }

    /// Adds the repairs, well before the deadline at `end_ms`. Returns the violation if the property fails all the same.
    fn heal(&self, lines: &mut Vec<Line>, property: &'static str, end_ms: u64) -> Option<Violation> {
        let at_ms = lines.last()?.at_ms.midpoint(end_ms);
        let repairs = self.repairs(lines);
        lines.extend(repairs.into_iter().map(|words| Line::new(at_ms, words)));
        if !self.repairs(lines).is_empty() {
            return None;
        }
        let mut run = self.point.end_of(self.point.timeline.here(), lines, None);
        let index = run.properties().position(|(it, _)| it.id == property)?;
        let until_ms = at_ms + 2 * run.world().deadline_ms(index);
        while !run.statuses()[index].is_broken && run.advance(until_ms) {}
        run.statuses()[index].is_broken.then(|| Violation { property, end_ms: Some(run.world().now_ms()) })
    }
}
