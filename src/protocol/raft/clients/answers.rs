//! Answers to clients, sent directly or through the node that forwarded the request.
//!
//! A plain refusal promises that the request never takes effect. Wherever the node cannot know that, the answer is
//! [`Answer::Unknown`].

use crate::Raft;
use crate::message::{Message, Timer};
use crate::node::{Answer, Context, Delay, Effects};
use crate::note::Note;
use crate::numbers::Index;
use crate::state::{Origin, Pending, Role, State};
use crate::storage::entry::{Command, Entry};
use crate::storage::store::{CLIENTS_MAX, Outcome};

use super::response::UpdateResult;

type Out = Effects<Raft>;

/// Replies to a client, directly or through the node that forwarded its request.
pub fn reply(origin: Origin, answer: Answer, out: &mut Out) {
    match origin {
        Origin::Here(client) => out.reply_to(client.id.0, client.request, answer),
        Origin::There { node, ticket } => out.send(node, Message::ClientResponse { ticket, answer }),
    }
}

/// Rejects an update. If it was forwarded, the network may have duplicated it, and only this copy is rejected.
pub fn refuse(origin: Origin, why: &str, out: &mut Out) {
    let answer = refusal(&origin, why);
    reply(origin, answer, out);
}

fn refusal(origin: &Origin, why: &str) -> Answer {
    match origin {
        Origin::Here(_) => Answer::failed(why),
        Origin::There { .. } => Answer::unknown(&[why, " (a duplicate of the forwarded request may succeed)"].concat()),
    }
}

/// The answer for the client that waits for the index at which `entry` was applied.
pub fn applied(Pending { term, origin }: &Pending, entry: &Entry, outcome: Outcome) -> Answer {
    if *term != entry.term {
        return refusal(origin, "another entry was committed at its index");
    }
    // A refusal that the store repeats for every copy of the request is definite even if the request was forwarded.
    match outcome {
        Outcome::Holds { key, value } => UpdateResult::Holds { key: &key, value: &value }.into(),
        Outcome::Nothing => match &entry.command {
            Command::CompareAndSet { key, expected, .. } => UpdateResult::Mismatch { key, expected }.into(),
            _ => UpdateResult::Succeeded.into(),
        },
        Outcome::Full => Answer::failed("the store is full"),
        Outcome::NoNumber { key } => {
            let why = format!("{key} is not a number that can be incremented");
            if entry.session.is_none() {
                return refusal(origin, &why);
            }
            Answer::failed(&why)
        }
        Outcome::Reused => Answer::failed("the client has used this serial number for another command"),
        Outcome::Overtaken => Answer::unknown("the client has already sent a later command"),
        Outcome::NoSession => refusal(origin, "unknown client: its first serial number must be 1"),
        Outcome::Crowded => Answer::failed(&format!(
            "{CLIENTS_MAX} client sessions exist, which is the limit: write without a serial number, or as an existing client"
        )),
    }
}

/// A leader has stepped down. Its entries may still be committed, so it waits an election timeout for their outcome.
pub fn await_pending(ctx: &Context<Raft>, state: &State, out: &mut Out) {
    if !state.pending.is_empty() {
        out.set_timer(Timer::Pending, Delay::exactly(ctx.params.no_leader_ms));
    }
}

/// Cancels [`Timer::Pending`] if no client is waiting.
pub fn stop_waiting(state: &State, out: &mut Out) {
    if state.pending.is_empty() {
        out.cancel_timer(Timer::Pending);
    }
}

/// Tells the clients of a former leader that the outcome of their entries is unknown. If the node leads again, the
/// entries of its new term keep waiting.
pub fn give_up_pending(state: &mut State, out: &mut Out) {
    let own_term = (state.role == Role::Leader).then_some(state.current_term);
    if give_up(state, &|_, pending| Some(pending.term) != own_term, "the leader stepped down", out) {
        out.note(Note::GivesUpPending);
    }
}

/// Gives up on the pending entries that an installed snapshot covers: it does not record which commands they held.
pub fn abandon_covered_by_snapshot(state: &mut State, out: &mut Out) {
    let applied = state.store.applied_index();
    give_up(state, &|index, _| index <= applied, "a snapshot has replaced the entry", out);
}

/// Answers the matching clients that the outcome is unknown. Returns whether there were any.
fn give_up(state: &mut State, matches: &dyn Fn(Index, &Pending) -> bool, why: &str, out: &mut Out) -> bool {
    let count = state.pending.len();
    state.pending.retain(|index, pending| {
        let is_match = matches(*index, pending);
        if is_match {
            reply(pending.origin.clone(), Answer::unknown(why), out);
        }
        !is_match
    });
    let has_answered = state.pending.len() < count;
    if has_answered {
        stop_waiting(state, out);
    }
    has_answered
}

/// This node stops driving a membership change. Its first steps may be in the log, and a successor may complete it.
pub fn give_up_change(state: &mut State, why: &str, out: &mut Out) {
    if let Some(changing) = state.changing.take() {
        reply(changing.origin, Answer::unknown(why), out);
    }
}
