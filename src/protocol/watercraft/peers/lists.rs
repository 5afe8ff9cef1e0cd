//! Handles peer lists: a node dials the listed nodes that it does not know, and drops peers that its host omits.

use crate::collections::sort_by_key;
use crate::node::{Context, Effects, NodeId};

use super::connect::dial_all;
use super::members::{
    Acquaintance, add_peers, broadcast, disconnect_and_remove, exists, reset_ping_timeout, send, set_host,
};
use crate::WaterCraft;
use crate::addresses::address_book::forget;
use crate::hosts::unreached_host;
use crate::message::{List, Message};
use crate::note::Note;
use crate::params::HostPolicy;
use crate::state::{Meeting, Phase, Role, State};
use crate::users::register;

/// Handles a peer list.
pub fn handle_peer_list(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    list: &List,
    out: &mut Effects<WaterCraft>,
) {
    if !state.knows(from) && !ctx.rules.hears_strangers() {
        out.note(Note::UnheardStranger(from));
        return;
    }
    if is_of_another_network(ctx, state, from, list) {
        disconnect_and_remove(ctx, state, from, out);
        forget(state, from, out);
        out.note(Note::KeepsNetwork { host: state.host, dropped: from });
        return;
    }
    state.change_peer(from, |peer| peer.is_stranger = false);
    if state.role(ctx.me) == Role::Host {
        if state.knows(from) {
            reset_ping_timeout(ctx, state, from, out);
        }
        learn_as_host(ctx, state, from, list, out);
    } else {
        unreached_host::record_accusation(ctx, state, from, list, out);
        learn_as_member(ctx, state, from, list, out);
    }
    follow_named_host(ctx, state, from, list, out);
}

fn learn_as_host(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    list: &List,
    out: &mut Effects<WaterCraft>,
) {
    if ctx.rules.answers_list(ctx.me, state.listed(), list) && send(state, from, Message::Peers(state.list()), out) {
        out.note(Note::AnswersList(from));
    }
    if list.host == Some(ctx.me) {
        register::send_register(state, from, out);
    }
    if !ctx.rules.host_learns() {
        out.note(Note::IgnoresList(from));
        return;
    }
    let unknown = unknown_nodes(ctx, state, list);
    if unknown.is_empty() {
        out.note(Note::KnowsList(from));
    } else {
        dial_all(state, &unknown, out);
        out.note(Note::LearnsAsHost { from, unknown });
    }
}

fn learn_as_member(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    list: &List,
    out: &mut Effects<WaterCraft>,
) {
    // Check the sender first: learning from the list may change the host.
    let is_from_host = state.settled_host() == Some(from);
    if is_from_host {
        drop_unlisted(ctx, state, list, out);
    }
    if !ctx.rules.member_learns() {
        out.note(Note::IgnoresList(from));
        return;
    }
    let unknown = unknown_nodes(ctx, state, list);
    if unknown.is_empty() {
        out.note(Note::KnowsList(from));
    } else {
        add_peers(ctx, state, &unknown, Meeting::Dialled, None, out);
        dial_all(state, &unknown, out);
        out.note(Note::Learns { from, unknown });
    }
}

/// Drops the peers that the host's list omits.
pub fn drop_unlisted(ctx: &Context<WaterCraft>, state: &mut State, list: &List, out: &mut Effects<WaterCraft>) {
    let host = state.host;
    let mut listed = list.peers.clone();
    if !listed.is_sorted() {
        listed = sorted(&listed).into();
    }
    state.replaced.host_reaches(&listed);
    let unlisted = ctx.rules.unlisted(state.listed(), &listed, ctx.me, host);
    state.acknowledged = Some(listed);
    if !unlisted.is_empty() {
        unlisted.iter().for_each(|node| disconnect_and_remove(ctx, state, *node, out));
        out.note(Note::Drops { host, unlisted });
    }
}

fn is_of_another_network(ctx: &Context<WaterCraft>, state: &State, from: NodeId, list: &List) -> bool {
    let is_former_peer = |node: &NodeId| *node != from && state.addresses.contains(*node);
    state.phase == Phase::Settled
        && state.peer(from).is_some_and(|peer| peer.is_stranger)
        && ctx.rules.keeps_apart(state.policy, (ctx.me, from), state.listed(), &list.peers)
        && !(ctx.rules.recognises_former_peers() && list.peers.iter().any(is_former_peer))
}

/// Adopts the host that a list names. Under the `keep-first` policy, the host cannot be computed from the ids.
fn follow_named_host(
    ctx: &Context<WaterCraft>,
    state: &mut State,
    from: NodeId,
    list: &List,
    out: &mut Effects<WaterCraft>,
) {
    let Some(named) = list.host.filter(|host| *host == ctx.me || state.knows(*host)) else { return };
    if state.policy != HostPolicy::KeepFirst || named == state.host {
        return;
    }
    let follows = match state.role(ctx.me) {
        Role::Joining => false,
        // If two nodes each consider the other the host, the first to learn of it becomes host.
        Role::Member => from == state.host,
        Role::Host => state.peers_len() == 1 || state.prefers(&ctx.roster, named, ctx.me),
    };
    if follows {
        let was_host = state.host == ctx.me;
        set_host(ctx, state, named, Acquaintance::Fresh, out);
        if was_host {
            broadcast(state, &Message::Peers(state.list()), Some(from), out);
        }
    }
}

/// The listed ids that this node does not know, in ascending order.
pub fn unknown_nodes(ctx: &Context<WaterCraft>, state: &State, list: &List) -> Vec<NodeId> {
    if list.peers == *state.listed() {
        return Vec::new();
    }
    let mut unknown = Vec::new();
    let mut known = state.listed().iter().copied().peekable();
    for node in sorted(&list.peers) {
        while known.next_if(|known| *known < node).is_some() {}
        if known.peek() != Some(&node) && exists(ctx, node) {
            unknown.push(node);
        }
    }
    unknown
}

/// Sorts and deduplicates a list. Lists from correct nodes are already in this form.
fn sorted(list: &[NodeId]) -> Vec<NodeId> {
    let mut sorted = list.to_vec();
    if !sorted.is_sorted_by(|one, next| one < next) {
        sort_by_key(&mut sorted, |node| *node);
        sorted.dedup();
    }
    sorted
}
