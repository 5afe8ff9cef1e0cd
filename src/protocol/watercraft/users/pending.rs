//! Sets that a member has forwarded to its host and has not answered yet.
//!
//! The host's register is the acknowledgement: the client is answered when it arrives with the new value. Until then
//! the member sends the set again, to whichever node is its host, and in the end answers that the outcome is unknown.
//! Sets have no ids, so one whose acknowledgement is lost can be applied twice.

use serde::{Deserialize, Serialize};

use crate::node::{Answer, Context, Effect, Effects, NodeId};

use super::register::set;
use crate::WaterCraft;
use crate::explain::{Success, success};
use crate::message::{Message, Register, Request};
use crate::note::Note;
use crate::peers::members::send;
use crate::state::State;

/// The most sets that wait at one node.
pub const PENDING_MAX: usize = 64;
/// How many times its patience a member waits for a set. A change of host takes one or two.
const PATIENCES_MAX: u32 = 8;

/// A set that waits for its acknowledgement.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Pending {
    key: String,
    value: String,
    /// The host to which it was last sent.
    host: NodeId,
    /// Ticks since the client asked.
    age: u32,
    /// Its age when it was last sent.
    sent_at: u32,
}

impl Pending {
    fn answer(self, answer: Answer, out: &mut Effects<WaterCraft>) {
        out.push(Effect::Reply { request: Request::Set { key: self.key, value: self.value }, answer });
    }

    fn give_up(self, out: &mut Effects<WaterCraft>) {
        out.note(Note::GivesUpSet(self.key.clone()));
        self.answer(Answer::unknown("no host has confirmed the value"), out);
    }
}

/// Sends a client's set to the host. Returns `false` if there is no connection to it.
pub fn forward(state: &mut State, key: &str, value: &str, out: &mut Effects<WaterCraft>) -> bool {
    let pending = Pending { key: key.to_owned(), value: value.to_owned(), host: state.host, age: 0, sent_at: 0 };
    let is_sent = transmit(state, &pending, out);
    if is_sent {
        state.pending.push(pending);
    }
    is_sent
}

/// Answers the sets that the host's register confirms. Call this before the node takes that register over.
pub fn confirm(ctx: &Context<WaterCraft>, state: &mut State, register: &Register, out: &mut Effects<WaterCraft>) {
    let mut waiting: Vec<Pending> = Vec::new();
    for pending in std::mem::take(&mut state.pending) {
        // A value that was there already proves nothing while an earlier set of the key may still replace it.
        let is_news = state.register.get(&pending.key) != Some(&pending.value);
        let is_first = waiting.iter().all(|earlier| earlier.key != pending.key);
        if register.get(&pending.key) == Some(&pending.value) && (is_first || is_news) {
            // Sending an earlier set again would undo this one.
            waiting.extract_if(.., |earlier| earlier.key == pending.key).for_each(|earlier| earlier.give_up(out));
            pending.answer(Answer::Done(success(Success::AskedHost(state.host), ctx.me, &ctx.roster)), out);
        } else {
            waiting.push(pending);
        }
    }
    state.pending = waiting;
}

/// The host has pinged, so it is in office. It gets the sets that went to another host or are overdue.
pub fn resend(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    let mut all = std::mem::take(&mut state.pending);
    let is_due = |pending: &Pending| pending.host != state.host || pending.age - pending.sent_at > patience_ticks(ctx);
    // All of them are sent together, so that they keep their order.
    if all.iter().any(is_due) {
        for pending in &mut all {
            (pending.host, pending.sent_at) = (state.host, pending.age);
            transmit(state, pending, out);
        }
    }
    state.pending = all;
}

/// Gives up the sets that have waited for too long.
pub fn tick(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    state.pending.iter_mut().for_each(|pending| pending.age += 1);
    let is_too_old = |pending: &mut Pending| pending.age > PATIENCES_MAX * patience_ticks(ctx);
    state.pending.extract_if(.., is_too_old).for_each(|pending| pending.give_up(out));
}

/// A member has answered this host's ping, so the host applies the sets that it had forwarded as a member itself. It
/// does not do so earlier: a node that is cut off becomes host too, and loses its register when it returns.
pub fn apply_as_host(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    for pending in std::mem::take(&mut state.pending) {
        if set(state, ctx.me, pending.key.clone(), pending.value.clone(), out) {
            pending.answer(Answer::Done(success(Success::Set, ctx.me, &ctx.roster)), out);
        } else {
            pending.give_up(out);
        }
    }
}

/// Gives up the waiting sets of a key, which a later set has replaced.
pub fn supersede(state: &mut State, key: &str, out: &mut Effects<WaterCraft>) {
    state.pending.extract_if(.., |pending| pending.key == key).for_each(|pending| pending.give_up(out));
}

fn transmit(state: &State, Pending { key, value, .. }: &Pending, out: &mut Effects<WaterCraft>) -> bool {
    let is_sent = send(state, state.host, Message::Set { key: key.clone(), value: value.clone() }, out);
    if is_sent {
        out.note(Note::AsksToSet(state.host));
    }
    is_sent
}

fn patience_ticks(ctx: &Context<WaterCraft>) -> u32 {
    ctx.params.patience_tenths.div_ceil(10)
}
