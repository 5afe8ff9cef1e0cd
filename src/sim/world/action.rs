//! The actions that change a world, and the errors for invalid ones.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::disk::LOST_WRITES_MAX;
use super::fault_weights::Chaos;
use super::following::Following;
use super::machine::CLOCK_NOMINAL;
use super::repeat::{REPEATS_MAX, Repeat};
use crate::model::Model;
use crate::network::{EnvelopeId, MessageKind, NodeFilter, TRAPS_MAX, Trap};
use crate::node::{NodeId, ParamError, RosterError};
use crate::system_model::{FaultKind, Target};

/// Maximum message count in an [`Action::CrashAfter`] or a trap.
pub const COUNTED_MAX: u32 = 1_000_000;

/// One change to a world. The scheduler, scripts and users all use the same actions.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub enum Action<P: Model> {
    /// Delivers a message, even if it is not due yet. It is lost if it cannot be delivered.
    Deliver {
        /// The message in flight.
        envelope: EnvelopeId,
    },
    /// Drops a message.
    Drop {
        /// The message in flight.
        envelope: EnvelopeId,
    },
    /// Duplicates a message.
    Duplicate {
        /// The message in flight that is copied.
        envelope: EnvelopeId,
    },
    /// Delays a message.
    Delay {
        /// The message in flight.
        envelope: EnvelopeId,
        /// The additional delay, in milliseconds.
        by_ms: u64,
    },
    /// Fires a timer, even if it is not due yet.
    Fire {
        /// The timer's node.
        node: NodeId,
        /// The timer.
        timer: P::Timer,
    },
    /// Suspends a running timer.
    Hold {
        /// The timer's node.
        node: NodeId,
        /// The timer.
        timer: P::Timer,
    },
    /// Resumes a held timer.
    Release {
        /// The timer's node.
        node: NodeId,
        /// The timer.
        timer: P::Timer,
    },
    /// Sends a client request to a node. It is lost if the node is not running.
    Request {
        /// The target node.
        node: NodeId,
        /// The request.
        request: P::Request,
    },
    /// Pauses a node. It keeps its state, and its messages and timers wait.
    Pause {
        /// A running node.
        node: NodeId,
    },
    /// Resumes a paused node.
    Resume {
        /// The paused node.
        node: NodeId,
    },
    /// Crashes a node. Only its disk survives.
    Crash {
        /// A running or paused node.
        node: NodeId,
        /// Why it crashes.
        cause: CrashCause,
    },
    /// Restarts a node from its disk.
    Restart {
        /// A node that has crashed or left.
        node: NodeId,
    },
    /// Restarts a node, optionally joining through a member or truncating its corrupt disk.
    Start {
        /// A node that has crashed or left.
        node: NodeId,
        /// Another node, through which it joins.
        contact: Option<NodeId>,
        /// Whether to truncate the disk before the corruption. Valid only for a corrupt disk.
        is_truncated: bool,
    },
    /// Crashes a node and erases its disk.
    Wipe {
        /// The node to wipe.
        node: NodeId,
    },
    /// Crashes a node midway through its next step that sends at least `envelopes` messages (and at least one). That
    /// step's writes complete first.
    CrashAfter {
        /// A running node.
        node: NodeId,
        /// The number of messages sent before the crash, at most [`COUNTED_MAX`].
        envelopes: u32,
    },
    /// Cancels a pending mid-step crash.
    Spare {
        /// The node of an earlier [`Action::CrashAfter`].
        node: NodeId,
    },
    /// Corrupts a recent write. A checksum detects this at the next start.
    Corrupt {
        /// The node whose disk is corrupted.
        node: NodeId,
        /// Which write, counted back from the last one, which is 1.
        nth: u32,
    },
    /// Makes a node's oldest pending writes durable, and performs the effects that waited for them.
    Flush {
        /// The node whose disk is slow.
        node: NodeId,
    },
    /// Sets the default disk latency, or overrides it for one node.
    Disk {
        /// The node to override; `None` sets the default.
        node: Option<NodeId>,
        /// The time until a write is durable, in milliseconds; `None` resets it.
        latency_ms: Option<u64>,
    },
    /// Sets the rate of a node's clock.
    Clock {
        /// The node.
        node: NodeId,
        /// The rate in parts per million, from 100,000 to 10,000,000. The nominal rate is 1,000,000.
        speed: u32,
    },
    /// Starts a new node.
    Spawn {
        /// An unused name that [`Roster::add`](crate::node::Roster::add) accepts.
        name: String,
        /// The member through which it joins, if any.
        contact: Option<NodeId>,
        /// Its initial membership.
        cluster: Vec<NodeId>,
    },
    /// Removes a node without notice.
    Leave {
        /// The node that leaves.
        node: NodeId,
    },
    /// Cuts directed links.
    Cut {
        /// Pairs of sender and receiver.
        links: Vec<(NodeId, NodeId)>,
    },
    /// Heals directed links.
    Heal {
        /// Pairs of sender and receiver.
        links: Vec<(NodeId, NodeId)>,
    },
    /// Cuts the links between groups and heals those within each group. A node in no group is isolated.
    Partition {
        /// Disjoint groups of nodes.
        groups: Vec<Vec<NodeId>>,
    },
    /// Heals all links.
    Merge,
    /// Switches a rule on or off.
    Switch {
        /// The rule's index in [`RuleSet::infos`](crate::node::RuleSet::infos).
        rule: usize,
        /// The new state.
        on: bool,
    },
    /// Sets a protocol parameter.
    Param {
        /// The parameter's id.
        id: String,
        /// The value in script syntax, with its unit: `150ms`.
        value: String,
    },
    /// Overrides a protocol parameter for one node.
    ParamAt {
        /// The node.
        node: NodeId,
        /// The id and value, as in [`Action::Param`]; `None` removes all of the node's overrides.
        setting: Option<(String, String)>,
    },
    /// Sets a network option.
    Network {
        /// The option's id: `latency`, `loss`.
        id: String,
        /// The value in script syntax, with its unit: `20ms`, `2%`.
        value: String,
    },
    /// Overrides network options for directed links.
    Link {
        /// Pairs of sender and receiver.
        links: Vec<(NodeId, NodeId)>,
        /// Pairs of id and value, as in [`Action::Network`]. An empty list removes all overrides.
        settings: Vec<(String, String)>,
    },
    /// Adds a trap, which drops, duplicates or delays future messages.
    Trap {
        /// The trap.
        trap: Trap<P::Message>,
    },
    /// Removes the traps for a message kind and link.
    Untrap {
        /// The message kind.
        kind: MessageKind<P::Message>,
        /// The sender and receiver; `None` matches any node.
        link: (NodeFilter, NodeFilter),
    },
    /// Starts injecting random faults. When the time is up, they are all healed.
    Chaos {
        /// The fault profile.
        chaos: Box<Chaos>,
        /// The seed from which these faults are drawn.
        seed: u64,
        /// The duration in milliseconds, at most a year.
        for_ms: u64,
    },
    /// Stops injecting random faults, without healing the active ones.
    Calm,
    /// The next random fault or repeated request happens, whichever is due first.
    InjectNext,
    /// A client starts to send a request periodically.
    Repeat {
        /// The request and its period.
        repeat: Box<Repeat<P>>,
    },
    /// Repeated requests stop.
    Cancel {
        /// The period and text of those that stop; `None` for all.
        only: Option<(u64, Arc<str>)>,
    },
    /// A repeated request is due and cannot be sent. Nothing changes.
    Skip {
        /// The request and its target, in script syntax.
        text: Arc<str>,
        /// The reason, as a sentence.
        why: String,
    },
    /// Several settings in one step: all `Switch`, all `Param`, all `Network`, or all `ParamAt` of one node.
    Settings { settings: Vec<Action<P>> },
    /// The world begins to follow the recording of a real-time cluster.
    Follow { following: Box<Following<P>> },
    /// The machine of a real-time cluster has stood still for this long. Like any fault, it restarts the deadlines.
    Stall { length_ms: u64 },
}

/// What an action does to the conditions of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "a variant without a comment is what its name says")]
pub enum Intervention {
    Fault,
    Repair,
    /// It changes rules, parameters or options, for better or worse.
    Setting,
}

impl<P: Model> Action<P> {
    /// Its row in the table of faults and repairs.
    pub fn fault_kind(&self) -> Option<FaultKind> {
        Some(match self {
            Self::Crash { cause: CrashCause::Ordered | CrashCause::WorkerFailed, .. } => FaultKind::Crash,
            Self::Crash { cause: CrashCause::LosingWrites(_) | CrashCause::LosingFlushes(_), .. } => FaultKind::Lose,
            Self::Crash { cause: CrashCause::Tearing, .. } => FaultKind::Tear,
            Self::CrashAfter { .. } => FaultKind::Halfway,
            Self::Spare { .. } => FaultKind::Spare,
            Self::Restart { .. } | Self::Start { .. } => FaultKind::Restart,
            Self::Pause { .. } => FaultKind::Pause,
            Self::Resume { .. } => FaultKind::Resume,
            Self::Leave { .. } => FaultKind::Leave,
            Self::Wipe { .. } => FaultKind::Wipe,
            Self::Corrupt { .. } => FaultKind::Corrupt,
            Self::Disk { .. } => FaultKind::Disk,
            Self::Clock { .. } => FaultKind::Clock,
            Self::Fire { .. } => FaultKind::Force,
            Self::Hold { .. } => FaultKind::Hold,
            Self::Release { .. } => FaultKind::Release,
            Self::Cut { .. } => FaultKind::Cut,
            Self::Heal { .. } => FaultKind::Heal,
            Self::Partition { .. } => FaultKind::Partition,
            Self::Merge => FaultKind::Merge,
            Self::Link { .. } => FaultKind::Link,
            Self::Drop { .. } => FaultKind::Drop,
            Self::Duplicate { .. } => FaultKind::Duplicate,
            Self::Delay { .. } => FaultKind::Delay,
            Self::Trap { .. } => FaultKind::Filter,
            Self::Untrap { .. } => FaultKind::Pass,
            Self::Switch { .. } => FaultKind::Rule,
            Self::Chaos { .. } => FaultKind::Chaos,
            Self::Calm => FaultKind::Calm,
            Self::Stall { .. } => FaultKind::Stall,
            Self::Deliver { .. }
            | Self::Flush { .. }
            | Self::Request { .. }
            | Self::Spawn { .. }
            | Self::Param { .. }
            | Self::ParamAt { .. }
            | Self::Network { .. }
            | Self::Settings { .. }
            | Self::Follow { .. }
            | Self::InjectNext
            | Self::Repeat { .. }
            | Self::Cancel { .. }
            | Self::Skip { .. } => return None,
        })
    }

    /// The node that a fault, a repair or a setting is applied to.
    pub fn subject(&self) -> Option<NodeId> {
        match self {
            Self::Crash { node, .. }
            | Self::CrashAfter { node, .. }
            | Self::Spare { node }
            | Self::Restart { node }
            | Self::Start { node, .. }
            | Self::Pause { node }
            | Self::Resume { node }
            | Self::Leave { node }
            | Self::Wipe { node }
            | Self::Corrupt { node, .. }
            | Self::Disk { node: Some(node), .. }
            | Self::Clock { node, .. }
            | Self::Fire { node, .. }
            | Self::Hold { node, .. }
            | Self::Release { node, .. }
            | Self::ParamAt { node, .. } => Some(*node),
            Self::Settings { settings } => settings.first()?.subject(),
            _ => None,
        }
    }

    /// What the fault acts on; `None` if the action is no fault.
    pub fn target(&self) -> Option<Target> {
        Some(self.fault_kind()?.info().target)
    }

    /// The action that ends this fault: the repair that the table names, with the fault's own target.
    pub fn repair(&self) -> Option<Self> {
        Some(match (self.fault_kind()?.info().repair?, self.clone()) {
            (FaultKind::Restart, Self::Corrupt { node, .. }) => Self::Start { node, contact: None, is_truncated: true },
            (FaultKind::Restart, _) => Self::Restart { node: self.subject()? },
            (FaultKind::Resume, _) => Self::Resume { node: self.subject()? },
            (FaultKind::Spare, _) => Self::Spare { node: self.subject()? },
            (FaultKind::Disk, _) => Self::Disk { node: self.subject(), latency_ms: None },
            (FaultKind::Clock, _) => Self::Clock { node: self.subject()?, speed: CLOCK_NOMINAL },
            (FaultKind::Release, Self::Hold { node, timer }) => Self::Release { node, timer },
            (FaultKind::Heal, Self::Cut { links }) => Self::Heal { links },
            (FaultKind::Link, Self::Link { links, .. }) => Self::Link { links, settings: Vec::new() },
            (FaultKind::Pass, Self::Trap { trap }) => Self::Untrap { kind: trap.kind, link: (trap.from, trap.to) },
            (FaultKind::Merge, _) => Self::Merge,
            (FaultKind::Calm, _) => Self::Calm,
            _ => return None,
        })
    }

    /// `None` for what is part of an ordinary run: a node's event, a request or a new node. `disk_ms` is the latency of
    /// the disks that have none of their own.
    pub fn intervention(&self, disk_ms: u64) -> Option<Intervention> {
        let fault_if = |is_fault| if is_fault { Intervention::Fault } else { Intervention::Repair };
        Some(match self {
            Self::Fire { .. } => return None,
            // One node's disk is slow only if it is slower than the others.
            Self::Disk { node, latency_ms } => fault_if(latency_ms.unwrap_or(0) > node.map_or(0, |_| disk_ms)),
            Self::Clock { speed, .. } => fault_if(*speed != CLOCK_NOMINAL),
            Self::Link { settings, .. } => fault_if(!settings.is_empty()),
            // Random faults that end at once inject none. `swarm` uses them to have all others repaired.
            Self::Chaos { for_ms: ..2, .. }
            | Self::Switch { .. }
            | Self::Param { .. }
            | Self::ParamAt { .. }
            | Self::Network { .. }
            | Self::Settings { .. } => Intervention::Setting,
            _ => fault_if(!self.fault_kind()?.is_repair()),
        })
    }
}

/// Why a node crashed, and what the crash did to its disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum CrashCause {
    /// A user or a script requested it.
    Ordered,
    /// Requested, and this many of the latest writes are lost although they were reported durable.
    LosingWrites(u32),
    /// Requested, and all writes of this many of the latest flushes are lost.
    LosingFlushes(u32),
    /// Requested, with a torn write: only a prefix of the last step's writes survives.
    Tearing,
    /// The node's worker terminated, or returned a result that differs from the local step.
    WorkerFailed,
}

/// Why an action is invalid. A rejected action leaves the world unchanged. `String` fields are node names.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum ActionError {
    /// The node does not exist.
    #[error("There is no such node.")]
    NoSuchNode,
    /// The action needs a running node.
    #[error("{0} is not running.")]
    NotRunning(String),
    /// Only a paused node can resume.
    #[error("{0} is not paused.")]
    NotPaused(String),
    /// The action needs a running node, but this one is paused.
    #[error("{0} is paused. Resume it first.")]
    Paused(String),
    /// The action needs a node that is down.
    #[error("{0} is running. Crash it before you restart or wipe it.")]
    Running(String),
    /// The node has left.
    #[error("{0} has left. Restart it, or spawn a new node.")]
    HasLeft(String),
    /// The action would lose more writes than possible. The number is the maximum.
    #[error("{0} can lose at most {1} writes.")]
    TooFewWrites(String, u32),
    /// The node cannot start from its corrupt disk.
    #[error("{0} cannot start: its disk is corrupt. Wipe it, or truncate the disk with: restart {0} truncated.")]
    Damaged(String),
    /// The node's disk is already corrupt.
    #[error("The disk of {0} is already corrupt.")]
    DamagedAlready(String),
    /// Only a corrupt disk can be truncated.
    #[error("The disk of {0} is not corrupt, so it cannot be truncated.")]
    NotDamaged(String),
    /// The node has no pending [`Action::CrashAfter`].
    #[error("{0} has no pending mid-step crash to cancel.")]
    NothingToSpare(String),
    /// The node has no pending writes.
    #[error("{0} has no pending writes to flush.")]
    NothingToFlush(String),
    /// The envelope models the node's own dial timeout, so it cannot be dropped.
    #[error("This is the dial timeout of {0}, not a message, so it cannot be dropped.")]
    OwnWait(String),
    /// The rate of an [`Action::Clock`] is out of range.
    #[error("The clock speed must be between 10% and 1000%.")]
    BadClock,
    /// There are already [`TRAPS_MAX`] traps.
    #[error("At most {TRAPS_MAX} message filters can be active at a time. Remove one first.")]
    TooManyTraps,
    /// No trap matches this message kind and link.
    #[error("No active filter matches these messages, so there is nothing to remove.")]
    NoSuchTrap,
    /// The number of writes is out of range.
    #[error("The number of writes must be between 1 and {LOST_WRITES_MAX}.")]
    BadWrites,
    /// The message count is 0 where that is not allowed, or exceeds [`COUNTED_MAX`].
    #[error("The message count must be between 1 and {COUNTED_MAX}.")]
    BadCount,
    /// The action needs an active [`Action::Chaos`].
    #[error("Random faults are not active.")]
    IsCalm,
    /// [`REPEATS_MAX`] workloads are in progress.
    #[error("At most {REPEATS_MAX} requests can repeat at a time. Stop them with: cancel every")]
    TooManyRepeats,
    /// The period of an [`Action::Repeat`] is zero, or longer than the workload.
    #[error("The period must be at least 1ms, and no longer than the time after “for”.")]
    BadPeriod,
    /// No workload matches an [`Action::Cancel`].
    #[error("No such request is being repeated.")]
    NoSuchRepeat,
    /// The message was delivered or lost, or never existed.
    #[error("This message is not in flight.")]
    NoSuchEnvelope,
    /// The timer is not running.
    #[error("This timer of {0} is not running.")]
    NoSuchTimer(String),
    /// Only a held timer can be released.
    #[error("This timer of {0} is not held.")]
    NotHeld(String),
    /// The timer measures real elapsed time, so it cannot be held.
    #[error("This timer of {0} measures real time that other nodes rely on, so it cannot be held.")]
    Measured(String),
    /// The protocol has ordered links, and an earlier message from the first node to the second is in flight.
    #[error("The protocol’s links are ordered: deliver or drop the earlier message from {0} to {1} first.")]
    OutOfOrder(String, String),
    /// The protocol has ordered links.
    #[error("The protocol’s links are ordered, so they deliver no message twice.")]
    NoDuplicates,
    /// Both ends of a link, or a node and its contact, are the same node.
    #[error("A link needs two different nodes.")]
    OneEnd,
    /// The rule index is out of range.
    #[error("There is no such rule.")]
    NoSuchRule,
    /// The name of a new node is invalid or taken.
    #[error("{0}")]
    Name(#[from] RosterError),
    /// A parameter or option is unknown, or its value is invalid.
    #[error("{0}")]
    Value(#[from] ParamError),
    /// A duration exceeds this limit, in milliseconds.
    #[error("This duration can be at most {0} ms.")]
    TooLate(u64),
    /// The network is full, with this many messages in flight.
    #[error("There are already {0} messages in flight. Deliver some first.")]
    NoRoom(usize),
    /// The node is in two groups of a partition.
    #[error("{0} is in two groups.")]
    InTwoGroups(String),
}
