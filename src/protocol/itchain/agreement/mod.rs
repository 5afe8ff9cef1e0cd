//! The consensus component: PBFT rounds, view changes, and the leader's polling of silent peers.

pub mod consensus;
pub mod membership;
pub mod roll_call;
pub mod status_poll;
pub mod view_change;
