//! What identifies a network, and what a node keeps on disk about those that it has joined and left.

use std::cmp::Reverse;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedSet;
use crate::message::Term;
use crate::node::{NodeId, Roster};

use super::block::Height;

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
}

/// The message `Founders`, with which a node names its network.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Greeting {
    pub network: Summary,
    /// Whether the sender wants the receiver's greeting.
    pub is_asking: bool,
}

/// How far a node had voted in a network when it dropped that network's chain. It may return, and must not vote twice.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Departure {
    pub founders: Founders,
    pub height: Height,
    pub term: Term,
}

impl Departure {
    /// Adds it to a list with one entry for each network.
    pub fn record_in(self, left: &mut Vec<Self>) {
        match left.iter_mut().find(|known| known.founders == self.founders) {
            Some(known) => *known = self,
            None => left.push(self),
        }
    }
}
