//! The one implementation of `DynProtocol`: it recovers the types of its arguments and calls a typed protocol.

use std::cmp::Ordering;
use std::marker::PhantomData;
use std::sync::Arc;

use super::convert::{cluster_view, context, erase_effects, erase_finding, event, finding, node_view, rules, run_view};
use super::{DynProtocol, Erased, Memory, Rules, Timer, Value};
use crate::info::ProtocolInfo;
use crate::loaded::Gaps;
use crate::model::{Model, Presentation, Since, value_functions};
use crate::node::{
    ClusterView, Context, Disk, Effects, Event, Finding, Groups, Importance, KeyFields, NodeId, Observation,
    ParamError, ParamInfo, ParamSet, Roster, RuleSet,
};
use crate::system_model::Part;
use crate::view::{
    Assessment, Content, Describe, Diagram, Drawing, Evidence, Fields, InFlight, MessageStyle, Narration, NodeView,
    Pair, Receipt, RequestInfo, RoundTrips, RunView, SheetRows, Warning,
};

pub(super) struct Adapter<P>(pub PhantomData<fn() -> P>);

macro_rules! forward {
    ($($field:ident: fn $name:ident($value:ident: &$kind:ident $(, $arg:ident: $type:ty)*) -> $out:ty;)*) => {$(
        fn $name(&self, $value: &Value $(, $arg: $type)*) -> $out {
            P::$field.$name($value.get::<P, _>() $(, $arg)*)
        }
    )*};
}

impl<P: Describe> DynProtocol for Adapter<P> {
    fn defaults(&self, info: Arc<ProtocolInfo>) -> (Rules, Value) {
        let loaded = info.loaded.as_ref().and_then(|loaded| loaded.defaults().downcast().ok());
        let (rules, params): (P::Rules, P::Params) = loaded.map_or_else(Default::default, |pair| *pair);
        (Rules { switches: Value::new::<P, _>(rules), info }, Value::new::<P, _>(params))
    }
    fn start(&self, ctx: &Context<Erased>, disk: &Memory, out: &mut Effects<Erased>) -> Memory {
        let mut effects = Effects::new();
        let state = P::start(&context(ctx), disk.get::<P, _>(), &mut effects);
        erase_effects(effects, out);
        Memory::new::<P, _>(state)
    }
    fn on_event(&self, ctx: &Context<Erased>, state: &mut Memory, erased: Event<Erased>, out: &mut Effects<Erased>) {
        let mut effects = Effects::new();
        P::on_event(&context(ctx), state.get_mut::<P, _>(), event(erased), &mut effects);
        erase_effects(effects, out);
    }
    fn key_fields(&self, state: &Memory) -> KeyFields {
        P::key_fields(state.get::<P, _>())
    }
    fn importance(&self, note: &Value) -> Option<Importance> {
        P::importance(note.get::<P, _>())
    }
    fn awaited(&self, why: &Value) -> Option<u64> {
        P::awaited(why.get::<P, _>())
    }
    fn compare_timers(&self, one: &Timer, other: &Timer) -> Ordering {
        one.get::<P, P::Timer>().cmp(other.get::<P, _>())
    }
    fn rests(&self, switches: &Rules, timer: &Timer) -> bool {
        P::rests(rules::<P>(switches), timer.get::<P, _>())
    }
    fn is_measured(&self, switches: &Rules, timer: &Timer) -> bool {
        P::is_measured(rules::<P>(switches), timer.get::<P, _>())
    }
    fn waits_for_disk(&self, timer: &Timer) -> bool {
        P::waits_for_disk(timer.get::<P, _>())
    }
    fn new_disk(&self) -> Memory {
        Memory::new::<P, _>(P::Durable::default())
    }
    fn write(&self, disk: &mut Memory, write: Value) {
        disk.get_mut::<P, P::Durable>().apply(write.take::<P, _>());
    }
    fn part_of(&self, params: &Value, name: &str) -> Option<&'static Part> {
        P::part_of(params.get::<P, _>(), name)
    }
    fn reads_clock(&self, switches: &Rules) -> bool {
        P::reads_clock(rules::<P>(switches))
    }
    fn quiet_ms(&self, state: &Memory, extensions: u32) -> Option<u32> {
        P::quiet_ms(state.get::<P, _>(), extensions)
    }
    fn observes_durable(&self, switches: &Rules) -> bool {
        P::observes_durable(rules::<P>(switches))
    }
    fn is_on(&self, switches: &Rules, index: usize) -> bool {
        let rules = rules::<P>(switches);
        rules.is_on(rules.gap().slot(index))
    }
    fn switch(&self, rules: &mut Rules, index: usize, is_on: bool) {
        let rules = rules.switches.get_mut::<P, P::Rules>();
        rules.switch(rules.gap().slot(index), is_on);
    }
    fn param_infos(&self, params: &Value) -> Vec<ParamInfo> {
        params.get::<P, P::Params>().infos()
    }
    fn set_param(&self, params: &mut Value, id: &str, value: &str) -> Result<(), ParamError> {
        params.get_mut::<P, P::Params>().set(id, value)
    }
    fn new_observer(&self) -> Memory {
        Memory::new::<P, _>(P::Observer::default())
    }
    fn has_observer(&self) -> bool {
        size_of::<P::Observer>() > 0
    }
    fn observe(&self, seen: &mut Memory, observation: Observation<'_, Erased>) {
        let observation = match observation {
            Observation::Asked { node, request } => Observation::Asked { node, request: request.get::<P, _>() },
            Observation::State { node, state } => Observation::State { node, state: state.get::<P, _>() },
            Observation::Answered { node, request, answer } => {
                Observation::Answered { node, request: request.get::<P, _>(), answer }
            }
            Observation::Ended { node } => Observation::Ended { node },
        };
        P::observe(seen.get_mut::<P, _>(), observation);
    }
    fn forget(&self, seen: &mut Memory, is_asked: &dyn Fn(&str) -> bool) {
        P::forget(seen.get_mut::<P, _>(), is_asked);
    }
    fn outline<'s>(&self, state: &'s Memory) -> Vec<(u64, &'s str)> {
        P::outline(state.get::<P, _>())
    }
    fn observed_fingerprint(&self, state: &Memory) -> Option<u64> {
        P::observed_fingerprint(state.get::<P, _>())
    }
    fn size_allowance_ms(&self, switches: &Rules, params: &Value, property: usize, nodes: usize) -> u64 {
        let params: &P::Params = params.get::<P, _>();
        let slot = params.gaps().map_or(property, |gaps| gaps.properties.slot(property));
        P::size_allowance_ms(rules::<P>(switches), params, slot, nodes)
    }
    fn timeout_ms(&self, params: &Value, property: usize) -> u64 {
        let params: &P::Params = params.get::<P, _>();
        <P as Model>::timeout_ms(params, params.gaps().map_or(property, |gaps| gaps.properties.slot(property)))
    }
    fn is_reached(&self, cluster: ClusterView<'_, Erased>, condition: usize) -> bool {
        <P as Model>::is_reached(cluster_view(cluster), condition)
    }
    fn check(
        &self,
        cluster: ClusterView<'_, Erased>,
        since: Since<'_, Erased>,
        is_asked: &dyn Fn(usize) -> bool,
    ) -> (Vec<Finding<Erased>>, Option<Groups>) {
        let before: Vec<Finding<P>> = since.map_or_else(Vec::new, |(_, before)| before.iter().map(finding).collect());
        let cluster = cluster_view::<P>(cluster);
        if let Some(Gaps { properties: gap, .. }) = cluster.params.gaps() {
            let (mut findings, groups) =
                <P as Model>::check(cluster, None, &|slot| gap.index(slot).is_some_and(is_asked));
            findings.drain(gap.start..gap.start + gap.len);
            return (findings.into_iter().map(erase_finding).collect(), groups);
        }
        let (findings, groups) = <P as Model>::check(cluster, since.map(|(node, _)| (node, &before[..])), is_asked);
        (findings.into_iter().map(erase_finding).collect(), groups)
    }
    fn cell(&self, node: &NodeView<'_, Erased>, column: usize) -> Content {
        let node = node_view::<P>(node);
        <P as Presentation>::cell(&node, node.params.gaps().map_or(column, |gaps| gaps.columns.slot(column)))
    }
    fn drawing(&self, node: &NodeView<'_, Erased>, column: &str) -> Option<Drawing> {
        P::DRAWING(&node_view(node), column)
    }
    fn diagrams(&self, run: &RunView<'_, Erased>) -> Vec<Diagram> {
        P::DIAGRAMS(&run_view(run))
    }
    fn pair(&self, node: &NodeView<'_, Erased>, relation: usize, other: NodeId) -> Pair {
        <P as Presentation>::pair(&node_view(node), relation, other)
    }
    fn rows(&self, node: &NodeView<'_, Erased>, sheet: usize, rows: &mut SheetRows) {
        <P as Presentation>::rows(&node_view(node), sheet, rows);
    }
    fn health(&self, cluster: ClusterView<'_, Erased>, in_flight: InFlight<'_>) -> Option<Assessment> {
        P::HEALTH(&cluster_view(cluster), in_flight)
    }
    fn warnings(&self, switches: &Rules, params: &Value, trips: &RoundTrips) -> Vec<Warning> {
        P::WARNINGS(rules::<P>(switches), params.get::<P, _>(), trips)
    }
    fn read_request(&self, words: &[&str], roster: &Roster) -> Result<Value, String> {
        P::REQUESTS.read_request(words, roster).map(Value::new::<P, _>)
    }

    fn read_text(&self, text: &str, roster: &Roster) -> Result<Value, String> {
        P::REQUESTS.read_text(text, roster).map(Value::new::<P, _>)
    }
    fn narrate(&self, note: &Value, state: Option<&Memory>, roster: &Roster) -> Narration {
        P::NOTES.narrate(note.get::<P, _>(), state.map(|state| state.get::<P, _>()), roster)
    }
    fn outranks(&self, later: &Value, first: &Value) -> bool {
        P::NOTES.outranks(later.get::<P, _>(), first.get::<P, _>())
    }
    fn client_of<'a>(&self, request: &'a Value) -> Option<&'a str> {
        P::KEY_VALUE_MODEL.client_of(request.get::<P, _>())
    }
    fn request_info(&self, request: &Value, node: Option<&NodeView<'_, Erased>>) -> Option<RequestInfo> {
        P::REQUESTS.request_info(request.get::<P, _>(), node.map(node_view).as_ref())
    }
    fn evidence(&self, receipt: &Receipt, node: &NodeView<'_, Erased>, notes: &[&Value]) -> Evidence {
        let notes: Vec<&P::Note> = notes.iter().map(|note| note.get::<P, _>()).collect();
        P::REQUESTS.evidence(receipt, &node_view(node), &notes)
    }
    value_functions!(forward);
}
