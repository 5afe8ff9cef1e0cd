//! The scenario language: [`read`] parses a script, and [`measure`] plays it and compares the result with its verdict.
//! [`read_with`] takes the registry of your own protocols.
//!
//! ```
//! use consensus_lab::scenario::{measure, read};
//!
//! let script = "
//!     protocol  watercraft
//!     nodes     Michel Aïcha
//!     run       3s
//!     expect    host everyone is Aïcha
//!     verdict   holds
//! ";
//! let scenario = read(script)?;
//! assert!(measure(&scenario, 42)?.is_as_declared);
//!
//! let diagnostic = read(&script.replace("nodes", "noeds")).unwrap_err();
//! assert_eq!((diagnostic.line, diagnostic.nearest.as_deref()), (Some(3), Some("nodes")));
//! # Ok::<(), consensus_lab::scenario::Diagnostic>(())
//! ```

pub use consensus_lab_engine::scenario::{Diagnostic, Measured, Scenario, measure, read_checked as read_with};

use crate::protocol::registry;

/// Parses and validates a script of a [built-in protocol](registry) without running it.
///
/// # Errors
/// The first error, with its line and column.
pub fn read(text: &str) -> Result<Scenario, Diagnostic> {
    read_with(registry(), text, None)
}
