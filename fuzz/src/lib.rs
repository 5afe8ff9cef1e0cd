//! The bodies of the fuzz targets. `tests/protocols/any_bytes.rs` also runs them, on the inputs in `corpus/` and on random ones.

pub mod anything;
pub mod script;
pub mod socket;
pub mod step;
pub mod trace;
