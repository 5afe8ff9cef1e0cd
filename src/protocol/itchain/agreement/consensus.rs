//! PBFT-style consensus on one block at a time: Propose, Prevote, PreCommit. A block with a quorum of PreCommits is
//! passed to the blockchain component.

use std::sync::Arc;

use crate::bus::Bus;
use crate::bus::topic::Topic;
use crate::collections::SortedMap;
use crate::ledger::block::Block;
use crate::ledger::disk::{Promise, Write};
use crate::ledger::members::{Change, has_transactions};
use crate::ledger::seal::Seal;
use crate::message::{Message, Propose, Stage, StateId, TERM_MAX, Timer};
use crate::node::{Context, Delay, NodeId};
use crate::note::Note;
use crate::params::Params;
use crate::peers::gateway::exists;
use crate::peers::known::others;
use crate::peers::meeting;
use crate::rules::Rules;
use crate::state::{EARLY_MAX, Early, Round, State};
use crate::{ItChain, byzantine};

use super::{membership, roll_call, status_poll, view_change};

/// The smallest group that tolerates one faulty node.
pub const REPRESENTATIVES_MIN: usize = 4;

/// The nodes that take part in the next round, in ascending order, if members are not agreed.
pub fn representatives(rules: &Rules, state: &State) -> Vec<NodeId> {
    rules.representatives(state.peers.table(), &state.gateway.wanted, REPRESENTATIVES_MIN)
}

/// Whether the nodes in the peer table are enough to agree on a block.
pub fn has_enough_peers(ctx: &Context<ItChain>, state: &State) -> bool {
    are_enough(&ctx.rules, &ctx.params, state, &|_| true)
}

/// Whether those in the peer table that can vote are enough to agree on a block.
pub fn are_enough(rules: &Rules, params: &Params, state: &State, can_vote: &dyn Fn(NodeId) -> bool) -> bool {
    let table = state.peers.table();
    let voters = table.iter().filter(|node| can_vote(**node)).count();
    let is_quorum_of = |count: usize| count >= REPRESENTATIVES_MIN && voters >= rules.quorum(count) as usize;
    if !rules.agrees_on_members(params) || state.members().is_empty() {
        return is_quorum_of(representatives(rules, state).len());
    }
    let all = membership::with_newcomers(state).len();
    let are_enough_in_all = if rules.manages_members(params) { all >= REPRESENTATIVES_MIN } else { is_quorum_of(all) };
    (rules.counts_absent() || table.len() >= REPRESENTATIVES_MIN)
        && are_enough_in_all
        && membership::could_be_quorum(rules, state, &|node| table.contains(&node) && can_vote(node))
}

/// Whether the nodes in the peer table are enough to change the members, which takes no minimum number of them.
pub fn can_change_members(ctx: &Context<ItChain>, state: &State) -> bool {
    ctx.rules.manages_members(&ctx.params)
        && membership::could_be_quorum(&ctx.rules, state, &|node| state.peers.table().contains(&node))
}

/// Whether the nodes in the peer table are enough to agree on this block.
fn has_enough_peers_for(ctx: &Context<ItChain>, state: &State, block: &Block) -> bool {
    if !ctx.rules.manages_members(&ctx.params) {
        return has_enough_peers(ctx, state);
    }
    if !has_transactions(block) {
        return can_change_members(ctx, state);
    }
    let can_decide = match Change::in_block(block) {
        Some(change) => change.new.len() >= REPRESENTATIVES_MIN,
        // A round that has to time out first would hold up the removal of the absent members.
        None => {
            let is_peer = |node| state.peers.table().contains(&node);
            state.members().len() >= REPRESENTATIVES_MIN && membership::is_quorum(&ctx.rules, state, &is_peer)
        }
    };
    can_decide && has_enough_peers(ctx, state)
}

/// Proposes a block created by this node, unless a lock or an earlier vote requires a different one.
pub fn propose(ctx: &Context<ItChain>, state: &mut State, block: &Arc<Block>, bus: &mut Bus<'_>) {
    let lacks_members = membership::applies(ctx) && state.members().is_empty();
    if lacks_members || !has_enough_peers_for(ctx, state, block) {
        bus.note(Note::TooFew(state.peers.size()));
        return;
    }
    if state.consensus.round.is_some() {
        bus.note(Note::OneAtATime);
        return;
    }
    let id = StateId { height: block.height, term: state.term(), proposer: ctx.me };
    let promise = &state.consensus.promise;
    let lock = promise.lock.as_ref().filter(|lock| lock.block.height == block.height);
    // A leader that restarted may have proposed before the crash, and must propose the same block again.
    let voted = promise.voted.as_ref().filter(|(voted, _)| *voted == id).map(|(_, block)| block);
    let (block, voted_in) = match (lock, voted) {
        (Some(lock), _) => (lock.block.clone(), Some(lock.term)),
        (None, Some(voted)) => (voted.clone(), None),
        (None, None) => (block.clone(), None),
    };
    if has_voted_otherwise(ctx, state, id, block.seal) {
        bus.note(Note::VotedOtherwise(id));
        return;
    }
    let representatives = if membership::applies(ctx) {
        membership::representatives(ctx, state, &block)
    } else {
        representatives(&ctx.rules, state).into()
    };
    bus.note(Note::Proposes { id, seal: block.seal });
    if state.consensus.equivocates {
        byzantine::equivocate(ctx, state, id, &representatives, &block, bus);
    } else {
        let proposal = Propose { id, representatives: representatives.clone(), block: block.clone(), voted_in };
        bus.deliver_all(&others(ctx, state, ctx.me), &Message::Propose(Box::new(proposal)));
    }
    enter(ctx, state, Round::new(id, representatives, block), bus);
}

/// Validates a proposal and, if it is acceptable, starts a round for it.
pub fn receive_propose(ctx: &Context<ItChain>, state: &mut State, from: NodeId, proposal: &Propose, bus: &mut Bus<'_>) {
    let Propose { id, representatives, block, voted_in } = proposal;
    if !is_well_formed(ctx, state, from, proposal) {
        bus.note(Note::BadProposal(from));
        return;
    }
    if !ctx.rules.accepts_proposer(from, state.leader()) {
        buffer_early_proposal(ctx, state, from, proposal, bus);
        return;
    }
    let height = state.blockchain.chain.height();
    if id.height <= height || ctx.rules.is_over(id.term, state.term()) {
        bus.note(Note::OldProposal(*id));
        return;
    }
    if id.height > height + 1 {
        bus.note(Note::IsBehind { height: id.height, own: height });
        bus.publish(Topic::PeerAhead(from));
    }
    if state.blockchain.sync.is_some() || id.height > height + 1 {
        listen(ctx, state, proposal, bus);
        return;
    }
    match &state.consensus.round {
        Some(round) if round.id == *id && round.block.seal == block.seal => {
            bus.note(Note::OldProposal(*id));
            resend_votes(state, from, bus);
            return;
        }
        Some(round) if round.id == *id => {
            bus.note(Note::TwoProposals { from, one: round.block.seal, other: block.seal });
            return;
        }
        Some(round) if !ctx.rules.replaces(round.id, *id) => {
            bus.note(Note::OneAtATime);
            return;
        }
        _ => {}
    }
    if let Some(block_error) = ctx.rules.block_error_before_voting(&state.blockchain.chain, block) {
        bus.note(Note::RefusesBlock { from, seal: block.seal, block_error });
        return;
    }
    if ctx.rules.is_bound(state.consensus.promise.lock.as_ref(), block, *voted_in)
        || has_voted_otherwise(ctx, state, *id, block.seal)
    {
        bus.note(Note::VotedOtherwise(*id));
        return;
    }
    enter(ctx, state, Round::new(*id, representatives.clone(), block.clone()), bus);
}

/// Counts a Prevote or PreCommit, or buffers it if its proposal has not arrived.
pub fn receive_vote(
    ctx: &Context<ItChain>,
    state: &mut State,
    from: NodeId,
    (stage, id, seal): (Stage, StateId, Option<Seal>),
    bus: &mut Bus<'_>,
) {
    let Some(seal) = seal else {
        bus.note(Note::EmptyHash(from));
        return;
    };
    if !state.peers.table().contains(&from) || id.term > TERM_MAX {
        bus.note(Note::Stranger(from));
        return;
    }
    status_poll::handle_vote(ctx, state, from, id, bus);
    let mut heard = Vec::new();
    if state.consensus.round.as_ref().is_some_and(|round| round.id == id) {
        heard.extend(add(ctx, state, from, stage, seal));
    } else if ctx.rules.is_stale(id, state.blockchain.chain.height()) {
        bus.note(Note::OldVote { from, stage, id });
        return;
    } else {
        buffer_early_vote(ctx, state, (from, stage), Early { id, seal }, bus);
    }
    // As in the first implementation, buffered votes are processed when another vote of the same stage arrives.
    heard.extend(take_early(ctx, state, stage));
    // Notes about a vote's consequences come before the note about the vote itself.
    advance_round(ctx, state, bus);
    heard.into_iter().for_each(|note| bus.note(note));
}

/// Discards the round, lock and buffered messages that a committed block makes obsolete.
pub fn committed(ctx: &Context<ItChain>, state: &mut State, block: &Block, bus: &mut Bus<'_>) {
    let consensus = &mut state.consensus;
    if consensus.round.as_ref().is_some_and(|round| round.id.height <= block.height) {
        consensus.round = None;
    }
    if consensus.promise.lock.as_ref().is_some_and(|lock| lock.block.height <= block.height) {
        let promise = Promise { lock: None, ..Promise::clone(&consensus.promise) };
        set_promise(ctx, state, promise, bus);
    }
    state.consensus.early.retain(|_, early| !ctx.rules.is_stale(early.id, block.height));
    state.consensus.early_proposals.retain(|_, early| early.id.height > block.height);
    view_change::committed(ctx, state, bus);
    status_poll::committed(ctx, state, block.height, bus);
    roll_call::committed(ctx, block, bus);
}

/// Fault injection: makes the node propose different blocks to different peers from now on.
pub fn will_equivocate(state: &mut State, bus: &mut Bus<'_>) {
    state.consensus.equivocates = true;
    bus.note(Note::WillEquivocate);
}

/// Replaces and persists the node's last vote and lock.
pub fn set_promise(ctx: &Context<ItChain>, state: &mut State, promise: Promise, bus: &mut Bus<'_>) {
    state.consensus.promise = Arc::new(promise);
    bus.save(&ctx.rules, Write::Promise(state.consensus.promise.clone()));
}

/// The votes of a stage, without those by which newcomers only show that they have caught up.
pub fn tally(rules: &Rules, params: &Params, round: &Round, stage: Stage) -> SortedMap<NodeId, Seal> {
    let mut votes = round.votes(stage).clone();
    votes.retain(|voter, _| !rules.manages_members(params) || round.representatives.contains(voter));
    votes
}

/// The number of votes of a stage that count for the round's block.
fn count(ctx: &Context<ItChain>, round: &Round, stage: Stage) -> u32 {
    let votes = tally(&ctx.rules, &ctx.params, round, stage);
    let votes = votes.values().filter(|seal| ctx.rules.counts_for(**seal, round.block.seal));
    u32::try_from(votes.count()).unwrap_or(u32::MAX)
}

fn is_well_formed(ctx: &Context<ItChain>, state: &State, from: NodeId, proposal: &Propose) -> bool {
    let Propose { id, representatives, block, .. } = proposal;
    let is_ascending = representatives.windows(2).all(|pair| pair[0] < pair[1]);
    // A founder is a member even before it starts.
    let is_member = |node| membership::applies(ctx) && state.members().contains(node);
    let exist = representatives.iter().all(|node| exists(ctx, *node) || is_member(node));
    // A node that is behind may have been removed since.
    let is_behind = ctx.rules.manages_members(&ctx.params) && id.height > state.blockchain.chain.len();
    let take_part = is_behind || [from, ctx.me].into_iter().all(|node| takes_part(ctx, state, representatives, node));
    let is_about_block = id.proposer == from && id.height == block.height && id.term <= TERM_MAX;
    let may_be_few = ctx.rules.manages_members(&ctx.params) && Change::in_block(block).is_some();
    is_ascending && exist && take_part && is_about_block && (may_be_few || representatives.len() >= REPRESENTATIVES_MIN)
}

/// Whether a node votes in a round. One that has joined since the block was made does too, because the founders may
/// need its vote: see [`membership::is_quorum`]. With `manage_members` every newcomer does, to show that it has caught up.
fn takes_part(ctx: &Context<ItChain>, state: &State, representatives: &[NodeId], node: NodeId) -> bool {
    let outsiders_vote = state.ivm.members.epoch == 0 || ctx.rules.manages_members(&ctx.params);
    representatives.contains(&node) || (outsiders_vote && membership::is_outsider(ctx, state, node))
}

/// Whether the node has voted for another block at this height, in this term or a later one.
fn has_voted_otherwise(ctx: &Context<ItChain>, state: &State, id: StateId, seal: Seal) -> bool {
    let voted = state.consensus.promise.voted.as_ref().map(|(voted, block)| (*voted, block.seal));
    voted.is_some_and(|voted| ctx.rules.contradicts(voted, (id, seal))) || meeting::has_forgotten_votes(state, id)
}

/// Handles a proposal from a node other than the known leader. A new leader's proposal may overtake its announcement,
/// and a former leader may not know yet that it has been replaced.
fn buffer_early_proposal(
    ctx: &Context<ItChain>,
    state: &mut State,
    from: NodeId,
    proposal: &Propose,
    bus: &mut Bus<'_>,
) {
    let (leader, term) = (state.peers.leader, state.term());
    let early = &mut state.consensus.early_proposals;
    let is_early = ctx.rules.may_be_early(proposal.id.term, term) && state.peers.table().contains(&from);
    if is_early && (early.len() < EARLY_MAX || early.contains_key(&from)) {
        early.insert(from, Box::new(proposal.clone()));
        bus.note(Note::EarlyProposal(from));
        // The announcement may have been lost.
        bus.deliver(from, Message::RequestLeader);
        return;
    }
    bus.note(Note::InvalidLeader { from, leader: state.leader() });
    if let Some(leader) = leader.filter(|leader| ctx.rules.is_over(proposal.id.term, leader.term)) {
        bus.deliver(from, Message::UpdateLeader(leader));
    }
}

fn enter(ctx: &Context<ItChain>, state: &mut State, round: Round, bus: &mut Bus<'_>) {
    let (id, block) = (round.id, round.block.clone());
    state.consensus.round = Some(round);
    if ctx.rules.votes_for(ctx.me, id.proposer) {
        let promise = Promise { voted: Some((id, block)), ..Promise::clone(&state.consensus.promise) };
        set_promise(ctx, state, promise, bus);
        vote(ctx, state, Stage::Prevote, bus);
    }
    take_all_early(ctx, state, bus);
    view_change::wait_for_block(ctx, state, bus);
    advance_round(ctx, state, bus);
}

/// Counts votes for a block that the node cannot validate yet, to learn whether it reaches a quorum.
fn listen(ctx: &Context<ItChain>, state: &mut State, proposal: &Propose, bus: &mut Bus<'_>) {
    let Some(round) = ctx.rules.round_to_listen_to(state.consensus.round.as_ref(), proposal) else {
        bus.note(Note::SyncsMeanwhile(proposal.id));
        return;
    };
    bus.note(Note::Listens(proposal.id));
    state.consensus.round = Some(round);
    take_all_early(ctx, state, bus);
    advance_round(ctx, state, bus);
}

fn vote(ctx: &Context<ItChain>, state: &mut State, stage: Stage, bus: &mut Bus<'_>) {
    let Some(round) = &mut state.consensus.round else { return };
    let (id, seal) = (round.id, round.block.seal);
    let mut receivers: Vec<NodeId> = if membership::applies(ctx) {
        state.peers.table().iter().copied().collect()
    } else {
        round.representatives.to_vec()
    };
    receivers.retain(|node| *node != ctx.me);
    if ctx.rules.counts_own_vote() {
        if ctx.is_disk_slow {
            // Count the vote only once it is durable. Otherwise a crash could lose a vote that decided the round.
            bus.set_timer(Timer::OwnVote(stage, id), Delay::exactly(0));
        } else {
            round.votes_mut(stage).insert(ctx.me, seal);
        }
    }
    bus.note(Note::Votes { stage, id, seal });
    // An equivocating proposer has already sent each peer the votes that match that peer's proposal.
    if !(state.consensus.equivocates && id.proposer == ctx.me) {
        bus.deliver_all(&receivers, &Message::Vote { stage, id, seal: Some(seal) });
    }
}

/// Counts the node's own vote once it is durable.
pub fn count_saved(ctx: &Context<ItChain>, state: &mut State, (stage, id): (Stage, StateId), bus: &mut Bus<'_>) {
    let Some(round) = state.consensus.round.as_mut().filter(|round| round.id == id) else { return };
    let seal = round.block.seal;
    round.votes_mut(stage).insert(ctx.me, seal);
    advance_round(ctx, state, bus);
}

/// Repeats this node's proposal and votes in the current round.
pub fn repeat_round(ctx: &Context<ItChain>, state: &State, bus: &mut Bus<'_>) {
    let Some(round) = state.consensus.round.as_ref().filter(|_| !state.consensus.equivocates) else { return };
    let peers = others(ctx, state, ctx.me);
    if round.id.proposer == ctx.me {
        let lock = state.consensus.promise.lock.as_ref().filter(|lock| lock.block.seal == round.block.seal);
        let proposal = Propose {
            id: round.id,
            representatives: round.representatives.clone(),
            block: round.block.clone(),
            voted_in: lock.map(|lock| lock.term),
        };
        bus.deliver_all(&peers, &Message::Propose(Box::new(proposal)));
    }
    for peer in peers {
        resend_votes(state, peer, bus);
    }
}

/// Resends this node's votes to a proposer that repeated its proposal, for example after a restart.
fn resend_votes(state: &State, to: NodeId, bus: &mut Bus<'_>) {
    let Some(round) = state.consensus.round.as_ref().filter(|round| !round.is_listening) else { return };
    let stages = if round.is_prepared { &[Stage::Prevote, Stage::PreCommit][..] } else { &[Stage::Prevote] };
    for stage in stages {
        bus.deliver(to, Message::Vote { stage: *stage, id: round.id, seal: Some(round.block.seal) });
    }
}

/// Records a vote in the current round and returns a note about the result.
fn add(ctx: &Context<ItChain>, state: &mut State, from: NodeId, stage: Stage, seal: Seal) -> Option<Note> {
    let is_voter = takes_part(ctx, state, &state.consensus.round.as_ref()?.representatives, from);
    let round = state.consensus.round.as_mut()?;
    let id = round.id;
    if !is_voter {
        Some(Note::Stranger(from))
    } else if round.votes(stage).contains_key(&from) {
        Some(Note::VotedAlready { from, stage })
    } else {
        round.votes_mut(stage).insert(from, seal);
        Some(Note::HearsVote { from, stage, id })
    }
}

fn buffer_early_vote(ctx: &Context<ItChain>, state: &mut State, key: (NodeId, Stage), vote: Early, bus: &mut Bus<'_>) {
    let (from, stage) = key;
    let early = &mut state.consensus.early;
    let kept = early.get(&key).map(|kept| kept.id);
    let is_occupied = kept.is_some_and(|kept| !ctx.rules.makes_room(kept, vote.id));
    if kept == Some(vote.id) {
        bus.note(Note::VotedAlready { from, stage });
    } else if is_occupied || (early.len() >= EARLY_MAX && !early.contains_key(&key)) {
        bus.note(Note::EarlyVoteBlocked { from, stage });
    } else {
        early.insert(key, vote);
        bus.note(Note::EarlyVote { from, stage });
    }
}

/// Processes the buffered votes of both stages for the current round, if `look_again` is on.
fn take_all_early(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    if ctx.rules.looks_again() {
        let prevotes = take_early(ctx, state, Stage::Prevote);
        let precommits = take_early(ctx, state, Stage::PreCommit);
        prevotes.into_iter().chain(precommits).for_each(|note| bus.note(note));
    }
}

/// Records the buffered votes of `stage` for the current round and returns their notes.
fn take_early(ctx: &Context<ItChain>, state: &mut State, stage: Stage) -> Vec<Note> {
    let Some(id) = state.consensus.round.as_ref().map(|round| round.id) else { return Vec::new() };
    let mut due = Vec::new();
    state.consensus.early.retain(|(from, kind), early| {
        let is_due = *kind == stage && early.id == id;
        if is_due {
            due.push((*from, early.seal));
        }
        !is_due
    });
    due.into_iter().filter_map(|(from, seal)| add(ctx, state, from, stage, seal)).collect()
}

fn has_quorum(ctx: &Context<ItChain>, state: &State, stage: Stage) -> bool {
    let Some(round) = &state.consensus.round else { return false };
    if membership::applies(ctx) {
        return membership::decides(&ctx.rules, state, round, stage);
    }
    // Use the larger membership, so that a leader with a small peer table cannot shrink the quorum.
    let quorum = ctx.rules.quorum(round.representatives.len().max(state.peers.table().len()));
    count(ctx, round, stage) >= quorum
}

/// Advances the round: a quorum of Prevotes triggers a PreCommit, and a quorum of PreCommits confirms the block.
fn advance_round(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    let Some(round) = &state.consensus.round else { return };
    let seal = round.block.seal;
    if !round.is_prepared
        && !round.is_listening
        && has_quorum(ctx, state, Stage::Prevote)
        && let Some(round) = &mut state.consensus.round
    {
        round.is_prepared = true;
        bus.note(Note::IsPrepared { seal, votes: count(ctx, round, Stage::Prevote) });
        if let Some(lock) = ctx.rules.lock_on(round) {
            let promise = Promise { lock: Some(lock), ..Promise::clone(&state.consensus.promise) };
            set_promise(ctx, state, promise, bus);
        }
        vote(ctx, state, Stage::PreCommit, bus);
    }
    let Some(round) = &state.consensus.round else { return };
    if (round.is_prepared || round.is_listening) && has_quorum(ctx, state, Stage::PreCommit) {
        let voters: Vec<NodeId> = round.precommits.keys().copied().collect();
        let height = round.id.height;
        let mut silent = others(ctx, state, ctx.me);
        silent.retain(|node| !round.prevotes.contains_key(node) && !round.precommits.contains_key(node));
        bus.note(Note::Agrees { seal, votes: count(ctx, round, Stage::PreCommit) });
        bus.publish(Topic::BlockConfirm(round.block.clone()));
        state.consensus.round = None;
        status_poll::agreed(ctx, state, (height, &voters), bus);
        roll_call::missed(ctx, state, &silent, bus);
    }
}
