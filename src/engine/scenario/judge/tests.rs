//! Tests of how expectations are decided during a run and at its end.

use super::*;
use crate::erased::Erased;
use crate::scenario::run::Run;
use crate::scenario::{Watch, play};
use crate::testing::read;

/// Runs for at most `frames` frames. Returns the final decisions (`None` where the rest of the run could change one)
/// and the outcome.
fn end(scenario: &Scenario, frames: usize) -> (Vec<Option<bool>>, Outcome) {
    let mut run = Run::<Erased>::new(scenario, 1).expect("the run starts");
    for _ in 0..frames {
        run.advance().expect("every planned action is possible");
    }
    let judge = run.end();
    ((0..scenario.expectations.len()).map(|place| judge.decided(place)).collect(), judge.outcome())
}

/// Like `end`, for a three-node Raft script with these extra lines.
fn ended(frames: usize, lines: &str) -> (Vec<Option<bool>>, Outcome) {
    let scenario = read(&format!("protocol raft\nnodes a b c\nrun 20s\n{lines}")).expect("the script is valid");
    end(&scenario, frames)
}

/// The status and explanation of each expectation.
fn results(outcome: &Outcome) -> Vec<(&str, &str)> {
    outcome.expectations.iter().map(|expected| (expected.status, expected.words.as_str())).collect()
}

#[test]
fn a_run_without_expectations_stays_open() {
    let (_, outcome) = ended(100, "");
    assert_eq!((outcome.status, outcome.words.as_str()), ("open", ""));
}

#[test]
fn by_is_decided_early_and_end_state_claims_are_not() {
    let (decided, outcome) = ended(10_000, "expect by 15s role some is leader\nexpect term nobody is 0");
    assert_eq!(decided, [Some(true), None]);
    assert_eq!(results(&outcome), [("holds", "b shows “♛ leader” in Role."), ("holds", "a shows “1” in Term.")]);
}

#[test]
fn a_run_that_ends_early_is_evaluated_on_its_last_state() {
    let (decided, outcome) = ended(5, "expect by 15s role some is leader");
    assert_eq!(decided, [None]);
    assert_eq!(results(&outcome), [("broken", "Not met by 15s: in the end a shows “○ follower” in Role.")]);
}

#[test]
fn from_includes_the_state_at_its_start_time() {
    let lines = "at 10s crash c\nat 15s restart c\nexpect from 14.999s log c lacks x\nexpect from 15s log c lacks x";
    assert_eq!(ended(10_000, lines).0, [Some(false), None]);
}

#[test]
fn the_earliest_failed_expectation_gives_the_failure_frame() {
    let (_, outcome) = ended(10_000, "expect from 10s role some is 1\nexpect from 5s role some is 1");
    let frames: Vec<usize> = outcome.expectations.iter().filter_map(|expected| expected.frame).collect();
    assert!(frames[1] < frames[0], "{frames:?}");
    assert_eq!(outcome.frame, Some(frames[1]));
}

/// Whether the condition holds at each frame of a run.
fn watched(scenario: &Scenario, words: &str) -> Vec<bool> {
    let mut timeline = play::<Erased>(scenario, 1).expect("the scenario runs").timeline;
    let mut watch =
        Watch::read(&crate::info::ProtocolInfo::of::<consensus_lab_raft::Raft>(), timeline.world().roster(), words)
            .expect("the condition is valid");
    let frames = 0..=timeline.branch().last();
    let see = |frame| {
        timeline.seek(frame);
        watch.see(timeline.here())
    };
    frames.map(see).collect()
}

#[test]
fn a_count_that_is_watched_grows_from_frame_to_frame() {
    let scenario = read("protocol raft\nnodes a b c\nrun 20s").expect("the script is valid");
    let first = |number: usize| {
        let words = format!("count AppendEntries any -> any is at least {number}");
        let seen = watched(&scenario, &words);
        assert!(seen.is_sorted(), "the condition stays true");
        seen.iter().position(|is_true_now| *is_true_now).expect("a leader sends AppendEntries")
    };
    let [one, five, nine] = [1, 5, 9].map(first);
    assert!(0 < one && one < five && five < nine, "{one} {five} {nine}");
}
