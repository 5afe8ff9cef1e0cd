//! A node's own updates: changes that a host applies only to the version from which they were computed.
//!
//! A host ignores a stale proposal. Its writer sees the newer version arrive, and proposes again. An earlier proposal
//! may still have been applied by a former host, so each update has a writer to itself, and all its proposals require
//! that writer's serial from before the first. A copy that includes one of them therefore never takes another.
//!
//! Each proposal has a serial of its own. If they shared one, two hosts could apply two updates in opposite orders, and
//! a merge would remove both values.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::history::{Change, ChangeId, ids_of};
use super::proposals::{self, Proposal, Proposals};
use super::{client, counted};
use crate::WaterCraft;
use crate::message::{Message, Request, VALUE_CHARS_MAX};
use crate::node::{Answer, Connection, Context, Effects, Ignored, NodeId, RequestId, fingerprint_of};
use crate::note::Note;
use crate::peers::members::{broadcast, send};
use crate::state::{Role, State};
use crate::users::answers::{RequestError, Success, success};
use crate::users::limits::{fits, is_within_limits};
use crate::users::pending::{PENDING_MAX, PING_TIMEOUTS_MAX, UNCONFIRMED, ping_timeout_ticks};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Progress {
    Unsent,
    Sent(NodeId, Connection),
    /// This node decides it as host. It is confirmed once a peer has it too, so that it outlives this node.
    Own,
    AwaitsReceipt,
    HasReceipt,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Open {
    request: Request,
    #[serde(skip)]
    request_id: Ignored<RequestId>,
    /// The latest one.
    proposal: Proposal,
    progress: Progress,
    /// Ticks since it was proposed, or since it began to wait for a receipt.
    age: u32,
}

/// All that a node keeps for updates. It stays at its default until the node meets one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Updates {
    pub is_used: bool,
    pub proposals: Proposals,
    open: Vec<Open>,
    /// The last changes of the writers that are free for another update.
    idle: Vec<ChangeId>,
    writer_count: u64,
}

/// Accepts an update. [`advance`] answers it.
///
/// # Errors
/// A limit is reached, or the request has no host to go to.
pub fn submit(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    request: &Request,
    key: &str,
    out: &mut Effects<WaterCraft>,
) -> Result<(), RequestError> {
    if !ctx.rules.has_versions() {
        return Err(RequestError::UpdateWithoutVersions);
    }
    if state.client.updates.open.len() >= PENDING_MAX {
        return Err(RequestError::TooManySets);
    }
    let value = value_of(state, request)?;
    client::admit(ctx, state, client::growth_of(state, key, value.as_deref()))?;
    let last = take_writer(ctx, state, request, out);
    let proposal = propose(state, last.serial, &last, key, value);
    state.client.updates.is_used = true;
    let request_id = Ignored(ctx.request_id);
    let open = Open { request: request.clone(), request_id, proposal, progress: Progress::Unsent, age: 0 };
    state.client.updates.open.push(open);
    Ok(())
}

/// The value that a request makes of the present one.
fn value_of(state: &State, request: &Request) -> Result<Option<Arc<str>>, RequestError> {
    match request {
        Request::Append { key, word } => {
            let value = counted::appended(state.register.get(key), word);
            if fits(&value, VALUE_CHARS_MAX) { Ok(Some(value.into())) } else { Err(RequestError::Value) }
        }
        _ => Err(RequestError::Value),
    }
}

fn take_writer(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    request: &Request,
    out: &mut Effects<WaterCraft>,
) -> ChangeId {
    while let Some(last) = state.client.updates.idle.pop() {
        if state.register.serial_of(&last.writer) == last.serial {
            return last;
        }
    }
    state.client.updates.writer_count += 1;
    let count = state.client.updates.writer_count;
    let origin = (ctx.disk_generation, state.client.boot, count, request, state.members(), state.register.digest());
    client::new_writer(ctx, state, fingerprint_of(&origin), out)
}

fn propose(state: &State, after: u64, last: &ChangeId, key: &str, value: Option<Arc<str>>) -> Proposal {
    let seen = ids_of(state.register.values_of(key));
    let id = ChangeId { writer: Arc::clone(&last.writer), serial: last.serial + 1 };
    // An unchanged value gets no new version, which could win a conflict. A later proposal has to write, though,
    // because a merge removes the values of the earlier ones.
    let is_read = last.serial == after && value.as_deref() == state.register.get(key).map(String::as_str);
    let (replaces, value) = if is_read { (Vec::new(), None) } else { (seen.clone(), value) };
    Proposal { after, seen, change: Change { id, replaces, attempt: 1, key: key.to_owned(), value } }
}

/// Queues a member's proposal until this node may decide it.
pub fn handle_proposal(state: &mut State, from: NodeId, proposal: Proposal, out: &mut Effects<WaterCraft>) {
    if !is_within_limits(&proposal.change) {
        return out.note(Note::MakesNoSense(from));
    }
    state.client.updates.is_used = true;
    state.client.updates.proposals.add(from, proposal);
    out.note(Note::HearsUpdate(from));
}

/// Sends a receipt if this node's copy includes the change.
pub fn handle_ask_receipt(state: &State, from: NodeId, id: ChangeId, out: &mut Effects<WaterCraft>) {
    if state.register.includes(&id) {
        send(state, from, Message::Receipt(id), out);
    }
    out.note(Note::HearsUpdate(from));
}

/// Notes that a peer has an update that this node decided itself.
pub fn handle_receipt(state: &mut State, from: NodeId, id: &ChangeId, out: &mut Effects<WaterCraft>) {
    for open in &mut state.client.updates.open {
        let is_meant = open.proposal.change.id.writer == id.writer && id.serial > open.proposal.after;
        if is_meant && open.progress == Progress::AwaitsReceipt {
            open.progress = Progress::HasReceipt;
        }
    }
    out.note(Note::HearsReceipt(from));
}

/// Runs after each event: decides, answers, recomputes and sends whatever has become ready.
pub fn advance(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    if !state.client.updates.is_used {
        return;
    }
    let may_decide = proposals::decide_all(ctx, state, out);
    for mut open in std::mem::take(&mut state.client.updates.open) {
        match advance_one(ctx, state, &mut open, may_decide, out) {
            Some(answer) => {
                state.client.updates.idle.push(open.proposal.change.id);
                out.reply_to(open.request_id.0, open.request, answer);
            }
            None => state.client.updates.open.push(open),
        }
    }
}

/// Returns the final answer, if there is one.
fn advance_one(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    open: &mut Open,
    may_decide: bool,
    out: &mut Effects<WaterCraft>,
) -> Option<Answer> {
    if open.proposal.applied_in(&state.register).is_none() {
        if !open.proposal.has_seen(&state.register) {
            let Ok(value) = value_of(state, &open.request) else { return Some(Answer::unknown(UNCONFIRMED)) };
            let Proposal { after, change, .. } = &open.proposal;
            open.proposal = propose(state, *after, &change.id, &change.key, value);
            open.progress = Progress::Unsent;
            open.age = 0;
        }
        if may_decide {
            open.progress = Progress::Own;
            proposals::decide(state, ctx.me, &open.proposal, out);
        } else if state.role(ctx.me) == Role::Member {
            transmit(state, open, out);
        }
    }
    let applied = open.proposal.applied_in(&state.register)?;
    if open.progress == Progress::Own {
        open.progress = Progress::AwaitsReceipt;
        open.age = 0;
        broadcast(state, &Message::AskReceipt(applied), None, out);
    }
    // Peers that stay silent for longer are beyond a partition.
    if open.progress == Progress::AwaitsReceipt && state.peers_len() > 0 && open.age <= ping_timeout_ticks(ctx) {
        return None;
    }
    let done = if state.host == ctx.me { Success::Set } else { Success::AskedHost(state.host) };
    Some(Answer::Done(success(done, ctx.me, &ctx.roster)))
}

fn transmit(state: &State, open: &mut Open, out: &mut Effects<WaterCraft>) {
    let Some(over) = state.connection(state.host) else { return };
    if open.progress != Progress::Sent(state.host, over) {
        open.progress = Progress::Sent(state.host, over);
        send(state, state.host, Message::Propose(open.proposal.clone()), out);
        out.note(Note::AsksToSet(state.host));
    }
}

/// Repeats what is overdue, and gives up on what no host has decided.
pub fn tick(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    let timeout_ticks = ping_timeout_ticks(ctx);
    state.client.updates.proposals.expire(timeout_ticks);
    for mut open in std::mem::take(&mut state.client.updates.open) {
        open.age += 1;
        match open.progress {
            _ if open.age > PING_TIMEOUTS_MAX * timeout_ticks => {
                give_up(open, out);
                continue;
            }
            Progress::Sent(..) if open.age.is_multiple_of(timeout_ticks) => open.progress = Progress::Unsent,
            Progress::AwaitsReceipt => {
                broadcast(state, &Message::AskReceipt(open.proposal.change.id.clone()), None, out);
            }
            _ => {}
        }
        state.client.updates.open.push(open);
    }
}

/// Answers that the outcome of each update is unknown, because the register has lost its versions.
pub fn give_up_all(state: &mut State, out: &mut Effects<WaterCraft>) {
    let updates = &mut state.client.updates;
    updates.open.drain(..).for_each(|open| give_up(open, out));
    updates.proposals = Proposals::default();
}

fn give_up(open: Open, out: &mut Effects<WaterCraft>) {
    out.note(Note::GivesUpSet(open.proposal.change.key));
    out.reply_to(open.request_id.0, open.request, Answer::unknown(UNCONFIRMED));
}
