//! The incremental linearizability checker.
//!
//! It is fed invocations and responses in the order in which they happen, and keeps every *candidate*: a way to explain
//! the responses so far, given by the object's state and the pending operations that have already taken effect. A
//! response lets pending operations take effect, one after the other, until the one that responds has. This is the
//! search of Wing and Gong (1993), done just in time as by Lowe (2017). Completed operations are forgotten, so the cost
//! of a response depends on the concurrency and not on the length of the history.
//!
//! Two reductions keep the candidates few. A read never branches the search: each candidate collects the outputs that
//! the read could have had. Operations whose response will never come are counted by kind instead of being tracked one
//! by one. A candidate that allows fewer outputs and has used up more of those operations than another is dropped.
//!
//! The checker is a plain value with a deterministic layout, so an observer can hash, compare and serialize it.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;

/// An operation on a sequential object.
pub trait Transition: Clone + PartialEq {
    /// The state of the object. A history starts from the default.
    type State: Clone + Default + Ord;
    /// What the response is compared with once it arrives; `()` if the operation already includes its response.
    type Output: Clone + Ord;
    /// What a candidate remembers of the order that led to it; `()` if the order is not needed.
    type Trail: Clone + Default;

    /// The next state and the output, or `None` if the operation cannot take effect in this state.
    fn apply(&self, state: &Self::State) -> Option<(Self::State, Self::Output)>;

    /// Whether the operation leaves every state unchanged.
    fn is_read(&self) -> bool;

    /// Appends the operation to a trail. A read is appended at the first state in which it has an output.
    fn record(&self, _trail: &mut Self::Trail) {}
}

/// Bounds on the search. Exceeding one never makes a verdict wrong: see [`Checker::is_exhaustive`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Maximum number of new candidates explored for one response.
    pub steps_max: usize,
    /// Replaces `steps_max` once the search is no longer exhaustive.
    pub steps_after_cut_max: usize,
    /// Maximum number of candidates kept between responses.
    pub candidates_max: usize,
    /// Maximum number of kinds of abandoned operations. The oldest kind is dropped first.
    pub kinds_max: usize,
    /// Maximum number of outputs collected for a pending read. A read with more is no longer checked.
    pub outputs_max: usize,
}

impl Limits {
    /// Small enough to check after every step of a simulation.
    pub const ONLINE: Self =
        Self { steps_max: 1_024, steps_after_cut_max: 128, candidates_max: 64, kinds_max: 256, outputs_max: 8 };
}

/// An operation that has been invoked and has no response yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Pending<O, C> {
    /// Identifies it among the pending operations.
    pub id: u64,
    /// What was invoked.
    pub operation: O,
    /// Whatever the user of the checker needs to match a response to it.
    pub caller: C,
}

/// One way to explain all responses so far.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Candidate<S, R, T> {
    state: S,
    /// The pending updates that have taken effect, with their outputs, sorted by id.
    done: Vec<(u64, R)>,
    /// Every pending read, in order of invocation, with the sorted outputs it could have had.
    reads: Vec<(u64, Vec<R>)>,
    /// How many abandoned operations of each kind have taken effect.
    used: Vec<u32>,
    trail: T,
}

type CandidateOf<O> = Candidate<<O as Transition>::State, <O as Transition>::Output, <O as Transition>::Trail>;

/// Checks the history of one object while it grows. `C` is [`Pending::caller`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound(
    serialize = "O: Serialize, C: Serialize, CandidateOf<O>: Serialize",
    deserialize = "O: DeserializeOwned, C: DeserializeOwned, CandidateOf<O>: DeserializeOwned"
))]
pub struct Checker<O: Transition, C = ()> {
    pending: Vec<Pending<O, C>>,
    /// The kinds of operations that will never get a response, and how many there are of each.
    abandoned: Vec<(O, u32)>,
    candidates: Vec<Candidate<O::State, O::Output, O::Trail>>,
    is_exhaustive: bool,
}

impl<O: Transition, C> Default for Checker<O, C> {
    fn default() -> Self {
        let (state, trail) = Default::default();
        let start = Candidate { state, done: Vec::new(), reads: Vec::new(), used: Vec::new(), trail };
        Self { pending: Vec::new(), abandoned: Vec::new(), candidates: vec![start], is_exhaustive: true }
    }
}

impl<O: Transition, C> Checker<O, C> {
    /// The trail of an order that explains all responses so far, or `None` if no such order is known.
    pub fn witness(&self) -> Option<&O::Trail> {
        self.candidates.first().map(|candidate| &candidate.trail)
    }

    /// Whether no candidate has been lost to a limit. Only then does a missing witness prove a violation.
    pub fn is_exhaustive(&self) -> bool {
        self.is_exhaustive
    }

    /// The pending operations, in order of invocation.
    pub fn pending(&self) -> &[Pending<O, C>] {
        &self.pending
    }

    /// Records an invocation. `id` must differ from that of every pending operation.
    pub fn invoke(&mut self, id: u64, operation: O, caller: C) {
        if operation.is_read() {
            for candidate in &mut self.candidates {
                let mut outputs = Vec::new();
                observe(&operation, &candidate.state, &mut outputs, &mut candidate.trail);
                candidate.reads.push((id, outputs));
            }
        }
        self.pending.push(Pending { id, operation, caller });
    }

    /// Records the invocation of an update that will never get a response: it takes effect at any later time, or never.
    /// Returns the first operation equal to it, which represents its kind in trails.
    pub fn invoke_abandoned(&mut self, operation: O, limits: &Limits) -> &O {
        let kind = self.count_abandoned(operation, limits);
        &self.abandoned[kind].0
    }

    /// Records that a pending operation will never get a response.
    pub fn abandon(&mut self, id: u64, limits: &Limits) {
        self.abandon_one_of(&[id], limits);
    }

    /// The same for one of these equal pending operations. `ids` are as for [`Self::respond`].
    pub fn abandon_one_of(&mut self, ids: &[u64], limits: &Limits) {
        let Some((last, operation)) = ids.last().and_then(|&last| Some((last, self.operation(last)?))) else { return };
        if !operation.is_read() {
            let kind = self.count_abandoned(operation, limits);
            for candidate in std::mem::take(&mut self.candidates) {
                for &id in ids {
                    let mut rest = candidate.clone().completed(id, last);
                    rest.used[kind] += u32::from(candidate.output(id).is_some());
                    self.candidates.push(rest);
                }
            }
        }
        self.pending.retain(|pending| pending.id != last);
        let candidates = std::mem::take(&mut self.candidates);
        self.keep(candidates, limits);
    }

    /// Stops tracking a read, or an update that cannot have taken effect yet.
    pub fn cancel(&mut self, id: u64) {
        self.pending.retain(|pending| pending.id != id);
        self.candidates.iter_mut().for_each(|candidate| candidate.remove(id));
        self.candidates = distinct(std::mem::take(&mut self.candidates));
    }

    /// Records a response; `accepts` says which outputs agree with it.
    ///
    /// `ids` are the equal pending operations that it may belong to, oldest first; usually there is one. The last id
    /// stops being pending. Returns the callers of the reads that exceeded [`Limits::outputs_max`].
    pub fn respond(&mut self, ids: &[u64], accepts: &dyn Fn(&O::Output) -> bool, limits: &Limits) -> Vec<C> {
        let explained = self.search(ids, accepts, limits);
        let dropped = self.drop_long_reads(&explained, limits);
        self.keep(explained, limits);
        dropped
    }

    /// Records that one of these equal pending updates has not taken effect and never will. `ids` are as for
    /// [`Self::respond`].
    pub fn fail(&mut self, ids: &[u64], limits: &Limits) {
        let Some(&last) = ids.last() else { return };
        let mut explained = Vec::new();
        for candidate in &self.candidates {
            let without_effect = ids.iter().filter(|&&id| candidate.output(id).is_none());
            explained.extend(without_effect.map(|&id| candidate.clone().completed(id, last)));
        }
        self.pending.retain(|pending| pending.id != last);
        self.keep(explained, limits);
    }

    /// Records that a pending update has either taken effect by now or never will. Returns what [`Self::respond`] does.
    pub fn expire(&mut self, id: u64, limits: &Limits) -> Vec<C> {
        let mut candidates = self.candidates.clone();
        candidates.iter_mut().for_each(|candidate| candidate.remove(id));
        let dropped = self.respond(&[id], &|_| true, limits);
        candidates.append(&mut self.candidates);
        self.keep(candidates, limits);
        dropped
    }

    /// Also drops the candidates that a later one subsumes. This pays off when many operations are abandoned.
    pub(super) fn prune(&mut self) {
        self.candidates.reverse();
        self.candidates = distinct(std::mem::take(&mut self.candidates));
        self.candidates.reverse();
    }

    fn operation(&self, id: u64) -> Option<O> {
        self.pending.iter().find(|pending| pending.id == id).map(|pending| pending.operation.clone())
    }

    /// Counts one more abandoned operation and returns the index of its kind.
    fn count_abandoned(&mut self, operation: O, limits: &Limits) -> usize {
        if let Some(kind) = self.abandoned.iter().position(|(other, _)| *other == operation) {
            self.abandoned[kind].1 += 1;
            return kind;
        }
        if self.abandoned.len() >= limits.kinds_max.max(1) {
            self.is_exhaustive = false;
            self.abandoned.remove(0);
            self.candidates.iter_mut().for_each(|candidate| _ = candidate.used.remove(0));
        }
        self.abandoned.push((operation, 1));
        self.candidates.iter_mut().for_each(|candidate| candidate.used.push(0));
        self.abandoned.len() - 1
    }

    /// Extends the candidates breadth first, and returns those in which one of `ids` has an accepted output.
    fn search(&mut self, ids: &[u64], accepts: &dyn Fn(&O::Output) -> bool, limits: &Limits) -> Vec<CandidateOf<O>> {
        let list = std::mem::take(&mut self.candidates);
        let Some((last, operation)) = ids.last().and_then(|&last| Some((last, self.operation(last)?))) else {
            return Vec::new();
        };
        let steps_max = if self.is_exhaustive { limits.steps_max } else { limits.steps_after_cut_max };
        let len_max = list.len().saturating_add(steps_max);
        // For each candidate, how many of the equal reads could have had the response in the one that it extends.
        let mut fitted_before = vec![0; list.len()];
        let mut queue = CandidateSet { list, index: SortedMap::new() };
        let mut explained = Vec::new();
        let mut next = 0;
        while let Some(candidate) = queue.list.get(next) {
            let mut fitting = 0;
            let mut is_decided = true;
            if operation.is_read() {
                // An older read could have had every output that a newer one could. So the response goes to the newest
                // that accepts it, and the search goes on for as long as an update might make a newer one accept it.
                let fits = |id: &&u64| candidate.reads.iter().any(|(read, all)| read == *id && all.iter().any(accepts));
                fitting = ids.iter().take_while(fits).count();
                is_decided = fitting == ids.len();
                if fitting > fitted_before[next] {
                    explained.push(candidate.clone().without_read(&ids[fitting - 1..]));
                }
            } else {
                for &id in ids {
                    let found = if let Some(output) = candidate.output(id) {
                        accepts(output).then(|| candidate.clone())
                    } else {
                        is_decided = false;
                        let applied = operation.apply(&candidate.state).filter(|(_, output)| accepts(output));
                        applied.map(|(state, _)| self.advance(candidate, &operation, state))
                    };
                    explained.extend(found.map(|found| found.completed(id, last)));
                }
            }
            next += 1;
            if is_decided || (queue.list.len() >= len_max && !self.is_exhaustive) {
                continue;
            }
            for successor in self.successors(candidate) {
                if queue.insert(successor) && queue.list.len() > len_max {
                    queue.list.pop();
                    self.is_exhaustive = false;
                    break;
                }
            }
            fitted_before.resize(queue.list.len(), fitting);
        }
        self.pending.retain(|pending| pending.id != last);
        explained
    }

    /// The candidates in which one more pending or abandoned update has taken effect.
    fn successors(&self, candidate: &CandidateOf<O>) -> Vec<CandidateOf<O>> {
        let mut successors = Vec::new();
        for Pending { id, operation, .. } in &self.pending {
            if !operation.is_read()
                && candidate.output(*id).is_none()
                && let Some((state, output)) = operation.apply(&candidate.state)
            {
                let mut successor = self.advance(candidate, operation, state);
                successor.insert_done(*id, output);
                successors.push(successor);
            }
        }
        for (kind, (operation, count)) in self.abandoned.iter().enumerate() {
            if candidate.used[kind] < *count
                && let Some((state, _)) = operation.apply(&candidate.state)
            {
                let mut successor = self.advance(candidate, operation, state);
                successor.used[kind] += 1;
                successors.push(successor);
            }
        }
        successors
    }

    /// The candidate after `operation` has led to `state`, which every pending read may observe.
    fn advance(&self, candidate: &CandidateOf<O>, operation: &O, state: O::State) -> CandidateOf<O> {
        let mut next = candidate.clone();
        operation.record(&mut next.trail);
        let reads = self.pending.iter().filter(|pending| pending.operation.is_read());
        for (read, (_, outputs)) in reads.zip(&mut next.reads) {
            observe(&read.operation, &state, outputs, &mut next.trail);
        }
        next.state = state;
        next
    }

    fn drop_long_reads(&mut self, candidates: &[CandidateOf<O>], limits: &Limits) -> Vec<C> {
        let mut dropped = Vec::new();
        for (id, outputs) in candidates.iter().flat_map(|candidate| &candidate.reads) {
            if outputs.len() > limits.outputs_max
                && let Some(index) = self.pending.iter().position(|pending| pending.id == *id)
            {
                dropped.push(self.pending.remove(index).caller);
            }
        }
        dropped
    }

    /// Replaces the candidates, leaving out reads that are no longer pending.
    fn keep(&mut self, mut candidates: Vec<CandidateOf<O>>, limits: &Limits) {
        let reads = self.pending.iter().filter(|pending| pending.operation.is_read()).count();
        for candidate in candidates.iter_mut().filter(|candidate| candidate.reads.len() > reads) {
            candidate.reads.retain(|(id, _)| self.pending.iter().any(|pending| pending.id == *id));
        }
        self.candidates = distinct(candidates);
        self.is_exhaustive &= self.candidates.len() <= limits.candidates_max;
        self.candidates.truncate(limits.candidates_max);
    }
}

/// Adds the output that `read` has in `state` to its sorted `outputs`.
fn observe<O: Transition>(read: &O, state: &O::State, outputs: &mut Vec<O::Output>, trail: &mut O::Trail) {
    if let Some((_, output)) = read.apply(state)
        && let Err(index) = outputs.binary_search(&output)
    {
        if outputs.is_empty() {
            read.record(trail);
        }
        outputs.insert(index, output);
    }
}

impl<S, R: Ord, T> Candidate<S, R, T> {
    /// The output of a pending update, if it has taken effect.
    fn output(&self, id: u64) -> Option<&R> {
        self.done.iter().find(|(done, _)| *done == id).map(|(_, output)| output)
    }

    fn insert_done(&mut self, id: u64, output: R) {
        self.done.insert(self.done.partition_point(|(done, _)| *done < id), (id, output));
    }

    fn remove(&mut self, id: u64) {
        self.done.retain(|(done, _)| *done != id);
        self.reads.retain(|(read, _)| *read != id);
    }

    /// The candidate after the response to `id`. The equal operation `last` takes over that id, so that the same id
    /// stops being pending in all candidates.
    fn completed(mut self, id: u64, last: u64) -> Self {
        self.remove(id);
        if let Some(index) = self.done.iter().position(|(done, _)| *done == last) {
            let (_, output) = self.done.remove(index);
            self.insert_done(id, output);
        }
        self
    }

    /// The candidate after the response to the first of these equal reads. Each of the others takes over the id before
    /// its own, so that the last id stops being pending in all candidates.
    fn without_read(mut self, ids: &[u64]) -> Self {
        let mut newer_outputs = Vec::new();
        for (_, outputs) in self.reads.iter_mut().rev().filter(|(id, _)| ids.contains(id)) {
            std::mem::swap(outputs, &mut newer_outputs);
        }
        self.reads.retain(|(id, _)| Some(id) != ids.last());
        self
    }

    /// Whether this candidate allows every future that `other` does, given that `state` and `done` are equal.
    fn subsumes(&self, other: &Self) -> bool {
        let includes = |own: &[R], theirs: &[R]| theirs.iter().all(|output| own.binary_search(output).is_ok());
        self.used.iter().zip(&other.used).all(|(own, theirs)| own <= theirs)
            && self.reads.iter().zip(&other.reads).all(|((_, own), (_, theirs))| includes(own, theirs))
    }
}

/// Candidates in insertion order.
struct CandidateSet<S, R, T> {
    list: Vec<Candidate<S, R, T>>,
    /// Positions in `list`, by `state` and `done`.
    index: SortedMap<Key<S, R>, Vec<usize>>,
}

type Key<S, R> = (S, Vec<(u64, R)>);

impl<S: Clone + Ord, R: Clone + Ord, T> CandidateSet<S, R, T> {
    /// Adds the candidate unless one that was inserted earlier subsumes it.
    fn insert(&mut self, candidate: Candidate<S, R, T>) -> bool {
        let similar = self.index.get_or_insert_with((candidate.state.clone(), candidate.done.clone()), Vec::new);
        let is_new = !similar.iter().any(|&index| self.list[index].subsumes(&candidate));
        if is_new {
            similar.push(self.list.len());
            self.list.push(candidate);
        }
        is_new
    }
}

/// The candidates that no earlier one subsumes.
fn distinct<S: Clone + Ord, R: Clone + Ord, T>(candidates: Vec<Candidate<S, R, T>>) -> Vec<Candidate<S, R, T>> {
    if candidates.len() < 2 {
        return candidates;
    }
    let mut set = CandidateSet { list: Vec::new(), index: SortedMap::new() };
    candidates.into_iter().for_each(|candidate| _ = set.insert(candidate));
    set.list
}
