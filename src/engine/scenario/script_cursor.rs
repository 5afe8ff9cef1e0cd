//! What comes next in a run: a line of the script or an event. Whoever drives a run asks here, so that a run in a page,
//! in workers and in a terminal has one order.

use super::diagnostic::Diagnostic;
use super::plan::{At, PlannedAction, Scenario};
use crate::model::Presentation;
use crate::schedule::{Upcoming, earliest};
use crate::timeline::{Line, Timeline};
use crate::world::Action;

/// What comes next.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields of a variant are named in its sentence")]
pub enum Next<P: Presentation> {
    /// A line of the script.
    PlannedAction { at_ms: u64, action: Action<P>, line: Line },
    /// What the run does by itself.
    Event(Upcoming<P>),
    /// Nothing is left.
    End,
}

impl<P: Presentation> Next<P> {
    /// When it comes.
    pub fn at_ms(&self) -> Option<u64> {
        match self {
            Next::PlannedAction { at_ms, .. } => Some(*at_ms),
            Next::Event(event) => Some(event.due_ms),
            Next::End => None,
        }
    }
}

/// Where a run stands in its script.
///
/// What is done is known from the history: the planned actions with a time are counted there, and those with a frame
/// are done when the frame is there. Only what was left out is kept here. Planned actions with a frame belong to the
/// run itself: on a branch frames have other numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScriptCursor {
    /// Planned actions with a time before this place are done or left out.
    timed_from: usize,
    /// Planned actions with a frame up to this one are done or left out.
    framed_after: usize,
    offered: Option<Offer>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Offer {
    Timed(usize),
    Framed(usize),
}

impl ScriptCursor {
    /// What comes next where the history stands. Asking again gives the same until it is done.
    ///
    /// # Errors
    /// A planned action that has turned out to be impossible: a timer that is not running, a node that is gone.
    /// [`skip`](Self::skip) leaves it out.
    pub fn next<P: Presentation>(
        &mut self,
        scenario: &Scenario,
        timeline: &Timeline<P>,
    ) -> Result<Next<P>, Diagnostic> {
        self.offered = None;
        let event = earliest(timeline.world());
        let Some((offer, planned)) = self.due(scenario, timeline, event.as_ref().map(|event| event.due_ms)) else {
            return Ok(event.map_or(Next::End, Next::Event));
        };
        self.offered = Some(offer);
        let now_ms = timeline.world().now_ms();
        let (at_ms, number) = match (planned.at, offer) {
            (At::Time(at_ms), Offer::Timed(place)) => (at_ms.max(now_ms), Some(place)),
            _ => (now_ms, None),
        };
        let action = read_planned(scenario, timeline, planned)?;
        Ok(Next::PlannedAction { at_ms, action, line: Line { words: planned.words.clone(), planned: number } })
    }

    /// Leaves out the planned action that [`next`](Self::next) gave or reported.
    pub fn skip(&mut self) {
        match self.offered.take() {
            Some(Offer::Timed(place)) => self.timed_from = place + 1,
            Some(Offer::Framed(frame)) => self.framed_after = frame,
            None => {}
        }
    }

    /// The line of the planned action that [`next`](Self::next) gave or reported.
    pub(super) fn offered_line(&self, scenario: &Scenario) -> Option<u32> {
        let planned = match self.offered? {
            Offer::Timed(place) => scenario.timed.get(place),
            Offer::Framed(frame) => scenario.framed.iter().find(|planned| planned.frame() == frame),
        };
        planned.map(|planned| planned.line)
    }

    /// The time of the next planned action that has one.
    pub fn next_ms<P: Presentation>(&self, scenario: &Scenario, timeline: &Timeline<P>) -> Option<u64> {
        scenario.timed.get(self.timed_next(scenario, timeline)).map(PlannedAction::time_ms)
    }

    /// The planned actions that are still to be done where the history stands: those with a time, then those with a
    /// frame.
    pub fn left<'s, P: Presentation>(
        &self,
        scenario: &'s Scenario,
        timeline: &Timeline<P>,
    ) -> impl Iterator<Item = &'s PlannedAction> + use<'s, P> {
        let timed = scenario.timed.iter().skip(self.timed_next(scenario, timeline));
        let first_frame = self.framed_after.max(timeline.position().frame) + 1;
        let is_run_itself = timeline.position().branch == 0;
        let framed = scenario.framed.iter().filter(move |planned| is_run_itself && planned.frame() >= first_frame);
        timed.chain(framed)
    }

    /// What lies before the present was done or left out, on whatever branch that was.
    fn timed_next<P: Presentation>(&self, scenario: &Scenario, timeline: &Timeline<P>) -> usize {
        let now_ms = timeline.world().now_ms();
        let passed = scenario.timed.partition_point(|planned| planned.time_ms() < now_ms);
        self.timed_from.max(timeline.planned_done()).max(passed)
    }

    /// The planned action that comes before the next event, if one does.
    fn due<'s, P: Presentation>(
        &self,
        scenario: &'s Scenario,
        timeline: &Timeline<P>,
        event_ms: Option<u64>,
    ) -> Option<(Offer, &'s PlannedAction)> {
        let frame = timeline.position().frame + 1;
        if timeline.position().branch == 0 && frame > self.framed_after {
            let here = scenario.framed.binary_search_by_key(&frame, PlannedAction::frame).ok();
            if let Some(planned) = here.and_then(|place| scenario.framed.get(place)) {
                return Some((Offer::Framed(frame), planned));
            }
        }
        let place = self.timed_next(scenario, timeline);
        let planned = scenario.timed.get(place)?;
        event_ms.is_none_or(|event_ms| planned.time_ms() <= event_ms).then_some((Offer::Timed(place), planned))
    }
}

/// The action of a planned action, if it can be taken.
fn read_planned<P: Presentation>(
    scenario: &Scenario,
    timeline: &Timeline<P>,
    planned: &PlannedAction,
) -> Result<Action<P>, Diagnostic> {
    let world = timeline.world();
    let here = |diagnostic: Diagnostic| Diagnostic { line: Some(planned.line), column: None, ..diagnostic };
    let action = scenario.read_line(world, &planned.words).map_err(here)?;
    let refused = |why| Diagnostic::at_line(planned.line, format!("{}: {why}", planned.words));
    world.check(&action).map_err(refused)?;
    Ok(action)
}
