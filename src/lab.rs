//! A run as one object, which plays a script and can go back to any frame.
//!
//! ```
//! use consensus_lab::lab::{Limits, open};
//!
//! let script = "protocol watercraft\nnodes b c d\nseed 1\nat 4s crash b\nrun 12s\nexpect host everyone is c\n";
//! let mut lab = open(script, None, false)?;
//! lab.run(Limits { until_ms: 12_000, events_max: 10_000 })?;
//! assert_eq!(lab.status().outcome.words, "✅ holds");
//! # Ok::<(), consensus_lab::lab::Diagnostic>(())
//! ```

pub use consensus_lab_api::view::{Cell, Frame, LabStatus, Outcome, Row};
pub use consensus_lab_engine::lab::{Diagnostic, Lab, Limits, Progress, Unit, open_with};

use crate::protocol::registry;

/// [`open_with`] the [built-in protocols](registry). Traces need the feature `trace`.
///
/// # Errors
/// The script's first error, with its line and column.
pub fn open(script: &str, seed: Option<&str>, is_remote: bool) -> Result<Box<dyn Lab>, Diagnostic> {
    let open = if const { cfg!(feature = "trace") } { open_with } else { consensus_lab_engine::lab::open_script };
    open(registry(), script, seed, is_remote)
}

/// Random runs: a [`Swarm`](swarm::Swarm) turns a seed into a script, [`run`](swarm::run) plays it, and
/// [`shrink`](swarm::shrink) removes the lines that a failure does not need.
pub mod swarm {
    pub use consensus_lab_engine::lab::swarm::{Profile, Report, Swarm, Violation, run, shrink};
}
