//! Interns the parts of which states are made (machines, messages, links and observers), and caches the steps between
//! them in the [`Tables`].
//!
//! A node's step depends only on its machine, its input and the links. It is therefore computed once, in a
//! [hollow](World::hollow) world, and reused for every state that has those parts.

use std::rc::Rc;
use std::sync::Arc;

use super::Coverage;
use super::expand::Missing;
use super::hash::{FingerprintMap, mix, pair};
use super::question::{Goal, Question};
use super::scope::{Budget, Scope};
use super::symmetry::Symmetry;
use super::tables::{Cause, Effect, Id, LinksInfo, MachineInfo, MachineMoves, MessageInfo, Move, Tables, observer_key};
use crate::model::Model;
use crate::node::{Answer, Event, NodeId, fingerprint_of};
use crate::system_model::{FaultKind, FaultSet, SystemModel};
use crate::timeline::{Cursor, observe};
use crate::world::{Action, CrashCause, InFlight, Machine, World};

/// The estimated size of a machine, a world or an observer with its allocations, as measured on small clusters.
const PART_BYTES: usize = 1_500;
/// The estimated size of an effect or a message. `size_of` depends on the width of pointers, and with it a search would
/// reach its memory limit at another state in WebAssembly than natively.
const ENTRY_BYTES: usize = 200;

/// The faults that a search covers by delivering a message late, and by never delivering it.
const LATE: [FaultKind; 2] = [FaultKind::Delay, FaultKind::Pause];
const LOST: [FaultKind; 3] = [FaultKind::Drop, FaultKind::Cut, FaultKind::Partition];

pub(super) struct InternedMachine<P: Model> {
    pub node: NodeId,
    pub machine: Arc<Machine<P>>,
    /// The timers that may fire.
    pub timers: Box<[P::Timer]>,
}

pub(super) struct InternedObserver<P: Model> {
    pub observer: P::Observer,
    /// The counters of the goal.
    pub counters: Box<[u64]>,
    /// Its images under all permutations, if it is the representative of an orbit.
    images: Box<[Id]>,
}

/// What the observer and the goal see of a step. Many steps share one.
struct Observation<P: Model> {
    /// One of the machines that look the same to the observer.
    machine: Id,
    request: Option<P::Request>,
    replies: Vec<(P::Request, Answer)>,
    /// See [`Goal::measure`].
    measured: Vec<u64>,
}

/// Requests, each with its node.
pub type Requests<P> = Vec<(NodeId, <P as Model>::Request)>;
/// The same, each with the text of an answer.
pub type Answers<P> = Vec<(NodeId, <P as Model>::Request, String)>;

pub(super) struct Interner<P: Model> {
    pub tables: Tables,
    pub machines: Vec<InternedMachine<P>>,
    envelopes: Vec<InFlight<P>>,
    /// Hollow worlds that differ in their links.
    pub worlds: Vec<World<P>>,
    /// The world of the last step, with the id of its links. The next step takes it instead of a clone if it can.
    spare_world: Option<(Id, World<P>)>,
    pub observers: Vec<InternedObserver<P>>,
    observations: Vec<Observation<P>>,
    pub coverage: Coverage,
    /// Whether any step has changed what the invariants see of a running node, or has carried out a request.
    pub has_news: bool,
    /// The distinct requests that nodes have got, and those that they have answered as done.
    pub asked: Requests<P>,
    pub done: Answers<P>,
    /// Whether any machine has had a running timer that may be fired, and one that only time fires.
    pub has_free_timers: bool,
    pub has_timed_timers: bool,
    /// The faults that the steps so far stand for.
    pub tried: FaultSet,
    model: &'static SystemModel,
    requests: Vec<P::Request>,
    properties: Vec<&'static str>,
    goal: Option<Rc<dyn Goal<P>>>,
    /// Whether the observer or the goal can remember anything.
    has_history: bool,
    may_change_links: bool,
    /// Whether machines that differ only in the node through which they joined are the same. A script names the first
    /// node as the contact of the others, which would break the symmetry of a protocol that makes no use of it.
    pub ignores_contact: bool,
    channels: Id,
    /// The id of each value, of whatever kind, by its fingerprint.
    ids: FingerprintMap<Id>,
}

impl<P: Model> Interner<P> {
    pub fn new(question: &Question<P>, rules: &P::Rules) -> Self {
        Self {
            tables: Tables::default(),
            machines: Vec::new(),
            envelopes: Vec::new(),
            worlds: Vec::new(),
            spare_world: None,
            observers: Vec::new(),
            observations: Vec::new(),
            coverage: Coverage::default(),
            has_news: false,
            asked: Vec::new(),
            done: Vec::new(),
            has_free_timers: false,
            has_timed_timers: false,
            tried: FaultSet::NONE,
            model: P::system_model(rules),
            requests: question.requests.clone(),
            properties: question.properties.clone(),
            goal: question.goal.clone(),
            has_history: P::has_observer(rules) || question.goal.is_some(),
            may_change_links: question.scope.of(Budget::Links) > 0,
            ignores_contact: false,
            channels: 0,
            ids: FingerprintMap::default(),
        }
    }

    /// An estimate of its memory.
    #[inline]
    pub fn bytes(&self) -> usize {
        let Tables { effects, effect_ids, observers_after, checked, .. } = &self.tables;
        let maps = self.ids.bytes() + effect_ids.bytes() + observers_after.bytes() + checked.bytes();
        let parts = self.machines.len() + self.worlds.len() + self.observers.len();
        maps + (effects.len() + self.envelopes.len()) * ENTRY_BYTES + parts * PART_BYTES
    }

    /// How many steps of nodes and of the observer it has computed.
    pub fn distinct_steps(&self) -> u64 {
        (self.tables.effects.len() + self.observers.len()) as u64
    }

    /// The row of a run's present state, given the budgets that it has used and the goal's counters.
    pub fn row(&mut self, run: &Cursor<P>, used: Scope, counters: &[u64]) -> Vec<Id> {
        let world = run.world();
        let machines: Vec<Id> = world.roster().ids().map(|node| self.machine(world, node)).collect();
        let messages: Vec<Id> = world.clone().take_envelopes().into_iter().map(|it| self.message(it)).collect();
        let links = self.links(world);
        let observer = self.observer(run.seen().clone(), counters);
        self.tables.row((links, observer, used), &machines, &messages)
    }

    /// Turns symmetry reduction on. Only the start state may have been interned, and it has to be symmetric.
    pub fn assume_symmetry(&mut self, machines: &[Id], observer: Id) {
        let symmetry = Symmetry::new(machines, observer);
        self.observers[observer as usize].images = vec![observer; symmetry.order()].into();
        self.tables.symmetry = Some(symmetry);
    }

    /// Computes an entry that the tables lack.
    pub fn compute(&mut self, missing: Missing) {
        match missing {
            Missing::Effect(cause) => self.add_effect(cause),
            Missing::Observer { before, observation } => self.add_observer(before, observation),
            Missing::Orbit { before, cause, after } => self.add_orbit(before, cause, after),
        }
    }

    pub fn effect(&mut self, cause: Cause) -> Id {
        self.resolve(&|tables| tables.effect_of(cause))
    }

    pub fn observer_after(&mut self, before: Id, effect: Id) -> Id {
        self.resolve(&|tables| tables.observer_after(before, effect))
    }

    /// The action of a move in a world. A datagram is identified by its contents; over a connection, the message has to
    /// be the oldest.
    pub fn action(&self, world: &World<P>, Cause { machine, what, .. }: Cause) -> Option<Action<P>> {
        let InternedMachine { node, ref timers, .. } = self.machines[machine as usize];
        let envelope = |message: Id| {
            let wanted = &self.envelopes[message as usize];
            let mut envelopes = world.network().envelopes();
            let found = envelopes.find(|envelope| match wanted.over {
                Some(over) => (envelope.from, envelope.to, envelope.over) == (wanted.from, wanted.to, Some(over)),
                None => envelope.fingerprint() == wanted.fingerprint(),
            });
            found.filter(|envelope| envelope.fingerprint() == wanted.fingerprint()).map(|envelope| envelope.id)
        };
        Some(match what {
            Move::Deliver(message) => Action::Deliver { envelope: envelope(message)? },
            Move::Duplicate(message) => Action::Duplicate { envelope: envelope(message)? },
            Move::Drop(message) => Action::Drop { envelope: envelope(message)? },
            Move::Wipe => Action::Wipe { node },
            Move::Fire(index) => Action::Fire { node, timer: timers.get(index as usize)?.clone() },
            Move::Flush => Action::Flush { node },
            Move::Crash => Action::Crash { node, cause: CrashCause::Ordered },
            Move::Restart => Action::Restart { node },
            Move::Request(index) => Action::Request { node, request: self.requests.get(index as usize)?.clone() },
            Move::Cut(peer) => Action::Cut { links: vec![(node, peer), (peer, node)] },
            Move::Heal(peer) => Action::Heal { links: vec![(node, peer), (peer, node)] },
        })
    }

    fn resolve(&mut self, look_up: &dyn Fn(&Tables) -> Result<Id, Missing>) -> Id {
        loop {
            match look_up(&self.tables) {
                Ok(id) => return id,
                Err(missing) => self.compute(missing),
            }
        }
    }

    // ---- values ----

    fn machine(&mut self, world: &World<P>, node: NodeId) -> Id {
        let machine = world.shared_machine(node).expect("the node is in this world");
        let contact = if self.ignores_contact { None } else { machine.contact() };
        let mut fingerprint = fingerprint_of(&("machine", node, machine.fingerprint(), contact));
        if machine.disk_generation() > 0 {
            fingerprint = fingerprint_of(&(fingerprint, machine.disk_generation()));
        }
        self.ids.get(fingerprint).unwrap_or_else(|| {
            let may_force = world.may_suffer(node, FaultKind::Force);
            let running = machine.timers().filter(|(_, setting)| setting.runs()).map(|(timer, _)| timer);
            let (timers, timed): (Vec<_>, Vec<_>) =
                running.partition(|timer| may_force && !P::is_measured(world.rules(), timer));
            self.has_free_timers |= !timers.is_empty();
            self.has_timed_timers |= !timed.is_empty();
            let timers = timers.into_boxed_slice();
            let refused = (0..u64::BITS).zip(&self.requests).filter(|(_, request)| !world.takes(node, request));
            let moves = MachineMoves {
                status: machine.status(),
                timers: timers.len() as Id,
                has_pending_writes: machine.flushes().next().is_some(),
                may_crash: world.may_suffer(node, FaultKind::Crash),
                may_restart: !machine.is_damaged() && world.may_suffer(node, FaultKind::Restart),
                may_lose_disk: world.may_suffer(node, FaultKind::Wipe),
                lost_disks: machine.disk_generation().try_into().unwrap_or(u8::MAX),
                refused_forms: refused.fold(0, |bits, (form, _)| bits | 1 << form),
            };
            self.coverage.add(node, moves.status, machine.state().map(P::key_fields));
            let observed = machine.state().and_then(P::observed_fingerprint);
            let observed = observed.map_or(fingerprint, |it| mix(it ^ mix(pair(node.0.into(), moves.status as u32))));
            self.tables.machines.push(MachineInfo { fingerprint, observed, moves });
            self.machines.push(InternedMachine { node, machine, timers });
            register(&mut self.ids, fingerprint, self.machines.len())
        })
    }

    fn message(&mut self, envelope: InFlight<P>) -> Id {
        let fingerprint = fingerprint_of(&("message", envelope.fingerprint()));
        self.ids.get(fingerprint).unwrap_or_else(|| {
            let channel = self.channel_key(&envelope).map_or(0, |key| {
                self.channels += Id::from(self.ids.insert(key, self.channels + 1));
                self.ids.get(key).expect("it was just inserted")
            });
            let excluded = self.model.excluded;
            let is_datagram = envelope.over.is_none();
            if !excluded.contains(FaultKind::Delay) {
                self.tried.add(FaultSet::of(&LATE));
            }
            let may_drop = is_datagram && channel != 0 && !excluded.contains(FaultKind::Drop);
            if channel == 0 || may_drop {
                self.tried.add(FaultSet::of(&LOST));
            }
            let may_duplicate = is_datagram && !excluded.contains(FaultKind::Duplicate);
            self.tables.messages.push(MessageInfo { fingerprint, channel, may_duplicate, may_drop, to: envelope.to.0 });
            self.envelopes.push(envelope);
            register(&mut self.ids, fingerprint, self.envelopes.len())
        })
    }

    /// Identifies the messages among which this one keeps its order. If no message may be late, that is all of them.
    fn channel_key(&self, envelope: &InFlight<P>) -> Option<u64> {
        if self.model.excluded.contains(FaultKind::Delay) {
            return Some(fingerprint_of("channel"));
        }
        match envelope.over {
            Some(over) => Some(fingerprint_of(&("channel", envelope.from, envelope.to, over))),
            None => self.model.has_ordered_links.then(|| fingerprint_of(&("channel", envelope.from, envelope.to))),
        }
    }

    fn links(&mut self, world: &World<P>) -> Id {
        let fingerprint = fingerprint_of(&("links", world.links_fingerprint()));
        self.ids.get(fingerprint).unwrap_or_else(|| {
            let network = world.network();
            let mut moves = Vec::new();
            if self.may_change_links {
                for node in world.roster().ids() {
                    for peer in world.roster().ids().filter(|peer| *peer > node) {
                        let links = vec![(node, peer), (peer, node)];
                        if !network.is_up(node, peer) || !network.is_up(peer, node) {
                            if world.tolerates(&Action::Heal { links }) {
                                moves.push((node.0, Move::Heal(peer)));
                            }
                        } else if network.has_connections() && world.tolerates(&Action::Cut { links }) {
                            // Only a connection notices a cut: a datagram that is never delivered is as good as lost.
                            moves.push((node.0, Move::Cut(peer)));
                        }
                    }
                }
            }
            self.tables.links.push(LinksInfo { fingerprint, moves: moves.into() });
            self.worlds.push(world.hollow());
            register(&mut self.ids, fingerprint, self.worlds.len())
        })
    }

    /// Interns the part of an observer that matters to the question's properties.
    fn observer(&mut self, mut observer: P::Observer, counters: &[u64]) -> Id {
        P::forget(&mut observer, &|property| self.properties.contains(&property));
        let fingerprint = fingerprint_of(&("observer", &observer, counters));
        self.ids.get(fingerprint).unwrap_or_else(|| {
            self.observers.push(InternedObserver { observer, counters: counters.into(), images: Box::default() });
            register(&mut self.ids, fingerprint, self.observers.len())
        })
    }

    fn observation(&mut self, observation: Observation<P>) -> Id {
        let Observation { machine, request, replies, measured } = &observation;
        let observed = self.tables.machines[*machine as usize].observed;
        let fingerprint = fingerprint_of(&("observation", observed, request, replies, measured));
        self.ids.get(fingerprint).unwrap_or_else(|| {
            self.observations.push(observation);
            register(&mut self.ids, fingerprint, self.observations.len())
        })
    }

    // ---- steps ----

    /// Under symmetry reduction, also adds the effects of all images of the cause, and verifies them.
    fn add_effect(&mut self, cause: Cause) {
        let Some(mut symmetry) = self.tables.symmetry.take() else { return self.step(cause) };
        let effects: Vec<Id> = symmetry.causes(cause).into_iter().map(|image| self.effect(image)).collect();
        self.tables.symmetry = symmetry.add_effects(&self.tables, cause, &effects).then_some(symmetry);
    }

    /// Takes a step in a world that has only the parts that the step needs, and records its effect.
    fn step(&mut self, cause: Cause) {
        let mut world = match self.spare_world.take() {
            Some((links, world)) if links == cause.links => world,
            _ => self.worlds[cause.links as usize].clone(),
        };
        let InternedMachine { node, ref machine, .. } = self.machines[cause.machine as usize];
        let placeholder = world.shared_machine(node).expect("the node is in this world");
        world.put_machine(node, Arc::clone(machine));
        let mut taken = None;
        if let Some(message) = cause.what.message() {
            world.put_envelope(&self.envelopes[message as usize]);
            taken = Some(self.tables.messages[message as usize]);
        }
        let action = self.action(&world, cause).expect("the move is enabled");
        self.tried.add(world.faults_of(&action));
        let step = world.apply(world.now_ms(), action).expect("the move is enabled");
        let is_checked = step.needs_check();
        let measured = self.goal.as_ref().map(|goal| goal.measure(&step, &world)).unwrap_or_default();
        let first_sent = self.tables.sent.len();
        for envelope in world.take_envelopes() {
            let message = self.message(envelope);
            self.tables.sent.push(message);
        }
        let sent = (first_sent as u32, self.tables.sent.len() as u32);
        let machine = self.machine(&world, node);
        world.put_machine(node, placeholder);
        let links = self.links(&world);
        world.make_hollow();
        self.spare_world = Some((links, world));
        let is_still = (machine, links) == (cause.machine, cause.links) && sent.0 == sent.1;
        let has_answer = !step.replies.is_empty();
        let is_idle = is_still && !has_answer;
        let is_futile = is_still && step.replies.iter().all(|(_, answer)| !matches!(answer, Answer::Done(_)));
        self.has_news |= matches!(step.key_fields, (Some(before), Some(after)) if before != after)
            || (self.has_history && !is_futile && has_answer);
        let request = match step.event {
            Some(Event::Request(request)) => Some(request),
            _ => None,
        };
        if let Some(request) = &request
            && !self.asked.iter().any(|known| known.0 == node && known.1 == *request)
        {
            self.asked.push((node, request.clone()));
        }
        for (request, answer) in &step.replies {
            // Two different answers show that one of them is not that of the initial state.
            let mut known = self.done.iter().filter(|known| known.0 == node && known.1 == *request);
            if let Answer::Done(text) = answer
                && known.next().is_none_or(|first| first.2 != *text && known.next().is_none())
            {
                self.done.push((node, request.clone(), text.clone()));
            }
        }
        let [before, after] = [cause.machine, machine].map(|id| self.tables.machines[id as usize]);
        // The two fingerprints of a machine differ only if the protocol declares what its observer sees.
        let looks_the_same = before.observed == after.observed && after.observed != after.fingerprint;
        let is_news = !looks_the_same || request.is_some() || has_answer || self.goal.is_some();
        let is_observed = self.has_history && is_news && (step.node.is_some() || cause.what.is_crash());
        let observation =
            is_observed.then(|| self.observation(Observation { machine, request, replies: step.replies, measured }));
        self.coverage.restarts |= cause.what == Move::Restart;

        let tables = &mut self.tables;
        let messages = || tables.sent[first_sent..].iter().map(|message| tables.messages[*message as usize]);
        let uses_channels = messages().chain(taken).any(|message| message.channel != 0);
        let delta = messages()
            .fold(tables.machines[machine as usize].fingerprint, |sum, it| sum.wrapping_add(it.fingerprint))
            .wrapping_sub(tables.machines[cause.machine as usize].fingerprint)
            .wrapping_sub(taken.map_or(0, |message| message.fingerprint));
        let node = node.0;
        let budget = cause.what.budget();
        let key = tables.effect_key(cause);
        let effect = Effect {
            delta,
            links,
            machine,
            sent,
            observation,
            node,
            budget,
            is_checked,
            is_idle,
            is_futile,
            has_answer,
            uses_channels,
        };
        tables.effects.push(effect);
        register(&mut tables.effect_ids, key, tables.effects.len());
    }

    fn add_observer(&mut self, before: Id, observation: Id) {
        let InternedObserver { observer, counters, .. } = &self.observers[before as usize];
        let mut observer = observer.clone();
        let mut counters = counters.clone();
        let Observation { machine, request, replies, measured } = &self.observations[observation as usize];
        let InternedMachine { node, machine, .. } = &self.machines[*machine as usize];
        observe::<P>(&mut observer, *node, request.as_ref(), machine.state(), replies);
        if let Some(goal) = &self.goal {
            goal.count(&mut counters, measured);
        }
        let after = self.observer(observer, &counters);
        self.tables.observers_after.insert(observer_key(before, observation), after);
    }

    /// Finds the images of the observer `after` by showing each image of `before`, which is a representative, the
    /// corresponding image of the step.
    fn add_orbit(&mut self, before: Id, cause: Cause, after: Id) {
        let mut symmetry = self.tables.symmetry.take().expect("only symmetry reduction needs orbits");
        let mut images = self.observers[before as usize].images.clone();
        for (image, cause) in images.iter_mut().zip(symmetry.causes(cause)) {
            let effect = self.effect(cause);
            *image = self.observer_after(*image, effect);
        }
        self.tables.symmetry = symmetry.add_orbit(&images).then_some(symmetry);
        self.observers[after as usize].images = images;
    }
}

/// Maps `key` to the id of the last of `len` values, and returns that id.
fn register(ids: &mut FingerprintMap<Id>, key: u64, len: usize) -> Id {
    let id = Id::try_from(len - 1).expect("memory runs out long before ids do");
    ids.insert(key, id);
    id
}
