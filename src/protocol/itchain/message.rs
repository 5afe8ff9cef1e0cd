//! What nodes send to each other, what a person or a client asks of one, and the timers of a node.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::node::{NodeId, Roster};

use super::ledger::block::{Block, Height};
use super::ledger::seal::Seal;
use super::ledger::transaction::{Call, Transaction, TransactionId};

/// The round in which a leader was chosen.
pub type Term = u64;

/// The largest term that a node takes seriously.
pub const TERM_MAX: Term = 1 << 40;
/// The most entries of a table, and the most transactions of a message, that a node reads.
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
    /// Whether this leader counts and not the other: that of the later term, and of two in one term the one with the
    /// smaller name.
    pub fn comes_before(self, other: Self, roster: &Roster) -> bool {
        self.term > other.term || (self.term == other.term && self.is_named_before(other, roster))
    }

    /// Whether its name is the smaller one, whatever the terms are.
    pub fn is_named_before(self, other: Self, roster: &Roster) -> bool {
        let place = |leader: Self| (roster.rank(leader.node), leader.node);
        place(self) < place(other)
    }
}

/// A peer as a table lists it. `None` stands for a field that is empty.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Listed {
    pub id: Option<NodeId>,
    pub address: Option<NodeId>,
}

impl Listed {
    /// A peer that can be reached under its own name.
    pub fn of(node: NodeId) -> Self {
        Self { id: Some(node), address: Some(node) }
    }
}

/// A PLTable (peer-leader table) as it is delivered.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PlTable {
    pub leader: Option<Leader>,
    pub peers: Arc<[Listed]>,
}

/// What is wrong with a table or a list of peers.
#[doc(hidden)]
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

/// Names one attempt to agree on a block: who proposed it, at which height, and in which term.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct StateId {
    pub height: Height,
    pub term: Term,
    pub proposer: NodeId,
}

/// A leader's proposal.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Propose {
    pub id: StateId,
    /// Who takes part, in ascending order.
    pub representatives: Arc<[NodeId]>,
    pub block: Arc<Block>,
    /// The term in which a quorum voted for this block before, if it did.
    pub voted_in: Option<Term>,
}

/// A block for which a node saw a quorum of Prevotes, and the term of these.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Lock {
    pub term: Term,
    pub block: Arc<Block>,
}

/// What a node says when it gives up on a leader.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct GivenUp {
    pub term: Term,
    /// For whom it votes in this term: who is next in line in its table.
    pub next: NodeId,
    pub height: Height,
    /// What it is bound to at the next height.
    pub lock: Option<Box<Lock>>,
}

/// A vote for a block: the first of the two, or the second.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Stage {
    Prevote,
    PreCommit,
}

/// What nodes send to each other.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "the fields of a variant are named in its sentence")]
pub enum Message {
    // ---- peers ----
    /// PLTableDeliver.
    Table(PlTable),
    /// NodeDelivery: somebody new is here.
    Node(Listed),
    /// “Whom do you know?”
    RequestPeerList,
    /// The peers that a node knows.
    PeerList(Arc<[Listed]>),
    /// “Who leads?”
    RequestLeader,
    /// The leader that a node knows.
    LeaderDelivery(Leader),
    /// The sender knows few and asks for a table (gossip).
    PullTable,
    // ---- election ----
    RequestVote {
        term: Term,
    },
    VoteLeader {
        term: Term,
    },
    /// The leader that was elected.
    UpdateLeader(Leader),
    // ---- transactions ----
    /// SendTransactionsToLeader.
    Transactions(Arc<[Transaction]>),
    // ---- consensus ----
    /// A block is proposed.
    Propose(Box<Propose>),
    /// A Prevote or a PreCommit. `None`: the block's hash is empty.
    Vote {
        stage: Stage,
        id: StateId,
        seal: Option<Seal>,
    },
    /// The sender gives up on the leader.
    ViewChange(GivenUp),
    // ---- blocks ----
    RequestHeight,
    /// How many blocks a node has.
    Height(Height),
    /// Where the sender stands: whom it follows, and how high its chain is. A leader asks for the same back.
    Standing {
        leader: Option<Leader>,
        height: Height,
        is_asking: bool,
    },
    /// “Give me this block.”
    RequestBlock(Height),
    /// The answer; `None` if the sender has no such block.
    Block {
        height: Height,
        block: Option<Arc<Block>>,
    },
}

/// The timers of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// The wait before standing as a candidate, or before giving up a round.
    Election,
    /// The end of an election that does not finish.
    ElectionLimit,
    /// The pool is emptied: to the leader, or into a block.
    Batch,
    /// Patience with the leader.
    View,
    /// Patience with the peer from which blocks are fetched.
    Sync,
    /// A node that could not be reached, or was lost, is dialled again.
    Redial(NodeId),
    /// The table is pushed to neighbours.
    Gossip,
    /// The leader hands its office on.
    Rotate,
    /// The leader asks those from whom it has heard nothing where they stand.
    Standing,
    /// The node's own vote is safe on its disk, and counts from now on.
    OwnVote(Stage, StateId),
}

/// Which part of a stored block is tampered with.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Tampering {
    /// The height; nothing else.
    Height,
    /// A transaction; nothing is made to fit.
    Transaction,
    /// The link to the block before.
    Link,
    /// The seal.
    Seal,
    /// Who made the block; nothing else.
    Creator,
    /// A transaction, and the block's own seals are made to fit.
    Resealed,
}

/// What a node that misbehaves sends.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Forgery {
    /// A table without peers.
    EmptyTable,
    /// A table with a peer whose id is empty.
    EmptyId,
    /// A table that lists the receiver twice.
    Twice,
    /// A table whose leader is in no list.
    UnknownLeader,
    /// A proposal, as if the sender were the leader.
    Proposal,
    /// The same with a wrong link, a wrong seal, or transactions that do not fit their Merkle root.
    WrongLink,
    WrongSeal,
    WrongTransactions,
    /// The sender's last vote, once more.
    VoteAgain,
    /// A vote whose hash is empty.
    EmptyVote,
}

/// What a person or a client asks of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "the fields of a variant are named in its sentence")]
#[non_exhaustive]
pub enum Request {
    /// A transaction.
    Invoke(Call),
    /// Looks something up in the world state; no transaction comes of it.
    Query(Call),
    /// Connects with a node.
    Dial(NodeId),
    /// Connects with a node and with all that it knows.
    Join(NodeId),
    /// Closes the connection with a node.
    Close(NodeId),
    /// Checks the whole stored chain.
    Verify,
    /// Proves with sibling hashes that a transaction is in a block.
    Prove(TransactionId),
    /// Changes a stored block, as a fault.
    Tamper { height: Height, what: Tampering },
    /// The next proposals of this node differ from receiver to receiver, as a fault.
    Equivocate,
    /// Sends something that no honest node sends, as a fault.
    Forge { what: Forgery, to: NodeId },
}
