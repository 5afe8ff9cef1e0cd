//! What a generator draws from a seed, before anything is played. A move says what kind of thing happens, and the
//! generator chooses its nodes when it is played, so a fault can aim at whichever node leads then.

use super::{FaultPolicy, Header};
use crate::network::SimRng;

/// An act and the wait after it. It has its own seed, so it means the same when the shrinker removes another.
#[derive(Clone, Copy, Debug)]
pub struct Move<A> {
    pub act: A,
    pub seed: u64,
}

impl<A> Move<A> {
    pub fn draw(act: A, rng: &mut SimRng) -> Self {
        Self { act, seed: rng.between(0, u32::MAX.into()) }
    }
}

/// `A` is the generator's kind of act, and `S` whatever else it has drawn.
#[derive(Clone)]
pub struct Plan<A, S> {
    pub header: Header,
    pub policy: FaultPolicy,
    pub moves: Vec<Move<A>>,
    pub setup: S,
}

impl<A: Clone, S: Clone> Plan<A, S> {
    /// The nodes that start the first network.
    pub fn names(&self) -> &[String] {
        &self.header.networks[0]
    }

    /// A changed copy.
    pub fn with(&self, change: impl FnOnce(&mut Self)) -> Self {
        let mut plan = self.clone();
        change(&mut plan);
        plan
    }

    pub fn with_latency(&self, latency_ms: u64) -> Self {
        self.with(|plan| plan.header = self.header.with_latency(latency_ms))
    }
}
