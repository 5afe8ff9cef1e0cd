//! The result of a request to the store, as data: what a leader reports, and what the property checker learns from it.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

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
