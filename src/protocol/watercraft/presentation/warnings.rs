//! Configuration warnings about a ping timeout so short that a live host appears dead.

use crate::node::write_duration_ms;
use crate::params::Params;
use crate::rules::Rules;
use crate::view::{RoundTrips, Warning};

/// Uses the slowest link, because there are no quorums to mask it. Disk latency is irrelevant, since pings write
/// nothing.
pub fn warnings(rules: &Rules, params: &Params, trips: &RoundTrips) -> Vec<Warning> {
    let (timeout_ms, slowest) = (u64::from(params.ping_timeout().max_ms), trips.slowest());
    if !rules.leaves_host(true) || timeout_ms >= slowest.answer_ms {
        return Vec::new();
    }
    let (wait, answer) = (write_duration_ms(timeout_ms), slowest.describe());
    vec![Warning::Link(format!("Live hosts may time out: a node waits {wait} for a ping, and {answer}."))]
}
