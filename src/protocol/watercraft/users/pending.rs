//! Sets that a member has forwarded to its host and has not answered yet, without the rule `version_values`.
//!
//! The host's register serves as the acknowledgement: the client is answered when it arrives with the new value. Until
//! then, the member resends the set to its current host, and eventually answers that the outcome is unknown. Sets have
//! no ids, so one whose acknowledgement is lost can be applied twice.

use serde::{Deserialize, Serialize};

use crate::node::{Answer, Context, Effects, Ignored, NodeId, RequestId};

use super::register::set;
use crate::WaterCraft;
use crate::message::{Message, Register, Request};
use crate::note::Note;
use crate::peers::members::send;
use crate::state::State;
use crate::users::answers::{Success, success};

/// Maximum number of pending sets at one node.
pub const PENDING_MAX: usize = 64;
/// The timeout of a set, as a multiple of the ping timeout. A host change takes one or two ping timeouts.
pub const PING_TIMEOUTS_MAX: u32 = 8;
/// The answer after that timeout.
pub const UNCONFIRMED: &str = "no host has confirmed the value";

/// A set that has not been acknowledged yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Pending {
    key: String,
    value: String,
    #[serde(skip)]
    request_id: Ignored<RequestId>,
    /// The host to which it was last sent.
    host: NodeId,
    /// Ticks since the client's request.
    age: u32,
    /// Its age when it was last sent.
    sent_at: u32,
}

impl Pending {
    fn answer(self, answer: Answer, out: &mut Effects<WaterCraft>) {
        out.reply_to(self.request_id.0, Request::Set { key: self.key, value: self.value }, answer);
    }

    fn give_up(self, out: &mut Effects<WaterCraft>) {
        out.note(Note::GivesUpSet(self.key.clone()));
        self.answer(Answer::unknown(UNCONFIRMED), out);
    }
}

/// Sends a client's set to the host. Returns `false` if there is no connection to it.
pub fn forward(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    key: &str,
    value: &str,
    out: &mut Effects<WaterCraft>,
) -> bool {
    let pending = Pending {
        key: key.to_owned(),
        value: value.to_owned(),
        request_id: Ignored(ctx.request_id),
        host: state.host,
        age: 0,
        sent_at: 0,
    };
    let is_sent = transmit(state, &pending, out);
    if is_sent {
        state.pending.push(pending);
    }
    is_sent
}

/// Answers the sets that the host's register confirms. Must be called before the node adopts that register.
pub fn confirm(ctx: &Context<WaterCraft>, state: &mut State, register: &Register, out: &mut Effects<WaterCraft>) {
    let mut waiting: Vec<Pending> = Vec::new();
    for pending in std::mem::take(&mut state.pending) {
        // An unchanged value proves nothing while an earlier set of the same key may still overwrite it.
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

/// Resends the sets that are overdue or were sent to another host. Called when a ping shows that the host is active.
pub fn resend(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    let mut all = std::mem::take(&mut state.pending);
    let is_due =
        |pending: &Pending| pending.host != state.host || pending.age - pending.sent_at > ping_timeout_ticks(ctx);
    // Resend all of them to preserve their order.
    if all.iter().any(is_due) {
        for pending in &mut all {
            (pending.host, pending.sent_at) = (state.host, pending.age);
            transmit(state, pending, out);
        }
    }
    state.pending = all;
}

/// Ages the pending sets and times out the expired ones.
pub fn tick(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    state.pending.iter_mut().for_each(|pending| pending.age += 1);
    let is_too_old = |pending: &mut Pending| pending.age > PING_TIMEOUTS_MAX * ping_timeout_ticks(ctx);
    state.pending.extract_if(.., is_too_old).for_each(|pending| pending.give_up(out));
}

/// Applies the sets that this host forwarded while it was a member. Called only after a member has answered its ping,
/// because an isolated node also becomes host, and its values may be overwritten when it rejoins.
pub fn apply_as_host(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    for pending in std::mem::take(&mut state.pending) {
        if set(state, ctx.me, pending.key.clone(), pending.value.clone(), out) {
            pending.answer(Answer::Done(success(Success::Set, ctx.me, &ctx.roster)), out);
        } else {
            pending.give_up(out);
        }
    }
}

/// Gives up on the pending sets of a key that a later set has overwritten.
pub fn supersede(state: &mut State, key: &str, out: &mut Effects<WaterCraft>) {
    state.pending.extract_if(.., |pending| pending.key == key).for_each(|pending| pending.give_up(out));
}

/// Gives up on all pending sets.
pub fn give_up_all(state: &mut State, out: &mut Effects<WaterCraft>) {
    state.pending.drain(..).for_each(|pending| pending.give_up(out));
}

fn transmit(state: &State, Pending { key, value, .. }: &Pending, out: &mut Effects<WaterCraft>) -> bool {
    let is_sent = send(state, state.host, Message::Set { key: key.clone(), value: value.clone() }, out);
    if is_sent {
        out.note(Note::AsksToSet(state.host));
    }
    is_sent
}

pub fn ping_timeout_ticks(ctx: &Context<WaterCraft>) -> u32 {
    ctx.params.ping_timeout_tenths.div_ceil(10)
}
