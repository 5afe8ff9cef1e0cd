//! The recovery test: after overlapping faults the network heals, some nodes stay down, and a request has to succeed.
//!
//! A seed gives a [`Plan`]. Its faults aim at whichever node leads at that moment, and the client retries until it is
//! served, so the script of a run is written while it is played. A run ends as soon as the cluster has recovered.

mod plan;
mod play;

use consensus_lab_api::view::{Down, Tolerance};

use super::Swarm;
use crate::registry::Registry;
use crate::scenario::Diagnostic;
use crate::timed::script::Judged;
use plan::Plan;
use play::play;

/// How many shorter plans the shrinker may play. Each that fails runs to its deadline.
const SHRINK_TRIES_MAX: usize = 30;

impl Swarm {
    /// Plays the recovery test with a seed. A failure is reduced to the faults that it needs if `should_shrink` is set.
    ///
    /// # Errors
    /// The rules, or a line of the protocol's workload or proof, are invalid.
    #[doc(hidden)]
    pub fn recovery(&self, registry: &Registry, seed: u64, should_shrink: bool) -> Result<Judged, Diagnostic> {
        let plan = Plan::draw(self, seed);
        let mut best = play(self, registry, &plan, &plan.moves)?;
        if should_shrink && let Some(expected) = failure_of(&best) {
            let mut attempt = |moves: &[_]| {
                let played = play(self, registry, &plan, moves).ok();
                played.filter(|it| failure_of(it).as_ref() == Some(&expected)).map(|it| best = it).is_some()
            };
            if !attempt(&[]) {
                crate::check::shrink(plan.moves.clone(), SHRINK_TRIES_MAX, attempt);
            }
        }
        Ok(best)
    }

    /// What the test may assume. Without a promise no node stays down.
    fn tolerance(&self) -> Tolerance {
        let least = Tolerance { counts_restarted: !self.workload.ends_with_proof, ..Tolerance::of(Down::None) };
        self.info.tolerance.unwrap_or(least)
    }
}

/// The property that a run violates; empty for the proof, whose request differs from run to run.
fn failure_of(run: &Judged) -> Option<String> {
    Some(run.outcome.violation()?.expected.rsplit_once("property ").unwrap_or_default().1.to_owned())
}
