//! Tests of the world's limits and accessors.

use super::*;
use crate::network::{DELAY_MS_MAX, MessageKind, TRAPS_MAX, Trap, Treatment};

fn crash_losing(writes: u32) -> Action<Toy> {
    Action::Crash { node: B, cause: CrashCause::LosingWrites(writes) }
}

#[test]
fn limits_are_inclusive() {
    let mut world = pair(Options::default());
    act(&mut world, Action::Request { node: A, request: B });
    let envelope = world.network().envelopes().next().expect("it dials").id;
    let chaos = |for_ms| Action::Chaos { chaos: Box::new(Chaos::quiet()), seed: 1, for_ms };
    let writes = world.machine(B).expect("it exists").writes_len();
    assert_eq!(writes, 1, "it has started once");
    let disk = |node, latency_ms| Action::Disk { node, latency_ms: Some(latency_ms) };
    let crash_after = |envelopes| Action::CrashAfter { node: B, envelopes };
    let delay = |by_ms| Action::Delay { envelope, by_ms };
    let corrupt = |nth| Action::Corrupt { node: B, nth };
    let crash_losing_steps = |steps| Action::Crash { node: B, cause: CrashCause::LosingFlushes(steps) };
    let late = |by_ms| {
        let kind = MessageKind { word: "count", of: |_| "count" };
        Action::Trap { trap: Trap { what: Treatment::Delay { by_ms }, kind, from: None, to: None, nth: None } }
    };
    let pairs = [
        (disk(None, DELAY_MS_MAX), disk(None, DELAY_MS_MAX + 1)),
        (disk(Some(B), DELAY_MS_MAX), disk(Some(B), DELAY_MS_MAX + 1)),
        (crash_after(COUNTED_MAX), crash_after(COUNTED_MAX + 1)),
        (delay(DELAY_MS_MAX), delay(DELAY_MS_MAX + 1)),
        (chaos(CHAOS_MS_MAX), chaos(CHAOS_MS_MAX + 1)),
        (corrupt(writes), corrupt(writes + 1)),
        (crash_losing(writes), crash_losing(writes + 1)),
        (crash_losing(1), crash_losing(0)),
        (crash_losing_steps(1), crash_losing_steps(2)),
        (late(DELAY_MS_MAX), late(DELAY_MS_MAX + 1)),
    ];
    for (allowed, refused) in pairs {
        assert_eq!(world.check(&allowed), Ok(()), "{allowed:?}");
        assert!(world.check(&refused).is_err(), "{refused:?}");
    }
}

#[test]
fn traps_are_deduplicated_and_limited() {
    let trap = |what, word, from, nth| Trap { what, kind: MessageKind { word, of: |_| "count" }, from, to: None, nth };
    let mut world = pair(Options::default());
    let drop_all = trap(Treatment::Drop, "count", Some(A), None);
    let others = [
        trap(Treatment::Duplicate, "count", Some(A), None),
        trap(Treatment::Drop, "other", Some(A), None),
        trap(Treatment::Drop, "count", Some(B), None),
        trap(Treatment::Drop, "count", Some(A), Some(7)),
        trap(Treatment::Drop, "count", Some(A), Some(7)),
    ];
    for trap in others.iter().chain([&drop_all, &drop_all]) {
        act(&mut world, Action::Trap { trap: trap.clone() });
    }
    assert_eq!(world.network().traps(), [&others[..], &[drop_all]].concat());
    while world.network().traps().len() < TRAPS_MAX {
        act(&mut world, Action::Trap { trap: others[4].clone() });
    }
    assert_eq!(world.check(&Action::Trap { trap: others[4].clone() }), Err(ActionError::TooManyTraps));
}

#[test]
fn world_reports_frames_and_pending_writes() {
    let mut world = pair(Options::default());
    assert_eq!(world.frame(), 2);
    let is_slow = |world: &World<Toy>, node| world.context(node).expect("it exists").is_disk_slow;
    assert!(!is_slow(&world, A) && !is_slow(&world, B));
    act(&mut world, Action::Disk { node: Some(B), latency_ms: Some(1_000) });
    assert!(!is_slow(&world, A) && is_slow(&world, B));
    act(&mut world, crash(B));
    act(&mut world, Action::Restart { node: B });
    let waiting = |world: &World<Toy>| world.machine(B).expect("it exists").flushes().next().map(Flush::waiting);
    assert_eq!(waiting(&world), Some((1, 0)));
    // Earlier writes stay pending although the disk is now fast, and b's messages wait with them.
    act(&mut world, Action::Disk { node: Some(B), latency_ms: None });
    assert!(is_slow(&world, B));
    act(&mut world, Action::Request { node: A, request: B });
    run(&mut world, 500);
    let received = state(&world, B).count as usize;
    assert!(received > 0 && waiting(&world) == Some((1, received)), "{received}: {:?}", waiting(&world));
    run(&mut world, 1_000);
    assert!(!is_slow(&world, B) && waiting(&world).is_none());
    act(&mut world, Action::Disk { node: None, latency_ms: Some(5) });
    assert!(is_slow(&world, A) && is_slow(&world, B));
}

fn crash(node: NodeId) -> Action<Toy> {
    Action::Crash { node, cause: CrashCause::Ordered }
}

#[test]
fn overrides_and_disk_latency_change_the_fingerprint() {
    let world = pair(Options::default());
    let chaos = Action::Chaos { chaos: Box::new(Chaos::quiet()), seed: 1, for_ms: 5_000 };
    let settings = vec![("loss".to_owned(), "5%".to_owned())];
    let set = [
        Action::Clock { node: B, speed: 2 * CLOCK_NOMINAL },
        Action::Disk { node: Some(B), latency_ms: Some(5) },
        Action::Disk { node: None, latency_ms: Some(5) },
        Action::Link { links: vec![(A, B)], settings },
        chaos,
    ];
    let mut hashes = vec![world.fingerprint()];
    for action in set {
        let mut changed = world.clone();
        act(&mut changed, action);
        hashes.push(changed.fingerprint());
    }
    let different: std::collections::BTreeSet<u64> = hashes.iter().copied().collect();
    assert_eq!(different.len(), hashes.len(), "{hashes:?}");
}

#[test]
fn fingerprint_of_a_fresh_world_is_stable() {
    assert_eq!(pair(Options::default()).fingerprint(), 12_749_067_070_162_581_029);
}

#[test]
fn world_reports_the_active_fault_profile() {
    let mut world = pair(Options::default());
    assert_eq!(world.chaos(), None);
    let chaos = Chaos { aim: 99, ..Chaos::quiet() };
    world
        .apply(10, Action::Chaos { chaos: Box::new(chaos), seed: 7, for_ms: 5_000 })
        .expect("the duration is within the limit");
    assert_eq!(world.chaos(), Some((&chaos, 7, 5_010)));
}

#[test]
fn preview_returns_the_event_of_an_action() {
    let mut world = pair(Options::default());
    let request = Action::Request { node: B, request: A };
    assert_eq!(world.preview(0, &request), Some((B, Event::Request(A))));
    run(&mut world, 59);
    let next = earliest(&world).expect("b has dialled").action;
    let event = world.preview(60, &next);
    assert_eq!(event, act(&mut world, next).event.map(|event| (A, event)));
    assert!(event.is_some());
}

#[test]
fn nothing_reaches_a_paused_node_and_a_crashed_one_can_leave() {
    let mut world = pair(Options::default());
    act(&mut world, Action::Pause { node: A });
    let envelope = world.network().envelopes().next().expect("b dials").id;
    assert_eq!(world.check(&Action::Deliver { envelope }), Err(ActionError::Paused("a".to_owned())));
    act(&mut world, crash(A));
    act(&mut world, Action::Leave { node: A });
    assert_eq!(world.machine(A).map(Machine::status), Some(Status::Left));
    assert_eq!(world.check(&Action::Leave { node: A }), Err(ActionError::NotRunning("a".to_owned())));
}

#[test]
fn inserting_a_machine_advances_the_sequence_number() {
    let (early, mut late) = (pair(Options::default()), pair(Options::default()));
    run(&mut late, 5_000);
    let envelope = early.network().envelopes().next().expect("b dials");
    let (_, number, node, ()) = late.timers().next().expect("the timer is running");
    let mut hollow = early.hollow();
    hollow.put_machine(node, late.shared_machine(node).expect("it exists"));
    assert!(hollow.put_envelope(envelope).0 > number);
}
