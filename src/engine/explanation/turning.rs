//! Finds the turning point: the first step at which the failing run differs from the run with the fix.
//!
//! The fix is applied at the latest moment at which it still prevents the failure. If it changes the run from its first
//! step on, that step is the turning point. A failure that no rule prevents has none, because a fault is a condition
//! that the protocol should survive, and not its mistake.

use super::acts::{self, Telling};
use super::failure::Failure;
use super::record::{Kind, Record, index_of};
use super::rerun::{GoodRun, Outcome, Reruns};
use super::statement::{Difference, StepFacts, Variation};
use crate::erased::Erased;
use crate::model::Presentation;
use crate::world::Action;

/// Steps that are no further apart than this may only have changed places.
const REORDER_STEPS: usize = 12;
const REORDER_MS: u64 = 50;
/// A message that is handled this much earlier or later in the other run is only delayed, and not missing.
const DELAY_MS: u64 = 1_000;
/// Once the runs differ in this many ways that a reader cannot see, they are no longer comparable.
const UNSEEN_MAX: usize = 8;

pub(super) struct Turn {
    pub point: Point,
    pub good: GoodRun,
}

/// Where and how two runs first differ.
pub(super) enum Point {
    /// The good run differs at the failing run's record with this index.
    Step { index: usize, difference: Difference },
    /// The failing run lacks a step of the good run.
    Missing { after_frame: usize, step: StepFacts },
}

impl Turn {
    fn is_at(&self, other: &Self) -> bool {
        match (&self.point, &other.point) {
            (Point::Missing { step: own, .. }, Point::Missing { step: its, .. }) => {
                own.at_ms == its.at_ms && own.node == its.node
            }
            _ => self.index().is_some() && self.index() == other.index(),
        }
    }

    /// The frame of the good run's step at this point, if it has one.
    pub fn good_frame(&self) -> Option<usize> {
        match &self.point {
            Point::Step { difference: Difference::Otherwise { other: step, .. }, .. } | Point::Missing { step, .. } => {
                Some(step.frame)
            }
            Point::Step { .. } => None,
        }
    }

    /// The index of the failing run's record that goes wrong, if one does.
    pub fn index(&self) -> Option<usize> {
        match self.point {
            Point::Step { index, .. } => Some(index),
            Point::Missing { .. } => None,
        }
    }
}

/// A rule often acts long before it matters, as in an earlier election. So the rules are switched as late as possible,
/// but before the last witness: after that, a rule can only repair what has gone wrong.
pub(super) async fn find(reruns: &mut Reruns<'_>, fix: &Variation, witnesses: &[usize]) -> Option<Turn> {
    let witness_frame = witnesses.last().map_or(usize::MAX, |index| reruns.past.records[*index].frame);
    let last_frame = last_chance(reruns, fix, witness_frame).await;
    // Of several rules, one may change the start of the run without bearing on the failure.
    if let Some(&fault) = reruns.faults().first()
        && fix.switches.len() > 1
        && let before_fault = reruns.without(vec![fault]).from_frame
        && before_fault > last_frame
        && let Some(turn) = compare(reruns, fix, before_fault).await
    {
        return Some(turn);
    }
    let late = compare(reruns, fix, last_frame).await;
    if last_frame == 0 {
        return late;
    }
    match (compare(reruns, fix, 0).await, late) {
        (Some(early), Some(late)) if early.is_at(&late) => Some(early),
        (Some(early), Some(late)) if is_same_mistake(&early, &late, reruns) => Some(early),
        (early, late) => late.or(early),
    }
}

/// The last fork at which switching the rules still prevents the failure, by binary search.
async fn last_chance(reruns: &mut Reruns<'_>, fix: &Variation, witness_frame: usize) -> usize {
    let mut frames: Vec<usize> = reruns.past.forks.iter().map(|fork| fork.cursor.position().frame).collect();
    frames.retain(|frame| *frame < witness_frame);
    let mut in_time = 0;
    let mut too_late = frames.len();
    while in_time + 1 < too_late {
        let middle = in_time.midpoint(too_late);
        match reruns.outcome(&Variation { from_frame: frames[middle], ..fix.clone() }).await {
            Outcome::Holds { .. } => in_time = middle,
            _ => too_late = middle,
        }
    }
    frames[in_time]
}

/// Whether a node that makes no progress mishandles the same event at both turning points. Then the first one counts.
fn is_same_mistake(early: &Turn, late: &Turn, reruns: &Reruns<'_>) -> bool {
    let idle_step = |turn: &Turn| {
        let Point::Step { index, difference: Difference::Otherwise { .. } } = turn.point else { return None };
        let step = &reruns.past.records[index].step;
        (step.key_fields.0 == step.key_fields.1 && !step.notes.is_empty()).then_some(step)
    };
    let Some((early, late)) = idle_step(early).zip(idle_step(late)) else { return false };
    let progress = |fields: crate::node::KeyFields| (fields.role, fields.term, fields.leader, fields.committed);
    // A plug-in's notes may all be of one kind.
    reruns.failure.info.loaded.is_none()
        && early.node == late.node
        && early.key_fields.0.map(progress) == late.key_fields.0.map(progress)
        && early.notes.iter().map(Erased::note_kind).eq(late.notes.iter().map(Erased::note_kind))
}

/// The turning point against the run in which the rules are switched after `from_frame`.
async fn compare(reruns: &Reruns<'_>, fix: &Variation, from_frame: usize) -> Option<Turn> {
    let good = reruns.good_run(Variation { from_frame, ..fix.clone() }).await?;
    let (records, failure) = (&reruns.past.records, reruns.failure);
    let first = records.partition_point(|record| record.frame <= from_frame);
    if first < reruns.past.complete_from {
        return None;
    }
    let mut alignment = Alignment { failing: of_nodes(&records[first..]), good: of_nodes(&good.records) };
    let mut mismatches = std::iter::from_fn(|| alignment.next_mismatch()).take(UNSEEN_MAX);
    let point = mismatches.find_map(|mismatch| point_of(mismatch, records, &good.records, failure))?;
    Some(Turn { point, good })
}

/// The steps of nodes, the last first.
fn of_nodes(records: &[Record]) -> Vec<&Record> {
    records.iter().rev().filter(|record| record.step.node.is_some()).collect()
}

enum Mismatch<'a> {
    Outcome { failing: &'a Record, good: &'a Record },
    OnlyFailing(&'a Record),
    OnlyGood(&'a Record),
}

/// Pairs the steps of two runs by their inputs. Both lists are used up from their ends.
struct Alignment<'a> {
    failing: Vec<&'a Record>,
    good: Vec<&'a Record>,
}

impl<'a> Alignment<'a> {
    /// The next step that has no twin in the other run, or whose twin does something else.
    fn next_mismatch(&mut self) -> Option<Mismatch<'a>> {
        loop {
            let next_failing = self.failing.last().copied();
            if let Some(good) = self.good.last().copied()
                && twin(good, &self.failing).is_none()
                && next_failing.is_none_or(|it| good.step.at_ms < it.step.at_ms || twin(it, &self.good).is_some())
            {
                self.good.pop();
                if is_visible(good) {
                    return Some(Mismatch::OnlyGood(good));
                }
                continue;
            }
            let failing = self.failing.pop()?;
            match twin(failing, &self.good).map(|index| self.good.remove(index)) {
                Some(good) if !is_same_outcome(failing, good) => return Some(Mismatch::Outcome { failing, good }),
                None if is_visible(failing) => return Some(Mismatch::OnlyFailing(failing)),
                _ => {}
            }
        }
    }
}

/// The index of the step with the same input among the next few of the other run.
fn twin(record: &Record, others: &[&Record]) -> Option<usize> {
    let mut next = (0..others.len()).rev().take(REORDER_STEPS);
    next.find(|index| {
        let other = others[*index];
        other.step.at_ms.abs_diff(record.step.at_ms) <= REORDER_MS && other.has_input_of(record)
    })
}

fn is_visible(record: &Record) -> bool {
    record.notes().next().is_some()
        || !record.sent.is_empty()
        || !record.changes().is_empty()
        || !record.step.replies.is_empty()
}

/// The contents of messages and of the disk are not compared: they show in later steps.
fn is_same_outcome(one: &Record, other: &Record) -> bool {
    one.sent == other.sent
        && one.step.replies == other.step.replies
        && one.notes().eq(other.notes())
        && (one.changes.is_none() || other.changes.is_none() || one.changes == other.changes)
}

/// What can be said of a mismatch; `None` if a reader would see the same thing happen in both runs.
fn point_of(mismatch: Mismatch<'_>, records: &[Record], good: &[Record], failure: &Failure) -> Option<Point> {
    let at = |record: &Record, difference| Some(Point::Step { index: index_of(records, record.frame)?, difference });
    match mismatch {
        Mismatch::Outcome { failing, good } => at(failing, acts::difference(failing, good, failure)?),
        Mismatch::OnlyFailing(step) if step.kind == Kind::Step && !happens_in(good, step) => {
            at(step, Difference::NotThen)
        }
        Mismatch::OnlyGood(step) if step.step.at_ms <= failure.at_ms() => {
            let step = at_marked_node(step, good, failure);
            let after = records.iter().rfind(|record| record.step.at_ms < step.step.at_ms || record.frame == 1)?;
            let after_frame = after.frame.max(last_shared_frame(records, good, step));
            let facts = acts::of_step(step, failure, Telling::Brief);
            (!happens_in(records, step)).then_some(Point::Missing { after_frame, step: facts })
        }
        _ => None,
    }
}

/// The failing run's last step at the time of a missing one that the good run takes before it. Where time stands still,
/// only this places the missing step.
fn last_shared_frame(records: &[Record], good: &[Record], missing: &Record) -> usize {
    let is_at_once = |record: &&Record| record.step.at_ms == missing.step.at_ms;
    let earlier = good.iter().filter(is_at_once).take_while(|record| record.frame < missing.frame);
    let mut failing = records.iter().filter(is_at_once);
    let mut frame = 0;
    for step in earlier {
        let mut rest = failing.clone();
        if let Some(shared) = rest.find(|record| record.has_input_of(step)) {
            frame = shared.frame;
            failing = rest;
        }
    }
    frame
}

/// Whether a run has the same input, or the same notes at the same node, at about the time of a step.
fn happens_in(run: &[Record], step: &Record) -> bool {
    let apart_ms = if matches!(step.step.action, Action::Fire { .. }) { REORDER_MS } else { DELAY_MS };
    let mut near = run.iter().filter(|other| other.step.at_ms.abs_diff(step.step.at_ms) <= apart_ms);
    near.any(|other| acts::has_event_of(other, step))
}

/// Of the nodes that take a step like this one at this moment, prefers one that shows the failure.
fn at_marked_node<'a>(first: &'a Record, good: &'a [Record], failure: &Failure) -> &'a Record {
    let last_ms = (first.step.at_ms + REORDER_MS).min(failure.at_ms());
    let mut at_once = good.iter().filter(|record| record.frame >= first.frame && record.step.at_ms <= last_ms);
    let is_marked = |record: &Record| record.step.node.is_some_and(|node| failure.found.nodes.contains(&node));
    let alike = at_once.find(|record| {
        is_marked(record) && !first.note_kinds().is_empty() && record.note_kinds() == first.note_kinds()
    });
    alike.unwrap_or(first)
}
