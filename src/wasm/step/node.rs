//! One node and its steps, whose effects are described in terms of names.

use std::cell::RefCell;
use std::rc::Rc;

use consensus_lab_api::checksum::Checksum;
use consensus_lab_api::info::ProtocolInfo;
use consensus_lab_api::loaded::FAILURE_NOTE_KIND;
use consensus_lab_api::node::{
    self, AnswerKind, Connection, Context, Delay, Disk, DiskRecord, Effect, Effects, Event, NodeId, ParamSet,
    RequestId, Roster,
};
use consensus_lab_api::view::{Content, Describe, Fields, NodeView, Obstacle};
use consensus_lab_engine::scenario::LINE_BYTES_MAX;

use super::output::Output;
use super::settings::{self, PluginInfo, member, position};
use super::wire::{Cell, Config, Input, from_json, to_json};

/// A node of any protocol. `export_step!` documents the methods.
pub trait Node {
    /// An invalid input changes nothing but a plug-in's clock.
    fn step(&mut self, input: &Input<'_>) -> Result<Outcome, String>;
    fn duplicate(&self) -> Box<dyn Node>;
    fn cells(&self) -> String;
    fn snapshot(&self) -> String;
    fn settings(&self) -> String;
    fn traits(&self) -> String;
    fn obstacle(&self) -> Option<&'static str>;
    fn canonical(&self, request: &str) -> Result<String, String>;
}

/// The result of a valid input. After a failure, the node must be discarded.
pub struct Outcome {
    output: String,
    failure: Option<String>,
}

/// A node, and the output of its latest step.
#[derive(Clone)]
pub struct Stepped {
    pub node: Rc<dyn Node>,
    pub output: String,
    is_in_place: bool,
}

impl Stepped {
    /// Unless the node steps in place, a duplicate takes the step and then replaces it, so not even a panic changes it.
    pub fn step(cell: &RefCell<Self>, input: &Input<'_>) -> Result<(), String> {
        let mut this = cell.borrow_mut();
        if this.is_in_place
            && let Some(node) = Rc::get_mut(&mut this.node)
        {
            this.output = node.step(input)?.output;
            return Ok(());
        }
        let mut next = this.node.duplicate();
        drop(this);
        let Outcome { output, failure } = next.step(input)?;
        let mut this = cell.borrow_mut();
        this.output = output;
        if failure.is_none() {
            this.node = next.into();
        }
        Ok(())
    }
}

#[derive(Clone)]
struct Typed<P: Describe> {
    ctx: Context<P>,
    plugin: Option<Rc<ProtocolInfo>>,
    state: P::State,
    disk: Rc<P::Durable>,
    /// The timers that are set, in their own order, each with its name and duration. Idle ones are among them, as in the simulator.
    timers: Vec<(P::Timer, String, Delay)>,
    has_checksums: bool,
    has_notes: bool,
}

/// Starts a node from its configuration as JSON.
pub fn start<P: Describe>(config: &str, plugin: PluginInfo<'_>) -> Result<Stepped, String> {
    let config: Config = from_json("The configuration", config)?;
    let mut ctx = settings::context::<P>(&config, plugin)?;
    ctx.may_send_ids = true;
    ctx.is_real_time = true;
    ctx.founder_count = config.members.len();
    let mut disk = P::Durable::default();
    for (index, record) in config.disk.iter().enumerate() {
        disk.restore(from_json(&format!("Record {} of the disk", index + 1), record)?, ctx.me);
    }
    let (state, effects) = node::start(&ctx, &disk);
    let mut node = Typed {
        ctx,
        plugin: plugin.cloned().map(Rc::new),
        state,
        disk: Rc::new(disk),
        timers: Vec::new(),
        has_checksums: config.has_checksums,
        has_notes: config.has_notes,
    };
    // A node has to start even if its disk is full.
    let Outcome { output, failure } = node.finish(effects, Cause { is_start: true, ..Cause::default() });
    match failure {
        Some(failure) => Err(failure),
        // Only a plug-in's step can fail, and has to be undone then.
        None => Ok(Stepped { node: Rc::new(node), output, is_in_place: config.is_in_place && plugin.is_none() }),
    }
}

/// What a step's output depends on, besides its effects.
#[derive(Clone, Copy, Default)]
struct Cause {
    is_start: bool,
    /// The position of the fired timer among the node's timers, by which a recording names it.
    timer_index: usize,
}

impl<P: Describe> Node for Typed<P> {
    fn step(&mut self, input: &Input<'_>) -> Result<Outcome, String> {
        if let (Some(now_ms), Some((shown_ms, _))) = (input.now_ms, &mut self.ctx.clock) {
            *shown_ms = now_ms;
        }
        self.ctx.request_id = RequestId(input.request_id);
        let peer = || member(&self.ctx.roster, input.peer);
        let mut cause = Cause::default();
        let event = match (input.kind, self.connection(input)?) {
            ("message", over) => Event::Message { from: peer()?, over, message: from_json("The message", input.text)? },
            ("connected", Some(over)) => Event::Connected { peer: peer()?, over },
            ("disconnected", Some(over)) => Event::Disconnected { peer: peer()?, over },
            ("request", _) => Event::Request(self.request(input.text)?),
            ("configure", _) => return self.reconfigure(input.text),
            ("timer" | "force", _) => {
                let names: Vec<&str> = self.timers.iter().map(|(_, name, _)| name.as_str()).collect();
                cause.timer_index = position("running timer", input.text, &names)?;
                let (timer, name, _) = &self.timers[cause.timer_index];
                if input.kind == "force" && P::is_measured(&self.ctx.rules, timer) {
                    return Err(format!(
                        "The timer “{name}” measures time that others rely on, so it cannot be forced."
                    ));
                }
                Event::Timer(self.timers.remove(cause.timer_index).0)
            }
            (kind, _) => return Err(format!("There is no event “{kind}” with these fields.")),
        };
        let mut effects = Effects::new();
        P::on_event(&self.ctx, &mut self.state, event, &mut effects);
        Ok(self.finish(effects, cause))
    }

    fn duplicate(&self) -> Box<dyn Node> {
        Box::new(self.clone())
    }

    fn cells(&self) -> String {
        let Context { me, roster, rules, params, .. } = &self.ctx;
        let view = NodeView::<P> { me: *me, state: &self.state, disk: &self.disk, roster, rules, params };
        let gap = params.gaps().unwrap_or_default().columns;
        let mut cells = Vec::new();
        for (slot, column) in P::columns().iter().enumerate() {
            let Some(index) = gap.index(slot) else { continue };
            let Content { text, values, .. } = (column.cell)(&view);
            cells.push((self.plugin.as_ref().map_or(column.id, |info| info.columns[index].id), Cell { text, values }));
        }
        to_json(&cells)
    }

    fn snapshot(&self) -> String {
        to_json(&DiskRecord::<_, ()>::Snapshot(&*self.disk))
    }

    fn settings(&self) -> String {
        settings::script_lines(&self.ctx, self.plugin.as_deref())
    }

    fn traits(&self) -> String {
        to_json(&P::REAL_TIME.runtime_traits(&self.ctx.params))
    }

    fn obstacle(&self) -> Option<&'static str> {
        P::REAL_TIME.obstacle(&self.state).map(|obstacle| match obstacle {
            Obstacle::Joining => "joining",
            Obstacle::Leaderless => "leaderless",
        })
    }

    fn canonical(&self, request: &str) -> Result<String, String> {
        Ok(P::REQUESTS.write_request(&self.request(request)?, &self.ctx.roster))
    }
}

impl<P: Describe> Typed<P> {
    /// Takes over the names, rules and parameters of a configuration. A timer that is no longer idle starts again.
    fn reconfigure(&mut self, config: &str) -> Result<Outcome, String> {
        let config: Config = from_json("The configuration", config)?;
        let Context { roster, rules, params, .. } = settings::context::<P>(&config, self.plugin.as_deref())?;
        let mut output = Output::new();
        for (timer, name, after) in &self.timers {
            match (P::rests(&self.ctx.rules, timer), P::rests(&rules, timer)) {
                (false, true) => describe_timer(&mut output, name, None),
                (true, false) => describe_timer(&mut output, name, Some(*after)),
                _ => {}
            }
        }
        self.ctx.roster = roster;
        self.ctx.rules = rules;
        self.ctx.params = params;
        Ok(Outcome { output: output.finish(), failure: None })
    }

    fn connection(&self, input: &Input<'_>) -> Result<Option<Connection>, String> {
        let Some((dialler, attempt)) = input.connection else { return Ok(None) };
        let me = self.ctx.name(self.ctx.me);
        if input.peer == me {
            return Err(format!("{me} cannot have a connection to itself."));
        }
        position("end of the connection", dialler, &[me, input.peer])?;
        Ok(Some(Connection { dialler: member(&self.ctx.roster, dialler)?, attempt }))
    }

    fn request(&self, text: &str) -> Result<P::Request, String> {
        let verb = text.split_whitespace().next().unwrap_or_default();
        if text.len() > LINE_BYTES_MAX && !P::REAL_TIME.runtime_traits(&self.ctx.params).raw_verbs.contains(&verb) {
            return Err(format!("A request has at most {LINE_BYTES_MAX} bytes."));
        }
        let forms = self.plugin.as_ref().map_or(P::REQUESTS.requests(), |info| info.requests);
        let mut verbs: Vec<&str> = forms.iter().map(|form| form.verb).collect();
        verbs.dedup();
        position("request", verb, &verbs)?;
        if let Some(info) = &self.plugin {
            info.check_request(&Vec::from_iter(text.split_whitespace()), &self.ctx.roster)?;
        }
        P::REQUESTS.read_text(text, &self.ctx.roster)
    }

    /// Applies a step's effects to the disk and the timers, and describes them.
    fn finish(&mut self, mut effects: Effects<P>, cause: Cause) -> Outcome {
        let roster = self.ctx.roster.clone();
        let mut output = Output::new();
        let mut failure = None;
        let own_id = if P::REAL_TIME.keeps_request_ids(&self.state) { self.ctx.request_id } else { RequestId::NONE };
        for effect in effects.iter() {
            if let (Effect::Note(note), Some(_)) = (effect, &self.plugin)
                && P::NOTES.note_kind(note) == FAILURE_NOTE_KIND
            {
                failure = Some(("plugin", P::NOTES.narrate(note, None, &roster).sentence(self.ctx.me, &roster)));
            }
            self.describe(effect, own_id, &roster, &mut output);
        }
        if own_id != RequestId::NONE {
            output.word("requestId").number(own_id.0);
        }
        if self.has_checksums {
            effects = as_simulated(effects);
            let checksum = Checksum::new(&self.state, &effects).to_bits();
            output.word("recorded").number(checksum).number(cause.timer_index as u64);
        }
        let excess_bytes = self.save(effects);
        if excess_bytes > 0 && !cause.is_start {
            failure = Some(("limit", format!("The node's disk is full: it lacks {excess_bytes} bytes for this step.")));
        }
        if let Some((kind, message)) = &failure {
            output.word("failure").text(message).word(kind);
        }
        Outcome { output: output.finish(), failure: failure.map(|(_, message)| message) }
    }

    /// Applies a step's writes. Returns by how many bytes they have grown the disk beyond its limit.
    fn save(&mut self, effects: Effects<P>) -> usize {
        let mut excess_before = None;
        for effect in effects {
            if let Effect::Save(write) = effect {
                excess_before.get_or_insert_with(|| P::REAL_TIME.disk_excess_bytes(&self.disk));
                Rc::make_mut(&mut self.disk).apply(write);
            }
        }
        excess_before.map_or(0, |before| P::REAL_TIME.disk_excess_bytes(&self.disk).saturating_sub(before))
    }

    /// Leaves out an effect that asks nothing of the caller: the peer does not exist, or the timer is idle or not set.
    fn describe(&mut self, effect: &Effect<P>, own_id: RequestId, roster: &Roster, output: &mut Output) {
        let exists = |node: &NodeId| node.index() < roster.len();
        match effect {
            Effect::Send { to, over, message } if exists(to) => {
                output.word(if over.is_some() { "sendOver" } else { "send" });
                output.word(roster.name(*to)).word(P::MESSAGES.kind(message)).json(message);
                if let Some(over) = over {
                    output.word(roster.name(over.dialler)).number(over.attempt.into());
                }
            }
            Effect::Connect { to } if exists(to) => {
                output.word("connect").word(roster.name(*to));
            }
            Effect::Disconnect { peer, over } if exists(peer) => {
                output.word("disconnect").word(roster.name(*peer));
                output.word(roster.name(over.dialler)).number(over.attempt.into());
            }
            Effect::SetTimer { timer, after } => {
                let is_idle = P::rests(&self.ctx.rules, timer);
                let name = self.set_timer(*timer, *after);
                if !is_idle {
                    describe_timer(output, name, Some(*after));
                }
            }
            Effect::CancelTimer(timer) => {
                if let Some(index) = self.timers.iter().position(|(other, ..)| other == timer) {
                    describe_timer(output, &self.timers.remove(index).1, None);
                }
            }
            Effect::Save(write) => {
                output.word("save").json(&DiskRecord::<(), _>::Write(write));
            }
            Effect::Reply { request, answer, id } => {
                let reply_id = match id.0 {
                    RequestId::NONE => own_id,
                    RequestId::UNKNOWN => RequestId::NONE,
                    id => id,
                };
                let status = match answer.kind() {
                    AnswerKind::Done => "done",
                    AnswerKind::Failed => "failed",
                    AnswerKind::Unknown => "unknown",
                };
                output.word("reply").text(&P::REQUESTS.write_request(request, roster));
                output.word(status).text(answer.text()).number(reply_id.0);
            }
            Effect::Apply(value) if self.has_notes => {
                output.word("apply").json(value);
            }
            Effect::Note(note) if self.has_notes => {
                let text = P::NOTES.narrate(note, None, roster).sentence(self.ctx.me, roster);
                output.word("note").word(P::NOTES.note_kind(note)).text(&text);
            }
            _ => {}
        }
    }

    /// Returns the timer's name: its word in scripts, with a mark if another timer has that word too.
    fn set_timer(&mut self, timer: P::Timer, after: Delay) -> &str {
        let index = self.timers.partition_point(|(other, ..)| *other < timer);
        if self.timers.get(index).is_none_or(|(other, ..)| *other != timer) {
            let mut name = P::TIMERS.timer_word(&timer, &self.ctx.roster);
            while self.timers.iter().any(|(_, other, _)| *other == name) {
                name.push('+');
            }
            self.timers.insert(index, (timer, name, after));
        }
        self.timers[index].2 = after;
        &self.timers[index].1
    }
}

/// Without a duration, the timer is cancelled.
fn describe_timer(output: &mut Output, name: &str, after: Option<Delay>) {
    output.word(if after.is_some() { "setTimer" } else { "cancelTimer" }).word(name);
    if let Some(after) = after {
        output.number(after.min_ms.into()).number(after.max_ms.into());
    }
}

/// The effects that the same step has in the simulator.
fn as_simulated<P: Describe>(effects: Effects<P>) -> Effects<P> {
    let mut simulated = Effects::new();
    for mut effect in effects {
        if let Effect::Reply { request, answer, .. } = &mut effect {
            P::REAL_TIME.shorten_reply(request, answer);
        }
        simulated.push(effect);
    }
    simulated
}
