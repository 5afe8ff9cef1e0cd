//! WaterCraft as `joinGroup` runs it. Every step is [`WaterCraft`]'s. This adapter only saves the register, which
//! a simulated node does not, reports the keys that have changed, and reads requests with any text in them.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::message::{Message, Register, Request, Timer, Update, WholeCopy};
use crate::node::{Context, Disk, Effect, Effects, Event, Protocol, Roster};
use crate::presentation::script;
use crate::users::held::Held;
use crate::versions::texts;
use crate::view::{Column, Describe, Description, Fields, MessageFormat, RequestForm, RequestFormat, TimerFormat};
use crate::{Durable, Params, Rules, State, WaterCraft};

/// A peer of a group. Each start needs a `disk_generation` of its own, because the address book is not saved.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Group;

const DAMAGED: &str = "the group's values are damaged";

/// The register in a store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "Arc<Register>", into = "Arc<Register>")]
pub struct Saved(Held);

/// An update in a store. A whole register is merged, so another peer's snapshot is a valid write.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "Arc<Register>")]
pub struct SavedUpdate(Arc<Register>);

impl From<Saved> for Arc<Register> {
    fn from(saved: Saved) -> Self {
        texts::write_copy(&WholeCopy::of(&saved.0))
    }
}

impl TryFrom<Arc<Register>> for Saved {
    type Error = &'static str;

    fn try_from(entries: Arc<Register>) -> Result<Self, Self::Error> {
        texts::read_copy(entries).with_versions().map(Self).ok_or(DAMAGED)
    }
}

impl TryFrom<Arc<Register>> for SavedUpdate {
    type Error = &'static str;

    fn try_from(entries: Arc<Register>) -> Result<Self, Self::Error> {
        match texts::read_update(Arc::clone(&entries)) {
            Update::Whole(copy) if copy.with_versions().is_none() => Err(DAMAGED),
            _ => Ok(Self(entries)),
        }
    }
}

impl Disk for Saved {
    type Write = SavedUpdate;

    fn apply(&mut self, write: SavedUpdate) {
        match texts::read_update(write.0) {
            Update::Applied { change, .. } => _ = self.0.apply(&change),
            Update::Whole(copy) => {
                if let Some(held) = copy.with_versions() {
                    self.0 = self.0.merged(&held);
                }
            }
        }
    }
}

/// What a step has done to the values.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum News {
    /// A key and its value, unless it was deleted.
    One(String, Option<String>),
    /// All keys and values.
    All(Arc<Register>),
}

impl Protocol for Group {
    type State = State;
    type Durable = Saved;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Applied = News;
    type Rules = Rules;
    type Params = Params;
    type Note = ();
    type Observer = ();

    fn start(ctx: &Context<Self>, disk: &Saved, out: &mut Effects<Self>) -> State {
        let mut effects = Effects::new();
        let mut state = WaterCraft::start(&inner(ctx), &Durable::default(), &mut effects);
        state.register = disk.0.clone();
        // An empty update reports the values, and has the store written before the peer counts as started.
        state.client.journal = Some(vec![Update::Whole(WholeCopy::Plain(Arc::default()))]);
        finish(&mut state, effects, out);
        state
    }

    fn on_event(ctx: &Context<Self>, state: &mut State, event: Event<Self>, out: &mut Effects<Self>) {
        let event = match event {
            Event::Message { from, over, message } => Event::Message { from, over, message },
            Event::Connected { peer, over } => Event::Connected { peer, over },
            Event::Disconnected { peer, over } => Event::Disconnected { peer, over },
            Event::Timer(timer) => Event::Timer(timer),
            Event::Request(request) => Event::Request(request),
        };
        let mut effects = Effects::new();
        WaterCraft::on_event(&inner(ctx), state, event, &mut effects);
        finish(state, effects, out);
    }
}

fn inner(ctx: &Context<Group>) -> Context<WaterCraft> {
    ctx.for_protocol(ctx.rules.clone(), ctx.params.clone())
}

fn finish(state: &mut State, effects: Effects<WaterCraft>, out: &mut Effects<Group>) {
    for update in state.client.journal.replace(Vec::new()).unwrap_or_default() {
        let write = SavedUpdate(texts::write_update(&update));
        out.apply(match update {
            Update::Applied { change, .. } => {
                let value = state.register.get(&change.key).cloned();
                News::One(change.key, value)
            }
            Update::Whole(_) => News::All(state.register.entries()),
        });
        out.save(write);
    }
    for effect in effects {
        match effect {
            Effect::Send { to, over, message } => out.push(Effect::Send { to, over, message }),
            Effect::Connect { to } => out.connect(to),
            Effect::Disconnect { peer, over } => out.disconnect(peer, over),
            Effect::SetTimer { timer, after } => out.set_timer(timer, after),
            Effect::CancelTimer(timer) => out.cancel_timer(timer),
            Effect::Reply { request, answer, .. } => out.reply(request, answer),
            Effect::Save(_) | Effect::Apply(()) | Effect::Note(_) => {}
        }
    }
}

static COLUMNS: &[Column<Group>] = &[
    Column {
        id: "host",
        title: "Host",
        help: "Empty while the peer is joining.",
        is_durable: false,
        cell: &|node| node.listed(node.state.settled_host()),
    },
    Column {
        id: "knows",
        title: "Knows",
        help: "The other peers.",
        is_durable: false,
        cell: &|node| node.listed(node.state.peers().map(|(peer, _)| peer)),
    },
];

static REQUESTS: &[RequestForm] = &[
    RequestForm { verb: "dial", line: "dial {node}", title: "Dial", help: "Joins another peer.", example: "" },
    RequestForm {
        verb: "change",
        line: "change {id} ={key} ={value}",
        title: "Change a key",
        help: "The key and the value are percent-encoded. Without a value, the key is deleted.",
        example: "",
    },
    RequestForm {
        verb: "update",
        line: "update {id} ={key} ={value}",
        title: "Update a key",
        help: "As a change, but only of the version that the peer has now.",
        example: "",
    },
];

impl Describe for Group {
    const DESCRIPTION: Description<Self> = Description {
        title: "WaterCraft group",
        summary: "Peers share keys and values.",
        columns: COLUMNS,
        messages: &Messages,
        timers: &Timers,
        requests: &Requests,
        ..Description::new("watercraft-group")
    };
}

struct Messages;

impl MessageFormat<Group> for Messages {
    fn kind(&self, message: &Message) -> &'static str {
        WaterCraft::MESSAGES.kind(message)
    }

    fn kinds(&self) -> &'static [&'static str] {
        WaterCraft::MESSAGES.kinds()
    }
}

struct Timers;

impl TimerFormat<Group> for Timers {
    fn timer_word(&self, timer: &Timer, roster: &Roster) -> String {
        WaterCraft::TIMERS.timer_word(timer, roster)
    }
}

struct Requests;

impl RequestFormat<Group> for Requests {
    fn requests(&self) -> &'static [RequestForm] {
        REQUESTS
    }

    fn read_request(&self, words: &[&str], roster: &Roster) -> Result<Request, String> {
        match words {
            [verb @ ("change" | "update"), rest @ ..] => {
                read_change(verb, rest).ok_or_else(|| "The change is malformed.".to_owned())
            }
            _ => script::read(words, roster),
        }
    }

    fn write_request(&self, request: &Request, roster: &Roster) -> String {
        script::write(request, roster)
    }
}

fn read_change(verb: &str, words: &[&str]) -> Option<Request> {
    let (id, key, value) = match words {
        [id, key] => (id, key, None),
        [id, key, value] => (id, key, Some(decode(value)?)),
        _ => return None,
    };
    let id = id.parse().ok()?;
    let key = decode(key)?;
    Some(if verb == "update" { Request::Update { id, key, value } } else { Request::Change { id, key, value } })
}

fn decode(word: &str) -> Option<String> {
    let mut parts = word.strip_prefix('=')?.split('%');
    let mut bytes = parts.next()?.as_bytes().to_vec();
    for part in parts {
        let (hex, rest) = part.split_at_checked(2)?;
        bytes.push(u8::from_str_radix(hex, 16).ok()?);
        bytes.extend_from_slice(rest.as_bytes());
    }
    String::from_utf8(bytes).ok()
}
