//! The workload of random runs.

use crate::view::{Down, Tolerance, Workload};

pub const TOLERANCE: Tolerance = Tolerance { promises_all: has_no_forced_timer, ..Tolerance::of(Down::Third) };

pub const WORKLOAD: Workload = Workload {
    nodes: Some((4, 16)),
    params: "{|batch=200ms patience=800ms sync=300ms gossip=2s}",
    // A member that is removed while it is away is admitted again when it returns.
    actions: &[(4, "tx mint {key} {n} to {node}"), (1, "remove {other} at {node}")],
    // It is checked in the scripts that `has_no_forced_timer` accepts. All end with the proof.
    excluded_properties: &["progress"],
    settle_ms: Some(60_000),
    ..Workload::DEFAULT
};

/// A forced timer doubles the leader timeout without any time passing, until two view changes outlast `settle_ms`.
fn has_no_forced_timer(_nodes: usize, verbs: &[&str]) -> bool {
    !verbs.contains(&"force")
}
