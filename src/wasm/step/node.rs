//! One node as an immutable value: a step returns the next node, and its effects in terms of names.

use std::rc::Rc;

use consensus_lab_api::checksum::Checksum;
use consensus_lab_api::info::ProtocolInfo;
use consensus_lab_api::loaded::FAILURE_NOTE_KIND;
use consensus_lab_api::node::{self, AnswerKind, Connection, Context, Disk, Effect, Effects, Event, NodeId, Roster};
use consensus_lab_api::view::{Content, Exhibit, NodeView};
use consensus_lab_engine::scenario::LINE_BYTES_MAX;

use super::settings::{self, PluginInfo, member, position};
use super::wire::{self, Cell, Config, DiskRecord, Input, Output, from_json, to_json};

/// A node of any protocol. `export_step!` documents the methods.
pub trait Node {
    fn step(&self, input: &Input<'_>) -> Result<Stepped, String>;
    fn cells(&self) -> String;
    fn snapshot(&self) -> String;
    fn settings(&self) -> String;
    fn canonical(&self, request: &str) -> Result<String, String>;
}

/// A node, and the output of the step that led to it as JSON.
#[derive(Clone)]
pub struct Stepped {
    pub node: Rc<dyn Node>,
    pub output: String,
}

#[derive(Clone)]
struct Typed<P: Exhibit> {
    ctx: Context<P>,
    plugin: Option<Rc<ProtocolInfo>>,
    state: P::State,
    disk: Rc<P::Durable>,
    /// The timers that are set, in their own order, each with its name. Idle ones are among them, as in the simulator.
    timers: Vec<(P::Timer, String)>,
}

/// Starts a node from its configuration as JSON.
pub fn start<P: Exhibit>(config: &str, plugin: PluginInfo<'_>) -> Result<Stepped, String> {
    let config: Config = from_json("The configuration", config)?;
    let ctx = settings::context::<P>(&config, plugin)?;
    let mut disk = P::Durable::default();
    for (index, record) in config.disk.iter().enumerate() {
        match from_json(&format!("Record {} of the disk", index + 1), record)? {
            DiskRecord::Snapshot(whole) => disk = whole,
            DiskRecord::Write(write) => disk.apply(write),
        }
    }
    let (state, effects) = node::start(&ctx, &disk);
    Typed { ctx, plugin: plugin.cloned().map(Rc::new), state, disk: Rc::new(disk), timers: Vec::new() }
        .finish(effects, 0)
}

impl<P: Exhibit> Node for Typed<P> {
    fn step(&self, input: &Input<'_>) -> Result<Stepped, String> {
        let mut next = self.clone();
        if let Some(now_ms) = input.now_ms {
            next.ctx = next.ctx.at(now_ms);
        }
        let peer = || member(&self.ctx.roster, input.peer);
        let mut timer_index = 0;
        let event = match (input.kind, self.connection(input)?) {
            ("message", over) => Event::Message { from: peer()?, over, message: from_json("The message", input.text)? },
            ("connected", Some(over)) => Event::Connected { peer: peer()?, over },
            ("disconnected", Some(over)) => Event::Disconnected { peer: peer()?, over },
            ("request", _) => Event::Request(self.request(input.text)?),
            ("timer", _) => {
                let names: Vec<&str> = self.timers.iter().map(|(_, name)| name.as_str()).collect();
                timer_index = position("running timer", input.text, &names)?;
                Event::Timer(next.timers.remove(timer_index).0)
            }
            (kind, _) => return Err(format!("There is no event “{kind}” with these fields.")),
        };
        let mut effects = Effects::new();
        P::on_event(&next.ctx, &mut next.state, event, &mut effects);
        next.finish(effects, timer_index)
    }

    fn cells(&self) -> String {
        let Context { me, roster, rules, params, .. } = &self.ctx;
        let view = NodeView::<P> { me: *me, state: &self.state, disk: &self.disk, roster, rules, params };
        let gap = P::gaps(params).unwrap_or_default().columns;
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

    fn canonical(&self, request: &str) -> Result<String, String> {
        Ok(P::write_request(&self.request(request)?, &self.ctx.roster))
    }
}

impl<P: Exhibit> Typed<P> {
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
        if text.len() > LINE_BYTES_MAX {
            return Err(format!("A request has at most {LINE_BYTES_MAX} bytes."));
        }
        let words: Vec<&str> = text.split_whitespace().collect();
        let forms = self.plugin.as_ref().map_or(P::requests(), |info| info.requests);
        let mut verbs: Vec<&str> = forms.iter().map(|form| form.verb).collect();
        verbs.dedup();
        position("request", words.first().copied().unwrap_or_default(), &verbs)?;
        if let Some(info) = &self.plugin {
            info.check_request(&words, &self.ctx.roster)?;
        }
        P::read_request(&words, &self.ctx.roster)
    }

    /// Applies a step's effects to the disk and the timers, and describes them.
    fn finish(mut self, effects: Effects<P>, timer_index: usize) -> Result<Stepped, String> {
        let checksum = Checksum::new(&self.state, &effects).to_bits();
        let roster = self.ctx.roster.clone();
        let mut described = Vec::new();
        for effect in effects {
            match self.perform(effect, &roster) {
                Some(wire::Effect::Note { kind: FAILURE_NOTE_KIND, text }) => return Err(text),
                effect => described.extend(effect),
            }
        }
        let output = to_json(&Output { effects: described, checksum, timer_index });
        Ok(Stepped { node: Rc::new(self), output })
    }

    /// `None` if there is nothing for the caller to do: the peer does not exist, or the timer is idle or not set.
    fn perform<'r>(&mut self, effect: Effect<P>, roster: &'r Roster) -> Option<wire::Effect<'r>> {
        let name = |node: NodeId| (node.index() < roster.len()).then(|| roster.name(node));
        let named = |over: Connection| wire::Connection { dialler: roster.name(over.dialler), attempt: over.attempt };
        Some(match effect {
            Effect::Send { to, over, message } => wire::Effect::Send {
                to: name(to)?,
                kind: P::kind(&message),
                message: to_json(&message),
                connection: over.map(named),
            },
            Effect::Connect { to } => wire::Effect::Connect { peer: name(to)? },
            Effect::Disconnect { peer, over } => {
                wire::Effect::Disconnect { peer: name(peer)?, connection: named(over) }
            }
            Effect::SetTimer { timer, after } => {
                let name = self.set_timer(timer);
                if P::rests(&self.ctx.rules, &timer) {
                    return None;
                }
                wire::Effect::SetTimer { timer: name, min_ms: after.min_ms, max_ms: after.max_ms }
            }
            Effect::CancelTimer(timer) => {
                let index = self.timers.iter().position(|(other, _)| *other == timer)?;
                wire::Effect::CancelTimer { timer: self.timers.remove(index).1 }
            }
            Effect::Save(write) => {
                let record = to_json(&DiskRecord::<(), _>::Write(&write));
                Rc::make_mut(&mut self.disk).apply(write);
                wire::Effect::Save { record }
            }
            Effect::Reply { request, answer } => wire::Effect::Reply {
                request: P::write_request(&request, roster),
                status: match answer.kind() {
                    AnswerKind::Done => "done",
                    AnswerKind::Failed => "failed",
                    AnswerKind::Unknown => "unknown",
                },
                text: answer.text().to_owned(),
            },
            Effect::Apply(value) => wire::Effect::Apply { value: to_json(&value) },
            Effect::Note(note) => {
                wire::Effect::Note { kind: P::note_kind(&note), text: P::explain(&note, self.ctx.me, roster) }
            }
        })
    }

    /// Returns the timer's name: its word in scripts, with a mark if another timer has that word too.
    fn set_timer(&mut self, timer: P::Timer) -> String {
        let index = self.timers.partition_point(|(other, _)| *other < timer);
        if self.timers.get(index).is_none_or(|(other, _)| *other != timer) {
            let mut name = P::timer_word(&timer, &self.ctx.roster);
            while self.timers.iter().any(|(_, other)| *other == name) {
                name.push('+');
            }
            self.timers.insert(index, (timer, name));
        }
        self.timers[index].1.clone()
    }
}
