//! The RequestVote RPC: granting or refusing a vote, and recording the responses (§5.2, §5.4.1).

use crate::Raft;
use crate::message::{Message, RequestVote, RequestVoteResponse};
use crate::node::{Context, Effects, NodeId};
use crate::note::Note;
use crate::state::{Role, State};

use super::election::count_votes;
use super::roles::{TermSource, become_follower, reset_election_timer, save_vote, update_term};

type Ctx = Context<Raft>;
type Out = Effects<Raft>;

/// Handles a RequestVote or PreVote request (§5.2, §5.4.1).
pub fn handle_request_vote(ctx: &Ctx, state: &mut State, from: NodeId, request: &RequestVote, out: &mut Out) {
    if ctx.rules.is_disruptive(state.is_sticky, request.is_transfer) && request.term > state.current_term {
        out.note(Note::HeedsNoCandidate { candidate: from, leader: state.leader.filter(|leader| *leader != ctx.me) });
        return;
    }
    if request.is_pre_vote {
        let is_granted = request.term > state.current_term && is_up_to_date(ctx, state, request);
        out.note(Note::Would { vote_for: from, is_granted });
        respond(state, from, request, is_granted, out);
        return;
    }
    let (was, was_term) = (state.role, state.current_term);
    let adopts = update_term(ctx, state, request.term, TermSource::Candidate, out);
    if adopts && was == Role::Leader && ctx.rules.leader_grants_vote() {
        out.note(Note::GrantsAsLeader(from));
        return vote(ctx, state, from, request, out);
    }
    if adopts && matches!(was, Role::Candidate | Role::PreCandidate) && !ctx.rules.answers_when_yielding() {
        out.note(Note::YieldsSilently(from));
        return;
    }
    if ctx.rules.is_no_election(request.term) || ctx.rules.is_stale(state.current_term, request.term) {
        out.note(Note::StaleCandidate { candidate: from, term: request.term, own: was_term });
        if ctx.rules.answers_stale() {
            respond(state, from, request, false, out);
        }
    } else if matches!(state.role, Role::Candidate | Role::Leader) {
        // A candidate or leader has already voted for itself in this term.
        out.note(Note::VotedForItself { candidate: from });
        respond(state, from, request, false, out);
    } else if !ctx.rules.may_vote_for(state.voted_for, from) {
        out.note(Note::AlreadyVoted { candidate: from, voted_for: state.voted_for });
        respond(state, from, request, false, out);
    } else if !is_up_to_date(ctx, state, request) {
        out.note(Note::RefusesLog {
            candidate: from,
            own: (state.log.last_term(), state.log.last_index()),
            theirs: (request.last_log_term, request.last_log_index),
        });
        respond(state, from, request, false, out);
    } else {
        vote(ctx, state, from, request, out);
    }
}

fn is_up_to_date(ctx: &Ctx, state: &State, request: &RequestVote) -> bool {
    let own = (state.log.last_term(), state.log.last_index());
    ctx.rules.is_up_to_date(own, (request.last_log_term, request.last_log_index))
}

fn vote(ctx: &Ctx, state: &mut State, candidate: NodeId, request: &RequestVote, out: &mut Out) {
    if state.role == Role::PreCandidate {
        become_follower(ctx, state, None, out);
    }
    state.voted_for = Some(candidate);
    save_vote(ctx, state, out);
    out.note(Note::VotesFor(candidate));
    respond(state, candidate, request, true, out);
    if ctx.rules.resets_timer_on_vote() {
        reset_election_timer(ctx, state, out);
    }
}

fn respond(state: &State, to: NodeId, request: &RequestVote, vote_granted: bool, out: &mut Out) {
    // A granted vote carries the requested term; a refusal carries the voter's current term.
    let term = if vote_granted { request.term } else { state.current_term };
    let is_pre_vote = request.is_pre_vote;
    out.send(to, Message::RequestVoteResponse(RequestVoteResponse { term, vote_granted, is_pre_vote }));
}

/// Handles the response to a RequestVote or PreVote request.
pub fn handle_request_vote_response(
    ctx: &Ctx,
    state: &mut State,
    from: NodeId,
    response: &RequestVoteResponse,
    out: &mut Out,
) {
    let (role, asked) = match response.is_pre_vote {
        true => (Role::PreCandidate, ctx.rules.next_term(state.current_term)),
        false => (Role::Candidate, Some(state.current_term)),
    };
    if !response.vote_granted && update_term(ctx, state, response.term, TermSource::Response, out) {
        return;
    }
    if state.role != role {
        return out.note(Note::VoteIsLate { voter: from, granted: response.vote_granted });
    }
    if !state.membership().votes(from) {
        return out.note(Note::VoteOfStranger(from));
    }
    let is_refusal = !response.vote_granted && response.term <= state.current_term;
    if !asked.is_some_and(|asked| ctx.rules.counts_vote(asked, response.term)) && !is_refusal {
        return out.note(Note::VoteOfOtherTerm { voter: from, term: response.term });
    }
    // Responses can be reordered, so a refusal never overrides a granted vote.
    let vote = state.votes.get_or_insert_with(from, || false);
    *vote |= response.vote_granted;
    count_votes(ctx, state, out);
    // The note for the vote's consequence comes before the note for the vote.
    out.note(Note::CountsVote { voter: from, granted: response.vote_granted });
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::Timer;
    use crate::node::Event;
    use crate::tests::fixture::{Bench, sent};

    #[test]
    fn a_pre_candidate_can_still_vote() {
        let mut bench = Bench::new(3, 3, &[]);
        bench.state.current_term = 4;
        bench.event(Event::Timer(Timer::ElectionTimeout));
        assert_eq!((bench.state.role, bench.state.voted_for), (Role::PreCandidate, None));
        let request =
            RequestVote { term: 4, last_log_index: 0, last_log_term: 0, is_pre_vote: false, is_transfer: false };
        let effects = bench.receive(2, Message::RequestVote(request));
        let yes = RequestVoteResponse { term: 4, vote_granted: true, is_pre_vote: false };
        assert_eq!(sent(&effects), [(2, Message::RequestVoteResponse(yes))]);
        assert_eq!((bench.state.role, bench.state.voted_for), (Role::Follower, Some(NodeId(2))));
    }

    /// Delivers a vote request from node 2 for the next term, without a PreVote. Returns the vote, if there is a reply.
    fn request_vote(bench: &mut Bench) -> Option<bool> {
        let request = RequestVote {
            term: bench.state.current_term + 1,
            last_log_index: 9,
            last_log_term: 1,
            is_pre_vote: false,
            is_transfer: false,
        };
        let effects = bench.receive(2, Message::RequestVote(request));
        sent(&effects).into_iter().find_map(|(_, message)| match message {
            Message::RequestVoteResponse(response) => Some(response.vote_granted),
            _ => None,
        })
    }

    #[test]
    fn a_leader_with_a_majority_ignores_candidates_with_or_without_check_quorum() {
        for off in [&[][..], &["check_quorum"]] {
            let mut bench = Bench::leader(3, 3, off);
            assert_eq!(
                (request_vote(&mut bench), bench.state.role),
                (None, Role::Leader),
                "a majority has just elected it"
            );
            bench.event(Event::Timer(Timer::Quorum));
            bench.acknowledge(1, 1);
            bench.event(Event::Timer(Timer::Quorum));
            assert_eq!((request_vote(&mut bench), bench.state.role), (None, Role::Leader));
        }
        let mut bench = Bench::leader(3, 3, &["leader_stickiness"]);
        assert_eq!((request_vote(&mut bench), bench.state.role), (Some(true), Role::Follower));
    }

    #[test]
    fn an_isolated_leader_without_check_quorum_votes_for_candidates() {
        let mut bench = Bench::leader(3, 3, &["check_quorum"]);
        bench.event(Event::Timer(Timer::Quorum));
        bench.event(Event::Timer(Timer::Quorum));
        assert_eq!(bench.state.role, Role::Leader);
        assert_eq!((request_vote(&mut bench), bench.state.role), (Some(true), Role::Follower));
        assert!(!bench.state.is_sticky);
    }

    /// The first node as a candidate in term 1, with PreVote off.
    fn candidate(nodes: u16) -> Bench {
        let mut bench = Bench::new(nodes, nodes, &["pre_vote"]);
        bench.event(Event::Timer(Timer::ElectionTimeout));
        assert_eq!((bench.state.role, bench.state.current_term), (Role::Candidate, 1));
        bench
    }

    fn vote(bench: &mut Bench, from: u16, vote_granted: bool) {
        let response = RequestVoteResponse { term: 1, vote_granted, is_pre_vote: false };
        bench.receive(from, Message::RequestVoteResponse(response));
    }

    #[test]
    fn a_refusal_does_not_override_a_granted_vote() {
        let mut bench = candidate(5);
        vote(&mut bench, 1, true);
        vote(&mut bench, 1, false);
        assert_eq!(bench.state.votes.get(&NodeId(1)), Some(&true));
        vote(&mut bench, 2, false);
        vote(&mut bench, 2, true);
        assert_eq!(bench.state.role, Role::Leader, "its own vote and two more");
    }
}
