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

/// Ids by key, for requests that wait in a released type, which cannot get another field.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RequestIds<K>(Ignored<Vec<(K, RequestId)>>);

impl<K> Default for RequestIds<K> {
    fn default() -> Self {
        Self(Ignored::default())
    }
}

impl<K: PartialEq> RequestIds<K> {
    /// Keeps an id until it is taken. [`RequestId::NONE`] needs no memory.
    pub fn keep(&mut self, key: K, id: RequestId) {
        if id != RequestId::NONE {
            self.0.0.push((key, id));
        }
    }

    /// Removes the oldest id with this key. Returns [`RequestId::NONE`] if there is none.
    pub fn take(&mut self, key: &K) -> RequestId {
        let position = self.0.0.iter().position(|(other, _)| other == key);
        position.map_or(RequestId::NONE, |position| self.0.0.remove(position).1)
    }
}
