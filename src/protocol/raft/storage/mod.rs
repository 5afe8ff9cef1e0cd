//! A node's storage: log entries, the log, the key-value state machine and the persistent state.

mod chunked;
pub mod disk;
pub mod entry;
pub mod log;
pub mod store;
