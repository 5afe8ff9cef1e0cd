//! Tests of WaterCraft in the simulator, and against arbitrary events.

use crate::message::{KEYS_MAX, List, Register, TEXT_CHARS_MAX};
use crate::message::{RegisterReport, Update, WholeCopy};
use crate::state::{INBOX_MAX, PEERS_MAX, Received};
use std::cell::OnceCell;
use std::sync::Arc;

use proptest::prelude::*;

use super::*;
use crate::node::{ClusterView, Connection, Finding, NodeId, RuleSet, step};
use crate::presentation::script;
use crate::view::Describe;
use consensus_lab_sim::network::SimRng;
use consensus_lab_sim::schedule::earliest;
use consensus_lab_sim::world::{Action, CrashCause, Machine, Status, World, WorldConfig};
use consensus_lab_testing::bench::{roster_of, rules_without};

const STEP_MS: u64 = 1_000;

/// A simulated world with its observer and the latest findings.
struct Run {
    world: World<WaterCraft>,
    seen: Met,
    found: Vec<Finding<WaterCraft>>,
}

impl Run {
    fn apply(&mut self, at_ms: u64, action: Action<WaterCraft>) {
        let is_by_itself = matches!(action, Action::Deliver { .. } | Action::Fire { .. } | Action::Request { .. });
        let step = self.world.apply(at_ms, action).expect("the action is valid");
        if let Some((node, machine)) = step.node.and_then(|node| Some((node, self.world.machine(node)?.state()?))) {
            self.seen.look(node, machine);
        }
        if step.key_fields.0 != step.key_fields.1 || !is_by_itself {
            // The incremental check must agree with the full check.
            let found = findings(self, step.node.filter(|_| is_by_itself));
            let holds = |found: &[Finding<_>]| found.iter().map(|found| *found == Finding::Holds).collect::<Vec<_>>();
            assert_eq!(holds(&found), holds(&findings(self, None)), "{:?}", step.node);
            self.found = found;
        }
    }

    fn state(&self, name: &str) -> &State {
        self.world.machine(id(self, name)).and_then(|machine| machine.state()).expect("the node runs")
    }
}

/// A world with these networks. The first node of each founds it, and the others join 100 ms apart.
fn cluster(networks: &[&[&str]], off: &[&str]) -> Run {
    let beginning = WorldConfig::<WaterCraft> { rules: rules_without(off), ..WorldConfig::default() };
    let mut run = Run { world: World::new(beginning), seen: Met::default(), found: Vec::new() };
    let mut at_ms = 0;
    for names in networks {
        let mut contact = None;
        for name in *names {
            run_until(&mut run, at_ms);
            let spawn = Action::Spawn { name: (*name).into(), contact, cluster: Vec::new() };
            run.apply(at_ms, spawn);
            contact = contact.or(run.world.roster().find(name));
            at_ms += 100;
        }
    }
    run
}

fn run_until(run: &mut Run, until_ms: u64) {
    while let Some(next) = earliest(&run.world).filter(|next| next.due_ms <= until_ms) {
        run.apply(next.due_ms, next.action);
    }
}

fn id(run: &Run, name: &str) -> NodeId {
    run.world.roster().find(name).expect("the node exists")
}

fn leave(run: &mut Run, at_ms: u64, name: &str) {
    run_until(run, at_ms);
    let node = id(run, name);
    run.apply(at_ms, Action::Leave { node });
}

fn request(run: &mut Run, at_ms: u64, name: &str, line: &str) {
    run_until(run, at_ms);
    let words: Vec<&str> = line.split(' ').collect();
    let request = script::read(&words, run.world.roster()).expect("the request is valid");
    run.apply(at_ms, Action::Request { node: id(run, name), request });
}

/// Formats the cluster. `b:b c*` means that b considers b the host, and knows c but has no open connection to it.
fn describe(run: &Run) -> String {
    let mut rows = Vec::new();
    for (node, machine) in run.world.machines() {
        let Some(state) = machine.state() else { continue };
        let name = |node: NodeId| run.world.roster().name(node).to_owned();
        let host = state.settled_host().map_or("?".to_owned(), name);
        let mut peers: Vec<String> =
            state.peers().map(|(node, peer)| name(node) + if peer.connection.is_some() { "" } else { "*" }).collect();
        peers.sort();
        rows.push(format!("{}:{host} {}", name(node), peers.join("")));
    }
    rows.sort();
    rows.join(" | ")
}

/// Checks every property. With `changed`, checks incrementally, given that only this node has changed.
fn findings(run: &Run, changed: Option<NodeId>) -> Vec<Finding<WaterCraft>> {
    let is_running = |node| run.world.machine(node).is_some_and(|machine| machine.status() == Status::Running);
    let is_up = |from, to| is_running(from) && is_running(to) && run.world.network().is_up(from, to);
    let mut cluster = ClusterView {
        running: run.world.machines().filter_map(|(node, machine)| Some((node, machine.state()?))).collect(),
        reaches: &is_up,
        seen: &run.seen,
        roster: run.world.roster(),
        rules: run.world.rules(),
        params: run.world.params(),
        since: None,
        groups: OnceCell::new(),
    };
    let mut look = |(place, property): (usize, &Property<WaterCraft>)| {
        cluster.since = changed.and_then(|node| Some((node, run.found.get(place)?)));
        (property.check)(&cluster)
    };
    WaterCraft::properties().iter().enumerate().map(&mut look).collect()
}

/// The ids of the properties that do not currently hold.
fn broken(run: &Run) -> Vec<&'static str> {
    let found = WaterCraft::properties().iter().zip(findings(run, None));
    found.filter(|(_, found)| *found != Finding::Holds).map(|(property, _)| property.id).collect()
}

#[test]
fn five_nodes_find_each_other_in_half_a_second() {
    let mut run = cluster(&[&["b", "c", "d", "e", "f"]], &[]);
    run_until(&mut run, 600);
    assert_eq!(describe(&run), "b:b cdef | c:b bdef | d:b bcef | e:b bcdf | f:b bcde");
    assert_eq!(broken(&run), [] as [&str; 0]);
}

#[test]
fn the_host_leaves_and_the_next_one_takes_over() {
    let mut run = cluster(&[&["b", "c", "d", "e"]], &[]);
    leave(&mut run, 4_200, "b");
    run_until(&mut run, 10 * STEP_MS);
    assert_eq!(describe(&run), "c:c de | d:c ce | e:c cd");
    assert_eq!(broken(&run), [] as [&str; 0]);
}

#[test]
fn two_networks_become_one_when_a_newcomer_dials_both() {
    let mut run = cluster(&[&["b", "c", "d"], &["m", "n", "o"]], &[]);
    run_until(&mut run, 3_000);
    let contact = Some(id(&run, "c"));
    run.apply(3_000, Action::Spawn { name: "z".into(), contact, cluster: Vec::new() });
    request(&mut run, 3_500, "z", "dial n");
    run_until(&mut run, 6_000);
    assert_eq!(broken(&run), [] as [&str; 0]);
}

#[test]
fn without_redialling_a_healed_partition_stays_apart() {
    for (off, expected) in [(&[] as &[&str], "b:b cde"), (&["redial"], "b:b c")] {
        let mut run = cluster(&[&["b", "c", "d", "e"]], off);
        let groups = [["b", "c"], ["d", "e"]].map(|group| group.map(|name| id(&run, name)).to_vec());
        run_until(&mut run, 3_000);
        run.apply(3_000, Action::Partition { groups: groups.to_vec() });
        run_until(&mut run, 10_000);
        assert_eq!(describe(&run), "b:b c | c:b b | d:d e | e:d d");
        run.apply(10_000, Action::Merge);
        run_until(&mut run, 22_000);
        assert!(describe(&run).starts_with(&format!("{expected} |")), "{}", describe(&run));
        assert_eq!(broken(&run).is_empty(), off.is_empty(), "{:?}", broken(&run));
    }
}

#[test]
fn a_crashed_host_comes_back_through_its_address_book() {
    let mut run = cluster(&[&["b", "c", "d"]], &[]);
    run_until(&mut run, 3_000);
    let node = id(&run, "b");
    run.apply(3_000, Action::Crash { node, cause: CrashCause::Ordered });
    run_until(&mut run, 9_000);
    assert_eq!(describe(&run), "c:c d | d:c c");
    run.apply(9_000, Action::Restart { node });
    run_until(&mut run, 9_500);
    assert_eq!(describe(&run), "b:b cd | c:b bd | d:b bc");
}

#[test]
fn a_message_reaches_every_node_once_through_the_host() {
    let mut run = cluster(&[&["b", "c", "d"]], &[]);
    request(&mut run, 3_000, "d", "send hello there");
    request(&mut run, 3_000, "d", "set colour dark red");
    run_until(&mut run, 3_100);
    let hello = Received { author: id(&run, "d"), text: "hello there".into() };
    assert_eq!(run.state("b").received, std::slice::from_ref(&hello));
    assert_eq!(run.state("c").received, [hello]);
    assert_eq!(run.state("d").received, []);
    for name in ["b", "c", "d"] {
        assert_eq!(run.state(name).register.get("colour").map(String::as_str), Some("dark red"));
    }
}

#[test]
fn a_paused_node_is_dropped_and_found_again() {
    let mut run = cluster(&[&["b", "c", "d"]], &[]);
    let node = id(&run, "b");
    run_until(&mut run, 3_000);
    run.apply(3_000, Action::Pause { node });
    run_until(&mut run, 10_000);
    assert_eq!(broken(&run), [] as [&str; 0]);
    run.apply(10_000, Action::Resume { node });
    run_until(&mut run, 18_000);
    assert_eq!(describe(&run), "b:b cd | c:b bd | d:b bc");
    assert_eq!(broken(&run), [] as [&str; 0]);
}

#[test]
fn a_policy_can_be_changed_while_the_network_runs() {
    let mut run = cluster(&[&["m", "b", "z"]], &[]);
    run_until(&mut run, 3_000);
    for (policy, host) in [("oldest", "m"), ("largest", "z"), ("smallest", "b"), ("keep-first", "b"), ("oldest", "m")] {
        let at_ms = run.world.now_ms();
        run.apply(at_ms, Action::Param { id: "host".into(), value: policy.into() });
        run_until(&mut run, at_ms + 3_000);
        let picture = describe(&run);
        assert_eq!(picture.matches(&format!(":{host} ")).count(), 3, "{policy}: {picture}");
        assert_eq!(broken(&run), [] as [&str; 0]);
    }
}

/// Randomly adds and removes nodes, removing hosts more often. With faults, also crashes and restarts nodes and
/// partitions the network. Returns the properties that are violated after a quiet period.
fn soak(seed: u64, off: &[&str], has_faults: bool) -> Vec<&'static str> {
    let mut rng = SimRng::new(seed);
    let mut run = cluster(&[&["m0"]], off);
    let mut is_cut = false;
    let mut at_ms = 1_500;
    for number in 1..60 {
        run_until(&mut run, at_ms);
        let with = |status| {
            move |(node, machine): (NodeId, &Machine<WaterCraft>)| (machine.status() == status).then_some(node)
        };
        let running: Vec<NodeId> = run.world.machines().filter_map(with(Status::Running)).collect();
        let crashed = run.world.machines().find_map(with(Status::Crashed));
        let any = running[one_of(&mut rng, running.len())];
        let is_host = |node: &NodeId| {
            run.world.machine(*node).and_then(|machine| machine.state()).is_some_and(|state| state.host == *node)
        };
        let host = running.iter().copied().find(is_host).unwrap_or(any);
        let victim = if rng.between(0, 9) < 4 { host } else { any };
        let roll = rng.between(0, 99);
        run.apply(
            at_ms,
            match crashed {
                _ if running.len() < 3 || (running.len() < 10 && roll < 60) => {
                    let prefix = ["a", "g", "p", "z"][one_of(&mut rng, 4)];
                    Action::Spawn { name: format!("{prefix}{number}"), contact: Some(any), cluster: Vec::new() }
                }
                _ if !has_faults || roll < 75 => Action::Leave { node: victim },
                Some(node) if roll < 90 => Action::Restart { node },
                None if roll < 90 => Action::Crash { node: victim, cause: CrashCause::Ordered },
                _ if is_cut => Action::Merge,
                _ => {
                    let (one, other) = running.iter().partition(|node| node.0 % 2 == 0);
                    Action::Partition { groups: vec![one, other] }
                }
            },
        );
        is_cut = run.world.network().cuts().next().is_some();
        at_ms += rng.between(50, 3_000);
        if rng.between(0, 9) == 0 {
            if std::mem::take(&mut is_cut) {
                run_until(&mut run, at_ms);
                run.apply(at_ms, Action::Merge);
            }
            at_ms += 20 * STEP_MS;
            run_until(&mut run, at_ms);
            let broken = broken(&run);
            if !broken.is_empty() {
                return broken;
            }
        }
    }
    Vec::new()
}

#[test]
fn a_register_is_accepted_only_from_the_host() {
    let mut run = cluster(&[&["b", "c", "d"]], &[]);
    run_until(&mut run, 3_000);
    let [host, member, peer] = ["b", "c", "d"].map(|name| id(&run, name));
    let ctx = run.world.context(member).expect("it runs");
    let mut register = Register::default();
    register.insert("x".to_owned(), "1".to_owned());
    for (from, keys) in [(peer, 0), (host, 1)] {
        let message = Message::Register(Update::Whole(WholeCopy::Plain(Arc::new(register.clone()))));
        let event = Event::Message { from, over: run.state("c").connection(from), message };
        let (state, _) = step(&ctx, run.state("c").clone(), event);
        assert_eq!(state.register.len(), keys, "from {}", run.world.roster().name(from));
    }
}

#[test]
fn known_host_notices_a_member_whose_host_is_not_among_its_peers() {
    let mut run = cluster(&[&["b", "c"], &["d"]], &[]);
    run_until(&mut run, 600);
    let (c, d) = (id(&run, "c"), id(&run, "d"));
    let property = WaterCraft::properties().iter().find(|property| property.id == "known_host").expect("it exists");
    let check = |state: &State, since| {
        (property.check)(&ClusterView {
            running: vec![(id(&run, "b"), run.state("b")), (c, state), (d, run.state("d"))],
            reaches: &|_, _| true,
            seen: &run.seen,
            roster: run.world.roster(),
            rules: run.world.rules(),
            params: run.world.params(),
            since,
            groups: OnceCell::new(),
        })
    };
    let mut astray = run.state("c").clone();
    astray.host = d;
    let why = Note::UnknownHost { node: c, host: d };
    let violation = Finding::Broken { why, cells: vec![(c, "host"), (c, "knows")] };
    // The full check, and the incremental one after a step of c.
    for since in [None, Some((c, &Finding::Holds))] {
        assert_eq!(check(run.state("c"), since), Finding::Holds);
        assert_eq!(check(&astray, since), violation);
    }
}

#[test]
fn an_intermittently_unreachable_host_is_not_replaced() {
    let mut run = cluster(&[&["b", "c", "d", "e", "f"]], &[]);
    run_until(&mut run, 3_000);
    let [host, member, one, other] = ["b", "c", "d", "e"].map(|name| id(&run, name));
    let mut ctx = run.world.context(member).expect("it runs");
    ctx.rules.switch(Rules::find("replace_unreached_host").expect("the rule exists"), true);
    let mut state = run.state("c").clone();
    let tick = |state: &mut State, missed_by: &[(NodeId, u8)]| {
        state.replaced.missed_by = missed_by.iter().copied().collect();
        super::hosts::unreached_host::replace_unreachable_host(&ctx, state, &mut Effects::new());
        state.replaced.count(host)
    };
    let all = [(one, 9), (other, 9)];
    for _ in 0..3 {
        assert_eq!([0; 3], [(); 3].map(|()| tick(&mut state, &all)));
        assert_eq!(tick(&mut state, &[(one, 1), (other, 1)]), 0, "the accusations have expired");
    }
    assert_eq!([0, 0, 0, 1], [(); 4].map(|()| tick(&mut state, &all)));
}

fn one_of(rng: &mut SimRng, len: usize) -> usize {
    usize::try_from(rng.between(0, len as u64 - 1)).expect("the index fits in usize")
}

#[test]
#[ignore = "slow: plays many runs"]
fn tables_converge_in_every_quiet_period() {
    for seed in 0..10 {
        assert_eq!(soak(seed, &[], false), [] as [&str; 0], "seed {seed}");
        assert_eq!(soak(seed, &[], true), [] as [&str; 0], "seed {seed} with faults");
    }
}

#[test]
fn tables_diverge_if_crossed_dials_are_not_resolved() {
    let off = ["settle_crossed_dials", "await_first_ping"];
    assert!((0..10).any(|seed| soak(seed, &off, false).contains(&"full_tables")));
}

const NODES: u16 = 5;

fn node() -> impl Strategy<Value = NodeId> {
    // Includes ids that do not exist.
    prop_oneof![8 => (0..NODES).prop_map(NodeId), 1 => any::<u16>().prop_map(NodeId)]
}

fn over() -> impl Strategy<Value = Connection> {
    (node(), 0..3_u16).prop_map(|(dialler, attempt)| Connection { dialler, attempt })
}

fn list() -> impl Strategy<Value = List> {
    (proptest::collection::vec(node(), 0..8), proptest::option::of(node()))
        .prop_map(|(peers, host)| List { peers: peers.into(), host })
}

fn register() -> impl Strategy<Value = WholeCopy> {
    proptest::collection::btree_map("[a-c]{0,30}", "[a-c]{0,90}", 0..40)
        .prop_map(|register| WholeCopy::Plain(Arc::new(register.into_iter().collect())))
}

fn message() -> impl Strategy<Value = Message> {
    let text = || "[a-c ]{0,210}";
    prop_oneof![
        1 => Just(Message::New),
        1 => (list(), register()).prop_map(|(list, register)| Message::Intro { list, register }),
        4 => (0..3_u64, 0..3_u64).prop_map(|(listed, digest)| Message::Ping { listed, register: RegisterReport::of_digest(digest) }),
        4 => list().prop_map(Message::Peers),
        1 => text().prop_map(|text| Message::User(User::Say(text))),
        1 => (node(), text()).prop_map(|(author, text)| Message::User(User::Said { author, text })),
        1 => text().prop_map(|text| Message::User(User::Direct(text))),
        1 => ("[a-z]{0,30}", text()).prop_map(|(key, value)| Message::Set { key, value }),
        1 => register().prop_map(|copy| Message::Register(Update::Whole(copy))),
    ]
}

fn any_request() -> impl Strategy<Value = Request> {
    prop_oneof![
        "[a-c ]{0,210}".prop_map(|text| Request::Send { text }),
        (node(), "[a-c ]{0,210}").prop_map(|(to, text)| Request::SendTo { to, text }),
        node().prop_map(|to| Request::Dial { to }),
        ("[a-z ]{0,30}", "[a-c]{0,90}").prop_map(|(key, value)| Request::Set { key, value }),
    ]
}

fn event() -> impl Strategy<Value = Event<WaterCraft>> {
    prop_oneof![
        8 => (node(), proptest::option::weighted(0.95, over()), message())
            .prop_map(|(from, over, message)| Event::Message { from, over, message }),
        4 => (node(), over()).prop_map(|(peer, over)| Event::Connected { peer, over }),
        2 => (node(), over()).prop_map(|(peer, over)| Event::Disconnected { peer, over }),
        3 => Just(Event::Timer(Timer::Tick)),
        2 => node().prop_map(|peer| Event::Timer(Timer::Silent(peer))),
        1 => any_request().prop_map(Event::Request),
    ]
}

fn context(rules: u64, policy: usize, contact: Option<NodeId>) -> Context<WaterCraft> {
    let roster = roster_of(&["m", "b", "z", "a", "q"]);
    let mut ctx = Context::<WaterCraft>::from_settings(
        NodeId(0),
        Arc::default(),
        Arc::new(roster),
        Rules::default(),
        Params::default(),
    );
    ctx.contact = contact;
    for place in 0..Rules::infos().len() {
        ctx.rules.switch(place, rules & (1 << place) == 0);
    }
    let policies = [HostPolicy::Smallest, HostPolicy::Oldest, HostPolicy::Largest, HostPolicy::KeepFirst];
    ctx.params.host = policies[policy % policies.len()];
    ctx
}

/// Asserts the invariants of a single node's state.
fn assert_invariants(ctx: &Context<WaterCraft>, state: &State) {
    let peers: Vec<NodeId> = state.peers().map(|(node, _)| node).collect();
    assert!(!state.knows(ctx.me), "no node is its own peer");
    assert!(state.host == ctx.me || state.knows(state.host), "the host is known");
    let mut listed = peers.clone();
    listed.push(ctx.me);
    listed.sort_unstable();
    assert_eq!(**state.listed(), *listed, "the list contains exactly the peers and the node itself");
    assert_eq!(state.open().count(), state.open_len());
    assert!(state.silent.iter().all(|node| state.knows(*node)), "only peers fall silent");
    let is_host = state.role(ctx.me) == Role::Host;
    assert!(is_host || state.peers().all(|(_, peer)| !peer.is_passed_over), "only a host passes over");
    assert!(peers.iter().chain(&state.dialling).all(|node| node.index() < ctx.roster.len()), "all ids exist");
    assert!(state.peers_len() <= PEERS_MAX && state.received.len() <= INBOX_MAX);
    // With versions, a merge keeps every key.
    let history = &state.register.history;
    assert!(state.register.len() <= if ctx.rules.has_versions() { history.values.len() } else { KEYS_MAX });
    assert!(state.received.iter().all(|received| received.text.chars().count() <= TEXT_CHARS_MAX));
    for (_, peer) in state.peers() {
        assert!(peer.second.is_none() || peer.second != peer.connection, "the two connections are distinct");
    }
    if ctx.params.host != HostPolicy::KeepFirst && state.policy == ctx.params.host {
        assert_eq!(state.host, state.best_host(ctx), "the cached host equals the computed one");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, ..ProptestConfig::default() })]

    #[test]
    fn no_event_panics_and_every_event_except_a_timer_leaves_a_note(
        rules: u64,
        policies in proptest::collection::vec(0..4_usize, 2),
        contact in proptest::option::of(node()),
        remembered in proptest::collection::btree_set(node(), 0..4),
        events in proptest::collection::vec(event(), 1..80),
    ) {
        let mut ctx = context(rules, policies[0], contact);
        let (mut state, _) = crate::node::start(&ctx, &crate::Durable { addresses: remembered.into_iter().collect(), ..Default::default() });
        assert_invariants(&ctx, &state);
        let half = events.len() / 2;
        for (place, event) in events.into_iter().enumerate() {
            if place == half {
                ctx.params.host = context(0, policies[1], None).params.host;
            }
            let is_timer = matches!(event, Event::Timer(_));
            let (next, effects) = step(&ctx, state, event.clone());
            let mut notes = 0;
            for effect in effects.iter() {
                if let crate::node::Effect::Note(note) = effect {
                    notes += 1;
                    let sentence = WaterCraft::DESCRIPTION.notes.narrate(note, None, &ctx.roster).sentence(ctx.me, &ctx.roster);
                    prop_assert!(!sentence.is_empty(), "{event:?} leaves a note without a sentence");
                }
            }
            prop_assert!(is_timer || notes > 0, "{event:?} leaves no note");
            state = next;
            assert_invariants(&ctx, &state);
        }
    }
}
