//! The sockets' properties see beyond the nodes' bounded lists, and their deadlines outlast the backoff.

use consensus_lab::scenario::measure;
use consensus_lab_engine::lab::swarm::{Profile, Swarm};

use crate::properties::assert_violates;
use crate::shipped::{read, registry};

const POCKET: &str = "protocol pocket; spacing 0s";
/// Each broadcast is a single copy, and has the shortest deadline.
const PAIR: &str = "protocol pocket; spacing 0s; nodes a b; rules -clean_up -redundancy";

#[track_caller]
fn assert_arrives(lines: &str) {
    assert_violates(&format!("{lines}; expect property all_hear"), &[]);
}

#[test]
fn a_broadcast_that_its_source_has_evicted_is_still_missed() {
    for lines in [
        "nodes a b c d; at 4s isolate d; at 5s every 1s broadcast m{n} at a for 40s; at 50s merge",
        "nodes a b c; at 1s isolate c; at 2s broadcast lost at a; at 2s every 10ms broadcast more at b for 400ms; \
         at 4s crash b; at 5s merge",
    ] {
        assert_violates(&format!("{POCKET}; rules -offer_missed; {lines}; run 90s"), &["all_hear"]);
        assert_arrives(&format!("{POCKET}; {lines}; run 90s"));
    }
}

#[test]
fn a_broadcast_that_is_delivered_and_evicted_in_one_step_has_arrived() {
    assert_arrives(&format!(
        "{PAIR}; at 100ms stall at b; at 1s every 1ms broadcast news at a for 70ms; at 2s drain at b; run 20s"
    ));
}

#[test]
fn too_many_incomplete_broadcasts_are_undecided() {
    let lines = format!(
        "{PAIR}; at 100ms cut a - b; at 1s every 1ms broadcast news at a for 1030ms; run 3s; expect property all_hear"
    );
    let measured = measure(&read(&lines.replace("; ", "\n")).expect("it reads"), 1).expect("it runs");
    assert!(!measured.is_as_declared && measured.message.contains("1024 broadcasts"), "{}", measured.message);
}

#[test]
fn under_load_each_broadcast_has_its_own_deadline() {
    let load = format!("{PAIR}; network latency=40ms; at 1s every 30ms broadcast news at a for 5s");
    assert_arrives(&format!("{load}; run 7s"));
    assert_violates(&format!("{load}; at 100ms drop next BROADCAST a -> b; run 5s"), &["all_hear"]);
}

#[test]
fn a_broadcast_may_wait_for_the_backoff_whenever_the_network_heals() {
    for settings in [
        "params clean_up_time=200ms",
        "params clean_up_time=3s request_timeout=10ms",
        // Those of the home screen.
        "network latency=300ms; params request_timeout=2s handshake_timeout=3s",
    ] {
        for healed_s in (4..150).step_by(6) {
            assert_arrives(&format!(
                "{POCKET}; nodes a b c d; {settings}; at 1s isolate a; at 2s broadcast news at a; \
                 at {healed_s}s merge; run 600s"
            ));
        }
    }
}

#[test]
fn a_broadcast_may_wait_for_the_longest_handshake() {
    // The `merge` restarts the deadline while the fault lasts.
    for healed_s in (32..64).step_by(4) {
        assert_arrives(&format!(
            "{POCKET}; nodes a b; at 0s drop every HELLO any -> any; at 1s broadcast news at a; \
             at 30s merge; at {healed_s}s pass every HELLO any -> any; run 200s"
        ));
    }
}

#[test]
fn a_protocol_over_sockets_may_wait_for_the_longest_handshake_too() {
    // Each `merge` restarts the deadlines while the fault lasts.
    let merges: String = (1..9).map(|turn| format!("at {}s merge; ", 20 * turn)).collect();
    let lines = format!(
        "protocol 2pc; transport sockets; nodes a b; spacing 0s; params handshake_timeout=10s; at 1s open b at a; \
         at 2s drop every HELLO any -> any; at 3s commit at a; at 3025ms hangup b at a; {merges}\
         at 170s pass every HELLO any -> any; run 400s; expect property termination"
    );
    assert_violates(&lines, &[]);
}

#[test]
fn offering_again_violates_nothing_in_its_scenario() {
    let script = include_str!("../scenarios/pocket/r-offer-again.txt").replace("-offer_again", "+offer_again");
    assert_arrives(script.split_once("expect").expect("it has an assertion").0);
}

#[test]
fn responses_are_compared_beyond_what_an_answer_shows() {
    let shown = "x".repeat(40);
    let lines = format!(
        "{POCKET}; nodes a b; at 100ms open b at a; at 1s ask {shown}1 of b at a; at 1s ask {shown}2 of a at b; run 2s"
    );
    assert_violates(&lines, &[]);
    assert_violates(&format!("{lines}; rules -direction_bit"), &["own_answers"]);
}

#[test]
fn random_runs_end_with_a_broadcast_and_check_the_earlier_ones() {
    let module = registry().modules().find(|module| module.key == "pocket").expect("it is shipped");
    let swarm = Swarm::new(registry(), module, Profile::MIXED).expect("it is registered");
    let scripts = Vec::from_iter((0..100).map(|seed| swarm.script(seed)));
    assert!(scripts.iter().all(|script| script.contains("broadcast k0")));
    assert!(scripts.iter().all(|script| script.contains("property all_hear")));
}

#[test]
fn two_phase_commit_warns_where_the_handshake_makes_it_abort() {
    for (latency_ms, connect_ms) in [(100, 60), (640, 60), (660, 60), (800, 60), (600, 700), (100, 3_000)] {
        let script = format!(
            "protocol 2pc\ntransport sockets\nnodes a b c\nnetwork latency={latency_ms}ms connect={connect_ms}ms\n\
             at 5s commit at a\nrun 30s\nexpect status everyone is committed"
        );
        let scenario = read(&script).expect("it reads");
        let is_committed = measure(&scenario, 1).expect("it runs").is_as_declared;
        assert_eq!(scenario.config_warnings().is_empty(), is_committed, "{script}");
    }
}
