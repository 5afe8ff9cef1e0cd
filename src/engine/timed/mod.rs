//! What the timed searches share.

pub mod fault_kinds;
pub mod targets;
pub mod template;
