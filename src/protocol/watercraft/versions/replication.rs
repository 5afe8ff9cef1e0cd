//! The host orders changes and broadcasts each one alone. Whole copies are exchanged only when they may differ.

use std::sync::Arc;

use super::history::Change;
use super::wire::{self, Update};
use super::{client, updates};
use crate::WaterCraft;
use crate::message::{Message, Register};
use crate::node::{Context, Effects, NodeId};
use crate::note::Note;
use crate::peers::members::{broadcast, send};
use crate::state::{Role, State};
use crate::users::held::Held;
use crate::users::limits::{GROUP_BYTES_MAX, check_group_change};
use crate::users::pending;

/// Writers check the limits, so simultaneous changes can exceed them. At this size, a host takes only deletions.
const BYTES_MAX: usize = 4 * GROUP_BYTES_MAX;

/// Adds or drops the versions if the rule has been switched.
pub fn apply_rule(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    if ctx.rules.has_versions() {
        pending::give_up_all(state, out);
        if !state.register.is_empty() && !state.register.has_versions() {
            state.register = Held::from_unversioned(&state.register.entries);
        }
    } else {
        client::give_up_all(state, out);
        updates::give_up_all(state, out);
        if state.register.has_versions() {
            state.register.replace(state.register.entries());
        }
    }
}

/// Handles a member's change.
pub fn handle_set(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    (key, text): (&str, &str),
    out: &mut Effects<WaterCraft>,
) {
    if let Some(message) = wire::read_update(key, text) {
        return updates::handle_message(state, from, message, out);
    }
    let is_valid = |change: &Change| check_group_change(key, change.value.as_deref()).is_ok();
    let Some(change) = wire::read_change(key, text).filter(is_valid) else {
        return out.note(Note::MakesNoSense(from));
    };
    if state.role(ctx.me) != Role::Host {
        out.note(Note::IsNoHost(from));
    } else if is_too_full_for(state, &change) {
        out.note(Note::RegisterIsFull(from));
    } else {
        commit(state, from, &change, out);
    }
}

pub fn is_too_full_for(state: &State, change: &Change) -> bool {
    change.value.is_some() && state.register.history.bytes >= BYTES_MAX
}

/// As host, applies and broadcasts a change, unless it is a duplicate or early. Its writer repeats an early one.
pub fn commit(state: &mut State, by: NodeId, change: &Change, out: &mut Effects<WaterCraft>) {
    if !state.register.is_ready_for(change) {
        return out.note(Note::SkipsChange(by));
    }
    publish(state, by, change, out);
}

/// Applies and broadcasts a change that the host has accepted.
pub fn publish(state: &mut State, by: NodeId, change: &Change, out: &mut Effects<WaterCraft>) {
    let base = state.register.digest();
    let missed = state.register.apply(change);
    let texts = wire::write_applied(base, change, &missed);
    state.client.record(&texts);
    state.client.learn_missed(&change.id, &missed);
    broadcast(state, &Message::Register(texts), None, out);
    let key = change.key.clone();
    out.note(match change.value {
        Some(_) => Note::SetsKey { key, by },
        None if missed.is_empty() => Note::DeletesKey { key, by },
        None => Note::KeepsKey { key, by },
    });
}

/// Handles a change that a host has applied, or a peer's whole copy.
pub fn handle_register(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    texts: &Arc<Register>,
    out: &mut Effects<WaterCraft>,
) {
    let Some(update) = wire::read(texts) else { return out.note(Note::MakesNoSense(from)) };
    let is_host = state.role(ctx.me) == Role::Host;
    let is_from_host = state.host == from;
    // A former host's last changes count too, but not those of a network that this one keeps apart from.
    let is_of_network = is_from_host || state.peer(from).is_some_and(|peer| !peer.is_stranger);
    if let Update::Change { change, missed, .. } = &update {
        state.client.learn_missed(&change.id, missed);
    }
    match update {
        Update::Change { base, change, .. } if is_of_network && base == state.register.digest() => {
            state.register.apply(&change);
            state.client.record(texts);
            out.note(Note::TakesRegister(from));
        }
        Update::Change { change, .. } if is_from_host && !state.register.includes(&change.id) => {
            out.note(Note::MissesChanges(from));
            if !std::mem::replace(&mut state.client.awaits_copy, true) {
                send(state, from, whole(state), out);
            }
        }
        Update::Whole(theirs) if is_from_host => {
            out.note(Note::TakesRegister(from));
            state.client.awaits_copy = false;
            merge(state, &theirs, texts);
            if state.register.digest() != theirs.digest() && send(state, from, whole(state), out) {
                out.note(Note::ReturnsKeys(from));
            }
        }
        Update::Whole(theirs) if is_host && state.knows(from) => {
            if merge(state, &theirs, texts) {
                spread(state, from, out);
            } else if state.register.digest() != theirs.digest() && send(state, from, whole(state), out) {
                out.note(Note::RepeatsRegister(from));
            } else {
                out.note(Note::KeepsValues(from));
            }
        }
        _ => out.note(Note::IgnoresRegister(from)),
    }
    client::confirm(ctx, state, out);
}

/// Merges the copy in an introduction.
pub fn handle_intro(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    texts: &Arc<Register>,
    out: &mut Effects<WaterCraft>,
) {
    let Some(Update::Whole(theirs)) = wire::read(texts) else { return out.note(Note::MakesNoSense(from)) };
    if merge(state, &theirs, texts) && state.role(ctx.me) == Role::Host {
        spread(state, from, out);
    }
    client::confirm(ctx, state, out);
}

/// The message with this node's whole copy.
pub fn whole(state: &State) -> Message {
    Message::Register(wire::write_whole(&state.register))
}

/// Returns whether a value has changed. News of the history alone can wait for the next ping.
fn merge(state: &mut State, theirs: &Held, texts: &Arc<Register>) -> bool {
    let merged = state.register.merged(theirs);
    let is_news = merged.entries != state.register.entries;
    if merged.digest() != state.register.digest() {
        state.register = merged;
        state.client.record(texts);
    }
    is_news
}

fn spread(state: &State, from: NodeId, out: &mut Effects<WaterCraft>) {
    broadcast(state, &whole(state), None, out);
    out.note(Note::RecoversKeys(from));
}
