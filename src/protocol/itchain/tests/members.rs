//! Step-level tests of changes of members, and of the elections around them.

use super::fixture::{Bench, sent};
use crate::agreement::membership::TERMS_PER_EPOCH;
use crate::ledger::block::{BLOCK_TRANSACTIONS_MAX, Cover};
use crate::ledger::members::Change;
use crate::message::Stage;
use crate::node::NodeId;
use crate::*;

/// A leader with `nodes` nodes in its table, of which only the first four are members.
fn with_newcomers(nodes: u16) -> Bench {
    let mut bench = Bench::leader(nodes, &[]);
    bench.state.ivm.members.nodes = Arc::new((0..4).map(NodeId).collect());
    bench.state.consensus.status_poll.unheard.clear();
    bench
}

/// One of seven members, which has just lost its leader of term 2.
fn leaderless() -> Bench {
    let mut bench = Bench::follower(7, &[]);
    bench.disconnect(1);
    bench
}

/// Fetches a block that leaves the first five of seven members.
fn fetch_change(bench: &mut Bench) {
    let change = Change { old: (0..7).map(NodeId).collect(), new: (0..5).map(NodeId).collect() };
    let block = Block::behind(&Block::genesis("lab"), [change.to_transaction(1)].into(), NodeId(1), Cover::All);
    bench.receive(2, Message::Height(1));
    bench.receive(2, Message::Height(1));
    bench.receive(2, Message::Block { height: 1, block: Some(Arc::new(block)) });
    assert_eq!(bench.state.members().len(), 5);
}

#[test]
fn newcomers_cannot_outvote_the_members() {
    let mut bench = with_newcomers(12);
    bench.ask("tx initA");
    bench.event(Event::Timer(Timer::Batch));
    let round = bench.state.consensus.round.as_ref().expect("it proposes");
    let prevote = Message::Vote { stage: Stage::Prevote, id: round.id, seal: Some(round.block.seal) };
    for peer in 3..12 {
        bench.receive(peer, prevote.clone());
    }
    assert_eq!(bench.disk.promise.lock, None, "ten of twelve nodes, but two of four members");
    bench.receive(2, prevote);
    assert!(bench.disk.promise.lock.is_some());
}

#[test]
fn a_full_block_has_room_for_its_change() {
    let mut bench = with_newcomers(5);
    for _ in 0..BLOCK_TRANSACTIONS_MAX {
        bench.ask("tx incA");
    }
    bench.event(Event::Timer(Timer::Batch));
    let block = &bench.state.consensus.round.as_ref().expect("it proposes").block;
    assert_eq!(bench.state.blockchain.chain.check(block), Ok(()));
    assert_eq!(Change::in_block(block).map(|change| change.new.len()), Some(5));
}

#[test]
fn the_new_members_do_not_elect_in_a_term_of_the_old_ones() {
    let mut bench = leaderless();
    bench.event(Event::Timer(Timer::Election));
    fetch_change(&mut bench);
    for (term, leader) in [(3, None), (TERMS_PER_EPOCH + 4, Some(NodeId(0)))] {
        for peer in 2..5 {
            bench.receive(peer, Message::VoteLeader { term });
        }
        assert_eq!(bench.state.leader(), leader, "term {term}");
        bench.event(Event::Timer(Timer::Election));
        bench.event(Event::Timer(Timer::Election));
    }
}

#[test]
fn a_node_votes_in_a_later_epoch_only_after_fetching_its_change() {
    let mut bench = leaderless();
    let term = TERMS_PER_EPOCH + 1;
    assert_eq!(sent(&bench.receive(2, Message::RequestVote { term })), [(2, Message::RequestHeight)]);
    fetch_change(&mut bench);
    assert_eq!(sent(&bench.receive(2, Message::RequestVote { term })), [(2, Message::VoteLeader { term })]);
}

#[test]
fn the_members_survive_a_restart() {
    let mut bench = leaderless();
    fetch_change(&mut bench);
    assert_eq!(node::start(&bench.ctx, &bench.disk).0.ivm.members, bench.state.ivm.members);
}

#[test]
fn the_observer_remembers_a_leader_that_has_crashed() {
    let mut bench = Bench::leader(4, &[]);
    let mut seen = Observer::default();
    for node in [NodeId(0), NodeId(1)] {
        bench.state.peers.leader = Some(Leader { term: 2, node });
        seen.look(Observation::State { node, state: &bench.state });
        seen.look(Observation::Ended { node });
        let cluster = node::ClusterView {
            running: Vec::new(),
            reaches: &|_, _| false,
            seen: &seen,
            roster: &bench.ctx.roster,
            rules: &bench.ctx.rules,
            params: &bench.ctx.params,
            since: None,
            groups: Default::default(),
        };
        let one_leader = ItChain::properties().iter().find(|it| it.id == "one_leader").expect("it is a property");
        assert_eq!(matches!((one_leader.check)(&cluster), node::Finding::Holds), node == NodeId(0));
    }
}

#[test]
fn the_least_quorums_share_an_honest_member() {
    for members in 4..100 {
        let liars = (members - 1) / 3;
        let shared = |quorum: usize| (2 * quorum).saturating_sub(members);
        let quorum = Rules::default().least_quorum(members);
        assert!(shared(quorum) > liars && shared(quorum - 1) <= liars, "{members}");
    }
}

/// Proposes a transaction, and returns the Prevote and the PreCommit for its block.
fn propose(bench: &mut Bench) -> [Message; 2] {
    bench.ask("tx initA");
    bench.event(Event::Timer(Timer::Batch));
    let round = bench.state.consensus.round.as_ref().expect("it proposes");
    [Stage::Prevote, Stage::PreCommit].map(|stage| Message::Vote { stage, id: round.id, seal: Some(round.block.seal) })
}

fn commit(bench: &mut Bench, votes: &[Message; 2]) {
    for vote in votes {
        for member in 1..4 {
            bench.receive(member, vote.clone());
        }
    }
    assert_eq!(bench.state.consensus.round, None, "the block is agreed");
}

#[test]
fn a_late_vote_admits_a_newcomer_unless_it_has_reconnected_since() {
    for reconnects in [false, true] {
        let mut bench = with_newcomers(5);
        bench.state.consensus.status_poll.unheard.insert(NodeId(4));
        let first = propose(&mut bench);
        commit(&mut bench, &first);
        let second = propose(&mut bench);
        bench.receive(4, first[0].clone());
        commit(&mut bench, &second);
        if reconnects {
            bench.disconnect(4);
            bench.connect(4);
        }
        propose(&mut bench);
        let block = &bench.state.consensus.round.as_ref().expect("it proposes").block;
        assert_eq!(Change::in_block(block).map(|change| change.new.len()), (!reconnects).then_some(5));
    }
}
