//! Random walks in which time passes, for a protocol that the other walks cannot explore: its timers fire only on time,
//! it reads its clock, or its messages are never late.
//!
//! A walk is a short sequence of moves. One move lets time pass, so timers fire in the order of their deadlines. Others
//! send a request, inject a fault, hold back the messages on some links, or deliver a message that was held back. After
//! each move a few messages arrive, or all of them. Each walk draws its own weights for the moves, because a move that
//! is rare among many kinds is common among a few (swarm testing, Groce et al. 2012).

use super::faults::Faults;
use crate::network::{DELAY_MS_MAX, EnvelopeId, SimRng};
use crate::node::{AnswerKind, NodeId};
use crate::timed::Runner;
use crate::timed::fault_kinds::{HEAL, REBOOT, REQUEST, SPLIT, TIMEOUT, WIPE};
use crate::timed::template::{chance, pick};
use crate::world::Action;

/// The lengths of walks, in moves, and the events after which one ends early. Many short walks find more than a few
/// long ones, and shrink faster.
const LENGTHS: [u64; 3] = [8, 16, 32];
const EVENTS_MAX: u64 = 600;
/// A message that is held back is delayed for longer than any walk lasts.
pub const HELD_MS: u64 = DELAY_MS_MAX;
/// The events that may follow a move while messages are on their way. A request and its response take two.
const EVENTS_AFTER_MOVE: [u64; 6] = [0, 1, 2, 4, 64, 64];
/// A wait lasts for up to 2 to this power times the longest timer. A protocol may count many ticks for one timeout.
const WAIT_DOUBLINGS_MAX: u64 = 4;
const WAIT_MS_MAX: u64 = HELD_MS / 8;
/// The rounds of a probe, and the least number of them within the longest timer. Drift opens a window of a few tenths.
const PROBE_ROUNDS: [u64; 3] = [1, 4, 12];
const PROBES_PER_UNIT: u64 = 8;
const REQUEST_TRIES: usize = 3;

#[derive(Clone, Copy)]
enum Move {
    /// The lines of this template.
    Inject(&'static str),
    Request,
    /// A request whose node gets its messages late from now on.
    SlowRequest,
    /// Rounds of requests with short waits between them. They show what the nodes believe around a deadline.
    Probe,
    /// A crash, cut or partition, which lasts until a heal.
    Fault,
    Wait,
    /// Waits until a few timers have fired, and sends requests before the next one does.
    Expire,
    /// From now on, the messages on some links of a node are held back.
    SlowLinks,
    /// One message that was held back arrives, or all do and the links are fast again.
    Release,
}

/// Each move with the weights that a walk may give it.
const MOVES: [(Move, &[usize]); 12] = [
    (Move::Request, &[3, 6]),
    (Move::SlowRequest, &[0, 1, 3]),
    (Move::Probe, &[0, 0, 2]),
    (Move::Wait, &[2, 4]),
    (Move::Expire, &[0, 1, 3]),
    (Move::Fault, &[0, 0, 1, 2]),
    (Move::Inject(HEAL), &[1]),
    (Move::Inject(REBOOT), &[0, 0, 1]),
    (Move::Inject(WIPE), &[0, 1]),
    (Move::Inject(TIMEOUT), &[0, 1, 3]),
    (Move::SlowLinks, &[0, 1, 2]),
    (Move::Release, &[1, 3]),
];

/// The shares of the walks in which messages are only late, and of the others that begin with a partition.
const CALM_PERCENT: u32 = 25;
const SPLIT_PERCENT: u32 = 25;

pub struct TimedWalk<'a, 'p> {
    runner: &'a mut Runner<'p>,
    faults: &'a mut Faults,
    rng: &'a mut SimRng,
    /// The shares of all messages that are held back, and lost.
    held_percent: u32,
    lost_percent: u32,
    /// The share of all messages that are duplicated.
    copied_percent: u32,
    slow_links: Vec<(NodeId, NodeId)>,
    /// For how long messages are held back.
    lag_ms: u64,
    /// The newest message whose fate is decided.
    newest: Option<EnvelopeId>,
    /// The end of the last wait, which may lie after the last event.
    waited_ms: u64,
}

impl<'a, 'p> TimedWalk<'a, 'p> {
    fn new(runner: &'a mut Runner<'p>, faults: &'a mut Faults, rng: &'a mut SimRng) -> Self {
        runner.limit_events(EVENTS_MAX);
        Self {
            runner,
            faults,
            rng,
            held_percent: 0,
            lost_percent: 0,
            copied_percent: 0,
            slow_links: Vec::new(),
            lag_ms: HELD_MS,
            newest: None,
            waited_ms: 0,
        }
    }

    pub fn play(runner: &'a mut Runner<'p>, faults: &'a mut Faults, rng: &'a mut SimRng) {
        let mut moves: Vec<Move> = MOVES.iter().flat_map(|(it, weights)| vec![*it; one_of(rng, weights)]).collect();
        // One kind of request may undo what the others have built up, so half of the walks leave some out.
        let requests = faults.requests.clone();
        let some = Vec::from_iter(requests.iter().filter(|_| chance(rng, 65)).cloned());
        if chance(rng, 50) && !some.is_empty() {
            faults.requests = some;
        }
        let mut walk = Self::new(runner, faults, rng);
        if chance(walk.rng, CALM_PERCENT) {
            moves.retain(|it| !matches!(it, Move::Fault | Move::Inject(_)));
            moves.extend([Move::SlowRequest, Move::Probe]);
        } else {
            walk.draw_faults();
        }
        for _ in 0..one_of(walk.rng, &LENGTHS) {
            if walk.runner.is_stopped() {
                break;
            }
            let next = one_of(walk.rng, &moves);
            walk.make(next);
            walk.let_messages_arrive();
        }
        walk.faults.requests = requests;
        // It checks only invariants, so it is complete wherever it ends.
        walk.runner.limit_events(0);
    }

    /// Chooses what is wrong with the network from the start.
    fn draw_faults(&mut self) {
        self.held_percent = one_of(self.rng, &[0, 0, 5, 20]);
        self.lost_percent = one_of(self.rng, &[0, 0, 0, 5, 20]);
        self.copied_percent = one_of(self.rng, &[0, 0, 0, 50, 100]);
        if chance(self.rng, SPLIT_PERCENT) {
            self.inject(SPLIT);
        }
    }

    fn make(&mut self, next: Move) {
        match next {
            Move::Inject(template) => self.inject(template),
            Move::Request => _ = self.request(),
            Move::SlowRequest => {
                if let Some(node) = self.request() {
                    self.slow_links = self.runner.world().roster().ids().map(|peer| (peer, node)).collect();
                    self.draw_lag();
                }
            }
            Move::Probe => self.probe(),
            Move::Fault => {
                let lasting = self.faults.allowed.iter().filter(|kind| kind.lasting > 0 && kind.lines != HEAL);
                if let Some(template) = pick(self.rng, &Vec::from_iter(lasting.map(|kind| kind.lines))) {
                    self.inject(template);
                }
            }
            Move::Wait => self.wait(),
            Move::Expire => self.expire(),
            Move::SlowLinks => self.slow_links(),
            Move::Release => self.release(),
        }
    }

    /// The time of the next line, after all events before it.
    fn line_ms(&mut self) -> u64 {
        let at_ms = self.runner.next_line_ms().max(self.waited_ms);
        self.runner.run_until(at_ms - 1);
        at_ms
    }

    fn inject(&mut self, template: &str) {
        if self.faults.allowed.iter().all(|kind| kind.lines != template) {
            return;
        }
        let at_ms = self.line_ms();
        self.faults.inject(template, at_ms, self.runner, self.rng);
    }

    /// Sends requests until one is not refused at once, and returns its node.
    fn request(&mut self) -> Option<NodeId> {
        (0..REQUEST_TRIES).find_map(|_| {
            self.inject(REQUEST);
            let step = self.runner.run.step()?;
            step.node.filter(|_| step.replies.iter().all(|(_, answer)| answer.kind() == AnswerKind::Done))
        })
    }

    /// Mostly a part of the longest timer: a message that is only late arrives before anyone has given up on it.
    fn draw_lag(&mut self) {
        let most_ms = (self.unit_ms() >> self.rng.between(0, 2)).max(2);
        self.lag_ms = if chance(self.rng, 30) { HELD_MS } else { self.rng.between(most_ms / 2, most_ms) };
    }

    /// The time in which the protocol's deadlines are likely to lie.
    fn unit_ms(&mut self) -> u64 {
        self.faults.note_timers(self.runner);
        // A node that reads its clock needs no timer for a deadline.
        let is_unknown = self.faults.timer_ms_max == 0
            || (self.runner.world().system_model().has_local_clock && chance(self.rng, 50));
        let unit_ms = if is_unknown { self.runner.timeout_ms / 8 } else { self.faults.timer_ms_max };
        unit_ms.min(WAIT_MS_MAX)
    }

    fn probe(&mut self) {
        let pause_ms = self.unit_ms() / PROBES_PER_UNIT;
        for _ in 0..one_of(self.rng, &PROBE_ROUNDS) {
            for _ in 0..self.runner.world().roster().len() {
                self.request();
                self.let_messages_arrive();
            }
            let end_ms = self.line_ms() + self.rng.between(pause_ms / 2, pause_ms);
            while self.step(end_ms - 1) {}
            self.waited_ms = end_ms;
        }
    }

    /// Waits for a random time, or until something happens that the properties can see.
    fn wait(&mut self) {
        let unit_ms = self.unit_ms();
        let ends_at_change = chance(self.rng, 40);
        let doublings = if ends_at_change { WAIT_DOUBLINGS_MAX } else { self.rng.between(0, WAIT_DOUBLINGS_MAX) };
        let longest_ms = unit_ms.saturating_mul(1 << doublings).min(WAIT_MS_MAX);
        let end_ms = self.line_ms() + self.rng.between(longest_ms / 2, longest_ms);
        while self.step(end_ms - 1) {
            if ends_at_change && self.runner.run.step().is_some_and(|step| step.key_fields.0 != step.key_fields.1) {
                return;
            }
        }
        self.waited_ms = end_ms;
    }

    fn expire(&mut self) {
        let end_ms = self.line_ms() + 2 * self.unit_ms();
        let nodes = self.runner.world().roster().len() as u64;
        let mut timers = self.rng.between(1, nodes);
        while timers > 0 && self.step(end_ms) {
            timers -= u64::from(self.runner.run.step().is_some_and(|step| matches!(step.action, Action::Fire { .. })));
        }
        for _ in 0..self.rng.between(1, nodes) {
            self.request();
        }
    }

    fn slow_links(&mut self) {
        let nodes = Vec::from_iter(self.runner.world().roster().ids());
        let Some(&node) = pick(self.rng, &nodes) else { return };
        let peers = if chance(self.rng, 50) { vec![one_of(self.rng, &nodes)] } else { nodes };
        let (is_outward, is_inward) = one_of(self.rng, &[(true, false), (false, true), (true, true)]);
        if chance(self.rng, 30) {
            self.draw_lag()
        } else {
            self.lag_ms = HELD_MS
        }
        self.slow_links.clear();
        for peer in peers {
            self.slow_links.extend(is_outward.then_some((node, peer)));
            self.slow_links.extend(is_inward.then_some((peer, node)));
        }
    }

    fn release(&mut self) {
        let at_ms = self.line_ms();
        let world = self.runner.world();
        let held = world.network().envelopes().filter(|it| is_held(it.due_ms, at_ms));
        let mut deliveries = Vec::from_iter(held.map(|it| Action::Deliver { envelope: it.id }));
        if chance(self.rng, 50) {
            self.slow_links.clear();
        } else {
            deliveries.retain(|delivery| world.check(delivery).is_ok());
            deliveries = Vec::from_iter(pick(self.rng, &deliveries).cloned());
        }
        for delivery in deliveries {
            self.runner.apply(at_ms, delivery);
        }
    }

    fn let_messages_arrive(&mut self) {
        for _ in 0..one_of(self.rng, &EVENTS_AFTER_MOVE) {
            self.decide_fates();
            let world = self.runner.world();
            let first_ms = world.network().due().next().map(|(due_ms, _)| due_ms);
            let Some(due_ms) = first_ms.filter(|due_ms| !is_held(*due_ms, world.now_ms())) else { return };
            self.runner.step(due_ms);
        }
    }

    fn step(&mut self, until_ms: u64) -> bool {
        self.decide_fates();
        self.runner.step(until_ms)
    }

    /// Decides for each new message whether it is held back, lost or duplicated.
    fn decide_fates(&mut self) {
        if self.runner.world().network().envelopes().all(|it| Some(it.id) <= self.newest) {
            return;
        }
        let at_ms = self.line_ms();
        let newest = self.newest;
        let sent = self.runner.world().network().envelopes().filter(|it| Some(it.id) > newest);
        for (envelope, link, due_ms) in Vec::from_iter(sent.map(|it| (it.id, (it.from, it.to), it.due_ms))) {
            self.newest = Some(envelope);
            if self.slow_links.contains(&link) || chance(self.rng, self.held_percent) {
                // On an ordered link it may be waiting behind another already.
                if !is_held(due_ms, at_ms) {
                    self.runner.apply(at_ms, Action::Delay { envelope, by_ms: self.lag_ms });
                }
            } else if chance(self.rng, self.lost_percent) {
                self.runner.apply(at_ms, Action::Drop { envelope });
            } else if self.copied_percent > 0 && chance(self.rng, self.copied_percent) {
                self.runner.apply(at_ms, Action::Duplicate { envelope });
            }
        }
        // Copies are left alone.
        self.newest = self.runner.world().network().envelopes().map(|it| it.id).max().max(self.newest);
    }
}

fn is_held(due_ms: u64, now_ms: u64) -> bool {
    due_ms > now_ms + HELD_MS / 4
}

fn one_of<T: Copy>(rng: &mut SimRng, items: &[T]) -> T {
    *pick(rng, items).expect("the list is not empty")
}
