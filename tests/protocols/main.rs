//! The library's random runs, which `npm run test:long` runs. They have typed copies of the simulator, which are slow
//! to compile. Select a module by name: `cargo test --test protocols swarm:: -- --ignored`.
#![cfg(not(target_arch = "wasm32"))]

#[path = "../support/built_in.rs"]
mod built_in;
#[path = "../support/runs.rs"]
mod runs;
#[allow(dead_code, reason = "tests/engine uses the rest")]
#[path = "../support/shipped.rs"]
mod shipped;

mod itchain_latency;
mod over_sockets;
mod raft_cold_start;
mod random;
mod replay;
mod swarm;
mod sweep;
#[path = "../support/tier.rs"]
#[expect(dead_code, reason = "these tests choose their own samples")]
mod tier;

use tier::is_full_tier;

/// The same allocator as in the program.
#[cfg(feature = "program")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
