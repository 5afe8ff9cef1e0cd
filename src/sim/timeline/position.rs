//! Places in a history, how far it goes, and why it cannot go on.

use thiserror::Error;

use crate::world::ActionError;

/// The most frames that one branch has.
pub const FRAMES_MAX: usize = 1_000_000;
/// The most branches that a history has.
pub const BRANCHES_MAX: usize = 64;
/// The most characters of a branch's name.
pub const NAME_CHARS_MAX: usize = 60;

/// A branch and a frame of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position {
    /// The branch, by its number from 0.
    pub branch: usize,
    /// The frame, by its number from 0.
    pub frame: usize,
}

/// Why the history cannot go on.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[expect(missing_docs, reason = "each says itself in its sentence")]
#[non_exhaustive]
pub enum TimelineError {
    #[error("{0}")]
    Refused(#[from] ActionError),
    #[error("The history is full: a branch has at most {FRAMES_MAX} frames.")]
    Full,
    #[error("There are already {BRANCHES_MAX} branches. Open the run again to start afresh.")]
    TooManyBranches,
    #[error("There is no branch {0}.")]
    NoSuchBranch(usize),
    #[error("Frame {0} was not made by hand, so there is nothing to strike.")]
    NotByHand(usize),
}
