//! Agreement under random latency, modelled on it-chain's integration tests. Counts and prints the runs that stall.

use std::collections::BTreeSet;

use consensus_lab::node::{NodeId, RuleSet};
use consensus_lab::protocol::itchain::{Call, ItChain, Params, Request, Rules, State};
use consensus_lab_itchain::Seal;
use consensus_lab_sim::network::Options;
use consensus_lab_sim::schedule::earliest;
use consensus_lab_sim::world::{Action, World, WorldConfig};

/// The time of the transaction, by which all nodes are connected.
const MEETS_MS: u64 = 1_000;
/// A proposal follows after the batch time; three more messages of at most 200 ms each produce the block.
const UNTIL_MS: u64 = 4_000;

/// Connects a cluster under constant latency, then has it agree on one block under random latency. Returns the seals
/// stored at height 1 and the number of nodes without one.
fn agree(seed: u64, nodes: u16, rules: &Rules) -> (BTreeSet<Seal>, usize) {
    let network = Options { latency_ms: 10, ..Options::default() };
    let mut world =
        World::<ItChain>::new(WorldConfig { seed, rules: rules.clone(), params: Params::default(), network });
    for node in 0..nodes {
        let contact = (node > 0).then_some(NodeId(0));
        world
            .apply(0, Action::Spawn { name: format!("n{node}"), contact, cluster: Vec::new() })
            .expect("the name is new");
    }
    run_until(&mut world, MEETS_MS);
    for (id, value) in [("latency", "1ms"), ("jitter", "199ms")] {
        let action = Action::Network { id: id.to_owned(), value: value.to_owned() };
        world.apply(MEETS_MS, action).expect("the network option exists");
    }
    let request = Request::Invoke(Call::new("mint", &["alice", "100"]));
    world.apply(MEETS_MS, Action::Request { node: NodeId(0), request }).expect("the node exists");
    run_until(&mut world, UNTIL_MS);
    let states: Vec<&State> = world.machines().filter_map(|(_, machine)| machine.state()).collect();
    let peers = |state: &&State| state.peers.table().len() == usize::from(nodes);
    assert!(states.iter().all(peers), "seed {seed}, {nodes} nodes: the nodes did not connect");
    let seals: Vec<Seal> =
        states.iter().filter_map(|state| state.blockchain.chain.get(1)).map(|block| block.seal).collect();
    let missing = states.len() - seals.len();
    (seals.into_iter().collect(), missing)
}

fn run_until(world: &mut World<ItChain>, until_ms: u64) {
    while let Some(next) = earliest(world).filter(|next| next.due_ms <= until_ms) {
        world.apply(next.due_ms, next.action).expect("a due event can be executed");
    }
}

/// The rules of the original implementation, plus the given ones.
fn built(more: &[&str]) -> Rules {
    let preset = Rules::presets().iter().find(|preset| preset.id == "built").expect("the ladder has this step").rules;
    let mut rules = Rules::default();
    for (index, rule) in Rules::infos().iter().enumerate() {
        rules.switch(index, preset.contains(&rule.id) || more.contains(&rule.id));
    }
    rules
}

/// The number of runs in which some node ends without a block.
fn stalls(runs: u64, nodes: u16, rules: &Rules) -> u64 {
    let stalled = (0..runs).filter(|seed| agree(*seed, nodes, rules).1 > 0).count();
    u64::try_from(stalled).expect("the count is small")
}

#[test]
#[ignore = "slow: plays many runs"]
fn as_built_one_in_seven_runs_stalls_and_none_if_early_votes_are_handled() {
    const RUNS: u64 = 400;
    // Crossed dials would prevent the four nodes from connecting.
    let as_built = stalls(RUNS, 4, &built(&["keep_crossed_dials"]));
    let repaired = stalls(RUNS, 4, &built(&["keep_crossed_dials", "look_again"]));
    println!("of {RUNS} runs of four nodes {as_built} stall as built, {repaired} with look_again");
    assert!((RUNS / 10..RUNS / 5).contains(&as_built), "{as_built} of {RUNS} runs stall as built");
    assert_eq!(repaired, 0);
}

#[test]
#[ignore = "slow: plays many runs"]
fn four_eight_and_sixteen_nodes_agree_on_one_seal() {
    for (nodes, runs) in [(4, 100), (8, 40), (16, 10)] {
        for seed in 0..runs {
            let (seals, missing) = agree(seed, nodes, &Rules::default());
            assert_eq!((seals.len(), missing), (1, 0), "seed {seed}, {nodes} nodes");
        }
    }
}
