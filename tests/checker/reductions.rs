//! Reductions change only the counts of the exhaustive search.

use std::cell::Cell;

use consensus_lab::node::{
    ClusterView, Context, Delay, Effects, Event, Finding, NodeId, Observation, Property, Protocol, Requirement,
};
use consensus_lab::protocol::raft::Raft;
use consensus_lab::view::Describe;
use consensus_lab_api::erased::Erased;
use consensus_lab_api::model;
use consensus_lab_check::{Budget, EventSearch, Question, Reduction, SearchEnd, SearchProgress, Tuning};
use consensus_lab_engine::lab::checker::{Ending, Query};
use consensus_lab_sim::timeline::Cursor;
use consensus_lab_sim::world::{Action, WorldConfig};

use super::mc_raft::McRaft;
use super::{end_of, scope};

const REDUCTIONS: [Reduction; 3] = [Reduction::Off, Reduction::Pruning, Reduction::Full];

/// The final progress of a search, and the steps of its counterexample.
fn run<P: model::Model>(
    start: &Cursor<P>,
    question: &Question<P>,
    reduction: Reduction,
) -> (SearchProgress, Option<Vec<Action<P>>>) {
    let mut search = EventSearch::new(start, question.clone()).expect("the search can start");
    search.tune(Tuning::new(1, reduction));
    while search.advance(5_000).ending.is_none() {}
    (search.progress().clone(), search.find().map(|witness| witness.lines.clone()))
}

/// Checks that all reductions give the same verdict. Returns the length of the counterexample, and the states that
/// each of `REDUCTIONS` visits.
fn compare<P: model::Model>(start: &Cursor<P>, question: &Question<P>) -> (Option<usize>, [u64; 3]) {
    let results = REDUCTIONS.map(|reduction| run(start, question, reduction));
    let verdicts = results.each_ref().map(|(progress, steps)| (progress.ending, steps.as_ref().map(Vec::len)));
    assert_eq!(verdicts, [verdicts[0]; 3]);
    assert!(!matches!(verdicts[0].0, Some(SearchEnd::Differs(_) | SearchEnd::OutOfMemory)), "{verdicts:?}");
    (verdicts[0].1, results.map(|(progress, _)| progress.states))
}

pub fn raft(nodes: &str, rules: &str, steps: &[(Budget, u8)], lines_max: u32) -> (Cursor<Raft>, Question<Raft>) {
    let start = end_of("raft", &format!("nodes {nodes}\nspacing 0ms\nrules ladder paper {rules}\nrun 0ms"));
    let write = Raft::DESCRIPTION
        .requests
        .read_request(&["write", "x=1"], start.world().roster())
        .expect("the request is valid");
    (start, Question { scope: scope(steps), requests: vec![write], lines_max, ..Question::default() })
}

#[test]
#[ignore = "slow: searches"]
fn reductions_keep_the_length_of_the_shortest_counterexample() {
    let crash = [(Budget::Timers, 2), (Budget::Crashes, 1), (Budget::Restarts, 1)];
    for (nodes, rules, steps, length) in [
        ("a b c", "-vote_once", &[(Budget::Timers, 2), (Budget::Duplicates, 1)][..], 6),
        ("a b c", "-durable_vote", &crash, 8),
        ("a b c", "-check_vote_term", &[(Budget::Timers, 3)], 7),
        ("a b c", "-term", &[(Budget::Timers, 2), (Budget::Requests, 2)], 8),
    ] {
        let (start, mut question) = raft(nodes, rules, steps, length);
        question.requests.extend(Raft::DESCRIPTION.requests.read_request(&["write", "x=2"], start.world().roster()));
        // First with the violation at the maximum depth, then with one step less.
        let (found, [all, pruned, reduced]) = compare(&start, &question);
        assert!(found.is_some() && reduced * 3 < pruned && pruned < all, "{rules}: {found:?} {all} {pruned} {reduced}");
        let lines_max = found.unwrap_or_default() as u32 - 1;
        assert_eq!(compare(&start, &Question { lines_max, ..question }).0, None, "{rules}");
    }
}

#[test]
#[ignore = "slow: searches"]
fn symmetry_keeps_exactly_one_state_of_each_orbit() {
    // After one timeout, the candidate is one of three. The two followers can be swapped, which changes all states but
    // those in which they are alike.
    let (start, question) = McRaft::<1>::bounded(3, 1, 1);
    let (_, [all, pruned, reduced]) = compare(&start, &question);
    assert_eq!(all, 11_272);
    assert!(pruned <= reduced * 6 && reduced * 11 < pruned * 2, "{pruned} {reduced}");
    // The start; a candidate; then one of its three requests delivered, a second timeout at it, or one at another node.
    let (start, question) = raft("a b c d", "", &[(Budget::Timers, 2)], 5);
    assert_eq!(run(&start, &question, Reduction::Full).0.states_by_line[..2], [2, 5]);
    compare(&start, &question);
}

#[test]
#[ignore = "slow: searches"]
fn a_start_state_that_is_not_a_fresh_cluster_is_searched_without_symmetry() {
    let start = end_of::<Raft>("raft", "nodes a b c\nrun 20s");
    let question = Question { scope: scope(&[(Budget::Timers, 1)]), lines_max: 5, ..Question::default() };
    let (_, [_, pruned, reduced]) = compare(&start, &question);
    assert_eq!(reduced, pruned);
}

#[test]
#[ignore = "slow: searches"]
fn pruning_keeps_the_verdict_over_connections() {
    let start = end_of::<Erased>("watercraft", "nodes b c\nspacing 0ms\nrun 0ms");
    let steps = [(Budget::Timers, 1), (Budget::Crashes, 1), (Budget::Links, 1)];
    let (_, [all, pruned, _]) =
        compare(&start, &Question { scope: scope(&steps), lines_max: 7, ..super::invariants_of(&start) });
    assert!(pruned < all);
}

/// Claims to be symmetric, but only the last node fails, and only on its second timeout.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Biased;

impl Protocol for Biased {
    type State = u8;
    type Durable = ();
    type Message = ();
    type Timer = ();
    type Request = ();
    type Applied = ();
    type Rules = ();
    type Params = ();
    type Note = ();
    type Observer = ();

    const IS_SYMMETRIC: bool = true;

    fn start(_: &Context<Self>, (): &(), out: &mut Effects<Self>) -> u8 {
        out.set_timer((), Delay::exactly(1));
        0
    }

    fn on_event(ctx: &Context<Self>, count: &mut u8, _: Event<Self>, out: &mut Effects<Self>) {
        out.set_timer((), Delay::exactly(1));
        *count += u8::from(*count == 0 || ctx.me == NodeId(2));
    }

    fn properties() -> &'static [Property<Self>] {
        fn check(cluster: &ClusterView<'_, Biased>) -> Finding<Biased> {
            let holds = cluster.running.iter().all(|(_, count)| **count < 2);
            if holds { Finding::Holds } else { Finding::Broken { why: (), cells: Vec::new() } }
        }
        const { &[Property { id: "at_most_one", title: "", help: "", demand: Requirement::Always, check: &check }] }
    }
}

/// Three nodes that have just started.
pub fn cluster<P: Protocol>() -> Cursor<P> {
    let mut start = Cursor::begin(WorldConfig::default());
    for name in ["a", "b", "c"] {
        let spawn = Action::Spawn { name: name.to_owned(), contact: None, cluster: Vec::new() };
        start.take(0, spawn).expect("the name is free");
    }
    start
}

#[test]
#[ignore = "slow: searches"]
fn a_false_claim_of_symmetry_is_detected() {
    let start = cluster::<Biased>();
    let question = Question { scope: scope(&[(Budget::Timers, 2)]), ..Question::default() };
    assert_eq!(compare(&start, &question).0, Some(2));
}

thread_local!(static CALLS: Cell<[u32; 2]> = const { Cell::new([0; 2]) });

/// A node counts its timeouts, and its observer and invariant see only every third. It counts their calls in `CALLS`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Coarse<const DECLARES_IT: bool>;

impl<const DECLARES_IT: bool> Protocol for Coarse<DECLARES_IT> {
    type State = u8;
    type Durable = ();
    type Message = ();
    type Timer = ();
    type Request = ();
    type Applied = ();
    type Rules = ();
    type Params = ();
    type Note = ();
    /// The most thirds that any node has had.
    type Observer = u8;

    fn start(_: &Context<Self>, (): &(), out: &mut Effects<Self>) -> u8 {
        out.set_timer((), Delay::exactly(1));
        0
    }

    fn on_event(_: &Context<Self>, count: &mut u8, _: Event<Self>, out: &mut Effects<Self>) {
        out.set_timer((), Delay::exactly(1));
        *count += 1;
    }

    fn observe(most: &mut u8, observation: Observation<'_, Self>) {
        CALLS.set([CALLS.get()[0] + 1, CALLS.get()[1]]);
        if let Observation::State { state, .. } = observation {
            *most = (state / 3).max(*most);
        }
    }

    fn observed_fingerprint(count: &u8) -> Option<u64> {
        DECLARES_IT.then_some(u64::from(count / 3))
    }

    fn properties() -> &'static [Property<Self>] {
        fn check<const D: bool>(cluster: &ClusterView<'_, Coarse<D>>) -> Finding<Coarse<D>> {
            CALLS.set([CALLS.get()[0], CALLS.get()[1] + 1]);
            let holds = *cluster.seen < 2 || cluster.running.iter().any(|(_, count)| **count < 3);
            if holds { Finding::Holds } else { Finding::Broken { why: (), cells: Vec::new() } }
        }
        const { &[Property { id: "uneven", title: "", help: "", demand: Requirement::Always, check: &check }] }
    }
}

#[test]
#[ignore = "slow: searches"]
fn states_that_look_the_same_are_observed_and_checked_once() {
    fn search<P: Protocol>() -> ((u64, Option<usize>), [u32; 2]) {
        let scope = scope(&[(Budget::Timers, 12)]);
        CALLS.take();
        let (progress, steps) = run(&cluster::<P>(), &Question { scope, ..Question::default() }, Reduction::Off);
        ((progress.states, steps.map(|steps| steps.len())), CALLS.take())
    }
    let ((plain, [observed, checked]), (declared, calls)) = (search::<Coarse<false>>(), search::<Coarse<true>>());
    assert_eq!((declared, plain.1), (plain, Some(12)));
    assert!(calls[0] * 2 < observed && calls[1] * 4 < checked, "{calls:?} {observed} {checked}");
}

#[test]
#[ignore = "slow: searches"]
fn a_query_is_reduced_unless_that_is_switched_off() {
    let steps = vec![("timers".to_owned(), 2)];
    let query = Query { protocol: "raft".into(), steps, moves: Some(0), events: Some(0), ..Query::default() };
    let [reduced, all] = [None, Some(Tuning::new(2, Reduction::Off))].map(|tuning| {
        let mut search = crate::built_in::search(&query).expect("the query is valid");
        tuning.into_iter().for_each(|tuning| search.tune(tuning));
        while !search.advance() {}
        assert_eq!(search.known().ending, Ending::None);
        search.known().states_by_line.last().copied().unwrap_or_default()
    });
    assert_eq!(all, 125_911);
    assert!(reduced * 6 < all, "{reduced}");
}
