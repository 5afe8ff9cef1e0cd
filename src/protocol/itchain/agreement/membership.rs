//! What the rule `agreed_members` requires of blocks and leaders.
//!
//! Any two quorums for one height, or for one term, are drawn from the same members, so they intersect. For a height,
//! the blocks before it determine the members. For a term, its number does: each epoch has its own range of terms.
//! `docs/handbook/it-chain.md` has the whole argument.

use std::sync::Arc;

use crate::ItChain;
use crate::collections::SortedSet;
use crate::ledger::block::Block;
use crate::ledger::members::Change;
use crate::ledger::transaction::Transaction;
use crate::message::{Stage, TERM_MAX, Term};
use crate::node::{Context, NodeId};
use crate::params::Params;
use crate::rules::Rules;
use crate::state::{Round, State};

use super::consensus::REPRESENTATIVES_MIN;
use super::roll_call;

/// The size of an epoch's range of terms.
pub const TERMS_PER_EPOCH: Term = 1_000_000;
/// The fewest members that have a majority without one of them.
const SURVIVING_MIN: usize = 3;
/// After this many leader timeouts without a block, connected founders are no longer expected to vote.
pub const SILENT_TIMEOUTS: u8 = 3;

/// Whether a node is among the voters that are being counted.
type HasVoted<'a> = &'a dyn Fn(NodeId) -> bool;

/// How many votes a node waits for. Quorums of either size intersect, so nodes need not agree on it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum QuorumSize {
    /// More than two thirds.
    Usual,
    /// At least two thirds. Of two members the older one decides, or a lone node would not survive its first visitor.
    Least,
}

impl QuorumSize {
    /// The smallest that the rules allow.
    fn least(rules: &Rules) -> Self {
        if rules.allows_least_quorum() { Self::Least } else { Self::Usual }
    }

    fn of(self, rules: &Rules, members: usize) -> usize {
        match self {
            Self::Usual => rules.quorum(members) as usize,
            Self::Least if members == 2 => 1,
            Self::Least => rules.least_quorum(members),
        }
    }
}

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

/// A term without its epoch, which is what readers see.
pub fn term_number(term: Term) -> Term {
    term % TERMS_PER_EPOCH
}

/// The term of this node's epoch from which it counts on, if `latest` is the highest that it has seen.
pub fn carry_over(ctx: &Context<ItChain>, state: &State, latest: Term) -> Term {
    let floor = term_floor(ctx, state);
    // The numbers begin again long before they could run into the next epoch's range.
    let keeps_number = ctx.rules.manages_members(&ctx.params) && term_number(latest) < TERMS_PER_EPOCH / 2;
    if latest < floor && keeps_number { floor + term_number(latest) } else { latest.max(floor) }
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
pub fn is_majority(rules: &Rules, state: &State, has_voted: HasVoted<'_>) -> bool {
    is_majority_of(state.members(), quorum_size(rules, state), has_voted) && outnumber_other_founders(state, has_voted)
}

/// Whether the voters are enough for a view change, or for the block after this node's last one.
pub fn is_quorum(rules: &Rules, state: &State, has_voted: HasVoted<'_>) -> bool {
    is_quorum_of_members(rules, state, quorum_size(rules, state), has_voted)
}

/// Whether the voters are enough once this node has stopped waiting for the others.
pub fn could_be_quorum(rules: &Rules, state: &State, has_voted: HasVoted<'_>) -> bool {
    is_quorum_of_members(rules, state, QuorumSize::least(rules), has_voted)
}

/// Whether the voters will be enough after a change of members.
pub fn is_quorum_after(rules: &Rules, change: &Change, has_voted: HasVoted<'_>) -> bool {
    is_quorum_of(rules, &change.new, QuorumSize::least(rules), has_voted)
}

/// Whether a round has enough votes of a stage. A node that is behind, or new, takes the members from the proposal.
pub fn decides(rules: &Rules, state: &State, round: &Round, stage: Stage) -> bool {
    let votes = round.votes(stage);
    let has_voted = &|node| votes.get(&node).is_some_and(|seal| rules.counts_for(*seal, round.block.seal));
    let change = Change::in_block(&round.block);
    let size = if change.is_some() { QuorumSize::least(rules) } else { quorum_size(rules, state) };
    is_quorum_of(rules, &round.representatives.iter().copied().collect(), size, has_voted)
        && change.is_none_or(|change| is_quorum_of(rules, &change.old, size, has_voted))
        && (round.id.height != state.blockchain.chain.len() || is_quorum_of_members(rules, state, size, has_voted))
}

/// The number of votes for which this node waits, for a given number of members.
pub fn votes_needed(rules: &Rules, params: &Params, state: &State, members: usize) -> usize {
    if !rules.manages_members(params) {
        return rules.quorum(members) as usize;
    }
    let is_change = state.consensus.round.as_ref().is_some_and(|round| Change::in_block(&round.block).is_some());
    if is_change { QuorumSize::least(rules) } else { quorum_size(rules, state) }.of(rules, members)
}

/// The nodes that decide on the next block: the members and, without `manage_members`, those that it admits.
pub fn representatives(ctx: &Context<ItChain>, state: &State, block: &Block) -> Arc<[NodeId]> {
    let change = Change::in_block(block).filter(|_| !ctx.rules.manages_members(&ctx.params));
    union(state.members(), &change.unwrap_or_default().new).iter().copied().collect()
}

/// The members and the peers.
pub fn with_newcomers(state: &State) -> SortedSet<NodeId> {
    union(state.members(), state.peers.table())
}

/// The change with which a leader ends a block of these transactions. It also removes the members
/// that the transactions name, unless they are peers or too few would be left.
pub fn change(ctx: &Context<ItChain>, state: &State, transactions: &[Transaction]) -> Option<Transaction> {
    if !applies(ctx) {
        return None;
    }
    let mut new = if ctx.rules.manages_members(&ctx.params) {
        roll_call::next_members(ctx, state)
    } else {
        with_newcomers(state)
    };
    for node in transactions.iter().filter_map(|transaction| transaction.call.removed_member()) {
        if new.len() > REPRESENTATIVES_MIN && !state.peers.table().contains(&node) {
            new.remove(&node);
        }
    }
    let old = state.members().clone();
    (old != new).then(|| Change { old, new }.to_transaction(state.ivm.members.epoch + 1))
}

/// Whether this node leads so few members that one crash would stop them, and has the peers for a block. It then
/// admits those without waiting for a transaction, even without `manage_members`.
pub fn must_admit(ctx: &Context<ItChain>, state: &State) -> bool {
    applies(ctx)
        && !ctx.rules.manages_members(&ctx.params)
        && state.leader() == Some(ctx.me)
        && (1..SURVIVING_MIN).contains(&state.members().len())
        && state.peers.table().len() >= REPRESENTATIVES_MIN
}

/// Without `compare_founders`, a peer may have founded another network with the same genesis block. So until a block
/// names the members, the voters also have to be a majority of all the nodes that this one has heard of.
fn outnumber_other_founders(state: &State, has_voted: HasVoted<'_>) -> bool {
    if state.ivm.members.epoch > 0 || state.network().is_some() {
        return true;
    }
    let known = union(&with_newcomers(state), &state.gateway.wanted);
    known.len() == state.members().len() || is_majority_of(&known, QuorumSize::Usual, has_voted)
}

/// While the founders are alone and their leader works, nothing is gained by settling for fewer votes.
fn quorum_size(rules: &Rules, state: &State) -> QuorumSize {
    let has_newcomers = || state.peers.table().iter().any(|node| !state.members().contains(node));
    let timeouts = state.consensus.status_poll.timeouts;
    let has_waited = timeouts >= SILENT_TIMEOUTS || (timeouts > 0 && state.peers.table().len() < state.members().len());
    let is_undisturbed = state.ivm.members.epoch == 0 && !has_waited && !has_newcomers();
    if is_undisturbed { QuorumSize::Usual } else { QuorumSize::least(rules) }
}

fn is_quorum_of_members(rules: &Rules, state: &State, size: QuorumSize, has_voted: HasVoted<'_>) -> bool {
    let is_unknown = state.members().is_empty();
    (is_unknown || is_quorum_of(rules, state.members(), size, has_voted)) && outnumber_other_founders(state, has_voted)
}

fn is_quorum_of(rules: &Rules, nodes: &SortedSet<NodeId>, size: QuorumSize, has_voted: HasVoted<'_>) -> bool {
    // So few members tolerate no liar with any quorum, but with a majority they can tolerate a crash.
    if nodes.len() < REPRESENTATIVES_MIN {
        return is_majority_of(nodes, size, has_voted);
    }
    nodes.iter().filter(|node| has_voted(**node)).count() >= size.of(rules, nodes.len())
}

fn is_majority_of(nodes: &SortedSet<NodeId>, size: QuorumSize, has_voted: HasVoted<'_>) -> bool {
    if nodes.len() == 2 && size == QuorumSize::Least {
        return nodes.first().is_some_and(|older| has_voted(*older));
    }
    2 * nodes.iter().filter(|node| has_voted(**node)).count() > nodes.len()
}

fn union(one: &SortedSet<NodeId>, other: &SortedSet<NodeId>) -> SortedSet<NodeId> {
    let mut all = one.clone();
    all.extend(other.iter().copied());
    all
}
