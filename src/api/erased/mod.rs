//! Type erasure: a single [`Model`] that represents any registered protocol.
//!
//! The engine is generic, but it is instantiated only for [`Erased`]. Each call reaches the real protocol through the
//! object-safe `DynProtocol`, which one generic adapter implements and which is compiled with the protocol. Adding or
//! editing a protocol therefore never recompiles the engine.

mod adapter;
mod convert;
mod value;

use std::cmp::Ordering;
use std::marker::PhantomData;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

use crate::info::{PropertyInfo, ProtocolInfo};
use crate::model::{Model, Presentation, RuleName, Since, sealed, value_functions};
use crate::node::{
    ClusterView, Context, Effects, Event, Finding, Groups, Importance, KeyFields, NodeId, Observation, ParamError,
    ParamInfo, Roster,
};
use crate::registry::Registry;
use crate::system_model::{Part, SystemModel};
use crate::view::{
    Assessment, Content, Describe, Diagram, Drawing, Evidence, InFlight, MessageStyle, Narration, NodeView, Pair,
    Receipt, RequestInfo, RoundTrips, RunView, SheetRows, Warning,
};

pub(crate) use convert::write_call;
pub use value::{Memory, Rules, Timer, Value};

/// A protocol that is selected at run time, by the name in a script.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Erased;

macro_rules! declare {
    ($($field:ident: fn $name:ident($value:ident: &$kind:ident $(, $arg:ident: $type:ty)*) -> $out:ty;)*) => {$(
        fn $name(&self, $value: &Value $(, $arg: $type)*) -> $out;
    )*};
}

/// [`Model`] and [`Presentation`] as a trait object.
pub(crate) trait DynProtocol: Send + Sync + RefUnwindSafe {
    fn defaults(&self, info: Arc<ProtocolInfo>) -> (Rules, Value);
    fn start(&self, ctx: &Context<Erased>, disk: &Memory, out: &mut Effects<Erased>) -> Memory;
    fn on_event(&self, ctx: &Context<Erased>, state: &mut Memory, event: Event<Erased>, out: &mut Effects<Erased>);
    fn key_fields(&self, state: &Memory) -> KeyFields;
    fn importance(&self, note: &Value) -> Option<Importance>;
    fn awaited(&self, why: &Value) -> Option<u64>;
    fn compare_timers(&self, one: &Timer, other: &Timer) -> Ordering;
    fn rests(&self, rules: &Rules, timer: &Timer) -> bool;
    fn is_measured(&self, rules: &Rules, timer: &Timer) -> bool;
    fn waits_for_disk(&self, timer: &Timer) -> bool;
    fn new_disk(&self) -> Memory;
    fn write(&self, disk: &mut Memory, write: Value);
    fn reads_clock(&self, rules: &Rules) -> bool;
    fn part_of(&self, params: &Value, name: &str) -> Option<&'static Part>;
    fn quiet_ms(&self, state: &Memory, extensions: u32) -> Option<u32>;
    fn observes_durable(&self, rules: &Rules) -> bool;
    fn is_on(&self, rules: &Rules, index: usize) -> bool;
    fn switch(&self, rules: &mut Rules, index: usize, is_on: bool);
    fn param_infos(&self, params: &Value) -> Vec<ParamInfo>;
    fn set_param(&self, params: &mut Value, id: &str, value: &str) -> Result<(), ParamError>;
    fn new_observer(&self) -> Memory;
    fn has_observer(&self) -> bool;
    fn observe(&self, seen: &mut Memory, observation: Observation<'_, Erased>);
    fn forget(&self, seen: &mut Memory, is_asked: &dyn Fn(&str) -> bool);
    fn outline<'s>(&self, state: &'s Memory) -> Vec<(u64, &'s str)>;
    fn observed_fingerprint(&self, state: &Memory) -> Option<u64>;
    fn size_allowance_ms(&self, rules: &Rules, params: &Value, property: usize, nodes: usize) -> u64;
    fn timeout_ms(&self, params: &Value, property: usize) -> u64;
    fn is_reached(&self, cluster: ClusterView<'_, Erased>, condition: usize) -> bool;
    fn check(
        &self,
        cluster: ClusterView<'_, Erased>,
        since: Since<'_, Erased>,
        is_asked: &dyn Fn(usize) -> bool,
    ) -> (Vec<Finding<Erased>>, Option<Groups>);
    fn cell(&self, node: &NodeView<'_, Erased>, column: usize) -> Content;
    fn drawing(&self, node: &NodeView<'_, Erased>, column: &str) -> Option<Drawing>;
    fn diagrams(&self, run: &RunView<'_, Erased>) -> Vec<Diagram>;
    fn pair(&self, node: &NodeView<'_, Erased>, relation: usize, other: NodeId) -> Pair;
    fn rows(&self, node: &NodeView<'_, Erased>, sheet: usize, rows: &mut SheetRows);
    fn health(&self, cluster: ClusterView<'_, Erased>, in_flight: InFlight<'_>) -> Option<Assessment>;
    fn warnings(&self, rules: &Rules, params: &Value, trips: &RoundTrips) -> Vec<Warning>;
    fn read_request(&self, words: &[&str], roster: &Roster) -> Result<Value, String>;
    fn read_text(&self, text: &str, roster: &Roster) -> Result<Value, String>;
    fn narrate(&self, note: &Value, state: Option<&Memory>, roster: &Roster) -> Narration;
    fn outranks(&self, later: &Value, first: &Value) -> bool;
    fn client_of<'a>(&self, request: &'a Value) -> Option<&'a str>;
    fn request_info(&self, request: &Value, node: Option<&NodeView<'_, Erased>>) -> Option<RequestInfo>;
    fn evidence(&self, receipt: &Receipt, node: &NodeView<'_, Erased>, notes: &[&Value]) -> Evidence;
    value_functions!(declare);
}

/// The trait object for `P`. The adapter has no data, so nothing is allocated.
pub(crate) fn erase<P: Describe>() -> &'static dyn DynProtocol {
    &adapter::Adapter::<P>(PhantomData)
}

impl sealed::Sealed for Erased {}

impl Model for Erased {
    type State = Memory;
    type Durable = Memory;
    type Write = Value;
    type Message = Value;
    type Timer = Timer;
    type Request = Value;
    type Applied = Value;
    type Rules = Rules;
    type Params = Value;
    type Note = Value;
    type Observer = Memory;

    fn start(ctx: &Context<Self>, disk: &Memory, out: &mut Effects<Self>) -> Memory {
        disk.protocol().start(ctx, disk, out)
    }
    fn on_event(ctx: &Context<Self>, state: &mut Memory, event: Event<Self>, out: &mut Effects<Self>) {
        state.protocol().on_event(ctx, state, event, out);
    }
    fn key_fields(state: &Memory) -> KeyFields {
        state.protocol().key_fields(state)
    }
    fn importance(note: &Value) -> Option<Importance> {
        note.protocol().importance(note)
    }
    fn awaited(why: &Value) -> Option<u64> {
        why.protocol().awaited(why)
    }
    fn rests(rules: &Rules, timer: &Timer) -> bool {
        timer.protocol().rests(rules, timer)
    }
    fn is_measured(rules: &Rules, timer: &Timer) -> bool {
        timer.protocol().is_measured(rules, timer)
    }
    fn waits_for_disk(timer: &Timer) -> bool {
        timer.protocol().waits_for_disk(timer)
    }
    fn is_symmetric(rules: &Rules) -> bool {
        rules.info.is_symmetric
    }
    fn new_disk(rules: &Rules) -> Memory {
        rules.switches.protocol().new_disk()
    }
    fn write(disk: &mut Memory, write: Value) {
        disk.protocol().write(disk, write);
    }
    fn rule_count(rules: &Rules) -> usize {
        rules.info.rules.len()
    }
    fn rule_name(rules: &Rules, index: usize) -> RuleName {
        let info = &rules.info;
        // A loaded protocol lists the rules of the socket layer as its own.
        let is_of_sockets = index >= info.own_len && info.loaded.is_none();
        RuleName { protocol: Some(if is_of_sockets { "pocket" } else { info.key }), id: info.rules[index].id }
    }
    fn system_model(rules: &Rules) -> &'static SystemModel {
        rules.info.system_model()
    }
    fn part_of(params: &Value, name: &str) -> Option<&'static Part> {
        params.protocol().part_of(params, name)
    }
    fn is_for_part(request: &Value, roster: &Roster, part: &Part) -> bool {
        part.takes(&Self::write_request(request, roster))
    }
    fn reads_clock(rules: &Rules) -> bool {
        rules.switches.protocol().reads_clock(rules)
    }
    fn quiet_ms(state: &Memory, extensions: u32) -> Option<u32> {
        state.protocol().quiet_ms(state, extensions)
    }
    fn observes_durable(rules: &Rules) -> bool {
        rules.switches.protocol().observes_durable(rules)
    }
    fn is_on(rules: &Rules, index: usize) -> bool {
        rules.switches.protocol().is_on(rules, index)
    }
    fn switch(rules: &mut Rules, index: usize, is_on: bool) {
        rules.switches.protocol().switch(rules, index, is_on);
    }
    fn param_infos(params: &Value) -> Vec<ParamInfo> {
        params.protocol().param_infos(params)
    }
    fn set_param(params: &mut Value, id: &str, value: &str) -> Result<(), ParamError> {
        params.protocol().set_param(params, id, value)
    }
    fn new_observer(rules: &Rules) -> Memory {
        rules.switches.protocol().new_observer()
    }
    fn has_observer(rules: &Rules) -> bool {
        rules.switches.protocol().has_observer()
    }
    fn observe(seen: &mut Memory, observation: Observation<'_, Self>) {
        seen.protocol().observe(seen, observation);
    }
    fn forget(seen: &mut Memory, is_asked: &dyn Fn(&str) -> bool) {
        seen.protocol().forget(seen, is_asked);
    }
    fn outline(state: &Memory) -> Vec<(u64, &str)> {
        state.protocol().outline(state)
    }
    fn observed_fingerprint(state: &Memory) -> Option<u64> {
        state.protocol().observed_fingerprint(state)
    }
    fn properties(rules: &Rules) -> impl Iterator<Item = PropertyInfo> {
        rules.info.properties.iter().copied()
    }
    fn size_allowance_ms(rules: &Rules, params: &Value, property: usize, nodes: usize) -> u64 {
        params.protocol().size_allowance_ms(rules, params, property, nodes)
    }
    fn timeout_ms(params: &Value, property: usize) -> u64 {
        params.protocol().timeout_ms(params, property)
    }
    fn is_reached(cluster: ClusterView<'_, Self>, condition: usize) -> bool {
        cluster.seen.protocol().is_reached(cluster, condition)
    }
    fn check<'a>(
        cluster: ClusterView<'a, Self>,
        since: Since<'a, Self>,
        is_asked: &dyn Fn(usize) -> bool,
    ) -> (Vec<Finding<Self>>, Option<Groups>) {
        cluster.seen.protocol().check(cluster, since, is_asked)
    }
}

macro_rules! forward {
    ($($field:ident: fn $name:ident($value:ident: &$kind:ident $(, $arg:ident: $type:ty)*) -> $out:ty;)*) => {$(
        fn $name($value: &Self::$kind $(, $arg: $type)*) -> $out {
            $value.protocol().$name($value $(, $arg)*)
        }
    )*};
}

impl Presentation for Erased {
    fn defaults(registry: &Registry, module: &str) -> Option<(Rules, Value)> {
        let registration = registry.find(module)?;
        Some(registration.protocol?.defaults(registration.info.clone()?))
    }
    fn info(rules: &Rules) -> Arc<ProtocolInfo> {
        Arc::clone(&rules.info)
    }
    fn cell(node: &NodeView<'_, Self>, column: usize) -> Content {
        node.state.protocol().cell(node, column)
    }
    fn drawing(node: &NodeView<'_, Self>, column: &str) -> Option<Drawing> {
        node.state.protocol().drawing(node, column)
    }
    fn diagrams(rules: &Rules, run: &RunView<'_, Self>) -> Vec<Diagram> {
        rules.switches.protocol().diagrams(run)
    }
    fn pair(node: &NodeView<'_, Self>, relation: usize, other: NodeId) -> Pair {
        node.state.protocol().pair(node, relation, other)
    }
    fn rows(node: &NodeView<'_, Self>, sheet: usize, rows: &mut SheetRows) {
        node.state.protocol().rows(node, sheet, rows);
    }
    fn health(cluster: ClusterView<'_, Self>, in_flight: InFlight<'_>) -> Option<Assessment> {
        cluster.seen.protocol().health(cluster, in_flight)
    }
    fn warnings(rules: &Rules, params: &Value, trips: &RoundTrips) -> Vec<Warning> {
        params.protocol().warnings(rules, params, trips)
    }
    fn read_request(rules: &Rules, words: &[&str], roster: &Roster) -> Result<Value, String> {
        if let Some(loaded) = &rules.info.loaded {
            loaded.check_request(words, roster)?;
        }
        rules.switches.protocol().read_request(words, roster)
    }
    fn read_text(rules: &Rules, text: &str, roster: &Roster) -> Result<Value, String> {
        if let Some(loaded) = &rules.info.loaded {
            loaded.check_request(&Vec::from_iter(text.split_whitespace()), roster)?;
        }
        rules.switches.protocol().read_text(text, roster)
    }
    fn narrate(note: &Value, state: Option<&Memory>, roster: &Roster) -> Narration {
        note.protocol().narrate(note, state, roster)
    }
    fn outranks(later: &Value, first: &Value) -> bool {
        later.protocol().outranks(later, first)
    }
    fn client_of(request: &Value) -> Option<&str> {
        request.protocol().client_of(request)
    }
    fn request_info(request: &Value, node: Option<&NodeView<'_, Self>>) -> Option<RequestInfo> {
        request.protocol().request_info(request, node)
    }
    fn evidence(receipt: &Receipt, node: &NodeView<'_, Self>, notes: &[&Value]) -> Evidence {
        node.params.protocol().evidence(receipt, node, notes)
    }
    value_functions!(forward);
}
