//! Term updates and role transitions (§5.1), with the timers and state that belong to each role.

use crate::Raft;
use crate::clients::answers::{await_pending, give_up_change};
use crate::clients::reads;
use crate::collections::SortedMap;
use crate::message::Timer;
use crate::node::{Context, Delay, Effects, NodeId};
use crate::note::Note;
use crate::numbers::Term;
use crate::state::{Role, State};
use crate::storage::disk::Write;

use super::transfer;

type Ctx = Context<Raft>;
type Out = Effects<Raft>;

/// The node's 1-based position in its initial cluster. Nodes outside that cluster come after all of its members.
pub fn position(ctx: &Ctx) -> usize {
    let index = ctx.cluster.iter().position(|node| *node == ctx.me);
    index.unwrap_or(ctx.cluster.len().max(ctx.me.index())) + 1
}

/// A timeout of at least `least_ms`, either randomized or staggered by the node's position.
pub fn waiting_time(ctx: &Ctx, least_ms: u32) -> Delay {
    ctx.rules.waiting_time(least_ms, &ctx.params, position(ctx))
}

/// The kind of message that carried a term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TermSource {
    /// RequestVote.
    Candidate,
    /// AppendEntries, InstallSnapshot or TimeoutNow.
    Leader,
    /// A response to one of this node's requests.
    Response,
}

/// If `term` is higher than the current term, adopts it and becomes a follower (§5.1). Returns whether it did.
pub fn update_term(ctx: &Ctx, state: &mut State, term: Term, source: TermSource, out: &mut Out) -> bool {
    if !ctx.rules.is_later_term(term, state.current_term) {
        return false;
    }
    let yields = match (state.role, source) {
        (_, TermSource::Response) if !ctx.rules.adopts_term_from_responses() => false,
        (Role::Leader, TermSource::Candidate) => ctx.rules.leader_heeds_candidates(),
        (Role::Leader, _) => ctx.rules.leader_yields(),
        (Role::Candidate | Role::PreCandidate, TermSource::Leader) => {
            ctx.rules.follows_heard_leader(state.current_term, term)
        }
        (Role::Candidate | Role::PreCandidate, _) => ctx.rules.candidate_yields(),
        (Role::Follower, TermSource::Candidate) => ctx.rules.follower_heeds_candidates(),
        (Role::Follower, _) => true,
    };
    if !yields {
        return false;
    }
    let was = state.role;
    out.note(Note::AdoptsTerm { was: state.current_term, now: term });
    state.current_term = term;
    if ctx.rules.frees_vote(was) {
        state.voted_for = None;
    }
    save_vote(ctx, state, out);
    become_follower(ctx, state, None, out);
    true
}

/// Persists the current term and vote.
pub fn save_vote(ctx: &Ctx, state: &State, out: &mut Out) {
    if ctx.rules.persists_vote() {
        out.save(Write::Vote { current_term: state.current_term, voted_for: state.voted_for });
    }
}

/// Becomes a follower of `leader`, which may be unknown. A node that is already a follower only records the leader.
pub fn become_follower(ctx: &Ctx, state: &mut State, leader: Option<NodeId>, out: &mut Out) {
    state.leader = leader;
    if state.role == Role::Follower {
        return;
    }
    if state.role == Role::Leader {
        await_pending(ctx, state, out);
    }
    leave_role(state, out);
    state.role = Role::Follower;
    if ctx.rules.forgets_vote() {
        state.voted_for = None;
        save_vote(ctx, state, out);
    }
    out.note(Note::BecomesFollower { leader });
    reset_election_timer(ctx, state, out);
}

/// Resets the election timer of a follower that is eligible for election.
pub fn reset_election_timer(ctx: &Ctx, state: &State, out: &mut Out) {
    if state.may_campaign(ctx.me)
        && let Some(timeout) = ctx.rules.election_timeout(&ctx.params, position(ctx))
    {
        out.set_timer(Timer::ElectionTimeout, timeout);
    }
}

/// Clears the timers and state of the current role: a candidate's votes, or a leader's progress and open requests.
pub fn leave_role(state: &mut State, out: &mut Out) {
    match state.role {
        Role::Follower => {
            out.cancel_timer(Timer::ElectionTimeout);
        }
        Role::PreCandidate | Role::Candidate => {
            out.cancel_timer(Timer::Candidacy);
            state.votes = SortedMap::new();
        }
        Role::Leader => {
            out.cancel_timer(Timer::Replicate);
            out.cancel_timer(Timer::Quorum);
            state.is_sticky = false;
            state.progress = SortedMap::new();
            state.catching_up = SortedMap::new();
            transfer::end(state, out);
            reads::give_up(state, out);
            give_up_change(state, "the leader stepped down during the membership change", out);
        }
    }
}

/// Follows the sender of an AppendEntries or InstallSnapshot, unless its term is stale. Returns whether the sender is
/// accepted as leader.
pub fn accept_leader(ctx: &Ctx, state: &mut State, from: NodeId, term: Term, out: &mut Out) -> bool {
    update_term(ctx, state, term, TermSource::Leader, out);
    if ctx.rules.is_stale(state.current_term, term) {
        if matches!(state.role, Role::Candidate | Role::PreCandidate) && ctx.rules.follows_any_leader() {
            become_follower(ctx, state, None, out);
        }
        return false;
    }
    match state.role {
        Role::Leader => return false,
        Role::Candidate | Role::PreCandidate if !ctx.rules.follows_heard_leader(state.current_term, term) => {
            return false;
        }
        Role::Candidate | Role::PreCandidate | Role::Follower => become_follower(ctx, state, Some(from), out),
    }
    // Set stickiness first, so that it expires before an election timeout of the same length.
    if ctx.rules.remembers_leader() {
        start_stickiness(ctx, state, out);
    }
    reset_election_timer(ctx, state, out);
    true
}

/// Makes a restarted node sticky, because it may have granted a lease just before it crashed (thesis §6.4.1).
pub fn restore_stickiness(ctx: &Ctx, state: &mut State, out: &mut Out) {
    if ctx.rules.begins_sticky(state.current_term > 0) {
        start_stickiness(ctx, state, out);
    }
}

/// Ignores vote requests for the minimum election timeout (thesis §4.2.3).
fn start_stickiness(ctx: &Ctx, state: &mut State, out: &mut Out) {
    state.is_sticky = true;
    out.set_timer(Timer::Sticky, Delay::exactly(ctx.params.no_leader_ms));
}

/// Ends leader stickiness.
pub fn end_stickiness(state: &mut State, out: &mut Out) {
    if state.is_sticky {
        state.is_sticky = false;
        out.cancel_timer(Timer::Sticky);
    }
}
