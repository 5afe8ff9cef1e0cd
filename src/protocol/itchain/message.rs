//! it-chain's messages, timers and client requests.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::node::{NodeId, Roster};

use super::ledger::block::{Block, Height};
use super::ledger::network::Greeting;
use super::ledger::seal::Seal;
use super::ledger::transaction::{Call, Transaction, TransactionId};

/// The round in which a leader was chosen.
pub type Term = u64;

/// The largest valid term. Messages with a higher term are rejected.
pub const TERM_MAX: Term = 1 << 40;
/// Maximum number of peer table entries or transactions accepted in one message.
pub const LIST_MAX: usize = 1_024;

/// A leader, and the term in which it was chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Leader {
    /// The term in which it was elected.
    pub term: Term,
    /// The leader.
    pub node: NodeId,
}

impl Leader {
    /// Whether this leader takes precedence over `other`: the later term wins, and the smaller name breaks a tie.
    pub fn comes_before(self, other: Self, roster: &Roster) -> bool {
        self.term > other.term || (self.term == other.term && self.is_named_before(other, roster))
    }

    /// Whether this leader has the smaller name, regardless of terms.
    pub fn is_named_before(self, other: Self, roster: &Roster) -> bool {
        let place = |leader: Self| (roster.rank(leader.node), leader.node);
        place(self) < place(other)
    }
}

/// An entry of a peer table. `None` represents an empty field.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Listed {
    pub id: Option<NodeId>,
    pub address: Option<NodeId>,
}

impl Listed {
    /// A valid entry, whose address equals its id.
    pub fn of(node: NodeId) -> Self {
        Self { id: Some(node), address: Some(node) }
    }
}

/// A PLTable (peer-leader table) as sent to peers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PlTable {
    pub leader: Option<Leader>,
    pub peers: Arc<[Listed]>,
}

/// Why a peer table or peer list is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum TableError {
    Empty,
    TooLong,
    EmptyId,
    EmptyAddress,
    UnknownNode,
    ListedTwice(NodeId),
    UnknownLeader,
    NoTerm,
}

/// Identifies a consensus round by height, term and proposer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct StateId {
    pub height: Height,
    pub term: Term,
    pub proposer: NodeId,
}

/// A leader's proposal.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Propose {
    pub id: StateId,
    /// The participants, in ascending order.
    pub representatives: Arc<[NodeId]>,
    pub block: Arc<Block>,
    /// The term in which this block previously had a quorum of Prevotes, if any.
    pub voted_in: Option<Term>,
}

/// A block for which a node saw a quorum of Prevotes, and the term of those votes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Lock {
    pub term: Term,
    pub block: Arc<Block>,
}

/// The contents of a ViewChange message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct GivenUp {
    pub term: Term,
    /// The proposed leader for this term: the next node in the sender's rotation order.
    pub next: NodeId,
    pub height: Height,
    /// The sender's lock at the next height.
    pub lock: Option<Box<Lock>>,
}

/// The two voting stages of a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Stage {
    Prevote,
    PreCommit,
}

/// A message between nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "each variant's doc comment covers its fields")]
pub enum Message {
    // ---- peers ----
    /// The sender's peer table and leader.
    Table(PlTable),
    /// Announces a new node.
    Node(Listed),
    /// Requests the receiver's peer list.
    RequestPeerList,
    /// The peers that a node knows.
    PeerList(Arc<[Listed]>),
    /// Requests the receiver's current leader.
    RequestLeader,
    /// The leader that a node knows.
    LeaderDelivery(Leader),
    /// Requests the receiver's peer table. Sent during gossip by a node with only one peer, and by one that waits for admission.
    PullTable,
    // ---- election ----
    /// A candidate asks for a vote.
    RequestVote { term: Term },
    /// A vote for a candidate.
    VoteLeader { term: Term },
    /// The leader that was elected.
    UpdateLeader(Leader),
    // ---- transactions ----
    /// Pending transactions, forwarded to the leader or shared with peers.
    Transactions(Arc<[Transaction]>),
    // ---- consensus ----
    /// A block is proposed.
    Propose(Box<Propose>),
    /// A Prevote or a PreCommit. `None`: the block's hash is empty.
    Vote { stage: Stage, id: StateId, seal: Option<Seal> },
    /// The sender has timed out on the leader and votes for a new one.
    ViewChange(GivenUp),
    // ---- blocks ----
    /// Requests the height of the receiver's chain.
    RequestHeight,
    /// The height of the sender's chain.
    Height(Height),
    /// The sender's status: its leader and chain height. A leader sets `is_asking` to request the receiver's status.
    Standing { leader: Option<Leader>, height: Height, is_asking: bool },
    /// Requests the block at this height.
    RequestBlock(Height),
    /// The requested block, if the sender has it.
    Block { height: Height, block: Option<Arc<Block>> },

    // ---- networks ----
    /// The sender's network: its founders, its size, and whether its chain has transactions.
    Founders(Box<Greeting>),
}

/// The timers of a node. Recordings name a timer by its position, so their order must not change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// The election timeout, after which a node becomes a candidate or abandons its round.
    Election,
    /// The deadline of an election.
    ElectionLimit,
    /// The batch interval: pending transactions are forwarded to the leader or proposed as a block.
    Batch,
    /// The leader timeout, which triggers a view change.
    View,
    /// The timeout for a height or block request.
    Sync,
    /// The delay before redialling an unreachable or disconnected node.
    Redial(NodeId),
    /// The interval at which the leader checks whom to admit or remove, and a newcomer looks for the members.
    RollCall,
    /// The interval for gossiping the peer table to neighbours.
    Gossip,
    /// The interval for leader rotation.
    Rotate,
    /// The interval at which the leader polls silent peers for their status.
    Standing,
    /// Fires when the node's own vote is durable and can be counted.
    OwnVote(Stage, StateId),
}

/// Which part of a stored block is tampered with.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Tampering {
    /// Only the height.
    Height,
    /// A transaction, without updating the seals.
    Transaction,
    /// The link to the previous block.
    Link,
    /// The seal.
    Seal,
    /// Only the creator.
    Creator,
    /// A transaction, with the block's Merkle tree and seal recomputed.
    Resealed,
}

/// A kind of message forged by a Byzantine node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Forgery {
    /// A table without peers.
    EmptyTable,
    /// A table with a peer whose id is empty.
    EmptyId,
    /// A table that lists the receiver twice.
    Twice,
    /// A table whose leader is not among its peers.
    UnknownLeader,
    /// A proposal, as if the sender were the leader.
    Proposal,
    /// A proposal with a wrong link. The next two have a wrong seal and transactions that mismatch the Merkle root.
    WrongLink,
    WrongSeal,
    WrongTransactions,
    /// A duplicate of the sender's last vote.
    VoteAgain,
    /// A vote whose hash is empty.
    EmptyVote,
}

/// A request from a client or from the user.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "each variant's doc comment covers its fields")]
#[non_exhaustive]
pub enum Request {
    /// A transaction.
    Invoke(Call),
    /// Reads the world state without creating a transaction.
    Query(Call),
    /// Connects to a node.
    Dial(NodeId),
    /// Connects to a node and to all of its peers.
    Join(NodeId),
    /// Closes the connection to a node.
    Close(NodeId),
    /// Checks the whole stored chain.
    Verify,
    /// Produces a Merkle proof that a transaction is in a block.
    Prove(TransactionId),
    /// Fault injection: modifies a stored block.
    Tamper { height: Height, what: Tampering },
    /// Fault injection: the node proposes different blocks to different peers from now on.
    Equivocate,
    /// Fault injection: sends a forged message.
    Forge { what: Forgery, to: NodeId },
    /// A transaction that removes a disconnected member, so that it no longer counts towards quorums.
    Remove(NodeId),
}
