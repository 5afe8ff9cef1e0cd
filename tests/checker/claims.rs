//! What a search finds with default options, and which assumptions its result reports.

use consensus_lab::protocol::{self, Transport};
use consensus_lab::scenario::{measure, read};
use consensus_lab_engine::lab::checker::{Ending, Query, Report, SearchStatus};

fn strings(all: &[&str]) -> Vec<String> {
    all.iter().map(ToString::to_string).collect()
}

fn raft_without(rule: &str) -> Query {
    Query { protocol: "raft".into(), off: strings(&[rule]), ..Query::default() }
}

/// Only the untimed searches, within these bounds.
fn untimed(asked: Query, steps: &[(&str, u8)]) -> Query {
    Query { steps: steps.iter().map(|(word, most)| (word.to_string(), *most)).collect(), events: Some(0), ..asked }
}

fn run_until(asked: &Query, is_enough: impl Fn(&SearchStatus) -> bool) -> (SearchStatus, Report) {
    let mut search = crate::built_in::search(asked).expect("the query is valid");
    while !search.advance() && !is_enough(&search.known()) {}
    (search.known(), search.report())
}

fn finish(asked: &Query) -> (SearchStatus, Report) {
    run_until(asked, |_| false)
}

/// The property of the first counterexample, which has to replay and to be fixed by the rule.
fn first_violated(asked: &Query) -> &'static str {
    let found = run_until(asked, |known| known.found.is_some()).0.found.expect("there is a counterexample");
    let scenario = read(&found.script).expect("the script is valid");
    assert_eq!(scenario.fix().map(|fix| &fix.by), Some(&asked.off), "{}", found.script);
    assert!(
        measure(&scenario, scenario.seed.unwrap_or(1)).is_ok_and(|measured| measured.is_as_declared),
        "{}",
        found.script
    );
    found.property.expect("it violates a property")
}

#[test]
#[ignore = "slow: searches"]
fn availability_properties_are_searched_when_named_and_by_default() {
    assert_eq!(first_violated(&Query { properties: strings(&["progress"]), ..raft_without("replicate") }), "progress");
    let deaf_leader =
        Query { properties: strings(&["available"]), start_state: "leader".into(), ..raft_without("check_quorum") };
    assert_eq!(first_violated(&deaf_leader), "available");
    assert_eq!(first_violated(&raft_without("timeout")), "available");
}

#[test]
#[ignore = "slow: searches"]
fn a_property_that_nothing_would_check_is_refused() {
    let asked = Query { properties: strings(&["progress"]), events: Some(0), ..raft_without("replicate") };
    assert!(crate::built_in::search(&asked).is_err_and(|error| error.message.starts_with("Only timed runs")));
}

#[test]
#[ignore = "slow: searches"]
fn an_invariant_is_still_proved_beside_an_availability_property() {
    let asked = Query { properties: strings(&["progress", "election_safety"]), ..raft_without("vote_once") };
    let (known, report) = finish(&asked);
    assert_eq!(
        (known.ending, report.bounds.map(|it| it.properties)),
        (Ending::Shortest, Some(vec!["election_safety"]))
    );
}

#[test]
#[ignore = "slow: searches"]
fn a_retry_is_found_without_a_list_of_requests() {
    assert_eq!(first_violated(&raft_without("client_sessions")), "linearizability");
}

#[test]
#[ignore = "slow: searches"]
fn faults_alone_cause_no_availability_violation() {
    for summary in crate::built_in::summaries().iter().filter(|summary| summary.module.transport == Transport::Direct) {
        let info = protocol::registry().info(summary.module.key).expect("it is registered");
        if info.properties.iter().any(|property| property.id == "available") {
            let (protocol, properties) = (summary.module.protocol.to_owned(), strings(&["available", "progress"]));
            let (known, report) = finish(&Query { protocol, properties, events: Some(20_000), ..Query::default() });
            assert_eq!(known.found, None);
            assert!(report.sampling.is_some_and(|sampling| sampling.runs > 50));
        }
    }
}

#[test]
#[ignore = "slow: searches"]
fn the_usual_requests_come_in_any_order() {
    let stale_read = Query { start_state: "commit".into(), ..raft_without("read_index") };
    assert_eq!(first_violated(&untimed(stale_read, &[("timers", 1), ("requests", 1)])), "linearizability");
    let read = Query { protocol: "raft".into(), reach: strings(&["count note Reads at a is 1"]), ..Query::default() };
    let (known, report) = finish(&untimed(read, &[("timers", 1), ("requests", 2)]));
    assert_eq!((known.ending, known.found.map(|found| found.lines.len())), (Ending::Shortest, Some(4)));
    assert!(report.to_line().contains("Requests: only “write x=1” or “read x”, in any order"), "{report:?}");
}

#[test]
#[ignore = "slow: searches"]
fn given_requests_keep_their_order_when_a_walk_is_shrunk() {
    let requests = strings(&["write x=2", "read x"]);
    let asked = Query { start_state: "commit".into(), requests, states: Some(0), ..raft_without("read_index") };
    let (known, report) = run_until(&untimed(asked, &[("timers", 1), ("requests", 2)]), |known| known.found.is_some());
    let script = known.found.expect("a read is stale").script;
    assert!(script.find("write x=2").is_some_and(|write| Some(write) < script.find("read x at")), "{script}");
    assert!(report.to_line().contains("only “write x=2”, then “read x”, in this order."), "{report:?}");
}

#[test]
#[ignore = "slow: searches"]
fn a_result_names_its_start_state_and_all_bounds() {
    let (known, report) = finish(&Query { start_state: "change".into(), ..raft_without("own_term_before_change") });
    assert_eq!((known.ending, report.start.id), (Ending::Shortest, "change"));
    assert!(report.start.script.contains("remove d at a"), "{report:?}");
    assert!(report.details[0].starts_with("Other rules: "), "{report:?}");
    assert!(report.details[1].contains("(“change”). The script reaches it with 8 actions"), "{report:?}");
    let text = finish(&untimed(raft_without("vote_once"), &[("timers", 1)])).1.to_line();
    for part in ["nodes a b c;", "at most 1 timeout, 0 crashes, 0 restarts", "no other timer fires", "election_safety"]
    {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
#[ignore = "slow: searches"]
fn a_violation_that_does_not_depend_on_the_rule_is_reported() {
    let script = "protocol raft\nnodes a b c\nspacing 0ms\nrules ladder paper -vote_once\nrun 0ms".to_owned();
    let (_, report) =
        finish(&untimed(Query { script, moves: Some(0), ..raft_without("fast_backup") }, &[("timers", 2)]));
    assert!(report.to_line().contains("election_safety fails after 6 steps even with the rule restored"), "{report:?}");
}

#[test]
#[ignore = "slow: searches"]
fn a_protocol_without_leaders_has_a_complete_result_that_mentions_none() {
    let script = "protocol pocket\nnodes a b\nrun 1s".to_owned();
    let (known, report) = finish(&untimed(Query { script, ..Query::default() }, &[("crashes", 1)]));
    assert_eq!(known.ending, Ending::None);
    assert!(["leader", "term", "commit"].iter().all(|word| !report.to_line().contains(word)), "{report:?}");
}
