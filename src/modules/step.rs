//! Raft's step function alone, so that a page that only runs Raft nodes downloads no engine.

#![cfg(all(target_arch = "wasm32", target_os = "unknown"))]

use consensus_lab_raft::Raft;
use consensus_lab_wasm::step::{Stepped, start};
use consensus_lab_wasm::support::*;

fn start_raft(_: &str, config: &str) -> Result<Stepped, String> {
    start::<Raft>(config, None)
}

consensus_lab_wasm::export_step!(start_raft);
