//! The default encoding of a message over sockets, which is postcard's.

use serde::Serialize;
use serde::de::DeserializeOwned;

/// `None` if the value cannot be serialized.
pub fn encode(value: &impl Serialize) -> Option<Vec<u8>> {
    postcard::to_vec(value).ok()
}

/// `None` unless the bytes are exactly one value.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    postcard::from_bytes_exact(bytes).ok()
}
