//! Structured records of the decisions made in a step. `narration` renders them as text.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use crate::node::NodeId;

use super::members::change_error::ChangeError;
use super::members::membership::Membership;
use super::message::Request;
use super::numbers::{Index, Term};
use super::storage::entry::Command;

/// A decision made by the node that takes the step, or a violation found by the observer.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, IntoStaticStr, VariantNames)]
#[expect(missing_docs, reason = "the narration says what each note means")]
pub enum Note {
    Starts {
        term: Term,
        entries: Index,
    },
    WaitsToBeAdded,
    // Elections.
    AdoptsTerm {
        was: Term,
        now: Term,
    },
    BecomesFollower {
        leader: Option<NodeId>,
    },
    HearsNoLeader,
    MayNotStand,
    VouchesForLeader,
    TermsEnd,
    AsksWhetherElected,
    StandsAgain,
    BecomesCandidate {
        term: Term,
    },
    /// `votes` lists the nodes that voted for the leader, including itself.
    BecomesLeader {
        term: Term,
        votes: Vec<NodeId>,
    },
    HeedsNoCandidate {
        candidate: NodeId,
        leader: Option<NodeId>,
    },
    Would {
        vote_for: NodeId,
        is_granted: bool,
    },
    VotesFor(NodeId),
    AlreadyVoted {
        candidate: NodeId,
        voted_for: Option<NodeId>,
    },
    VotedForItself {
        candidate: NodeId,
    },
    /// `own` and `theirs` are each (last term, last index).
    RefusesLog {
        candidate: NodeId,
        own: (Term, Index),
        theirs: (Term, Index),
    },
    StaleCandidate {
        candidate: NodeId,
        term: Term,
        own: Term,
    },
    GrantsAsLeader(NodeId),
    YieldsSilently(NodeId),
    CountsVote {
        voter: NodeId,
        granted: bool,
    },
    VoteIsLate {
        voter: NodeId,
        granted: bool,
    },
    VoteOfStranger(NodeId),
    VoteOfOtherTerm {
        voter: NodeId,
        term: Term,
    },
    LosesQuorum,
    HandsOver(NodeId),
    TellsToStand(NodeId),
    TransferFails(NodeId),
    StandsFor(NodeId),
    DoesNotStandFor(NodeId),
    DoesNotHandOver(NodeId),
    WaitsForTransfer(NodeId),
    // Replication.
    Replicates(usize),
    /// The follower already has every entry in this leader's message.
    HasEntries(NodeId),
    /// `entries` counts the new ones, which end at index `last`.
    HearsLeader {
        leader: NodeId,
        entries: usize,
        last: Index,
    },
    IgnoresLeader {
        leader: NodeId,
        term: Term,
        own: Term,
    },
    RefusesCommit {
        leader: NodeId,
        own: Index,
        theirs: Index,
    },
    DoesNotFit {
        leader: NodeId,
        prev: Index,
        last: Index,
    },
    BadEntries(NodeId),
    /// The follower truncated its log, because of a conflict or because the leader's whole log replaces it.
    Removes {
        count: u64,
        behind: Index,
        is_conflict: bool,
    },
    /// The first removed entry and the leader's entry that took its index.
    Overwrites {
        index: Index,
        old: Command,
        new: Command,
    },
    Acknowledged {
        by: NodeId,
        index: Index,
    },
    IsRefused {
        by: NodeId,
        next: Index,
    },
    /// A follower has lost entries that it had acknowledged up to index `had`.
    HasLost {
        follower: NodeId,
        had: Index,
    },
    AnswerIsLate(NodeId),
    BadAnswer(NodeId),
    Commits(Index),
    LearnsCommit(Index),
    // Snapshots.
    TakesNoSnapshot,
    TakesSnapshot {
        last: Index,
        first: Index,
    },
    SendsNoSnapshot(NodeId),
    SendsSnapshot {
        to: NodeId,
        last: Index,
        offset: u32,
    },
    SnapshotIsOld {
        leader: NodeId,
        last: Index,
    },
    BadSnapshot(NodeId),
    PieceIsLate(NodeId),
    PieceDoesNotFit {
        leader: NodeId,
        offset: u32,
        received: u32,
    },
    TakesPiece {
        leader: NodeId,
        received: u32,
        last: Index,
    },
    InstallsSnapshot {
        leader: NodeId,
        last: Index,
    },
    HasSnapshot {
        follower: NodeId,
        last: Index,
    },
    HasPieces {
        follower: NodeId,
        received: u32,
    },
    // Members.
    DoesNotChange(ChangeError),
    ChangesMembers(Box<Membership>),
    IsRemoved,
    // Clients.
    Appends {
        index: Index,
        term: Term,
    },
    WriteVanishes,
    HandsOn(NodeId),
    DropsRequest {
        leader: Option<NodeId>,
    },
    BringsAnswer {
        leader: NodeId,
    },
    GetsNoAnswer,
    GivesUpPending,
    CountsOldAck(NodeId),
    HasLease {
        key: Arc<str>,
    },
    LeaseEnds {
        round: u64,
    },
    ConfirmsRead {
        key: Arc<str>,
    },
    Reads {
        key: Arc<str>,
    },
    // Invalid input.
    BadRequest,
    NoSuchNode,
    NoTerm(NodeId),
    HasNoConnections,
    // Property violations, reported by the observer.
    BothLed {
        one: NodeId,
        other: NodeId,
        term: Term,
    },
    LeaderRemoved {
        leader: NodeId,
        behind: Index,
    },
    LogsPart {
        one: NodeId,
        other: NodeId,
        index: Index,
        term: Term,
    },
    LacksCommitted {
        leader: NodeId,
        term: Term,
        index: Index,
        committed_in: Term,
    },
    AppliedOther {
        node: NodeId,
        index: Index,
    },
    Unexplained {
        node: NodeId,
        request: Request,
        result: String,
    },
    TooManyOrders {
        key: Arc<str>,
    },
    NobodyDecides {
        leader: Option<NodeId>,
    },
    NothingCommitted {
        index: Index,
    },
    StillHandsOver {
        leader: NodeId,
        to: NodeId,
    },
    RefusalTookEffect {
        node: NodeId,
        request: Request,
    },
    /// Never emitted. Stored scripts may name it.
    TooManyKeys {
        key: Arc<str>,
        limit: usize,
    },
    LacksAcknowledged {
        leader: NodeId,
        term: Term,
        index: Index,
        acknowledged_in: Term,
    },
}
