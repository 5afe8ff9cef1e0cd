//! Few steps before many: a question comes in, its shortest answer goes out with what is proved of it.
//!
//! Deliveries are free, and all else is a step that counts. What breaks at all mostly breaks after few such steps, and
//! schedules with few of them are searched in no time. The length that was found there is a bound for the whole scope,
//! which then only has to be searched up to one line less. That can still take long, so the steps that the schedule
//! itself has are searched first.

use super::event_search::EventSearch;
use super::question::Question;
use super::replay::Find;
use super::scope::Scope;
use super::{CheckError, SearchEnd, SearchProgress};
use crate::model::Model;
use crate::timeline::Cursor;

/// The most states that are looked at with fewer steps than the scope has.
const FEWER_STATES_MAX: u64 = 100_000;

/// What is known of a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields of a variant are named in its sentence")]
pub enum Conclusion {
    /// A schedule breaks a property, and none with fewer lines does within the scope.
    Shortest,
    /// The same within this part of the scope.
    ShortestWithin(Scope),
    /// A schedule breaks a property. Up to so many lines none does; what lies between is not known.
    Short { proved: u32 },
    /// Nothing that can happen within the scope breaks a property.
    None,
    /// No schedule with up to so many lines does; beyond nothing is known.
    NoneUpTo(u32),
    /// No schedule with up to so many steps of the scope does, however many deliveries it has; beyond nothing is known.
    NoneWithSteps(u32),
    /// Nothing breaks, but nobody ever led or committed anything either.
    NothingToSee,
    /// The run itself does otherwise than the search did: a fault of the checker, and no conclusion.
    Differs,
}

/// What is being searched.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// Schedules with so many steps, which are fewer than the scope has.
    Fewer(u32),
    /// The steps that the shortest schedule so far has.
    Part(Scope),
    Whole,
}

/// A search with more and more steps, slice by slice.
pub struct Growing<P: Model> {
    question: Question<P>,
    search: EventSearch<P>,
    stage: Stage,
    /// Nothing breaks with so many steps.
    proved_steps: u32,
    /// Nothing breaks with so many lines in the whole scope.
    proved_lines: u32,
    /// The lines of the shortest schedule so far, whoever found it, and where none is shorter.
    best: Option<(u32, Option<Scope>)>,
    find: Option<Find<P>>,
    /// What the searches before this one have cost: states and moves.
    spent: (u64, u64),
    is_over: bool,
}

impl<P: Model> Growing<P> {
    /// Begins at a frame, with deliveries alone.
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
            find: None,
            spent: (0, 0),
            is_over: false,
        })
    }

    /// Lets clients send the question's requests in any order and repeatedly. Call it before the first `advance`.
    pub fn allow_any_request_order(&mut self) {
        self.search.space.are_requests_ordered = false;
    }

    /// Goes on for at most so many states. `Some` once it has ended.
    pub fn advance(&mut self, states_max: usize) -> Option<Conclusion> {
        if !self.is_over {
            let SearchProgress { ending, states, lines, .. } = *self.search.advance(states_max);
            if self.stage == Stage::Whole {
                self.proved_lines = self.proved_lines.max(lines);
            }
            if let Some(find) = self.search.find() {
                (self.best, self.find) = (Some((find.lines.len() as u32, None)), Some(find.clone()));
            }
            match (self.stage, ending) {
                (Stage::Fewer(_), None) if states > FEWER_STATES_MAX => self.begin(Stage::Whole),
                (_, None) => {}
                (Stage::Whole, _) | (_, Some(SearchEnd::Differs(_))) => self.is_over = true,
                (Stage::Fewer(steps), Some(SearchEnd::Exhausted)) => {
                    self.proved_steps = steps;
                    self.begin(Stage::Fewer(steps + 1));
                }
                (Stage::Fewer(_), _) => {
                    self.begin(self.search.find().map_or(Stage::Whole, |find| Stage::Part(find.used)))
                }
                (Stage::Part(part), Some(ending)) => {
                    self.best = self.best.map(|(lines, _)| (lines, (ending != SearchEnd::OutOfMemory).then_some(part)));
                    self.begin(Stage::Whole);
                }
            }
        }
        self.is_over.then(|| self.judge())
    }

    /// Another search has found a schedule with so many lines and these steps: only shorter ones are looked at now.
    pub fn meet(&mut self, lines: u32, used: Scope) {
        if self.best.is_none_or(|(best, _)| lines < best) {
            (self.best, self.is_over) = (Some((lines, None)), lines <= self.proved_lines() + 1);
            self.begin(Stage::Part(used));
        }
    }

    /// How far the present search is, with the states and moves of all.
    pub fn progress(&self) -> SearchProgress {
        let mut progress = self.search.progress().clone();
        progress.states += self.spent.0;
        progress.generated += self.spent.1;
        progress
    }

    /// The shortest schedule that it has found itself.
    pub fn find(&self) -> Option<&Find<P>> {
        self.find.as_ref()
    }

    /// No schedule of the whole scope with up to so many lines breaks a property.
    pub fn proved_lines(&self) -> u32 {
        // With so many lines there are no more steps.
        self.proved_lines.max(self.proved_steps)
    }

    /// What would be said if it ended here.
    pub fn judge(&self) -> Conclusion {
        let (progress, proved) = (self.search.progress(), self.proved_lines());
        let is_complete = self.stage == Stage::Whole && progress.ending == Some(SearchEnd::Exhausted);
        let is_dull = !progress.met.leaders && progress.met.committed_max == 0;
        match self.best {
            _ if matches!(progress.ending, Some(SearchEnd::Differs(_))) => Conclusion::Differs,
            Some((lines, _)) if is_complete || proved + 1 >= lines => Conclusion::Shortest,
            Some((_, Some(part))) => Conclusion::ShortestWithin(part),
            Some(_) => Conclusion::Short { proved },
            None if is_complete && is_dull => Conclusion::NothingToSee,
            None if is_complete => Conclusion::None,
            None if proved > 0 && proved == self.proved_steps => Conclusion::NoneWithSteps(proved),
            None => Conclusion::NoneUpTo(proved),
        }
    }

    fn begin(&mut self, stage: Stage) {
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
        self.search.begin_again(scope, steps, lines_max.min(shorter));
    }
}
