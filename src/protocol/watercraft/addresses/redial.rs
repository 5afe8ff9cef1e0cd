//! Periodic redialling of disconnected nodes in the address book.

use crate::collections::sort_by_key;
use crate::node::{Context, Effects, NodeId};

use crate::WaterCraft;
use crate::note::Note;
use crate::peers::connect::dial_all;
use crate::state::{Phase, Role, State};

/// Number of ticks between redial rounds.
pub const REDIAL_TICKS: u8 = 5;
/// Maximum number of nodes dialled in one round.
pub const REDIALS_MAX: usize = 8;
/// A member leaves a former peer to its host for this many rounds, before its first dial and between two.
const MEMBER_WAIT_ROUNDS: usize = 3;

/// Every [`REDIAL_TICKS`] ticks, dials disconnected nodes: a host dials any known address, a member only its peers. The
/// most overdue addresses go first, so none is starved.
pub fn redial(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    let is_host = state.role(ctx.me) == Role::Host;
    let wanted = if is_host { state.addresses.len() } else { state.peers_len() };
    if !ctx.rules.redials(wanted, state.open_len()) {
        state.ticks_since_redial = 0;
        return;
    }
    state.ticks_since_redial += 1;
    if state.ticks_since_redial < REDIAL_TICKS {
        return;
    }
    state.ticks_since_redial = 0;
    let is_lost = |node: NodeId| {
        (is_host || state.knows(node)) && state.connection(node).is_none() && !state.dialling.contains(&node)
    };
    let lost: Vec<NodeId> = state.addresses.iter().map(|(node, _)| node).filter(|node| is_lost(*node)).collect();
    let mut due = Vec::new();
    for node in lost {
        state.addresses.change(node, |address| {
            address.rounds = address.rounds.saturating_add(1);
            due.extend(address.overdue().map(|overdue| (u16::MAX - overdue, address.refusals, node)));
        });
    }
    sort_by_key(&mut due, |entry| *entry);
    let redialled: Vec<NodeId> = due.into_iter().map(|(_, _, node)| node).take(REDIALS_MAX).collect();
    if !redialled.is_empty() {
        for node in &redialled {
            state.addresses.change(*node, |address| address.rounds = 0);
        }
        dial_all(state, &redialled, out);
        out.note(Note::Redials(redialled));
    }
}

/// As a member, dials the addresses that are not in the peer list. They take turns, [`REDIALS_MAX`] in a round.
pub fn redial_former_peers(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    let has_former_peers = state.addresses.len() > state.peers_len();
    if !has_former_peers || state.role(ctx.me) != Role::Member || !ctx.rules.redials_former_peers() {
        state.ticks_with_former_peers = 0;
        return;
    }
    state.ticks_with_former_peers = state.ticks_with_former_peers.wrapping_add(1);
    let round = (state.ticks_with_former_peers / u32::from(REDIAL_TICKS)) as usize;
    if round < MEMBER_WAIT_ROUNDS || !state.ticks_with_former_peers.is_multiple_of(REDIAL_TICKS.into()) {
        return;
    }
    let former = || state.addresses.iter().map(|(node, _)| node).filter(|node| !state.knows(*node));
    let turn = round % former().count().div_ceil(REDIALS_MAX).max(MEMBER_WAIT_ROUNDS);
    let mut due: Vec<NodeId> = former().skip(turn * REDIALS_MAX).take(REDIALS_MAX).collect();
    due.retain(|node| !state.dialling.contains(node));
    if !due.is_empty() {
        dial_all(state, &due, out);
        out.note(Note::Redials(due));
    }
}

/// After a restart, dials the nodes in the address book and rejoins as a newcomer.
pub fn rejoin(ctx: &Context<WaterCraft>, state: &mut State, out: &mut Effects<WaterCraft>) {
    let remembered = ctx.rules.dialled_at_start(state.addresses.iter().map(|(node, _)| node).take(REDIALS_MAX));
    if remembered.is_empty() {
        return;
    }
    state.phase = Phase::Joining;
    dial_all(state, &remembered, out);
    out.note(Note::ComesBack(remembered));
}
