//! The Consensus Lab: a cluster of nodes that runs for real, and every moment of it kept to be looked at again.
//!
//! ```text
//!       person / script / seed
//!             │ choice
//!             ▼
//!       schedule ──action──▶ world.begin ──event──▶  NODE STEP  ──effects──▶ world.finish ──step──▶ timeline
//!             ▲                 ▲   │               (protocol)                │   │                   │
//!             │                 │   └ takes a message, a timer                 │   └ timers, disks     ▼
//!             │              network ◀──────────── messages ───────────────────┘                  lab::frame
//!             └────────────────────────────── next round ◀─────────── the page draws tables ◀────────┘
//! ```
//!
//! One loop, one direction. A node never calls anybody: it returns effects. The network never calls a node: it is
//! asked. The rooms, in the order of the data's way:
//!
//! - [`node`]: the contract; all that a protocol and the lab know of each other
//! - [`protocol`]: one folder a protocol; [`view`]: how a protocol shows itself
//! - [`collections`]: maps and sets in the order of their keys, which all rooms use
//! - [`network`], [`world`], [`schedule`], [`timeline`]: what happens, when, and the record of it
//! - [`scenario`]: the script, its run and its measured verdict
//! - `check` (the feature `search`): the shortest schedule that breaks a property, or that there is none
//! - [`history`]: whether one order explains what clients were answered
//! - `trace` (a feature): runs that others have recorded, as tables
//! - [`lab`]: the whole without type parameters
//!
//! As WebAssembly, [`scenario::complete`] and the warnings of [`scenario::diagnose`] need the feature `editor`.
//!
//! ```
//! use consensus_lab::lab::{Limits, open};
//!
//! let script = "protocol watercraft\nnodes b c d\nseed 1\nat 4s crash b\nrun 12s\nexpect host everyone is c\n";
//! let mut lab = open(script, None, false).expect("the script is right");
//! lab.run(Limits { until_ms: 12_000, events_max: 10_000 }).expect("the history has room");
//! assert_eq!(lab.status().outcome.words, "✅ holds");
//! ```

#![cfg_attr(not(target_arch = "wasm32"), deny(missing_docs))]

pub mod lab;
pub mod protocol;
pub mod scenario;

pub use consensus_lab_api::registry::{Registration, Registry};
pub use consensus_lab_api::{collections, erased, info, model, node, rule_book, view};
pub use consensus_lab_check as check;
#[cfg(feature = "program")]
pub use consensus_lab_cli as cli;
pub use consensus_lab_history as history;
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
