//! Sockets, alone and under a protocol, stay within their bounds, answer each request once, and report a connection's
//! events in order.

use std::collections::HashSet;

use consensus_lab::node::{Connection, Event, NodeId};
use consensus_lab::protocol::pocket::{Order, Pocket, Request, Socketed};
use consensus_lab::protocol::raft::Raft;
use consensus_lab::view::Workload;
use consensus_lab_engine::lab::swarm::{Profile, Swarm};
use consensus_lab_sim::timeline::Cursor;
use consensus_lab_sim::world::World;

use super::caller::{Caller, State};
use super::inspect::{Inspector, inspect, states};
use super::{assert_finds, swarm};

const EVENTS: u64 = 60_000;
const PROFILE: Profile = Profile {
    network: "latency=3ms jitter=10ms loss=0.2% duplication=1%",
    faults: "crash=4 restart=6 pause=2 resume=3 cut=4 heal=2 partition=3 merge=4 drop=2 duplicate=2 delay=2",
    pace: "every=1s down=2",
    duration_ms: (17_000, 17_000),
    actions: (180, 180),
    ..Profile::BUSY
};
const FIVE_NODES: Workload =
    Workload { nodes: Some((5, 5)), settle_ms: Some(20_000), ends_with_proof: false, ..Workload::DEFAULT };
const ORDERS: &str = "{ask word {n} of {other}|ask word {n} of {other}|ask word {n} of {node}|ping {other}\
    |transmit word {n} to {other}|fill {0..9000} to {other}|broadcast word {n}|broadcast word {n}|hangup {other}\
    |cancel {other}|stall|drain\
    |fail {write|flush|callback|read-start|write-start|read|decode|signature|key-length} with {other}} at {node}";
/// Random bytes, some of which look like headers.
const RAW: &str = "raw {00|08|10|18|28|40|e0|ff}{|00|55|aa|ff}{|0000|0055|55aa|ff00}{|00000000|aa55ff00|00ff0055}\
    {|00000000000000000000000000000000|55aaff0055aaff0000ffaa5500ffaa55} to {other} at {node}";

fn pocket(rules: &str) -> Swarm {
    let mut swarm = swarm("pocket", PROFILE);
    swarm.rules = rules.to_owned();
    swarm.workload = Workload {
        params: "receive_window=512 request_timeout=300ms max_inbound=6",
        actions: &[(1, ORDERS)],
        recovery: &["drain at {node}"],
        excluded_properties: &["all_hear"],
        ..FIVE_NODES
    };
    swarm
}

/// Every `ask` is answered once, unless its node restarts.
#[derive(Clone, Default)]
struct Asks {
    /// The sender of each request, and its number of starts at that time.
    asked: Vec<(NodeId, u32, String)>,
    answered: HashSet<String>,
    /// Whether anything may be left waiting at the end.
    may_wait: bool,
}

impl Inspector<Pocket> for Asks {
    fn check_frame(&mut self, here: &Cursor<Pocket>) -> Option<String> {
        let step = here.step()?;
        if let (Some(Event::Request(Request::Net(Order::Ask { text, .. }))), Some(node)) = (&step.event, step.node) {
            self.asked.push((node, here.world().machine(node)?.disk().starts, text.clone()));
        }
        step.replies.iter().find_map(|(request, _)| match request {
            Request::Net(Order::Ask { text, .. }) if !self.answered.insert(text.clone()) => {
                Some(format!("“{text}” was answered twice."))
            }
            _ => None,
        })
    }

    fn check_end(&mut self, world: &World<Pocket>) -> Option<String> {
        let starts = |node: NodeId| world.machine(node).map(|machine| machine.disk().starts);
        let open =
            self.asked.iter().find(|(node, then, text)| starts(*node) == Some(*then) && !self.answered.contains(text));
        let waiting = states(world).filter(|_| !self.may_wait).find_map(|(node, state)| {
            let bytes: u64 = state.net.sockets().map(|pooled| pooled.socket.queued_bytes()).sum();
            let counts = (state.net.open_requests(), state.net.sink().0, bytes);
            (counts != (0, 0, 0)).then(|| format!("Requests, packets and bytes wait at {node:?}: {counts:?}."))
        });
        open.map(|(.., text)| format!("“{text}” was never answered.")).or(waiting)
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn sockets_hold_and_answer_every_request_once() {
    let asked = inspect(&pocket(""), EVENTS, &Asks::default(), |run| run.inspector.asked.len());
    assert!(asked.iter().sum::<usize>() > 100, "{asked:?}");
}

#[test]
#[ignore = "slow: plays many runs"]
fn broadcasts_reach_sixteen_nodes_across_cuts_and_pauses() {
    let faults = "pause=2 resume=3 cut=4 heal=2 partition=3 merge=4 drop=2 duplicate=2 delay=2";
    let mut swarm = swarm("pocket", Profile { faults, actions: (30, 30), ..PROFILE });
    swarm.workload.nodes = Some((16, 16));
    swarm.workload.excluded_properties = &[];
    inspect(&swarm, EVENTS / 2, &|_: &World<Pocket>| None, |_| ());
}

/// Raw bytes that bypass the codec may forge responses and corrupt the rest of the stream, but nothing else.
#[test]
#[ignore = "slow: plays many runs"]
fn hostile_bytes_break_no_bound() {
    let mut swarm = pocket("");
    swarm.workload.actions = &[(12, ORDERS), (1, "eof {other} at {node}"), (2, RAW)];
    swarm.workload.excluded_properties = &["all_hear", "own_answers"];
    inspect(&swarm, EVENTS, &Asks { may_wait: true, ..Asks::default() }, |_| ());
}

#[test]
#[ignore = "slow: plays many runs"]
fn without_the_direction_bit_answers_are_mixed_up() {
    assert_finds(&pocket("-direction_bit"), &["own_answers"], 40);
}

#[test]
#[ignore = "slow: plays many runs"]
fn raft_over_sockets_holds_and_converges() {
    let profile = Profile { duration_ms: (100_000, 100_000), actions: (140, 140), ..PROFILE };
    let mut swarm = swarm("raft-sockets", profile);
    swarm.workload = Workload { actions: &[(1, "write x={n} to {node}")], ..FIVE_NODES };
    let commits =
        |world: &World<Socketed<Raft>>| states(world).map(|(_, it)| it.inner.commit_index).collect::<Vec<_>>();
    let disagreement = |world: &World<Socketed<Raft>>| {
        let commits = commits(world);
        commits.iter().any(|index| *index != commits[0]).then(|| format!("The commit indices are {commits:?}."))
    };
    let committed = inspect(&swarm, EVENTS, &disagreement, |run| commits(&run.world)[0]);
    assert!(committed.iter().sum::<u64>() > 100, "{committed:?}");
}

/// No dial is unanswered, and both ends know of each connection.
fn half_open(world: &World<Socketed<Caller>>) -> Option<String> {
    let knows = |node: NodeId, end: (NodeId, Connection)| {
        states(world).any(|it| it.0 == node && it.1.inner.open.contains(&end))
    };
    states(world).find_map(|(node, state)| {
        let State { dials, open, .. } = &state.inner;
        let half = open.iter().find(|(peer, over)| !knows(*peer, (node, *over)));
        (!dials.is_empty() || half.is_some()).then(|| format!("{node:?} waits for {dials:?}, and alone has {half:?}."))
    })
}

#[test]
#[ignore = "slow: plays many runs"]
fn a_protocol_sees_the_same_connection_events_as_without_sockets() {
    let direct = inspect(&swarm("caller", PROFILE), EVENTS, &|_: &World<Caller>| None, |run| {
        states(&run.world).map(|(_, state)| state.heard).sum::<u64>()
    });
    let over_sockets = inspect(&swarm("caller-sockets", PROFILE), EVENTS, &half_open, |run| {
        states(&run.world).map(|(_, state)| state.inner.heard).sum::<u64>()
    });
    let heard = [direct, over_sockets].map(|runs| runs.iter().sum::<u64>());
    assert!(heard[0] > 1_000 && heard[1] > 1_000, "{heard:?}");
}
