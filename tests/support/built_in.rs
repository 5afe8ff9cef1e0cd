//! The engine's functions, called with the built-in protocols.
#![allow(dead_code, reason = "each test program uses only some of them")]

use std::sync::LazyLock;

use consensus_lab::protocol::registry;
use consensus_lab_api::module::{ProtocolSummary, Transport};
use consensus_lab_api::view::SearchStart;
use consensus_lab_engine::lab::checker::{Alternatives, KnowledgeSearch, Query, Search, search_knowledge_with};
use consensus_lab_engine::lab::itf::to_itf_with;
use consensus_lab_engine::scenario::{self, CheckLines, Completion, Diagnostic, RestoredScript, Scenario};

pub fn summaries() -> Vec<ProtocolSummary> {
    registry().summaries()
}

/// As stored data is read: a line may compare with a value that no run shows.
pub fn read_unchecked(text: &str) -> Result<Scenario, Diagnostic> {
    scenario::read_with(registry(), text, None)
}

pub fn read_over(text: &str, transport: Transport) -> Result<Scenario, Diagnostic> {
    scenario::read_with(registry(), text, Some(transport))
}

pub fn read_asked(text: &str, steps: &[&str]) -> Result<(Scenario, Option<CheckLines>), Diagnostic> {
    scenario::read_asked_with(registry(), text, steps)
}

pub fn diagnose(text: &str, over: Option<Transport>) -> Vec<Diagnostic> {
    scenario::diagnose_with(registry(), text, over)
}

pub fn diagnose_in_lab(text: &str) -> Vec<Diagnostic> {
    consensus_lab_engine::lab::diagnose_with(registry(), text)
}

pub fn complete(text: &str, line: u32, column: u32) -> Vec<Completion> {
    scenario::complete_with(registry(), text, line, column)
}

pub fn redundant_lines(script: &str, seed: u64) -> Result<Vec<Diagnostic>, Diagnostic> {
    scenario::redundant_lines_with(registry(), script, seed)
}

pub fn settings_of(script: &str) -> Result<String, Diagnostic> {
    scenario::settings_with(registry(), script)
}

pub fn restore_script(script: &str, settings: Option<&str>) -> Result<RestoredScript, Diagnostic> {
    scenario::restore_script_with(registry(), script, settings, None)
}

pub fn to_itf(script: &str, seed: u64, frames: Option<usize>) -> Result<String, Diagnostic> {
    to_itf_with(registry(), script, seed, frames)
}

pub fn search(query: &Query) -> Result<Search, Diagnostic> {
    Search::with(registry(), query)
}

pub fn alternatives(query: &Query) -> Result<Alternatives, Diagnostic> {
    Alternatives::with(registry(), query)
}

pub fn search_knowledge(query: &Query) -> Result<Box<dyn KnowledgeSearch>, Diagnostic> {
    search_knowledge_with(registry(), query)
}

pub fn search_starts(module: &str) -> &'static [SearchStart] {
    registry().info(module).map_or(&[], |info| info.search_starts)
}

pub fn keys() -> &'static [&'static str] {
    static KEYS: LazyLock<Vec<&str>> = LazyLock::new(|| registry().keys().collect());
    &KEYS
}
