//! Errors of membership changes.

use serde::{Deserialize, Serialize};

/// The reason why a leader rejects a membership change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ChangeError {
    NoSuchNode,
    NothingCommitted,
    IsChanging,
    HandsOver,
    IsMember,
    NoMember,
    LastVoter,
    NoLearners,
    NoVoters,
    LogIsFull,
}

impl ChangeError {
    /// The reason as sent to the client. Scripts can compare this text.
    pub fn reason(self) -> &'static str {
        match self {
            ChangeError::NoSuchNode => "there is no such node",
            ChangeError::NothingCommitted => "the leader has committed nothing in its own term yet",
            ChangeError::IsChanging => "the last change is not committed yet",
            ChangeError::HandsOver => "a leadership transfer is in progress",
            ChangeError::IsMember => "the membership is already as requested",
            ChangeError::NoMember => "the node is not a member",
            ChangeError::LastVoter => "a cluster needs at least one voting member",
            ChangeError::NoLearners => "learners are turned off",
            ChangeError::NoVoters => "no members are named",
            ChangeError::LogIsFull => "the log is full",
        }
    }
}
