//! The durable state that survives a crash (blocks, peers, transactions, votes and locks) and the writes to it.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::{SortedMap, SortedSet};
use crate::message::{Lock, StateId, Term};
use crate::node::{Disk, DiskRecord, NodeId};

use super::block::{Block, Height};
use super::chain::Chain;
use super::network::{Departure, Summary};
use super::stored;
use super::transaction::{Transaction, TransactionId};

/// A node's most recent vote for a leader, with its term.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Ballot {
    pub term: Term,
    pub voted_for: Option<NodeId>,
    /// Whether the node may have voted in this term, but no longer knows for whom. No candidate can claim that vote.
    #[serde(default)]
    pub is_forgotten: bool,
}

impl Ballot {
    pub(crate) fn new(term: Term, voted_for: Option<NodeId>) -> Self {
        Self { term, voted_for, is_forgotten: false }
    }

    pub(crate) fn forgotten(term: Term) -> Self {
        Self { term, voted_for: None, is_forgotten: true }
    }
}

/// A node's last Prevote and its lock, which constrain its later votes.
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
    /// The nodes to stay connected to, including those that are currently unreachable.
    pub wanted: SortedSet<NodeId>,
    /// The transactions that are not in a block yet.
    pub pool: SortedMap<TransactionId, Transaction>,
    /// How many transactions the node has published.
    pub serial: u64,
    /// The last vote for a leader.
    pub ballot: Ballot,
    /// The last Prevote and the lock.
    pub promise: Arc<Promise>,
    /// Whether the node, which is not a configured founder, has started a network of its own.
    #[serde(default)]
    pub has_founded: bool,
    /// The network that it has joined.
    #[serde(default)]
    pub joined: Option<Summary>,
    /// One entry for each network that it has left.
    #[serde(default)]
    pub left: Vec<Departure>,
}

/// A disk write. Its size is independent of the length of the chain.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Write {
    /// Appends a block.
    Append(Arc<Block>),
    /// Fault injection: replaces a stored block.
    Replace(Height, Arc<Block>),
    /// Adds a peer.
    Peer(NodeId),
    /// Removes a peer.
    NoPeer(NodeId),
    /// Marks a node for redialling.
    Wanted(NodeId),
    /// Stops redialling a node.
    NotWanted(NodeId),
    /// Adds a transaction to the pool.
    Pool(Transaction),
    /// Removes a transaction from the pool.
    NoPool(TransactionId),
    /// Records the serial of the node's last transaction.
    Serial(u64),
    /// Records a vote for a leader.
    Ballot(Ballot),
    /// Records the last Prevote and the lock.
    Promise(Arc<Promise>),
    /// The node, which is not a configured founder, has started a network of its own.
    Founded,
    /// The node has joined a network.
    Joined(Box<Summary>),
    /// The node leaves its network. This also drops the chain and the votes.
    Left(Departure),
}

impl Durable {
    /// Forgets a network in one write, so that no crash leaves a node with half of it.
    fn leave_network(&mut self, departure: Departure) {
        departure.record_in(&mut self.left);
        self.chain = self.chain.only_genesis();
        self.peers.clear();
        self.joined = None;
        self.ballot = Ballot::default();
        self.promise = Arc::default();
    }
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
            Write::Founded => self.has_founded = true,
            Write::Joined(network) => self.joined = Some(*network),
            Write::Left(departure) => self.leave_network(departure),
        }
    }

    fn restore(&mut self, record: DiskRecord<Self, Write>, me: NodeId) {
        match record {
            DiskRecord::Snapshot(whole) => *self = stored::translate_snapshot(whole, me),
            DiskRecord::Write(write) => self.apply(stored::translate_write(write, me)),
        }
    }
}
