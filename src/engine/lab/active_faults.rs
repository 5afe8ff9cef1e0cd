//! Lists the faults that are active at a frame, each with the script line that reverts it.

use crate::model::Presentation;
use crate::node::{NodeId, write_duration_ms};
use crate::scenario::{Scenario, warnings, write_action};
use crate::view::ActiveFault;
use crate::world::{Action, CLOCK_NOMINAL, Machine, Status, World};

/// All active faults, cluster-wide ones first.
pub fn active_faults<P: Presentation>(scenario: &Scenario, world: &World<P>) -> Vec<ActiveFault> {
    let line = |action: &Action<P>| write_action(world, action);
    let nodes = scenario.cast(world.roster()).len();
    let mut all: Vec<ActiveFault> =
        warnings(world, nodes).into_iter().map(|words| fault(words, String::new(), String::new())).collect();
    if let Some((_, seed, until_ms)) = world.chaos() {
        let words = format!("Random faults with seed {seed}, until {}", write_duration_ms(until_ms));
        all.push(fault(words, line(&Action::Calm), String::new()));
    }
    for repeat in world.repeats() {
        let cancel = Action::Cancel { only: Some((repeat.every_ms, repeat.text.clone())) };
        let workload = fault(line(&Action::Repeat { repeat: Box::new(repeat.clone()) }), line(&cancel), String::new());
        if !all.contains(&workload) {
            all.push(workload);
        }
    }
    for ((from, to), own) in world.network().own_options() {
        let settings = own.settings().map(|(id, value)| (id.to_owned(), value.to_owned())).collect();
        all.push(with_repair(world, &Action::Link { links: vec![(from, to)], settings }));
    }
    for trap in world.network().traps() {
        all.push(with_repair(world, &Action::Trap { trap: trap.clone() }));
    }
    if world.disk_ms() > 0 {
        all.push(with_repair(world, &Action::Disk { node: None, latency_ms: Some(world.disk_ms()) }));
    }
    let is_there = |machine: &Machine<P>| machine.status() != Status::Left;
    for (node, machine) in world.machines().filter(|(_, machine)| is_there(machine)) {
        all.extend(of_machine(world, node, machine));
    }
    all
}

fn fault(words: String, undo: String, node: String) -> ActiveFault {
    ActiveFault { words, undo, node }
}

fn with_repair<P: Presentation>(world: &World<P>, action: &Action<P>) -> ActiveFault {
    let undo = action.repair().map(|repair| write_action(world, &repair));
    let node = action.subject().map(|node| world.roster().name(node).to_owned());
    fault(write_action(world, action), undo.unwrap_or_default(), node.unwrap_or_default())
}

/// The active faults of one machine.
fn of_machine<P: Presentation>(world: &World<P>, node: NodeId, machine: &Machine<P>) -> Vec<ActiveFault> {
    let name = world.roster().name(node);
    let line = |action: Action<P>| write_action(world, &action);
    let of_node = |words: String, undo: String| fault(words, undo, name.to_owned());
    let own = machine.own();
    let mut all = Vec::new();
    if own.clock != CLOCK_NOMINAL {
        all.push(with_repair(world, &Action::Clock { node, speed: own.clock }));
    }
    if own.disk_ms.is_some() {
        all.push(with_repair(world, &Action::Disk { node: Some(node), latency_ms: own.disk_ms }));
    }
    for setting in &own.params {
        let param = |setting| line(Action::ParamAt { node, setting });
        all.push(of_node(param(Some(setting.clone())), param(None)));
    }
    let (writes, envelopes) = machine
        .flushes()
        .map(|flush| flush.waiting())
        .fold((0, 0), |(w, l), (writes, envelopes)| (w + writes, l + envelopes));
    if writes + envelopes > 0 {
        let words = format!("{name}: unflushed writes: {writes}, messages waiting for them: {envelopes}");
        all.push(of_node(words, line(Action::Flush { node })));
    }
    if let Some(envelopes) = machine.crash_after() {
        all.push(with_repair(world, &Action::CrashAfter { node, envelopes }));
    }
    if machine.is_damaged() {
        let repair = Action::Corrupt { node, nth: 1 }.repair().filter(|_| machine.status() == Status::Crashed);
        let undo = repair.map(line).unwrap_or_default();
        all.push(of_node(format!("The disk of {name} is corrupted: the next start will detect it"), undo));
    }
    all
}
