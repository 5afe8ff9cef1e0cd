//! The state space of a question while time stands still: the moves of each state, their successors, and which states
//! the question looks for. The untimed searches differ only in which moves they follow.

use std::cell::{Cell, OnceCell};
use std::sync::Arc;

use super::CheckError;
use super::expand::{Bounds, Enabled};
use super::intern::Interner;
use super::question::Question;
use super::requests::RequestRows;
use super::scope::Scope;
use super::state::{Cluster, State, Transition};
use super::tables::{Id, Move};
use crate::info::PropertyKind;
use crate::model::Model;
use crate::node::{ClusterView, Finding, NodeId};
use crate::timeline::Cursor;
use crate::world::{Action, Status, World};

/// The actions with which a schedule can start at a frame, in a deterministic order.
///
/// # Errors
/// A frame or a question that cannot be searched.
pub fn enabled_actions<P: Model>(start: &Cursor<P>, question: Question<P>) -> Result<Vec<Action<P>>, CheckError> {
    let mut space = Space::new(start, Question { first: None, ..question })?;
    let row = space.root();
    let mut enabled = Vec::new();
    let state = space.state(&row);
    space.enabled(state, true, &mut enabled);
    Ok(enabled.iter().filter_map(|step| space.interner.action(start.world(), step.cause(state))).collect())
}

/// The states that are reachable from a frame within a question's scope.
pub(super) struct Space<P: Model> {
    pub start: Cursor<P>,
    pub question: Question<P>,
    pub interner: Interner<P>,
    pub nodes: usize,
    /// The question's whole scope.
    pub bounds: Bounds,
    /// The ids of the properties by their indices; `None` for one that is not checked.
    invariants: Vec<Option<&'static str>>,
    /// Whether an invariant could not be checked in some state.
    pub has_given_up: Cell<bool>,
    /// The indices of the protocol's `sometimes` conditions that are looked for, and that no state has met yet.
    pub unreached: Vec<usize>,
}

impl<P: Model> Space<P> {
    pub fn new(start: &Cursor<P>, question: Question<P>) -> Result<Self, CheckError> {
        question.properties.iter().try_for_each(|id| check_invariant(start, id))?;
        check_start(start, if question.goal.is_some() { &[] } else { &question.properties })?;
        let ids = start.properties().map(|(property, _)| property.id);
        let invariants = ids.map(|id| question.properties.contains(&id).then_some(id)).collect();
        let interner = Interner::new(&question, start.world().rules());
        let nodes = start.world().roster().len();
        let bounds = Bounds {
            scope: question.scope,
            steps_max: u32::MAX,
            requests: RequestRows::all_fixed(question.requests.len()),
            lost_disks_max: start.world().system_model().lost_disks_max,
            are_requests_ordered: true,
        };
        Ok(Self {
            start: start.clone(),
            question,
            interner,
            nodes,
            bounds,
            invariants,
            has_given_up: Cell::new(false),
            unreached: Vec::new(),
        })
    }

    /// Drops all interned values, which invalidates all rows.
    pub fn clear(&mut self) {
        let tried = self.interner.tried;
        self.interner = Interner::new(&self.question, self.start.world().rules());
        self.interner.tried = tried;
    }

    /// Turns symmetry reduction on if it applies. Call it while nothing is interned.
    pub fn try_symmetry(&mut self) {
        let world = self.start.world();
        // Only in a fresh cluster are equal machines sure to be images of each other: later ones may name nodes.
        let is_fresh = world.frame() == self.nodes as u64
            && world.network().envelopes_len() == 0
            && !world.network().has_connections()
            && world.network().cuts().next().is_none();
        let machines = || world.machines().map(|(_, machine)| (machine.fingerprint(), machine.own()));
        let are_equal = machines().all(|machine| Some(machine) == machines().next());
        // A goal and a prescribed first step may name nodes.
        let is_anonymous = self.question.goal.is_none() && self.question.first.is_none();
        if P::is_symmetric(world.rules()) && self.nodes > 1 && is_fresh && are_equal && is_anonymous {
            self.interner.ignores_contact = true;
            let row = self.root();
            let root = self.state(&row);
            self.interner.assume_symmetry(root.machines(), root.observer());
        }
    }

    /// The row of a frame at which schedules start.
    pub fn row_of(&mut self, frame: &Cursor<P>) -> Vec<Id> {
        let counters = self.question.goal.as_ref().map(|goal| goal.counters()).unwrap_or_default();
        self.interner.row(frame, Scope::default(), &counters)
    }

    /// The row of the start state.
    pub fn root(&mut self) -> Vec<Id> {
        self.row_of(&self.start.clone())
    }

    /// The first state in `rows`.
    pub fn state<'r>(&self, rows: &'r [Id]) -> State<'r> {
        State::split(rows, self.nodes).expect("a row was written there").0
    }

    /// Replaces the contents of `enabled` with the moves of a state, except for requests that their node ignores.
    pub fn enabled(&mut self, state: State<'_>, is_root: bool, enabled: &mut Vec<Enabled>) {
        let interner = &mut self.interner;
        interner.tables.enabled(&self.bounds, state, enabled);
        enabled.retain(|step| {
            !matches!(step.what, Move::Request(_)) || {
                let effect = interner.effect(step.cause(state));
                !interner.tables.effects[effect as usize].is_idle
            }
        });
        if is_root && let Some(first) = self.question.first {
            *enabled = enabled.get(first).copied().into_iter().collect();
        }
    }

    pub fn transition(&mut self, state: State<'_>, step: Enabled) -> Transition {
        let effect = self.interner.effect(step.cause(state));
        Transition { effect, observer: self.interner.observer_after(state.observer(), effect), taken: step.taken }
    }

    /// Appends the row of a successor to `rows`. Returns whether it violates a property or reaches the goal.
    pub fn write(&mut self, state: State<'_>, transition: Transition, rows: &mut Vec<Id>) -> bool {
        let start = rows.len();
        let tables = &self.interner.tables;
        tables.write_after(state, transition, rows);
        let is_checked = self.question.goal.is_some() || tables.effects[transition.effect as usize].is_checked;
        is_checked && self.is_target(&rows[start..], tables.cluster(self.state(&rows[start..])))
    }

    /// The world of a state, without its messages.
    pub fn world(&self, state: State<'_>) -> World<P> {
        let mut world = self.interner.worlds[state.links() as usize].clone();
        for interned in state.machines().iter().map(|id| &self.interner.machines[*id as usize]) {
            world.put_machine(interned.node, Arc::clone(&interned.machine));
        }
        world
    }

    /// Whether the first state in `rows`, whose cluster this is, violates a property or reaches the goal.
    pub fn is_target(&mut self, rows: &[Id], cluster: Cluster) -> bool {
        let checked = &self.interner.tables.checked;
        let key = if self.question.goal.is_some() { cluster.whole } else { cluster.observed };
        let is_target = !checked.contains(key) && {
            let state = self.state(rows);
            let mut unreached = std::mem::take(&mut self.unreached);
            unreached.retain(|condition| !self.view(state, |cluster| P::is_reached(cluster, *condition)));
            self.unreached = unreached;
            match &self.question.goal {
                Some(goal) => {
                    let is_violated = |id: &str| self.violates(state, &|invariant| invariant == id);
                    let counters = &self.interner.observers[state.observer() as usize].counters;
                    goal.is_reached(&self.world(state), counters, &is_violated)
                }
                None => self.violates(state, &|_| true),
            }
        };
        if !is_target {
            self.interner.tables.checked.add(key);
            self.interner.tables.checked.add(cluster.whole);
        }
        is_target
    }

    /// Shows a state to `look` as the properties see it.
    fn view<T>(&self, state: State<'_>, look: impl FnOnce(ClusterView<'_, P>) -> T) -> T {
        let world = &self.interner.worlds[state.links() as usize];
        let interned = |id: Id| &self.interner.machines[id as usize];
        let is_running = |node: NodeId| interned(state.machines()[node.index()]).machine.status() == Status::Running;
        let reaches = |from: NodeId, to: NodeId| is_running(from) && is_running(to) && world.network().is_up(from, to);
        let machines = state.machines().iter().map(|id| interned(*id));
        look(ClusterView {
            running: machines.filter_map(|it| Some((it.node, it.machine.state()?))).collect(),
            reaches: &reaches,
            seen: &self.interner.observers[state.observer() as usize].observer,
            roster: world.roster(),
            rules: world.rules(),
            params: world.params(),
            since: None,
            groups: OnceCell::new(),
        })
    }

    /// Whether a state violates one of the question's invariants that `is_selected` accepts.
    fn violates(&self, state: State<'_>, is_selected: &dyn Fn(&str) -> bool) -> bool {
        let is_asked = |index: usize| self.invariants[index].is_some_and(is_selected);
        let (findings, _) = self.view(state, |cluster| P::check(cluster, None, &is_asked));
        if findings.iter().any(|finding| matches!(finding, Finding::Unchecked { .. })) {
            self.has_given_up.set(true);
        }
        findings.iter().any(|finding| matches!(finding, Finding::Broken { .. }))
    }
}

/// Fails unless the property with this id exists and is an invariant.
fn check_invariant<P: Model>(start: &Cursor<P>, id: &str) -> Result<(), CheckError> {
    let found = start.properties().find(|(property, _)| property.id == id);
    let (property, _) = found.ok_or_else(|| CheckError::NoSuchProperty(id.to_owned()))?;
    if property.kind == PropertyKind::Safety { Ok(()) } else { Err(CheckError::NotAlways(property.id)) }
}

/// Fails if the network is not deterministic, or if one of the invariants is already violated.
fn check_start<P: Model>(start: &Cursor<P>, invariants: &[&str]) -> Result<(), CheckError> {
    let world = start.world();
    let options = &world.network().options;
    if options.loss + options.duplication > 0
        || world.network().own_options().next().is_some()
        || world.chaos().is_some()
    {
        return Err(CheckError::Nondeterministic);
    }
    let violated = start.properties().find(|(property, status)| {
        matches!(status.finding, Finding::Broken { .. }) && invariants.contains(&property.id)
    });
    violated.map_or(Ok(()), |(property, _)| Err(CheckError::BrokenAlready(property.id)))
}
