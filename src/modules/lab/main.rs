//! The module that has everything: every protocol, traces, plug-ins, the checker, the editor and the step function.
//! The other modules are smaller downloads for the most common pages.

#![cfg(all(target_arch = "wasm32", target_os = "unknown"))]

mod plugin;

use consensus_lab_plugin::Plugged;
use consensus_lab_protocols::pocket::Socketed;
use consensus_lab_wasm::Registry;
use consensus_lab_wasm::step::{Stepped, start};
use consensus_lab_wasm::support::*;

/// An instance that has loaded a plug-in runs only that.
fn registry() -> &'static Registry {
    plugin::registry().unwrap_or_else(consensus_lab_protocols::registry)
}

fn start_step(module: &str, config: &str) -> Result<Stepped, String> {
    let Some(registry) = plugin::registry() else { return consensus_lab_protocols::start_step(module, config) };
    let info = registry.info(module).ok_or("This plug-in cannot run over sockets: it uses one of their words.")?;
    if info.key == module {
        start::<Plugged>(config, Some(info))
    } else {
        start::<Socketed<Plugged>>(config, Some(info))
    }
}

consensus_lab_wasm::export_core!(registry(), lab::open_with, true);
consensus_lab_wasm::export_node!(registry());
consensus_lab_wasm::export_step!(start_step);
consensus_lab_wasm::export_checker!(registry());
consensus_lab_wasm::export_fault_search!(registry());
consensus_lab_wasm::export_session!(registry());
consensus_lab_wasm::export_explainer!(registry());
consensus_lab_wasm::export_editor!(registry());
consensus_lab_wasm::export_figures!();
