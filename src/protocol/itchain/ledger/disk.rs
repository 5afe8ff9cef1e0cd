//! What a crash leaves of a node: writes come in; blocks, peers, transactions and promises are there at the next start.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::{SortedMap, SortedSet};
use crate::message::{Lock, StateId, Term};
use crate::node::{Disk, NodeId};

use super::block::{Block, Height};
use super::chain::Chain;
use super::transaction::{Transaction, TransactionId};

/// For whom a node voted last, and in which term.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Ballot {
    pub term: Term,
    pub voted_for: Option<NodeId>,
}

/// What a node has bound itself to in agreeing on a block.
#[doc(hidden)]
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Promise {
    /// Its last Prevote, with the block.
    pub voted: Option<(StateId, Arc<Block>)>,
    pub lock: Option<Lock>,
}

/// The persistent part of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Durable {
    /// The blocks.
    pub chain: Chain,
    /// The peers that the node knew.
    pub peers: SortedSet<NodeId>,
    /// With whom the node wants to be connected, whether they are peers or lost.
    pub wanted: SortedSet<NodeId>,
    /// The transactions that no block has yet.
    pub pool: SortedMap<TransactionId, Transaction>,
    /// How many transactions the node has published.
    pub serial: u64,
    /// For whom it voted.
    pub ballot: Ballot,
    /// What it has promised of blocks.
    pub promise: Arc<Promise>,
}

/// A change of the disk. None of them grows with the chain.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Write {
    /// A block behind the last one.
    Append(Arc<Block>),
    /// Another block in the place of a stored one, as a fault.
    Replace(Height, Arc<Block>),
    /// A peer more.
    Peer(NodeId),
    /// A peer less.
    NoPeer(NodeId),
    /// A peer that is to be dialled again.
    Wanted(NodeId),
    /// A peer that is not dialled any more.
    NotWanted(NodeId),
    /// A transaction for the pool.
    Pool(Transaction),
    /// A transaction that leaves the pool.
    NoPool(TransactionId),
    /// The number of the node's last transaction.
    Serial(u64),
    /// A vote in an election.
    Ballot(Ballot),
    /// A promise about blocks.
    Promise(Arc<Promise>),
}

impl Disk for Durable {
    type Write = Write;

    fn apply(&mut self, write: Write) {
        match write {
            Write::Append(block) => {
                if block.height == self.chain.len() {
                    self.chain.append(block);
                }
            }
            Write::Replace(height, block) => self.chain.replace(height, block),
            Write::Peer(node) => _ = self.peers.insert(node),
            Write::NoPeer(node) => _ = self.peers.remove(&node),
            Write::Wanted(node) => _ = self.wanted.insert(node),
            Write::NotWanted(node) => _ = self.wanted.remove(&node),
            Write::Pool(transaction) => _ = self.pool.insert(transaction.id, transaction),
            Write::NoPool(id) => _ = self.pool.remove(&id),
            Write::Serial(serial) => self.serial = serial,
            Write::Ballot(ballot) => self.ballot = ballot,
            Write::Promise(promise) => self.promise = promise,
        }
    }
}
