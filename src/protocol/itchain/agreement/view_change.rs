//! View change. A node that times out waiting for a block votes for the next leader in order and reports its lock. The
//! new leader proposes the highest locked block before any new one, because a peer may already have committed it.

use std::sync::Arc;

use crate::ItChain;
use crate::bus::Bus;
use crate::bus::topic::Topic;
use crate::collections::SortedMap;
use crate::ledger::disk::{Ballot, Promise};
use crate::ledger::transaction::Transaction;
use crate::message::{GivenUp, LIST_MAX, Leader, Lock, Message, StateId, TERM_MAX, Term, Timer};
use crate::node::{Context, Delay, NodeId};
use crate::note::Note;
use crate::peers::election;
use crate::peers::gateway::exists;
use crate::peers::known::others;
use crate::state::State;

use super::{consensus, membership, status_poll};

/// Restarts the leader timeout at the start of a round.
pub fn wait_for_block(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    wait(ctx, state, true, bus);
}

/// Starts the leader timeout, unless it is running, after transactions were forwarded to the leader.
pub fn wait_for_leader(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    wait(ctx, state, false, bus);
}

/// Abandons any view change in progress, since a committed block shows that the leader is working.
pub fn committed(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    state.consensus.given_up = SortedMap::new();
    state.consensus.in_vain = 0;
    state.consensus.status_poll.timeouts = 0;
    if state.consensus.is_waiting {
        state.consensus.is_waiting = false;
        bus.cancel_timer(Timer::View);
        if has_sent(state) {
            wait_for_leader(ctx, state, bus);
        }
    }
}

/// Handles the leader timeout by voting for the next leader. The node stays in that term until a quorum has joined it.
pub fn handle_leader_timeout(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    state.consensus.is_waiting = false;
    let vote = state.consensus.given_up.get(&ctx.me).map(|vote| vote.term);
    let is_waiting_for = vote.is_some() || state.consensus.round.is_some() || has_sent(state);
    if !is_waiting_for || !ctx.rules.changes_views() {
        return;
    }
    state.consensus.status_poll.timeouts = membership::SILENT_TIMEOUTS.min(state.consensus.status_poll.timeouts + 1);
    let has_begun = vote.is_some() || state.consensus.round.is_some();
    let can_finish =
        consensus::has_enough_peers(ctx, state) || (has_begun && consensus::can_change_members(ctx, state));
    if !can_finish {
        bus.note(Note::TooFew(state.peers.size()));
        wait(ctx, state, true, bus);
        return;
    }
    let left_ms = state.consensus.status_poll.timeout_left_ms;
    if left_ms > 0 && (is_first_part(ctx, state) || may_only_be_slow(ctx, state)) {
        repeat(ctx, state, bus);
        return set_timer(ctx, state, left_ms, bus);
    }
    bus.note(Note::GivesUpOn(state.leader()));
    share_transactions(ctx, state, bus);
    ask_for_missed_leader(state, bus);
    if membership::is_outsider(ctx, state, ctx.me) {
        // It may not know who is next in line, so it only seconds the votes of others.
        return wait(ctx, state, true, bus);
    }
    // Failed elections leave nodes in terms that are far apart, and votes count only together with those of one term.
    let latest = state.consensus.given_up.values().map(|vote| (vote.term, vote.next)).max();
    let is_ahead = |own: Term, term: Term| {
        term > state.peers.ballot.term
            && (term > election::next_term(ctx, state) || !has_view_change_quorum(ctx, state, own))
    };
    if let Some((term, next)) = latest.filter(|(term, _)| vote.is_some_and(|own| is_ahead(own, *term))) {
        return vote_for_next(ctx, state, (term, next), bus);
    }
    match vote {
        Some(term) if term == state.peers.ballot.term && !has_view_change_quorum(ctx, state, term) => {
            let next = state.peers.ballot.voted_for.unwrap_or(ctx.me);
            bus.note(Note::VotesForNextAgain { next, term });
            send_view_change(ctx, state, (term, next), bus);
        }
        // Peer tables may differ or list dead nodes, so after a quorum has voted, rotate among those voters only.
        Some(term) if has_view_change_quorum(ctx, state, term) => {
            let voters = state.consensus.given_up.iter().filter(|(_, vote)| vote.term >= term).map(|(node, _)| *node);
            let next = next_view(ctx, state, voters);
            vote_for_next(ctx, state, next, bus);
        }
        _ => vote_in_new_term(ctx, state, bus),
    }
}

/// Handles a peer's ViewChange message.
pub fn receive(ctx: &Context<ItChain>, state: &mut State, from: NodeId, vote: &GivenUp, bus: &mut Bus<'_>) {
    let term = vote.term;
    if !state.peers.table().contains(&from) || !exists(ctx, vote.next) || term > TERM_MAX || !ctx.rules.changes_views()
    {
        bus.note(Note::Stranger(from));
        return;
    }
    let own = state.blockchain.chain.height();
    if ctx.rules.sends_height(own, vote.height) {
        bus.deliver(from, Message::Height(own));
    } else if vote.height > own {
        bus.publish(Topic::PeerAhead(from));
    }
    if let Some(leader) = state.peers.leader.filter(|leader| term <= leader.term) {
        bus.note(Note::TermIsOver { from, term, own: leader.term });
        if from != leader.node {
            bus.deliver(from, Message::UpdateLeader(leader));
        }
        return;
    }
    if membership::is_of_later_epoch(ctx, state, term) {
        bus.note(Note::LacksMembers(from));
        return;
    }
    if let Some(before) = state.consensus.given_up.get(&from).filter(|before| before.term > term) {
        bus.note(Note::TermIsOver { from, term, own: before.term });
        return;
    }
    state.consensus.given_up.insert(from, vote.clone());
    bus.note(Note::HearsGiveUp { from, term });
    if membership::is_outsider(ctx, state, ctx.me) {
        if state.peers.ballot.term < term {
            vote_for_next(ctx, state, (term, vote.next), bus);
        }
        return;
    }
    let must_join = must_join(ctx, state, from, vote);
    if must_join && state.peers.ballot.term < term {
        vote_for_next(ctx, state, (term, vote.next), bus);
    } else if must_join && !state.consensus.given_up.contains_key(&ctx.me) {
        // It has used this term in an election, so the others have to come to a later one.
        vote_in_new_term(ctx, state, bus);
    } else {
        lead_if_chosen(ctx, state, term, bus);
    }
}

/// Handles a leader update: drops the previous leader's round and processes a buffered proposal from the new one.
pub fn leader_updated(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    let Some(leader) = state.peers.leader else { return };
    if ctx.rules.changes_views() {
        enter_view(ctx, state, leader, bus);
    }
    let early = state.consensus.early_proposals.remove(&leader.node);
    state.consensus.early_proposals.retain(|_, early| early.id.term > leader.term);
    match early {
        Some(early) if early.id.term == leader.term => consensus::receive_propose(ctx, state, leader.node, &early, bus),
        Some(early) if early.id.term > leader.term => _ = state.consensus.early_proposals.insert(leader.node, early),
        _ => {}
    }
}

/// Discards the ViewChange vote and buffered proposal of a removed peer.
pub fn peer_deleted(state: &mut State, peer: NodeId) {
    state.consensus.given_up.remove(&peer);
    state.consensus.early_proposals.remove(&peer);
}

/// Whether a vote makes this node join the view change, although it has not timed out itself.
fn must_join(ctx: &Context<ItChain>, state: &State, from: NodeId, vote: &GivenUp) -> bool {
    let is_managed = ctx.rules.manages_members(&ctx.params);
    let counts = |node: &NodeId| !is_managed || state.members().contains(node);
    let gave_up = state.consensus.given_up.iter().filter(|(node, other)| counts(node) && other.term >= vote.term);
    // A leader whose change of members is stuck has no transactions to share, so nothing else starts this node's timeout.
    let has_resigned = is_managed
        && state.leader() == Some(from)
        && vote.height == state.blockchain.chain.height()
        && state.txpool.pool.is_empty();
    has_resigned || gave_up.count() > state.peers.table().iter().filter(|node| counts(node)).count() / 3
}

/// Whether the part of the leader timeout that has ended was its first, so that nothing has been repeated yet.
fn is_first_part(ctx: &Context<ItChain>, state: &State) -> bool {
    let whole_ms = ctx
        .rules
        .leader_timeout(&ctx.params, state.consensus.in_vain)
        .map_or(0, |leader_timeout| leader_timeout.min_ms);
    state.consensus.status_poll.timeout_left_ms == whole_ms - ctx.rules.repeat_interval_ms(&ctx.params, whole_ms)
}

/// Whether what this node waits for can still succeed, so that it is worth the rest of a long timeout.
fn may_only_be_slow(ctx: &Context<ItChain>, state: &State) -> bool {
    let votes = &state.consensus.given_up;
    if let Some(own) = votes.get(&ctx.me) {
        let agrees = |node| votes.get(&node).is_some_and(|vote| (vote.term, vote.next) == (own.term, own.next));
        return agrees(own.next) && membership::is_quorum(&ctx.rules, state, &agrees);
    }
    let is_waiting = |node| node == ctx.me || (state.is_connected(node) && !votes.contains_key(&node));
    state.consensus.round.as_ref().is_some_and(|round| !round.is_listening && is_waiting(round.id.proposer))
        && membership::is_quorum(&ctx.rules, state, &is_waiting)
}

/// Repeats the messages whose answers this node waits for, and asks whether the peers have finished without it.
fn repeat(ctx: &Context<ItChain>, state: &State, bus: &mut Bus<'_>) {
    let peers = others(ctx, state, ctx.me);
    bus.note(Note::RepeatsVotes);
    share_transactions(ctx, state, bus);
    if let Some(own) = state.consensus.given_up.get(&ctx.me) {
        bus.deliver_all(&peers, &Message::ViewChange(own.clone()));
        bus.publish(Topic::ConnectionProbe(own.next));
    } else {
        consensus::repeat_round(ctx, state, bus);
        bus.deliver_all(&peers, &status_poll::status_message(state, true));
    }
}

/// The next term to vote in, and its leader, which is one of the `candidates`.
fn next_view(ctx: &Context<ItChain>, state: &State, candidates: impl Iterator<Item = NodeId>) -> (Term, NodeId) {
    let earliest = election::next_term(ctx, state);
    let candidates: Vec<NodeId> = candidates.collect();
    if ctx.rules.takes_turns(&ctx.params) {
        // Nodes with different candidates skip different terms, but never split the votes of one.
        let terms = (earliest..=TERM_MAX).take(state.members().len());
        let mut views = terms.map(|term| (term, round_robin_leader(ctx, state, state.members().iter().copied(), term)));
        if let Some(view) = views.find(|(_, leader)| candidates.contains(leader)) {
            return view;
        }
    }
    let next = round_robin_leader(ctx, state, candidates.into_iter(), earliest);
    (membership::term_for(ctx, state, next, earliest), next)
}

/// The leader for `term` without an election: round-robin over the members in `among`, in name order.
fn round_robin_leader(
    ctx: &Context<ItChain>,
    state: &State,
    among: impl Iterator<Item = NodeId>,
    term: Term,
) -> NodeId {
    let order = ctx.roster.in_order(among.filter(|node| !membership::is_outsider(ctx, state, *node)).collect());
    let place = usize::try_from(term % order.len().max(1) as u64).unwrap_or(0);
    order.get(place).copied().unwrap_or(ctx.me)
}

fn enter_view(ctx: &Context<ItChain>, state: &mut State, leader: Leader, bus: &mut Bus<'_>) {
    let is_new = state.consensus.given_up.get(&ctx.me).is_some_and(|vote| vote.term <= leader.term);
    state.consensus.given_up.retain(|_, vote| vote.term > leader.term);
    let is_obsolete = |id: StateId| id.proposer != leader.node || id.term < leader.term;
    let drops = state.consensus.round.as_ref().is_some_and(|round| is_obsolete(round.id));
    if drops {
        state.consensus.round = None;
        bus.note(Note::DropsRound);
    }
    if (drops || is_new) && state.consensus.is_waiting {
        wait(ctx, state, true, bus);
    }
    let next = state.blockchain.chain.len();
    if leader.node == ctx.me
        && state.consensus.round.is_none()
        && let Some(lock) = state.consensus.promise.lock.as_ref().filter(|lock| lock.block.height == next)
    {
        bus.publish(Topic::BlockConsent(lock.block.clone()));
    }
}

fn has_sent(state: &State) -> bool {
    state.txpool.pool.values().any(|pooled| pooled.sent_to.is_some())
}

fn wait(ctx: &Context<ItChain>, state: &mut State, should_restart: bool, bus: &mut Bus<'_>) {
    let Some(leader_timeout) = ctx.rules.leader_timeout(&ctx.params, state.consensus.in_vain) else { return };
    if should_restart || !state.consensus.is_waiting {
        set_timer(ctx, state, leader_timeout.min_ms, bus);
    }
}

/// Starts the next part of a leader timeout that has `left_ms` to go.
fn set_timer(ctx: &Context<ItChain>, state: &mut State, left_ms: u32, bus: &mut Bus<'_>) {
    let part_ms = ctx.rules.repeat_interval_ms(&ctx.params, left_ms);
    state.consensus.is_waiting = true;
    state.consensus.status_poll.timeout_left_ms = left_ms - part_ms;
    bus.set_timer(Timer::View, Delay::exactly(part_ms));
}

/// Whether a quorum has voted for a view change to this term or a later one.
fn has_view_change_quorum(ctx: &Context<ItChain>, state: &State, term: Term) -> bool {
    if membership::applies(ctx) {
        // Only members repeat their votes, so a vote of another node is not worth waiting for.
        let has_voted = |node| state.consensus.given_up.get(&node).is_some_and(|vote| vote.term >= term);
        return membership::is_quorum(&ctx.rules, state, &|node| has_voted(node) || !state.members().contains(&node));
    }
    is_quorum(ctx, state, &|vote| vote.term >= term)
}

/// Whether the ViewChange votes that count are a quorum.
fn is_quorum(ctx: &Context<ItChain>, state: &State, counts: &dyn Fn(&GivenUp) -> bool) -> bool {
    let votes = &state.consensus.given_up;
    if membership::applies(ctx) {
        return membership::is_quorum(&ctx.rules, state, &|node| votes.get(&node).is_some_and(counts));
    }
    let quorum = ctx.rules.quorum(consensus::representatives(&ctx.rules, state).len());
    votes.values().filter(|vote| counts(vote)).count() >= quorum as usize
}

/// Asks the senders of later-term votes for their leader, whose announcement this node must have missed.
fn ask_for_missed_leader(state: &State, bus: &mut Bus<'_>) {
    let later = state.consensus.early.iter().filter(|(_, early)| early.id.term > state.term());
    let mut voters: Vec<NodeId> = later.map(|((voter, _), _)| *voter).collect();
    voters.dedup();
    if !voters.is_empty() {
        bus.deliver_all(&voters, &Message::RequestLeader);
    }
}

/// Broadcasts the pending transactions, because a node with an empty pool never times out on the leader.
fn share_transactions(ctx: &Context<ItChain>, state: &State, bus: &mut Bus<'_>) {
    let pool = state.txpool.pool.values().take(LIST_MAX);
    let transactions: Arc<[Transaction]> = pool.map(|pooled| pooled.transaction.clone()).collect();
    if !transactions.is_empty() {
        bus.note(Note::SharesTransactions(u32::try_from(transactions.len()).unwrap_or(u32::MAX)));
        bus.deliver_all(&others(ctx, state, ctx.me), &Message::Transactions(transactions));
    }
}

fn vote_in_new_term(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    let next = next_view(ctx, state, state.peers.table().iter().copied());
    vote_for_next(ctx, state, next, bus);
}

fn vote_for_next(ctx: &Context<ItChain>, state: &mut State, (term, next): (Term, NodeId), bus: &mut Bus<'_>) {
    bus.publish(Topic::LeaderVote(Ballot::new(term, Some(next))));
    state.consensus.in_vain = state.consensus.in_vain.saturating_add(1);
    bus.note(Note::VotesForNext { next, term });
    send_view_change(ctx, state, (term, next), bus);
    lead_if_chosen(ctx, state, term, bus);
}

fn send_view_change(ctx: &Context<ItChain>, state: &mut State, (term, next): (Term, NodeId), bus: &mut Bus<'_>) {
    let height = state.blockchain.chain.height();
    let lock = state.consensus.promise.lock.clone().filter(|lock| lock.block.height == height + 1).map(Box::new);
    let vote = GivenUp { term, next, height, lock };
    bus.deliver_all(&others(ctx, state, ctx.me), &Message::ViewChange(vote.clone()));
    state.consensus.given_up.insert(ctx.me, vote);
    wait(ctx, state, true, bus);
}

fn lead_if_chosen(ctx: &Context<ItChain>, state: &mut State, term: Term, bus: &mut Bus<'_>) {
    let is_for_me = |vote: &&GivenUp| vote.term == term && vote.next == ctx.me;
    let vote: Vec<&GivenUp> = state.consensus.given_up.values().filter(is_for_me).collect();
    let votes = u32::try_from(vote.len()).unwrap_or(u32::MAX);
    // A vote cast in this step is still queued on the bus and has not reached the ballot yet.
    let has_just_voted =
        state.consensus.given_up.get(&ctx.me).is_some_and(|vote| is_for_me(&vote)) && state.peers.ballot.term < term;
    let has_voted_so = has_just_voted || state.peers.ballot == Ballot::new(term, Some(ctx.me));
    if !has_voted_so || !membership::may_lead(ctx, state, term) || !is_quorum(ctx, state, &|vote| is_for_me(&vote)) {
        return;
    }
    let own = state.blockchain.chain.height();
    let ahead = state.consensus.given_up.iter().find(|(_, vote)| vote.height > own).map(|(node, _)| *node);
    let bound = vote.iter().filter_map(|vote| vote.lock.as_deref()).filter(|lock| lock.block.height == own + 1);
    let highest = bound.max_by_key(|lock| lock.term).cloned();
    let is_new = |lock: &Lock| state.consensus.promise.lock.as_ref().is_none_or(|own| own.term < lock.term);
    if let Some(lock) = highest.filter(is_new) {
        bus.note(Note::TakesOverLock(lock.block.seal));
        let promise = Promise { lock: Some(lock), ..Promise::clone(&state.consensus.promise) };
        consensus::set_promise(ctx, state, promise, bus);
    }
    let leader = Leader { term, node: ctx.me };
    bus.note(Note::WinsViewChange { votes });
    bus.publish(Topic::LeaderElected(leader));
    if let Some(node) = ahead {
        bus.publish(Topic::PeerAhead(node));
    }
}
