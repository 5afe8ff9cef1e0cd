//! The state of a simulation: machines, network, clock and RNG.
//!
//! A world changes only through [`World::apply`], which takes an [`Action`] and its time and returns a [`Step`] that
//! records what happened. [`World::begin`] and [`World::finish`] split `apply` around the node's step function, so that
//! the node can run in a worker.

mod action;
mod deadline;
mod disk;
mod drawn_rules;
mod effects;
mod fault_model;
mod fault_weights;
mod following;
mod interventions;
mod machine;
mod parts;
mod preview;
mod random_faults;
mod recording;
mod repeat;
mod timers;
mod validate;

use std::sync::{Arc, OnceLock};

use crate::collections::SortedMap;
use crate::model::Model;
use crate::network::{Arrival, Cause, Envelope, EnvelopeId, Network, Options, Posting, SimRng};
use crate::node::{
    Answer, Context, Effects, Event, Importance, KeyFields, NodeId, Protocol, Roster, fingerprint_of, start, step,
};

use random_faults::FaultInjector;
use repeat::Repeating;

pub use action::Intervention;
pub use action::{Action, ActionError, COUNTED_MAX, CrashCause};
pub use disk::{Flush, LOST_WRITES_MAX};
pub use fault_weights::{Chaos, Weights};
pub use following::Following;
pub use machine::{CLOCK_NOMINAL, CLOCK_RANGE, Machine, Overrides, Status, TimerState};
pub use parts::InFlight;
pub use random_faults::{Faults, next_repair};
pub use recording::{Record, RecordedInput, Recording};
pub use repeat::{REPEATS_MAX, REPETITIONS_MAX, ReadRepeated, Repeat};

/// Maximum duration of random fault injection: one year, the maximum length of a run.
pub const CHAOS_MS_MAX: u64 = 365 * 24 * 60 * 60 * 1_000;

/// The initial configuration of a world.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WorldConfig<P: Model> {
    /// The seed of the RNG.
    pub seed: u64,
    /// The initial rules.
    pub rules: P::Rules,
    /// The parameters.
    pub params: P::Params,
    /// The network options.
    pub network: Options,
}

impl<P: Protocol> Default for WorldConfig<P> {
    fn default() -> Self {
        Self { seed: 0, rules: P::Rules::default(), params: P::Params::default(), network: Options::default() }
    }
}

/// The state of a whole cluster at one instant. Clones share unchanged parts.
#[derive(Clone, Debug)]
pub struct World<P: Model> {
    now_ms: u64,
    frame: u64,
    /// The time of the last external action.
    last_intervention_ms: u64,
    pub(crate) rng: SimRng,
    /// The seed, if the protocol reads the clock.
    clock_seed: Option<u64>,
    /// Quiet timers are extended only if they are due before this time.
    horizon_ms: u64,
    roster: Arc<Roster>,
    machines: Vec<Arc<Machine<P>>>,
    timers: SortedMap<(u64, u64), (NodeId, P::Timer)>,
    /// The node of each pending flush, by due time and sequence number.
    flushes: SortedMap<(u64, u64), NodeId>,
    pub(crate) network: Network<P::Message>,
    rules: P::Rules,
    params: P::Params,
    /// The default disk latency.
    disk_ms: u64,
    /// The active random fault injection, if any.
    injector: Option<Box<FaultInjector>>,
    repeats: Vec<Repeating<P>>,
    /// The state that a node had reached in the latest step that a crash cut short.
    pub(crate) cut_short_state: Option<P::State>,
    /// Its position in the recording of a real-time cluster, if the run began with one.
    pub(crate) following: Option<Box<Following<P>>>,
}

/// The record of one applied action.
#[derive(Clone, Debug)]
pub struct Step<P: Model> {
    /// The frame that it led to: the first action leads to frame 1.
    pub frame: u64,
    /// When it happened, in virtual milliseconds.
    pub at_ms: u64,
    /// The action.
    pub action: Action<P>,
    /// The envelope that the action affected, as it was before.
    pub envelope: Option<Envelope<P::Message>>,
    /// The node that took a step.
    pub node: Option<NodeId>,
    /// The event that it handled; `None` if it started.
    pub event: Option<Event<P>>,
    /// The notes that the node emitted.
    pub notes: Vec<P::Note>,
    /// The answers to clients.
    pub replies: Vec<(P::Request, Answer)>,
    /// The messages that it put in flight.
    pub posted: Vec<EnvelopeId>,
    /// The messages that were lost on sending or on delivery.
    pub lost: Vec<(Envelope<P::Message>, Cause)>,
    /// The node's key fields before and after the step; `None` where it had no state.
    pub key_fields: (Option<KeyFields>, Option<KeyFields>),
    /// Whether the node crashed midway through the step.
    pub is_cut_short: bool,
}

impl<P: Model> Step<P> {
    /// A record for [`World::apply_checked`] to fill in.
    pub(crate) fn blank() -> Self {
        Self {
            frame: 0,
            at_ms: 0,
            action: Action::InjectNext,
            envelope: None,
            node: None,
            event: None,
            notes: Vec::new(),
            replies: Vec::new(),
            posted: Vec::new(),
            lost: Vec::new(),
            key_fields: (None, None),
            is_cut_short: false,
        }
    }

    /// Forgets the previous action, but keeps the lists' allocations.
    fn reset(&mut self, frame: u64, at_ms: u64, action: &Action<P>) {
        (self.frame, self.at_ms, self.node, self.is_cut_short) = (frame, at_ms, None, false);
        self.action = action.clone();
        self.envelope = None;
        self.event = None;
        self.key_fields.0 = None;
        self.key_fields.1 = None;
        self.notes.clear();
        self.replies.clear();
        self.posted.clear();
        self.lost.clear();
    }

    /// Whether this is an external intervention, which would not occur in an undisturbed run.
    pub fn is_from_outside(&self) -> bool {
        let is_its_own = matches!(
            self.action,
            Action::Deliver { .. }
                | Action::Fire { .. }
                | Action::Request { .. }
                | Action::Flush { .. }
                | Action::Skip { .. }
        );
        !is_its_own || self.is_cut_short
    }

    /// Whether a property can have changed: the key fields have, or the observer has learned more than a state.
    pub fn needs_check(&self) -> bool {
        let is_request = matches!(self.event, Some(Event::Request(_)));
        self.key_fields.0 != self.key_fields.1 || is_request || !self.replies.is_empty() || self.is_from_outside()
    }

    /// The index of the first of its most important notes. A note without an importance counts as a detail.
    pub fn main_note(&self) -> Option<usize> {
        (0..self.notes.len()).rev().max_by_key(|index| P::importance(&self.notes[*index]).unwrap_or(Importance::Detail))
    }
}

/// The input to a node's step: a disk to start from, or a state and an event.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "the enum's documentation covers the variants")]
pub enum NodeInput<P: Model> {
    Start { disk: P::Durable },
    Event { state: P::State, event: Event<P> },
}

impl<P: Model> NodeInput<P> {
    /// Runs the node's step function in this process.
    pub fn pass(self, ctx: &Context<P>) -> (P::State, Effects<P>) {
        match self {
            NodeInput::Start { disk } => start(ctx, &disk),
            NodeInput::Event { state, event } => step(ctx, state, event),
        }
    }
}

/// Computes a node's step, as [`NodeInput::pass`] does. It lets a caller see the step's input and result.
pub type RunStep<'a, P> = dyn FnMut(&Context<P>, NodeInput<P>) -> (<P as Model>::State, Effects<P>) + 'a;

/// An action in progress, waiting for the node's step.
#[must_use = "a begun action must be finished"]
pub struct Begun<P: Model> {
    step: Step<P>,
    /// The context and input of the step to run, if the action involves one.
    pub input: Option<(Context<P>, NodeInput<P>)>,
}

impl<P: Model> World<P> {
    /// A world without nodes.
    pub fn new(beginning: WorldConfig<P>) -> Self {
        let model = P::system_model(&beginning.rules);
        let mut network = Network::new(beginning.network);
        network.has_ordered_links = model.has_ordered_links;
        Self {
            now_ms: 0,
            frame: 0,
            last_intervention_ms: 0,
            rng: SimRng::new(beginning.seed),
            clock_seed: (P::reads_clock(&beginning.rules) || model.has_local_clock).then_some(beginning.seed),
            horizon_ms: u64::MAX,
            roster: Arc::default(),
            machines: Vec::new(),
            timers: SortedMap::new(),
            flushes: SortedMap::new(),
            network,
            rules: beginning.rules,
            params: beginning.params,
            disk_ms: 0,
            injector: None,
            repeats: Vec::new(),
            cut_short_state: None,
            following: None,
        }
    }

    /// The virtual time in milliseconds.
    pub fn now_ms(&self) -> u64 {
        self.now_ms
    }

    /// How many actions led here.
    pub fn frame(&self) -> u64 {
        self.frame
    }

    /// The time of the last external action, such as a fault, a join or a rule switch.
    pub fn last_intervention_ms(&self) -> u64 {
        self.last_intervention_ms
    }

    /// The names of all nodes.
    pub fn roster(&self) -> &Arc<Roster> {
        &self.roster
    }

    /// The current rules.
    pub fn rules(&self) -> &P::Rules {
        &self.rules
    }

    /// The parameters.
    pub fn params(&self) -> &P::Params {
        &self.params
    }

    /// The cluster's parameters, followed by those of each node that overrides some.
    pub fn all_params(&self) -> impl Iterator<Item = P::Params> {
        let own = self.machines.iter().filter(|machine| !machine.own.params.is_empty());
        std::iter::once(self.params.clone()).chain(own.map(|machine| machine.own.params::<P>(&self.params)))
    }

    /// The default time until a write is durable.
    pub fn disk_ms(&self) -> u64 {
        self.disk_ms
    }

    /// The profile, seed and end time of the active random fault injection.
    pub fn chaos(&self) -> Option<(&Chaos, u64, u64)> {
        self.injector.as_ref().map(|injector| (injector.chaos(), injector.seed, injector.until_ms))
    }

    /// The network.
    pub fn network(&self) -> &Network<P::Message> {
        &self.network
    }

    /// All machines, including stopped ones, in id order.
    pub fn machines(&self) -> impl Iterator<Item = (NodeId, &Machine<P>)> {
        self.roster.ids().zip(&self.machines).map(|(id, machine)| (id, &**machine))
    }

    /// One machine.
    pub fn machine(&self, node: NodeId) -> Option<&Machine<P>> {
        self.machines.get(node.index()).map(|machine| &**machine)
    }

    /// The running timers as (due time, sequence number, node, timer), earliest first.
    pub fn timers(&self) -> impl Iterator<Item = (u64, u64, NodeId, P::Timer)> {
        self.timers.iter().map(|(&(due_ms, number), (node, timer))| (due_ms, number, *node, timer.clone()))
    }

    /// The pending flushes as (due time, sequence number, node), earliest first.
    pub fn flushes(&self) -> impl Iterator<Item = (u64, u64, NodeId)> {
        self.flushes.iter().map(|(&(due_ms, number), &node)| (due_ms, number, node))
    }

    /// The due time and sequence number of the next random fault or repeated request.
    pub fn next_fault(&self) -> Option<(u64, u64)> {
        let fault = self.injector.as_ref().map(|injector| (injector.due_ms(), injector.number));
        self.repeats.iter().map(|repeating| repeating.due).chain(fault).min()
    }

    /// The due time and action of the first pending event.
    pub(crate) fn first_event(&self) -> Option<(u64, Action<P>)> {
        // Sequence numbers are unique, so the earliest (time, number) identifies the event.
        const NEVER: (u64, u64) = (u64::MAX, u64::MAX);
        let (timer, flush) = (self.timers.first(), self.flushes.first());
        let mut first = match self.network.first_due() {
            Some(&(due_ms, envelope)) => (due_ms, envelope.0),
            None => NEVER,
        };
        let mut action = Action::Deliver { envelope: EnvelopeId(first.1) };
        if let Some((&due, (node, timer))) = timer
            && due < first
        {
            (first, action) = (due, Action::Fire { node: *node, timer: timer.clone() });
        }
        if let Some((&due, &node)) = flush
            && due < first
        {
            (first, action) = (due, Action::Flush { node });
        }
        if (self.injector.is_some() || !self.repeats.is_empty())
            && let Some(due) = self.next_fault()
            && due < first
        {
            (first, action) = (due, Action::InjectNext);
        }
        let simulated = if first == NEVER { None } else { Some((first.0, action)) };
        if self.following.is_some() { self.first_recorded(simulated) } else { simulated }
    }

    /// The current context of a node.
    pub fn context(&self, node: NodeId) -> Option<Context<P>> {
        Some(self.context_on(self.machine(node)?, node, &self.roster))
    }

    fn context_on(&self, machine: &Machine<P>, node: NodeId, roster: &Arc<Roster>) -> Context<P> {
        let (cluster, params) = (Arc::clone(&machine.cluster), machine.own.params::<P>(&self.params));
        let mut ctx = Context::from_settings(node, cluster, Arc::clone(roster), self.rules.clone(), params);
        ctx.contact = machine.contact;
        ctx.clock = self.clock_seed.map(|seed| (self.now_ms, seed));
        ctx.local_clock = machine.local_clock;
        ctx.disk_generation = machine.disk_generation;
        ctx.is_disk_slow = machine.own.disk_ms.unwrap_or(self.disk_ms) > 0 || !machine.flushes.is_empty();
        ctx.buggify = self.injector.as_ref().map(|injector| injector.buggify()).unwrap_or_default();
        ctx.is_real_time = self.following().is_some_and(|it| it.recording.has_real_time_steps());
        ctx.founder_count = self.following().map_or(0, |it| it.recording.founder_count());
        if self.is_recorded() { self.recorded_context(ctx) } else { ctx }
    }

    /// A fingerprint of everything except the clock, the RNG and sequence numbers.
    pub fn fingerprint(&self) -> u64 {
        let machines: Vec<u64> = self.machines.iter().map(|machine| machine.fingerprint()).collect();
        let hash = fingerprint_of(&(machines, self.network.fingerprint(), &self.rules, &self.params));
        let hash = self.repeats.iter().fold(hash, |hash, Repeating { repeat, sent, .. }| {
            fingerprint_of(&(hash, &*repeat.text, repeat.every_ms, repeat.count(), sent))
        });
        // Overrides and random faults are hashed only if there are any, which keeps recorded fingerprints valid.
        let links: Vec<_> = self.network.own_options().collect();
        let is_own = |machine: &Machine<P>| machine.own != Overrides::default();
        let own: Vec<_> = self.machines().filter(|(_, machine)| is_own(machine)).map(|(id, m)| (id, &m.own)).collect();
        let chaos = self.injector.as_ref().map(|injector| injector.chaos());
        if links.is_empty() && own.is_empty() && self.disk_ms == 0 && chaos.is_none() {
            return hash;
        }
        fingerprint_of(&(hash, links, own, self.disk_ms, chaos))
    }

    /// A fingerprint of the nodes, timers, disks and messages only, ignoring rules and parameters.
    pub fn conduct_fingerprint(&self) -> u64 {
        let machines: Vec<u64> = self.machines.iter().map(|machine| machine.fingerprint()).collect();
        fingerprint_of(&(machines, self.network.fingerprint()))
    }

    /// Applies an action at `at_ms`, running the node's step in this process.
    ///
    /// # Errors
    /// The action is invalid. The world is then unchanged.
    pub fn apply(&mut self, at_ms: u64, action: Action<P>) -> Result<Step<P>, ActionError> {
        self.check(&action)?;
        let mut step = Step::blank();
        self.apply_checked(at_ms, action, &mut step, &mut |ctx, input| input.pass(ctx));
        Ok(step)
    }

    /// Applies a valid action and overwrites `step` with its record, which is too large to move several times a frame.
    pub(crate) fn apply_checked(
        &mut self,
        at_ms: u64,
        action: Action<P>,
        step: &mut Step<P>,
        run: &mut RunStep<'_, P>,
    ) {
        if let Some((node, input)) = self.begin_step(at_ms, action, step) {
            let (state, effects) = run(&self.context_on(&self.machines[node.index()], node, &self.roster), input);
            self.finish_step(node, state, effects, step);
        }
        self.network.move_lost(&mut step.lost);
        self.extend_quiet_timers(self.horizon_ms);
    }

    /// The first half of [`apply`](Self::apply): everything before the node's step.
    ///
    /// # Errors
    /// The action is invalid. The world is then unchanged.
    pub fn begin(&mut self, at_ms: u64, action: Action<P>) -> Result<Begun<P>, ActionError> {
        self.check(&action)?;
        let mut step = Step::blank();
        let input = self.begin_step(at_ms, action, &mut step);
        Ok(Begun { step, input: input.and_then(|(node, input)| Some((self.context(node)?, input))) })
    }

    /// Applies a valid action up to the node's step. Returns the node and its input, if one takes a step.
    fn begin_step(&mut self, at_ms: u64, mut action: Action<P>, step: &mut Step<P>) -> Option<(NodeId, NodeInput<P>)> {
        if self.is_recorded() {
            self.follow(at_ms, &action);
        }
        self.now_ms = self.now_ms.max(at_ms);
        self.frame += 1;
        if matches!(action, Action::InjectNext) {
            action = self.next_injected_action();
        }
        step.reset(self.frame, self.now_ms, &action);
        let event = match action {
            Action::Deliver { envelope } if self.is_recorded() => self.deliver_recorded(envelope, step),
            Action::Deliver { envelope } => self.deliver(envelope, step),
            // A measured timer cannot fire early, so it keeps running.
            Action::Fire { node, timer } if self.is_too_early(node, &timer, self.now_ms) => None,
            Action::Fire { node, timer } => {
                self.cancel_timer(node, &timer);
                Some((node, Event::Timer(timer)))
            }
            // A client cannot tell that a node is down, so its request is silently lost.
            Action::Request { node, request } => self.is_running(node).then_some((node, Event::Request(request))),
            Action::Flush { node } => {
                self.flush(node, step);
                None
            }
            // Client requests are not faults, so they do not restart the liveness timeouts.
            Action::Repeat { repeat } => {
                self.start_repeat(*repeat);
                None
            }
            Action::Cancel { only } => {
                self.repeats.retain(|repeating| !repeating.repeat.matches(only.as_ref()));
                None
            }
            Action::Skip { .. } => None,
            other => {
                self.last_intervention_ms = self.now_ms;
                let node = self.apply_external(other, step)?;
                step.node = Some(node);
                return Some((node, NodeInput::Start { disk: self.machine_mut(node).disk.clone() }));
            }
        };
        let (node, event) = event?;
        step.node = Some(node);
        step.event = Some(event.clone());
        let machine = self.machine_mut(node);
        let state = machine.state.take().expect("the action was checked: its node runs");
        step.key_fields.0 = Some(machine.key_fields);
        Some((node, NodeInput::Event { state, event }))
    }

    fn is_running(&self, node: NodeId) -> bool {
        self.machine(node).is_some_and(|machine| machine.status == Status::Running)
    }

    fn posting(&self) -> Posting {
        Posting { now_ms: self.now_ms, frame: self.frame }
    }

    fn machine_mut(&mut self, node: NodeId) -> &mut Machine<P> {
        let machine = self.machines.get_mut(node.index()).expect("the action was checked: its node exists");
        let machine = Arc::make_mut(machine);
        machine.hash = OnceLock::new();
        machine
    }

    /// Removes a message from the network. If it was not due yet, it no longer holds up an ordered link.
    fn take_envelope(&mut self, id: EnvelopeId) -> Option<Envelope<P::Message>> {
        let envelope = self.network.take(id)?;
        if self.network.keeps_order(&envelope) && envelope.due_ms > self.now_ms {
            self.network.update_last_due((envelope.from, envelope.to));
        }
        Some(envelope)
    }

    fn deliver(&mut self, envelope: EnvelopeId, step: &mut Step<P>) -> Option<(NodeId, Event<P>)> {
        let envelope = self.take_envelope(envelope).expect("the action was checked: its message is in flight");
        let envelope = step.envelope.insert(envelope);
        let arrival = self.network.arrival(envelope, self.is_running(envelope.to));
        self.network.settle(self.posting(), envelope, &arrival, &mut self.rng);
        if let Arrival::Lost(cause) = arrival {
            step.lost.push((envelope.clone(), cause));
        }
        Some((envelope.to, event_of(arrival)?))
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

#[cfg(test)]
mod tests;
