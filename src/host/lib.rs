//! What the commands share: option values, errors, and what they need from the system, which is other cores, other
//! programs, signals and the terminal. Each works in the native program and in the WASI build, whose host is `src/npm`.
//!
//! This crate is a part of the command line, and has no stable API of its own.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.

pub mod args;
mod error;
pub mod lanes;
pub mod output;
pub mod page;
pub mod process;
pub mod progress;
pub mod system;
pub mod whole_file;

pub use error::CallError;

/// Serializes a value as one line of JSON, without a trailing newline.
pub fn to_json(value: &impl serde::Serialize) -> String {
    serde_json::to_string(value).expect("strings, numbers and lists always serialize")
}
