//! Hosts: the peers that a node knows come in; who of them is host goes out.

pub mod host;
pub mod replaced;
pub mod unreached_host;
