//! Plays one round: an event at one node, and the messages that it causes on that node's side of a partition.

use std::ops::Range;
use std::rc::Rc;

use super::RoundSearch;
use super::leads::Lead;
use super::profile::{Fault, Opening, Profile};
use super::trace::{Fate, Trace};
use crate::expand::Enabled;
use crate::model::Presentation;
use crate::node::fingerprint_of;
use crate::tables::{Effect, Move};

/// The draws of a kind of opening, and then of a step of that kind that has an effect.
const OPENING_TRIES: usize = 6;
const STEP_TRIES: usize = 6;
/// Some protocols never stop sending.
const DELIVERIES_PER_NODE_MAX: usize = 12;
/// The hops after which a round may be interrupted. A request and its response take two.
const HOPS: [u8; 8] = [0, 0, 1, 2, 2, 2, 3, 4];
/// The shares of the rounds that begin at the same node as the last, keep its partition, or else cut off the nodes
/// that know most.
const SAME_NODE_PERCENT: u64 = 25;
const SAME_PARTITION_PERCENT: u64 = 35;
const LEAST_OVERLAP_PERCENT: u64 = 50;
/// The shares of the rounds that are interrupted, if the walk has that fault, and that hold back what a node sends to
/// itself.
const INTERRUPTED_PERCENT: u64 = 40;
const NO_LOOPBACK_PERCENT: u64 = 15;
/// The share of the rounds that end with stale messages, if the walk has them, and of those in which their
/// consequences reach all nodes.
const STALE_PERCENT: u64 = 75;
const HEALED_PERCENT: u64 = 30;
/// A restart and an interruption are about as suspicious as a late response.
const RESTART_WEIGHT: u64 = 2;
const INTERRUPTION_WEIGHT: u64 = 2;

/// A walk in rounds.
#[derive(Clone)]
pub struct Path {
    pub trace: Trace,
    /// The nodes that the last round has reached.
    pub side: Vec<u16>,
    pub lead: Lead,
    /// The round that has given the lead, if it can be repeated.
    pub origin: Option<Rc<Origin>>,
    /// The nodes that take no part for now.
    pub absent: Vec<u16>,
    /// The node of the last interrupted round, and the indices of its messages.
    interrupted: Option<(u16, Range<usize>)>,
}

pub struct Origin {
    pub before: Trace,
    pub round: Round,
}

/// The first step of a round.
#[derive(Clone, Copy)]
pub enum First {
    Move(Move),
    /// A stale message, which has already arrived.
    Delivered,
    /// The messages of the interrupted round arrive.
    Resumption,
}

#[derive(Clone)]
pub struct Round {
    pub node: u16,
    first: First,
    pub side: Vec<u16>,
    has_loopback: bool,
    /// The hops after which it is interrupted.
    pub hops: Option<u8>,
    has_duplicates: bool,
    /// Whether its node gets stale messages at the end, when it may be waiting for responses.
    has_stale: bool,
}

impl Round {
    /// One that reaches all nodes, and has no fault.
    pub fn whole(node: u16, first: First, nodes: usize) -> Self {
        let side = (0..nodes as u16).collect();
        Self { node, first, side, has_loopback: true, hops: None, has_duplicates: false, has_stale: false }
    }
}

impl Path {
    pub fn new(trace: Trace) -> Self {
        Self { trace, side: Vec::new(), lead: Lead::default(), origin: None, absent: Vec::new(), interrupted: None }
    }

    pub fn steps(&self) -> usize {
        self.trace.walk.steps.len()
    }

    pub fn note(&mut self, lead: Lead) {
        if lead.weight >= self.lead.weight && lead != self.lead {
            self.lead = lead;
            self.origin = None;
        }
    }
}

impl<P: Presentation> RoundSearch<P> {
    /// Draws a round and plays it.
    pub(super) fn round(&mut self, path: &mut Path, profile: &Profile) {
        let Some((node, first)) = (0..OPENING_TRIES).find_map(|_| self.open(path, profile)) else { return };
        let is_interrupted = profile.has(Fault::Interruption) && self.rng.chance(INTERRUPTED_PERCENT);
        let round = Round {
            node,
            first,
            side: self.draw_side(path, profile, node),
            has_loopback: !self.rng.chance(NO_LOOPBACK_PERCENT),
            hops: is_interrupted.then(|| self.rng.one_of(&HOPS)),
            has_duplicates: profile.has(Fault::Duplicate),
            has_stale: profile.has(Fault::Stale) && self.rng.chance(STALE_PERCENT),
        };
        let is_repeatable = matches!(first, First::Move(_)) && (round.has_stale || round.has_duplicates);
        let before = is_repeatable.then(|| path.trace.clone());
        let earlier = std::mem::take(&mut path.lead);
        let origin = path.origin.take();
        self.play(path, &round);
        if path.lead.weight >= earlier.weight.max(1) {
            path.origin = before.map(|before| Rc::new(Origin { before, round }));
        } else {
            path.lead = earlier;
            path.origin = origin;
        }
        self.remember(path, node);
    }

    pub(super) fn play(&mut self, path: &mut Path, round: &Round) {
        match round.first {
            First::Move(first) => self.begin(path, round.node, first),
            First::Delivered => {}
            First::Resumption => self.resume(path, round),
        }
        self.spread(path, round);
        if let Some(hops) = round.hops.filter(|_| self.rng.chance(50)) {
            // The next messages still reach one node.
            let side = vec![round.node, self.rng.one_of(&round.side)];
            let hops = Some(hops + self.rng.one_of(&[1, 2]));
            self.spread(path, &Round { side, hops, ..*round });
        }
        if round.hops.is_some() {
            self.note_interruption(path, round);
        }
        path.trace.held_end = path.trace.sent.len();
        if round.has_stale {
            let mut rest = Round { hops: None, ..round.clone() };
            if self.rng.chance(HEALED_PERCENT) {
                rest.side = (0..self.space.nodes as u16).collect();
            }
            for _ in 0..self.space.nodes {
                if self.deliver_stale(path, Some(round.node)).is_none() {
                    break;
                }
                self.spread(path, &rest);
            }
        }
        path.trace.held_end = path.trace.sent.len();
        path.side.clone_from(&round.side);
        let walk = &mut path.trace.walk;
        walk.initiator = round.node;
        walk.initiators_end = walk.initiators_end.max(round.node + 1);
        walk.check(&mut self.space);
    }

    fn note_interruption(&self, path: &mut Path, round: &Round) {
        let indices = path.trace.held_end..path.trace.sent.len();
        let mut sent = path.trace.sent[indices.clone()].iter();
        let Some(last) = sent.rfind(|it| it.fate == Fate::InFlight && round.side.contains(&it.to)) else { return };
        let kind = fingerprint_of(&self.space.interner.payload(last.id).map(P::kind));
        // Before the first response, little has happened that could be left half done.
        if last.hops > 2 {
            path.note(Lead { kind, weight: INTERRUPTION_WEIGHT });
        }
        path.interrupted = Some((round.node, indices));
    }

    fn resume(&mut self, path: &mut Path, round: &Round) {
        let Some((_, indices)) = path.interrupted.take() else { return };
        for index in indices {
            let sent = path.trace.sent[index];
            if sent.fate == Fate::InFlight && round.side.contains(&sent.to) {
                path.trace.deliver(&mut self.space, index, true);
            }
        }
    }

    /// The node and the first move of a round. A stale message is delivered at once.
    pub(super) fn open(&mut self, path: &mut Path, profile: &Profile) -> Option<(u16, First)> {
        let opening = self.rng.one_of(&profile.openings);
        if opening == Opening::StaleMessage {
            return self.deliver_stale(path, None).map(|node| (node, First::Delivered));
        }
        if opening == Opening::Resumption {
            // Something else has to happen in between.
            let (node, indices) = path.interrupted.as_ref()?;
            return (indices.end < path.trace.sent.len()).then_some((*node, First::Resumption));
        }
        let walk = &path.trace.walk;
        let mut steps = walk.enabled.clone();
        steps.retain(|step| match step.what {
            _ if path.absent.contains(&step.node) => false,
            Move::Request(index) => {
                opening == Opening::Request && self.verbs[self.space.bounds.requests.form(index) as usize].is_some()
            }
            Move::Fire(_) => opening == Opening::Timer,
            Move::Crash | Move::Wipe | Move::Restart => opening == Opening::Restart,
            _ => false,
        });
        // A restart matters most between two rounds of its node.
        let has_restarted = walk.steps.last().is_some_and(|step| step.cause.what == Move::Restart);
        let is_around_restart = has_restarted || opening == Opening::Restart;
        let stays = self.rng.chance(SAME_NODE_PERCENT * if is_around_restart { 2 } else { 1 });
        let is_symmetric = profile.prefers_first_nodes && self.space.start.world().system_model().parts.is_empty();
        for _ in 0..STEP_TRIES {
            let is_preferred = |at: &usize| match steps[*at].node {
                node if stays => node == walk.initiator,
                node => is_symmetric && opening != Opening::Restart && node <= walk.initiators_end,
            };
            let at = self.rng.pick((0..steps.len()).filter(is_preferred)).or_else(|| self.rng.pick(0..steps.len()))?;
            let step = steps.swap_remove(at);
            let kind = match step.what {
                Move::Request(index) => u64::from(self.space.bounds.requests.form(index)),
                _ => u64::MAX,
            };
            if self.try_step(&path.trace, step, kind, |effect| !effect.is_futile).is_some() {
                return Some((step.node, First::Move(step.what)));
            }
        }
        None
    }

    /// The effect of a step, if it is wanted. A new step is costly, so it is seldom tried if its kind has always failed.
    pub(super) fn try_step(
        &mut self,
        trace: &Trace,
        step: Enabled,
        kind: u64,
        is_wanted: impl Fn(&Effect) -> bool,
    ) -> Option<Effect> {
        let cause = step.cause(self.space.state(&trace.walk.row));
        if self.space.interner.tables.effect_of(cause).is_err() {
            let kind = fingerprint_of(&(kind, self.outlines.phase(&self.space, cause.machine)));
            if !self.trials.attempt(kind, || is_wanted(&trace.walk.effect(&mut self.space, step))) {
                return None;
            }
        }
        Some(trace.walk.effect(&mut self.space, step)).filter(is_wanted)
    }

    fn begin(&mut self, path: &mut Path, node: u16, mut first: Move) {
        let trace = &mut path.trace;
        if let Move::Request(index) = first {
            // A round that is repeated later needs a new value.
            let rows = self.space.bounds.requests;
            let earlier = self.space.state(&trace.walk.row).used().of(crate::Budget::Requests);
            first = Move::Request(rows.index(rows.form(index), earlier.into()));
            trace.walk.add_verb(self.verbs[rows.form(index) as usize].unwrap_or_default());
        }
        let before = trace.machine(&self.space, node);
        trace.take(&mut self.space, node, first, 1);
        if first.is_crash() && trace.take(&mut self.space, node, Move::Restart, 1) {
            let has_forgotten = before != trace.machine(&self.space, node);
            if has_forgotten {
                path.note(Lead { kind: fingerprint_of(&(first == Move::Wipe)), weight: RESTART_WEIGHT });
            }
        }
    }

    /// The nodes that a round reaches, with its own.
    fn draw_side(&mut self, path: &Path, profile: &Profile, node: u16) -> Vec<u16> {
        let nodes = self.space.nodes;
        let mut side = Vec::from_iter((0..nodes as u16).filter(|other| *other != node && !path.absent.contains(other)));
        if (1..nodes).contains(&path.side.len()) && self.rng.chance(SAME_PARTITION_PERCENT) {
            side.retain(|other| path.side.contains(other) == path.side.contains(&node));
        } else if !self.rng.chance(profile.connected_percent) {
            let others = if self.rng.chance(profile.minority_percent) {
                self.rng.one_of(&[0, nodes / 2, nodes / 2]).saturating_sub(1)
            } else {
                // A quorum may be larger than a majority.
                self.rng.one_of(&[nodes / 2, nodes / 2, nodes.saturating_sub(2)])
            };
            if self.rng.chance(LEAST_OVERLAP_PERCENT) {
                let trace = &path.trace;
                side.sort_by_key(|other| (*other == trace.walk.initiator, trace.nodes[usize::from(*other)].stepped));
                side.truncate(others);
            }
            while side.len() > others {
                side.remove(self.rng.below(side.len() as u64) as usize);
            }
        }
        side.push(node);
        side
    }

    /// Delivers the round's messages in the order in which they are sent.
    fn spread(&mut self, path: &mut Path, round: &Round) {
        let mut next = path.trace.held_end;
        let loses_earlier = self.rng.chance(50);
        for _ in 0..DELIVERIES_PER_NODE_MAX * self.space.nodes {
            let due = path.trace.sent[next..].iter().position(|sent| {
                sent.fate == Fate::InFlight
                    && round.side.contains(&sent.to)
                    && round.hops.is_none_or(|hops| sent.hops <= hops)
                    && (round.has_loopback || sent.from != sent.to)
            });
            let Some(index) = due.map(|offset| next + offset) else { return };
            path.trace.deliver(&mut self.space, index, loses_earlier);
            if round.has_duplicates
                && let Some(lead) = self.lead_of(&path.trace, index)
            {
                path.trace.deliver(&mut self.space, index, false);
                path.note(lead);
            }
            next = index + 1;
        }
    }
}
