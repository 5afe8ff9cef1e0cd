//! Says why nothing happened in time: the exchange that repeats, the messages that never arrive, and what is awaited.

use super::acts::{Activity, activity, has_event_of, is_bare};
use super::failure::Failure;
use super::record::{Kind, Past, Record, WITH_CELLS_MAX};
use super::rerun::GoodRun;
use super::statement::Remark;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::network::{Cause, Envelope, Payload};
use crate::scenario::{envelope_kind, showing};

/// A step repeats if it happens at least this many more times.
const REPEATS_MIN: usize = 3;
/// An exchange that is still repeating is among this many of the last steps.
const LAST_STEPS: usize = 48;

/// An exchange that repeats. The order of the fields is that in which they rank it.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Exchange {
    /// Whether it is the very same each time.
    is_stuck: bool,
    activity: Activity,
    count: usize,
    /// The index of its first step.
    first: usize,
}

/// Whether a node does the same again.
fn is_identical(one: &Record, other: &Record) -> bool {
    // The network may have copied a message.
    let sends_all_of = |one: &Record, other: &Record| other.sent.iter().all(|sent| one.sent.contains(sent));
    one.has_input_of(other) && one.notes().eq(other.notes()) && sends_all_of(one, other) && sends_all_of(other, one)
}

/// The index of the first step of the most notable exchange that repeats until the failure. A heartbeat is not notable.
/// A turning point that repeats comes first.
pub(super) fn repeated(past: &Past, failure: &Failure, turn: Option<usize>) -> Option<usize> {
    let records = &past.records;
    if let Some(turn) = turn
        && activity(&records[turn]) > Activity::Routine
        && repeats(past, turn, failure).is_some()
    {
        return Some(turn);
    }
    let calm_from = records.iter().rposition(Record::is_outside).map_or(0, |index| index + 1).max(past.complete_from);
    let is_marked = |node| failure.found.nodes.is_empty() || failure.found.nodes.contains(&node);
    let mut best = None;
    for last in records[calm_from..].iter().rev().take(LAST_STEPS) {
        let Some(node) = last.step.node else { continue };
        let is_involved = is_marked(node) || last.received().is_some_and(|(_, from)| is_marked(from));
        if last.kind != Kind::Step || !is_involved || activity(last) == Activity::Routine {
            continue;
        }
        // The notes of an election that repeats have another term each time.

        let is_alike = |other: &Record| {
            other.has_input_of(last) && other.sent == last.sent && other.note_kinds() == last.note_kinds()
        };
        let alike: Vec<usize> = (calm_from..records.len()).filter(|index| is_alike(&records[*index])).collect();
        let identical: Vec<usize> = alike.iter().copied().filter(|it| is_identical(&records[*it], last)).collect();
        let is_stuck = identical.len() > REPEATS_MIN;
        let steps = if is_stuck { identical } else { alike };
        if steps.len() > REPEATS_MIN {
            best = best.max(Some(Exchange { is_stuck, activity: activity(last), count: steps.len(), first: steps[0] }));
        }
    }
    best.map(|exchange| exchange.first)
}

/// How often a step happens again, or else its input, if that is often.
pub(super) fn repeats(past: &Past, index: usize, failure: &Failure) -> Option<Remark> {
    let record = &past.records[index];
    if index < past.complete_from || record.kind != Kind::Step {
        return None;
    }
    let count = |is_identical: bool, is_counted: fn(&Record, &Record) -> bool| {
        let later: Vec<&Record> = past.records[index + 1..].iter().filter(|other| is_counted(other, record)).collect();
        let last = later.get(REPEATS_MIN - 1..)?.last()?;
        // A phrase may name the node's term although its note does not.
        if is_identical && later.iter().any(|other| other.term() != record.term()) {
            return None;
        }
        let (last_frame, last_ms) = (last.frame, last.step.at_ms);
        Some(Remark::Repeats { frame: record.frame, count: later.len(), last_frame, last_ms, is_identical })
    };
    // The line may mention an answer or a cell, which need not be the same again.
    let may_say_more = !record.step.replies.is_empty() || (is_bare(record, failure) && !record.changes().is_empty());
    let identical = if may_say_more { None } else { count(true, is_identical) };
    identical.or_else(|| count(false, Record::has_input_of))
}

/// The last step with a note in which a node hears of a much later term, and stays in its own to the end. A message for
/// the very next term may be only a poll, as a PreVote is.
pub(super) fn left_behind(records: &[Record]) -> Option<usize> {
    let is_left_behind = |index: &usize| {
        let record = &records[*index];
        let Some(Payload::Message(message)) = record.step.envelope.as_ref().map(|it| &it.content) else { return false };
        let mut later = records[*index..].iter().filter(|other| other.step.node == record.step.node);
        record.notes().next().is_some()
            && Erased::message_style(message).term.is_some_and(|term| term > record.term().saturating_add(1))
            && later.all(|other| other.term() == record.term())
    };
    (0..records.len()).rev().take(WITH_CELLS_MAX).filter(|index| records[*index].term() > 0).find(is_left_behind)
}

/// The last kind of message that a fault keeps from a node that shows the failure, since the last repair.
pub(super) fn never_arriving(past: &Past, failure: &Failure) -> Option<Remark> {
    let records = &past.records[past.complete_from..];
    let losses = || records.iter().flat_map(|record| &record.step.lost);
    let is_fault = |cause| matches!(cause, Cause::Cut | Cause::Trapped | Cause::Random | Cause::Full);
    let since_repair = records.iter().rev().take_while(|record| record.kind != Kind::Repair);
    let (last, cause) = since_repair
        .flat_map(|record| &record.step.lost)
        .find(|(it, cause)| is_fault(*cause) && failure.found.nodes.contains(&it.to))?;
    let kind = envelope_kind::<Erased>(last);
    let is_alike = |it: &Envelope<_>| it.from == last.from && it.to == last.to && envelope_kind::<Erased>(it) == kind;
    let arrivals = records.iter().filter(|record| record.kind == Kind::Step && record.step.node.is_some());
    let arrived = arrivals.filter_map(|record| record.step.envelope.as_ref()).filter(|it| is_alike(it));
    let since = arrived.map(|it| it.sent_frame).max().unwrap_or(0).max(records[0].frame as u64 - 1);
    let lost = || losses().filter(|(it, its)| its == cause && is_alike(it) && it.sent_frame > since).map(|(it, _)| it);
    let first = lost().min_by_key(|it| it.sent_frame)?;
    Some(Remark::NeverArrive {
        kind,
        from: last.from,
        to: last.to,
        cause: *cause,
        count: lost().count(),
        first_frame: first.sent_frame as usize,
        first_ms: first.sent_ms,
    })
}

/// The good run's last change of a cell that shows the failure, at the first node where it ends up with another value.
pub(super) fn awaited<'a>(good: &'a GoodRun, records: &[Record], failure: &Failure) -> Option<&'a Record> {
    let in_time = &good.records[..good.records.partition_point(|record| record.step.at_ms <= failure.at_ms())];
    failure.found.cells.iter().find_map(|&(node, column)| {
        let writer = in_time.iter().rfind(|record| record.writes((node, column)))?;
        let written = &writer.changes().iter().find(|change| change.column == column)?.now;
        let is_shown = showing(&failure.world, node).is_some_and(|view| Erased::cell(&view, column) == *written);
        (!is_shown && !records.iter().any(|record| has_event_of(record, writer, failure))).then_some(writer)
    })
}
