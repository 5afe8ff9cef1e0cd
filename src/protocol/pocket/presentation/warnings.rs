//! Configuration warnings: timeouts of a socket that are shorter than its link's round trip, a pool too small for
//! the cluster, and a missing field.

use crate::limits::WhenFull;
use crate::node::write_duration_ms;
use crate::params::Params;
use crate::rules::{OPENING_DOUBLINGS_MAX, Rules};
use crate::view::{RoundTrips, Warning};

/// How long each dial to the slowest peer takes, until the timeouts have grown enough for a socket to open.
pub fn dials_ms(rules: &Rules, params: &Params, trips: &RoundTrips) -> Vec<u64> {
    let answer_ms = trips.slowest().answer_ms;
    let dial_ms = trips.connect_ms.saturating_add(answer_ms / 2);
    let mut dials_ms = Vec::new();
    for late in 0..OPENING_DOUBLINGS_MAX {
        let wait_ms = u64::from(rules.opening_ms(params.handshake_ms, late));
        if rules.asks_for_hello() && wait_ms <= answer_ms {
            // The acceptor gives up before the hello arrives, and its close has to travel back.
            dials_ms.push(dial_ms.saturating_add(wait_ms));
        } else if wait_ms <= dial_ms {
            dials_ms.push(wait_ms);
        }
    }
    dials_ms.push(dial_ms);
    dials_ms
}

/// `has_requests` is whether the protocol above uses the sockets' requests and responses.
pub fn warnings(rules: &Rules, params: &Params, trips: &RoundTrips, has_requests: bool) -> Vec<Warning> {
    let hello_ms = u64::from(rules.opening_ms(params.handshake_ms, OPENING_DOUBLINGS_MAX));
    let [idle_ms, request_ms] = [params.idle_ms, params.request_ms].map(u64::from);
    let [hello, idle, request] = [hello_ms, idle_ms, request_ms].map(write_duration_ms);
    let (answer_ms, answer) = (trips.slowest().answer_ms, trips.slowest().describe());
    let limits = &params.limits;
    let peers = trips.nodes() - 1;
    let small_pool = |kind: &str, limit: u32| {
        // Eviction makes room for one request, but a consensus protocol talks to all its peers at once.
        let makes_room = has_requests && limits.when_full == WhenFull::Evict;
        (!makes_room && peers > 0 && rules.is_full(peers - 1, limit)).then(|| {
            format!("A node may stay unreachable: it has {peers} peers, and limits its {kind} sockets to {limit}.")
        })
    };
    let silence_ms = u64::from(limits.silence_ms);
    let all = [
        limits.missing().map(|field| format!("No socket can open: the configuration lacks {}.", field.word())),
        small_pool("inbound", limits.max_inbound),
        small_pool("outbound", limits.max_outbound),
        (rules.probes_silence() && silence_ms < answer_ms).then(|| {
            let silence = write_duration_ms(silence_ms);
            format!("Sockets to live peers may close: the keepalive timeout “silence” is {silence}, and {answer}.")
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
