//! Exit statuses.

use std::process::ExitCode;

use consensus_lab_engine::session::Verdict;

/// The result of a command that ran to its end. Of several files, the worst result counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Status {
    Passed = 0,
    Failed = 1,
    /// An input is invalid, so it neither passed nor failed.
    Invalid = 2,
}

impl From<Status> for ExitCode {
    fn from(done: Status) -> Self {
        Self::from(done as u8)
    }
}

impl From<Verdict> for Status {
    fn from(verdict: Verdict) -> Self {
        if verdict == Verdict::Held { Self::Passed } else { Self::Failed }
    }
}
