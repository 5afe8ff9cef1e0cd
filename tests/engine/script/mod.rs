//! The scenario language against real protocols: diagnostics, round trips of lines and scripts, and the evaluation of
//! expectations.

mod config_warnings;
mod diagnostics;
mod expectations;
mod faults;
mod initial_frame;
mod lints;
mod redundant_lines;
mod roles;
mod round_trips;
mod tables;
mod tolerated;
mod typing;
mod workloads;
mod writer;

/// A script with every word of the grammar.
const EVERY_WORD: &str = include_str!("../../scenarios/script/every_word.txt");
