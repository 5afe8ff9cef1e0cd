//! Finds a similar run that holds, and the turning point: the step at which the two first differ.

use super::deeds::fault_noun;
use super::failure::{Failure, Test};
use super::record::{Kind, Record};
use super::rerun::{Reruns, Switches, Variant};
use crate::erased::Erased;
use crate::model::{Model, Presentation};
use crate::node::NodeId;
use crate::world::{Action, Step};

/// With more rules changed than this, a run with the defaults is too different to learn from.
const SWITCHED_TOGETHER_MAX: usize = 3;
/// How far to look for a step that has only changed places with another.
const REORDER_STEPS: usize = 12;
const REORDER_MS: u64 = 50;

/// How the run that holds differs at the turning point.
pub(super) enum Instead {
    /// The node handles the same event in this way.
    Otherwise(Record),
    /// This step happens, which the failing run lacks.
    Extra(Record),
    /// The step does not happen.
    Nothing,
}

pub(super) struct Turn {
    /// The frame of the step, or for [`Instead::Extra`] the last frame before it.
    pub frame: usize,
    pub instead: Instead,
    /// "With the rule on"
    pub condition: &'static str,
    /// The step of the run that holds which changes the cells that show the failure.
    pub awaited: Option<Record>,
}

/// The frame of each scripted fault that was tried, and whether the run holds without it.
pub(super) type Faults = [(usize, bool)];

/// The rules that prevent the failure: those that the script names, or else as few as possible of those that differ
/// from their defaults.
pub(super) async fn find_fix(reruns: &mut Reruns<'_>) -> Vec<(usize, bool)> {
    let Failure { info, world, .. } = reruns.failure;
    let is_change = |(rule, on): &(usize, bool)| Erased::is_on(world.rules(), *rule) != *on;
    let declared = reruns.scenario.fix().into_iter().flat_map(|fix| fix.switches());
    let declared = declared.filter_map(|(id, on)| Some((info.find_rule(id)?, on))).filter(is_change).collect();
    let changed: Vec<_> = info.rules.iter().map(|rule| rule.default).enumerate().filter(is_change).collect();
    let mut candidates: Vec<Vec<(usize, bool)>> = vec![declared];
    // A script that declares a failure without a fix says that no rule prevents it.
    if reruns.scenario.verdict.is_none() || changed.len() <= SWITCHED_TOGETHER_MAX || !candidates[0].is_empty() {
        candidates.extend(changed.iter().map(|switch| vec![*switch]));
    }
    candidates.extend((2..=SWITCHED_TOGETHER_MAX).contains(&changed.len()).then_some(changed));
    for switches in candidates.into_iter().filter(|switches| !switches.is_empty()) {
        if reruns.holds(Variant { fork: 0, switches: &switches, omitted: None }, None).await == Some(true) {
            return switches;
        }
    }
    Vec::new()
}

/// The first difference to the run with the rules switched. A rule often acts long before it matters, as in an earlier
/// election, so the rules are switched at the last scripted action at which that still prevents the failure.
pub(super) async fn with_fix(reruns: &mut Reruns<'_>, switches: &Switches) -> Option<Turn> {
    let condition = match switches {
        [] => return None,
        [(_, true)] => "With the rule on",
        [(_, false)] => "With the rule off",
        _ if switches.iter().all(|(_, on)| *on) => "With the rules on",
        _ => "With the rules switched",
    };
    let from = |fork| Variant { fork, switches, omitted: None };
    let (mut good, mut bad) = (0, reruns.past.forks.len());
    while good + 1 < bad {
        let middle = good.midpoint(bad);
        *(if reruns.holds(from(middle), None).await == Some(true) { &mut good } else { &mut bad }) = middle;
    }
    // Of several rules, one may change the run from its start without bearing on the failure.
    let is_fault = |record: &&Record| record.kind == Kind::Fault && fault_noun(&record.step.action).is_some();
    let first_fault = reruns.past.records.iter().find(is_fault).map(|fault| without(reruns, fault.frame).fork);
    let late =
        compare(reruns, from(first_fault.filter(|_| switches.len() > 1).map_or(good, |it| it.max(good))), condition)
            .await;
    if good == 0 || switches.len() > 1 {
        return late;
    }
    let (late, early) = match (late, compare(reruns, from(0), condition).await) {
        (Some(late), Some(early)) => (late, early),
        (late, early) => return late.or(early),
    };
    // Of a step that goes wrong again and again in the same way, the first is the turning point.
    let records = &reruns.past.records;
    let manner = |turn: &Turn| {
        let step = &records[super::record::index_of(records, turn.frame)?].step;
        let kinds: Vec<_> = step.notes.iter().map(Erased::note_kind).collect();
        let standing = |fields: crate::node::KeyFields| (fields.role, fields.term, fields.leader, fields.committed);
        let is_idle = step.key_fields.0 == step.key_fields.1 && matches!(turn.instead, Instead::Otherwise(_));
        Some((step.node, kinds, step.key_fields.0.map(standing))).filter(|_| is_idle && !step.notes.is_empty())
    };
    let is_repeated =
        reruns.failure.info.loaded.is_none() && manner(&early).is_some_and(|it| Some(it) == manner(&late));
    Some(if is_repeated { early } else { late })
}

/// Leaves out each scripted fault in turn, the latest first.
pub(super) async fn try_faults(reruns: &mut Reruns<'_>) -> Vec<(usize, bool)> {
    let mut faults = Vec::new();
    for record in reruns.past.records.iter().rev().filter(|record| record.is_ordered && record.kind == Kind::Fault) {
        let Some(holds) = reruns.holds(without(reruns, record.frame), None).await else { break };
        faults.push((record.frame, holds));
    }
    faults
}

fn without(reruns: &Reruns<'_>, frame: usize) -> Variant<'static> {
    let fork = reruns.past.forks.partition_point(|fork| fork.cursor.position().frame < frame) - 1;
    Variant { fork, switches: &[], omitted: Some(frame) }
}

/// Where no rule prevents the failure, the turning point is the last fault that it needs.
pub(super) async fn without_fault(reruns: &mut Reruns<'_>, faults: &Faults) -> Option<Turn> {
    let (frame, _) = *faults.iter().find(|(_, is_needed)| *is_needed)?;
    let mut good = Vec::new();
    reruns.holds(without(reruns, frame), Some(&mut good)).await;
    let awaited = awaited(&good, &reruns.past.records, reruns.failure).map(|index| good.swap_remove(index));
    Some(Turn { frame, instead: Instead::Nothing, condition: "Without this fault", awaited })
}

async fn compare(reruns: &mut Reruns<'_>, variant: Variant<'_>, condition: &'static str) -> Option<Turn> {
    let mut good = Vec::new();
    reruns.holds(variant, Some(&mut good)).await;
    let (failure, fork_frame) = (reruns.failure, reruns.past.forks[variant.fork].cursor.position().frame);
    let records = &reruns.past.records;
    let is_visible = |record: &Record| {
        record.step.node.is_some()
            && (record.notes().next().is_some()
                || !(record.sent.is_empty() && record.changes().is_empty() && record.step.replies.is_empty()))
    };
    let mut own: Vec<&Record> = records.iter().rev().take_while(|record| record.frame > fork_frame).collect();
    own.retain(|record| record.step.node.is_some());
    // Both lists are used from their ends.
    let mut other: Vec<usize> = (0..good.len()).rev().filter(|index| good[*index].step.node.is_some()).collect();
    let (frame, index, is_same_event) = loop {
        let next = other.last().map(|index| &good[*index]);
        let Some(&mine) = own.last() else {
            let is_due = |index: &&usize| is_visible(&good[**index]);
            break (failure.frame, Some(*other.iter().rfind(is_due)?), false);
        };
        let is_near = |record: &Record| record.step.at_ms <= mine.step.at_ms + REORDER_MS;
        let near = other.iter().rev().take(REORDER_STEPS).take_while(|index| is_near(&good[**index]));
        let twin =
            near.enumerate().find(|(_, index)| is_same_event(mine, &good[**index])).map(|(place, it)| (place, *it));
        match (twin, next) {
            (Some((place, index)), _) if is_same_outcome(mine, &good[index], failure) => {
                own.pop();
                other.remove(other.len() - 1 - place);
                // A step that was passed over and has no twin either is the difference.
                let has_twin =
                    |theirs: &Record| own.iter().rev().take(REORDER_STEPS).any(|it| is_same_event(it, theirs));
                if let Some(theirs) = next.filter(|theirs| place > 0 && is_visible(theirs) && !has_twin(theirs)) {
                    break (mine.frame - 1, good.iter().position(|it| std::ptr::eq(it, theirs)), false);
                }
            }
            (Some((_, index)), _) => break (mine.frame, Some(index), true),
            (None, Some(theirs)) if theirs.step.at_ms < mine.step.at_ms => {
                let index = other.pop();
                if is_visible(theirs) {
                    break (mine.frame - 1, index, false);
                }
            }
            (None, _) if is_visible(mine) => break (mine.frame, None, false),
            (None, _) => _ = own.pop(),
        }
    };
    // Of the nodes that would act at this moment, one that shows the failure is the best witness.
    let index = index.map(|first| {
        let kinds = |record: &Record| record.notes().map(Erased::note_kind).collect::<Vec<_>>();
        let at_once = (first..good.len()).take_while(|it| good[*it].step.at_ms <= good[first].step.at_ms + REORDER_MS);
        let mut alike = at_once.filter(|it| !is_same_event && kinds(&good[*it]) == kinds(&good[first]));
        let is_witness = |it: &usize| good[*it].step.node.is_some_and(|node| failure.nodes.contains(&node));
        alike.find(is_witness).filter(|_| good[first].notes().next().is_some()).unwrap_or(first)
    });
    let awaited = awaited(&good, records, failure).filter(|awaited| index.is_none_or(|index| *awaited > index));
    let awaited = awaited.map(|awaited| good.remove(awaited));
    let instead = match index.map(|index| good.swap_remove(index)) {
        Some(record) if is_same_event => Instead::Otherwise(record),
        Some(record) => Instead::Extra(record),
        None => Instead::Nothing,
    };
    Some(Turn { frame, instead, condition, awaited })
}

fn is_same_event(one: &Record, other: &Record) -> bool {
    let (one_step, other_step) = (&one.step, &other.step);
    let origin = |record: &Record| record.step.envelope.as_ref().map(|it| (it.from, it.content.word()));
    one_step.node == other_step.node
        && match (&one_step.action, &other_step.action) {
            (Action::Deliver { .. }, Action::Deliver { .. }) => {
                origin(one) == origin(other) && one.received() == other.received()
            }
            (one, other) => one == other,
        }
}

/// Whether a reader could not tell two steps apart. The contents of messages and of the disk show only in later steps.
fn is_same_outcome(one: &Record, other: &Record, failure: &Failure) -> bool {
    let texts = |record: &Record| -> Vec<String> {
        let (node, roster) = (record.step.node.unwrap_or(NodeId(0)), failure.world.roster());
        record.notes().map(|note| Erased::explain(note, node, roster)).collect()
    };
    one.sent == other.sent
        && one.step.replies == other.step.replies
        && (one.changes.is_none() || other.changes.is_none() || one.changes == other.changes)
        && (one.notes().eq(other.notes()) || texts(one) == texts(other))
}

/// The last step that changes a cell that shows the failure, at the first node whose cell does change. A step
/// that the failing run has too is not awaited, and neither is any step if a safety property is violated.
fn awaited(good: &[Record], bad: &[Record], failure: &Failure) -> Option<usize> {
    let has_happened = |step: &Step<Erased>| {
        !step.notes.is_empty() && bad.iter().any(|it| it.step.node == step.node && it.step.notes == step.notes)
    };
    failure.cells.iter().filter(|_| !matches!(failure.test, Test::Safety(_))).find_map(|(node, column)| {
        let shown = crate::scenario::showing(&failure.world, *node).map(|view| Erased::cell(&view, *column));
        let writes = |record: &Record| {
            let change = record.changes().iter().find(|change| change.column == *column);
            change.filter(|_| record.step.node == Some(*node)).map(|change| Some(&change.now) != shown.as_ref())
        };
        let (index, is_other) = good.iter().enumerate().rev().find_map(|(index, it)| Some((index, writes(it)?)))?;
        (is_other && !has_happened(&good[index].step)).then_some(index)
    })
}
