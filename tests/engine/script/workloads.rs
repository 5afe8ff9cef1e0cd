//! Requests that repeat: `every` and `cancel every`.

use consensus_lab::scenario::read;
use consensus_lab_api::erased::Erased;
use consensus_lab_engine::scenario::{ScriptCursor, play, read_line, write_action, write_script};
use consensus_lab_sim::timeline::{Line, Position, Timeline};
use consensus_lab_sim::world::{Action, REPEATS_MAX, REPETITIONS_MAX};

/// Raft, in which b is elected at once.
const HEAD: &str = "protocol raft\nnodes a b c\nspacing 0ms\nat 100ms force no_leader at b\nrun 5s\n";

fn played(script: &str) -> Timeline<Erased> {
    play(&read(script).expect("it reads"), 1).expect("the script runs").timeline
}

/// The requests of the shown branch, sent or skipped, each with its time.
fn requests(timeline: &mut Timeline<Erased>) -> Vec<String> {
    let last = timeline.branch().last();
    let request = |frame| {
        timeline.seek(frame);
        let step = timeline.step()?;
        matches!(step.action, Action::Request { .. } | Action::Skip { .. })
            .then(|| format!("{} {}", step.at_ms, write_action(timeline.world(), &step.action)))
    };
    (1..=last).filter_map(request).collect()
}

fn sent(lines: &str) -> Vec<String> {
    requests(&mut played(&format!("{HEAD}{lines}")))
}

#[test]
fn a_request_called_cancel_leaves_cancel_every_to_the_workloads() {
    let script = |action: &str| consensus_lab::scenario::read(&format!("protocol pocket\nnodes a b\nat 1s {action}"));
    assert!(script("cancel every").is_ok());
    let error = script("cancel x y z at a").expect_err("the request has another form");
    assert!(!error.message.contains("every"), "{error}");
}

#[test]
fn a_request_repeats_until_its_end_or_that_of_the_run() {
    assert_eq!(sent("every 2s write x={n} to leader"), ["2000 write x=1 at b", "4000 write x=2 at b"]);
    assert_eq!(sent("at 1s every 500ms read x at a for 1s"), ["1500 read x at a", "2000 read x at a"]);
}

#[test]
fn nodes_with_the_same_role_take_turns_and_without_one_the_request_is_skipped() {
    assert_eq!(
        sent("every 1s read x at follower for 3s"),
        ["1000 read x at a", "2000 read x at c", "3000 read x at a"]
    );
    let lines = "every 1s read x at leader for 2s\nat 1.5s crash leader";
    assert_eq!(sent(lines), ["1000 read x at b", "2000 # skipped: read x at leader"]);
}

#[test]
fn one_workload_or_all_can_be_cancelled() {
    let both = "every 2s read x at a\nevery 2s read y at a\nat 3s cancel every";
    assert_eq!(sent(both), ["2000 read x at a", "2000 read y at a"]);
    assert_eq!(sent(&format!("{both} 2s read x at a"))[2..], ["4000 read y at a"]);
}

#[test]
fn a_workload_is_not_a_fault() {
    let timeline = played(&format!("{HEAD}at 1s every 1s read x at candidate\nat 1s every 1s read x at a"));
    assert_eq!(timeline.world().last_intervention_ms(), 0);
}

#[test]
fn workloads_are_bounded() {
    let error = |lines: &str| {
        let outcome = read(&format!("{HEAD}{lines}")).and_then(|scenario| play::<Erased>(&scenario, 1).map(drop));
        outcome.expect_err(lines).message
    };
    for (lines, expected) in [
        ("every 0ms read x at a", "at least 1ms"),
        ("every 2s read x at a for 1s", "no longer than"),
        ("every 1ms read x at a for 11s", "at most 10000 times"),
        ("every 1s crash a", "is not a request"),
        ("every 1s every 1s read x at a", "is not a request"),
        ("every 1s", "expected a request"),
        ("at 1s cancel every", "No such request"),
        (&"every 1s read x at a\n".repeat(REPEATS_MAX + 1), "At most 8"),
    ] {
        assert!(error(lines).contains(expected), "{lines}: {}", error(lines));
    }
    let endless = played("protocol watercraft\nnodes b\nat 1s crash b\nat 1s every 1ms send x at b\nrun 60s");
    assert_eq!(endless.world().now_ms(), 1_000 + u64::from(REPETITIONS_MAX));
}

#[test]
fn a_manually_started_workload_belongs_to_its_branch_and_is_exported_as_one_line() {
    let (scenario, mut timeline) = (read(HEAD).expect("it reads"), played(HEAD));
    timeline.seek(timeline.frame_at(1_000));
    let line = "every 1s write x+=1 to leader";
    let action = read_line(timeline.world(), line).expect("the line is an action");
    timeline.push(1_001, action, Some(Line::by_hand(line))).expect("the action is possible");
    let written = write_script(&scenario, 1, &timeline, &ScriptCursor::default());
    assert_eq!(written.matches("x+=1").count(), 1, "{written}");
    let expected = [2001, 3001, 4001].map(|at_ms| format!("{at_ms} write x+=1 at b"));
    assert_eq!(requests(&mut played(&written)), expected);
    timeline.go(Position { branch: 0, frame: usize::MAX }).expect("it is the main branch");
    assert_eq!(timeline.world().repeats().count(), 0);
}
