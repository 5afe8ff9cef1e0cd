//! Chooses the frame to show first when a run is opened.

use super::evaluation::showing;
use super::plan::Scenario;
use super::script_cursor::{Next, ScriptCursor};
use crate::model::Presentation;
use crate::node::NodeId;
use crate::timeline::Timeline;
use crate::world::{Action, Status, World};

/// How long to wait for a leader, in simulated time.
const LEADER_TIMEOUT_MS: u64 = 30_000;
/// The maximum number of frames to scan, so that large clusters still open quickly.
const SCANNED_FRAMES_MAX: usize = 20_000;

/// The initial frame of the current branch: the first at which all nodes of the `nodes` line are running and there is a
/// leader. If there is no leader within 30 seconds, it is the frame at which the last of these nodes started. Frames
/// that are not recorded yet are simulated in `run`, which is then discarded.
///
/// ```
/// # use {consensus_lab_api::registry::Registry, consensus_lab_engine::scenario, consensus_lab_raft::Raft};
/// # use consensus_lab_sim::timeline::Timeline;
/// let script = "protocol raft\nnodes Aïcha Jean Michel\nat 20s crash Jean";
/// let scenario = scenario::read_with(&Registry::new().with::<Raft>(), script, None)?;
/// let run = Timeline::new(scenario.beginning::<Raft>(42)?);
/// assert!(scenario::initial_frame(&scenario, run) > 3);
/// # Ok::<(), scenario::Diagnostic>(())
/// ```
pub fn initial_frame<P: Presentation>(scenario: &Scenario, mut run: Timeline<P>) -> usize {
    let names: Vec<&str> = scenario.networks.iter().flatten().map(String::as_str).collect();
    let mut plan = ScriptCursor::default();
    let mut cast: Vec<NodeId> = Vec::new();
    let mut last_start = 0;
    run.seek(0);
    while run.position().frame < SCANNED_FRAMES_MAX && advance(scenario, &mut plan, &mut run) {
        let (frame, world) = (run.position().frame, run.world());
        let Some(step) = run.step() else { break };
        if let Action::Spawn { name, .. } = &step.action
            && names.contains(&name.as_str())
        {
            cast.extend(step.node);
            last_start = frame;
        }
        // Only these steps can change the leader or the set of running nodes.
        let may_open = step.key_fields.0 != step.key_fields.1 || step.is_from_outside();
        let all_run = may_open && cast.len() == names.len() && cast.iter().all(|node| runs(world, *node));
        // A node's step cannot make another node leader, and checking hundreds of nodes is slow.
        let only = step.node.filter(|_| !step.is_from_outside());
        if all_run && has_leader(world, only) {
            return frame;
        }
    }
    // If none of them starts, fall back to the last frame scanned.
    if last_start == 0 { run.position().frame } else { last_start }
}

/// Advances one frame. Returns `false` if there is none within the time limit.
fn advance<P: Presentation>(scenario: &Scenario, plan: &mut ScriptCursor, run: &mut Timeline<P>) -> bool {
    let end_ms = scenario.run_ms.unwrap_or(LEADER_TIMEOUT_MS).min(LEADER_TIMEOUT_MS);
    let next = run.position().frame + 1;
    if let Some(entry) = run.entry(next) {
        let is_in_time = entry.at_ms <= end_ms;
        if is_in_time {
            run.seek(next);
        }
        return is_in_time;
    }
    loop {
        let pushed = match plan.next(scenario, run) {
            Ok(next) if next.at_ms().is_none_or(|at_ms| at_ms > end_ms) => return false,
            Ok(Next::PlannedAction { at_ms, action, line }) => run.push(at_ms, action, Some(line)),
            Ok(Next::Event(event)) => run.push(event.due_ms, event.action, None),
            Ok(Next::End) => return false,
            // Skip actions that have become impossible, as the real run does.
            Err(_) => {
                plan.skip();
                continue;
            }
        };
        return pushed.is_ok();
    }
}

fn runs<P: Presentation>(world: &World<P>, node: NodeId) -> bool {
    world.machine(node).is_some_and(|machine| machine.status() == Status::Running)
}

/// Whether a running node has a cell with the `leader` tone.
fn has_leader<P: Presentation>(world: &World<P>, only: Option<NodeId>) -> bool {
    let columns = P::info(world.rules()).columns.len();
    let leads = |node| {
        let showing = showing(world, node);
        showing.is_some_and(|showing| (0..columns).any(|column| P::cell(&showing, column).tone == "leader"))
    };
    world.machines().any(|(node, _)| only.is_none_or(|only| only == node) && runs(world, node) && leads(node))
}
