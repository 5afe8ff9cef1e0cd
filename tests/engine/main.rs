//! The quick integration tests of the library; the others are in `tests/protocols` and `tests/checker`. One program links
//! the engine only once.
//! Select a module by name: `cargo test --test engine golden:: -- --ignored`.
#![cfg(not(target_arch = "wasm32"))]

#[path = "../support/built_in.rs"]
mod built_in;
#[path = "../support/runs.rs"]
mod runs;
#[allow(dead_code, reason = "tests/protocols uses the rest")]
#[path = "../support/shipped.rs"]
mod shipped;
#[path = "../support/tier.rs"]
mod tier;
#[path = "../support/trace.rs"]
mod trace;

mod captions;
mod catch_up;
mod clients;
mod docs;
mod drawings;
mod explanations;
mod golden;
mod health;
mod health_experiment;
mod histories;
mod itchain_timers;
mod notes;
mod properties;
mod recovery;
mod register;
mod registry;
mod requests;
mod same_everywhere;
mod scenarios;
mod script;
mod sockets;
mod tables;
mod turning_points;

/// The same allocator as in the program.
#[cfg(feature = "program")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
