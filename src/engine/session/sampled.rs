//! The preset of `swarm`, which plays the runs itself, prints each failure at once, and counts each run in
//! the session's batch. It holds if those runs have tested everything.

use super::conclusion::Failure;
use super::{Batch, Clock, Findings, Preset, Session, Totals};
use crate::scenario::Diagnostic;
use crate::timed::Tally;

/// The preset of the command `swarm`.
pub struct Sampled {
    /// Whether no other shard could test what these runs have not.
    is_whole: bool,
}

impl Session<Sampled> {
    /// An empty session. `is_whole` is false for a shard of a larger search.
    pub fn sampled(is_whole: bool) -> Self {
        Self::of(Sampled { is_whole })
    }

    /// The totals, and each row's name, profile and tally.
    pub fn totals(&self) -> (Totals, Vec<(&str, &str, Tally)>) {
        self.batch.totals(self.preset.is_whole)
    }
}

impl Preset for Sampled {
    fn advance(&mut self, _: &mut Batch, _: Clock<'_>) -> Result<bool, Diagnostic> {
        Ok(true)
    }

    fn findings(&self, batch: &Batch) -> Findings {
        let (Totals { tally, untested, .. }, _) = batch.totals(self.is_whole);
        Findings {
            failure: (tally.failed() > 0).then(|| Failure { summary: tally.to_string(), ..Failure::default() }),
            doubts: untested,
            passed: tally.to_string(),
            details: Vec::from_iter(batch.note.clone()),
        }
    }
}
