//! The overhead of sockets: Raft's commit throughput over sockets and over the direct transport, and a tree broadcast
//! to 27, 243 and 2,187 nodes whose sockets are already open.

use consensus_lab::node::{Driver, Event, NodeId, ParamSet, Protocol, RuleSet};
use consensus_lab::protocol::pocket::{Order, Pocket, RulesOf, Socketed};
use consensus_lab::protocol::raft::{Command, Raft, Role, Timer};
use consensus_lab_raft as raft;
use consensus_lab_sockets as pocket;
use criterion::{BenchmarkId, Criterion, Throughput, criterion_group, criterion_main};

/// Commands in one measurement.
const COMMANDS: u64 = 1_024;

/// `count` nodes with instant message delivery.
fn nodes<P: Protocol>(count: u16, rules: &P::Rules, params: &P::Params) -> Driver<P> {
    let names: Vec<String> = (0..count).map(|node| format!("n{node:04}")).collect();
    Driver::new(names.iter().map(String::as_str), rules, params).expect("the names differ")
}

/// Three nodes, of which the first has been elected leader.
fn elected<P: Protocol>(timer: P::Timer, leads: impl Fn(&P::State) -> bool) -> Driver<P> {
    let mut rules = P::Rules::default();
    if let Some(compaction) = P::Rules::find("compaction") {
        rules.switch(compaction, false);
    }
    let mut bus = nodes::<P>(3, &rules, &P::Params::default());
    bus.handle(NodeId(0), Event::Timer(timer));
    bus.deliver_all();
    assert!(bus.states().next().is_some_and(leads), "the only candidate wins");
    bus
}

/// Sends `in_flight` commands to the leader, then delivers messages until none is left.
fn commit<P: Protocol>(bus: &mut Driver<P>, in_flight: u64, request: impl Fn() -> P::Request) {
    (0..in_flight).for_each(|_| bus.handle(NodeId(0), Event::Request(request())));
    bus.deliver_all();
    assert_eq!(bus.take_answers().len() as u64, in_flight, "every command is committed");
    bus.take_applied();
}

fn write() -> raft::Request {
    let command = Command::Write { key: Some("x".into()), value: "1".into() };
    raft::Request::Write { command, session: None }
}

fn raft_over_sockets(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("raft over sockets");
    group.throughput(Throughput::Elements(COMMANDS)).sample_size(20);
    for in_flight in [1, 64] {
        let name = format!("3 nodes/{in_flight} in flight");
        group.bench_function(BenchmarkId::new("direct", &name), |bencher| {
            bencher.iter_batched_ref(
                || elected::<Raft>(Timer::ElectionTimeout, |state| state.role == Role::Leader),
                |bus| (0..COMMANDS / in_flight).for_each(|_| commit(bus, in_flight, write)),
                criterion::BatchSize::LargeInput,
            );
        });
        group.bench_function(BenchmarkId::new("sockets", &name), |bencher| {
            let timer = pocket::Timer::Inner(Timer::ElectionTimeout);
            bencher.iter_batched_ref(
                || elected::<Socketed<Raft>>(timer, |state| state.inner.role == Role::Leader),
                |bus| {
                    (0..COMMANDS / in_flight).for_each(|_| commit(bus, in_flight, || pocket::Request::Inner(write())))
                },
                criterion::BatchSize::LargeInput,
            );
        });
    }
    group.finish();
}

/// A network in which each node already has sockets to the nodes that it forwards broadcasts to.
fn connected(nodes: u16) -> Driver<Pocket> {
    let mut rules = RulesOf::default();
    // The rules that repair the tree rely on timers, which never fire here.
    ["clean_up", "redundancy"]
        .iter()
        .filter_map(|id| RulesOf::<pocket::NullSink>::find(id))
        .for_each(|rule| rules.switch(rule, false));
    let mut params = pocket::ParamsOf::default();
    params.set("max_inbound", "1000").expect("the limit is a number of sockets");
    let mut bus = self::nodes(nodes, &rules, &params);
    broadcast(&mut bus);
    bus
}

fn broadcast(bus: &mut Driver<Pocket>) {
    bus.handle(NodeId(0), Event::Request(pocket::Request::Net(Order::Broadcast { text: "hello".to_owned() })));
    bus.deliver_all();
}

fn broadcasts(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("broadcast");
    group.sample_size(10);
    for nodes in [27, 243, 2_187] {
        let mut bus = connected(nodes);
        group.throughput(Throughput::Elements(nodes.into()));
        group.bench_function(BenchmarkId::new("nodes", nodes), |bencher| bencher.iter(|| broadcast(&mut bus)));
        let known = bus.states().map(|state| state.net.broadcasts().len()).min();
        assert_eq!(
            known,
            bus.states().map(|state| state.net.broadcasts().len()).max(),
            "every node receives every broadcast"
        );
    }
    group.finish();
}

criterion_group!(benches, raft_over_sockets, broadcasts);
criterion_main!(benches);
