//! The members of a network, and the transactions that change them.
//!
//! A network starts with its founders. After that only a stored block changes the members, so nodes at the same height
//! agree on them.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedSet;
use crate::node::NodeId;

use super::block::Block;
use super::network::Founders;
use super::transaction::{Call, Transaction, TransactionId};

/// The nodes that decide on the next block.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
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

// A block's seal covers these calls, so their texts must not change. Their names have a space, so that no `tx` request
// can make them.
const CHANGE: &str = "change members";
const REMOVE: &str = "remove member";

impl Change {
    /// The transaction that begins `epoch`. With one character for each node id, the largest network fits into a call.
    pub fn to_transaction(&self, epoch: u64) -> Transaction {
        let last = self.old.iter().chain(self.new.iter()).map(|node| node.0).max().unwrap_or(0);
        let mark = |node| match (self.old.contains(&node), self.new.contains(&node)) {
            (true, true) => '=',
            (true, false) => '-',
            (false, true) => '+',
            (false, false) => '.',
        };
        let marks: String = (0..=last).map(NodeId).map(mark).collect();
        Transaction {
            id: TransactionId { publisher: TransactionId::NETWORK, serial: epoch },
            call: Call::new(CHANGE, &[&marks]),
        }
    }

    pub fn from_transaction(transaction: &Transaction) -> Option<Self> {
        let marks =
            transaction.call.arguments.first().filter(|_| transaction.id.publisher == TransactionId::NETWORK)?;
        let marked = |sign: char| {
            let nodes = (0..TransactionId::NETWORK.0).map(NodeId).zip(marks.chars());
            nodes.filter(|(_, mark)| *mark == '=' || *mark == sign).map(|(node, _)| node).collect()
        };
        Some(Self { old: marked('-'), new: marked('+') })
    }
}

impl Call {
    /// The call that asks for a member's removal.
    pub(crate) fn removal_of(node: NodeId) -> Self {
        Self::new(REMOVE, &[&node.0.to_string()])
    }

    /// The member whose removal this call asks for.
    pub(crate) fn removed_member(&self) -> Option<NodeId> {
        self.arguments.first().filter(|_| &*self.function == REMOVE)?.parse().ok().map(NodeId)
    }
}
