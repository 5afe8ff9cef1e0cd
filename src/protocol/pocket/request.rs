//! User commands for the network module.

use serde::{Deserialize, Serialize};

use super::socket::Fault;
use super::wire::domain_message::TEXT_CHARS_MAX;
use crate::node::NodeId;

/// Maximum number of bytes in a `raw` command.
pub const RAW_BYTES_MAX: usize = 4_096;
/// Maximum number of packets in a `flood` command.
pub const PACKETS_MAX: u32 = 1_000;
/// Maximum number of bytes in a `fill` command.
pub const FILL_BYTES_MAX: u32 = 1 << 20;

/// A user command for the network module.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "each variant's doc comment covers its fields")]
#[non_exhaustive]
pub enum Order {
    /// Open a socket. The socket itself rejects a missing address or an undefined kind.
    Open { to: Option<NodeId>, kind: WantedKind },
    /// Close all sockets with a node.
    HangUp { to: NodeId },
    /// Cancel the context of all sockets with a node.
    Cancel { to: NodeId },
    /// Stop the network module.
    Stop,
    /// Write a raw text: one chunk, no nonce.
    Transmit { to: NodeId, text: String },
    /// Write a raw payload of `bytes` bytes.
    Fill { to: NodeId, bytes: u32 },
    /// Write `count` raw packets, each containing its sequence number.
    Flood { to: NodeId, count: u32 },
    /// Send a raw text as a request and wait for the response.
    Ask { to: NodeId, text: String },
    /// Check whether a node is alive.
    Ping { to: NodeId },
    /// Broadcast a text to all nodes.
    Broadcast { text: String },
    /// Write bytes, bypassing the codec.
    Raw { to: NodeId, bytes: Vec<u8> },
    /// End the byte stream to a node.
    EndStream { to: NodeId },
    /// Inject a fault into the next matching operation.
    Fail { to: NodeId, what: Fault },
    /// Stall the sink's consumer.
    Stall,
    /// Resume the sink's consumer.
    Drain,
}

impl Order {
    /// The node that the command targets, if any.
    pub fn peer(&self) -> Option<NodeId> {
        match self {
            Self::Open { to, .. } => *to,
            Self::HangUp { to }
            | Self::Cancel { to }
            | Self::Transmit { to, .. }
            | Self::Fill { to, .. }
            | Self::Flood { to, .. }
            | Self::Ask { to, .. }
            | Self::Ping { to }
            | Self::Raw { to, .. }
            | Self::EndStream { to }
            | Self::Fail { to, .. } => Some(*to),
            Self::Stop | Self::Broadcast { .. } | Self::Stall | Self::Drain => None,
        }
    }
}

impl Order {
    /// Whether the command is within the size limits. Commands built in code bypass the parser's checks.
    pub fn is_within_bounds(&self) -> bool {
        match self {
            Self::Fill { bytes, .. } => *bytes <= FILL_BYTES_MAX,
            Self::Flood { count, .. } => *count <= PACKETS_MAX,
            Self::Raw { bytes, .. } => bytes.len() <= RAW_BYTES_MAX,
            Self::Transmit { text, .. } | Self::Ask { text, .. } | Self::Broadcast { text } => {
                text.chars().count() <= TEXT_CHARS_MAX
            }
            _ => true,
        }
    }

    /// The number of bytes that the command writes, or the number of packets for a flood.
    pub fn size(&self) -> u32 {
        match self {
            Self::Fill { bytes: size, .. } | Self::Flood { count: size, .. } => *size,
            Self::Transmit { text, .. } | Self::Ask { text, .. } => u32::try_from(text.len()).unwrap_or(u32::MAX),
            Self::Raw { bytes, .. } => u32::try_from(bytes.len()).unwrap_or(u32::MAX),
            _ => 0,
        }
    }
}

/// The socket kind requested by an `open` command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum WantedKind {
    Outbound,
    /// Neither inbound nor outbound.
    Undefined,
}

/// The injectable faults and their script keywords.
pub const FAULTS: [(&str, Fault); 9] = [
    ("write", Fault::Write),
    ("flush", Fault::Flush),
    ("callback", Fault::OpenedCallback),
    ("read-start", Fault::ReadStart),
    ("write-start", Fault::WriteStart),
    ("read", Fault::Read),
    ("decode", Fault::Decode),
    ("signature", Fault::Signature),
    ("key-length", Fault::KeyLength),
];

/// A fault's script keyword.
pub fn fault_word(fault: Fault) -> &'static str {
    FAULTS.iter().find(|(_, known)| *known == fault).map_or("?", |(word, _)| word)
}
