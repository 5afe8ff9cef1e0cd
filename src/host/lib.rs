//! What the commands need from the system: other cores, other programs, signals and the terminal. Each works in the
//! native program and in the WASI build, whose host is `pkg/bin`.
//!
//! This crate is a part of the command line, and has no stable API of its own.

pub mod lanes;
pub mod output;
pub mod process;
pub mod system;

/// Serializes a value as one line of JSON, without a trailing newline.
pub fn to_json(value: &impl serde::Serialize) -> String {
    serde_json::to_string(value).expect("strings, numbers and lists always serialize")
}
