//! Property test: the property checker reads from an answer the result that the leader has put into it.

use std::sync::Arc;

use proptest::prelude::*;

use crate::Request;
use crate::clients::response::{Response, UpdateResult};
use crate::node::Answer;

/// A key or a value, which may look like part of an answer.
fn word() -> impl Strategy<Value = Arc<str>> {
    prop_oneof!["[a-c=é ]{1,4}", "stored|done|unknown: |x is not y"].prop_map(Arc::from)
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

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
}
