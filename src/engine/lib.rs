//! The [`scenario`] language, and the [`lab`] through which the page and the command line drive a run.
//!
//! Functions that read a script take a `Registry`, and a [`Scenario`](scenario::Scenario) keeps the registry that it
//! was read with. This crate holds the only instantiation of the simulator and the checker for `Erased`, so they are
//! compiled once for all protocols. Its generic functions also accept a typed protocol.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

use consensus_lab_api::{collections, erased, info, model, module, node, registry, remote, system_model, view};
use consensus_lab_check as check;
use consensus_lab_history as history;
use consensus_lab_sim::{network, schedule, timeline, world};
use consensus_lab_trace as trace;

mod checker;
mod explanation;
mod figure;
pub mod lab;
pub mod scenario;
pub mod session;
mod swarm;
#[cfg(test)]
mod testing;
mod timed;
