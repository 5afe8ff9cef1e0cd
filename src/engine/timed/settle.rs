//! The two endings that judge liveness: waiting out the deadline, and retrying a request until it succeeds.

use super::runner::{Violation, Watched};
use super::{Line, Reason, Runner};
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::node::Finding;
use crate::scenario::{Condition, Diagnostic};
use crate::view::Workload;
use crate::world::World;

/// All nodes of a generated cluster have started by then.
pub const READY_MS: u64 = 1_000;

/// The time in which a cluster should converge with its settings.
pub fn convergence_ms(info: &ProtocolInfo, workload: &Workload, world: &World<Erased>) -> u64 {
    let declared_ms = info.convergence_timeout_ms.max(workload.settle_ms.unwrap_or(0) / 2).max(READY_MS);
    let deadlines_ms = (0..info.properties.len()).map(|index| world.deadline_ms(index));
    deadlines_ms.fold(declared_ms + world.slowness_ms(), u64::max)
}

impl Runner<'_> {
    /// Whether any of the protocol's properties is false now, however briefly.
    pub fn is_unsettled(&self) -> bool {
        self.run.statuses().iter().any(|status| matches!(status.finding, Finding::Broken { .. }))
    }

    /// A checked property that does not hold now.
    pub fn failing(&self) -> Option<&'static str> {
        self.properties.iter().copied().find(|id| self.fails(id))
    }

    /// Takes the lines and leaves the cluster alone. A property that is false throughout the second timeout is violated.
    /// The run ends early once all properties have held for a quarter of the timeout.
    pub fn play(&mut self, lines: &[Line]) -> Option<Violation> {
        self.take_all(lines);
        let last_ms = self.lines.last().map_or(self.scenario.end_ms(), |line| line.at_ms);
        let middle_ms = last_ms + self.timeout_ms;
        let end_ms = last_ms + 2 * self.timeout_ms;
        let mut lasting = self.properties.clone();
        let mut calm_since_ms = last_ms;
        loop {
            // The present state lasts until then.
            let next_ms = self.run.next_ms().unwrap_or(u64::MAX);
            if self.is_unsettled() {
                calm_since_ms = next_ms;
            } else if next_ms.saturating_sub(calm_since_ms) > self.timeout_ms / 4 {
                return self.violation;
            }
            if next_ms > middle_ms {
                lasting.retain(|id| self.fails(id));
            }
            if lasting.is_empty() || !self.step(end_ms) {
                break;
            }
        }
        if self.is_stopped() {
            return self.violation;
        }
        if self.must_converge() {
            self.violation = lasting.first().map(|property| Violation { property, end_ms: Some(end_ms) });
        } else if !lasting.is_empty()
            && let Some(coverage) = &mut self.coverage
        {
            coverage.add(Reason::Unconfirmed);
        }
        self.violation
    }

    /// Begins to follow the expectations that show that one more try of a request has succeeded.
    pub fn watch_try(&mut self, texts: Vec<String>) -> Result<(), Diagnostic> {
        let watch = |text: String| Ok(Watched { condition: Condition::read(self.world(), &text)?, text, counter: 0 });
        let watched = texts.into_iter().map(watch).collect::<Result<_, Diagnostic>>()?;
        self.tries.push(watched);
        Ok(())
    }

    /// The first of these expectations that is not met now.
    pub fn unmet<'w>(&self, watched: &'w [Watched]) -> Option<&'w Watched> {
        watched.iter().find(|it| !it.condition.holds(self.world(), it.counter, &|id| self.fails(id)))
    }
}
