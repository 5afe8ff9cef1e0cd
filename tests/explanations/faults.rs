//! Which steps are faults and repairs, and what a fault leaves in force.

use std::collections::BTreeSet;

use consensus_lab::node::NodeId;
use consensus_lab_api::erased::{Erased, Timer};
use consensus_lab_sim::network::NodeFilter;
use consensus_lab_sim::world::{Action, CLOCK_NOMINAL, Status, World};

use crate::history::{Frame, History};

/// A lasting effect of a fault.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Condition {
    Down(NodeId),
    Paused(NodeId),
    Cut(NodeId, NodeId),
    LinkOptions(NodeId, NodeId),
    Trap(&'static str, NodeFilter, NodeFilter),
    HeldTimer(NodeId, Timer),
    Clock(NodeId, u32),
    SlowDisk(Option<NodeId>, u64),
    CorruptDisk(NodeId),
    PlannedCrash(NodeId),
    RandomFaults,
    Loss(u32),
}

/// Whether the step's action is a fault. A crash in the middle of a step is none: its action is a node's event.
pub fn is_fault(frame: &Frame) -> bool {
    match &frame.step.action {
        Action::Crash { .. }
        | Action::CrashAfter { .. }
        | Action::Wipe { .. }
        | Action::Corrupt { .. }
        | Action::Leave { .. }
        | Action::Pause { .. }
        | Action::Cut { .. }
        | Action::Partition { .. }
        | Action::Drop { .. }
        | Action::Duplicate { .. }
        | Action::Delay { .. }
        | Action::Trap { .. }
        | Action::Hold { .. }
        | Action::Chaos { for_ms: 2.., .. } => true,
        Action::Clock { speed, .. } => *speed != CLOCK_NOMINAL,
        Action::Link { settings, .. } => !settings.is_empty(),
        Action::Disk { node: None, latency_ms } => latency_ms.unwrap_or(0) > 0,
        Action::Disk { latency_ms, .. } => latency_ms.unwrap_or(0) > frame.world.disk_ms(),
        _ => false,
    }
}

pub fn is_repair(frame: &Frame) -> bool {
    match &frame.step.action {
        Action::Restart { .. }
        | Action::Start { .. }
        | Action::Spare { .. }
        | Action::Resume { .. }
        | Action::Heal { .. }
        | Action::Merge
        | Action::Untrap { .. }
        | Action::Release { .. }
        | Action::Calm => true,
        Action::Clock { .. } | Action::Link { .. } | Action::Disk { .. } => !is_fault(frame),
        _ => false,
    }
}

pub fn is_fault_or_repair(frame: &Frame) -> bool {
    is_fault(frame) || is_repair(frame) || frame.step.is_cut_short
}

pub fn in_force(world: &World<Erased>) -> BTreeSet<Condition> {
    let network = world.network();
    let mut all = BTreeSet::new();
    all.extend(network.cuts().map(|(from, to)| Condition::Cut(from, to)));
    all.extend(network.own_options().map(|((from, to), _)| Condition::LinkOptions(from, to)));
    all.extend(network.traps().iter().map(|trap| Condition::Trap(trap.kind.word, trap.from, trap.to)));
    all.extend((network.options.loss > 0).then_some(Condition::Loss(network.options.loss)));
    all.extend(world.chaos().map(|_| Condition::RandomFaults));
    all.extend((world.disk_ms() > 0).then_some(Condition::SlowDisk(None, world.disk_ms())));
    for (node, machine) in world.machines() {
        all.extend(match machine.status() {
            Status::Running => None,
            Status::Paused => Some(Condition::Paused(node)),
            Status::Crashed | Status::Left => Some(Condition::Down(node)),
        });
        let held = machine.timers().filter(|(_, state)| state.held_ms.is_some());
        all.extend(held.map(|(timer, _)| Condition::HeldTimer(node, timer)));
        let own = machine.own();
        all.extend((own.clock != CLOCK_NOMINAL).then_some(Condition::Clock(node, own.clock)));
        all.extend(own.disk_ms.map(|latency_ms| Condition::SlowDisk(Some(node), latency_ms)));
        all.extend(machine.is_damaged().then_some(Condition::CorruptDisk(node)));
        all.extend(machine.crash_after().map(|_| Condition::PlannedCrash(node)));
    }
    all
}

/// What a reader takes to be in force when told of this step, even if some of it already was.
pub fn effects(history: &History, frame: &Frame) -> BTreeSet<Condition> {
    let mut after = in_force(&frame.world);
    match &frame.step.action {
        Action::Cut { links } => return links.iter().map(|&(from, to)| Condition::Cut(from, to)).collect(),
        Action::Link { links, .. } => {
            after.retain(|it| matches!(it, Condition::LinkOptions(from, to) if links.contains(&(*from, *to))));
        }
        Action::Partition { .. } => after.retain(|it| matches!(it, Condition::Cut(..))),
        Action::Wipe { node } | Action::Leave { node } => return BTreeSet::from([Condition::Down(*node)]),
        _ => after = &after - &in_force(history.world(frame.number - 1)),
    }
    after
}

/// A step that ends some effects of a fault.
pub struct Ending<'a> {
    pub frame: &'a Frame,
    /// Whether other effects stay in force.
    pub is_partial: bool,
}

/// The steps up to `until` that end effects of this fault, in order.
pub fn endings<'a>(history: &'a History, fault: &Frame, until: usize) -> Vec<Ending<'a>> {
    let mut left = effects(history, fault);
    let mut endings = Vec::new();
    for frame in history.between(fault.number, until) {
        if left.is_empty() {
            break;
        }
        // A trap for one message is the only effect that an ordinary step can end.
        if !frame.step.is_from_outside() && !matches!(fault.step.action, Action::Trap { .. }) {
            continue;
        }
        let still = &left & &in_force(&frame.world);
        if still.len() < left.len() {
            endings.push(Ending { frame, is_partial: !still.is_empty() });
        }
        left = still;
    }
    endings
}
