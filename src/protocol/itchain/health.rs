//! Whether an it-chain network can store a block: a quorum of its members has to exchange votes, under one leader.

use crate::ItChain;
use crate::agreement::consensus::{REPRESENTATIVES_MIN, are_enough};
use crate::agreement::membership::{could_be_quorum, is_quorum_after};
use crate::collections::SortedSet;
use crate::ledger::members::Change;
use crate::node::{ClusterView, NodeId};
use crate::params::Engine;
use crate::state::State;
use crate::view::Assessment;
use crate::view::HealthStatus::{Recovering, Split, Unavailable, Working};

type Cluster<'a> = ClusterView<'a, ItChain>;
type Peer<'a> = (NodeId, &'a State);

pub fn assess(cluster: &Cluster<'_>) -> Assessment {
    let leaders: Vec<NodeId> = cluster.active().filter(|peer| serves(cluster, *peer)).map(|(node, _)| node).collect();
    let names = cluster.list(&leaders);
    let can_recover = |circle: &Vec<Peer<'_>>| circle.iter().any(|peer| could_lead(cluster, *peer, circle));
    let assessment = match leaders.len() {
        0 if circles(cluster).iter().any(can_recover) => {
            let why = "No leader has a quorum, but enough peers can choose one, at the latest when a transaction waits";
            Recovering.because("A leader is needed", why)
        }
        0 => Unavailable.because("No transaction can commit", obstacle(cluster)),
        1 => Working.because(format!("{names} leads"), why_working(cluster, leaders[0])),
        _ => Split.because("There are separate networks", format!("{names} each lead a chain of their own")),
    };
    let assessment =
        if assessment.status.needs_repair() { assessment } else { fatal_change(cluster).unwrap_or(assessment) };
    let lost = cluster.seen.has_lost_block().then(|| "A stored block is lost".to_owned());
    Assessment { lost, ..assessment }
}

/// The table may show a further leader, which has not heard of this one.
fn why_working(cluster: &Cluster<'_>, leader: NodeId) -> String {
    let mut why = format!("Enough peers follow {} to agree on blocks", cluster.roster.name(leader));
    why.extend(cluster.division().map(|division| format!(", although {division}")));
    let stale = cluster.active().find(|(node, state)| *node != leader && state.leader() == Some(*node));
    why.extend(
        stale.map(|(node, _)| format!(". {} still acts as leader, but has no quorum", cluster.roster.name(node))),
    );
    why
}

/// A block that is being agreed comes before any new transaction, and may name members that have no quorum.
fn fatal_change(cluster: &Cluster<'_>) -> Option<Assessment> {
    let peers: Vec<Peer<'_>> = cluster.active().collect();
    let change = peers.iter().find_map(|&(node, state)| {
        let round = state.consensus.round.as_ref()?;
        let change = Change::in_block(&round.block)?;
        let is_next = peers.iter().all(|(_, it)| it.blockchain.chain.len() <= round.id.height);
        let will_pass =
            serves(cluster, (node, state)) || (round.is_prepared && could_lead(cluster, (node, state), &peers));
        (is_next && will_pass).then_some(change)
    })?;
    let is_quorum = |voters: &dyn Fn(NodeId) -> bool| is_quorum_after(cluster.rules, &change, voters);
    if change.new.iter().any(|leader| can_agree(cluster, *leader, cluster.active(), &is_quorum)) {
        return None;
    }
    let members: Vec<NodeId> = change.new.iter().copied().collect();
    let why = format!("The next block makes {} the members, and they have no quorum", cluster.list(&members));
    Some(Unavailable.because("No new transaction can commit", why))
}

fn serves(cluster: &Cluster<'_>, (node, state): Peer<'_>) -> bool {
    let is_quorum = |voters: &dyn Fn(NodeId) -> bool| are_enough(cluster.rules, cluster.params, state, voters);
    let followers = cluster.active().filter(|(_, theirs)| theirs.leader() == Some(node));
    state.leader() == Some(node) && can_agree(cluster, node, followers, &is_quorum)
}

fn could_lead(cluster: &Cluster<'_>, (node, state): Peer<'_>, circle: &[Peer<'_>]) -> bool {
    let has_members = cluster.rules.agrees_on_members(cluster.params);
    let is_ahead =
        |(_, it): &Peer<'_>| it.network() == state.network() && it.ivm.members.epoch > state.ivm.members.epoch;
    if has_members && (!state.members().contains(&node) || circle.iter().any(is_ahead)) {
        return false;
    }
    let mut all: SortedSet<NodeId> = circle.iter().map(|(peer, _)| *peer).collect();
    all.extend(if has_members { state.members() } else { state.peers.table() }.iter().copied());
    let is_quorum = |voters: &dyn Fn(NodeId) -> bool| {
        if has_members {
            return all.len() >= REPRESENTATIVES_MIN && could_be_quorum(cluster.rules, state, voters);
        }
        let count = all.iter().filter(|peer| voters(**peer)).count();
        (all.len() >= REPRESENTATIVES_MIN && count >= cluster.rules.quorum(all.len()) as usize)
            || are_enough(cluster.rules, cluster.params, state, voters)
    };
    can_agree(cluster, node, circle.iter().copied(), &is_quorum)
}

/// Whether the nodes that a predicate accepts are a quorum.
type IsQuorum<'a> = &'a dyn Fn(&dyn Fn(NodeId) -> bool) -> bool;

/// Whether a quorum of these peers would get a leader's proposal, and each of them the prevotes of a quorum.
fn can_agree<'a>(
    cluster: &Cluster<'_>,
    leader: NodeId,
    peers: impl Iterator<Item = Peer<'a>>,
    is_quorum: IsQuorum<'_>,
) -> bool {
    if cluster.params.engine == Engine::Solo {
        return true;
    }
    let voters: SortedSet<NodeId> =
        peers.map(|(node, _)| node).filter(|node| delivers(cluster, leader, *node)).collect();
    let is_heard = |from, to| voters.contains(&from) && delivers(cluster, from, to);
    is_quorum(&|node| is_heard(node, leader))
        && is_quorum(&|node| is_heard(node, leader) && is_quorum(&|other| is_heard(other, node)))
}

/// It takes both directions of a link to open a connection, but only one to use it.
fn delivers(cluster: &Cluster<'_>, from: NodeId, to: NodeId) -> bool {
    let is_connected = |node, peer| cluster.state(node).is_some_and(|state| state.is_connected(peer));
    (cluster.reaches)(from, to) && ((cluster.reaches)(to, from) || (is_connected(from, to) && is_connected(to, from)))
}

/// The groups of active peers that can find each other, by dialling and by exchanging their tables.
fn circles<'a>(cluster: &Cluster<'a>) -> Vec<Vec<Peer<'a>>> {
    let seeks = |state: &State, node| {
        let gateway = &state.gateway;
        let is_known =
            [&gateway.wanted, &gateway.dialling, state.peers.table()].iter().any(|nodes| nodes.contains(&node));
        is_known && !gateway.networks.refused.contains(&node)
    };
    let mut left: Vec<Peer<'a>> = cluster.active().collect();
    let mut circles = Vec::new();
    while let Some(first) = left.pop() {
        let mut circle = vec![first];
        let mut next = 0;
        while let Some(&(node, state)) = circle.get(next) {
            circle.extend(left.extract_if(.., |(other, theirs)| {
                cluster.are_linked(node, *other) && (seeks(state, *other) || seeks(theirs, node))
            }));
            next += 1;
        }
        circles.push(circle);
    }
    circles
}

/// Why there is no quorum, by the members of the longest chain.
fn obstacle(cluster: &Cluster<'_>) -> String {
    let has_members = cluster.rules.agrees_on_members(cluster.params);
    let voters = |state: &State| if has_members { state.members().clone() } else { state.peers.table().clone() };
    let latest = cluster.active().max_by_key(|(_, state)| (state.blockchain.chain.height(), voters(state).len()));
    let members: Vec<NodeId> = latest.iter().flat_map(|(_, state)| voters(state)).collect();
    if members.is_empty() {
        return "No running peer is a member".to_owned();
    }
    if members.len() < REPRESENTATIVES_MIN {
        return format!(
            "PBFT needs {REPRESENTATIVES_MIN} members, and the network has only {}",
            cluster.list(&members)
        );
    }
    let quorum = cluster.rules.least_quorum(members.len());
    let running = cluster.active().filter(|(node, _)| members.contains(node)).count();
    if running >= quorum && cluster.division().is_none() {
        return "Too few members know each other, until one dials another".to_owned();
    }
    if running >= quorum && running < cluster.active().count() {
        let names = cluster.list(&members);
        return format!("Only {names} may vote. A quorum is {quorum} of them, and no {quorum} can reach each other");
    }
    format!("A quorum is {quorum} of {} members, and {}", members.len(), cluster.shortage(&members, quorum))
}
