//! Configuration warnings: a timeout with which a live host seems to be silent.

use crate::node::write_duration_ms;
use crate::params::Params;
use crate::rules::Rules;
use crate::view::{RoundTrips, Warning};

/// There are no quorums, so one slow link keeps a member from its host. Pings write nothing to disk.
pub fn warnings(rules: &Rules, params: &Params, trips: &RoundTrips) -> Vec<Warning> {
    let (patience_ms, slowest) = (u64::from(params.patience().max_ms), trips.slowest());
    if !rules.leaves_host(true) || patience_ms >= slowest.answer_ms {
        return Vec::new();
    }
    let (wait, answer) = (write_duration_ms(patience_ms), slowest.describe());
    vec![Warning::Link(format!("Hosts may be left too soon: a node waits {wait} for a sign of life, and {answer}."))]
}
