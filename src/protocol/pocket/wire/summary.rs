//! The message `CATCH_UP`, in which two nodes compare what they know. It travels in a chunk like a domain message.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::domain_message::BroadcastId;
use crate::node::NodeId;

/// No domain message starts like this, because its source would overflow.
const PREFIX: [u8; 4] = [0xff; 4];

/// Which broadcasts a node does not need.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Inventory {
    pub ids: Vec<BroadcastId>,
    /// Each stands for all ids of its source up to it.
    pub evicted: Vec<BroadcastId>,
}

impl Inventory {
    pub fn covers(&self, id: BroadcastId) -> bool {
        self.ids.contains(&id) || self.evicted.iter().any(|highest| highest.source == id.source && id <= *highest)
    }
}

/// What its sender knows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    pub wants_answer: bool,
    /// The nodes of its ring, or `None` if that cannot grow.
    pub members: Option<Vec<NodeId>>,
    /// `None` if it does not catch up on broadcasts.
    pub inventory: Option<Inventory>,
    /// Some of the broadcasts that the receiver's last summary lacked.
    pub broadcasts: Vec<(BroadcastId, Arc<str>)>,
    /// The peers that do not answer it. The receiver may be able to reach them.
    pub silent: Vec<NodeId>,
    /// The peers that it is asking, or has found up to date.
    pub tracked: Vec<NodeId>,
}

impl Summary {
    pub fn to_bytes(&self) -> Vec<u8> {
        [&PREFIX[..], &postcard::to_vec(self).unwrap_or_default()].concat()
    }

    /// Returns `None` for invalid or trailing bytes.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        postcard::from_bytes_exact(bytes.strip_prefix(&PREFIX)?).ok()
    }
}
