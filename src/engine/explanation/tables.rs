//! The tables that explain a failure. Their captions share out the lines of the chain, in order. They add only a step
//! that the chain omits although it undoes a change of leadership or begins the table's term, because the caption would contradict its table.

use std::ops::Range;

use serde::Serialize;

use super::acts::{self, Verbosity};
use super::contrast_text::heading;
use super::outline::{EARLIER_TABLES, Outline, frame_after, is_circumstance, main_act, main_step};
use super::record::{Kind, Record, record_at};
use super::scope::{changed_columns, declared_columns, failure_columns};
use super::statement::{Act, Difference, Line, Remark, Subject};
use super::wording::Writer;
use crate::erased::Erased;
use crate::lab::actions::request_text;
use crate::lab::words::{beginning, envelope_text};
use crate::model::Presentation;
use crate::node::{NodeId, Roster};
use crate::scenario::envelope_kind;
use crate::view::{CellKind, count_of};
use crate::world::Action;

/// A longer content of a message is abbreviated.
const CONTENT_CHARS_MAX: usize = 56;
/// A caption of up to this many lines has room for their causes.
const WITH_CAUSES_MAX: usize = 2;
/// More receivers than this are only counted.
const RECEIVERS_MAX: usize = 4;

/// One of the tables of an [`Explanation`](super::Explanation).
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct FailureTable {
    /// The frame that it shows.
    pub frame: usize,
    /// The frame that it is compared with.
    pub since: usize,
    /// Its time, in milliseconds. That of a deadline can be later than its frame.
    pub time_ms: f64,
    /// Its event, or at the turning point what is wrong, without a full stop. It is empty if the chain has no line for
    /// this table.
    pub headline: String,
    /// The events of the chain since the previous table, in sentences. It may be empty.
    pub text: String,
    /// What would have happened instead in a run that holds. Empty except at the turning point.
    pub instead: String,
    /// The message or timer that the turning point's step handles, what it sends, and what it fails to send. Empty
    /// elsewhere.
    pub messages: Vec<String>,
    /// The ids of the columns that the headline is about, the most important first.
    pub columns: Vec<&'static str>,
}

pub(super) fn write(writer: Writer<'_>, lines: &[Line], outline: &Outline) -> Vec<FailureTable> {
    let mut tables: Vec<FailureTable> = Vec::new();
    let mut since = lines[0].steps().first().map_or(frame_after(&lines[0], writer.records), |step| step.frame);
    since = since.saturating_sub(1);
    // The state before the first line is the set-up, if no line is.
    if outline.tables.len() < EARLIER_TABLES
        && let Some(record) = writer.records.iter().rfind(|record| record.frame <= since)
    {
        since = record.frame;
        tables.push(FailureTable { frame: since, time_ms: record.step.at_ms as f64, ..FailureTable::default() });
    }
    let mut first = 0;
    for last in outline.tables.iter().copied().chain([lines.len() - 1]) {
        let table = FailureTable { since, ..table(writer, lines, first..last + 1, outline) };
        since = table.frame;
        first = last + 1;
        tables.push(table);
    }
    tables
}

/// The table after the last of the lines that it covers.
fn table(writer: Writer<'_>, lines: &[Line], range: Range<usize>, outline: &Outline) -> FailureTable {
    let own = &lines[range.end - 1];
    let event = writer.event(own);
    let headline = if range.end == lines.len() { writer.failure.headline.clone() } else { headline(writer, own) };
    let text_of = |index: usize| {
        // Without a turning point, the bug may be in any detail.
        let is_suspect =
            outline.turning_point.map_or(outline.short.contains(&index), |turning_point| turning_point == index);
        if !is_suspect && index + 1 < lines.len() {
            let writer = Writer { has_causes: range.len() <= WITH_CAUSES_MAX && index + 1 < range.end, ..writer };
            return writer.event(&outline.shortened(lines, index, writer.records)).text;
        }
        let mut line = lines[index].clone();
        line.remarks.retain(|it| !is_circumstance(it));
        writer.event(&line).text
    };
    let mut sentences = Vec::new();
    for index in range.clone() {
        if matches!(lines[index].subject, Subject::Deadline { .. }) {
            sentences.extend(later_term(writer, &lines[range.start..index], event.last_frame));
        }
        sentences.push(text_of(index));
        if index + 1 < range.end {
            sentences.extend(later_roles(writer, &lines[index..range.end], event.last_frame));
        }
    }
    let repeat = format!("{headline}.");
    let mut remarks = lines[range.clone()].iter().flat_map(|line| &line.remarks);
    let looks_ahead = remarks.any(|it| matches!(it, Remark::Ends { .. } | Remark::Repeats { .. }));
    if sentences.pop_if(|last| *last == repeat && !looks_ahead).is_some() && !sentences.is_empty() {
        sentences.insert(0, "Before that:".to_owned());
    } else if let (Subject::Deadline { .. }, Some(last)) = (&own.subject, sentences.last_mut()) {
        // A script's own headline may not say what was found.
        let found = writer.failure.found.words.split(". ").next().filter(|found| *found != headline);
        *last = last.replacen(&format!(" {repeat}"), &found.map(|found| format!(" {found}.")).unwrap_or_default(), 1);
    }
    let turning_point = outline.turning_point.filter(|index| range.contains(index)).map(|index| &lines[index]);
    let columns = if range.end == lines.len() { failure_columns(writer.failure) } else { columns(writer, own) };
    FailureTable {
        columns: columns.into_iter().map(|column| writer.failure.info.columns[column].id).collect(),
        frame: event.last_frame,
        since: 0,
        time_ms: event.last_time_ms,
        headline,
        text: sentences.join(" "),
        instead: turning_point.map(|line| writer.event(line).instead).unwrap_or_default(),
        messages: turning_point.map(|line| messages(writer, line)).unwrap_or_default(),
    }
}

/// For each node that gains or loses leadership in the first of these lines: the step that gives it the other role that
/// it has at `frame`, if none of the lines has that step.
fn later_roles(writer: Writer<'_>, lines: &[Line], frame: usize) -> Vec<String> {
    let Some(role) = writer.failure.column_of(CellKind::Role) else { return Vec::new() };
    let leads_after = |record: &Record| record.change_of(role).map(|change| change.now.tone == "leader");
    let later_role = |own: &Record| {
        let cell = (own.step.node?, role);
        own.change_of(role).filter(|change| [change.was.tone, change.now.tone].contains(&"leader"))?;
        let is_change = |it: &&Record| {
            it.writes(cell) && it.change_of(role).is_some_and(|it| [it.was.tone, it.now.tone].contains(&"leader"))
        };
        let mut later_steps = lines[1..].iter().flat_map(Line::steps).map(|it| record_at(writer.records, it.frame));
        let last = writer.records.iter().filter(|it| it.frame <= frame).rfind(is_change)?;
        let is_omitted = !later_steps.any(|it| is_change(&it)) && leads_after(last) != leads_after(own);
        later(writer, last).filter(|_| is_omitted)
    };
    lines[0].steps().iter().filter_map(|step| later_role(record_at(writer.records, step.frame))).collect()
}

/// The step that begins the highest term by `frame`, if these lines end in an earlier one.
fn later_term(writer: Writer<'_>, lines: &[Line], frame: usize) -> Option<String> {
    let steps = || lines.iter().flat_map(Line::steps);
    let described_term = steps().map(|step| record_at(writer.records, step.frame).term()).max()?;
    let last_frame = steps().next_back()?.frame;
    let omitted = writer.records.iter().filter(|record| (last_frame + 1..=frame).contains(&record.frame));
    let first = omitted.rev().max_by_key(|record| record.term()).filter(|record| record.term() > described_term)?;
    later(writer, first)
}

/// The sentence about a step that no line has, if the step has a note.
fn later(writer: Writer<'_>, record: &Record) -> Option<String> {
    (record.kind == Kind::Step && record.notes().next().is_some()).then(|| {
        let subject = Subject::Steps(vec![acts::of_step(record, writer.failure, Verbosity::Brief)]);
        format!("Later, {}.", headline(writer, &Line { subject, remarks: Vec::new() }))
    })
}

/// The frame of the turning point and what is wrong there, if a line has it.
fn difference(line: &Line) -> Option<(usize, &Difference)> {
    line.remarks.iter().find_map(|remark| match remark {
        Remark::Instead { frame, difference, .. } => Some((*frame, difference)),
        _ => None,
    })
}

/// The columns that a line's headline declares, or else those that its step changes.
fn columns(writer: Writer<'_>, line: &Line) -> Vec<usize> {
    if let Some(column) = difference(line).and_then(|(_, difference)| difference.column()) {
        return vec![column];
    }
    let Some(step) = main_step(line).filter(|step| !step.acts.is_empty()) else { return Vec::new() };
    let record = record_at(writer.records, step.frame);
    let declared = match main_act(line, step, record) {
        Act::Note { index, .. } => declared_columns(record, index, writer.failure),
        Act::Changes { column, .. } => vec![column],
        _ => Vec::new(),
    };
    if declared.is_empty() && !record.is_outside() { changed_columns(record, writer.failure) } else { declared }
}

/// A line in one clause.
fn headline(writer: Writer<'_>, line: &Line) -> String {
    if let Some((frame, difference)) = difference(line)
        && let [own, good] = [writer.records, writer.good].map(|records| record_at(records, frame))
        && let Some(heading) = heading(own, good, difference, writer.failure)
    {
        return heading;
    }
    let mut subject = line.subject.clone();
    if let Subject::Steps(steps) = &mut subject {
        // Unlike the steps of nodes, the faults of one line need not be alike.
        if record_at(writer.records, steps[0].frame).is_outside() {
            *steps = Vec::from_iter(main_step(line).cloned());
        }
        for step in steps {
            step.acts = vec![main_act(line, step, record_at(writer.records, step.frame))];
        }
    }
    let text = Writer { has_causes: false, ..writer }.event(&Line { subject, remarks: Vec::new() }).text;
    text.strip_suffix('.').unwrap_or(&text).to_owned()
}

fn messages(writer: Writer<'_>, turning_point: &Line) -> Vec<String> {
    let Some(step) = main_step(turning_point) else { return Vec::new() };
    let record = record_at(writer.records, step.frame);
    let roster = &*writer.failure.names;
    let Some(name) = step.node.map(|node| roster.name(node)) else { return Vec::new() };
    let missing = |message: String| format!("Missing: {message}");
    let (handled, sent) = (input(record, name, roster), output(&record.sent, name, roster));
    let mut unsent = Vec::new();
    if let Some((frame, Difference::Otherwise { .. })) = difference(turning_point) {
        unsent.extend(record_at(writer.good, frame).sent.iter().filter(|sent| !record.sent.contains(sent)));
    }
    handled.into_iter().chain(sent).chain(output(&unsent, name, roster).map(missing)).collect()
}

fn input(record: &Record, name: &str, roster: &Roster) -> Option<String> {
    match (&record.step.envelope, &record.step.action) {
        (Some(envelope), _) => {
            let route = format!("{} {} → {name}", envelope_kind::<Erased>(envelope), roster.name(envelope.from));
            let content = beginning(&envelope_text::<Erased>(envelope, roster), CONTENT_CHARS_MAX);
            Some(if content.is_empty() { route } else { format!("{route}: {content}") })
        }
        (_, Action::Request { request, .. }) => Some(format!("“{}” → {name}", request_text::<Erased>(request, roster))),
        (_, Action::Fire { timer, .. }) => Some(format!("Timer “{}” at {name}", Erased::timer_title(timer, roster))),
        _ => None,
    }
}

/// The first kind of message that a step sends.
fn output(sent: &[(&'static str, NodeId)], name: &str, roster: &Roster) -> Option<String> {
    let (kind, _) = sent.first()?;
    let mut to: Vec<&str> = sent.iter().filter(|(its, _)| its == kind).map(|(_, to)| roster.name(*to)).collect();
    to.dedup();
    let receivers = if to.len() > RECEIVERS_MAX { count_of(to.len() as u64, "node") } else { to.join(", ") };
    Some(format!("{kind} {name} → {receivers}"))
}
