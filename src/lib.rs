//! The Consensus Lab runs consensus protocols in a deterministic simulator and keeps every frame for replay.
//!
//! # What to learn
//!
//! | to | use |
//! |---|---|
//! | write a protocol | [`node::Protocol`], with [`node::Event`], [`node::Effect`] and [`node::Answer`]; [`rule_set!`] for its rules; [`collections`] for deterministic maps and sets |
//! | show it, and state its properties | [`view::Describe`] |
//! | let scripts name it | [`Registry`]; [`protocol::registry`] has the built-in ones; [`export_wasm!`] makes a module for the page |
//! | test with a script | [`lab::open`] and [`lab::Lab`], as below |
//! | test with random runs | [`lab::swarm`] |
//! | check a history for linearizability | [`history`] |
//!
//! The other modules are the parts that these are built from: the simulator ([`network`], [`world`], [`schedule`],
//! [`timeline`]), scripts ([`scenario`]), the search ([`check`]), the readers of traces ([`trace`]) and type erasure
//! ([`model`], [`erased`], [`info`]). What they document keeps working, but few programs need it.
//!
//! ```
//! use consensus_lab::lab::{Limits, open};
//!
//! let script = "protocol watercraft\nnodes b c d\nseed 1\nat 4s crash b\nrun 12s\nexpect host everyone is c\n";
//! let mut lab = open(script, None, false).expect("the script is valid");
//! lab.run(Limits { until_ms: 12_000, events_max: 10_000 }).expect("the run is within the frame limit");
//! assert_eq!(lab.status().outcome.words, "✅ holds");
//! ```

#![forbid(unsafe_code)]
#![warn(clippy::unwrap_used)]
#![cfg_attr(not(target_arch = "wasm32"), deny(missing_docs))]

pub mod lab;
pub mod protocol;
pub mod scenario;

pub use consensus_lab_api::registry::{Registration, Registry};
pub use consensus_lab_api::{collections, erased, info, model, node, rule_set, view};
pub use consensus_lab_check as check;
#[cfg(feature = "program")]
pub use consensus_lab_cli as cli;
pub use consensus_lab_history as history;
#[cfg(feature = "plugins")]
pub use consensus_lab_plugin as plugin;
pub use consensus_lab_sim::{network, schedule, timeline, world};
pub use consensus_lab_trace as trace;
#[cfg(all(target_arch = "wasm32", target_os = "unknown"))]
pub use consensus_lab_wasm::export_wasm;

/// Exports a registry's protocols from a wasm module. It expands to nothing on this target.
#[cfg(not(all(target_arch = "wasm32", target_os = "unknown")))]
#[macro_export]
macro_rules! export_wasm {
    ($registry:path) => {};
}

#[cfg(all(target_arch = "wasm32", target_os = "unknown"))]
mod exports;
#[cfg(all(target_arch = "wasm32", target_os = "unknown"))]
#[allow(unused_imports, reason = "a build without a protocol exports nothing")]
pub use exports::*;
