//! Whether a broadcast reaches every running node. Under a consensus layer, that layer judges instead.

use std::cell::OnceCell;

use crate::adapter::null_sink::NullSink;
use crate::adapter::socketed::Socketed;
use crate::net::{Net, NetStatus};
use crate::node::{ClusterView, NodeId};
use crate::observer::Audience;
use crate::properties::inner_view;
use crate::view::HealthStatus::{Recovering, Split, Unavailable, Working};
use crate::view::{Assessment, Describe, Fields, InFlight};

pub fn assess<P: Describe>(cluster: &ClusterView<'_, Socketed<P>>, in_flight: InFlight<'_>) -> Option<Assessment> {
    let deaf: Vec<NodeId> = cluster.active().filter(|(_, state)| is_deaf(&state.net)).map(|(node, _)| node).collect();
    if P::KEY == NullSink::KEY {
        return Some(assess_sockets(cluster, &deaf));
    }
    let reaches =
        |from, to| (cluster.reaches)(from, to) && (from == to || !(deaf.contains(&from) || deaf.contains(&to)));
    P::HEALTH(&ClusterView { reaches: &reaches, groups: OnceCell::new(), ..inner_view(cluster) }, in_flight)
}

fn is_deaf(net: &Net) -> bool {
    let (_, is_stalled) = net.sink();
    is_stalled || net.status() != NetStatus::Listening
}

fn assess_sockets<P: Describe>(cluster: &ClusterView<'_, Socketed<P>>, deaf: &[NodeId]) -> Assessment {
    let active: Vec<NodeId> = cluster.active().map(|(node, _)| node).collect();
    if active.len() < 2 {
        return Unavailable.because("There is nobody to send to", format!("Only {} is running", cluster.list(&active)));
    }
    if let Some(division) = cluster.division() {
        return Split.because("The network is divided", format!("{division}, so a broadcast may miss some nodes"));
    }
    if !deaf.is_empty() {
        let why =
            format!("Nothing is delivered at {}, where the sink is stalled or the module stopped", cluster.list(deaf));
        return Split.because("Not every node is listening", why);
    }
    let strangers = cluster.seen.net.strangers_among(&active);
    if !strangers.is_empty() {
        let why = format!("No running node introduces {} to {}", cluster.list(&strangers), cluster.list(&active[..1]));
        return Split.because("There are separate networks", why);
    }
    for Audience { id, waiting, .. } in cluster.seen.net.audiences.iter().filter(|audience| !audience.is_orphaned) {
        let copies = cluster.active().flat_map(|(_, state)| state.net.broadcasts());
        let is_hindered =
            copies.filter(|it| it.id == *id).any(|it| it.unacked > 0 || active.len() < cluster.roster.len());
        let missing: Vec<NodeId> = active.iter().copied().filter(|node| waiting.contains(node)).collect();
        if is_hindered && !missing.is_empty() {
            let why = format!(
                "The broadcast of {} has yet to reach {}",
                cluster.roster.name(id.source),
                cluster.list(&missing)
            );
            return Recovering.because("A broadcast is incomplete", why);
        }
    }
    let mut why = format!("{} can reach each other", cluster.list(&active));
    let away: Vec<NodeId> = cluster.roster.ids().filter(|node| !active.contains(node)).collect();
    if !away.is_empty() {
        why += &format!(", and carry on without {}", cluster.list(&away));
    }
    let restarted = cluster.active().filter(|(_, state)| state.net.has_broadcasts_before_restart());
    let restarted: Vec<NodeId> = restarted.map(|(node, _)| node).collect();
    if !restarted.is_empty() {
        why += &format!(". What {} had before restarting is not delivered twice", cluster.list(&restarted));
    }
    Working.because("Messages get through", why)
}
