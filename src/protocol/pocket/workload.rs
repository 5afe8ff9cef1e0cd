//! The workload of random runs.

use crate::view::{Down, Proof, Tolerance, Workload};

pub const TOLERANCE: Tolerance = Tolerance {
    proof: Some(Proof { ask: "broadcast k{n} at {node}", shows: "consensus {others} has {node}:k{n}", nodes_min: 3 }),
    is_reliable: true,
    ..Tolerance::of(Down::Minority)
};

pub const WORKLOAD: Workload = Workload {
    nodes: Some((2, 7)),
    params: "{|request_timeout=300ms} {|receive_window=512} {|max_inbound={2|6}}",
    optional_rules: &["reuse_inbound"],
    actions: &[
        (2, "open {other} at {node}"),
        (1, "ask time {n} of {other} at {node}"),
        (1, "send hello to {other} at {node}"),
        (1, "broadcast news at {node}"),
        (1, "ping {other} at {node}"),
        (1, "hangup {other} at {node}"),
    ],
    // A broadcast is offered to each neighbour once, so one that began while links were cut may never cross.
    excluded_properties: &["all_hear"],
    robust_properties: &["called_once", "bounded_buffers"],
    settle_ms: Some(30_000),
    // The proof looks for a node's first broadcast.
    ends_with_proof: false,
    ..Workload::DEFAULT
};
