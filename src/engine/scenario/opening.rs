//! The frame with which a reader begins: a run at any frame comes in, the number of the frame goes out.

use super::evaluation::showing;
use super::plan::Scenario;
use super::script_cursor::{Next, ScriptCursor};
use crate::model::Presentation;
use crate::node::NodeId;
use crate::timeline::Timeline;
use crate::world::{Action, Status, World};

/// How long a run may take until somebody leads.
const PATIENCE_MS: u64 = 30_000;
/// How many frames are looked at: a crowd of nodes makes more of them than a reader has patience.
const LOOKED_AT_MAX: usize = 20_000;

/// The opening frame of the branch at which a history stands: the first at which all nodes of the script's `nodes` run
/// and somebody leads. Where nobody does in the run's first 30 seconds, the frame at which the last of these nodes
/// started. What is not recorded yet is played ahead, in a history that is thrown away.
///
/// ```
/// # use {consensus_lab_api::registry::Registry, consensus_lab_engine::scenario, consensus_lab_raft::Raft};
/// # use consensus_lab_sim::timeline::Timeline;
/// let script = "protocol raft\nnodes Aïcha Jean Michel\nat 20s crash Jean";
/// let scenario = scenario::read_with(&Registry::new().with::<Raft>(), script, None)?;
/// let run = Timeline::new(scenario.beginning::<Raft>(42)?);
/// assert!(scenario::opening(&scenario, run) > 3);
/// # Ok::<(), scenario::Diagnostic>(())
/// ```
pub fn opening<P: Presentation>(scenario: &Scenario, mut run: Timeline<P>) -> usize {
    let names: Vec<&str> = scenario.networks.iter().flatten().map(String::as_str).collect();
    let mut plan = ScriptCursor::default();
    let mut cast: Vec<NodeId> = Vec::new();
    let mut last_start = 0;
    run.seek(0);
    while run.position().frame < LOOKED_AT_MAX && go_on(scenario, &mut plan, &mut run) {
        let (frame, world) = (run.position().frame, run.world());
        let Some(step) = run.step() else { break };
        if let Action::Spawn { name, .. } = &step.action
            && names.contains(&name.as_str())
        {
            cast.extend(step.node);
            last_start = frame;
        }
        // Who leads, and who runs, changes with these alone.
        let may_open = step.key_fields.0 != step.key_fields.1 || step.is_from_outside();
        let all_run = may_open && cast.len() == names.len() && cast.iter().all(|node| runs(world, *node));
        // A node's own step makes no other node lead, and to ask hundreds of them takes long.
        let only = step.node.filter(|_| !step.is_from_outside());
        if all_run && somebody_leads(world, only) {
            return frame;
        }
    }
    // Where none of them starts, there may still be something to see.
    if last_start == 0 { run.position().frame } else { last_start }
}

/// Takes the history one frame further, if one comes while there is patience.
fn go_on<P: Presentation>(scenario: &Scenario, plan: &mut ScriptCursor, run: &mut Timeline<P>) -> bool {
    let end_ms = scenario.run_ms.unwrap_or(PATIENCE_MS).min(PATIENCE_MS);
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
            // What has become impossible is left out, as in the run itself.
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

/// Whether a node that runs has a cell in the leader's tone.
fn somebody_leads<P: Presentation>(world: &World<P>, only: Option<NodeId>) -> bool {
    let columns = P::info(world.rules()).columns.len();
    let leads = |node| {
        let showing = showing(world, node);
        showing.is_some_and(|showing| (0..columns).any(|column| P::cell(&showing, column).tone == "leader"))
    };
    world.machines().any(|(node, _)| only.is_none_or(|only| only == node) && runs(world, node) && leads(node))
}
