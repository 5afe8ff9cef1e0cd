//! The recovery test: after overlapping faults the network heals, some nodes stay down, and a request has to succeed.
//!
//! A seed gives a [`Plan`]. Its faults aim at whichever node leads at that moment, and the client retries until it is
//! served, so the script of a run is written while it is played. A run ends as soon as the cluster has recovered.

mod draw;
mod moves;

use consensus_lab_api::view::{Down, Tolerance};

use super::Swarm;
use super::trial::with_fewer_moves;
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::network::Options;
use crate::registry::Registry;
use crate::scenario::{Diagnostic, excuses_stall, read_with};
use crate::timed::{Outcome, Reason, player::Start, script::Judged};
use draw::Plan;
use moves::play;

/// How many shorter plans the shrinker may play. Each that fails runs to its deadline.
const SHRINK_TRIES_MAX: usize = 30;
/// A plug-in that has no warning about this latency has none about any.
const HOPELESS_LATENCY_MS: u64 = 60_000;

impl Swarm {
    /// Plays the recovery test with a seed. A failure is reduced to the faults that it needs if `should_shrink` is set.
    ///
    /// # Errors
    /// The rules, or a line of the protocol's workload or proof, are invalid.
    pub fn recovery(&self, registry: &Registry, seed: u64, should_shrink: bool) -> Result<Judged, Diagnostic> {
        self.play_recovery(registry, Plan::draw(self, seed), should_shrink)
    }

    /// The same as a part of the default profile. No protocol with fixed timeouts works on every network. So unless a
    /// plug-in's warnings say which are too slow, a stall there is only noted, and the plan is judged on a fast one.
    pub(super) fn usual_recovery(
        &self,
        registry: &Registry,
        seed: u64,
        should_shrink: bool,
    ) -> Result<Judged, Diagnostic> {
        let mut plan = Plan::draw(self, seed);
        if self.info.loaded.is_none()
            || plan.latency_ms(registry)? <= Options::default().latency_ms
            || excuses_stall(Start::new(registry, &plan.header.with_latency(HOPELESS_LATENCY_MS))?.world())
        {
            return self.play_recovery(registry, plan, should_shrink);
        }
        plan.setup.is_excused = true;
        let slow = play(self, registry, &plan)?;
        if slow.outcome.violation().is_some() {
            return self.play_recovery(registry, plan, should_shrink);
        }
        if slow.outcome.reason() != Some(Reason::Excused) {
            return Ok(slow);
        }
        let fast = plan.with_latency(Options::default().latency_ms).with(|fast| fast.setup.is_excused = false);
        let mut judged = self.play_recovery(registry, fast, should_shrink)?;
        if matches!(judged.outcome, Outcome::Held(_)) {
            judged.note = Some(format!(
                "Not required: recovery on a slow network. A run with a latency of {} ms was given up, and recovered with \
                 {} ms. Declare “warnings” to say which networks are too slow.",
                plan.latency_ms(registry)?,
                Options::default().latency_ms
            ));
        }
        Ok(judged)
    }

    fn play_recovery(&self, registry: &Registry, plan: Plan, should_shrink: bool) -> Result<Judged, Diagnostic> {
        let play = |plan: &Plan| play(self, registry, plan);
        let mut judged = play(&plan)?;
        let Some(violated) = judged.violated() else { return Ok(judged) };
        let is_stall = self.info.properties.iter().all(|it| it.id != violated || it.kind != PropertyKind::Safety);
        if should_shrink {
            judged = with_fewer_moves(&plan, judged, SHRINK_TRIES_MAX, play);
        }
        if is_stall && Start::new(registry, &plan.header)?.world().slowness_ms() > 0 {
            let fast = plan.with_latency(Options::default().latency_ms);
            if matches!(play(&fast)?.outcome, Outcome::Held(_)) {
                judged.blame_latency(
                    read_with(registry, &judged.script, None)?.beginning::<Erased>(0)?.network.latency_ms,
                );
            }
        }
        Ok(judged)
    }

    /// What the test may assume. Without a promise no node stays down.
    pub(super) fn tolerance(&self) -> Tolerance {
        let least = Tolerance { counts_restarted: !self.workload.ends_with_proof, ..Tolerance::of(Down::None) };
        self.info.tolerance.unwrap_or(least)
    }
}
