//! Notes: structured records of why a step did what it did. `narration` turns them into text.

use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use crate::node::NodeId;

use super::bus::topic::{Component, TopicName};
use super::ledger::block::{BlockError, Height};
use super::ledger::seal::Seal;
use super::ledger::transaction::{TransactionError, TransactionId};
use super::message::{Leader, Stage, StateId, TableError, Term};

/// An explanation emitted by a node's step or by a property check.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, IntoStaticStr, VariantNames)]
#[expect(missing_docs, reason = "the narration says what each note means")]
pub enum Note {
    // ---- the bus ----
    /// The components that consumed a topic, and how many times.
    Consumed {
        topic: TopicName,
        by: Vec<Component>,
        times: u32,
    },
    BusIsFull,
    // ---- startup ----
    Boots,
    BootsWithoutLeader,
    JoinsThrough(NodeId),
    ComesBack(Vec<NodeId>),
    // ---- gateway ----
    Dials(NodeId),
    Connected(NodeId),
    Disconnected(NodeId),
    Closes(NodeId),
    /// A connection or dial with an invalid peer id.
    EmptyConnection(NodeId),
    PeerExists(NodeId),
    KeepsSecond(NodeId),
    ClosesSecond(NodeId),
    LosesSpare(NodeId),
    DialFails(NodeId),
    DialsMoreSeldom(NodeId),
    DialsAgainLater(NodeId),
    ChecksLeader(NodeId),
    IsDoneWith(NodeId),
    NotConnected(NodeId),
    // ---- peers ----
    SavesPeer(NodeId),
    DeletesPeer(NodeId),
    BadTable {
        from: NodeId,
        why: TableError,
    },
    AdoptsLeader {
        from: NodeId,
        leader: NodeId,
    },
    KeepsLeader {
        from: NodeId,
        leader: Option<NodeId>,
    },
    HasLost {
        from: NodeId,
        leader: NodeId,
    },
    UnknownLeader {
        from: NodeId,
        leader: NodeId,
    },
    KnowsNoLeader(NodeId),
    LeadsOnFirstDial,
    PushesTable(NodeId),
    PushesNothing,
    Stranger(NodeId),
    // ---- election ----
    StaysWithoutLeader,
    PicksSmallest(NodeId),
    BeginsElection,
    Stands(Term),
    GivesUpRound,
    ElectionFails,
    HasLeader {
        from: NodeId,
        leader: Option<NodeId>,
    },
    TermIsOver {
        from: NodeId,
        term: Term,
        own: Term,
    },
    HasVoted {
        from: NodeId,
        voted_for: Option<NodeId>,
    },
    VotesFor {
        candidate: NodeId,
        term: Term,
    },
    NotStanding(NodeId),
    CountsVote(NodeId),
    CountsVoteAgain(NodeId),
    WinsElection {
        votes: u32,
    },
    IgnoresWinner {
        winner: NodeId,
    },
    Leads(Term),
    Follows(Leader),
    HandsOn(NodeId),
    StaysInOffice,
    // ---- transactions ----
    Creates(TransactionId),
    Pools(TransactionId),
    HasTransaction(TransactionId),
    PoolIsFull(TransactionId),
    TransactionError {
        from: NodeId,
        why: TransactionError,
    },
    WaitsForLeader(u32),
    WaitsForBlock(u32),
    SendsTransactions {
        to: NodeId,
        count: u32,
    },
    ProposesBlock(u32),
    StrikesCommitted(u32),
    IdIsTaken(TransactionId),
    // ---- blocks ----
    CreatesBlock {
        height: Height,
        seal: Seal,
    },
    Stores {
        height: Height,
        seal: Seal,
    },
    RefusesToStore {
        height: Height,
        block_error: BlockError,
    },
    Stages(Height),
    TakesStaged(Height),
    LosesBlock(Height),
    AsksHeight(NodeId),
    Fetches {
        from: NodeId,
        first: Height,
        last: Height,
    },
    FetchFails(NodeId),
    IsUpToDate {
        with: NodeId,
        height: Height,
    },
    NobodyToFetchFrom,
    HearsHeight {
        from: NodeId,
        height: Height,
    },
    NotAsked(NodeId),
    Verifies {
        block_errors: u32,
    },
    IsTamperedWith {
        height: Height,
    },
    Executes {
        count: u32,
        failed: u32,
    },
    // ---- consensus ----
    TooFew(u32),
    OneAtATime,
    Proposes {
        id: StateId,
        seal: Seal,
    },
    Equivocates {
        one: Seal,
        other: Seal,
    },
    WillEquivocate,
    BadProposal(NodeId),
    InvalidLeader {
        from: NodeId,
        leader: Option<NodeId>,
    },
    EarlyProposal(NodeId),
    OldProposal(StateId),
    SyncsMeanwhile(StateId),
    Listens(StateId),
    IsBehind {
        height: Height,
        own: Height,
    },
    TwoProposals {
        from: NodeId,
        one: Seal,
        other: Seal,
    },
    RefusesBlock {
        from: NodeId,
        seal: Seal,
        block_error: BlockError,
    },
    VotedOtherwise(StateId),
    Votes {
        stage: Stage,
        id: StateId,
        seal: Seal,
    },
    EmptyHash(NodeId),
    VotedAlready {
        from: NodeId,
        stage: Stage,
    },
    HearsVote {
        from: NodeId,
        stage: Stage,
        id: StateId,
    },
    OldVote {
        from: NodeId,
        stage: Stage,
        id: StateId,
    },
    EarlyVote {
        from: NodeId,
        stage: Stage,
    },
    EarlyVoteBlocked {
        from: NodeId,
        stage: Stage,
    },
    IsPrepared {
        seal: Seal,
        votes: u32,
    },
    Agrees {
        seal: Seal,
        votes: u32,
    },
    // ---- view change ----
    GivesUpOn(Option<NodeId>),
    VotesForNext {
        next: NodeId,
        term: Term,
    },
    VotesForNextAgain {
        next: NodeId,
        term: Term,
    },
    SharesTransactions(u32),
    HearsGiveUp {
        from: NodeId,
        term: Term,
    },
    TakesOverLock(Seal),
    WinsViewChange {
        votes: u32,
    },
    DropsRound,
    // ---- status polling ----
    AsksStanding(u32),
    HearsStanding {
        from: NodeId,
        leader: Option<NodeId>,
        height: Height,
    },
    // ---- faults ----
    Forges {
        to: NodeId,
    },
    // ---- properties ----
    TwoLeaders {
        one: NodeId,
        other: NodeId,
        term: Term,
    },
    NobodyDecides {
        leader: Option<NodeId>,
    },
    NothingStored {
        height: Height,
    },
    /// The assumption of `same_leader` fails: the latest leader has no direct link to a node.
    LeaderOutOfReach {
        leader: NodeId,
        node: NodeId,
    },
    LeadersDiffer {
        one: NodeId,
        one_leader: Option<NodeId>,
        other: NodeId,
        other_leader: Option<NodeId>,
    },
    BlocksDiffer {
        one: NodeId,
        other: NodeId,
        height: Height,
    },
    ChainIsBroken {
        node: NodeId,
        height: Height,
        block_error: BlockError,
    },
    TransactionIsLost(TransactionId),
    LosesConfirmed {
        node: NodeId,
        height: Height,
    },
    // ---- members; a recording's checksums depend on the order of the variants ----
    /// A stored block has changed the members, and this is their number now.
    ChangesMembers(u32),
    CannotStand,
    LacksMembers(NodeId),
    MissesMember(NodeId),
    AwaitsAdmission,
    ChecksPeer(NodeId),
    // ---- networks ----
    AwaitsFounders(NodeId),
    /// A peer has named its founders to a node that does not compare them.
    IgnoresFounders(NodeId),
    SharesFounders(NodeId),
    LearnsFounders(NodeId),
    KeepsNetwork(NodeId),
    Yields(NodeId),
    RefusesHistory(NodeId),
    RefusesGenesis(NodeId),
    // ---- repetition ----
    RepeatsVotes,
    RemindsLeader(NodeId),
}
