//! WaterCraft's invariants and convergence properties, and the observer that records the history they need.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::{SortedMap, SortedSet};
use crate::node::{Answer, ClusterView, Connection, Finding, NodeId, Property, Requirement, Sometimes};

use super::WaterCraft;
use super::addresses::address::WAIT_ROUNDS_MAX;
use super::addresses::redial::REDIAL_TICKS;
use super::message::{KEYS_MAX, Request};
use super::note::Note;
use super::params::Params;
use super::state::{Role, State};
use super::users::held::Held;
use super::versions::counted::Counted;
use super::versions::undone::Changes;
use super::versions::vanished::Vanished;

/// The number of STEPs to converge after one fault. Measured: losing the host takes up to 5, and healing a partition up
/// to 7, because redialling runs every 5. For several hosts in a row, see [`size_allowance_ms`].
const SETTLE_STEPS: u64 = 8;
/// The extra STEPs after a long outage: addresses have been backed off, and the longest redial interval may have just
/// begun when the network recovers.
const BACKOFF_STEPS_MAX: u64 = (WAIT_ROUNDS_MAX as u64 - 1) * REDIAL_TICKS as u64;

pub static PROPERTIES: &[Property<WaterCraft>] = &[
    Property {
        id: "one_host",
        title: "One host",
        help: "All nodes of a network that reach each other have the same host. Assumes that the host has a \
               direct link to each of them.",
        demand: Requirement::Eventually(&settle_ms),
        check: &one_host,
    },
    Property {
        id: "full_tables",
        title: "Full tables",
        help: "Every node knows exactly the running nodes of its network that reach it. Nodes without a direct \
               link to the host, and that host, are exempt.",
        demand: Requirement::Eventually(&settle_ms),
        check: &full_tables,
    },
    Property {
        id: "no_deaf_pair",
        title: "No deaf pair",
        help: "Two nodes that know each other use the same connection.",
        demand: Requirement::Eventually(&settle_ms),
        check: &no_deaf_pair,
    },
    Property {
        id: "known_host",
        title: "The host is known",
        help: "A node’s host is either itself or a node that it knows.",
        demand: Requirement::Always,
        check: &known_host,
    },
    Property {
        id: "same_register",
        title: "The same register",
        help: "Every node that can reach its host has the same register as the host.",
        demand: Requirement::Eventually(&settle_ms),
        check: &same_register,
    },
    Property {
        id: "no_lost_key",
        title: "No key is lost",
        help: "A running node never loses a key of its register, whichever node becomes host, unless the register \
               is full or a client has deleted that key since.",
        demand: Requirement::Always,
        check: &no_lost_key,
    },
    Property {
        id: "no_undone_change",
        title: "No change is undone",
        help: "A running node that has a confirmed set or deletion never goes back to an older value, unless clients have \
               set that value more than once.",
        demand: Requirement::Always,
        check: &no_undone_change,
    },
    Property {
        id: "updates_count_once",
        title: "Updates count once",
        help: "No value has an appended word more often than it was requested. No confirmed word is lost, unless its \
               key is set or deleted, or a host decides without knowing of another’s decision.",
        demand: Requirement::Always,
        check: &updates_count_once,
    },
];

/// What a search must reach to have tested these properties.
pub const SOMETIMES: &[Sometimes<WaterCraft>] = &[
    Sometimes::new("known_host", "some node is host", &has_host),
    Sometimes::new("no_lost_key", "some node has a key", &has_key),
    Sometimes::new("no_undone_change", "a confirmed change replaces a value", &has_replaced_value),
];

fn has_host(cluster: &ClusterView<'_, WaterCraft>) -> bool {
    cluster.running.iter().any(|(node, state)| state.role(*node) == Role::Host)
}

fn has_key(cluster: &ClusterView<'_, WaterCraft>) -> bool {
    cluster.seen.registers.iter().any(|register| !register.is_empty())
}

fn has_replaced_value(cluster: &ClusterView<'_, WaterCraft>) -> bool {
    cluster.seen.changes.has_replaced
}

/// Tracks which nodes have ever met, directly or transitively. The properties apply only within these groups, because
/// networks that were never joined are not a split brain. Also watches each register for lost keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Met {
    /// For each node id, the smallest id in its network.
    network: Vec<NodeId>,
    /// The digest of each node's peer table when it was last observed.
    seen: SortedMap<NodeId, u64>,
    /// For each node id, its entries and their digest when it was last observed; empty while the node is down.
    registers: Vec<Held>,
    /// The first key that a running node lost.
    lost_key: Option<(NodeId, String)>,
    pub(crate) changes: Changes,
    counted: Counted,
    #[serde(skip)]
    pub(crate) vanished: Vanished,
}

impl Met {
    /// Merges a node's network with those of its peers, and compares its register with the previous one.
    pub fn look(&mut self, node: NodeId, state: &State) {
        self.watch_register(node, &state.register);
        if self.seen.insert(node, state.peers_digest()) == Some(state.peers_digest()) {
            return;
        }
        for (peer, known) in state.peers() {
            if !known.is_stranger && self.network(peer) != self.network(node) {
                self.join(node, peer);
            }
        }
    }

    pub(crate) fn ask(&mut self, node: NodeId, request: &Request) {
        self.changes.ask(node, request, self.registers.get(node.index()));
        self.counted.ask(request);
    }

    pub(crate) fn answer(&mut self, node: NodeId, request: &Request, answer: &Answer) {
        self.changes.answer(node, request, answer);
        self.counted.answer(node, request, answer);
    }

    /// Forgets the register of a node that has stopped. It is not on disk, so the node restarts without it.
    pub(crate) fn forget_register(&mut self, node: NodeId) {
        self.changes.end(node);
        self.counted.end(node);
        if let Some(register) = self.registers.get_mut(node.index()) {
            let stopped = std::mem::take(register);
            self.vanished.add(&stopped, &self.registers, &self.changes);
        }
    }

    fn watch_register(&mut self, node: NodeId, register: &Held) {
        while self.registers.len() <= node.index() {
            self.registers.push(Held::default());
        }
        let before = &mut self.registers[node.index()];
        if before.digest() == register.digest() {
            return;
        }
        // Sharing the node's register would make the node copy all of it for each change.
        let lost = self.changes.compare(node, Arc::make_mut(&mut before.entries), &register.entries);
        if self.lost_key.is_none() && (register.has_versions() || register.len() < KEYS_MAX) {
            self.lost_key = lost.map(|key| (node, key));
        }
        before.digest = register.digest();
        self.counted.look(node, register, |key, value| self.changes.was_asked(key, value));
        self.vanished.forget_found(register, &self.changes);
    }

    /// The representative of a node's network.
    fn network(&self, node: NodeId) -> NodeId {
        self.network.get(node.index()).copied().unwrap_or(node)
    }

    fn join(&mut self, one: NodeId, other: NodeId) {
        for next in self.network.len()..=one.index().max(other.index()) {
            self.network.extend(u16::try_from(next).map(NodeId));
        }
        let (one_network, other_network) = (self.network(one), self.network(other));
        let (joined, larger) = (one_network.min(other_network), one_network.max(other_network));
        self.network.iter_mut().filter(|network| **network == larger).for_each(|network| *network = joined);
    }
}

pub fn settle_ms(params: &Params) -> u64 {
    (SETTLE_STEPS + BACKOFF_STEPS_MAX) * u64::from(params.step_ms)
}

/// A member that is cut off tries the nodes that outrank it one by one, and leaves each at the first tick after its ping
/// timeout. Redialling goes on meanwhile, so only the time beyond the longest backoff is added.
pub fn size_allowance_ms(params: &Params, property: usize, nodes: usize) -> u64 {
    if !matches!(PROPERTIES[property].demand, Requirement::Eventually(_)) {
        return 0;
    }
    let steps_per_host = u64::from(params.ping_timeout_tenths) / 10 + 1;
    let steps = steps_per_host * nodes.saturating_sub(1) as u64;
    steps.saturating_sub(BACKOFF_STEPS_MAX) * u64::from(params.step_ms)
}

/// Groups the nodes that can reach each other and have met. Paused nodes are excluded.
fn networks(cluster: &ClusterView<'_, WaterCraft>) -> Vec<Vec<NodeId>> {
    let mut networks = Vec::new();
    for group in cluster.groups() {
        let mut left = group.clone();
        left.retain(|node| (cluster.reaches)(*node, *node));
        while let Some(first) = left.iter().map(|node| cluster.seen.network(*node)).min() {
            let others = left.extract_if(.., |node| cluster.seen.network(*node) != first).collect();
            networks.push(std::mem::replace(&mut left, others));
        }
    }
    networks
}

/// Whether all running nodes follow one of them and are linked to it. That is the usual case, and much cheaper to check
/// than it is to compute the one network that it implies.
fn is_united(cluster: &ClusterView<'_, WaterCraft>) -> bool {
    let Some(host) = cluster.running.first().and_then(|(_, state)| state.settled_host()) else { return false };
    let network = cluster.seen.network(host);
    let follows =
        |(node, state): &(NodeId, &State)| state.settled_host() == Some(host) && cluster.seen.network(*node) == network;
    let is_linked = |(node, _): &(NodeId, &State)| (cluster.reaches)(host, *node) && (cluster.reaches)(*node, host);
    cluster.state(host).is_some() && cluster.running.iter().all(follows) && cluster.running.iter().all(is_linked)
}

/// The group from [`networks`] that contains `node`.
fn network_of(cluster: &ClusterView<'_, WaterCraft>, node: NodeId) -> Vec<NodeId> {
    let group = cluster.groups().iter().find(|group| group.binary_search(&node).is_ok());
    let network = cluster.seen.network(node);
    let is_in = |other: &NodeId| cluster.seen.network(*other) == network && (cluster.reaches)(*other, *other);
    group.into_iter().flatten().copied().filter(is_in).collect()
}

/// The pairs of a host and a node of its network that have no direct link. Pings and lists are not relayed, so such a
/// node repeatedly learns of the host from others and then times out on it.
fn missing_links<'a>(
    cluster: &'a ClusterView<'_, WaterCraft>,
    network: &'a [NodeId],
) -> impl Iterator<Item = (NodeId, NodeId)> + 'a {
    let hosts = network.iter().filter(|node| is_host(cluster, **node));
    let pairs = hosts.flat_map(move |host| network.iter().map(move |node| (*host, *node)));
    pairs.filter(|(host, node)| !(cluster.reaches)(*host, *node) || !(cluster.reaches)(*node, *host))
}

fn is_host(cluster: &ClusterView<'_, WaterCraft>, node: NodeId) -> bool {
    cluster.state(node).is_some_and(|state| state.role(node) == Role::Host)
}

fn one_host(cluster: &ClusterView<'_, WaterCraft>) -> Finding<WaterCraft> {
    // Without outside events, networks only grow, so a violation persists until a node involved in it changes.
    if let Some((node, before @ Finding::Broken { why, .. })) = cluster.since
        && !is_host(cluster, node)
    {
        match why {
            Note::TwoHosts { one, other, .. } if node != *one && node != *other => return before.clone(),
            Note::HasNoHost(one) if node != *one => return before.clone(),
            _ => {}
        }
    }
    if is_united(cluster) {
        return Finding::Holds;
    }
    let mut finding = Finding::Holds;
    for network in networks(cluster) {
        let Some(violation) = host_violation(cluster, &network) else { continue };
        let Some((host, node)) = missing_links(cluster, &network).next() else { return violation };
        finding = Finding::Unchecked { why: Note::NoDirectLink { host, node } };
    }
    finding
}

fn host_violation(cluster: &ClusterView<'_, WaterCraft>, network: &[NodeId]) -> Option<Finding<WaterCraft>> {
    let hosts = || network.iter().filter_map(|node| Some((*node, cluster.state(*node)?.settled_host())));
    let (one, one_host) = hosts().next()?;
    if let Some((other, other_host)) = hosts().find(|(_, host)| *host != one_host) {
        let why = Note::TwoHosts { one, one_host, other, other_host };
        return Some(Finding::Broken { why, cells: vec![(one, "host"), (other, "host")] });
    }
    let why = match one_host {
        Some(host) if network.contains(&host) => return None,
        Some(host) => Note::GoneHost { node: one, host },
        None => Note::HasNoHost(one),
    };
    Some(Finding::Broken { why, cells: vec![(one, "host")] })
}

fn full_tables(cluster: &ClusterView<'_, WaterCraft>) -> Finding<WaterCraft> {
    let all = Vec::from_iter(cluster.running.iter().map(|(node, _)| *node));
    let is_one_network = is_united(cluster);
    if is_one_network && cluster.running.iter().all(|(_, state)| **state.listed() == *all) {
        return Finding::Holds;
    }
    let wrong = |network: &[NodeId], exempt: &[NodeId], node: NodeId| {
        let listed = cluster.state(node)?.listed();
        if **listed == *network || exempt.binary_search(&node).is_ok() {
            return None;
        }
        let (missing, extra) = (without(&without(network, listed), exempt), without(listed, network));
        let is_wrong = !missing.is_empty() || !extra.is_empty();
        let why = Note::WrongTable { node, missing, extra };
        is_wrong.then(|| Finding::Broken { why, cells: vec![(node, "knows")] })
    };
    let exempt_in = |network: &[NodeId]| {
        let exempt: SortedSet<NodeId> = missing_links(cluster, network).flat_map(|(host, node)| [host, node]).collect();
        exempt.iter().copied().collect::<Vec<_>>()
    };
    // Fast path: a table that was wrong is usually still wrong.
    if let Some((_, Finding::Broken { why: Note::WrongTable { node, .. }, .. })) = cluster.since {
        let network = if is_one_network { all } else { network_of(cluster, *node) };
        if let Some(still) = wrong(&network, &exempt_in(&network), *node) {
            return still;
        }
    }
    let find = |network: Vec<NodeId>| {
        let exempt = exempt_in(&network);
        network.iter().find_map(|node| wrong(&network, &exempt, *node))
    };
    networks(cluster).into_iter().find_map(find).unwrap_or(Finding::Holds)
}

/// The elements of `list` that are not in the sorted slice `other`.
fn without(list: &[NodeId], other: &[NodeId]) -> Vec<NodeId> {
    list.iter().copied().filter(|node| other.binary_search(node).is_err()).collect()
}

fn no_deaf_pair(cluster: &ClusterView<'_, WaterCraft>) -> Finding<WaterCraft> {
    // The first deaf pair between `node` and a peer with an id of at least `from`.
    let first = |node, state: &State, from| {
        let mut peers = state.peers().filter(|(other, _)| *other >= from);
        peers.find_map(|(other, peer)| deaf_pair(cluster, (node, peer.connection), other))
    };
    let deaf = match cluster.since {
        // Only the pairs of the changed node need checking.
        Some((node, Finding::Holds)) => cluster.state(node).and_then(|state| first(node, state, NodeId(0))),
        Some((node, Finding::Broken { why: Note::DeafPair { one, other }, .. })) if node != *one && node != *other => {
            Some((*one, *other))
        }
        _ => cluster.running.iter().find_map(|(node, state)| first(*node, state, *node)),
    };
    match deaf {
        None => Finding::Holds,
        Some((one, other)) => {
            let why = Note::DeafPair { one, other };
            let cell = |node, peer| {
                let has_second = cluster.state(node).and_then(|state| state.peer(peer)?.second).is_some();
                (node, if has_second && !cluster.rules.hears_both() { "deaf" } else { "knows" })
            };
            Finding::Broken { why, cells: vec![cell(one, other), cell(other, one)] }
        }
    }
}

/// Returns the pair if the two nodes know and can reach each other but use different connections. `mine` is the
/// connection that `one` uses.
fn deaf_pair(
    cluster: &ClusterView<'_, WaterCraft>,
    (one, mine): (NodeId, Option<Connection>),
    other: NodeId,
) -> Option<(NodeId, NodeId)> {
    let theirs = cluster.state(other)?.peer(one)?.connection;
    let is_shared = mine.is_some() && mine == theirs;
    let reaches = || (cluster.reaches)(one, other) && (cluster.reaches)(other, one);
    (!is_shared && reaches()).then(|| (one.min(other), one.max(other)))
}

fn known_host(cluster: &ClusterView<'_, WaterCraft>) -> Finding<WaterCraft> {
    let does_not_know = |node: NodeId, state: &State| state.role(node) == Role::Member && !state.knows(state.host);
    let found = match cluster.since {
        // Only the changed node needs checking.
        Some((node, Finding::Holds)) => {
            cluster.state(node).map(|state| (node, state)).filter(|it| does_not_know(it.0, it.1))
        }
        _ => cluster.running.iter().copied().find(|it| does_not_know(it.0, it.1)),
    };
    match found {
        None => Finding::Holds,
        Some((node, state)) => {
            let why = Note::UnknownHost { node, host: state.host };
            Finding::Broken { why, cells: vec![(node, "host"), (node, "knows")] }
        }
    }
}

fn same_register(cluster: &ClusterView<'_, WaterCraft>) -> Finding<WaterCraft> {
    let differs = |node: NodeId, state: &State| {
        let host = state.settled_host().filter(|host| *host != node)?;
        let theirs = cluster.state(host)?;
        let reaches = || (cluster.reaches)(node, host) && (cluster.reaches)(host, node);
        (state.register.digest() != theirs.register.digest() && reaches()).then_some((node, host))
    };
    let found = match cluster.since {
        // Neither node has changed since the last check.
        Some((changed, before @ Finding::Broken { why: Note::OtherRegister { node, host }, .. }))
            if changed != *node && changed != *host =>
        {
            return before.clone();
        }
        // A change at a member affects only the comparison with its own host.
        Some((node, Finding::Holds)) if cluster.state(node).is_none_or(|state| state.role(node) != Role::Host) => {
            cluster.state(node).and_then(|state| differs(node, state))
        }
        _ => cluster.running.iter().find_map(|(node, state)| differs(*node, state)),
    };
    match found {
        None => Finding::Holds,
        Some((node, host)) => {
            let why = Note::OtherRegister { node, host };
            Finding::Broken { why, cells: vec![(node, "register"), (host, "register")] }
        }
    }
}

fn no_undone_change(cluster: &ClusterView<'_, WaterCraft>) -> Finding<WaterCraft> {
    match cluster.seen.changes.undone.clone() {
        None if cluster.seen.changes.is_incomplete => Finding::Unchecked { why: Note::TooManyChanges },
        None => Finding::Holds,
        Some((node, key)) => Finding::Broken { why: Note::UndoneChange { node, key }, cells: vec![(node, "register")] },
    }
}

fn updates_count_once(cluster: &ClusterView<'_, WaterCraft>) -> Finding<WaterCraft> {
    match cluster.seen.counted.violation() {
        None if cluster.seen.changes.is_incomplete => Finding::Unchecked { why: Note::TooManyChanges },
        None => Finding::Holds,
        Some((node, key)) => {
            Finding::Broken { why: Note::MiscountedUpdate { node, key }, cells: vec![(node, "register")] }
        }
    }
}

fn no_lost_key(cluster: &ClusterView<'_, WaterCraft>) -> Finding<WaterCraft> {
    match cluster.seen.lost_key.clone() {
        None if cluster.seen.changes.is_incomplete => Finding::Unchecked { why: Note::TooManyChanges },
        None => Finding::Holds,
        Some((node, key)) => Finding::Broken { why: Note::LostKey { node, key }, cells: vec![(node, "register")] },
    }
}
