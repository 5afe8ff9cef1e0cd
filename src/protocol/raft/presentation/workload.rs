//! The workload of random runs.

use crate::view::{Churn, Down, Members, Reconfiguration, Tolerance, Workload};

pub const TOLERANCE: Tolerance =
    Tolerance { reconfiguration: Some(RECONFIGURATION), churn: Some(CHURN), ..Tolerance::of(Down::Minority) };

const CHURN: Churn = Churn {
    members: Members::Operated {
        add: "{add {other}|members {nodes}} at {node}",
        remove: "remove {other} at {node}",
        column: "members",
    },
    // Two clusters have different entries with the same index and term, so only empty nodes may be added.
    meet: None,
    keeps_histories_apart: false,
};

const RECONFIGURATION: Reconfiguration = Reconfiguration {
    changes: &[
        "add {other} at {node}",
        "{remove|learn} {{node}|{other}} at {node}",
        "members {nodes} at {node}",
        "members {nodes} | {other} at {node}",
        "{param settles={hand|leader}|settle at {node}}",
    ],
    recovery: &[
        "param settles=leader",
        // An idle leader stays in a joint configuration that was to be left by hand.
        "every 3s settle at leader for 50s",
        "every 2s members {nodes} at leader for 50s",
    ],
};

pub const WORKLOAD: Workload = Workload {
    nodes: Some((2, 16)),
    params: "{|heartbeat=200ms no_leader=800ms spread=800ms election=400ms stagger=400ms\
             |heartbeat=100ms no_leader=1s spread=2s election=500ms stagger=1s} \
             {|compact={5|20|100}} {|chunk={1|2|8}} {|batch={1|4|64}} {|window={1|3|16}}",
    optional_rules: &[
        "batching",
        "pipelining",
        "fast_backup",
        "chunked_snapshots",
        "pre_vote",
        "leadership_transfer",
        "check_quorum",
        "compaction",
        "learners",
    ],
    actions: &[
        (3, "write {key}={n}000 as {client}#{serial} to {node}"),
        // A retry at another node must not take effect twice.
        (3, "write {key}+=1 as {client}#{serial} to {node}; write {key}+=1 as {client}#{serial} to {other}"),
        (6, "read {key} at {node}"),
        // These have a key of their own with few values, so that comparisons often succeed.
        (2, "cas r {nothing|1|2} {1|2} at {node}"),
        (1, "cas r 1 2 as {client}#{serial} at {node}; cas r 1 2 as {client}#{serial} at {other}"),
        (1, "read r at {node}"),
        (1, "transfer to {other} at {node}"),
        (1, "compact at {node}"),
    ],
    robust_properties: &["leader_append_only"],
    settle_ms: Some(60_000),
    ..Workload::DEFAULT
};
