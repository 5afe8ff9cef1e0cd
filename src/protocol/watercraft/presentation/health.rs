//! Whether a WaterCraft group shares one register. Any peer can host, so a group splits where others would stop.

use crate::WaterCraft;
use crate::collections::SortedSet;
use crate::node::{ClusterView, NodeId};
use crate::state::State;
use crate::view::Assessment;
use crate::view::HealthStatus::{Recovering, Split, Working};

type Cluster<'a> = ClusterView<'a, WaterCraft>;

pub fn assess(cluster: &Cluster<'_>) -> Assessment {
    Assessment { lost: cluster.seen.vanished.sentence(), ..assess_hosts(cluster) }
}

fn assess_hosts(cluster: &Cluster<'_>) -> Assessment {
    let followed: SortedSet<NodeId> = cluster.active().filter_map(|(_, state)| state.settled_host()).collect();
    let is_host = |(node, state): &(NodeId, &State)| state.settled_host() == Some(*node);
    let hosts: Vec<NodeId> = cluster.active().filter(is_host).map(|(node, _)| node).collect();
    let names = cluster.list(&hosts);
    let are_linked = hosts.iter().all(|host| cluster.active().all(|(node, _)| cluster.are_linked(*host, node)));
    let is_agreed = hosts.len() == 1 && followed.len() == 1;
    let strangers = strangers(cluster);
    // A peer that is still joining may outrank the host, and then needs its own links.
    let is_settled = cluster.active().all(|(_, state)| state.settled_host().is_some());
    if !(is_agreed && are_linked && is_settled && strangers.is_none())
        && let Some(division) = cluster.division()
    {
        let headline = match hosts.len() {
            0 | 1 => "The group is divided".into(),
            // A peer that reaches both sides may still carry values across, or reunite them.
            _ if strangers.is_none() => format!("{names} each act as host"),
            _ => format!("{names} each host a group"),
        };
        return Split.because(headline, format!("{division}, so their values can differ"));
    }
    if let Some((one, other)) = strangers {
        let why =
            format!("The groups of {} do not know each other, until one dials the other", cluster.list(&[one, other]));
        return Split.because("There are separate groups", why);
    }
    match hosts.len() {
        0 if followed.is_empty() => {
            Recovering.because("There is no host yet", "A peer that finds no host should become one")
        }
        0 => Recovering.because("The host is gone", "The next peer should take over once it notices"),
        1 if is_agreed && !is_settled => Working.because(
            format!("{names} is the host"),
            format!("The peers that have joined get their values from {names}"),
        ),
        1 if is_agreed => {
            Working.because(format!("{names} is the host"), format!("Every running peer gets its values from {names}"))
        }
        1 => Recovering.because(format!("{names} takes over"), format!("Not every peer follows {names} yet")),
        _ => Recovering
            .because("There is more than one host", format!("{names} can reach each other, so only one should remain")),
    }
}

/// Two peers that no chain of running peers connects, each of which could dial the next.
fn strangers(cluster: &Cluster<'_>) -> Option<(NodeId, NodeId)> {
    let mut left: Vec<(NodeId, &State)> = cluster.active().collect();
    let first = left.pop()?;
    let mut found = vec![first];
    let knows = |state: &State, node| state.knows(node) || state.addresses.contains(node);
    while let Some((node, state)) = found.pop() {
        found.extend(left.extract_if(.., |(other, theirs)| {
            (knows(state, *other) || knows(theirs, node)) && cluster.are_linked(node, *other)
        }));
    }
    left.first().map(|(other, _)| (*other, first.0))
}
