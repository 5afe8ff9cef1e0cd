//! Checks the history of one object while a run goes on.
//!
//! Keeping every order that may still turn out right is hopeless: `n` pending writes allow 2ⁿ. The monitor keeps the
//! calls and *one* order that explains their responses. Nearly every response fits into that order. If one does not, it
//! searches a new order for the last few calls, then for more, and at last for all. Only that search has a limit; the
//! numbers of calls, callers and pending requests have none.
//!
//! Calls that cannot matter any more are forgotten, so that a model checker sees equivalent histories as equal.

mod call;
mod order;
mod search;
mod stale;

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;
use call::{Call, Data, Demand, Exchange, Time};
pub use call::{Effect, Need, Sequential};
use consensus_lab_api::node::fingerprint_of;
use order::{Order, Point};
use search::{Search, sorted};

/// The first search reorders this many calls, and each further one this many times more.
const WINDOW_FACTOR: usize = 4;
/// The most calls that a search reorders.
const WINDOW_MAX: usize = 4_096;
/// From this window on, a pass over the whole history costs less than the search that it may save.
const WIDE_WINDOW: usize = 256;
/// The steps of a search, for each of its calls.
const STEPS_PER_CALL: usize = 8;
/// The last search gets further steps: this many, divided by the cost of one, which is its calls plus an overhead.
const LAST_WORK_MAX: usize = 4_000_000;
const STEP_OVERHEAD: usize = 100;
/// A model checker's histories have at most this many calls, so longer ones need no canonical form.
const CANONICAL_CALLS_MAX: usize = 12;

/// The verdict on a response. Unless it fits, the monitor goes on as if the outcome were unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fit {
    /// Some order explains it.
    Fits,
    /// No order does.
    Violated,
    /// The search has reached its limit.
    Undecided,
}

/// How a request ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ending<R> {
    /// It has taken effect, with this response.
    Done(R),
    /// It has not taken effect, and never will.
    Failed,
    /// It may take effect at any time, or never.
    Unknown,
    /// It has taken effect by now, or never will. Its caller must have no equal request pending.
    Expired,
}

/// The pending requests of a [group](Call::group).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Pending {
    group: Time,
    count: u32,
}

/// The history of one object. `C` identifies a caller.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Monitor<O: Sequential, C: Data + Ord> {
    order: Order<O>,
    /// The unanswered calls that the order does without, oldest first. They are the newest of their groups.
    unplaced: Vec<Call<O>>,
    /// By caller and fingerprint of the operation.
    pending: SortedMap<(C, u64), Pending>,
    now: Time,
    /// Whether a search has failed. Later ones are kept short.
    has_failed: bool,
}

impl<O: Sequential, C: Data + Ord> Default for Monitor<O, C> {
    fn default() -> Self {
        let order = Order::new(Point::default());
        Self { order, unplaced: Vec::new(), pending: SortedMap::new(), now: 0, has_failed: false }
    }
}

/// Where a call is: its index in the order, or among the unplaced calls.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    Order(usize),
    Unplaced(usize),
}

impl<O: Sequential, C: Data + Ord> Monitor<O, C> {
    /// Records a request.
    pub fn invoke(&mut self, caller: C, operation: O) {
        self.now += 1;
        let new = Pending { group: self.now, count: 0 };
        let pending = self.pending.get_or_insert_with((caller, fingerprint_of(&operation)), || new);
        pending.count += 1;
        let what = Exchange::new(operation, None);
        self.unplaced.push(Call { what, invoked: self.now, deadline: Time::MAX, group: pending.group });
    }

    /// Records the end of any one of a caller's pending requests for this operation. Without one, it does nothing.
    pub fn end(&mut self, caller: C, operation: &O, ending: Ending<O::Response>) -> Fit {
        self.end_into(caller, operation, ending, &mut |_| {})
    }

    /// The operations of the order that are not forgotten yet.
    pub(crate) fn order(&self) -> impl Iterator<Item = &O> {
        self.order.calls().map(|call| &call.what.operation)
    }

    /// Like [`Self::end`], and passes the start of the order to `forgotten` once that is final.
    pub(crate) fn end_into(
        &mut self,
        caller: C,
        operation: &O,
        ending: Ending<O::Response>,
        forgotten: &mut dyn FnMut(&O),
    ) -> Fit {
        let key = (caller, fingerprint_of(operation));
        let Some(pending) = self.pending.get_mut(&key) else { return Fit::Fits };
        let group = pending.group;
        pending.count -= 1;
        if pending.count == 0 {
            self.pending.remove(&key);
        }
        let places = self.unanswered(group);
        let newest = *places.last().expect("a pending request has an unanswered call");
        let fit = match ending {
            Ending::Done(response) => self.respond(&places, operation, response),
            Ending::Failed => self.remove(newest),
            _ if self.call(newest).is_read() => self.remove(newest),
            Ending::Unknown => Fit::Fits,
            Ending::Expired => {
                self.replace(newest, Call { deadline: self.now, ..self.call(newest).clone() });
                Fit::Fits
            }
        };
        self.has_failed |= fit != Fit::Fits;
        self.forget(forgotten);
        fit
    }

    /// Whether a caller has a pending request.
    pub fn awaits(&self, caller: &C) -> bool {
        self.pending.keys().any(|(other, _)| other == caller)
    }

    /// Ends all pending requests of a caller with an unknown outcome.
    pub fn stop(&mut self, caller: &C) {
        for (_, pending) in self.pending.iter().filter(|((other, _), _)| other == caller) {
            self.unplaced.retain(|call| call.group != pending.group || !call.is_read());
        }
        self.pending.retain(|(other, _), _| other != caller);
        self.forget(&mut |_| {});
    }

    fn call(&self, place: Place) -> &Call<O> {
        match place {
            Place::Order(index) => self.order.call(index),
            Place::Unplaced(index) => &self.unplaced[index],
        }
    }

    fn replace(&mut self, place: Place, call: Call<O>) {
        match place {
            Place::Order(index) => self.order.splice(index, 1, Some((call, self.order.point(index + 1).state.clone()))),
            Place::Unplaced(index) => self.unplaced[index] = call,
        }
    }

    /// The unanswered calls of a group, oldest first.
    fn unanswered(&self, group: Time) -> Vec<Place> {
        let mut from = self.order.len();
        while self.order.has_unanswered() && from > 0 && self.order.point(from).time >= group {
            from -= 1;
        }
        let unplaced = self.unplaced.partition_point(|call| call.invoked < group)..self.unplaced.len();
        let places = (from..self.order.len()).map(Place::Order).chain(unplaced.map(Place::Unplaced));
        places.filter(|place| self.call(*place).group == group && !self.call(*place).is_answered()).collect()
    }

    fn remove(&mut self, place: Place) -> Fit {
        let Place::Unplaced(index) = place else { return self.reorder(place, None) };
        self.unplaced.remove(index);
        Fit::Fits
    }

    /// Gives a response to one of these calls.
    fn respond(&mut self, places: &[Place], operation: &O, response: O::Response) -> Fit {
        let what = Exchange::new(operation.clone(), Some(response));
        let fits = |place: &&Place| match **place {
            Place::Order(at) => {
                what.step(&self.order.point(at).state).as_ref() == Some(&self.order.point(at + 1).state)
            }
            Place::Unplaced(_) => true,
        };
        let fitting = places.iter().find(fits);
        let place = *fitting.unwrap_or(&places[places.len() - 1]);
        let answered = Call { what, deadline: self.now, ..*self.call(place) };
        match place {
            Place::Order(_) if fitting.is_some() => self.replace(place, answered),
            Place::Order(_) => return self.reorder(place, Some(answered)),
            Place::Unplaced(index) => {
                let Some((at, state)) = self.gap_for(&answered, self.unplaced[index].is_read()) else {
                    return self.reorder(place, Some(answered));
                };
                self.unplaced.remove(index);
                self.order.splice(at, 0, Some((answered, state)));
            }
        }
        Fit::Fits
    }

    /// The last index at which a call fits into the order without affecting later calls, and the state after it. The
    /// calls of a group stay in the order of their invocations, unless they are reads whatever their responses.
    fn gap_for(&self, call: &Call<O>, is_always_read: bool) -> Option<(usize, O::State)> {
        let mut at = self.order.len();
        loop {
            let before = &self.order.point(at).state;
            if let Some(after) = call.what.step(before).filter(|after| at == self.order.len() || after == before) {
                return Some((at, after));
            }
            at = at.checked_sub(1)?;
            let passed = self.order.call(at);
            if passed.deadline < call.invoked || (passed.group == call.group && !is_always_read) {
                return None;
            }
        }
    }

    /// Searches an order in which the call at `place` is `answered`, or else absent.
    fn reorder(&mut self, place: Place, answered: Option<Call<O>>) -> Fit {
        let len = self.order.len();
        let mut width = if let Place::Order(index) = place { len - index } else { 0 } + WINDOW_FACTOR;
        loop {
            let from = len.saturating_sub(width);
            let is_last = from == 0 || width >= WINDOW_MAX || (self.has_failed && width > WINDOW_FACTOR);
            let (calls, idle) = self.window(from, place, answered.as_ref());
            if (is_last || width >= WIDE_WINDOW) && self.is_stale(from, &calls, &idle, place, answered.as_ref()) {
                return Fit::Violated;
            }
            let mut steps = STEPS_PER_CALL * calls.len().min(WINDOW_MAX);
            if is_last && !self.has_failed {
                steps += LAST_WORK_MAX / (calls.len() + STEP_OVERHEAD);
            }
            match Search::new(&calls).run(self.order.point(from), steps) {
                Ok(path) => {
                    self.unplaced = idle;
                    self.adopt(from, &calls, path);
                    return Fit::Fits;
                }
                Err(fit) if from == 0 => return fit,
                Err(_) if is_last => return Fit::Undecided,
                Err(_) => width = WINDOW_MAX.min(width * WINDOW_FACTOR),
            }
        }
    }

    /// The calls for a search that keeps the first `from` of the order, and the unplaced ones for which it has no use.
    fn window(&self, from: usize, place: Place, answered: Option<&Call<O>>) -> (Vec<Call<O>>, Vec<Call<O>>) {
        let placed = (from..self.order.len()).map(Place::Order).filter(|other| *other != place);
        let mut calls: Vec<Call<O>> = placed.map(|other| self.call(other)).chain(answered).cloned().collect();
        let changed = self.call(place);
        // A failure is taken for the newest request of its group, because an older one can explain more.
        if answered.is_none()
            && let Some(newest) = calls.iter_mut().rfind(|call| call.group == changed.group)
        {
            newest.invoked = newest.invoked.min(changed.invoked);
        }
        let unplaced = (0..self.unplaced.len()).map(Place::Unplaced).filter(|other| *other != place);
        let unplaced: Vec<&Call<O>> = unplaced.map(|other| self.call(other)).collect();
        let is_possible = |call: &Call<O>| !call.is_read() && call.deadline >= self.order.point(from).time;
        let demand = Demand::of(&mut calls.iter().chain(unplaced.iter().copied().filter(|call| is_possible(call))));
        let mut idle = Vec::new();
        for call in unplaced {
            if is_possible(call) && call.sets().is_none_or(|label| demand.includes(label)) {
                calls.push(call.clone());
            } else {
                idle.push(call.clone());
            }
        }
        (calls, idle)
    }

    /// Whether the new response is stale, or the one that a failed call has explained.
    fn is_stale(&self, from: usize, calls: &[Call<O>], idle: &[Call<O>], place: Place, new: Option<&Call<O>>) -> bool {
        let later = if let Place::Order(index) = place { &calls[index - from..] } else { &[] };
        let all: Vec<&Call<O>> = self.order.calls().take(from).chain(calls).chain(idle).collect();
        let start = self.call(place).what.operation.label(&self.order.start.state);
        let mut suspects = new.into_iter().chain(later.iter().find(|call| call.is_answered()));
        suspects.any(|suspect| stale::is_stale(&all, start, suspect))
    }

    /// Replaces all but the first `from` calls of the order with the result of a search.
    fn adopt(&mut self, from: usize, calls: &[Call<O>], path: Vec<(usize, O::State)>) {
        let by_group = sorted(calls, &|call| (call.group.into(), call.invoked));
        let mut taken = vec![0; calls.len()];
        let mut with_next_invocation = |call: &Call<O>| {
            let first = by_group.partition_point(|other| calls[*other].group < call.group);
            taken[first] += 1;
            Call { invoked: calls[by_group[first + taken[first] - 1]].invoked, ..call.clone() }
        };
        let mut is_placed = vec![false; calls.len()];
        self.order.split_off(from);
        for (index, state) in path {
            is_placed[index] = true;
            self.order.push(with_next_invocation(&calls[index]), state);
        }
        for (call, _) in calls.iter().zip(is_placed).filter(|(_, is_placed)| !is_placed) {
            let call = with_next_invocation(call);
            self.unplaced.insert(self.unplaced.partition_point(|other| other.invoked < call.invoked), call);
        }
    }

    /// Drops what no later verdict depends on.
    fn forget(&mut self, forgotten: &mut dyn FnMut(&O)) {
        if self.pending.is_empty() && self.is_settled() {
            self.order().for_each(&mut *forgotten);
            self.order = Order::new(self.order.point(self.order.len()).clone());
            self.unplaced.retain(|call| call.deadline >= self.order.start.time);
            for call in &mut self.unplaced {
                call.group = call.invoked;
            }
        }
        if self.order.len() + self.unplaced.len() <= CANONICAL_CALLS_MAX {
            while self.starts_with_free_read() {
                forgotten(&self.order.call(0).what.operation);
                self.order.splice(0, 1, None);
            }
            self.renumber();
        }
    }

    /// Whether the end of the order allows every future that the end of another order would.
    fn is_settled(&self) -> bool {
        if self.order.has_unanswered() {
            return false;
        }
        let mut updates = self.order.calls().rev().filter(|call| !call.is_read());
        let Some(mut later) = updates.next() else { return self.unplaced.iter().all(|it| it.deadline == Time::MAX) };
        if self.unplaced.iter().any(|call| (later.group..Time::MAX).contains(&call.deadline)) {
            return false;
        }
        if later.sets().is_some() {
            return updates.all(|call| call.deadline < later.group);
        }
        self.unplaced.is_empty() && updates.all(|call| call.deadline < std::mem::replace(&mut later, call).group)
    }

    /// Whether the first call is a read that could begin any order.
    fn starts_with_free_read(&self) -> bool {
        let mut calls = self.order.calls().chain(&self.unplaced);
        let first = calls.next().filter(|first| first.is_answered() && first.is_read());
        first.is_some_and(|first| calls.all(|call| call.group != first.group && call.deadline >= first.invoked))
    }

    /// Closes the gaps that forgotten calls have left in the times.
    fn renumber(&mut self) {
        let times: Vec<Time> = self.order.calls().chain(&self.unplaced).map(|call| call.invoked).collect();
        let rank = |time| if time == Time::MAX { time } else { times.iter().filter(|it| **it <= time).count() as Time };
        let renumber = |call: &mut Call<O>| {
            call.invoked = rank(call.invoked);
            call.deadline = rank(call.deadline);
            call.group = rank(call.group);
        };
        self.order.start.time = 0;
        for mut placed in self.order.split_off(0) {
            renumber(&mut placed.call);
            self.order.push(placed.call, placed.after.state);
        }
        self.unplaced.iter_mut().for_each(renumber);
        for pending in self.pending.values_mut() {
            pending.group = rank(pending.group);
        }
        self.now = rank(self.now);
    }
}

#[cfg(test)]
mod tests;
