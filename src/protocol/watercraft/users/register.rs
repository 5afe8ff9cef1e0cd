//! The shared register: what the host has is the truth, and members have what it tells them. Pings carry a digest of
//! it, so a register that was lost on its way is told again.

use std::sync::Arc;

use crate::node::{Context, Effects, NodeId};

use super::limits::{check, fits};
use super::pending::{self, PENDING_MAX};
use crate::WaterCraft;
use crate::explain::{RequestError, Success};
use crate::message::{KEY_CHARS_MAX, KEYS_MAX, Message, Register, Request, VALUE_CHARS_MAX};
use crate::note::Note;
use crate::peers::members::{broadcast, send};
use crate::state::{Role, State};

/// A member asks to set a key.
pub fn hear_set(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    key: String,
    value: String,
    out: &mut Effects<WaterCraft>,
) {
    if check(&Request::Set { key: key.clone(), value: value.clone() }).is_err() {
        out.note(Note::MakesNoSense(from));
    } else if state.role(ctx.me) == Role::Host {
        set(state, from, key, value, out);
    } else {
        out.note(Note::IsNoHost(from));
    }
}

/// The register arrived. Only the host's is the truth.
pub fn hear_register(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    register: Arc<Register>,
    out: &mut Effects<WaterCraft>,
) {
    if !is_whole(&register) {
        out.note(Note::MakesNoSense(from));
    } else if state.role(ctx.me) != Role::Host && state.host == from {
        out.note(Note::TakesRegister(from));
        pending::confirm(ctx, state, &register, out);
        state.register.replace(register);
    } else {
        out.note(Note::IgnoresRegister(from));
    }
}

/// A newcomer begins with the register of whoever introduces it. If it becomes host, the others keep theirs.
pub fn begin_with(state: &mut State, from: NodeId, register: Arc<Register>, out: &mut Effects<WaterCraft>) {
    if !is_whole(&register) {
        out.note(Note::MakesNoSense(from));
    } else if !register.is_empty() {
        state.register.replace(register);
    }
}

/// Tells a member the whole register, if there is anything in it.
pub fn tell_register(state: &State, to: NodeId, out: &mut Effects<WaterCraft>) {
    if !state.register.is_empty() {
        send(state, to, Message::Register(state.register.entries()), out);
    }
}

/// A member answers a ping of its host. `heard` is the digest of the register that it has.
pub fn compare(ctx: &Context<WaterCraft>, state: &State, from: NodeId, heard: u64, out: &mut Effects<WaterCraft>) {
    if ctx.rules.repeats_register(state.register.digest(), heard)
        && send(state, from, Message::Register(state.register.entries()), out)
    {
        out.note(Note::RepeatsRegister(from));
    }
}

/// A client asks this node to set a key. A member forwards the request and returns `None`: it answers later.
///
/// # Errors
/// There is no host to ask, too many sets are waiting, or the register is full.
pub fn ask_to_set(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    key: &str,
    value: &str,
    out: &mut Effects<WaterCraft>,
) -> Result<Option<Success>, RequestError> {
    match state.role(ctx.me) {
        Role::Joining => Err(RequestError::NotIntroduced),
        Role::Member if is_full(state, key) => Err(RequestError::RegisterIsFull),
        Role::Member if state.pending.len() >= PENDING_MAX => Err(RequestError::TooManySets),
        Role::Member if pending::forward(state, key, value, out) => Ok(None),
        Role::Member => Err(RequestError::NotConnected(state.host)),
        Role::Host if set(state, ctx.me, key.to_owned(), value.to_owned(), out) => {
            pending::supersede(state, key, out);
            Ok(Some(Success::Set))
        }
        Role::Host => Err(RequestError::RegisterIsFull),
    }
}

/// The host sets a key and tells everybody; `false` if the register is full.
pub fn set(state: &mut State, by: NodeId, key: String, value: String, out: &mut Effects<WaterCraft>) -> bool {
    if is_full(state, &key) {
        out.note(Note::RegisterIsFull(by));
        return false;
    }
    state.register.set(key.clone(), value);
    broadcast(state, &Message::Register(state.register.entries()), None, out);
    out.note(Note::SetsKey { key, by });
    true
}

/// Whether the register has no room for this key.
fn is_full(state: &State, key: &str) -> bool {
    state.register.len() >= KEYS_MAX && state.register.get(key).is_none()
}

/// Whether a register that came from elsewhere is one that a host of this protocol could have.
fn is_whole(register: &Register) -> bool {
    register.len() <= KEYS_MAX
        && register.iter().all(|(key, value)| fits(key, KEY_CHARS_MAX) && fits(value, VALUE_CHARS_MAX))
}
