//! Tests of key frames and of how properties are reported.

use super::*;
use crate::node::Finding;
use crate::world::Chaos;

const B: NodeId = NodeId(1);

/// The kind of the current frame, if it is a key frame.
fn kind(timeline: &Timeline<Toy>) -> Option<KeyKind> {
    let last = timeline.branch().keys().last()?;
    (last.frame == timeline.position().frame).then_some(last.kind)
}

/// Applies an action at the current time.
fn act(timeline: &mut Timeline<Toy>, action: Action<Toy>) {
    timeline.push(timeline.world().now_ms(), action, None).expect("the action is valid");
}

#[test]
fn slow_disk_is_a_fault_and_default_latency_a_repair() {
    let mut timeline = played(500);
    for (node, latency_ms, expected) in [
        (None, Some(0), KeyKind::Repair),
        (None, Some(5), KeyKind::Fault),
        (Some(B), Some(5), KeyKind::Repair),
        (Some(B), Some(6), KeyKind::Fault),
        (Some(B), None, KeyKind::Repair),
    ] {
        act(&mut timeline, Action::Disk { node, latency_ms });
        assert_eq!(kind(&timeline), Some(expected), "{node:?} {latency_ms:?}");
    }
}

#[test]
fn mid_step_crash_is_a_fault() {
    let mut timeline = played(1_000);
    act(&mut timeline, Action::CrashAfter { node: A, envelopes: 0 });
    while !timeline.step().is_some_and(|step| step.is_cut_short) {
        let next = earliest(timeline.world()).expect("an event is pending");
        timeline.push(next.due_ms, next.action, None).expect("no limit is reached");
    }
    assert_eq!(kind(&timeline), Some(KeyKind::Fault));
}

#[test]
fn random_faults_without_a_target_are_not_key_frames() {
    let mut timeline = played(500);
    act(&mut timeline, Action::Chaos { chaos: Box::new(Chaos::quiet()), seed: 1, for_ms: 3_000 });
    let mut missed = 0;
    while timeline.world().chaos().is_some() {
        let next = earliest(timeline.world()).expect("a fault is pending");
        timeline.push(next.due_ms, next.action, None).expect("no limit is reached");
        if timeline.step().is_some_and(|step| step.action == Action::InjectNext) {
            missed += 1;
            assert_eq!(kind(&timeline), None);
        }
    }
    assert!(missed > 3, "{missed}");
}

#[test]
fn unavailability_is_reported_after_a_timeout_without_progress() {
    let mut timeline = Timeline::new(WorldConfig { seed: 5, ..WorldConfig::default() });
    for name in ["a", "b"] {
        act(&mut timeline, Action::Spawn { name: name.to_owned(), contact: None, cluster: Vec::new() });
    }
    let is_reported = |timeline: &mut Timeline<Toy>, at_ms: u64| {
        run_until(timeline, at_ms);
        timeline.push(at_ms, Action::Merge, None).expect("the action is valid");
        matches!(timeline.statuses()[1].reported(), Finding::Broken { .. })
    };
    // No node is connected, but the reason changes whenever a counter advances.
    for at_ms in (400..=4_000).step_by(400) {
        assert!(!is_reported(&mut timeline, at_ms), "{at_ms}");
    }
    act(&mut timeline, Action::Switch { rule: 0, on: false });
    assert_eq!([4_499, 4_500].map(|at_ms| is_reported(&mut timeline, at_ms)), [false, true]);
}
