//! A node's own changes, from the request to the answer.
//!
//! The node that is asked gives a change its id, so the change counts once, however many hosts it is sent to. It is
//! confirmed when this node's copy includes it, which is after a host has applied and broadcast it.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::history::{Change, ChangeId};
use super::{replication, wire};
use crate::WaterCraft;
use crate::explain::{RequestError, Success, success};
use crate::message::{KEYS_MAX, Message, Register, Request};
use crate::node::{Answer, Connection, Context, Effects, NodeId, fingerprint_of};
use crate::note::Note;
use crate::peers::members::send;
use crate::state::{Role, State};
use crate::users::limits::{GROUP_BYTES_MAX, GROUP_KEYS_MAX, GROUP_PENDING_MAX};
use crate::users::pending::{PENDING_MAX, PING_TIMEOUTS_MAX, UNCONFIRMED, ping_timeout_ticks};

/// What tells this start of a node from its earlier ones with the same disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Boot {
    /// Its address book was empty, so no peer has a change from an earlier start.
    #[default]
    First,
    /// It is dialling the nodes in its address book.
    Restarted,
    /// Its first connection or failed dial since the restart. Their numbers do not repeat.
    Numbered(NodeId, Connection),
}

/// What a change adds to the register.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Growth {
    keys: i64,
    bytes: i64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Waiting {
    request: Request,
    change: Change,
    growth: Growth,
    /// The host that is expected to apply it.
    sent_to: Option<NodeId>,
    /// Ticks since the request.
    age: u32,
    /// Its age when it was last sent.
    sent_at: u32,
}

/// A node's state as a writer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Client {
    pub boot: Boot,
    latest: ChangeId,
    /// The host that it has asked last, and how often that has changed.
    asked: Option<NodeId>,
    round: u64,
    /// Oldest first.
    waiting: Vec<Waiting>,
    /// Whether the node has asked its host for the whole register since its last tick.
    pub awaits_copy: bool,
    /// In a group, the updates that the current step has applied.
    pub journal: Option<Vec<Arc<Register>>>,
}

// Without the rule this adds nothing to the hash, so older recordings keep their checksums.
impl Hash for Client {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        if self.boot != Boot::First || self.latest.serial > 0 || self.awaits_copy {
            (self.boot, &self.latest, self.asked, self.round, &self.waiting, self.awaits_copy).hash(hasher);
        }
    }
}

impl Client {
    pub fn record(&mut self, update: &Arc<Register>) {
        if let Some(journal) = &mut self.journal {
            journal.push(Arc::clone(update));
        }
    }

    fn round_for(&mut self, host: NodeId) -> u64 {
        self.round += u64::from(self.asked.replace(host) != Some(host));
        self.round
    }

    pub fn number_boot(&mut self, peer: NodeId, over: Connection) {
        if self.boot == Boot::Restarted {
            self.boot = Boot::Numbered(peer, over);
        }
    }
}

/// Accepts a request to set or delete a key. [`confirm`] answers it.
///
/// # Errors
/// A limit is reached, or a script's request has no host to go to. A group's request waits for one.
pub fn submit(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    request: &Request,
    (key, value): (&str, Option<&str>),
    out: &mut Effects<WaterCraft>,
) -> Result<(), RequestError> {
    let growth = growth_of(state, key, value);
    admit(ctx, state, request, growth)?;
    let replaces = state.register.history.versions.get(key).map(|version| version.id.clone()).unwrap_or_default();
    let change =
        Change { id: next_id(ctx, state), replaces, round: 0, key: key.to_owned(), value: value.map(str::to_owned) };
    let mut waiting = Waiting { request: request.clone(), change, growth, sent_to: None, age: 0, sent_at: 0 };
    if state.role(ctx.me) == Role::Member {
        transmit(state, &mut waiting, out);
    }
    state.client.waiting.push(waiting);
    commit_as_host(ctx, state, out);
    Ok(())
}

fn growth_of(state: &State, key: &str, value: Option<&str>) -> Growth {
    let before = match state.client.waiting.iter().rfind(|waiting| waiting.change.key == key) {
        Some(waiting) => waiting.change.value.as_deref(),
        None => state.register.get(key).map(String::as_str),
    };
    let bytes = |value: Option<&str>| value.map_or(0, |value| (key.len() + value.len()) as i64);
    Growth { keys: i64::from(value.is_some()) - i64::from(before.is_some()), bytes: bytes(value) - bytes(before) }
}

fn admit(ctx: &Context<WaterCraft>, state: &State, request: &Request, growth: Growth) -> Result<(), RequestError> {
    let waiting = &state.client.waiting;
    let exceeds = |now: usize, max: usize, part: fn(Growth) -> i64| {
        let promised: i64 = waiting.iter().map(|waiting| part(waiting.growth)).sum();
        part(growth) > 0 && now as i64 + promised + part(growth) > max as i64
    };
    let exceeds_keys = |max| exceeds(state.register.len(), max, |growth| growth.keys);
    if matches!(request, Request::Change { .. }) {
        let exceeds_bytes = exceeds(state.register.history.bytes, GROUP_BYTES_MAX, |growth| growth.bytes);
        if exceeds_bytes || exceeds_keys(GROUP_KEYS_MAX) {
            return Err(RequestError::GroupIsFull);
        }
        return if waiting.len() < GROUP_PENDING_MAX { Ok(()) } else { Err(RequestError::TooManySets) };
    }
    match state.role(ctx.me) {
        Role::Joining => Err(RequestError::NotIntroduced),
        _ if exceeds_keys(KEYS_MAX) => Err(RequestError::RegisterIsFull),
        Role::Member if waiting.len() >= PENDING_MAX => Err(RequestError::TooManySets),
        Role::Member if state.connection(state.host).is_none() => Err(RequestError::NotConnected(state.host)),
        Role::Member | Role::Host => Ok(()),
    }
}

/// A change that was given up would block all later ones of its writer, so the node then continues as a new writer.
fn next_id(ctx: &Context<WaterCraft>, state: &mut State) -> ChangeId {
    let Client { boot, latest, waiting, .. } = &state.client;
    if latest.serial == 0 || (waiting.is_empty() && state.register.serial_of(&latest.writer) != latest.serial) {
        let number = fingerprint_of(&(ctx.disk_generation, boot, latest, state.members(), state.register.digest()));
        state.client.latest = ChangeId { writer: format!("{}.{number:x}", ctx.name(ctx.me)), serial: 0 };
    }
    state.client.latest.serial += 1;
    state.client.latest.clone()
}

/// Answers the changes that this node's copy includes.
pub fn confirm(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    let count = state.client.waiting.partition_point(|waiting| state.register.includes(&waiting.change.id));
    for Waiting { request, change, .. } in state.client.waiting.drain(..count) {
        let done = match change.value {
            _ if state.host != ctx.me => Success::AskedHost(state.host),
            Some(_) => Success::Set,
            None => Success::Deleted,
        };
        out.done(request, success(done, ctx.me, &ctx.roster));
    }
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
    for Waiting { request, change, .. } in state.client.waiting.drain(..) {
        out.note(Note::GivesUpSet(change.key));
        out.reply(request, Answer::unknown(UNCONFIRMED));
    }
}

fn commit_as_host(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    if state.role(ctx.me) != Role::Host {
        return;
    }
    let mut all = std::mem::take(&mut state.client.waiting);
    for Waiting { change, .. } in &mut all {
        change.round = state.client.round_for(ctx.me);
        replication::commit(state, ctx.me, change, out);
    }
    state.client.waiting = all;
    confirm(ctx, state, out);
}

fn transmit(state: &mut State, waiting: &mut Waiting, out: &mut Effects<WaterCraft>) {
    waiting.change.round = state.client.round_for(state.host);
    let message = Message::Set { key: waiting.change.key.clone(), value: wire::write_change(&waiting.change) };
    if send(state, state.host, message, out) {
        waiting.sent_to = Some(state.host);
        waiting.sent_at = waiting.age;
        out.note(if waiting.change.value.is_some() {
            Note::AsksToSet(state.host)
        } else {
            Note::AsksToDelete(state.host)
        });
    }
}
