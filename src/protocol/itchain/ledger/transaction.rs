//! Transactions: contract calls with a unique id, sealed with SHA-256 over an unambiguous encoding.

use std::fmt::Write;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::node::NodeId;

use super::seal::Seal;

/// Maximum combined size of a transaction's function name and arguments, in bytes.
pub const TRANSACTION_BYTES_MAX: usize = 1_024;
/// Maximum number of arguments in a call.
pub const ARGUMENTS_MAX: usize = 16;

/// A sortable id: the publishing node and its serial number for the transaction, starting at 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct TransactionId {
    pub publisher: NodeId,
    pub serial: u64,
}

/// A call of a contract's function.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Call {
    /// The function's name.
    pub function: Arc<str>,
    /// The arguments.
    pub arguments: Arc<[Arc<str>]>,
}

/// Why a transaction is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum TransactionError {
    /// The function name is empty.
    Empty,
    /// It has more than [`TRANSACTION_BYTES_MAX`] bytes or [`ARGUMENTS_MAX`] arguments.
    TooLarge,
    /// Its serial is 0, which no node assigns.
    NoId,
}

impl Call {
    /// Creates a call.
    pub fn new(function: &str, arguments: &[&str]) -> Self {
        Self { function: function.into(), arguments: arguments.iter().map(|word| Arc::from(*word)).collect() }
    }

    /// Validates the call.
    ///
    /// # Errors
    /// Fails if the function name is empty or the call is too large.
    pub fn check(&self) -> Result<(), TransactionError> {
        let bytes = self.function.len() + self.arguments.iter().map(|word| word.len()).sum::<usize>();
        if self.function.is_empty() {
            return Err(TransactionError::Empty);
        }
        if bytes > TRANSACTION_BYTES_MAX || self.arguments.len() > ARGUMENTS_MAX {
            return Err(TransactionError::TooLarge);
        }
        Ok(())
    }
}

/// A transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Transaction {
    /// The unique id.
    pub id: TransactionId,
    /// The contract call to execute.
    pub call: Call,
}

impl Transaction {
    /// Validates the transaction.
    ///
    /// # Errors
    /// Fails if the serial is 0 or the call is invalid.
    pub fn check(&self) -> Result<(), TransactionError> {
        if self.id.serial == 0 { Err(TransactionError::NoId) } else { self.call.check() }
    }

    /// The SHA-256 hash of the id and the length-prefixed function name and arguments.
    pub fn seal(&self) -> Seal {
        let mut text = format!("tx {} {}", self.id.publisher.0, self.id.serial);
        for word in std::iter::once(&self.call.function).chain(self.call.arguments.iter()) {
            write!(text, " {}:{word}", word.len()).expect("writing to a String cannot fail");
        }
        Seal::of(text.as_bytes())
    }
}

impl TransactionId {
    /// The publisher of a change of members, which no node has. It is part of a block's seal.
    pub(crate) const NETWORK: NodeId = NodeId(u16::MAX);

    /// `None` for a change of members, which no node publishes.
    pub(crate) fn publishing_node(self) -> Option<NodeId> {
        (self.publisher != Self::NETWORK).then_some(self.publisher)
    }
}

impl Transaction {
    /// Whether a node has published it for a client. No pool accepts any other.
    pub(crate) fn is_of_client(&self) -> bool {
        self.id.publishing_node().is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn transaction(words: &[&str]) -> Transaction {
        let id = TransactionId { publisher: NodeId(1), serial: 1 };
        Transaction { id, call: Call::new(words[0], &words[1..]) }
    }

    #[test]
    fn transactions_that_differ_have_different_seals() {
        let seals = [&["mint", "a", "1"][..], &["mint", "a1"], &["mint", "a 1:1"], &["mint a", "1"]]
            .map(|words| transaction(words).seal());
        for (place, seal) in seals.iter().enumerate() {
            assert!(!seals[..place].contains(seal), "{place}");
        }
    }

    #[test]
    fn empty_and_oversized_transactions_are_rejected() {
        assert_eq!(transaction(&[""]).check(), Err(TransactionError::Empty));
        assert_eq!(transaction(&["mint", &"x".repeat(1_000_000)]).check(), Err(TransactionError::TooLarge));
        assert_eq!(transaction(&["f"; 18]).check(), Err(TransactionError::TooLarge));
        assert_eq!(transaction(&["mint", "alice", "100"]).check(), Ok(()));
        let nameless = Transaction { id: TransactionId { publisher: NodeId(0), serial: 0 }, ..transaction(&["mint"]) };
        assert_eq!(nameless.check(), Err(TransactionError::NoId));
    }
}
