//! Systematic fault injection: the clock runs, and every combination of a few faults is tried, fewest first.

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
use crate::timed::runner::Violation;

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
    #[doc(hidden)]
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
        let violation = Violation { property, end_ms: Some(end_ms) };
        let lines = self.point.words(interventions.into_iter().map(|injected| (injected.at_ms, injected.action)));
        if let Some(lines) = lines.filter(|lines| self.point.blames_rules(lines, violation, &mut self.finds)) {
            self.finds.found =
                Some(self.point.counterexample(&self.point.shrink_steps(lines, violation, &|_| true), violation));
        }
    }
}
