//! Checker queries other than the shortest counterexample: deep violations, reachability, alternatives and knowledge.

use crate::built_in::search_knowledge;
use consensus_lab::scenario::{measure, read};
use consensus_lab_check::Doubt;
use consensus_lab_engine::lab::checker::{Counterexample, Ending, FrameTime, KnowledgeTable, Query, SearchStatus};

/// a wins the election, and its first entry is on its way.
const ELECTED: &str = "protocol raft\nnodes a b c\nspacing 0ms\nnetwork latency=10ms\nrules ladder paper\n\
                       at 0ms force no_leader at a\nrun 1s\n";

fn words(all: &[&str]) -> Vec<String> {
    all.iter().map(ToString::to_string).collect()
}

fn raft(off: &[&str], steps: &[(&str, u8)]) -> Query {
    let steps = steps.iter().map(|(word, steps)| (word.to_string(), *steps)).collect();
    Query { protocol: "raft".into(), off: words(off), steps, events: Some(0), ..Query::default() }
}

/// The search's status once it has found something or finished.
fn first(asked: &Query) -> SearchStatus {
    let mut search = crate::built_in::search(asked).expect("the query is valid");
    while !search.advance() && search.known().found.is_none() {}
    search.known()
}

fn plays(script: &str) -> bool {
    read(script).and_then(|scenario| measure(&scenario, 1)).is_ok_and(|measured| measured.is_as_declared)
}

/// A counterexample, checked to end as its script declares.
fn played(found: Option<Counterexample>) -> Counterexample {
    let found = found.expect("the search has a result");
    assert!(plays(&found.script), "{}", found.script);
    found
}

#[test]
#[ignore = "slow: searches"]
fn random_walks_alone_find_a_minimal_schedule_and_call_it_short() {
    for rule in ["vote_once", "durable_vote", "log_term_vote"] {
        let known = first(&Query { states: Some(0), ..raft(&[rule], &[]) });
        assert_eq!((known.ending, known.proved_lines), (Ending::Short, 0));
        for line in played(known.found).lines {
            assert_ne!(line.without, "Without it the run still fails.", "{rule}: {}", line.words);
        }
    }
}

#[test]
#[ignore = "slow: searches"]
fn the_proof_reaches_the_depth_that_random_walks_found() {
    let mut search = crate::built_in::search(&raft(&["log_term_vote"], &[])).expect("the query is valid");
    let mut endings = Vec::new();
    while endings.last() != Some(&Ending::Shortest) && !search.advance() {
        endings.push(search.known().ending);
    }
    endings.dedup();
    assert_eq!(endings, [Ending::NoneUpTo, Ending::Short, Ending::Shortest]);
    let known = search.known();
    assert_eq!((played(known.found).lines.len(), known.scope.as_str()), (12, "timers 3"));
}

#[test]
#[ignore = "slow: searches"]
fn a_rule_is_not_blamed_for_what_fails_with_it_too() {
    let script = "protocol raft\nnodes a b c\nspacing 0ms\nrules ladder paper -vote_once\nrun 0ms".to_owned();
    let known = first(&Query { script, moves: Some(0), ..raft(&["fast_backup"], &[("timers", 2)]) });
    assert_eq!((known.ending, known.proved_lines, known.found), (Ending::NoneUpTo, 5, None));
    assert_eq!(played(known.other).lines.len(), 6);
}

#[test]
#[ignore = "slow: searches"]
fn a_search_that_runs_out_of_memory_keeps_what_it_has_proved() {
    let known = first(&Query { megabytes: Some(4), moves: Some(0), ..raft(&[], &[("timers", 31)]) });
    assert!(known.is_over && known.is_full && known.proved_lines > 1 && known.bytes < 6 << 20, "{known:?}");
    assert_eq!(known.ending, Ending::NoneUpTo);
}

#[test]
#[ignore = "slow: searches"]
fn any_kind_of_expectation_can_be_a_goal() {
    for (off, reach, lines) in [
        (&[][..], "count RequestVoteResponse any -> b is 2", 3),
        (&[], "count note HearsNoLeader at any is 2", 2),
        (&[], "answer write y=2 to c is y=2", 7),
        (&["vote_once"], "not property election_safety", 6),
    ] {
        let asked = Query { reach: words(&[reach]), moves: Some(0), ..raft(off, &[("timers", 2), ("requests", 1)]) };
        let mut search = crate::built_in::search(&asked).expect("the query is valid");
        while !search.advance() {}
        assert_eq!(played(search.known().found).lines.len(), lines, "{reach}");
    }
}

#[test]
#[ignore = "slow: searches"]
fn a_partition_of_datagrams_can_heal() {
    let script = ELECTED.replace("at 0ms force no_leader at a", "at 0ms cut a");
    let asked = Query { script, reach: words(&["role a is leader"]), ..raft(&[], &[("timers", 1), ("links", 1)]) };
    assert_eq!(played(first(&asked).found).lines.len(), 4);
}

#[test]
#[ignore = "slow: searches"]
fn a_run_that_has_failed_already_is_refused() {
    let script = played(first(&raft(&["vote_once"], &[("timers", 2)])).found).script;
    let refusal =
        crate::built_in::search(&Query { script, ..Query::default() }).err().map(|diagnostic| diagnostic.message);
    assert_eq!(
        refusal.as_deref(),
        Some("The property election_safety is already violated. Start at an earlier frame.")
    );
}

#[test]
#[ignore = "slow: searches"]
fn a_disabled_rule_is_blamed_and_of_two_only_the_relevant_one() {
    let script = ELECTED.replace("force no_leader at a", "rule vote_once off");
    assert_eq!(played(first(&Query { script, ..raft(&["vote_once"], &[("timers", 2)]) }).found).lines.len(), 6);
    let found = played(first(&raft(&["batching", "vote_once"], &[("timers", 2)])).found);
    assert!(found.script.ends_with("fixed by vote_once\n"), "{}", found.script);
}

#[test]
#[ignore = "slow: searches"]
fn a_scope_names_no_more_requests_than_were_made() {
    let known = first(&Query { requests: words(&["write x=1"]), ..raft(&[], &[("requests", 3)]) });
    assert_eq!((known.scope.as_str(), known.requests), ("requests 1", words(&["write x=1"])));
}

#[test]
#[ignore = "slow: searches"]
fn figure_8_is_found_as_in_the_paper_without_empty_entries() {
    let found = played(first(&Query { states: Some(0), ..raft(&["no_op", "own_term_commit"], &[]) }).found);
    assert_eq!(found.property, Some("leader_completeness"));
}

/// At frame 5 b has been asked for its vote, and c is asked in the same millisecond.
#[test]
#[ignore = "slow: searches"]
fn a_search_begins_between_two_events_of_one_millisecond() {
    let (moment, reach) = (Some(FrameTime { frame: 5, time_ms: 10 }), words(&["voted_for c is c", "term c is 1"]));
    let found = played(first(&Query { script: ELECTED.into(), moment, reach, ..raft(&[], &[]) }).found);
    assert!(found.script.contains("at frame 6 force no_leader at c\n"), "{}", found.script);
}

#[test]
#[ignore = "slow: searches"]
fn some_alternatives_to_a_step_still_fail() {
    let found = played(first(&raft(&["vote_once"], &[("timers", 2)])).found);
    let before = found.lines[1].before.clone().expect("time does not advance");
    let moment = Some(FrameTime { frame: before.frame, time_ms: before.time_ms });
    let asked = Query { script: found.script, moment, steps: before.steps, ..Query::default() };
    let mut search = crate::built_in::alternatives(&asked).expect("the query is valid");
    while !search.advance() {}
    let (failing, safe): (Vec<_>, Vec<_>) =
        search.known().alternatives.into_iter().partition(|alternative| alternative.found.is_some());
    // Spending the last timeout on node a again leaves none for a rival.
    let safe: Vec<_> = safe.iter().map(|alternative| (alternative.words.as_str(), alternative.ending)).collect();
    assert_eq!((safe, failing.len()), (vec![("force election at a", Some(Ending::None))], 4));
    for alternative in failing {
        assert_eq!(played(alternative.found).lines[0].words, alternative.words);
    }
}

fn knowledge(script: &str, time_ms: u64, facts: &[&str]) -> KnowledgeTable {
    let moment = Some(FrameTime { frame: usize::MAX, time_ms });
    let asked = Query {
        script: script.into(),
        moment,
        facts: words(facts),
        states: Some(5_000),
        ..raft(&[], &[("timers", 1)])
    };
    let mut search = search_knowledge(&asked).expect("the query is valid");
    while !search.advance() {}
    search.known().clone()
}

fn doubts(table: &KnowledgeTable, title: &str) -> Vec<Option<usize>> {
    let row = table.facts.iter().find(|row| row.title == title).unwrap_or_else(|| panic!("{title}: {table:?}"));
    row.doubts.iter().map(|doubt| doubt.map(|Doubt { lines, .. }| lines)).collect()
}

#[test]
#[ignore = "slow: searches"]
fn the_leader_knows_of_a_commit_before_its_followers_do() {
    let table = knowledge(ELECTED, 40, &["length a > 0", "term b is 1", "role b is leader"]);
    assert_eq!(doubts(&table, "entry 1 is committed"), [None, Some(0), Some(0)]);
    assert_eq!(doubts(&table, "“length a > 0”"), [None; 3], "they have the entry from a");
    assert_eq!(doubts(&table, "“term b is 1”"), [Some(1), None, Some(1)], "its timer may have fired");
    assert_eq!(doubts(&table, "“role b is leader”"), [Some(0); 3], "a false fact is never known");
}

#[test]
#[ignore = "slow: searches"]
fn an_isolated_node_does_not_know_of_later_events() {
    let script = ELECTED.replace("run 1s", "at 1ms pause c\nat 30s rule batching off\nrun 60s");
    assert_eq!(doubts(&knowledge(&script, 60_000, &[]), "entry 1 is committed"), [None, None, Some(0)]);
}
