//! Tests of disk, clock, link and message faults, and of random fault injection.

use super::*;
use crate::network::{MessageKind, Trap};
use crate::node::RuleSet;

const MESSAGE: MessageKind<u32> = MessageKind { word: "count", of: |_| "count" };

fn trap(what: Treatment, nth: Option<u32>) -> Action<Toy> {
    Action::Trap { trap: Trap { what, kind: MESSAGE, from: Some(A), to: None, nth } }
}

fn slow(node: Option<NodeId>, latency_ms: u64) -> Action<Toy> {
    Action::Disk { node, latency_ms: Some(latency_ms) }
}

fn crash(node: NodeId, cause: CrashCause) -> Action<Toy> {
    Action::Crash { node, cause }
}

fn starts(world: &World<Toy>, node: NodeId) -> u32 {
    world.machine(node).expect("it exists").disk().0
}

/// The messages that b received, with their times.
fn received(steps: &[Step<Toy>]) -> Vec<(u64, u32)> {
    let to_b = steps.iter().filter(|step| step.node == Some(B));
    let message = |step: &Step<Toy>| match step.event {
        Some(Event::Message { message, .. }) => Some((step.at_ms, message)),
        _ => None,
    };
    to_b.filter_map(message).collect()
}

#[test]
fn previews_match_the_real_inputs_and_change_nothing() {
    let mut world = pair(Options::default());
    let mut chaos = Chaos { pause_ms: (5, 50), ..Chaos::default() };
    chaos.set("corrupt", "20").expect("the fault kind exists");
    act(&mut world, Action::Chaos { chaos: Box::new(chaos), seed: 3, for_ms: 60_000 });
    let (mut starts, mut damaged, mut events, mut number) = (0, 0, 0, 0);
    while let Some(next) = earliest(&world).filter(|next| next.due_ms < 60_000) {
        let spawned = (number < 5).then(|| spawn(&format!("n{number}"), Some(A)));
        number += 1;
        let action = spawned.unwrap_or(next.action);
        let before = world.fingerprint();
        let drawn = if action == Action::InjectNext { world.preview_fault(next.due_ms) } else { None };
        let previewed = drawn.as_ref().unwrap_or(&action);
        let event = world.preview(next.due_ms, previewed);
        let start = world.preview_start(previewed);
        assert_eq!(world.fingerprint(), before);
        let begun = world.clone().begin(next.due_ms, action.clone()).expect("a scheduled action is valid");
        match begun.input {
            Some((ctx, NodeInput::Start { disk })) => {
                starts += 1;
                damaged += usize::from(world.machine(ctx.me).is_some_and(Machine::is_damaged));
                assert_eq!((event, start), (None, Some((ctx, disk))));
            }
            Some((ctx, NodeInput::Event { event: came, .. })) => {
                events += 1;
                assert_eq!((event, start), (Some((ctx.me, came)), None));
            }
            None => assert_eq!(start, None),
        }
        world.apply(next.due_ms, action).expect("a scheduled action is valid");
    }
    assert!(starts > 20 && damaged > 3 && events > 200, "{starts} starts, {damaged} damaged, {events} events");
}

#[test]
fn manual_start_is_previewed_with_its_contact() {
    let mut world = pair(Options::default());
    act(&mut world, crash(B, CrashCause::Ordered));
    let start = Action::Start { node: B, contact: Some(A), is_truncated: false };
    let previewed = world.preview_start(&start);
    let begun = world.begin(100, start).expect("it has crashed");
    let Some((ctx, NodeInput::Start { disk })) = begun.input else { panic!("it starts") };
    assert_eq!(previewed, Some((ctx, disk)));
}

#[test]
fn outward_effects_wait_for_a_slow_disk() {
    let mut world = pair(Options::default());
    act(&mut world, slow(Some(A), 500));
    world.apply(0, spawn("c", None)).expect("the name is free");
    act(&mut world, slow(None, 300));
    world.apply(0, spawn("d", Some(A))).expect("the name is free");
    let d = NodeId(3);
    assert_eq!((starts(&world, d), world.network().envelopes_len()), (0, 1), "b dials, d has to wait");
    let steps = run(&mut world, 1_000);
    let flush = steps.iter().find(|step| matches!(step.action, Action::Flush { .. })).expect("there is one");
    assert_eq!((flush.at_ms, flush.node, flush.posted.len(), starts(&world, d)), (300, Some(d), 1, 1));
    let dialled = steps.iter().find(|step| step.node == Some(d) && step.event.is_some());
    assert!(
        matches!(dialled.map(|step| &step.event), Some(Some(Event::Timer(())))),
        "its timer does not wait for the disk"
    );
    let open = steps.iter().find(|step| step.node == Some(d) && matches!(step.event, Some(Event::Connected { .. })));
    assert_eq!(open.map(|step| step.at_ms), Some(380));
    assert_eq!(world.flushes().count(), 0);
}

#[test]
fn pending_writes_are_lost_on_stop_and_delayed_by_pause() {
    for stop in [crash(B, CrashCause::Ordered), Action::Leave { node: B }] {
        let mut world = World::new(WorldConfig::<Toy> { seed: 1, ..WorldConfig::default() });
        world.apply(0, spawn("a", None)).expect("the name is free");
        act(&mut world, slow(None, 300));
        world.apply(0, spawn("b", Some(A))).expect("the name is free");
        run(&mut world, 200);
        act(&mut world, stop);
        assert_eq!((world.flushes().count(), starts(&world, B)), (0, 0));
        assert!(run(&mut world, 2_000).iter().all(|step| step.node == Some(A)), "a receives nothing from b");
    }
    let mut world = World::new(WorldConfig::<Toy> { seed: 1, ..WorldConfig::default() });
    act(&mut world, slow(None, 300));
    world.apply(0, spawn("b", None)).expect("the name is free");
    act(&mut world, Action::Pause { node: A });
    assert!(run(&mut world, 1_000).is_empty() && starts(&world, A) == 0);
    world.apply(1_000, Action::Resume { node: A }).expect("it is paused");
    run(&mut world, 1_000);
    assert_eq!(starts(&world, A), 1);
}

#[test]
fn writes_become_durable_in_order_when_latency_changes() {
    let mut world = World::new(WorldConfig::<Toy> { seed: 1, ..WorldConfig::default() });
    act(&mut world, slow(None, 400));
    world.apply(0, spawn("b", None)).expect("the name is free");
    act(&mut world, slow(Some(A), 0));
    assert!(world.apply(0, Action::Flush { node: B }).is_err(), "there is no such node");
    act(&mut world, crash(A, CrashCause::Ordered));
    act(&mut world, Action::Restart { node: A });
    assert_eq!(starts(&world, A), 1, "the first write is gone, and the second was quick");
    act(&mut world, slow(Some(A), 400));
    for _ in 0..2 {
        act(&mut world, crash(A, CrashCause::Ordered));
        act(&mut world, Action::Restart { node: A });
    }
    assert_eq!(starts(&world, A), 1);
    act(&mut world, Action::Flush { node: A });
    assert_eq!((starts(&world, A), world.flushes().count()), (2, 0));
    assert_eq!(world.apply(0, Action::Flush { node: A }).err(), Some(ActionError::NothingToFlush("b".into())));
}

#[test]
fn crash_loses_exactly_the_requested_writes() {
    let mut world = pair(Options::default());
    for _ in 0..4 {
        act(&mut world, crash(B, CrashCause::Ordered));
        act(&mut world, Action::Restart { node: B });
    }
    assert_eq!(starts(&world, B), 5);
    let too_many = world.apply(0, crash(B, CrashCause::LosingWrites(6))).err();
    assert_eq!(too_many, Some(ActionError::TooFewWrites("b".into(), 5)));
    act(&mut world, crash(B, CrashCause::LosingWrites(2)));
    assert_eq!(starts(&world, B), 3);
    act(&mut world, Action::Restart { node: B });
    act(&mut world, crash(B, CrashCause::LosingFlushes(3)));
    assert_eq!(starts(&world, B), 1);
    act(&mut world, Action::Restart { node: B });
    act(&mut world, crash(B, CrashCause::Tearing));
    assert_eq!(starts(&world, B), 1, "half of one write is none");
}

#[test]
fn corrupt_disk_must_be_truncated_or_wiped_to_restart() {
    let mut world = pair(Options::default());
    act(&mut world, crash(B, CrashCause::Ordered));
    act(&mut world, Action::Restart { node: B });
    let whole = world.fingerprint();
    act(&mut world, Action::Corrupt { node: B, nth: 1 });
    assert_ne!(world.fingerprint(), whole);
    assert_eq!(
        world.apply(0, Action::Corrupt { node: B, nth: 1 }).err(),
        Some(ActionError::DamagedAlready("b".into()))
    );
    act(&mut world, crash(B, CrashCause::Ordered));
    let refusal = world.apply(0, Action::Restart { node: B }).err();
    assert_eq!(refusal, Some(ActionError::Damaged("b".into())));
    let mut wiped = world.clone();
    act(&mut wiped, Action::Wipe { node: B });
    act(&mut wiped, Action::Restart { node: B });
    assert_eq!(starts(&wiped, B), 1);
    act(&mut world, Action::Start { node: B, contact: Some(A), is_truncated: true });
    assert_eq!((starts(&world, B), world.machine(B).and_then(Machine::contact)), (2, Some(A)));
    act(&mut world, crash(B, CrashCause::Ordered));
    let again = world.apply(0, Action::Start { node: B, contact: None, is_truncated: true }).err();
    assert_eq!(again, Some(ActionError::NotDamaged("b".into())));
}

#[test]
fn mid_step_crash_happens_after_the_given_message_count() {
    for (envelopes, posted) in [(0, 0), (1, 1), (2, 2)] {
        let mut world = pair(Options::default());
        world.apply(0, spawn("c", Some(A))).expect("the name is free");
        run(&mut world, 500);
        act(&mut world, Action::CrashAfter { node: A, envelopes });
        let step = act(&mut world, Action::Fire { node: A, timer: () });
        assert_eq!((step.is_cut_short, step.posted.len()), (true, posted));
        assert!(step.is_from_outside());
        assert_eq!(world.machine(A).map(Machine::status), Some(Status::Crashed));
        assert_eq!(world.last_intervention_ms(), world.now_ms());
        act(&mut world, Action::Restart { node: A });
        assert_eq!(world.machine(A).and_then(Machine::crash_after), None, "the pending crash is cleared");
    }
    // Steps that send too few messages, or none, do not trigger the crash.
    let mut world = pair(Options::default());
    act(&mut world, Action::CrashAfter { node: A, envelopes: 0 });
    assert!(!act(&mut world, Action::Fire { node: A, timer: () }).is_cut_short, "the node has no peer yet");
    run(&mut world, 500);
    assert_eq!(world.machine(A).map(Machine::status), Some(Status::Crashed));
    let mut world = pair(Options::default());
    act(&mut world, Action::CrashAfter { node: A, envelopes: 2 });
    run(&mut world, 5_000);
    assert_eq!(world.machine(A).map(Machine::status), Some(Status::Running));
    act(&mut world, Action::Spare { node: A });
    assert_eq!(world.machine(A).and_then(Machine::crash_after), None);
    assert!(world.apply(5_000, Action::Spare { node: A }).is_err(), "the pending crash is cleared");
}

#[test]
fn clock_rate_rescales_running_and_held_timers() {
    let due_ms = |world: &World<Toy>, node: NodeId| {
        let timer_state = world.machine(node).and_then(|machine| machine.timers().next()).expect("it is set").1;
        (timer_state.held_ms.is_none().then_some(timer_state.due_ms), timer_state.held_ms)
    };
    let mut world = pair(Options::default());
    act(&mut world, Action::Hold { node: A, timer: () });
    let (before, held) = (due_ms(&world, B).0.expect("it runs"), due_ms(&world, A).1.expect("it is held"));
    let right = world.fingerprint();
    act(&mut world, Action::Clock { node: A, speed: 2 * CLOCK_NOMINAL });
    act(&mut world, Action::Clock { node: B, speed: CLOCK_NOMINAL / 2 });
    assert_eq!((due_ms(&world, A).1, due_ms(&world, B).0), (Some(held / 2), Some(before * 2)));
    assert_ne!(world.fingerprint(), right);
    assert_eq!(earliest(&world).map(|next| next.due_ms), Some(60), "the dial comes before");
    run(&mut world, before * 2);
    let next_ms = due_ms(&world, B).0.expect("it runs") - before * 2;
    assert!((200..=300).contains(&next_ms), "{next_ms}");
    assert!(world.apply(0, Action::Clock { node: B, speed: 99_999 }).is_err());
}

#[test]
fn link_overrides_are_directed_and_can_be_reset() {
    let mut world = pair(Options::default());
    run(&mut world, 500);
    let before = world.fingerprint();
    let settings = vec![("latency".to_owned(), "300ms".to_owned()), ("duplication".to_owned(), "100%".to_owned())];
    act(&mut world, Action::Link { links: vec![(A, B)], settings });
    assert_eq!(world.network().lookahead_ms(), 20, "the reverse direction is unaffected");
    let step = act(&mut world, Action::Fire { node: A, timer: () });
    let due: Vec<u64> = step.posted.iter().map(|id| world.network().envelope(*id).expect("it exists").due_ms).collect();
    assert_eq!(due, [world.now_ms() + 300; 2]);
    let back = act(&mut world, Action::Fire { node: B, timer: () });
    assert_eq!(world.network().envelope(back.posted[0]).map(|envelope| envelope.due_ms), Some(world.now_ms() + 20));
    let quick = vec![("latency".to_owned(), "1ms".to_owned())];
    act(&mut world, Action::Link { links: vec![(B, A)], settings: quick });
    assert_eq!(world.network().lookahead_ms(), 1);
    let mut still = world.clone();
    act(&mut still, Action::Link { links: vec![(A, B), (B, A)], settings: Vec::new() });
    assert_eq!((still.network().own_options().count(), still.network().lookahead_ms()), (0, 20));
    let mut untouched = pair(Options::default());
    run(&mut untouched, 500);
    act(&mut untouched, Action::Link { links: vec![(A, B)], settings: vec![("loss".into(), "1%".into())] });
    assert_ne!(untouched.fingerprint(), before);
    assert_eq!(
        untouched.conduct_fingerprint(),
        pair_at(500).conduct_fingerprint(),
        "states and messages are unchanged"
    );
    act(&mut untouched, Action::Link { links: vec![(A, B)], settings: Vec::new() });
    assert_eq!(untouched.fingerprint(), before);
}

fn pair_at(ms: u64) -> World<Toy> {
    let mut world = pair(Options::default());
    run(&mut world, ms);
    world
}

#[test]
fn traps_affect_all_matching_messages_or_only_the_nth() {
    let mut world = pair_at(500);
    let usual = world.fingerprint();
    act(&mut world, trap(Treatment::Drop, None));
    act(&mut world, trap(Treatment::Drop, None));
    assert_eq!(world.network().traps().len(), 1, "duplicate traps are merged");
    assert_ne!(world.fingerprint(), usual);
    let step = act(&mut world, Action::Fire { node: A, timer: () });
    assert!(step.posted.is_empty() && step.lost.iter().all(|(_, cause)| *cause == Cause::Trapped));
    assert_eq!(step.lost.len(), 1);
    assert_eq!(
        act(&mut world, Action::Fire { node: B, timer: () }).posted.len(),
        1,
        "the reverse direction is unaffected"
    );
    let pass = |link| Action::Untrap { kind: MESSAGE, link };
    assert_eq!(
        world.apply(0, pass((Some(A), Some(B)))).err(),
        Some(ActionError::NoSuchTrap),
        "the pattern is narrower than the trap"
    );
    act(&mut world, pass((Some(A), None)));
    assert_eq!(act(&mut world, Action::Fire { node: A, timer: () }).posted.len(), 1);
    assert_eq!(world.apply(0, pass((None, None))).err(), Some(ActionError::NoSuchTrap));

    let mut world = pair_at(500);
    act(&mut world, trap(Treatment::Drop, Some(2)));
    act(&mut world, trap(Treatment::Delay { by_ms: 700 }, Some(3)));
    act(&mut world, trap(Treatment::Duplicate, Some(1)));
    let count = state(&world, A).count;
    let from_ms = world.now_ms();
    let started: Vec<Step<Toy>> = (0..4).map(|_| act(&mut world, Action::Fire { node: A, timer: () })).collect();
    assert_eq!(started.iter().map(|step| step.lost.len()).collect::<Vec<_>>(), [0, 1, 0, 0]);
    assert!(world.network().traps().is_empty(), "every one-shot trap has fired");
    let heard = received(&run(&mut world, from_ms + 1_000));
    let all = [1, 2, 3, 4].map(|offset| {
        let when = heard.iter().filter(|(_, received)| *received == count + offset);
        when.map(|(ms, _)| ms - from_ms).collect::<Vec<u64>>()
    });
    assert_eq!(all, [vec![20, 20], vec![], vec![720], vec![20]]);
}

#[test]
fn trapped_dial_fails_after_the_timeout() {
    let dial = MessageKind { word: "dial", of: |_: &u32| "count" };
    let accept = MessageKind { word: "accept", ..dial };
    for kind in [dial, accept] {
        let mut world = World::new(WorldConfig::<Toy> { seed: 1, ..WorldConfig::default() });
        world.apply(0, spawn("a", None)).expect("the name is free");
        let trap = Trap { what: Treatment::Drop, kind, from: None, to: None, nth: None };
        act(&mut world, Action::Trap { trap });
        world.apply(0, spawn("b", Some(A))).expect("the name is free");
        run(&mut world, 999);
        assert_eq!(state(&world, B).lost, 0);
        run(&mut world, 1_100);
        assert_eq!(state(&world, B).lost, 1, "{kind:?}");
    }
}

#[test]
fn dial_timeout_cannot_be_dropped() {
    let mut world = World::new(WorldConfig::<Toy> { seed: 1, ..WorldConfig::default() });
    world.apply(0, spawn("a", None)).expect("the name is free");
    let refuse = MessageKind { word: "refuse", of: |_: &u32| "count" };
    let trap = Trap { what: Treatment::Drop, kind: refuse, from: None, to: None, nth: None };
    act(&mut world, Action::Trap { trap });
    world.apply(0, spawn("b", Some(A))).expect("the name is free");
    act(&mut world, Action::Cut { links: vec![(B, A)] });
    run(&mut world, 500);
    let envelopes: Vec<EnvelopeId> = world.network().envelopes().map(|envelope| envelope.id).collect();
    for envelope in envelopes {
        assert_eq!(world.apply(500, Action::Drop { envelope }).err(), Some(ActionError::OwnWait("b".to_owned())));
    }
    run(&mut world, 1_100);
    assert_eq!(state(&world, B).lost, 1);
}

#[test]
fn departed_node_can_rejoin_with_or_without_its_disk() {
    let mut world = pair_at(500);
    act(&mut world, Action::Leave { node: B });
    let mut with_disk = world.clone();
    act(&mut with_disk, Action::Restart { node: B });
    assert_eq!((starts(&with_disk, B), with_disk.machine(B).and_then(Machine::contact)), (2, None));
    act(&mut world, Action::Wipe { node: B });
    assert_eq!(world.machine(B).map(Machine::status), Some(Status::Left));
    assert!(world.apply(0, Action::Start { node: B, contact: Some(B), is_truncated: false }).is_err());
    act(&mut world, Action::Start { node: B, contact: Some(A), is_truncated: false });
    assert_eq!((starts(&world, B), world.machine(B).and_then(Machine::contact)), (1, Some(A)));
    run(&mut world, 700);
    assert!(state(&world, A).lines.contains_key(&B));
}

#[test]
fn random_faults_are_deterministic_and_repaired_afterwards() {
    let mut chaos = Chaos::default();
    for word in ["hold", "release", "lose", "tear", "corrupt", "halfway", "disk", "clock", "link", "rule"] {
        chaos.set(word, "3").expect("the fault kind exists");
    }
    let injector = |seed: u64| {
        let mut world = pair(Options::default());
        world.apply(0, spawn("c", Some(A))).expect("the name is free");
        world
            .apply(100, Action::Chaos { chaos: Box::new(chaos), seed, for_ms: 20_000 })
            .expect("the duration is within the limit");
        assert!(world.chaos().is_some());
        let steps = run(&mut world, 21_000);
        let faults: Vec<String> =
            steps.iter().filter(|step| step.is_from_outside()).map(|step| format!("{:?}", step.action)).collect();
        (world, faults)
    };
    let (world, faults) = injector(1);
    assert!(faults.iter().any(|fault| fault.starts_with("Switch")), "{faults:?}");
    assert_eq!(world.rules(), pair(Options::default()).rules());
    assert_eq!(injector(1).1, faults);
    assert_ne!(injector(2).1, faults);
    assert!(faults.len() > 40, "{}", faults.len());
    assert_eq!(faults.last().map(String::as_str), Some("Calm"));
    assert!(world.chaos().is_none() && world.network().cuts().next().is_none());
    assert_eq!(world.network().own_options().count(), 0);
    for (node, machine) in world.machines() {
        assert_eq!((machine.status(), machine.own()), (Status::Running, &Overrides::default()), "{node:?}");
        assert_eq!(machine.crash_after(), None, "{node:?}");
    }
    // Stopping the injection early triggers no repairs.
    let mut world = pair_at(500);
    act(&mut world, Action::Chaos { chaos: Box::new(chaos), seed: 1, for_ms: 20_000 });
    act(&mut world, Action::Calm);
    assert_eq!(world.apply(0, Action::InjectNext).err(), Some(ActionError::IsCalm));
    assert!(run(&mut world, 5_000).iter().all(|step| !step.is_from_outside()));
}

#[test]
fn fault_injection_restores_only_the_rules_it_switched() {
    let mut chaos = Chaos::quiet();
    chaos.set("rule", "1").expect("the fault kind exists");
    let injector = |seed, for_ms| Action::Chaos { chaos: Box::new(chaos), seed, for_ms };
    let is_on = |world: &World<Toy>| world.rules().is_on(0);
    for seed in 0..20 {
        let mut world = pair(Options::default());
        act(&mut world, injector(seed, 5_000));
        run(&mut world, 3_000);
        // A second injection starts before the first ends, and restores the first one's rules too.
        act(&mut world, injector(seed + 1, 3_000));
        run(&mut world, 10_000);
        assert!(world.chaos().is_none() && is_on(&world), "seed {seed}");

        act(&mut world, injector(seed, 5_000));
        while is_on(&world) {
            let next = earliest(&world).expect("a fault is pending");
            world.apply(next.due_ms, next.action).expect("a scheduled action is valid");
        }
        act(&mut world, Action::Switch { rule: 0, on: true });
        act(&mut world, Action::Calm);
        act(&mut world, Action::Switch { rule: 0, on: false });
        act(&mut world, injector(seed, 1));
        run(&mut world, 20_000);
        assert!(!is_on(&world), "only the script switched it");
    }
}

/// Pairs of due time and sequence number.
type Due = Vec<(u64, u64)>;

/// The timers and flushes in the world's schedule, and those that its running machines are waiting for.
fn due(world: &World<Toy>) -> [[Due; 2]; 2] {
    let running = || world.machines().map(|(_, machine)| machine).filter(|machine| machine.status == Status::Running);
    let timers =
        running().flat_map(|machine| machine.timers()).map(|(_, timer_state)| timer_state).filter(TimerState::runs);
    let disks = running().flat_map(|machine| machine.flushes());
    let mut waits_for = [
        timers.map(|timer_state| (timer_state.due_ms, timer_state.number)).collect::<Due>(),
        disks.map(|flush| (flush.due_ms, flush.number)).collect(),
    ];
    waits_for.iter_mut().for_each(|due| due.sort_unstable());
    let scheduled =
        [world.timers.iter().map(|(due, _)| *due).collect(), world.flushes.iter().map(|(due, _)| *due).collect()];
    [scheduled, waits_for]
}

#[test]
#[ignore = "slow: plays many runs"]
fn schedule_matches_the_machines_under_random_faults() {
    for seed in 0..40 {
        let mut chaos = Chaos::quiet();
        for word in Chaos::words() {
            // Settings that are not weights may reject this value and keep their defaults.
            _ = chaos.set(word, "3");
        }
        let mut world = pair(Options::default());
        world
            .apply(100, Action::Chaos { chaos: Box::new(chaos), seed, for_ms: 20_000 })
            .expect("the duration is within the limit");
        while let Some(event) = earliest(&world).filter(|event| event.due_ms < 30_000) {
            let action = event.action.clone();
            world.apply(event.due_ms, event.action).expect("a scheduled action is valid");
            let [scheduled, waits_for] = due(&world);
            assert_eq!(scheduled, waits_for, "seed {seed}, after {action:?}");
        }
    }
}

#[test]
fn unknown_parameter_cannot_be_overridden() {
    let mut world = pair_at(500);
    let none = world.apply(0, Action::ParamAt { node: B, setting: Some(("step".into(), "1s".into())) });
    assert!(matches!(none.err(), Some(ActionError::Value(_))));
    assert_eq!(world.all_params().count(), 1);
}
