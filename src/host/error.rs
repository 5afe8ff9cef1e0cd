//! The errors that end a command early.

use std::io;

/// Why a command stopped early.
pub enum CallError {
    /// The arguments are wrong, or a file cannot be read or written.
    Usage(String),
    /// The standard output cannot be written.
    Output(io::Error),
}

impl From<io::Error> for CallError {
    fn from(error: io::Error) -> Self {
        CallError::Output(error)
    }
}
