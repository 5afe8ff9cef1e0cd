//! What a judge says of a run, at its end and before it.

use super::*;
use crate::erased::Erased;
use crate::scenario::run::Run;
use crate::scenario::{Watch, play};
use crate::testing::read;

/// A run that ends after so many frames, or by itself before: whether the rest of it could have changed how each
/// expectation stands, and its outcome.
fn end(scenario: &Scenario, frames: usize) -> (Vec<Option<bool>>, Outcome) {
    let mut run = Run::<Erased>::new(scenario, 1).expect("it begins");
    for _ in 0..frames {
        run.go_on().expect("all that is planned can be done");
    }
    let judge = run.end();
    ((0..scenario.expectations.len()).map(|place| judge.decided(place)).collect(), judge.outcome())
}

/// The same of three nodes with these lines.
fn ended(frames: usize, lines: &str) -> (Vec<Option<bool>>, Outcome) {
    let scenario = read(&format!("protocol raft\nnodes a b c\nrun 20s\n{lines}")).expect("it reads");
    end(&scenario, frames)
}

/// How each expectation stands, with the words for it.
fn told(outcome: &Outcome) -> Vec<(&str, &str)> {
    outcome.expectations.iter().map(|expected| (expected.standing, expected.words.as_str())).collect()
}

#[test]
fn a_run_of_which_nothing_is_expected_does_not_hold() {
    let (_, outcome) = ended(100, "");
    assert_eq!((outcome.standing, outcome.words.as_str()), ("open", ""));
}

#[test]
fn what_came_true_in_time_is_decided_and_what_is_so_at_the_end_might_have_changed() {
    let (decided, outcome) = ended(10_000, "expect by 15s role some is leader\nexpect term nobody is 0");
    assert_eq!(decided, [Some(true), None]);
    assert_eq!(told(&outcome), [("holds", "b shows “♛ leader” in Role."), ("holds", "a shows “1” in Term.")]);
}

#[test]
fn a_run_that_ends_before_its_time_is_judged_by_how_it_stands_then() {
    let (decided, outcome) = ended(5, "expect by 15s role some is leader");
    assert_eq!(decided, [None]);
    assert_eq!(told(&outcome), [("broken", "Not by 15s: in the end a shows “○ follower” in Role.")]);
}

#[test]
fn what_is_to_be_so_from_a_time_on_is_so_in_the_state_at_that_time() {
    let lines = "at 10s crash c\nat 15s restart c\nexpect from 14.999s log c lacks x\nexpect from 15s log c lacks x";
    assert_eq!(ended(10_000, lines).0, [Some(false), None]);
}

#[test]
fn of_several_expectations_that_are_broken_the_earliest_says_where_the_run_broke() {
    let (_, outcome) = ended(10_000, "expect from 10s role some is 1\nexpect from 5s role some is 1");
    let frames: Vec<usize> = outcome.expectations.iter().filter_map(|expected| expected.frame).collect();
    assert!(frames[1] < frames[0], "{frames:?}");
    assert_eq!(outcome.frame, Some(frames[1]));
}

/// At which frames of a run it has come to pass that so many messages were sent.
fn watched(scenario: &Scenario, words: &str) -> Vec<bool> {
    let mut timeline = play::<Erased>(scenario, 1).expect("it plays").timeline;
    let mut watch =
        Watch::read::<consensus_lab_raft::Raft>(timeline.world().roster(), words).expect("it can be expected");
    let frames = 0..=timeline.branch().last();
    let see = |frame| {
        timeline.seek(frame);
        watch.see(timeline.here())
    };
    frames.map(see).collect()
}

#[test]
fn a_count_that_is_watched_grows_from_frame_to_frame() {
    let scenario = read("protocol raft\nnodes a b c\nrun 20s").expect("it reads");
    let first = |number: usize| {
        let words = format!("count AppendEntries any -> any is at least {number}");
        let seen = watched(&scenario, &words);
        assert!(seen.is_sorted(), "once it is so it stays so");
        seen.iter().position(|is_so| *is_so).expect("a leader speaks")
    };
    let [one, five, nine] = [1, 5, 9].map(first);
    assert!(0 < one && one < five && five < nine, "{one} {five} {nine}");
}
