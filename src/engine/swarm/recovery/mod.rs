//! The recovery test: after overlapping faults the network heals, some nodes stay down, and a request has to succeed.
//!
//! A seed gives a [`Plan`]. Its faults aim at whichever node leads at that moment, and the client retries until it is
//! served, so the script of a run is written while it is played. A run ends as soon as the cluster has recovered.

mod plan;
mod player;

use consensus_lab_api::view::{Down, Tolerance};

use super::{Swarm, Violation};
use crate::registry::Registry;
use crate::scenario::Diagnostic;
use crate::scenario::coverage::Coverage;
use plan::Plan;
use player::Player;

/// How many shorter plans the shrinker may play. Each that fails runs to its deadline.
const SHRINK_TRIES_MAX: usize = 30;

/// One run of the recovery test.
#[doc(hidden)]
#[derive(Clone, Debug, Default)]
pub struct Recovery {
    /// The script that replays it.
    pub script: String,
    pub violation: Option<Violation>,
    /// Why its settings allow no progress. Such a run is not played.
    pub warning: Option<String>,
    pub events: u64,
    pub coverage: Coverage,
}

impl Swarm {
    /// Whether the protocol promises what the recovery test checks.
    #[doc(hidden)]
    pub fn promises_recovery(&self) -> bool {
        self.info.tolerance.is_some()
    }

    /// Plays the recovery test with a seed. A failure is reduced to the faults that it needs if `should_shrink` is set.
    ///
    /// # Errors
    /// The rules, or a line of the protocol's workload or proof, are invalid.
    #[doc(hidden)]
    pub fn recovery(&self, registry: &Registry, seed: u64, should_shrink: bool) -> Result<Recovery, Diagnostic> {
        let plan = Plan::draw(self, seed);
        let mut best = Player::play(self, registry, &plan, &plan.moves)?;
        if should_shrink && let Some(expected) = best.violation.as_ref().map(|it| kind_of(&it.expected)) {
            let mut attempt = |moves: &[_]| {
                let played = Player::play(self, registry, &plan, moves).ok();
                let same =
                    played.filter(|it| it.violation.as_ref().is_some_and(|it| kind_of(&it.expected) == expected));
                same.map(|played| best = played).is_some()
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

/// The property that an expectation is about; `None` for the proof, whose request differs from run to run.
fn kind_of(expected: &str) -> Option<String> {
    expected.rsplit_once("property ").map(|(_, id)| id.to_owned())
}
