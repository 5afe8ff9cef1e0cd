//! What the built-in wasm modules export. The features select the checker, the editor, the host of a plug-in, a
//! node's step function, a core that runs scripts, or one that shows traces. Without any of them this crate exports
//! nothing, so that a dependent crate can.

#[cfg(all(feature = "plugin-host", not(feature = "runs")))]
pub mod wasm_plugin {
    consensus_lab_wasm::export_plugin_loader!(with_engine, cfg!(feature = "plugin-wasi"));
    consensus_lab_wasm::export_wasm!(registry);
    consensus_lab_wasm::export_explainer!(&registry());
    consensus_lab_wasm::export_session!(&registry());
}

#[cfg(all(feature = "plugin-core", not(any(feature = "plugin-host", feature = "runs"))))]
mod wasm_plugin_core {
    consensus_lab_wasm::export_plugin_loader!();
    consensus_lab_wasm::export_core!(&registry(), lab::open_script, true, false);
    consensus_lab_wasm::export_node!(&registry());

    /// As in `export_wasm!`.
    #[wasm_bindgen(wasm_bindgen = consensus_lab_wasm::support::wasm_bindgen)]
    pub fn protocols() -> Array {
        protocols_of(&registry())
    }
}

#[cfg(feature = "step")]
mod wasm_step {
    use consensus_lab_wasm::step::{Stepped, start};
    use consensus_lab_wasm::support::*;

    struct Start<'a>(&'a str);

    impl crate::protocol::Visitor for Start<'_> {
        type Out = Result<Stepped, String>;

        fn visit<P: crate::view::Describe>(self) -> Self::Out {
            start::<P>(self.0, None)
        }
    }

    fn start_built_in(module: &str, config: &str) -> Result<Stepped, String> {
        crate::protocol::visit(module, Start(config)).ok_or_else(|| format!("This module does not have “{module}”."))?
    }

    consensus_lab_wasm::export_step!(start_built_in);
}

#[cfg(all(feature = "plugin-step", not(any(feature = "plugin-host", feature = "plugin-core", feature = "step"))))]
mod wasm_plugin_step {
    use consensus_lab_plugin::Plugged;
    use consensus_lab_wasm::step::{Stepped, start};

    consensus_lab_wasm::export_plugin_loader!();

    fn start_plugin(module: &str, config: &str) -> Result<Stepped, String> {
        let registry = registry();
        let info = registry.info(module).ok_or("This plug-in cannot run over sockets: it uses one of their words.")?;
        if info.key == module {
            start::<Plugged>(config, Some(info))
        } else {
            start::<crate::protocol::pocket::Socketed<Plugged>>(config, Some(info))
        }
    }

    consensus_lab_wasm::export_step!(start_plugin);
}

#[cfg(feature = "check")]
pub mod wasm_checker {
    use consensus_lab_wasm::support::*;

    consensus_lab_wasm::export_checker!(crate::protocol::registry());
    consensus_lab_wasm::export_fault_search!(crate::protocol::registry());
}

#[cfg(any(feature = "check", feature = "explainer"))]
mod wasm_explainer {
    use consensus_lab_wasm::support::*;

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
    not(any(feature = "check", feature = "editor", feature = "explainer", feature = "step"))
))]
pub mod wasm {
    use consensus_lab_wasm::support::*;

    /// A core with all protocols has to work alone. The others leave chains to a module that is loaded on demand.
    const EXPLAINS: bool = cfg!(feature = "protocols");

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
    not(any(feature = "check", feature = "editor", feature = "explainer", feature = "step"))
))]
pub mod wasm_node {
    use consensus_lab_wasm::support::*;

    consensus_lab_wasm::export_node!(crate::protocol::registry());
}
