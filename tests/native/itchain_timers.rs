//! Timers of rules that are off stand still: a network in which nothing happens makes no frames, and a rule that is
//! switched on finds its timer where it stood.

use consensus_lab::network::Options;
use consensus_lab::node::{NodeId, RuleBook};
use consensus_lab::protocol::itchain::{ItChain, Rules, Timer};
use consensus_lab::schedule::earliest;
use consensus_lab::world::{Action, Beginning, World};

/// Five nodes that have met.
fn met() -> World<ItChain> {
    let network = Options { latency_ms: 10, ..Options::default() };
    let mut world = World::<ItChain>::new(Beginning { network, ..Beginning::default() });
    for node in 0..5 {
        let contact = (node > 0).then_some(NodeId(0));
        let spawn = Action::Spawn { name: format!("n{node}"), contact, cluster: Vec::new() };
        world.apply(0, spawn).expect("the name is new");
    }
    run_until(&mut world, 10_000);
    world
}

/// Plays up to a time; how many frames that made.
fn run_until(world: &mut World<ItChain>, until_ms: u64) -> u64 {
    let before = world.frame();
    while let Some(next) = earliest(world).filter(|next| next.due_ms <= until_ms) {
        world.apply(next.due_ms, next.action).expect("what is due can be done");
    }
    world.frame() - before
}

fn switch(world: &mut World<ItChain>, at_ms: u64, id: &str, on: bool) {
    let rule = Rules::cards().iter().position(|card| card.id == id).expect("there is such a rule");
    world.apply(at_ms, Action::Switch { rule, on }).expect("a rule can be switched");
}

/// When the timer of gossip of a node is due, if it runs.
fn due(world: &World<ItChain>, node: u16) -> Option<u64> {
    world.alarms().find(|(_, _, of, timer)| *of == NodeId(node) && *timer == Timer::Gossip).map(|(due_ms, ..)| due_ms)
}

#[test]
fn a_network_in_which_nothing_happens_makes_no_frames() {
    let mut world = met();
    assert_eq!(run_until(&mut world, 3_600_000), 0);
}

#[test]
fn a_timer_runs_on_where_it_stood_whenever_its_rule_is_on() {
    let mut world = met();
    assert_eq!(due(&world, 1), None);
    switch(&mut world, 20_000, "gossip_tables", true);
    assert_eq!(due(&world, 1), Some(25_000), "it was set, and stood still at once");
    switch(&mut world, 22_000, "gossip_tables", false);
    assert_eq!(due(&world, 1), None);
    assert_eq!(run_until(&mut world, 100_000), 0);
    switch(&mut world, 100_000, "gossip_tables", true);
    assert_eq!(due(&world, 1), Some(103_000), "two of five seconds had passed");
    switch(&mut world, 100_000, "catch_up", false);
    assert_eq!(due(&world, 1), Some(103_000), "another rule changes nothing");
}

#[test]
fn a_timer_that_is_held_or_of_a_node_that_is_paused_waits_for_both() {
    let mut world = met();
    let (node, timer) = (NodeId(1), Timer::Gossip);
    world.apply(11_000, Action::Hold { node, timer }).expect("it was set");
    world.apply(11_000, Action::Pause { node: NodeId(2) }).expect("it runs");
    switch(&mut world, 12_000, "gossip_tables", true);
    assert_eq!((due(&world, 1), due(&world, 2), due(&world, 3)), (None, None, Some(17_000)));
    world.apply(13_000, Action::Release { node, timer }).expect("it was held");
    world.apply(14_000, Action::Resume { node: NodeId(2) }).expect("it was paused");
    assert_eq!((due(&world, 1), due(&world, 2)), (Some(18_000), Some(17_000)));
    switch(&mut world, 15_000, "gossip_tables", false);
    world.apply(15_000, Action::Hold { node, timer }).expect("it was set");
    world.apply(16_000, Action::Release { node, timer }).expect("it was held");
    assert_eq!(due(&world, 1), None, "its rule is off");
    switch(&mut world, 17_000, "gossip_tables", true);
    assert_eq!(due(&world, 1), Some(20_000), "three of five seconds were left");
}
