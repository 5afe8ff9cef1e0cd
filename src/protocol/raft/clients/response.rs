//! The result of a request to the store, as data: what a leader reports, and what the property checker learns from it.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::message::Request;
use crate::node::{Answer, AnswerKind};

/// How an update has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UpdateResult<'a> {
    /// It has set a key.
    Holds { key: &'a str, value: &'a str },
    /// A compare-and-set has found another value than the expected one.
    Mismatch { key: &'a str, expected: &'a str },
    /// A leader that does not wait for commitment has appended the command.
    Stored,
    /// It has succeeded, and concerns no key.
    Succeeded,
}

/// What a client learns from the answer to a read or an update.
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

impl From<UpdateResult<'_>> for Answer {
    fn from(result: UpdateResult<'_>) -> Self {
        match result {
            UpdateResult::Holds { key, value } => Self::Done([key, "=", value].concat()),
            UpdateResult::Mismatch { key, expected } => Self::failed(&[key, " is not ", expected].concat()),
            UpdateResult::Stored => Self::Done("stored".to_owned()),
            UpdateResult::Succeeded => Self::Done("done".to_owned()),
        }
    }
}

/// Whether this is the refusal of a compare-and-set that found another value.
pub fn is_mismatch(request: &Request, why: &str) -> bool {
    let Request::CompareAndSet { key, expected, .. } = request else { return false };
    why == Answer::from(UpdateResult::Mismatch { key, expected }).text()
}

// The property checker sees only what a client sees, which is the answer's text. The reader has no wording of its own: it
// compares with what the leader writes.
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
        } else if let Some(value) = text.strip_prefix(Answer::from(UpdateResult::Holds { key, value: "" }).text()) {
            Self::Value(value.into())
        } else if text == Answer::from(UpdateResult::Stored).text() {
            Self::Stored
        } else {
            Self::Succeeded
        }
    }
}
