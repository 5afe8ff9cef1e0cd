//! The command `go`: checks a student's Raft and key/value service for the labs of MIT 6.5840, unedited
//! (`docs/handbook/go.md`).
//!
//! `adapter` is Go. It builds the student's packages into a WASI plug-in, and has the checks. The Rust modules stand in
//! for the course's tester. Nothing outside this crate knows of Go or of the course.
//!
//! This crate is a part of the command line, and has no stable API of its own.
#![cfg(not(all(test, target_arch = "wasm32")))] // `wasm-pack test` runs only tests/bindings.

mod align;
mod clerks;
mod command;
mod diagnosis;
mod episodes;
mod facts;
mod faults;
mod finding;
mod follow_up;
mod groups;
mod lab;
mod links;
mod options;
mod pace;
mod plan;
mod play;
mod report;
mod repository;
mod saved;
mod scope;
mod search;
mod service_episodes;
mod shrink;
mod sources;
mod tester;
mod toolchain;
mod totals;
mod trace;

use std::path::Path;

use consensus_lab_api::registry::Registry;
use consensus_lab_engine::lab::Explanation;

pub use options::Go;

/// What the command takes from the command line that runs it.
pub struct Environment<'a> {
    /// Returns a registry with the plug-in in a file.
    pub load: &'a dyn Fn(&Path) -> Result<Registry, String>,
    /// Compiles the loaded plug-ins for a search. That takes longer than replaying a short run without it.
    pub expect_search: &'a dyn Fn(),
    /// Whether the program has only an interpreter for wasm. It then refuses a search with a time limit.
    pub interprets_wasm: bool,
    /// The warnings of all loaded plug-ins so far, each as `FILE: warning: TEXT`.
    pub warnings: &'a dyn Fn() -> Vec<String>,
    /// Writes an explanation as the other commands do.
    pub explanation_text: fn(&Explanation) -> String,
    /// The field `version` of the JSON output.
    pub json_version: u32,
}

/// How a check has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The search has ended without a failure.
    Passed,
    /// It has found one.
    Failed,
    /// It was stopped before it had found one.
    Interrupted,
}
