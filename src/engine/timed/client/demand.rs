//! What a search tells its client: what to ask for, how often, and what counts as being served.

use super::Ask;

pub struct Demand {
    pub ask: Ask,
    /// The nodes of the cluster.
    pub names: Vec<String>,
    pub backoff: Backoff,
    /// Whether it sends no other kind of request.
    pub is_alone: bool,
    /// Whether it only waits for the answers to the requests that were sent before.
    pub is_passive: bool,
    /// Whether the protocol promises that one try is enough.
    pub is_reliable: bool,
    /// Whether the nodes that are down stay so. It is then enough that one node serves the request.
    pub keeps_down: bool,
    /// Whether each node serves the request, if that is known from another run.
    pub is_symmetric: Option<bool>,
}

/// The waits between the rounds of tries.
#[derive(Clone, Copy)]
pub struct Backoff {
    /// The first wait. Each further one is longer by `factor`, up to the convergence timeout.
    pub first_ms: u64,
    pub factor: u64,
    pub convergence_ms: u64,
    /// How often the cluster is looked at during a wait, and how soon at most. Reading cells after every step would be slow.
    pub looks: u64,
    pub look_ms_min: u64,
    /// The client gives up after this long without a success.
    pub limit_ms: u64,
}

impl Backoff {
    /// The wait after this many rounds without a success.
    pub fn wait_ms(&self, idle_rounds: u32) -> u64 {
        self.first_ms.saturating_mul(self.factor.saturating_pow(idle_rounds)).min(self.convergence_ms)
    }
}

/// A part of a run in which the client has to be served.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    /// The cluster may still be forming, so a client that retries sends an unanswered request again.
    First,
    /// It has served before, and has no excuse for losing a request.
    Again,
    /// The same with all nodes asked at once.
    Together,
    /// After faults. A request may be lost while the cluster recovers, so only the last one has to be answered.
    Healed,
    /// After a race that has left a request unanswered. Its client tries again, as after faults.
    Retry,
    /// Some messages are lost after each request, and the client leaves it to the protocol's timers to send them again.
    Lossy,
    /// After the faults of the recovery and churn tests. One try has to be both answered and shown, and then all
    /// properties have to hold. Nothing extends its time.
    Recovered,
}

impl Phase {
    pub fn needs_only_last_try(self) -> bool {
        matches!(self, Self::Healed | Self::Retry | Self::Recovered)
    }
}
