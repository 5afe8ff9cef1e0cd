//! The JavaScript bindings: the only Rust code that knows about the page. The types that cross the wasm boundary are
//! described in `www/lab/engine/messages.js`.
//!
//! The exported classes are defined by macros, because they must be bound to the registry of the crate that is built as
//! the wasm module, and wasm-bindgen exports no generic items. A global registry would avoid the macros, but it would
//! have to be filled by a start function, of which a module can have only one.

#![cfg(all(target_arch = "wasm32", target_os = "unknown"))]

mod checker;
mod editor;
mod error;
mod exports;
pub mod figure;
mod node;
mod object;
mod run;
mod session;
pub mod step;

/// The names that the macro expansions use.
#[doc(hidden)]
pub mod support {
    pub use consensus_lab_engine::session::{self, Session};

    pub use consensus_lab_engine::lab::checker::{Alternatives, KnowledgeSearch, Search, search_knowledge_with};
    pub use consensus_lab_engine::lab::{self, Diagnostic, Lab, Limits, Progress};
    pub use consensus_lab_engine::scenario;
    pub use js_sys::{self, Array, Reflect, Uint8Array};
    pub use serde_wasm_bindgen;
    pub use wasm_bindgen::{self, prelude::*};
    pub use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

    pub use crate::figure;
    pub use crate::object::*;
    pub use crate::run::Run;
}

/// Exports everything that `<consensus-lab core="…">` needs to run, edit and check the protocols of a registry.
/// `$registry` is a `fn() -> Registry`.
#[macro_export]
macro_rules! export_wasm {
    ($registry:path) => {
        #[doc(hidden)]
        pub mod wasm_exports {
            use $crate::support::*;

            use super::__consensus_lab_registry as registry;

            $crate::export_core!(&registry(), lab::open_script, true);
            $crate::export_node!(&registry());
            $crate::export_checker!(&registry());
            $crate::export_fault_search!(&registry());
            $crate::export_editor!(&registry());
        }

        fn __consensus_lab_registry() -> $crate::Registry {
            $registry()
        }
    };
}

pub use consensus_lab_api::registry::Registry;
