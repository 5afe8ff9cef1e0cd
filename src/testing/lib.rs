//! Fixtures for unit tests: helpers that step a single node, and a small protocol.

use consensus_lab_api::{collections, node};

pub mod bench;
pub mod toy;
