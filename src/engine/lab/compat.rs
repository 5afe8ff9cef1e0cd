//! Public names of earlier releases. They keep working, and the documentation does not show them.

pub use super::remote_calls::WorkerCommand as Order;
pub use crate::scenario::Diagnostic as Complaint;
