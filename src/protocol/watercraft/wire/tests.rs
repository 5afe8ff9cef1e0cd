//! Property tests: a message comes back unchanged from its bytes over sockets, and from its serialized form.

use proptest::prelude::*;

use super::*;
use crate::message::{Update, WholeCopy};
use crate::node::NodeId;
use crate::users::held::Held;
use crate::versions::history::{COUNT_MAX, Change, ChangeId, ids_of};
use crate::versions::proposals::Proposal;

/// A key or a value, which may look like part of an encoding.
fn text() -> impl Strategy<Value = String> {
    prop_oneof!["[a=é \n-]{0,4}", "copy|change 1 0|has a\\.1 1|a\\.1 1 1 0 -"]
}

fn id() -> impl Strategy<Value = ChangeId> {
    ("[a-c]\\.[0-9a-f]{1,16}(\\.[0-9])?", prop_oneof![1..4_u64, 1..=COUNT_MAX])
        .prop_map(|(writer, serial)| ChangeId { writer: writer.into(), serial })
}

fn ids() -> impl Strategy<Value = Vec<ChangeId>> {
    prop::collection::vec(id(), 0..3)
}

fn change() -> impl Strategy<Value = Change> {
    (id(), ids(), 0..=COUNT_MAX, text(), prop::option::of(text())).prop_map(|(id, replaces, attempt, key, value)| {
        Change { id, replaces, attempt, key, value: value.map(Arc::from) }
    })
}

/// A proposal replaces all the values that it has seen, or none if it only reads.
fn proposal() -> impl Strategy<Value = Proposal> {
    (change(), ids()).prop_map(|(change, others)| {
        let seen = if change.replaces.is_empty() { others } else { change.replaces.clone() };
        Proposal { after: change.id.serial / 2, seen, change }
    })
}

/// A copy after some changes. One that replaces nothing leaves a hidden value behind.
fn held() -> impl Strategy<Value = Held> {
    let key = prop_oneof![text(), "[xy]"];
    prop::collection::vec(("[ab]\\.1", key, prop::option::of(text()), any::<bool>()), 1..8).prop_map(|changes| {
        let mut held = Held::default();
        for (writer, key, value, is_aware) in changes {
            let writer = Arc::from(writer);
            let id = ChangeId { serial: held.serial_of(&writer) + 1, writer };
            let replaces = if is_aware { ids_of(held.values_of(&key)) } else { Vec::new() };
            held.apply(&Change { id, replaces, attempt: 1, key, value: value.map(Arc::from) });
        }
        held
    })
}

fn copy() -> impl Strategy<Value = WholeCopy> {
    let entries = prop::collection::vec(("[a=]{1,2}", text()), 0..4);
    prop_oneof![
        entries.prop_map(|entries| WholeCopy::Plain(Arc::new(entries.into_iter().collect()))),
        held().prop_map(WholeCopy::Versioned),
    ]
}

fn list() -> impl Strategy<Value = List> {
    (1..5_u16).prop_map(|size| List { peers: (0..size).map(NodeId).collect(), host: Some(NodeId(size - 1)) })
}

fn message() -> impl Strategy<Value = Message> {
    prop_oneof![
        prop::strategy::LazyJust::new(|| Message::New),
        (list(), copy()).prop_map(|(list, register)| Message::Intro { list, register }),
        any::<(u64, u64)>()
            .prop_map(|(listed, digest)| Message::Ping { listed, register: RegisterReport::of_digest(digest) }),
        list().prop_map(Message::Peers),
        text().prop_map(|text| Message::User(User::Say(text))),
        ("[a-z]{1,3}", "[a=é -]{1,9}|has a 1|if 0 0").prop_map(|(key, value)| Message::Set { key, value }),
        change().prop_map(Message::Change),
        proposal().prop_map(Message::Propose),
        id().prop_map(Message::AskReceipt),
        id().prop_map(Message::Receipt),
        (any::<u64>(), change(), ids()).prop_map(|(base, change, missed)| Message::Register(Update::Applied {
            base,
            change,
            missed
        })),
        copy().prop_map(|copy| Message::Register(Update::Whole(copy))),
        (any::<(u64, bool)>(), copy()).prop_map(|((round, is_answer), copy)| Message::Register(Update::Exchange {
            round,
            is_answer,
            copy
        })),
        (0..4_u16, 1..9_u8)
            .prop_map(|(node, count)| Message::Replaced(Arc::new(Counts::from([(NodeId(node), count)])))),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1_024, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn messages_round_trip(message in message()) {
        prop_assert!(message.has_valid_ids());
        let bytes = encode(&message).expect("a message can be serialized");
        prop_assert_eq!(&decode(&bytes), &Some(message.clone()));
        let serialized = wire::encode(&message).expect("a message can be serialized");
        prop_assert_eq!(wire::decode(&serialized), Some(message));
    }
}

#[test]
fn a_change_travels_as_the_text_of_a_set() {
    let id = ChangeId { writer: "a.1".into(), serial: 2 };
    let change = Change { id, replaces: Vec::new(), attempt: 1, key: "k".to_owned(), value: Some("v".into()) };
    assert_eq!(encode(&Message::Change(change)).as_deref(), Some(&b"\x05\x01k\x0ca.1 2 1 0 =v"[..]));
}

#[test]
fn a_count_that_could_overflow_is_invalid() {
    let id = ChangeId { writer: "a.1".into(), serial: u64::MAX };
    let change = Change { id: id.clone(), replaces: Vec::new(), attempt: 1, key: "k".to_owned(), value: None };
    let mut held = Held::default();
    held.apply(&change);
    assert!(!Message::Receipt(id).has_valid_ids());
    assert!(!Message::Change(change).has_valid_ids());
    let serialized = wire::encode(&WholeCopy::Versioned(held)).expect("a copy can be serialized");
    assert_eq!(wire::decode::<WholeCopy>(&serialized), None);
}
