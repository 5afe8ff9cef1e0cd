//! A search from its start to its [`Conclusion`]. The command line and the page choose a preset and show the result,
//! and decide nothing themselves.
//!
//! | preset | used by | searches with |
//! |---|---|---|
//! | [`Test`] | `test`, the page's editor | the checker in turns with long random runs |
//! | [`Find`] | `find`, the page's checker | the checker |
//! | [`Check`] | `find --check` | the exhaustive search of a script's `check` line |
//! | [`Sampled`] | `swarm` | runs that the caller plays, on any number of threads or machines |
//! | [`Faults`] | the page's *Random faults* | replays of the shown run, played by a [`FaultSearch`] |
//!
//! A preset only gathers [`Findings`]. It is a type parameter, so that a wasm module links only those that it uses. The
//! session reads no clock of its own.

mod batch;
mod check;
mod conclusion;
mod faults;
mod find;
mod sampled;
mod test;
mod totals;

use crate::scenario::Diagnostic;
pub use crate::timed::Verdict;
pub use batch::Batch;
pub use check::Check;
pub use conclusion::{Conclusion, Findings};
pub use faults::{FaultFailure, FaultFindings, FaultRequest, FaultRun, FaultSearch, FaultTask, Faults, MinimalFaults};
pub use find::Find;
pub use sampled::Sampled;
pub use test::Test;
pub use totals::Totals;

/// The default number of long runs.
pub const SEEDS: u64 = 50;

/// Gives the milliseconds since the start of a session.
pub type Clock<'a> = &'a dyn Fn() -> u64;

/// What a session tries.
pub trait Preset {
    /// Works for a moment, and returns `true` at the end.
    fn advance(&mut self, batch: &mut Batch, clock: Clock<'_>) -> Result<bool, Diagnostic>;

    /// What the search has found so far, given its independent runs.
    fn findings(&self, batch: &Batch) -> Findings;
}

/// A search with the preset `P`.
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Session<P> {
    pub preset: P,
    /// The independent runs so far.
    pub batch: Batch,
}

impl<P: Preset> Session<P> {
    fn of(preset: P) -> Self {
        Self { preset, batch: Batch::default() }
    }

    /// Works for a moment, and returns `true` at the end.
    pub fn advance(&mut self, clock: Clock<'_>) -> Result<bool, Diagnostic> {
        self.preset.advance(&mut self.batch, clock)
    }

    /// What it has shown if it ends now. A failure outweighs any doubt, and a doubt outweighs any number of passes.
    pub fn conclusion(&self) -> Conclusion {
        let Findings { failure, doubts, passed, details } = self.preset.findings(&self.batch);
        let rest = Conclusion { details, ..Conclusion::default() };
        match failure {
            Some(failure) => Conclusion {
                verdict: Verdict::Violated,
                script: failure.as_test(&rest.details),
                summary: failure.summary,
                property: failure.property,
                ..rest
            },
            None if doubts.is_empty() => Conclusion { verdict: Verdict::Held, summary: passed, ..rest },
            None => Conclusion { verdict: Verdict::Undecided, summary: doubts.join(" "), ..rest },
        }
    }
}
