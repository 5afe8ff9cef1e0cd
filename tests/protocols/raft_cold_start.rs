//! B-19, from Aubin's talk: many clusters start cold, and each elects one leader. Measures and prints how long it
//! takes.

use consensus_lab::node::{NodeId, RuleSet};
use consensus_lab::protocol::raft::{Params, Raft, Role, Rules, State};
use consensus_lab_sim::network::Options;
use consensus_lab_sim::schedule::earliest;
use consensus_lab_sim::world::{Action, World, WorldConfig};

const RUNS: u64 = 300;
/// The election timeout is at most 9 s, and a split vote is retried after at most 5.5 s.
const UNTIL_MS: u64 = 30_000;

/// The time of the first election in a cluster of the given size, and the world after 30 s.
fn start_cold(seed: u64, nodes: u16) -> (u64, World<Raft>) {
    let network = Options { latency_ms: 10, ..Options::default() };
    let mut world = World::new(WorldConfig { seed, rules: rules(), params: Params::default(), network });
    let cluster: Vec<NodeId> = (0..nodes).map(NodeId).collect();
    for node in 0..nodes {
        let action = Action::Spawn { name: format!("n{node}"), contact: None, cluster: cluster.clone() };
        world.apply(0, action).expect("the name is new");
    }
    let mut elected_ms = None;
    while let Some(next) = earliest(&world).filter(|next| next.due_ms <= UNTIL_MS) {
        world.apply(next.due_ms, next.action).expect("a due event can be executed");
        let leaders = leaders(&world);
        assert!(leaders.len() <= 1, "seed {seed}, {nodes} nodes, at {} ms: {leaders:?} lead", world.now_ms());
        if !leaders.is_empty() {
            elected_ms = elected_ms.or(Some(world.now_ms()));
        }
    }
    (elected_ms.unwrap_or_else(|| panic!("seed {seed}, {nodes} nodes: no leader was elected")), world)
}

/// The rules at the last step of the ladder.
fn rules() -> Rules {
    let on = Rules::presets().iter().find(|preset| preset.id == "B19").expect("the ladder exists").rules;
    let mut rules = Rules::default();
    for (index, rule) in Rules::infos().iter().enumerate() {
        rules.switch(index, on.contains(&rule.id));
    }
    rules
}

fn leaders(world: &World<Raft>) -> Vec<NodeId> {
    let leads = |state: &State| state.role == Role::Leader;
    let nodes = world.machines().filter(|(_, machine)| machine.state().is_some_and(leads));
    nodes.map(|(node, _)| node).collect()
}

/// Runs 300 cold starts and returns the median, 95th percentile and maximum. Also prints them, with a histogram.
fn measure(nodes: u16) -> [u64; 3] {
    let mut times_ms = Vec::new();
    let mut contested = 0;
    for seed in 0..RUNS {
        let (elected_ms, world) = start_cold(seed, nodes);
        let [leader] = leaders(&world)[..] else { panic!("seed {seed}, {nodes} nodes: no leader at the end") };
        let states: Vec<&State> = world.machines().filter_map(|(_, machine)| machine.state()).collect();
        assert!(
            states.iter().all(|state| state.leader == Some(leader)),
            "seed {seed}: a node follows a different leader"
        );
        contested += usize::from(states.iter().any(|state| state.voted_for != Some(leader)));
        times_ms.push(elected_ms);
    }
    times_ms.sort_unstable();
    let [median, most, worst] = [50, 95, 100].map(|percent| times_ms[(times_ms.len() - 1) * percent / 100]);
    println!("{nodes} nodes: median {median} ms, 95 % {most} ms, worst {worst} ms; {contested} of {RUNS} contested");
    for from_ms in (0..=worst).step_by(500) {
        let count = times_ms.iter().filter(|time_ms| (from_ms..from_ms + 500).contains(time_ms)).count();
        println!("{from_ms:>5} ms {}", "▪".repeat(count));
    }
    [median, most, worst]
}

/// The figures of the raft-conference model, within half a second. The maximum of another 300 runs may well be lower.
fn check(nodes: u16, model_ms: [u64; 3]) {
    let [median, most, worst] = measure(nodes);
    assert!(median.abs_diff(model_ms[0]) <= 500, "median {median} ms");
    assert!(most.abs_diff(model_ms[1]) <= 500, "95 % {most} ms");
    assert!(worst <= model_ms[2] + 500, "worst {worst} ms");
}

#[test]
#[ignore = "slow: plays many runs"]
fn three_nodes_elect_one_leader_in_every_cold_start() {
    check(3, [5_000, 7_200, 8_200]);
}

#[test]
#[ignore = "slow: plays many runs"]
fn five_nodes_elect_one_leader_in_every_cold_start() {
    check(5, [4_600, 6_300, 7_700]);
}
