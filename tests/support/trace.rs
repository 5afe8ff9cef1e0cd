//! Summarizes a run in one line: its frame count, end time, verdict and a fingerprint of all frames. Runs with the same
//! line are identical.
//!
//! `tests/engine/same_everywhere.rs` writes the line of every scenario, and the browser tests compare with it.

use std::collections::BTreeMap;

use consensus_lab::Registry;
use consensus_lab::lab::{Lab, Limits, Progress, open_with};
use consensus_lab_engine::lab::{Found, Host, Job, WorkerCommand};

/// The duration of a run without an end, in virtual milliseconds.
const WITHOUT_END_MS: f64 = 20_000.0;
/// The default seed.
const SEED: &str = "7";
/// A run that needs more iterations than this is considered hung.
const TURNS_MAX: usize = 100_000;

/// Where the nodes of a run execute.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Nodes {
    /// Directly in the simulator.
    Here,
    /// Behind a byte interface, like a node in a worker.
    Behind,
}

/// Plays a script to its end and returns its summary line.
pub fn trace_with(registry: &Registry, script: &str, nodes: Nodes) -> String {
    let mut lab = open_with(registry, script, Some(SEED), nodes == Nodes::Behind).expect("the script is valid");
    play(registry, lab.as_mut());
    let status = lab.status();
    format!("{} frames, {} ms, {}, {}", status.frames, status.end_ms, status.outcome.status, chain(lab.as_mut()))
}

/// A fingerprint of all frames.
pub fn chain(lab: &mut dyn Lab) -> String {
    match lab.complete(Job::Chain) {
        Ok(Found::Chain(chain)) => chain,
        other => panic!("expected a frame chain, got {other:?}"),
    }
}

/// Runs to the scenario's end, relaying the calls to remote nodes.
fn play(registry: &Registry, lab: &mut dyn Lab) {
    let setup = lab.setup();
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "virtual times are small and positive")]
    let until_ms = setup.end_ms.unwrap_or(WITHOUT_END_MS) as u64;
    let mut hosts: BTreeMap<u16, Box<dyn Host>> = BTreeMap::new();
    for _ in 0..TURNS_MAX {
        let progress = lab.run(Limits { until_ms, events_max: 256 }).expect("the scenario's actions are possible");
        for command in lab.take_commands() {
            match command {
                WorkerCommand::Stop { node } => _ = hosts.remove(&node.0),
                WorkerCommand::Post { node, ticket, bytes } => {
                    let new = || registry.open_host(setup.module).expect("the lab knows its module");
                    let reply = hosts.entry(node.0).or_insert_with(new).handle(&bytes).expect("the lab writes batches");
                    lab.answer(node.0, ticket, &reply);
                }
            }
        }
        if matches!(progress, Progress::Time | Progress::Quiet) {
            return;
        }
    }
    panic!("the run does not terminate");
}
