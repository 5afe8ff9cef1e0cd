//! Iterative deepening over the budgeted steps (everything but deliveries), which finds a counterexample early and then
//! proves it shortest.
//!
//! Most violations need few budgeted steps, and schedules with few of them are searched quickly. The length of a
//! counterexample then bounds the search of the whole scope to one step less. That can still take long, so the part of
//! the scope that the counterexample uses is searched first.

use super::event_search::EventSearch;
use super::intern::{Answers, Requests};
use super::question::Question;
use super::replay::Witness;
use super::requests::RequestRows;
use super::scope::Scope;
use super::tuning::Tuning;
use super::{CheckError, SearchEnd, SearchProgress};
use crate::model::Model;
use crate::system_model::FaultSet;
use crate::timeline::Cursor;

/// A stage with fewer budgeted steps than the scope allows is abandoned after this many states.
const FEWER_STATES_MAX: u64 = 100_000;

/// What a search has established.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields of a variant are explained in its comment")]
pub enum Conclusion {
    /// A schedule violates a property, and no shorter one within the scope does.
    Shortest,
    /// Like `Shortest`, but proved only for this part of the scope.
    ShortestWithin(Scope),
    /// A schedule violates a property. None with up to `proved` steps does; the lengths in between are open.
    Short { proved: u32 },
    /// No schedule within the scope violates a property.
    None,
    /// No schedule of up to this many steps violates a property; longer ones are open.
    NoneUpTo(u32),
    /// No schedule with up to this many budgeted steps and any number of deliveries violates a property; others are
    /// open.
    NoneWithSteps(u32),
    /// No property is violated, but no node ever became leader or committed anything.
    NothingToSee,
    /// The simulator disagrees with the search. That is a bug in the checker, and nothing is proved.
    Differs,
}

/// What is being searched.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// Schedules with up to this many budgeted steps, which is fewer than the scope allows.
    Fewer(u32),
    /// The part of the scope that the shortest known schedule uses.
    Part(Scope),
    Whole,
}

/// An exhaustive search that allows more and more budgeted steps. It runs in slices.
pub struct DeepeningSearch<P: Model> {
    question: Question<P>,
    search: EventSearch<P>,
    stage: Stage,
    /// No schedule with up to this many budgeted steps violates a property.
    proved_steps: u32,
    /// No schedule of up to this many steps violates a property, in the whole scope.
    proved_lines: u32,
    /// The length of the shortest known schedule, from any search, and the part of the scope in which none is shorter.
    best: Option<(u32, Option<Scope>)>,
    witness: Option<Witness<P>>,
    /// The states and successors of the earlier stages.
    spent: (u64, u64),
    is_over: bool,
}

impl<P: Model> DeepeningSearch<P> {
    /// Starts at a frame, with deliveries as the only steps.
    ///
    /// # Errors
    /// As [`EventSearch::new`].
    pub fn new(start: &Cursor<P>, question: Question<P>) -> Result<Self, CheckError> {
        let search = EventSearch::new(start, Question { steps_max: 0, ..question.clone() })?;
        let stage = if question.scope.sum().min(question.steps_max) == 0 { Stage::Whole } else { Stage::Fewer(0) };
        Ok(Self {
            question,
            search,
            stage,
            proved_steps: 0,
            proved_lines: 0,
            best: None,
            witness: None,
            spent: (0, 0),
            is_over: false,
        })
    }

    /// Lets clients send the question's requests in any order and repeatedly. Call it before the first `advance`.
    pub fn allow_any_request_order(&mut self) {
        self.search.space.bounds.are_requests_ordered = false;
    }

    /// Like [`allow_any_request_order`](Self::allow_any_request_order), with new values for each request.
    pub fn set_request_rows(&mut self, rows: RequestRows) {
        self.search.space.bounds.requests = rows;
        self.allow_any_request_order();
    }

    /// Sets the threads and reductions; the default is one thread and no reductions. Call it before the first `advance`.
    pub fn tune(&mut self, tuning: Tuning) {
        self.search.tune(tuning);
    }

    /// Expands at most `states_max` states. Returns the conclusion once the search has ended.
    pub fn advance(&mut self, states_max: usize) -> Option<Conclusion> {
        if !self.is_over {
            let SearchProgress { ending, states, lines, .. } = *self.search.advance(states_max);
            if self.stage == Stage::Whole {
                self.proved_lines = self.proved_lines.max(lines);
            }
            if let Some(find) = self.search.find() {
                self.best = Some((find.lines.len() as u32, None));
                self.witness = Some(find.clone());
            }
            match (self.stage, ending) {
                (Stage::Fewer(_), None) if states > FEWER_STATES_MAX => self.start_stage(Stage::Whole),
                (_, None) => {}
                (Stage::Whole, _) | (_, Some(SearchEnd::Differs(_))) => self.is_over = true,
                (Stage::Fewer(steps), Some(SearchEnd::Exhausted)) => {
                    self.proved_steps = steps;
                    self.start_stage(Stage::Fewer(steps + 1));
                }
                (Stage::Fewer(_), _) => {
                    self.start_stage(self.search.find().map_or(Stage::Whole, |find| Stage::Part(find.used)))
                }
                (Stage::Part(part), Some(ending)) => {
                    self.best = self.best.map(|(lines, _)| (lines, (ending != SearchEnd::OutOfMemory).then_some(part)));
                    self.start_stage(Stage::Whole);
                }
            }
        }
        self.is_over.then(|| self.conclusion())
    }

    /// Reports a schedule that another search has found, by its length and the budgets that it uses. From now on, only
    /// shorter ones are searched.
    pub fn set_upper_bound(&mut self, lines: u32, used: Scope) {
        if self.best.is_none_or(|(best, _)| lines < best) {
            self.is_over = lines <= self.proved_lines() + 1;
            self.best = Some((lines, None));
            self.start_stage(Stage::Part(used));
        }
    }

    /// The progress of the current stage, with the states and successors of all stages.
    pub fn progress(&self) -> SearchProgress {
        let mut progress = self.search.progress().clone();
        progress.states += self.spent.0;
        progress.generated += self.spent.1;
        progress
    }

    /// Whether any step so far has given the invariants something new to judge, other than a crash or a restart.
    pub fn has_news(&self) -> bool {
        self.search.space.interner.has_news
    }

    /// Looks for the protocol's `sometimes` conditions with these indices too. Call it before the first `advance`.
    pub fn look_for(&mut self, conditions: Vec<usize>) {
        self.search.space.unreached = conditions;
    }

    /// Those of them that no state has met.
    pub fn unreached(&self) -> &[usize] {
        &self.search.space.unreached
    }

    /// Whether an invariant could not be checked in some state.
    pub fn has_given_up(&self) -> bool {
        self.search.space.has_given_up.get()
    }

    /// The distinct requests that nodes have got so far, and those that they have answered as done.
    pub fn client_traffic(&self) -> (&Requests<P>, &Answers<P>) {
        (&self.search.space.interner.asked, &self.search.space.interner.done)
    }

    /// Whether it has seen a running timer that it may fire early.
    pub fn has_free_timers(&self) -> bool {
        self.search.space.interner.has_free_timers
    }

    /// Whether it has seen a running timer that fires only on time, and so never in this search.
    pub fn has_timed_timers(&self) -> bool {
        self.search.space.interner.has_timed_timers
    }

    /// The faults that its steps so far stand for.
    pub fn tried(&self) -> FaultSet {
        self.search.space.interner.tried
    }

    /// The shortest schedule that this search has found itself.
    pub fn find(&self) -> Option<&Witness<P>> {
        self.witness.as_ref()
    }

    /// No schedule of up to this many steps violates a property, in the whole scope.
    pub fn proved_lines(&self) -> u32 {
        // A schedule has no more budgeted steps than steps.
        self.proved_lines.max(self.proved_steps)
    }

    /// The conclusion if the search ended now.
    pub fn conclusion(&self) -> Conclusion {
        let progress = self.search.progress();
        let proved = self.proved_lines();
        let is_complete = self.stage == Stage::Whole && progress.ending == Some(SearchEnd::Exhausted);
        let is_vacuous = !progress.met.leaders && progress.met.committed_max == 0;
        match self.best {
            _ if matches!(progress.ending, Some(SearchEnd::Differs(_))) => Conclusion::Differs,
            Some((lines, _)) if is_complete || proved + 1 >= lines => Conclusion::Shortest,
            Some((_, Some(part))) => Conclusion::ShortestWithin(part),
            Some(_) => Conclusion::Short { proved },
            None if is_complete && is_vacuous => Conclusion::NothingToSee,
            None if is_complete => Conclusion::None,
            None if proved > 0 && proved == self.proved_steps => Conclusion::NoneWithSteps(proved),
            None => Conclusion::NoneUpTo(proved),
        }
    }

    fn start_stage(&mut self, stage: Stage) {
        let progress = self.search.progress();
        self.spent = (self.spent.0 + progress.states, self.spent.1 + progress.generated);
        let Question { scope: whole, steps_max, lines_max, .. } = self.question;
        let (stage, scope, steps) = match stage {
            Stage::Fewer(steps) if steps < whole.sum().min(steps_max) => (stage, whole, steps),
            Stage::Part(part) if part != whole => (stage, part, steps_max),
            _ => (Stage::Whole, whole, steps_max),
        };
        self.stage = stage;
        let shorter = self.best.map_or(u32::MAX, |(lines, _)| lines.saturating_sub(1));
        self.search.restart_within(scope, steps, lines_max.min(shorter));
    }
}
