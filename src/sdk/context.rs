//! What a node receives in a step, and the effects that it can have.

use std::any::type_name;
use std::collections::BTreeMap;
use std::ops::{Deref, RangeInclusive};

use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

/// JSON that is parsed on demand.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(transparent)]
pub struct Json<'a>(#[serde(borrow)] &'a RawValue);

impl<'a> Json<'a> {
    /// # Panics
    /// The JSON is not a `T`.
    #[track_caller]
    pub fn parse<T: Deserialize<'a>>(self) -> T {
        match serde_json::from_str(self.0.get()) {
            Ok(value) => value,
            Err(error) => panic!("expected {}: {error}", type_name::<T>()),
        }
    }
}

impl Default for Json<'_> {
    fn default() -> Self {
        Self(RawValue::NULL)
    }
}

/// Values by their keys: a disk, or the blanks of a request.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(transparent)]
pub struct Fields<'a>(#[serde(borrow)] BTreeMap<String, Json<'a>>);

impl<'a> Fields<'a> {
    /// The value of a key, if there is one.
    ///
    /// # Panics
    /// The value is not a `T`.
    #[track_caller]
    pub fn get<T: Deserialize<'a>>(&self, key: &str) -> Option<T> {
        Some(self.0.get(key)?.parse())
    }
}

/// The cluster and its settings as they stand.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Settings<'a> {
    /// This node's name; empty for a property.
    pub me: String,
    /// The names of all nodes, in the same order everywhere.
    pub nodes: Vec<String>,
    /// How often this node's disk was wiped. Only a start and a step receive it.
    pub disk_generation: u32,
    parts: std::collections::BTreeMap<String, Vec<String>>,
    #[serde(borrow)]
    rules: Json<'a>,
    #[serde(borrow)]
    params: Json<'a>,
}

impl<'a> Settings<'a> {
    /// The size of a majority.
    pub fn majority(&self) -> usize {
        self.nodes.len() / 2 + 1
    }

    /// The part that this node plays, if the description has `parts`.
    pub fn part(&self) -> Option<&str> {
        self.parts.iter().find(|(_, names)| names.contains(&self.me)).map(|(id, _)| id.as_str())
    }

    /// The names of the nodes that play a part.
    pub fn nodes_of(&self, part: &str) -> &[String] {
        self.parts.get(part).map_or(&[], Vec::as_slice)
    }

    /// A node's number, counted from 1, for libraries that identify nodes by numbers.
    ///
    /// # Panics
    /// There is no such node.
    pub fn number(&self, name: &str) -> u64 {
        self.nodes.iter().position(|node| node == name).expect("the name is a node's") as u64 + 1
    }

    /// The name of the node with this [`number`](Self::number).
    pub fn name(&self, number: u64) -> Option<&str> {
        self.nodes.get(usize::try_from(number.checked_sub(1)?).ok()?).map(String::as_str)
    }

    /// Whether a rule is on.
    ///
    /// # Panics
    /// The description has no such rule.
    #[track_caller]
    pub fn rule(&self, id: &str) -> bool {
        let Some(is_on) = self.rules.parse::<Fields>().get(id) else { panic!("there is no rule “{id}”") };
        is_on
    }

    /// A parameter: a number, or the word of a choice.
    ///
    /// # Panics
    /// The description has no such parameter, or it is not a `T`.
    #[track_caller]
    pub fn param<T: Deserialize<'a>>(&self, id: &str) -> T {
        let Some(value) = self.params.parse::<Fields>().get(id) else { panic!("there is no parameter “{id}”") };
        value
    }
}

/// The outcome of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Status {
    /// It took effect.
    Done,
    /// It has no effect, and never will.
    Failed,
    /// It may or may not take effect.
    Unknown,
}

/// How a message is drawn.
#[derive(Clone, Debug, Default)]
pub struct Label {
    /// By default the message's kind.
    pub text: Option<String>,
    /// The term or ballot, which decides the colour.
    pub term: Option<u64>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
enum Effect<'a, T> {
    Send {
        to: &'a str,
        kind: &'a str,
        body: T,
        #[serde(skip_serializing_if = "Option::is_none")]
        label: Option<String>,
        #[serde(skip_serializing_if = "Option::is_none")]
        term: Option<u64>,
    },
    SetTimer {
        id: &'a str,
        min_ms: u32,
        max_ms: u32,
    },
    CancelTimer {
        id: &'a str,
    },
    Save(BTreeMap<&'a str, T>),
    Reply {
        request: &'a str,
        status: Status,
        text: &'a str,
    },
    Note {
        text: &'a str,
    },
}

pub(crate) fn write_json(out: &mut Vec<u8>, value: &impl Serialize) {
    serde_json::to_writer(out, value).expect("the value must be JSON");
}

/// The effects of a step. It dereferences to the node's [`Settings`].
#[derive(Debug)]
pub struct Context<'a> {
    settings: Settings<'a>,
    now_ms: Option<u64>,
    /// JSON values with commas between them.
    pub(crate) effects: Vec<u8>,
}

impl<'a> Deref for Context<'a> {
    type Target = Settings<'a>;

    fn deref(&self) -> &Settings<'a> {
        &self.settings
    }
}

impl<'a> Context<'a> {
    pub(crate) fn new(settings: Settings<'a>, now_ms: Option<u64>) -> Self {
        Self { settings, now_ms, effects: Vec::with_capacity(1024) }
    }

    /// What this node's clock shows, in milliseconds.
    ///
    /// # Panics
    /// The description does not have `"timing": { "clock": true }`.
    #[track_caller]
    pub fn now_ms(&self) -> u64 {
        self.now_ms.expect(r#"reading the clock needs "timing": { "clock": true } in the description"#)
    }

    fn add<T: Serialize>(&mut self, effect: &Effect<T>) {
        if !self.effects.is_empty() {
            self.effects.push(b',');
        }
        write_json(&mut self.effects, effect);
    }

    /// Sends a message. `kind` is the id of one of the description's `messages`.
    pub fn send(&mut self, to: &str, kind: &str, body: impl Serialize) {
        self.send_labelled(to, kind, body, Label::default());
    }

    /// Sends a message, and says how to draw it.
    pub fn send_labelled(&mut self, to: &str, kind: &str, body: impl Serialize, label: Label) {
        self.add(&Effect::Send { to, kind, body, label: label.text, term: label.term });
    }

    /// Sends a message to all other nodes.
    pub fn broadcast(&mut self, kind: &str, body: impl Serialize) {
        let peers: Vec<String> = self.nodes.iter().filter(|node| **node != self.me).cloned().collect();
        for peer in peers {
            self.send(&peer, kind, &body);
        }
    }

    /// Starts or restarts a timer. The lab draws the time from the range, which is the only randomness there is.
    pub fn set_timer(&mut self, id: &str, after_ms: RangeInclusive<u32>) {
        self.add::<()>(&Effect::SetTimer { id, min_ms: *after_ms.start(), max_ms: *after_ms.end() });
    }

    /// Stops a timer, if it runs.
    pub fn cancel_timer(&mut self, id: &str) {
        self.add::<()>(&Effect::CancelTimer { id });
    }

    /// Writes a key to the disk, before the step's messages leave.
    pub fn save(&mut self, key: &str, value: impl Serialize) {
        self.add(&Effect::Save(BTreeMap::from([(key, value)])));
    }

    /// Answers a request, in its step or a later one.
    pub fn reply(&mut self, request: &str, status: Status, text: &str) {
        self.add::<()>(&Effect::Reply { request, status, text });
    }

    /// Says what the node does, in words that follow its name: `votes for b`.
    pub fn note(&mut self, text: &str) {
        self.add::<()>(&Effect::Note { text });
    }
}
