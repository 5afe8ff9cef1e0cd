//! What the rule `agreed_members` requires of blocks and leaders.
//!
//! Any two quorums for one height, or for one term, are drawn from the same members, so they intersect. For a height,
//! the blocks before it determine the members. For a term, its number does: each epoch has its own range of terms.
//! `docs/handbook/it-chain.md` has the whole argument.

use std::sync::Arc;

use crate::ItChain;
use crate::collections::SortedSet;
use crate::ledger::block::Block;
use crate::ledger::members::{Change, removed_by};
use crate::ledger::transaction::Transaction;
use crate::message::{Stage, TERM_MAX, Term};
use crate::node::{Context, NodeId};
use crate::rules::Rules;
use crate::state::{Round, State};

use super::consensus::REPRESENTATIVES_MIN;

/// The size of an epoch's range of terms.
pub const TERMS_PER_EPOCH: Term = 1_000_000;
/// The fewest members that have a majority without one of them.
const SURVIVING_MIN: usize = 3;

/// Whether a node is among the voters that are being counted.
type HasVoted<'a> = &'a dyn Fn(NodeId) -> bool;

/// Whether quorums are counted among the members.
pub fn applies(ctx: &Context<ItChain>) -> bool {
    ctx.rules.agrees_on_members(&ctx.params)
}

/// Whether a node is not a member, as far as this one knows.
pub fn is_outsider(ctx: &Context<ItChain>, state: &State, node: NodeId) -> bool {
    applies(ctx) && !state.members().contains(&node)
}

/// The term after which the elections of this node's epoch begin. Term 1 belongs to the node that starts a network.
pub fn term_floor(ctx: &Context<ItChain>, state: &State) -> Term {
    if applies(ctx) { state.ivm.members.epoch.saturating_mul(TERMS_PER_EPOCH).max(1) } else { 0 }
}

/// Whether a term belongs to an epoch that this node has not reached. A vote in it would keep the node out of the
/// elections of its own epoch, which it still needs if the few nodes that are ahead crash.
pub fn is_of_later_epoch(ctx: &Context<ItChain>, state: &State, term: Term) -> bool {
    applies(ctx) && term / TERMS_PER_EPOCH > state.ivm.members.epoch
}

/// Whether this node knows the members that elect the leader of `term`, and is one of them.
pub fn may_lead(ctx: &Context<ItChain>, state: &State, term: Term) -> bool {
    let is_of_own_epoch = !ctx.rules.is_over(term, term_floor(ctx, state)) && !is_of_later_epoch(ctx, state, term);
    is_of_own_epoch && !is_outsider(ctx, state, ctx.me) && term_for(ctx, state, ctx.me, term) == term
}

/// The first term, from `earliest` on, in which `node` can lead. A rotating leader hands over without a vote, so with
/// rotation the terms belong to the members in turn.
pub fn term_for(ctx: &Context<ItChain>, state: &State, node: NodeId, earliest: Term) -> Term {
    if !applies(ctx) || !ctx.rules.rotates() || !ctx.rules.has_terms() {
        return earliest;
    }
    let order = ctx.roster.in_order(state.members().iter().copied().collect());
    let Some((first, _)) = (1..).zip(&order).find(|(_, member)| **member == node) else { return earliest };
    let count = order.len() as Term;
    TERM_MAX.min(earliest + (first + count - earliest % count) % count)
}

/// Whether the voters are enough for an election.
pub fn is_majority(state: &State, has_voted: HasVoted<'_>) -> bool {
    is_majority_of(state.members(), has_voted) && outnumber_other_founders(state, has_voted)
}

/// Whether the voters are enough for a view change, or for the block after this node's last one.
pub fn is_quorum(rules: &Rules, state: &State, has_voted: HasVoted<'_>) -> bool {
    let is_unknown = state.members().is_empty();
    (is_unknown || is_quorum_of(rules, state.members(), has_voted)) && outnumber_other_founders(state, has_voted)
}

/// Whether a round has enough votes of a stage. A node that is behind, or new, takes the members from the proposal.
pub fn decides(rules: &Rules, state: &State, round: &Round, stage: Stage) -> bool {
    let votes = round.votes(stage);
    let has_voted = &|node| votes.get(&node).is_some_and(|seal| rules.counts_for(*seal, round.block.seal));
    let count = round.representatives.iter().filter(|node| has_voted(**node)).count();
    count >= rules.quorum(round.representatives.len()) as usize
        && Change::in_block(&round.block).is_none_or(|change| is_quorum_of(rules, &change.old, has_voted))
        && (round.id.height != state.blockchain.chain.len() || is_quorum(rules, state, has_voted))
}

/// The nodes that vote on the next block: the members, and those that it admits.
pub fn representatives(state: &State, block: &Block) -> Arc<[NodeId]> {
    let admitted = Change::in_block(block).unwrap_or_default().new;
    union(state.members(), &admitted).iter().copied().collect()
}

/// The members and the peers.
pub fn with_newcomers(state: &State) -> SortedSet<NodeId> {
    union(state.members(), state.peers.table())
}

/// The change with which a leader ends a block of these transactions. It admits every peer, and removes the members
/// that the transactions name, unless they are peers or too few would be left.
pub fn change(ctx: &Context<ItChain>, state: &State, transactions: &[Transaction]) -> Option<Transaction> {
    if !applies(ctx) {
        return None;
    }
    let mut new = with_newcomers(state);
    for node in transactions.iter().filter_map(|transaction| removed_by(&transaction.call)) {
        if new.len() > REPRESENTATIVES_MIN && !state.peers.table().contains(&node) {
            new.remove(&node);
        }
    }
    let old = state.members().clone();
    (old != new).then(|| Change { old, new }.to_transaction(state.ivm.members.epoch + 1))
}

/// Whether this node leads so few members that one crash would stop them, and has the peers for a block. It then
/// admits those without waiting for a transaction.
pub fn must_admit(ctx: &Context<ItChain>, state: &State) -> bool {
    applies(ctx)
        && state.leader() == Some(ctx.me)
        && (1..SURVIVING_MIN).contains(&state.members().len())
        && state.peers.table().len() >= REPRESENTATIVES_MIN
}

/// Until a block names the members, a peer may have founded another network with the same genesis block. So the voters
/// also have to be a majority of all the nodes that this one has heard of.
fn outnumber_other_founders(state: &State, has_voted: HasVoted<'_>) -> bool {
    if state.ivm.members.epoch > 0 {
        return true;
    }
    let known = union(&with_newcomers(state), &state.gateway.wanted);
    known.len() == state.members().len() || is_majority_of(&known, has_voted)
}

fn is_quorum_of(rules: &Rules, nodes: &SortedSet<NodeId>, has_voted: HasVoted<'_>) -> bool {
    // So few founders tolerate no liar with any quorum, but with a majority they can tolerate a crash.
    if nodes.len() < REPRESENTATIVES_MIN {
        return is_majority_of(nodes, has_voted);
    }
    nodes.iter().filter(|node| has_voted(**node)).count() >= rules.quorum(nodes.len()) as usize
}

fn is_majority_of(nodes: &SortedSet<NodeId>, has_voted: HasVoted<'_>) -> bool {
    2 * nodes.iter().filter(|node| has_voted(**node)).count() > nodes.len()
}

fn union(one: &SortedSet<NodeId>, other: &SortedSet<NodeId>) -> SortedSet<NodeId> {
    let mut all = one.clone();
    all.extend(other.iter().copied());
    all
}
