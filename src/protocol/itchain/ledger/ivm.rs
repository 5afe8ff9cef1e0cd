//! The ivm (it-chain virtual machine) component: executes the transactions of committed blocks on the contracts.

use crate::ItChain;
use crate::bus::Bus;
use crate::node::Context;
use crate::note::Note;
use crate::state::State;

use super::block::Block;
use super::txpool;

/// Executes a committed block's transactions.
pub fn committed(ctx: &Context<ItChain>, state: &mut State, block: &Block, bus: &mut Bus<'_>) {
    let epoch = state.ivm.members.epoch;
    let failures = state.ivm.execute(block);
    let count = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
    bus.note(Note::Executes { count: count(block.transactions.len()), failed: count(failures.len()) });
    txpool::answer_clients(ctx, state, block, &failures, bus);
    if state.ivm.members.epoch != epoch {
        bus.note(Note::ChangesMembers(count(state.members().len())));
    }
}
