//! The members of a network, and the transactions that change them.
//!
//! A network starts with its founders. After that only a stored block changes the members, so nodes at the same height
//! agree on them. The encodings here are part of the stored chain.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedSet;
use crate::node::NodeId;

use super::block::Block;
use super::network::Founders;
use super::transaction::{Call, Transaction, TransactionId};

/// The publisher of every [`Change`]. No node has this id.
pub const NETWORK: NodeId = NodeId(u16::MAX);
/// These function names have a space, so that no `tx` request can call them.
const CHANGE: &str = "change members";
const REMOVE: &str = "remove member";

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
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Change {
    pub old: SortedSet<NodeId>,
    pub new: SortedSet<NodeId>,
}

impl Change {
    /// The change that a block makes, if any.
    pub fn in_block(block: &Block) -> Option<Self> {
        Self::read(block.transactions.last()?)
    }

    /// The inverse of [`Self::to_transaction`].
    pub fn read(transaction: &Transaction) -> Option<Self> {
        let marks = transaction.call.arguments.first().filter(|_| transaction.id.publisher == NETWORK)?;
        let marked = |sign: char| {
            let nodes = (0..u16::MAX).map(NodeId).zip(marks.chars());
            nodes.filter(|(_, mark)| *mark == '=' || *mark == sign).map(|(node, _)| node).collect()
        };
        Some(Self { old: marked('-'), new: marked('+') })
    }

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
        Transaction { id: TransactionId { publisher: NETWORK, serial: epoch }, call: Call::new(CHANGE, &[&marks]) }
    }
}

/// Whether a block has a client's transaction, and not only a change of members.
pub fn has_transactions(block: &Block) -> bool {
    block.transactions.iter().any(|transaction| transaction.id.publisher != NETWORK)
}

/// The call that asks for a member's removal.
pub fn removal_of(node: NodeId) -> Call {
    Call::new(REMOVE, &[&node.0.to_string()])
}

/// The member whose removal a call asks for.
pub fn removed_by(call: &Call) -> Option<NodeId> {
    call.arguments.first().filter(|_| &*call.function == REMOVE)?.parse().ok().map(NodeId)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::NODES_MAX;

    #[test]
    fn a_change_of_the_largest_network_is_a_valid_transaction() {
        let last = NODES_MAX as u16 - 1;
        let change = Change { old: (1..last).map(NodeId).collect(), new: (2..=last).map(NodeId).collect() };
        let transaction = change.to_transaction(1);
        assert_eq!((transaction.check(), Change::read(&transaction)), (Ok(()), Some(change)));
    }
}
