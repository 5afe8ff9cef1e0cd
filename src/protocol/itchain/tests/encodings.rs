//! Property tests of the encodings that stored data depends on: greetings over sockets, the records of old stores, and
//! changes of members in sealed blocks.

use std::sync::Arc;

use proptest::prelude::*;

use super::fixture::{Bench, notes};
use crate::collections::SortedSet;
use crate::ledger::disk::Ballot;
use crate::ledger::members::Change;
use crate::ledger::network::{Departure, Greeting, Summary};
use crate::ledger::stored::write_summary;
use crate::ledger::transaction::TransactionId;
use crate::node::{Disk, DiskRecord, NODES_MAX, NodeId};
use crate::{Call, Durable, Message, Note, Transaction, Write, wire};

fn node() -> impl Strategy<Value = NodeId> {
    (0..NODES_MAX as u16).prop_map(NodeId)
}

fn nodes() -> impl Strategy<Value = SortedSet<NodeId>> {
    prop::collection::vec(node(), 0..6).prop_map(|nodes| nodes.into_iter().collect())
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

/// A client's transaction whose call is that of a greeting, which must not make it one.
fn lookalike(publisher: NodeId, network: &Summary) -> Transaction {
    Transaction { id: TransactionId { publisher, serial: 0 }, call: write_summary(network, "network summary").call }
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn greetings_round_trip_and_no_other_message_is_one(network in summary(), is_asking: bool, peer in node()) {
        let other = Message::Transactions([lookalike(peer, &network)].into());
        for message in [Message::Founders(Box::new(Greeting { network, is_asking })), other] {
            let bytes = wire::encode(&message).expect("a message can be serialized");
            prop_assert_eq!(wire::decode(&bytes), Some(message));
        }
    }

    #[test]
    fn the_writes_and_the_snapshot_of_an_old_store_give_the_same_disk(me in node(), network in summary()) {
        let no_node = NodeId(65_535);
        let pooled = lookalike(me, &network);
        let left = Transaction {
            id: TransactionId { publisher: no_node, serial: 1 },
            call: Call::new("network left", &["0,2", "7", "3"]),
        };
        let writes = [
            Write::Pool(pooled.clone()),
            Write::Wanted(me),
            Write::Pool(left),
            Write::Ballot(Ballot::new(3, Some(no_node))),
            Write::Pool(write_summary(&network, "network summary")),
        ];
        let mut from_writes = Durable::default();
        let mut snapshot = Durable::default();
        for write in writes {
            from_writes.restore(DiskRecord::Write(write.clone()), me);
            snapshot.apply(write);
        }
        let mut from_snapshot = Durable::default();
        from_snapshot.restore(DiskRecord::Snapshot(snapshot), me);
        let expected = Durable {
            pool: [(pooled.id, pooled)].into(),
            ballot: Ballot::forgotten(3),
            has_founded: true,
            joined: Some(network),
            left: vec![Departure { founders: Arc::new([NodeId(0), NodeId(2)].into()), height: 7, term: 3 }],
            ..Durable::default()
        };
        prop_assert_eq!(&from_writes, &expected);
        prop_assert_eq!(&from_snapshot, &expected);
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
    let message = Message::Founders(Box::new(Greeting { network, is_asking: true }));
    assert_eq!(Bench::leader(4, &["compare_founders"]).ignores(1, message.clone()), Note::IgnoresFounders(NodeId(1)));
    let mut bench = Bench::leader(4, &[]);
    bench.disconnect(1);
    assert_eq!(notes(&bench.receive(1, message)), [Note::NotConnected(NodeId(1))]);
}
