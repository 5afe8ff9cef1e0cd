//! Chooses the rows of a failure that is a missed deadline. No step causes it, so they are the last things that happened,
//! and one round of the exchange that has gone on since.

use super::failure::{Failure, Test};
use super::record::{Kind, Past, Record, index_of};
use crate::collections::{SortedMap, SortedSet};
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::model::Presentation;
use crate::module::Transport;
use crate::node::{NodeId, fingerprint_of};
use crate::scenario::{Claim, Expectation, Scenario, envelope_kind};
use crate::system_model::Target;
use crate::world::Action;

const LAST_LOSSES: usize = 4;
/// A plug-in's rows have their lines of code, so more than these do not fit on a screen.
const SCREEN_ROWS: usize = 10;

/// How many rows each part gets.
#[derive(Clone, Copy)]
struct RowLimits {
    /// The last steps that do not repeat, and besides those the last changes.
    last_steps: usize,
    last_changes: usize,
    /// The steps of a request that is not served.
    request_steps: usize,
    /// Of an exchange with more steps than this, only the part of one node is shown.
    exchange: usize,
    /// A step is part of the exchange if it happens at least this often after the last fault or repair.
    occurrences_min: usize,
    has_idle_steps: bool,
}

/// A request gets two round trips among three nodes.
const AMPLE: RowLimits = RowLimits {
    last_steps: 8,
    last_changes: 6,
    request_steps: 10,
    exchange: 16,
    occurrences_min: 3,
    has_idle_steps: true,
};
/// A client's few tries are no exchange here.
const TIGHT: RowLimits = RowLimits {
    last_steps: 3,
    last_changes: 2,
    request_steps: 5,
    exchange: 6,
    occurrences_min: 5,
    has_idle_steps: false,
};

/// The frames of the rows, each with the number of other times that its step happens in the exchange; and the node
/// to whose part the exchange was cut down, if it was.
pub(super) fn find(scenario: &Scenario, past: &Past, failure: &Failure) -> (SortedMap<usize, usize>, Option<NodeId>) {
    let ample = find_within(AMPLE, scenario, past, failure);
    let is_too_long = failure.info.loaded.is_some() && !failure.is_of_program() && ample.0.len() > SCREEN_ROWS;
    if is_too_long { find_within(TIGHT, scenario, past, failure) } else { ample }
}

fn find_within(
    limits: RowLimits,
    scenario: &Scenario,
    past: &Past,
    failure: &Failure,
) -> (SortedMap<usize, usize>, Option<NodeId>) {
    let plugin = plugin_above_sockets(scenario);
    let is_own = |record: &&Record| plugin.is_none_or(|plugin| is_step_of(plugin, record, failure));
    let records = &past.records[..past.records.partition_point(|it| it.step.at_ms <= failure.at_ms())];
    let calm_from = records.iter().rposition(Record::is_outside).map_or(0, |index| index + 1).max(past.complete_from);
    let calm = records.get(calm_from..).unwrap_or_default();
    let repeating = repeating(calm, failure.at_ms(), limits);
    let mut round = one_round(calm, &repeating);
    round.retain(|(record, _)| is_own(record));
    let exchange_of = cut_down(&mut round, failure, limits);
    let mut rows = SortedMap::new();

    let is_event = |it: &&Record| it.kind != Kind::Silent && is_own(it) && !repeating.contains_key(&pattern(it));
    let is_news = |it: &&Record| {
        it.node().is_some() || it.kind == Kind::Request || it.step.action.target() == Some(Target::Links)
    };
    let of_request = awaited_request(records, failure, limits);
    // A client's other tries would crowd out the steps that have led to the stall.
    let is_idle_try = |it: &Record| it.kind == Kind::Request && it.sent.is_empty() && it.changes().is_empty();
    let is_news =
        |it: &&Record| is_news(it) && of_request.first().is_none_or(|first| it.frame < *first && !is_idle_try(it));
    for frame in &of_request {
        rows.insert(*frame, 0);
    }
    for record in records.iter().rev().filter(is_event).filter(is_news).take(limits.last_steps) {
        rows.insert(record.frame, 0);
    }
    // The first message that a link loses may be the one that the cluster is still waiting for.
    let mut losses = Vec::new();
    let mut losing_links = SortedSet::new();
    for record in records {
        for (envelope, _) in &record.step.lost {
            let sender = index_of(records, envelope.sent_frame as usize).map(|index| &records[index]);
            if let Some(sender) = sender.filter(is_event)
                && losing_links.insert((envelope.from, envelope.to))
            {
                losses.push(sender.frame);
            }
        }
        if let Some(((_, from), to)) = record.received().zip(record.step.node) {
            losing_links.remove(&(from, to));
        }
    }
    losses.dedup();
    for frame in losses.into_iter().rev().take(LAST_LOSSES) {
        rows.insert(frame, 0);
    }
    let mut written: Vec<(NodeId, usize)> = round.iter().flat_map(|(record, _)| cells(record)).collect();
    let rows_max = rows.len() + limits.last_changes;
    let is_cause = |it: &&Record| limits.has_idle_steps || of_request.first().is_none_or(|first| it.frame < *first);
    for record in records.iter().rev().filter(is_own).filter(is_cause) {
        let last: Vec<_> = cells(record).filter(|cell| !written.contains(cell)).collect();
        let is_marked = failure.found.cells.iter().take(limits.last_changes).any(|cell| last.contains(cell));
        if is_marked || (!last.is_empty() && rows.len() < rows_max) {
            rows.insert(record.frame, 0);
        }
        written.extend(last);
    }
    if !limits.has_idle_steps {
        let shown = Vec::from_iter(records.iter().filter(|record| rows.contains_key(&record.frame)));
        for record in shown.iter().filter(|record| adds_nothing(record, &shown, &round, &of_request)) {
            rows.remove(&record.frame);
        }
    }
    for (record, count) in round {
        rows.insert(record.frame, count - 1);
    }
    (rows, exchange_of)
}

/// Whether a delivery changes nothing, and either looks like another row or has no part in the request that waits.
fn adds_nothing(record: &Record, shown: &[&Record], round: &[(&Record, usize)], of_request: &[usize]) -> bool {
    let is_idle = record.received().is_some() && record.changes().is_empty() && record.step.lost.is_empty();
    let is_in_round = round.iter().any(|(other, _)| pattern(other) == pattern(record));
    let is_twin = |other: &&Record| other.frame < record.frame && other.sender_frame() == record.sender_frame();
    let is_aside = record.sent.is_empty() && !of_request.contains(&record.frame);
    is_idle && (is_in_round || is_aside || shown.iter().any(is_twin))
}

/// The same if the step that has dropped the work is known: that step and what leads to it, the last step whose message
/// a fault loses, the request that waits, and the timer that it repeats. `faults` are indices of records.
pub(super) fn around(dropped: usize, past: &Past, failure: &Failure, faults: &[usize]) -> SortedMap<usize, usize> {
    let records = &past.records[..past.records.partition_point(|it| it.step.at_ms <= failure.at_ms())];
    let mut frames = vec![dropped];
    if let Some(index) = index_of(records, dropped) {
        let node = records[index].node();
        let previous = records[..index].iter().rfind(|it| it.step.node == node && !it.changes().is_empty());
        frames.extend(previous.map(|record| record.frame));
        frames.extend(records[index].sender_frame());
    }
    let losses = faults.iter().filter_map(|index| records.get(*index)).flat_map(|fault| &fault.step.lost);
    frames.extend(losses.map(|(envelope, _)| envelope.sent_frame as usize).max());
    frames.extend(awaited_request(records, failure, AMPLE).first());
    let mut rows = SortedMap::from_iter(frames.into_iter().map(|frame| (frame, 0)));

    let calm_from = records.iter().rposition(Record::is_outside).map_or(0, |index| index + 1).max(past.complete_from);
    let calm = records.get(calm_from..).unwrap_or_default();
    let is_waiting =
        |it: &Record| it.sender_frame().is_none() && it.node().is_some_and(|node| failure.found.nodes.contains(&node));
    if let Some((record, count)) =
        one_round(calm, &repeating(calm, failure.at_ms(), AMPLE)).into_iter().find(|it| is_waiting(it.0))
    {
        rows.insert(record.frame, count - 1);
    }
    rows
}

/// If a plug-in owes an answer: the frame of that request, and of the first steps that its messages have caused.
fn awaited_request(records: &[Record], failure: &Failure, limits: RowLimits) -> Vec<usize> {
    let Test::Assertion(Expectation { claim: Claim::Answer { request: words, .. }, .. }) = &failure.test else {
        return Vec::new();
    };
    let is_it = |record: &Record| {
        let Action::Request { node, request } = &record.step.action else { return false };
        failure.found.nodes.iter().all(|it| it == node) && Erased::write_request(request, &failure.names) == *words
    };
    let Some(first) = records.iter().rposition(is_it).filter(|_| failure.info.loaded.is_some()) else {
        return Vec::new();
    };
    let mut frames = vec![records[first].frame];
    for record in &records[first..] {
        if frames.len() < limits.request_steps
            && record.step.node.is_some()
            && record.sender_frame().is_some_and(|it| frames.contains(&it))
        {
            frames.push(record.frame);
        }
    }
    frames
}

/// The description of a plug-in alone, if it runs over sockets.
fn plugin_above_sockets(scenario: &Scenario) -> Option<&ProtocolInfo> {
    let is_layered = scenario.module.transport == Transport::Sockets;
    scenario.registry().info(scenario.module.protocol).filter(|info| is_layered && info.loaded.is_some())
}

/// Whether a step concerns the plug-in, and not only its sockets.
fn is_step_of(plugin: &ProtocolInfo, record: &Record, failure: &Failure) -> bool {
    let has_timer =
        |timer| plugin.loaded.as_ref().is_some_and(|it| !it.lacks_timer(&Erased::timer_word(timer, &failure.names)));
    record.kind != Kind::Step
        || matches!(&record.step.action, Action::Fire { timer, .. } if has_timer(timer))
        || record.received().iter().chain(&record.sent).any(|(kind, _)| plugin.kinds.contains(kind))
        || record.changes().iter().any(|change| change.column < plugin.columns.len())
}

fn cells(record: &Record) -> impl Iterator<Item = (NodeId, usize)> {
    record.changes().iter().filter_map(|change| Some((record.step.node?, change.column)))
}

/// Equal for steps in which one node handles the same timer, or the same kind of message from the same sender, and sends
/// the same kinds to the same nodes. Their values may differ, as the terms of elections do.
fn pattern(record: &Record) -> u64 {
    let timer = match &record.step.action {
        Action::Fire { timer, .. } => Some(timer),
        _ => None,
    };
    let mut sent = record.sent.clone();
    sent.dedup();
    let received = record.step.envelope.as_ref().map(|it| (envelope_kind::<Erased>(it), it.from));
    fingerprint_of(&(record.kind as u8, record.step.node, timer, received, sent))
}

/// The steps of each pattern that is still recurring at the deadline.
fn repeating(calm: &[Record], deadline_ms: u64, limits: RowLimits) -> SortedMap<u64, Vec<&Record>> {
    let mut all: SortedMap<u64, Vec<&Record>> = SortedMap::new();
    for record in calm.iter().filter(|it| it.kind == Kind::Step && it.step.node.is_some()) {
        all.get_or_insert_with(pattern(record), Vec::new).push(record);
    }
    all.retain(|_, steps| {
        let (first_ms, last_ms) = (steps[0].step.at_ms, steps[steps.len() - 1].step.at_ms);
        steps.len() >= limits.occurrences_min && deadline_ms - last_ms < last_ms - first_ms
    });
    all
}

/// One step of each pattern, with the number of its occurrences. The deadline may cut the last round short, so this is
/// the one before it, in which each message is followed to its receiver.
fn one_round<'a>(calm: &'a [Record], repeating: &SortedMap<u64, Vec<&Record>>) -> Vec<(&'a Record, usize)> {
    let mut round = Vec::new();
    let mut left = repeating.clone();
    let mut frames = Vec::new();
    // An exchange starts with a timer, unless messages alone keep it going.
    for starts_with_message in [false, true] {
        for record in calm {
            let pattern = pattern(record);
            let Some(steps) = left.get(&pattern) else { continue };
            let sender = record.sender_frame();
            let is_start = sender.is_some() == starts_with_message && steps[steps.len() - 2].frame == record.frame;
            if is_start || sender.is_some_and(|frame| frames.contains(&frame)) {
                round.push((record, steps.len()));
                frames.push(record.frame);
                left.remove(&pattern);
            }
        }
    }
    round
}

/// Reduces a long round to the part of one node, and returns that node if any step has gone.
fn cut_down(round: &mut Vec<(&Record, usize)>, failure: &Failure, limits: RowLimits) -> Option<NodeId> {
    let length = round.len();
    if length <= limits.exchange {
        return None;
    }
    let takes_part =
        |it: &Record, node| it.step.node == Some(node) || it.received().is_some_and(|(_, from)| from == node);
    let marked = failure.found.nodes.iter().copied().find(|node| round.iter().any(|(it, _)| takes_part(it, *node)));
    let node = marked.or(round[0].0.step.node)?;
    round.retain(|(it, _)| takes_part(it, node));
    (round.len() < length).then_some(node)
}
