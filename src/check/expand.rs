//! The hot loop: lists the enabled moves of a state and computes their successors from the [`Tables`] alone.
//!
//! Where the tables lack an entry, the result says which. Only the search's own thread adds entries, in breadth-first
//! order, so it makes no difference which thread expanded a state or how old its copy of the tables was.

use super::requests::RequestRows;
use super::scope::{Budget, Scope};
use super::state::{NO_MESSAGE, State, Transition};
use super::symmetry::Orbit;
use super::tables::{Cause, Id, Move, Tables, observer_key};
use crate::world::Status;

/// Which moves are allowed.
#[derive(Clone, Copy)]
pub(super) struct Bounds {
    pub scope: Scope,
    /// The most budgeted steps of all kinds together.
    pub steps_max: u32,
    /// The layout of the question's requests.
    pub requests: RequestRows,
    /// The most disks that are lost.
    pub lost_disks_max: u8,
    /// Whether the n-th request of a schedule is the n-th of the question. Otherwise it is any of them.
    pub are_requests_ordered: bool,
}

/// A move that is enabled in a state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Enabled {
    /// The index of the node whose machine it affects.
    pub node: u16,
    pub what: Move,
    /// As in [`Transition`].
    pub taken: u32,
}

impl Enabled {
    #[inline]
    pub fn cause(self, state: State<'_>) -> Cause {
        Cause { links: state.links(), machine: state.machines()[usize::from(self.node)], what: self.what }
    }
}

/// An entry that the tables lack.
#[derive(Clone, Copy)]
pub(super) enum Missing {
    Effect(Cause),
    /// The observer after an observation.
    Observer {
        before: Id,
        observation: Id,
    },
    /// The permutations of the observer after a cause.
    Orbit {
        before: Id,
        cause: Cause,
        after: Id,
    },
}

/// How the states of one depth are expanded.
pub(super) struct Level {
    pub nodes: usize,
    pub bounds: Bounds,
    /// If set, only these moves are made.
    pub only: Option<Vec<Enabled>>,
    /// Whether to skip moves that change nothing, apart from consuming a datagram or a budget. Whatever can follow such
    /// a move is possible without it, so no shortest counterexample has one.
    pub skips_idle_moves: bool,
    /// Whether the successors are only checked, because they are at the maximum depth. Then their messages and budgets
    /// do not matter, and each cluster is needed once.
    pub checks_only: bool,
    /// Whether the successors are at the maximum depth, and so are never expanded.
    pub is_last: bool,
    /// Whether every step needs a check, and not only those after which the simulator checks the properties.
    pub has_goal: bool,
}

#[derive(Clone, Copy)]
pub(super) struct Successor {
    /// That of the canonical form under symmetry reduction; that of the cluster if the level `checks_only`.
    pub fingerprint: u64,
    /// Its observer is that of the canonical form.
    pub transition: Transition,
    /// The index of the permutation that gives the canonical form. 0 is the identity.
    pub permutation: u8,
    /// Whether its row is needed, to expand it later or to check its cluster.
    pub needs_row: bool,
}

/// A move whose successor the tables could not give.
#[derive(Clone, Copy)]
pub(super) struct Unknown {
    /// Its place in [`Batch::successors`].
    index: usize,
    /// Where its state starts among the batch's rows.
    offset: usize,
    step: Enabled,
    /// With `observer`, all that is needed to add the missing entries. Reading the row would be a cache miss.
    pub cause: Cause,
    pub observer: Id,
}

/// The successors of some consecutive states.
#[derive(Default)]
pub(super) struct Batch {
    /// `None` for one that is unknown, or was and need not be followed.
    pub successors: Vec<Option<Successor>>,
    pub unknown: Vec<Unknown>,
    /// For each state, the index after its last successor.
    pub ends: Vec<usize>,
    enabled: Vec<Enabled>,
}

impl Tables {
    /// Replaces the contents of `batch` with the successors of the states in `rows`.
    pub fn expand(&self, level: &Level, rows: &[Id], batch: &mut Batch) {
        let Batch { successors, unknown, ends, enabled } = batch;
        successors.clear();
        unknown.clear();
        ends.clear();
        let mut offset = 0;
        while let Some((state, rest)) = State::split(&rows[offset..], level.nodes) {
            self.enabled_at(level, state, enabled);
            for &step in enabled.iter() {
                match self.successor(level, state, step) {
                    Ok(None) => {}
                    Ok(successor) => successors.push(successor),
                    Err(_) => {
                        let cause = step.cause(state);
                        let observer = state.observer();
                        unknown.push(Unknown { index: successors.len(), offset, step, cause, observer });
                        successors.push(None);
                    }
                }
            }
            ends.push(successors.len());
            offset = rows.len() - rest.len();
        }
    }

    /// Computes the unknown successors of a batch, once the tables have all that they need.
    pub fn complete(&self, level: &Level, rows: &[Id], batch: &mut Batch) {
        for unknown in &batch.unknown {
            let (state, _) = State::split(&rows[unknown.offset..], level.nodes).expect("a row starts there");
            let successor = self.successor(level, state, unknown.step);
            batch.successors[unknown.index] = successor.ok().expect("the missing entries were added");
        }
    }

    /// The effect of a cause, and the observer after it with its orbit; `None` if the search need not follow the move.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub fn look_up(&self, level: &Level, cause: Cause, before: Id) -> Result<Option<(Id, Id, Orbit)>, Missing> {
        let id = self.effect_of(cause)?;
        let effect = &self.effects[id as usize];
        let is_ignored_request = effect.is_idle && effect.budget == Some(Budget::Requests);
        if is_ignored_request || (level.checks_only && !effect.is_checked && !level.has_goal) {
            return Ok(None);
        }
        let observer = self.observer_after(before, id)?;
        if level.skips_idle_moves && effect.is_idle && !effect.uses_channels && observer == before {
            return Ok(None);
        }
        let orbit = match &self.symmetry {
            Some(symmetry) if !level.checks_only => {
                symmetry.orbit(observer).ok_or(Missing::Orbit { before, cause, after: observer })?
            }
            _ => Orbit { representative: observer, permutations: 1 },
        };
        Ok(Some((id, observer, orbit)))
    }

    /// `None` if the search need not follow the move.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub fn successor(&self, level: &Level, state: State<'_>, step: Enabled) -> Result<Option<Successor>, Missing> {
        let Some((effect, observer, orbit)) = self.look_up(level, step.cause(state), state.observer())? else {
            return Ok(None);
        };
        let mut transition = Transition { effect, observer, taken: step.taken };
        let mut best = Successor { fingerprint: u64::MAX, transition, permutation: 0, needs_row: !level.is_last };
        if level.is_last && (self.effects[effect as usize].is_checked || level.has_goal) {
            let fingerprint = self.cluster_fingerprint_after(state, transition);
            best.needs_row = !self.checked.contains(fingerprint);
            if level.checks_only {
                return Ok(best.needs_row.then_some(Successor { fingerprint, ..best }));
            }
        }
        // The canonical form has the representative of the observer's orbit, and then the smallest fingerprint.
        transition.observer = orbit.representative;
        let mut permutations = orbit.permutations;
        best.transition = transition;
        while permutations != 0 {
            let permutation = permutations.trailing_zeros() as u8;
            permutations &= permutations - 1;
            let fingerprint = match permutation {
                0 => self.fingerprint_after(state, transition),
                _ => self.permuted_fingerprint_after(state, transition, permutation.into()),
            };
            if fingerprint <= best.fingerprint {
                best.fingerprint = fingerprint;
                best.permutation = permutation;
            }
        }
        Ok(Some(best))
    }

    #[inline]
    pub fn effect_of(&self, cause: Cause) -> Result<Id, Missing> {
        self.effect_ids.get(self.effect_key(cause)).ok_or(Missing::Effect(cause))
    }

    #[inline]
    pub fn observer_after(&self, before: Id, effect: Id) -> Result<Id, Missing> {
        let Some(observation) = self.effects[effect as usize].observation else { return Ok(before) };
        self.observers_after.get(observer_key(before, observation)).ok_or(Missing::Observer { before, observation })
    }

    /// Replaces the contents of `enabled` with the moves that a level makes in a state.
    #[inline]
    pub fn enabled_at(&self, level: &Level, state: State<'_>, enabled: &mut Vec<Enabled>) {
        self.enabled(&level.bounds, state, enabled);
        if let Some(only) = &level.only {
            enabled.retain(|step| only.contains(step));
        }
    }

    /// Replaces the contents of `enabled` with the moves of a state, in a deterministic order.
    pub fn enabled(&self, bounds: &Bounds, state: State<'_>, enabled: &mut Vec<Enabled>) {
        enabled.clear();
        let used = state.used();
        let machines = state.machines();
        let has_steps_left = used.sum() < bounds.steps_max;
        let allows = |budget: Budget| has_steps_left && used.of(budget) < bounds.scope.of(budget);
        let mut previous = u64::MAX;
        for (taken, message) in (0..).zip(state.messages()) {
            // One of several equal datagrams represents them all, and a channel delivers its oldest message first.
            let key = self.sort_key(*message);
            if std::mem::replace(&mut previous, key) == key {
                continue;
            }
            let info = &self.messages[*message as usize];
            if self.machines[machines[usize::from(info.to)] as usize].moves.status != Status::Paused {
                enabled.push(Enabled { node: info.to, what: Move::Deliver(*message), taken });
            }
            if info.may_duplicate && allows(Budget::Duplicates) {
                enabled.push(Enabled { node: info.to, what: Move::Duplicate(*message), taken });
            }
            if info.may_drop {
                enabled.push(Enabled { node: info.to, what: Move::Drop(*message), taken });
            }
        }
        let next_request = Id::from(used.of(Budget::Requests));
        let forms = match bounds.are_requests_ordered {
            _ if !allows(Budget::Requests) => 0..0,
            true => next_request..bounds.requests.forms().min(next_request + 1),
            false => 0..bounds.requests.forms(),
        };
        let lost_disks =
            || machines.iter().map(|id| u32::from(self.machines[*id as usize].moves.lost_disks)).sum::<u32>();
        let may_lose_disk = bounds.lost_disks_max > 0 && lost_disks() < bounds.lost_disks_max.into();
        for (node, machine) in (0..).zip(machines) {
            let moves = self.machines[*machine as usize].moves;
            let mut add = |what: Move| enabled.push(Enabled { node, what, taken: NO_MESSAGE });
            match moves.status {
                Status::Running => {
                    if allows(Budget::Timers) {
                        (0..moves.timers).for_each(|timer| add(Move::Fire(timer)));
                    }
                    if moves.has_pending_writes {
                        add(Move::Flush);
                    }
                    if moves.may_crash && allows(Budget::Crashes) {
                        add(Move::Crash);
                    }
                    if may_lose_disk && moves.may_lose_disk && allows(Budget::Crashes) {
                        add(Move::Wipe);
                    }
                    for form in forms.clone().filter(|form| moves.takes(*form)) {
                        add(Move::Request(bounds.requests.index(form, next_request)));
                    }
                }
                Status::Crashed if moves.may_restart && allows(Budget::Restarts) => add(Move::Restart),
                Status::Crashed | Status::Paused | Status::Left => {}
            }
            if allows(Budget::Links) {
                let links = &self.links[state.links() as usize].moves;
                links.iter().filter(|(lower, _)| *lower == node).for_each(|(_, what)| add(*what));
            }
        }
    }
}
