//! Lets a slow follower catch up while the leader keeps compacting its log (thesis §5.1).
//!
//! If every new snapshot restarted the transfer, a follower that needs longer for one than the leader needs to take the
//! next would never install any. So once a follower has answered a piece, the leader finishes sending that snapshot,
//! and keeps the entries after it until the follower has them too. A follower that falls silent loses both, so it
//! cannot make the log grow.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::node::NodeId;
use crate::numbers::Index;
use crate::params::Params;
use crate::state::State;
use crate::storage::disk::Snapshot;
use crate::storage::log::LOG_ENTRIES_MAX;

/// The most applied entries that are kept for a follower, so that one that never gains ground cannot fill the log.
const RETAINED_MAX: u64 = LOG_ENTRIES_MAX / 4;

/// A follower that has answered a piece of a snapshot, and has not reached the commit index since.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct CatchUp {
    /// The snapshot that it is receiving; `None` once it has installed it.
    snapshot: Option<Arc<Snapshot>>,
    /// The time since its last answer, counted in heartbeats.
    silent_ms: u64,
}

/// The snapshot to send to a follower.
pub fn snapshot_for(state: &State, node: NodeId) -> Option<&Arc<Snapshot>> {
    state.catching_up.get(&node).and_then(|follower| follower.snapshot.as_ref()).or(state.snapshot.as_ref())
}

/// A follower wants more pieces: it stays with the snapshot that it is being sent.
pub fn continue_transfer(state: &mut State, node: NodeId) {
    let snapshot = snapshot_for(state, node).cloned();
    state.catching_up.insert(node, CatchUp { snapshot, silent_ms: 0 });
}

/// A follower has installed a snapshot, and needs the entries after it.
pub fn installed(state: &mut State, node: NodeId) {
    state.catching_up.get_or_insert_with(node, CatchUp::default);
}

/// A follower's log matches the leader's up to `match_index`.
pub fn matched(state: &mut State, node: NodeId, match_index: Index) {
    if match_index >= state.commit_index {
        state.catching_up.remove(&node);
    } else if let Some(follower) = state.catching_up.get_mut(&node) {
        follower.snapshot.take_if(|snapshot| match_index >= snapshot.last.index.min(state.log.base().index));
    }
}

/// A follower has answered.
pub fn heard(state: &mut State, node: NodeId) {
    if let Some(follower) = state.catching_up.get_mut(&node) {
        follower.silent_ms = 0;
    }
}

/// A heartbeat interval has passed: forgets the followers that have been silent for too long.
pub fn tick(state: &mut State, params: &Params) {
    state.catching_up.values_mut().for_each(|follower| follower.silent_ms += u64::from(params.heartbeat_ms));
    state.catching_up.retain(|_, follower| follower.silent_ms <= params.patience_ms());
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
