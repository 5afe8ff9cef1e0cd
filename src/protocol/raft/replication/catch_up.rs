//! Lets a slow follower catch up while the leader keeps compacting its log (thesis §5.1).
//!
//! If every new snapshot restarted the transfer, a follower that receives snapshots more slowly than the leader takes
//! them would never install one. So once a follower has acknowledged a chunk, the leader finishes sending that
//! snapshot, and retains the entries after it until the follower has them too. Both are released if the follower stops
//! responding, so it cannot make the log grow.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::node::NodeId;
use crate::numbers::Index;
use crate::params::Params;
use crate::state::State;
use crate::storage::disk::Snapshot;
use crate::storage::log::LOG_ENTRIES_MAX;

/// Maximum number of applied entries retained for a follower, so that one that never catches up cannot fill the log.
const RETAINED_MAX: u64 = LOG_ENTRIES_MAX / 4;

/// A follower that has acknowledged a snapshot chunk and has not yet reached the commit index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct CatchUp {
    /// The snapshot that it is receiving; `None` once it has installed it.
    snapshot: Option<Arc<Snapshot>>,
    /// The time since its last response, advanced on each heartbeat.
    silent_ms: u64,
}

/// The snapshot to send to a follower.
pub fn snapshot_for(state: &State, node: NodeId) -> Option<&Arc<Snapshot>> {
    state.catching_up.get(&node).and_then(|follower| follower.snapshot.as_ref()).or(state.snapshot.as_ref())
}

/// Pins the snapshot being sent to a follower that has asked for more chunks.
pub fn continue_transfer(state: &mut State, node: NodeId) {
    let snapshot = snapshot_for(state, node).cloned();
    state.catching_up.insert(node, CatchUp { snapshot, silent_ms: 0 });
}

/// Records that a follower has installed a snapshot and needs the entries after it.
pub fn installed(state: &mut State, node: NodeId) {
    state.catching_up.get_or_insert_with(node, CatchUp::default);
}

/// Releases what a follower no longer needs now that its log matches up to `match_index`.
pub fn matched(state: &mut State, node: NodeId, match_index: Index) {
    if state.catching_up.is_empty() {
        return;
    }
    if match_index >= state.commit_index {
        state.catching_up.remove(&node);
    } else if let Some(follower) = state.catching_up.get_mut(&node) {
        follower.snapshot.take_if(|snapshot| match_index >= snapshot.last.index.min(state.log.base().index));
    }
}

/// Resets a follower's silence timer.
pub fn heard(state: &mut State, node: NodeId) {
    if let Some(follower) = state.catching_up.get_mut(&node) {
        follower.silent_ms = 0;
    }
}

/// A heartbeat interval has passed: forgets the followers that have been silent for too long.
pub fn tick(state: &mut State, params: &Params) {
    state.catching_up.values_mut().for_each(|follower| follower.silent_ms += u64::from(params.heartbeat_ms));
    state.catching_up.retain(|_, follower| follower.silent_ms <= params.convergence_timeout_ms());
}

/// How many of the applied entries these followers still need.
pub fn needed_entries(state: &State) -> u64 {
    let applied = state.store.applied_index();
    let needs = state.catching_up.iter().filter_map(|(node, follower)| {
        let match_index = state.progress.get(node)?.match_index;
        Some(applied.saturating_sub(follower.snapshot.as_ref().map_or(match_index, |snapshot| snapshot.last.index)))
    });
    needs.filter(|count| *count <= RETAINED_MAX).max().unwrap_or(0)
}
