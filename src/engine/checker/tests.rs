//! Tests of queries to the checker.

use super::*;
use crate::testing::registry;

/// The status after at most this many slices.
fn known(query: &Query, slices: usize) -> SearchStatus {
    let mut search = Search::with(&registry(), query).expect("the query is valid");
    let _ = (0..slices).any(|_| search.advance());
    search.known()
}

#[test]
fn a_second_vote_in_a_term_violates_election_safety_after_six_steps() {
    let steps = vec![("timers".to_owned(), 2)];
    let query = Query { protocol: "raft".into(), off: vec!["vote_once".into()], steps, ..Query::default() };
    let status = known(&query, 100);
    let summary = status.summary();
    assert!(summary.starts_with("election_safety is violated after 6 steps. This is the shortest"), "{summary}");
    assert!(summary.contains("Bounds: timers 2. Start state: a fresh cluster"), "{summary}");
    assert!(
        SearchStatus { ending: Ending::Short, ..status.clone() }
            .summary()
            .contains("A shorter counterexample may exist")
    );
    let found = status.found.expect("there are two leaders in one term");
    let (ending, lines) = (status.ending, found.lines.len());
    assert_eq!((ending, found.property, lines), (Ending::Shortest, Some("election_safety"), 6));
    assert_eq!(status.proved_lines, 5);
    assert!(found.script.ends_with("broken, fixed by vote_once\n"), "{}", found.script);
    // Each step says what it does, and what changes without it.
    let [first, .., last] = found.lines.as_slice() else { panic!("there are six") };
    assert_eq!(first.words, "force no_leader at a");
    assert!(first.sentence.starts_with("a starts an election for term 1"), "{}", first.sentence);
    assert!(first.without.starts_with("Without it this does not happen: "), "{}", first.without);
    assert_eq!(last.without, "Without it no property is violated.");
    let with_it = known(&Query { off: Vec::new(), ..query }, 1);
    assert_eq!((with_it.ending, with_it.found, with_it.is_over), (Ending::NoneUpTo, None, false));
}

/// A search from the middle of a run includes the earlier actions and none of the later ones.
#[test]
fn a_search_starts_at_any_moment_of_a_run() {
    let script = "protocol raft\nnodes a b c\nspacing 0ms\nrules ladder paper\nat 1s crash c\nat 2s crash b\nrun 3s";
    let moment = Some(FrameTime { frame: 4, time_ms: 1_000 });
    let reach = vec!["role a is leader".to_owned()];
    let query = Query { script: script.into(), moment, reach, ..Query::default() };
    let found = known(&query, 100).found.expect("b votes for a");
    assert_eq!(found.lines.len(), 3, "{}", found.script);
    assert!(found.script.contains("crash c") && !found.script.contains("crash b"), "{}", found.script);
    let at_its_end = known(&Query { moment: None, ..query }, 100);
    assert_eq!(at_its_end.found.map(|found| found.lines.len()), Some(4), "b has to restart first");
}

#[test]
fn every_declared_start_state_can_be_searched() {
    for summary in registry().summaries() {
        for declared in registry().info(summary.module.key).unwrap().search_starts {
            let (protocol, transport) =
                (summary.module.protocol.to_owned(), summary.module.transport.word().to_owned());
            let query = Query { protocol, transport, start_state: declared.id.to_owned(), ..Query::default() };
            assert!(Search::with(&registry(), &query).is_ok(), "{} at {}", summary.module.key, declared.id);
        }
    }
}

#[test]
fn an_invalid_query_gets_an_error_message() {
    let refusal =
        |query: Query| Search::with(&registry(), &query).err().map(|diagnostic| diagnostic.message).unwrap_or_default();
    assert!(refusal(Query { protocol: "rafft".into(), ..Query::default() }).contains("no protocol “rafft”"));
    let protocol = registry().summaries()[0].module.protocol.to_owned();
    let query = Query { protocol, ..Query::default() };
    let steps = vec![("timer".to_owned(), 1)];
    assert!(refusal(Query { steps, ..query.clone() }).contains("“timer”"));
    let steps = vec![("timers".to_owned(), 99)];
    assert_eq!(refusal(Query { steps, ..query.clone() }), "A scope has at most 31 timers.");
    assert!(refusal(Query { off: vec!["nothing".into()], ..query.clone() }).contains("“nothing”"));
    assert!(refusal(Query { properties: vec!["nothing".into()], ..query.clone() }).contains("“nothing”"));
    assert!(refusal(Query { start_state: "nowhere".into(), ..query.clone() }).contains("no such start state"));
    assert!(refusal(Query { reach: vec!["nothing".into()], ..query }).contains("“nothing”"));
    assert!(refusal(Query { script: "nodes".into(), ..Query::default() }).contains("protocol"));
}
