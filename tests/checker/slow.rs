//! The reference search, which clones and steps whole worlds. It is the oracle for the optimized search.

use std::collections::{HashMap, HashSet};

use consensus_lab::node::{Finding, NodeId, fingerprint_of};
use consensus_lab_api::model::Model;
use consensus_lab_check::{Budget, Scope};
use consensus_lab_sim::timeline::Cursor;
use consensus_lab_sim::world::{Action, CrashCause, Status, World};

/// The result of a search.
#[derive(Debug, PartialEq, Eq)]
pub struct Found {
    /// The number of states reached up to each depth.
    pub states_by_line: Vec<u64>,
    /// The number of transitions.
    pub generated: u64,
    /// The length of the shortest counterexample.
    pub broken: Option<u32>,
}

/// The reference search's configuration.
pub struct Slow<'q, P: Model> {
    pub scope: Scope,
    pub properties: &'q [&'static str],
    pub requests: &'q [P::Request],
    pub lines_max: u32,
}

impl<P: Model> Slow<'_, P> {
    pub fn search(&self, start: &Cursor<P>) -> Found {
        let mut met = HashSet::from([self.key(start, Scope::default())]);
        let mut found = Found { states_by_line: Vec::new(), generated: 0, broken: None };
        let mut level = vec![(start.clone(), Scope::default())];
        while !level.is_empty() && found.states_by_line.len() < self.lines_max as usize {
            let mut next = Vec::new();
            for (run, used) in &level {
                for (action, used) in self.moves(run.world(), *used) {
                    let mut after = run.clone();
                    after.take(run.world().now_ms(), action.clone()).expect("the step is enabled");
                    if matches!(action, Action::Request { .. }) && is_idle(run, &after) {
                        continue;
                    }
                    found.generated += 1;
                    if !met.insert(self.key(&after, used)) {
                        continue;
                    }
                    if self.is_broken(&after) {
                        found.broken = Some(found.states_by_line.len() as u32 + 1);
                        return found;
                    }
                    next.push((after, used));
                }
            }
            found.states_by_line.push(met.len() as u64);
            level = next;
        }
        found
    }

    fn moves(&self, world: &World<P>, used: Scope) -> Vec<(Action<P>, Scope)> {
        let spend = |budget: Budget| {
            let more = used.with(budget, used.of(budget) + 1).expect("the scopes of these tests are small");
            more.is_within(self.scope).then_some(more)
        };
        let mut moves = Vec::new();
        let mut known = HashSet::new();
        for envelope in world.network().envelopes() {
            let like = match envelope.over {
                Some(over) => fingerprint_of(&(envelope.from, envelope.to, over)),
                None => fingerprint_of(&(envelope.from, envelope.to, &envelope.content)),
            };
            if !known.insert(like) {
                continue;
            }
            moves.push((Action::Deliver { envelope: envelope.id }, used));
            if let Some(used) = spend(Budget::Duplicates).filter(|_| envelope.over.is_none()) {
                moves.push((Action::Duplicate { envelope: envelope.id }, used));
            }
        }
        if let Some(used) = spend(Budget::Timers) {
            let fires = world.timers().filter(|(.., timer)| !P::is_measured(world.rules(), timer));
            moves.extend(fires.map(|(_, _, node, timer)| (Action::Fire { node, timer }, used)));
        }
        for (node, machine) in world.machines() {
            let crash = (Status::Running, Budget::Crashes, Action::Crash { node, cause: CrashCause::Ordered });
            let restart = (Status::Crashed, Budget::Restarts, Action::Restart { node });
            let request = self.requests.get(usize::from(used.of(Budget::Requests))).cloned();
            let request = request.map(|request| (Status::Running, Budget::Requests, Action::Request { node, request }));
            for (status, budget, action) in [crash, restart].into_iter().chain(request) {
                if let Some(used) = spend(budget).filter(|_| machine.status() == status) {
                    moves.push((action, used));
                }
            }
        }
        moves.extend(spend(Budget::Links).into_iter().flat_map(|used| links(world).map(move |links| (links, used))));
        moves
    }

    fn is_broken(&self, run: &Cursor<P>) -> bool {
        let mut statuses = run.statuses().iter().zip(P::properties(run.world().rules()));
        statuses.any(|(status, property)| {
            self.properties.contains(&property.id) && matches!(status.finding, Finding::Broken { .. })
        })
    }

    /// The key that identifies a state.
    fn key(&self, run: &Cursor<P>, used: Scope) -> u64 {
        let world = run.world();
        let machines: Vec<_> =
            world.machines().map(|(_, machine)| (machine.fingerprint(), machine.contact())).collect();
        let mut messages: HashMap<Option<_>, Vec<u64>> = HashMap::new();
        for envelope in world.network().envelopes() {
            let channel = envelope.over.map(|over| (envelope.from, envelope.to, over));
            messages.entry(channel).or_default().push(fingerprint_of(&(envelope.from, envelope.to, &envelope.content)));
        }
        if let Some(datagrams) = messages.get_mut(&None) {
            datagrams.sort_unstable();
        }
        let mut messages: Vec<_> = messages.into_iter().collect();
        messages.sort_unstable();
        let mut seen = run.seen().clone();
        P::forget(&mut seen, &|property| self.properties.contains(&property));
        fingerprint_of(&(machines, messages, world.links_fingerprint(), seen, used))
    }
}

/// Links that can be cut or healed, if the protocol uses connections.
fn links<P: Model>(world: &World<P>) -> impl Iterator<Item = Action<P>> {
    let nodes: Vec<NodeId> = world.roster().ids().filter(|_| world.network().has_connections()).collect();
    let pairs = nodes.clone().into_iter().flat_map(move |one| nodes.clone().into_iter().map(move |other| (one, other)));
    pairs.filter(|(one, other)| one < other).map(|(one, other)| {
        let links = vec![(one, other), (other, one)];
        let is_whole = links.iter().all(|(from, to)| world.network().is_up(*from, *to));
        if is_whole { Action::Cut { links } } else { Action::Heal { links } }
    })
}

/// Whether a request had no effect.
fn is_idle<P: Model>(before: &Cursor<P>, after: &Cursor<P>) -> bool {
    let print = |run: &Cursor<P>| (run.world().conduct_fingerprint(), run.world().links_fingerprint());
    print(before) == print(after) && after.step().is_none_or(|step| step.replies.is_empty())
}
