//! The host orders changes and broadcasts each one alone. Whole copies are exchanged only when they may differ.

use super::history::{Change, Repeated};
use super::{client, majority, updates};
use crate::WaterCraft;
use crate::message::{Message, Update, WholeCopy};
use crate::node::{Context, Effects, NodeId};
use crate::note::Note;
use crate::peers::members::{broadcast, send};
use crate::state::{Role, State};
use crate::users::held::Held;
use crate::users::limits::is_within_limits;
use crate::users::pending;

/// Writers check the limits, so simultaneous changes can exceed them. At this size, a host takes only deletions.
const BYTES_MAX: usize = 1_000_000;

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
pub fn handle_change(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    change: &Change,
    out: &mut Effects<WaterCraft>,
) {
    if !is_within_limits(change) {
        out.note(Note::MakesNoSense(from));
    } else if state.role(ctx.me) != Role::Host {
        out.note(Note::IsNoHost(from));
    } else if is_too_full_for(state, change) {
        out.note(Note::RegisterIsFull(from));
    } else {
        commit(state, from, change, out);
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
    state.client.learn_missed(&change.id, &missed);
    let key = change.key.clone();
    let note = match change.value {
        Some(_) => Note::SetsKey { key, by },
        None if missed.is_empty() => Note::DeletesKey { key, by },
        None => Note::KeepsKey { key, by },
    };
    let update = Update::Applied { base, change: change.clone(), missed };
    broadcast(state, &Message::Register(update), None, out);
    out.note(note);
}

/// Handles a change that a host has applied, or a peer's whole copy.
pub fn handle_register(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    update: &Update,
    out: &mut Effects<WaterCraft>,
) {
    match update {
        Update::Applied { base, change, missed } => {
            state.client.learn_missed(&change.id, missed);
            take_change(state, from, *base, change, out);
        }
        Update::Whole(copy) => {
            let Some(theirs) = copy.with_versions() else { return out.note(Note::MakesNoSense(from)) };
            take_copy(ctx, state, from, &theirs, out);
        }
        Update::Exchange { round, is_answer, copy } => {
            let Some(theirs) = copy.with_versions() else { return out.note(Note::MakesNoSense(from)) };
            if merge(state, &theirs) {
                out.note(Note::RecoversKeys(from));
            }
            majority::handle_exchange(state, from, *round, *is_answer, out);
        }
    }
    client::confirm(ctx, state, out);
}

/// Applies a host's change if this copy is the one to which the host applied it.
fn take_change(state: &mut State, from: NodeId, base: u64, change: &Change, out: &mut Effects<WaterCraft>) {
    let is_from_host = state.host == from;
    // A former host's last changes count too, but not those of a network that this one keeps apart from.
    let is_of_network = is_from_host || state.peer(from).is_some_and(|peer| !peer.is_stranger);
    if is_of_network && base == state.register.digest() {
        state.register.apply(change);
        out.note(Note::TakesRegister(from));
    } else if is_from_host && !state.register.includes(&change.id) {
        out.note(Note::MissesChanges(from));
        if !std::mem::replace(&mut state.client.awaits_copy, true) {
            send(state, from, whole(state), out);
        }
    } else {
        out.note(Note::IgnoresRegister(from));
    }
}

/// Merges the host's copy at a member, or a peer's at the host, and passes on what the other side lacks.
fn take_copy(ctx: &Context<WaterCraft>, state: &mut State, from: NodeId, theirs: &Held, out: &mut Effects<WaterCraft>) {
    if state.host == from {
        out.note(Note::TakesRegister(from));
        state.client.awaits_copy = false;
        merge(state, theirs);
        if state.register.digest() != theirs.digest() && send(state, from, whole(state), out) {
            out.note(Note::ReturnsKeys(from));
        }
    } else if state.role(ctx.me) != Role::Host || !state.knows(from) {
        out.note(Note::IgnoresRegister(from));
    } else if merge(state, theirs) {
        spread(state, from, out);
    } else if state.register.digest() != theirs.digest() && send(state, from, whole(state), out) {
        out.note(Note::RepeatsRegister(from));
    } else {
        out.note(Note::KeepsValues(from));
    }
}

/// Merges the copy in an introduction.
pub fn handle_intro(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    copy: &WholeCopy,
    out: &mut Effects<WaterCraft>,
) {
    let Some(theirs) = copy.with_versions() else { return out.note(Note::MakesNoSense(from)) };
    if merge(state, &theirs) && state.role(ctx.me) == Role::Host {
        spread(state, from, out);
    }
    client::confirm(ctx, state, out);
}

/// The message with this node's whole copy.
pub fn whole(state: &State) -> Message {
    Message::Register(Update::Whole(WholeCopy::of(&state.register)))
}

/// Merges a peer's copy. Returns whether a value has changed. News of the history alone can
/// wait for the next ping.
fn merge(state: &mut State, theirs: &Held) -> bool {
    let repeated = if state.majority.is_needed() { Repeated::LowerVersion } else { Repeated::LaterAttempt };
    let merged = state.register.merged(theirs, repeated);
    let is_news = merged.entries != state.register.entries;
    if merged.digest() != state.register.digest() {
        state.register = merged;
    }
    is_news
}

fn spread(state: &State, from: NodeId, out: &mut Effects<WaterCraft>) {
    broadcast(state, &whole(state), None, out);
    out.note(Note::RecoversKeys(from));
}
