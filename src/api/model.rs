//! A protocol as the simulator and the engine see it.
//!
//! [`Protocol`] and [`Describe`] have functions without an argument, such as `columns()`, and types with a `Default`.
//! Only a protocol that is known at compile time can provide those. In [`Model`] and [`Presentation`] every function
//! takes one of the protocol's values instead, so that [`Erased`](crate::erased::Erased) can implement them by asking
//! that value. Every `Protocol` is a `Model` and every `Describe` a `Presentation`; nothing else can implement them.

use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Arc;

use crate::info::{PropertyInfo, ProtocolInfo};
use crate::node::{
    ClusterView, Context, Disk, Effects, Event, Finding, Groups, Importance, KeyFields, NodeId, Observation,
    ParamError, ParamInfo, ParamSet, Protocol, Requirement, Roster, RuleSet,
};
use crate::registry::Registry;
use crate::system_model::{Part, SystemModel};
use crate::view::{
    Assessment, Content, Describe, Diagram, Drawing, Evidence, Fields, InFlight, MessageStyle, Narration, NodeView,
    Pair, Receipt, RequestInfo, RoundTrips, RunView, SheetRows, Warning,
};

pub(crate) mod sealed {
    pub trait Sealed {}
}

/// The only node that has changed since the properties were last checked, and the findings of that check.
pub type Since<'a, P> = Option<(NodeId, &'a [Finding<P>])>;

/// Identifies a rule among those of all protocols.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RuleName {
    /// The key of the protocol that defines the rule. Only a registered protocol has one.
    pub protocol: Option<&'static str>,
    /// The rule's id.
    pub id: &'static str,
}

/// The behaviour of a protocol. Items without a comment are those of [`Protocol`].
#[expect(missing_docs, reason = "`Protocol` documents them")]
pub trait Model: sealed::Sealed + Copy + Debug + Ord + Hash + 'static {
    type State: Clone + Debug + Hash;
    type Durable: Clone + Debug + Hash;
    /// A single update to the disk.
    type Write: Clone + Debug + Eq + Hash;
    type Message: Clone + Debug + Eq + Hash;
    type Timer: Clone + Debug + Ord + Hash;
    type Request: Clone + Debug + Eq + Hash;
    type Applied: Clone + Debug + Eq + Hash;
    type Rules: Clone + Debug + Eq + Hash;
    type Params: Clone + Debug + Eq + Hash;
    type Note: Clone + Debug + Eq + Hash;
    type Observer: Clone + Debug + Hash;

    fn start(ctx: &Context<Self>, disk: &Self::Durable, out: &mut Effects<Self>) -> Self::State;
    fn on_event(ctx: &Context<Self>, state: &mut Self::State, event: Event<Self>, out: &mut Effects<Self>);
    fn key_fields(state: &Self::State) -> KeyFields;
    fn importance(note: &Self::Note) -> Option<Importance>;
    fn awaited(_why: &Self::Note) -> Option<u64> {
        None
    }
    fn rests(rules: &Self::Rules, timer: &Self::Timer) -> bool;
    fn is_measured(rules: &Self::Rules, timer: &Self::Timer) -> bool;
    fn waits_for_disk(timer: &Self::Timer) -> bool;
    /// See [`Protocol::IS_SYMMETRIC`].
    fn is_symmetric(rules: &Self::Rules) -> bool;

    /// An empty disk.
    fn new_disk(rules: &Self::Rules) -> Self::Durable;
    /// Applies a write to a disk.
    fn write(disk: &mut Self::Durable, write: Self::Write);

    /// The number of rules.
    fn rule_count(rules: &Self::Rules) -> usize;
    /// The name of the rule with this index.
    fn rule_name(rules: &Self::Rules, index: usize) -> RuleName;
    fn observes_durable(_rules: &Self::Rules) -> bool {
        false
    }
    fn system_model(_rules: &Self::Rules) -> &'static SystemModel {
        SystemModel::DEFAULT
    }
    fn part_of(_params: &Self::Params, _name: &str) -> Option<&'static Part> {
        None
    }
    fn is_for_part(_request: &Self::Request, _roster: &Roster, _part: &Part) -> bool {
        true
    }
    fn reads_clock(rules: &Self::Rules) -> bool;
    fn quiet_ms(state: &Self::State, extensions: u32) -> Option<u32>;
    /// See [`RuleSet::is_on`].
    fn is_on(rules: &Self::Rules, index: usize) -> bool;
    /// See [`RuleSet::switch`].
    fn switch(rules: &mut Self::Rules, index: usize, is_on: bool);
    /// See [`ParamSet::infos`].
    fn param_infos(params: &Self::Params) -> Vec<ParamInfo>;
    /// See [`ParamSet::set`].
    ///
    /// # Errors
    /// An unknown parameter or an invalid value.
    fn set_param(params: &mut Self::Params, id: &str, value: &str) -> Result<(), ParamError>;

    /// An observer in its initial state.
    fn new_observer(rules: &Self::Rules) -> Self::Observer;
    /// Whether the observer has any state.
    fn has_observer(rules: &Self::Rules) -> bool;
    fn observe(seen: &mut Self::Observer, observation: Observation<'_, Self>);
    fn forget(seen: &mut Self::Observer, is_asked: &dyn Fn(&str) -> bool);
    fn observed_fingerprint(state: &Self::State) -> Option<u64>;
    fn outline(_state: &Self::State) -> Vec<(u64, &str)> {
        Vec::new()
    }

    /// The properties, in the order of their indices.
    fn properties(rules: &Self::Rules) -> impl Iterator<Item = PropertyInfo>;
    /// How long the property with this index may fail, in milliseconds; 0 for an invariant.
    fn timeout_ms(params: &Self::Params, property: usize) -> u64;
    fn size_allowance_ms(_rules: &Self::Rules, _params: &Self::Params, _property: usize, _nodes: usize) -> u64 {
        0
    }
    /// Whether the condition with this index in [`Protocol::sometimes`] holds.
    fn is_reached(cluster: ClusterView<'_, Self>, condition: usize) -> bool;
    /// Checks the properties whose indices `is_asked` accepts. Returns a finding for every property, `Holds` for those
    /// that were not asked, and the cluster's groups if they were computed. `cluster.since` is ignored.
    fn check<'a>(
        cluster: ClusterView<'a, Self>,
        since: Since<'a, Self>,
        is_asked: &dyn Fn(usize) -> bool,
    ) -> (Vec<Finding<Self>>, Option<Groups>);
}

impl<P: Protocol> sealed::Sealed for P {}

impl<P: Protocol> Model for P {
    type State = P::State;
    type Durable = P::Durable;
    type Write = <P::Durable as Disk>::Write;
    type Message = P::Message;
    type Timer = P::Timer;
    type Request = P::Request;
    type Applied = P::Applied;
    type Rules = P::Rules;
    type Params = P::Params;
    type Note = P::Note;
    type Observer = P::Observer;

    fn start(ctx: &Context<P>, disk: &P::Durable, out: &mut Effects<P>) -> P::State {
        P::start(ctx, disk, out)
    }
    fn on_event(ctx: &Context<P>, state: &mut P::State, event: Event<P>, out: &mut Effects<P>) {
        P::on_event(ctx, state, event, out);
    }
    fn key_fields(state: &P::State) -> KeyFields {
        P::key_fields(state)
    }
    fn importance(note: &P::Note) -> Option<Importance> {
        P::importance(note)
    }
    fn awaited(why: &P::Note) -> Option<u64> {
        P::awaited(why)
    }
    fn rests(rules: &P::Rules, timer: &P::Timer) -> bool {
        P::rests(rules, timer)
    }
    fn is_measured(rules: &P::Rules, timer: &P::Timer) -> bool {
        P::is_measured(rules, timer)
    }
    fn waits_for_disk(timer: &P::Timer) -> bool {
        P::waits_for_disk(timer)
    }
    fn is_symmetric(_: &P::Rules) -> bool {
        P::IS_SYMMETRIC
    }
    fn new_disk(_: &P::Rules) -> P::Durable {
        P::Durable::default()
    }
    fn write(disk: &mut P::Durable, write: Self::Write) {
        disk.apply(write);
    }
    fn rule_count(_: &P::Rules) -> usize {
        P::Rules::infos().len()
    }
    fn rule_name(_: &P::Rules, index: usize) -> RuleName {
        RuleName { protocol: None, id: P::Rules::infos()[index].id }
    }
    fn reads_clock(rules: &P::Rules) -> bool {
        P::reads_clock(rules)
    }
    fn quiet_ms(state: &P::State, extensions: u32) -> Option<u32> {
        P::quiet_ms(state, extensions)
    }
    fn observes_durable(rules: &P::Rules) -> bool {
        P::observes_durable(rules)
    }
    fn is_on(rules: &P::Rules, index: usize) -> bool {
        rules.is_on(index)
    }
    fn switch(rules: &mut P::Rules, index: usize, is_on: bool) {
        rules.switch(index, is_on);
    }
    fn param_infos(params: &P::Params) -> Vec<ParamInfo> {
        params.infos()
    }
    fn set_param(params: &mut P::Params, id: &str, value: &str) -> Result<(), ParamError> {
        params.set(id, value)
    }
    fn new_observer(_: &P::Rules) -> P::Observer {
        P::Observer::default()
    }
    fn has_observer(_: &P::Rules) -> bool {
        size_of::<P::Observer>() > 0
    }
    fn observe(seen: &mut P::Observer, observation: Observation<'_, P>) {
        P::observe(seen, observation);
    }
    fn forget(seen: &mut P::Observer, is_asked: &dyn Fn(&str) -> bool) {
        P::forget(seen, is_asked);
    }
    fn outline(state: &P::State) -> Vec<(u64, &str)> {
        P::outline(state)
    }
    fn observed_fingerprint(state: &P::State) -> Option<u64> {
        P::observed_fingerprint(state)
    }
    fn properties(_: &P::Rules) -> impl Iterator<Item = PropertyInfo> {
        P::properties().iter().map(PropertyInfo::from)
    }
    fn size_allowance_ms(rules: &P::Rules, params: &P::Params, property: usize, nodes: usize) -> u64 {
        P::size_allowance_ms(rules, params, property, nodes)
    }
    fn timeout_ms(params: &P::Params, property: usize) -> u64 {
        match P::properties()[property].demand {
            Requirement::Always => 0,
            Requirement::Eventually(within) | Requirement::Serves(within) => within(params),
        }
    }
    fn is_reached(cluster: ClusterView<'_, P>, condition: usize) -> bool {
        P::sometimes().get(condition).is_some_and(|it| (it.check)(&cluster))
    }
    fn check<'a>(
        mut cluster: ClusterView<'a, P>,
        since: Since<'a, P>,
        is_asked: &dyn Fn(usize) -> bool,
    ) -> (Vec<Finding<P>>, Option<Groups>) {
        let mut findings = Vec::with_capacity(P::properties().len());
        for (index, property) in P::properties().iter().enumerate() {
            cluster.since = since.and_then(|(node, before)| Some((node, before.get(index)?)));
            findings.push(if is_asked(index) { (property.check)(&cluster) } else { Finding::Holds });
        }
        (findings, cluster.groups.into_inner())
    }
}

/// Passes to `$define` the functions of [`Describe`] that take one of the protocol's values and otherwise only plain
/// data. They are forwarded in the same way on every layer between the engine and a protocol.
macro_rules! value_functions {
    ($define:ident) => {
        $define! {
            NOTES: fn note_kind(note: &Note) -> &'static str;
            MESSAGES: fn kind(message: &Message) -> &'static str;
            MESSAGES: fn label(message: &Message) -> String;
            MESSAGES: fn message_style(message: &Message) -> MessageStyle;
            TIMERS: fn is_timeout(timer: &Timer) -> bool;
            MESSAGES: fn describe(message: &Message, roster: &Roster) -> String;
            TIMERS: fn timer_word(timer: &Timer, roster: &Roster) -> String;
            TIMERS: fn timer_title(timer: &Timer, roster: &Roster) -> String;
            KEY_VALUE_MODEL: fn takes_effect_once(request: &Request) -> bool;
            KEY_VALUE_MODEL: fn is_read(request: &Request) -> bool;
            KEY_VALUE_MODEL: fn is_failed_comparison(request: &Request, why: &str) -> bool;
            KEY_VALUE_MODEL: fn key_of(request: &Request) -> Option<Arc<str>>;
            KEY_VALUE_MODEL: fn held_after(request: &Request, held: Option<&str>, answer: Option<&str>) -> Option<Option<Arc<str>>>;
            MESSAGES: fn fields_json(message: &Message) -> String;
            REQUESTS: fn request_in_words(request: &Request, roster: &Roster) -> Option<String>;
            REQUESTS: fn write_request(request: &Request, roster: &Roster) -> String;
        }
    };
}
pub(crate) use value_functions;

macro_rules! declare {
    ($($field:ident: fn $name:ident($value:ident: &$kind:ident $(, $arg:ident: $type:ty)*) -> $out:ty;)*) => {$(
        #[doc = concat!("The method of this name in [`Fields::", stringify!($field), "`].")]
        fn $name($value: &Self::$kind $(, $arg: $type)*) -> $out;
    )*};
}

macro_rules! forward {
    ($($field:ident: fn $name:ident($value:ident: &$kind:ident $(, $arg:ident: $type:ty)*) -> $out:ty;)*) => {$(
        fn $name($value: &P::$kind $(, $arg: $type)*) -> $out {
            P::$field.$name($value $(, $arg)*)
        }
    )*};
}

/// How a protocol is shown and scripted. Columns, relations and sheets are addressed by their indices in
/// [`ProtocolInfo`]; an index that is out of range panics.
pub trait Presentation: Model {
    /// The default rules and parameters of a module. A typed protocol ignores the arguments; the erased one returns
    /// `None` if the registry cannot run the module.
    fn defaults(registry: &Registry, module: &str) -> Option<(Self::Rules, Self::Params)>;
    /// The description of the protocol. A typed protocol builds it on each call.
    fn info(rules: &Self::Rules) -> Arc<ProtocolInfo>;
    /// The content of a node's cell in a column.
    fn cell(node: &NodeView<'_, Self>, column: usize) -> Content;
    /// See [`Description::drawing`](crate::view::Description::drawing).
    fn drawing(node: &NodeView<'_, Self>, column: &str) -> Option<Drawing>;
    /// See [`Description::diagrams`](crate::view::Description::diagrams).
    fn diagrams(rules: &Self::Rules, run: &RunView<'_, Self>) -> Vec<Diagram>;
    /// The cell of a relation for `node` and `other`.
    fn pair(node: &NodeView<'_, Self>, relation: usize, other: NodeId) -> Pair;
    /// Adds a node's rows of a sheet.
    fn rows(node: &NodeView<'_, Self>, sheet: usize, rows: &mut SheetRows);
    /// See [`Description::health`](crate::view::Description::health).
    fn health(cluster: ClusterView<'_, Self>, in_flight: InFlight<'_>) -> Option<Assessment>;
    /// See [`Description::warnings`](crate::view::Description::warnings).
    fn warnings(rules: &Self::Rules, params: &Self::Params, trips: &RoundTrips) -> Vec<Warning>;
    /// See [`RequestFormat::read_request`](crate::view::RequestFormat::read_request).
    ///
    /// # Errors
    /// A message that says what was expected.
    fn read_request(rules: &Self::Rules, words: &[&str], roster: &Roster) -> Result<Self::Request, String>;
    /// See [`RequestFormat::read_text`](crate::view::RequestFormat::read_text).
    ///
    /// # Errors
    /// A message that says what was expected.
    fn read_text(rules: &Self::Rules, text: &str, roster: &Roster) -> Result<Self::Request, String>;
    /// See [`Narrator::narrate`](crate::view::Narrator::narrate).
    fn narrate(note: &Self::Note, state: Option<&Self::State>, roster: &Roster) -> Narration;
    /// See [`Narrator::outranks`](crate::view::Narrator::outranks).
    fn outranks(later: &Self::Note, first: &Self::Note) -> bool;
    /// See [`KeyValueModel::client_of`](crate::view::KeyValueModel::client_of).
    fn client_of(request: &Self::Request) -> Option<&str>;
    /// See [`RequestFormat::request_info`](crate::view::RequestFormat::request_info).
    fn request_info(_request: &Self::Request, _node: Option<&NodeView<'_, Self>>) -> Option<RequestInfo> {
        None
    }
    /// See [`RequestFormat::evidence`](crate::view::RequestFormat::evidence).
    fn evidence(_receipt: &Receipt, _node: &NodeView<'_, Self>, _notes: &[&Self::Note]) -> Evidence {
        Evidence::Absent
    }
    value_functions!(declare);
}

impl<P: Describe> Presentation for P {
    fn defaults(_: &Registry, _: &str) -> Option<(P::Rules, P::Params)> {
        Some(Default::default())
    }
    fn info(_: &P::Rules) -> Arc<ProtocolInfo> {
        Arc::new(ProtocolInfo::of::<P>())
    }
    fn cell(node: &NodeView<'_, P>, column: usize) -> Content {
        (P::columns()[column].cell)(node)
    }
    fn drawing(node: &NodeView<'_, P>, column: &str) -> Option<Drawing> {
        P::DRAWING(node, column)
    }
    fn diagrams(_: &P::Rules, run: &RunView<'_, P>) -> Vec<Diagram> {
        P::DIAGRAMS(run)
    }
    fn pair(node: &NodeView<'_, P>, relation: usize, other: NodeId) -> Pair {
        (P::relations()[relation].pair)(node, other)
    }
    fn rows(node: &NodeView<'_, P>, sheet: usize, rows: &mut SheetRows) {
        (P::sheets()[sheet].rows)(node, rows);
    }
    fn health(cluster: ClusterView<'_, P>, in_flight: InFlight<'_>) -> Option<Assessment> {
        P::HEALTH(&cluster, in_flight)
    }
    fn warnings(rules: &P::Rules, params: &P::Params, trips: &RoundTrips) -> Vec<Warning> {
        P::WARNINGS(rules, params, trips)
    }
    fn read_request(_: &P::Rules, words: &[&str], roster: &Roster) -> Result<P::Request, String> {
        P::REQUESTS.read_request(words, roster)
    }
    fn read_text(_: &P::Rules, text: &str, roster: &Roster) -> Result<P::Request, String> {
        P::REQUESTS.read_text(text, roster)
    }
    fn narrate(note: &P::Note, state: Option<&P::State>, roster: &Roster) -> Narration {
        P::NOTES.narrate(note, state, roster)
    }
    fn outranks(later: &P::Note, first: &P::Note) -> bool {
        P::NOTES.outranks(later, first)
    }
    fn client_of(request: &P::Request) -> Option<&str> {
        P::KEY_VALUE_MODEL.client_of(request)
    }
    fn request_info(request: &P::Request, node: Option<&NodeView<'_, P>>) -> Option<RequestInfo> {
        P::REQUESTS.request_info(request, node)
    }
    fn evidence(receipt: &Receipt, node: &NodeView<'_, P>, notes: &[&P::Note]) -> Evidence {
        P::REQUESTS.evidence(receipt, node, notes)
    }
    value_functions!(forward);
}
