//! Property tests: what the handlers emit comes back unchanged from the released types.

use std::sync::Arc;

use proptest::prelude::*;

use crate::clients::answers::AnswerTimer;
use crate::clients::response::{Response, UpdateResult};
use crate::node::{Answer, NodeId};
use crate::{ClientSession, Command, Entry, Membership, Request, Timer};

/// A key or a value, which may look like part of an answer.
fn word() -> impl Strategy<Value = Arc<str>> {
    prop_oneof!["[a-c=é ]{1,4}", "stored|done|unknown: |x is not y"].prop_map(Arc::from)
}

fn entry() -> impl Strategy<Value = Entry> {
    let session =
        || prop::option::of((word(), any::<u64>()).prop_map(|(client, serial)| ClientSession { client, serial }));
    let command = prop_oneof![
        Just(Command::Noop),
        (prop::option::of(word()), word()).prop_map(|(key, value)| Command::Write { key, value }),
        (word(), any::<u32>()).prop_map(|(key, by)| Command::Increase { key, by }),
        (1..6_u16).prop_map(|size| Command::Change(Box::new(Membership::of((0..size).map(NodeId))))),
    ];
    prop_oneof![
        (any::<u64>(), command, session()).prop_map(|(term, command, session)| Entry::new(term, command, session)),
        (any::<u64>(), word(), word(), word(), session()).prop_map(|(term, key, expected, value, session)| {
            Entry::compare_and_set(term, key, expected, value, session)
        }),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn answer_timers_round_trip(ticket in prop::option::of(prop_oneof![1..4_u64, 1..=u64::MAX])) {
        let timer = ticket.map_or(AnswerTimer::Pending, AnswerTimer::Forwarded);
        let Timer::Answer(number) = timer.into() else { panic!("expected an answer timer") };
        prop_assert_eq!(AnswerTimer::decode(number), timer);
    }

    #[test]
    fn results_of_updates_round_trip(key in word(), expected in word(), value in word()) {
        let request =
            Request::CompareAndSet { key: key.clone(), expected: expected.clone(), value: value.clone(), session: None };
        for (result, response) in [
            (UpdateResult::Holds { key: &key, value: &value }, Response::Value(value.clone())),
            (UpdateResult::Mismatch { key: &key, expected: &expected }, Response::Mismatch),
            (UpdateResult::Stored, Response::Stored),
            (UpdateResult::Succeeded, Response::Succeeded),
        ] {
            prop_assert_eq!(Response::of(&request, &key, &Answer::from(result)), Some(response));
        }
    }

    #[test]
    fn entries_round_trip(entry in entry()) {
        let bytes = postcard::to_stdvec(&entry).expect("an entry can be serialized");
        prop_assert_eq!(postcard::from_bytes(&bytes), Ok(entry));
    }

    #[test]
    fn a_forwarder_has_a_session_of_its_own(node: u16, ticket: u64, client in word()) {
        let session = ClientSession::of_forwarder(NodeId(node), ticket);
        prop_assert!(session.is_of_forwarder() && session.serial == ticket);
        prop_assert_ne!(session.client, ClientSession::of_forwarder(NodeId(node ^ 1), ticket).client);
        let of_client = ClientSession { client, serial: ticket };
        prop_assert!(!of_client.is_of_forwarder());
    }
}
