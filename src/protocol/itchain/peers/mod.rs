//! Peer-to-peer networking: connections, the peer table and leader election.

pub mod election;
pub mod gateway;
pub mod known;
pub mod meeting;
pub mod peer;
