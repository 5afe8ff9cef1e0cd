//! Roles, which a script can use in place of a node's name: `crash leader`.

/// A value of the column `role`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RoleInfo {
    /// The value, as the column has it.
    pub word: &'static str,
    /// Whether an action on this role is ambiguous, and so an error, while several nodes have it.
    pub is_unique: bool,
}

impl RoleInfo {
    /// A role that one node should have at a time, such as `leader`.
    pub const fn unique(word: &'static str) -> Self {
        Self { word, is_unique: true }
    }

    /// A role that many nodes can have, such as `follower`.
    pub const fn shared(word: &'static str) -> Self {
        Self { word, is_unique: false }
    }
}
