//! Random walks that a [loaded](crate::loaded) protocol takes by itself, with its states in place.
//!
//! They only propose schedules. The checker replays each in the simulator, so nothing here has to be trusted.

use serde::{Deserialize, Serialize};

use crate::erased::Memory;
use crate::system_model::FaultSet;

/// Walks through fresh clusters while time stands still. A method returns `None` if it has no result this time.
pub trait Walker {
    /// Returns the number by which the other methods know the cluster.
    fn add_cluster(&mut self, cluster: &WalkCluster) -> usize;

    /// Walks for a moment, or until a property fails or a walk seems to end in one of the `lacks`. With `wants_steps`,
    /// even a harmless last walk has its steps.
    fn walk(&mut self, cluster: usize, seed: u64, wants_steps: bool, lacks: &[Lack]) -> Option<Walked>;

    /// Takes those of the steps that are possible, up to the first violation, and then makes the check.
    fn replay(&mut self, cluster: usize, steps: &[WalkStep], check: Option<&ProgressCheck>) -> Option<Walked>;

    /// The index of the first step after which its cluster is not as in the simulator.
    fn first_difference(&mut self, cluster: usize, steps: &[WalkStep], frames: &[WalkFrame]) -> Option<usize>;

    /// Tells the user that the simulator disagrees with a walk, and makes later walks more careful.
    fn report_difference(&mut self, place: &str);

    /// The same for a step that throws in a walk, and not in the simulator, although both have had the same states.
    fn report_exception(&mut self, exception: &str, place: &str);

    /// Whether it runs outside the sandbox, where a move takes a fraction of the time.
    fn is_trusted(&self) -> bool;

    /// Whether it has had so much trouble that the simulator has to walk instead.
    fn has_given_up(&self) -> bool;
}

/// A cluster whose nodes have just started, one after the other.
#[derive(Clone, Debug)]
pub struct WalkCluster {
    /// In the order of their ids.
    pub nodes: Vec<WalkNode>,
    /// Whether each rule is on.
    pub rules: Vec<bool>,
    /// The id and the value of each parameter.
    pub params: Vec<(&'static str, String)>,
    /// The words of each request, with [`FRESH_VALUE`] for a number that no other request of a walk has.
    pub requests: Vec<String>,
    /// The ids of the invariants to check.
    pub properties: Vec<&'static str>,
    /// The time of all steps.
    pub now_ms: u64,
    /// The seed of the run, if nodes can read it.
    pub seed: u64,
    /// `None` unless the cluster has to make progress after a walk.
    pub progress: Option<WalkProgress>,
}

/// What a walker needs in order to let time pass after a walk, and to ask the cluster as the progress test would.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct WalkProgress {
    /// The kinds of requests that should succeed, in the progress test's order. `None` for one that a walk cannot send.
    pub asks: Vec<Option<WalkAsk>>,
    /// The requests that one of those may wait for.
    pub unblocks: Vec<WalkAsk>,
    /// The indices of the workload's requests. Any other one might rightly stop the cluster.
    pub requests: Vec<usize>,
    /// The ids of the liveness properties.
    pub liveness: Vec<&'static str>,
    /// Whether the first of the asks is a proof's. No other has to succeed while nodes are down.
    pub has_proof: bool,
    /// What the proof expects after its request to each of its nodes; empty unless that is about a column.
    pub effects: Vec<WalkEffect>,
    /// The indices of the nodes that may stay down, and how many of them at once.
    pub crashable: Vec<usize>,
    /// See `crashable`.
    pub down_max: usize,
    /// The time in which the cluster should converge.
    pub convergence_ms: u64,
    /// The time that a message takes.
    pub latency_ms: u64,
}

/// A request with its receivers.
#[derive(Clone, Debug, Serialize)]
pub struct WalkAsk {
    /// Its index in [`WalkCluster::requests`].
    pub request: usize,
    /// The indices of the nodes.
    pub nodes: Vec<usize>,
}

/// A claim about the cells of one column.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct WalkEffect {
    /// The column's id.
    pub column: &'static str,
    /// The indices of the nodes. Only those that run count.
    pub nodes: Vec<usize>,
    /// For how many of them the comparison has to be true.
    pub quantifier: Quantifier,
    /// The word of the comparison in a script.
    pub operator: &'static str,
    /// With [`FRESH_VALUE`] for the number of the request.
    pub values: Vec<String>,
    /// Whether the whole claim has to be false.
    pub is_negated: bool,
}

/// See [`WalkEffect::quantifier`].
#[derive(Clone, Copy, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Quantifier {
    /// For all.
    Every,
    /// For at least one.
    Some,
    /// For none.
    No,
}

/// A way in which a healed cluster can fail to make progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Lack {
    /// A liveness property stays false.
    Liveness,
    /// A new request is not served.
    Service,
    /// A request of the walk gets no answer.
    Answer,
}

/// What is checked at the end of one walk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ProgressCheck {
    /// What it looks for.
    pub lacks: Vec<Lack>,
    /// The index in [`WalkProgress::asks`] of the request that it is about.
    pub ask: usize,
    /// Whether the messages in flight are lost.
    pub loses_rest: bool,
    /// Whether the nodes that are down at the end stay down.
    pub keeps_down: bool,
    /// Draws the times of the timers.
    pub seed: u32,
}

/// See [`WalkCluster::requests`].
pub const FRESH_VALUE: &str = "987654321";

/// A node of a [`WalkCluster`].
#[derive(Clone, Debug)]
pub struct WalkNode {
    /// Its name in scripts.
    pub name: String,
    /// The faults that can happen to it, and to its messages.
    pub faults: FaultSet,
    /// The indices of the requests that it takes.
    pub requests: Vec<usize>,
}

/// The result of some walks, or of a replay.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Walked {
    /// How many steps were taken.
    pub moves: u64,
    /// How many kinds of clusters all walks so far have reached.
    pub kinds: u64,
    /// The words of the faults that were among the steps.
    pub faults: Vec<String>,
    /// Those of the last walk.
    pub steps: Vec<WalkStep>,
    /// The id of the property that it violates.
    pub property: Option<String>,
    /// Whether its last step has exceeded a limit. That may be due to the steps before it.
    pub is_exhausted: bool,
    /// Whether that has happened in a progress check.
    pub is_past_walk: bool,
    /// What its last step has thrown.
    pub exception: Option<String>,
    /// The check that it fails, with only the lack that was found.
    pub suspect: Option<ProgressCheck>,
}

/// A step that keeps its meaning when earlier ones are removed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct WalkStep {
    /// Identifies it. The start of a node has that node's index.
    pub serial: u32,
    /// The index of the node that takes it.
    pub node: u16,
    /// What happens there.
    pub event: WalkEvent,
}

/// What happens at a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum WalkEvent {
    /// A message arrives, or a copy if it has arrived before. Older ones on an ordered link are lost.
    Deliver {
        /// The serial number of the step that has sent it.
        origin: u32,
        /// How many that step has sent to this node before.
        nth: u32,
    },
    /// The timer with this word fires.
    Fire(String),
    /// A client sends a request.
    Request {
        /// Its index in [`WalkCluster::requests`].
        index: u32,
        /// What takes the place of [`FRESH_VALUE`].
        value: u32,
    },
    /// The node crashes.
    Crash,
    /// It crashes and loses its disk.
    Wipe,
    /// It restarts.
    Restart,
}

/// What the simulator has after a step.
#[derive(Clone, Debug)]
pub struct WalkFrame {
    /// That of the step's node; `None` while it is down.
    pub state: Option<Memory>,
    /// The observer.
    pub seen: Memory,
    /// The number of messages that the step has sent.
    pub sent: usize,
}
