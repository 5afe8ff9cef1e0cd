//! The checker without type parameters, for a terminal or a worker to hold: what a reader asks comes in; how far a
//! search is and what it has found, as a script that plays it, go out.
//!
//! A reader asks one of three things: a [`Hunt`] for a failure, the [`Roads`] not taken at a frame, or
//! [who knows what](knowers_with) there. A find is a script that plays broken. Where rules are said to be at fault, the same
//! lines must do no harm once these rules stand otherwise; a line that cannot happen then is left out.

mod asked;
mod disturber;
mod goal;
mod hunt;
mod inquiry;
mod knowers;
mod known;
mod roads;
mod searcher;
mod site;
mod summary;
#[cfg(test)]
mod tests;

pub use asked::{Asked, FrameTime, scope};
pub use disturber::{Disturber, disturb};
pub use hunt::Hunt;
pub use inquiry::{Counterexample, Crossroads, Finds, Inquiry, ScheduleLine};
pub use knowers::{FactRow, Knowers, KnowledgeTable, knowers_with};
pub use known::{Ending, Known};
pub use roads::{Road, RoadMap, Roads};
pub use searcher::{Searcher, search};
