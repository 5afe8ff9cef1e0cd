//! The checker against others on one thread, in pairs that take turns. A row a line goes out, with tabs between what is
//! measured, the figure, its budget and whether that holds. `--quick`: one pair each, and a smaller model.

#[path = "../../../tests/native/check/mc_raft.rs"]
mod mc_raft;
mod model;
#[path = "../../../tests/native/check/slow.rs"]
mod slow;

use std::time::Instant;

use consensus_lab::check::{Budget, EventSearch, Question, Scope, SearchProgress};
use consensus_lab::node::Protocol;
use consensus_lab::protocol::raft::Raft;
use consensus_lab::scenario::{play, read};
use consensus_lab::timeline::Cursor;
use stateright::{Checker, Model};

fn main() {
    let is_quick = std::env::args().any(|argument| argument == "--quick");
    let scenario = read("protocol raft\nnodes a b c\nspacing 0ms\nrules ladder paper\nrun 0ms").expect("it is right");
    let start = play::<Raft>(&scenario, 1).expect("it can be played").timeline.here().clone();
    let scope = Scope::default().with(Budget::Timers, 2).expect("it is small");
    let question = Question { scope, ..Question::default() };
    let slow = slow::Slow { scope, properties: &question.properties, requests: &[], lines_max: u32::MAX };
    let slowly = || slow.search(&start).states_by_line.pop().unwrap_or_default();
    compare(["Raft, 2 timers", "the slow search"], 15.0, if is_quick { 1 } else { 7 }, (&start, &question), &slowly);

    let (requests, timeouts) = if is_quick { (0, 3) } else { (1, 2) };
    let (start, question) = mc_raft::McRaft::<2>::bounded(3, requests, timeouts);
    let bounds = model::Bounds { servers: 3, terms: 2, requests, timeouts };
    let theirs = || bounds.checker().threads(1).spawn_bfs().join().unique_state_count() as u64;
    let name = format!("MC-RAFT 3 2 {requests} {timeouts}");
    compare([&name, "Stateright"], 3.0, if is_quick { 1 } else { 3 }, (&start, &question), &theirs);
}

/// Both must count the same states.
fn compare<P: Protocol>(
    [model, other]: [&str; 2],
    budget: f64,
    pairs: usize,
    (start, question): (&Cursor<P>, &Question<P>),
    theirs: &dyn Fn() -> u64,
) {
    let (mut times, mut progress) = (Vec::new(), SearchProgress::default());
    for _ in 0..pairs {
        let began = Instant::now();
        progress = EventSearch::new(start, question.clone()).expect("it can be searched").advance(usize::MAX).clone();
        let ours = began.elapsed();
        assert_eq!(theirs(), progress.states, "{other} on {model}");
        times.push((ours.as_secs_f64(), (began.elapsed() - ours).as_secs_f64()));
    }
    times.sort_by(|one, other| (one.1 / one.0).total_cmp(&(other.1 / other.0)));
    let (ours, theirs) = times[pairs / 2];
    let (factor, states, bytes) = (theirs / ours, progress.states, progress.bytes / progress.states);
    let figure = format!("{factor:.1} × as fast ({states} states, {ours:.3} s and {theirs:.3} s)");
    println!("checker: {model}, against {other}\t{figure}\t{budget} ×\t{}", factor >= budget);
    println!("checker: {model}, bytes a state\t{bytes}\t150\t{}", bytes <= 150);
}
