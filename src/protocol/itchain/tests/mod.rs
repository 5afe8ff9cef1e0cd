//! Step-level tests of an it-chain node.

mod any_input;
pub mod fixture;
mod members;
mod networks;
mod released;
mod rounds;
pub mod samples;
mod steps;
