//! The checker: a frame, a scope and properties come in; the shortest schedule that breaks one of them goes out, or
//! that there is none.
//!
//! [`EventSearch`] tries all that can happen (`moves`), line by line, over states made of parts that are kept once
//! (`intern`, `state`, `visited`). [`RandomSearch`] walks the same states at random, and [`Knowledge`] asks what nodes
//! can tell apart in them. What is found is tried out in the run itself (`replay`) before anybody sees it. Where the
//! clock matters, [`Interventions`] and [`random_run`] disturb a run that goes by itself.
//!
//! **What “shortest” says.** No schedule with fewer lines breaks the property from that frame within the [`Scope`]: so
//! many timers, crashes, restarts, requests, duplicates and cuts, any number of deliveries. States are told apart by 64
//! bits: the chance that two of a million are taken for one is 3 in a hundred million.

#![deny(missing_docs)]

use consensus_lab_api::{info, model, node};
use consensus_lab_sim::{timeline, world};

mod draws;
mod event_search;
mod growing;
mod intern;
mod intervention_search;
mod knowledge;
mod moves;
mod question;
pub mod random_run;
mod random_search;
mod replay;
mod scope;
mod shrink;
mod state;
mod visited;

use serde::Serialize;
use thiserror::Error;

use crate::node::{KeyFields, NodeId};
use crate::world::Status;

pub use event_search::EventSearch;
pub use growing::{Conclusion, Growing};
pub use intervention_search::{Failure, Intervention, Interventions, Plan, Tried};
pub use knowledge::{Doubt, Fact, Knowledge};
pub use moves::first_lines;
pub use question::{BYTES_MAX, Goal, Question};
pub use random_search::RandomSearch;
pub use replay::{Find, fails};
pub use scope::{Budget, STEPS_MAX, Scope};
pub use shrink::fewest;

/// How far a search is.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchProgress {
    /// All schedules with up to so many lines were looked at.
    pub lines: u32,
    /// How many states were met up to each of these lengths.
    pub states_by_line: Vec<u64>,
    /// How many different states were met, the first included.
    pub states: u64,
    /// How many moves were made to meet them.
    pub generated: u64,
    /// The most memory that states and their parts have taken, in bytes.
    pub bytes: u64,
    /// What the states had in them.
    pub met: Met,
    /// How it has ended, if it has.
    pub ending: Option<SearchEnd>,
}

/// What the states of a search had in them. Where nobody ever led, it is no news that no leader did wrong.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "HuntMet"))]
pub struct Met {
    /// Whether a node took itself for the leader or host.
    pub leaders: bool,
    /// The highest term, round or epoch.
    pub term_max: u64,
    /// The most that a node held for committed.
    pub committed_max: u64,
    /// Some node has crashed in one of them.
    pub crashes: bool,
    /// Some node has come back in one of them.
    pub restarts: bool,
}

impl Met {
    fn see(&mut self, node: NodeId, status: Status, key_fields: Option<KeyFields>) {
        let key_fields = key_fields.unwrap_or_default();
        self.leaders |= key_fields.leader == Some(node);
        self.term_max = self.term_max.max(key_fields.term);
        self.committed_max = self.committed_max.max(key_fields.committed);
        self.crashes |= status == Status::Crashed;
    }
}

/// How a search ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchEnd {
    /// A property breaks, and no shorter schedule breaks one.
    Broken,
    /// There is nothing more that could happen within the scope, and nothing breaks.
    Exhausted,
    /// Schedules have as many lines as they may have.
    LinesMax,
    /// The states take as much memory as they may take.
    OutOfMemory,
    /// The run itself does otherwise than the search at this line: a fault of the checker, and no conclusion.
    Differs(usize),
}

/// Why a search cannot begin.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[expect(missing_docs, reason = "each says itself in its sentence")]
#[non_exhaustive]
pub enum CheckError {
    #[error("A scope has at most {STEPS_MAX} {0}.")]
    ScopeTooLarge(&'static str),
    #[error("There is no property “{0}” in this protocol.")]
    NoSuchProperty(String),
    #[error("The property {0} has time to settle: a search without a clock cannot judge it.")]
    NotAlways(&'static str),
    #[error("The property {0} is broken already. Begin at an earlier frame.")]
    BrokenAlready(&'static str),
    #[error(
        "Chance decides on this network. Switch off loss, duplication, options of single links and faults at random."
    )]
    Chance,
    #[error("Faults alone can violate the property {0}, so injecting them cannot judge it.")]
    Availability(&'static str),
}
