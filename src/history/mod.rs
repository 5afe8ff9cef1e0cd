//! Histories of clients: what was asked when, and answered when, comes in; whether one order explains it goes out.
//!
//! A history is linearizable if each operation can be given a moment between its call and its return at which it took
//! effect, so that all results are those of one client after another (Herlihy and Wing, 1990). The operations are
//! walked through in the order of their calls and returns. Kept are all candidates for how the answers so far have come
//! about: what is stored, and which open operations have taken effect. A return lets open operations take effect one
//! after the other until the one that returns has (the search of Wing and Gong, just in time as in Lowe's).
//!
//! An operation whose outcome nobody knows takes effect at any time after its call, or never. How many of each kind
//! have is counted; of two candidates that differ in nothing else, the one that has used fewer is enough.
//!
//! - `form`: the texts in which histories are kept
//! - `model`: what can be stored, and what operations do to it

mod form;
mod model;

use crate::collections::SortedMap;

pub use form::{FormError, HISTORY_BYTES_MAX, judge_text};
pub use model::{CasRegister, Invocation, Model, Response, TextAnswered, TextAsked, TextStore};

/// The most candidates that are looked at for one return.
pub const WAYS_MAX: usize = 200_000;

/// What a client asked, and what came of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation<M: Model> {
    /// What was asked.
    pub asked: M::Invocation,
    /// The answer, and its place in the history; `None` if nobody knows what came of the operation.
    pub returned: Option<(M::Response, usize)>,
    /// The place of the call in the history.
    pub called: usize,
}

/// What a history comes to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Judgement {
    /// Some order explains every answer.
    Linearizable,
    /// The answer at this place is the first that no order explains.
    Broken(usize),
    /// There was too much to be looked at, from the answer at this place on.
    Unchecked(usize),
}

/// One way in which all answers so far can have come about.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Candidate<S> {
    stored: S,
    /// The open operations that have taken effect, by their numbers.
    done: Vec<usize>,
    /// How many of each kind without a known outcome have taken effect.
    used: Vec<u32>,
}

/// Judges a history. Places may be any numbers that grow with time, each once.
///
/// ```
/// use consensus_lab::history::{Response, Invocation, CasRegister, Operation, Judgement, judge};
///
/// let returned = Some((Response::Done, 2));
/// let write = Operation::<CasRegister> { asked: Invocation::Write(1), returned, called: 1 };
/// let read = |value| Operation { asked: Invocation::Read, returned: Some((Response::Value(value), 4)), called: 3 };
/// assert_eq!(judge(&[write.clone(), read(Some(1))]), Judgement::Linearizable);
/// assert_eq!(judge(&[write, read(None)]), Judgement::Broken(4));
/// ```
pub fn judge<M: Model>(operations: &[Operation<M>]) -> Judgement {
    let mut judge = Judge::<M>::new(operations);
    let mut moments: Vec<(usize, usize, bool)> = Vec::new();
    for (number, operation) in operations.iter().enumerate() {
        moments.push((operation.called, number, false));
        moments.extend(operation.returned.as_ref().map(|(_, place)| (*place, number, true)));
    }
    moments.sort_unstable();
    for (place, number, is_return) in moments {
        if !is_return {
            judge.call(number);
            continue;
        }
        match judge.explain(number) {
            Some(true) => {}
            Some(false) => return Judgement::Broken(place),
            None => return Judgement::Unchecked(place),
        }
    }
    Judgement::Linearizable
}

struct Judge<'o, M: Model> {
    operations: &'o [Operation<M>],
    /// Those that are called, have not returned and will.
    open: Vec<usize>,
    /// The kinds of operations without a known outcome, and how many of each were called.
    kinds: Vec<(M::Invocation, u32)>,
    candidates: Vec<Candidate<M::Stored>>,
}

impl<'o, M: Model> Judge<'o, M> {
    fn new(operations: &'o [Operation<M>]) -> Self {
        let candidate = Candidate { stored: M::Stored::default(), done: Vec::new(), used: Vec::new() };
        Self { operations, open: Vec::new(), kinds: Vec::new(), candidates: vec![candidate] }
    }

    /// An operation is open from here on.
    fn call(&mut self, number: usize) {
        let operation = &self.operations[number];
        if operation.returned.is_some() {
            self.open.push(number);
            let mut candidates = std::mem::take(&mut self.candidates);
            candidates.iter_mut().for_each(|candidate| self.let_silent(candidate));
            self.candidates = candidates;
            return;
        }
        match self.kinds.iter_mut().find(|(asked, _)| *asked == operation.asked) {
            Some((_, count)) => *count += 1,
            None => {
                self.kinds.push((operation.asked.clone(), 1));
                self.candidates.iter_mut().for_each(|candidate| candidate.used.push(0));
            }
        }
    }

    /// An operation returns: in each candidate that stays it has taken effect. Whether any is left; `None` if there was
    /// too much to be looked at.
    fn explain(&mut self, number: usize) -> Option<bool> {
        let mut seen = Seen::default();
        let mut queue = std::mem::take(&mut self.candidates);
        queue.retain(|candidate| seen.admits(candidate));
        let mut explained = Vec::new();
        let mut next = 0;
        while let Some(candidate) = queue.get(next).cloned() {
            next += 1;
            match candidate.done.binary_search(&number) {
                Ok(place) => {
                    let mut candidate = candidate;
                    candidate.done.remove(place);
                    explained.push(candidate);
                }
                Err(_) => {
                    if queue.len() > WAYS_MAX {
                        return None;
                    }
                    queue.extend(
                        self.next_candidates(&candidate).into_iter().filter(|candidate| seen.admits(candidate)),
                    );
                }
            }
        }
        self.open.retain(|open| *open != number);
        let mut seen = Seen::default();
        // Ways that have used less come first, so that they cover the others.
        explained.sort_unstable_by_key(|candidate| candidate.used.iter().sum::<u32>());
        explained.retain(|candidate| seen.admits(candidate));
        self.candidates = explained;
        Some(!self.candidates.is_empty())
    }

    /// What may happen next: that one of the open operations takes effect.
    fn next_candidates(&self, candidate: &Candidate<M::Stored>) -> Vec<Candidate<M::Stored>> {
        let mut candidates = Vec::new();
        for &number in &self.open {
            let Err(place) = candidate.done.binary_search(&number) else { continue };
            let operation = &self.operations[number];
            let answered = operation.returned.as_ref().map(|(answered, _)| answered);
            if let Some(stored) = M::step(&candidate.stored, &operation.asked, answered) {
                let mut next = Candidate { stored, ..candidate.clone() };
                next.done.insert(place, number);
                candidates.push(next);
            }
        }
        for (kind, (asked, count)) in self.kinds.iter().enumerate() {
            let stored = M::step(&candidate.stored, asked, None).filter(|stored| *stored != candidate.stored);
            if let Some(stored) = stored.filter(|_| candidate.used[kind] < *count) {
                let mut next = Candidate { stored, ..candidate.clone() };
                next.used[kind] += 1;
                candidates.push(next);
            }
        }
        candidates.iter_mut().for_each(|candidate| self.let_silent(candidate));
        candidates
    }

    /// What changes nothing, whatever is stored, takes effect as soon as its answer fits: no candidate is lost by that.
    fn let_silent(&self, candidate: &mut Candidate<M::Stored>) {
        for &number in &self.open {
            let Operation { asked, returned: Some((answered, _)), .. } = &self.operations[number] else { continue };
            if M::is_silent(asked, answered)
                && let Err(place) = candidate.done.binary_search(&number)
                && M::step(&candidate.stored, asked, Some(answered)).is_some()
            {
                candidate.done.insert(place, number);
            }
        }
    }
}

/// What was used in candidates that stand the same otherwise.
type Used = Vec<Vec<u32>>;

/// Ways that were seen: by what is stored and what has taken effect, what was used.
struct Seen<S>(SortedMap<(S, Vec<usize>), Used>);

impl<S> Default for Seen<S> {
    fn default() -> Self {
        Self(SortedMap::new())
    }
}

impl<S: Clone + Ord> Seen<S> {
    /// Whether a candidate is new: none that stands the same has used as little.
    fn admits(&mut self, candidate: &Candidate<S>) -> bool {
        let known = self.0.get_or_insert_with((candidate.stored.clone(), candidate.done.clone()), Vec::new);
        let covers = |known: &Vec<u32>| known.iter().zip(&candidate.used).all(|(known, used)| known <= used);
        let is_new = !known.iter().any(covers);
        if is_new {
            known.push(candidate.used.clone());
        }
        is_new
    }
}

#[cfg(test)]
mod tests;
