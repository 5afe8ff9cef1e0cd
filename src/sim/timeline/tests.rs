//! Tests of seeking, branching and replaying, using the toy protocol.

mod divergence;
mod keys;
mod seeking;

use std::task::Poll;

use super::branch::{CHECKPOINT_COPIES_MAX, CHECKPOINT_EVERY, ENVELOPES_PER_MACHINE};
use super::*;
use crate::network::Options;
use crate::node::NodeId;
use crate::schedule::earliest;
use crate::world::CLOCK_NOMINAL;
use consensus_lab_testing::toy::Toy;

const A: NodeId = NodeId(0);

/// Runs all events that are due by `until_ms`.
fn run_until(timeline: &mut Timeline<Toy>, until_ms: u64) {
    while let Some(next) = earliest(timeline.world()).filter(|next| next.due_ms <= until_ms) {
        timeline.push(next.due_ms, next.action, None).expect("no limit is reached");
    }
}

/// A cluster of three nodes, run until `until_ms`.
fn played(until_ms: u64) -> Timeline<Toy> {
    let network = Options { jitter_ms: 15, loss: 50_000, ..Options::default() };
    let mut timeline = Timeline::new(WorldConfig { seed: 5, network, ..WorldConfig::default() });
    for (name, contact) in [("a", None), ("b", Some(A)), ("c", Some(A))] {
        let spawn = Action::Spawn { name: name.to_owned(), contact, cluster: Vec::new() };
        timeline.push(0, spawn, Some(Line::by_hand(format!("spawn {name}")))).expect("the name is free");
    }
    run_until(&mut timeline, until_ms);
    timeline
}

fn look(timeline: &Timeline<Toy>) -> (u64, u64, bool, Option<u64>) {
    let world = timeline.world();
    let is_broken = timeline.statuses()[0].is_broken;
    (world.fingerprint(), world.now_ms(), is_broken, timeline.step().map(|step| step.frame))
}

fn crash(timeline: &mut Timeline<Toy>, node: NodeId) {
    let now_ms = timeline.world().now_ms();
    let crash = Action::Crash { node, cause: crate::world::CrashCause::Ordered };
    timeline.push(now_ms, crash, Some(Line::by_hand("crash"))).expect("the node runs");
}

#[test]
fn seeking_reproduces_every_frame() {
    let reference = played(4_000);
    let last = reference.branch().last();
    assert!(last > 3 * CHECKPOINT_EVERY);
    let mut looks = Vec::new();
    let mut cursor = reference.clone();
    for frame in 0..=last {
        cursor.seek(frame);
        looks.push(look(&cursor));
    }
    for frame in (0..=last).rev().chain([last / 2, 1, last, 0, last - 1]) {
        cursor.seek(frame);
        assert_eq!(look(&cursor), looks[frame], "frame {frame}");
    }
}

fn divergence(timeline: &Timeline<Toy>, one: usize, other: usize) -> Divergence {
    let mut comparison = timeline.comparison(one, other).expect("both exist");
    loop {
        if let Poll::Ready(found) = comparison.advance(timeline, 7) {
            return found;
        }
    }
}

#[test]
fn acting_in_the_past_makes_a_branch_and_leaves_the_run_as_it_was() {
    let mut timeline = played(2_000);
    let last = timeline.branch().last();
    let end = look(&timeline);
    timeline.seek(last / 2);
    crash(&mut timeline, NodeId(1));
    run_until(&mut timeline, 2_000);
    assert_eq!(timeline.branches().len(), 2);
    assert_eq!(timeline.branch().parent, Some(Position { branch: 0, frame: last / 2 }));
    assert_ne!(look(&timeline).0, end.0);
    timeline.go(Position { branch: 0, frame: usize::MAX }).expect("the branch exists");
    assert_eq!(look(&timeline), end);
    let frame = last / 2 + 1;
    assert_eq!(divergence(&timeline, 0, 1), Divergence { frame: Some(frame), conduct: Some([frame, frame]) });
    assert_eq!(divergence(&timeline, 0, 0), Divergence { frame: None, conduct: None });
}

#[test]
fn differently_configured_runs_are_compared_by_behaviour() {
    let mut timeline = played(2_000);
    let middle = timeline.branch().last() / 2;
    // The first value is the current one; the second drops all messages.
    for (value, branch) in [("5%", 1), ("100%", 2)] {
        timeline.go(Position { branch: 0, frame: middle }).expect("the branch exists");
        let now_ms = timeline.world().now_ms();
        let setting = Action::Network { id: "loss".to_owned(), value: value.to_owned() };
        timeline.push(now_ms, setting, Some(Line::by_hand("network"))).expect("the option exists");
        run_until(&mut timeline, 2_000);
        assert_eq!(timeline.position().branch, branch);
    }
    assert_eq!(divergence(&timeline, 0, 1), Divergence { frame: Some(middle + 1), conduct: None });
    let Divergence { frame, conduct } = divergence(&timeline, 0, 2);
    let [one, other] = conduct.expect("the runs lose different messages");
    assert!(frame == Some(middle + 1) && one > middle && other == one + 1, "{frame:?} {conduct:?}");
    let at = |branch, frame| {
        let mut timeline = timeline.clone();
        timeline.go(Position { branch, frame }).expect("the branch exists");
        (timeline.world().conduct_fingerprint(), timeline.world().now_ms())
    };
    assert_eq!(at(0, one - 1).0, at(2, other - 1).0);
    assert_ne!(at(0, one), at(2, other));
}

#[test]
fn a_no_op_setting_causes_no_divergence_in_behaviour() {
    let played = played(2_000);
    let middle = played.branch().last() / 2;
    let links = vec![(A, NodeId(1))];
    for setting in [
        Action::Switch { rule: 0, on: true },
        Action::ParamAt { node: A, setting: None },
        Action::Link { links, settings: Vec::new() },
        Action::Disk { node: None, latency_ms: Some(0) },
        Action::Clock { node: A, speed: CLOCK_NOMINAL },
    ] {
        let mut timeline = played.clone();
        timeline.go(Position { branch: 0, frame: middle }).expect("the branch exists");
        let word = format!("{setting:?}");
        timeline.push(timeline.world().now_ms(), setting, Some(Line::by_hand("setting"))).expect("it can be set");
        run_until(&mut timeline, 2_000);
        assert_eq!(divergence(&timeline, 0, 1), Divergence { frame: Some(middle + 1), conduct: None }, "{word}");
    }
}

#[test]
fn a_refused_action_makes_no_branch() {
    let mut timeline = played(500);
    timeline.seek(10);
    let before = look(&timeline);
    let crash = Action::Crash { node: NodeId(9), cause: crate::world::CrashCause::Ordered };
    assert!(timeline.push(0, crash, None).is_err());
    assert_eq!((timeline.branches().len(), look(&timeline)), (1, before));
}

#[test]
fn replay_omits_the_action_and_reports_skipped_ones() {
    let untouched = played(3_000);
    let mut timeline = played(1_000);
    crash(&mut timeline, NodeId(1));
    let omitted = timeline.branch().last();
    run_until(&mut timeline, 1_500);
    let restart = Action::Restart { node: NodeId(1) };
    timeline.push(1_500, restart, Some(Line::by_hand("restart"))).expect("the node has crashed");
    run_until(&mut timeline, 3_000);
    let read: &Read<'_, Toy> = &|_, words| match words {
        "restart" => Ok(vec![Action::Restart { node: NodeId(1) }]),
        _ => Err("no such line".to_owned()),
    };
    assert_eq!(timeline.replay_without(omitted + 1).err(), Some(TimelineError::NotByHand(omitted + 1)));
    let mut replay = timeline.replay_without(omitted).expect("the frame is a manual action");
    let before = look(&timeline);
    let slices = (1..).find(|_| replay.advance(read, 10).is_ready()).expect("it ends");
    assert!(slices > 3 && look(&timeline) == before && timeline.branches().len() == 1);
    timeline.adopt(replay).expect("no limit is reached");
    assert_eq!(
        timeline.branch().skipped,
        [("restart".to_owned(), "b is running. Crash it before you restart or wipe it.".to_owned())]
    );
    run_until(&mut timeline, 3_000);
    assert_eq!(timeline.world().fingerprint(), untouched.world().fingerprint());
    assert_eq!(timeline.branches().len(), 2);
}

#[test]
fn liveness_timeout_is_a_violation_and_a_key_frame() {
    let mut timeline = played(1_000);
    crash(&mut timeline, A);
    let crashed_ms = timeline.world().now_ms();
    run_until(&mut timeline, 4_000);
    let broken = timeline.branch().keys().iter().find(|key| key.kind == KeyKind::Failure(0)).expect("it breaks");
    assert!(broken.at_ms > crashed_ms + 1_000);
    let frame = broken.frame;
    timeline.seek(frame - 1);
    assert!(!timeline.statuses()[0].is_broken);
    timeline.seek(frame);
    assert!(timeline.statuses()[0].is_broken);
}

#[test]
fn a_frame_of_a_long_run_is_found_again_by_its_number_and_its_time() {
    let mut timeline = played(150_000);
    let last = timeline.branch().last();
    let end = look(&timeline);
    timeline.seek(last / 3);
    timeline.seek(last);
    assert_eq!(look(&timeline), end);
    let now_ms = timeline.world().now_ms();
    assert_eq!((timeline.frame_at(now_ms), timeline.frame_at(0)), (last, 3));
}

#[test]
fn a_flood_of_messages_is_copied_into_few_checkpoints() {
    let mut timeline = played(1_000);
    let now_ms = timeline.world().now_ms();
    while timeline.world().network().envelopes_len() < 300 * ENVELOPES_PER_MACHINE {
        let envelope = timeline.world().network().envelopes().next().expect("a message is in flight").id;
        timeline.push(now_ms, Action::Duplicate { envelope }, None).expect("no limit is reached");
    }
    let copies = timeline.branch().checkpoints.len() * 300;
    assert!(copies <= CHECKPOINT_COPIES_MAX && copies * 4 > CHECKPOINT_COPIES_MAX, "{copies}");
    assert!(timeline.branch().checkpoint_every > CHECKPOINT_EVERY, "they have thinned out");
    let (last, end) = (timeline.branch().last(), look(&timeline));
    timeline.seek(last / 3);
    timeline.seek(last);
    assert_eq!(look(&timeline), end);
}

/// What a branch keeps besides its entries.
fn kept(timeline: &Timeline<Toy>) -> (usize, u64, usize, Vec<Key>, Vec<usize>) {
    let branch = timeline.branch();
    assert_eq!(branch.keys.len(), branch.key_notes.len());
    let checkpoints = branch.checkpoints.keys().copied().collect();
    (branch.last(), branch.end_ms(), branch.roster().len(), branch.keys.clone(), checkpoints)
}

#[test]
fn a_truncated_branch_equals_one_that_never_went_further() {
    let long = played(5_000);
    // Frames 1 to 3 share one key frame.
    for frame in [0, 1, 2, 3, CHECKPOINT_EVERY - 1, CHECKPOINT_EVERY, long.branch().last()] {
        let mut short = long.clone();
        short.seek(long.branch().last() / 2);
        short.truncate(frame);
        let network = long.world().network().options.clone();
        let mut fresh = Timeline::new(WorldConfig { seed: 5, network, ..WorldConfig::default() });
        for Entry { at_ms, action, line } in long.branch().entries[..frame].iter().cloned() {
            fresh.push(at_ms, action, line).expect("it was valid before");
        }
        assert_eq!((kept(&short), look(&short)), (kept(&fresh), look(&fresh)), "frame {frame}");
    }
}

#[test]
fn truncating_keeps_the_frames_that_another_branch_shares() {
    let mut timeline = played(5_000);
    timeline.seek(40);
    crash(&mut timeline, A);
    timeline.truncate(10);
    assert_eq!(timeline.position(), Position { branch: 1, frame: 40 });
    timeline.go(Position { branch: 0, frame: 0 }).expect("the branch exists");
    timeline.truncate(10);
    assert_eq!((timeline.position().frame, timeline.branch().last()), (40, 40));
}

/// Runs until two messages are due in the same millisecond, delivers the first, and returns the links of both.
fn between_two(timeline: &mut Timeline<Toy>) -> Vec<(NodeId, NodeId)> {
    loop {
        let envelope = |action: &Action<Toy>| match action {
            Action::Deliver { envelope } => timeline.world().network().envelope(*envelope).map(|it| (it.from, it.to)),
            _ => None,
        };
        let next = earliest(timeline.world()).expect("an event is pending");
        let (due_ms, first) = (next.due_ms, envelope(&next.action));
        timeline.push(due_ms, next.action, None).expect("no limit is reached");
        let second = earliest(timeline.world()).filter(|second| second.due_ms == due_ms);
        let envelope = |action: &Action<Toy>| match action {
            Action::Deliver { envelope } => timeline.world().network().envelope(*envelope).map(|it| (it.from, it.to)),
            _ => None,
        };
        if let (Some(first), Some(second)) = (first, second.and_then(|second| envelope(&second.action))) {
            return vec![first, second];
        }
    }
}

#[test]
fn replay_preserves_order_within_a_millisecond() {
    let mut timeline = Timeline::new(WorldConfig { seed: 5, ..WorldConfig::default() });
    for (name, contact) in [("a", None), ("b", Some(A)), ("c", Some(A))] {
        let spawn = Action::Spawn { name: name.to_owned(), contact, cluster: Vec::new() };
        timeline.push(0, spawn, Some(Line::by_hand(format!("spawn {name}")))).expect("the name is free");
    }
    run_until(&mut timeline, 1_000);
    // This sets the current value, so the run is the same without it.
    let idle = Action::Network { id: "loss".to_owned(), value: "0%".to_owned() };
    let planned = Line { words: "network".into(), planned: Some(0) };
    timeline.push(1_000, idle, Some(planned)).expect("the option exists");
    let omitted = timeline.branch().last();
    let mut plan: Vec<Action<Toy>> = Vec::new();
    for _ in 0..2 {
        let links = between_two(&mut timeline);
        let now_ms = timeline.world().now_ms();
        for (at_ms, planned) in
            [(now_ms, Action::Cut { links: links.clone() }), (now_ms + 333, Action::Heal { links: links.clone() })]
        {
            run_until(&mut timeline, at_ms.saturating_sub(u64::from(at_ms == now_ms)));
            timeline
                .push(at_ms, planned.clone(), Some(Line::by_hand(plan.len().to_string())))
                .expect("the action is valid");
            plan.push(planned);
        }
    }
    let end = look(&timeline);
    let read: &Read<'_, Toy> = &|_, words| Ok(vec![plan[words.parse::<usize>().expect("a number")].clone()]);
    let mut replay = timeline.replay_without(omitted).expect("the frame is a manual action");
    while replay.advance(read, 100).is_pending() {}
    timeline.adopt(replay).expect("no limit is reached");
    assert_eq!((timeline.branch().last() + 1, look(&timeline).0), (timeline.branches()[0].last(), end.0));
    // From the fork on, the omitted action counts as done.
    timeline.seek(0);
    timeline.seek(omitted - 1);
    timeline.seek(omitted);
    assert_eq!(timeline.planned_done(), 1);
}

#[test]
fn branching_at_a_replay_fork_keeps_the_action_omitted() {
    let mut timeline = played(1_000);
    let idle = Action::Network { id: "loss".to_owned(), value: "5%".to_owned() };
    let omitted = timeline.branch().last() + 1;
    for place in 0..2 {
        let line = Line { words: "network".into(), planned: Some(place) };
        timeline.push(1_000, idle.clone(), Some(line)).expect("the option exists");
    }
    run_until(&mut timeline, 1_500);
    let read: &Read<'_, Toy> = &|_, _| Ok(vec![idle.clone()]);
    let mut replay = timeline.replay_without(omitted).expect("the frame is a manual action");
    while replay.advance(read, 100).is_pending() {}
    timeline.adopt(replay).expect("no limit is reached");
    let without = timeline.position().branch;

    timeline.go(Position { branch: without, frame: omitted - 1 }).expect("the branch exists");
    assert_eq!(timeline.planned_done(), 1, "at the fork");
    crash(&mut timeline, NodeId(1));
    assert_ne!(timeline.position().branch, without);
    assert_eq!(timeline.planned_done(), 1, "on the new branch");
    timeline.seek(0);
    assert_eq!(timeline.planned_done(), 0, "before all of it");
    timeline.seek(omitted);
    assert_eq!(timeline.planned_done(), 1, "on the way back");
    // It still does after the crash is omitted as well.
    let mut replay = timeline.replay_without(omitted).expect("the frame is a manual action");
    while replay.advance(read, 100).is_pending() {}
    timeline.adopt(replay).expect("no limit is reached");
    assert_eq!(timeline.planned_done(), 1, "without the crash");
}

#[test]
fn fork_points_do_not_depend_on_the_current_branch() {
    let mut timeline = played(2_000);
    let keys = |timeline: &Timeline<Toy>| timeline.branch().keys().iter().map(|key| key.frame).collect::<Vec<_>>();
    let key = keys(&timeline)[4];
    for frame in [key, key + 20] {
        timeline.go(Position { branch: 0, frame }).expect("the branch exists");
        crash(&mut timeline, NodeId(1));
        run_until(&mut timeline, 2_000);
    }
    // At its fork a branch is still its parent: what parts there parts from the parent, too.
    timeline.go(Position { branch: 1, frame: key }).expect("the branch exists");
    crash(&mut timeline, NodeId(2));
    let parents: Vec<Option<Position>> = timeline.branches().iter().map(|branch| branch.parent).collect();
    let from = |frame| Some(Position { branch: 0, frame });
    assert_eq!(parents, [None, from(key), from(key + 20), from(key)]);
    assert!(keys(&timeline).contains(&key), "the fork frame belongs to the branch too");
    for (one, other) in [(1, 2), (2, 1)] {
        assert_eq!(divergence(&timeline, one, other).frame, Some(key + 1));
    }
}

/// The fingerprint of the current branch, computed in slices of `frames_max` frames.
fn chain(timeline: &Timeline<Toy>, frames_max: usize) -> u64 {
    let mut chain = timeline.chain();
    loop {
        if let Poll::Ready(hash) = chain.advance(timeline, frames_max) {
            return hash;
        }
    }
}

#[test]
fn chain_fingerprint_covers_every_frame() {
    let mut timeline = played(1_000);
    let whole = chain(&timeline, usize::MAX);
    assert_eq!([chain(&timeline, 1), chain(&timeline, 7), chain(&played(1_000), 50)], [whole; 3]);
    timeline.seek(timeline.branch().last() - 1);
    assert_eq!(chain(&timeline, 50), whole, "the current frame does not matter");
    // The last frame counts, and so does the first.
    crash(&mut timeline, NodeId(1));
    assert_ne!(chain(&timeline, 50), whole);
    assert_ne!(chain(&played(900), 50), whole);
}

#[test]
fn times_before_the_fork_resolve_in_the_parent() {
    let mut timeline = played(2_000);
    let last = timeline.branch().last();
    let times: Vec<u64> = (0..=last)
        .map(|frame| {
            timeline.seek(frame);
            timeline.world().now_ms()
        })
        .collect();
    timeline.seek(last / 2);
    crash(&mut timeline, NodeId(1));
    assert_eq!(timeline.frame_at(times[last / 2]), last / 2 + 1);
    for frame in [5, last / 4, last / 2 - 1] {
        let last_then = times.partition_point(|ms| *ms <= times[frame]) - 1;
        assert_eq!(timeline.frame_at(times[frame]), last_then.min(last / 2), "frame {frame}");
    }
}

#[test]
fn rename_trims_the_name_and_needs_an_existing_branch() {
    let mut timeline = played(500);
    timeline.rename(0, "  the run  ").expect("it exists");
    timeline.rename(0, "  ").expect("it exists");
    assert_eq!(timeline.branch().name, "the run");
    assert_eq!(timeline.rename(1, "another"), Err(TimelineError::NoSuchBranch(1)));
    assert_eq!(timeline.go(Position { branch: 1, frame: 0 }), Err(TimelineError::NoSuchBranch(1)));
}

#[test]
fn a_waypoint_leads_only_to_frames_of_its_own_branch() {
    let mut timeline = played(4_000);
    timeline.seek(40);
    crash(&mut timeline, A);
    run_until(&mut timeline, 9_000);
    for (branch, frame) in [(0, 60), (1, 61), (0, 59), (1, 60), (0, 150), (1, 30), (0, 20), (1, 41), (0, 149)] {
        let position = Position { branch, frame };
        timeline.go(position).expect("the branch exists");
        let from_checkpoint = timeline.cursor(position).expect("the branch exists");
        assert_eq!(timeline.world().fingerprint(), from_checkpoint.world().fingerprint(), "{position:?}");
    }
    assert_eq!(timeline.waypoints.len(), WAYPOINTS_MAX);
}
