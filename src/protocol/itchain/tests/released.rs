//! Property tests: what the handlers emit comes back unchanged from the released types.

use std::sync::Arc;

use proptest::prelude::*;

use super::fixture::{Bench, from, notes};
use crate::collections::SortedSet;
use crate::ledger::members::Change;
use crate::ledger::network::{Departure, Greeting, NetworkWrite, Summary};
use crate::ledger::transaction::{TransactionError, TransactionId};
use crate::message::{Input, Stage, StateId, Timer};
use crate::node::{Disk, Event, NODES_MAX, NodeId};
use crate::{Call, Durable, Message, Note, Transaction, Write, released};

fn node() -> impl Strategy<Value = NodeId> {
    (0..NODES_MAX as u16).prop_map(NodeId)
}

fn nodes() -> impl Strategy<Value = SortedSet<NodeId>> {
    prop::collection::vec(node(), 0..6).prop_map(|nodes| nodes.into_iter().collect())
}

fn timer() -> impl Strategy<Value = Timer> {
    use Timer::{Batch, Election, ElectionLimit, Gossip, RollCall, Rotate, Standing, Sync, View};
    let stage = prop::sample::select(vec![Stage::Prevote, Stage::PreCommit]);
    prop_oneof![
        4 => prop::sample::select(vec![Election, ElectionLimit, Batch, View, Sync, Gossip, Rotate, Standing, RollCall]),
        1 => node().prop_map(Timer::Redial),
        1 => (stage, any::<(u64, u64)>(), node())
            .prop_map(|(stage, (height, term), proposer)| Timer::OwnVote(stage, StateId { height, term, proposer })),
    ]
}

fn summary() -> impl Strategy<Value = Summary> {
    ("[0-9a-f]{0,6}", nodes(), any::<(u64, u64, bool)>()).prop_map(
        |(genesis, founders, (height, size, has_transactions))| Summary {
            genesis,
            founders: Arc::new(founders),
            height,
            size,
            has_transactions,
        },
    )
}

fn departure() -> impl Strategy<Value = Departure> {
    (nodes(), any::<(u64, u64)>()).prop_map(|(founders, (height, term))| Departure {
        founders: Arc::new(founders),
        height,
        term,
    })
}

/// A client's transaction whose call is that of a greeting, which must not make it one.
fn lookalike(publisher: NodeId, network: Summary) -> Transaction {
    let Write::Pool(record) = NetworkWrite::Joined(network).to_write() else { panic!("expected a pool write") };
    Transaction { id: TransactionId { publisher, serial: 0 }, call: record.call }
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn timers_round_trip(timer in timer()) {
        prop_assert_eq!(Timer::from(released::Timer::from(timer)), timer);
    }

    #[test]
    fn greetings_round_trip_and_no_other_message_is_one(network in summary(), is_asking: bool, peer in node()) {
        let ctx = Bench::new(1, &[]).ctx;
        let over = Some(from(peer.0));
        let input = |message| released::input(&ctx, Event::Message { from: peer, over, message });
        let greeting = Greeting { network: network.clone(), is_asking };
        prop_assert_eq!(input(greeting.to_message()), Input::Greeting { from: peer, over, greeting });
        let message = Message::Transactions([lookalike(peer, network)].into());
        prop_assert_eq!(input(message.clone()), Input::Message { from: peer, over, message });
    }

    #[test]
    fn network_writes_round_trip_and_leave_the_pool_alone(
        me in node(),
        moves in prop::collection::vec((summary(), departure()), 1..4),
    ) {
        let pooled = lookalike(me, moves[0].0.clone());
        let mut disk = Durable::default();
        disk.apply(Write::Pool(pooled.clone()));
        prop_assert!(!disk.has_founded(me));
        disk.apply(NetworkWrite::Founded(me).to_write());
        prop_assert!(disk.has_founded(me));
        let mut left = Vec::new();
        for (index, (network, departure)) in moves.into_iter().enumerate() {
            left.push(departure.clone());
            disk.apply(NetworkWrite::Left { index, departure }.to_write());
            prop_assert_eq!(disk.joined_network(), None);
            disk.apply(NetworkWrite::Joined(network.clone()).to_write());
            prop_assert_eq!(disk.joined_network(), Some(network));
            prop_assert_eq!(&disk.departures(), &left);
            prop_assert_eq!(disk.transactions().collect::<Vec<_>>(), [&pooled]);
        }
    }

    #[test]
    fn changes_of_members_round_trip(old in nodes(), new in nodes(), epoch in 1..u64::MAX, removed in node()) {
        let change = Change { old, new };
        let transaction = change.to_transaction(epoch);
        prop_assert!(!transaction.is_of_client());
        prop_assert_eq!(Change::from_transaction(&transaction), Some(change));
        prop_assert_eq!(Call::removal_of(removed).removed_member(), Some(removed));
        prop_assert_eq!(Call::new("remove", &[&removed.0.to_string()]).removed_member(), None);
    }
}

#[test]
fn a_change_of_the_largest_network_is_a_valid_transaction() {
    let last = NODES_MAX as u16 - 1;
    let change = Change { old: (1..last).map(NodeId).collect(), new: (2..=last).map(NodeId).collect() };
    let transaction = change.to_transaction(1);
    assert_eq!((transaction.check(), Change::from_transaction(&transaction)), (Ok(()), Some(change)));
}

#[test]
fn a_greeting_that_is_not_compared_changes_nothing() {
    let network =
        Summary { genesis: String::new(), founders: Arc::default(), height: 0, size: 1, has_transactions: false };
    let message = Greeting { network, is_asking: true }.to_message();
    let invalid = Note::TransactionError { from: NodeId(1), why: TransactionError::NoId };
    assert_eq!(Bench::leader(4, &["compare_founders"]).ignores(1, message.clone()), invalid);
    let mut bench = Bench::leader(4, &[]);
    bench.disconnect(1);
    assert_eq!(notes(&bench.receive(1, message)), [Note::NotConnected(NodeId(1))]);
}
