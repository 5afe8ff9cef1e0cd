//! Membership changes during the faults of a random run. They are no actions of the workload, because they change which
//! nodes may stay down and which show the proof. So a run that has them ends by making all nodes members again.

use super::{Line, READY_MS, Swarm};
use crate::network::SimRng;
use crate::timed::template::{chance, expand, pick};
use crate::timed::workload::{draw_nodes, node_names};

/// The share of runs that change their members.
const RUNS_PERCENT: u32 = 33;
const NEWCOMERS_MAX: u64 = 2;
const CHANGES_MAX: u64 = 40;

impl Swarm {
    /// The lines for a cluster of `size` nodes whose faults last until `end_ms`. A caller's own workload gets none.
    pub(super) fn membership_changes(&self, seed: u64, size: usize, end_ms: u64) -> Vec<Line> {
        let rng = &mut SimRng::new(seed.rotate_left(16) ^ 1);
        let is_drawn = self.workload == self.info.workload && end_ms > READY_MS && chance(rng, RUNS_PERCENT);
        let Some(declared) = self.info.tolerance.and_then(|it| it.reconfiguration).filter(|_| is_drawn) else {
            return Vec::new();
        };
        let names = node_names(size + rng.between(0, NEWCOMERS_MAX) as usize);
        let spawn = |name| Line::pinned(READY_MS, format!("spawn {name} through {}", names[0]));
        let mut lines = Vec::from_iter(names[size..].iter().map(spawn));
        for _ in 0..rng.between(1, CHANGES_MAX) {
            let Some(change) = pick(rng, declared.changes) else { break };
            let values = draw_nodes(rng, &names);
            lines.push(Line::new(rng.between(READY_MS + 1, end_ms), expand(change, &values, rng)));
        }
        let all = [("nodes", names.join(" "))];
        lines.extend(declared.recovery.iter().map(|template| Line::pinned(end_ms + 1, expand(template, &all, rng))));
        lines
    }
}
