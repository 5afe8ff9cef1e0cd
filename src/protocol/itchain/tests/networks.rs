//! Step-level tests of a node that meets other networks.

use super::fixture::{Bench, notes, sent};
use super::samples::other_block;
use crate::ledger::network::{Greeting, Summary};
use crate::message::{Propose, Stage, StateId};
use crate::node::NodeId;
use crate::presentation::explain;
use crate::*;

const OWN: [u16; 4] = [0, 1, 2, 3];
const STRANGER: u16 = 4;

/// The leader of four founders, which a node of another network has dialled.
fn dialled() -> Bench {
    let mut bench = Bench::leader(4, &[]);
    bench.ctx.roster = Arc::new(consensus_lab_testing::bench::roster(5));
    bench.connect(STRANGER);
    bench
}

fn greeting(founders: &[u16], size: u64) -> Message {
    let network = Summary {
        genesis: Block::genesis("lab").seal.short(),
        founders: Arc::new(founders.iter().copied().map(NodeId).collect()),
        height: 1,
        size,
        has_transactions: false,
    };
    Message::Founders(Box::new(Greeting { network, is_asking: false }))
}

/// Proposes a transaction, and returns a Prevote for it.
fn propose(bench: &mut Bench) -> Message {
    bench.ask("tx initA");
    bench.event(Event::Timer(Timer::Batch));
    let round = bench.state.consensus.round.as_ref().expect("it proposes");
    Message::Vote { stage: Stage::Prevote, id: round.id, seal: Some(round.block.seal) }
}

fn founders(state: &State) -> Vec<u16> {
    state.ivm.members.founders.iter().map(|node| node.0).collect()
}

#[test]
fn messages_count_only_after_a_greeting_of_the_same_network() {
    let mut bench = dialled();
    let claim = Message::UpdateLeader(Leader { term: 9, node: NodeId(STRANGER) });
    let answer = sent(&bench.receive(STRANGER, claim.clone()));
    assert_eq!(bench.state.term(), 1);
    assert!(matches!(&answer[0].1, Message::Founders(greeting) if greeting.is_asking));
    bench.receive(STRANGER, greeting(&OWN, 4));
    bench.receive(STRANGER, claim);
    assert_eq!(bench.state.term(), 9);
}

#[test]
fn a_node_that_has_yielded_restarts_in_the_other_network_with_its_pool() {
    let mut bench = dialled();
    propose(&mut bench);
    bench.receive(STRANGER, greeting(&[STRANGER], 5));
    let state = node::start(&bench.ctx, &bench.disk).0;
    assert_eq!((founders(&state), state.txpool.pool.len()), (vec![STRANGER], 1));
    assert_eq!(state.consensus.promise.voted, None);
}

#[test]
fn a_node_that_has_yielded_sends_its_cofounders_nothing_but_a_greeting() {
    let mut bench = dialled();
    bench.receive(STRANGER, greeting(&[STRANGER], 5));
    let kinds: Vec<&str> = sent(&bench.connect(1)).iter().map(|(_, message)| explain::kind(message)).collect();
    assert_eq!(kinds, ["Founders"]);
}

#[test]
fn a_lock_on_transactions_holds_a_node_until_its_quorum_has_left() {
    let mut bench = dialled();
    let prevote = propose(&mut bench);
    bench.receive(1, prevote.clone());
    bench.receive(2, prevote);
    for peer in [STRANGER, 3] {
        bench.receive(peer, greeting(&[STRANGER], 5));
        assert_eq!(founders(&bench.state), OWN);
    }
    bench.receive(2, greeting(&[STRANGER], 5));
    assert_eq!(founders(&bench.state), [STRANGER]);
}

#[test]
fn a_node_that_returns_to_its_network_does_not_vote_twice() {
    let mut bench = dialled();
    propose(&mut bench);
    bench.receive(STRANGER, greeting(&[STRANGER], 5));
    bench.state = node::start(&bench.ctx, &bench.disk).0;
    // It reconnects when it yields.
    for _ in 0..2 {
        bench.connect(1);
        bench.receive(1, greeting(&OWN, 6));
    }
    assert_eq!(founders(&bench.state), OWN);
    assert_eq!(sent(&bench.receive(1, Message::RequestVote { term: 1 })), []);
    bench.receive(1, Message::UpdateLeader(Leader { term: 2, node: NodeId(1) }));
    let id = StateId { height: 1, term: 2, proposer: NodeId(1) };
    let proposal =
        Propose { id, representatives: OWN.map(NodeId).into(), block: Arc::new(other_block()), voted_in: None };
    assert_eq!(notes(&bench.receive(1, Message::Propose(Box::new(proposal)))), [Note::VotedOtherwise(id)]);
}
