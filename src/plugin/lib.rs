//! Protocols that are loaded at run time: a JavaScript module, or a wasm module as in `docs/wasm-plugins.md`.
//!
//! A [`Loader`] turns code into a [`Plugin`], and [`Plugin::register`] adds that to a registry, directly on the network
//! and over sockets. The simulator runs it like any protocol. The parser and the searches ask it through
//! `consensus_lab_api::loaded` for what a compiled protocol has in static tables, and for the cost of a step.
//!
//! The code is a stranger's. It runs as a wasm module without imports that counts its own fuel and stack depth, so it
//! is bounded alike on every [`Runtime`]. The native program runs JavaScript in a linked QuickJS instead, under that
//! engine's own limits. A step that fails stops its node and violates the invariant
//! [`PLUGIN_RUNS`], whose explanation is the [`Failure`].
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

mod binary;
mod client_history;
mod deadline;
mod defaults;
mod description;
mod failure;
mod guest;
mod health;
mod inspector;
#[cfg(not(target_arch = "wasm32"))]
mod interpreter;
pub mod limits;
mod linearizability;
mod loader;
mod meter;
#[cfg(not(target_arch = "wasm32"))]
mod native_json;
#[cfg(not(target_arch = "wasm32"))]
mod native_script;
mod phrase;
mod plugin;
mod presentation;
mod protocol;
mod register;
mod rehearsal;
mod request_ids;
mod runtime;
mod sometimes;
mod source_map;
mod system_model;
mod text;
mod timers;
mod values;
mod walks;
mod wasi;
mod wire;

pub use description::{INTERFACE_VERSION, PLUGIN_RUNS, StateKind};
pub use failure::{Failure, FailureKind};
#[cfg(not(target_arch = "wasm32"))]
pub use interpreter::Interpreter;
pub use loader::{Loader, QUICKJS_PACKAGE, metered_engine};
#[cfg(not(target_arch = "wasm32"))]
pub use native_script::running_calls;
pub use plugin::Plugin;
pub use protocol::Plugged;
pub use register::register_deferred;
pub use runtime::{Compiled, Instance, Runtime};
pub use walks::TrustedEngine;

/// The name and the source of each protocol that is shipped as a plug-in.
pub const SHIPPED: &[(&str, &str)] = &[
    ("paxos", include_str!("protocols/paxos.js")),
    ("2pc", include_str!("protocols/2pc.js")),
    ("vr", include_str!("protocols/vr.js")),
];

/// A small working protocol to start from.
pub const STARTER: &str = include_str!("starter.js");
