//! Key frames: those that a person wants to see.

use crate::node::NodeId;

/// What makes a frame a key frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyKind {
    /// A property is broken from here on; by its place in the protocol's list.
    Failure(usize),
    /// A broken property holds again.
    Recovered(usize),
    /// Something was done that the protocol must bear.
    Fault,
    /// Something that had been done was undone.
    Repair,
    /// Another action from outside.
    Action,
    /// A node's role, term or leader changed.
    Leader,
    /// Something was decided for good.
    Commit,
    /// The members changed.
    Membership,
    /// Something else changed that a person wants to see.
    News,
}

/// A key frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Key {
    /// The frame that it made.
    pub frame: usize,
    /// When, in milliseconds of the run's time.
    pub at_ms: u64,
    /// What makes it a key frame.
    pub kind: KeyKind,
    /// The node that changed, if one did.
    pub node: Option<NodeId>,
}
