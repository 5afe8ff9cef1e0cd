//! Compares the checker with the reference search and with Stateright, in alternating pairs and without reductions, so
//! that both sides visit the same states. Prints one row per line: name, result, budget and whether it is met, separated
//! by tabs. `--quick` runs one pair each, on a smaller model.

#[path = "../../../tests/checker/mc_raft.rs"]
mod mc_raft;
mod model;
#[path = "../../../tests/checker/slow.rs"]
mod slow;

use std::time::Instant;

use consensus_lab::node::Protocol;
use consensus_lab::protocol::raft::Raft;
use consensus_lab::scenario::read;
use consensus_lab_check::{Budget, EventSearch, Question, Reduction, Scope, SearchProgress, Tuning};
use consensus_lab_engine::scenario::play;
use consensus_lab_sim::timeline::Cursor;
use stateright::{Checker, Model};

const BYTES_PER_STATE_MAX: u64 = 150;

fn main() {
    let is_quick = std::env::args().any(|argument| argument == "--quick");
    let script = "protocol raft\nnodes a b c\nspacing 0ms\nrules ladder paper\nrun 0ms";
    let scenario = read(script).expect("the script is valid");
    let start = play::<Raft>(&scenario, 1).expect("the script can be played").timeline.here().clone();
    let scope = Scope::default().with(Budget::Timers, 2).expect("the scope is small");
    let question = Question { scope, ..Question::default() };
    let slow = slow::Slow { scope, properties: &question.properties, requests: &[], lines_max: u32::MAX };
    let reference = || slow.search(&start).states_by_line.pop().unwrap_or_default();
    let pairs = if is_quick { 1 } else { 7 };
    compare(["Raft, 2 timers", "the reference search"], 15.0, pairs, (&start, &question, 1), &reference);

    let (requests, timeouts, pairs) = if is_quick { (0, 3, 1) } else { (1, 2, 3) };
    let (start, question) = mc_raft::McRaft::<2>::bounded(3, requests, timeouts);
    let bounds = model::Bounds { servers: 3, terms: 2, requests, timeouts };
    let name = format!("MC-RAFT 3 2 {requests} {timeouts}");
    for (threads, other) in [(1, "Stateright, one thread each"), (2, "Stateright, two threads each")] {
        let stateright = || bounds.checker().threads(threads).spawn_bfs().join().unique_state_count() as u64;
        compare([&name, other], 7.0, pairs, (&start, &question, threads), &stateright);
    }
}

/// Prints the median pair. `theirs` runs the other search and returns its number of states, which has to equal ours.
fn compare<P: Protocol>(
    [model, other]: [&str; 2],
    budget: f64,
    pairs: usize,
    (start, question, threads): (&Cursor<P>, &Question<P>, usize),
    theirs: &dyn Fn() -> u64,
) {
    let (mut times, mut progress) = (Vec::new(), SearchProgress::default());
    for _ in 0..pairs {
        let began = Instant::now();
        let mut search = EventSearch::new(start, question.clone()).expect("the search can start");
        search.tune(Tuning::new(threads, Reduction::Off));
        progress = search.advance(usize::MAX).clone();
        drop(search);
        let ours = began.elapsed();
        assert_eq!(theirs(), progress.states, "{other} on {model}");
        times.push((ours.as_secs_f64(), (began.elapsed() - ours).as_secs_f64()));
    }
    times.sort_by(|one, other| (one.1 / one.0).total_cmp(&(other.1 / other.0)));
    let (ours, theirs) = times[pairs / 2];
    let (factor, states, bytes) = (theirs / ours, progress.states, progress.bytes / progress.states);
    let figure = format!("{factor:.1} × as fast ({states} states, {ours:.3} s and {theirs:.3} s)");
    println!("checker: {model}, against {other}\t{figure}\t{budget} ×\t{}", factor >= budget);
    if threads == 1 {
        println!("checker: {model}, bytes per state\t{bytes}\t{BYTES_PER_STATE_MAX}\t{}", bytes <= BYTES_PER_STATE_MAX);
    }
}
