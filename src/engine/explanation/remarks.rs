//! What a reader needs to know about a chosen step beyond the step itself: that its message is old, that what it sends
//! is lost, or when its fault ends.

use super::acts::{Activity, activity};
use super::failure::Failure;
use super::record::{Kind, Past, Record};
use super::statement::Remark;
use crate::collections::sort_by_key;
use crate::erased::Erased;
use crate::network::Cause;
use crate::node::NodeId;
use crate::scenario::envelope_kind;
use crate::system_model::Target;
use crate::world::Action;

/// A message is old if it takes this much longer than twice the fastest of the first `SAMPLES`.
const LATE_MS: u64 = 150;
const SAMPLES: usize = 16;

/// When a step's message was sent, if it is old: it took long, a newer one has overtaken it, its receiver has
/// timed out and asked again, or its sender has restarted or changed its term.
pub(super) fn sent_earlier(records: &[Record], index: usize) -> Option<Remark> {
    let record = &records[index];
    let (kind, from) = record.received()?;
    let sent_frame = record.sender_frame()?;
    let took_ms = |it: &Record| it.received().and(it.step.envelope.as_ref()).map(|sent| it.step.at_ms - sent.sent_ms);
    let usual_ms = records.iter().filter_map(took_ms).take(SAMPLES).min()?;
    let moves_on = |other: &Record| {
        let (before, after) = other.step.key_fields;
        let has_new_term = before.zip(after).is_some_and(|(before, after)| before.term != after.term);
        let is_overtaking = other.has_input_of(record) && other.sender_frame() > Some(sent_frame);
        let is_timeout = matches!(other.step.action, Action::Fire { .. }) && activity(other) >= Activity::Key;
        let is_new_round =
            is_timeout && other.step.node == record.step.node && other.sent.iter().any(|(_, to)| *to == from);
        is_overtaking || is_new_round || (other.step.node == Some(from) && (has_new_term || other.kind == Kind::Repair))
    };
    let mut since = records[..index].iter().rev().take_while(|other| other.frame > sent_frame);
    let is_old = took_ms(record)? > LATE_MS + 2 * usual_ms || since.any(moves_on);
    let sent_ms = record.step.envelope.as_ref()?.sent_ms;
    is_old.then_some(Remark::SentEarlier { frame: record.frame, kind, from, sent_frame, sent_ms })
}

/// The messages of a step that are lost. A loss that a fault explains is news only at a node that shows the failure.
pub(super) fn lost(past: &Past, index: usize, failure: &Failure) -> Option<Remark> {
    let record = &past.records[index];
    if index < past.complete_from || record.sent.is_empty() {
        return None;
    }
    let later = &past.records[index..];
    let mut lost = Vec::new();
    for (envelope, cause) in later.iter().flat_map(|other| &other.step.lost) {
        let is_news = match cause {
            Cause::Random | Cause::Full => true,
            Cause::Cut | Cause::Trapped => failure.found.nodes.contains(&envelope.to),
            _ => false,
        };
        if is_news && envelope.sent_frame == record.step.frame {
            lost.push((envelope_kind::<Erased>(envelope), envelope.to));
        }
    }
    // A step may send two messages of one kind to a node, and the network may copy one.
    let count = |messages: &[(&str, NodeId)], message| messages.iter().filter(|other| **other == message).count();
    let all_lost = lost.clone();
    lost.retain(|message| count(&all_lost, *message) == count(&record.sent, *message));
    let arrivals = later.iter().filter(|other| other.sender_frame() == Some(record.frame) && other.step.node.is_some());
    for envelope in arrivals.filter_map(|other| other.step.envelope.as_ref()) {
        lost.retain(|message| *message != (envelope_kind::<Erased>(envelope), envelope.to));
    }
    let (kind, _) = *lost.first()?;
    let mut to: Vec<NodeId> = lost.iter().filter(|(its, _)| *its == kind).map(|(_, to)| *to).collect();
    sort_by_key(&mut to, |node| *node);
    to.dedup();
    Some(Remark::Lost { frame: record.frame, kind, to })
}

/// When a fault ends, unless that step is among the `listed` ones. Otherwise a crashed node would seem to act, and a
/// message to cross a cut link. Of a cut that is healed in parts, the first such step and the last are named.
pub(super) fn ends_of_fault(records: &[Record], index: usize, listed: &[usize]) -> Vec<Remark> {
    let fault = &records[index];
    let mut remarks = Vec::new();
    if fault.kind != Kind::Fault && !fault.step.is_cut_short {
        return remarks;
    }
    let mut still_cut = links_cut_by(fault).to_vec();
    for (end, record) in records.iter().enumerate().skip(index + 1).filter(|(_, record)| record.is_outside()) {
        let cut_before = still_cut.len();
        still_cut.retain(|link| record.network.cuts.contains(link));
        if still_cut.len() == cut_before && !ends(record, fault) {
            if overrides(record, fault) {
                break;
            }
            continue;
        }
        let is_partial = !still_cut.is_empty();
        if !listed.contains(&end) && (remarks.is_empty() || !is_partial) {
            let (end_frame, end_ms) = (record.frame, record.step.at_ms);
            remarks.push(Remark::Ends { frame: fault.frame, end_frame, end_ms, is_partial });
        }
        if !is_partial {
            break;
        }
    }
    remarks
}

fn links_cut_by(fault: &Record) -> &[(NodeId, NodeId)] {
    match &fault.step.action {
        Action::Cut { links } => links,
        Action::Partition { .. } => &fault.network.cuts,
        _ => &[],
    }
}

/// Whether a later action sets options of the same links, so that it is not known how long the fault's own last.
fn overrides(later: &Record, fault: &Record) -> bool {
    match (&fault.step.action, &later.step.action) {
        (Action::Link { links, .. }, Action::Link { links: its, .. }) => links.iter().any(|link| its.contains(link)),
        _ => false,
    }
}

/// Whether a later fault or repair ends a fault other than a cut.
fn ends(later: &Record, fault: &Record) -> bool {
    match (&fault.step.action, &later.step.action) {
        _ if fault.stops_node() => later.step.node.is_some() && later.step.node == fault.node(),
        (action, _) if action.target() == Some(Target::Status) => later.node() == fault.node(),
        (action @ (Action::Hold { .. } | Action::Link { .. }), its) => action.repair().as_ref() == Some(its),
        (Action::Trap { trap }, _) => trap.nth.is_none() && !later.network.traps.contains(trap),
        (Action::Disk { node, .. }, Action::Disk { node: its, .. }) => node == its,
        (Action::Clock { node, .. }, Action::Clock { node: its, .. }) => node == its,
        (Action::Network { id, .. }, Action::Network { id: its, .. }) => id == its,
        _ => false,
    }
}
