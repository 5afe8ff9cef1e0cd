//! A node's own changes, from the request to the answer.
//!
//! The node that is asked gives a change its id, so the change counts once, however many hosts it is sent to. It is
//! confirmed when this node's copy includes it, which is after a host has applied and broadcast it.
//!
//! The host reports the values that came before a change, but which its writer did not know yet. The writer then removes
//! them with a further deletion. A set hides them meanwhile, and a deletion is answered only when they are gone.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::history::{Change, ChangeId, Value, ids_of};
use super::replication;
use super::starts::Starts;
use super::updates::Updates;
use crate::WaterCraft;
use crate::message::{KEYS_MAX, Message, Request};
use crate::node::{Answer, Connection, Context, Effects, Ignored, NodeId, RequestId, fingerprint_of};
use crate::note::Note;
use crate::peers::members::send;
use crate::state::{Role, State};
use crate::users::answers::{RequestError, Success, success};
use crate::users::pending::{PENDING_MAX, PING_TIMEOUTS_MAX, UNCONFIRMED, ping_timeout_ticks};

/// What distinguishes this start of a node from its earlier ones with the same disk, without the rule `count_starts`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Boot {
    /// Its address book was empty, so no peer has a change from an earlier start.
    #[default]
    First,
    /// It is dialling the nodes in its address book.
    Restarted,
    /// Its first connection or failed dial since the restart. Over sockets, all unanswered dials are alike.
    Numbered(NodeId, Connection),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Waiting {
    /// `None` if the change only removes hidden values.
    request: Option<Request>,
    #[serde(skip)]
    request_id: Ignored<RequestId>,
    change: Change,
    /// The serial of the request's first change.
    first_serial: u64,
    /// The values that the host had before that change, and has kept.
    missed: Vec<ChangeId>,
    /// By how many keys it grows the register.
    growth: i64,
    /// The host that is expected to apply it.
    sent_to: Option<NodeId>,
    /// Ticks since the request.
    age: u32,
    /// Its age when it was last sent.
    sent_at: u32,
}

/// A node's state as a writer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Client {
    pub boot: Boot,
    pub starts: Starts,
    pub updates: Updates,
    latest: ChangeId,
    /// Oldest first.
    waiting: Vec<Waiting>,
    /// Whether the node has asked its host for the whole register since its last tick.
    pub awaits_copy: bool,
}

impl Client {
    /// The id of this node's last change, if that sets this value. `values` are those of its key.
    pub fn latest_set(&self, text: &str, values: &[Value]) -> Option<ChangeId> {
        let is_waiting = self.waiting.last().is_some_and(|last| last.change.value.as_deref() == Some(text));
        let is_applied = values.iter().any(|value| value.id == self.latest && *value.text == *text);
        (is_waiting || is_applied).then(|| self.latest.clone())
    }

    /// Notes which values a host has kept when it applied a change, if that is one of this node's.
    pub fn learn_missed(&mut self, id: &ChangeId, missed: &[ChangeId]) {
        let is_first = |waiting: &&mut Waiting| waiting.first_serial == id.serial && waiting.change.id == *id;
        if !missed.is_empty()
            && let Some(waiting) = self.waiting.iter_mut().find(is_first)
        {
            waiting.missed = missed.to_vec();
        }
    }

    pub fn number_boot(&mut self, peer: NodeId, over: Connection) {
        if self.boot == Boot::Restarted {
            self.boot = Boot::Numbered(peer, over);
            self.latest = ChangeId::default();
        }
    }
}

/// Accepts a request to set or delete a key. [`confirm`] answers it.
///
/// # Errors
/// A limit is reached, or the request has no host to go to.
pub fn submit(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    (request, request_id): (&Request, RequestId),
    (key, value): (&str, Option<&str>),
    out: &mut Effects<WaterCraft>,
) -> Result<(), RequestError> {
    let growth = growth_of(state, key, value);
    admit(ctx, state, growth)?;
    let mut replaces = ids_of(state.register.values_of(key));
    let mut earlier = state.client.waiting.iter().map(|waiting| &waiting.change);
    replaces.extend(earlier.rfind(|change| change.key == key && change.value.is_some()).map(|set| set.id.clone()));
    choose_writer(ctx, state, request, out);
    let change = Change { id: next_id(state), replaces, attempt: 0, key: key.to_owned(), value: value.map(Arc::from) };
    let waiting = Waiting {
        request: Some(request.clone()),
        request_id: Ignored(request_id),
        first_serial: change.id.serial,
        change,
        missed: Vec::new(),
        growth,
        sent_to: None,
        age: 0,
        sent_at: 0,
    };
    enqueue(ctx, state, waiting, out);
    commit_as_host(ctx, state, out);
    Ok(())
}

fn enqueue(ctx: &Context<WaterCraft>, state: &mut State, mut waiting: Waiting, out: &mut Effects<WaterCraft>) {
    if state.role(ctx.me) == Role::Member {
        transmit(state, &mut waiting, out);
    }
    state.client.waiting.push(waiting);
}

pub fn growth_of(state: &State, key: &str, value: Option<&str>) -> i64 {
    let before =
        match state.client.waiting.iter().rfind(|waiting| waiting.request.is_some() && waiting.change.key == key) {
            Some(waiting) => waiting.change.value.as_deref(),
            None => state.register.get(key).map(String::as_str),
        };
    i64::from(value.is_some()) - i64::from(before.is_some())
}

pub fn admit(ctx: &Context<WaterCraft>, state: &State, growth: i64) -> Result<(), RequestError> {
    let waiting = &state.client.waiting;
    let promised: i64 = waiting.iter().map(|waiting| waiting.growth).sum();
    let is_full = growth > 0 && state.register.len() as i64 + promised + growth > KEYS_MAX as i64;
    match state.role(ctx.me) {
        Role::Joining => Err(RequestError::NotIntroduced),
        _ if is_full => Err(RequestError::RegisterIsFull),
        Role::Member if waiting.len() >= PENDING_MAX => Err(RequestError::TooManySets),
        Role::Member if state.connection(state.host).is_none() => Err(RequestError::NotConnected(state.host)),
        Role::Member | Role::Host => Ok(()),
    }
}

/// A change that was given up would block all later ones of its writer, so the node then continues as a new writer.
/// Until a restart has a number, each change has a new writer, so that only equal histories can have equal ids.
fn choose_writer(ctx: &Context<WaterCraft>, state: &mut State, request: &Request, out: &mut Effects<WaterCraft>) {
    let Client { boot, latest, waiting, .. } = &state.client;
    let has_given_up = state.register.serial_of(&latest.writer) != latest.serial;
    if latest.serial == 0 || (waiting.is_empty() && (has_given_up || *boot == Boot::Restarted)) {
        let origin = (ctx.disk_generation, boot, latest, request, state.members(), state.register.digest());
        state.client.latest = new_writer(ctx, state, fingerprint_of(&origin), out);
    }
}

/// The id before the first change of a writer. `origin` distinguishes it from the others of this start.
pub fn new_writer(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    origin: u64,
    out: &mut Effects<WaterCraft>,
) -> ChangeId {
    let mut writer = format!("{}.{origin:x}", ctx.name(ctx.me));
    if ctx.rules.counts_starts() && state.client.starts.is_restart {
        writer += &format!(".{}", state.client.starts.number(out));
    }
    ChangeId { writer: writer.into(), serial: 0 }
}

fn next_id(state: &mut State) -> ChangeId {
    state.client.latest.serial += 1;
    state.client.latest.clone()
}

/// Answers the changes that this node's copy includes, and removes the values that they have missed.
pub fn confirm(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    let count = state.client.waiting.partition_point(|waiting| state.register.includes(&waiting.change.id));
    if count == 0 {
        return;
    }
    let included: Vec<Waiting> = state.client.waiting.drain(..count).collect();
    for mut waiting in included {
        let replaces = leftovers(&waiting, state.register.values_of(&waiting.change.key));
        let is_set = waiting.change.value.is_some();
        if let Some(request) = waiting.request.take_if(|_| is_set || replaces.is_empty()) {
            let done = match is_set {
                _ if state.host != ctx.me => Success::AskedHost(state.host),
                true => Success::Set,
                false => Success::Deleted,
            };
            let result = success(done, ctx.me, &ctx.roster);
            if state.majority.is_needed() {
                state.majority.add(request, waiting.request_id.0, Some(result));
            } else {
                out.reply_to(waiting.request_id.0, request, Answer::Done(result));
            }
        }
        if !replaces.is_empty() {
            waiting.change = Change { id: next_id(state), replaces, attempt: 0, value: None, ..waiting.change };
            enqueue(ctx, state, Waiting { growth: 0, sent_to: None, ..waiting }, out);
        }
    }
}

/// Which of its key's values a change that has been applied still has to remove.
fn leftovers(Waiting { request, change, first_serial, missed, .. }: &Waiting, values: &[Value]) -> Vec<ChangeId> {
    // Two hosts may have applied repeated sets in opposite orders, and their writers would remove each other's values.
    if request.is_none() || (change.value.is_some() && change.attempt > 1) {
        return Vec::new();
    }
    let mut ids = ids_of(values);
    if change.value.is_some() {
        ids.retain(|id| missed.contains(id));
        return ids;
    }
    // A deletion also takes whatever its values hide, except for this node's later sets.
    let is_later = |id: &ChangeId| id.writer == change.id.writer && id.serial > *first_serial;
    ids.truncate(ids.iter().position(is_later).unwrap_or(ids.len()));
    let highest = ids.iter().rposition(|id| change.replaces.contains(id) || missed.contains(id));
    ids.truncate(highest.map_or(0, |index| index + 1));
    ids
}

/// At the host's ping, resends all changes in order if one is overdue or went to another host. A host whose copy
/// differs may not be ready for them, so its next ping counts as that of another host.
pub fn resend(ctx: &Context<WaterCraft>, state: &mut State, is_in_sync: bool, out: &mut Effects<WaterCraft>) {
    let mut all = std::mem::take(&mut state.client.waiting);
    let is_due = |one: &Waiting| one.sent_to != Some(state.host) || one.age - one.sent_at > ping_timeout_ticks(ctx);
    if all.iter().any(is_due) {
        all.iter_mut().for_each(|waiting| transmit(state, waiting, out));
    }
    if !is_in_sync {
        all.iter_mut().for_each(|waiting| waiting.sent_to = None);
    }
    state.client.waiting = all;
}

/// Ages the waiting changes. If the oldest expires, so do the others, which cannot be applied without it.
pub fn tick(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    state.client.awaits_copy = false;
    commit_as_host(ctx, state, out);
    state.client.waiting.iter_mut().for_each(|waiting| waiting.age += 1);
    if state.client.waiting.first().is_some_and(|oldest| oldest.age > PING_TIMEOUTS_MAX * ping_timeout_ticks(ctx)) {
        give_up_all(state, out);
    }
}

/// Answers that the outcome of each waiting change is unknown.
pub fn give_up_all(state: &mut State, out: &mut Effects<WaterCraft>) {
    for Waiting { request, request_id, change, .. } in state.client.waiting.drain(..) {
        let Some(request) = request else { continue };
        out.note(Note::GivesUpSet(change.key));
        out.reply_to(request_id.0, request, Answer::unknown(UNCONFIRMED));
    }
}

fn commit_as_host(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    if state.client.waiting.is_empty() || state.role(ctx.me) != Role::Host {
        return;
    }
    for index in 0..state.client.waiting.len() {
        state.client.waiting[index].change.attempt += 1;
        let change = state.client.waiting[index].change.clone();
        replication::commit(state, ctx.me, &change, out);
    }
    confirm(ctx, state, out);
}

fn transmit(state: &State, waiting: &mut Waiting, out: &mut Effects<WaterCraft>) {
    waiting.change.attempt += 1;
    if send(state, state.host, Message::Change(waiting.change.clone()), out) {
        waiting.sent_to = Some(state.host);
        waiting.sent_at = waiting.age;
        if waiting.change.value.is_some() {
            out.note(Note::AsksToSet(state.host));
        } else if waiting.request.is_some() {
            out.note(Note::AsksToDelete(state.host));
        }
    }
}
