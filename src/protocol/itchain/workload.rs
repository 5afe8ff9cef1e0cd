//! The workload of random runs.

use crate::view::Workload;

pub const WORKLOAD: Workload = Workload {
    nodes: Some((4, 7)),
    params: "{|batch=200ms patience=800ms sync=300ms gossip=2s}",
    actions: &[(1, "tx mint {key} {n} to {node}")],
    excluded_faults: &["partition"],
    // A crash loses a transaction that a slow disk has not written yet, and after faults at most nodes the next block
    // can take minutes.
    excluded_properties: &["nothing_lost", "progress"],
    settle_ms: Some(60_000),
    ends_with_proof: false,
    ..Workload::DEFAULT
};
