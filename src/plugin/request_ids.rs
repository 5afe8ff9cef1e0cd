//! Carries request ids through a plug-in, whose code knows nothing of them.
//!
//! A plug-in answers a request by its text, which it keeps in its state and its messages. An id in that text would make
//! a real node differ from the simulated one. So while an id is about, a step is repeated on a marked copy of the state,
//! in which each request ends with its id. If both have the same effects but for the marks, the copy's replies show
//! which requests were answered. If they ever differ, as when the plug-in compares two requests, the node gives up its
//! ids. Nothing else of the copy has any effect, and no fingerprint includes it.
//!
//! What the copy saves is kept beside the plain value, and the next start makes its copy from that. So a reply to a saved
//! request has the id of an earlier start, and answers no new request.

use std::sync::Arc;

use consensus_lab_api::node::{Answer, Context, Effect, Effects, Event, Ignored, RequestId};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::protocol::{self, Plugged, handle};
use crate::values::{Disk, Message, State, Write};

/// Encloses an id, which is the last word of its request. The runtime refuses a request with this character.
const MARK: char = '\u{fdd0}';
/// On the disk, this and a key hold the marked copy of that key's value. Stores depend on it.
const MARKED_KEY_PREFIX: &str = "\u{fdd0}marked\u{fdd0}";

/// A node's state with marked requests.
#[derive(Clone, Debug, Default)]
pub enum MarkedState {
    /// It holds no id, as always in the simulator.
    #[default]
    Same,
    Differs(Arc<State>),
    GivenUp,
}

/// A message's body with marked requests, if it has any. Only JSON has it: in a socket it would add bytes.
pub type MarkedBody = Ignored<Option<Arc<str>>>;

pub fn is_unmarked(body: &MarkedBody) -> bool {
    body.0.is_none()
}

pub fn serialize<S: Serializer>(body: &MarkedBody, serializer: S) -> Result<S::Ok, S::Error> {
    if serializer.is_human_readable() { body.0.serialize(serializer) } else { serializer.serialize_unit() }
}

pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<MarkedBody, D::Error> {
    if deserializer.is_human_readable() { Option::deserialize(deserializer).map(Ignored) } else { Ok(Ignored(None)) }
}

pub fn is_marked_key(key: &str) -> bool {
    key.starts_with(MARKED_KEY_PREFIX)
}

/// Starts a node, with the ids of the requests on its disk.
pub fn start(ctx: &Context<Plugged>, disk: &Disk, out: &mut Effects<Plugged>) -> State {
    let Some(marked_disk) = marked_disk(disk) else { return protocol::start(ctx, disk, out) };
    let mut effects = Effects::new();
    let mut state = protocol::start(ctx, disk, &mut effects);
    let mut marked_effects = Effects::new();
    let copy = protocol::start(ctx, &marked_disk, &mut marked_effects);
    add_ids(ctx, (&mut state, effects), (copy, marked_effects), out);
    state
}

/// The disk with its ids, if it has any.
fn marked_disk(disk: &Disk) -> Option<Disk> {
    let mut copy = None;
    for (marked_key, marked) in &disk.0 {
        let Some(key) = marked_key.strip_prefix(MARKED_KEY_PREFIX) else { continue };
        // The key may have got a value without ids since.
        if disk.0.get(key).is_some_and(|value| **value == without_marks(marked)) {
            copy.get_or_insert_with(|| disk.clone()).0.insert(key.into(), Arc::clone(marked));
        }
    }
    copy
}

/// Handles an event, and adds the ids to its replies and messages.
pub fn on_event(ctx: &Context<Plugged>, state: &mut State, event: Event<Plugged>, out: &mut Effects<Plugged>) {
    let (mut copy, marked_event) = match (&state.marked.0, marked(&event, ctx.request_id)) {
        (MarkedState::GivenUp, _) | (MarkedState::Same, None) => return handle(ctx, state, event, out),
        (MarkedState::Same, Some(marked_event)) => (state.clone(), marked_event),
        (MarkedState::Differs(copy), marked_event) => {
            (State::clone(copy), marked_event.unwrap_or_else(|| event.clone()))
        }
    };
    let mut effects = Effects::new();
    handle(ctx, state, event, &mut effects);
    let mut marked_effects = Effects::new();
    handle(ctx, &mut copy, marked_event, &mut marked_effects);
    add_ids(ctx, (state, effects), (copy, marked_effects), out);
}

/// Passes on the effects of a step with the ids that the same step of the copy shows, or else gives up the ids.
fn add_ids(
    ctx: &Context<Plugged>,
    (state, effects): (&mut State, Effects<Plugged>),
    (copy, marked_effects): (State, Effects<Plugged>),
    out: &mut Effects<Plugged>,
) {
    // A long note is cut, possibly in a mark.
    let is_no_note = |effect: &&Effect<Plugged>| !matches!(effect, Effect::Note(_));
    let counterparts = || marked_effects.iter().filter(is_no_note);
    let is_same = effects.iter().filter(is_no_note).cloned().eq(counterparts().map(unmarked));
    // Equal requests would share a key that the marks keep apart.
    let has_marked_key = copy.json.split(MARK).skip(1).any(|rest| rest.starts_with("\":"));
    let sends_id =
        |effect: &Effect<Plugged>| matches!(effect, Effect::Send { message, .. } if message.body.contains(MARK));
    let loses_id = !ctx.may_send_ids && counterparts().any(sends_id);
    if !is_same || has_marked_key || loses_id || copy.failure.is_some() {
        state.marked.0 = MarkedState::GivenUp;
        return effects.into_iter().for_each(|effect| out.push(effect));
    }
    state.marked.0 = if copy == *state { MarkedState::Same } else { MarkedState::Differs(Arc::new(copy)) };
    let mut counterparts = counterparts();
    for effect in effects {
        let counterpart = if is_no_note(&&effect) { counterparts.next() } else { None };
        match (effect, counterpart) {
            (Effect::Reply { request, answer, .. }, Some(Effect::Reply { request: marked, .. })) => {
                out.reply_to(id_in(marked), request, answer);
            }
            (Effect::Send { to, over, mut message }, Some(Effect::Send { message: marked, .. })) => {
                message.marked_body.0 = (marked.body != message.body).then(|| Arc::clone(&marked.body));
                out.push(Effect::Send { to, over, message });
            }
            (Effect::Save(Write(entries)), Some(Effect::Save(Write(marked)))) => {
                let mut all = entries.to_vec();
                for ((key, value), (_, marked)) in entries.iter().zip(marked.iter()) {
                    if marked != value {
                        all.push((format!("{MARKED_KEY_PREFIX}{key}").into(), Arc::clone(marked)));
                    }
                }
                out.save(Write(all.into()));
            }
            (effect, _) => out.push(effect),
        }
    }
}

/// The event with its ids, if it has any.
fn marked(event: &Event<Plugged>, id: RequestId) -> Option<Event<Plugged>> {
    match event {
        Event::Request(request) if id != RequestId::NONE => {
            Some(Event::Request(format!("{request} {MARK}{}{MARK}", id.0)))
        }
        Event::Message { from, over, message } => {
            let body = message.marked_body.0.clone()?;
            Some(Event::Message { from: *from, over: *over, message: Message { body, ..message.clone() } })
        }
        _ => None,
    }
}

fn id_in(request: &str) -> RequestId {
    let Some(id) = request.split(MARK).nth(1) else { return RequestId::UNKNOWN };
    id.parse().map_or(RequestId::UNKNOWN, RequestId)
}

pub fn without_marks(text: &str) -> String {
    let mut plain = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, marked)) = rest.split_once(" \u{fdd0}")
        && let Some((_, after)) = marked.split_once(MARK)
    {
        plain.push_str(before);
        rest = after;
    }
    plain + rest
}

fn unmarked(effect: &Effect<Plugged>) -> Effect<Plugged> {
    let mut effect = effect.clone();
    match &mut effect {
        Effect::Send { message, .. } => {
            message.body = without_marks(&message.body).into();
            message.label = message.label.as_deref().map(without_marks);
        }
        Effect::Reply {
            request, answer: Answer::Done(text) | Answer::Failed(text) | Answer::Unknown(text), ..
        } => {
            *request = without_marks(request);
            *text = without_marks(text);
        }
        Effect::Save(Write(values)) => {
            *values =
                values.iter().map(|(key, value)| (without_marks(key).into(), without_marks(value).into())).collect();
        }
        _ => {}
    }
    effect
}
