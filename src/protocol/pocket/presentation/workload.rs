//! The workload of random runs. The handbook's chapter has a scenario for each limit that is named here.

use crate::view::{Churn, Down, Proof, Tolerance, Workload};

pub const TOLERANCE: Tolerance = Tolerance {
    proof: Some(Proof { ask: "broadcast k{n} at {node}", shows: "consensus {others} has {node}:k{n}", nodes_min: 3 }),
    churn: Some(Churn::meeting_by("open {other} at {node}")),
    is_reliable: true,
    ..Tolerance::of(Down::Minority)
};

pub const WORKLOAD: Workload = Workload {
    nodes: Some((2, 16)),
    params: "{|request_timeout=300ms} {|receive_window=512} {|||max_inbound={2|6} {|when_full=evict}}",
    optional_rules: &["reuse_inbound"],
    actions: &[
        (2, "open {other} at {node}"),
        (2, "ask time {n} of {other} at {node}"),
        (1, "send hello to {other} at {node}"),
        (2, "broadcast news at {node}"),
        (1, "ping {other} at {node}"),
        (1, "{hangup|hangup|cancel|eof} {other} at {node}"),
        (
            1,
            "fail {write|flush|callback|read-start|write-start|read|decode|signature|key-length} with {other} at {node}",
        ),
        (1, "{fill {0..9000} to {other}|stall at {node}; flood {1..120} to {node} at {other}; drain} at {node}"),
    ],
    // A stalled sink, a full pool and reordering each keep a node from receiving for as long as they last.
    recovery: &["drain at {node}", "param max_inbound=125", "network reordering=0%"],
    robust_properties: &["called_once", "bounded_buffers"],
    // The deadline of `all_hear` on sixteen nodes, rounded up.
    settle_ms: Some(120_000),
    ..Workload::DEFAULT
};
