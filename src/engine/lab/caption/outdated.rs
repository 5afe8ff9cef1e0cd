//! Finds the events that later steps have undone. As a headline, such an event would contradict its table.

use super::collect::Found;
use super::{Item, Origin, Topic};
use crate::erased::Erased;
use crate::model::{Model, Presentation};
use crate::scenario::showing;
use crate::world::{Machine, World};

/// The values that an item's node has in the item's main column.
pub(super) fn main_cell(world: &World<Erased>, item: &Item) -> Option<Vec<String>> {
    let id = item.phrase.columns.first()?;
    let column = Erased::info(world.rules()).columns.iter().position(|column| column.id == *id)?;
    Some(Erased::cell(&showing(world, item.fact.node?)?, column).values)
}

/// Sets `is_outdated`, given the worlds before and after the replayed steps.
pub(super) fn mark(found: &mut Found, before: &World<Erased>, after: &World<Erased>) {
    for index in 0..found.items.len() {
        let item = &found.items[index];
        let mut later = found.items[index + 1..].iter();
        found.items[index].is_outdated = match item.topic {
            _ if item.origin == Origin::Failure || item.is_closing => false,
            Some(_) => later.any(|later| later.kind != item.kind && may_undo(later, item)),
            None if item.origin != Origin::Note => false,
            None => {
                (item.phrase.is_cumulative && later.any(|it| it.kind == item.kind && it.fact.node == item.fact.node))
                    || has_moved_on(found, item, after)
                    || is_reverted(item, before, after)
            }
        };
    }
}

pub(super) fn may_undo(later: &Item, fault: &Item) -> bool {
    fault.is_fault_or_repair()
        && later.fact.frame > fault.fact.frame
        && (later.topic == fault.topic || later.topic == Some(Topic::Unknown))
}

/// Whether the item's node is down, or has left the leader that it took in the item's step.
fn has_moved_on(found: &Found, item: &Item, after: &World<Erased>) -> bool {
    let Some(state) = item.fact.node.and_then(|node| after.machine(node)).and_then(Machine::state) else { return true };
    let Some((Some(old), Some(new))) = found.step(item.fact.frame).map(|it| it.step.key_fields) else { return false };
    new.leader.is_some() && new.leader != old.leader && new.leader != Erased::key_fields(state).leader
}

/// Whether its cell has lost a value that it had gained by then, or has regained one.
fn is_reverted(item: &Item, before: &World<Erased>, after: &World<Erased>) -> bool {
    let Some(then) = &item.cell else { return false };
    let (was, now) = (main_cell(before, item).unwrap_or_default(), main_cell(after, item).unwrap_or_default());
    // A log may be long, and changes at its end.
    let same = was.iter().zip(then).take_while(|(was, then)| was == then).count();
    let mut values = was[same..].iter().chain(&then[same..]);
    values.any(|value| was.contains(value) != then.contains(value) && was.contains(value) == now.contains(value))
}
