//! Step-level tests of consensus rounds, block sync and view changes.

use super::fixture::{Bench, notes, sent};
use crate::ledger::block::Cover;
use crate::ledger::disk::Ballot;
use crate::ledger::transaction::TransactionId;
use crate::message::GivenUp;
use crate::message::Lock;
use crate::message::Propose;
use crate::message::Stage;
use crate::message::StateId;
use crate::node::NodeId;
use crate::presentation::explain;
use crate::*;
use consensus_lab_testing::bench::timers;

/// A proposal from the leader (node 1, term 2) for the next height plus `higher`.
fn proposal(bench: &Bench, call: &str, higher: u64) -> Propose {
    let last = bench.state.blockchain.chain.last().expect("there is a genesis");
    let id = |serial| TransactionId { publisher: NodeId(1), serial };
    let behind = |before: &Block, serial, call: &str| {
        let transactions = Arc::from([Transaction { id: id(serial), call: Call::new(call, &[]) }]);
        Block::behind(before, transactions, NodeId(1), Cover::All)
    };
    let before = (0..higher).fold(Block::clone(last), |before, serial| behind(&before, serial + 1, "initA"));
    let block = Arc::new(behind(&before, higher + 1, call));
    let representatives = bench.state.peers.table().iter().copied().collect();
    let id = StateId { height: block.height, term: 2, proposer: NodeId(1) };
    Propose { id, representatives, block, voted_in: None }
}

fn vote(stage: Stage, proposal: &Propose) -> Message {
    Message::Vote { stage, id: proposal.id, seal: Some(proposal.block.seal) }
}

/// The kinds of the messages among effects, each once.
fn kinds(effects: &[crate::node::Effect<ItChain>]) -> Vec<&'static str> {
    let mut kinds: Vec<&str> = sent(effects).iter().map(|(_, message)| explain::kind(message)).collect();
    kinds.dedup();
    kinds
}

#[test]
fn syncing_node_stages_agreed_blocks_without_voting() {
    let mut bench = Bench::follower(4, &[]);
    let two = proposal(&bench, "incA", 1);
    assert_eq!(kinds(&bench.receive(1, Message::Propose(Box::new(two.clone())))), ["RequestHeight"]);
    for peer in [1, 2, 3] {
        assert_eq!(sent(&bench.receive(peer, vote(Stage::Prevote, &two))), []);
    }
    assert_eq!(bench.state.consensus.promise.lock, None);
    for peer in [1, 2, 3] {
        bench.receive(peer, vote(Stage::PreCommit, &two));
    }
    assert_eq!(bench.state.blockchain.staged.keys().copied().collect::<Vec<u64>>(), [2]);
    bench.receive(1, Message::Height(1));
    let one = Arc::new(Block::clone(&proposal(&bench, "initA", 0).block));
    bench.receive(1, Message::Block { height: 1, block: Some(one) });
    assert_eq!((bench.state.blockchain.chain.height(), bench.disk.chain.height()), (2, 2));
    assert_eq!(bench.state.ivm.counter(), Some(1));
}

#[test]
fn own_vote_counts_once_it_is_durable() {
    let mut bench = Bench::follower(4, &[]);
    bench.ctx.is_disk_slow = true;
    let block = proposal(&bench, "initA", 0);
    bench.receive(1, propose(&block));
    let heights = |bench: &Bench| bench.state.blockchain.chain.height();
    for (stage, peers) in [(Stage::Prevote, &[1, 2, 3][..]), (Stage::PreCommit, &[1, 2])] {
        peers.iter().for_each(|peer| _ = bench.receive(*peer, vote(stage, &block)));
    }
    assert_eq!(heights(&bench), 0, "two of four are not a quorum, and its own vote may still be lost");
    let other = StateId { height: 2, ..block.id };
    bench.event(Event::Timer(Timer::OwnVote(Stage::PreCommit, other)));
    assert_eq!(heights(&bench), 0, "a vote for something else");
    bench.event(Event::Timer(Timer::OwnVote(Stage::PreCommit, block.id)));
    assert_eq!(heights(&bench), 1);
}

#[test]
fn without_staging_a_syncing_node_ignores_proposals() {
    let mut bench = Bench::follower(4, &["stage_while_syncing"]);
    let two = proposal(&bench, "incA", 1);
    bench.receive(1, Message::Propose(Box::new(two)));
    assert_eq!(bench.state.consensus.round, None);
}

fn propose(proposal: &Propose) -> Message {
    Message::Propose(Box::new(proposal.clone()))
}

fn gives_up(term: Term, next: u16, lock: Option<&Lock>) -> Message {
    Message::ViewChange(GivenUp { term, next: NodeId(next), height: 0, lock: lock.cloned().map(Box::new) })
}

/// The term and candidate of the first ViewChange sent.
fn view_change_vote(effects: &[crate::node::Effect<ItChain>]) -> Option<(Term, u16)> {
    sent(effects).into_iter().find_map(|(_, message)| match message {
        Message::ViewChange(said) => Some((said.term, said.next.0)),
        _ => None,
    })
}

/// The leader timeout, if these effects restart it.
fn leader_timeout_ms(effects: &[crate::node::Effect<ItChain>]) -> Option<u32> {
    effects.iter().rev().find_map(|effect| match effect {
        crate::node::Effect::SetTimer { timer: Timer::View, after } => Some(after.min_ms),
        _ => None,
    })
}

/// A follower of node 1 that has seen a quorum of Prevotes and holds a lock.
fn locked(call: &str) -> (Bench, Propose) {
    let mut bench = Bench::follower(4, &[]);
    let one = proposal(&bench, call, 0);
    assert_eq!(kinds(&bench.receive(1, propose(&one))), ["Prevote"]);
    bench.receive(1, vote(Stage::Prevote, &one));
    assert_eq!(kinds(&bench.receive(2, vote(Stage::Prevote, &one))), ["PreCommit"]);
    let lock = bench.disk.promise.lock.as_ref().expect("it holds a lock");
    assert_eq!((lock.term, lock.block.seal), (2, one.block.seal));
    (bench, one)
}

#[test]
fn second_proposal_for_a_round_is_ignored() {
    let mut bench = Bench::follower(4, &[]);
    let (one, other) = (proposal(&bench, "incA", 0), proposal(&bench, "initA", 0));
    bench.receive(1, propose(&one));
    let expected = Note::TwoProposals { from: NodeId(1), one: one.block.seal, other: other.block.seal };
    assert_eq!(bench.ignores(1, propose(&other)), expected);
}

#[test]
fn a_vote_for_another_block_or_a_second_one_brings_no_quorum() {
    let mut bench = Bench::follower(4, &[]);
    let (one, other) = (proposal(&bench, "incA", 0), proposal(&bench, "initA", 0));
    bench.receive(1, propose(&one));
    bench.receive(1, vote(Stage::Prevote, &one));
    assert_eq!(
        bench.ignores(1, vote(Stage::Prevote, &one)),
        Note::VotedAlready { from: NodeId(1), stage: Stage::Prevote }
    );
    assert_eq!(sent(&bench.receive(2, vote(Stage::Prevote, &other))), []);
    assert_eq!(kinds(&bench.receive(3, vote(Stage::Prevote, &one))), ["PreCommit"]);
}

#[test]
fn votes_from_non_members_do_not_count() {
    let counts = |bench: &Bench| {
        let round = bench.state.consensus.round.as_ref().expect("there is a proposal");
        round.prevotes.contains_key(&NodeId(4))
    };
    // Node 4 is a participant of the round but has been removed from the peer table.
    let mut bench = Bench::follower(5, &[]);
    let one = proposal(&bench, "incA", 0);
    bench.receive(1, propose(&one));
    let mut removed = bench.clone();
    removed.state.peers.remove(NodeId(4));
    removed.receive(4, vote(Stage::Prevote, &one));
    assert!(!counts(&removed));
    bench.receive(4, vote(Stage::Prevote, &one));
    assert!(counts(&bench));
    // Node 4 is a peer but not a participant.
    let mut bench = Bench::follower(5, &[]);
    let few: Arc<[NodeId]> = (0..4).map(NodeId).collect();
    bench.receive(1, propose(&Propose { representatives: few, ..one.clone() }));
    bench.receive(4, vote(Stage::Prevote, &one));
    assert!(!counts(&bench));
}

#[test]
fn a_vote_that_comes_twice_before_its_proposal_is_kept_once() {
    let mut bench = Bench::follower(4, &[]);
    let (one, other) = (proposal(&bench, "incA", 0), proposal(&bench, "initA", 0));
    bench.receive(2, vote(Stage::Prevote, &one));
    let again = Note::VotedAlready { from: NodeId(2), stage: Stage::Prevote };
    assert_eq!(bench.ignores(2, vote(Stage::Prevote, &one)), again);
    assert_eq!(bench.ignores(2, vote(Stage::Prevote, &other)), again, "nor is it exchanged for another");
}

#[test]
fn locked_node_votes_for_another_block_only_after_a_later_quorum() {
    let (mut bench, one) = locked("incA");
    bench.receive(2, Message::UpdateLeader(Leader { term: 3, node: NodeId(2) }));
    assert_eq!(bench.state.consensus.round, None);
    let id = StateId { height: 1, term: 3, proposer: NodeId(2) };
    let other = Propose { id, ..proposal(&bench, "initA", 0) };
    for voted_in in [None, Some(1), Some(2)] {
        let message = propose(&Propose { voted_in, ..other.clone() });
        assert_eq!(bench.ignores(2, message), Note::VotedOtherwise(id));
    }
    let same = Propose { id, voted_in: Some(2), ..one };
    assert_eq!(kinds(&bench.clone().receive(2, propose(&same))), ["Prevote"]);
    assert_eq!(kinds(&bench.receive(2, propose(&Propose { voted_in: Some(3), ..other }))), ["Prevote"]);
}

#[test]
fn node_never_votes_in_an_earlier_term() {
    let mut bench = Bench::follower(4, &[]);
    let (one, other) = (proposal(&bench, "incA", 0), proposal(&bench, "initA", 0));
    bench.receive(2, Message::UpdateLeader(Leader { term: 3, node: NodeId(2) }));
    let later = StateId { height: 1, term: 3, proposer: NodeId(2) };
    bench.receive(2, propose(&Propose { id: later, ..one }));
    // Node 1 becomes leader again, and a delayed proposal from its first term arrives.
    bench.receive(1, Message::UpdateLeader(Leader { term: 6, node: NodeId(1) }));
    assert_eq!(bench.ignores(1, propose(&other)), Note::OldProposal(other.id));
    // After a crash, the node restores its vote from disk.
    let (state, _) = crate::node::start(&bench.ctx, &bench.disk);
    bench.state = state;
    for peer in 1..4 {
        bench.connect(peer);
    }
    bench.receive(1, Message::LeaderDelivery(Leader { term: 2, node: NodeId(1) }));
    assert_eq!(bench.state.leader(), Some(NodeId(1)));
    assert_eq!(bench.ignores(1, propose(&other)), Note::VotedOtherwise(other.id));
}

#[test]
fn proposal_is_buffered_until_its_leader_is_announced() {
    let mut bench = Bench::follower(4, &[]);
    let early = Propose { id: StateId { height: 1, term: 3, proposer: NodeId(2) }, ..proposal(&bench, "incA", 0) };
    let effects = bench.receive(2, propose(&early));
    assert_eq!((&notes(&effects)[..], kinds(&effects)), (&[Note::EarlyProposal(NodeId(2))][..], vec!["RequestLeader"]));
    let news = Leader { term: 3, node: NodeId(2) };
    assert_eq!(kinds(&bench.clone().receive(2, Message::UpdateLeader(news))), ["Prevote"]);
    // If the announcement is lost, the reply to RequestLeader has the same effect.
    assert_eq!(kinds(&bench.receive(2, Message::LeaderDelivery(news))), ["Prevote"]);
    let mut bench = Bench::follower(4, &["look_again"]);
    let leader = Some(NodeId(1));
    assert_eq!(bench.ignores(2, propose(&early)), Note::InvalidLeader { from: NodeId(2), leader });
}

#[test]
fn a_former_leader_that_still_proposes_hears_who_leads() {
    let mut bench = Bench::follower(4, &[]);
    let one = proposal(&bench, "incA", 0);
    let news = Leader { term: 3, node: NodeId(2) };
    bench.receive(2, Message::UpdateLeader(news));
    assert_eq!(sent(&bench.receive(1, propose(&one))), [(1, Message::UpdateLeader(news))]);
}

#[test]
fn leader_with_a_small_table_cannot_shrink_the_quorum() {
    let mut bench = Bench::follower(10, &[]);
    let few: Arc<[NodeId]> = (0..4).map(NodeId).collect();
    let one = Propose { representatives: few, ..proposal(&bench, "incA", 0) };
    bench.receive(1, propose(&one));
    for peer in 1..4 {
        assert_eq!(sent(&bench.receive(peer, vote(Stage::Prevote, &one))), []);
    }
    assert_eq!(bench.state.consensus.promise.lock, None);
}

#[test]
fn lone_view_change_keeps_its_term_and_shares_transactions() {
    let mut bench = Bench::follower(4, &[]);
    bench.ask("tx incA");
    assert_eq!(kinds(&bench.event(Event::Timer(Timer::Batch))), ["SendTransactions"]);
    for _ in 0..3 {
        let effects = bench.event(Event::Timer(Timer::View));
        assert_eq!(kinds(&effects), ["SendTransactions", "ViewChange"]);
        assert_eq!((view_change_vote(&effects), leader_timeout_ms(&effects)), (Some((3, 3)), Some(3_000)));
    }
    // Two peers vote the same way, but the candidate does nothing.
    bench.receive(1, gives_up(3, 3, None));
    bench.receive(2, gives_up(3, 3, None));
    // Term 4 belongs to node 0, whichever peers have voted.
    let effects = bench.event(Event::Timer(Timer::View));
    assert_eq!(
        (view_change_vote(&effects), leader_timeout_ms(&effects)),
        (Some((4, 0)), Some(6_000)),
        "the next one has more time"
    );
    assert_eq!(bench.disk.ballot, Ballot::new(4, Some(NodeId(0))));
}

#[test]
fn idle_node_joins_a_view_change_backed_by_more_than_a_third() {
    let mut bench = Bench::follower(4, &[]);
    assert_eq!(sent(&bench.receive(2, gives_up(5, 1, None))), []);
    assert_eq!(view_change_vote(&bench.receive(3, gives_up(5, 1, None))), Some((5, 1)));
}

#[test]
fn view_change_vote_counts_only_from_a_peer_for_a_future_term() {
    let mut bench = Bench::follower(5, &[]);
    let said = |bench: &Bench, peer| bench.state.consensus.given_up.get(&NodeId(peer)).map(|said| said.term);
    bench.receive(3, gives_up(5, 1, None));
    bench.receive(3, gives_up(4, 1, None));
    assert_eq!(said(&bench, 3), Some(5), "a delayed older vote is ignored");
    let leader = Leader { term: 2, node: NodeId(1) };
    assert_eq!(sent(&bench.receive(2, gives_up(2, 3, None))), [(2, Message::UpdateLeader(leader))]);
    assert_eq!(said(&bench, 2), None);
    bench.state.peers.remove(NodeId(4));
    bench.receive(4, gives_up(5, 1, None));
    assert_eq!(said(&bench, 4), None, "it is not a peer");
}

#[test]
fn votes_for_another_candidate_of_the_same_term_make_no_leader() {
    let mut bench = Bench::follower(4, &[]);
    bench.receive(1, gives_up(4, 0, None));
    bench.receive(2, gives_up(4, 0, None));
    assert_eq!(bench.state.leader(), Some(NodeId(0)));
    // The peers vote for a different candidate, and the node joins them.
    let mut bench = Bench::follower(4, &[]);
    bench.receive(1, gives_up(4, 3, None));
    bench.receive(2, gives_up(4, 3, None));
    assert_eq!((bench.state.leader(), bench.state.peers.ballot.voted_for), (Some(NodeId(1)), Some(NodeId(3))));
    // The node has already voted for another candidate.
    let mut bench = Bench::follower(4, &[]);
    bench.ask("tx incA");
    bench.event(Event::Timer(Timer::Batch));
    assert_eq!(view_change_vote(&bench.event(Event::Timer(Timer::View))), Some((3, 3)));
    for peer in 1..4 {
        bench.receive(peer, gives_up(3, 0, None));
    }
    assert_eq!(bench.state.leader(), Some(NodeId(1)));
}

#[test]
fn new_leader_proposes_the_highest_locked_block() {
    let mut bench = Bench::follower(4, &[]);
    let (one, other) = (proposal(&bench, "incA", 0).block, proposal(&bench, "initA", 0).block);
    let (low, high) = (Lock { term: 2, block: one }, Lock { term: 3, block: other.clone() });
    bench.receive(1, gives_up(4, 0, Some(&high)));
    let effects = bench.receive(2, gives_up(4, 0, Some(&low)));
    let proposed = sent(&effects).into_iter().find_map(|(_, message)| match message {
        Message::Propose(proposal) => Some(proposal),
        _ => None,
    });
    let proposed = proposed.expect("it proposes at once");
    assert_eq!((proposed.block.seal, proposed.voted_in, proposed.id.term), (other.seal, Some(3), 4));
}

#[test]
fn lagging_view_change_voter_is_sent_the_height() {
    let (mut bench, one) = locked("incA");
    for peer in [1, 2] {
        bench.receive(peer, vote(Stage::PreCommit, &one));
    }
    assert_eq!(bench.state.blockchain.chain.height(), 1);
    assert_eq!(sent(&bench.receive(3, gives_up(3, 3, None))), [(3, Message::Height(1))]);
    let mut behind = Bench::follower(4, &[]);
    assert_eq!(kinds(&behind.receive(2, Message::Height(1))), ["RequestHeight"]);
    assert_eq!(behind.ignores(3, Message::Height(1)), Note::NotAsked(NodeId(3)));
}

/// The block request timeout, if these effects restart it.
fn waits_ms(effects: &[crate::node::Effect<ItChain>]) -> Option<u32> {
    effects.iter().rev().find_map(|effect| match effect {
        crate::node::Effect::SetTimer { timer: Timer::Sync, after } => Some(after.min_ms),
        _ => None,
    })
}

/// The receiver and kind of each message sent.
fn asks(effects: &[crate::node::Effect<ItChain>]) -> Vec<(u16, &'static str)> {
    sent(effects).iter().map(|(to, message)| (*to, explain::kind(message))).collect()
}

#[test]
fn an_answer_counts_however_late_it_is() {
    let mut bench = Bench::follower(4, &[]);
    let one = Arc::new(Block::clone(&proposal(&bench, "initA", 0).block));
    bench.receive(1, Message::Height(2));
    let effects = bench.event(Event::Timer(Timer::Sync));
    assert_eq!((asks(&effects), waits_ms(&effects)), (vec![(2, "RequestHeight")], Some(2_000)));
    let effects = bench.event(Event::Timer(Timer::Sync));
    assert_eq!((asks(&effects), waits_ms(&effects)), (vec![(3, "RequestHeight")], Some(4_000)));
    assert_eq!(
        bench.ignores(2, Message::Height(0)),
        Note::NotAsked(NodeId(2)),
        "a late reply from a peer that is not ahead does not end the sync"
    );
    assert_eq!(asks(&bench.receive(1, Message::Height(1))), [(1, "RequestBlock")]);
    // The request times out again and another peer is asked, but the late block is still accepted.
    bench.event(Event::Timer(Timer::Sync));
    bench.receive(1, Message::Block { height: 1, block: Some(one) });
    assert_eq!((bench.state.blockchain.chain.height(), bench.state.blockchain.sync.as_ref()), (1, None));
    assert_eq!(bench.state.blockchain.waits_in_vain, 0);
}

#[test]
fn silent_peers_are_retried_in_turn_but_failed_peers_are_not() {
    let mut bench = Bench::follower(4, &[]);
    bench.receive(1, Message::Height(1));
    let mut asked = vec![];
    for _ in 0..6 {
        asked.extend(asks(&bench.event(Event::Timer(Timer::Sync))).into_iter().map(|(to, _)| to));
    }
    assert_eq!(asked, [2, 3, 1, 2, 3, 1]);
    bench.receive(1, Message::Height(1));
    assert_eq!(asks(&bench.receive(1, Message::Block { height: 1, block: None })), [(2, "RequestHeight")]);
    let mut asked = vec![];
    for _ in 0..3 {
        asked.extend(asks(&bench.event(Event::Timer(Timer::Sync))).into_iter().map(|(to, _)| to));
    }
    assert_eq!(asked, [3, 2, 3]);
    for peer in [2, 3] {
        bench.receive(peer, Message::Height(1));
        bench.receive(peer, Message::Block { height: 1, block: None });
    }
    assert_eq!(bench.state.blockchain.sync, None, "no peer is left to ask");
    let mut original = Bench::follower(4, &["fetch_elsewhere"]);
    original.receive(1, Message::Height(1));
    assert_eq!(asks(&original.event(Event::Timer(Timer::Sync))), []);
    assert_eq!(original.state.blockchain.sync, None);
}

#[test]
fn joining_a_view_change_restarts_the_leader_timeout() {
    let mut bench = Bench::follower(4, &[]);
    bench.state.consensus.is_waiting = true;
    assert_eq!(view_change_vote(&bench.receive(2, gives_up(3, 2, None))), None, "a single peer may be faulty");
    let effects = bench.receive(3, gives_up(3, 2, None));
    assert_eq!(view_change_vote(&effects), Some((3, 2)));
    let waits = timers(&effects).into_iter().any(|(timer, wait_ms)| timer == Timer::View && wait_ms.is_some());
    assert!(waits, "the leader timeout restarts");
}
