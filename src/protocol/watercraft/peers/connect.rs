//! Handles connections opening and closing, and resolves duplicate connections to the same peer.

use crate::node::{Connection, Context, Effects, NodeId};

use super::members::{add_peers, broadcast, dial, disconnect_and_remove, exists, send, send_list_to_host};
use crate::WaterCraft;
use crate::addresses::address_book::{record_failed_dial, reset_backoff};
use crate::message::{Message, Timer};
use crate::note::Note;
use crate::rules::{Choice, Ends};
use crate::state::{Meeting, Role, State};

/// Handles a newly opened connection.
pub fn handle_connected(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    peer: NodeId,
    over: Connection,
    out: &mut Effects<WaterCraft>,
) {
    if peer == ctx.me || !exists(ctx, peer) || !is_between(ctx.me, peer, over) {
        out.note(Note::MakesNoSense(peer));
        return;
    }
    if over.dialler == ctx.me {
        state.dialling.remove(&peer);
    }
    reset_backoff(state, peer);
    let ends = Ends {
        used: state.connection(peer),
        is_dialling: state.dialling.contains(&peer),
        peer_is_smaller: ctx.roster.rank(peer) < ctx.roster.rank(ctx.me),
    };
    match ctx.rules.chooses(ctx.me, &ends, over) {
        Choice::Known => out.note(Note::KnowsConnection(peer)),
        Choice::Use if state.knows(peer) => {
            state.change_peer(peer, |peer| peer.connect(over));
            out.note(Note::Opens(peer));
            greet(ctx, state, peer, out);
        }
        Choice::Use => {
            let meeting = if over.dialler == ctx.me { Meeting::Dialled } else { Meeting::WasDialled };
            add_peers(ctx, state, &[peer], meeting, Some(over), out);
            out.note(Note::Opens(peer));
            greet(ctx, state, peer, out);
        }
        Choice::StayDeaf => {
            state.change_peer(peer, |peer| peer.second = Some(over));
            out.note(Note::IsDeafToSecond(peer));
        }
        Choice::Renew { old } => {
            state.change_peer(peer, |peer| peer.connect(over));
            out.disconnect(peer, old);
            out.note(Note::Renews(peer));
        }
        Choice::Settle { used, second, close } => {
            // If the losing connection is the one that just opened, `keep` does not know it, so close it here.
            close.filter(|close| *close == over).into_iter().for_each(|over| out.disconnect(peer, over));
            keep(state, peer, (used, second), out);
            out.note(Note::Settles { peer, dialler: used.dialler });
        }
    }
    let is_watched = state.role(ctx.me) == Role::Host || state.settled_host() == Some(peer);
    if let Some(timeout) = ctx.rules.first_ping_timeout(&ctx.params)
        && ends.used.is_none()
        && is_watched
        && state.knows(peer)
    {
        state.silent.remove(&peer);
        out.set_timer(Timer::Silent(peer), timeout);
    }
}

/// Handles a connection that the peer closed, or a failed dial.
pub fn handle_disconnected(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    peer: NodeId,
    over: Connection,
    out: &mut Effects<WaterCraft>,
) {
    let known = state.peer(peer);
    if known.is_some_and(|peer| peer.second == Some(over)) {
        state.change_peer(peer, |peer| peer.second = None);
        out.note(Note::LosesSpare(peer));
        return;
    }
    if known.is_some_and(|peer| peer.connection == Some(over)) {
        state.change_peer(peer, |peer| peer.connection = peer.second.take());
        if state.connection(peer).is_some() {
            out.note(Note::FallsBack(peer));
            return;
        }
        out.note(Note::IsClosed(peer));
        let is_watched = state.role(ctx.me) == Role::Host || state.settled_host() == Some(peer);
        if is_watched && ctx.rules.notices_closed() {
            state.silent.insert(peer);
            out.cancel_timer(Timer::Silent(peer));
            out.note(Note::NoticesClosed(peer));
        }
        drop_if_unlisted(ctx, state, peer, out);
    } else if over.dialler == ctx.me && state.dialling.remove(&peer) {
        out.note(Note::DialFails(peer));
        record_failed_dial(state, peer, out);
        drop_if_unlisted(ctx, state, peer, out);
        if state.role(ctx.me) == Role::Member && state.knows(peer) {
            // The host may have removed this peer in a list that was lost.
            send_list_to_host(ctx, state, out);
        }
    } else {
        out.note(Note::IsDoneWith(peer));
    }
}

/// Whether to accept a message received on `over`. May switch to that connection, since the peer is using it.
pub fn accepts_on(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    over: Connection,
    out: &mut Effects<WaterCraft>,
) -> bool {
    let Some(peer) = state.peer(from) else { return true };
    if peer.connection == Some(over) {
        return true;
    }
    if !ctx.rules.hears_both() {
        return false;
    }
    let second = peer.second.filter(|second| *second != over);
    let Some(used) = peer.connection else {
        state.change_peer(from, |peer| peer.connect(over));
        out.note(Note::Opens(from));
        return true;
    };
    if second.is_some_and(|second| second.is_newer(over)) {
        // The message was in flight when the peer redialled.
        return true;
    }
    if used.is_newer(over) {
        // Of two connections with the same dialler, both ends use the newer one. Keep the older as a fallback.
        state.change_peer(from, |peer| peer.second = second.or(Some(over)));
        return true;
    }
    // This is the second of two crossed connections, or one that stayed open when the peer was removed.
    let is_loser = used.dialler == ctx.me && ctx.roster.rank(from) < ctx.roster.rank(ctx.me);
    keep(state, from, (over, (!is_loser).then_some(used)), out);
    out.note(Note::Follows(from));
    true
}

/// Keeps the given one or two connections to a peer, and closes any others.
fn keep(
    state: &mut State,
    peer: NodeId,
    (used, second): (Connection, Option<Connection>),
    out: &mut Effects<WaterCraft>,
) {
    let Some(before) = state.peer(peer) else { return };
    let ended = [before.connection, before.second].into_iter().flatten();
    ended.filter(|old| *old != used && Some(*old) != second).for_each(|old| out.disconnect(peer, old));
    state.change_peer(peer, |peer| {
        peer.connection = Some(used);
        peer.second = second;
    });
}

/// Sends the first message on a new connection.
fn greet(ctx: &Context<WaterCraft>, state: &State, peer: NodeId, out: &mut Effects<WaterCraft>) {
    match state.role(ctx.me) {
        Role::Joining => {
            send(state, peer, Message::New, out);
            out.note(Note::AsksForIntroduction(peer));
        }
        Role::Member => {
            send(state, peer, Message::Peers(state.list()), out);
        }
        Role::Host => {
            if let Some(greeting) = ctx.rules.greeting(|| Message::Peers(state.list())) {
                send(state, peer, greeting, out);
            }
            if ctx.rules.spreads_contact() {
                let sent = broadcast(state, &Message::Peers(state.list()), Some(peer), out);
                out.note(Note::SpreadsList(sent));
            }
        }
    }
}

/// Drops a disconnected peer that the host's latest list omits.
fn drop_if_unlisted(ctx: &Context<WaterCraft>, state: &mut State, peer: NodeId, out: &mut Effects<WaterCraft>) {
    if state.role(ctx.me) != Role::Member || !state.knows(peer) || state.connection(peer).is_some() {
        return;
    }
    let Some(acknowledged) = state.acknowledged.clone() else { return };
    let host = state.host;
    if !ctx.rules.unlisted(&[peer], &acknowledged, ctx.me, host).is_empty() {
        disconnect_and_remove(ctx, state, peer, out);
        out.note(Note::Drops { host, unlisted: vec![peer] });
    }
}

/// Whether one of the two nodes dialled this connection.
fn is_between(me: NodeId, peer: NodeId, over: Connection) -> bool {
    over.dialler == me || over.dialler == peer
}

/// Dials several nodes.
pub fn dial_all(state: &mut State, nodes: &[NodeId], out: &mut Effects<WaterCraft>) {
    nodes.iter().for_each(|node| dial(state, *node, out));
}
