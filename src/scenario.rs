//! The scenario language: scripts, their runs and their verdicts. The functions that read a script use the
//! [built-in protocols](crate::protocol::registry); each has a form that ends in `_with` and takes a registry.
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

use consensus_lab_engine::scenario as engine;
pub use consensus_lab_engine::scenario::*;

use crate::protocol::{Module, Transport, registry};

/// Parses and validates a script without running it.
///
/// # Errors
/// The first error, with its line and column.
pub fn read(text: &str) -> Result<Scenario, Diagnostic> {
    read_with(registry(), text, None)
}

/// Like [`read`], but overrides the script's transport.
///
/// # Errors
/// The same as for [`read`].
pub fn read_over(text: &str, transport: Transport) -> Result<Scenario, Diagnostic> {
    read_with(registry(), text, Some(transport))
}

/// [`read_asked_with`] the built-in protocols.
pub fn read_asked(text: &str, steps: &[&str]) -> Result<(Scenario, Option<CheckLines>), Diagnostic> {
    read_asked_with(registry(), text, steps)
}

/// [`diagnose_with`] the built-in protocols.
///
/// ```
/// use consensus_lab::scenario::diagnose;
///
/// let found = diagnose("protocol raft\nnoeds a b c\nat 4 s crahs a\nat 5s crash d\n", None);
/// let places: Vec<_> = found.iter().map(|one| (one.line, one.nearest.as_deref())).collect();
/// assert_eq!(places, [(Some(2), Some("nodes")), (Some(3), Some("4s")), (Some(4), None)]);
/// ```
pub fn diagnose(text: &str, over: Option<Transport>) -> Vec<Diagnostic> {
    diagnose_with(registry(), text, over)
}

/// [`complete_with`] the built-in protocols.
///
/// ```
/// use consensus_lab::scenario::complete;
///
/// let offers = complete("protocol raft\nnodes Jean Michel\nat 4s crash M", 3, 14);
/// let words: Vec<_> = offers.iter().map(|offer| offer.insert.as_str()).collect();
/// assert!(words.starts_with(&["Jean", "Michel", "leader"]));
/// ```
pub fn complete(text: &str, line: u32, column: u32) -> Vec<Completion> {
    complete_with(registry(), text, line, column)
}

/// [`redundant_lines_with`] the built-in protocols.
pub fn redundant_lines(script: &str, seed: u64) -> Result<Vec<Diagnostic>, Diagnostic> {
    redundant_lines_with(registry(), script, seed)
}

/// [`settings_with`] the built-in protocols.
pub fn settings_of(script: &str) -> Result<String, Diagnostic> {
    settings_with(registry(), script)
}

/// [`restore_script_with`] the built-in protocols.
pub fn restore_script(script: &str, settings: Option<&str>) -> Result<RestoredScript, Diagnostic> {
    restore_script_with(registry(), script, settings, None)
}

/// One run of a sweep over a built-in module: the network fails, recovers, and then all nodes must agree.
///
/// ```
/// use consensus_lab::scenario::{Trial, NetworkFault};
///
/// let trial = Trial { module: &consensus_lab::protocol::MODULES[0], weather: NetworkFault::LinkCut, seed: 7 };
/// let measured = trial.measure()?;
/// assert!(measured.is_as_declared, "{}\n{:?}", measured.message, trial.script());
/// # Ok::<(), consensus_lab::scenario::Diagnostic>(())
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Trial {
    /// The protocol and its transport.
    pub module: &'static Module,
    /// How the network fails.
    pub weather: NetworkFault,
    /// The seed for the run and for the random choices in the generated script.
    pub seed: u64,
}

impl Trial {
    /// The script for this trial; `None` if this build does not include the module.
    pub fn script(&self) -> Option<String> {
        self.in_engine().script_with(registry())
    }

    /// Runs the trial.
    ///
    /// # Errors
    /// The same as for [`measure`].
    pub fn measure(&self) -> Result<Measured, Diagnostic> {
        self.in_engine().measure_with(registry())
    }

    fn in_engine(self) -> engine::Trial {
        engine::Trial { module: self.module, weather: self.weather, seed: self.seed }
    }
}
