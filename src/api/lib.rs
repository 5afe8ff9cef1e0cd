//! The traits that a protocol implements, and the registry through which the Consensus Lab finds it.
//!
//! A protocol implements [`node::Protocol`] (its behaviour) and [`view::Describe`] (its presentation) and is added to a
//! [`registry::Registry`]. The simulator, the checker and the scenario language are written against [`model`] and
//! compiled once, for [`erased::Erased`], which forwards to whichever registered protocol a script names.
//!
//! Most users depend on the crate `consensus-lab`, which re-exports all of this.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

pub mod checksum;
pub mod collections;
pub mod erased;
mod faults;
pub mod info;
pub mod inspector;
pub mod loaded;
pub mod model;
pub mod module;
pub mod node;
pub mod registry;
pub mod remote;
pub mod system_model;
pub mod view;
pub mod walker;

/// For [`rule_set!`], whose callers need not depend on serde.
#[doc(hidden)]
pub use serde;
