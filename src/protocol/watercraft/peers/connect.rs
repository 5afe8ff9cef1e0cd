//! Connections: what a node does when one opens or closes, and which of two it uses.

use crate::node::{Connection, Context, Effects, NodeId};

use super::members::{broadcast, count, dial, exists, part_with, send, show_list};
use crate::WaterCraft;
use crate::addresses::address_book::{answers, count_refusal};
use crate::message::{Message, Timer};
use crate::note::Note;
use crate::rules::{Choice, Ends};
use crate::state::{Meeting, Role, State};

/// A connection is open.
pub fn opened(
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
    answers(state, peer);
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
            count(ctx, state, &[peer], meeting, Some(over), out);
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
            // It keeps what it had, and closes its own new one.
            close.filter(|close| *close == over).into_iter().for_each(|over| out.disconnect(peer, over));
            keep(state, peer, (used, second), out);
            out.note(Note::Settles { peer, dialler: used.dialler });
        }
    }
}

/// A connection closed at the other end, or could not be made.
pub fn closed(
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
        count_refusal(state, peer, out);
        drop_if_unlisted(ctx, state, peer, out);
        if state.role(ctx.me) == Role::Member && state.knows(peer) {
            // Perhaps the host knows better, and the list that said so was lost.
            show_list(ctx, state, out);
        }
    } else {
        out.note(Note::IsDoneWith(peer));
    }
}

/// Whether a message that came over this connection is heard; and from now on answers where the peer speaks.
pub fn hears(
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
        // It was on its way when the peer dialled anew.
        return true;
    }
    if used.is_newer(over) {
        // Of two that the same end dialled both use the newer one. If that has ended, this one is left.
        state.change_peer(from, |peer| peer.second = second.or(Some(over)));
        return true;
    }
    // The second of two crossed ones, or one that was left open when the peer was counted no longer.
    let is_loser = used.dialler == ctx.me && ctx.roster.rank(from) < ctx.roster.rank(ctx.me);
    keep(state, from, (over, (!is_loser).then_some(used)), out);
    out.note(Note::Follows(from));
    true
}

/// Uses one connection with a peer, or two, and closes what it had beside them.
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

/// The first words over a new connection.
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
            let list = Message::Peers(state.list());
            if let Some(greeting) = ctx.rules.greeting(|| list.clone()) {
                send(state, peer, greeting, out);
            }
            if ctx.rules.spreads_contact() {
                let sent = broadcast(state, &list, Some(peer), out);
                out.note(Note::SpreadsList(sent));
            }
        }
    }
}

/// A peer that cannot be reached, and that the host does not list, is gone.
fn drop_if_unlisted(ctx: &Context<WaterCraft>, state: &mut State, peer: NodeId, out: &mut Effects<WaterCraft>) {
    if state.role(ctx.me) != Role::Member || !state.knows(peer) || state.connection(peer).is_some() {
        return;
    }
    let Some(acknowledged) = state.acknowledged.clone() else { return };
    let host = state.host;
    if !ctx.rules.unlisted(&[peer], &acknowledged, ctx.me, host).is_empty() {
        part_with(ctx, state, peer, out);
        out.note(Note::Drops { host, unlisted: vec![peer] });
    }
}

/// Whether a connection can be one between these two.
fn is_between(me: NodeId, peer: NodeId, over: Connection) -> bool {
    over.dialler == me || over.dialler == peer
}

/// Dials several nodes.
pub fn dial_all(state: &mut State, nodes: &[NodeId], out: &mut Effects<WaterCraft>) {
    nodes.iter().for_each(|node| dial(state, *node, out));
}
