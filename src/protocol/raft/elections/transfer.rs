//! The leader's side of leadership transfer (thesis §3.10): it waits until the target has the whole log, then sends
//! TimeoutNow. The target's side is in `election`.

use crate::Raft;
use crate::clients::answers::reply;
use crate::message::{Message, Timer};
use crate::node::{Answer, Context, Delay, Effects, NodeId};
use crate::note::Note;
use crate::state::{Origin, State};

type Ctx = Context<Raft>;
type Out = Effects<Raft>;

/// Starts transferring leadership to `to` (thesis §3.10). In real time, the client is answered when that node leads.
pub fn begin(ctx: &Ctx, state: &mut State, origin: Origin, to: NodeId, out: &mut Out) {
    state.transfer = Some(to);
    // The target bypasses leader stickiness however late it campaigns, so no lease is safe for the rest of this term.
    state.lease_over = u64::MAX;
    out.note(Note::HandsOver(to));
    out.set_timer(Timer::Transfer, Delay::exactly(ctx.params.no_leader_ms));
    send_timeout_now_if_ready(state, to, out);
    if ctx.is_real_time {
        give_up_client(state, "another transfer has begun", out);
        state.transfer_client = Some(Box::new((to, origin)));
    } else {
        reply(origin, Answer::Done("begun".to_owned()), out);
    }
}

/// Answers the client of a transfer whose target leads.
pub fn confirm(state: &mut State, out: &mut Out) {
    if let Some(client) = state.transfer_client.take_if(|client| state.leader == Some(client.0)) {
        out.cancel_timer(Timer::Transfer);
        reply(client.1, Answer::Done("transferred".to_owned()), out);
    }
}

/// The target may still get its TimeoutNow, so the outcome is unknown.
fn give_up_client(state: &mut State, why: &str, out: &mut Out) {
    if let Some(client) = state.transfer_client.take() {
        reply(client.1, Answer::unknown(why), out);
    }
}

/// Sends TimeoutNow if `node` is the transfer target and has the whole log.
pub fn send_timeout_now_if_ready(state: &State, node: NodeId, out: &mut Out) {
    let has_all = || state.progress.get(&node).is_some_and(|other| other.match_index == state.log.last_index());
    if state.transfer == Some(node) && has_all() {
        out.note(Note::TellsToStand(node));
        out.send(node, Message::TimeoutNow { term: state.current_term });
    }
}

/// Aborts a transfer that has timed out. The leader resumes normal operation.
pub fn abort(state: &mut State, out: &mut Out) {
    if let Some(to) = state.transfer.take() {
        out.note(Note::TransferFails(to));
    }
    give_up_client(state, "the target did not become leader in time", out);
}

/// Cancels the transfer in progress, if any.
pub fn end(state: &mut State, out: &mut Out) {
    if state.transfer.take().is_some() && state.transfer_client.is_none() {
        out.cancel_timer(Timer::Transfer);
    }
}
