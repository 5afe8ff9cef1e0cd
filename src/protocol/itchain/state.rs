//! The in-memory state of a running node, by component.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::{SortedMap, SortedSet};
use crate::node::{Connection, NodeId, fingerprint_of};

use super::agreement::roll_call::RollCall;
use super::ledger::block::{Block, Height};
use super::ledger::chain::Chain;
use super::ledger::contracts::WorldState;
use super::ledger::disk::{Ballot, Promise};
use super::ledger::network::Founders;
use super::ledger::seal::Seal;
use super::ledger::transaction::{Transaction, TransactionId};
use super::message::{GivenUp, Leader, Propose, Stage, StateId, Term};
use super::peers::meeting::Networks;

/// Maximum number of transactions in a pool.
pub const POOL_MAX: usize = 1_024;
/// Maximum number of buffered early votes, and of buffered early proposals.
pub const EARLY_MAX: usize = 256;
/// Maximum number of agreed blocks staged until their predecessors arrive.
pub const STAGED_MAX: usize = 64;

/// The state of a running node. Each component may read all of it but writes only its own part.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct State {
    /// The connections.
    pub gateway: Gateway,
    /// Peers, leader, election.
    pub peers: Peers,
    /// The transactions that are not in a block yet.
    pub txpool: TxPool,
    /// The state of consensus on the next block.
    pub consensus: Consensus,
    /// The chain.
    pub blockchain: Blockchain,
    /// The result of executing the stored transactions.
    pub ivm: WorldState,
}

/// The gateway component: open connections and pending dials.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Gateway {
    pub links: SortedMap<NodeId, Link>,
    pub dialling: SortedSet<NodeId>,
    /// Unreachable or disconnected nodes, each with its number of failed dials. One that also has a link is being checked.
    pub unreached: SortedMap<NodeId, u8>,
    /// The nodes to stay connected to: any that this node dialled or was dialled by, until it closes the connection.
    pub wanted: SortedSet<NodeId>,
    pub(crate) networks: Networks,
}

impl Gateway {
    /// Whether this connection with a peer is open.
    pub(crate) fn is_open(&self, peer: NodeId, over: Connection) -> bool {
        self.links.get(&peer).is_some_and(|link| link.used == over || link.spare == Some(over))
    }

    /// Whether a dial to this node has failed since the last connection to it.
    pub(crate) fn has_failed_to_reach(&self, node: NodeId) -> bool {
        self.unreached.get(&node).is_some_and(|failed_dials| *failed_dials > 0)
    }
}

/// The connections with one peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Link {
    /// The connection that is used.
    pub used: Connection,
    /// The second connection, if both nodes dialled each other.
    pub spare: Option<Connection>,
}

/// A node's phase in an election.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Phase {
    Normal,
    Ticking,
    Candidate,
}

/// The peer component: the PLTable and the election.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Peers {
    table: SortedSet<NodeId>,
    table_digest: u64,
    /// The current leader, if known.
    pub leader: Option<Leader>,
    /// The node's election phase.
    pub phase: Phase,
    /// The node's last vote for a leader.
    pub ballot: Ballot,
    /// The nodes that voted for this node: in this round, or in any round if `count_anew` is off.
    pub votes: SortedSet<NodeId>,
    /// The vote count, which includes duplicates if `count_anew` is off.
    pub votes_counted: u32,
    /// The number of failed election rounds since the node last had a leader.
    pub rounds_in_vain: u8,
    /// Whether `network.joined` has been published.
    pub has_joined: bool,
    /// The round-robin position for choosing gossip neighbours.
    pub turn: u32,
    /// The nodes through which this node is joining. Each is asked for its peer list once connected.
    pub joining: SortedSet<NodeId>,
    /// With rotation: whether the leader has yet to show that it knows of its turn.
    pub(crate) awaits_leader: bool,
}

impl Peers {
    /// Creates a peer table that contains only this node.
    pub fn new(me: NodeId) -> Self {
        let mut peers = Self {
            table: SortedSet::new(),
            table_digest: 0,
            leader: None,
            phase: Phase::Normal,
            ballot: Ballot::default(),
            votes: SortedSet::new(),
            votes_counted: 0,
            rounds_in_vain: 0,
            has_joined: false,
            turn: 0,
            joining: SortedSet::new(),
            awaits_leader: false,
        };
        peers.insert(me);
        peers
    }

    /// The nodes in the peer table, including this one.
    pub fn table(&self) -> &SortedSet<NodeId> {
        &self.table
    }

    /// A fingerprint of the table.
    pub fn table_digest(&self) -> u64 {
        self.table_digest
    }

    /// Adds a peer. Returns whether it is new.
    pub fn insert(&mut self, node: NodeId) -> bool {
        let is_new = self.table.insert(node);
        self.table_digest = fingerprint_of(&self.table);
        is_new
    }

    /// Removes a peer. Returns whether it was present.
    pub fn remove(&mut self, node: NodeId) -> bool {
        let was_there = self.table.remove(&node);
        self.table_digest = fingerprint_of(&self.table);
        was_there
    }

    /// The size of the peer table, as a `u32` for comparison with vote counts.
    pub fn size(&self) -> u32 {
        u32::try_from(self.table.len()).unwrap_or(u32::MAX)
    }
}

/// A transaction in a pool.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Pooled {
    pub transaction: Transaction,
    /// The leader to which it was last forwarded.
    pub sent_to: Option<Leader>,
    /// The number of batch intervals since it was last forwarded.
    pub waits: u8,
}

/// The txpool component.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct TxPool {
    pub pool: SortedMap<TransactionId, Pooled>,
    /// How many transactions the node has published.
    pub serial: u64,
    /// Whether the batch timer is running.
    pub is_batching: bool,
    /// In real time, the requests whose transactions are in no block yet.
    pub(crate) clients: SortedMap<TransactionId, WaitingClient>,
}

/// A request that is answered with its transaction's outcome.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct WaitingClient {
    pub request: crate::message::Request,
    pub call: crate::ledger::transaction::Call,
    #[serde(skip)]
    pub id: crate::node::Ignored<crate::node::RequestId>,
}

/// One attempt to agree on a block.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Round {
    pub id: StateId,
    pub representatives: Arc<[NodeId]>,
    pub block: Arc<Block>,
    /// Whether a quorum of Prevotes was seen.
    pub is_prepared: bool,
    /// Whether the node only counts votes, without voting, because it is still fetching blocks.
    pub is_listening: bool,
    pub prevotes: SortedMap<NodeId, Seal>,
    pub precommits: SortedMap<NodeId, Seal>,
}

/// A vote that arrived before its proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Early {
    pub id: StateId,
    pub seal: Seal,
}

/// The consensus component.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Consensus {
    /// The current round.
    pub round: Option<Round>,
    /// Votes whose proposal has not arrived yet, at most one per sender and stage.
    pub early: SortedMap<(NodeId, Stage), Early>,
    /// Proposals from nodes not yet known to be the leader, at most one per sender.
    pub early_proposals: SortedMap<NodeId, Box<Propose>>,
    /// The last Prevote and the lock.
    pub promise: Arc<Promise>,
    /// The latest ViewChange vote of each node, including this one.
    pub given_up: SortedMap<NodeId, GivenUp>,
    /// The number of view changes that the node has voted for since the last block.
    pub in_vain: u8,
    /// Whether the leader timeout is running.
    pub is_waiting: bool,
    /// Fault injection: whether the node proposes different blocks to different peers.
    pub equivocates: bool,
    /// The state of status polling.
    pub status_poll: StatusPoll,
}

/// A leader's record of which followers may be out of date.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct StatusPoll {
    /// The term in which the node leads; `None` for a follower.
    pub leads_in: Option<Term>,
    /// The last height at which this node saw a quorum itself.
    pub agreed: Height,
    /// The peers that may have missed the leader change or the last block.
    pub unheard: SortedSet<NodeId>,
    /// The number of consecutive unanswered polls.
    pub in_vain: u8,
    /// The fields from here on belong to every node's [`Consensus`], which is an exhaustive public struct.
    pub(crate) roll_call: RollCall,
    /// What will be left of the leader timeout when its timer fires.
    pub(crate) timeout_left_ms: u32,
    /// How often that timer has fired since the last block, counted up to `SILENT_TIMEOUTS`.
    pub(crate) timeouts: u8,
}

/// The status of a peer that was asked for blocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Source {
    /// It has not answered.
    Silent,
    /// It reported this chain height.
    Has(Height),
    /// It sent no block that could be stored.
    Failed,
}

/// A block sync in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Sync {
    /// The peer that was asked last.
    pub from: NodeId,
    /// All peers asked so far. Blocks are fetched from the first to reply, however late.
    pub asked: SortedMap<NodeId, Source>,
}

impl Sync {
    /// The height of the peer that was asked last; `None` until it answers.
    pub fn target(&self) -> Option<Height> {
        match self.asked.get(&self.from) {
            Some(Source::Has(height)) => Some(*height),
            _ => None,
        }
    }
}

/// The blockchain component.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Blockchain {
    pub chain: Chain,
    /// Agreed blocks waiting for their predecessors.
    pub staged: SortedMap<Height, Arc<Block>>,
    pub sync: Option<Sync>,
    /// The number of request timeouts since the last completed sync.
    pub waits_in_vain: u8,
}

impl State {
    /// The leader according to this node.
    pub fn leader(&self) -> Option<NodeId> {
        self.peers.leader.map(|leader| leader.node)
    }

    /// The members, as of this node's last block.
    pub(crate) fn members(&self) -> &SortedSet<NodeId> {
        &self.ivm.members.nodes
    }

    /// The founders that distinguish this node's network from others; `None` if it knows none, or does not compare
    /// them.
    pub(crate) fn network(&self) -> Option<&Founders> {
        Some(&self.ivm.members.founders).filter(|founders| self.gateway.networks.are_compared && !founders.is_empty())
    }

    /// Whether a node is in the peer table and has an open connection.
    pub(crate) fn is_connected(&self, node: NodeId) -> bool {
        self.peers.table().contains(&node) && self.gateway.links.contains_key(&node)
    }

    /// The term of the leader; 0 without one.
    pub fn term(&self) -> Term {
        self.peers.leader.map_or(0, |leader| leader.term)
    }

    /// A fingerprint of the state that properties read and that the other key fields do not cover.
    pub fn watched(&self) -> u64 {
        let ids = |pool: &SortedMap<TransactionId, Pooled>| pool.keys().fold(0, |sum, id| fingerprint_of(&(sum, id)));
        fingerprint_of(&(
            ids(&self.txpool.pool),
            self.blockchain.chain.digest(),
            self.blockchain.chain.block_errors().len(),
            self.network(),
        ))
    }
}

impl Round {
    /// Creates a round without votes.
    pub fn new(id: StateId, representatives: Arc<[NodeId]>, block: Arc<Block>) -> Self {
        let (prevotes, precommits) = (SortedMap::new(), SortedMap::new());
        Self { id, representatives, block, is_prepared: false, is_listening: false, prevotes, precommits }
    }

    /// The votes of a stage.
    pub fn votes(&self, stage: Stage) -> &SortedMap<NodeId, Seal> {
        match stage {
            Stage::Prevote => &self.prevotes,
            Stage::PreCommit => &self.precommits,
        }
    }

    /// Mutable access to the votes of a stage.
    pub fn votes_mut(&mut self, stage: Stage) -> &mut SortedMap<NodeId, Seal> {
        match stage {
            Stage::Prevote => &mut self.prevotes,
            Stage::PreCommit => &mut self.precommits,
        }
    }
}
