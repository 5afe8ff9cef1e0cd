//! Whether an it-chain network can store a block: a quorum of its members has to exchange votes, under one leader.

use super::explain::stage_name;
use crate::ItChain;
use crate::agreement::consensus::{REPRESENTATIVES_MIN, are_enough};
use crate::agreement::membership::{could_be_quorum, is_quorum_after};
use crate::collections::SortedSet;
use crate::ledger::block::Block;
use crate::ledger::members::Change;
use crate::message::{Stage, StateId};
use crate::node::{ClusterView, NodeId};
use crate::params::Engine;
use crate::state::State;
use crate::view::HealthStatus::{Recovering, Split, Unavailable, Working};
use crate::view::{Assessment, InFlight};

type Cluster<'a> = ClusterView<'a, ItChain>;
type Peer<'a> = (NodeId, &'a State);
/// Whether messages get from the first node to the second.
type Delivers = fn(&Cluster<'_>, NodeId, NodeId) -> bool;

pub fn assess(cluster: &Cluster<'_>, in_flight: InFlight<'_>) -> Assessment {
    let mut peers: Vec<Peer<'_>> = cluster.active().collect();
    let mut leaders = Vec::new();
    for &(node, state) in &peers {
        if serves(cluster, (node, state)) {
            leaders.push(node);
        }
    }
    let names = cluster.list(&leaders);
    let change = next_change(cluster, &peers, in_flight).filter(|_| leaders.len() < 2);
    let mut assessment = match leaders.len() {
        0 if can_recover(cluster, &mut peers, keeps_delivering) => {
            let why = "No leader has a quorum, but enough peers can choose one, at the latest when a transaction waits";
            let shows_leader = cluster.running.iter().any(|(node, state)| state.leader() == Some(*node));
            Recovering.because(if shows_leader { "A new leader is needed" } else { "A leader is needed" }, why)
        }
        // Whether they agree before that connection is closed is a race.
        0 if can_recover(cluster, &mut peers, delivers) => Split.because(
            "The network is divided",
            "A quorum needs a link that works only one way, and the peers may close it",
        ),
        0 => Unavailable.because("No transaction can commit", obstacle(cluster)),
        1 => Working.because(format!("{names} leads"), why_working(cluster, leaders[0])),
        _ => Split.because("There are separate networks", format!("{names} each lead a chain of their own")),
    };
    if let Some(change) = change {
        let is_quorum = |voters: &dyn Fn(NodeId) -> bool| is_quorum_after(cluster.rules, &change, voters);
        let members: Vec<NodeId> = change.new.iter().copied().collect();
        let why = format!("The next block makes {} the members", cluster.list(&members));
        if !members.iter().any(|leader| can_agree(cluster, *leader, &|_| true, delivers, &is_quorum)) {
            assessment = Unavailable.because("No new transaction can commit", why + ", and they have no quorum");
        } else if assessment.status == Unavailable {
            // No further round could finish, and a divided network can still elect a leader that aborts this one.
            let is_electing = cluster.active().any(|(node, state)| state.consensus.given_up.contains_key(&node));
            assessment = if is_electing && cluster.division().is_some() {
                Split.because("The network is divided", why + ", unless an election interrupts its round")
            } else {
                Recovering.because("The members are changing", why)
            };
        }
    }
    let lost = cluster.seen.has_lost_block().then(|| "A stored block is lost".to_owned());
    Assessment { lost, ..assessment }
}

/// The table may show a further leader, which has not heard of this one.
fn why_working(cluster: &Cluster<'_>, leader: NodeId) -> String {
    let mut why = format!("Enough peers follow {} to agree on blocks", cluster.roster.name(leader));
    if let Some(division) = cluster.division() {
        why = format!("{why}, although {division}");
    }
    if let Some((stale, _)) = cluster.active().find(|(node, state)| *node != leader && state.leader() == Some(*node)) {
        why = format!("{why}. {} still acts as leader, but has no quorum", cluster.roster.name(stale));
    }
    why
}

/// The change of members that is going to be stored before any new transaction.
fn next_change(cluster: &Cluster<'_>, peers: &[Peer<'_>], in_flight: InFlight<'_>) -> Option<Change> {
    let change_in = |block: &Block| {
        let is_next = peers.iter().all(|(_, it)| it.blockchain.chain.len() <= block.height);
        Change::in_block(block).filter(|_| is_next)
    };
    for &(node, state) in peers {
        // A lock outlasts its round: the peer votes for no other block, and a later leader takes this one over.
        if let Some(lock) = &state.consensus.promise.lock
            && let Some(change) = change_in(&lock.block)
            && could_lead(cluster, (node, state), peers, delivers)
        {
            return Some(change);
        }
        if let Some(round) = &state.consensus.round
            && let Some(change) = change_in(&round.block)
            && will_store(cluster, (node, state), round.id, in_flight)
        {
            return Some(change);
        }
    }
    None
}

/// Whether a peer is going to finish this round. A vote counts if it has arrived, is on its way or is yet to be cast,
/// whatever has become of its sender. A peer that has missed the proposal casts none.
fn will_store(cluster: &Cluster<'_>, (node, state): Peer<'_>, id: StateId, in_flight: InFlight<'_>) -> bool {
    let messages = in_flight().messages;
    let round_of = |peer| cluster.state(peer)?.consensus.round.as_ref().filter(|round| round.id == id);
    let awaits_proposal = |peer| messages.contains(&(id.proposer, peer, "Propose"));
    let takes_part = |peer| round_of(peer).is_some() || awaits_proposal(peer);
    let is_cast = |stage, from, to| {
        messages.contains(&(from, to, stage_name(stage)))
            || round_of(to).is_some_and(|round| round.votes(stage).contains_key(&from))
    };
    let is_quorum = |voters: &dyn Fn(NodeId) -> bool| could_be_quorum(cluster.rules, state, voters);
    let will_prevote =
        |from, to| takes_part(from) && (awaits_proposal(from) || awaits_proposal(to)) && delivers(cluster, from, to);
    let will_prepare = |peer| {
        round_of(peer).map_or(awaits_proposal(peer), |round| !round.is_prepared)
            && is_quorum(&|from| is_cast(Stage::Prevote, from, peer) || will_prevote(from, peer))
    };
    is_quorum(&|from| is_cast(Stage::PreCommit, from, node) || (delivers(cluster, from, node) && will_prepare(from)))
}

fn serves(cluster: &Cluster<'_>, (node, state): Peer<'_>) -> bool {
    let is_quorum = |voters: &dyn Fn(NodeId) -> bool| are_enough(cluster.rules, cluster.params, state, voters);
    let follows = |(_, theirs): Peer<'_>| theirs.leader() == Some(node);
    follows((node, state)) && can_agree(cluster, node, &follows, delivers, &is_quorum)
}

fn could_lead(cluster: &Cluster<'_>, (node, state): Peer<'_>, circle: &[Peer<'_>], delivers: Delivers) -> bool {
    let has_members = cluster.rules.agrees_on_members(cluster.params);
    let is_ahead =
        |(_, it): &Peer<'_>| it.network() == state.network() && it.ivm.members.epoch > state.ivm.members.epoch;
    if has_members && (!state.members().contains(&node) || circle.iter().any(is_ahead)) {
        return false;
    }
    let mut all = if has_members { state.members() } else { state.peers.table() }.clone();
    for (peer, _) in circle {
        all.insert(*peer);
    }
    let is_quorum = |voters: &dyn Fn(NodeId) -> bool| {
        if has_members {
            return all.len() >= REPRESENTATIVES_MIN && could_be_quorum(cluster.rules, state, voters);
        }
        let count = all.iter().filter(|peer| voters(**peer)).count();
        (all.len() >= REPRESENTATIVES_MIN && count >= cluster.rules.quorum(all.len()) as usize)
            || are_enough(cluster.rules, cluster.params, state, voters)
    };
    can_agree(cluster, node, &|(peer, _)| circle.iter().any(|(it, _)| *it == peer), delivers, &is_quorum)
}

/// Whether the nodes that a predicate accepts are a quorum.
type IsQuorum<'a> = &'a dyn Fn(&dyn Fn(NodeId) -> bool) -> bool;

/// Whether a quorum of the willing peers would get a leader's proposal, and each of them the prevotes of a quorum.
fn can_agree(
    cluster: &Cluster<'_>,
    leader: NodeId,
    is_willing: &dyn Fn(Peer<'_>) -> bool,
    delivers: Delivers,
    is_quorum: IsQuorum<'_>,
) -> bool {
    if cluster.params.engine == Engine::Solo {
        return true;
    }
    let mut voters = SortedSet::new();
    for &(node, state) in &cluster.running {
        if is_willing((node, state)) && delivers(cluster, leader, node) {
            voters.insert(node);
        }
    }
    let is_heard = |from, to| voters.contains(&from) && delivers(cluster, from, to);
    is_quorum(&|node| is_heard(node, leader))
        && is_quorum(&|node| is_heard(node, leader) && is_quorum(&|other| is_heard(other, node)))
}

/// It takes both directions of a link to open a connection, but only one to use it.
fn delivers(cluster: &Cluster<'_>, from: NodeId, to: NodeId) -> bool {
    let is_connected = |node, peer| cluster.state(node).is_some_and(|state| state.is_connected(peer));
    (cluster.reaches)(from, to) && ((cluster.reaches)(to, from) || (is_connected(from, to) && is_connected(to, from)))
}

/// A peer that waits in vain for another one dials it, and closes their connection if that fails.
fn keeps_delivering(cluster: &Cluster<'_>, from: NodeId, to: NodeId) -> bool {
    cluster.are_linked(from, to)
}

/// Whether a circle can choose a leader. That is a group of peers that can find each other, by dialling and by
/// exchanging their tables. It reorders the peers, so that each circle is a slice.
fn can_recover(cluster: &Cluster<'_>, peers: &mut [Peer<'_>], delivers: Delivers) -> bool {
    let seeks = |state: &State, node| {
        let gateway = &state.gateway;
        let is_known =
            [&gateway.wanted, &gateway.dialling, state.peers.table()].iter().any(|nodes| nodes.contains(&node));
        is_known && !gateway.networks.refused.contains(&node)
    };
    let (mut start, mut end) = (0, 0);
    for next in 0..peers.len() {
        let (node, state) = peers[next];
        let unplaced = end.max(next + 1);
        end = unplaced;
        for index in unplaced..peers.len() {
            let (other, theirs) = peers[index];
            if cluster.are_linked(node, other) && (seeks(state, other) || seeks(theirs, node)) {
                peers.swap(index, end);
                end += 1;
            }
        }
        if end == next + 1 {
            let circle = &peers[start..end];
            if circle.iter().any(|peer| could_lead(cluster, *peer, circle, delivers)) {
                return true;
            }
            start = end;
        }
    }
    false
}

/// Why there is no quorum, by the members of the longest chain.
fn obstacle(cluster: &Cluster<'_>) -> String {
    let has_members = cluster.rules.agrees_on_members(cluster.params);
    let (mut height, mut members) = (0, Vec::new());
    for (_, state) in cluster.active() {
        let voters = if has_members { state.members() } else { state.peers.table() };
        if (state.blockchain.chain.height(), voters.len()) >= (height, members.len()) {
            height = state.blockchain.chain.height();
            members = voters.iter().copied().collect();
        }
    }
    if members.is_empty() {
        return "No running peer is a member".to_owned();
    }
    let quorum = cluster.rules.least_quorum(members.len());
    let running = cluster.active().filter(|(node, _)| members.contains(node)).count();
    // Without a quorum of its few members, a network cannot even admit more.
    if members.len() < REPRESENTATIVES_MIN && running >= quorum {
        return format!(
            "PBFT needs {REPRESENTATIVES_MIN} members, and the network has only {}",
            cluster.list(&members)
        );
    }
    if running >= quorum && cluster.division().is_none() {
        return "Too few members know each other, until one dials another".to_owned();
    }
    if running >= quorum && running < cluster.active().count() {
        let names = cluster.list(&members);
        return format!("Only {names} may vote. A quorum is {quorum} of them, and no {quorum} can reach each other");
    }
    format!("A quorum is {quorum} of {} members, and {}", members.len(), cluster.shortage(&members, quorum))
}
