//! Tests of the world, using the toy protocol.

mod bounds;
mod dials;
mod faults;
mod timers;

use super::*;
use crate::network::{ENVELOPES_MAX, Payload, Treatment};
use crate::schedule::earliest;
use consensus_lab_testing::toy::{State, Toy};

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);

fn spawn(name: &str, contact: Option<NodeId>) -> Action<Toy> {
    Action::Spawn { name: name.to_owned(), contact, cluster: Vec::new() }
}

/// Two nodes at time 0, where b joins through a.
fn pair(network: Options) -> World<Toy> {
    let mut world = World::new(WorldConfig { seed: 1, network, ..WorldConfig::default() });
    world.apply(0, spawn("a", None)).expect("the name is free");
    world.apply(0, spawn("b", Some(A))).expect("the name is free");
    world
}

/// Runs all events that are due by `until_ms` and returns their steps.
fn run(world: &mut World<Toy>, until_ms: u64) -> Vec<Step<Toy>> {
    let mut steps = Vec::new();
    while let Some(next) = earliest(world).filter(|next| next.due_ms <= until_ms) {
        steps.push(world.apply(next.due_ms, next.action).expect("a scheduled action is valid"));
    }
    steps
}

fn act(world: &mut World<Toy>, action: Action<Toy>) -> Step<Toy> {
    world.apply(world.now_ms(), action).expect("the action is valid")
}

fn state(world: &World<Toy>, node: NodeId) -> &State {
    world.machine(node).and_then(Machine::state).expect("the node runs")
}

#[test]
fn a_dial_opens_both_ends_the_accepting_one_first() {
    let mut world = pair(Options::default());
    let opened: Vec<(u64, NodeId)> = run(&mut world, 90)
        .iter()
        .filter(|step| matches!(step.event, Some(Event::Connected { .. })))
        .filter_map(|step| Some((step.at_ms, step.node?)))
        .collect();
    assert_eq!(opened, [(60, A), (80, B)]);
}

#[test]
fn a_dial_over_a_cut_link_fails_after_the_time_out() {
    let mut world = pair(Options::default());
    act(&mut world, Action::Cut { links: vec![(A, B), (B, A)] });
    run(&mut world, 1_059);
    assert_eq!(state(&world, B).lost, 0);
    run(&mut world, 1_060);
    assert_eq!((state(&world, B).lost, state(&world, A).lost), (1, 0));
}

#[test]
fn lost_accept_times_out_at_both_ends() {
    let mut world = pair(Options::default());
    run(&mut world, 60);
    assert_eq!(state(&world, A).lines.len(), 1);
    act(&mut world, Action::Cut { links: vec![(A, B)] });
    run(&mut world, 1_079);
    assert_eq!((state(&world, B).lost, state(&world, A).lost), (0, 0));
    run(&mut world, 1_080);
    assert_eq!((state(&world, B).lost, state(&world, A).lost, state(&world, A).lines.len()), (1, 1, 0));
}

#[test]
fn crash_disconnects_peers_and_keeps_the_disk() {
    let mut world = pair(Options::default());
    run(&mut world, 1_000);
    world.apply(1_000, Action::Crash { node: A, cause: CrashCause::Ordered }).expect("it runs");
    let notified_ms = run(&mut world, 2_000).iter().find(|step| step.event_is_disconnect()).map(|step| step.at_ms);
    assert_eq!(notified_ms, Some(1_020));
    act(&mut world, Action::Restart { node: A });
    assert_eq!(world.machine(A).map(|machine| machine.disk().0), Some(2));
    assert_eq!(state(&world, A).count, 0);
    act(&mut world, Action::Wipe { node: A });
    assert_eq!(world.machine(A).map(|machine| machine.disk().0), Some(0));
}

#[test]
fn cut_loses_messages_without_disconnecting() {
    let mut world = pair(Options::default());
    run(&mut world, 1_000);
    act(&mut world, Action::Cut { links: vec![(A, B)] });
    let steps = run(&mut world, 2_000);
    assert!(steps.iter().all(|step| !step.event_is_disconnect()));
    let lost: Vec<Cause> = steps.iter().flat_map(|step| &step.lost).map(|(_, cause)| *cause).collect();
    assert!(!lost.is_empty() && lost.iter().all(|cause| *cause == Cause::Cut));
    let deaf = state(&world, B).heard.clone();
    act(&mut world, Action::Heal { links: vec![(A, B)] });
    run(&mut world, 2_500);
    assert_ne!(state(&world, B).heard, deaf, "the connection is still there");
}

#[test]
fn envelopes_and_timers_of_a_paused_node_wait_for_it() {
    let mut world = pair(Options::default());
    run(&mut world, 1_000);
    act(&mut world, Action::Pause { node: B });
    let (count, heard) = (state(&world, B).count, state(&world, B).heard.clone());
    assert!(run(&mut world, 2_000).iter().all(|step| step.node != Some(B)));
    assert_eq!((state(&world, B).count, &state(&world, B).heard), (count, &heard));
    act(&mut world, Action::Resume { node: B });
    let steps = run(&mut world, 2_000);
    assert!(steps.iter().filter(|step| step.node == Some(B)).count() > 5, "the queued events arrive at once");
}

#[test]
fn replaced_timer_never_fires() {
    let mut world = pair(Options::default());
    for _ in 0..20 {
        act(&mut world, Action::Fire { node: A, timer: () });
    }
    assert_eq!(state(&world, A).count, 20);
    assert_eq!(world.timers().filter(|(_, _, node, ())| *node == A).count(), 1);
    let steps = run(&mut world, 99);
    assert!(steps.iter().all(|step| !matches!(step.action, Action::Fire { node: A, .. })));
}

#[test]
fn held_timer_keeps_its_remaining_time() {
    let mut world = pair(Options::default());
    let due_ms = world.timers().find(|(_, _, node, ())| *node == A).map(|(due_ms, ..)| due_ms).expect("it was set");
    act(&mut world, Action::Hold { node: A, timer: () });
    assert!(run(&mut world, 5_000).iter().all(|step| !matches!(step.action, Action::Fire { node: A, .. })));
    act(&mut world, Action::Release { node: A, timer: () });
    let left_ms = world.timers().find(|(_, _, node, ())| *node == A).map(|(due_ms, ..)| due_ms - world.now_ms());
    assert_eq!(left_ms, Some(due_ms));
}

#[test]
fn envelopes_of_a_link_arrive_in_order_unless_reordering_is_on() {
    let in_order = |reordering| {
        let options = Options { latency_ms: 300, jitter_ms: 400, reordering, ..Options::default() };
        let mut world = pair(options);
        let steps = run(&mut world, 20_000);
        let received = steps.iter().filter(|step| step.node == Some(B)).filter_map(|step| match step.event {
            Some(Event::Message { message, .. }) => Some(message),
            _ => None,
        });
        let received: Vec<u32> = received.collect();
        assert!(received.len() > 50);
        received.is_sorted()
    };
    assert!(in_order(0));
    assert!(!in_order(1_000_000));
}

#[test]
fn loss_and_duplication_happen_as_often_as_they_are_set() {
    let mut world = pair(Options { loss: 500_000, duplication: 1_000_000, ..Options::default() });
    let steps = run(&mut world, 60_000);
    let lost = steps.iter().flat_map(|step| &step.lost).filter(|(_, cause)| *cause == Cause::Random).count();
    let received = steps.iter().filter(|step| matches!(step.event, Some(Event::Message { .. }))).count();
    let sent = lost + received / 2;
    assert!(received.is_multiple_of(2) && sent > 500);
    assert!((sent * 4 / 10..sent * 6 / 10).contains(&lost), "{lost} of {sent}");
}

#[test]
fn rejected_actions_change_nothing() {
    let mut world = pair(Options::default());
    run(&mut world, 500);
    act(&mut world, Action::Crash { node: B, cause: CrashCause::Ordered });
    let before = (world.fingerprint(), world.frame(), world.now_ms());
    let stranger = NodeId(9);
    let refused = [
        Action::Deliver { envelope: EnvelopeId(9_999) },
        Action::Fire { node: B, timer: () },
        Action::Request { node: stranger, request: A },
        Action::Crash { node: B, cause: CrashCause::Ordered },
        Action::Restart { node: A },
        Action::Resume { node: A },
        Action::Pause { node: stranger },
        Action::Cut { links: vec![(A, A)] },
        Action::Cut { links: vec![(A, stranger)] },
        Action::Partition { groups: vec![vec![A], vec![A]] },
        Action::Switch { rule: 1, on: true },
        Action::Param { id: "step".into(), value: "1s".into() },
        Action::Network { id: "latency".into(), value: "-1s".into() },
        spawn("a", None),
        spawn("c d", None),
        spawn("c", Some(stranger)),
    ];
    for action in refused {
        let refusal = world.apply(9_000, action.clone()).expect_err("the action is invalid");
        assert!(refusal.to_string().ends_with('.'), "{action:?}: {refusal}");
        assert_eq!((world.fingerprint(), world.frame(), world.now_ms()), before, "{action:?}");
    }
}

#[test]
fn request_to_a_stopped_node_is_lost() {
    for stop in [Action::Pause { node: B }, Action::Crash { node: B, cause: CrashCause::Ordered }] {
        let mut world = pair(Options::default());
        run(&mut world, 500);
        act(&mut world, stop);
        let before = world.fingerprint();
        let request = Action::Request { node: B, request: A };
        assert_eq!(world.preview(600, &request), None);
        let step = world.apply(600, request).expect("a request to a stopped node is valid");
        assert_eq!((step.node, step.event), (None, None));
        assert_eq!(world.fingerprint(), before);
    }
    let mut world = pair(Options::default());
    act(&mut world, Action::Leave { node: B });
    assert!(world.apply(600, Action::Request { node: B, request: A }).is_err(), "it will never be back");
}

#[test]
fn fingerprint_ignores_time_and_sequence_numbers() {
    let quiet = |detour: bool| {
        let mut world = pair(Options::default());
        run(&mut world, 90);
        if detour {
            // Cutting and healing a link advances the clock and the frame count, but restores the state.
            act(&mut world, Action::Cut { links: vec![(A, B)] });
            world.apply(95, Action::Heal { links: vec![(A, B)] }).expect("the link is cut");
        }
        world.fingerprint()
    };
    assert_eq!(quiet(false), quiet(true));
    let mut world = pair(Options::default());
    run(&mut world, 90);
    let before = world.fingerprint();
    run(&mut world, 200);
    assert_ne!(world.fingerprint(), before, "a count has changed");
}

#[test]
fn partition_cuts_only_links_between_groups() {
    let mut world = pair(Options::default());
    world.apply(0, spawn("c", Some(A))).expect("the name is free");
    act(&mut world, Action::Partition { groups: vec![vec![A, NodeId(2)], vec![B]] });
    let cuts: Vec<(u16, u16)> = world.network().cuts().map(|(from, to)| (from.0, to.0)).collect();
    assert_eq!(cuts, [(0, 1), (1, 0), (1, 2), (2, 1)]);
    act(&mut world, Action::Merge);
    assert_eq!(world.network().cuts().count(), 0);
}

#[test]
fn partition_isolates_unlisted_nodes() {
    let mut world = pair(Options::default());
    world.apply(0, spawn("c", Some(A))).expect("the name is free");
    act(&mut world, Action::Partition { groups: vec![vec![A]] });
    assert_eq!(world.network().cuts().count(), 6, "b and c are also cut off from each other");
}

#[test]
fn node_crashed_while_paused_receives_again_after_restart() {
    let mut world = pair(Options::default());
    run(&mut world, 1_000);
    act(&mut world, Action::Pause { node: B });
    run(&mut world, 2_000);
    assert!(world.network().envelopes_len() > 5, "they wait");
    act(&mut world, Action::Crash { node: B, cause: CrashCause::Ordered });
    let steps = run(&mut world, 2_000);
    let lost = steps.iter().flat_map(|step| &step.lost).filter(|(_, cause)| *cause == Cause::ReceiverDown);
    assert!(lost.count() > 5, "the queued messages are lost");
    act(&mut world, Action::Restart { node: B });
    act(&mut world, Action::Request { node: A, request: B });
    run(&mut world, 2_100);
    assert!(state(&world, B).lines.contains_key(&A));
}

#[test]
fn a_dial_whose_answer_cannot_come_back_connects_neither_end() {
    let mut world = pair(Options::default());
    act(&mut world, Action::Cut { links: vec![(A, B)] });
    run(&mut world, 1_059);
    assert_eq!((state(&world, A).lines.len(), state(&world, B).lost), (0, 0));
    run(&mut world, 1_060);
    assert_eq!((state(&world, A).lines.len(), state(&world, A).lost, state(&world, B).lost), (0, 0, 1));
}

#[test]
fn half_open_connection_is_reset_on_send() {
    let mut world = pair(Options::default());
    run(&mut world, 1_000);
    act(&mut world, Action::Cut { links: vec![(A, B)] });
    act(&mut world, Action::Crash { node: A, cause: CrashCause::Ordered });
    act(&mut world, Action::Heal { links: vec![(A, B)] });
    run(&mut world, 3_000);
    assert_eq!((state(&world, B).lost, state(&world, B).lines.len()), (0, 1));
    // After the restart, it resets connections that it does not know.
    act(&mut world, Action::Restart { node: A });
    run(&mut world, 5_000);
    assert_eq!(state(&world, B).lost, 1);
}

#[test]
fn only_external_actions_update_last_intervention_ms() {
    let mut world = pair(Options::default());
    run(&mut world, 1_000);
    assert_eq!(world.last_intervention_ms(), 0, "two nodes started then");
    world.apply(1_001, Action::Request { node: A, request: B }).expect("it runs");
    run(&mut world, 1_500);
    assert_eq!(world.last_intervention_ms(), 0);
    world.apply(1_501, Action::Cut { links: vec![(A, B)] }).expect("both exist");
    run(&mut world, 2_000);
    assert_eq!(world.last_intervention_ms(), 1_501);
    // A mid-step crash counts from when it happens, not from when it was requested.
    world.apply(2_001, Action::CrashAfter { node: B, envelopes: 0 }).expect("it runs");
    let crash = run(&mut world, 4_000).into_iter().find(|step| step.is_cut_short).expect("the node sends a message");
    assert!(crash.at_ms > 2_001 && world.last_intervention_ms() == crash.at_ms);
}

impl Step<Toy> {
    fn event_is_disconnect(&self) -> bool {
        matches!(self.event, Some(Event::Disconnected { .. }))
    }
}

#[test]
fn full_network_loses_messages_and_reports_it() {
    let full = |step: &Step<Toy>| -> Vec<Payload<u32>> {
        assert!(step.lost.iter().all(|(_, cause)| *cause == Cause::Full), "{:?}", step.lost);
        step.lost.iter().map(|(envelope, _)| envelope.content.clone()).collect()
    };
    let mut world = pair(Options { duplication: 1_000_000, ..Options::default() });
    let said =
        (0..400).flat_map(|ms| run(&mut world, ms)).find(|step| step.posted.len() == 2).expect("a message is sent");
    let (node, envelope) = (said.node.expect("a node sent it"), said.posted[0]);
    assert_eq!(world.network.envelopes_len(), 2, "just the two are in flight");
    // A manual duplicate is rejected with an error, and nothing changes.
    world.network.envelopes_max = 2;
    let before = world.fingerprint();
    let refusal = world.apply(world.now_ms(), Action::Duplicate { envelope }).err();
    assert_eq!((refusal, world.fingerprint()), (Some(ActionError::NoRoom(ENVELOPES_MAX)), before));
    // A message and its copy are both lost. With capacity for one, only the copy is.
    let mut fuller = world.clone();
    let step = act(&mut fuller, Action::Fire { node, timer: () });
    assert!(matches!(full(&step)[..], [Payload::Message(_)]) && step.posted.is_empty());
    fuller.network.envelopes_max = 3;
    let step = act(&mut fuller, Action::Fire { node, timer: () });
    assert_eq!((full(&step).len(), step.posted.len(), fuller.network.envelopes_len()), (1, 1, 3));
    // A dial is lost, and the dialler is notified of the failure.
    let dial = act(&mut world, Action::Request { node: A, request: B });
    assert_eq!((full(&dial), dial.posted.len()), (vec![Payload::Dial], 0));
    let lost = state(&world, A).lost;
    let until_ms = world.now_ms() + 30;
    run(&mut world, until_ms);
    assert_eq!(state(&world, A).lost, lost + 1);
    // Control messages are limited too, to twice the capacity.
    world.network.envelopes_max = 0;
    let crash = act(&mut world, Action::Crash { node: A, cause: CrashCause::Ordered });
    assert_eq!(full(&crash), [Payload::Close]);
}

#[test]
fn context_builders_override_the_defaults() {
    let usual =
        crate::node::Context::<Toy>::new(NodeId(2), consensus_lab_testing::bench::roster_of(&["a", "b", "c"]).into());
    assert_eq!((usual.name(usual.me), usual.cluster.len(), usual.contact), ("c", 3, None));
    let rules = consensus_lab_testing::toy::Counts::measured();
    assert_ne!(usual.rules, rules);
    let late = usual.clone().with_cluster([NodeId(0)]).with_contact(NodeId(0)).with_rules(rules.clone());
    let mut expected = usual;
    (expected.cluster, expected.contact, expected.rules) = ([NodeId(0)].into(), Some(NodeId(0)), rules);
    assert_eq!(late, expected);
}
