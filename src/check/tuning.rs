//! The settings that decide how fast an exhaustive search is. None changes its verdict or the length of a shortest
//! counterexample.
//!
//! There is no partial-order reduction. Invariants and the observer look at all nodes, so postponing a step could hide
//! the shortest counterexample. Independent steps are tried in both orders, and meet again in the visited set.

/// Which states an exhaustive search may skip.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Reduction {
    /// Visit every reachable state, so that counts can be compared with those of other checkers.
    Off,
    /// Skip steps that change nothing but the datagrams in flight or a budget. At the maximum depth, check states
    /// without storing them. Both are sound for every protocol.
    Pruning,
    /// Also keep only one of the states that differ by a permutation of the nodes. That applies to a
    /// [symmetric](crate::node::Protocol::IS_SYMMETRIC) protocol that starts as a fresh cluster, in a search without a
    /// goal. The question's requests must not name nodes.
    #[default]
    Full,
}

/// How an exhaustive search runs. The default is one thread and all reductions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Tuning {
    /// The most threads of an exhaustive search. With more than one, random walks beside it get another.
    /// Counterexamples and counts do not depend on it. WebAssembly always uses one.
    pub threads: usize,
    /// Which states may be skipped.
    pub reduction: Reduction,
}

impl Tuning {
    /// These settings, with defaults for any others.
    pub const fn new(threads: usize, reduction: Reduction) -> Self {
        Self { threads, reduction }
    }
}

impl Default for Tuning {
    fn default() -> Self {
        Self::new(1, Reduction::default())
    }
}

/// How many states to expand in one call of `advance`, given how many a search has visited. A short search stays
/// responsive, and a long one gets slices that are worth spreading over threads.
pub fn slice_size(states: u64) -> usize {
    (states / 16).clamp(2_000, 16_000) as usize
}
