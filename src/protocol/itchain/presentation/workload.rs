//! The workload of random runs.

use crate::agreement::consensus::REPRESENTATIVES_MIN;
use crate::view::{Churn, Down, Members, Tolerance, Workload};

pub const TOLERANCE: Tolerance = Tolerance { churn: Some(CHURN), ..Tolerance::of(Down::Third) };

const CHURN: Churn = Churn {
    members: Members::SelfManaged { min: REPRESENTATIVES_MIN },
    meet: Some("{dial|join} {other} at {node}"),
    keeps_histories_apart: true,
};

pub const WORKLOAD: Workload = Workload {
    nodes: Some((4, 16)),
    params: "{|batch=200ms patience=800ms sync=300ms gossip=2s}",
    // A member that is removed while it is away is admitted again when it returns.
    actions: &[(4, "tx mint {key} {n} to {node}"), (1, "remove {other} at {node}")],
    settle_ms: Some(60_000),
    ..Workload::DEFAULT
};
