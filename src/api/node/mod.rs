//! The interface between a protocol and the lab.
//!
//! A protocol implements [`Protocol`] as a deterministic state machine: a step takes a [`Context`], a state and one
//! [`Event`], and produces a new state and [`Effects`]. The lab runs it only through [`start`] and [`step`].
//!
//! A node has no clock, RNG or I/O, so that every run can be replayed exactly. It observes time through timers, and
//! gets randomness by setting a timer with a [`Delay`] range, from which the simulator picks.

mod buggify;
mod context;
mod driver;
mod effect;
mod fingerprint;
mod id;
mod marks;
mod params;
mod property;
mod request_id;
mod rules;
pub mod wire;

use std::fmt::Debug;
use std::hash::Hash;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::model::Model;

pub use buggify::Buggify;
pub use context::LocalClock;
pub use context::{Context, NAME_CHARS_MAX, NODES_MAX, Roster, RosterError};
pub use driver::Driver;
pub use effect::{Answer, AnswerKind, Delay, Effect, Effects};
pub use fingerprint::{Fingerprint, fingerprint_of};
pub use id::{Connection, NodeId};
pub use params::{
    ParamError, ParamInfo, ParamSet, read_choice, read_duration_ms, read_number, read_time_ms, write_duration_ms,
};
pub use property::{
    ClusterView, Finding, Groups, Importance, KeyFields, Observation, Property, Requirement, Sometimes,
};
pub use request_id::{Ignored, RequestId};
pub use rules::{
    RULES_MAX, RuleGroup, RuleInfo, RulePreset, RuleSet, groups_are_known, presets_are_known, rule_bits, rules_of_bits,
};

/// The bounds on all of a protocol's data types: they can be cloned, compared, hashed and serialized.
pub trait Data: Clone + Debug + Eq + Hash + Serialize + DeserializeOwned + 'static {}
impl<T: Clone + Debug + Eq + Hash + Serialize + DeserializeOwned + 'static> Data for T {}

/// A node's durable state, which survives a crash. It starts as `Default` and changes only through writes.
pub trait Disk: Data + Default {
    /// A single update, such as an append or a truncation. Its size should not grow with the contents of the disk.
    type Write: Data;
    /// Applies a write in place. The disk is cloned first only if a checkpoint shares it.
    fn apply(&mut self, write: Self::Write);

    /// Applies a record from the store of the real-time node `me`. A protocol that has changed what it writes
    /// translates the records of its earlier versions here.
    fn restore(&mut self, record: DiskRecord<Self, Self::Write>, _me: NodeId) {
        match record {
            DiskRecord::Snapshot(whole) => *self = whole,
            DiskRecord::Write(write) => self.apply(write),
        }
    }
}

/// What a real-time node stores, as JSON. The JSON of a protocol's disk and writes is therefore a stored format.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum DiskRecord<D, W> {
    /// The whole disk.
    Snapshot(D),
    /// One write to it.
    Write(W),
}

/// The disk of a protocol without durable state.
impl Disk for () {
    type Write = ();
    fn apply(&mut self, (): ()) {}
}

/// A consensus protocol, defined by the behaviour of a single node.
///
/// ```
/// # use consensus_lab_api as consensus_lab;
/// use consensus_lab::node::{Context, Effects, Event, Protocol};
///
/// /// Sends every message back to its sender.
/// #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
/// struct Echo;
///
/// impl Protocol for Echo {
///     type State = u32;
///     type Durable = ();
///     type Message = String;
///     type Timer = ();
///     type Request = ();
///     type Applied = ();
///     type Rules = ();
///     type Params = ();
///     type Note = ();
///     type Observer = ();
///     fn start(_: &Context<Self>, _: &(), _: &mut Effects<Self>) -> u32 {
///         0
///     }
///     fn on_event(_: &Context<Self>, heard: &mut u32, event: Event<Self>, out: &mut Effects<Self>) {
///         if let Event::Message { from, message, .. } = event {
///             *heard += 1;
///             out.send(from, message);
///         }
///     }
/// }
/// ```
pub trait Protocol: Copy + Debug + Eq + Ord + Hash + 'static {
    /// The volatile state of a node, which is lost in a crash.
    ///
    /// Keep `Clone` and `Hash` cheap, so that the cost of a step does not grow with the length of the run:
    ///
    /// - The state is cloned on write when a checkpoint, a branch or a view shares it, which is once per changed node
    ///   between two checkpoints. Data that grows, such as a log, should use structural sharing.
    /// - It is hashed when the world's fingerprint is requested after a step, and after every step in a worker. Data
    ///   that grows should hash an incrementally maintained digest.
    type State: Data;
    /// The state that survives a crash. It is cloned and hashed along with the volatile state.
    type Durable: Disk;
    /// The messages that nodes exchange.
    type Message: Data;
    /// Identifies a node's timers. Setting a running timer restarts it.
    type Timer: Data + Ord + Copy;
    /// The requests that clients send to a node.
    type Request: Data;
    /// The values that the protocol decides in sequence, such as log entries or blocks; `()` if there are none.
    type Applied: Data;
    /// The rules that can be switched on and off; see [`rule_set!`](crate::rule_set).
    type Rules: RuleSet;
    /// Timeouts, sizes and policies, with the protocol's defaults.
    type Params: ParamSet;
    /// A structured explanation of a step, which the presentation renders as text.
    type Note: Data;
    /// History that the properties need, kept by a global observer. Nodes cannot read it.
    type Observer: Data + Default;

    /// Whether the protocol treats all nodes alike: swapping two nodes in a run of a fresh cluster gives another run,
    /// and the observer and the invariants come to the same verdict on both. The model checker then explores only one
    /// of them. Such a protocol must not use [`Context::contact`].
    ///
    /// The checker verifies this for each step of a node that it takes, and searches without symmetry if one differs,
    /// so a rule may break ties by node id. It cannot verify it for the observer and the invariants.
    const IS_SYMMETRIC: bool = false;

    /// Starts or restarts a node from its durable state.
    fn start(ctx: &Context<Self>, disk: &Self::Durable, out: &mut Effects<Self>) -> Self::State;

    /// Whether a timer is idle under these rules. An idle timer is suspended, and resumes when a rule that needs it is
    /// switched on, without any event at the node.
    fn rests(_rules: &Self::Rules, _timer: &Self::Timer) -> bool {
        false
    }

    /// Handles one event by updating the state and emitting effects.
    fn on_event(ctx: &Context<Self>, state: &mut Self::State, event: Event<Self>, out: &mut Effects<Self>);

    /// The bytes that the socket layer carries for a message; `None` if it cannot be serialized. Tables count these
    /// bytes, so a protocol whose message type changes can keep its stored runs by keeping its encoding.
    fn encode(message: &Self::Message) -> Option<Vec<u8>> {
        wire::encode(message)
    }

    /// The inverse of [`encode`](Self::encode); `None` unless the bytes are exactly one message.
    fn decode(bytes: &[u8]) -> Option<Self::Message> {
        wire::decode(bytes)
    }

    /// The parts of a state whose change makes a key frame, such as the role, leader, membership and commit index.
    ///
    /// Properties are checked only when these fields change. By default every change of the state counts.
    fn key_fields(state: &Self::State) -> KeyFields {
        KeyFields { news: fingerprint_of(state), ..KeyFields::default() }
    }

    /// How much a note matters to a reader. If all notes of a step have an importance, they decide whether it is a key
    /// frame; otherwise [`key_fields`](Self::key_fields) does.
    fn importance(_note: &Self::Note) -> Option<Importance> {
        None
    }

    /// If a liveness property waits for many items, such as broadcasts: an id of the oldest, given why it does not hold.
    /// The deadline restarts with each item, since under load one is always on its way. Its
    /// [allowance](Self::size_allowance_ms) is for retries, and lapses once the cluster is idle.
    fn awaited(_why: &Self::Note) -> Option<u64> {
        None
    }

    /// Whether this timer represents real elapsed time that other nodes rely on, as for a lease. Such a timer cannot
    /// be fired early or held manually.
    fn is_measured(_rules: &Self::Rules, _timer: &Self::Timer) -> bool {
        false
    }

    /// Whether the observer sees a state only once the node's writes up to it are durable.
    fn observes_durable(_rules: &Self::Rules) -> bool {
        false
    }

    /// Whether its nodes are programs with timers of their own, which get a [`Context::clock`].
    fn reads_clock(_rules: &Self::Rules) -> bool {
        false
    }

    /// The part that the node with this name plays, if the protocol has parts.
    fn part_of(_params: &Self::Params, _name: &str) -> Option<&'static crate::system_model::Part> {
        None
    }

    /// For a node that reads the clock: by how much its timer is extended instead of firing, after this many extensions.
    /// A program that only polls then costs no frame.
    fn quiet_ms(_state: &Self::State, _extensions: u32) -> Option<u32> {
        None
    }

    /// Whether this timer starts only after all of the node's writes are durable.
    fn waits_for_disk(_timer: &Self::Timer) -> bool {
        false
    }

    /// Updates the observer. Called for each observable event of a step, in order.
    fn observe(_seen: &mut Self::Observer, _observation: Observation<'_, Self>) {}

    /// Discards observer state that the selected properties do not need, so that a search visits fewer distinct states.
    /// `is_asked` selects properties by id. The discarded state must not influence the rest: calling this after every
    /// step must give the same result as calling it once at the end.
    fn forget(_seen: &mut Self::Observer, _is_asked: &dyn Fn(&str) -> bool) {}

    /// A fingerprint of everything that the observer and the invariants read from a node's state; `None` if they may
    /// read all of it. A search then calls them once for all states with the same fingerprint, and does not show the
    /// observer a step that keeps the fingerprint and has no request or answer. It cannot verify this: if the
    /// fingerprint leaves out something that they need, the search can miss a violation.
    fn observed_fingerprint(_state: &Self::State) -> Option<u64> {
        None
    }

    /// The fields by which random walks compare nodes, to recognise a new kind of cluster. Each has a size, and a text
    /// that grows only at its end while the field is appended to. The text of a role or a phase is in double quotes.
    fn outline(_state: &Self::State) -> Vec<(u64, &str)> {
        Vec::new()
    }

    /// What a cluster of this size adds to the timeout of the property with this index, in milliseconds.
    fn size_allowance_ms(_rules: &Self::Rules, _params: &Self::Params, _property: usize, _nodes: usize) -> u64 {
        0
    }

    /// The protocol's safety and liveness properties.
    fn properties() -> &'static [Property<Self>] {
        &[]
    }

    /// What a search has to reach before the properties count as tested. Without any, it is enough that some step
    /// changes the [`key_fields`](Self::key_fields) or carries out a request.
    fn sometimes() -> &'static [Sometimes<Self>] {
        &[]
    }
}

/// An input to a node.
///
/// The enum is deliberately exhaustive: a protocol must handle every event, so a new one should be a compile error.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound(
    serialize = "P::Message: Serialize, P::Timer: Serialize, P::Request: Serialize",
    deserialize = "P::Message: Deserialize<'de>, P::Timer: Deserialize<'de>, P::Request: Deserialize<'de>"
))]
pub enum Event<P: Model> {
    /// A message arrived: over a connection, or as a datagram where `over` is `None`.
    Message {
        /// The sender.
        from: NodeId,
        /// The connection that carried it; `None` for a datagram.
        over: Option<Connection>,
        /// The payload.
        message: P::Message,
    },
    /// A connection is open, dialled by this node (`over.dialler == ctx.me`) or by `peer`.
    Connected {
        /// The node at the other end.
        peer: NodeId,
        /// The connection, which has the same id at both ends.
        over: Connection,
    },
    /// A connection closed at the other end, or could not be made.
    Disconnected {
        /// The node at the other end, or the one that could not be reached.
        peer: NodeId,
        /// The connection that closed or failed.
        over: Connection,
    },
    /// A timer fired.
    Timer(P::Timer),
    /// A client sent a request.
    Request(P::Request),
}

/// Runs one step of a node. The state is passed by value to avoid a clone.
///
/// This is a pure function: the same context, state and event give the same result on every platform.
pub fn step<P: Model>(ctx: &Context<P>, mut state: P::State, event: Event<P>) -> (P::State, Effects<P>) {
    let mut out = Effects::new();
    P::on_event(ctx, &mut state, event, &mut out);
    (state, out)
}

/// Starts a node from its durable state. Pure, like [`step`].
pub fn start<P: Model>(ctx: &Context<P>, disk: &P::Durable) -> (P::State, Effects<P>) {
    let mut out = Effects::new();
    let state = P::start(ctx, disk, &mut out);
    (state, out)
}
