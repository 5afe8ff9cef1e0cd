//! The core inside the single file, `consensus-lab.js`: every built-in protocol, and traces.

#![cfg(all(target_arch = "wasm32", target_os = "unknown"))]

use consensus_lab_protocols::registry;
use consensus_lab_wasm::support::*;

consensus_lab_wasm::export_core!(registry(), lab::open_with, true);
consensus_lab_wasm::export_node!(registry());
