//! Everything that can be done to a world, and why it is refused.

use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::disk::LOST_WRITES_MAX;
use super::fault_weights::Chaos;
use crate::network::{EnvelopeId, MessageKind, TRAPS_MAX, Trap, Who};
use crate::node::{NodeId, ParamError, Protocol, RosterError};

/// The most messages to which an order counts.
pub const COUNTED_MAX: u32 = 1_000_000;

/// One change of a world. What the run does by itself and what a person or a script does are the same actions.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields of a variant are named in its sentence")]
pub enum Action<P: Protocol> {
    /// A message under way arrives, early if it is not due yet; or is lost where it cannot arrive.
    Deliver {
        envelope: EnvelopeId,
    },
    /// A message under way is lost.
    Drop {
        envelope: EnvelopeId,
    },
    /// A message under way arrives twice.
    Duplicate {
        envelope: EnvelopeId,
    },
    /// A message under way arrives so much later.
    Delay {
        envelope: EnvelopeId,
        by_ms: u64,
    },
    /// A running timer ends, early if it is not due yet.
    Fire {
        node: NodeId,
        timer: P::Timer,
    },
    /// A running timer stands still.
    Hold {
        node: NodeId,
        timer: P::Timer,
    },
    /// A timer that stands still runs on.
    Release {
        node: NodeId,
        timer: P::Timer,
    },
    /// A client or a person asks a node for something. A node that does not run never hears of it.
    Request {
        node: NodeId,
        request: P::Request,
    },
    /// A node stands still and keeps its memory. Its messages and timers wait.
    Pause {
        node: NodeId,
    },
    Resume {
        node: NodeId,
    },
    /// A node loses all but its disk.
    Crash {
        node: NodeId,
        cause: CrashCause,
    },
    /// A crashed node starts from its disk alone.
    Restart {
        node: NodeId,
    },
    /// The same as somebody may want it: it joins through a member, or its disk is cut off before the damage in it.
    Start {
        node: NodeId,
        contact: Option<NodeId>,
        is_truncated: bool,
    },
    /// A node loses all, its disk included.
    Wipe {
        node: NodeId,
    },
    /// A node crashes after so many messages of the first step that sends as many, or any: its writes are done by then.
    CrashAfter {
        node: NodeId,
        envelopes: u32,
    },
    /// A node that is to crash in the middle of a step is not to any more.
    Spare {
        node: NodeId,
    },
    /// A write of a disk turns out bad, the n-th from the last; a checksum finds it at the next start.
    Corrupt {
        node: NodeId,
        nth: u32,
    },
    /// The oldest writes of a machine that are not safe yet are safe, and what waited for them is done.
    Flush {
        node: NodeId,
    },
    /// So long take the disks to make a write safe, or that of one machine; without a time it is as all others again.
    Disk {
        node: Option<NodeId>,
        latency_ms: Option<u64>,
    },
    /// A clock runs at this speed from now on, in parts of a million.
    Clock {
        node: NodeId,
        speed: u32,
    },
    /// A new node starts; `contact` is the member through which it joins, `cluster` what it is configured with.
    Spawn {
        name: String,
        contact: Option<NodeId>,
        cluster: Vec<NodeId>,
    },
    /// A node goes, without a word.
    Leave {
        node: NodeId,
    },
    /// Links are cut, one way each.
    Cut {
        links: Vec<(NodeId, NodeId)>,
    },
    /// Links are whole again, one way each.
    Heal {
        links: Vec<(NodeId, NodeId)>,
    },
    /// Links between different groups are cut, links within a group are healed. A node in no group is a group of its
    /// own.
    Partition {
        groups: Vec<Vec<NodeId>>,
    },
    /// All links are whole again.
    Merge,
    /// A rule, by its place in the book, is switched.
    Switch {
        rule: usize,
        on: bool,
    },
    /// A parameter of the protocol takes a value.
    Param {
        id: String,
        value: String,
    },
    /// A parameter of the protocol takes a value for one node alone; without one it has all as the others have them.
    ParamAt {
        node: NodeId,
        setting: Option<(String, String)>,
    },
    /// An option of the network takes a value.
    Network {
        id: String,
        value: String,
    },
    /// Options of single links take values, one way each; without any the links are as all others again.
    Link {
        links: Vec<(NodeId, NodeId)>,
        settings: Vec<(String, String)>,
    },
    /// From now on this befalls messages by themselves.
    Trap {
        trap: Trap<P::Message>,
    },
    /// Messages of this kind on this link, or on any, are left alone again.
    Untrap {
        kind: MessageKind<P::Message>,
        link: (Who, Who),
    },
    /// Faults at random from a seed begin. After the time all is mended.
    Chaos {
        chaos: Box<Chaos>,
        seed: u64,
        for_ms: u64,
    },
    /// Faults at random end, and nothing is mended.
    Calm,
    /// The next of the faults at random happens.
    Befall,
}

/// What ended a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum CrashCause {
    /// A person or a script.
    Ordered,
    /// The same, and so many of the last writes are gone of which the disk had said that they are safe.
    LosingWrites(u32),
    /// The same with all writes of so many of the last steps that wrote anything.
    LosingFlushes(u32),
    /// The same, and of the last step's writes only a first part is there.
    Tearing,
    /// Its worker ended by itself or gave an answer that its step does not give.
    WorkerFailed,
}

/// Why an action cannot be taken. The world is unchanged then.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[expect(missing_docs, reason = "each says itself in its sentence")]
#[non_exhaustive]
pub enum ActionError {
    #[error("There is no such node.")]
    NoSuchNode,
    #[error("{0} is not running.")]
    NotRunning(String),
    #[error("{0} is not paused.")]
    NotPaused(String),
    #[error("{0} is paused. Resume it first.")]
    Paused(String),
    #[error("{0} is running. Crash it before you restart or wipe it.")]
    Running(String),
    #[error("{0} has left. Restart it, or spawn a new node.")]
    HasLeft(String),
    #[error("Of what is on the disk of {0}, {1} writes can be lost, and no more.")]
    TooFewWrites(String, u32),
    #[error(
        "A checksum finds that the disk of {0} is damaged, so {0} does not start. Wipe it, or cut the disk off before the damage: restart {0} truncated."
    )]
    Damaged(String),
    #[error("The disk of {0} is damaged already.")]
    DamagedAlready(String),
    #[error("The disk of {0} is not damaged: there is nothing to cut off.")]
    NotDamaged(String),
    #[error("{0} is not to crash in a step, so there is nothing to spare it.")]
    NothingToSpare(String),
    #[error("All that {0} has written is safe.")]
    NothingToFlush(String),
    #[error("{0} finds out by itself that its dial was in vain: that cannot be lost.")]
    OwnWait(String),
    #[error("A clock runs at 10% to 1000% of its speed.")]
    BadClock,
    #[error("At most {TRAPS_MAX} orders about messages stand at a time. Take one back first.")]
    TooManyTraps,
    #[error("Nothing befalls such messages by itself, so there is nothing to take back.")]
    NoSuchTrap,
    #[error("Between 1 and {LOST_WRITES_MAX} writes can be lost.")]
    BadWrites,
    #[error("An order counts to {COUNTED_MAX} messages at most, and from the first on.")]
    BadCount,
    #[error("No faults at random go on.")]
    IsCalm,
    #[error("This message is not in flight.")]
    NoSuchEnvelope,
    #[error("This timer of {0} is not running.")]
    NoSuchTimer(String),
    #[error("This timer of {0} is not held.")]
    NotHeld(String),
    #[error("{0} looks at its clock for this timer, because others count on that time. It cannot be held.")]
    Measured(String),
    #[error("A link needs two different nodes.")]
    OneEnd,
    #[error("There is no such rule.")]
    NoSuchRule,
    #[error("{0}")]
    Name(#[from] RosterError),
    #[error("{0}")]
    Value(#[from] ParamError),
    #[error("A message can be delayed by at most {0} ms.")]
    TooLate(u64),
    #[error("There are {0} messages in flight already. Let some arrive first.")]
    NoRoom(usize),
    #[error("{0} stands in two groups.")]
    InTwoGroups(String),
}
