//! Step-level tests of startup, client requests, the event bus and forged messages.

use super::fixture::{Bench, notes, sent, topics};
use crate::bus::topic::TopicName;
use crate::ledger::block::BlockError;
use crate::ledger::disk::Promise;
use crate::message::Forgery;
use crate::message::TableError;
use crate::node::NodeId;
use crate::*;

#[test]
fn the_explanation_names_the_topic_and_who_consumed_it() {
    let mut bench = Bench::new(2, &[]);
    let effects = bench.connect(1);
    let words: Vec<String> = effects
        .iter()
        .filter_map(|effect| match effect {
            crate::node::Effect::Note(note @ Note::Consumed { .. }) => Some(
                crate::presentation::narration::narrate(note, None, &bench.ctx.roster)
                    .sentence(bench.ctx.me, &bench.ctx.roster),
            ),
            _ => None,
        })
        .collect();
    assert!(words[0].ends_with("delivers connection.created to peer, blockchain and consensus."), "{words:?}");
    assert!(words.iter().any(|text| text.ends_with("delivers message.deliver to gateway.")), "{words:?}");
    assert!(notes(&effects).contains(&Note::SavesPeer(NodeId(1))) && sent(&effects).len() == 1);
}

/// A message forged by node 3 for the node under test.
fn forged(bench: &Bench, what: Forgery) -> Message {
    let mut from = bench.state.clone();
    from.consensus.promise = Arc::new(Promise::default());
    let mut ctx = bench.ctx.clone();
    ctx.me = NodeId(3);
    byzantine::message(&ctx, &from, what, bench.ctx.me).expect("there is something to forge from")
}

#[test]
fn each_invalid_table_is_rejected_with_its_error() {
    for (what, expected) in [
        (Forgery::EmptyTable, TableError::Empty),
        (Forgery::EmptyId, TableError::EmptyId),
        (Forgery::Twice, TableError::ListedTwice(NodeId(0))),
        (Forgery::UnknownLeader, TableError::UnknownLeader),
    ] {
        let mut bench = Bench::leader(4, &[]);
        let message = forged(&bench, what);
        assert_eq!(bench.ignores(3, message), Note::BadTable { from: NodeId(3), why: expected });
    }
}

#[test]
fn proposal_from_a_non_leader_is_rejected() {
    let mut bench = Bench::follower(4, &[]);
    let message = forged(&bench, Forgery::Proposal);
    let leader = Some(NodeId(1));
    assert_eq!(bench.ignores(3, message), Note::InvalidLeader { from: NodeId(3), leader });
}

#[test]
fn a_wrong_block_is_refused_before_the_vote() {
    for (what, expected) in [
        (Forgery::WrongLink, BlockError::PrevSeal),
        (Forgery::WrongSeal, BlockError::Seal),
        (Forgery::WrongTransactions, BlockError::TxSeal),
    ] {
        let mut bench = Bench::follower(4, &["leader_only"]);
        let message = forged(&bench, what);
        let Message::Propose(proposal) = &message else { unreachable!("it is a proposal") };
        let seal = proposal.block.seal;
        assert_eq!(bench.ignores(3, message), Note::RefusesBlock { from: NodeId(3), seal, block_error: expected });
    }
}

#[test]
fn client_gets_a_transaction_id_or_a_refusal() {
    let mut bench = Bench::leader(4, &[]);
    assert_eq!(bench.ask("tx mint alice 100"), Some(crate::node::Answer::Done("n0#1".to_owned())));
    let refused = crate::node::Answer::Failed("ErrPeerExists: n1 is a peer already.".to_owned());
    assert_eq!(bench.ask("dial n1"), Some(refused));
    assert_eq!(bench.disk.serial, 1);
}

#[test]
fn a_node_saves_itself_before_it_leads() {
    let bench = Bench::new(1, &[]);
    let (_, out) = crate::node::start(&bench.ctx, &Durable::default());
    assert_eq!(topics(&out.into_iter().collect::<Vec<_>>()), [TopicName::PeerCreated, TopicName::LeaderUpdated]);
    assert_eq!(bench.state.leader(), Some(NodeId(0)));
}
