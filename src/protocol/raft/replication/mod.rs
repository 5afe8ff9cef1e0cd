//! Replication: a leader's log and snapshots come in at its followers; how far they have it goes back, and what a
//! majority has is committed.

pub mod catch_up;
pub mod commit;
pub mod entries;
pub mod followers;
pub mod install;
pub mod send;
pub mod snapshot;
