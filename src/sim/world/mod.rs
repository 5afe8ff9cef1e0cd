//! The world: machines, network, clock and dice, and the one way in which they change.
//!
//! What comes in: an [`Action`] and its time. What goes out: a [`Step`], the record of what it did. [`World::begin`]
//! and [`World::finish`] are the halves of [`World::apply`] around the node's input, because the node may live
//! elsewhere.

mod action;
mod compat;
mod disk;
mod fault_weights;
mod machine;
mod parts;
mod random_faults;

use std::collections::VecDeque;
use std::sync::{Arc, OnceLock};

use crate::collections::{SortedMap, SortedSet};
use crate::model::Model;
use crate::network::{
    Arrival, Cause, DELAY_MS_MAX, Dice, ENVELOPES_MAX, Envelope, EnvelopeId, Network, Options, Payload, Posted,
    Posting, TRAPS_MAX, Treatment,
};
use crate::node::{
    Answer, Context, Delay, Effect, Effects, Event, KeyFields, NodeId, ParamBook, ParamError, Protocol, Roster,
    fingerprint_of, start, step,
};

use random_faults::Storm;

pub use action::{Action, ActionError, COUNTED_MAX, CrashCause};
pub use disk::{Flush, LOST_WRITES_MAX};
pub use fault_weights::{Chaos, Weights};
pub use machine::{Alarm, CLOCK_RANGE, CLOCK_RIGHT, Machine, Own, Status};
pub use parts::InFlight;
pub use random_faults::{Faults, mending};

#[doc(hidden)]
pub use compat::*;

/// The longest time for which faults at random go on: as long as a run lasts, a year.
pub const CHAOS_MS_MAX: u64 = 365 * 24 * 60 * 60 * 1_000;

/// How a world begins.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Beginning<P: Model> {
    /// The number from which all chance is drawn.
    pub seed: u64,
    /// The rules that are on.
    pub rules: P::Rules,
    /// The parameters.
    pub params: P::Params,
    /// How the network treats messages.
    pub network: Options,
}

impl<P: Protocol> Default for Beginning<P> {
    fn default() -> Self {
        Self { seed: 0, rules: P::Rules::default(), params: P::Params::default(), network: Options::default() }
    }
}

/// A whole cluster at one moment. Cloning shares what does not change.
#[derive(Clone, Debug)]
pub struct World<P: Model> {
    now_ms: u64,
    frame: u64,
    /// When something from outside last happened to it.
    disturbed_ms: u64,
    dice: Dice,
    roster: Arc<Roster>,
    machines: Vec<Arc<Machine<P>>>,
    alarms: SortedMap<(u64, u64), (NodeId, P::Timer)>,
    /// Whose writes are safe when, as the disks take their time.
    flushes: SortedMap<(u64, u64), NodeId>,
    network: Network<P::Message>,
    rules: P::Rules,
    params: P::Params,
    /// How long disks take to make a write safe.
    disk_ms: u64,
    /// The faults at random that go on.
    storm: Option<Box<Storm>>,
}

/// What one action did.
#[derive(Clone, Debug)]
pub struct Step<P: Model> {
    /// The frame that it led to: the first action leads to frame 1.
    pub frame: u64,
    /// When it happened, in milliseconds of the run's time.
    pub at_ms: u64,
    /// What happened.
    pub action: Action<P>,
    /// The message that the action was about, as it was.
    pub envelope: Option<Envelope<P::Message>>,
    /// The node that took a step.
    pub node: Option<NodeId>,
    /// What it handled; `None` where it started.
    pub event: Option<Event<P>>,
    /// Why the node did what it did.
    pub notes: Vec<P::Note>,
    /// What clients were answered.
    pub replies: Vec<(P::Request, Answer)>,
    /// Messages that are under way because of it.
    pub posted: Vec<EnvelopeId>,
    /// Messages that did not arrive or did not even leave.
    pub lost: Vec<(Envelope<P::Message>, Cause)>,
    /// What was worth a key frame of the node, before and after; `None` where it had no state.
    pub key_fields: (Option<KeyFields>, Option<KeyFields>),
    /// Whether the node crashed in the middle of it.
    pub is_cut_short: bool,
}

impl<P: Model> Step<P> {
    /// Whether it is no part of a run that nobody disturbs.
    pub fn is_from_outside(&self) -> bool {
        let is_its_own = matches!(
            self.action,
            Action::Deliver { .. } | Action::Fire { .. } | Action::Request { .. } | Action::Flush { .. }
        );
        !is_its_own || self.is_cut_short
    }
}

/// What a node is to do: start from a disk, or handle an event.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "the fields of a variant are named in its sentence")]
pub enum NodeInput<P: Model> {
    Start { disk: P::Durable },
    Event { state: P::State, event: Event<P> },
}

impl<P: Model> NodeInput<P> {
    /// Goes through: the node's step, here and now.
    pub fn pass(self, ctx: &Context<P>) -> (P::State, Effects<P>) {
        match self {
            NodeInput::Start { disk } => start(ctx, &disk),
            NodeInput::Event { state, event } => step(ctx, state, event),
        }
    }
}

/// A half-done action: the world waits for the node.
#[must_use = "a begun action must be finished"]
pub struct Begun<P: Model> {
    step: Step<P>,
    /// Who is to do what, if a node has anything to do.
    pub input: Option<(Context<P>, NodeInput<P>)>,
}

impl<P: Model> World<P> {
    /// A world without nodes.
    pub fn new(beginning: Beginning<P>) -> Self {
        Self {
            now_ms: 0,
            frame: 0,
            disturbed_ms: 0,
            dice: Dice::new(beginning.seed),
            roster: Arc::default(),
            machines: Vec::new(),
            alarms: SortedMap::new(),
            flushes: SortedMap::new(),
            network: Network::new(beginning.network),
            rules: beginning.rules,
            params: beginning.params,
            disk_ms: 0,
            storm: None,
        }
    }

    // ---- what there is ----

    /// The virtual time in milliseconds.
    pub fn now_ms(&self) -> u64 {
        self.now_ms
    }

    /// How many actions led here.
    pub fn frame(&self) -> u64 {
        self.frame
    }

    /// When something from outside last happened: a fault, a join, a switched rule.
    pub fn disturbed_ms(&self) -> u64 {
        self.disturbed_ms
    }

    /// The names of all nodes.
    pub fn roster(&self) -> &Arc<Roster> {
        &self.roster
    }

    /// The rules that are on.
    pub fn rules(&self) -> &P::Rules {
        &self.rules
    }

    /// The parameters.
    pub fn params(&self) -> &P::Params {
        &self.params
    }

    /// The parameters as they stand for all, and for each machine that has some of its own.
    pub fn all_params(&self) -> impl Iterator<Item = P::Params> {
        let own = self.machines.iter().filter(|machine| !machine.own.params.is_empty());
        std::iter::once(self.params.clone()).chain(own.map(|machine| machine.own.params::<P>(&self.params)))
    }

    /// How long disks take to make a write safe.
    pub fn disk_ms(&self) -> u64 {
        self.disk_ms
    }

    /// The faults at random that go on: what is drawn how often, from which seed, and until when.
    pub fn chaos(&self) -> Option<(&Chaos, u64, u64)> {
        self.storm.as_ref().map(|storm| (storm.chaos(), storm.seed, storm.until_ms))
    }

    /// The network.
    pub fn network(&self) -> &Network<P::Message> {
        &self.network
    }

    /// All machines that ever were, in the order of their numbers.
    pub fn machines(&self) -> impl Iterator<Item = (NodeId, &Machine<P>)> {
        self.roster.ids().zip(&self.machines).map(|(id, machine)| (id, &**machine))
    }

    /// One machine.
    pub fn machine(&self, node: NodeId) -> Option<&Machine<P>> {
        self.machines.get(node.index()).map(|machine| &**machine)
    }

    /// The timers that run, soonest first: when due, by which number in the world's numbering, whose, which.
    pub fn alarms(&self) -> impl Iterator<Item = (u64, u64, NodeId, P::Timer)> {
        self.alarms.iter().map(|(&(due_ms, number), (node, timer))| (due_ms, number, *node, timer.clone()))
    }

    /// The writes that are not safe yet, soonest first: when they are, by which number in the world's numbering, whose.
    pub fn flushes(&self) -> impl Iterator<Item = (u64, u64, NodeId)> {
        self.flushes.iter().map(|(&(due_ms, number), &node)| (due_ms, number, node))
    }

    /// When the next of the faults at random happens, and by which number in the world's numbering.
    pub fn next_fault(&self) -> Option<(u64, u64)> {
        self.storm.as_ref().map(|storm| (storm.due_ms(), storm.number))
    }

    /// What surrounds a node's step now.
    pub fn context(&self, node: NodeId) -> Option<Context<P>> {
        Some(self.context_on(self.machine(node)?, node, &self.roster))
    }

    fn context_on(&self, machine: &Machine<P>, node: NodeId, roster: &Arc<Roster>) -> Context<P> {
        let (cluster, params) = (Arc::clone(&machine.cluster), machine.own.params::<P>(&self.params));
        let mut ctx = Context::from_settings(node, cluster, Arc::clone(roster), self.rules.clone(), params);
        ctx.contact = machine.contact;
        ctx.is_disk_slow = machine.own.disk_ms.unwrap_or(self.disk_ms) > 0 || !machine.flushes.is_empty();
        ctx.buggify = self.storm.as_ref().map(|storm| storm.buggify()).unwrap_or_default();
        ctx
    }

    /// A fingerprint of everything but clock, dice and numbering.
    pub fn fingerprint(&self) -> u64 {
        let machines: Vec<u64> = self.machines.iter().map(|machine| machine.fingerprint()).collect();
        let print = fingerprint_of(&(machines, self.network.fingerprint(), &self.rules, &self.params));
        // A world in which all machines and links are alike has the print that it always had.
        let links: Vec<_> = self.network.own_options().collect();
        let is_own = |machine: &Machine<P>| machine.own != Own::default();
        let own: Vec<_> = self.machines().filter(|(_, machine)| is_own(machine)).map(|(id, m)| (id, &m.own)).collect();
        let chaos = self.storm.as_ref().map(|storm| storm.chaos());
        if links.is_empty() && own.is_empty() && self.disk_ms == 0 && chaos.is_none() {
            return print;
        }
        fingerprint_of(&(print, links, own, self.disk_ms, chaos))
    }

    /// The same of what nodes, timers, disks and messages are, whatever the rules and the parameters.
    pub fn conduct_fingerprint(&self) -> u64 {
        let machines: Vec<u64> = self.machines.iter().map(|machine| machine.fingerprint()).collect();
        fingerprint_of(&(machines, self.network.fingerprint()))
    }

    // ---- how it changes ----

    /// Takes an action at its time: the node's step included, here and now.
    ///
    /// # Errors
    /// An action that cannot be taken; the world is unchanged then.
    pub fn apply(&mut self, at_ms: u64, action: Action<P>) -> Result<Step<P>, ActionError> {
        let mut begun = self.begin(at_ms, action)?;
        let outcome = begun.input.take().map(|(ctx, input)| input.pass(&ctx));
        Ok(self.finish(begun, outcome))
    }

    /// The event that an action would bring to a node at a time, if it brings one. Nothing changes.
    pub fn preview(&self, at_ms: u64, action: &Action<P>) -> Option<(NodeId, Event<P>)> {
        match action {
            Action::Deliver { envelope } => {
                let envelope = self.network.envelope(*envelope)?;
                let arrival = self.network.arrival(envelope, self.is_running(envelope.to));
                Some((envelope.to, event_of(arrival)?))
            }
            Action::Fire { node, timer } if !self.is_too_early(*node, timer, at_ms.max(self.now_ms)) => {
                Some((*node, Event::Timer(timer.clone())))
            }
            Action::Request { node, request } if self.is_running(*node) => {
                Some((*node, Event::Request(request.clone())))
            }
            _ => None,
        }
    }

    /// What [`Action::Befall`] would come to at a time; `None` where it hits nobody. Nothing changes.
    pub fn preview_fault(&self, at_ms: u64) -> Option<Action<P>> {
        let drawn = self.storm.clone()?.next(self, at_ms.max(self.now_ms))?;
        self.check(&drawn).is_ok().then_some(drawn)
    }

    /// The disk of the node that an action would start, and what surrounds it then. Nothing changes.
    pub fn preview_start(&self, action: &Action<P>) -> Option<(Context<P>, P::Durable)> {
        self.check(action).ok()?;
        let (node, contact) = match action {
            Action::Spawn { name, contact, cluster } => {
                let mut roster = Roster::clone(&self.roster);
                let node = roster.add(name).ok()?;
                let machine = Machine::new(&self.rules, cluster.as_slice().into(), *contact);
                return Some((self.context_on(&machine, node, &Arc::new(roster)), machine.disk));
            }
            Action::Restart { node } => (*node, None),
            Action::Start { node, contact, .. } => (*node, *contact),
            _ => return None,
        };
        let machine = self.machine(node)?;
        let disk = machine.sound.as_ref().unwrap_or(&machine.disk).clone();
        let mut ctx = self.context(node)?;
        ctx.contact = contact;
        Some((ctx, disk))
    }

    /// Whether an action can be taken. Everything that can go wrong goes wrong here.
    ///
    /// # Errors
    /// Why it cannot.
    pub fn check(&self, action: &Action<P>) -> Result<(), ActionError> {
        let machine_of = |node: NodeId| self.machine(node).ok_or(ActionError::NoSuchNode);
        let name_of = |node: NodeId| self.roster.name(node).to_owned();
        let running = |node: NodeId| match machine_of(node)?.status {
            Status::Running => Ok(()),
            Status::Paused => Err(ActionError::Paused(name_of(node))),
            Status::Crashed | Status::Left => Err(ActionError::NotRunning(name_of(node))),
        };
        let alarm_of = |node: NodeId, timer: &P::Timer| {
            let alarms = &machine_of(node)?.alarms;
            alarms.get(timer).copied().ok_or_else(|| ActionError::NoSuchTimer(name_of(node)))
        };
        match action {
            Action::Duplicate { .. } if !self.network.has_room() => Err(ActionError::NoRoom(ENVELOPES_MAX)),
            Action::Deliver { envelope } | Action::Drop { envelope } | Action::Duplicate { envelope } => {
                let envelope = self.network.envelope(*envelope).ok_or(ActionError::NoSuchEnvelope)?;
                match action {
                    Action::Deliver { .. } if self.network.waits(envelope) => {
                        Err(ActionError::Paused(name_of(envelope.to)))
                    }
                    Action::Drop { .. } if matches!(envelope.content, Payload::Refuse) => {
                        Err(ActionError::OwnWait(name_of(envelope.to)))
                    }
                    _ => Ok(()),
                }
            }
            Action::Delay { envelope, by_ms } => {
                self.network.envelope(*envelope).ok_or(ActionError::NoSuchEnvelope)?;
                if *by_ms > DELAY_MS_MAX { Err(ActionError::TooLate(DELAY_MS_MAX)) } else { Ok(()) }
            }
            Action::Fire { node, timer } => running(*node).and_then(|()| alarm_of(*node, timer).map(drop)),
            Action::Hold { node, timer } if P::is_measured(&self.rules, timer) => {
                alarm_of(*node, timer)?;
                Err(ActionError::Measured(name_of(*node)))
            }
            Action::Hold { node, timer } => match alarm_of(*node, timer)?.held_ms {
                None => Ok(()),
                Some(_) => Err(ActionError::NoSuchTimer(name_of(*node))),
            },
            Action::Release { node, timer } => match alarm_of(*node, timer)?.held_ms {
                None => Err(ActionError::NotHeld(name_of(*node))),
                Some(_) => Ok(()),
            },
            Action::Request { node, .. } => match machine_of(*node)?.status {
                Status::Left => Err(ActionError::HasLeft(name_of(*node))),
                _ => Ok(()),
            },
            Action::Pause { node } => running(*node),
            Action::Crash { node, .. } | Action::Leave { node } => match machine_of(*node)?.status {
                Status::Running | Status::Paused => self.check_loss(*node, action),
                Status::Crashed if matches!(action, Action::Leave { .. }) => Ok(()),
                Status::Crashed | Status::Left => Err(ActionError::NotRunning(name_of(*node))),
            },
            Action::Resume { node } => match machine_of(*node)?.status {
                Status::Paused => Ok(()),
                _ => Err(ActionError::NotPaused(name_of(*node))),
            },
            Action::Wipe { node } => machine_of(*node).map(drop),
            Action::Restart { node } | Action::Start { node, .. } => {
                let machine = machine_of(*node)?;
                let (contact, is_truncated) = match action {
                    Action::Start { contact, is_truncated, .. } => (*contact, *is_truncated),
                    _ => (None, false),
                };
                contact.map_or(Ok(()), |contact| machine_of(contact).map(drop))?;
                match (machine.status, machine.is_damaged()) {
                    (Status::Running | Status::Paused, _) => Err(ActionError::Running(name_of(*node))),
                    _ if contact == Some(*node) => Err(ActionError::OneEnd),
                    (_, true) if !is_truncated => Err(ActionError::Damaged(name_of(*node))),
                    (_, false) if is_truncated => Err(ActionError::NotDamaged(name_of(*node))),
                    _ => Ok(()),
                }
            }
            Action::CrashAfter { node, envelopes } => {
                running(*node)?;
                if *envelopes > COUNTED_MAX { Err(ActionError::BadCount) } else { Ok(()) }
            }
            Action::Spare { node } => match machine_of(*node)?.crash_after {
                Some(_) => Ok(()),
                None => Err(ActionError::NothingToSpare(name_of(*node))),
            },
            Action::Corrupt { node, nth } => {
                let machine = machine_of(*node)?;
                if *nth == 0 {
                    Err(ActionError::BadWrites)
                } else if machine.is_damaged() {
                    Err(ActionError::DamagedAlready(name_of(*node)))
                } else if *nth > machine.journal.len() {
                    Err(ActionError::TooFewWrites(name_of(*node), machine.journal.len()))
                } else {
                    Ok(())
                }
            }
            Action::Flush { node } => {
                running(*node)?;
                let has_some = !machine_of(*node)?.flushes.is_empty();
                if has_some { Ok(()) } else { Err(ActionError::NothingToFlush(name_of(*node))) }
            }
            Action::Disk { node, latency_ms } => {
                node.map_or(Ok(()), |node| machine_of(node).map(drop))?;
                if latency_ms.is_some_and(|ms| ms > DELAY_MS_MAX) {
                    Err(ActionError::TooLate(DELAY_MS_MAX))
                } else {
                    Ok(())
                }
            }
            Action::Clock { node, speed } => {
                machine_of(*node)?;
                if CLOCK_RANGE.contains(speed) { Ok(()) } else { Err(ActionError::BadClock) }
            }
            Action::Spawn { name, contact, .. } => {
                self.roster.check(name)?;
                contact.map_or(Ok(()), |contact| machine_of(contact).map(drop))
            }
            Action::Cut { links } | Action::Heal { links } | Action::Link { links, .. } => {
                if let Action::Link { settings, .. } = action {
                    let mut options = self.network.options.clone();
                    settings.iter().try_for_each(|(id, value)| options.set(id, value))?;
                }
                links.iter().try_for_each(|(from, to)| {
                    machine_of(*from)?;
                    machine_of(*to)?;
                    if from == to { Err(ActionError::OneEnd) } else { Ok(()) }
                })
            }
            Action::Trap { trap } => {
                [trap.from, trap.to].into_iter().flatten().try_for_each(|node| machine_of(node).map(drop))?;
                match trap.what {
                    _ if trap.nth.is_some_and(|nth| !(1..=COUNTED_MAX).contains(&nth)) => Err(ActionError::BadCount),
                    Treatment::Delay { by_ms } if by_ms > DELAY_MS_MAX => Err(ActionError::TooLate(DELAY_MS_MAX)),
                    _ if self.network.traps().len() >= TRAPS_MAX => Err(ActionError::TooManyTraps),
                    _ => Ok(()),
                }
            }
            Action::Untrap { kind, link } => {
                [link.0, link.1].into_iter().flatten().try_for_each(|node| machine_of(node).map(drop))?;
                if self.network.has_traps(kind, *link) { Ok(()) } else { Err(ActionError::NoSuchTrap) }
            }
            Action::Chaos { for_ms, .. } => {
                if *for_ms > CHAOS_MS_MAX {
                    Err(ActionError::TooLate(CHAOS_MS_MAX))
                } else {
                    Ok(())
                }
            }
            Action::Calm | Action::Befall => self.storm.as_ref().map_or(Err(ActionError::IsCalm), |_| Ok(())),
            Action::ParamAt { node, setting } => {
                let machine = machine_of(*node)?;
                let attempt = |setting| machine.own.check_param::<P>(&self.params, setting);
                Ok(setting.as_ref().map_or(Ok(()), attempt)?)
            }
            Action::Partition { groups } => {
                let mut seen = SortedSet::new();
                groups.iter().flatten().try_for_each(|node| {
                    machine_of(*node)?;
                    if seen.insert(*node) { Ok(()) } else { Err(ActionError::InTwoGroups(name_of(*node))) }
                })
            }
            Action::Merge => Ok(()),
            Action::Switch { rule, .. } => {
                if *rule < P::rule_count(&self.rules) {
                    Ok(())
                } else {
                    Err(ActionError::NoSuchRule)
                }
            }
            Action::Param { id, value } => Ok(P::set_param(&mut self.params.clone(), id, value)?),
            Action::Network { id, value } => Ok(self.network.options.clone().set(id, value)?),
        }
    }

    /// The first half of [`apply`](Self::apply): all that happens before the node's step.
    ///
    /// # Errors
    /// An action that cannot be taken; the world is unchanged then.
    pub fn begin(&mut self, at_ms: u64, action: Action<P>) -> Result<Begun<P>, ActionError> {
        self.check(&action)?;
        self.now_ms = self.now_ms.max(at_ms);
        self.frame += 1;
        let action = if action == Action::Befall { self.befall() } else { action };
        let mut step = Step {
            frame: self.frame,
            at_ms: self.now_ms,
            action: action.clone(),
            envelope: None,
            node: None,
            event: None,
            notes: Vec::new(),
            replies: Vec::new(),
            posted: Vec::new(),
            lost: Vec::new(),
            key_fields: (None, None),
            is_cut_short: false,
        };
        let event = match action {
            Action::Deliver { envelope } => self.deliver(envelope, &mut step),
            // The node looks at its clock, and its timer runs on.
            Action::Fire { node, timer } if self.is_too_early(node, &timer, self.now_ms) => None,
            Action::Fire { node, timer } => {
                self.end_alarm(node, &timer);
                Some((node, Event::Timer(timer)))
            }
            // A client cannot see that nobody listens: what it asks is lost.
            Action::Request { node, request } => self.is_running(node).then_some((node, Event::Request(request))),
            Action::Flush { node } => {
                self.flush(node, &mut step);
                None
            }
            other => {
                self.disturbed_ms = self.now_ms;
                if let Some(started) = self.disturb(other, &mut step) {
                    return Ok(self.begin_start(started, step));
                }
                None
            }
        };
        let Some((node, event)) = event else { return Ok(Begun { step, input: None }) };
        step.node = Some(node);
        step.event = Some(event.clone());
        let ctx = self.context(node).expect("the action was checked: its node exists");
        let state = self.machine_mut(node).state.take().expect("the action was checked: its node runs");
        step.key_fields.0 = Some(P::key_fields(&state));
        Ok(Begun { step, input: Some((ctx, NodeInput::Event { state, event })) })
    }

    /// The second half of [`apply`](Self::apply): the node's new state and effects. `outcome` is there exactly if
    /// `begun.input` was.
    pub fn finish(&mut self, begun: Begun<P>, outcome: Option<(P::State, Effects<P>)>) -> Step<P> {
        let mut step = begun.step;
        if let (Some(node), Some((state, effects))) = (step.node, outcome) {
            step.key_fields.1 = Some(P::key_fields(&state));
            self.machine_mut(node).state = Some(state);
            let (mut writes, mut others) = (Vec::new(), Vec::new());
            for effect in effects {
                match effect {
                    Effect::Save(write) => writes.push(write),
                    other => others.push(other),
                }
            }
            if !writes.is_empty() {
                self.save(node, writes);
            }
            // Whatever others hear of a node waits until all that it has written before is safe.
            if let Some(mut flush) = self.machine_mut(node).flushes.pop_back() {
                let (outward, inward): (Vec<_>, Vec<_>) = others.into_iter().partition(is_outward);
                flush.effects.extend(outward);
                self.machine_mut(node).flushes.push_back(flush);
                others = inward;
            }
            self.carry_out_all(node, others, &mut step);
        }
        step.lost.extend(self.network.take_lost());
        step
    }

    // ---- helpers: before the node ----

    fn is_running(&self, node: NodeId) -> bool {
        self.machine(node).is_some_and(|machine| machine.status == Status::Running)
    }

    fn moment(&self) -> Posting {
        Posting { now_ms: self.now_ms, frame: self.frame }
    }

    fn machine_mut(&mut self, node: NodeId) -> &mut Machine<P> {
        let machine = self.machines.get_mut(node.index()).expect("the action was checked: its node exists");
        let machine = Arc::make_mut(machine);
        machine.print = OnceLock::new();
        machine
    }

    fn deliver(&mut self, envelope: EnvelopeId, step: &mut Step<P>) -> Option<(NodeId, Event<P>)> {
        let is_running = self.network.envelope(envelope).is_some_and(|envelope| self.is_running(envelope.to));
        let envelope = self.network.take(envelope).expect("the action was checked: its message is in flight");
        let arrival = self.network.arrival(&envelope, is_running);
        self.network.settle(self.moment(), &envelope, &arrival, &mut self.dice);
        let to = envelope.to;
        step.envelope = Some(envelope.clone());
        match arrival {
            Arrival::Lost(cause) => {
                step.lost.push((envelope, cause));
                None
            }
            arrived => Some((to, event_of(arrived)?)),
        }
    }

    /// What is no message's arrival, no timer's end and no request. A node that starts because of it.
    fn disturb(&mut self, action: Action<P>, step: &mut Step<P>) -> Option<NodeId> {
        match action {
            Action::Drop { envelope } => {
                let envelope = self.network.take(envelope)?;
                let lost = Arrival::Lost(Cause::ByHand);
                self.network.settle(self.moment(), &envelope, &lost, &mut self.dice);
                step.envelope = Some(envelope.clone());
                step.lost.push((envelope, Cause::ByHand));
            }
            Action::Duplicate { envelope } => {
                step.envelope = self.network.envelope(envelope).cloned();
                step.posted.extend(self.network.duplicate(envelope));
            }
            Action::Delay { envelope, by_ms } => {
                step.envelope = self.network.envelope(envelope).cloned();
                let due_ms = step.envelope.as_ref()?.due_ms.max(self.now_ms).saturating_add(by_ms);
                self.network.delay(envelope, due_ms);
            }
            Action::Hold { node, timer } => {
                let now_ms = self.now_ms;
                let alarm = self.machine_mut(node).alarms.get_mut(&timer)?;
                alarm.held_ms = Some(alarm.rests_ms.unwrap_or_else(|| alarm.due_ms.saturating_sub(now_ms)));
                let key = (alarm.due_ms, alarm.number);
                self.alarms.remove(&key);
            }
            Action::Release { node, timer } => {
                let now_ms = self.now_ms;
                let alarm = self.machine_mut(node).alarms.get_mut(&timer)?;
                let left_ms = alarm.held_ms.take()?;
                alarm.due_ms = now_ms.saturating_add(left_ms);
                alarm.rests_ms = alarm.rests_ms.map(|_| left_ms);
                let (key, runs) = ((alarm.due_ms, alarm.number), alarm.runs());
                if runs && self.is_running(node) {
                    self.alarms.insert(key, (node, timer));
                }
            }
            Action::Pause { node } => {
                self.machine_mut(node).status = Status::Paused;
                self.network.pause(node);
                self.flushes.retain(|_, owner| *owner != node);
                self.alarms.retain(|_, (owner, _)| *owner != node);
            }
            Action::Resume { node } => self.resume(node),
            Action::Crash { node, cause } => {
                self.lose(node, cause);
                self.stop(node, Status::Crashed);
            }
            Action::Leave { node } => self.stop(node, Status::Left),
            Action::Wipe { node } => {
                let has_left = self.machine(node).is_some_and(|machine| machine.status == Status::Left);
                self.stop(node, if has_left { Status::Left } else { Status::Crashed });
                let empty = P::new_disk(&self.rules);
                self.machine_mut(node).replace_disk(empty);
            }
            Action::Restart { node } => return self.restart(node, None),
            Action::Start { node, contact, .. } => return self.restart(node, contact),
            Action::CrashAfter { node, envelopes } => self.machine_mut(node).crash_after = Some(envelopes),
            Action::Spare { node } => self.machine_mut(node).crash_after = None,
            Action::Corrupt { node, nth } => {
                let machine = self.machine_mut(node);
                machine.sound = machine.journal.before(nth);
            }
            Action::Disk { node: None, latency_ms } => self.disk_ms = latency_ms.unwrap_or(0),
            Action::Disk { node: Some(node), latency_ms } => self.machine_mut(node).own.disk_ms = latency_ms,
            Action::Clock { node, speed } => self.set_clock(node, speed),
            Action::ParamAt { node, setting } => self.machine_mut(node).own.set_param(setting),
            Action::Link { links, settings } => {
                links.into_iter().for_each(|link| set(self.network.set_own(link, &settings)));
            }
            Action::Trap { trap } => self.network.set_trap(trap),
            Action::Untrap { kind, link } => self.network.take_traps(&kind, link),
            Action::Chaos { chaos, seed, for_ms } => {
                let number = self.network.number();
                let storm = Storm::new(*chaos, seed, self.now_ms, for_ms, number).after(self.storm.as_deref());
                self.storm = Some(Box::new(storm));
            }
            Action::Calm => self.storm = None,
            Action::Spawn { name, contact, cluster } => return self.spawn(&name, contact, &cluster),
            Action::Cut { links } => links.into_iter().for_each(|(from, to)| _ = self.network.cut(from, to)),
            Action::Heal { links } => links.into_iter().for_each(|(from, to)| _ = self.network.heal(from, to)),
            Action::Partition { groups } => self.partition(&groups),
            Action::Merge => self.partition(&[self.roster.ids().collect()]),
            Action::Switch { rule, on } => {
                P::switch(&mut self.rules, rule, on);
                self.rest_and_wake();
            }
            Action::Param { id, value } => set(P::set_param(&mut self.params, &id, &value)),
            Action::Network { id, value } => set(self.network.options.set(&id, &value)),
            Action::Deliver { .. }
            | Action::Fire { .. }
            | Action::Request { .. }
            | Action::Flush { .. }
            | Action::Befall => {}
        }
        None
    }

    fn begin_start(&mut self, node: NodeId, mut step: Step<P>) -> Begun<P> {
        step.node = Some(node);
        let ctx = self.context(node).expect("the node was just started");
        let disk = self.machine_mut(node).disk.clone();
        Begun { step, input: Some((ctx, NodeInput::Start { disk })) }
    }

    fn spawn(&mut self, name: &str, contact: Option<NodeId>, cluster: &[NodeId]) -> Option<NodeId> {
        let node = Arc::make_mut(&mut self.roster).add(name).ok()?;
        self.machines.push(Arc::new(Machine::new(&self.rules, cluster.into(), contact)));
        Some(node)
    }

    fn restart(&mut self, node: NodeId, contact: Option<NodeId>) -> Option<NodeId> {
        let machine = self.machine_mut(node);
        machine.status = Status::Running;
        machine.contact = contact;
        if let Some(sound) = machine.sound.take() {
            machine.replace_disk(sound);
        }
        Some(node)
    }

    /// Whether a crash can take from the disk what it is to take.
    fn check_loss(&self, node: NodeId, action: &Action<P>) -> Result<(), ActionError> {
        let Some(journal) = self.machine(node).map(|machine| &machine.journal) else { return Ok(()) };
        let there_are = match action {
            Action::Crash { cause: CrashCause::LosingWrites(0) | CrashCause::LosingFlushes(0), .. } => {
                return Err(ActionError::BadWrites);
            }
            Action::Crash { cause: CrashCause::LosingWrites(writes), .. } => *writes <= journal.len(),
            Action::Crash { cause: CrashCause::LosingFlushes(flushes), .. } => journal.writes_of(*flushes).is_some(),
            _ => true,
        };
        if there_are {
            Ok(())
        } else {
            Err(ActionError::TooFewWrites(self.roster.name(node).to_owned(), journal.len()))
        }
    }

    /// What a crash takes from the disk beside what was not safe yet.
    fn lose(&mut self, node: NodeId, cause: CrashCause) {
        let machine = self.machine_mut(node);
        match cause {
            CrashCause::LosingWrites(writes) => machine.lose(writes),
            CrashCause::LosingFlushes(flushes) => {
                let writes = machine.journal.writes_of(flushes).unwrap_or(0);
                machine.lose(writes);
            }
            CrashCause::Tearing => machine.tear(),
            CrashCause::Ordered | CrashCause::WorkerFailed => {}
        }
    }

    fn set_clock(&mut self, node: NodeId, speed: u32) {
        let (now_ms, is_running) = (self.now_ms, self.is_running(node));
        let machine = self.machine_mut(node);
        let before = std::mem::replace(&mut machine.own.clock, speed);
        let mut moved = Vec::new();
        for (timer, alarm) in machine.alarms.iter_mut() {
            let was = (alarm.due_ms, alarm.number);
            alarm.rescale(now_ms, before, speed);
            if is_running && alarm.runs() {
                moved.push((was, (alarm.due_ms, alarm.number), timer.clone()));
            }
        }
        for (was, now, timer) in moved {
            self.alarms.remove(&was);
            self.alarms.insert(now, (node, timer));
        }
    }

    /// The next of the faults at random; [`Action::Befall`] where there is nobody whom it could hit.
    fn befall(&mut self) -> Action<P> {
        let Some(mut storm) = self.storm.take() else { return Action::Befall };
        storm.number = self.network.number();
        let what = storm.next(self, self.now_ms);
        self.storm = Some(storm);
        what.filter(|what| self.check(what).is_ok()).unwrap_or(Action::Befall)
    }

    fn stop(&mut self, node: NodeId, status: Status) {
        let moment = self.moment();
        let machine = self.machine_mut(node);
        machine.status = status;
        machine.state = None;
        machine.crash_after = None;
        let flushes: VecDeque<Flush<P>> = std::mem::take(&mut machine.flushes);
        flushes.iter().for_each(|flush| _ = self.flushes.remove(&(flush.due_ms, flush.number)));
        let machine = self.machine_mut(node);
        for alarm in std::mem::take(&mut machine.alarms).into_values() {
            self.alarms.remove(&(alarm.due_ms, alarm.number));
        }
        self.network.resume(node, moment.now_ms);
        self.network.close_all(moment, node, &mut self.dice);
    }

    fn resume(&mut self, node: NodeId) {
        let now_ms = self.now_ms;
        let machine = self.machine_mut(node);
        machine.status = Status::Running;
        let mut overdue = Vec::new();
        for (timer, alarm) in machine.alarms.iter_mut().filter(|(_, alarm)| alarm.runs()) {
            alarm.due_ms = alarm.due_ms.max(now_ms);
            overdue.push(((alarm.due_ms, alarm.number), (node, timer.clone())));
        }
        let mut unsafe_yet = Vec::new();
        for flush in &mut machine.flushes {
            flush.due_ms = flush.due_ms.max(now_ms);
            unsafe_yet.push(((flush.due_ms, flush.number), node));
        }
        self.flushes.extend(unsafe_yet);
        self.alarms.extend(overdue);
        self.network.resume(node, now_ms);
    }

    /// Rules were switched: timers that have nothing to do any more stand still, and others run on.
    fn rest_and_wake(&mut self) {
        let changes = |world: &Self, timer: &P::Timer, alarm: &Alarm| P::rests(&world.rules, timer) != alarm.rests();
        let turned: Vec<(NodeId, P::Timer)> = self
            .machines()
            .flat_map(|(node, machine)| machine.alarms().map(move |(timer, alarm)| (node, timer, alarm)))
            .filter(|(_, timer, alarm)| changes(self, timer, alarm))
            .map(|(node, timer, _)| (node, timer))
            .collect();
        for (node, timer) in turned {
            let (now_ms, is_running) = (self.now_ms, self.is_running(node));
            let Some(alarm) = self.machine_mut(node).alarms.get_mut(&timer) else { continue };
            match alarm.rests_ms.take() {
                Some(left_ms) => alarm.due_ms = now_ms.saturating_add(left_ms),
                None => alarm.rests_ms = Some(alarm.due_ms.saturating_sub(now_ms)),
            }
            let (key, runs) = ((alarm.due_ms, alarm.number), alarm.runs());
            if runs && is_running {
                self.alarms.insert(key, (node, timer));
            } else {
                self.alarms.remove(&key);
            }
        }
    }

    fn partition(&mut self, groups: &[Vec<NodeId>]) {
        let group_of = |node: NodeId| groups.iter().position(|group| group.contains(&node));
        let group_by_node: Vec<(NodeId, Option<usize>)> = self.roster.ids().map(|id| (id, group_of(id))).collect();
        for &(from, from_group) in &group_by_node {
            for &(to, to_group) in group_by_node.iter().filter(|(to, _)| *to != from) {
                if from_group.is_some() && from_group == to_group {
                    self.network.heal(from, to);
                } else {
                    self.network.cut(from, to);
                }
            }
        }
    }

    /// Whether a timer that others count on has some time left.
    fn is_too_early(&self, node: NodeId, timer: &P::Timer, now_ms: u64) -> bool {
        let alarm = self.machine(node).and_then(|machine| machine.alarms.get(timer));
        let has_time = alarm.is_some_and(|alarm| !alarm.runs() || alarm.due_ms > now_ms);
        has_time && P::is_measured(&self.rules, timer)
    }

    fn end_alarm(&mut self, node: NodeId, timer: &P::Timer) {
        if let Some(alarm) = self.machine_mut(node).alarms.remove(timer) {
            self.alarms.remove(&(alarm.due_ms, alarm.number));
        }
    }

    // ---- helpers: after the node ----

    /// The writes of a step come to the disk.
    fn save(&mut self, node: NodeId, writes: Vec<P::Write>) {
        let (now_ms, all_ms) = (self.now_ms, self.disk_ms);
        let machine = self.machine_mut(node);
        let latency_ms = machine.own.disk_ms.unwrap_or(all_ms);
        if latency_ms == 0 && machine.flushes.is_empty() {
            return machine.write(writes);
        }
        // Writes become safe in their order, whatever becomes of the disk meanwhile.
        let before_ms = machine.flushes.back().map_or(0, |flush| flush.due_ms);
        let due_ms = now_ms.saturating_add(latency_ms).max(before_ms);
        let number = self.network.number();
        self.flushes.insert((due_ms, number), node);
        self.machine_mut(node).flushes.push_back(Flush { due_ms, number, writes, effects: Vec::new() });
    }

    /// The oldest writes that were not safe are safe, and what waited for them is done.
    fn flush(&mut self, node: NodeId, step: &mut Step<P>) {
        let machine = self.machine_mut(node);
        let Some(flush) = machine.flushes.pop_front() else { return };
        machine.write(flush.writes);
        let key_fields = machine.state.as_ref().map(P::key_fields);
        self.flushes.remove(&(flush.due_ms, flush.number));
        step.node = Some(node);
        step.key_fields = (key_fields, key_fields);
        self.carry_out_all(node, flush.effects, step);
    }

    /// Carries out effects in their order, as far as the machine gets.
    fn carry_out_all(&mut self, node: NodeId, effects: Vec<Effect<P>>, step: &mut Step<P>) {
        let is_envelope = |effect: &Effect<P>| matches!(effect, Effect::Send { .. });
        let envelopes = effects.iter().filter(|effect| is_envelope(effect)).count();
        let crash_after = self.machine(node).and_then(Machine::crash_after);
        let crash_after = crash_after.map(|after| usize::try_from(after).unwrap_or(usize::MAX));
        let crash_after = crash_after.filter(|after| envelopes >= (*after).max(1));
        let mut sent = 0;
        for effect in effects {
            let is_envelope = is_envelope(&effect);
            if !(is_envelope && crash_after == Some(0)) {
                self.carry_out(node, effect, step);
                sent += usize::from(is_envelope);
            }
            if is_envelope && crash_after == Some(sent) {
                self.stop(node, Status::Crashed);
                self.disturbed_ms = self.now_ms;
                step.is_cut_short = true;
                return;
            }
        }
    }

    fn carry_out(&mut self, node: NodeId, effect: Effect<P>, step: &mut Step<P>) {
        let moment = self.moment();
        match effect {
            Effect::Send { to, over, message } => {
                let posted = if self.machine(to).is_some() {
                    self.network.send(moment, (node, to), over, message, &mut self.dice)
                } else {
                    let envelope = self.network.undeliverable(moment, (node, to), over, Payload::Message(message));
                    Posted::Lost(envelope, Cause::NoSuchNode)
                };
                match posted {
                    Posted::UnderWay(id, twin) => step.posted.extend([Some(id), twin].into_iter().flatten()),
                    Posted::Lost(envelope, cause) => step.lost.push((envelope, cause)),
                    Posted::Refused => {}
                }
            }
            Effect::Connect { to } => step.posted.extend(self.network.dial(moment, node, to, &mut self.dice)),
            Effect::Disconnect { peer, over } => self.network.close(moment, node, peer, over, &mut self.dice),
            Effect::SetTimer { timer, after } => self.set_alarm(node, timer, after),
            Effect::CancelTimer(timer) => self.end_alarm(node, &timer),
            Effect::Save(write) => self.save(node, vec![write]),
            Effect::Reply { request, answer } => step.replies.push((request, answer)),
            Effect::Note(note) => step.notes.push(note),
            // The lab's nodes have no state machine beside them.
            Effect::Apply(_) => {}
        }
    }

    fn set_alarm(&mut self, node: NodeId, timer: P::Timer, after: Delay) {
        self.end_alarm(node, &timer);
        let drawn_ms = self.dice.between(after.min_ms.into(), after.max_ms.into());
        let total_ms = self.machine(node).map_or(drawn_ms, |machine| machine.own.on_clock(drawn_ms));
        let due_ms = self.now_ms.saturating_add(total_ms);
        let number = self.network.number();
        let rests_ms = P::rests(&self.rules, &timer).then_some(total_ms);
        if rests_ms.is_none() {
            self.alarms.insert((due_ms, number), (node, timer.clone()));
        }
        self.machine_mut(node).alarms.insert(timer, Alarm { due_ms, total_ms, number, held_ms: None, rests_ms });
    }
}

/// Whether others hear of an effect, or it tells the node of its disk: it waits until what was written before is safe.
fn is_outward<P: Model>(effect: &Effect<P>) -> bool {
    match effect {
        Effect::Send { .. } | Effect::Connect { .. } | Effect::Disconnect { .. } | Effect::Reply { .. } => true,
        Effect::SetTimer { timer, .. } => P::waits_for_disk(timer),
        Effect::CancelTimer(_) | Effect::Save(_) | Effect::Apply(_) | Effect::Note(_) => false,
    }
}

fn event_of<P: Model>(arrival: Arrival<P::Message>) -> Option<Event<P>> {
    match arrival {
        Arrival::Message { from, over, message } => Some(Event::Message { from, over, message }),
        Arrival::Connected { peer, over } => Some(Event::Connected { peer, over }),
        Arrival::Disconnected { peer, over } => Some(Event::Disconnected { peer, over }),
        Arrival::Lost(_) => None,
    }
}

/// What was checked before can be set.
fn set(done: Result<(), ParamError>) {
    if let Err(error) = done {
        panic!("the action was checked: {error}");
    }
}

#[cfg(test)]
mod tests;
