//! The topics of the event bus, and the components that publish and consume them.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::ledger::block::{Block, Height};
use crate::ledger::disk::Ballot;
use crate::ledger::transaction::{Call, Transaction};
use crate::message::{Leader, Message, Request};
use crate::node::{Connection, NodeId};

/// An independent part of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[expect(missing_docs, reason = "a variant without a comment is what its name says")]
pub enum Component {
    Api,
    Gateway,
    Peer,
    TxPool,
    Consensus,
    Blockchain,
    Ivm,
}

/// An event or a command on the bus.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Topic {
    ConnectionCreated {
        peer: NodeId,
        over: Connection,
    },
    ConnectionClosed {
        peer: NodeId,
    },
    PeerCreated(NodeId),
    PeerDeleted(NodeId),
    LeaderUpdated,
    LeaderDeleted,
    /// The node votes for a leader outside of an election.
    LeaderVote(Ballot),
    /// A leader was chosen outside an election, by a view change.
    LeaderElected(Leader),
    NetworkJoin(NodeId),
    NetworkJoined,
    /// The peer table was gossiped to this neighbour.
    TablePushed(NodeId),
    TransactionCreate {
        request: Request,
        call: Call,
    },
    TransactionCreated(Transaction),
    /// Transactions were forwarded to the leader, so a block is expected.
    TransactionsSent,
    MessageDeliver {
        to: NodeId,
        message: Message,
    },
    MessageReceive {
        from: NodeId,
        message: Message,
    },
    BlockPropose(Arc<[Transaction]>),
    BlockConsent(Arc<Block>),
    BlockConfirm(Arc<Block>),
    BlockCommitted(Arc<Block>),
    /// A peer has blocks that this node lacks.
    PeerAhead(NodeId),
    /// The leader timeout expired.
    LeaderSilent,
    ConnectionDial(NodeId),
    /// Dial the leader, although a connection to it seems to be open.
    ConnectionCheck(NodeId),
    /// The same for a peer that has gone silent.
    ConnectionProbe(NodeId),
    ConnectionClose(NodeId),
    /// Fault injection: replace a stored block.
    FaultTamper {
        height: Height,
        block: Arc<Block>,
    },
    /// Fault injection: make the node equivocate.
    FaultEquivocate,
}

/// A topic without its payload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum TopicName {
    ConnectionCreated,
    ConnectionClosed,
    PeerCreated,
    PeerDeleted,
    LeaderUpdated,
    LeaderDeleted,
    LeaderVote,
    LeaderElected,
    NetworkJoin,
    NetworkJoined,
    TablePushed,
    TransactionCreate,
    TransactionCreated,
    TransactionsSent,
    MessageDeliver,
    MessageReceive,
    BlockPropose,
    BlockConsent,
    BlockConfirm,
    BlockCommitted,
    PeerAhead,
    LeaderSilent,
    ConnectionDial,
    ConnectionClose,
    FaultTamper,
    FaultEquivocate,
}

impl TopicName {
    /// The topic's name on the bus, such as `block.committed`.
    pub fn word(self) -> &'static str {
        match self {
            Self::ConnectionCreated => "connection.created",
            Self::ConnectionClosed => "connection.closed",
            Self::PeerCreated => "peer.created",
            Self::PeerDeleted => "peer.deleted",
            Self::LeaderUpdated => "leader.updated",
            Self::LeaderDeleted => "leader.deleted",
            Self::LeaderVote => "leader.vote",
            Self::LeaderElected => "leader.elected",
            Self::NetworkJoin => "network.join",
            Self::NetworkJoined => "network.joined",
            Self::TablePushed => "table.pushed",
            Self::TransactionCreate => "transaction.create",
            Self::TransactionCreated => "transaction.created",
            Self::TransactionsSent => "transactions.sent",
            Self::MessageDeliver => "message.deliver",
            Self::MessageReceive => "message.receive",
            Self::BlockPropose => "block.propose",
            Self::BlockConsent => "block.consent",
            Self::BlockConfirm => "block.confirm",
            Self::BlockCommitted => "block.committed",
            Self::PeerAhead => "peer.ahead",
            Self::LeaderSilent => "leader.silent",
            Self::ConnectionDial => "connection.dial",
            Self::ConnectionClose => "connection.close",
            Self::FaultTamper => "fault.tamper",
            Self::FaultEquivocate => "fault.equivocate",
        }
    }
}

impl Component {
    /// The component's lowercase name.
    pub fn word(self) -> &'static str {
        match self {
            Self::Api => "api",
            Self::Gateway => "gateway",
            Self::Peer => "peer",
            Self::TxPool => "txpool",
            Self::Consensus => "consensus",
            Self::Blockchain => "blockchain",
            Self::Ivm => "ivm",
        }
    }
}

impl Topic {
    /// The topic without its payload.
    pub fn name(&self) -> TopicName {
        match self {
            Self::ConnectionCreated { .. } => TopicName::ConnectionCreated,
            Self::ConnectionClosed { .. } => TopicName::ConnectionClosed,
            Self::PeerCreated(_) => TopicName::PeerCreated,
            Self::PeerDeleted(_) => TopicName::PeerDeleted,
            Self::LeaderUpdated => TopicName::LeaderUpdated,
            Self::LeaderDeleted => TopicName::LeaderDeleted,
            Self::LeaderVote(_) => TopicName::LeaderVote,
            Self::LeaderElected(_) => TopicName::LeaderElected,
            Self::NetworkJoin(_) => TopicName::NetworkJoin,
            Self::NetworkJoined => TopicName::NetworkJoined,
            Self::TablePushed(_) => TopicName::TablePushed,
            Self::TransactionCreate { .. } => TopicName::TransactionCreate,
            Self::TransactionCreated(_) => TopicName::TransactionCreated,
            Self::TransactionsSent => TopicName::TransactionsSent,
            Self::MessageDeliver { .. } => TopicName::MessageDeliver,
            Self::MessageReceive { .. } => TopicName::MessageReceive,
            Self::BlockPropose(_) => TopicName::BlockPropose,
            Self::BlockConsent(_) => TopicName::BlockConsent,
            Self::BlockConfirm(_) => TopicName::BlockConfirm,
            Self::BlockCommitted(_) => TopicName::BlockCommitted,
            Self::PeerAhead(_) => TopicName::PeerAhead,
            Self::LeaderSilent => TopicName::LeaderSilent,
            Self::ConnectionDial(_) | Self::ConnectionCheck(_) | Self::ConnectionProbe(_) => TopicName::ConnectionDial,
            Self::ConnectionClose(_) => TopicName::ConnectionClose,
            Self::FaultTamper { .. } => TopicName::FaultTamper,
            Self::FaultEquivocate => TopicName::FaultEquivocate,
        }
    }
}
