//! Whether a WaterCraft group shares one register. Any peer can host, so a group splits where others would stop. Only in
//! real time does a change need a majority.

use crate::WaterCraft;
use crate::collections::SortedSet;
use crate::node::{ClusterView, NodeId};
use crate::state::State;
use crate::view::Assessment;
use crate::view::HealthStatus::{Recovering, Split, Unavailable, Working};

type Cluster<'a> = ClusterView<'a, WaterCraft>;

pub fn assess(cluster: &Cluster<'_>) -> Assessment {
    let registers = Vec::from_iter(cluster.running.iter().map(|(_, state)| &state.register));
    let lost = cluster.seen.vanished.sentence(&registers, &cluster.seen.changes);
    Assessment { lost, lagging: lagging(cluster), ..with_majority(cluster, assess_hosts(cluster)) }
}

/// Adds what follows if a change needs a majority of the first members.
fn with_majority(cluster: &Cluster<'_>, assessment: Assessment) -> Assessment {
    let Some(majority) = cluster.active().map(|(_, state)| &state.majority).find(|it| it.is_needed()) else {
        return assessment;
    };
    let can_change = |(node, state): &(NodeId, &State)| {
        let peers = cluster.active().map(|(peer, _)| peer);
        state.majority.is_met_by(peers.filter(|peer| peer != node && cluster.are_linked(*node, *peer)))
    };
    let writers: Vec<NodeId> = cluster.active().filter(can_change).map(|(node, _)| node).collect();
    let need = format!("A change needs {} of the first members", majority.size());
    match cluster.division() {
        Some(division) if assessment.status == Split => {
            let writers =
                if writers.is_empty() { "no peer".to_owned() } else { format!("only {}", cluster.list(&writers)) };
            Assessment { why: format!("{division}. {need}, so {writers} can make one"), ..assessment }
        }
        _ if writers.is_empty() => {
            let members: Vec<NodeId> = cluster.roster.ids().filter(|node| majority.counts(*node)).collect();
            let why = format!("{need}, and {}", cluster.shortage(&members, majority.size()));
            Unavailable.because("No value can be changed", why)
        }
        _ => assessment,
    }
}

/// A peer's program reads the peer's own copy of the register, so it sees old values until that equals the host's.
fn lagging(cluster: &Cluster<'_>) -> Option<String> {
    let differs = |(_, state): &(NodeId, &State)| {
        let host = state.settled_host().and_then(|host| cluster.state(host));
        host.is_some_and(|host| {
            host.register.digest() != state.register.digest() && host.register.iter().ne(state.register.iter())
        })
    };
    let peers: Vec<NodeId> = cluster.active().filter(differs).map(|(node, _)| node).collect();
    let verb = if peers.len() == 1 { "has" } else { "have" };
    (!peers.is_empty()).then(|| format!("{} still {verb} other values than the host", cluster.list(&peers)))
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
