//! Decides whether a fault explains why a node has not heard from another.
//!
//! A caption is written for every table, so it cannot afford a rerun. It names a fault only if the steps leave no other
//! explanation: the node is known to wait for that peer, and nothing else has kept the peer's messages from it.

use super::collect::Replayed;
use super::statement::Absence;
use crate::erased::Erased;
use crate::model::Model;
use crate::network::Cause;
use crate::node::NodeId;
use crate::world::{Status, World};

type Timer = <Erased as Model>::Timer;

/// One message may restart a timer that waits for somebody else, as each answer does in a round. So this many in a row must.
const RESTARTS_MIN: usize = 2;

/// The timers of a node, each with the time at which it is due.
pub(super) type Timers = Vec<(Timer, u64)>;

pub(super) fn timers_of(world: &World<Erased>, node: Option<NodeId>) -> Timers {
    let machine = node.and_then(|node| world.machine(node));
    machine.into_iter().flat_map(|it| it.timers()).map(|(timer, state)| (timer, state.due_ms)).collect()
}

/// The peer that a timer watches. Either the node has set it when it answered that peer and wrote to nobody else, or that
/// peer's messages have kept restarting it. A periodic tick watches nobody, whatever its handler then checks.
pub(super) fn watched(steps: &[Replayed], node: NodeId, timer: &Timer) -> Option<NodeId> {
    let due_ms = |it: &Replayed| it.timers.iter().find(|(own, _)| own == timer).map(|(_, due_ms)| *due_ms);
    let sender = |it: &Replayed| it.step.envelope.as_ref().map(|envelope| envelope.from);
    let own = || steps.iter().rev().filter(|it| it.step.node == Some(node));
    let changes = || own().zip(own().skip(1)).filter(|(after, before)| due_ms(after) != due_ms(before));
    let (last, _) = changes().next()?;
    let peer = sender(last)?;
    let lost = last.step.lost.iter().map(|(envelope, _)| envelope);
    let receivers = Vec::from_iter(last.sent.iter().chain(lost).map(|envelope| envelope.to));
    let is_answer = !receivers.is_empty() && receivers.iter().all(|to| *to == peer);
    let restarts = changes().take_while(|(after, before)| due_ms(before).is_some() && sender(after) == Some(peer));
    (is_answer || restarts.take(RESTARTS_MIN).count() == RESTARTS_MIN).then_some(peer)
}

/// Those of the nodes that `node` misses which a fault has silenced. `steps` lead up to `world`.
pub(super) fn absent(
    steps: &[Replayed],
    world: &World<Erased>,
    node: NodeId,
    is_missed: &dyn Fn(NodeId) -> bool,
) -> Vec<(NodeId, Absence)> {
    let mut absent = Vec::new();
    for (peer, machine) in world.machines().filter(|(peer, _)| *peer != node && is_missed(*peer)) {
        let why = match machine.status() {
            Status::Running if world.network().is_up(peer, node) => continue,
            Status::Running => Absence::CutOff,
            Status::Paused => Absence::Paused,
            _ => Absence::Down,
        };
        let is_other = |cause| match cause {
            Cause::Cut => why != Absence::CutOff,
            Cause::Trapped | Cause::ByHand | Cause::Random | Cause::Full => true,
            _ => false,
        };
        if !losses_since_heard(steps, peer, node).any(is_other) {
            absent.push((peer, why));
        } else if !world.network().is_up(peer, node) && losses_since_heard(steps, peer, node).all(|it| it == Cause::Cut)
        {
            // It went down behind a cut.
            absent.push((peer, Absence::CutOff));
        }
    }
    absent
}

/// Why the messages from `peer` were lost since `node` has last received one.
fn losses_since_heard(steps: &[Replayed], peer: NodeId, node: NodeId) -> impl Iterator<Item = Cause> {
    let steps = steps.iter().rev().map(|it| &it.step);
    let silence = steps
        .take_while(move |step| step.node != Some(node) || step.envelope.as_ref().is_none_or(|it| it.from != peer));
    silence.flat_map(|step| &step.lost).filter(move |(it, _)| (it.from, it.to) == (peer, node)).map(|(_, cause)| *cause)
}
