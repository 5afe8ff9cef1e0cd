//! Whom a node knows: its table as it is delivered, and the peers to whom it speaks.

use std::sync::Arc;

use crate::ItChain;
use crate::message::{Listed, PlTable};
use crate::node::{Context, NodeId};
use crate::state::State;

/// The table as it is delivered. It lists the leader, too, if the node has heard of it and does not know it yet.
pub fn table_of(state: &State) -> PlTable {
    let stranger = state.leader().filter(|leader| !state.peers.table().contains(leader));
    let peers: Arc<[Listed]> = state.peers.table().iter().copied().chain(stranger).map(Listed::of).collect();
    PlTable { leader: state.peers.leader, peers }
}

/// All peers but the node itself and one other.
pub fn others(ctx: &Context<ItChain>, state: &State, but: NodeId) -> Vec<NodeId> {
    state.peers.table().iter().copied().filter(|node| *node != ctx.me && *node != but).collect()
}
