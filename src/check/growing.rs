//! Few steps before many: a question comes in, its shortest answer goes out with what is proved of it.
//!
//! Deliveries are free, and all else is a step that counts. What breaks at all mostly breaks after few such steps, and
//! schedules with few of them are searched in no time. The length that was found there is a bound for the whole scope,
//! which then only has to be searched up to one line less.

use super::event_search::EventSearch;
use super::question::Question;
use super::replay::Find;
use super::{CheckError, SearchEnd, SearchProgress};
use crate::node::Protocol;
use crate::timeline::Cursor;

/// The most states that are looked at with fewer steps than the scope has.
const FEWER_STATES_MAX: u64 = 100_000;

/// What is known of a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields of a variant are named in its sentence")]
pub enum Conclusion {
    /// A schedule breaks a property, and none with fewer lines does within the scope.
    Shortest,
    /// A schedule breaks a property. Up to so many lines none does; what lies between is not known.
    /// A run that fails is known, and no shorter one up to so many lines.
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

/// A search with more and more steps, slice by slice.
pub struct Growing<P: Protocol> {
    question: Question<P>,
    search: EventSearch<P>,
    /// Nothing breaks with so many steps.
    proved_steps: Option<u32>,
    find: Option<Find<P>>,
    /// What the searches before this one have cost: states and moves.
    spent: (u64, u64),
    conclusion: Option<Conclusion>,
}

impl<P: Protocol> Growing<P> {
    /// Begins at a frame, with deliveries alone.
    ///
    /// # Errors
    /// As [`EventSearch::new`].
    pub fn new(start: &Cursor<P>, question: Question<P>) -> Result<Self, CheckError> {
        let first = Question { steps_max: 0, ..question.clone() };
        let search = EventSearch::new(start, first)?;
        Ok(Self { question, search, proved_steps: None, find: None, spent: (0, 0), conclusion: None })
    }

    /// Goes on for at most so many states. `Some` once it has ended.
    pub fn advance(&mut self, states_max: usize) -> Option<Conclusion> {
        if self.conclusion.is_none() {
            let progress = self.search.advance(states_max);
            let is_enough = progress.states > FEWER_STATES_MAX;
            let (ending, is_last) = (progress.ending, self.is_last());
            match ending {
                None if is_last || !is_enough => {}
                Some(SearchEnd::Broken) => self.found(is_last),
                Some(SearchEnd::Differs(_)) => self.conclusion = Some(Conclusion::Differs),
                _ if is_last => self.conclusion = Some(self.judge()),
                Some(SearchEnd::Exhausted) => {
                    self.proved_steps = Some(self.search.question().steps_max);
                    self.grow(self.search.question().steps_max + 1);
                }
                // With more steps there is still more to look at: the rest of the way is one search.
                _ => self.grow(self.steps()),
            }
        }
        self.conclusion
    }

    /// How far the present search is, with the states and moves of all.
    pub fn progress(&self) -> SearchProgress {
        let mut progress = self.search.progress().clone();
        progress.states += self.spent.0;
        progress.generated += self.spent.1;
        progress
    }

    /// The shortest schedule so far.
    pub fn find(&self) -> Option<&Find<P>> {
        self.find.as_ref()
    }

    /// What would be said if it ended here.
    pub fn judge(&self) -> Conclusion {
        let progress = self.search.progress();
        let is_complete = self.is_last() && progress.ending == Some(SearchEnd::Exhausted);
        let proved = if self.is_last() { progress.lines } else { 0 };
        let is_dull = !progress.met.leaders && progress.met.committed_max == 0;
        match (&self.find, self.proved_steps) {
            (Some(find), _) if is_complete || proved + 1 >= find.lines.len() as u32 => Conclusion::Shortest,
            (Some(_), _) => Conclusion::Short { proved },
            (None, _) if is_complete && is_dull => Conclusion::NothingToSee,
            (None, _) if is_complete => Conclusion::None,
            (None, Some(steps)) if steps > 0 && proved <= steps => Conclusion::NoneWithSteps(steps),
            (None, _) => Conclusion::NoneUpTo(proved),
        }
    }

    /// A schedule was found, and none with fewer lines has as few steps.
    fn found(&mut self, is_last: bool) {
        self.find = self.search.find().cloned();
        if is_last {
            self.conclusion = Some(Conclusion::Shortest);
        } else {
            self.grow(self.steps());
        }
    }

    /// Goes on with so many steps.
    fn grow(&mut self, steps: u32) {
        let progress = self.search.progress();
        self.spent = (self.spent.0 + progress.states, self.spent.1 + progress.generated);
        let found = self.find.as_ref().map_or(u32::MAX, |find| find.lines.len() as u32 - 1);
        self.search.begin_again(steps, self.question.lines_max.min(found));
    }

    /// All steps of the scope.
    fn steps(&self) -> u32 {
        self.question.scope.sum().min(self.question.steps_max)
    }

    fn is_last(&self) -> bool {
        self.search.question().steps_max >= self.steps()
    }
}
