//! Structured records of the decisions made in a step. `narration` renders them as text.

use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use crate::node::NodeId;

/// A decision made by the node that takes the step, or a violation found by a property.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, IntoStaticStr, VariantNames)]
#[expect(missing_docs, reason = "the narration says what each note means")]
pub enum Note {
    // ---- startup ----
    /// Starts a network of its own.
    Founds,
    /// Dials the member through which it joins.
    JoinsThrough(NodeId),
    /// Restarts and dials the nodes in its address book.
    ComesBack(Vec<NodeId>),
    /// Becomes its own host after being alone for one STEP.
    StaysAlone,
    /// Drops its peers, because this one has not introduced it.
    LeavesSilentContact(NodeId),
    /// Is still waiting to be introduced.
    StillNew,
    AsksForIntroduction(NodeId),
    /// Answers a newcomer with its peer list.
    Introduces(NodeId),
    IsIntroduced {
        by: NodeId,
    },
    /// Receives a redundant introduction.
    WasIntroduced(NodeId),
    // ---- connections ----
    Opens(NodeId),
    /// Ignores a second connection, because it is already connected to this peer or dialling it.
    IsDeafToSecond(NodeId),
    /// Of two crossed connections, keeps the one that `dialler` dialled.
    Settles {
        peer: NodeId,
        dialler: NodeId,
    },
    /// A newer connection replaces an older one.
    Renews(NodeId),
    /// Switches to the connection that the peer is using.
    Follows(NodeId),
    /// The peer has closed the connection.
    IsClosed(NodeId),
    NoticesClosed(NodeId),
    DialFails(NodeId),
    /// A message arrived on a connection that this node is not listening to.
    Unheard(NodeId),
    /// A peer list arrived from a node that was removed.
    UnheardStranger(NodeId),
    /// Ignores an invalid message or connection.
    MakesNoSense(NodeId),
    /// The connection that is already in use is reported as open.
    KnowsConnection(NodeId),
    /// An unused second connection has closed.
    LosesSpare(NodeId),
    /// The active connection has closed, and the second one replaces it.
    FallsBack(NodeId),
    /// A connection that was already abandoned has closed.
    IsDoneWith(NodeId),
    // ---- hosts ----
    TakesForHost {
        host: NodeId,
        before: NodeId,
    },
    BecomesHost {
        before: NodeId,
    },
    /// Is next in line, but does not take over as host.
    DoesNotTakeOver,
    /// Stays host although a higher-ranked peer is known.
    PassesOver(NodeId),
    YieldsTo(NodeId),
    /// Learns that a node cannot reach this node's host.
    HearsAccusation {
        from: NodeId,
        host: NodeId,
    },
    /// Replaces a host that too many nodes cannot reach.
    ReplacesHost {
        host: NodeId,
        missed_by: Vec<NodeId>,
    },
    /// Receives higher replacement counts.
    HearsOfReplaced(NodeId),
    KnowsReplaced(NodeId),
    // ---- ticks and pings ----
    Pings(u32),
    HearsPing(NodeId),
    AnswersHost(NodeId),
    /// Is pinged by a node other than its host.
    AnswersWithList {
        to: NodeId,
        host: NodeId,
    },
    IgnoresPing(NodeId),
    DialsUnknownPinger(NodeId),
    FallsSilent(NodeId),
    RemovesSilent(Vec<NodeId>),
    LeavesSilentHost(NodeId),
    // ---- lists ----
    SpreadsList(u32),
    Learns {
        from: NodeId,
        unknown: Vec<NodeId>,
    },
    /// As host, dials the unknown nodes in a list. They become peers once they answer.
    LearnsAsHost {
        from: NodeId,
        unknown: Vec<NodeId>,
    },
    /// Replies with its own list, because a member's differs.
    AnswersList(NodeId),
    RepeatsList(NodeId),
    IgnoresList(NodeId),
    /// A list contains no unknown nodes.
    KnowsList(NodeId),
    Drops {
        host: NodeId,
        unlisted: Vec<NodeId>,
    },
    KeepsNetwork {
        host: NodeId,
        dropped: NodeId,
    },
    // ---- the address book ----
    Redials(Vec<NodeId>),
    /// Backs off from an address that does not answer.
    DialsLessOften(NodeId),
    // ---- users ----
    Dials(NodeId),
    Says(u32),
    Hears(NodeId),
    Relays {
        author: NodeId,
        to: u32,
    },
    AsksToSet(NodeId),
    /// Stops waiting for a set of this key, and answers that its outcome is unknown.
    GivesUpSet(String),
    SetsKey {
        key: String,
        by: NodeId,
    },
    RegisterIsFull(NodeId),
    IsNoHost(NodeId),
    TakesRegister(NodeId),
    /// Resends the register to a member whose copy differs.
    RepeatsRegister(NodeId),
    IgnoresRegister(NodeId),
    /// Sends its register to its host, which lacks some of the keys.
    ReturnsKeys(NodeId),
    /// As host, adds the keys that only this peer had.
    RecoversKeys(NodeId),
    Refuses,
    // ---- properties ----
    TwoHosts {
        one: NodeId,
        one_host: Option<NodeId>,
        other: NodeId,
        other_host: Option<NodeId>,
    },
    HasNoHost(NodeId),
    /// The assumption of `one_host` fails: a host and a node of its network have no direct link.
    NoDirectLink {
        host: NodeId,
        node: NodeId,
    },
    /// A node's host is absent from its network.
    GoneHost {
        node: NodeId,
        host: NodeId,
    },
    WrongTable {
        node: NodeId,
        missing: Vec<NodeId>,
        extra: Vec<NodeId>,
    },
    DeafPair {
        one: NodeId,
        other: NodeId,
    },
    UnknownHost {
        node: NodeId,
        host: NodeId,
    },
    OtherRegister {
        node: NodeId,
        host: NodeId,
    },
    LostKey {
        node: NodeId,
        key: String,
    },
    UndoneChange {
        node: NodeId,
        key: String,
    },
    // ---- versions; a recording's checksums depend on the positions of the notes above ----
    AsksToDelete(NodeId),
    DeletesKey {
        key: String,
        by: NodeId,
    },
    /// As host, does not apply a change that it has already, or whose predecessors it lacks.
    SkipsChange(NodeId),
    /// Cannot apply its host's change, because their registers differed before it.
    MissesChanges(NodeId),
    /// As host, merges a register that changes no value.
    KeepsValues(NodeId),
    /// As host, applies a deletion that does not cover the key's current value.
    KeepsKey {
        key: String,
        by: NodeId,
    },
    /// The properties have no room to record another change.
    TooManyChanges,
    /// Gets a peer's proposal, or its request for a receipt.
    HearsUpdate(NodeId),
    /// Learns that a peer has its update.
    HearsReceipt(NodeId),
    /// Ignores an update that was computed from another version.
    SkipsStaleUpdate(NodeId),
    /// A violation of `updates_count_once`.
    MiscountedUpdate {
        node: NodeId,
        key: String,
    },
}
