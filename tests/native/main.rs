//! The native integration tests of the library. They are one binary so that the engine is linked and instantiated once.
//! Select a module by name: `cargo native-test --test native golden::`.
#![cfg(not(target_arch = "wasm32"))]

mod runs;
mod shipped;
#[path = "../trace/mod.rs"]
mod trace;

mod captions;
#[cfg(feature = "check")]
mod check;
mod docs;
mod drawings;
mod explanations;
mod golden;
mod histories;
mod itchain_latency;
mod itchain_timers;
mod over_sockets;
mod raft_cold_start;
mod random;
mod recovery;
mod registry;
mod replay;
mod same_everywhere;
mod scenarios;
mod script;
mod swarm;
mod sweep;
