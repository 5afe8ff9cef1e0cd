//! Configuration warnings: timeouts of a socket that are shorter than its link's round trip, and a pool too small
//! for the cluster.

use crate::limits::WhenFull;
use crate::node::write_duration_ms;
use crate::params::Params;
use crate::rules::{OPENING_DOUBLINGS_MAX, Rules};
use crate::view::{RoundTrips, Warning};

/// `has_requests` is whether the protocol above uses the sockets' requests and responses.
pub fn warnings(rules: &Rules, params: &Params, trips: &RoundTrips, has_requests: bool) -> Vec<Warning> {
    let hello_ms = u64::from(rules.opening_ms(params.handshake_ms, OPENING_DOUBLINGS_MAX));
    let [idle_ms, request_ms] = [params.idle_ms, params.request_ms].map(u64::from);
    let [hello, idle, request] = [hello_ms, idle_ms, request_ms].map(write_duration_ms);
    let (answer_ms, answer) = (trips.slowest().answer_ms, trips.slowest().describe());
    let (peers, inbound) = (trips.nodes() - 1, params.limits.max_inbound);
    let refuses_peers = params.limits.when_full == WhenFull::Reject && peers > 0 && rules.is_full(peers - 1, inbound);
    let all = [
        refuses_peers.then(|| {
            format!("A node may stay unreachable: it has {peers} peers, and limits its inbound sockets to {inbound}.")
        }),
        (hello_ms < answer_ms)
            .then(|| format!("No socket can open: a node waits {hello} at most for a hello, and {answer}.")),
        (idle_ms > 0 && idle_ms < answer_ms)
            .then(|| format!("No socket can stay open: it closes after {idle} of silence, and {answer}.")),
    ];
    let late = (has_requests && request_ms < answer_ms)
        .then(|| format!("No request is answered in time: a node waits {request}, and {answer}."));
    all.into_iter().flatten().map(Warning::Link).chain(late.map(Warning::OtherRequests)).collect()
}
