//! Step-level tests of an it-chain node.

mod any_input;
mod encodings;
pub mod fixture;
mod members;
mod networks;
mod rounds;
pub mod samples;
mod steps;
