//! Configuration warnings about timeouts that prevent an election or a stable leader (§5.6).

use crate::node::write_duration_ms;
use crate::params::Params;
use crate::rules::Rules;
use crate::view::{RoundTrips, Warning};

pub fn warnings(rules: &Rules, params: &Params, trips: &RoundTrips) -> Vec<Warning> {
    let nodes = trips.nodes();
    if nodes < 2 {
        return Vec::new();
    }
    // A candidate saves its term before it asks, and a voter its vote before it answers. Heartbeats write nothing.
    let answers = trips.quorum(nodes / 2 + 1);
    let votes = if rules.persists_vote() { trips.durable_quorum(nodes / 2 + 1) } else { answers };
    let longest_ms = |least_ms| u64::from(rules.waiting_time(least_ms, params, nodes).max_ms);
    let (election_ms, no_leader_ms) = (longest_ms(params.election_ms), longest_ms(params.no_leader_ms));
    let heartbeat_ms = u64::from(params.heartbeat_ms);
    // CheckQuorum runs once per election timeout, and has to fail twice in a row.
    let checks_ms = 2 * u64::from(params.no_leader_ms);
    let timeouts = rules.waiting_time(params.election_ms, params, nodes);
    let usual_ms = election_ms - u64::from(timeouts.max_ms - timeouts.min_ms) / 10;
    let is_elected = rules.asks_for_votes() && rules.retries_election();
    let all = [
        (is_elected && usual_ms < votes.answer_ms && votes.answer_ms <= election_ms).then(|| {
            let (wait, answer) = (write_duration_ms(usual_ms), votes.describe());
            format!("Elections rarely succeed: nine times in ten a candidate waits {wait} at most, and {answer}.")
        }),
        (is_elected && election_ms < votes.answer_ms).then(|| {
            let (wait, answer) = (write_duration_ms(election_ms), votes.describe());
            let disks = if votes == answers { "" } else { " with both disk writes" };
            format!("No node can win an election: a candidate waits {wait} at most, and {answer}{disks}.")
        }),
        (rules.has_election_timeout() && no_leader_ms < heartbeat_ms).then(|| {
            let [wait, heartbeat] = [no_leader_ms, heartbeat_ms].map(write_duration_ms);
            format!(
                "Leadership is unstable: a follower waits {wait} at most, and a leader sends heartbeats every \
                 {heartbeat}."
            )
        }),
        (rules.checks_quorum() && checks_ms < answers.answer_ms).then(|| {
            let (wait, answer) = (write_duration_ms(checks_ms), answers.describe());
            format!("Leadership is unstable: a leader waits {wait} for a majority’s answers, and {answer}.")
        }),
    ];
    all.into_iter().flatten().map(Warning::Quorum).collect()
}
