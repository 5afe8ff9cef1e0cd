//! Everything that can be done to a world, and why it is refused.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::disk::LOST_WRITES_MAX;
use super::fault_weights::Chaos;
use super::repeat::{REPEATS_MAX, Repeat};
use crate::model::Model;
use crate::network::{EnvelopeId, MessageKind, TRAPS_MAX, Trap, Who};
use crate::node::{NodeId, ParamError, RosterError};

/// The most messages to which an order counts.
pub const COUNTED_MAX: u32 = 1_000_000;

/// One change of a world. What the run does by itself and what a person or a script does are the same actions.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Action<P: Model> {
    /// A message under way arrives, early if it is not due yet; or is lost where it cannot arrive.
    Deliver {
        /// The message in flight.
        envelope: EnvelopeId,
    },
    /// A message under way is lost.
    Drop {
        /// The message in flight.
        envelope: EnvelopeId,
    },
    /// A message under way arrives twice.
    Duplicate {
        /// The message in flight that is copied.
        envelope: EnvelopeId,
    },
    /// A message under way arrives so much later.
    Delay {
        /// The message in flight.
        envelope: EnvelopeId,
        /// How much later it falls due, in milliseconds.
        by_ms: u64,
    },
    /// A running timer ends, early if it is not due yet.
    Fire {
        /// The node that has set the timer.
        node: NodeId,
        /// Which of its timers.
        timer: P::Timer,
    },
    /// A running timer stands still.
    Hold {
        /// The node that has set the timer.
        node: NodeId,
        /// Which of its timers.
        timer: P::Timer,
    },
    /// A timer that stands still runs on.
    Release {
        /// The node that has set the timer.
        node: NodeId,
        /// Which of its held timers.
        timer: P::Timer,
    },
    /// A client or a person asks a node for something. A node that does not run never hears of it.
    Request {
        /// The node that is asked.
        node: NodeId,
        /// What it is asked for.
        request: P::Request,
    },
    /// A node stands still and keeps its memory. Its messages and timers wait.
    Pause {
        /// A node that runs.
        node: NodeId,
    },
    /// A paused node goes on where it stopped.
    Resume {
        /// The paused node.
        node: NodeId,
    },
    /// A node loses all but its disk.
    Crash {
        /// A node that runs or is paused.
        node: NodeId,
        /// Why it crashes.
        cause: CrashCause,
    },
    /// A crashed node starts from its disk alone.
    Restart {
        /// A node that has crashed or left.
        node: NodeId,
    },
    /// The same as somebody may want it: it joins through a member, or its disk is cut off before the damage in it.
    Start {
        /// A node that has crashed or left.
        node: NodeId,
        /// Another node, through which it joins.
        contact: Option<NodeId>,
        /// Whether its disk is cut off before the damage; only a damaged disk can be.
        is_truncated: bool,
    },
    /// A node loses all, its disk included.
    Wipe {
        /// The node whose disk becomes empty.
        node: NodeId,
    },
    /// A node crashes after so many messages of the first step that sends as many, or any: its writes are done by then.
    CrashAfter {
        /// A node that runs.
        node: NodeId,
        /// How many messages still go out, at most [`COUNTED_MAX`].
        envelopes: u32,
    },
    /// A node that is to crash in the middle of a step is not to any more.
    Spare {
        /// The node of an earlier [`Action::CrashAfter`].
        node: NodeId,
    },
    /// A write of a disk turns out bad, the n-th from the last; a checksum finds it at the next start.
    Corrupt {
        /// The node whose disk is damaged.
        node: NodeId,
        /// Which write, counted back from the last one, which is 1.
        nth: u32,
    },
    /// The oldest writes of a machine that are not safe yet are safe, and what waited for them is done.
    Flush {
        /// The node whose disk is slow.
        node: NodeId,
    },
    /// So long take the disks to make a write safe, or that of one machine; without a time it is as all others again.
    Disk {
        /// The one machine; `None` for all that have no time of their own.
        node: Option<NodeId>,
        /// From a write until it is safe, in milliseconds.
        latency_ms: Option<u64>,
    },
    /// A clock runs at this speed from now on, in parts of a million.
    Clock {
        /// The node whose clock it is.
        node: NodeId,
        /// From 100,000 to 10,000,000; at 1,000,000 it runs true.
        speed: u32,
    },
    /// A new node starts; `contact` is the member through which it joins, `cluster` what it is configured with.
    Spawn {
        /// A name that no node has had, as [`Roster::add`](crate::node::Roster::add) takes it.
        name: String,
        /// The member through which it joins, if any.
        contact: Option<NodeId>,
        /// The nodes that it is configured with.
        cluster: Vec<NodeId>,
    },
    /// A node goes, without a word.
    Leave {
        /// The node that goes.
        node: NodeId,
    },
    /// Links are cut, one way each.
    Cut {
        /// Each as sender and receiver.
        links: Vec<(NodeId, NodeId)>,
    },
    /// Links are whole again, one way each.
    Heal {
        /// Each as sender and receiver.
        links: Vec<(NodeId, NodeId)>,
    },
    /// Links between different groups are cut, links within a group are healed. A node in no group is a group of its
    /// own.
    Partition {
        /// The nodes of each side; no node stands in two.
        groups: Vec<Vec<NodeId>>,
    },
    /// All links are whole again.
    Merge,
    /// A rule, by its place in the book, is switched.
    Switch {
        /// Its place among [`RuleBook::cards`](crate::node::RuleBook::cards), from 0.
        rule: usize,
        /// Whether it is on from now on.
        on: bool,
    },
    /// A parameter of the protocol takes a value.
    Param {
        /// The parameter, as a script names it.
        id: String,
        /// As a script writes it, with its unit: `150ms`.
        value: String,
    },
    /// A parameter of the protocol takes a value for one node alone; without one it has all as the others have them.
    ParamAt {
        /// The node that differs from the others.
        node: NodeId,
        /// The parameter's id and its value, as in [`Action::Param`].
        setting: Option<(String, String)>,
    },
    /// An option of the network takes a value.
    Network {
        /// The option, as a script names it: `latency`, `loss`.
        id: String,
        /// As a script writes it, with its unit: `20ms`, `2%`.
        value: String,
    },
    /// Options of single links take values, one way each; without any the links are as all others again.
    Link {
        /// Each as sender and receiver.
        links: Vec<(NodeId, NodeId)>,
        /// Each an option's id and its value, as in [`Action::Network`].
        settings: Vec<(String, String)>,
    },
    /// From now on this befalls messages by themselves.
    Trap {
        /// Which messages, and what befalls them.
        trap: Trap<P::Message>,
    },
    /// Messages of this kind on this link, or on any, are left alone again.
    Untrap {
        /// The kind of message, as the trap has it.
        kind: MessageKind<P::Message>,
        /// Sender and receiver, as the trap has them; `None` stands for any node.
        link: (Who, Who),
    },
    /// Faults at random from a seed begin. After the time all is mended.
    Chaos {
        /// Which faults there are, and how often each comes.
        chaos: Box<Chaos>,
        /// The seed from which these faults are drawn.
        seed: u64,
        /// How long they go on, in milliseconds; at most a year.
        for_ms: u64,
    },
    /// Faults at random end, and nothing is mended.
    Calm,
    /// The next random fault or repeated request happens, whichever is due first.
    Befall,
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
        /// The request and its target, as a script writes them.
        text: Arc<str>,
        /// The reason, as a sentence.
        why: String,
    },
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
#[non_exhaustive]
pub enum ActionError {
    /// The action names a node that this world never had.
    #[error("There is no such node.")]
    NoSuchNode,
    /// The node of this name has to run for the action.
    #[error("{0} is not running.")]
    NotRunning(String),
    /// The node of this name is to resume, and is not paused.
    #[error("{0} is not paused.")]
    NotPaused(String),
    /// The node of this name is paused, and has to run for the action.
    #[error("{0} is paused. Resume it first.")]
    Paused(String),
    /// The node of this name has to be down for the action.
    #[error("{0} is running. Crash it before you restart or wipe it.")]
    Running(String),
    /// The node of this name has left.
    #[error("{0} has left. Restart it, or spawn a new node.")]
    HasLeft(String),
    /// A node's name, and how many of its writes can be lost: fewer than the action wants.
    #[error("Of what is on the disk of {0}, {1} writes can be lost, and no more.")]
    TooFewWrites(String, u32),
    /// The node of this name cannot start from its damaged disk.
    #[error(
        "A checksum finds that the disk of {0} is damaged, so {0} does not start. Wipe it, or cut the disk off before the damage: restart {0} truncated."
    )]
    Damaged(String),
    /// The disk of this node cannot be damaged a second time.
    #[error("The disk of {0} is damaged already.")]
    DamagedAlready(String),
    /// The disk of this node is to be cut off before a damage, and has none.
    #[error("The disk of {0} is not damaged: there is nothing to cut off.")]
    NotDamaged(String),
    /// No [`Action::CrashAfter`] waits for this node.
    #[error("{0} is not to crash in a step, so there is nothing to spare it.")]
    NothingToSpare(String),
    /// No write of this node waits for its disk.
    #[error("All that {0} has written is safe.")]
    NothingToFlush(String),
    /// What is in flight is this node's own wait for a dial, and no message.
    #[error("{0} finds out by itself that its dial was in vain: that cannot be lost.")]
    OwnWait(String),
    /// The speed of an [`Action::Clock`] is out of its range.
    #[error("A clock runs at 10% to 1000% of its speed.")]
    BadClock,
    /// The network holds no more traps.
    #[error("At most {TRAPS_MAX} orders about messages stand at a time. Take one back first.")]
    TooManyTraps,
    /// No trap has this kind of message and this link.
    #[error("Nothing befalls such messages by itself, so there is nothing to take back.")]
    NoSuchTrap,
    /// The number of writes is out of its range.
    #[error("Between 1 and {LOST_WRITES_MAX} writes can be lost.")]
    BadWrites,
    /// The number of messages is 0 where one is needed, or above [`COUNTED_MAX`].
    #[error("An order counts to {COUNTED_MAX} messages at most, and from the first on.")]
    BadCount,
    /// The action needs an [`Action::Chaos`] that goes on.
    #[error("No faults at random go on.")]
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
    /// The message has arrived, is lost, or never was.
    #[error("This message is not in flight.")]
    NoSuchEnvelope,
    /// The node of this name has not set that timer.
    #[error("This timer of {0} is not running.")]
    NoSuchTimer(String),
    /// That timer of this node is to be released, and is not held.
    #[error("This timer of {0} is not held.")]
    NotHeld(String),
    /// That timer of this node follows its clock, and cannot be held.
    #[error("{0} looks at its clock for this timer, because others count on that time. It cannot be held.")]
    Measured(String),
    /// Both ends of a link, or a node and its contact, are the same node.
    #[error("A link needs two different nodes.")]
    OneEnd,
    /// The protocol has no rule at this place.
    #[error("There is no such rule.")]
    NoSuchRule,
    /// A new node cannot have this name.
    #[error("{0}")]
    Name(#[from] RosterError),
    /// A parameter or an option does not take this value.
    #[error("{0}")]
    Value(#[from] ParamError),
    /// A time is longer than this bound, in milliseconds.
    #[error("A message can be delayed by at most {0} ms.")]
    TooLate(u64),
    /// So many messages are in flight, and no more can be.
    #[error("There are {0} messages in flight already. Let some arrive first.")]
    NoRoom(usize),
    /// A partition has the node of this name on two sides.
    #[error("{0} stands in two groups.")]
    InTwoGroups(String),
}
