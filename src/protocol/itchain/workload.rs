//! The workload of random runs.

use crate::view::{Down, Tolerance, Workload};

pub const TOLERANCE: Tolerance = Tolerance { further_faults: &["partition"], ..Tolerance::of(Down::Third) };

pub const WORKLOAD: Workload = Workload {
    nodes: Some((4, 7)),
    params: "{|batch=200ms patience=800ms sync=300ms gossip=2s}",
    actions: &[(1, "tx mint {key} {n} to {node}")],
    excluded_faults: &["partition"],
    // After faults at most nodes, the next block can take minutes.
    excluded_properties: &["progress"],
    settle_ms: Some(60_000),
    ends_with_proof: false,
    ..Workload::DEFAULT
};
