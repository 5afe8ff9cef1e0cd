//! The states, messages and settings of a plug-in's nodes, as the lab keeps them.

use std::borrow::Cow;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, LazyLock, OnceLock};

use consensus_lab_api::collections::{SortedMap, SortedSet};
use consensus_lab_api::loaded::{FOUNDERS_PARAM, Gap};
use consensus_lab_api::node::{
    self, Ignored, ParamError, ParamInfo, ParamSet, Roster, RuleInfo, RuleSet, fingerprint_of, read_choice,
    read_number, read_time_ms,
};
use consensus_lab_api::system_model::Part;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::client_history::ClientHistory;
use crate::description::{Description, Members, Shape, kept_name};
use crate::limits::LIST_LEN_MAX;
use crate::plugin::Plugin;
use crate::register::tables;
use crate::request_ids::{self, MarkedBody, MarkedState, is_marked_key};
use crate::timers::TimerKey;
use crate::wasi::{Ledger, ProgramState};
use crate::wire::{Entries, Importance, OBJECT, joined, quoted};

/// Leads from a value to its code. It is no part of the value's identity, so editing a comment changes no fingerprint.
#[derive(Clone, Debug, Default)]
pub struct Code(pub Option<Arc<Plugin>>);

impl Code {
    pub fn description(&self) -> &'static Description {
        static NONE: LazyLock<Description> = LazyLock::new(Description::default);
        self.0.as_ref().map_or_else(|| &*NONE, |plugin| plugin.description)
    }
}

impl PartialEq for Code {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Code {}

impl Hash for Code {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl Serialize for Code {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.as_ref().map(|plugin| plugin.id).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Code {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let find = |id| Plugin::find(id).ok_or_else(|| D::Error::custom("the plug-in is not loaded"));
        Option::deserialize(deserializer)?.map(find).transpose().map(Self)
    }
}

/// A name from a description.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Name(pub &'static str);

impl<'de> Deserialize<'de> for Name {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        kept_name(&String::deserialize(deserializer)?).map(Self).ok_or_else(|| D::Error::custom("an unknown name"))
    }
}

/// One call that a node with the memory kind of state has had.
#[derive(Debug)]
pub struct Input {
    before: Option<Arc<Input>>,
    /// The fields of the request.
    pub fields: Box<str>,
    /// Of this input and all before it.
    pub hash: u64,
    /// The fingerprint of the answer, which a replay must give again.
    pub answer: OnceLock<u64>,
}

// The default would recurse once per input.
impl Drop for Input {
    fn drop(&mut self) {
        let mut next = self.before.take();
        while let Some(mut input) = next.and_then(Arc::into_inner) {
            next = input.before.take();
        }
    }
}

/// All calls since a node's start. Copies share them.
#[derive(Clone, Debug, Default)]
pub struct Inputs(Option<Arc<Input>>);

impl Inputs {
    pub fn then(&self, fields: String) -> Self {
        let hash = fingerprint_of(&(self.hash(), &fields));
        Self(Some(Arc::new(Input { before: self.0.clone(), fields: fields.into(), hash, answer: OnceLock::new() })))
    }

    pub fn hash(&self) -> u64 {
        self.0.as_ref().map_or(0, |input| input.hash)
    }

    /// The newest first.
    pub fn iter(&self) -> impl Iterator<Item = &Input> {
        std::iter::successors(self.0.as_deref(), |input| input.before.as_deref())
    }
}

impl PartialEq for Inputs {
    fn eq(&self, other: &Self) -> bool {
        self.hash() == other.hash()
    }
}

impl Eq for Inputs {}

impl Hash for Inputs {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(Self::hash(self));
    }
}

impl Serialize for Inputs {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.iter().map(|input| &input.fields).collect::<Vec<_>>().serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Inputs {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Vec::<String>::deserialize(deserializer)?.into_iter().rfold(Self::default(), |all, it| all.then(it)))
    }
}

/// The column that shows a note. It adds nothing to a fingerprint, so declaring it leaves recordings valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoteColumn(pub Option<Name>);

impl Hash for NoteColumn {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// An optional part of a value, which adds nothing to its fingerprint while it is absent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Extra<T>(pub Option<T>);

impl<T> Default for Extra<T> {
    fn default() -> Self {
        Self(None)
    }
}

impl<T: Hash> Hash for Extra<T> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        if let Some(part) = &self.0 {
            part.hash(hasher);
        }
    }
}

/// Declares values that the lab can compare, hash, copy and send.
macro_rules! data {
    ($($item:item)*) => {$(
        #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
        $item
    )*};
}

data! {
    #[derive(Default)]
    pub struct State {
        pub code: Code,
        /// The node's name, for the observer.
        pub name: Arc<str>,
        /// The state as JSON; for the memory kind, what the node shows of it.
        pub json: Arc<str>,
        /// The part that properties see.
        pub watched: Arc<str>,
        /// Empty for the value kind.
        pub inputs: Inputs,
        pub program: Extra<ProgramState>,
        /// Its running timers that have a key, unless there are none. Their number is limited.
        pub keyed_timers: Extra<SortedSet<Timer>>,
        /// Set once a step has failed. The node takes no more steps then.
        pub failure: Option<Arc<str>>,
        /// The first step that has run to its end, but with a mistake such as reading an undeclared parameter.
        pub mistake: Extra<Arc<str>>,
        #[serde(skip)]
        pub marked: Ignored<MarkedState>,
    }

    /// JSON values by their keys.
    #[derive(Default)]
    pub struct Disk(pub SortedMap<Arc<str>, Arc<str>>);

    pub struct Message {
        pub kind: Name,
        pub body: Arc<str>,
        pub shape: Shape,
        pub term: Option<u64>,
        pub label: Option<String>,
        /// What is shown in place of the body. A receiver does not need it, so it adds no bytes to a socket.
        #[serde(skip)]
        pub text: Extra<Arc<str>>,
        #[serde(default, with = "request_ids", skip_serializing_if = "request_ids::is_unmarked")]
        pub marked_body: MarkedBody,
    }

    #[derive(Copy, PartialOrd, Ord)]
    pub struct Timer {
        pub id: Name,
        /// Tells apart the timers with one id, such as one for each lease.
        pub key: Extra<TimerKey>,
        pub title: Name,
        pub is_routine: bool,
    }

    pub struct Note {
        pub kind: Name,
        /// What follows the node's name in a sentence, or a property's whole explanation.
        pub text: String,
        pub has_subject: bool,
        pub importance: Option<Importance>,
        pub column: NoteColumn,
    }

    #[derive(Default)]
    pub struct Observer {
        pub code: Code,
        /// The plug-in's history as JSON; `None` before the first observation.
        pub history: Option<Arc<str>>,
        /// Requests, each with its node's number, until that node's next state is seen.
        pub asked: Vec<(u16, String)>,
        /// The name of each node that was seen, by its number.
        pub names: SortedMap<u16, Arc<str>>,
        pub clients: ClientHistory,
        pub claims: Extra<Ledger>,
        /// Whether the history has outgrown the limits, and is no longer kept.
        pub is_outgrown: bool,
        pub failure: Option<Arc<str>>,
    }

    #[derive(Default)]
    pub struct Rules {
        pub code: Code,
        pub bits: u64,
    }

    #[derive(Default)]
    pub struct Params {
        pub code: Code,
        /// A number, or the index of a choice.
        pub values: Arc<[u32]>,
        /// The names of the script's first nodes.
        pub founders: Arc<[String]>,
    }
}

impl Timer {
    /// Its word in scripts and events: `election`, or with a key `lease:b`.
    pub fn word(&self) -> String {
        self.key.0.as_ref().map_or_else(|| self.id.0.to_owned(), |key| format!("{}:{key}", self.id.0))
    }
}

/// The entries of one `save`. In real time, their marked copies follow them, which no fingerprint includes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Write(pub Entries);

impl Hash for Write {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0[..self.0.partition_point(|(key, _)| !is_marked_key(key))].hash(hasher);
    }
}

impl Disk {
    /// What the plug-in has saved.
    pub fn entries(&self) -> impl Iterator<Item = (&Arc<str>, &Arc<str>)> {
        self.0.iter().filter(|(key, _)| !is_marked_key(key))
    }

    /// The length of [`json`](Self::json), unless the disk is empty.
    pub fn json_len(&self) -> usize {
        "{".len() + self.entries().map(|(key, value)| quoted(key).len() + value.len() + ":,".len()).sum::<usize>()
    }

    pub fn json(&self) -> String {
        joined(OBJECT, self.entries().map(|(key, value)| format!("{}:{value}", quoted(key))))
    }
}

impl node::Disk for Disk {
    type Write = Write;

    fn apply(&mut self, write: Self::Write) {
        for (key, value) in &*write.0 {
            self.0.insert(Arc::clone(key), Arc::clone(value));
        }
    }
}

impl Rules {
    pub fn new(code: Code) -> Self {
        let is_on = code.description().rules.iter().map(|rule| rule.default != Some(false));
        Self { bits: is_on.rfold(0, |bits, is_on| bits << 1 | u64::from(is_on)), code }
    }

    pub fn json(&self) -> String {
        let rules = self.code.description().rules.iter().enumerate();
        joined(OBJECT, rules.map(|(index, rule)| format!("\"{}\":{}", rule.id, self.is_on(index))))
    }
}

impl RuleSet for Rules {
    fn infos() -> &'static [RuleInfo] {
        &[RuleInfo { id: "", title: "", source: "", breaks_without: "", default: false }; LIST_LEN_MAX]
    }

    fn is_on(&self, index: usize) -> bool {
        index < LIST_LEN_MAX && self.bits >> index & 1 == 1
    }

    fn switch(&mut self, index: usize, on: bool) {
        if index < LIST_LEN_MAX {
            self.bits = self.bits & !(1 << index) | u64::from(on) << index;
        }
    }

    fn gap(&self) -> Gap {
        let start = self.code.description().rules.len();
        Gap { start, len: LIST_LEN_MAX - start }
    }
}

impl Params {
    pub fn new(code: Code) -> Self {
        let values = code.description().params.iter().map(|param| param.initial().unwrap_or(0)).collect();
        Self { values, code, founders: Arc::default() }
    }

    /// The roster with those of the first nodes that have not started yet.
    pub fn complete<'a>(&self, roster: &'a Roster) -> Cow<'a, Roster> {
        let mut all = Cow::Borrowed(roster);
        for name in self.founders.iter().filter(|name| roster.find(name).is_none()) {
            // In a full roster the node cannot start either.
            _ = all.to_mut().add(name);
        }
        all
    }

    /// The names of the members, if they are fixed.
    pub fn fixed_members(&self) -> Option<&[String]> {
        (self.code.description().members == Members::Fixed && !self.founders.is_empty()).then_some(&self.founders)
    }

    /// The part that a node of the script's `nodes` line plays.
    pub fn part_of(&self, name: &str) -> Option<&'static Part> {
        let position = self.founders.iter().position(|founder| founder == name)?;
        self.code.description().model.part_at(position, self.founders.len())
    }

    pub fn is_outsider(&self, name: &str) -> bool {
        self.fixed_members().is_some_and(|members| members.iter().all(|member| member != name))
    }

    pub fn json(&self) -> String {
        let params = self.code.description().params.iter().zip(&*self.values);
        let entries = params.map(|(param, value)| match param.choices.get(*value as usize) {
            Some(choice) => format!("\"{}\":\"{choice}\"", param.id),
            None => format!("\"{}\":{value}", param.id),
        });
        joined(OBJECT, entries)
    }
}

impl ParamSet for Params {
    fn gaps(&self) -> Option<consensus_lab_api::loaded::Gaps> {
        let description = self.code.description();
        let gap = |start, slots| Gap { start, len: slots - start };
        let properties = gap(description.properties.len() + 1, crate::protocol::PROPERTY_SLOTS);
        Some(consensus_lab_api::loaded::Gaps {
            columns: gap(description.columns.len(), crate::limits::COLUMNS_MAX),
            properties,
        })
    }

    fn infos(&self) -> Vec<ParamInfo> {
        let description = self.code.description();
        let params = description.params.iter().zip(&*self.values).enumerate();
        let infos = params.map(|(index, (param, value))| ParamInfo {
            id: &param.id,
            title: param.title.or(&param.id),
            help: &param.help.0,
            unit: &param.unit.0,
            value: param.write(*value),
            choices: tables(description).choices[index],
        });
        infos.collect()
    }

    fn set(&mut self, id: &str, value: &str) -> Result<(), ParamError> {
        if id == FOUNDERS_PARAM {
            self.founders = value.split_whitespace().map(str::to_owned).collect();
            return Ok(());
        }
        let mut params = self.code.description().params.iter().zip(Arc::make_mut(&mut self.values));
        let (param, slot) = params.find(|(it, _)| it.id == id).ok_or_else(|| ParamError::Unknown(id.to_owned()))?;
        let choices: Vec<(&str, u32)> = param.choices.iter().map(String::as_str).zip(0..).collect();
        *slot = match &choices[..] {
            [] if param.unit.0 == "ms" => read_time_ms(&param.id, value, param.range()),
            [] => read_number(&param.id, value, param.range()),
            choices => read_choice(&param.id, value, choices),
        }?;
        Ok(())
    }
}
