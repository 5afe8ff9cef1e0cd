//! The recovery test: after overlapping faults the network heals, some nodes stay down, and a request has to succeed.
//!
//! A seed gives a [`Plan`]. Its faults aim at whichever node leads at that moment, and the client retries until it is
//! served, so the script of a run is written while it is played. A run ends as soon as the cluster has recovered.

mod plan;
mod play;

use consensus_lab_api::view::{Down, Tolerance};

use super::{Swarm, trial::with_fewer_moves};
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
        let play = |moves: &[_]| play(self, registry, &plan, moves);
        let judged = play(&plan.moves)?;
        Ok(if should_shrink { with_fewer_moves(judged, &plan.moves, SHRINK_TRIES_MAX, play) } else { judged })
    }

    /// What the test may assume. Without a promise no node stays down.
    pub(super) fn tolerance(&self) -> Tolerance {
        let least = Tolerance { counts_restarted: !self.workload.ends_with_proof, ..Tolerance::of(Down::None) };
        self.info.tolerance.unwrap_or(least)
    }
}
