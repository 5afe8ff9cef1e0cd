//! The address book: whom a node remembers, and what it notes down about them.

use crate::node::{Effects, NODES_MAX, NodeId};

use super::address::{Address, REFUSALS_MAX};
use crate::WaterCraft;
use crate::message::Write;
use crate::note::Note;
use crate::state::State;

/// How many addresses a node remembers: as many as there can be nodes.
pub const ADDRESSES_MAX: usize = NODES_MAX;

/// Writes a node into the address book.
pub fn remember(state: &mut State, node: NodeId, out: &mut Effects<WaterCraft>) {
    if !state.addresses.contains(node) && state.addresses.len() < ADDRESSES_MAX {
        out.save(Write::Remember(node));
        state.addresses.insert(node, Address::default());
    }
}

/// Strikes a node from the address book: it belongs to another network.
pub fn forget(state: &mut State, node: NodeId, out: &mut Effects<WaterCraft>) {
    if state.addresses.remove(node).is_some() {
        out.save(Write::Forget(node));
    }
}

/// A remembered node answers. If it was given long waits, the network is back, and the others may be there too: they
/// are due in the next round.
pub fn answers(state: &mut State, node: NodeId) {
    let Some(&before) = state.addresses.get(node).filter(|address| **address != Address::default()) else { return };
    state.addresses.insert(node, Address::default());
    if before.wait_rounds() > 1 {
        let rest = |(node, address): (NodeId, &Address)| address.overdue().is_none().then_some(node);
        let resting: Vec<NodeId> = state.addresses.iter().filter_map(rest).collect();
        for node in resting {
            state.addresses.change(node, |address| address.rounds = address.wait_rounds());
        }
    }
}

/// A dial came to nothing.
pub fn count_refusal(state: &mut State, peer: NodeId, out: &mut Effects<WaterCraft>) {
    let count = |address: &mut Address| {
        let before = address.wait_rounds();
        address.refusals = (address.refusals + 1).min(REFUSALS_MAX);
        address.wait_rounds() > before
    };
    if state.addresses.change(peer, count) == Some(true) {
        out.note(Note::DialsLessOften(peer));
    }
}
