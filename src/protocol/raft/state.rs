//! The state of a running node (Figure 2), and the operations that modify its log.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::collections::SortedMap;
use crate::node::{Context, Effects, Ignored, NodeId, RequestId};

use super::Raft;
use super::members::membership::Membership;
use super::message::{Change, Request};
use super::numbers::{Index, Term};
use super::replication::catch_up::CatchUp;
use super::storage::disk::{Applied, Persistent, Snapshot, Write, align_with_snapshot};
use super::storage::entry::{Command, Entry};
use super::storage::log::Log;
use super::storage::store::{Part, Store};

/// Maximum number of requests that a node keeps pending.
pub const PENDING_MAX: usize = 1_024;

/// Each generation of a node's disk numbers its forwarded requests from another multiple of this, so that a late answer
/// from before a wipe matches no new request.
const TICKETS_PER_DISK: u64 = 1_000_000_000;

/// A node's role (§5.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Role {
    /// Replicates the leader's log.
    Follower,
    /// Checks whether it could win an election before starting one (thesis §9.6).
    PreCandidate,
    /// Requests votes in an election.
    Candidate,
    /// Handles client requests and replicates its log to the other members.
    Leader,
}

/// The leader's view of one member's replication progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Progress {
    /// The index of the next entry to send (nextIndex in Figure 2).
    pub next_index: Index,
    /// The highest index known to be replicated on the member (matchIndex in Figure 2).
    pub match_index: Index,
    /// The round in which `match_index` last advanced. Messages of later rounds reach a member that had those entries.
    pub matched_in: u64,
    /// The round in which the leader found that the member had lost entries. Responses to that round and earlier ones
    /// are ignored.
    pub lost_in: u64,
    /// Whether the leader is still searching for the last matching index, sending one message at a time.
    pub is_probing: bool,
    /// The last index of each unacknowledged message with entries, oldest first.
    pub in_flight: Vec<Index>,
    /// The number of entries in the latest message to the member.
    pub carried: u32,
    /// Whether the member has responded since the last quorum check.
    pub is_active: bool,
    /// The latest round that the member acknowledged.
    pub round: u64,
    /// The number of snapshot parts that the member has received, while a snapshot is being sent.
    pub snapshot_offset: Option<u32>,
}

impl Progress {
    /// The initial progress, which optimistically assumes that the member has every entry before `next_index`.
    pub fn new(next_index: Index) -> Self {
        Self {
            next_index,
            match_index: 0,
            matched_in: 0,
            lost_in: 0,
            is_probing: true,
            in_flight: Vec::new(),
            carried: 0,
            is_active: true,
            round: 0,
            snapshot_offset: None,
        }
    }
}

/// The source of a request, to which its answer is sent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Origin {
    /// A client of this node.
    Here(LocalClient),
    /// A client of another node, which forwarded the request.
    There {
        /// The node that forwarded the request.
        node: NodeId,
        /// The forwarding node's id for the request, echoed in the response.
        ticket: u64,
    },
}

/// A client of this node that waits for an answer.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LocalClient {
    /// What it has asked for.
    pub request: Request,
    /// In real time, the id of that request.
    #[serde(skip)]
    pub id: Ignored<RequestId>,
}

/// A proposed entry whose client has not been answered yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Pending {
    /// The entry's term.
    pub term: Term,
    /// The waiting client.
    pub origin: Origin,
}

/// A read that a leader has not answered yet (thesis §6.4).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Read {
    /// The key to read.
    pub key: Arc<str>,
    /// The waiting client.
    pub origin: Origin,
    /// The read index, which must be applied before the read is answered.
    pub index: Index,
    /// The round that a majority must acknowledge before the read is answered.
    pub round: u64,
}

/// A partially received snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Incoming {
    /// The leader that sends it.
    pub from: NodeId,
    /// The leader's term.
    pub term: Term,
    /// The index of the last entry that the snapshot covers.
    pub last_included_index: Index,
    /// The parts received so far.
    pub parts: Vec<Part>,
}

/// A membership change that this leader is carrying out.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Changing {
    /// The requested change.
    pub change: Change,
    /// The waiting client.
    pub origin: Origin,
}

/// The complete in-memory state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct State {
    /// The node's current role.
    pub role: Role,
    /// The latest term that the node has seen.
    pub current_term: Term,
    /// The candidate that received this node's vote in the current term.
    pub voted_for: Option<NodeId>,
    /// The leader of the current term, if known.
    pub leader: Option<NodeId>,
    /// The responses in this node's election, including its own vote; `true` if granted.
    pub votes: SortedMap<NodeId, bool>,
    /// The log.
    pub log: Log,
    /// The highest index known to be committed.
    pub commit_index: Index,
    /// The state machine.
    pub store: Arc<Store>,
    /// The latest snapshot.
    pub snapshot: Option<Arc<Snapshot>>,
    /// The configurations in the log with their indexes, oldest first, so that truncation restores the previous one.
    /// The first is the initial configuration or the snapshot's.
    memberships: Vec<(Index, Membership)>,
    /// On a leader: the replication progress of the other members.
    pub progress: SortedMap<NodeId, Progress>,
    /// On a leader: the number of the current heartbeat round.
    pub round: u64,
    /// Proposed entries whose clients are waiting, by index.
    pub pending: SortedMap<Index, Pending>,
    /// Reads that are not answered yet.
    pub reads: Vec<Read>,
    /// The last round whose lease has expired. The leader holds a lease if a majority has acknowledged a later round.
    pub lease_over: u64,
    /// The ticket of the most recently forwarded request.
    pub tickets: u64,
    /// Requests forwarded to the leader and not yet answered, by ticket.
    pub forwarded: SortedMap<u64, LocalClient>,
    /// The target of the leadership transfer in progress.
    pub transfer: Option<NodeId>,
    /// In real time, the target of the latest transfer, and the client that waits for it to lead.
    pub(crate) transfer_client: Option<Box<(NodeId, Origin)>>,
    /// Whether the node ignores elections because it recently heard from a leader or, as leader, from a majority.
    pub is_sticky: bool,
    /// The snapshot being received.
    pub incoming: Option<Incoming>,
    /// The membership change in progress.
    pub changing: Option<Changing>,
    /// The followers that a leader is bringing up to date with a snapshot.
    pub(crate) catching_up: SortedMap<NodeId, CatchUp>,
    /// With the rule `reuse_read_id`: the round that first confirmed each forwarded read, by node and ticket.
    pub(crate) read_rounds: SortedMap<(NodeId, u64), u64>,
}

impl State {
    /// Recovers the state from disk. Without a snapshot, the initial configuration comes from `ctx`.
    pub fn new(ctx: &Context<Raft>, disk: &Persistent) -> Self {
        let mut log = disk.log.clone();
        let configured = Membership::of(ctx.cluster.iter().copied().filter(|_| ctx.cluster.contains(&ctx.me)));
        let (base, store) = match &disk.snapshot {
            Some(snapshot) => {
                let base = log.base().index;
                align_with_snapshot(&mut log, snapshot.last, base);
                ((snapshot.last.index, snapshot.membership.clone()), Arc::clone(&snapshot.store))
            }
            None => ((0, configured), Arc::default()),
        };
        let changes = log.iter_from(base.0 + 1).filter_map(|(index, entry)| match &entry.command {
            Command::Change(membership) => Some((index, Membership::clone(membership))),
            _ => None,
        });
        let memberships = [base].into_iter().chain(changes).collect();
        Self {
            role: Role::Follower,
            current_term: disk.current_term,
            voted_for: disk.voted_for,
            leader: None,
            votes: SortedMap::new(),
            log,
            commit_index: store.applied_index(),
            store,
            snapshot: disk.snapshot.clone(),
            memberships,
            progress: SortedMap::new(),
            round: 0,
            pending: SortedMap::new(),
            reads: Vec::new(),
            lease_over: 0,
            tickets: disk.tickets.max(u64::from(ctx.disk_generation) * TICKETS_PER_DISK),
            forwarded: SortedMap::new(),
            transfer: None,
            transfer_client: None,
            is_sticky: false,
            incoming: None,
            changing: None,
            catching_up: SortedMap::new(),
            read_rounds: SortedMap::new(),
        }
    }

    /// The latest configuration in the log, whether or not it is committed (§6).
    pub fn membership(&self) -> &Membership {
        self.memberships.last().map(|(_, membership)| membership).expect("the first membership is never removed")
    }

    /// The index of the latest configuration; 0 for the initial one.
    pub fn membership_index(&self) -> Index {
        self.memberships.last().map_or(0, |(index, _)| *index)
    }

    /// The configuration in effect at `index`.
    pub fn membership_at(&self, index: Index) -> &Membership {
        let found = self.memberships.iter().rev().find(|(from, _)| *from <= index).or(self.memberships.first());
        found.map(|(_, membership)| membership).expect("the first membership is never removed")
    }

    /// Whether a node may start an election: it is a voter, or it was one before the latest change and does not know
    /// that change to be committed. It may be the only node that has the entry that removes it (thesis §4.2.2).
    pub fn may_campaign(&self, me: NodeId) -> bool {
        let voted = || {
            let index = self.membership_index();
            index > self.commit_index && self.membership_at(index - 1).votes(me)
        };
        self.membership().votes(me) || voted()
    }

    /// Adds an entry at the end of the log.
    pub fn append(&mut self, ctx: &Context<Raft>, entry: Entry, out: &mut Effects<Raft>) {
        if let Command::Change(membership) = &entry.command {
            self.memberships.push((self.log.last_index() + 1, Membership::clone(membership)));
        }
        let sealed = self.log.seal(entry);
        save_log(ctx, out, || Write::Append { index: self.log.last_index() + 1, sealed: sealed.clone() });
        self.log.push(sealed);
    }

    /// Removes all log entries after `last`.
    pub fn truncate(&mut self, ctx: &Context<Raft>, last: Index, out: &mut Effects<Raft>) {
        if last >= self.log.last_index() {
            return;
        }
        save_log(ctx, out, || Write::Truncate(last));
        self.log.truncate(last);
        let first = self.memberships.first().map_or(0, |(index, _)| *index);
        self.memberships.retain(|(index, _)| *index <= last.max(first));
    }

    /// Saves a snapshot and discards the log up to `base`. If the snapshot is ahead of the applied index, its store
    /// replaces the node's.
    pub fn take_snapshot(&mut self, ctx: &Context<Raft>, snapshot: Snapshot, base: Index, out: &mut Effects<Raft>) {
        let last = snapshot.last;
        align_with_snapshot(&mut self.log, last, base);
        let is_whole = self.log.last_index() == last.index;
        self.memberships.retain(|(index, _)| *index > last.index && !is_whole);
        self.memberships.insert(0, (last.index, snapshot.membership.clone()));
        let is_ahead = last.index > self.store.applied_index();
        if is_ahead {
            self.store = Arc::clone(&snapshot.store);
        }
        self.commit_index = self.commit_index.max(last.index);
        let snapshot = Arc::new(snapshot);
        if is_ahead {
            out.apply(if ctx.is_real_time {
                Applied::values_of(&self.store)
            } else {
                Applied::Snapshot(Arc::clone(&snapshot))
            });
        }
        save_log(ctx, out, || Write::Snapshot { snapshot: Arc::clone(&snapshot), base });
        self.snapshot = Some(snapshot);
    }
}

/// Persists a log change, if the rules make the log durable.
fn save_log(ctx: &Context<Raft>, out: &mut Effects<Raft>, write: impl FnOnce() -> Write) {
    if ctx.rules.persists_log() {
        out.save(write());
    }
}
