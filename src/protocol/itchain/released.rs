//! Converts between what the handlers use and the released types, which are exhaustive and cannot get another variant.
//! No other file knows the reserved id or these texts. They are part of packets, stores and sealed blocks, so they must
//! not change.
//!
//! | what | released as |
//! |---|---|
//! | the timer of the roll call | [`Timer::Redial`] of `NETWORK` |
//! | a [`Greeting`] | [`Message::Transactions`] with one transaction of `NETWORK`, with the serial 0 |
//! | [`NetworkWrite::Founded`] | [`Write::Wanted`] of the node itself |
//! | [`NetworkWrite::Joined`] | [`Write::Pool`] of such a transaction |
//! | [`NetworkWrite::Left`] | [`Write::Pool`] of a transaction of `NETWORK`, with a serial from 1 |
//! | a forgotten vote | a [`Ballot`] for `NETWORK` |
//! | a [`Change`] of members | a transaction of `NETWORK` in a block, with the epoch as its serial |
//! | a request to remove a member | a client's transaction that calls `remove member` |

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::ItChain;
use crate::collections::SortedSet;
use crate::ledger::disk::{Ballot, Durable, Write};
use crate::ledger::members::Change;
use crate::ledger::network::{Departure, Founders, Greeting, NetworkWrite, Summary};
use crate::ledger::transaction::{Call, Transaction, TransactionId};
use crate::message::{self, Input, Message, Stage, StateId, Term};
use crate::node::{Context, Event, NodeId};

/// No node has this id.
const NETWORK: NodeId = NodeId(u16::MAX);
/// The id of a [`Summary`], in a greeting and on disk.
const SUMMARY_ID: TransactionId = TransactionId { publisher: NETWORK, serial: 0 };

// These function names have a space, so that no `tx` request can call them.
const SUMMARY: &str = "network summary";
const QUESTION: &str = "network question";
const DEPARTURE: &str = "network left";
const CHANGE: &str = "change members";
const REMOVE: &str = "remove member";

/// What an event means. A node that does not compare founders knows no greetings, so to it one is an invalid
/// transaction.
pub fn input(ctx: &Context<ItChain>, event: Event<ItChain>) -> Input {
    match event {
        Event::Message { from, over, message } => match Greeting::from_message(&message) {
            Some(greeting) if ctx.rules.compares_founders(&ctx.params) => Input::Greeting { from, over, greeting },
            _ => Input::Message { from, over, message },
        },
        Event::Connected { peer, over } => Input::Connected { peer, over },
        Event::Disconnected { peer, over } => Input::Disconnected { peer, over },
        Event::Timer(timer) => Input::Timer(timer.into()),
        Event::Request(request) => Input::Request(request),
    }
}

/// The timers of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// The election timeout, after which a node becomes a candidate or abandons its round.
    Election,
    /// The deadline of an election.
    ElectionLimit,
    /// The batch interval: pending transactions are forwarded to the leader or proposed as a block.
    Batch,
    /// The leader timeout, which triggers a view change.
    View,
    /// The timeout for a height or block request.
    Sync,
    /// The delay before redialling an unreachable or disconnected node. With an id that no node has, it is the interval
    /// of the roll call.
    Redial(NodeId),
    /// The interval for gossiping the peer table to neighbours.
    Gossip,
    /// The interval for leader rotation.
    Rotate,
    /// The interval at which the leader polls silent peers for their status.
    Standing,
    /// Fires when the node's own vote is durable and can be counted.
    OwnVote(Stage, StateId),
}

impl From<Timer> for message::Timer {
    fn from(timer: Timer) -> Self {
        match timer {
            Timer::Redial(NETWORK) => Self::RollCall,
            Timer::Redial(peer) => Self::Redial(peer),
            Timer::Election => Self::Election,
            Timer::ElectionLimit => Self::ElectionLimit,
            Timer::Batch => Self::Batch,
            Timer::View => Self::View,
            Timer::Sync => Self::Sync,
            Timer::Gossip => Self::Gossip,
            Timer::Rotate => Self::Rotate,
            Timer::Standing => Self::Standing,
            Timer::OwnVote(stage, id) => Self::OwnVote(stage, id),
        }
    }
}

impl From<message::Timer> for Timer {
    fn from(timer: message::Timer) -> Self {
        match timer {
            message::Timer::RollCall => Self::Redial(NETWORK),
            message::Timer::Redial(peer) => Self::Redial(peer),
            message::Timer::Election => Self::Election,
            message::Timer::ElectionLimit => Self::ElectionLimit,
            message::Timer::Batch => Self::Batch,
            message::Timer::View => Self::View,
            message::Timer::Sync => Self::Sync,
            message::Timer::Gossip => Self::Gossip,
            message::Timer::Rotate => Self::Rotate,
            message::Timer::Standing => Self::Standing,
            message::Timer::OwnVote(stage, id) => Self::OwnVote(stage, id),
        }
    }
}

impl Greeting {
    pub fn to_message(&self) -> Message {
        Message::Transactions([write_summary(&self.network, if self.is_asking { QUESTION } else { SUMMARY })].into())
    }

    pub fn from_message(message: &Message) -> Option<Self> {
        let Message::Transactions(transactions) = message else { return None };
        let [transaction] = &**transactions else { return None };
        Some(Self { network: read_summary(transaction)?, is_asking: &*transaction.call.function == QUESTION })
    }
}

impl NetworkWrite {
    pub fn to_write(&self) -> Write {
        match self {
            Self::Founded(me) => Write::Wanted(*me),
            Self::Joined(network) => Write::Pool(write_summary(network, SUMMARY)),
            Self::Left { index, departure } => Write::Pool(write_departure(*index, departure)),
        }
    }
}

/// Whether a [`Write::Pool`] of this transaction is a [`NetworkWrite::Left`].
pub fn is_departure(transaction: &Transaction) -> bool {
    read_departure(transaction).is_some()
}

impl Durable {
    /// The clients' transactions in the pool.
    pub(crate) fn transactions(&self) -> impl Iterator<Item = &Transaction> {
        self.pool.values().filter(|transaction| transaction.is_of_client())
    }

    /// Whether the node has saved [`NetworkWrite::Founded`].
    pub(crate) fn has_founded(&self, me: NodeId) -> bool {
        self.wanted.contains(&me)
    }

    pub(crate) fn joined_network(&self) -> Option<Summary> {
        read_summary(self.pool.get(&SUMMARY_ID)?)
    }

    pub(crate) fn clear_joined_network(&mut self) {
        self.pool.remove(&SUMMARY_ID);
    }

    /// One for each network that the node has left, by index.
    pub(crate) fn departures(&self) -> Vec<Departure> {
        self.pool.values().filter_map(read_departure).collect()
    }
}

impl Ballot {
    /// The ballot of a node that may have voted in this term, but no longer knows for whom. No candidate can claim it.
    pub(crate) fn forgotten(term: Term) -> Self {
        Self { term, voted_for: Some(NETWORK) }
    }
}

impl TransactionId {
    /// `None` for a change of members, which no node publishes.
    pub(crate) fn publishing_node(self) -> Option<NodeId> {
        (self.publisher != NETWORK).then_some(self.publisher)
    }
}

impl Transaction {
    /// Whether a node has published it for a client. No pool accepts any other.
    pub(crate) fn is_of_client(&self) -> bool {
        self.id.publishing_node().is_some()
    }
}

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
        Transaction { id: TransactionId { publisher: NETWORK, serial: epoch }, call: Call::new(CHANGE, &[&marks]) }
    }

    pub fn from_transaction(transaction: &Transaction) -> Option<Self> {
        let marks = transaction.call.arguments.first().filter(|_| transaction.id.publisher == NETWORK)?;
        let marked = |sign: char| {
            let nodes = (0..NETWORK.0).map(NodeId).zip(marks.chars());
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

fn write_summary(summary: &Summary, function: &str) -> Transaction {
    let arguments: [&str; 5] = [
        &summary.genesis,
        &write_nodes(&summary.founders),
        &summary.height.to_string(),
        &summary.size.to_string(),
        &summary.has_transactions.to_string(),
    ];
    Transaction { id: SUMMARY_ID, call: Call::new(function, &arguments) }
}

fn read_summary(transaction: &Transaction) -> Option<Summary> {
    let [genesis, founders, height, size, has_transactions] = &*transaction.call.arguments else { return None };
    if transaction.id != SUMMARY_ID {
        return None;
    }
    Some(Summary {
        genesis: genesis.to_string(),
        founders: read_nodes(founders)?,
        height: height.parse().ok()?,
        size: size.parse().ok()?,
        has_transactions: has_transactions.parse().ok()?,
    })
}

fn write_departure(index: usize, Departure { founders, height, term }: &Departure) -> Transaction {
    let arguments: [&str; 3] = [&write_nodes(founders), &height.to_string(), &term.to_string()];
    let id = TransactionId { publisher: NETWORK, serial: index as u64 + 1 };
    Transaction { id, call: Call::new(DEPARTURE, &arguments) }
}

fn read_departure(transaction: &Transaction) -> Option<Departure> {
    let [founders, height, term] = &*transaction.call.arguments else { return None };
    if transaction.id.publisher != NETWORK {
        return None;
    }
    Some(Departure { founders: read_nodes(founders)?, height: height.parse().ok()?, term: term.parse().ok()? })
}

fn write_nodes(nodes: &SortedSet<NodeId>) -> String {
    nodes.iter().map(|node| node.0.to_string()).collect::<Vec<_>>().join(",")
}

fn read_nodes(text: &str) -> Option<Founders> {
    text.split_terminator(',').map(|id| id.parse().ok().map(NodeId)).collect::<Option<_>>().map(Arc::new)
}
