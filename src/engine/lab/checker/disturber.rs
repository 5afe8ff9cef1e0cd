//! Systematic fault injection: the clock runs, and every combination of a few faults is tried, fewest first.

use std::rc::Rc;

use super::inquiry::{Finds, Inquiry};
use super::report::Injection;
use super::site::{Harm, Site, plain};
use crate::check::{Failure, Interventions, Plan, Tried};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::model::Presentation;
use crate::scenario::{Diagnostic, Scenario};

/// A search that puts interventions into the run that goes by itself.
pub trait Disturber {
    /// Goes on for about so many events. `true` once a schedule is found.
    fn advance(&mut self, events_max: u64) -> bool;

    /// Whether one of its properties has time to settle.
    fn is_patient(&self) -> bool;

    /// How far it is.
    fn tried(&self) -> Tried;

    /// What it has found so far.
    fn finds(&self) -> &Finds;
}

/// Plays a scenario to its end and begins there to disturb the run. `window_ms`: for so long.
///
/// # Errors
/// A scenario that cannot be played, or a question that cannot be asked there.
pub fn disturb(
    scenario: &Scenario,
    seed: u64,
    inquiry: &Inquiry,
    window_ms: u64,
) -> Result<Box<dyn Disturber>, Diagnostic> {
    disturb_from(Rc::new(Site::new(scenario, seed, inquiry)?), inquiry, window_ms).map(|(disturber, _)| disturber)
}

/// The same from a start state that is already played, with a description of what it injects.
pub(super) fn disturb_from(
    site: Rc<Site<Erased>>,
    inquiry: &Inquiry,
    window_ms: u64,
) -> Result<(Box<dyn Disturber>, Injection), Diagnostic> {
    let properties = site.properties(inquiry, |kind| kind != PropertyKind::Availability)?;
    let requests = site.requests(&inquiry.requests)?;
    let roster = site.timeline.world().roster();
    let injection = Injection {
        window_ms,
        requests: requests.iter().map(|request| Erased::write_request(request, roster)).collect(),
        properties: properties.clone(),
    };
    let plan = Plan { requests, window_ms, ..Plan::new(properties) };
    let interventions = Interventions::new(site.timeline.here(), plan).map_err(plain)?;
    Ok((Box::new(Disturbed { site, interventions, finds: Finds::default() }), injection))
}

struct Disturbed<P: Presentation> {
    site: Rc<Site<P>>,
    interventions: Interventions<P>,
    finds: Finds,
}

impl<P: Presentation> Disturber for Disturbed<P> {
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

    fn tried(&self) -> Tried {
        self.interventions.tried()
    }

    fn finds(&self) -> &Finds {
        &self.finds
    }
}

impl<P: Presentation> Disturbed<P> {
    /// Keeps a failure if the rules are at fault, with no line that it does not need.
    fn keep(&mut self, Failure { property, interventions, end_ms }: Failure<P>) {
        let harm = Harm { property, end_ms: Some(end_ms) };
        let lines = self.site.words(interventions.into_iter().map(|put_in| (put_in.at_ms, put_in.action)));
        if let Some(lines) = lines.filter(|lines| self.site.blames_rules(lines, harm, &mut self.finds)) {
            self.finds.found = Some(self.site.counterexample(&self.site.needed(lines, harm, &|_| true), harm));
        }
    }
}
