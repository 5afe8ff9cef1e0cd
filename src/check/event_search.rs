//! The search over events: a frame, a scope and properties come in; the shortest schedule that breaks one of them goes
//! out, or that there is none.
//!
//! Breadth first, line by line: all schedules of one line are looked at before any of two. Time stands still meanwhile,
//! so any running timer may end next and any message may arrive next; what is not delivered is as good as lost.

use std::cell::OnceCell;
use std::sync::Arc;

use super::intern::{Cause, Id, Move, Parts};
use super::question::Question;
use super::replay::{Find, replay};
use super::scope::{Budget, Scope};
use super::state::{Change, State, print_after, take_apart, write_after};
use super::visited::Visited;
use super::{CheckError, SearchEnd, SearchProgress};
use crate::node::{ClusterView, Demand, Finding, NodeId, Property, Protocol};
use crate::timeline::Cursor;
use crate::world::Status;

/// A search that goes on slice by slice.
pub struct EventSearch<P: Protocol> {
    start: Cursor<P>,
    question: Question<P>,
    laws: Vec<&'static Property<P>>,
    parts: Parts<P>,
    nodes: usize,
    visited: Visited,
    /// From which state and by which effect each state was reached, in the order in which they were met.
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

/// A move of a state, by the place of the machine that it touches.
struct Offer {
    slot: usize,
    what: Move,
    taken: Option<usize>,
    used: Scope,
}

impl<P: Protocol> EventSearch<P> {
    /// Begins at a frame. What chance does on its network must be switched off before.
    ///
    /// # Errors
    /// A frame or a question that cannot be searched.
    pub fn new(start: &Cursor<P>, question: Question<P>) -> Result<Self, CheckError> {
        let laws = question.properties.iter().map(|id| law(id)).collect::<Result<Vec<_>, _>>()?;
        check_start(start, &laws)?;
        let (steps_max, lines_max) = (question.steps_max, question.lines_max);
        let mut search = Self {
            start: start.clone(),
            parts: Parts::new(question.requests.clone(), question.properties.clone()),
            question,
            laws,
            nodes: start.world().roster().len(),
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
        search.begin_again(steps_max, lines_max);
        Ok(search)
    }

    /// Begins again at the same frame with other bounds. What is known of the nodes' steps stays known.
    pub fn begin_again(&mut self, steps_max: u32, lines_max: u32) {
        (self.question.steps_max, self.question.lines_max) = (steps_max, lines_max);
        self.rows = take_apart(&mut self.parts, &self.start, Scope::default());
        (self.at, self.expanded, self.find) = (0, 0, None);
        self.next.clear();
        self.parents = vec![(0, 0)];
        self.visited = Visited::default();
        self.visited.insert(State::first(&self.rows, self.nodes).map_or(0, |(state, _)| state.print()));
        self.progress = SearchProgress { states: 1, ..SearchProgress::default() };
        if lines_max == 0 {
            self.progress.ending = Some(SearchEnd::LinesMax);
        }
    }

    /// What it searches for.
    pub fn question(&self) -> &Question<P> {
        &self.question
    }

    /// Goes on for at most so many states, and says how far it is. Once it has ended nothing changes any more.
    pub fn advance(&mut self, states_max: usize) -> &SearchProgress {
        let mut left = states_max;
        while left > 0 && self.progress.ending.is_none() {
            let rows = std::mem::take(&mut self.rows);
            while let Some((state, rest)) = State::first(&rows[self.at..], self.nodes).filter(|_| left > 0) {
                left -= 1;
                self.at = rows.len() - rest.len();
                let broken = self.expand(state);
                self.expanded += 1;
                if let Some(last) = broken {
                    self.end_broken(last);
                } else if self.bytes() > self.question.bytes_max {
                    self.progress.ending = Some(SearchEnd::OutOfMemory);
                }
                if self.progress.ending.is_some() {
                    break;
                }
            }
            let is_done = self.at == rows.len();
            self.rows = rows;
            if is_done && self.progress.ending.is_none() {
                self.end_line();
            }
        }
        self.progress.states = self.visited.len() as u64;
        self.progress.bytes = self.bytes() as u64;
        self.progress.met = self.parts.met;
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

    /// Looks at all that can happen in a state. The number of a state in which a property is broken, if one is.
    fn expand(&mut self, state: State<'_>) -> Option<u32> {
        let mut offers = std::mem::take(&mut self.offers);
        self.offer(state, &mut offers);
        let broken = offers.iter().find_map(|offer| self.follow(state, offer));
        offers.clear();
        self.offers = offers;
        broken
    }

    /// All that can happen in a state, in an order that is the same everywhere.
    fn offer(&self, state: State<'_>, offers: &mut Vec<Offer>) {
        let (scope, used) = (self.question.scope, state.used());
        let (units, interned) = (&self.parts.units, &self.parts.interned);
        let may_spend = used.sum() < self.question.steps_max;
        let spend = |what: Move| match what.budget() {
            Some(budget) => scope.spend(used, budget).filter(|_| may_spend),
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
                    let asked = used.of(Budget::Requests);
                    if usize::from(asked) < self.question.requests.len() {
                        add(Move::Ask(asked.into()));
                    }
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
        if self.question.scope.of(Budget::Links) == 0 || !network.has_connections() {
            return;
        }
        for peer in (node.0 + 1..self.nodes as u16).map(NodeId) {
            let is_whole = network.is_up(node, peer) && network.is_up(peer, node);
            add(if is_whole { Move::Cut(peer) } else { Move::Heal(peer) });
        }
    }

    /// Goes where an offer leads. The number of the new state if a property is broken there.
    fn follow(&mut self, state: State<'_>, offer: &Offer) -> Option<u32> {
        let machine = state.machines()[offer.slot];
        let effect_id = self.parts.effect(Cause { links: state.links(), machine, what: offer.what });
        // Whoever is asked and does nothing was not asked.
        if matches!(offer.what, Move::Ask(_)) && self.parts.effects[effect_id as usize].is_idle() {
            return None;
        }
        self.progress.generated += 1;
        let seen = self.parts.see(state.seen(), effect_id);
        let effect = &self.parts.effects[effect_id as usize];
        let change = Change { effect, slot: offer.slot, taken: offer.taken, seen, used: offer.used };
        let print = print_after(&self.parts, state, change);
        if !self.visited.insert(print) {
            return None;
        }
        let at = self.next.len();
        write_after(&self.parts, state, change, print, &mut self.next);
        let met = u32::try_from(self.parents.len()).expect("memory ends long before the numbers do");
        self.parents.push((self.expanded, effect_id));
        let is_found =
            if self.question.goal.is_some() { self.is_reached(at) } else { effect.is_watched && self.is_broken(at) };
        is_found.then_some(met)
    }

    /// Whether what is searched for is so in a state of the next level.
    fn is_reached(&self, at: usize) -> bool {
        let (state, _) = State::first(&self.next[at..], self.nodes).expect("a row was written there");
        let mut world = self.parts.links[state.links() as usize].clone();
        for unit in state.machines().iter().map(|id| &self.parts.units[*id as usize]) {
            world.put_machine(unit.node, Arc::clone(&unit.machine));
        }
        self.question.goal.as_ref().is_some_and(|goal| goal.is_reached(&world))
    }

    /// Whether a property is broken in a state of the next level.
    fn is_broken(&self, at: usize) -> bool {
        let (state, _) = State::first(&self.next[at..], self.nodes).expect("a row was written there");
        let world = &self.parts.links[state.links() as usize];
        let unit = |node: NodeId| &self.parts.units[state.machines()[node.index()] as usize];
        let goes = |node: NodeId| unit(node).status == Status::Running;
        let reaches = |from: NodeId, to: NodeId| goes(from) && goes(to) && world.network().is_up(from, to);
        let units = state.machines().iter().map(|id| &self.parts.units[*id as usize]);
        let cluster = ClusterView {
            running: units.filter_map(|unit| Some((unit.node, unit.machine.state()?))).collect(),
            reaches: &reaches,
            seen: &self.parts.seen[state.seen() as usize],
            roster: world.roster(),
            rules: world.rules(),
            params: world.params(),
            since: None,
            groups: OnceCell::new(),
        };
        self.laws.iter().any(|law| matches!((law.check)(&cluster), Finding::Broken { .. }))
    }

    /// All schedules of one line more were looked at.
    fn end_line(&mut self) {
        self.progress.lines += 1;
        self.progress.states_by_line.push(self.visited.len() as u64);
        (self.rows, self.at) = (std::mem::take(&mut self.next), 0);
        if self.rows.is_empty() {
            self.progress.ending = Some(SearchEnd::Exhausted);
        } else if self.progress.lines >= self.question.lines_max {
            self.progress.ending = Some(SearchEnd::LinesMax);
        }
    }

    /// A property is broken in a state: how one comes there, tried out in the run itself.
    fn end_broken(&mut self, mut state: u32) {
        let mut causes = Vec::new();
        while state != 0 {
            let (parent, effect) = self.parents[state as usize];
            causes.push(self.parts.effects[effect as usize].cause);
            state = parent;
        }
        causes.reverse();
        let found = replay(&self.start, &mut self.parts, &causes, (&self.laws, self.question.goal.as_ref()));
        self.progress.ending = Some(match found {
            Ok(find) => {
                self.find = Some(find);
                SearchEnd::Broken
            }
            Err(line) => SearchEnd::Differs(line),
        });
    }

    fn bytes(&self) -> usize {
        let rows = self.rows.capacity() + self.next.capacity();
        self.visited.bytes() + rows * size_of::<Id>() + self.parents.capacity() * size_of::<(u32, Id)>()
    }
}

/// The property with this id, if it must always hold.
fn law<P: Protocol>(id: &str) -> Result<&'static Property<P>, CheckError> {
    let found = P::properties().iter().find(|property| property.id == id);
    let property = found.ok_or_else(|| CheckError::NoSuchProperty(id.to_owned()))?;
    if matches!(property.demand, Demand::Always) { Ok(property) } else { Err(CheckError::NotAlways(property.id)) }
}

/// Whether a search can begin at a frame.
fn check_start<P: Protocol>(start: &Cursor<P>, laws: &[&'static Property<P>]) -> Result<(), CheckError> {
    let world = start.world();
    let options = &world.network().options;
    if options.loss + options.duplication > 0
        || world.network().own_options().next().is_some()
        || world.chaos().is_some()
    {
        return Err(CheckError::Chance);
    }
    let broken = start.standings().iter().zip(P::properties()).find(|(standing, property)| {
        matches!(standing.finding, Finding::Broken { .. }) && laws.iter().any(|law| law.id == property.id)
    });
    broken.map_or(Ok(()), |(_, property)| Err(CheckError::BrokenAlready(property.id)))
}
