//! The ivm (it-chain virtual machine) component: executes the transactions of committed blocks on the contracts.

use crate::bus::Bus;
use crate::note::Note;
use crate::state::State;

use super::block::Block;

/// Executes a committed block's transactions.
pub fn committed(state: &mut State, block: &Block, bus: &mut Bus<'_>) {
    let epoch = state.ivm.members.epoch;
    let failed = state.ivm.execute(block);
    let count = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
    bus.note(Note::Executes { count: count(block.transactions.len()), failed: count(failed) });
    if state.ivm.members.epoch != epoch {
        bus.note(Note::ChangesMembers(count(state.members().len())));
    }
}
