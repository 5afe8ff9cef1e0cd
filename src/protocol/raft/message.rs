//! What nodes send to each other, what a client asks of one, and a node's timers.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::node::{Answer, NodeId};

use super::members::membership::Membership;
use super::numbers::{Index, TERM_MAX, Term};
use super::storage::entry::{ClientSession, Command, Entry};
use super::storage::store::Part;

/// The most entries that one message carries.
pub const ENTRIES_MAX: usize = 4_096;
/// The leader's log, or a part of it, and the sign that there is a leader (§5.3).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AppendEntries {
    /// The leader's term.
    pub term: Term,
    /// The place behind which the entries belong, and the term of the entry there.
    pub prev_log_index: Index,
    /// The term of the entry there.
    pub prev_log_term: Term,
    /// The entries, in their order.
    pub entries: Arc<[Entry]>,
    /// How far the leader knows entries to be committed.
    pub leader_commit: Index,
    /// Counts the leader's rounds of messages in its term: what the follower answers tells how late it still knew this
    /// leader.
    pub round: u64,
}

/// A follower's answer to [`AppendEntries`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AppendEntriesResponse {
    /// The follower's term.
    pub term: Term,
    /// Whether the log had the entry before.
    pub success: bool,
    /// The place behind which the answered entries belong.
    pub prev_log_index: Index,
    /// With success: up to where the logs agree. Without: the end of the follower's log.
    pub match_index: Index,
    /// Without success, where the terms differ at `prev_log_index`: the follower's term there and the first index of
    /// that term (§5.3, fast back-up).
    pub conflict: Option<(Term, Index)>,
    /// The round that is answered.
    pub round: u64,
}

/// A candidate asks for a vote (§5.2), or whether it would get it (thesis §9.6).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RequestVote {
    /// The term for which the candidate stands.
    pub term: Term,
    /// The index of its last entry.
    pub last_log_index: Index,
    /// The term of its last entry.
    pub last_log_term: Term,
    /// The candidate only asks whether it would get the vote; nobody votes and no term changes.
    pub is_pre_vote: bool,
    /// The leader itself told the candidate to stand (thesis §3.10).
    pub is_transfer: bool,
}

/// The answer to [`RequestVote`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RequestVoteResponse {
    /// The voter's term.
    pub term: Term,
    /// Whether the candidate gets the vote.
    pub vote_granted: bool,
    /// Whether only that was asked.
    pub is_pre_vote: bool,
}

/// A piece of the leader's snapshot (§7).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct InstallSnapshot {
    /// The leader's term.
    pub term: Term,
    /// The index of the last entry that it covers.
    pub last_included_index: Index,
    /// The term of that entry.
    pub last_included_term: Term,
    /// The digest of the log up to there.
    pub digest: u64,
    /// The members as of that entry.
    pub membership: Membership,
    /// How many parts were sent before.
    pub offset: u32,
    /// The parts of the store.
    pub parts: Arc<[Part]>,
    /// Whether these are the last parts.
    pub done: bool,
    /// The leader's round.
    pub round: u64,
}

/// The answer to [`InstallSnapshot`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct InstallSnapshotResponse {
    /// The follower's term.
    pub term: Term,
    /// The snapshot that is answered, by its last index.
    pub last_included_index: Index,
    /// How many parts are there by now: the offset that is wanted next.
    pub received: u32,
    /// Whether the log now begins behind the snapshot, or holds it anyway.
    pub done: bool,
    /// The round that is answered.
    pub round: u64,
}

/// What nodes send to each other.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Message {
    /// A candidate asks for a vote.
    RequestVote(RequestVote),
    /// The answer to it.
    RequestVoteResponse(RequestVoteResponse),
    /// The leader's log, or a part of it.
    AppendEntries(AppendEntries),
    /// The answer to it.
    AppendEntriesResponse(AppendEntriesResponse),
    // Far larger than all others, and rare.
    /// A piece of the leader's snapshot.
    InstallSnapshot(Box<InstallSnapshot>),
    /// The answer to it.
    InstallSnapshotResponse(InstallSnapshotResponse),
    /// The leader tells a follower to stand at once (thesis §3.10).
    TimeoutNow {
        /// The leader's current term.
        term: Term,
    },
    /// A follower hands a client's request on; the ticket is its own.
    ClientRequest {
        /// The number by which the follower finds its client again when the answer comes.
        ticket: u64,
        /// What the client asked for.
        request: Request,
    },
    /// The leader's answer to it.
    ClientResponse {
        /// The ticket of the request.
        ticket: u64,
        /// What the follower passes to its client.
        answer: Answer,
    },
}

/// The timers of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// A leader sends to all followers.
    Replicate,
    /// A follower has heard no leader.
    ElectionTimeout,
    /// A candidate has not won.
    Candidacy,
    /// A leader looks whether it still reaches a majority.
    Quorum,
    /// Until its end a node that heard a leader takes no part in an election.
    Sticky,
    /// Until its end the leader's round of this number vouches for it.
    Lease(u64),
    /// A leadership transfer has taken too long.
    Transfer,
    /// The request that was forwarded with this ticket has timed out. With 0: a former leader stops waiting for the
    /// outcome of its entries.
    Answer(u64),
    /// The log up to this index is safe on the node's own disk.
    Saved(Index),
}

/// A change of the members.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Change {
    /// Add a voting server.
    Add(NodeId),
    /// Remove a server, voting or learning.
    Remove(NodeId),
    /// Make a server one that learns and does not vote: a new one, or one that votes now.
    Learn(NodeId),
    /// These are to be the voting servers, and those are to learn: any change at once (§6). Who learns already does so
    /// still.
    Replace {
        /// All servers that vote afterwards: the paper's C_new (§6).
        voters: Vec<NodeId>,
        /// Servers that are to get the log without a vote (thesis §4.2.1).
        learners: Vec<NodeId>,
    },
    /// The old members have no say any more: for clusters that leave a joint configuration by hand (§6).
    Settle,
}

/// What a client or a person asks of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Request {
    /// Append a command to the log, and apply it once it is committed (§5.3).
    Write {
        /// What the store is to do.
        command: Command,
        /// Who asks, and which of its commands this is: a repeated one then runs only once (thesis §6.3).
        session: Option<ClientSession>,
    },
    /// Tell what the store holds under a key (§8).
    Read {
        /// The key; [`Command::PLAIN_KEY`] for a value that was written without one.
        key: Arc<str>,
        /// Who asks, and which of its requests this is: the answer names both.
        session: Option<ClientSession>,
    },
    /// Make another node the leader.
    Transfer {
        /// The node that is to lead (thesis §3.10).
        to: NodeId,
    },
    /// Change the members.
    Change(Change),
    /// Take a snapshot now. The log forgets what the snapshot covers, or only up to an index.
    Compact {
        /// The last entry that the log forgets; `None` for all that the snapshot covers (§7).
        up_to: Option<Index>,
    },
    /// Set a key if it holds the expected value. The comparison is made when the entry is applied.
    CompareAndSet {
        /// The key.
        key: Arc<str>,
        /// What it has to hold; [`Answer::EMPTY`] for no value.
        expected: Arc<str>,
        /// What it holds afterwards.
        value: Arc<str>,
        /// As for [`Request::Write`].
        session: Option<ClientSession>,
    },
}

impl Message {
    /// Whether its term is one at all.
    pub fn has_term(&self) -> bool {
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
