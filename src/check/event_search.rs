//! The search over events: a frame, a scope and properties come in; the shortest schedule that breaks one of them goes
//! out, or that there is none.
//!
//! Breadth first, line by line: all schedules of one line are looked at before any of two. Time stands still meanwhile,
//! so any running timer may end next and any message may arrive next; what is not delivered is as good as lost.

use super::intern::{Cause, Id};
use super::moves::{Offer, Space};
use super::question::Question;
use super::replay::{Find, replay};
use super::scope::Scope;
use super::state::State;
use super::visited::Visited;
use super::{CheckError, SearchEnd, SearchProgress};
use crate::model::Model;
use crate::timeline::Cursor;

/// A search that goes on slice by slice.
pub struct EventSearch<P: Model> {
    pub(super) space: Space<P>,
    /// The part of the question's scope that is searched now.
    scope: Scope,
    visited: Visited,
    /// From which state and by which effect each state was reached, in the order in which they were met. One at which
    /// schedules begin has itself, and its frame.
    parents: Vec<(u32, Id)>,
    /// The states that schedules of one length lead to, and where the first begins that was not looked at yet.
    rows: Vec<Id>,
    at: usize,
    /// How many states were looked at: the number of the next one.
    expanded: u32,
    /// The states that one line more leads to.
    next: Vec<Id>,
    /// Room for the moves of one state.
    offers: Vec<Offer>,
    progress: SearchProgress,
    find: Option<Find<P>>,
}

impl<P: Model> EventSearch<P> {
    /// Begins at a frame. What chance does on its network must be switched off before.
    ///
    /// # Errors
    /// A frame or a question that cannot be searched.
    pub fn new(start: &Cursor<P>, question: Question<P>) -> Result<Self, CheckError> {
        let Question { scope, steps_max, lines_max, .. } = question;
        let mut search = Self {
            space: Space::new(start, question)?,
            scope,
            visited: Visited::default(),
            parents: Vec::new(),
            rows: Vec::new(),
            at: 0,
            expanded: 0,
            next: Vec::new(),
            offers: Vec::new(),
            progress: SearchProgress::default(),
            find: None,
        };
        search.begin_again(scope, steps_max, lines_max);
        Ok(search)
    }

    /// Begins again at the same frame, in a part of the scope. What is known of the nodes' steps stays known.
    pub(super) fn begin_again(&mut self, scope: Scope, steps_max: u32, lines_max: u32) {
        (self.scope, self.space.question.steps_max, self.space.question.lines_max) = (scope, steps_max, lines_max);
        (self.at, self.expanded, self.find) = (0, 0, None);
        (self.rows, self.next, self.parents, self.visited) = Default::default();
        self.begin_also_at(&self.space.start.clone());
        let ending = (lines_max == 0).then_some(SearchEnd::LinesMax);
        self.progress = SearchProgress { states: 1, ending, ..SearchProgress::default() };
    }

    /// Before the first slice: schedules begin at this frame, too. It has the nodes, rules and parameters of the start.
    pub(super) fn begin_also_at(&mut self, frame: &Cursor<P>) {
        let row = self.space.row_of(frame);
        if self.visited.insert(self.space.state(&row).print()) {
            self.parents.push((self.parents.len() as u32, frame.position().frame as Id));
            self.rows.extend(row);
        }
    }

    /// Goes on for at most so many states, and says how far it is. Once it has ended nothing changes any more.
    pub fn advance(&mut self, states_max: usize) -> &SearchProgress {
        self.advance_with(states_max, &mut |_, _, _| {})
    }

    /// The same, and shows each state with its number before its moves are made.
    pub(super) fn advance_with(
        &mut self,
        states_max: usize,
        visit: &mut dyn FnMut(&Self, State<'_>, u32),
    ) -> &SearchProgress {
        let mut left = states_max;
        while left > 0 && self.progress.ending.is_none() {
            let rows = std::mem::take(&mut self.rows);
            while let Some((state, rest)) = State::first(&rows[self.at..], self.space.nodes).filter(|_| left > 0) {
                left -= 1;
                self.at = rows.len() - rest.len();
                visit(self, state, self.expanded);
                let broken = self.expand(state);
                self.expanded += 1;
                if let Some(last) = broken {
                    self.end_broken(last);
                } else if self.bytes(&rows) > self.space.question.bytes_max {
                    self.progress.ending = Some(SearchEnd::OutOfMemory);
                }
                if self.progress.ending.is_some() {
                    break;
                }
            }
            let is_done = self.at == rows.len();
            self.rows = rows;
            self.progress.bytes = self.progress.bytes.max(self.bytes(&self.rows) as u64);
            if is_done && self.progress.ending.is_none() {
                self.end_line();
            }
        }
        self.progress.states = self.visited.len() as u64;
        self.progress.met = self.space.parts.met;
        &self.progress
    }

    /// How far it is.
    pub fn progress(&self) -> &SearchProgress {
        &self.progress
    }

    /// What was found, once it has ended with something broken.
    pub fn find(&self) -> Option<&Find<P>> {
        self.find.as_ref()
    }

    /// At which frame the shortest schedule to a state begins, and its moves.
    pub(super) fn way_to(&self, mut state: u32) -> (usize, Vec<Cause>) {
        let mut causes = Vec::new();
        loop {
            let (parent, effect) = self.parents[state as usize];
            if parent == state {
                causes.reverse();
                return (effect as usize, causes);
            }
            causes.push(self.space.parts.effects[effect as usize].cause);
            state = parent;
        }
    }

    /// Looks at all that can happen in a state. The number of a state in which a property is broken, if one is.
    fn expand(&mut self, state: State<'_>) -> Option<u32> {
        let mut offers = std::mem::take(&mut self.offers);
        self.space.offer(state, self.expanded == 0, &mut offers);
        let (scope, used) = (self.scope, state.used());
        let may_spend = used.sum() < self.space.question.steps_max;
        let is_within =
            |offer: &&Offer| offer.what.budget().is_none_or(|budget| may_spend && used.of(budget) < scope.of(budget));
        let broken = offers.iter().filter(is_within).find_map(|offer| self.follow(state, *offer));
        self.offers = offers;
        broken
    }

    /// Goes where an offer leads. The number of the new state if a property is broken there.
    fn follow(&mut self, state: State<'_>, offer: Offer) -> Option<u32> {
        self.progress.generated += 1;
        let next = self.space.successor(state, offer);
        if !self.visited.insert(next.print) {
            return None;
        }
        let met = u32::try_from(self.parents.len()).expect("memory ends long before the numbers do");
        self.parents.push((self.expanded, next.effect));
        self.space.write(state, next, &mut self.next).then_some(met)
    }

    /// All schedules of one line more were looked at.
    fn end_line(&mut self) {
        self.progress.lines += 1;
        self.progress.states_by_line.push(self.visited.len() as u64);
        (self.rows, self.at) = (std::mem::take(&mut self.next), 0);
        self.rows.shrink_to_fit();
        if self.rows.is_empty() {
            self.progress.ending = Some(SearchEnd::Exhausted);
        } else if self.progress.lines >= self.space.question.lines_max {
            self.progress.ending = Some(SearchEnd::LinesMax);
        }
    }

    /// A property is broken in a state: how one comes there, tried out in the run itself.
    fn end_broken(&mut self, state: u32) {
        let (_, causes) = self.way_to(state);
        self.progress.ending = Some(match replay(&mut self.space, &causes) {
            Ok(find) => {
                self.find = Some(find);
                SearchEnd::Broken
            }
            Err(line) => SearchEnd::Differs(line),
        });
    }

    fn bytes(&self, rows: &[Id]) -> usize {
        let rows = (rows.len() + self.next.capacity()) * size_of::<Id>();
        self.space.bytes() + self.visited.bytes() + rows + self.parents.capacity() * size_of::<(u32, Id)>()
    }
}
