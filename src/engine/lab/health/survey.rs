//! Shows a world to its protocol for an assessment, as it is or as it would be after some repairs.

use std::cell::OnceCell;

use crate::model::Presentation;
use crate::network::{Envelope, Payload};
use crate::node::{ClusterView, NodeId};
use crate::timeline::Cursor;
use crate::view::{Assessment, HealthStatus, Scheduled};
use crate::world::Status;

/// A loss of 100%, in parts per million. Such a link counts as cut.
const TOTAL_LOSS: u32 = 1_000_000;

/// A repair that is only supposed.
pub enum Repair<P: Presentation> {
    Heal,
    Resume(NodeId),
    /// With the state in which the node would start.
    Restart(NodeId, P::State),
}

/// `None` if the protocol does not assess its cluster.
pub fn assess<P: Presentation>(here: &Cursor<P>, repairs: &[Repair<P>]) -> Option<Assessment> {
    let (world, network) = (here.world(), here.world().network());
    let mut states: Vec<Option<&P::State>> = world.machines().map(|(_, machine)| machine.state()).collect();
    let mut active: Vec<bool> = world.machines().map(|(_, machine)| machine.status() == Status::Running).collect();
    let mut is_healed = false;
    for repair in repairs {
        match repair {
            Repair::Heal => is_healed = true,
            Repair::Resume(node) => active[node.index()] = true,
            Repair::Restart(node, state) => {
                active[node.index()] = true;
                states[node.index()] = Some(state);
            }
        }
    }
    let is_active = |node: NodeId| active.get(node.index()) == Some(&true);
    let may_lose_all = network.options.loss >= TOTAL_LOSS || network.own_options().next().is_some();
    let loses_all = |from, to| may_lose_all && from != to && network.options_on((from, to)).loss >= TOTAL_LOSS;
    let arrives = |from, to| is_active(to) && (is_healed || network.is_up(from, to));
    let reaches = |from, to| is_active(from) && arrives(from, to) && !loses_all(from, to);
    let arrival = |it: &Envelope<P::Message>| match &it.content {
        Payload::Message(message) if arrives(it.from, it.to) => Some((it.from, it.to, P::kind(message))),
        _ => None,
    };
    let cluster = ClusterView {
        running: world.roster().ids().zip(states).filter_map(|(node, state)| Some((node, state?))).collect(),
        reaches: &reaches,
        seen: here.seen(),
        roster: world.roster(),
        rules: world.rules(),
        params: world.params(),
        since: None,
        groups: OnceCell::new(),
    };
    let why_idle = if cluster.running.is_empty() { "Every node is down" } else { "Every node is paused or down" };
    let scheduled = || Scheduled {
        messages: network.envelopes().filter_map(arrival).collect(),
        timeouts: world.timers().map(|(_, _, node, _)| node).filter(|node| is_active(*node)).collect(),
    };
    let assessment = P::health(cluster, &scheduled);
    if active.contains(&true) {
        return assessment;
    }
    Some(Assessment { lost: assessment?.lost, ..HealthStatus::Unavailable.because("No node is running", why_idle) })
}
