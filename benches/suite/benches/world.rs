//! The simulator's overhead: events per second of a trivial protocol at 5 to 1,000 nodes, and the cost of seeking in a
//! long timeline. Both should stay nearly constant as the size grows.

use benches::{Ring, world};
use consensus_lab_sim::schedule::earliest;
use consensus_lab_sim::timeline::Timeline;
use consensus_lab_sim::world::{Action, World, WorldConfig};
use criterion::{BatchSize, BenchmarkId, Criterion, Throughput, criterion_group, criterion_main};

/// Events per measurement: enough to make the cost of cloning the world negligible.
const EVENTS: u64 = 2_000;

fn run(mut world: World<Ring>) -> World<Ring> {
    for _ in 0..EVENTS {
        let next = earliest(&world).expect("every node has a timer");
        world.apply(next.due_ms, next.action).expect("a scheduled event is applicable");
    }
    world
}

fn events(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("world/event");
    group.throughput(Throughput::Elements(EVENTS)).sample_size(20);
    for nodes in [5, 50, 500, 1_000] {
        let begun = run(world::<Ring>(nodes, WorldConfig::default()));
        group.bench_function(BenchmarkId::from_parameter(nodes), |bencher| {
            bencher.iter_batched(|| begun.clone(), run, BatchSize::LargeInput);
        });
    }
    group.finish();
}

/// A timeline of five nodes with `frames` frames.
fn history(frames: u64) -> Timeline<Ring> {
    let mut timeline = Timeline::<Ring>::new(WorldConfig::default());
    for number in 0..5 {
        let spawn = Action::Spawn { name: format!("n{number}"), contact: None, cluster: Vec::new() };
        timeline.push(0, spawn, None).expect("the names differ");
    }
    for _ in 5..frames {
        let next = earliest(timeline.world()).expect("every node has a timer");
        timeline.push(next.due_ms, next.action, None).expect("a scheduled event is applicable");
    }
    timeline
}

fn seeks(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("timeline/seek");
    for frames in [1_000, 10_000, 100_000] {
        let mut timeline = history(frames);
        // A stride coprime to the checkpoint interval visits every offset from a checkpoint.
        let mut frame = 0;
        group.bench_function(BenchmarkId::from_parameter(frames), |bencher| {
            bencher.iter(|| {
                frame = (frame + 7_919) % usize::try_from(frames).expect("a small number");
                timeline.seek(frame);
            });
        });
    }
    group.finish();
}

criterion_group!(benches, events, seeks);
criterion_main!(benches);
