//! What the built-in wasm modules export. The features select the checker, the editor, the host of a plug-in, a core
//! that runs scripts, or one that shows traces. Without any of them this crate exports nothing, so that a dependent
//! crate can.

#[cfg(all(feature = "plugin-host", not(feature = "runs")))]
pub mod wasm_plugin {
    consensus_lab_wasm::export_plugin_loader!();
    consensus_lab_wasm::export_wasm!(registry);
}

#[cfg(feature = "check")]
pub mod wasm_checker {
    use consensus_lab_wasm::support::*;

    consensus_lab_wasm::export_checker!(crate::protocol::registry());
    consensus_lab_wasm::export_explainer!(crate::protocol::registry());
}

#[cfg(feature = "editor")]
pub mod wasm_editor {
    use consensus_lab_wasm::support::*;

    consensus_lab_wasm::export_editor!(crate::protocol::registry());
    consensus_lab_wasm::export_figures!();
}

#[cfg(all(
    any(feature = "runs", all(feature = "trace", not(feature = "program"))),
    not(any(feature = "check", feature = "editor"))
))]
pub mod wasm {
    use consensus_lab_wasm::support::*;

    /// The checker's modules explain the failures of the others, but have no protocol over sockets.
    const EXPLAINS: bool =
        cfg!(any(feature = "watercraft-sockets", feature = "raft-sockets", feature = "itchain-sockets"));

    consensus_lab_wasm::export_core!(crate::protocol::registry(), open, cfg!(feature = "runs"), EXPLAINS);

    #[cfg(feature = "runs")]
    fn open(
        _: &crate::Registry,
        script: &str,
        seed: Option<&str>,
        is_remote: bool,
    ) -> Result<Box<dyn Lab>, Diagnostic> {
        crate::lab::open(script, seed, is_remote)
    }

    /// Without a protocol the simulator is not linked.
    #[cfg(not(feature = "runs"))]
    fn open(_: &crate::Registry, trace: &str, _: Option<&str>, _: bool) -> Result<Box<dyn Lab>, Diagnostic> {
        lab::open_trace(trace)
    }
}

#[cfg(all(
    any(feature = "runs", all(feature = "trace", not(feature = "program"))),
    not(any(feature = "check", feature = "editor"))
))]
pub mod wasm_node {
    use consensus_lab_wasm::support::*;

    consensus_lab_wasm::export_node!(crate::protocol::registry());
}
