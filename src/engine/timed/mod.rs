//! What the searches over timed runs share: one [`FaultPolicy`] says which faults may happen, one [`Runner`] plays what
//! the generators draw, and every run ends in an [`Outcome`]. The checker and `swarm` import this, and it imports neither.

pub mod control;
pub mod coverage;
pub mod fault_kinds;
pub mod generators;
mod header;
pub mod outcome;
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
