//! The deterministic simulator: a [`network`] and machines in a [`world`], the [`schedule`] of what happens next, and
//! the [`timeline`] from which any frame can be restored.
//!
//! It is generic over a `Model` and depends on no protocol. The same actions always give the same frames.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.
#![deny(missing_docs)]

use consensus_lab_api::{collections, info, model, node, system_model};

pub mod network;
pub mod schedule;
pub mod timeline;
pub mod world;
