//! Linearizability checking.
//!
//! A history is linearizable if every operation can be given a moment between its invocation and its response at which
//! it took effect, such that all responses are those of a sequential run (Herlihy and Wing, 1990). An operation without
//! a response takes effect at any time after its invocation, or never.
//!
//! [`Checker`] keeps every order that is still possible. [`linearize`] feeds it a recorded history, whose responses
//! are known in advance, and returns the order it finds.
//!
//! - `checker`: the incremental search and its limits
//! - `recorded`: checking a whole history
//! - `monitor`: checking a run while it goes on, for Raft and the plug-ins
//! - `monitored`: checking a file with the monitor, if it has too many orders for the checker
//! - `model`: sequential specifications of a register and a key-value store
//! - `edn`, `jepsen`, `json`, `calls`, `missing`, `verdict`: a history file, from its syntax to its verdict
//! - `kept`: that file without what was skipped
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

use consensus_lab_api::collections;

mod calls;
mod checker;
mod edn;
mod error;
mod jepsen;
mod json;
mod kept;
mod missing;
mod model;
pub mod monitor;
mod monitored;
mod recorded;
mod verdict;

pub use calls::{Call, Event, History};
pub use checker::{Checker, Limits, Pending, Transition};
pub use error::{FormError, HISTORY_BYTES_MAX};
pub use jepsen::{EntryKind, has_operations};
pub use model::{CasRegister, Invocation, Model, Response, TextInvocation, TextResponse, TextStore};
pub use recorded::{Judgement, Linearization, Operation, WAYS_MAX, judge, linearize};
pub use verdict::judge_text;

#[cfg(test)]
mod tests;
#[cfg(test)]
mod text_tests;
