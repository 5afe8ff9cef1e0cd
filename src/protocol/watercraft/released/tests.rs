//! Property tests: what the handlers emit comes back unchanged from the released types.

use proptest::prelude::*;

use super::*;
use crate::message::Message as Own;
use crate::node::Disk;
use crate::versions::history::ids_of;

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

fn own_message() -> impl Strategy<Value = Own> {
    prop_oneof![
        prop::strategy::LazyJust::new(|| Own::New),
        (list(), copy()).prop_map(|(list, register)| Own::Intro { list, register }),
        any::<(u64, u64)>()
            .prop_map(|(listed, digest)| Own::Ping { listed, register: RegisterReport::of_digest(digest) }),
        list().prop_map(Own::Peers),
        text().prop_map(|text| Own::User(User::Say(text))),
        ("[a-z]{1,3}", "[a=é -]{1,9}|has a 1|if 0 0").prop_map(|(key, value)| Own::Set { key, value }),
        change().prop_map(Own::Change),
        proposal().prop_map(Own::Propose),
        id().prop_map(Own::AskReceipt),
        id().prop_map(Own::Receipt),
        (any::<u64>(), change(), ids()).prop_map(|(base, change, missed)| Own::Register(Update::Applied {
            base,
            change,
            missed
        })),
        copy().prop_map(|copy| Own::Register(Update::Whole(copy))),
        (0..4_u16, 1..9_u8).prop_map(|(node, count)| Own::Replaced(Arc::new(Counts::from([(NodeId(node), count)])))),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1_024, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn messages_round_trip(message in own_message()) {
        let encoded = encode(&message);
        let decoded = decode(encoded.clone());
        // A group saves what it has received by encoding it again.
        prop_assert_eq!(encode(&decoded), encoded);
        prop_assert_eq!(decoded, message);
    }

    #[test]
    fn verdicts_round_trip(is_in_sync: bool) {
        let ping = Own::Ping { listed: 0, register: RegisterReport::of_verdict(is_in_sync) };
        let Own::Ping { register, .. } = decode(encode(&ping)) else { panic!("expected a ping") };
        prop_assert_eq!(register.is_in_sync(), is_in_sync);
    }

    #[test]
    fn start_counts_round_trip(before in prop_oneof![0..9_u32, any::<u32>(), Just(u32::MAX)], peer in 0..1_000_u16) {
        let bits = (0..u32::BITS).filter(|bit| gray_code(before) & (1 << bit) != 0);
        let mut disk = Addresses(bits.map(id_of_bit).chain([NodeId(peer)]).collect());
        prop_assert_eq!(disk.start_count(), before);
        let count = before.wrapping_add(1);
        disk.apply(CountStart(count).into());
        prop_assert_eq!(disk.start_count(), count);
        prop_assert!(disk.0.contains(&NodeId(peer)));
    }
}
