//! Crashes for a protocol whose restarted nodes stay faulty for a while. A `chaos` line counts a node as up once it has
//! restarted, so at a fast pace it soon leaves a majority recovering, and the rest of the run tests nothing.

use crate::network::SimRng;
use crate::timed::template::pick;
use crate::timed::{Line, workload::DrawnNodes};

/// The longest time for which a node stays down, and for which all stay up.
const DOWN_MS_MAX: u64 = 100;
const UP_MS_MAX: u64 = 400;

/// Crashes and restarts of at most `count` different nodes, between two times.
pub fn of_few_nodes(rng: &mut SimRng, names: &[String], count: usize, (mut at_ms, end_ms): (u64, u64)) -> Vec<Line> {
    let victims = Vec::from_iter((0..count).map(|_| DrawnNodes::draw(rng, names).node));
    let mut plan = Vec::new();
    while at_ms + UP_MS_MAX + DOWN_MS_MAX < end_ms
        && let Some(node) = pick(rng, &victims)
    {
        at_ms += rng.between(1, UP_MS_MAX);
        plan.push(Line::new(at_ms, format!("crash {node}")));
        at_ms += rng.between(1, DOWN_MS_MAX);
        plan.push(Line::new(at_ms, format!("restart {node}")));
    }
    plan
}
