//! The model checker: given a frame, a scope and properties, it finds the shortest schedule that violates one of them,
//! or proves that there is none.
//!
//! [`EventSearch`] is a breadth-first search over states whose parts are interned, so the protocol is called once per
//! distinct step. [`Tuning`] adds threads and state-space reductions. [`RandomSearch`] takes random walks through the
//! same states, and [`Knowledge`] finds out which of them a node can tell apart. Every counterexample is replayed in the
//! simulator before it is reported. Where the clock matters, [`Interventions`] and [`random_run`] inject faults into a
//! timed run.
//!
//! **What “shortest” means.** From that frame, no schedule with fewer steps violates the property within the [`Scope`],
//! which limits timers, crashes, restarts, requests, duplicates and cuts, but not deliveries. States are identified by
//! 64-bit fingerprints: among a million states, the probability of a collision is 3 in a hundred million.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

use consensus_lab_api::{info, model, node, system_model};
use consensus_lab_sim::{timeline, world};

mod corpus;
mod deepening;
mod event_search;
mod expand;
mod hash;
mod injection;
mod intern;
mod knowledge;
#[cfg(not(target_family = "wasm"))]
mod parallel;
mod question;
pub mod random_run;
mod random_search;
mod replay;
#[cfg(not(target_family = "wasm"))]
mod replica;
mod requests;
mod rng;
mod scope;
mod shrink;
mod slice;
mod space;
mod state;
mod store;
mod style;
mod symmetry;
mod tables;
mod tuning;
mod walk;

use serde::Serialize;
use thiserror::Error;

use crate::node::{KeyFields, NodeId};
use crate::world::Status;

pub use deepening::{Conclusion, DeepeningSearch};
pub use event_search::EventSearch;
pub use injection::{Failure, InjectionProgress, Intervention, Interventions, Plan};
pub use knowledge::{Doubt, Fact, Knowledge};
pub use question::{BYTES_MAX, Goal, Question};
pub use random_search::RandomSearch;
pub use replay::{Witness, fails};
pub use requests::RequestRows;
pub use scope::{Budget, STEPS_MAX, Scope};
pub use shrink::shrink;
pub use space::enabled_actions;
pub use tuning::{Reduction, Tuning, slice_size};

/// The progress of an exhaustive search.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchProgress {
    /// All schedules of up to this many steps have been searched.
    pub lines: u32,
    /// The number of states reached within 1, 2, 3 … steps.
    pub states_by_line: Vec<u64>,
    /// The number of distinct states, including the start state.
    pub states: u64,
    /// The number of successors generated, including duplicates.
    pub generated: u64,
    /// The peak memory of the states and their parts, in bytes.
    pub bytes: u64,
    /// What occurred in the visited states.
    pub met: Coverage,
    /// Why the search ended, if it has.
    pub ending: Option<SearchEnd>,
}

/// What occurred in the states of a search. If no node ever became leader, invariants about leaders hold vacuously.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "SearchCoverage"))]
pub struct Coverage {
    /// Whether some node considered itself the leader or host.
    pub leaders: bool,
    /// The highest term, round or epoch.
    pub term_max: u64,
    /// The most that any node considered committed.
    pub committed_max: u64,
    /// Whether some node crashed.
    pub crashes: bool,
    /// Whether some node restarted.
    pub restarts: bool,
}

impl Coverage {
    fn add(&mut self, node: NodeId, status: Status, key_fields: Option<KeyFields>) {
        let key_fields = key_fields.unwrap_or_default();
        self.leaders |= key_fields.leader == Some(node);
        self.term_max = self.term_max.max(key_fields.term);
        self.committed_max = self.committed_max.max(key_fields.committed);
        self.crashes |= status == Status::Crashed;
    }
}

/// Why a search ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchEnd {
    /// A property is violated, and no shorter schedule violates one.
    Broken,
    /// All states within the scope were visited, and none violates a property.
    Exhausted,
    /// The maximum depth was reached.
    LinesMax,
    /// The memory limit was reached.
    OutOfMemory,
    /// The simulator disagrees with the search at this step. That is a bug in the checker, and nothing is proved.
    Differs(usize),
}

/// Why a search cannot start.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[expect(missing_docs, reason = "the messages document the variants")]
#[non_exhaustive]
pub enum CheckError {
    #[error("A scope has at most {STEPS_MAX} {0}.")]
    ScopeTooLarge(&'static str),
    #[error("There is no property “{0}” in this protocol.")]
    NoSuchProperty(String),
    #[error("The property {0} is not an invariant, so a search without a clock cannot check it.")]
    NotAlways(&'static str),
    #[error("The property {0} is already violated. Start at an earlier frame.")]
    BrokenAlready(&'static str),
    #[error("The network is not deterministic. Switch off loss, duplication, per-link options and random faults.")]
    Nondeterministic,
    #[error("Faults alone can violate the property {0}, so fault injection cannot check it.")]
    Availability(&'static str),
}
