//! When the members change (`manage_members`): the leader admits a peer that has caught up, and removes a member that
//! stays away. A follower makes up for the lost peer tables that would keep it from its leader or from other members.
//!
//! Nothing here is needed for safety: a change is a block like any other, so a wrong guess costs two blocks. The timer
//! runs only while a change is in sight, and an idle network stays silent.

use serde::{Deserialize, Serialize};

use crate::ItChain;
use crate::bus::Bus;
use crate::bus::topic::Topic;
use crate::collections::{SortedMap, SortedSet};
use crate::ledger::block::{Block, Height};
use crate::ledger::members::Change;
use crate::message::{Message, Timer};
use crate::node::{Context, Delay, NodeId};
use crate::note::Note;
use crate::peers::gateway::exists;
use crate::peers::known::others;
use crate::state::State;

use super::consensus::REPRESENTATIVES_MIN;
use super::{membership, status_poll};

/// The roll calls in one leader timeout.
const CALLS_PER_TIMEOUT: u32 = 3;
/// A disconnected member is removed after this many roll calls, which leaves it the time for a restart or a redial.
const DISCONNECTED_CALLS: u8 = 6;
/// The same if several founders are away, and one more would cost the quorum. Later members are then removed at once.
const URGENT_CALLS: u8 = 2;
/// The same for a member that is connected but silent. It may only have lost messages, so it is polled first.
const SILENT_CALLS: u8 = 9;
/// The roll call from which such a member is polled.
const FIRST_POLLED_CALL: u8 = 4;
/// A peer is silent once it has missed this many blocks or polls in a row. After another one, it is dialled.
const SILENT_MISSES: u8 = 2;

/// What a node knows of its peers' attendance.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RollCall {
    /// The blocks and polls that each peer has missed since its last message.
    misses: SortedMap<NodeId, u8>,
    /// At a leader: the roll calls since each absent member's last message.
    absences: SortedMap<NodeId, u8>,
    is_scheduled: bool,
    /// At a leader: the newcomers that vote for its blocks, but whose votes arrive after it has proposed the next one.
    late_voters: SortedSet<NodeId>,
}

fn applies(ctx: &Context<ItChain>) -> bool {
    ctx.rules.manages_members(&ctx.params)
}

/// Records that a peer is there.
pub fn heard(state: &mut State, peer: NodeId) {
    let roll_call = &mut state.consensus.status_poll.roll_call;
    roll_call.misses.remove(&peer);
    roll_call.absences.remove(&peer);
}

/// Handles a vote for this leader's block at `height`. A node votes only if it has all earlier blocks, so the voter had
/// caught up when the proposal reached it. On a busy chain, a distant newcomer can show no more than that: whatever it
/// reports is out of date when it arrives.
pub fn voted(ctx: &Context<ItChain>, state: &mut State, voter: NodeId, height: Height) {
    let proposed = state.consensus.round.as_ref().map_or(state.blockchain.chain.height(), |round| round.id.height);
    if height < proposed && !state.members().contains(&voter) && applies(ctx) {
        state.consensus.status_poll.roll_call.late_voters.insert(voter);
    }
}

/// Records that peers owe a vote or a status. One that has ended behind a cut link is only found out by a dial.
pub fn missed(ctx: &Context<ItChain>, state: &mut State, peers: &[NodeId], bus: &mut Bus<'_>) {
    if !applies(ctx) {
        return;
    }
    for peer in peers {
        let misses = state.consensus.status_poll.roll_call.misses.get_or_insert_with(*peer, || 0);
        *misses = misses.saturating_add(1);
        // A node that hears no quorum is more likely cut off itself.
        if *misses > SILENT_MISSES && hears_quorum(ctx, state) {
            bus.publish(Topic::ConnectionProbe(*peer));
        }
    }
}

/// Checks the connections to the members that a stored block has removed.
pub fn committed(ctx: &Context<ItChain>, block: &Block, bus: &mut Bus<'_>) {
    let Some(change) = Change::in_block(block).filter(|_| applies(ctx)) else { return };
    for removed in change.old.iter().filter(|node| !change.new.contains(node)) {
        bus.publish(Topic::ConnectionProbe(*removed));
    }
}

/// At the end of a step, starts or stops the timer, and forgets the records that no longer apply.
pub fn schedule(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    let is_calling = is_change_in_sight(ctx, state);
    let is_needed = is_calling || is_joining(ctx, state);
    let mut late_voters = std::mem::take(&mut state.consensus.status_poll.roll_call.late_voters);
    late_voters.retain(|node| is_calling && is_newcomer(ctx, state, *node));
    let roll_call = &mut state.consensus.status_poll.roll_call;
    roll_call.late_voters = late_voters;
    if !is_calling {
        roll_call.absences = SortedMap::new();
    }
    if is_needed && !roll_call.is_scheduled {
        let wait_ms =
            if is_calling { ctx.params.leader_timeout_ms / CALLS_PER_TIMEOUT } else { ctx.params.leader_timeout_ms };
        bus.set_timer(Timer::RollCall, Delay::exactly(wait_ms));
    } else if !is_needed && roll_call.is_scheduled {
        bus.cancel_timer(Timer::RollCall);
    }
    roll_call.is_scheduled = is_needed;
}

/// Handles the timer: counts the absences, polls the doubtful peers, and proposes the change that is due.
pub fn call(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    state.consensus.status_poll.roll_call.is_scheduled = false;
    if is_joining(ctx, state) {
        look_for_members(ctx, state, bus);
    }
    if !is_change_in_sight(ctx, state) {
        return;
    }
    let mut polled: Vec<NodeId> = newcomers(ctx, state).filter(|node| !has_caught_up(state, *node)).collect();
    let absences: SortedMap<NodeId, u8> =
        absent(ctx, state).map(|node| (node, calls_missed(state, node).saturating_add(1))).collect();
    for (node, calls) in &absences {
        // A founder has no name until it starts.
        if exists(ctx, *node) {
            bus.note(Note::MissesMember(*node));
        }
        if *calls >= FIRST_POLLED_CALL && state.gateway.links.contains_key(node) {
            polled.push(*node);
        }
    }
    state.consensus.status_poll.roll_call.absences = absences;
    propose(ctx, state, bus);
    if !polled.is_empty() {
        status_poll::poll(ctx, state, &polled, bus);
    }
}

/// Handles a peer's status. Newcomers are admitted together, once the last has answered.
pub fn answered(ctx: &Context<ItChain>, state: &State, peer: NodeId, bus: &mut Bus<'_>) {
    let misses = &state.consensus.status_poll.roll_call.misses;
    let is_last = !state.members().contains(&peer) && newcomers(ctx, state).all(|node| !misses.contains_key(&node));
    if is_last && is_change_in_sight(ctx, state) {
        propose(ctx, state, bus);
    }
}

/// Handles a lost peer, whose removal may be too urgent for the next roll call.
pub fn peer_deleted(ctx: &Context<ItChain>, state: &State, bus: &mut Bus<'_>) {
    if is_change_in_sight(ctx, state) {
        propose(ctx, state, bus);
    }
}

/// The members that this leader wants after its next block.
pub fn next_members(ctx: &Context<ItChain>, state: &State) -> SortedSet<NodeId> {
    let mut members = state.members().clone();
    members.extend(newcomers(ctx, state).filter(|node| has_caught_up(state, *node)));
    let is_admitting = members.len() > state.members().len();
    let away = absent(ctx, state).count();
    let is_urgent = away > 1 && members.len() - away <= ctx.rules.least_quorum(members.len());
    for node in absent(ctx, state) {
        let calls_max = if state.gateway.links.contains_key(&node) || !state.gateway.wanted.contains(&node) {
            // The second is a founder that may still be starting.
            SILENT_CALLS
        } else if is_admitting || (is_urgent && state.ivm.members.epoch > 0) {
            0
        } else if is_urgent {
            URGENT_CALLS
        } else {
            DISCONNECTED_CALLS
        };
        if calls_missed(state, node) >= calls_max && may_shrink(&members) {
            members.remove(&node);
        }
    }
    members
}

/// A network that has the members for PBFT keeps them.
fn may_shrink(members: &SortedSet<NodeId>) -> bool {
    members.len() != REPRESENTATIVES_MIN
}

fn propose(ctx: &Context<ItChain>, state: &State, bus: &mut Bus<'_>) {
    let is_idle = state.consensus.round.is_none() && state.blockchain.sync.is_none();
    if is_idle && next_members(ctx, state) != *state.members() {
        bus.publish(Topic::BlockPropose([].into()));
    }
}

/// Whether this node leads, has a peer to admit or a member to remove, and has the quorum for that.
fn is_change_in_sight(ctx: &Context<ItChain>, state: &State) -> bool {
    if !applies(ctx) || state.leader() != Some(ctx.me) || state.members().is_empty() {
        return false;
    }
    let may_remove = may_shrink(state.members()) && absent(ctx, state).next().is_some();
    (may_remove || newcomers(ctx, state).next().is_some()) && hears_quorum(ctx, state)
}

fn hears_quorum(ctx: &Context<ItChain>, state: &State) -> bool {
    membership::could_be_quorum(&ctx.rules, state, &|node| is_present(ctx, state, node))
}

/// Whether this node has peers but is no member, or has never met one of the members.
fn is_joining(ctx: &Context<ItChain>, state: &State) -> bool {
    let is_outsider = state.peers.size() > 1 && !state.members().contains(&ctx.me);
    applies(ctx) && ctx.rules.looks_for_members() && (is_outsider || strangers(ctx, state).next().is_some())
}

fn look_for_members(ctx: &Context<ItChain>, state: &State, bus: &mut Bus<'_>) {
    if !state.members().contains(&ctx.me) {
        bus.note(Note::AwaitsAdmission);
        bus.deliver_all(&others(ctx, state, ctx.me), &Message::PullTable);
    }
    strangers(ctx, state).for_each(|member| bus.publish(Topic::ConnectionDial(member)));
}

/// The members that only a block has named. While blocks are being fetched, they may have left long ago.
fn strangers(ctx: &Context<ItChain>, state: &State) -> impl Iterator<Item = NodeId> {
    let is_current = state.ivm.members.epoch > 0 && state.blockchain.sync.is_none();
    let is_known = |node: &NodeId| {
        *node == ctx.me || state.gateway.wanted.contains(node) || state.gateway.networks.refused.contains(node)
    };
    state.members().iter().copied().filter(move |node| is_current && exists(ctx, *node) && !is_known(node))
}

fn is_present(ctx: &Context<ItChain>, state: &State, node: NodeId) -> bool {
    let is_silent =
        state.consensus.status_poll.roll_call.misses.get(&node).is_some_and(|misses| *misses >= SILENT_MISSES);
    node == ctx.me || (state.is_connected(node) && !is_silent)
}

fn has_caught_up(state: &State, node: NodeId) -> bool {
    let status_poll = &state.consensus.status_poll;
    !status_poll.unheard.contains(&node) || status_poll.roll_call.late_voters.contains(&node)
}

fn calls_missed(state: &State, node: NodeId) -> u8 {
    state.consensus.status_poll.roll_call.absences.get(&node).copied().unwrap_or(0)
}

fn newcomers(ctx: &Context<ItChain>, state: &State) -> impl Iterator<Item = NodeId> {
    state.peers.table().iter().copied().filter(|node| is_newcomer(ctx, state, *node))
}

fn is_newcomer(ctx: &Context<ItChain>, state: &State, node: NodeId) -> bool {
    !state.members().contains(&node) && is_present(ctx, state, node)
}

fn absent(ctx: &Context<ItChain>, state: &State) -> impl Iterator<Item = NodeId> {
    state.members().iter().copied().filter(|node| !is_present(ctx, state, *node))
}
