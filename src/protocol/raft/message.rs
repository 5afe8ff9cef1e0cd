//! Raft's messages, client requests and timers.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::node::{Answer, NodeId};

use super::members::membership::Membership;
use super::numbers::{Index, TERM_MAX, Term};
use super::storage::entry::{ClientSession, Command, Entry};
use super::storage::store::Part;

/// Maximum number of entries in one message.
pub const ENTRIES_MAX: usize = 4_096;
/// Sent by the leader to replicate log entries (§5.3); also used as a heartbeat (§5.2).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AppendEntries {
    /// The leader's term.
    pub term: Term,
    /// The index of the entry that immediately precedes the new ones.
    pub prev_log_index: Index,
    /// The term of the entry at `prev_log_index`.
    pub prev_log_term: Term,
    /// The entries to store, in log order; empty in a heartbeat.
    pub entries: Arc<[Entry]>,
    /// The leader's commit index.
    pub leader_commit: Index,
    /// The leader's heartbeat round within its term. The follower echoes it, which tells the leader how recently its
    /// leadership was acknowledged.
    pub round: u64,
}

/// A follower's response to [`AppendEntries`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AppendEntriesResponse {
    /// The follower's term.
    pub term: Term,
    /// Whether the follower's log contained an entry matching `prev_log_index` and `prev_log_term`.
    pub success: bool,
    /// The request's `prev_log_index`.
    pub prev_log_index: Index,
    /// On success, the index up to which the logs match. On failure, the follower's last index.
    pub match_index: Index,
    /// On a term conflict at `prev_log_index`, the follower's term at that index and the first index of that term
    /// (§5.3, fast backtracking).
    pub conflict: Option<(Term, Index)>,
    /// The request's round.
    pub round: u64,
}

/// Sent by a candidate to gather votes (§5.2) or pre-votes (thesis §9.6).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RequestVote {
    /// The term of the election.
    pub term: Term,
    /// The index of the candidate's last entry.
    pub last_log_index: Index,
    /// The term of the candidate's last entry.
    pub last_log_term: Term,
    /// Whether this is a PreVote, which changes neither the receiver's term nor its vote.
    pub is_pre_vote: bool,
    /// Whether the election was started by a leadership transfer (thesis §3.10).
    pub is_transfer: bool,
}

/// The response to [`RequestVote`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RequestVoteResponse {
    /// The voter's term.
    pub term: Term,
    /// Whether the candidate gets the vote.
    pub vote_granted: bool,
    /// Whether this responds to a PreVote.
    pub is_pre_vote: bool,
}

/// A chunk of the leader's snapshot (§7).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct InstallSnapshot {
    /// The leader's term.
    pub term: Term,
    /// The index of the last entry that the snapshot covers.
    pub last_included_index: Index,
    /// The term of that entry.
    pub last_included_term: Term,
    /// The digest of the log up to that entry.
    pub digest: u64,
    /// The configuration as of that entry.
    pub membership: Membership,
    /// The position of this chunk in the snapshot, counted in parts.
    pub offset: u32,
    /// The parts of the store in this chunk.
    pub parts: Arc<[Part]>,
    /// Whether this is the last chunk.
    pub done: bool,
    /// The leader's round.
    pub round: u64,
}

/// The response to [`InstallSnapshot`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct InstallSnapshotResponse {
    /// The follower's term.
    pub term: Term,
    /// The request's `last_included_index`, which identifies the snapshot.
    pub last_included_index: Index,
    /// The number of parts received so far, which is the next expected offset.
    pub received: u32,
    /// Whether the follower has installed the snapshot or already had the entries that it covers.
    pub done: bool,
    /// The request's round.
    pub round: u64,
}

/// A message between Raft nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Message {
    /// A candidate asks for a vote.
    RequestVote(RequestVote),
    /// A voter grants or refuses its vote.
    RequestVoteResponse(RequestVoteResponse),
    /// The leader replicates entries or sends a heartbeat.
    AppendEntries(AppendEntries),
    /// A follower accepts or rejects entries.
    AppendEntriesResponse(AppendEntriesResponse),
    /// A chunk of the leader's snapshot. Boxed because it is rare and far larger than the other variants.
    InstallSnapshot(Box<InstallSnapshot>),
    /// A follower acknowledges a snapshot chunk.
    InstallSnapshotResponse(InstallSnapshotResponse),
    /// The leader tells a follower to start an election immediately (thesis §3.10).
    TimeoutNow {
        /// The leader's current term.
        term: Term,
    },
    /// A follower forwards a client request to the leader.
    ClientRequest {
        /// An id that the follower chooses to match the response to its client.
        ticket: u64,
        /// The client's request.
        request: Request,
    },
    /// The response to a forwarded request.
    ClientResponse {
        /// The ticket of the request.
        ticket: u64,
        /// The answer to relay to the client.
        answer: Answer,
    },
}

/// The timers of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// The leader's heartbeat interval.
    Replicate,
    /// A follower's election timeout.
    ElectionTimeout,
    /// A candidate's election timeout.
    Candidacy,
    /// The interval at which a leader checks that it still hears from a majority.
    Quorum,
    /// Leader stickiness: until it expires, a node that has heard from a leader ignores elections.
    Sticky,
    /// The expiry of the lease that this round grants.
    Lease(u64),
    /// The timeout of a leadership transfer.
    Transfer,
    /// A former leader stops waiting for the outcome of its pending entries.
    Pending,
    /// The node stops waiting for the answer to the request that it forwarded with this ticket.
    Forwarded(u64),
    /// The log up to this index has been written to the node's own disk.
    Saved(Index),
}

/// A membership change.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Change {
    /// Add a voting server.
    Add(NodeId),
    /// Remove a voter or a learner.
    Remove(NodeId),
    /// Add a server as a learner, or demote a voter to one.
    Learn(NodeId),
    /// Replace the voters and add learners in a single change (§6). Existing learners remain.
    Replace {
        /// All servers that vote afterwards: the paper's C_new (§6).
        voters: Vec<NodeId>,
        /// Servers that receive the log but do not vote (thesis §4.2.1).
        learners: Vec<NodeId>,
    },
    /// Leave the joint configuration (§6), in a cluster that does not do so automatically.
    Settle,
}

/// A request from a client or an operator.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Request {
    /// Append a command to the log, and apply it once it is committed (§5.3).
    Write {
        /// The command to apply to the store.
        command: Command,
        /// The client and its serial number, which ensure that a retried command is applied only once (thesis §6.3).
        session: Option<ClientSession>,
    },
    /// Read the value of a key (§8).
    Read {
        /// The key; [`Command::PLAIN_KEY`] for a value that was written without one.
        key: Arc<str>,
        /// The client and its serial number, which identify the request in the answer.
        session: Option<ClientSession>,
    },
    /// Make another node the leader.
    Transfer {
        /// The target of the transfer (thesis §3.10).
        to: NodeId,
    },
    /// Change the membership.
    Change(Change),
    /// Take a snapshot now and compact the log.
    Compact {
        /// The last entry to discard; `None` discards all entries that the snapshot covers (§7).
        up_to: Option<Index>,
    },
    /// Set a key if it holds the expected value. The comparison is made when the entry is applied.
    CompareAndSet {
        /// The key.
        key: Arc<str>,
        /// The expected value; [`Answer::EMPTY`] if the key must be unset.
        expected: Arc<str>,
        /// The new value.
        value: Arc<str>,
        /// As for [`Request::Write`].
        session: Option<ClientSession>,
    },
}

impl Message {
    /// Whether the message's term is valid, that is, at most [`TERM_MAX`].
    pub fn has_valid_term(&self) -> bool {
        let term = match self {
            Message::RequestVote(RequestVote { term, .. })
            | Message::RequestVoteResponse(RequestVoteResponse { term, .. })
            | Message::AppendEntries(AppendEntries { term, .. })
            | Message::TimeoutNow { term } => *term,
            Message::AppendEntriesResponse(response) => response.term,
            Message::InstallSnapshot(snapshot) => snapshot.term,
            Message::InstallSnapshotResponse(response) => response.term,
            Message::ClientRequest { .. } | Message::ClientResponse { .. } => 0,
        };
        term <= TERM_MAX
    }
}
