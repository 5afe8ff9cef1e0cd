//! The periodic tick and ping timeouts, for newcomers, members and the host.

use crate::node::{Connection, Context, Effects, NodeId};

use super::WaterCraft;
use super::addresses::redial::{redial, redial_former_peers};
use super::hosts::unreached_host::replace_unreachable_host;
use super::message::RegisterReport;
use super::message::{Message, Timer};
use super::note::Note;
use super::peers::members::{
    Acquaintance, broadcast, disconnect_and_remove, ping, remove, reset_ping_timeout, send_over, settle,
};
use super::state::{Previously, Role, State};
use super::users::{pending, register};
use super::versions::{client, majority, updates};

/// Handles the tick timer, which fires once per STEP.
pub fn tick(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    out.set_timer(Timer::Tick, ctx.params.step());
    pending::tick(ctx, state, out);
    client::tick(ctx, state, out);
    updates::tick(ctx, state, out);
    majority::tick(ctx, state, out);
    if state.role(ctx.me) == Role::Joining {
        tick_as_newcomer(ctx, state, out);
    }
    match state.role(ctx.me) {
        Role::Joining => return,
        Role::Member => tick_as_member(ctx, state, out),
        Role::Host => tick_as_host(ctx, state, out),
    }
    probe_duplicate_connections(ctx, state, out);
    redial(ctx, state, out);
    redial_former_peers(ctx, state, out);
}

/// One of two connections to a peer normally closes quickly. If both remain at a tick, the peer may know only one.
/// Sending on both reveals them to the peer, or reveals to this node which one has closed.
fn probe_duplicate_connections(ctx: &Context<WaterCraft>, state: &State, out: &mut Effects<WaterCraft>) {
    let both = |(id, used): (NodeId, Connection)| {
        let shown = ctx.rules.connections_to_show(used, state.peer(id)?.second)?;
        Some(shown.map(|over| (id, over)))
    };
    let mut sent = 0;
    for connections in state.open().filter_map(both) {
        for over in connections {
            send_over(state, over, Message::Peers(state.list()), out);
        }
        sent += 1;
    }
    if sent > 0 {
        out.note(Note::SpreadsList(sent));
    }
}

/// Marks a peer as silent when its ping timeout expires. The next tick acts on it.
pub fn handle_ping_timeout(ctx: &Context<WaterCraft>, state: &mut State, peer: NodeId, out: &mut Effects<WaterCraft>) {
    let is_watched = state.role(ctx.me) == Role::Host || state.settled_host() == Some(peer);
    if is_watched && state.knows(peer) {
        state.silent.insert(peer);
        out.note(Note::FallsSilent(peer));
    }
}

fn tick_as_newcomer(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    let waits_for = state.open().next();
    if let Some((peer, over)) = waits_for {
        let Some(repeats) = ctx.rules.count_request(state.ticks_since_redial) else {
            // It founds a network at its next tick. As a host it redials them all, so those that are up merge with it.
            out.note(Note::LeavesSilentContact(peer));
            state.ticks_since_redial = 0;
            let peers: Vec<NodeId> = state.peers().map(|(node, _)| node).collect();
            peers.into_iter().for_each(|node| disconnect_and_remove(ctx, state, node, out));
            return;
        };
        state.ticks_since_redial = repeats;
        // The request or its reply was lost, so retry.
        send_over(state, (peer, over), Message::New, out);
        out.note(Note::AsksForIntroduction(peer));
    } else if !ctx.rules.founds_alone() {
        out.note(Note::StillNew);
    } else if !state.dialling.is_empty()
        && let Some(ticks) = ctx.rules.count_dial_tick(state.ticks_dialling)
    {
        state.ticks_dialling = ticks;
        out.note(Note::StillNew);
    } else {
        out.note(Note::StaysAlone);
        settle(ctx, state, out);
    }
}

fn tick_as_member(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    state.previously = Previously::Member;
    let host = state.host;
    if ctx.rules.leaves_host(state.silent.contains(&host)) {
        out.note(Note::LeavesSilentHost(host));
        disconnect_and_remove(ctx, state, host, out);
    } else {
        replace_unreachable_host(ctx, state, out);
    }
}

fn tick_as_host(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    match state.previously {
        Previously::Host => remove_silent(ctx, state, out),
        previously if ctx.rules.takes_over(previously) => {
            take_over(ctx, state, out);
            if previously == Previously::Member && ctx.rules.announces_itself() {
                announce(state, out);
            }
        }
        _ => {
            out.note(Note::DoesNotTakeOver);
            return;
        }
    }
    // The buggify key does not depend on the tick, so the same peers get the redundant list every time.
    let is_repeated = |(peer, _): &(NodeId, Connection)| ctx.buggify.takes("a host repeats its list", (ctx.me, peer));
    for target in state.open().filter(is_repeated) {
        send_over(state, target, Message::Peers(state.list()), out);
    }
    if ctx.rules.pings() {
        let message = match ctx.rules.host_digest(state.policy, state.listed_digest()) {
            Some(listed) => Message::Ping { listed, register: RegisterReport::of_digest(state.register.digest()) },
            None => ping(state),
        };
        let sent = broadcast(state, &message, None, out);
        out.note(Note::Pings(sent));
    }
}

/// The first tick as host. Restarts every ping timeout, because a member receives no pings from other members.
fn take_over(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    let acquaintance = match state.previously {
        Previously::New => Acquaintance::Fresh,
        Previously::Member | Previously::Host => Acquaintance::Old,
    };
    state.previously = Previously::Host;
    let peers: Vec<NodeId> = state.peers().map(|(node, _)| node).collect();
    if ctx.rules.gives_new_host_time(acquaintance) {
        peers.into_iter().for_each(|peer| reset_ping_timeout(ctx, state, peer, out));
    } else {
        state.silent.extend(peers);
        remove_silent(ctx, state, out);
    }
}

fn remove_silent(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    let removed = ctx.rules.removes(&state.silent);
    if removed.is_empty() {
        return;
    }
    // Their connections stay open, so a later message from one of them arrives as from an unknown node.
    removed.iter().for_each(|peer| remove(ctx, state, *peer, out));
    out.note(Note::RemovesSilent(removed));
    let sent = broadcast(state, &Message::Peers(state.list()), None, out);
    out.note(Note::SpreadsList(sent));
}

/// Broadcasts a new host's peer list and register.
fn announce(state: &State, out: &mut Effects<WaterCraft>) {
    let sent = broadcast(state, &Message::Peers(state.list()), None, out);
    out.note(Note::SpreadsList(sent));
    if let Some(message) = register::offer(state) {
        broadcast(state, &message, None, out);
    }
}
