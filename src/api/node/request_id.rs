//! The id by which a real-time node pairs a reply with one of several equal requests.
//!
//! A step finds the id of its request in [`Context::request_id`](super::Context::request_id). A protocol that answers in
//! a later step keeps the id, and passes it to [`Effects::reply_to`](super::Effects::reply_to). The simulator and the
//! checker give no ids, and a recording is verified against them, so an id must never affect a step or a fingerprint.

use std::hash::{Hash, Hasher};

/// Identifies a client's request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RequestId(pub u64);

impl RequestId {
    /// No id. A reply without one answers the request of its own step.
    pub const NONE: Self = Self(0);
    /// The protocol cannot tell which of several equal requests a reply answers.
    pub const UNKNOWN: Self = Self(u64::MAX);
}

/// A part of a value that comparisons and hashes ignore. A field of this type also needs `#[serde(skip)]`.
#[derive(Clone, Copy, Debug, Default)]
pub struct Ignored<T>(pub T);

impl<T> PartialEq for Ignored<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Ignored<T> {}

impl<T> Hash for Ignored<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
