//! Leader election with RequestVote, VoteLeader and UpdateLeader, and leader rotation.

use crate::ItChain;
use crate::agreement::{membership, status_poll};
use crate::bus::Bus;
use crate::bus::topic::Topic;
use crate::ledger::disk::{Ballot, Write};
use crate::message::{Leader, Message, TERM_MAX, Term, Timer};
use crate::node::{Context, Delay, NodeId};
use crate::note::Note;
use crate::state::{Phase, State};

use super::known::{others, table_of};

/// Adopts a leader that was not announced by an election, and informs all peers except `from`.
pub fn follow_and_announce(ctx: &Context<ItChain>, state: &mut State, leader: Leader, from: NodeId, bus: &mut Bus<'_>) {
    follow(ctx, state, leader, bus);
    if ctx.rules.spreads_leader() {
        bus.deliver_all(&others(ctx, state, from), &Message::Table(table_of(state)));
    }
}

/// Handles the loss of the leader.
pub fn leader_deleted(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    state.peers.leader = None;
    if !ctx.rules.elects_on_loss() {
        bus.note(Note::StaysWithoutLeader);
    } else if ctx.rules.picks_smallest(state.peers.size()) {
        let smallest = state.peers.table().iter().copied().min_by_key(|node| ctx.roster.rank(*node));
        let node = smallest.unwrap_or(ctx.me);
        if membership::applies(ctx) {
            // The members that it cannot see may choose another leader, so the smallest only skips its timeout.
            begin(ctx, state, bus);
            if node == ctx.me {
                become_candidate(ctx, state, bus);
            }
            return;
        }
        bus.note(Note::PicksSmallest(node));
        let term = ctx.rules.stamp(next_term(ctx, state));
        follow_and_announce(ctx, state, Leader { term, node }, ctx.me, bus);
    } else {
        begin(ctx, state, bus);
    }
}

/// Starts an election. The node becomes a candidate after a random timeout.
pub fn begin(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    state.peers.phase = Phase::Ticking;
    if !ctx.rules.has_terms() {
        state.peers.ballot = Ballot::new(state.peers.ballot.term, None);
    }
    bus.note(Note::BeginsElection);
    wait(ctx, state, bus);
    let limit_ms =
        ctx.rules.grown_limit_ms(ctx.params.election_limit_ms, ctx.params.election(), state.peers.rounds_in_vain);
    bus.set_timer(Timer::ElectionLimit, Delay::exactly(limit_ms));
}

/// Handles the election timeout.
pub fn handle_timeout(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    match state.peers.phase {
        Phase::Normal => {}
        Phase::Ticking => become_candidate(ctx, state, bus),
        Phase::Candidate => {
            state.peers.phase = Phase::Ticking;
            state.peers.rounds_in_vain = state.peers.rounds_in_vain.saturating_add(1);
            bus.note(Note::GivesUpRound);
            wait(ctx, state, bus);
        }
    }
}

/// Handles the election deadline.
pub fn handle_deadline(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    if state.peers.phase == Phase::Normal {
        return;
    }
    bus.note(Note::ElectionFails);
    if ctx.rules.elects_again() {
        begin(ctx, state, bus);
    } else {
        state.peers.phase = Phase::Normal;
        bus.cancel_timer(Timer::Election);
    }
}

/// Handles a candidate's RequestVote.
pub fn request_vote(ctx: &Context<ItChain>, state: &mut State, from: NodeId, term: Term, bus: &mut Bus<'_>) {
    let peers = &state.peers;
    if !peers.table().contains(&from) || term > TERM_MAX {
        bus.note(Note::Stranger(from));
        return;
    }
    if peers.phase == Phase::Normal && peers.leader.is_some() {
        bus.note(Note::HasLeader { from, leader: state.leader() });
        if ctx.rules.informs_candidates() {
            bus.deliver(from, Message::Table(table_of(state)));
        }
        if ctx.rules.checks_leader()
            && let Some(leader) = state.leader().filter(|leader| ![ctx.me, from].contains(leader))
        {
            bus.publish(Topic::ConnectionCheck(leader));
        }
        return;
    }
    if membership::is_of_later_epoch(ctx, state, term) {
        bus.note(Note::LacksMembers(from));
        bus.publish(Topic::PeerAhead(from));
        return;
    }
    if membership::applies(ctx) && ctx.rules.is_over(term, ctx.rules.first_term()) {
        bus.note(Note::KnowsNoLeader(from));
        return;
    }
    let peers = &mut state.peers;
    if ctx.rules.is_over(term, peers.ballot.term) {
        bus.note(Note::TermIsOver { from, term, own: peers.ballot.term });
        return;
    }
    if ctx.rules.is_newer(term, peers.ballot.term) {
        peers.ballot = Ballot::new(term, None);
        peers.phase = Phase::Ticking;
    }
    if !ctx.rules.may_vote_for(peers.ballot, from) {
        bus.note(Note::HasVoted { from, voted_for: peers.ballot.voted_for });
        return;
    }
    peers.ballot = Ballot::new(peers.ballot.term, Some(from));
    bus.note(Note::VotesFor { candidate: from, term });
    save_ballot(ctx, state, bus);
    bus.deliver(from, Message::VoteLeader { term });
    wait(ctx, state, bus);
}

/// Handles a vote for this node.
pub fn vote_leader(ctx: &Context<ItChain>, state: &mut State, from: NodeId, term: Term, bus: &mut Bus<'_>) {
    let peers = &mut state.peers;
    if !peers.table().contains(&from) {
        bus.note(Note::Stranger(from));
        return;
    }
    // A late vote for the round just abandoned still counts, unless the node has since voted in another round.
    let is_candidate =
        peers.phase == Phase::Candidate || (peers.phase == Phase::Ticking && peers.ballot.voted_for == Some(ctx.me));
    if !is_candidate || ctx.rules.is_another(term, peers.ballot.term) {
        bus.note(Note::NotStanding(from));
        return;
    }
    let is_new = peers.votes.insert(from);
    peers.votes_counted = ctx.rules.count_votes(peers.votes.len(), peers.votes_counted);
    win_if_enough(ctx, state, bus);
    bus.note(if is_new { Note::CountsVote(from) } else { Note::CountsVoteAgain(from) });
}

/// Handles the announcement of an election's winner.
pub fn update_leader(ctx: &Context<ItChain>, state: &mut State, from: NodeId, leader: Leader, bus: &mut Bus<'_>) {
    if !state.peers.table().contains(&leader.node) || leader.term > TERM_MAX {
        bus.note(Note::UnknownLeader { from, leader: leader.node });
        return;
    }
    let has_voted_for = state.peers.ballot.voted_for == Some(leader.node);
    if ctx.rules.accepts_winner(has_voted_for, state.peers.leader, leader) {
        follow(ctx, state, leader, bus);
    } else {
        bus.note(Note::IgnoresWinner { winner: leader.node });
    }
}

/// Handles the leader reported in a peer's status message.
pub fn handle_reported_leader(
    ctx: &Context<ItChain>,
    state: &mut State,
    from: NodeId,
    leader: Leader,
    bus: &mut Bus<'_>,
) {
    let prefers = state.peers.leader.is_some_and(|own| ctx.rules.prefers(&ctx.roster, own, leader));
    if prefers && state.peers.table().contains(&leader.node) {
        bus.note(Note::AdoptsLeader { from, leader: leader.node });
        follow(ctx, state, leader, bus);
    } else {
        update_leader(ctx, state, from, leader, bus);
    }
}

/// Handles the rotation timer by passing leadership to the next node in order.
pub fn rotate(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    if state.leader() != Some(ctx.me) {
        return remind_leader(ctx, state, bus);
    }
    let is_eligible = |node: &NodeId| *node == ctx.me || !membership::is_outsider(ctx, state, *node);
    let eligible = state.peers.table().iter().copied().filter(is_eligible).collect();
    let Some(next) = ctx.rules.successor(&ctx.roster, &eligible, ctx.me) else {
        bus.note(Note::StaysInOffice);
        rotate_later(ctx, bus);
        return;
    };
    let term = membership::term_for(ctx, state, next, next_term(ctx, state));
    if membership::is_of_later_epoch(ctx, state, term) || membership::is_outsider(ctx, state, next) {
        // It has to fetch or make the block that says whose turn it is.
        return rotate_later(ctx, bus);
    }
    let leader = Leader { term: ctx.rules.stamp(term), node: next };
    bus.note(Note::HandsOn(next));
    install(ctx, state, leader, bus);
}

/// Tells a leader that has not been heard from that it leads, and asks for its status.
fn remind_leader(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    let Some(leader) = state.leader().filter(|_| state.peers.awaits_leader) else { return };
    bus.note(Note::RemindsLeader(leader));
    bus.deliver(leader, status_poll::status_message(state, true));
    bus.publish(Topic::ConnectionCheck(leader));
    await_leader(ctx, state, bus);
}

fn await_leader(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    let timeout_ms = ctx.rules.hand_over_timeout_ms(&ctx.params);
    state.peers.awaits_leader = timeout_ms.is_some();
    if let Some(timeout_ms) = timeout_ms {
        bus.set_timer(Timer::Rotate, Delay::exactly(timeout_ms));
    }
}

/// Ends the reminders if a message shows that the leader knows of its turn.
pub fn heard(state: &mut State, from: NodeId, message: &Message, bus: &mut Bus<'_>) {
    let claimed = match message {
        Message::Standing { leader, .. } => *leader,
        Message::Propose(proposal) => Some(Leader { term: proposal.id.term, node: from }),
        _ => return,
    };
    if state.peers.awaits_leader && state.leader() == Some(from) && claimed == state.peers.leader {
        state.peers.awaits_leader = false;
        bus.cancel_timer(Timer::Rotate);
    }
}

/// Records a view change vote, so that the node votes for no other leader in that term.
pub fn record_view_change_vote(ctx: &Context<ItChain>, state: &mut State, ballot: Ballot, bus: &mut Bus<'_>) {
    state.peers.ballot = ballot;
    save_ballot(ctx, state, bus);
}

/// Adopts a leader decided by this node, possibly itself, and announces it to all peers.
pub fn install(ctx: &Context<ItChain>, state: &mut State, leader: Leader, bus: &mut Bus<'_>) {
    bus.deliver_all(&others(ctx, state, ctx.me), &Message::UpdateLeader(leader));
    follow(ctx, state, leader, bus);
}

/// Adopts a leader and notifies the other components.
pub fn follow(ctx: &Context<ItChain>, state: &mut State, leader: Leader, bus: &mut Bus<'_>) {
    let peers = &mut state.peers;
    if peers.phase != Phase::Normal {
        peers.phase = Phase::Normal;
        peers.rounds_in_vain = 0;
        bus.cancel_timer(Timer::Election);
        bus.cancel_timer(Timer::ElectionLimit);
    }
    if peers.leader != Some(leader) {
        peers.leader = Some(leader);
        if leader.term > peers.ballot.term {
            peers.ballot = Ballot::new(leader.term, None);
            save_ballot(ctx, state, bus);
        }
        bus.note(if leader.node == ctx.me { Note::Leads(leader.term) } else { Note::Follows(leader) });
        if leader.node == ctx.me {
            rotate_later(ctx, bus);
        } else if leader.term != 1 {
            // A network's first leader has chosen itself.
            await_leader(ctx, state, bus);
        }
    }
    bus.publish(Topic::LeaderUpdated);
}

/// Sets the rotation timer even if the rule is off, so that switching it on takes effect in an idle network.
fn rotate_later(ctx: &Context<ItChain>, bus: &mut Bus<'_>) {
    bus.set_timer(Timer::Rotate, Delay::exactly(ctx.params.rotation_ms));
}

/// Persists the node's vote.
fn save_ballot(ctx: &Context<ItChain>, state: &State, bus: &mut Bus<'_>) {
    bus.save(&ctx.rules, Write::Ballot(state.peers.ballot));
}

/// One more than the highest term that the node has seen, and at least of its own epoch.
pub fn next_term(ctx: &Context<ItChain>, state: &State) -> Term {
    membership::carry_over(ctx, state, state.peers.ballot.term.max(state.term())).saturating_add(1).min(TERM_MAX)
}

/// Restarts the election timeout.
fn wait(ctx: &Context<ItChain>, state: &State, bus: &mut Bus<'_>) {
    bus.set_timer(Timer::Election, ctx.rules.grown(ctx.params.election(), state.peers.rounds_in_vain));
}

fn become_candidate(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    let term = ctx.rules.stamp(membership::term_for(ctx, state, ctx.me, next_term(ctx, state)));
    if !membership::may_lead(ctx, state, term) {
        return ask_for_leader(ctx, state, bus);
    }
    let peers = &mut state.peers;
    peers.phase = Phase::Candidate;
    peers.ballot = Ballot::new(term, ctx.rules.own_vote(ctx.me));
    if ctx.rules.counts_per_round() {
        peers.votes.clear();
        peers.votes_counted = 0;
    }
    bus.note(Note::Stands(term));
    save_ballot(ctx, state, bus);
    bus.deliver_all(&others(ctx, state, ctx.me), &Message::RequestVote { term });
    wait(ctx, state, bus);
    win_if_enough(ctx, state, bus);
}

/// Takes the place of a candidacy. No node votes in term 0, but one that has a leader reports it and checks on it.
fn ask_for_leader(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    bus.note(Note::CannotStand);
    bus.deliver_all(&others(ctx, state, ctx.me), &Message::RequestVote { term: 0 });
    state.peers.rounds_in_vain = state.peers.rounds_in_vain.saturating_add(1);
    wait(ctx, state, bus);
}

fn win_if_enough(ctx: &Context<ItChain>, state: &mut State, bus: &mut Bus<'_>) {
    let has_voted = |node| node == ctx.me || state.peers.votes.contains(&node);
    let is_elected = || {
        membership::may_lead(ctx, state, state.peers.ballot.term)
            && membership::is_majority(&ctx.rules, state, &has_voted)
    };
    if membership::applies(ctx) && !is_elected() {
        return;
    }
    // The table may list any number of peers that have left, but a majority of the members is enough.
    let counts_table = !ctx.rules.manages_members(&ctx.params) || !ctx.rules.elects_by_majority();
    if counts_table && state.peers.votes_counted < ctx.rules.votes_needed(state.peers.size()) {
        return;
    }
    let leader = Leader { term: state.peers.ballot.term, node: ctx.me };
    bus.note(Note::WinsElection { votes: state.peers.votes_counted });
    install(ctx, state, leader, bus);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Timer;
    use crate::message::PlTable;
    use crate::node::Event;
    use crate::tests::fixture::{Bench, notes, sent};

    /// The first of `nodes` nodes, just after losing its leader, the last node.
    fn leaderless(nodes: u16, off: &[&str]) -> Bench {
        let mut bench = Bench::leader(nodes, off);
        let lost = Leader { term: 2, node: NodeId(nodes - 1) };
        bench.state.peers.leader = Some(lost);
        bench.state.peers.ballot = Ballot::new(lost.term, None);
        bench.disconnect(nodes - 1);
        bench
    }

    /// Like [`leaderless`], after the election timeout: a candidate in term 3 that has requested all votes.
    fn candidate(nodes: u16, off: &[&str]) -> Bench {
        let mut bench = leaderless(nodes, off);
        let term = if bench.ctx.rules.has_terms() { 3 } else { 0 };
        let asked: Vec<(u16, Message)> = (1..nodes - 1).map(|peer| (peer, Message::RequestVote { term })).collect();
        assert_eq!(sent(&bench.event(Event::Timer(Timer::Election))), asked);
        assert_eq!(bench.state.peers.phase, Phase::Candidate);
        bench
    }

    #[test]
    fn node_votes_for_one_candidate_and_repeats_that_vote() {
        let mut bench = leaderless(6, &[]);
        let request = Message::RequestVote { term: 3 };
        assert_eq!(sent(&bench.receive(1, request.clone())), [(1, Message::VoteLeader { term: 3 })]);
        let voted = bench.state.clone();
        assert_eq!(sent(&bench.receive(1, request.clone())), [(1, Message::VoteLeader { term: 3 })]);
        assert_eq!(bench.state, voted, "a duplicate request changes nothing");
        assert_eq!(bench.ignores(2, request), Note::HasVoted { from: NodeId(2), voted_for: Some(NodeId(1)) });
        assert_eq!(bench.disk.ballot, Ballot::new(3, Some(NodeId(1))));
    }

    #[test]
    fn invalid_vote_request_is_ignored_with_a_note() {
        let mut bench = leaderless(6, &[]);
        let too_late = Message::RequestVote { term: TERM_MAX + 1 };
        assert_eq!(bench.ignores(1, too_late), Note::Stranger(NodeId(1)));
        assert_eq!(bench.ignores(5, Message::RequestVote { term: 3 }), Note::NotConnected(NodeId(5)));
        bench.receive(1, Message::RequestVote { term: 7 });
        let over = Note::TermIsOver { from: NodeId(2), term: 6, own: 7 };
        assert_eq!(bench.ignores(2, Message::RequestVote { term: 6 }), over);
        bench.state.peers.remove(NodeId(2));
        assert_eq!(bench.ignores(2, Message::RequestVote { term: 8 }), Note::Stranger(NodeId(2)));
    }

    #[test]
    fn node_with_a_leader_refuses_to_vote_and_reports_the_leader() {
        let request = Message::RequestVote { term: 9 };
        let has_leader = Note::HasLeader { from: NodeId(2), leader: Some(NodeId(1)) };
        let mut bench = Bench::follower(5, &[]);
        let before = bench.state.clone();
        let answer = sent(&bench.receive(2, request.clone()));
        assert_eq!(answer, [(2, Message::Table(table_of(&before)))]);
        assert_eq!(bench.state.peers, before.peers);
        assert!(bench.state.gateway.dialling.contains(&NodeId(1)), "it checks on its leader");
        assert_eq!(Bench::follower(5, &["tell_candidates", "check_leader"]).ignores(2, request), has_leader);
    }

    #[test]
    fn lost_leader_is_not_accepted_until_reconnected() {
        let mut bench = candidate(6, &[]);
        let leader = Some(Leader { term: 2, node: NodeId(5) });
        let peers = [1, 5].map(|node| crate::message::Listed::of(NodeId(node)));
        let table = Message::Table(PlTable { leader, peers: peers.into() });
        let effects = bench.receive(1, table.clone());
        assert!(notes(&effects).contains(&Note::Dials(NodeId(5))), "it is dialled");
        assert_eq!((bench.state.leader(), bench.state.peers.phase), (None, Phase::Candidate));
        bench.connect(5);
        bench.receive(5, table);
        assert_eq!((bench.state.leader(), bench.state.peers.phase), (Some(NodeId(5)), Phase::Normal));
    }

    #[test]
    fn smaller_name_wins_between_leaders_of_the_same_term() {
        let says = |leader| Message::Standing { leader: Some(leader), height: 0, is_asking: false };
        let rival = |node| Leader { term: 2, node: NodeId(node) };
        let led_by = |node, off: &[&str]| {
            let mut bench = Bench::leader(5, off);
            bench.state.peers.leader = Some(rival(node));
            bench
        };
        let mut bench = led_by(2, &[]);
        bench.receive(3, says(rival(1)));
        assert_eq!(bench.state.peers.leader, Some(rival(1)));
        bench.receive(3, says(rival(2)));
        assert_eq!(bench.state.peers.leader, Some(rival(1)), "the larger name loses");
        let mut without = led_by(2, &["leader_by_term"]);
        without.receive(3, says(rival(1)));
        assert_eq!(without.state.peers.leader, Some(rival(2)));
    }

    #[test]
    fn majority_elects_a_leader_that_announces_itself() {
        let mut bench = candidate(7, &[]);
        assert_eq!(sent(&bench.receive(1, Message::VoteLeader { term: 3 })), []);
        assert_eq!(bench.ignores(1, Message::VoteLeader { term: 3 }), Note::CountsVoteAgain(NodeId(1)));
        assert_eq!(bench.ignores(2, Message::VoteLeader { term: 2 }), Note::NotStanding(NodeId(2)));
        bench.receive(2, Message::VoteLeader { term: 3 });
        let leader = Leader { term: 3, node: NodeId(0) };
        let announcements = sent(&bench.receive(3, Message::VoteLeader { term: 3 }));
        assert_eq!(announcements, [1, 2, 3, 4, 5].map(|peer| (peer, Message::UpdateLeader(leader))));
        assert_eq!((bench.state.peers.leader, bench.state.peers.phase), (Some(leader), Phase::Normal));
        assert_eq!(bench.ignores(4, Message::VoteLeader { term: 3 }), Note::NotStanding(NodeId(4)));
    }

    #[test]
    fn first_implementation_elects_a_leader_on_duplicate_votes() {
        let built = ["majority", "terms", "count_anew", "agreed_members"];
        let mut bench = candidate(5, &built);
        for _ in 0..2 {
            bench.receive(1, Message::VoteLeader { term: 0 });
            assert_eq!(bench.state.leader(), None);
        }
        bench.receive(1, Message::VoteLeader { term: 0 });
        assert_eq!((bench.state.leader(), bench.state.peers.votes.len()), (Some(NodeId(0)), 1));
    }

    #[test]
    fn round_without_a_majority_is_retried() {
        let mut bench = candidate(6, &[]);
        bench.receive(1, Message::VoteLeader { term: 3 });
        assert_eq!(notes(&bench.event(Event::Timer(Timer::Election))), [Note::GivesUpRound]);
        assert_eq!(notes(&bench.event(Event::Timer(Timer::Election)))[0], Note::Stands(4));
        assert!(bench.state.peers.votes.is_empty(), "votes of term 3 do not count in term 4");
    }

    /// The range of the last election timeout set by these effects.
    fn waits_ms(effects: &[crate::node::Effect<ItChain>]) -> Option<(u32, u32)> {
        effects.iter().rev().find_map(|effect| match effect {
            crate::node::Effect::SetTimer { timer: Timer::Election, after } => Some((after.min_ms, after.max_ms)),
            _ => None,
        })
    }

    #[test]
    fn election_timeout_backs_off_until_there_is_a_leader() {
        let mut bench = candidate(6, &[]);
        let round = |bench: &mut Bench| {
            let gives_up = bench.event(Event::Timer(Timer::Election));
            bench.event(Event::Timer(Timer::Election));
            waits_ms(&gives_up).expect("it waits")
        };
        assert_eq!([round(&mut bench), round(&mut bench)], [(300, 598), (600, 1_196)]);
        let limit = bench.event(Event::Timer(Timer::ElectionLimit));
        assert_eq!(waits_ms(&limit), Some((600, 1_196)), "another election waits as long");
        bench.receive(1, Message::UpdateLeader(Leader { term: 9, node: NodeId(1) }));
        assert_eq!(bench.state.peers.rounds_in_vain, 0);
        let mut original = candidate(6, &["grow_waits"]);
        assert_eq!([round(&mut original), round(&mut original)], [(150, 299), (150, 299)]);
    }

    #[test]
    fn a_vote_that_comes_after_the_round_was_given_up_counts() {
        let mut bench = candidate(5, &[]);
        bench.receive(1, Message::VoteLeader { term: 3 });
        bench.event(Event::Timer(Timer::Election));
        assert_eq!(bench.state.peers.phase, Phase::Ticking);
        bench.receive(2, Message::VoteLeader { term: 3 });
        assert_eq!(bench.state.peers.leader, Some(Leader { term: 3, node: NodeId(0) }));
        // It does not count if the node has since voted for another candidate.
        let mut bench = candidate(6, &[]);
        bench.receive(4, Message::RequestVote { term: 4 });
        assert_eq!(bench.ignores(2, Message::VoteLeader { term: 4 }), Note::NotStanding(NodeId(2)));
    }

    #[test]
    fn the_limit_ends_an_election_or_begins_another() {
        let mut original = candidate(6, &["elect_again"]);
        assert_eq!(notes(&original.event(Event::Timer(Timer::ElectionLimit))), [Note::ElectionFails]);
        assert_eq!((original.state.peers.phase, original.state.leader()), (Phase::Normal, None));
        let mut bench = candidate(6, &[]);
        assert_eq!(
            notes(&bench.event(Event::Timer(Timer::ElectionLimit))),
            [Note::ElectionFails, Note::BeginsElection]
        );
        assert_eq!(bench.state.peers.phase, Phase::Ticking);
        let mut follower = Bench::follower(5, &[]);
        assert_eq!(notes(&follower.event(Event::Timer(Timer::ElectionLimit))), [], "a stale deadline is ignored");
    }

    #[test]
    fn a_winner_is_followed_unless_it_is_unknown_or_of_an_older_term() {
        let mut bench = leaderless(6, &[]);
        let unknown = Leader { term: 3, node: NodeId(5) };
        let refused = Note::UnknownLeader { from: NodeId(1), leader: NodeId(5) };
        assert_eq!(bench.ignores(1, Message::UpdateLeader(unknown)), refused);
        let senseless = Leader { term: TERM_MAX + 1, node: NodeId(1) };
        let refused = Note::UnknownLeader { from: NodeId(1), leader: NodeId(1) };
        assert_eq!(bench.ignores(1, Message::UpdateLeader(senseless)), refused);
        let winner = Leader { term: 3, node: NodeId(1) };
        bench.receive(1, Message::UpdateLeader(winner));
        assert_eq!((bench.state.peers.leader, bench.state.peers.phase), (Some(winner), Phase::Normal));
        let older = Message::UpdateLeader(Leader { term: 2, node: NodeId(2) });
        assert_eq!(bench.ignores(2, older), Note::IgnoresWinner { winner: NodeId(2) });
        let other = Message::UpdateLeader(Leader { term: 3, node: NodeId(2) });
        assert_eq!(bench.ignores(2, other), Note::IgnoresWinner { winner: NodeId(2) });
        let before = bench.state.clone();
        assert_eq!(sent(&bench.receive(1, Message::UpdateLeader(winner))), []);
        assert_eq!(bench.state, before, "a duplicate changes nothing");
    }

    #[test]
    fn original_design_follows_the_winner_only_after_voting_for_it() {
        let off = ["accept_winner", "terms"];
        let update = Message::UpdateLeader(Leader { term: 0, node: NodeId(2) });
        let mut bench = leaderless(6, &off);
        bench.receive(1, Message::RequestVote { term: 0 });
        assert_eq!(bench.ignores(2, update.clone()), Note::IgnoresWinner { winner: NodeId(2) });
        let mut bench = leaderless(6, &off);
        bench.receive(2, Message::RequestVote { term: 0 });
        bench.receive(2, update);
        assert_eq!(bench.state.leader(), Some(NodeId(2)));
    }

    #[test]
    fn below_four_the_smallest_leads_and_says_so() {
        assert_eq!(leaderless(4, &[]).state.peers.phase, Phase::Candidate, "among members it needs votes");
        let bench = leaderless(4, &["agreed_members"]);
        let leader = Some(Leader { term: 3, node: NodeId(0) });
        assert_eq!((bench.state.peers.size(), bench.state.peers.leader), (3, leader));
        assert_eq!(leaderless(5, &[]).state.peers.phase, Phase::Ticking);
        assert_eq!(leaderless(4, &["elect_on_loss"]).state.leader(), None);
    }
}
