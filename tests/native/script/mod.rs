//! The scenario script against a real protocol: what is reported and how, lines and scripts that come back as they
//! were written, and judgements that are the same however a run is followed.

mod aliases;
mod diagnostics;
mod faults;
mod hindrances;
mod judgements;
mod lints;
mod openings;
mod roles;
mod round_trips;
mod sifting;
mod typing;
mod workloads;
mod writer;

/// A script with every word of the grammar.
const EVERY_WORD: &str = include_str!("../../scenarios/script/every_word.txt");
