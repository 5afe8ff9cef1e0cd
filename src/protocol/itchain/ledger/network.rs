//! What identifies a network, and what a node keeps on disk about those that it has joined and left.
//!
//! `Message`, `Write` and `Durable` are exhaustive public types. So these values are sent and stored as transactions
//! of the publisher [`NETWORK`], which no pool accepts. The encodings are part of a node's store.

use std::cmp::Reverse;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedSet;
use crate::message::{Message, Term};
use crate::node::{NodeId, Roster};

use super::block::Height;
use super::members::NETWORK;
use super::transaction::{Call, Transaction, TransactionId};

/// The key of the joined network's [`Summary`] on disk. Each [`Departure`] has one of the following serials.
pub const JOINED: TransactionId = TransactionId { publisher: NETWORK, serial: 0 };

const SUMMARY: &str = "network summary";
const QUESTION: &str = "network question";
const DEPARTURE: &str = "network left";

/// The first members of a network, which identify it. Empty at a node that has not joined one yet.
pub type Founders = Arc<SortedSet<NodeId>>;

/// A network, as of one of its blocks.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Summary {
    /// The start of the genesis block's seal.
    pub genesis: String,
    pub founders: Founders,
    pub height: Height,
    /// The number of members.
    pub size: u64,
    /// Whether a block has more than a change of members.
    pub has_transactions: bool,
}

impl Summary {
    /// Whether `other` should yield to this network: transactions win, then size, then the founders' names.
    pub fn outranks(&self, other: &Self, roster: &Roster) -> bool {
        let rank = |it: &Self| (it.has_transactions, it.size, Reverse(it.founder_names(roster)));
        rank(self) > rank(other)
    }

    /// A founder has no name until it starts.
    pub fn founder_names(&self, roster: &Roster) -> Vec<String> {
        roster.sorted_names(self.founders.iter().copied().filter(|node| node.index() < roster.len()))
    }

    pub fn to_record(&self) -> Transaction {
        self.to_transaction(SUMMARY)
    }

    pub fn read(transaction: &Transaction) -> Option<Self> {
        let [genesis, founders, height, size, has_transactions] = &*transaction.call.arguments else { return None };
        if transaction.id != JOINED {
            return None;
        }
        Some(Self {
            genesis: genesis.to_string(),
            founders: read_nodes(founders)?,
            height: height.parse().ok()?,
            size: size.parse().ok()?,
            has_transactions: has_transactions.parse().ok()?,
        })
    }

    fn to_transaction(&self, function: &str) -> Transaction {
        let arguments: [&str; 5] = [
            &self.genesis,
            &write_nodes(&self.founders),
            &self.height.to_string(),
            &self.size.to_string(),
            &self.has_transactions.to_string(),
        ];
        Transaction { id: JOINED, call: Call::new(function, &arguments) }
    }
}

/// The message `Founders`, with which a node names its network.
#[derive(Debug, PartialEq, Eq)]
pub struct Greeting {
    pub network: Summary,
    /// Whether the sender wants the receiver's greeting.
    pub is_asking: bool,
}

impl Greeting {
    pub fn to_message(&self) -> Message {
        Message::Transactions([self.network.to_transaction(if self.is_asking { QUESTION } else { SUMMARY })].into())
    }

    pub fn read(message: &Message) -> Option<Self> {
        let Message::Transactions(transactions) = message else { return None };
        let [transaction] = &**transactions else { return None };
        Some(Self { network: Summary::read(transaction)?, is_asking: &*transaction.call.function == QUESTION })
    }
}

/// How far a node had voted in a network when it dropped that network's chain. It may return, and must not vote twice.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Departure {
    pub founders: Founders,
    pub height: Height,
    pub term: Term,
}

impl Departure {
    /// The record of the `index`th network that the node has left. Saving it also drops the chain and the votes.
    pub fn to_record(&self, index: usize) -> Transaction {
        let arguments: [&str; 3] = [&write_nodes(&self.founders), &self.height.to_string(), &self.term.to_string()];
        let id = TransactionId { publisher: NETWORK, serial: index as u64 + 1 };
        Transaction { id, call: Call::new(DEPARTURE, &arguments) }
    }

    pub fn read(transaction: &Transaction) -> Option<Self> {
        let [founders, height, term] = &*transaction.call.arguments else { return None };
        if transaction.id.publisher != NETWORK {
            return None;
        }
        Some(Self { founders: read_nodes(founders)?, height: height.parse().ok()?, term: term.parse().ok()? })
    }
}

fn write_nodes(nodes: &SortedSet<NodeId>) -> String {
    nodes.iter().map(|node| node.0.to_string()).collect::<Vec<_>>().join(",")
}

fn read_nodes(text: &str) -> Option<Founders> {
    text.split_terminator(',').map(|id| id.parse().ok().map(NodeId)).collect::<Option<_>>().map(Arc::new)
}
