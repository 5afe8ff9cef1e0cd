//! The shared register. The host broadcasts its copy, and its values are authoritative. A member keeps the keys that
//! the host lacks, and sends them back. Pings carry a digest, so a message that is lost either way is sent again.
//!
//! With the rule `version_values`, `versions` handles sets and registers instead.

use std::sync::Arc;

use crate::node::{Context, Effects, NodeId};

use super::limits::{check, fits};
use super::pending::{self, PENDING_MAX};
use crate::WaterCraft;
use crate::message::RegisterReport;
use crate::message::{KEY_CHARS_MAX, KEYS_MAX, Message, Register, Request, VALUE_CHARS_MAX, WholeCopy};
use crate::note::Note;
use crate::peers::members::{broadcast, send};
use crate::state::{Role, State};
use crate::users::answers::{RequestError, Success};
use crate::versions::replication;

/// Handles a member's request to set a key.
pub fn handle_set(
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

/// Handles a peer's register. A member adopts only its host's, and a host takes only the keys that it lacks.
pub fn handle_register(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    copy: &WholeCopy,
    out: &mut Effects<WaterCraft>,
) {
    let Some(register) = copy.without_versions() else { return out.note(Note::MakesNoSense(from)) };
    if state.role(ctx.me) != Role::Host && state.host == from {
        out.note(Note::TakesRegister(from));
        pending::confirm(ctx, state, &register, out);
        if adopt(ctx, state, register) && send(state, from, replication::whole(state), out) {
            out.note(Note::ReturnsKeys(from));
        }
    } else if !merge_as_host(ctx, state, from, &register, out) {
        out.note(Note::IgnoresRegister(from));
    }
}

/// Adopts the register from a newcomer's introduction, so that it has the contents at once if it becomes host.
pub fn adopt_from_intro(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    copy: &WholeCopy,
    out: &mut Effects<WaterCraft>,
) {
    if ctx.rules.has_versions() {
        return replication::handle_intro(ctx, state, from, copy, out);
    }
    let Some(register) = copy.without_versions() else { return out.note(Note::MakesNoSense(from)) };
    if !register.is_empty() {
        adopt(ctx, state, register);
    }
}

/// Takes all entries of `register`. Returns whether this node has kept further keys of its own.
fn adopt(ctx: &Context<WaterCraft>, state: &mut State, mut register: Arc<Register>) -> bool {
    let has_kept_keys = ctx.rules.add_missing_keys(&mut register, &state.register.entries());
    state.register.replace(register);
    has_kept_keys
}

/// On a host, adds the keys that only a peer has, and broadcasts the result. Returns whether there were any.
pub fn merge_as_host(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    theirs: &Register,
    out: &mut Effects<WaterCraft>,
) -> bool {
    // An unknown sender may belong to a network that this one keeps apart from.
    if state.role(ctx.me) != Role::Host || !state.knows(from) {
        return false;
    }
    let mut register = state.register.entries();
    if !ctx.rules.add_missing_keys(&mut register, theirs) {
        return false;
    }
    state.register.replace(register);
    broadcast(state, &replication::whole(state), None, out);
    out.note(Note::RecoversKeys(from));
    true
}

/// The whole register for a member that may lack it, unless it is unused.
pub fn offer(state: &State) -> Option<Message> {
    (state.register.digest() != 0).then(|| replication::whole(state))
}

/// Sends a member the [`offer`].
pub fn send_register(state: &State, to: NodeId, out: &mut Effects<WaterCraft>) {
    if let Some(message) = offer(state) {
        send(state, to, message, out);
    }
}

/// Resends the register if a member's ping shows that its copy differs from the host's.
pub fn compare(
    ctx: &Context<WaterCraft>,
    state: &State,
    from: NodeId,
    heard: RegisterReport,
    out: &mut Effects<WaterCraft>,
) {
    let is_in_sync = ctx.rules.has_versions() && heard.is_in_sync();
    if !is_in_sync
        && ctx.rules.repeats_register(state.register.digest(), heard.digest())
        && send(state, from, replication::whole(state), out)
    {
        out.note(Note::RepeatsRegister(from));
    }
}

/// Handles a client's request to set a key. A member forwards it and returns `None`, because it answers later.
///
/// # Errors
/// There is no host to ask, too many sets are waiting, or the register is full.
pub fn request_set(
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
        Role::Member if pending::forward(ctx, state, key, value, out) => Ok(None),
        Role::Member => Err(RequestError::NotConnected(state.host)),
        Role::Host if set(state, ctx.me, key.to_owned(), value.to_owned(), out) => {
            pending::supersede(state, key, out);
            Ok(Some(Success::Set))
        }
        Role::Host => Err(RequestError::RegisterIsFull),
    }
}

/// Sets a key on the host and broadcasts the register. Returns `false` if the register is full.
pub fn set(state: &mut State, by: NodeId, key: String, value: String, out: &mut Effects<WaterCraft>) -> bool {
    if is_full(state, &key) {
        out.note(Note::RegisterIsFull(by));
        return false;
    }
    state.register.set(key.clone(), value);
    broadcast(state, &replication::whole(state), None, out);
    out.note(Note::SetsKey { key, by });
    true
}

/// Whether this key is new and the register is full.
fn is_full(state: &State, key: &str) -> bool {
    state.register.len() >= KEYS_MAX && state.register.get(key).is_none()
}

/// Whether a received register is within the size limits.
pub fn is_valid(register: &Register) -> bool {
    register.len() <= KEYS_MAX
        && register.iter().all(|(key, value)| fits(key, KEY_CHARS_MAX) && fits(value, VALUE_CHARS_MAX))
}
