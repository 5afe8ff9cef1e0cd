//! A core that only shows traces, such as a program's own frames. It has neither a protocol nor the simulator.

#![cfg(all(target_arch = "wasm32", target_os = "unknown"))]

use consensus_lab_wasm::Registry;
use consensus_lab_wasm::support::*;

fn open(_: &Registry, trace: &str, _: Option<&str>, _: bool) -> Result<Box<dyn Lab>, Diagnostic> {
    lab::open_trace(trace)
}

consensus_lab_wasm::export_core!(&Registry::new(), open, false);
