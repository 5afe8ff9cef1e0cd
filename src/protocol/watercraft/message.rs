//! WaterCraft's messages, client requests and timers.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;
use crate::node::NodeId;

use super::hosts::replaced::Counts;
use super::tuples;
use super::users::held::Held;
use super::users::register::is_valid;
use super::versions::history::{Change, ChangeId};
use super::versions::proposals::Proposal;

/// Maximum length of a user message, in characters.
pub const TEXT_CHARS_MAX: usize = 200;
/// Maximum number of keys in the shared register.
pub const KEYS_MAX: usize = 32;
/// Maximum length of a register key, in characters.
pub const KEY_CHARS_MAX: usize = 24;
/// Maximum length of a register value, in characters.
pub const VALUE_CHARS_MAX: usize = 80;

/// A peer list: the ids that a node knows, including its own, in ascending order, and its host unless it is still
/// joining. Only the `keep-first` policy takes the host from the list; the others compute it from the ids.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct List {
    pub peers: Arc<[NodeId]>,
    pub host: Option<NodeId>,
}

/// The shared key-value register.
pub type Register = SortedMap<String, String>;

/// A message between WaterCraft nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "each variant's doc describes its fields")]
pub enum Message {
    /// A newcomer asks to be introduced.
    New,
    /// The reply to `WC_NEW`: the peer list, and the register in case the newcomer becomes host.
    #[serde(serialize_with = "tuples::pair", deserialize_with = "Deserialize::deserialize")]
    Intro { list: List, register: WholeCopy },
    /// A heartbeat from the host, or a member's reply to it. `listed` is the digest of the sender's peer list.
    #[serde(serialize_with = "tuples::pair", deserialize_with = "Deserialize::deserialize")]
    Ping { listed: u64, register: RegisterReport },
    /// The sender's peer list.
    Peers(List),
    /// A text message from a user.
    User(User),
    /// Without versions, a member asks its host to set a key.
    #[serde(serialize_with = "tuples::pair", deserialize_with = "Deserialize::deserialize")]
    Set { key: String, value: String },
    /// With versions, a member asks its host to set or delete a key.
    Change(Change),
    /// A member asks its host for a change that is valid only for the values from which it was computed.
    Propose(Proposal),
    /// A host that has decided its own proposal asks whether a peer's copy includes it.
    AskReceipt(ChangeId),
    /// The sender's copy includes this change.
    Receipt(ChangeId),
    /// A change that the host has applied, or the sender's whole copy.
    Register(Update),
    /// How often each host was replaced. Sent with every peer list once any host has been replaced.
    Replaced(Arc<Counts>),
}

impl Message {
    /// Whether a node can have made the ids of changes in it. A whole copy is checked when it is deserialized.
    pub(crate) fn has_valid_ids(&self) -> bool {
        match self {
            Self::Change(change) => change.is_valid(),
            Self::Propose(proposal) => proposal.is_valid(),
            Self::AskReceipt(id) | Self::Receipt(id) => id.is_valid(),
            Self::Register(Update::Applied { change, missed, .. }) => {
                change.is_valid() && missed.iter().all(ChangeId::is_valid)
            }
            _ => true,
        }
    }
}

/// What a ping says of the sender's register: its digest, or a member's verdict on the host's digest.
///
/// Both are one number, and a ping does not say which it has. So this is no enum: the receiver asks the question that
/// fits its own role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RegisterReport(u64);

impl RegisterReport {
    pub(crate) fn of_digest(digest: u64) -> Self {
        Self(digest)
    }

    pub(crate) fn of_verdict(is_in_sync: bool) -> Self {
        Self(u64::from(!is_in_sync))
    }

    /// The sender's digest. A verdict reads as that of an empty register if the copies are in sync, and otherwise as
    /// one that no register has.
    pub(crate) fn digest(self) -> u64 {
        self.0
    }

    /// Whether a member has found its copy equal to the host's.
    pub(crate) fn is_in_sync(self) -> bool {
        self == Self::of_verdict(true)
    }
}

/// What brings a copy of the register up to date.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Update {
    /// A host has applied a change to the copy with the digest `base`, in which it has left the values `missed`.
    #[serde(serialize_with = "tuples::triple", deserialize_with = "Deserialize::deserialize")]
    Applied {
        base: u64,
        change: Change,
        missed: Vec<ChangeId>,
    },
    Whole(WholeCopy),
    /// In real time, the sender's copy in a round with a majority, which the receiver answers with its own.
    #[serde(serialize_with = "tuples::triple", deserialize_with = "Deserialize::deserialize")]
    Exchange {
        round: u64,
        is_answer: bool,
        copy: WholeCopy,
    },
}

/// A node's whole register.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum WholeCopy {
    /// Keys and values without versions. The receiver has to check them against the limits.
    Plain(Arc<Register>),
    /// Values with their versions.
    Versioned(#[serde(with = "crate::versions::copy")] Held),
}

impl WholeCopy {
    pub fn of(held: &Held) -> Self {
        if held.has_versions() { Self::Versioned(held.clone()) } else { Self::Plain(held.entries()) }
    }

    /// The copy for a node that keeps versions; `None` if it is invalid.
    pub fn with_versions(&self) -> Option<Held> {
        match self {
            Self::Plain(entries) => is_valid(entries).then(|| Held::from_unversioned(entries)),
            Self::Versioned(held) => Some(held.clone()),
        }
    }

    /// The copy for a node that keeps no versions; `None` if it has any, or is invalid.
    pub fn without_versions(&self) -> Option<Arc<Register>> {
        match self {
            Self::Plain(entries) => is_valid(entries).then(|| Arc::clone(entries)),
            Self::Versioned(_) => None,
        }
    }
}

/// A user's text message, by delivery route.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub enum User {
    /// From a member to its host, which relays it.
    Say(String),
    /// Broadcast by the host to all other nodes.
    #[serde(serialize_with = "tuples::pair", deserialize_with = "Deserialize::deserialize")]
    Said { author: NodeId, text: String },
    /// Sent directly by its author to one peer.
    Direct(String),
}

/// The timers of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// The periodic tick, once per STEP.
    Tick,
    /// The ping timeout for a peer, reset by each heartbeat from it.
    Silent(NodeId),
}

/// A client request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "each variant's doc describes its fields")]
#[non_exhaustive]
#[repr(isize)]
pub enum Request {
    /// Broadcast a text through the host.
    Send { text: String },
    /// Send a text directly to one peer.
    SendTo { to: NodeId, text: String },
    /// Connect to a node and join its network.
    Dial { to: NodeId },
    /// Set a key of the shared register.
    Set { key: String, value: String },
    /// Delete a key of the shared register.
    Delete { key: String },
    /// An update: append a word to the value of a key.
    // The ids of writers in stored runs come from a request's hash, which includes this number.
    Append { key: String, word: String } = 6,
}

impl Request {
    /// The key of a set or a deletion, and the value of a set.
    pub(crate) fn change(&self) -> Option<(&str, Option<&str>)> {
        match self {
            Self::Set { key, value } => Some((key, Some(value))),
            Self::Delete { key } => Some((key, None)),
            Self::Send { .. } | Self::SendTo { .. } | Self::Dial { .. } | Self::Append { .. } => None,
        }
    }
}
