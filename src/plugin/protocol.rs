//! The behaviour of a plug-in as a [`Protocol`]: each function becomes a request to its code.

use std::sync::{Arc, LazyLock};

use consensus_lab_api::loaded::LOG_NOTE_KIND;
use consensus_lab_api::node::{
    Answer, AnswerKind, ClusterView, Context, Delay, Effect, Effects, Event, Finding, Importance, KeyFields, NodeId,
    Observation, Property, Protocol, Requirement, Roster, Sometimes, fingerprint_of,
};

use consensus_lab_api::system_model::Part;

use crate::description::{Description, NOTE_KINDS, StateKind, WAKE_TIMER};
use crate::failure::{Failure, FailureKind};
use crate::inspector::calls::{self, Call};
use crate::limits::{DISK_BYTES_MAX, EFFECTS_MAX, PROPERTIES_MAX};
use crate::plugin::{Outcome, Plugin, Reader};
use crate::request_ids::{self, MarkedBody, without_marks};
use crate::timers;
use crate::values::{Disk, Extra, Message, Name, Note, NoteColumn, Observer, Params, Rules, State, Timer, Write};
use crate::wire::{self, ARRAY, Judged, OBJECT, Observed, Status, joined, push_joined, push_quoted, quoted};

/// Any plug-in. Which one is in the values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Plugged;

/// The plug-in's own properties, and `plugin_runs` after them.
pub const PROPERTY_SLOTS: usize = PROPERTIES_MAX + 1;

/// Enough for most events, and for the names in a request.
const SPARE_BYTES: usize = 256;

fn names(roster: &Roster, nodes: impl Iterator<Item = NodeId>) -> String {
    joined(ARRAY, nodes.map(|node| quoted(roster.name(node))))
}

/// The field `nodes` of `ctx`: the fixed members, or else these nodes.
pub fn members(params: &Params, roster: &Roster, nodes: impl Iterator<Item = NodeId>) -> String {
    match params.fixed_members() {
        Some(members) => joined(ARRAY, members.iter().map(|name| quoted(name))),
        None => names(roster, nodes),
    }
}

/// The field `ctx` of a request. `more` are further fields of it, each with a comma after it.
pub fn context_field(more: &str, nodes: &str, rules: &Rules, params: &Params) -> String {
    let parts = parts_field(params);
    format!(r#""ctx":{{{more}{parts}"nodes":{nodes},"rules":{},"params":{}}}"#, rules.json(), params.json())
}

/// The field `parts` of `ctx` with a comma after it; empty if the protocol has none.
fn parts_field(params: &Params) -> String {
    let parts = &params.code.description().model.parts;
    if parts.is_empty() {
        return String::new();
    }
    let entry = |part: &Part| {
        let plays = |name: &&String| params.part_of(name).is_some_and(|own| own.id == part.id);
        format!(r#""{}":{}"#, part.id, joined(ARRAY, params.founders.iter().filter(plays).map(|name| quoted(name))))
    };
    format!(r#""parts":{},"#, joined(OBJECT, parts.iter().map(entry)))
}

pub fn node_context(plugin: &Plugin, ctx: &Context<Plugged>) -> Arc<str> {
    let key =
        fingerprint_of(&("node", ctx.me, ctx.disk_generation, &ctx.cluster, &ctx.roster, &ctx.rules, &ctx.params));
    plugin.shared_text(key, || {
        let more = format!(r#""me":{},"diskGeneration":{},"#, quoted(ctx.name(ctx.me)), ctx.disk_generation);
        let nodes = members(&ctx.params, &ctx.params.complete(&ctx.roster), ctx.cluster.iter().copied());
        context_field(&more, &nodes, &ctx.rules, &ctx.params)
    })
}

fn failure_note(failure: &str) -> Note {
    let text = format!("The plug-in failed: {failure}");
    let importance = Some(wire::Importance::Major);
    Note { kind: Name(NOTE_KINDS[1]), text, has_subject: false, importance, column: NoteColumn(None) }
}

/// Stops a node whose step has failed.
fn stop(plugin: &Plugin, state: &mut State, failure: Failure, during: &str, out: &mut Effects<Plugged>) {
    let failure = plugin.fail(failure, &format!("{} {during}", state.name)).to_string();
    out.note(failure_note(&failure));
    state.failure = Some(failure.into());
}

/// Takes a step, given its `op` and the fields after `ctx`. If it fails, neither the state nor the effects change.
/// Otherwise it returns the mistake that a script has made in it, if any.
fn step(
    plugin: &Plugin,
    ctx: &Context<Plugged>,
    state: &mut State,
    (op, rest): (&str, &str),
    out: &mut Effects<Plugged>,
) -> Result<Option<String>, Failure> {
    if let Some(host) = &plugin.wasi {
        return host.step(plugin, ctx, state, (op, rest), out).map(|()| None);
    }
    let now = ctx.clock.map(|(now_ms, _)| format!(r#""now":{},"#, ctx.local_clock.read_ms(now_ms))).unwrap_or_default();
    // A real node has no run whose seed it could share, and its recording has to draw the same numbers.
    let seed = ctx.clock.filter(|_| op == "start" && plugin.description.has_event_loop);
    let seed =
        seed.map(|(_, seed)| format!(r#""seed":"{}","#, if ctx.is_real_time { 0 } else { seed })).unwrap_or_default();
    let request = [r#"{"op":""#, op, r#"","#, &node_context(plugin, ctx), ",", &now, &seed, rest, "}"].concat();
    let (stepped, inputs) = match plugin.state_kind() {
        StateKind::Value => {
            calls::record(|| Call::Step(request.clone()));
            (plugin.step_value(&request)?, state.inputs.clone())
        }
        StateKind::Memory => {
            let fields = &request[1..request.len() - 1];
            let inputs = state.inputs.then(fields.to_owned());
            calls::record(|| Call::MemoryStep(inputs.clone()));
            (plugin.step_memory(&inputs)?, inputs)
        }
    };
    let effects = effects(plugin, ctx, &stepped.effects)?;
    state.keyed_timers = timers::keyed_after(&state.keyed_timers, &effects)?;
    for effect in effects {
        out.push(effect);
    }
    // The prelude does not call `watch` again for a state that has not changed.
    if !(plugin.is_script && stepped.watched.is_none() && stepped.state.0 == state.json) {
        state.json = Arc::clone(&stepped.state.0);
        state.watched = Arc::clone(&stepped.watched.as_ref().unwrap_or(&stepped.state).0);
    }
    state.inputs = inputs;
    Ok(stepped.effects.iter().find_map(|effect| match effect {
        wire::Effect::Warn(text) if plugin.is_script => Some(plugin.placed(&text.0)),
        _ => None,
    }))
}

/// Records what has gone wrong in a step. `during` says what the node was doing.
fn conclude(
    plugin: &Plugin,
    state: &mut State,
    outcome: Result<Option<String>, Failure>,
    during: &dyn Fn() -> String,
    out: &mut Effects<Plugged>,
) {
    match outcome {
        Ok(None) => {}
        Ok(Some(mistake)) => {
            let during = format!("{} {}", state.name, during());
            let failure = Failure { during, ..Failure::new(FailureKind::Exception, &mistake) };
            state.mistake.0.get_or_insert_with(|| failure.to_string().into());
            // A real node has no invariant to violate, and stopping it would help nobody.
            if plugin.serves_program() {
                plugin.warn(mistake);
            } else {
                plugin.fail(failure, "");
            }
        }
        Err(failure) => stop(plugin, state, failure, &during(), out),
    }
}

/// Checks the effects of a step.
pub fn effects(plugin: &Plugin, ctx: &Context<Plugged>, all: &[wire::Effect]) -> Result<Vec<Effect<Plugged>>, Failure> {
    if all.len() > EFFECTS_MAX {
        let message = format!("oversized answer: a step has at most {EFFECTS_MAX} effects");
        return Err(Failure::new(FailureKind::Oversized, message));
    }
    let roster = ctx.params.complete(&ctx.roster);
    let mut effects = Vec::with_capacity(all.len());
    for it in all {
        effects.push(effect(plugin, &roster, it)?);
    }
    Ok(effects)
}

pub fn unknown(what: &str, id: &str) -> Failure {
    Failure::malformed(format!("there is no {what} “{id}”"))
}

fn effect(plugin: &Plugin, roster: &Roster, effect: &wire::Effect) -> Result<Effect<Plugged>, Failure> {
    let description = plugin.description;
    let timer = |word: &str| timers::read(description, word);
    // A program's debug output is plentiful, and would crowd out its notes.
    let importance = description.wasi.then_some(wire::Importance::Trivial);
    let log_note =
        |text| Note { kind: Name(LOG_NOTE_KIND), text, has_subject: true, importance, column: NoteColumn(None) };
    Ok(match effect {
        wire::Effect::Send { to, kind, body, label, text, term } => {
            let known =
                description.messages.iter().find(|it| it.id == *kind).ok_or_else(|| unknown("message", kind))?;
            let body = Arc::clone(&body.0);
            let label = label.as_ref().map(|label| label.0.clone());
            let text = Extra(text.as_ref().map(|text| text.0.as_str().into()));
            let message = Message {
                kind: Name(&known.id),
                body,
                shape: known.shape,
                term: *term,
                label,
                text,
                marked_body: MarkedBody::default(),
            };
            Effect::Send { to: roster.find(to).ok_or_else(|| unknown("node", to))?, over: None, message }
        }
        wire::Effect::SetTimer { min_ms, max_ms, .. } if *min_ms.min(max_ms) == 0 => {
            return Err(Failure::malformed("a timer runs for at least 1 ms"));
        }
        wire::Effect::SetTimer { id, min_ms, max_ms } => {
            Effect::SetTimer { timer: timer(id)?, after: Delay::between(*min_ms, *max_ms) }
        }
        wire::Effect::CancelTimer { id } => Effect::CancelTimer(timer(id)?),
        wire::Effect::Save(values) => Effect::Save(Write(Arc::clone(values))),
        wire::Effect::Reply { request, status, text } => {
            let text = plugin.data(text);
            let answer = match status {
                Status::Done => Answer::Done(text),
                Status::Failed => Answer::Failed(text),
                Status::Unknown => Answer::Unknown(text),
            };
            Effect::Reply { request: plugin.data(request), answer, id: Default::default() }
        }
        wire::Effect::Log(text) => Effect::Note(log_note(format!("logs “{}”", text.0))),
        wire::Effect::Warn(text) => Effect::Note(log_note(format!("gets a warning: {}", plugin.placed(&text.0)))),
        wire::Effect::Note { text, kind, importance, column } => {
            let find =
                |id: &str| description.columns.iter().find(|it| it.id == id).ok_or_else(|| unknown("column", id));
            let column = NoteColumn(column.as_deref().map(find).transpose()?.map(|it| Name(&it.id)));
            let kind = kind.as_deref().unwrap_or(NOTE_KINDS[0]);
            let kind = description.notes.iter().find(|it| *it == kind).ok_or_else(|| unknown("note kind", kind))?;
            Effect::Note(Note {
                kind: Name(kind),
                text: text.0.clone(),
                has_subject: true,
                importance: *importance,
                column,
            })
        }
    })
}

/// The event of a request; `None` if its words match no form.
pub fn request_json(description: &Description, request: &str) -> Option<String> {
    handled_request_json(description, request, request)
}

/// The event of a request with these words, which the plug-in answers by the name `request`.
fn handled_request_json(description: &Description, words: &str, request: &str) -> Option<String> {
    let (form, blanks) = description.form_of(&words.split(' ').collect::<Vec<_>>())?;
    let args = joined(OBJECT, blanks.iter().map(|(name, word)| format!("{}:{}", quoted(name), quoted(word))));
    Some(format!(r#"{{"type":"request","request":{},"form":{form},"args":{args}}}"#, quoted(request)))
}

/// What stands around the body and the state of a step. A line break is white space to JSON, and lets the prelude parse
/// all that precedes them only once. With a clock, that part would never repeat.
fn separator(plugin: &Plugin) -> &'static str {
    let is_repeated = plugin.state_kind() == StateKind::Value && !plugin.description.model.has_local_clock;
    if plugin.is_script && is_repeated { "\n" } else { "" }
}

/// Appends an event. Returns `None` for one that a plug-in does not get.
fn push_event(json: &mut String, plugin: &Plugin, roster: &Roster, event: &Event<Plugged>) -> Option<()> {
    match event {
        Event::Message { from, message, .. } => {
            json.push_str(r#"{"type":"message","from":"#);
            push_quoted(json, roster.name(*from));
            json.extend([
                r#","kind":""#,
                message.kind.0,
                r#"","body":"#,
                separator(plugin),
                &message.body,
                separator(plugin),
                "}",
            ]);
        }
        Event::Timer(timer) => json.extend([r#"{"type":"timer","id":""#, &timer.word(), r#""}"#]),
        Event::Request(request) => {
            let write = || {
                let words = if plugin.serves_program() { without_marks(request) } else { request.clone() };
                handled_request_json(plugin.description, &words, request).unwrap_or_default()
            };
            let event = plugin.shared_text(fingerprint_of(&("request", request)), write);
            if event.is_empty() {
                return None;
            }
            json.push_str(&event);
        }
        Event::Connected { .. } | Event::Disconnected { .. } => return None,
    }
    Some(())
}

/// What a node does at an event, in words.
fn activity(roster: &Roster, event: &Event<Plugged>) -> String {
    match event {
        Event::Message { from, message, .. } => format!("handles {} from {}", message.kind.0, roster.name(*from)),
        Event::Timer(timer) => format!("handles the timer {}", timer.word()),
        Event::Request(request) => format!("handles “{request}”"),
        Event::Connected { .. } | Event::Disconnected { .. } => unreachable!("a plug-in does not get these"),
    }
}

/// Starts a node from its disk.
pub fn start(ctx: &Context<Plugged>, disk: &Disk, out: &mut Effects<Plugged>) -> State {
    let mut state = State { code: ctx.rules.code.clone(), name: ctx.name(ctx.me).into(), ..State::default() };
    let Some(plugin) = &ctx.rules.code.0 else { return state };
    if ctx.params.is_outsider(&state.name) {
        let text = "takes no part: it is not a member".to_owned();
        let importance = Some(wire::Importance::Key);
        out.note(Note { kind: Name(NOTE_KINDS[0]), text, has_subject: true, importance, column: NoteColumn(None) });
        return state;
    }
    let disk = disk.json();
    // A program's node refuses the write instead, and has to open whatever it has confirmed.
    let started = if disk.len() > DISK_BYTES_MAX && !plugin.serves_program() {
        Err(Failure::new(FailureKind::Oversized, format!("the disk holds more than {DISK_BYTES_MAX} bytes")))
    } else {
        step(plugin, ctx, &mut state, ("start", &format!(r#""disk":{disk}"#)), out)
    };
    conclude(plugin, &mut state, started, &|| "starts".to_owned(), out);
    state
}

/// Passes an event to the plug-in's handler.
pub fn handle(ctx: &Context<Plugged>, state: &mut State, event: Event<Plugged>, out: &mut Effects<Plugged>) {
    let (Some(plugin), None) = (&ctx.rules.code.0, &state.failure) else { return };
    if ctx.params.is_outsider(&state.name) {
        if let Event::Request(request) = event {
            out.refuse(request, "not a member");
        }
        return;
    }
    if let Event::Request(request) = &event
        && let Some(part) = ctx.params.part_of(&state.name).filter(|part| !part.takes(request))
    {
        return out.refuse(request.clone(), format!("not for the part {}", part.id));
    }
    if let Event::Timer(timer) = &event {
        timers::forget(&mut state.keyed_timers, timer);
    }
    let op = if plugin.wasi.is_some() && matches!(event, Event::Timer(_)) { WAKE_TIMER } else { "step" };
    let mut fields = String::with_capacity(state.json.len() + SPARE_BYTES);
    fields.push_str(r#""event":"#);
    if push_event(&mut fields, plugin, &ctx.roster, &event).is_none() {
        return;
    }
    if plugin.state_kind() == StateKind::Value {
        fields.extend([r#","state":"#, separator(plugin), &state.json, separator(plugin)]);
    }
    let outcome = step(plugin, ctx, state, (op, &fields), out);
    conclude(plugin, state, outcome, &|| activity(&ctx.roster, &event), out);
}

/// An event for `observe`.
fn observation_json(kind: &str, name: &str, fields: &[&str]) -> String {
    [r#"{"type":""#, kind, r#"","node":"#, &quoted(name), &fields.concat(), "}"].concat()
}

impl Observer {
    fn show_inspector(&self, kind: &str, name: &str, fields: &[&str]) {
        calls::record(|| Call::Observation {
            history: self.history.clone(),
            event: observation_json(kind, name, fields),
        });
    }

    /// Passes an event about a node to the plug-in's `observe`. `fields` are the pieces of its further fields, each
    /// of which starts with a comma.
    fn record(&mut self, kind: &str, node: NodeId, fields: &[&str]) {
        let (Some(plugin), Some(name), None) = (&self.code.0, self.names.get(&node.0), &self.failure) else { return };
        if self.is_outgrown {
            return;
        }
        let history = self.history.as_deref().unwrap_or("null");
        let ask = |has_fields| {
            let fields = if has_fields { fields } else { &[] };
            plugin.ask::<Observed>(fingerprint_of(&("observe", history, kind, name, fields)), || {
                let event = observation_json(kind, name, fields);
                [r#"{"op":"observe","history":"#, history, r#","event":"#, &event, "}"].concat()
            })
        };
        let observed = if kind == "state" {
            plugin.ask_reader(Reader::Observer, ask)
        } else {
            self.show_inspector(kind, name, fields);
            ask(true)
        };
        match observed {
            Ok(observed) => self.history = Some(Arc::clone(&observed.history.0)),
            Err(failure) if plugin.excuses(&failure, history) => self.is_outgrown = true,
            Err(failure) => {
                self.failure = Some(plugin.fail(failure, &format!("{name} is observed")).to_string().into())
            }
        }
    }
}

/// The first failure of a running node or of the observer.
pub fn failure_in(cluster: &ClusterView<'_, Plugged>) -> Option<Note> {
    let nodes = cluster.running.iter().map(|(_, state)| &state.failure);
    nodes.chain([&cluster.seen.failure]).flatten().next().map(|failure| failure_note(failure))
}

fn judge_clients(cluster: &ClusterView<'_, Plugged>) -> Finding<Plugged> {
    let Some(misfit) = &cluster.seen.clients.misfit else { return Finding::Holds };
    let node = NodeId(misfit.node);
    let columns = &cluster.rules.code.description().columns;
    let text = format!("{} {}", cluster.roster.name(node), misfit.text);
    let why = Note { kind: Name(NOTE_KINDS[0]), text, has_subject: false, importance: None, column: NoteColumn(None) };
    let shown = || columns.iter().filter(|it| !it.detail);
    let named = |ids: &[&str]| shown().find(|it| ids.contains(&&*it.id));
    let column = named(&["answer"]).or(named(&["value", "store"])).or(shown().next()).or(columns.first());
    let cells = column.map(|column| (node, column.id.as_str())).into_iter().collect();
    if misfit.is_proved { Finding::Broken { why, cells } } else { Finding::Unchecked { why } }
}

/// Asks the plug-in whether the property with this index holds, or else its `sometimes` condition with this title.
pub fn ask_check(
    plugin: &Plugin,
    cluster: &ClusterView<'_, Plugged>,
    index: usize,
    condition: Option<&str>,
) -> Outcome<Judged> {
    let property = &plugin.description.properties[index];
    let roster = &*cluster.params.complete(cluster.roster);
    // An invariant is not given the links, so that its answers can be reused more often.
    let groups = if property.within_ms.is_some() { cluster.groups() } else { &[] };
    let is_linked = |one, other| (cluster.reaches)(one, other) && (cluster.reaches)(other, one);
    let is_member = |node: &NodeId| !cluster.params.is_outsider(roster.name(*node));
    let states = || cluster.running.iter().filter(|(node, _)| is_member(node));
    let running = || states().map(|(node, _)| *node);
    let linked_to = |node| (node, running().filter(|other| is_linked(node, *other)).collect());
    let links: Vec<(NodeId, Vec<NodeId>)> =
        if property.within_ms.is_some() { running().map(linked_to).collect() } else { Vec::new() };
    let watched: Vec<_> = states().map(|(node, state)| (*node, &state.watched)).collect();
    let history = cluster.seen.history.as_deref().unwrap_or("null");
    let head_key = fingerprint_of(&("judge", index, condition, roster, cluster.rules, cluster.params));
    let head = plugin.shared_text(head_key, || {
        let ctx = context_field("", &members(cluster.params, roster, roster.ids()), cluster.rules, cluster.params);
        let id = &property.id;
        match condition {
            Some(title) => format!(r#"{{"op":"sometimes","property":"{id}",{ctx},"condition":{}"#, quoted(title)),
            None => format!(r#"{{"op":"judge","property":"{id}",{ctx}"#),
        }
    });
    let request = |has_states| {
        let states_len: usize = watched.iter().map(|(_, state)| state.len()).sum();
        let mut json = String::with_capacity(head.len() + states_len + history.len() + SPARE_BYTES);
        json.extend([&head, r#","running":"#]);
        push_joined(&mut json, ARRAY, &watched, |json, (node, _)| push_quoted(json, roster.name(*node)));
        if has_states {
            json.push_str(r#","states":"#);
            push_joined(&mut json, ARRAY, &watched, |json, (_, state)| json.push_str(state));
        }
        let groups = groups.iter().filter(|group| group.iter().any(is_member));
        let groups = joined(ARRAY, groups.map(|group| names(roster, group.iter().copied().filter(is_member))));
        let entry = |(node, linked): &(NodeId, Vec<NodeId>)| {
            format!("{}:{}", quoted(roster.name(*node)), names(roster, linked.iter().copied()))
        };
        let reaches = joined(OBJECT, links.iter().map(entry));
        json.extend([r#","groups":"#, &groups, r#","reaches":"#, &reaches, r#","history":"#, history, "}"]);
        json
    };
    calls::record(|| {
        let states = joined(ARRAY, states().map(|(_, state)| state.json.to_string()));
        Call::Check { request: request(true), states }
    });
    let reader = if condition.is_some() { Reader::Sometimes(index) } else { Reader::Property(index) };
    plugin.ask_reader(reader, |has_states| {
        let sent = Vec::from_iter(watched.iter().map(|(node, state)| (node, has_states.then_some(state))));
        plugin.ask::<Judged>(fingerprint_of(&(head_key, has_states, sent, history, &links)), || request(has_states))
    })
}

fn judge(cluster: &ClusterView<'_, Plugged>, index: usize) -> Finding<Plugged> {
    let Some(plugin) = &cluster.rules.code.0 else { return Finding::Holds };
    let description = plugin.description;
    let property = match (description.properties.get(index), failure_in(cluster)) {
        (Some(property), None) => property,
        (Some(_), Some(why)) => return Finding::Unchecked { why },
        (None, Some(why)) => return Finding::Broken { why, cells: Vec::new() },
        (None, None) => {
            let mistake = cluster.running.iter().find_map(|(_, state)| state.mistake.0.as_ref());
            return mistake.map_or(Finding::Holds, |it| Finding::Broken { why: failure_note(it), cells: Vec::new() });
        }
    };
    if property.claimed
        && let Some(host) = &plugin.wasi
    {
        return host.judge(cluster, &property.id);
    }
    if description.linearizable.is_some() && index + 1 == description.properties.len() {
        return judge_clients(cluster);
    }
    if cluster.seen.is_outgrown {
        return Finding::Unchecked { why: failure_note("its history has outgrown the limits") };
    }
    let finding = ask_check(plugin, cluster, index, None).and_then(|judged| {
        if judged.holds {
            return Ok(Finding::Holds);
        }
        let column = match &judged.column {
            Some(id) => Some(description.columns.iter().find(|it| it.id == *id).ok_or_else(|| unknown("column", id))?),
            None => description.columns.first(),
        };
        let roster = cluster.params.complete(cluster.roster);
        let mut cells = Vec::new();
        for name in &judged.nodes {
            let node = roster.find(name).ok_or_else(|| unknown("node", name))?;
            cells.extend(column.map(|column| (node, column.id.as_str())));
        }
        let text = judged.why.or(&format!("“{}” does not hold", property.title.or(&property.id))).to_owned();
        Ok(Finding::Broken {
            why: Note {
                kind: Name(NOTE_KINDS[0]),
                text,
                has_subject: false,
                importance: None,
                column: NoteColumn(None),
            },
            cells,
        })
    });
    finding.unwrap_or_else(|failure| {
        let failure = plugin.fail(failure, &format!("{} is checked", property.id));
        Finding::Broken { why: failure_note(&failure.to_string()), cells: Vec::new() }
    })
}

impl Protocol for Plugged {
    type State = State;
    type Durable = Disk;
    type Message = Message;
    type Timer = Timer;
    /// The words of the request.
    type Request = String;
    type Applied = ();
    type Rules = Rules;
    type Params = Params;
    type Note = Note;
    type Observer = Observer;

    fn start(ctx: &Context<Self>, disk: &Disk, out: &mut Effects<Self>) -> State {
        request_ids::start(ctx, disk, out)
    }

    fn on_event(ctx: &Context<Self>, state: &mut State, event: Event<Self>, out: &mut Effects<Self>) {
        request_ids::on_event(ctx, state, event, out);
    }

    fn key_fields(state: &State) -> KeyFields {
        let watched = state.program.0.as_ref().map_or(0, |program| program.claims_hash);
        KeyFields { news: fingerprint_of(&(&state.watched, &state.failure)), watched, ..KeyFields::default() }
    }

    fn importance(note: &Note) -> Option<Importance> {
        note.importance.map(|importance| match importance {
            wire::Importance::Trivial => Importance::Trivial,
            wire::Importance::Routine => Importance::Routine,
            wire::Importance::Detail => Importance::Detail,
            wire::Importance::Key => Importance::Key,
            wire::Importance::Major => Importance::Major,
        })
    }

    fn is_measured(rules: &Rules, timer: &Timer) -> bool {
        rules.code.description().is_measured(timer.id.0)
    }

    fn observed_fingerprint(state: &State) -> Option<u64> {
        // An author's observer may react to a state that it has seen before.
        (!state.code.description().observes && state.program.0.is_none()).then(|| Self::key_fields(state).news)
    }

    fn outline(state: &State) -> Vec<(u64, &str)> {
        wire::outline(&state.watched).or_else(|| wire::outline(&state.json)).unwrap_or_default()
    }

    fn part_of(params: &Params, name: &str) -> Option<&'static Part> {
        params.part_of(name)
    }

    fn reads_clock(rules: &Rules) -> bool {
        rules.code.description().wasi
    }

    fn quiet_ms(state: &State, extensions: u32) -> Option<u32> {
        let plugin = state.code.0.as_ref()?;
        plugin.wasi.as_ref()?.quiet_ms(plugin, state, extensions)
    }

    fn observes_durable(rules: &Rules) -> bool {
        rules.code.description().observes_durable
    }

    fn observe(seen: &mut Observer, observation: Observation<'_, Self>) {
        match observation {
            Observation::Asked { node, request } => {
                seen.clients.invoke(&seen.code, node.0, request);
                seen.asked.push((node.0, request.clone()));
            }
            Observation::State { node, state } => {
                if seen.code.0.is_none() {
                    seen.code = state.code.clone();
                    for (at, request) in &seen.asked {
                        seen.clients.invoke(&state.code, *at, request);
                    }
                }
                if let Some(host) = state.code.0.as_ref().and_then(|plugin| plugin.wasi.as_ref()) {
                    host.observe(seen, node, state);
                }
                let asked: Vec<_> = seen.asked.extract_if(.., |(at, _)| *at == node.0).collect();
                // An outsider has no state.
                if state.failure.is_some() || state.json.is_empty() {
                    return;
                }
                let whole = [r#","state":"#, &state.json];
                if !state.code.description().observes {
                    return seen.show_inspector("state", &state.name, &whole);
                }
                seen.names.insert(node.0, Arc::clone(&state.name));
                for (_, request) in asked {
                    seen.record("request", node, &[r#","request":"#, &quoted(&request)]);
                }
                seen.show_inspector("state", &state.name, &whole);
                seen.record("state", node, &[r#","state":"#, &state.watched]);
            }
            Observation::Answered { node, request, answer } => {
                seen.clients.answer(&seen.code, node.0, request, answer);
                let status = match answer.kind() {
                    AnswerKind::Done => "done",
                    AnswerKind::Failed => "failed",
                    AnswerKind::Unknown => "unknown",
                };
                let request = quoted(request);
                let text = quoted(answer.text());
                seen.record(
                    "reply",
                    node,
                    &[r#","request":"#, &request, r#","status":""#, status, r#"","text":"#, &text],
                );
            }
            Observation::Ended { node } => {
                seen.asked.retain(|(at, _)| *at != node.0);
                seen.clients.stop(node.0);
                seen.record("stop", node, &[]);
            }
        }
    }

    fn sometimes() -> &'static [Sometimes<Self>] {
        &crate::sometimes::SLOTS
    }

    fn properties() -> &'static [Property<Self>] {
        static SLOTS: LazyLock<Vec<Property<Plugged>>> = LazyLock::new(|| {
            let slot = |index: usize| {
                let within_ms = move |params: &Params| crate::deadline::within_ms(params, index);
                let check = Box::leak(Box::new(move |cluster: &ClusterView<'_, Plugged>| judge(cluster, index)));
                Property {
                    id: "",
                    title: "",
                    help: "",
                    demand: Requirement::Eventually(Box::leak(Box::new(within_ms))),
                    check,
                }
            };
            (0..PROPERTY_SLOTS).map(slot).collect()
        });
        &SLOTS
    }
}
