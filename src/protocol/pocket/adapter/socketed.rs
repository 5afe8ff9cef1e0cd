//! Runs any consensus protocol on top of the network module.
//!
//! [`Socketed<P>`] is itself a protocol, whose messages are fragments of byte streams. Messages sent by `P` are
//! serialized and written to sockets, and packets from the sink become events of `P`. This is transparent to `P`: each
//! connection that it requests gets a dedicated socket, and datagrams use any available socket.

use std::any::{Any, TypeId};
use std::collections::VecDeque;
use std::marker::PhantomData;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::answers;
use crate::catch_up::CatchUp;
use crate::catch_up::archive::{Archive, Entry};
use crate::collections::{SortedSet, sort_by_key};
use crate::error::SocketError;
use crate::net::note::{BroadcastNote, NetNote};
use crate::net::{Act, Acts, Net, NetEvent, NetTimer};
use crate::node::{
    Connection, Context, Disk, DiskRecord, Effect, Effects, Event, Importance, KeyFields, NodeId, Observation,
    ParamError, ParamInfo, ParamSet, Property, Protocol, RuleGroup, RuleInfo, RulePreset, RuleSet, Sometimes,
    fingerprint_of,
};
use crate::observer::Observed;
use crate::params::Params;
use crate::presentation::narration;
use crate::request::Order;
use crate::rules::Rules;
use crate::socket::Env;
use crate::socket::note::SocketNote;
use crate::wire::Wire;
use crate::wire::domain_message::Text;

use super::null_sink::NullSink;
use super::static_cache::cached;

/// The protocol `P` running over sockets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Socketed<P>(PhantomData<P>);

/// The state of a node: its network module and its consensus layer.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct State<P: Protocol> {
    /// The network module.
    pub net: Net,
    /// The consensus layer.
    pub inner: P::State,
}

/// The durable state: the node's start count, which keeps broadcast ids unique, the consensus layer's disk, and
/// the archive.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Durable<P: Protocol> {
    pub starts: u32,
    pub inner: P::Durable,
    #[serde(default)]
    archive: Arc<Archive>,
}

impl<P: Protocol> Default for Durable<P> {
    fn default() -> Self {
        Self { starts: 0, inner: P::Durable::default(), archive: Arc::default() }
    }
}

/// A disk write.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Write<W> {
    Starts(u32),
    Inner(W),
    Archive(Entry),
}

impl<P: Protocol> Disk for Durable<P> {
    type Write = Write<<P::Durable as Disk>::Write>;

    fn apply(&mut self, write: Self::Write) {
        match write {
            Write::Starts(starts) => self.starts = starts,
            Write::Inner(write) => self.inner.apply(write),
            Write::Archive(entry) => Arc::make_mut(&mut self.archive).add(entry),
        }
    }

    fn restore(&mut self, record: DiskRecord<Self, Self::Write>, me: NodeId) {
        match record {
            DiskRecord::Snapshot(Self { starts, inner, archive }) => {
                self.starts = starts;
                self.archive = archive;
                self.inner.restore(DiskRecord::Snapshot(inner), me);
            }
            DiskRecord::Write(Write::Inner(write)) => self.inner.restore(DiskRecord::Write(write), me),
            DiskRecord::Write(write) => self.apply(write),
        }
    }
}

/// A timer of either layer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(bound = "")]
pub enum Timer<P: Protocol> {
    /// A timer of the network module.
    Net(NetTimer),
    /// A timer of the consensus layer.
    Inner(P::Timer),
}

/// A request to either layer.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound = "")]
pub enum Request<P: Protocol> {
    /// A command for the network module.
    Net(Order),
    /// A client request for the consensus layer.
    Inner(P::Request),
}

/// A note from either layer.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound = "")]
#[expect(missing_docs, reason = "the narration says what each note means")]
pub enum Note<P: Protocol> {
    Net(NetNote),
    Inner(P::Note),
    /// A payload could not be serialized or deserialized as a consensus message.
    NoMessage(NodeId),
}

/// The history that the properties of both layers need.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Observer<P: Protocol> {
    /// The history of sockets and broadcasts.
    pub net: Observed,
    /// The consensus layer's observer.
    pub inner: P::Observer,
}

impl<P: Protocol> Default for Observer<P> {
    fn default() -> Self {
        Self { net: Observed::default(), inner: P::Observer::default() }
    }
}

/// The consensus layer's rules, followed by the sockets' rules.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct RulesOf<P: Protocol> {
    /// The consensus layer's rules.
    pub inner: P::Rules,
    /// The sockets' rules.
    pub net: Rules,
}

impl<P: Protocol> Default for RulesOf<P> {
    fn default() -> Self {
        Self { inner: P::Rules::default(), net: Rules::default() }
    }
}

impl<P: Protocol> RuleSet for RulesOf<P> {
    fn infos() -> &'static [RuleInfo] {
        cached::<Self, _>("infos", || [P::Rules::infos(), Rules::infos()].concat())
    }

    fn is_on(&self, index: usize) -> bool {
        match index.checked_sub(P::Rules::infos().len()) {
            None => self.inner.is_on(index),
            Some(index) => self.net.is_on(index),
        }
    }

    fn switch(&mut self, index: usize, on: bool) {
        match index.checked_sub(P::Rules::infos().len()) {
            None => self.inner.switch(index, on),
            Some(index) => self.net.switch(index, on),
        }
    }

    fn gap(&self) -> consensus_lab_api::loaded::Gap {
        self.inner.gap()
    }

    fn presets() -> &'static [RulePreset] {
        if P::Rules::infos().is_empty() { Rules::presets() } else { P::Rules::presets() }
    }

    fn groups() -> &'static [RuleGroup] {
        cached::<Self, _>("groups", || [P::Rules::groups(), Rules::groups()].concat())
    }

    /// If the consensus layer has rules, `none` and `all` refer only to those.
    fn own_len() -> usize {
        match P::Rules::own_len() {
            0 => Rules::own_len(),
            own => own,
        }
    }
}

/// The consensus layer's parameters, followed by the sockets' parameters.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct ParamsOf<P: Protocol> {
    /// The consensus layer's parameters.
    pub inner: P::Params,
    /// The sockets' parameters.
    pub net: Params,
}

impl<P: Protocol> Default for ParamsOf<P> {
    fn default() -> Self {
        Self { inner: P::Params::default(), net: Params::default() }
    }
}

impl<P: Protocol> ParamSet for ParamsOf<P> {
    fn gaps(&self) -> Option<consensus_lab_api::loaded::Gaps> {
        self.inner.gaps()
    }

    fn infos(&self) -> Vec<ParamInfo> {
        let mut infos = self.inner.infos();
        infos.extend(self.net.infos());
        infos
    }

    fn set(&mut self, id: &str, value: &str) -> Result<(), ParamError> {
        match self.net.set(id, value) {
            Err(ParamError::Unknown(_)) => self.inner.set(id, value),
            outcome => outcome,
        }
    }
}

/// One step of a node, spanning both layers.
struct Step<'a, P: Protocol> {
    ctx: &'a Context<Socketed<P>>,
    inner: Context<P>,
    out: &'a mut Effects<Socketed<P>>,
    notes: Vec<Note<P>>,
}

impl<'a, P: Protocol> Step<'a, P> {
    fn new(ctx: &'a Context<Socketed<P>>, out: &'a mut Effects<Socketed<P>>) -> Self {
        Self { ctx, inner: inner_of(ctx), out, notes: Vec::new() }
    }

    /// Emits the notes in order of relevance: roughly the consensus layer, the network module, then its sockets.
    fn end(mut self) {
        sort_by_key(&mut self.notes, weight);
        self.notes.into_iter().for_each(|note| self.out.note(note));
    }

    /// Routes the consensus layer's network effects to the network module and forwards its other effects.
    fn pass_down(&mut self, net: &mut Net, effects: Effects<P>, acts: &mut Acts) {
        let env = env_of(self.ctx);
        for effect in effects {
            match effect {
                Effect::Send { to, over, message } => match P::encode(&message) {
                    Some(bytes) => net.send(&env, to, over, bytes, acts),
                    None => self.notes.push(Note::NoMessage(to)),
                },
                Effect::Connect { to } => net.connect(&env, to, acts),
                Effect::Disconnect { peer, over } => net.disconnect(&env, peer, over, acts),
                Effect::SetTimer { timer, after } => self.out.set_timer(Timer::Inner(timer), after),
                Effect::CancelTimer(timer) => self.out.cancel_timer(Timer::Inner(timer)),
                Effect::Save(write) => self.out.save(Write::Inner(write)),
                Effect::Reply { request, answer, id } => self.out.reply_to(id.0, Request::Inner(request), answer),
                Effect::Apply(decided) => self.out.apply(decided),
                Effect::Note(note) => self.notes.push(Note::Inner(note)),
            }
        }
    }

    /// Executes the network module's actions and feeds deliveries to the consensus layer, until both are quiescent.
    fn settle(&mut self, net: &mut Net, inner: &mut P::State, acts: Acts) {
        for entry in net.catch_up.unsaved.drain(..) {
            self.out.save(Write::Archive(entry));
        }
        let mut left: VecDeque<Act> = acts.into();
        while let Some(act) = left.pop_front() {
            if let Some(event) = self.execute(act) {
                let mut effects = Effects::new();
                P::on_event(&self.inner, inner, event, &mut effects);
                let mut acts = Acts::new();
                self.pass_down(net, effects, &mut acts);
                // Append, so that stream writes are sent in order.
                left.extend(acts);
            }
        }
    }

    fn execute(&mut self, act: Act) -> Option<Event<P>> {
        let out = &mut *self.out;
        match act {
            Act::Connect(to) => out.connect(to),
            Act::Disconnect { peer, over } => out.disconnect(peer, over),
            Act::Send { to, over, wire } => out.send_over(to, over, wire),
            Act::SetTimer(timer, after) => out.set_timer(Timer::Net(timer), after),
            Act::CancelTimer(timer) => out.cancel_timer(Timer::Net(timer)),
            Act::Note(note) => self.notes.push(Note::Net(note)),
            Act::Reply { order, reply, id } => {
                let answer = answers::answer(&reply, &self.ctx.roster);
                out.reply_to(id, Request::Net(order), answer);
            }
            Act::Hand { from, over, bytes } => return self.deliver(from, over, &bytes),
            Act::HandText { from, text } => return self.deliver_text(from, text),
            Act::Opened { peer, over } => return Some(Event::Connected { peer, over }),
            Act::Ended { peer, over } => return Some(Event::Disconnected { peer, over }),
        }
        None
    }

    /// Deserializes a consensus message.
    fn deliver(&mut self, from: NodeId, over: Option<Connection>, bytes: &[u8]) -> Option<Event<P>> {
        match P::decode(bytes) {
            Some(message) => Some(Event::Message { from, over, message }),
            None => {
                self.notes.push(Note::NoMessage(from));
                None
            }
        }
    }

    /// Delivers a broadcast text if the protocol's message type is [`Text`], and drops it otherwise.
    fn deliver_text(&mut self, from: NodeId, text: String) -> Option<Event<P>> {
        let text: Box<dyn Any> = Box::new(Text(text));
        let message = *text.downcast::<P::Message>().ok()?;
        Some(Event::Message { from, over: None, message })
    }
}

impl<P: Protocol> Protocol for Socketed<P> {
    type State = State<P>;
    type Durable = Durable<P>;
    type Message = Wire;
    type Timer = Timer<P>;
    type Request = Request<P>;
    type Applied = P::Applied;
    type Rules = RulesOf<P>;
    type Params = ParamsOf<P>;
    type Note = Note<P>;
    type Observer = Observer<P>;

    fn start(ctx: &Context<Self>, disk: &Durable<P>, out: &mut Effects<Self>) -> State<P> {
        let start = disk.starts.saturating_add(1);
        out.save(Write::Starts(start));
        let mut acts = Acts::new();
        let mut net = Net::start(&env_of(ctx), start, &mut acts);
        let is_alone = TypeId::of::<P>() == TypeId::of::<NullSink>();
        net.catch_up = CatchUp::new(Arc::clone(&disk.archive), is_alone.then(|| Arc::clone(&ctx.cluster)));
        net.join(&env_of(ctx), ctx.contact, &mut acts);
        let mut step = Step::new(ctx, out);
        let mut effects = Effects::new();
        let inner = P::start(&step.inner, &disk.inner, &mut effects);
        let mut state = State { net, inner };
        step.pass_down(&mut state.net, effects, &mut acts);
        step.settle(&mut state.net, &mut state.inner, acts);
        step.end();
        state
    }

    fn on_event(ctx: &Context<Self>, state: &mut State<P>, event: Event<Self>, out: &mut Effects<Self>) {
        let mut step = Step::new(ctx, out);
        match event {
            Event::Timer(Timer::Inner(timer)) => step.inner_event(state, Event::Timer(timer)),
            Event::Request(Request::Inner(request)) => step.inner_event(state, Event::Request(request)),
            Event::Message { from, over: Some(over), message } => {
                step.net_event(state, NetEvent::Wire { from, over, wire: message });
            }
            Event::Message { from, over: None, .. } => step.notes.push(Note::Net(NetNote::NoSocket(from))),
            Event::Connected { peer, over } => step.net_event(state, NetEvent::Connected { peer, over }),
            Event::Disconnected { peer, over } => step.net_event(state, NetEvent::Disconnected { peer, over }),
            Event::Timer(Timer::Net(timer)) => step.net_event(state, NetEvent::Timer(timer)),
            Event::Request(Request::Net(order)) => step.net_event(state, NetEvent::Order(order)),
        }
        step.end();
    }

    fn observes_durable(rules: &RulesOf<P>) -> bool {
        P::observes_durable(&rules.inner)
    }

    fn part_of(params: &ParamsOf<P>, name: &str) -> Option<&'static consensus_lab_api::system_model::Part> {
        P::part_of(&params.inner, name)
    }

    fn is_measured(rules: &RulesOf<P>, timer: &Timer<P>) -> bool {
        match timer {
            Timer::Inner(timer) => P::is_measured(&rules.inner, timer),
            Timer::Net(_) => false,
        }
    }

    fn waits_for_disk(timer: &Timer<P>) -> bool {
        match timer {
            Timer::Inner(timer) => P::waits_for_disk(timer),
            Timer::Net(_) => false,
        }
    }

    fn rests(rules: &RulesOf<P>, timer: &Timer<P>) -> bool {
        match timer {
            Timer::Inner(timer) => P::rests(&rules.inner, timer),
            Timer::Net(_) => false,
        }
    }

    fn importance(note: &Note<P>) -> Option<Importance> {
        match note {
            Note::Inner(note) => P::importance(note),
            Note::Net(note) if P::Rules::infos().is_empty() => Some(narration::importance(note)),
            Note::Net(note) => Some(narration::importance_as_transport(note)),
            Note::NoMessage(_) => Some(Importance::Detail),
        }
    }

    fn awaited(why: &Note<P>) -> Option<u64> {
        match why {
            Note::Inner(why) => P::awaited(why),
            Note::Net(NetNote::Broadcast(BroadcastNote::Misses { id, .. })) => Some(fingerprint_of(id)),
            Note::Net(_) | Note::NoMessage(_) => None,
        }
    }

    fn key_fields(state: &State<P>) -> KeyFields {
        let inner = P::key_fields(&state.inner);
        let watched = fingerprint_of(&(inner.watched, state.net.digest()));
        // For a protocol without its own membership, use the set of connected peers.
        let peers = || state.net.open_peers().collect::<SortedSet<NodeId>>();
        let members = if P::Rules::infos().is_empty() { fingerprint_of(&peers()) } else { inner.members };
        let news = fingerprint_of(&(inner.news, state.net.news()));
        KeyFields { members, watched, news, ..inner }
    }

    fn observe(seen: &mut Observer<P>, observation: Observation<'_, Self>) {
        crate::observer::observe(seen, observation);
    }

    fn forget(seen: &mut Observer<P>, is_asked: &dyn Fn(&str) -> bool) {
        P::forget(&mut seen.inner, is_asked);
    }

    fn size_allowance_ms(rules: &RulesOf<P>, params: &ParamsOf<P>, property: usize, nodes: usize) -> u64 {
        crate::properties::size_allowance_ms::<P>(rules, params, property, nodes)
    }

    fn properties() -> &'static [Property<Self>] {
        crate::properties::properties::<P>()
    }

    fn sometimes() -> &'static [Sometimes<Self>] {
        crate::properties::sometimes::<P>()
    }
}

impl<P: Protocol> Step<'_, P> {
    fn net_event(&mut self, state: &mut State<P>, event: NetEvent) {
        let mut acts = Acts::new();
        state.net.on_event(&env_of(self.ctx), event, &mut acts);
        self.settle(&mut state.net, &mut state.inner, acts);
    }

    fn inner_event(&mut self, state: &mut State<P>, event: Event<P>) {
        let mut effects = Effects::new();
        P::on_event(&self.inner, &mut state.inner, event, &mut effects);
        let mut acts = Acts::new();
        self.pass_down(&mut state.net, effects, &mut acts);
        self.settle(&mut state.net, &mut state.inner, acts);
    }
}

fn weight<P: Protocol>(note: &Note<P>) -> u8 {
    match note {
        // Broadcast and ping results and socket failures are more informative than the resulting delivery.
        Note::Net(
            NetNote::Broadcast(BroadcastNote::Hears { .. } | BroadcastNote::HearsMissed { .. })
            | NetNote::PingEnds { .. },
        ) => 0,
        Note::Net(NetNote::Socket { note: SocketNote::Fails(error), .. }) if !is_hang_up(*error) => 0,
        Note::Inner(_) => 1,
        Note::NoMessage(_) => 2,
        Note::Net(NetNote::Socket { note, .. }) => 2 + note.weight(),
        // The cause of a close comes before the close itself.
        Note::Net(NetNote::PeerDisconnected { .. }) => 3,
        Note::Net(_) => 2,
    }
}

fn is_hang_up(error: SocketError) -> bool {
    matches!(error, SocketError::PeerHangUp { .. })
}

fn env_of<P: Protocol>(ctx: &Context<Socketed<P>>) -> Env<'_> {
    let env = Env::new(ctx.me, &ctx.roster, &ctx.rules.net, &ctx.params.net);
    Env { cluster: &ctx.cluster, buggify: ctx.buggify, request_id: ctx.request_id, ..env }
}

fn inner_of<P: Protocol>(ctx: &Context<Socketed<P>>) -> Context<P> {
    ctx.for_protocol(ctx.rules.inner.clone(), ctx.params.inner.clone())
}
