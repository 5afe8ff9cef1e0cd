//! Reads the records of stores up to format 3, which have no writes about networks:
//!
//! | what | stored as |
//! |---|---|
//! | [`Write::Founded`] | [`Write::Wanted`] of the node itself |
//! | [`Write::Joined`] | [`Write::Pool`] of a transaction of no node, with the serial 0. A greeting has this form over sockets |
//! | [`Write::Left`] | the same, with a serial from 1 |
//! | a forgotten vote | a [`Ballot`] for no node |

use std::sync::Arc;

use super::disk::{Ballot, Durable, Write};
use super::network::{Departure, Founders, Summary};
use super::transaction::{Call, Transaction, TransactionId};
use crate::collections::SortedSet;
use crate::node::NodeId;

const NETWORK: NodeId = TransactionId::NETWORK;
const SUMMARY_ID: TransactionId = TransactionId { publisher: NETWORK, serial: 0 };

/// What a write in the store of `me` means.
pub fn translate_write(write: Write, me: NodeId) -> Write {
    match write {
        Write::Wanted(node) if node == me => Write::Founded,
        Write::Ballot(ballot) => Write::Ballot(translate_ballot(ballot)),
        Write::Pool(transaction) => match (read_summary(&transaction), read_departure(&transaction)) {
            (Some(network), _) => Write::Joined(Box::new(network)),
            (_, Some(departure)) => Write::Left(departure),
            (None, None) => Write::Pool(transaction),
        },
        write => write,
    }
}

/// What a snapshot in the store of `me` means.
pub fn translate_snapshot(mut disk: Durable, me: NodeId) -> Durable {
    disk.has_founded |= disk.wanted.remove(&me);
    disk.ballot = translate_ballot(disk.ballot);
    if let Some(transaction) = disk.pool.get(&SUMMARY_ID) {
        disk.joined = read_summary(transaction);
    }
    disk.left.extend(disk.pool.values().filter_map(read_departure));
    disk.pool.retain(|_, transaction| transaction.is_of_client());
    disk
}

fn translate_ballot(ballot: Ballot) -> Ballot {
    if ballot.voted_for == Some(NETWORK) { Ballot::forgotten(ballot.term) } else { ballot }
}

pub fn write_summary(summary: &Summary, function: &str) -> Transaction {
    let arguments: [&str; 5] = [
        &summary.genesis,
        &write_nodes(&summary.founders),
        &summary.height.to_string(),
        &summary.size.to_string(),
        &summary.has_transactions.to_string(),
    ];
    Transaction { id: SUMMARY_ID, call: Call::new(function, &arguments) }
}

pub fn read_summary(transaction: &Transaction) -> Option<Summary> {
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
