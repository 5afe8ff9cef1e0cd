//! Errors from reading a history.

/// Maximum size of a history, in bytes.
pub const HISTORY_BYTES_MAX: usize = 256 << 20;
/// Maximum number of input characters that an error message quotes.
const SHOWN_CHARS_MAX: usize = 200;

/// An error in the text of a history. Lines are numbered from 1.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum FormError {
    /// The text exceeds [`HISTORY_BYTES_MAX`].
    #[error("The history is larger than {} MiB.", HISTORY_BYTES_MAX >> 20)]
    TooLong,
    /// No client invokes anything.
    #[error("No operation found: expected Jepsen's history.edn, history.txt or jepsen.log, or a history as JSON.")]
    Empty,
    /// The form at this line is not an operation.
    #[error("Line {0}: expected an operation, a map with :process, :type and :f.")]
    NoOperation(usize),
    /// At this line, this process invokes a second operation.
    #[error("Line {0}: process {1} invokes an operation before its previous one has completed.")]
    CalledTwice(usize, u64),
    /// At this line, this process completes an operation although it has none pending.
    #[error("Line {0}: process {1} completes an operation that it has not invoked.")]
    NotCalled(usize, u64),
    /// The function at this line belongs to a model that cannot be checked.
    #[error(
        "Line {0}: the operation {1} is not supported. The supported models are a register (:read, :write, :cas) and a \
         string store (:get, :put, :append)."
    )]
    Unsupported(usize, String),
    /// Anything else that is wrong at this line.
    #[error("Line {0}: {1}.")]
    Invalid(usize, String),
}

impl FormError {
    pub(crate) fn invalid(line: usize, why: impl AsRef<str>) -> Self {
        Self::Invalid(line, shown(why.as_ref()))
    }

    /// The line that the error is about.
    pub fn line(&self) -> Option<usize> {
        match *self {
            Self::TooLong | Self::Empty => None,
            Self::NoOperation(line)
            | Self::CalledTwice(line, _)
            | Self::NotCalled(line, _)
            | Self::Unsupported(line, _)
            | Self::Invalid(line, _) => Some(line),
        }
    }
}

/// Prepares input for quoting in a message: truncates it and replaces control characters.
pub(crate) fn shown(text: &str) -> String {
    let mut chars = text.chars().map(|c| if c.is_control() { char::REPLACEMENT_CHARACTER } else { c });
    let mut shown: String = chars.by_ref().take(SHOWN_CHARS_MAX).collect();
    shown.extend(chars.next().map(|_| '…'));
    shown
}

/// Whether a text is one that [`shown`] has truncated.
pub(crate) fn is_shortened(text: &str) -> bool {
    text.strip_suffix('…').is_some_and(|start| start.chars().count() == SHOWN_CHARS_MAX)
}
