//! it-chain with at most one node down, with nodes that join, and with a leader that equivocates.

use consensus_lab::protocol::itchain::ItChain;
use consensus_lab::view::Workload;
use consensus_lab_engine::lab::swarm::{Profile, Swarm};
use consensus_lab_sim::world::World;

use super::inspect::{inspect, states};
use super::{assert_finds, assert_holds, swarm};

const EVENTS: u64 = 150_000;
const PROFILE: Profile = Profile {
    network: "latency=3ms jitter=20ms loss=1% duplication=2% reordering=20%",
    faults: "crash=4 restart=6 pause=2 resume=3 cut=4 heal=2 merge=4 drop=2 duplicate=2 delay=2",
    pace: "every=1500ms down=1",
    start_ms: 2_000,
    duration_ms: (40_000, 40_000),
    actions: (80, 80),
    ..Profile::BUSY
};

fn itchain(nodes: u8, profile: Profile, rules: &str) -> Swarm {
    let mut swarm = swarm("itchain", profile);
    swarm.rules = rules.to_owned();
    swarm.workload = Workload {
        nodes: Some((nodes, nodes)),
        params: "batch=200ms patience=800ms sync=300ms gossip=2s",
        recovery: &["network jitter=5ms"],
        ..swarm.workload
    };
    swarm
}

/// Every accepted transaction is stored, and all nodes have the same chain.
fn disagreement(world: &World<ItChain>) -> Option<String> {
    let waiting: usize = states(world).map(|(_, state)| state.txpool.pool.len()).sum();
    let seals: Vec<_> = states(world).map(|(_, state)| state.blockchain.chain.last_seal()).collect();
    (waiting > 0 || seals.iter().any(|seal| *seal != seals[0]))
        .then(|| format!("{waiting} transactions wait, and the heights are {:?}.", heights(world)))
}

fn heights(world: &World<ItChain>) -> Vec<u64> {
    states(world).map(|(_, state)| state.blockchain.chain.height()).collect()
}

#[test]
#[ignore = "slow: plays many runs"]
fn with_all_rules_it_holds_and_converges() {
    for nodes in [4, 5, 7] {
        // A node that dropped a peer while links were cut finds it again by gossip.
        let swarm = itchain(nodes, PROFILE, "+gossip_tables");
        let runs = inspect(&swarm, EVENTS, &disagreement, |run| (heights(&run.world)[0], run.world.frame()));
        let (blocks, events) = runs.iter().fold((0, 0), |sum, run| (sum.0 + run.0, sum.1 + run.1));
        println!("{nodes} nodes: {} runs, {events} events, {blocks} blocks", runs.len());
        assert!(blocks > events / 1_000);
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn nodes_join_during_faults_with_or_without_rotation() {
    for (nodes, rules) in [(1, ""), (3, "+rotate_leader"), (4, "")] {
        let mut swarm = swarm("itchain", Profile::MIXED);
        swarm.rules = rules.to_owned();
        swarm.workload.nodes = Some((nodes, nodes));
        swarm.workload.params = "batch=200ms patience=800ms rotation=7s";
        swarm.lines = (1..=4).map(|n| format!("at {}s spawn j{n} through a", 2 * n - 1)).collect();
        assert_holds(&swarm, 8);
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn half_of_the_nodes_restart_behind_a_partition_and_fork_only_without_agreed_members() {
    let halves = |rules| {
        let mut swarm = itchain(8, Profile { faults: "delay=4 drop=1", actions: (20, 20), ..PROFILE }, rules);
        swarm.lines.extend(["e", "f", "g", "h"].map(|node| format!("at 3s crash {node}")));
        swarm.lines.push("at 4s partition a b c d | e f g h".to_owned());
        swarm.lines.extend(["e", "f", "g", "h"].map(|node| format!("at 5s restart {node}")));
        swarm.lines.push("at 40s merge".to_owned());
        swarm
    };
    assert_holds(&halves(""), 6);
    assert_finds(&halves("-agreed_members"), &["same_blocks", "one_leader"], 6);
}

/// No node is down, and the first leader proposes different blocks to different nodes. It may block all progress.
fn equivocating(nodes: u8, rules: &str) -> Swarm {
    let mut swarm = itchain(nodes, Profile { faults: "delay=4 drop=1", ..PROFILE }, rules);
    swarm.lines.push("at 1s equivocate at a".to_owned());
    swarm.workload.excluded_properties = &["one_leader", "same_leader", "nothing_lost", "available", "progress"];
    swarm.workload.ends_with_proof = false;
    swarm
}

#[test]
#[ignore = "slow: plays many runs"]
fn a_leader_that_equivocates_splits_no_chain() {
    assert_holds(&equivocating(4, ""), 12);
    assert_holds(&equivocating(7, ""), 6);
    let mut with_all_faults = equivocating(4, "");
    with_all_faults.profile = Profile::MIXED;
    assert_holds(&with_all_faults, 20);
}

#[test]
#[ignore = "slow: plays many runs"]
fn it_splits_the_chain_with_a_small_quorum_or_votes_that_name_no_block() {
    for rules in ["-quorum_two_thirds", "-votes_name_block"] {
        assert_finds(&equivocating(4, rules), &["same_blocks"], 12);
    }
}
