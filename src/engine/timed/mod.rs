//! What the searches over timed runs share: one [`FaultPolicy`] says which faults may happen, one [`Runner`] plays what
//! the generators draw, and every run ends in an [`Outcome`]. A search that reacts to the cluster draws a
//! [plan](plan::Plan), plays it with the [player](player::Player), lets the [client](client::Client) ask for service,
//! and gives a failure to the [shrinker](shrink::Shrinker). The checker and `swarm` import this, and it imports neither.

pub mod client;
pub mod control;
pub mod coverage;
pub mod fault_kinds;
pub mod generators;
mod header;
pub mod outcome;
pub mod plan;
pub mod player;
mod policy;
pub mod progress;
pub mod reach;
mod request_line;
pub mod runner;
pub mod schedule;
pub mod script;
pub mod settle;
pub mod shrink;
pub mod sizes;
pub mod template;
pub mod workload;
pub mod workload_check;

pub use coverage::Coverage;
pub use header::Header;
pub use outcome::{Outcome, Reason, Tally, Verdict};
pub use policy::FaultPolicy;
pub use request_line::RequestLine;
pub use runner::Runner;
pub use schedule::{Line, Schedule};
