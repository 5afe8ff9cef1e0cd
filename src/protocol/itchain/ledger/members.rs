//! The members of a network, and the transactions that change them.
//!
//! A network starts with its founders. After that only a stored block changes the members, so nodes at the same height
//! agree on them.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedSet;
use crate::node::NodeId;

use super::block::Block;
use super::network::Founders;
use super::transaction::Transaction;

/// The nodes that decide on the next block.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Members {
    /// How many blocks have changed the members.
    pub epoch: u64,
    /// Empty at a newcomer, until it learns the founders or stores a change.
    pub nodes: Arc<SortedSet<NodeId>>,
    pub founders: Founders,
}

impl Members {
    /// The members before any change.
    pub fn founded_by(founders: Founders) -> Self {
        Self { epoch: 0, nodes: founders.clone(), founders }
    }

    /// Begins the next epoch.
    pub fn apply(&mut self, change: Change) {
        if self.epoch == 0 {
            self.founders = Arc::new(change.old);
        }
        self.epoch += 1;
        self.nodes = Arc::new(change.new);
    }
}

impl Hash for Members {
    /// The founders are configuration. Leaving them out keeps the checksums of recordings without members valid.
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        if self.epoch > 0 {
            (self.epoch, &self.nodes).hash(hasher);
        }
    }
}

/// A change of members, which is the last transaction of its block. It repeats the old members for the newcomers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Change {
    pub old: SortedSet<NodeId>,
    pub new: SortedSet<NodeId>,
}

impl Change {
    /// The change that a block makes, if any.
    pub fn in_block(block: &Block) -> Option<Self> {
        Self::from_transaction(block.transactions.last()?)
    }
}

/// Whether a block has a client's transaction, and not only a change of members.
pub fn has_transactions(block: &Block) -> bool {
    block.transactions.iter().any(Transaction::is_of_client)
}
