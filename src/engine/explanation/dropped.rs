//! Finds the step at which a plug-in has dropped the work that its cluster is stuck on. The steps before a deadline only
//! show a node that waits. A step is named only if a rerun that differs in just the blamed event does not have the failure.

use super::failure::Failure;
use super::record::{Past, Record, index_of};
use super::remedy::Faults;
use super::rerun::{Outcome, Reruns, Withheld};
use crate::erased::{Erased, Value};
use crate::network::{Cause, Envelope};
use crate::node::{NodeId, Roster};
use crate::scenario::envelope_kind;
use crate::system_model::Target;
use crate::world::{Action, Step};

/// The most deliveries that are withheld, each in a rerun of its own.
const CANDIDATES_MAX: usize = 24;
/// The most losses and crashes that are undone, each in a rerun of its own.
const OMISSIONS_MAX: usize = 8;

/// A step that drops the work, and what establishes that.
#[derive(Clone, Copy)]
pub(super) struct Dropped {
    pub frame: usize,
    pub how: How,
}

#[derive(Clone, Copy)]
pub(super) enum How {
    /// The run holds if this step's message never arrives, although its faults stay.
    SendsCause,
    /// It sends a message of this kind to this node, which is lost and never sent again. The run holds if that message arrives.
    SendsOnce(&'static str, NodeId),
    /// It is the restart after a crash without which the run holds.
    Forgets,
}

impl Dropped {
    /// A sentence for the step's row.
    pub fn describe(self, roster: &Roster) -> String {
        let condition = match self.how {
            How::SendsCause => "The work is dropped here: if this message never arrives".to_owned(),
            How::SendsOnce(kind, to) => format!("The {kind} to {} is never sent again. If it arrives", roster.name(to)),
            How::Forgets => "The cluster stays stuck after this restart. Without the crash".to_owned(),
        };
        condition + ", this failure does not happen."
    }
}

/// A step that may have failed to make up for a fault.
#[derive(Clone, Copy)]
struct Omission<'a> {
    dropped: Dropped,
    undo: Undo<'a>,
}

/// How a rerun undoes what a fault has done to that step.
#[derive(Clone, Copy)]
enum Undo<'a> {
    /// It leaves out the fault at this frame, which does nothing else.
    Omit(usize),
    /// The fault stays, but this one message arrives.
    Spare(&'a Envelope<Value>),
}

/// `None` if no rerun establishes one, as in a run without faults. Each of the two searches has `reruns` of its own.
pub(super) async fn find<'a>(reruns: &dyn Fn() -> Reruns<'a>, faults: &Faults) -> Option<Dropped> {
    let withholding = reruns();
    let (past, failure) = (withholding.past, withholding.failure);
    if failure.info.loaded.is_none() || failure.is_of_program() || !failure.is_missed_deadline() {
        return None;
    }
    let needed = Vec::from_iter(faults.needed.iter().filter_map(|frame| index_of(&past.records, *frame)));
    if needed.is_empty() {
        return None;
    }
    let omissions = Vec::from_iter(needed.iter().rev().flat_map(|index| after_fault(past, *index)).take(OMISSIONS_MAX));
    // Withholding an earlier message would only avoid the situation.
    let first_frame = omissions.first().map_or(0, |it| it.dropped.frame);
    if let Some(dropped) = harmful_delivery(withholding, first_frame).await {
        return Some(dropped);
    }
    let mut undoing = reruns();
    for Omission { dropped, undo } in omissions {
        let (variation, spared) = match undo {
            Undo::Omit(frame) => (undoing.without(vec![frame]), None),
            Undo::Spare(envelope) => (undoing.unchanged_from(dropped.frame), Some(envelope)),
        };
        undoing.spared = spared;
        if holds(undoing.outcome(&variation).await) {
            return Some(dropped);
        }
    }
    None
}

fn holds(outcome: Outcome) -> bool {
    matches!(outcome, Outcome::Holds { is_as_scripted: true, .. })
}

/// The last delivery after `first_frame` without which the run holds.
async fn harmful_delivery(mut reruns: Reruns<'_>, first_frame: usize) -> Option<Dropped> {
    let (past, failure) = (reruns.past, reruns.failure);
    let later = deliveries(past, failure).into_iter().rev().filter(|record| record.frame > first_frame);
    for Record { frame, step, .. } in later.take(CANDIDATES_MAX) {
        let fingerprint = |step: &Step<Erased>| step.envelope.as_ref().map(Envelope::fingerprint);
        let own = fingerprint(step);
        // A copy may cause the same violation in its place.
        let has_copy = past.records.iter().any(|it| it.frame > *frame && fingerprint(&it.step) == own);
        for copies in [None].into_iter().chain(has_copy.then_some(own)) {
            reruns.withheld = Some(Withheld { frame: *frame, copies });
            if holds(reruns.outcome(&reruns.unchanged_from(*frame)).await) {
                return Some(Dropped { frame: *frame, how: How::SendsCause });
            }
        }
    }
    None
}

/// The deliveries that may have had an effect. Of equal ones, only the first counts.
fn deliveries<'a>(past: &'a Past, failure: &Failure) -> Vec<&'a Record> {
    let records = &past.records[past.complete_from..];
    let mut firsts: Vec<&Record> = Vec::new();
    for record in records.iter().filter(|it| it.received().is_some() && it.step.at_ms <= failure.at_ms()) {
        let is_same = |other: &&Record| other.has_input_of(record) && other.changes().len() == record.changes().len();
        if record.is_ordered || !firsts.iter().any(is_same) {
            firsts.push(record);
        }
    }
    firsts
}

/// The steps that may have had to make up for a fault.
fn after_fault(past: &Past, index: usize) -> Vec<Omission<'_>> {
    let records = &past.records;
    let fault = &records[index];
    if fault.stops_node() {
        let is_restart = |it: &&Record| matches!(it.step.action, Action::Restart { .. }) && it.node() == fault.node();
        let restart = records[index..].iter().find(is_restart).map(|it| Dropped { frame: it.frame, how: How::Forgets });
        return Vec::from_iter(restart.map(|dropped| Omission { dropped, undo: Undo::Omit(fault.frame) }));
    }
    let is_due_to_it = |offset: usize, cause: Cause| match fault.step.action {
        Action::Drop { .. } => offset == 0,
        Action::Trap { .. } => cause == Cause::Trapped,
        _ => cause == Cause::Cut && fault.step.action.target() == Some(Target::Links),
    };
    let losses = records[index..].iter().enumerate().flat_map(|(offset, record)| {
        record.step.lost.iter().filter(move |(_, cause)| is_due_to_it(offset, *cause)).map(|(envelope, _)| envelope)
    });
    let is_by_hand = matches!(fault.step.action, Action::Drop { .. });
    let omissions = losses.filter_map(|envelope| {
        let undo = if is_by_hand { Undo::Omit(fault.frame) } else { Undo::Spare(envelope) };
        Some(Omission { dropped: sent_once(past, envelope)?, undo })
    });
    omissions.take(OMISSIONS_MAX).collect()
}

fn sent_once(past: &Past, lost: &Envelope<Value>) -> Option<Dropped> {
    let records = &past.records;
    let sender = index_of(records, lost.sent_frame as usize).filter(|index| *index >= past.complete_from)?;
    let kind = envelope_kind::<Erased>(lost);
    let is_copy = |it: &Envelope<_>| (it.from, it.to) == (lost.from, lost.to) && it.content == lost.content;
    let arrives = |record: &Record| record.step.node.is_some() && record.step.envelope.as_ref().is_some_and(is_copy);
    let is_lost_again =
        |record: &Record| record.step.lost.iter().any(|(it, _)| is_copy(it) && it.sent_frame > lost.sent_frame);
    let is_last = !records[sender + 1..].iter().any(|record| arrives(record) || is_lost_again(record));
    is_last.then_some(Dropped { frame: records[sender].frame, how: How::SendsOnce(kind, lost.to) })
}
