//! The search for an order of some calls: depth first, with a cache of visited states (Wing and Gong, 1993; Lowe, 2017).
//!
//! It prefers answered calls, then those that use the present state, and otherwise the order given, which is nearly
//! right. These reductions lose no linearization:
//!
//! - A read that fits is placed at once, and so is a write if nothing needs the state before or after it.
//! - A value is not replaced while a response needs it and no other call can bring it back.
//! - An unanswered call is placed only directly before one that has a use for it.
//! - Of equal calls, the one with the earliest deadline goes first.
//! - A state is skipped if it was reached before with a subset of its unanswered calls.

use std::collections::VecDeque;

use consensus_lab_api::node::fingerprint_of;

use super::Fit;
use super::call::{Call, Demand, Effect, Sequential, Time};
use super::order::Point;
use crate::collections::{SortedMap, sort_by_key};

/// A new state costs one step, and so do this many tries of a call.
const TRIES_PER_STEP: usize = 16;

/// An order of some of the calls.
struct Node<S> {
    /// The node that it extends, and the call that it adds.
    origin: Option<(usize, usize)>,
    point: Point<S>,
    /// One bit for each call.
    placed: Vec<u64>,
    /// Identifies the set of its answered calls.
    answered: u64,
    /// How many of its moves have been tried.
    tried: usize,
}

impl<S> Node<S> {
    fn has(&self, call: usize) -> bool {
        self.placed[call / 64] & (1 << (call % 64)) != 0
    }
}

/// How a call relates to the others.
#[derive(Clone, Copy, Default)]
struct Relations {
    /// The range of its group in [`Search::invocations`], both ends included.
    first: usize,
    last: usize,
    /// The first call that is equal to it, and the first such call of its group.
    kind: usize,
    kind_in_group: usize,
}

pub struct Search<'a, O: Sequential> {
    calls: &'a [Call<O>],
    relations: Vec<Relations>,
    /// The times of invocation of each group, in ascending order. A call that is placed takes the next of its group.
    invocations: Vec<Time>,
    /// The indices of the calls in several orders.
    by_preference: Vec<usize>,
    by_deadline: Vec<usize>,
    by_need: Vec<usize>,
    by_effect: Vec<usize>,
}

/// The calls that a node has yet to place.
struct Rest {
    is_left: Vec<bool>,
    /// The time of invocation that each would take.
    invoked: Vec<Time>,
    /// The next call must be invoked by this time: the earliest response.
    horizon: Time,
    /// A call that is invoked by this time does not even let an unanswered one expire.
    first_deadline: Time,
}

/// The indices of the calls, sorted by a key.
pub fn sorted<O: Sequential>(calls: &[Call<O>], key: &dyn Fn(&Call<O>) -> (u64, Time)) -> Vec<usize> {
    let mut keys: Vec<_> = calls.iter().map(key).zip(0..).collect();
    sort_by_key(&mut keys, |key| *key);
    keys.into_iter().map(|(_, index)| index).collect()
}

impl<'a, O: Sequential> Search<'a, O> {
    pub fn new(calls: &'a [Call<O>]) -> Self {
        let mut relations = vec![Relations::default(); calls.len()];
        let mut invocations = Vec::new();
        let by_group = sorted(calls, &|call| (call.group.into(), call.invoked));
        for group in by_group.chunk_by(|one, other| calls[*one].group == calls[*other].group) {
            // Unanswered calls gain nothing by exchanging their times with each other.
            let has_answer = group.iter().any(|index| calls[*index].is_answered());
            for part in group.chunks(if has_answer { group.len() } else { 1 }) {
                let first = invocations.len();
                for &index in part {
                    relations[index].first = first;
                    relations[index].last = first + part.len() - 1;
                    invocations.push(calls[index].invoked);
                }
            }
        }
        let mut previous: Option<usize> = None;
        for index in sorted(calls, &|call| (call.what.fingerprint, call.group)) {
            let equal = previous.filter(|other| calls[*other].what.fingerprint == calls[index].what.fingerprint);
            let equal = equal.map(|other| relations[other]);
            let own = &mut relations[index];
            own.kind = equal.map_or(index, |other| other.kind);
            own.kind_in_group = equal.filter(|it| it.first == own.first).map_or(index, |it| it.kind_in_group);
            previous = Some(index);
        }
        let mut by_effect = sorted(calls, &|call| (call.sets().unwrap_or(0), call.group));
        by_effect.retain(|index| calls[*index].sets().is_some());
        Self {
            calls,
            relations,
            invocations,
            by_preference: sorted(calls, &|call| ((!call.is_answered()).into(), call.overwrites().into())),
            by_deadline: sorted(calls, &|call| (call.deadline.into(), call.invoked)),
            by_need: sorted(calls, &|call| (call.needs().unwrap_or(0), call.deadline)),
            by_effect,
        }
    }

    /// An order with all answered calls, as their indices and the states after them.
    pub fn run(&self, start: &Point<O::State>, steps_max: usize) -> Result<Vec<(usize, O::State)>, Fit> {
        let mut tries = 0;
        let placed = vec![0; self.calls.len().div_ceil(64)];
        let mut nodes = vec![Node { origin: None, point: start.clone(), placed, answered: 0, tried: 0 }];
        let mut visited: SortedMap<u64, Vec<usize>> = SortedMap::new();
        let mut stack = VecDeque::from([0]);
        while let Some(at) = stack.pop_back() {
            let Some(rest) = self.rest(&nodes[at]) else { continue };
            if rest.horizon == Time::MAX {
                return Ok(path(&nodes, at));
            }
            let follows_guess = nodes[at].origin.is_some_and(|(_, call)| !self.calls[call].is_answered());
            let moves = self.moves(&nodes[at].point.state, &rest, follows_guess);
            while let Some(&index) = moves.get(nodes[at].tried) {
                nodes[at].tried += 1;
                tries += 1;
                if nodes.len() + tries / TRIES_PER_STEP > steps_max {
                    return Err(Fit::Undecided);
                }
                let Some(next) = self.extend(&nodes[at], (at, index), rest.invoked[index]) else { continue };
                let similar = visited.get_or_insert_with(fingerprint_of(&(next.answered, &next.point.state)), Vec::new);
                let is_subset = |other: &usize| nodes[*other].placed.iter().zip(&next.placed).all(|(a, b)| a & !b == 0);
                if similar.iter().any(is_subset) {
                    continue;
                }
                similar.push(nodes.len());
                if nodes[at].tried < moves.len() {
                    stack.push_back(at);
                }
                // Nothing guides a chain of unanswered calls with unknown effects, so short chains are tried first.
                let call = &self.calls[index];
                if follows_guess && !call.is_answered() && call.what.effect == Effect::Unknown {
                    stack.push_front(nodes.len());
                } else {
                    stack.push_back(nodes.len());
                }
                nodes.push(next);
                break;
            }
        }
        Err(Fit::Violated)
    }

    fn extend(&self, node: &Node<O::State>, (at, index): (usize, usize), invoked: Time) -> Option<Node<O::State>> {
        let call = &self.calls[index];
        let state =
            call.what.step(&node.point.state).filter(|state| call.is_answered() || *state != node.point.state)?;
        let mut placed = node.placed.clone();
        placed[index / 64] |= 1 << (index % 64);
        let answered = if call.is_answered() { node.answered ^ fingerprint_of(&(index as u64)) } else { node.answered };
        let point = Point { state, time: node.point.time.max(invoked) };
        Some(Node { origin: Some((at, index)), point, placed, answered, tried: 0 })
    }

    /// `None` if some response is left without an invocation before it.
    fn rest(&self, node: &Node<O::State>) -> Option<Rest> {
        let len = self.calls.len();
        let mut taken = vec![0; len];
        for (index, relations) in self.relations.iter().enumerate() {
            taken[relations.first] += usize::from(node.has(index));
        }
        let mut reserved = taken.clone();
        let mut rest =
            Rest { is_left: vec![false; len], invoked: vec![0; len], horizon: Time::MAX, first_deadline: Time::MAX };
        for &index in self.by_deadline.iter().filter(|index| !node.has(**index)) {
            let call = &self.calls[index];
            let first = self.relations[index].first;
            if call.is_answered() {
                if self.invocations[first + reserved[first]] > call.deadline {
                    return None;
                }
                reserved[first] += 1;
                rest.horizon = rest.horizon.min(call.deadline);
            } else if call.deadline < node.point.time {
                continue;
            }
            rest.is_left[index] = true;
            rest.invoked[index] = self.invocations[first + taken[first]];
            rest.first_deadline = rest.first_deadline.min(call.deadline);
        }
        Some(rest)
    }

    /// The answered calls whose needs no remaining call can meet in time: the most urgent for each label.
    fn unsupplied(&self, rest: &Rest, demand: &Demand) -> Vec<(usize, u64)> {
        let mut found = Vec::new();
        let mut previous = None;
        let mut sources = &self.by_effect[..];
        for &index in self.by_need.iter().filter(|index| rest.is_left[**index] && !demand.has_unknown_effect) {
            let call = &self.calls[index];
            let Some(label) = call.needs().filter(|label| call.is_answered() && previous != Some(*label)) else {
                continue;
            };
            previous = Some(label);
            while let [first, others @ ..] = sources
                && (!rest.is_left[*first] || self.calls[*first].sets() < Some(label.saturating_sub(demand.slack)))
            {
                sources = others;
            }
            let mut near = sources.iter().take_while(|source| self.calls[**source].sets() <= Some(label));
            if !near.any(|&source| source != index && rest.is_left[source] && rest.invoked[source] <= call.deadline) {
                found.push((index, label));
            }
        }
        found
    }

    /// The calls that are worth placing next. `follows_guess` says whether the last one was unanswered.
    fn moves(&self, state: &O::State, rest: &Rest, follows_guess: bool) -> Vec<usize> {
        let calls = self.calls;
        let label = calls[0].what.operation.label(state);
        let is_ready = |index: usize| rest.is_left[index] && rest.invoked[index] <= rest.horizon;
        let demand_of = |is_meant: &dyn Fn(usize) -> bool| {
            Demand::of(&mut self.by_need.iter().filter(|index| is_meant(**index)).map(|index| &calls[*index]))
        };
        let demand = demand_of(&|index| rest.is_left[index]);
        let unsupplied = self.unsupplied(rest, &demand);
        if unsupplied.iter().any(|(_, needed)| !demand.may_become(label, *needed)) {
            return Vec::new();
        }
        // Placing such a call takes no possibility away from another.
        let is_free = |index: usize| self.invocations[self.relations[index].last] <= rest.first_deadline;
        let kind_of = |index: usize| match is_free(index) {
            true => self.relations[index].kind,
            false => calls.len() + self.relations[index].kind_in_group,
        };
        let mut most_urgent = vec![None; 2 * calls.len()];
        for &index in self.by_deadline.iter().filter(|index| is_ready(**index)) {
            let call = &calls[index];
            if call.needs().is_some_and(|needed| needed != label) || most_urgent[kind_of(index)].is_some() {
                continue;
            }
            if call.is_read() && call.what.step(state).is_none() {
                continue;
            }
            if call.is_read() && (is_free(index) || unsupplied.first() == Some(&(index, label))) {
                return vec![index];
            }
            most_urgent[kind_of(index)] = Some(index);
        }
        let ready_demand = demand_of(&is_ready);
        let mut moves = Vec::new();
        for &preferred in self.by_preference.iter().filter(|index| is_ready(**index)) {
            let Some(index) = most_urgent[kind_of(preferred)].take() else { continue };
            let call = &calls[index];
            let after = match call.what.effect {
                Effect::Sets(after) => after,
                Effect::Adds(amount) => label.saturating_add(amount),
                Effect::Nothing | Effect::Unknown => label,
            };
            let is_lost = |(other, needed): &(usize, u64)| *other != index && !demand.may_become(after, *needed);
            let is_useless = !call.is_answered() && !ready_demand.includes(after);
            if is_useless || (follows_guess && call.overwrites()) || unsupplied.iter().any(is_lost) {
                continue;
            }
            moves.push(index);
            if call.overwrites() && is_free(index) && !demand.includes(label) && !demand.includes(after) {
                break;
            }
        }
        moves
    }
}

fn path<S: Clone>(nodes: &[Node<S>], mut at: usize) -> Vec<(usize, S)> {
    let mut path = Vec::new();
    while let Some((parent, call)) = nodes[at].origin {
        path.push((call, nodes[at].point.state.clone()));
        at = parent;
    }
    path.reverse();
    path
}
