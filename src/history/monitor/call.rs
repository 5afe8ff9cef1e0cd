//! What the monitor knows of an operation, and its record of one call.

use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Arc;

use consensus_lab_api::node::fingerprint_of;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// What an observer can hash, compare and store.
pub trait Data: Clone + Debug + Eq + Hash + Serialize + DeserializeOwned {}

impl<T: Clone + Debug + Eq + Hash + Serialize + DeserializeOwned> Data for T {}

/// An operation on a sequential object.
pub trait Sequential: Data {
    /// The object's state. A history starts from the default.
    type State: Data + Default;
    /// The result that a client gets.
    type Response: Data;

    /// The next state, or `None` if the response is impossible in this one. Without a response, it may also be `None`
    /// if nothing would change.
    fn step(&self, state: &Self::State, response: Option<&Self::Response>) -> Option<Self::State>;

    /// What is true of [`step`](Self::step) with this response in every state. It lets the search skip most orders.
    fn summary(&self, response: Option<&Self::Response>) -> (Need, Effect);

    /// The number by which a summary refers to a state. Several states may share one.
    fn label(&self, state: &Self::State) -> u64;
}

/// The states in which an operation can take effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Need {
    /// All of them.
    Nothing,
    /// At most those with this label.
    Label(u64),
    /// Only the step can tell.
    Unknown,
}

/// What an operation does to the state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Effect {
    /// It only reads.
    Nothing,
    /// It always leaves the same state, which has this label.
    Sets(u64),
    /// It increases the label by this much.
    Adds(u64),
    /// Only the step can tell.
    Unknown,
}

/// The number of invocations so far.
pub type Time = u32;

/// An operation with its response, if it has one.
#[derive(Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Exchange<O: Sequential> {
    pub operation: O,
    pub response: Option<O::Response>,
    pub need: Need,
    pub effect: Effect,
    /// Equal for equal exchanges.
    pub fingerprint: u64,
}

impl<O: Sequential> Exchange<O> {
    pub fn new(operation: O, response: Option<O::Response>) -> Arc<Self> {
        let (need, effect) = operation.summary(response.as_ref());
        let fingerprint = fingerprint_of(&(&operation, &response));
        Arc::new(Self { operation, response, need, effect, fingerprint })
    }

    pub fn step(&self, state: &O::State) -> Option<O::State> {
        self.operation.step(state, self.response.as_ref())
    }
}

/// One call precedes another if its `deadline` is less than the other's `invoked`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Call<O: Sequential> {
    pub what: Arc<Exchange<O>>,
    pub invoked: Time,
    /// The time of its response or its expiry; otherwise `Time::MAX`.
    pub deadline: Time,
    /// Equal requests that overlap at one caller form a group, because a response may belong to any of them. So its
    /// calls may exchange their times of invocation. This is the first of those times.
    pub group: Time,
}

impl<O: Sequential> Call<O> {
    /// An answered call has taken effect. Any other may have.
    pub fn is_answered(&self) -> bool {
        self.what.response.is_some()
    }

    pub fn is_read(&self) -> bool {
        self.what.effect == Effect::Nothing
    }

    /// Whether the state before it makes no difference.
    pub fn overwrites(&self) -> bool {
        self.what.need == Need::Nothing && self.sets().is_some()
    }

    pub fn needs(&self) -> Option<u64> {
        if let Need::Label(label) = self.what.need { Some(label) } else { None }
    }

    pub fn sets(&self) -> Option<u64> {
        if let Effect::Sets(label) = self.what.effect { Some(label) } else { None }
    }
}

/// The states for which some calls have a use.
#[derive(Default)]
pub struct Demand {
    /// The labels that they need, in ascending order.
    labels: Vec<u64>,
    /// The sum of what they may add to a label.
    pub slack: u64,
    pub has_unknown_effect: bool,
    has_unknown_need: bool,
}

impl Demand {
    pub fn of<O: Sequential>(calls: &mut dyn Iterator<Item = &Call<O>>) -> Self {
        let mut demand = Self::default();
        for call in calls {
            if let Some(label) = call.needs()
                && let Err(index) = demand.labels.binary_search(&label)
            {
                demand.labels.insert(index, label);
            }
            if let Effect::Adds(amount) = call.what.effect {
                demand.slack = demand.slack.saturating_add(amount);
            }
            demand.has_unknown_effect |= call.what.effect == Effect::Unknown;
            demand.has_unknown_need |= call.what.need == Need::Unknown && call.is_answered();
        }
        demand
    }

    /// Whether one label may turn into the other before a call sets the state.
    pub fn may_become(&self, from: u64, to: u64) -> bool {
        self.has_unknown_effect || (from <= to && to - from <= self.slack)
    }

    pub fn includes(&self, label: u64) -> bool {
        let next = self.labels.get(self.labels.partition_point(|other| *other < label));
        self.has_unknown_need || self.has_unknown_effect || next.is_some_and(|next| self.may_become(label, *next))
    }
}
