//! The checker without type parameters, as the command line and the page's worker use it.
//!
//! It answers three questions: a [`Hunt`] searches for a counterexample, [`Roads`] lists the alternatives at a frame,
//! and [`knowers_with`] works out what nodes know there. A counterexample is a script. It counts against a rule only if
//! the same steps violate nothing with that rule on. A [`Report`] states everything that a result depends on.

mod asked;
mod disturber;
mod effect;
mod explorer;
mod goal;
mod hunt;
mod inquiry;
mod knowers;
mod known;
mod report;
mod roads;
mod searcher;
mod site;
#[cfg(test)]
mod tests;

pub use asked::{Asked, FrameTime, scope};
pub use disturber::{Disturber, disturb};
pub use effect::{RuleEffect, rule_effect};
pub use hunt::Hunt;
pub use inquiry::{Counterexample, Crossroads, Finds, Inquiry, ScheduleLine};
pub use knowers::{FactRow, Knowers, KnowledgeTable, knowers_with};
pub use known::{Ending, Known};
pub use report::{Bounds, Injection, Report, Sampling, StartState};
pub use roads::{Road, RoadMap, Roads};
pub use searcher::{Searcher, search};
