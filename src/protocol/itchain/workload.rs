//! The workload of random runs.

use crate::view::{Down, Tolerance, Workload};

pub const TOLERANCE: Tolerance = Tolerance::of(Down::Third);

pub const WORKLOAD: Workload = Workload {
    nodes: Some((4, 16)),
    params: "{|batch=200ms patience=800ms sync=300ms gossip=2s}",
    // A member that is removed while it is away is admitted again when it returns.
    actions: &[(4, "tx mint {key} {n} to {node}"), (1, "remove {other} at {node}")],
    settle_ms: Some(60_000),
    ..Workload::DEFAULT
};
