//! Tests that drive a Raft node through its event interface.

mod any_input;
mod bad_input;
pub mod fixture;
mod plan;
mod responses;
