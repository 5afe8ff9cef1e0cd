//! Converts contexts, events, effects and findings between their typed and erased forms.

use super::{Erased, Rules, Timer, Value};
use crate::node::{ClusterView, Context, Effect, Effects, Event, Finding};
use crate::remote::{self, RemoteCall};
use crate::view::{Describe, NodeView, RunView};

pub(super) fn rules<P: Describe>(rules: &Rules) -> &P::Rules {
    rules.switches.get::<P, _>()
}

pub(super) fn context<P: Describe>(ctx: &Context<Erased>) -> Context<P> {
    ctx.for_protocol(rules::<P>(&ctx.rules).clone(), ctx.params.get::<P, P::Params>().clone())
}

pub(super) fn event<P: Describe>(event: Event<Erased>) -> Event<P> {
    match event {
        Event::Message { from, over, message } => Event::Message { from, over, message: message.take::<P, _>() },
        Event::Connected { peer, over } => Event::Connected { peer, over },
        Event::Disconnected { peer, over } => Event::Disconnected { peer, over },
        Event::Timer(timer) => Event::Timer(*timer.get::<P, _>()),
        Event::Request(request) => Event::Request(request.take::<P, _>()),
    }
}

pub(super) fn cluster_view<P: Describe>(cluster: ClusterView<'_, Erased>) -> ClusterView<'_, P> {
    ClusterView {
        running: cluster.running.into_iter().map(|(node, state)| (node, state.get::<P, _>())).collect(),
        reaches: cluster.reaches,
        seen: cluster.seen.get::<P, _>(),
        roster: cluster.roster,
        rules: rules::<P>(cluster.rules),
        params: cluster.params.get::<P, _>(),
        since: None,
        groups: cluster.groups,
    }
}

pub(super) fn node_view<'a, P: Describe>(node: &NodeView<'a, Erased>) -> NodeView<'a, P> {
    NodeView {
        me: node.me,
        state: node.state.get::<P, _>(),
        disk: node.disk.get::<P, _>(),
        roster: node.roster,
        rules: rules::<P>(node.rules),
        params: node.params.get::<P, _>(),
    }
}

pub(super) fn run_view<'a, P: Describe>(run: &RunView<'a, Erased>) -> RunView<'a, P> {
    RunView {
        roster: run.roster,
        nodes: run.nodes.iter().map(node_view).collect(),
        messages: run.messages.iter().map(|transit| transit.with(transit.message.get::<P, _>())).collect(),
        notes: run.notes.iter().map(|&(at_ms, node, note)| (at_ms, node, note.get::<P, _>())).collect(),
    }
}

pub(super) fn finding<P: Describe>(finding: &Finding<Erased>) -> Finding<P> {
    let note = |why: &Value| why.get::<P, P::Note>().clone();
    match finding {
        Finding::Holds => Finding::Holds,
        Finding::Unchecked { why } => Finding::Unchecked { why: note(why) },
        Finding::Broken { why, cells } => Finding::Broken { why: note(why), cells: cells.clone() },
    }
}

pub(super) fn erase_finding<P: Describe>(finding: Finding<P>) -> Finding<Erased> {
    match finding {
        Finding::Holds => Finding::Holds,
        Finding::Unchecked { why } => Finding::Unchecked { why: Value::new::<P, _>(why) },
        Finding::Broken { why, cells } => Finding::Broken { why: Value::new::<P, _>(why), cells },
    }
}

pub(super) fn erase_effects<P: Describe>(effects: Effects<P>, out: &mut Effects<Erased>) {
    let timer = |timer: P::Timer| Timer(Value::new::<P, _>(timer));
    for effect in effects {
        out.push(match effect {
            Effect::Send { to, over, message } => Effect::Send { to, over, message: Value::new::<P, _>(message) },
            Effect::Connect { to } => Effect::Connect { to },
            Effect::Disconnect { peer, over } => Effect::Disconnect { peer, over },
            Effect::SetTimer { timer: typed, after } => Effect::SetTimer { timer: timer(typed), after },
            Effect::CancelTimer(typed) => Effect::CancelTimer(timer(typed)),
            Effect::Save(write) => Effect::Save(Value::new::<P, _>(write)),
            Effect::Reply { request, answer, id } => Effect::Reply { request: Value::new::<P, _>(request), answer, id },
            Effect::Apply(decided) => Effect::Apply(Value::new::<P, _>(decided)),
            Effect::Note(note) => Effect::Note(Value::new::<P, _>(note)),
        });
    }
}

/// Encodes a call for a worker, whose host is typed.
pub(crate) fn write_call<P: Describe>(call: &RemoteCall<Erased>) -> Vec<u8> {
    remote::write_call(&match call {
        RemoteCall::Context(ctx) => RemoteCall::<P>::Context(context(ctx)),
        RemoteCall::Start(disk) => RemoteCall::Start(disk.get::<P, P::Durable>().clone()),
        RemoteCall::Load(state) => RemoteCall::Load(state.get::<P, P::State>().clone()),
        RemoteCall::Event(erased) => RemoteCall::Event(event(erased.clone())),
    })
}
