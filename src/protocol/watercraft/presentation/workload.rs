//! The workload of random runs.

use crate::view::{Churn, Down, Tolerance, Workload};

pub const TOLERANCE: Tolerance =
    Tolerance { churn: Some(Churn::meeting_by("dial {other} at {node}")), ..Tolerance::of(Down::AllButOne) };

pub const WORKLOAD: Workload = Workload {
    nodes: Some((1, 16)),
    params: "{|step={200ms|500ms|1s}} {|host={smallest|oldest|largest}}",
    actions: &[
        (1, "send hello at {node}"),
        (3, "set {key} {n} at {node}"),
        (1, "set {key} {n} at {node}; delete {key} at {node}"),
        (1, "set {key} {n} at {node}; {set {key} {n}b|delete {key}} at {other}"),
        (1, "append log {n} at {node}; append log {n}b at {other}"),
        (1, "dial {other} at {node}"),
    ],
    robust_properties: &["known_host", "same_register", "no_lost_key", "no_undone_change", "updates_count_once"],
    settle_ms: Some(120_000),
    ..Workload::DEFAULT
};
