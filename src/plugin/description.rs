//! What a plug-in says about itself, checked and kept.
//!
//! The lab's descriptions consist of `&'static str`. So each distinct description is kept for the life of the process,
//! up to [`DESCRIPTIONS_BYTES_MAX`]. Loading the same plug-in again, or editing its handlers, keeps nothing more.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use consensus_lab_api::loaded::LOG_NOTE_KIND;
use consensus_lab_api::node::{fingerprint_of, write_duration_ms};
use consensus_lab_api::system_model::SystemModel;
use consensus_lab_api::view::Down;
use serde::{Deserialize, Deserializer, Serialize};

use crate::failure::Failure;
use crate::limits::{COLUMNS_MAX, DESCRIPTIONS_BYTES_MAX, LIST_LEN_MAX, PROPERTIES_MAX};
use crate::system_model::{self, NODES_MAX};
use crate::text::{check_id, plain, script};
use crate::wire;

/// The version of the interface between the lab and a plug-in.
pub const INTERFACE_VERSION: u32 = 1;
/// The id of the invariant that every plug-in has: none of its calls fails.
pub const PLUGIN_RUNS: &str = "plugin_runs";
/// The kind of a note that names none, and that of a failure.
pub const NOTE_KINDS: [&str; 2] = ["Note", consensus_lab_api::loaded::FAILURE_NOTE_KIND];
/// The only timer of a WASI program, which stands for all of its own.
pub const WAKE_TIMER: &str = "wake";
const DRIFT_PERCENT_MAX: u8 = 50;

/// How a node's state is kept and identified.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum StateKind {
    /// JSON that the lab keeps. Equal texts are equal states.
    #[default]
    Value,
    /// An object in the guest's memory. Equal inputs since the start are equal states.
    Memory,
}

/// A text that was made [`plain`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Text(pub String);

impl<'de> Deserialize<'de> for Text {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Self(plain(&String::deserialize(deserializer)?)))
    }
}

impl Text {
    /// The text, or `fallback` if it is empty.
    pub fn or<'a>(&'a self, fallback: &'a str) -> &'a str {
        if self.0.is_empty() { fallback } else { &self.0 }
    }
}

/// Declares a part of a description, all of whose fields may be left out.
macro_rules! parts {
    ($($name:ident { $($(#[$option:meta])? $field:ident: $type:ty),* $(,)? })*) => {$(
        #[derive(Debug, Default, Deserialize)]
        #[serde(default, deny_unknown_fields, rename_all = "camelCase")]
        pub struct $name { $($(#[$option])? pub $field: $type),* }
    )*};
}

parts! {
    Description {
        interface: u32, name: String, title: Text, summary: Text, welcome: String, state: StateKind,
        rules: Vec<Rule>, params: Vec<Param>, columns: Vec<Column>, roles: Vec<Role>, messages: Vec<Message>,
        timers: Vec<Timer>, requests: Vec<Request>, notes: Vec<String>, properties: Vec<Property>, observes: bool,
        starts: Vec<Start>, workload: Workload, proof: Proof, convergence_ms: Option<u32>, members: Members,
        observes_durable: bool, warns: bool, linearizable: Option<Linearizable>, timing: Option<Timing>,
        has_health: bool, wasi: bool, has_event_loop: bool, links: Links, parts: Vec<Part>, recovery: bool,
        #[serde(skip)] model: SystemModel,
    }
    Part { id: String, count: Option<u8>, requests: Vec<Text>, excluded_faults: Vec<Text> }
    Linearizable {
        id: Option<String>, model: Model, initial: Option<Text>, read: Option<String>, write: Option<String>,
        cas: Option<String>, delete: Option<String>, append: Option<String>, ignore: Vec<String>,
    }
    Timing { drift_percent: u8, timers: Option<Vec<String>>, clock: bool }
    Rule { id: String, title: Text, source: Text, breaks_without: Text, default: Option<bool> }
    Param {
        id: String, title: Text, help: Text, unit: Text, default: ParamValue, min: u32, max: Option<u32>,
        choices: Vec<String>,
    }
    Column { id: String, title: Text, help: Text, kind: CellKind, durable: bool, detail: bool }
    Role { id: String, unique: bool }
    Message { id: String, shape: Shape }
    Timer { id: String, title: Text, routine: bool }
    Request { line: Text, title: Text, help: Text, example: Text, sent: bool }
    Property {
        id: String, title: Text, help: Text, within_ms: Option<u32>, computes_deadline: bool, claimed: bool,
        sometimes: Vec<String>,
    }
    Start {
        id: String, title: Text, script: String, requests: Vec<Text>, steps: BTreeMap<String, u8>,
        window_ms: Option<u16>,
    }
    Workload {
        nodes: Option<(u8, u8)>, params: Text, actions: Vec<(u16, Text)>, recovery: Vec<Text>,
        optional_rules: Vec<Text>, excluded_faults: Vec<Text>, excluded_properties: Vec<Text>, settle_ms: Option<u32>,
        ends_with_proof: Option<bool>, one_shot: bool, variants: Vec<Variant>, lost_disks: u8, values: Values,
        clients_retry: bool, may_block: Vec<String>, may_refuse: Vec<String>,
    }
    Variant { params: Text, network: Text, faults: Option<Vec<Text>> }
    Proof { request: Text, expect: Text, nodes_min: Option<u8>, down: Option<Down> }
}

/// The sequential object that a protocol's requests are about.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Model {
    #[default]
    Register,
    /// A register for each value of a request's first blank.
    Kv,
    /// The plug-in answers `apply`.
    Custom,
}

/// What a link does to the order of its messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Links {
    /// A message may overtake another, or arrive twice.
    #[default]
    Unordered,
    Ordered,
}

/// Whether the values of generated requests may repeat.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Values {
    Unique,
    #[default]
    Repeated,
}

/// Which nodes take part.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Members {
    /// Every node that starts.
    #[default]
    Open,
    /// Those of the `nodes` line. Any other node takes no steps.
    Fixed,
}

#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum CellKind {
    #[default]
    Text,
    Role,
    Term,
    Node,
    Nodes,
    Tally,
    Sequence,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Shape {
    #[default]
    Request,
    Reply,
    Payload,
    Heartbeat,
}

#[derive(Debug, Deserialize)]
#[serde(untagged, expecting = "expected a whole number or a word as a parameter's default")]
pub enum ParamValue {
    Number(u32),
    Choice(String),
}

impl Default for ParamValue {
    fn default() -> Self {
        Self::Number(0)
    }
}

impl Param {
    /// The default: a number, or the index of a choice. `None` if it is out of range.
    pub fn initial(&self) -> Option<u32> {
        match &self.default {
            ParamValue::Number(number) => {
                (self.choices.is_empty() && (self.min..=self.range().1).contains(number)).then_some(*number)
            }
            ParamValue::Choice(word) => self.choices.iter().position(|it| it == word).map(|index| index as u32),
        }
    }

    pub fn range(&self) -> (u32, u32) {
        (self.min, self.max.unwrap_or(3_600_000))
    }

    /// A value as a script writes it.
    pub fn write(&self, value: u32) -> String {
        match self.choices.get(value as usize) {
            Some(choice) => choice.clone(),
            None if self.unit.0 == "ms" => write_duration_ms(value.into()),
            None => value.to_string(),
        }
    }
}

impl Request {
    pub fn verb(&self) -> &str {
        self.line.0.split(' ').next().unwrap_or_default()
    }

    /// The names of its blanks, in order.
    pub fn blank_names(&self) -> impl Iterator<Item = &str> {
        self.line.0.split('{').skip(1).filter_map(|rest| Some(rest.split_once('}')?.0))
    }

    /// The word for each blank of the line, if the words match it.
    pub fn blanks<'a>(&'a self, words: &[&'a str]) -> Option<Vec<(&'a str, &'a str)>> {
        if self.line.0.split(' ').count() != words.len() {
            return None;
        }
        let mut blanks = Vec::new();
        for (mut pattern, mut word) in self.line.0.split(' ').zip(words.iter().copied()) {
            // A word may have several blanks, like `{key}={value}`.
            while let Some((before, rest)) = pattern.split_once('{') {
                let (name, rest) = rest.split_once('}')?;
                word = word.strip_prefix(before)?;
                let end = rest.chars().next().map_or(Some(word.len()), |next| word.find(next));
                let (value, after) = word.split_at(end.filter(|end| *end > 0)?);
                blanks.push((name, value));
                pattern = rest;
                word = after;
            }
            if pattern != word {
                return None;
            }
        }
        Some(blanks)
    }
}

fn check_ids<'a>(what: &str, len_max: usize, ids: impl Iterator<Item = &'a String>) -> Result<(), Failure> {
    let ids: Vec<_> = ids.collect();
    if ids.len() > len_max {
        return Err(Failure::invalid(format!("too many {what}s: the limit is {len_max}")));
    }
    for (index, id) in ids.iter().enumerate() {
        check_id(what, id)?;
        if ids[..index].contains(id) {
            return Err(Failure::invalid(format!("the {what} “{id}” is declared twice")));
        }
    }
    Ok(())
}

impl Description {
    fn parse(json: &str) -> Result<Self, Failure> {
        let wire::Versioned { interface } = wire::parse(json)?;
        if interface != INTERFACE_VERSION {
            let message = format!("the plug-in has interface {interface}, and this lab has {INTERFACE_VERSION}");
            return Err(Failure::invalid(message));
        }
        let mut this: Self = wire::parse(json)?;
        this.welcome = script(&this.welcome);
        for start in &mut this.starts {
            start.script = script(&start.script);
        }
        this.notes.splice(..0, NOTE_KINDS.map(str::to_owned));
        this.properties.extend(this.linearizable.as_ref().map(Linearizable::property));
        if this.wasi {
            this.state = StateKind::Memory;
            this.timers = vec![Timer { id: WAKE_TIMER.to_owned(), title: Text::default(), routine: true }];
        }
        this.check()?;
        this.model = system_model::of(&this)?;
        this.workload.nodes = system_model::cluster_sizes(&this)?;
        if !this.parts.is_empty() {
            this.members = Members::Fixed;
        }
        crate::linearizability::check_declaration(&this)?;
        Ok(this)
    }

    /// The index of the form that a request's words match, and the word for each of its blanks.
    pub fn form_of<'a>(&'a self, words: &[&'a str]) -> Option<(usize, Vec<(&'a str, &'a str)>)> {
        self.requests.iter().enumerate().find_map(|(index, form)| Some((index, form.blanks(words)?)))
    }

    /// Whether some request begins with this word.
    pub fn has_verb(&self, verb: &str) -> bool {
        self.requests.iter().any(|form| form.verb() == verb)
    }

    /// Whether the timing assumption covers a timer.
    pub fn is_measured(&self, timer: &str) -> bool {
        self.timing.as_ref().is_some_and(|it| it.timers.as_ref().is_none_or(|ids| ids.iter().any(|id| id == timer)))
    }

    fn check(&self) -> Result<(), Failure> {
        check_id("name", &self.name.replace('-', "_"))?;
        check_ids("rule", LIST_LEN_MAX, self.rules.iter().map(|it| &it.id))?;
        check_ids("parameter", LIST_LEN_MAX, self.params.iter().map(|it| &it.id))?;
        check_ids("column", COLUMNS_MAX, self.columns.iter().map(|it| &it.id))?;
        check_ids("role", LIST_LEN_MAX, self.roles.iter().map(|it| &it.id))?;
        check_ids("part", NODES_MAX.into(), self.parts.iter().map(|it| &it.id))?;
        check_ids("message", LIST_LEN_MAX, self.messages.iter().map(|it| &it.id))?;
        check_ids("timer", LIST_LEN_MAX, self.timers.iter().map(|it| &it.id))?;
        check_ids("note kind", LIST_LEN_MAX, self.notes.iter())?;
        check_ids("start state", LIST_LEN_MAX, self.starts.iter().map(|it| &it.id))?;
        check_ids("invariant", PROPERTIES_MAX, self.properties.iter().map(|it| &it.id))?;
        for request in &self.requests {
            check_id("request", request.verb())?;
        }
        for start in &self.starts {
            check_ids("bound", LIST_LEN_MAX, start.steps.keys())?;
        }
        for param in &self.params {
            check_ids("choice", LIST_LEN_MAX, param.choices.iter())?;
            let id = &param.id;
            param.initial().ok_or_else(|| Failure::invalid(format!("the default of “{id}” is out of its range")))?;
        }
        let mut measured = self.timing.iter().flat_map(|timing| timing.timers.iter().flatten());
        if let Some(id) = measured.find(|id| self.timers.iter().all(|timer| timer.id != **id)) {
            return Err(Failure::invalid(format!("timing.timers names “{id}”, which is no timer")));
        }
        for (field, verbs) in [("mayBlock", &self.workload.may_block), ("mayRefuse", &self.workload.may_refuse)] {
            if let Some(verb) = verbs.iter().find(|verb| !self.has_verb(verb)) {
                return Err(Failure::invalid(format!("workload.{field}: there is no request “{verb}”")));
            }
        }
        let (min, max) = self.workload.nodes.unwrap_or((1, 1));
        let problems = [
            (self.properties.iter().any(|it| it.id == PLUGIN_RUNS), "the invariant plugin_runs is the lab's own"),
            (
                self.timing.as_ref().is_some_and(|it| it.drift_percent > DRIFT_PERCENT_MAX),
                "timing.driftPercent must be 0 to 50",
            ),
            (!self.wasi && self.properties.iter().any(|it| it.claimed), "only a WASI program can make claims"),
            (
                self.properties.iter().flat_map(|it| &it.sometimes).count() > LIST_LEN_MAX,
                "too many sometimes conditions",
            ),
            (self.requests.len() > LIST_LEN_MAX, "too many requests"),
            (self.workload.variants.len() > LIST_LEN_MAX, "too many variants of the workload"),
            (!(1 <= min && min <= max && max <= NODES_MAX), "workload.nodes must be a range within 1 to 16"),
            (self.proof.nodes_min.is_some_and(|min| !(1..=5).contains(&min)), "proof.nodesMin must be 1 to 5"),
            (self.workload.actions.iter().any(|(weight, _)| *weight == 0), "an action's weight must be at least 1"),
        ];
        problems.iter().find(|(is_so, _)| *is_so).map_or(Ok(()), |(_, message)| Err(Failure::invalid(message)))
    }
}

/// Each kept description, by the fingerprint of its JSON, and the size of all of them.
static KEPT: Mutex<(BTreeMap<u64, &'static Description>, usize)> = Mutex::new((BTreeMap::new(), 0));

/// Parses and keeps a description.
pub fn keep(json: &str) -> Result<&'static Description, Failure> {
    let (kept, bytes) = &mut *KEPT.lock().unwrap_or_else(PoisonError::into_inner);
    let key = fingerprint_of(json);
    if let Some(description) = kept.get(&key) {
        return Ok(description);
    }
    let description = Description::parse(json)?;
    // The tables that are made from it take about this much again.
    let size = 2 * json.len() + 4_096;
    if *bytes + size > DESCRIPTIONS_BYTES_MAX {
        return Err(Failure::invalid("too many different plug-ins were loaded: start the lab again"));
    }
    *bytes += size;
    Ok(kept.entry(key).or_insert(Box::leak(Box::new(description))))
}

/// The kept name of a message or a note, for a value that has crossed a socket or the boundary of a worker.
pub fn kept_name(name: &str) -> Option<&'static str> {
    let kept = KEPT.lock().unwrap_or_else(PoisonError::into_inner);
    let names = |it: &&'static Description| {
        let timers = it.timers.iter().flat_map(|timer| [&timer.id, &timer.title.0]);
        let columns = it.columns.iter().map(|column| &column.id);
        it.messages.iter().map(|message| &message.id).chain(&it.notes).chain(timers).chain(columns)
    };
    kept.0.values().flat_map(names).map(String::as_str).chain([LOG_NOTE_KIND]).find(|kept| *kept == name)
}
