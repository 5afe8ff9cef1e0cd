//! The outputs of a step: an ordered list of sends, connections, timers, writes, answers and notes.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::{Connection, Ignored, NodeId, RequestId};
use crate::model::Model;

/// The duration of a timer: an inclusive range from which the simulator picks at random.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Delay {
    /// The minimum, in milliseconds.
    pub min_ms: u32,
    /// The maximum, in milliseconds.
    pub max_ms: u32,
}

impl Delay {
    /// A fixed delay.
    pub fn exactly(after_ms: u32) -> Self {
        Self { min_ms: after_ms, max_ms: after_ms }
    }

    /// A delay between two inclusive bounds, given in either order.
    pub fn between(one_ms: u32, other_ms: u32) -> Self {
        Self { min_ms: one_ms.min(other_ms), max_ms: one_ms.max(other_ms) }
    }
}

/// The response to a client's request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// The request was carried out. The text is its result.
    Done(String),
    /// The request has had no effect and never will. The text is the reason.
    Failed(String),
    /// The node has given up on a request that may have taken effect, may do so later, or may never. The text is the
    /// reason.
    Unknown(String),
}

/// What an [`Answer`] says about the effect of its request. These are Jepsen's `:ok`, `:fail` and `:info`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnswerKind {
    /// It took effect.
    Done,
    /// It has had no effect and never will. This says nothing about other attempts of the same client.
    Failed,
    /// It may have taken effect, may do so later, or may never.
    Unknown,
}

impl Answer {
    /// The result that represents no value, such as that of reading a key that was never written.
    pub const EMPTY: &'static str = "nothing";

    /// [`Answer::Failed`] with a copy of the reason.
    pub fn failed(why: &str) -> Self {
        Self::Failed(why.to_owned())
    }

    /// [`Answer::Unknown`] with a copy of the reason.
    pub fn unknown(why: &str) -> Self {
        Self::Unknown(why.to_owned())
    }

    /// Whether the request took effect.
    pub fn kind(&self) -> AnswerKind {
        match self {
            Self::Done(_) => AnswerKind::Done,
            Self::Failed(_) => AnswerKind::Failed,
            Self::Unknown(_) => AnswerKind::Unknown,
        }
    }

    /// The result, or the reason why there is none.
    pub fn text(&self) -> &str {
        match self {
            Self::Done(text) | Self::Failed(text) | Self::Unknown(text) => text,
        }
    }
}

/// The result, `refused: REASON` or `unknown: REASON`.
impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self.kind() {
            AnswerKind::Done => "",
            AnswerKind::Failed => "refused: ",
            AnswerKind::Unknown => "unknown: ",
        })?;
        f.write_str(self.text())
    }
}

/// An action that a step asks its driver to perform.
///
/// The enum is deliberately exhaustive: a driver must perform every effect, so a new one should be a compile error.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound(
    serialize = "P::Message: Serialize, P::Timer: Serialize, P::Write: Serialize, P::Request: Serialize, P::Applied: Serialize, P::Note: Serialize",
    deserialize = "P::Message: Deserialize<'de>, P::Timer: Deserialize<'de>, P::Write: Deserialize<'de>, P::Request: Deserialize<'de>, P::Applied: Deserialize<'de>, P::Note: Deserialize<'de>"
))]
pub enum Effect<P: Model> {
    /// Send a message: over a connection, or as a datagram where `over` is `None`.
    Send {
        /// The receiver.
        to: NodeId,
        /// The connection to use. If it is not open, the message is lost.
        over: Option<Connection>,
        /// What the receiver gets in [`Event::Message`](super::Event::Message).
        message: P::Message,
    },
    /// Dial a node. On success both ends receive `Connected`; on failure this node receives `Disconnected`.
    Connect {
        /// The node that is dialled.
        to: NodeId,
    },
    /// Close a connection. Only the other end receives `Disconnected`.
    Disconnect {
        /// The node at the other end.
        peer: NodeId,
        /// The connection to close.
        over: Connection,
    },
    /// Start a timer, or restart it if it is running.
    SetTimer {
        /// The value that [`Event::Timer`](super::Event::Timer) carries when the timer fires.
        timer: P::Timer,
        /// The duration, measured on the node's own clock.
        after: Delay,
    },
    /// Cancel a timer. Does nothing if it is not running.
    CancelTimer(P::Timer),
    /// Write to the disk. Takes effect before the sends of the same step.
    Save(P::Write),
    /// Answer the request that this step handles, or an earlier one.
    Reply {
        /// The request as the node received it.
        request: P::Request,
        /// Its result, or why there is none.
        answer: Answer,
        /// In real time, the id with which an earlier step has received the request.
        #[serde(skip)]
        id: Ignored<RequestId>,
    },
    /// Pass the next decided value to the application's state machine, if there is one.
    Apply(P::Applied),
    /// Record why the step acted as it did.
    Note(P::Note),
}

/// Initial capacity, enough for most steps.
const USUAL_COUNT: usize = 8;

/// The effects of one step, in the order in which they were emitted.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent, bound(serialize = "Effect<P>: Serialize", deserialize = "Effect<P>: Deserialize<'de>"))]
pub struct Effects<P: Model>(pub(super) Vec<Effect<P>>);

impl<P: Model> Default for Effects<P> {
    fn default() -> Self {
        Self::new()
    }
}

impl<P: Model> Effects<P> {
    /// Creates an empty list.
    pub fn new() -> Self {
        Self(Vec::with_capacity(USUAL_COUNT))
    }

    /// Adds an effect.
    pub fn push(&mut self, effect: Effect<P>) {
        self.0.push(effect);
    }

    /// Sends a datagram.
    pub fn send(&mut self, to: NodeId, message: P::Message) {
        self.0.push(Effect::Send { to, over: None, message });
    }

    /// Sends a message over a connection. It is lost if the connection is not open.
    pub fn send_over(&mut self, to: NodeId, over: Connection, message: P::Message) {
        self.0.push(Effect::Send { to, over: Some(over), message });
    }

    /// Dials a node.
    pub fn connect(&mut self, to: NodeId) {
        self.0.push(Effect::Connect { to });
    }

    /// Closes this end of a connection.
    pub fn disconnect(&mut self, peer: NodeId, over: Connection) {
        self.0.push(Effect::Disconnect { peer, over });
    }

    /// Starts or restarts a timer.
    pub fn set_timer(&mut self, timer: P::Timer, after: Delay) {
        self.0.push(Effect::SetTimer { timer, after });
    }

    /// Cancels a timer.
    pub fn cancel_timer(&mut self, timer: P::Timer) {
        self.0.push(Effect::CancelTimer(timer));
    }

    /// Writes to the disk.
    pub fn save(&mut self, write: P::Write) {
        self.0.push(Effect::Save(write));
    }

    /// Answers a request with its result.
    pub fn done(&mut self, request: P::Request, result: impl Into<String>) {
        self.reply(request, Answer::Done(result.into()));
    }

    /// Refuses a request that has had no effect and never will. If that is not certain, [`reply`](Self::reply) with
    /// [`Answer::Unknown`].
    pub fn refuse(&mut self, request: P::Request, why: impl Into<String>) {
        self.reply(request, Answer::Failed(why.into()));
    }

    /// Answers a request.
    pub fn reply(&mut self, request: P::Request, answer: Answer) {
        self.reply_to(RequestId::NONE, request, answer);
    }

    /// Answers a request that an earlier step has received with this id.
    pub fn reply_to(&mut self, id: RequestId, request: P::Request, answer: Answer) {
        self.0.push(Effect::Reply { request, answer, id: Ignored(id) });
    }

    /// Outputs the next decided value.
    pub fn apply(&mut self, decided: P::Applied) {
        self.0.push(Effect::Apply(decided));
    }

    /// Records why the step acted as it did.
    pub fn note(&mut self, note: P::Note) {
        self.0.push(Effect::Note(note));
    }

    /// Removes and yields the effects in order, keeping the allocation.
    pub fn drain(&mut self) -> impl Iterator<Item = Effect<P>> {
        self.0.drain(..)
    }

    /// The effects, in order.
    pub fn iter(&self) -> impl Iterator<Item = &Effect<P>> {
        self.0.iter()
    }
}

impl<P: Model> From<Effects<P>> for Vec<Effect<P>> {
    fn from(effects: Effects<P>) -> Self {
        effects.0
    }
}

impl<P: Model> IntoIterator for Effects<P> {
    type Item = Effect<P>;
    type IntoIter = std::vec::IntoIter<Effect<P>>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}
