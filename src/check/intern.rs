//! The parts of which states are made, each kept once: machines, messages, links, what the observer remembers. A part
//! and a move come in, the parts after it go out.
//!
//! A node's step depends on its machine, on what reaches it and on the links, and on nothing else; so it is taken once,
//! in a [hollow](World::hollow) world, and known from then on, whatever else stands in the states that it leads from.

use std::hash::{BuildHasherDefault, Hash, Hasher};
use std::rc::Rc;
use std::sync::Arc;

use super::Met;
use super::question::{Goal, Question};
use super::scope::Budget;
use crate::model::Model;
use crate::node::{Answer, Event, NodeId, fingerprint_of};
use crate::timeline::observe;
use crate::world::{Action, CrashCause, InFlight, Machine, Status, World};

/// What a machine, a world or an observer takes with all that hangs on it: about what was measured of small clusters.
const PART_BYTES: usize = 1_500;
/// Estimated sizes of an [`Effect`] and an [`Interned`]. `size_of` depends on the width of pointers, and with it a
/// search would reach its memory limit at another state in WebAssembly than natively.
const EFFECT_BYTES: usize = 144;
const INTERNED_BYTES: usize = 160;

/// The number of a part among its like.
pub(super) type Id = u32;

/// A machine with its node.
pub(super) struct Unit<P: Model> {
    pub node: NodeId,
    pub machine: Arc<Machine<P>>,
    pub print: u64,
    pub status: Status,
    /// The timers that may end now.
    pub timers: Box<[P::Timer]>,
}

/// A message in flight.
pub(super) struct Interned<P: Model> {
    pub envelope: InFlight<P>,
    pub print: u64,
    /// One direction of one connection, whose messages keep their order; 0 for datagrams.
    pub channel: Id,
}

/// What can happen to a machine, or to its links.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Move {
    Deliver(Id),
    Duplicate(Id),
    /// The oldest writes of the machine are safe.
    Flush,
    /// By its place among the machine's timers.
    Fire(Id),
    Crash,
    Restart,
    /// By its place in the list of requests.
    Ask(Id),
    /// Both ways between this node and another.
    Cut(NodeId),
    Heal(NodeId),
}

impl Move {
    /// What it takes of the scope.
    pub fn budget(self) -> Option<Budget> {
        match self {
            Move::Deliver(_) | Move::Flush => None,
            Move::Duplicate(_) => Some(Budget::Duplicates),
            Move::Fire(_) => Some(Budget::Timers),
            Move::Crash => Some(Budget::Crashes),
            Move::Restart => Some(Budget::Restarts),
            Move::Ask(_) => Some(Budget::Requests),
            Move::Cut(_) | Move::Heal(_) => Some(Budget::Links),
        }
    }
}

/// Where a move was made, and the move itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Cause {
    pub links: Id,
    pub machine: Id,
    pub what: Move,
}

/// What became of the parts that a move has touched.
pub(super) struct Effect<P: Model> {
    pub cause: Cause,
    pub links: Id,
    pub machine: Id,
    /// The messages that it sends, in order. The one that it was about is gone.
    pub posted: Box<[Id]>,
    /// Whether the observer sees anything of it.
    pub is_seen: bool,
    /// Whether properties are looked at again, as in the run itself.
    pub is_watched: bool,
    /// What it means for the counters of the goal.
    measured: Box<[u64]>,
    asked: Option<P::Request>,
    replies: Vec<(P::Request, Answer)>,
}

impl<P: Model> Effect<P> {
    /// Whether it leaves all as it was.
    pub fn is_idle(&self) -> bool {
        self.machine == self.cause.machine
            && self.links == self.cause.links
            && self.posted.is_empty()
            && self.replies.is_empty()
    }
}

/// All parts that a search has met.
pub(super) struct Parts<P: Model> {
    pub units: Vec<Unit<P>>,
    pub interned: Vec<Interned<P>>,
    /// Hollow worlds that differ in their links.
    pub links: Vec<World<P>>,
    links_prints: Vec<u64>,
    pub seen: Vec<P::Observer>,
    /// The counters of the goal that go with each of `seen`.
    pub counters: Vec<Box<[u64]>>,
    seen_prints: Vec<u64>,
    pub effects: Vec<Effect<P>>,
    pub met: Met,
    requests: Vec<P::Request>,
    is_asked: Vec<&'static str>,
    goal: Option<Rc<dyn Goal<P>>>,
    /// Whether the observer or the goal can remember anything.
    has_memory: bool,
    channels: usize,
    /// Each part's number by its fingerprint, whatever kind of part it is.
    ids: Memo<u64, Id>,
    effect_ids: Memo<Cause, Id>,
    seen_ids: Memo<(Id, Id), Id>,
}

impl<P: Model> Parts<P> {
    /// No parts yet. The observer forgets what none of the question's properties needs.
    pub fn new(question: &Question<P>, rules: &P::Rules) -> Self {
        Self {
            units: Vec::new(),
            interned: Vec::new(),
            links: Vec::new(),
            links_prints: Vec::new(),
            seen: Vec::new(),
            seen_prints: Vec::new(),
            effects: Vec::new(),
            met: Met::default(),
            counters: Vec::new(),
            requests: question.requests.clone(),
            is_asked: question.properties.clone(),
            goal: question.goal.clone(),
            has_memory: P::has_observer(rules) || question.goal.is_some(),
            channels: 0,
            ids: Memo::default(),
            effect_ids: Memo::default(),
            seen_ids: Memo::default(),
        }
    }

    /// About how much memory they take.
    pub fn bytes(&self) -> usize {
        let tables = self.ids.capacity() * size_of::<(u64, Id)>()
            + self.effect_ids.capacity() * size_of::<(Cause, Id)>()
            + self.seen_ids.capacity() * size_of::<[Id; 3]>();
        let lists = self.effects.capacity() * EFFECT_BYTES + self.interned.capacity() * INTERNED_BYTES;
        tables + lists + (self.units.len() + self.links.len() + self.seen.len()) * PART_BYTES
    }

    // ---- parts by themselves ----

    /// A machine of a world.
    pub fn unit(&mut self, world: &World<P>, node: NodeId) -> Id {
        let machine = world.shared_machine(node).expect("the node is one of this world's");
        let print = fingerprint_of(&("machine", node, machine.fingerprint(), machine.contact()));
        *self.ids.entry(print).or_insert_with(|| {
            let may_end = |timer: &P::Timer| !P::is_measured(world.rules(), timer);
            let running = machine.alarms().filter(|(_, alarm)| alarm.runs()).map(|(timer, _)| timer);
            let timers = running.filter(may_end).collect();
            let status = machine.status();
            self.met.see(node, status, machine.state().map(P::key_fields));
            self.units.push(Unit { node, machine, print, status, timers });
            id_of(self.units.len())
        })
    }

    pub fn interned(&mut self, envelope: InFlight<P>) -> Id {
        let print = fingerprint_of(&("message", envelope.fingerprint()));
        if let Some(id) = self.ids.get(&print) {
            return *id;
        }
        let channel = envelope.over.map_or(0, |over| {
            let channels = &mut self.channels;
            *self.ids.entry(fingerprint_of(&("channel", envelope.from, envelope.to, over))).or_insert_with(|| {
                *channels += 1;
                id_of(*channels) + 1
            })
        });
        self.interned.push(Interned { envelope, print, channel });
        let id = id_of(self.interned.len());
        self.ids.insert(print, id);
        id
    }

    /// The links of a world in which no message is left.
    pub fn link(&mut self, world: World<P>) -> Id {
        let print = fingerprint_of(&("links", world.links_fingerprint()));
        *self.ids.entry(print).or_insert_with(|| {
            self.links.push(world);
            self.links_prints.push(print);
            id_of(self.links.len())
        })
    }

    /// What the observer remembers, as far as it matters to the properties that are asked for.
    pub fn memory(&mut self, mut seen: P::Observer, counters: &[u64]) -> Id {
        P::forget(&mut seen, &|property| self.is_asked.contains(&property));
        let print = fingerprint_of(&("observer", &seen, counters));
        *self.ids.entry(print).or_insert_with(|| {
            self.seen.push(seen);
            self.counters.push(counters.into());
            self.seen_prints.push(print);
            id_of(self.seen.len())
        })
    }

    pub fn links_print(&self, links: Id) -> u64 {
        self.links_prints[links as usize]
    }

    pub fn seen_print(&self, seen: Id) -> u64 {
        self.seen_prints[seen as usize]
    }

    /// Whether any message goes over a connection.
    pub fn has_channels(&self) -> bool {
        self.channels > 0
    }

    // ---- steps ----

    /// What a move does. It is made once.
    pub fn effect(&mut self, cause: Cause) -> Id {
        if let Some(id) = self.effect_ids.get(&cause) {
            return *id;
        }
        let effect = self.make(cause);
        self.met.restarts |= cause.what == Move::Restart;
        self.effects.push(effect);
        let id = id_of(self.effects.len());
        self.effect_ids.insert(cause, id);
        id
    }

    /// What the observer remembers after an effect.
    pub fn see(&mut self, before: Id, effect: Id) -> Id {
        if !self.has_memory || !self.effects[effect as usize].is_seen {
            return before;
        }
        if let Some(id) = self.seen_ids.get(&(before, effect)) {
            return *id;
        }
        let mut seen = self.seen[before as usize].clone();
        let Effect { machine, asked, replies, measured, .. } = &self.effects[effect as usize];
        let unit = &self.units[*machine as usize];
        observe::<P>(&mut seen, unit.node, asked.as_ref(), unit.machine.state(), replies);
        let mut counters = self.counters[before as usize].clone();
        if let Some(goal) = &self.goal {
            goal.count(&mut counters, measured);
        }
        let id = self.memory(seen, &counters);
        self.seen_ids.insert((before, effect), id);
        id
    }

    /// The action of a move in a world. A message is found there by what it says; over a connection it is the oldest.
    pub fn action(&self, world: &World<P>, Cause { machine, what, .. }: Cause) -> Option<Action<P>> {
        let unit = &self.units[machine as usize];
        let node = unit.node;
        let envelope = |interned: Id| {
            let wanted = &self.interned[interned as usize].envelope;
            let mut envelopes = world.network().envelopes();
            let found = envelopes.find(|envelope| match wanted.over {
                Some(over) => (envelope.from, envelope.to, envelope.over) == (wanted.from, wanted.to, Some(over)),
                None => envelope.fingerprint() == wanted.fingerprint(),
            });
            found.filter(|envelope| envelope.fingerprint() == wanted.fingerprint()).map(|envelope| envelope.id)
        };
        Some(match what {
            Move::Deliver(interned) => Action::Deliver { envelope: envelope(interned)? },
            Move::Duplicate(interned) => Action::Duplicate { envelope: envelope(interned)? },
            Move::Fire(place) => Action::Fire { node, timer: unit.timers.get(place as usize)?.clone() },
            Move::Flush => Action::Flush { node },
            Move::Crash => Action::Crash { node, cause: CrashCause::Ordered },
            Move::Restart => Action::Restart { node },
            Move::Ask(place) => Action::Request { node, request: self.requests.get(place as usize)?.clone() },
            Move::Cut(peer) => Action::Cut { links: vec![(node, peer), (peer, node)] },
            Move::Heal(peer) => Action::Heal { links: vec![(node, peer), (peer, node)] },
        })
    }

    /// Makes a move, the node's step included, in a world that has just the parts that it needs.
    fn make(&mut self, cause: Cause) -> Effect<P> {
        let mut world = self.links[cause.links as usize].clone();
        let (node, machine) = {
            let unit = &self.units[cause.machine as usize];
            (unit.node, Arc::clone(&unit.machine))
        };
        let neutral = world.shared_machine(node).expect("the node is one of this world's");
        world.put_machine(node, machine);
        if let Move::Deliver(interned) | Move::Duplicate(interned) = cause.what {
            world.put_envelope(&self.interned[interned as usize].envelope);
        }
        let action = self.action(&world, cause).expect("the move was found among those that there are");
        let step = world.apply(world.now_ms(), action).expect("a move that is offered can be made");
        let is_watched = step.is_from_outside() || step.key_fields.0 != step.key_fields.1 || !step.replies.is_empty();
        let measured = self.goal.as_ref().map(|goal| goal.measure(&step, &world)).unwrap_or_default().into();
        let asked = match step.event {
            Some(Event::Request(request)) => Some(request),
            _ => None,
        };
        let posted = world.take_envelopes().into_iter().map(|envelope| self.interned(envelope)).collect();
        let machine = self.unit(&world, node);
        world.put_machine(node, neutral);
        Effect {
            cause,
            machine,
            posted,
            links: self.link(world),
            is_seen: step.node.is_some() || cause.what == Move::Crash,
            is_watched,
            measured,
            asked,
            replies: step.replies,
        }
    }
}

fn id_of(len: usize) -> Id {
    u32::try_from(len - 1).expect("memory ends long before the numbers do")
}

/// What is known already. Nobody goes through it in order.
#[expect(clippy::disallowed_types, reason = "its hasher is fixed, so its order is the same in every run")]
type Memo<K, V> = std::collections::HashMap<K, V, BuildHasherDefault<Mixer>>;

/// A hasher for small keys: numbers, and fingerprints, which are mixed already.
#[derive(Clone, Copy, Default)]
pub(super) struct Mixer(u64);

impl Hasher for Mixer {
    fn finish(&self) -> u64 {
        mix(self.0)
    }

    fn write(&mut self, bytes: &[u8]) {
        bytes.iter().for_each(|byte| self.write_u64((*byte).into()));
    }

    fn write_u16(&mut self, value: u16) {
        self.write_u64(value.into());
    }

    fn write_u32(&mut self, value: u32) {
        self.write_u64(value.into());
    }

    fn write_u64(&mut self, value: u64) {
        self.0 = (self.0.rotate_left(26) ^ value).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    }

    fn write_isize(&mut self, value: isize) {
        self.write_u64(value as u64);
    }
}

/// Spreads a number over all bits, in two rounds. Where fingerprints are added, one round is not enough: sums of
/// neighbours meet then, and states are lost in silence.
pub(super) fn mix(number: u64) -> u64 {
    let once = (number ^ (number >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let twice = (once ^ (once >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    twice ^ (twice >> 31)
}
