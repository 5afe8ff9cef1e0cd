//! The address book: a persistent set of the nodes that this node has known, with the backoff state of each.

use crate::node::{Effects, NODES_MAX, NodeId};

use super::address::{Address, REFUSALS_MAX};
use crate::WaterCraft;
use crate::disk::Write;
use crate::note::Note;
use crate::state::State;

/// Maximum size of the address book, enough for every possible node.
pub const ADDRESSES_MAX: usize = NODES_MAX;

/// Adds a node to the address book.
pub fn remember(state: &mut State, node: NodeId, out: &mut Effects<WaterCraft>) {
    if !state.addresses.contains(node) && state.addresses.len() < ADDRESSES_MAX {
        out.save(Write::Remember(node));
        state.addresses.insert(node, Address::default());
    }
}

/// Removes a node that belongs to another network from the address book.
pub fn forget(state: &mut State, node: NodeId, out: &mut Effects<WaterCraft>) {
    if state.addresses.remove(node).is_some() {
        out.save(Write::Forget(node));
    }
}

/// Resets the backoff of a node that has answered. If it had been backed off, the network has probably recovered, so
/// all other addresses become due in the next round.
pub fn reset_backoff(state: &mut State, node: NodeId) {
    let Some(&before) = state.addresses.get(node).filter(|address| **address != Address::default()) else { return };
    state.addresses.insert(node, Address::default());
    if before.wait_rounds() > 1 {
        let not_due = |(node, address): (NodeId, &Address)| address.overdue().is_none().then_some(node);
        let waiting: Vec<NodeId> = state.addresses.iter().filter_map(not_due).collect();
        for node in waiting {
            state.addresses.change(node, |address| address.rounds = address.wait_rounds());
        }
    }
}

/// Records a failed dial.
pub fn record_failed_dial(state: &mut State, peer: NodeId, out: &mut Effects<WaterCraft>) {
    let count = |address: &mut Address| {
        let before = address.wait_rounds();
        address.refusals = (address.refusals + 1).min(REFUSALS_MAX);
        address.wait_rounds() > before
    };
    if state.addresses.change(peer, count) == Some(true) {
        out.note(Note::DialsLessOften(peer));
    }
}
