//! Chooses the next action of a run: a script line or a scheduled event. Every driver uses this, so the order is the
//! same in the page, in workers and on the command line.

use super::diagnostic::Diagnostic;
use super::plan::{At, PlannedAction, Scenario};
use super::recording::has_own_layout;
use crate::model::Presentation;
use crate::schedule::{Upcoming, earliest};
use crate::timeline::{Line, Timeline};
use crate::world::{Action, RecordedInput, World};

/// The next action of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the docs of each variant describe its fields")]
pub enum Next<P: Presentation> {
    /// A line of the script.
    PlannedAction { at_ms: u64, action: Action<P>, line: Line },
    /// An event that the simulator scheduled.
    Event(Upcoming<P>),
    /// Nothing is left.
    End,
}

impl<P: Presentation> Next<P> {
    /// When it is due.
    pub fn at_ms(&self) -> Option<u64> {
        match self {
            Next::PlannedAction { at_ms, .. } => Some(*at_ms),
            Next::Event(event) => Some(event.due_ms),
            Next::End => None,
        }
    }
}

/// A run's position in its script.
///
/// Completed actions are derived from the timeline: it counts those scheduled by time, and those scheduled by frame are
/// complete once that frame exists. The cursor stores only what was skipped. Actions scheduled by frame apply only to
/// the main branch, because other branches number their frames differently.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScriptCursor {
    /// Timed actions before this index are completed or skipped.
    timed_from: usize,
    /// Actions scheduled up to this frame are completed or skipped.
    framed_after: usize,
    offered: Option<Offer>,
    /// The last frame at which a difference from the recording was reported.
    reported_frame: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Offer {
    Timed(usize),
    Framed(usize),
    /// The error that the run differs from its recording at this frame.
    Difference(u64),
}

impl ScriptCursor {
    /// The next action at the timeline's position. Repeated calls return the same action until it is applied.
    ///
    /// # Errors
    /// A planned action is impossible, for example because its timer is not running or its node has left. Call
    /// [`skip`](Self::skip) to continue without it.
    pub fn next<P: Presentation>(
        &mut self,
        scenario: &Scenario,
        timeline: &Timeline<P>,
    ) -> Result<Next<P>, Diagnostic> {
        self.offered = None;
        let event = earliest(timeline.world());
        let due = self.due(scenario, timeline, event.as_ref().map(|event| event.due_ms));
        if !matches!(due, Some((Offer::Framed(_), _)))
            && let Some(next) = self.next_recorded(timeline.world())?
        {
            return Ok(next);
        }
        let Some((offer, planned)) = due else {
            return Ok(event.map_or(Next::End, Next::Event));
        };
        self.offered = Some(offer);
        let now_ms = timeline.world().now_ms();
        let (at_ms, number) = match (planned.at, offer) {
            (At::Time(at_ms), Offer::Timed(place)) => (at_ms.max(now_ms), Some(place)),
            _ => (now_ms, None),
        };
        let action = read_planned(scenario, timeline, planned)?;
        Ok(Next::PlannedAction { at_ms, action, line: Line { words: planned.text.clone(), planned: number } })
    }

    /// The next action of the recording that the world follows, or an error at the frame where the two differ.
    fn next_recorded<P: Presentation>(&mut self, world: &World<P>) -> Result<Option<Next<P>>, Diagnostic> {
        let Some(following) = world.following().filter(|it| !it.has_left) else { return Ok(None) };
        let frame = world.frame();
        let record = world.next_record();
        let action = record.as_ref().and_then(|record| world.recorded_action(record));
        let is_stuck = record.is_some() && action.is_none();
        let differs = following.state_differs_at == Some(frame) && has_own_layout(&following.recording);
        if (is_stuck || differs) && self.reported_frame != frame {
            self.offered = Some(Offer::Difference(frame));
            let how =
                if is_stuck { "and cannot follow it any further" } else { "where a node has another fingerprint" };
            return Err(Diagnostic::plain(format!("The simulator differs from the recording at step {frame}, {how}.")));
        }
        let (Some(record), Some(action)) = (record, action) else { return Ok(None) };
        let at_ms = record.at_ms.max(world.now_ms());
        Ok(Some(match &record.input {
            RecordedInput::Line { words, .. } => {
                Next::PlannedAction { at_ms, action, line: Line::by_hand(words.clone()) }
            }
            _ => Next::Event(Upcoming { due_ms: at_ms, action }),
        }))
    }

    /// Skips the planned action that [`next`](Self::next) returned or failed on.
    pub fn skip(&mut self) {
        match self.offered.take() {
            Some(Offer::Timed(place)) => self.timed_from = place + 1,
            Some(Offer::Framed(frame)) => self.framed_after = frame,
            Some(Offer::Difference(frame)) => self.reported_frame = frame,
            None => {}
        }
    }

    /// The planned action that [`next`](Self::next) returned or failed on.
    pub(super) fn offered<'s>(&self, scenario: &'s Scenario) -> Option<&'s PlannedAction> {
        match self.offered? {
            Offer::Timed(place) => scenario.timed.get(place),
            Offer::Framed(frame) => scenario.framed.iter().find(|planned| planned.frame() == frame),
            Offer::Difference(_) => None,
        }
    }

    /// Whether the action that [`next`](Self::next) returned or failed on is scheduled for a later time than this.
    pub fn is_offered_after(&self, scenario: &Scenario, time_ms: u64) -> bool {
        self.offered(scenario).is_some_and(|planned| matches!(planned.at, At::Time(at_ms) if at_ms > time_ms))
    }

    /// The time of the next action that is scheduled by time.
    pub fn next_ms<P: Presentation>(&self, scenario: &Scenario, timeline: &Timeline<P>) -> Option<u64> {
        scenario.timed.get(self.timed_next(scenario, timeline)).map(PlannedAction::time_ms)
    }

    /// The remaining planned actions: first those scheduled by time, then those scheduled by frame.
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

    /// The index of the next timed action. Actions in the past count as completed or skipped, on any branch.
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

/// Resolves a planned action and checks that it can be applied.
fn read_planned<P: Presentation>(
    scenario: &Scenario,
    timeline: &Timeline<P>,
    planned: &PlannedAction,
) -> Result<Action<P>, Diagnostic> {
    let world = timeline.world();
    let here = |diagnostic: Diagnostic| Diagnostic { line: Some(planned.line), column: None, ..diagnostic };
    let action = scenario.read_line(world, &planned.text).map_err(here)?;
    let refused = |why| Diagnostic::at_line(planned.line, format!("{}: {why}", planned.text));
    world.check(&action).map_err(refused)?;
    Ok(action)
}
