//! The result of a request to the store, as data. An [`Answer`] carries only text, so this is the one place that writes
//! and reads that text. The decoder has no wording of its own: it compares with what the encoders write.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::message::Request;
use crate::node::{Answer, AnswerKind};

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Response {
    /// What the key holds after the request.
    Value(Arc<str>),
    /// A compare-and-set has found another value.
    Mismatch,
    /// A leader that does not wait for commitment has appended the command.
    Stored,
    /// The command has succeeded, and the answer says nothing about its key.
    Succeeded,
}

/// The answer to an update that has set a key.
pub fn holds(key: &str, value: &str) -> Answer {
    Answer::Done([key, "=", value].concat())
}

pub fn mismatch(key: &str, expected: &str) -> Answer {
    Answer::failed(&[key, " is not ", expected].concat())
}

pub fn stored() -> Answer {
    Answer::Done("stored".to_owned())
}

/// Whether this is the refusal of a compare-and-set that found another value.
pub fn is_mismatch(request: &Request, why: &str) -> bool {
    matches!(request, Request::CompareAndSet { key, expected, .. } if why == mismatch(key, expected).text())
}

impl Response {
    /// The result in an answer to a request for `key`, if it has one.
    pub fn of(request: &Request, key: &str, answer: &Answer) -> Option<Self> {
        let has_result = match answer.kind() {
            AnswerKind::Done => true,
            AnswerKind::Failed => is_mismatch(request, answer.text()),
            AnswerKind::Unknown => false,
        };
        has_result.then(|| Self::decode(request, key, answer.text()))
    }

    /// The same for the text of an answer that is known to have a result.
    pub fn decode(request: &Request, key: &str, text: &str) -> Self {
        if matches!(request, Request::Read { .. }) {
            Self::Value(text.into())
        } else if is_mismatch(request, text) {
            Self::Mismatch
        } else if let Some(value) = text.strip_prefix(holds(key, "").text()) {
            Self::Value(value.into())
        } else if text == stored().text() {
            Self::Stored
        } else {
            Self::Succeeded
        }
    }
}
