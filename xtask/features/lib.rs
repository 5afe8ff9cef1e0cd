//! Has no code. Its manifest enables every feature that some native command enables in the engine or below it.
//!
//! Cargo chooses features by the packages that a command selects, and compiles the engine again for each choice. With
//! this crate among the dev-dependencies of the engine and the crates above it, all commands make the same choice.
//! `tests/tooling/shared-build` checks that. Users of the published crates never see it.
