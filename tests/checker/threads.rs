//! Threads change no result of a search.

use std::panic::{AssertUnwindSafe, catch_unwind};

use consensus_lab::node::{Context, Delay, Effects, Event, NodeId, Protocol};
use consensus_lab_check::{Budget, EventSearch, Question, Reduction, SearchEnd, SearchProgress, Tuning};
use consensus_lab_engine::lab::checker::{Ending, Query};
use consensus_lab_sim::timeline::Cursor;
use consensus_lab_sim::world::Action;

use super::reductions::{cluster, raft};
use super::scope;

/// The progress after each slice, and the steps of the counterexample. Some slices end within a chunk, some are too
/// short for threads, and some can use the chunks that were expanded ahead of them.
fn run<P: Protocol>(
    start: &Cursor<P>,
    question: &Question<P>,
    tuning: Tuning,
) -> (Vec<SearchProgress>, Option<Vec<Action<P>>>) {
    let mut search = EventSearch::new(start, question.clone()).expect("the search can start");
    search.tune(tuning);
    let mut slices = [1_024, 1_024, 1_000, 640, 100, 5_000].into_iter().cycle();
    let mut progress = Vec::new();
    while search.progress().ending.is_none() {
        progress.extend(slices.next().map(|states| search.advance(states).clone()));
    }
    (progress, search.find().map(|witness| witness.lines.clone()))
}

/// Returns how the search ends with each number of threads.
fn compare<P: Protocol>(start: &Cursor<P>, question: &Question<P>, reduction: Reduction) -> Option<SearchEnd> {
    let alone = run(start, question, Tuning::new(1, reduction));
    for threads in [2, 5] {
        assert_eq!(run(start, question, Tuning::new(threads, reduction)), alone, "{threads} threads, {reduction:?}");
    }
    alone.0.last()?.ending
}

#[test]
#[ignore = "slow: searches"]
fn any_number_of_threads_gives_the_same_counterexample_and_counts() {
    let faults = [(Budget::Timers, 3), (Budget::Crashes, 1), (Budget::Restarts, 1), (Budget::Requests, 1)];
    let (start, violated) = raft("a b c", "-durable_vote", &faults, u32::MAX);
    let bounded = Question { lines_max: 7, ..violated.clone() };
    let short_of_memory = Question { bytes_max: 4 << 20, ..violated.clone() };
    for (question, reduction, ending) in [
        (&violated, Reduction::Full, SearchEnd::Broken),
        (&violated, Reduction::Off, SearchEnd::Broken),
        (&bounded, Reduction::Off, SearchEnd::LinesMax),
        (&bounded, Reduction::Full, SearchEnd::LinesMax),
        (&short_of_memory, Reduction::Pruning, SearchEnd::OutOfMemory),
    ] {
        assert_eq!(compare(&start, question, reduction), Some(ending));
    }
}

#[test]
#[ignore = "slow: searches"]
fn the_first_state_is_expanded_however_little_memory_there_is() {
    let (start, question) = raft("a b c", "", &[(Budget::Timers, 1)], u32::MAX);
    let (progress, _) = run(&start, &Question { bytes_max: 1, ..question }, Tuning::new(2, Reduction::Off));
    assert_eq!((progress[0].states, progress[0].ending), (4, Some(SearchEnd::OutOfMemory)));
}

#[test]
#[ignore = "slow: searches"]
fn random_walks_on_their_own_thread_find_the_same_counterexample() {
    let off = vec!["log_term_vote".to_owned()];
    let query = Query { protocol: "raft".into(), off, events: Some(0), states: Some(20_000), ..Query::default() };
    let query = Query { moves: Some(40_000), ..query };
    let [alone, ahead] = [1, 2].map(|threads| {
        let mut search = crate::built_in::search(&query).expect("the query is valid");
        search.tune(Tuning::new(threads, Reduction::Full));
        let mut statuses = Vec::new();
        while !search.advance() {
            statuses.push(search.known());
        }
        assert_eq!(search.known().ending, Ending::Short, "only the walks get that deep");
        statuses
    });
    assert_eq!(ahead, alone);
}

#[test]
#[ignore = "slow: searches"]
fn a_search_adopts_a_lanes_counterexample_only_if_it_replays() {
    let start = |requests| {
        let (states, moves) = (Some(0), Some(100_000));
        let off = vec!["durable_accept".to_owned()];
        let (protocol, start_state) = ("paxos".to_owned(), "first".to_owned());
        let query = Query { protocol, start_state, off, requests, states, moves, events: Some(0), ..Query::default() };
        consensus_lab_engine::lab::checker::Search::with(crate::shipped::registry(), &query)
            .expect("the query is valid")
    };
    let mut lane = start(Vec::new());
    lane.set_lane(1);
    while !lane.advance() {}
    let result = |report: &str| {
        // With one value it finds nothing by itself.
        let mut search = start(vec!["propose x".to_owned()]);
        search.merge_lane(1, serde_json::from_str(report).unwrap());
        while !search.advance() {}
        search.known().found
    };
    let report = serde_json::to_string(&lane.lane_report()).unwrap();
    assert!(lane.known().found.is_some());
    assert_eq!(result(&report), lane.known().found);
    assert_eq!(result(&report.replace("crash", "pause")), None);
}

/// Its nodes remember the order in which their timers fired. Once the last node has had `DEPTH` timeouts, it panics or,
/// contrary to its claim, behaves differently from the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Late<const PANICS: bool>;

const DEPTH: u8 = 7;

impl<const PANICS: bool> Protocol for Late<PANICS> {
    type State = Vec<bool>;
    type Durable = ();
    type Message = ();
    type Timer = bool;
    type Request = ();
    type Applied = ();
    type Rules = ();
    type Params = ();
    type Note = ();
    type Observer = ();

    const IS_SYMMETRIC: bool = true;

    fn start(_: &Context<Self>, (): &(), out: &mut Effects<Self>) -> Vec<bool> {
        [false, true].into_iter().for_each(|timer| out.set_timer(timer, Delay::exactly(1)));
        Vec::new()
    }

    fn on_event(ctx: &Context<Self>, fired: &mut Vec<bool>, event: Event<Self>, out: &mut Effects<Self>) {
        let Event::Timer(timer) = event else { return };
        if fired.len() == usize::from(DEPTH) && ctx.me == NodeId(2) {
            return assert!(!PANICS, "a planted bug");
        }
        out.set_timer(timer, Delay::exactly(1));
        fired.push(timer);
    }
}

fn late<P: Protocol>() -> Question<P> {
    Question { scope: scope(&[(Budget::Timers, DEPTH + 2)]), ..Question::default() }
}

#[test]
#[ignore = "slow: searches"]
fn a_search_that_loses_its_symmetry_starts_over_with_any_number_of_threads() {
    let (start, question) = (cluster::<Late<false>>(), late());
    assert_eq!(compare(&start, &question, Reduction::Full), Some(SearchEnd::Exhausted));
    let states = |reduction| run(&start, &question, Tuning::new(2, reduction)).0.last().map(|it| it.states);
    assert_eq!(states(Reduction::Full), states(Reduction::Pruning));
}

#[test]
#[ignore = "slow: searches"]
fn a_panic_of_the_protocol_ends_all_threads() {
    let search = || run(&cluster::<Late<true>>(), &late(), Tuning::new(5, Reduction::Off));
    let panic = catch_unwind(AssertUnwindSafe(search)).expect_err("the search reaches the bug");
    assert_eq!(panic.downcast_ref::<&str>(), Some(&"a planted bug"));
}
