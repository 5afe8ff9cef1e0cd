//! Peers: connections, introductions, lists and pings come in; whom a node counts as a peer goes out.

pub mod connect;
pub mod digest;
pub mod introductions;
pub mod lists;
pub mod members;
pub mod pings;
