//! Configuration warnings: too few nodes to agree on a block, and timeouts that end before a quorum can answer.

use crate::agreement::consensus::REPRESENTATIVES_MIN;
use crate::node::write_duration_ms;
use crate::params::{Engine, Params};
use crate::rules::Rules;
use crate::view::{RoundTrips, Warning};

pub fn warnings(rules: &Rules, params: &Params, trips: &RoundTrips) -> Vec<Warning> {
    let (nodes, needs_votes) = (trips.nodes(), params.engine != Engine::Solo);
    // Ballots are saved before they are sent.
    let ballots = trips.durable_quorum(nodes / 2 + 1);
    // Late votes for a block still count, so only links that lose everything prevent its quorum.
    let has_quorum = trips.quorum(rules.quorum(nodes) as usize).answer_ms < u64::MAX;
    let election_ms = u64::from(rules.grown(params.election(), u8::MAX).max_ms);
    let members = nodes + trips.departed;
    let is_made_up_for = rules.counts_absent()
        && members >= REPRESENTATIVES_MIN
        && nodes >= rules.least_quorum(if rules.manages_members(params) { REPRESENTATIVES_MIN } else { members });
    let all = [
        (needs_votes && nodes < REPRESENTATIVES_MIN && !is_made_up_for).then(|| {
            format!("No block can be stored: PBFT needs {REPRESENTATIVES_MIN} nodes, and the cluster has {nodes}.")
        }),
        (election_ms < ballots.answer_ms).then(|| {
            let (wait, answer) = (write_duration_ms(election_ms), ballots.describe());
            format!("Elections may never end: a candidate waits {wait} at most, and {answer}.")
        }),
        (needs_votes && !has_quorum).then(|| "No block can be stored: no node reaches a quorum.".to_owned()),
    ];
    all.into_iter().flatten().map(Warning::Quorum).collect()
}
