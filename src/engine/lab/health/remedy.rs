//! Finds what would help a cluster, by asking its protocol about the worlds that repairs would lead to. So no protocol
//! gives advice itself, and a restart that would change nothing is not advised.

use serde::Serialize;

use super::SMALL_NODES_MAX;
use super::caveats::is_filtered;
use super::survey::{Repair, assess};
use crate::lab::frame::restarted;
use crate::model::Presentation;
use crate::node::Roster;
use crate::timeline::Cursor;
use crate::view::{HealthStatus, list_of};
use crate::world::{Status, World};

/// A repair that the user can make.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Remedy {
    /// Its kind.
    #[cfg_attr(feature = "typescript", ts(type = "'restart' | 'resume' | 'heal'"))]
    pub kind: &'static str,
    /// The name of its node; empty for the network.
    pub node: String,
    /// The action in script syntax.
    pub line: String,
}

impl Remedy {
    pub(super) fn of<P: Presentation>(repair: &Repair<P>, roster: &Roster) -> Self {
        let (kind, node) = match repair {
            Repair::Heal => return Self { kind: "heal", node: String::new(), line: "merge".to_owned() },
            Repair::Resume(node) => ("resume", roster.name(*node)),
            Repair::Restart(node, _) => ("restart", roster.name(*node)),
        };
        Self { kind, node: node.to_owned(), line: format!("{kind} {node}") }
    }
}

/// Those of nodes that have left come last, so such a node is asked back only if the others do not suffice.
fn possible_repairs<P: Presentation>(world: &World<P>) -> Vec<Repair<P>> {
    let mut repairs = Vec::from_iter(world.network().cuts().next().map(|_| Repair::Heal));
    let mut returns = Vec::new();
    for (node, machine) in world.machines().filter(|(_, it)| it.status() == Status::Paused || !it.is_damaged()) {
        let restart = || restarted(world, node, machine).map(|state| Repair::Restart(node, state));
        match machine.status() {
            Status::Paused => repairs.push(Repair::Resume(node)),
            Status::Crashed => repairs.extend(restart()),
            Status::Left => returns.extend(restart()),
            Status::Running => {}
        }
    }
    repairs.append(&mut returns);
    repairs
}

/// The sentence about the data that stays lost even if every node that is down restarts from its disk.
pub(super) fn lost_for_good<P: Presentation>(here: &Cursor<P>) -> Option<String> {
    let mut restarts = possible_repairs(here.world());
    restarts.retain(|repair| matches!(repair, Repair::Restart(..)));
    assess(here, &restarts)?.lost
}

/// Repairs that together end this status, and of which none can be left out. Empty if none is needed, or none helps.
pub(super) fn needed_repairs<P: Presentation>(here: &Cursor<P>, status: HealthStatus) -> Vec<Repair<P>> {
    if !status.needs_repair() || here.world().roster().len() > SMALL_NODES_MAX {
        return Vec::new();
    }
    let mut repairs = possible_repairs(here.world());
    let status_after = |repairs: &[Repair<P>]| assess(here, repairs).map_or(status, |it| it.status);
    let best = status_after(&repairs);
    if best == status || best == HealthStatus::Unavailable {
        return Vec::new();
    }
    // To turn an outage into a split is enough only if nothing better is possible.
    let help = |repairs: &[Repair<P>]| {
        let after = status_after(repairs);
        after == best || !after.needs_repair()
    };
    for index in (0..repairs.len()).rev() {
        let repair = repairs.remove(index);
        if !help(&repairs) {
            repairs.insert(index, repair);
        }
    }
    repairs
}

/// The repairs as a sentence: `Heal the network and restart b to go on.`
pub(super) fn advice<P: Presentation>(repairs: &[Repair<P>], status: HealthStatus, world: &World<P>) -> Option<String> {
    let remedies: Vec<Remedy> = repairs.iter().map(|repair| Remedy::of(repair, world.roster())).collect();
    let mut clauses = Vec::new();
    for (kind, words) in [("heal", "heal the network"), ("resume", "resume "), ("restart", "restart ")] {
        let nodes: Vec<String> = remedies.iter().filter(|it| it.kind == kind).map(|it| it.node.clone()).collect();
        if !nodes.is_empty() {
            clauses.push(format!("{words}{}", list_of(&nodes)));
        }
    }
    if !clauses.is_empty() && is_filtered(world) {
        clauses.push("let those messages pass".to_owned());
    }
    let mut sentence = list_of(&clauses);
    sentence.get_mut(..1)?.make_ascii_uppercase();
    Some(sentence + if status == HealthStatus::Split { " to reunite them." } else { " to go on." })
}
