//! Events per second in a formed WaterCraft network of 5 to 1,000 nodes, with and without recording a timeline. Every
//! node pings every other, so larger networks have more events, but the cost per event should stay nearly constant.

use benches::{cluster, world};
use consensus_lab::protocol::watercraft::WaterCraft;
use consensus_lab_sim::schedule::earliest;
use consensus_lab_sim::timeline::Timeline;
use consensus_lab_sim::world::{World, WorldConfig};
use criterion::{BenchmarkId, Criterion, Throughput, criterion_group, criterion_main};

/// Events in one measurement.
const EVENTS: u64 = 5_000;

/// The virtual time by which all nodes have joined, in milliseconds.
const FORMED_MS: u64 = 4_000;

/// Applies the next event. Returns `false` instead if it is due after `until_ms`.
fn advance(world: &mut World<WaterCraft>, until_ms: u64) -> bool {
    let next = earliest(world).expect("a node pings forever");
    if next.due_ms > until_ms {
        return false;
    }
    world.apply(next.due_ms, next.action).expect("a scheduled event is applicable");
    true
}

fn events(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("watercraft/event");
    group.throughput(Throughput::Elements(EVENTS)).sample_size(10);
    for nodes in [5, 50, 500, 1_000] {
        let mut world = world::<WaterCraft>(nodes, WorldConfig::default());
        while advance(&mut world, FORMED_MS) {}
        // All iterations share one world: a clone would add a copy-on-write of each node's state to the measurement.
        group.bench_function(BenchmarkId::from_parameter(nodes), |bencher| {
            bencher.iter(|| (0..EVENTS).for_each(|_| _ = advance(&mut world, u64::MAX)));
        });
    }
    group.finish();
}

fn history(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("watercraft/event with history");
    group.throughput(Throughput::Elements(EVENTS)).sample_size(10);
    for nodes in [5, 50, 100] {
        group.bench_function(BenchmarkId::from_parameter(nodes), |bencher| {
            bencher.iter_batched(|| formed(nodes), record_events, criterion::BatchSize::PerIteration);
        });
    }
    group.finish();
}

/// A timeline that ends when the network has formed.
fn formed(nodes: u16) -> Timeline<WaterCraft> {
    let mut timeline = Timeline::new(WorldConfig::default());
    for spawn in cluster(nodes) {
        timeline.push(0, spawn, None).expect("the names differ and are within the bound");
    }
    loop {
        let next = earliest(timeline.world()).expect("a node pings forever");
        if next.due_ms > FORMED_MS {
            return timeline;
        }
        timeline.push(next.due_ms, next.action, None).expect("a scheduled event is applicable");
    }
}

fn record_events(mut timeline: Timeline<WaterCraft>) -> Timeline<WaterCraft> {
    for _ in 0..EVENTS {
        let next = earliest(timeline.world()).expect("a node pings forever");
        timeline.push(next.due_ms, next.action, None).expect("a scheduled event is applicable");
    }
    timeline
}

criterion_group!(benches, events, history);
criterion_main!(benches);
