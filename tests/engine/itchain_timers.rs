//! Timers of disabled rules are suspended: an idle network produces no frames, and enabling a rule resumes its timer.

use consensus_lab::node::{NodeId, RuleSet};
use consensus_lab::protocol::itchain::{ItChain, Rules, Timer};
use consensus_lab_sim::network::Options;
use consensus_lab_sim::schedule::earliest;
use consensus_lab_sim::world::{Action, World, WorldConfig};

/// Five connected nodes.
fn met() -> World<ItChain> {
    let network = Options { latency_ms: 10, ..Options::default() };
    let mut world = World::<ItChain>::new(WorldConfig { network, ..WorldConfig::default() });
    for node in 0..5 {
        let contact = (node > 0).then_some(NodeId(0));
        let spawn = Action::Spawn { name: format!("n{node}"), contact, cluster: Vec::new() };
        world.apply(0, spawn).expect("the name is new");
    }
    run_until(&mut world, 10_000);
    world
}

/// Runs up to a time and returns the number of new frames.
fn run_until(world: &mut World<ItChain>, until_ms: u64) -> u64 {
    let before = world.frame();
    while let Some(next) = earliest(world).filter(|next| next.due_ms <= until_ms) {
        world.apply(next.due_ms, next.action).expect("a due event can be executed");
    }
    world.frame() - before
}

fn switch(world: &mut World<ItChain>, at_ms: u64, id: &str, on: bool) {
    let rule = Rules::infos().iter().position(|rule| rule.id == id).expect("the rule exists");
    world.apply(at_ms, Action::Switch { rule, on }).expect("a rule can be switched");
}

/// The deadline of a node's gossip timer, if it is running.
fn due(world: &World<ItChain>, node: u16) -> Option<u64> {
    world.timers().find(|(_, _, of, timer)| *of == NodeId(node) && *timer == Timer::Gossip).map(|(due_ms, ..)| due_ms)
}

#[test]
fn an_idle_network_produces_no_frames() {
    let mut world = met();
    assert_eq!(run_until(&mut world, 3_600_000), 0);
}

#[test]
fn a_timer_resumes_whenever_its_rule_is_enabled() {
    let mut world = met();
    assert_eq!(due(&world, 1), None);
    switch(&mut world, 20_000, "gossip_tables", true);
    assert_eq!(due(&world, 1), Some(25_000), "the timer was set and suspended at once");
    switch(&mut world, 22_000, "gossip_tables", false);
    assert_eq!(due(&world, 1), None);
    assert_eq!(run_until(&mut world, 100_000), 0);
    switch(&mut world, 100_000, "gossip_tables", true);
    assert_eq!(due(&world, 1), Some(103_000), "two of five seconds had passed");
    switch(&mut world, 100_000, "catch_up", false);
    assert_eq!(due(&world, 1), Some(103_000), "another rule changes nothing");
}

#[test]
fn a_held_timer_or_one_of_a_paused_node_waits_for_both_conditions() {
    let mut world = met();
    let (node, timer) = (NodeId(1), Timer::Gossip);
    world.apply(11_000, Action::Hold { node, timer }).expect("the timer was set");
    world.apply(11_000, Action::Pause { node: NodeId(2) }).expect("it runs");
    switch(&mut world, 12_000, "gossip_tables", true);
    assert_eq!((due(&world, 1), due(&world, 2), due(&world, 3)), (None, None, Some(17_000)));
    world.apply(13_000, Action::Release { node, timer }).expect("the timer was held");
    world.apply(14_000, Action::Resume { node: NodeId(2) }).expect("the node was paused");
    assert_eq!((due(&world, 1), due(&world, 2)), (Some(18_000), Some(17_000)));
    switch(&mut world, 15_000, "gossip_tables", false);
    world.apply(15_000, Action::Hold { node, timer }).expect("the timer was set");
    world.apply(16_000, Action::Release { node, timer }).expect("the timer was held");
    assert_eq!(due(&world, 1), None, "its rule is off");
    switch(&mut world, 17_000, "gossip_tables", true);
    assert_eq!(due(&world, 1), Some(20_000), "three of five seconds were left");
}
