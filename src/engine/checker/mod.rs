//! The checker without type parameters, as the command line and the page's worker use it.
//!
//! It answers three questions: a [`Search`] searches for a counterexample, [`Alternatives`] lists the alternatives at a frame,
//! and [`search_knowledge_with`] works out what nodes know there. A counterexample is a script. It counts against a rule only if
//! the same steps violate nothing with that rule on. A [`Report`] states everything that a result depends on.

mod alternatives;
mod config;
mod controls;
mod effect;
mod explorer;
mod goal;
mod injector;
mod knowledge;
mod lanes;
mod needed_settings;
mod own_rules;
mod query;
pub(crate) mod repeats_note;
mod report;
mod requests;
mod scheduler;
mod search;
mod searcher;
mod stalls;
mod start_point;
mod start_search;
mod status;
mod strategy;
mod suspects;
mod systematic;
#[cfg(test)]
mod tests;
pub(crate) mod timing_note;
mod walks;

pub use alternatives::{Alternative, AlternativeList, Alternatives};
pub use config::{BranchPoint, Counterexample, Findings, ScheduleLine, SearchConfig};
pub use effect::{RuleEffect, rule_effect};
pub use injector::{FaultInjector, inject_faults};
pub use knowledge::{FactRow, KnowledgeSearch, KnowledgeTable, search_knowledge_with};
pub use query::{FrameTime, Query, scope};
pub use report::{Bounds, Injection, Report, Sampling, StartState};
pub use search::Search;
pub use searcher::{Searcher, search};
pub use status::{Ending, SearchStatus};
pub use {lanes::LaneReport, report::WideWalks, searcher::outcome_of};
