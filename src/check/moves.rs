//! What can happen while time stands still: a state comes in; its moves, where each leads, and whether that is what is
//! searched for go out. The searches differ only in which moves they follow.

use std::cell::OnceCell;
use std::sync::Arc;

use super::CheckError;
use super::intern::{Cause, Id, Move, Parts};
use super::question::Question;
use super::scope::{Budget, Scope};
use super::state::{Change, State, cluster_print, print_after, take_apart, write_after};
use super::visited::Visited;
use crate::info::PropertyKind;
use crate::model::Model;
use crate::node::{ClusterView, Finding, NodeId};
use crate::timeline::Cursor;
use crate::world::{Action, Status, World};

/// All that a schedule can begin with at a frame, in an order that is the same everywhere.
///
/// # Errors
/// A frame or a question that cannot be searched.
pub fn first_lines<P: Model>(start: &Cursor<P>, question: Question<P>) -> Result<Vec<Action<P>>, CheckError> {
    let mut space = Space::new(start, Question { first: None, ..question })?;
    let (row, mut offers) = (space.row_of(start), Vec::new());
    let state = space.state(&row);
    space.offer(state, true, &mut offers);
    Ok(offers.iter().filter_map(|offer| space.parts.action(start.world(), offer.cause(state))).collect())
}

/// The states that a question allows behind a frame.
pub(super) struct Space<P: Model> {
    pub start: Cursor<P>,
    pub question: Question<P>,
    pub parts: Parts<P>,
    pub nodes: usize,
    /// Whether the n-th request of a schedule is the n-th of the question. Otherwise it is any of them.
    pub are_requests_ordered: bool,
    /// The ids of the invariants, by their indices; `None` for a property that is not asked for.
    invariants: Vec<Option<&'static str>>,
    /// The clusters in which nothing was found. Most states differ from others in their messages alone.
    judged: Visited,
}

/// A move of a state, by the place of the machine that it touches.
#[derive(Clone, Copy)]
pub(super) struct Offer {
    pub slot: usize,
    pub what: Move,
    taken: Option<usize>,
    used: Scope,
}

/// Where an offer leads.
#[derive(Clone, Copy)]
pub(super) struct Successor {
    pub effect: Id,
    pub print: u64,
    offer: Offer,
    seen: Id,
}

impl Offer {
    pub fn cause(self, state: State<'_>) -> Cause {
        Cause { links: state.links(), machine: state.machines()[self.slot], what: self.what }
    }
}

impl<P: Model> Space<P> {
    pub fn new(start: &Cursor<P>, question: Question<P>) -> Result<Self, CheckError> {
        question.properties.iter().try_for_each(|id| check_invariant(start, id))?;
        check_start(start, if question.goal.is_some() { &[] } else { &question.properties })?;
        let ids = start.properties().map(|(property, _)| property.id);
        let invariants = ids.map(|id| question.properties.contains(&id).then_some(id)).collect();
        let (parts, nodes) = (Parts::new(&question, start.world().rules()), start.world().roster().len());
        let (start, judged) = (start.clone(), Visited::default());
        Ok(Self { start, question, parts, nodes, are_requests_ordered: true, invariants, judged })
    }

    /// Forgets all parts. No row of before means anything then.
    pub fn clear(&mut self) {
        (self.parts, self.judged) = (Parts::new(&self.question, self.start.world().rules()), Visited::default());
    }

    /// About how much memory it takes.
    pub fn bytes(&self) -> usize {
        self.parts.bytes() + self.judged.bytes()
    }

    /// The row of a frame at which schedules begin.
    pub fn row_of(&mut self, frame: &Cursor<P>) -> Vec<Id> {
        let counters = self.question.goal.as_ref().map(|goal| goal.counters()).unwrap_or_default();
        take_apart(&mut self.parts, frame, Scope::default(), &counters)
    }

    /// The row of the start.
    pub fn root(&mut self) -> Vec<Id> {
        self.row_of(&self.start.clone())
    }

    /// The first state of some rows.
    pub fn state<'r>(&self, rows: &'r [Id]) -> State<'r> {
        State::first(rows, self.nodes).expect("a row was written there").0
    }

    /// Fills `offers` with what can happen in a state. `is_root`: no line has come before.
    pub fn offer(&mut self, state: State<'_>, is_root: bool, offers: &mut Vec<Offer>) {
        offers.clear();
        self.offer_all(state, offers);
        // Whoever is asked and does nothing was not asked.
        offers.retain(|offer| !matches!(offer.what, Move::Ask(_)) || !self.is_idle(offer.cause(state)));
        if let Some(first) = self.question.first.filter(|_| is_root) {
            *offers = offers.get(first).copied().into_iter().collect();
        }
    }

    /// Where an offer leads.
    pub fn successor(&mut self, state: State<'_>, offer: Offer) -> Successor {
        let effect = self.parts.effect(offer.cause(state));
        let next = Successor { effect, print: 0, offer, seen: self.parts.see(state.seen(), effect) };
        Successor { print: print_after(&self.parts, state, self.change(next)), ..next }
    }

    /// Writes the row of a successor behind others. `true`: it is what is searched for.
    pub fn write(&mut self, state: State<'_>, next: Successor, rows: &mut Vec<Id>) -> bool {
        let at = rows.len();
        write_after(&self.parts, state, self.change(next), next.print, rows);
        let is_watched = self.question.goal.is_some() || self.parts.effects[next.effect as usize].is_watched;
        is_watched && self.is_found(self.state(&rows[at..]))
    }

    /// The world of a state, without its messages.
    pub fn world(&self, state: State<'_>) -> World<P> {
        let mut world = self.parts.links[state.links() as usize].clone();
        for unit in state.machines().iter().map(|id| &self.parts.units[*id as usize]) {
            world.put_machine(unit.node, Arc::clone(&unit.machine));
        }
        world
    }

    fn change(&self, Successor { effect, offer, seen, .. }: Successor) -> Change<'_, P> {
        let Offer { slot, taken, used, .. } = offer;
        Change { effect: &self.parts.effects[effect as usize], slot, taken, seen, used }
    }

    fn is_idle(&mut self, cause: Cause) -> bool {
        let effect = self.parts.effect(cause);
        self.parts.effects[effect as usize].is_idle()
    }

    /// All that can happen in a state, in an order that is the same everywhere.
    fn offer_all(&self, state: State<'_>, offers: &mut Vec<Offer>) {
        let (scope, used) = (self.question.scope, state.used());
        let (units, interned) = (&self.parts.units, &self.parts.interned);
        let spend = |what: Move| match what.budget() {
            Some(budget) => scope.spend(used, budget),
            None => Some(used),
        };
        let mut before = None;
        for (place, id) in state.messages().iter().enumerate() {
            let interned = &interned[*id as usize];
            // Of equal datagrams one stands for all; over a connection the oldest comes first.
            let like = (interned.channel, if interned.channel == 0 { *id } else { 0 });
            if before.replace(like) == Some(like) {
                continue;
            }
            let slot = interned.envelope.to.index();
            if units[state.machines()[slot] as usize].status != Status::Paused {
                offers.push(Offer { slot, what: Move::Deliver(*id), taken: Some(place), used });
            }
            if let Some(used) = spend(Move::Duplicate(*id)).filter(|_| interned.channel == 0) {
                offers.push(Offer { slot, what: Move::Duplicate(*id), taken: Some(place), used });
            }
        }
        for (slot, id) in state.machines().iter().enumerate() {
            let unit = &units[*id as usize];
            let mut add = |what: Move| {
                if let Some(used) = spend(what) {
                    offers.push(Offer { slot, what, taken: None, used });
                }
            };
            match unit.status {
                Status::Running => {
                    (0..unit.timers.len()).for_each(|place| add(Move::Fire(place as Id)));
                    if unit.machine.flushes().next().is_some() {
                        add(Move::Flush);
                    }
                    add(Move::Crash);
                    let next = Id::from(used.of(Budget::Requests));
                    let requests = 0..self.question.requests.len() as Id;
                    requests
                        .filter(|index| !self.are_requests_ordered || *index == next)
                        .map(Move::Ask)
                        .for_each(&mut add);
                }
                Status::Crashed if !unit.machine.is_damaged() => add(Move::Restart),
                Status::Crashed | Status::Paused | Status::Left => {}
            }
            self.offer_links(state, unit.node, &mut add);
        }
    }

    /// Links are cut where a connection would notice: a datagram that is not delivered is as good as lost.
    fn offer_links(&self, state: State<'_>, node: NodeId, add: &mut dyn FnMut(Move)) {
        let network = self.parts.links[state.links() as usize].network();
        if self.question.scope.of(Budget::Links) == 0 {
            return;
        }
        for peer in (node.0 + 1..self.nodes as u16).map(NodeId) {
            let is_whole = network.is_up(node, peer) && network.is_up(peer, node);
            if !is_whole {
                add(Move::Heal(peer));
            } else if network.has_connections() {
                add(Move::Cut(peer));
            }
        }
    }

    fn is_found(&mut self, state: State<'_>) -> bool {
        let print = cluster_print(&self.parts, state);
        if self.judged.contains(print) {
            return false;
        }
        let is_found = match &self.question.goal {
            Some(goal) => {
                let is_broken = |id: &str| self.is_broken(state, &|law| law == id);
                goal.is_reached(&self.world(state), &self.parts.counters[state.seen() as usize], &is_broken)
            }
            None => self.is_broken(state, &|_| true),
        };
        if !is_found {
            self.judged.insert(print);
        }
        is_found
    }

    /// Whether one of the properties that are meant is broken in a state.
    fn is_broken(&self, state: State<'_>, is_meant: &dyn Fn(&str) -> bool) -> bool {
        let world = &self.parts.links[state.links() as usize];
        let unit = |node: NodeId| &self.parts.units[state.machines()[node.index()] as usize];
        let goes = |node: NodeId| unit(node).status == Status::Running;
        let reaches = |from: NodeId, to: NodeId| goes(from) && goes(to) && world.network().is_up(from, to);
        let units = state.machines().iter().map(|id| &self.parts.units[*id as usize]);
        let cluster = ClusterView::<P> {
            running: units.filter_map(|unit| Some((unit.node, unit.machine.state()?))).collect(),
            reaches: &reaches,
            seen: &self.parts.seen[state.seen() as usize],
            roster: world.roster(),
            rules: world.rules(),
            params: world.params(),
            since: None,
            groups: OnceCell::new(),
        };
        let (findings, _) = P::check(cluster, None, &|index| self.invariants[index].is_some_and(is_meant));
        findings.iter().any(|finding| matches!(finding, Finding::Broken { .. }))
    }
}

/// Fails unless the property with this id exists and is an invariant.
fn check_invariant<P: Model>(start: &Cursor<P>, id: &str) -> Result<(), CheckError> {
    let found = start.properties().find(|(property, _)| property.id == id);
    let (property, _) = found.ok_or_else(|| CheckError::NoSuchProperty(id.to_owned()))?;
    if property.kind == PropertyKind::Safety { Ok(()) } else { Err(CheckError::NotAlways(property.id)) }
}

/// Whether a search can begin at a frame.
fn check_start<P: Model>(start: &Cursor<P>, invariants: &[&str]) -> Result<(), CheckError> {
    let world = start.world();
    let options = &world.network().options;
    if options.loss + options.duplication > 0
        || world.network().own_options().next().is_some()
        || world.chaos().is_some()
    {
        return Err(CheckError::Chance);
    }
    let broken = start.properties().find(|(property, standing)| {
        matches!(standing.finding, Finding::Broken { .. }) && invariants.contains(&property.id)
    });
    broken.map_or(Ok(()), |(property, _)| Err(CheckError::BrokenAlready(property.id)))
}
