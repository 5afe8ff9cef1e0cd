//! Domain messages, which network modules exchange inside chunks: routing metadata and a typed payload.

use serde::{Deserialize, Serialize};

use crate::node::NodeId;

/// Maximum length of a text, in characters.
pub const TEXT_CHARS_MAX: usize = 200;

/// One domain message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DomainMessage {
    /// The tree level at which it was sent; 0 if it must not be forwarded.
    pub level: u8,
    /// The original sender.
    pub source: NodeId,
    /// The recipient.
    pub destination: NodeId,
    /// Which broadcast it belongs to.
    pub broadcast: Option<BroadcastId>,
    pub payload: Payload,
}

/// Identifies a broadcast by its source, the source's start count, and a sequence number from 1 within that start.
/// The start count is on disk, so a node that loses its disk reuses ids that other nodes have already seen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct BroadcastId {
    pub source: NodeId,
    /// The source's start count, from 1.
    pub start: u32,
    pub number: u32,
}

/// What a domain message carries, by topic.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Payload {
    /// A serialized consensus message. `is_over` is set if it belongs to this connection and is not a datagram.
    Consensus { bytes: Vec<u8>, is_over: bool },
    /// The dialler's consensus layer requested this connection.
    Claim,
    /// A text.
    Text(String),
    /// `acker` acknowledges a broadcast received from `ackee`.
    Ack { acker: NodeId, ackee: NodeId },
    /// Offers a broadcast that the sender has.
    Offer,
    /// Requests an offered broadcast.
    Want,
    /// Declines an offered broadcast that the sender already has.
    Have,
}

/// The message type of a protocol that receives broadcast texts.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Text(pub String);

impl DomainMessage {
    /// Creates a message that is not forwarded beyond its destination.
    pub fn direct(source: NodeId, destination: NodeId, payload: Payload) -> Self {
        Self { level: 0, source, destination, broadcast: None, payload }
    }

    /// Associates the message with a broadcast.
    #[must_use]
    pub fn about(self, broadcast: BroadcastId) -> Self {
        Self { broadcast: Some(broadcast), ..self }
    }

    /// Serializes the message.
    pub fn to_bytes(&self) -> Vec<u8> {
        postcard::to_vec(self).unwrap_or_default()
    }

    /// Deserializes a message. Returns `None` for invalid or trailing bytes.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        postcard::from_bytes_exact(bytes).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn domain_message_round_trips_and_rejects_trailing_bytes() {
        let domain = DomainMessage {
            level: 3,
            source: NodeId(1),
            destination: NodeId(2),
            broadcast: Some(BroadcastId { source: NodeId(1), start: 1, number: 7 }),
            payload: Payload::Text("hello".to_owned()),
        };
        let mut bytes = domain.to_bytes();
        assert_eq!(DomainMessage::from_bytes(&bytes), Some(domain));
        assert_eq!(DomainMessage::from_bytes(&bytes[1..]), None);
        bytes.push(0);
        assert_eq!(DomainMessage::from_bytes(&bytes), None);
    }
}
