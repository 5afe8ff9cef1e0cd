//! Finds the step at which a plug-in has dropped the work that its cluster is stuck on. The steps before a deadline only
//! show a node that waits.

use super::failure::Failure;
use super::record::{Kind, Past, Record, index_of};
use super::remedy::Faults;
use super::rerun::{Outcome, Reruns, Withheld};
use crate::erased::{Erased, Value};
use crate::network::{Cause, Envelope};
use crate::scenario::envelope_kind;
use crate::system_model::Target;
use crate::world::{Action, Step};

/// The most deliveries that are withheld, each in a rerun of its own.
const CANDIDATES_MAX: usize = 24;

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
    /// It sends a message of this kind, the run needs its loss, and nothing sends it again.
    SendsOnce(&'static str),
    /// It is the restart after a crash that the run needs.
    Forgets,
}

impl Dropped {
    /// A sentence for the step's row.
    pub fn describe(self) -> String {
        match self.how {
            How::SendsCause => "The work is dropped here: if this message never arrives, the run holds.".to_owned(),
            How::SendsOnce(kind) => format!("This {kind} is never sent again. Without its loss, the run holds."),
            How::Forgets => "The cluster stays stuck after this restart. Without the crash, the run holds.".to_owned(),
        }
    }
}

/// `None` if no rerun establishes one, as in a run without faults.
pub(super) async fn find(reruns: &mut Reruns<'_>, faults: &Faults) -> Option<Dropped> {
    let (past, failure) = (reruns.past, reruns.failure);
    if failure.info.loaded.is_none() || failure.is_of_program() || !failure.is_missed_deadline() {
        return None;
    }
    let needed = Vec::from_iter(faults.needed.iter().filter_map(|frame| index_of(&past.records, *frame)));
    if needed.is_empty() {
        return None;
    }
    let omission = needed.iter().rev().find_map(|index| after_fault(&past.records, *index));
    // Withholding an earlier message would only avoid the situation.
    let first_frame = omission.map_or(0, |it| it.frame);
    let later = deliveries(past, failure).into_iter().rev().filter(|record| record.frame > first_frame);
    for Record { frame, step, .. } in later.take(CANDIDATES_MAX) {
        let fingerprint = |step: &Step<Erased>| step.envelope.as_ref().map(Envelope::fingerprint);
        let own = fingerprint(step);
        // A copy may cause the same violation in its place.
        let has_copy = past.records.iter().any(|it| it.frame > *frame && fingerprint(&it.step) == own);
        for copies in [None].into_iter().chain(has_copy.then_some(own)) {
            reruns.withheld = Some(Withheld { frame: *frame, copies });
            let outcome = reruns.outcome(&reruns.unchanged_from(*frame)).await;
            if matches!(outcome, Outcome::Holds { is_as_scripted: true, .. }) {
                return Some(Dropped { frame: *frame, how: How::SendsCause });
            }
        }
    }
    omission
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

/// The step that should have made up for a fault.
fn after_fault(records: &[Record], index: usize) -> Option<Dropped> {
    let fault = &records[index];
    if fault.stops_node() {
        let is_restart = |it: &&Record| matches!(it.step.action, Action::Restart { .. }) && it.node() == fault.node();
        return records[index..].iter().find(is_restart).map(|it| Dropped { frame: it.frame, how: How::Forgets });
    }
    let is_due_to_it = |offset: usize, cause: Cause| match fault.step.action {
        Action::Drop { .. } => offset == 0,
        Action::Trap { .. } => cause == Cause::Trapped,
        _ => cause == Cause::Cut && fault.step.action.target() == Some(Target::Links),
    };
    let losses = records[index..].iter().enumerate().flat_map(|(offset, record)| {
        record.step.lost.iter().filter(move |(_, cause)| is_due_to_it(offset, *cause)).map(|(envelope, _)| envelope)
    });
    losses.filter_map(|envelope| sent_once(records, envelope)).next()
}

fn sent_once(records: &[Record], lost: &Envelope<Value>) -> Option<Dropped> {
    let sender = index_of(records, lost.sent_frame as usize)?;
    let kind = envelope_kind::<Erased>(lost);
    let is_copy = |it: &Envelope<_>| (it.from, it.to) == (lost.from, lost.to) && it.content == lost.content;
    let arrives = |record: &Record| record.kind == Kind::Step && record.step.envelope.as_ref().is_some_and(is_copy);
    let is_lost_again =
        |record: &Record| record.step.lost.iter().any(|(it, _)| is_copy(it) && it.sent_frame > lost.sent_frame);
    let is_last = !records[sender + 1..].iter().any(|record| arrives(record) || is_lost_again(record));
    is_last.then_some(Dropped { frame: records[sender].frame, how: How::SendsOnce(kind) })
}
