//! Lists of peers: one comes in; whom this node did not know is dialled, and whom its host does not list is dropped.

use crate::collections::sort_by_key;
use crate::node::{Context, Effects, NodeId};

use super::connect::dial_all;
use super::members::{Acquaintance, broadcast, count, exists, part_with, refresh, send, set_host};
use crate::WaterCraft;
use crate::addresses::address_book::forget;
use crate::hosts::unreached_host;
use crate::message::{List, Message};
use crate::note::Note;
use crate::params::HostPolicy;
use crate::state::{Meeting, Phase, Role, State};
use crate::users::register;

/// A peer has sent the list of those it knows.
pub fn hear_list(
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
        part_with(ctx, state, from, out);
        forget(state, from, out);
        out.note(Note::KeepsNetwork { host: state.host, dropped: from });
        return;
    }
    state.change_peer(from, |peer| peer.is_stranger = false);
    if state.role(ctx.me) == Role::Host {
        if state.knows(from) {
            refresh(ctx, state, from, out);
        }
        learn_as_host(ctx, state, from, list, out);
    } else {
        unreached_host::hear_accusation(ctx, state, from, list, out);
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
        register::tell_register(state, from, out);
    }
    if !ctx.rules.host_learns() {
        out.note(Note::IgnoresList(from));
        return;
    }
    let unknown = unknown_of(ctx, state, list);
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
    // The host's word on who is a peer was about the network as it was before the list is learnt.
    let is_from_host = state.settled_host() == Some(from);
    if is_from_host {
        drop_unlisted(ctx, state, list, out);
    }
    if !ctx.rules.member_learns() {
        out.note(Note::IgnoresList(from));
        return;
    }
    let unknown = unknown_of(ctx, state, list);
    if unknown.is_empty() {
        out.note(Note::KnowsList(from));
    } else {
        count(ctx, state, &unknown, Meeting::Dialled, None, out);
        dial_all(state, &unknown, out);
        out.note(Note::Learns { from, unknown });
    }
}

/// A node drops the peers that its host does not list.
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
        unlisted.iter().for_each(|node| part_with(ctx, state, *node, out));
        out.note(Note::Drops { host, unlisted });
    }
}

fn is_of_another_network(ctx: &Context<WaterCraft>, state: &State, from: NodeId, list: &List) -> bool {
    state.phase == Phase::Settled
        && state.peer(from).is_some_and(|peer| peer.is_stranger)
        && ctx.rules.keeps_apart(state.policy, (ctx.me, from), state.listed(), &list.peers)
}

/// With the policy `keep-first` nobody can compute the host; one has to be told.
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
        // Where two take each other for the host, the one that hears of it first is.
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

/// The ids of a list that this node does not know, in ascending order.
pub fn unknown_of(ctx: &Context<WaterCraft>, state: &State, list: &List) -> Vec<NodeId> {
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

/// In ascending order, each once. Lists are sent that way; one that is not is put right.
fn sorted(list: &[NodeId]) -> Vec<NodeId> {
    let mut sorted = list.to_vec();
    if !sorted.is_sorted_by(|one, next| one < next) {
        sort_by_key(&mut sorted, |node| *node);
        sorted.dedup();
    }
    sorted
}
