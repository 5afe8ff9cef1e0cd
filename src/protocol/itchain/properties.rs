//! it-chain's safety and liveness properties, and the observer that records the history they need.

use serde::{Deserialize, Serialize};

use crate::collections::{SortedMap, SortedSet};
use crate::node::{Answer, ClusterView, Finding, NodeId, Observation, Property, Requirement, Sometimes};

use super::ItChain;
use super::agreement::consensus::are_enough;
use super::agreement::membership::is_majority;
use super::ledger::block::Block;
use super::ledger::chain::Chain;
use super::ledger::members::has_transactions;
use super::ledger::network::Founders;
use super::ledger::transaction::{Call, Transaction, TransactionId};
use super::message::{Request, Term};
use super::note::Note;
use super::params::{Engine, Params};
use super::peers::gateway::longest_redial_ms;
use super::state::State;

/// The observer tracks this many more pending transactions than the pools have, so a backlog cannot exhaust it.
const UNPOOLED_MAX: usize = 4_096;

pub static PROPERTIES: &[Property<ItChain>] = &[
    Property {
        id: "one_leader",
        title: "One leader per term",
        help: "No two connected nodes are leaders in the same term. With agreed members, no two are ever elected in one term, connected or not.",
        demand: Requirement::Eventually(&leader_timeout_ms),
        check: &one_leader,
    },
    Property {
        id: "same_leader",
        title: "Leader agreement",
        help: "All nodes that reach each other follow the same leader. Assumes that the latest leader has a direct link to each of them.",
        demand: Requirement::Eventually(&settle_ms),
        check: &same_leader,
    },
    Property {
        id: "same_blocks",
        title: "Block agreement",
        help: "No two nodes of one network ever store different blocks at the same height.",
        demand: Requirement::Always,
        check: &same_blocks,
    },
    Property {
        id: "sound_chains",
        title: "Chain integrity",
        help: "Each block's seals are the hashes of its contents, and it links to the seal of the previous block.",
        demand: Requirement::Always,
        check: &sound_chains,
    },
    Property {
        id: "nothing_lost",
        title: "No transaction is lost",
        help: "Every transaction whose id was returned to a client is in a pool, in flight or stored.",
        demand: Requirement::Eventually(&leader_timeout_ms),
        check: &nothing_lost,
    },
    Property {
        id: "available",
        title: "A leader with a quorum",
        help: "Some leader can communicate in both directions with enough peers to agree on a block.",
        demand: Requirement::Serves(&|_| 0),
        check: &available,
    },
    Property {
        id: "progress",
        title: "Transactions commit",
        help: "While a transaction waits in a pool, the next block is stored within the convergence timeout.",
        demand: Requirement::Serves(&settle_ms),
        check: &progress,
    },
];

pub const SOMETIMES: &[Sometimes<ItChain>] = &[
    Sometimes::new("one_leader", "some node leads", &|cluster| {
        cluster.running.iter().any(|(node, state)| state.leader() == Some(*node))
    }),
    Sometimes::new("same_leader", "some node follows another", &|cluster| {
        cluster.running.iter().any(|(node, state)| state.leader().is_some_and(|leader| leader != *node))
    }),
    Sometimes::new("same_blocks", "two nodes store a block", &|cluster| nodes_with_blocks(cluster) > 1),
    Sometimes::new("sound_chains", "some node stores a block", &|cluster| nodes_with_blocks(cluster) > 0),
    Sometimes::new("nothing_lost", "a transaction is accepted", &|cluster| !cluster.seen.serials.is_empty()),
];

fn nodes_with_blocks(cluster: &ClusterView<'_, ItChain>) -> usize {
    cluster.running.iter().filter(|(_, state)| state.blockchain.chain.height() > 0).count()
}

/// A transaction whose id was returned to a client. The id alone does not identify it, because a node that has lost its
/// disk assigns ids again.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Acknowledged {
    transaction: Transaction,
    /// An earlier request got the same id for the same call. A stored copy counts for that one only.
    is_duplicate: bool,
}

impl Acknowledged {
    fn is_in_block(&self, block: &Block) -> bool {
        !self.is_duplicate && block.transactions.contains(&self.transaction)
    }

    fn is_in_chain(&self, chain: &Chain) -> bool {
        chain.find(self.transaction.id).is_some_and(|block| self.is_in_block(block))
    }

    fn is_in_pool(&self, state: &State) -> bool {
        state.txpool.pool.get(&self.transaction.id).is_some_and(|pooled| pooled.transaction == self.transaction)
    }
}

/// A chain that a node had while it belonged to a network.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Sighting {
    node: NodeId,
    network: Option<Founders>,
    chain: Chain,
}

/// Whether two nodes know that they belong to different networks, whose blocks and terms are unrelated.
fn are_apart(one: Option<&Founders>, other: Option<&Founders>) -> bool {
    one.zip(other).is_some_and(|(one, other)| one != other)
}

/// The history that the properties need.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Observer {
    /// The longest chain observed so far in each network.
    longest: Vec<Sighting>,
    /// Transactions acknowledged to clients but not stored yet, in the order of their ids.
    open: Vec<Acknowledged>,
    /// The highest serial that each node has acknowledged.
    serials: SortedMap<NodeId, u64>,
    /// The pools of crashed nodes at the time of their crash.
    resting: SortedMap<NodeId, Vec<Transaction>>,
    pools: SortedMap<NodeId, Vec<Transaction>>,
    /// The peers that each node has ever had or wanted. One that has crashed or been dropped leaves the peer table, but
    /// its blocks still count.
    met: SortedSet<(NodeId, NodeId)>,
    /// The last chain of each node, which counts while the node is down too.
    chains: SortedMap<NodeId, Sighting>,
    /// The call of the step that is being observed.
    asked: Option<Call>,
    /// The transactions whose answers wait for a disk, oldest first.
    unanswered: Vec<Transaction>,
    /// The nodes that have led in each term. Networks that have never met may each have one.
    leaders: SortedMap<Term, Vec<(NodeId, Option<Founders>)>>,
    /// The first term that had two leaders in one network, with those.
    rivals: Option<(Term, NodeId, NodeId)>,
}

impl Observer {
    /// Records an observation.
    pub fn look(&mut self, observation: Observation<'_, ItChain>) {
        match observation {
            Observation::State { node, state } => self.observe_state(node, state),
            Observation::Ended { node } => {
                self.asked = None;
                self.unanswered.retain(|transaction| transaction.id.publisher != node);
                if let Some(pool) = self.pools.remove(&node) {
                    self.resting.insert(node, pool);
                }
            }
            // The reply waits for the disk, so a transaction lost in an earlier crash was never acknowledged.
            Observation::Answered { node, request, answer } => {
                let Some(call) = call_of(request) else { return };
                let is_answered = |it: &Transaction| it.id.publisher == node && it.call == call;
                let Some(place) = self.unanswered.iter().position(is_answered) else { return };
                let transaction = self.unanswered.remove(place);
                if matches!(answer, Answer::Done(_)) {
                    self.acknowledge(transaction);
                }
            }
            Observation::Asked { request, .. } => self.asked = call_of(request),
        }
    }

    /// Whether every node that had the latest block of a chain with transactions has since started without it.
    pub(crate) fn has_lost_block(&self) -> bool {
        self.longest.iter().any(|Sighting { chain, .. }| {
            let has_it = |last: &Sighting| last.chain.len() >= chain.len() && agree(&last.chain, chain) == Some(true);
            !self.chains.values().any(has_it) && chain.iter().any(|block| has_transactions(block))
        })
    }

    fn acknowledge(&mut self, transaction: Transaction) {
        let id = transaction.id;
        let highest = self.serials.get_or_insert_with(id.publisher, || 0);
        let is_reused = id.serial <= *highest;
        *highest = id.serial.max(*highest);
        let mut new = Acknowledged { transaction, is_duplicate: false };
        new.is_duplicate = is_reused && (self.open.contains(&new) || self.is_stored(&new));
        let pooled: usize = self.pools.values().chain(self.resting.values()).map(Vec::len).sum();
        if self.open.len() < pooled + UNPOOLED_MAX && !self.is_stored(&new) {
            self.open.insert(self.open.partition_point(|open| open.transaction.id <= id), new);
        }
    }

    fn is_stored(&self, acknowledged: &Acknowledged) -> bool {
        self.longest.iter().any(|longest| acknowledged.is_in_chain(&longest.chain))
    }

    fn observe_chain(&mut self, node: NodeId, state: &State) {
        let (own, network) = (&state.blockchain.chain, state.network());
        if self.chains.get(&node).is_some_and(|last| last.chain == *own && last.network.as_ref() == network) {
            return;
        }
        let sighting = Sighting { node, network: network.cloned(), chain: own.clone() };
        self.chains.insert(node, sighting.clone());
        let known_len = match self.longest.iter_mut().find(|longest| longest.network == sighting.network) {
            Some(longest) if own.len() <= longest.chain.len() || agree(&longest.chain, own) != Some(true) => return,
            Some(longest) => std::mem::replace(longest, sighting).chain.len(),
            None => {
                self.longest.push(sighting);
                0
            }
        };
        for block in (known_len..own.len()).filter_map(|height| own.get(height)) {
            self.open.retain(|open| !open.is_in_block(block));
        }
    }

    fn have_met(&self, one: NodeId, other: NodeId) -> bool {
        one == other || self.met.contains(&(one.min(other), one.max(other)))
    }

    fn observe_leader(&mut self, node: NodeId, state: &State) {
        let term = state.term();
        let earlier = self.leaders.get(&term).map_or(&[][..], Vec::as_slice);
        // Every node that starts a network leads in term 1, without an election.
        let leader = (node, state.network().cloned());
        if term <= 1 || earlier.contains(&leader) {
            return;
        }
        let rival = earlier.iter().find(|(other, network)| {
            let knows = state.members().contains(other) || self.have_met(node, *other);
            *other != node && knows && !are_apart(state.network(), network.as_ref())
        });
        self.rivals = self.rivals.or(rival.map(|(other, _)| (term, *other, node)));
        self.leaders.get_or_insert_with(term, Vec::new).push(leader);
    }

    fn observe_state(&mut self, node: NodeId, state: &State) {
        if let Some(call) = self.asked.take() {
            let id = TransactionId { publisher: node, serial: state.txpool.serial };
            self.unanswered.push(Transaction { id, call });
        }
        if state.leader() == Some(node) {
            self.observe_leader(node, state);
        }
        self.resting.remove(&node);
        for peer in state.peers.table().iter().chain(state.gateway.wanted.iter()) {
            self.met.insert((node.min(*peer), node.max(*peer)));
        }
        self.observe_chain(node, state);
        let pool = || state.txpool.pool.values().map(|pooled| &pooled.transaction);
        if state.txpool.pool.is_empty() {
            self.pools.remove(&node);
        } else if !self.pools.get(&node).is_some_and(|known| known.iter().eq(pool())) {
            self.pools.insert(node, pool().cloned().collect());
        }
    }
}

/// The call of the transaction that a request submits.
fn call_of(request: &Request) -> Option<Call> {
    match request {
        Request::Invoke(call) => Some(call.clone()),
        Request::Remove(node) => Some(Call::removal_of(*node)),
        _ => None,
    }
}

fn has_members(cluster: &ClusterView<'_, ItChain>) -> bool {
    cluster.rules.agrees_on_members(cluster.params)
}

/// Whether two chains have the same block at their highest common height; `None` if their genesis blocks differ.
fn agree(one: &Chain, other: &Chain) -> Option<bool> {
    let seal = |chain: &Chain, height| chain.get(height).map(|block| block.seal);
    let height = one.height().min(other.height());
    (seal(one, 0) == seal(other, 0)).then(|| seal(one, height) == seal(other, height))
}

fn leader_timeout_ms(params: &Params) -> u64 {
    u64::from(params.leader_timeout_ms)
}

pub fn settle_ms(params: &Params) -> u64 {
    // Allow for a redial and a status poll, whose interval is at most four leader timeouts.
    longest_redial_ms(params) + u64::from(params.leader_timeout_ms) * 5 + u64::from(params.election_ms) * 20
}

fn one_leader(cluster: &ClusterView<'_, ItChain>) -> Finding<ItChain> {
    let leading = |(node, state): &(NodeId, &State)| state.leader() == Some(*node);
    let leaders: Vec<(NodeId, &State)> = cluster.running.iter().copied().filter(leading).collect();
    for (place, (one, state)) in leaders.iter().enumerate() {
        let is_rival = |(other, rival): &&(NodeId, &State)| {
            state.term() == rival.term()
                && !are_apart(state.network(), rival.network())
                && state.gateway.links.contains_key(other)
                && rival.gateway.links.contains_key(one)
        };
        if let Some((other, _)) = leaders[place + 1..].iter().find(is_rival) {
            let why = Note::TwoLeaders { one: *one, other: *other, term: state.term() };
            return Finding::Broken { why, cells: vec![(*one, "role"), (*other, "role")] };
        }
    }
    let Some((term, one, other)) = cluster.seen.rivals.filter(|_| has_members(cluster)) else { return Finding::Holds };
    Finding::Broken { why: Note::TwoLeaders { one, other, term }, cells: vec![(one, "role"), (other, "role")] }
}

fn same_leader(cluster: &ClusterView<'_, ItChain>) -> Finding<ItChain> {
    let mut finding = Finding::Holds;
    for group in cluster.groups().iter().filter(|group| group.len() > 1) {
        let states: Vec<(NodeId, &State)> =
            group.iter().filter_map(|node| Some((*node, cluster.state(*node)?))).collect();
        for (place, &(one, state)) in states.iter().enumerate() {
            // Nodes that do not know each other need not agree.
            let knows = |(other, _): &&(NodeId, &State)| state.peers.table().contains(other);
            let differs = |other: &&(NodeId, &State)| knows(other) && other.1.leader() != state.leader();
            for &(other, theirs) in states[place + 1..].iter().filter(differs) {
                let cut_off = out_of_reach(cluster, (one, state), theirs);
                let cut_off = cut_off.or_else(|| out_of_reach(cluster, (other, theirs), state));
                let unaware = |node| follows_lost_leader(cluster, node, group);
                let Some(why) = cut_off.or_else(|| unaware((one, state))).or_else(|| unaware((other, theirs))) else {
                    let why =
                        Note::LeadersDiffer { one, one_leader: state.leader(), other, other_leader: theirs.leader() };
                    return Finding::Broken { why, cells: vec![(one, "leader"), (other, "leader")] };
                };
                finding = Finding::Unchecked { why };
            }
        }
    }
    finding
}

/// The reason, if `node` cannot be expected to follow the leader of `ahead`. Only a leader announces itself, so a node
/// without a direct link to it may never hear of it. A crashed leader, or one of an earlier term, is no excuse.
fn out_of_reach(cluster: &ClusterView<'_, ItChain>, (node, state): (NodeId, &State), ahead: &State) -> Option<Note> {
    let leader = ahead.peers.leader.filter(|leader| state.peers.leader.is_none_or(|own| own.term <= leader.term))?.node;
    let is_linked = (cluster.reaches)(leader, node) && (cluster.reaches)(node, leader);
    (!is_linked && cluster.state(leader).is_some()).then_some(Note::LeaderOutOfReach { leader, node })
}

/// The reason, if `node` still follows a leader that is down and its group is too small to elect another. A cut link
/// hides the leader's crash, and only a new leader would tell the node of it.
fn follows_lost_leader(
    cluster: &ClusterView<'_, ItChain>,
    (node, state): (NodeId, &State),
    group: &[NodeId],
) -> Option<Note> {
    let leader = state.leader().filter(|leader| cluster.state(*leader).is_none())?;
    let has_quorum = group.len() >= cluster.rules.quorum(state.peers.table().len()) as usize
        && (!has_members(cluster) || is_majority(cluster.rules, state, &|node| group.contains(&node)));
    (!has_quorum).then_some(Note::LeaderOutOfReach { leader, node })
}

fn available(cluster: &ClusterView<'_, ItChain>) -> Finding<ItChain> {
    let leads = |(node, state): &&(NodeId, &State)| state.leader() == Some(*node);
    let decides = |(leader, state): &(NodeId, &State)| {
        let reaches = |peer: NodeId| (cluster.reaches)(*leader, peer) && (cluster.reaches)(peer, *leader);
        let is_alone_enough = cluster.params.engine == Engine::Solo;
        is_alone_enough || are_enough(cluster.rules, cluster.params, state, &|peer| peer == *leader || reaches(peer))
    };
    let leaders: Vec<(NodeId, &State)> = cluster.running.iter().filter(leads).copied().collect();
    match leaders.last() {
        Some(_) if leaders.iter().any(decides) => Finding::Holds,
        Some((leader, _)) => {
            let why = Note::NobodyDecides { leader: Some(*leader) };
            Finding::Broken { why, cells: vec![(*leader, "role")] }
        }
        None => Finding::Broken { why: Note::NobodyDecides { leader: None }, cells: Vec::new() },
    }
}

/// Violated while an acknowledged transaction is waiting in a pool.
fn progress(cluster: &ClusterView<'_, ItChain>) -> Finding<ItChain> {
    let seen = cluster.seen;
    let waits = |(_, state): &&(NodeId, &State)| seen.open.iter().any(|open| open.is_in_pool(state));
    let Some((node, state)) = cluster.running.iter().find(waits) else { return Finding::Holds };
    let longest = seen.longest.iter().find(|longest| longest.network.as_ref() == state.network());
    let why = Note::NothingStored { height: longest.map_or(0, |longest| longest.chain.height()) };
    Finding::Broken { why, cells: vec![(*node, "pool")] }
}

fn same_blocks(cluster: &ClusterView<'_, ItChain>) -> Finding<ItChain> {
    let seen = cluster.seen;
    // While two nodes differ, the finding stays with them, so that the marked cells are those that its sentence has named.
    let (named_one, named_other) = match cluster.since {
        Some((_, Finding::Broken { why: Note::BlocksDiffer { one, other, .. }, .. })) => (Some(*one), Some(*other)),
        _ => (None, None),
    };
    let starting_with = |first: Option<NodeId>| {
        cluster.running.iter().filter(move |(node, _)| Some(*node) == first).chain(&cluster.running)
    };
    for (node, state) in starting_with(named_one).filter(|(node, _)| needs_check(cluster, *node)) {
        let chain = &state.blockchain.chain;
        // Networks that have never met, or that keep apart, need not agree.
        let conflicts = |other: &NodeId, network: Option<&Founders>, theirs: &Chain| {
            agree(chain, theirs) == Some(false)
                && !are_apart(state.network(), network)
                && (seen.have_met(*node, *other) || (has_members(cluster) && state.members().contains(other)))
        };
        let differs =
            |(other, theirs): &&(NodeId, &State)| conflicts(other, theirs.network(), &theirs.blockchain.chain);
        let down = seen.chains.values().filter(|last| cluster.state(last.node).is_none());
        let mut recorded = seen.longest.iter().chain(down);
        let mut cells = vec![(*node, "height"), (*node, "chain")];
        let why = if let Some((other, theirs)) = starting_with(named_other).find(differs) {
            cells.extend([(*other, "height"), (*other, "chain")]);
            let height = chain.height().min(theirs.blockchain.chain.height());
            Note::BlocksDiffer { one: *node, other: *other, height }
        } else if let Some(theirs) = recorded.find(|it| conflicts(&it.node, it.network.as_ref(), &it.chain)) {
            Note::LosesConfirmed { node: *node, height: theirs.chain.height().min(chain.height()) }
        } else {
            continue;
        };
        return Finding::Broken { why, cells };
    }
    Finding::Holds
}

/// Whether a node must be rechecked. If the property held before, only the node that changed can violate it.
fn needs_check(cluster: &ClusterView<'_, ItChain>, node: NodeId) -> bool {
    match cluster.since {
        Some((changed, Finding::Holds)) => changed == node,
        _ => true,
    }
}

fn sound_chains(cluster: &ClusterView<'_, ItChain>) -> Finding<ItChain> {
    for (node, state) in &cluster.running {
        if let Some((height, block_error)) = state.blockchain.chain.block_errors().first() {
            let why = Note::ChainIsBroken { node: *node, height: *height, block_error: *block_error };
            return Finding::Broken { why, cells: vec![(*node, "errors"), (*node, "chain")] };
        }
    }
    Finding::Holds
}

fn nothing_lost(cluster: &ClusterView<'_, ItChain>) -> Finding<ItChain> {
    let seen = cluster.seen;
    for open in &seen.open {
        let has = |state: &State| {
            open.is_in_pool(state)
                || open.is_in_chain(&state.blockchain.chain)
                || state.consensus.round.as_ref().is_some_and(|round| open.is_in_block(&round.block))
                || state.blockchain.staged.values().any(|block| open.is_in_block(block))
        };
        let is_kept =
            || cluster.rules.keeps_pool() && seen.resting.values().any(|pool| pool.contains(&open.transaction));
        let is_stored = || seen.chains.values().any(|last| open.is_in_chain(&last.chain));
        // Its publisher usually has it.
        let mut states =
            cluster.state(open.transaction.id.publisher).into_iter().chain(cluster.running.iter().map(|it| it.1));
        if !states.any(has) && !is_kept() && !is_stored() {
            let id = open.transaction.id;
            return Finding::Broken { why: Note::TransactionIsLost(id), cells: vec![(id.publisher, "pool")] };
        }
    }
    Finding::Holds
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backlog_in_the_pools_is_tracked_whole() {
        let call = Call { function: "mint".into(), arguments: [].into() };
        let mut seen = Observer::default();
        for serial in 1..=UNPOOLED_MAX as u64 + 1 {
            let publisher = NodeId(0);
            let transaction = Transaction { id: TransactionId { publisher, serial }, call: call.clone() };
            seen.pools.get_or_insert_with(publisher, Vec::new).push(transaction.clone());
            seen.acknowledge(transaction);
        }
        assert_eq!(seen.open.len(), UNPOOLED_MAX + 1);
    }
}
