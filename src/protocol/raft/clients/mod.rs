//! Client interaction (§8): handling and forwarding requests, serving reads, and replying.

pub mod answers;
pub mod client;
pub mod limits;
pub mod reads;
pub mod response;
