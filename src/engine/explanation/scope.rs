//! The rows, columns and frames that an explanation is about. They come from the cells that the property marks and that
//! the chain's steps change.

use std::cmp::Reverse;

use super::chain::Findings;
use super::failure::Failure;
use super::outline::{Outline, main_step};
use super::record::{Change, Record, record_at};
use super::statement::{Line, Remark};
use crate::collections::sort_by_key;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::node::NodeId;
use crate::view::CellKind;

/// The nodes and columns are in the order of their importance.
pub(super) struct Scope {
    pub nodes: Vec<NodeId>,
    pub columns: Vec<&'static str>,
    pub frames: Vec<usize>,
}

pub(super) fn of(
    records: &[Record],
    failure: &Failure,
    findings: &Findings,
    lines: &[Line],
    outline: &Outline,
) -> Scope {
    let steps_of = |index: usize| lines[index].steps().iter().map(|step| record_at(records, step.frame));
    let turn = findings.turn.as_ref();
    let wrong = turn.map(|turn| &records[turn.index]);
    let right = turn.map(|turn| record_at(&turn.good.records, records[turn.index].frame));
    let witnesses = findings.witnesses.iter().rev().map(|index| &records[*index]);
    let tabled = outline.tables.iter().rev().copied().flat_map(steps_of);
    let main: Vec<&Record> = wrong.into_iter().chain(right).chain(witnesses).chain(tabled).collect();
    let all: Vec<&Record> =
        outline.short.iter().copied().rev().chain((0..lines.len()).rev()).flat_map(steps_of).collect();

    let mut nodes = Vec::from_iter(failure.found.nodes.first().copied());
    nodes.extend(outline.mistake.and_then(|index| main_step(&lines[index])?.node));
    nodes.extend(failure.found.nodes.get(1));
    nodes.extend(main.iter().filter_map(|record| record.node()));
    nodes.extend(&failure.found.nodes);
    nodes.extend(all.iter().filter_map(|record| record.node()));

    // A narrow table has room for two columns: one that the property reads, and one that the mistake gets wrong.
    let mut read = failure_columns(failure);
    read.extend(columns_read(records, failure, &findings.witnesses));
    let mut columns = Vec::from_iter(read.first().copied());
    columns.extend(turn.and_then(|turn| turn.difference.column()));
    let differs = |column: &usize| {
        wrong.and_then(|record| record.change_of(*column)) != right.and_then(|record| record.change_of(*column))
    };
    let mistaken = wrong.into_iter().chain(right).flat_map(|record| changed_columns(record, failure));
    columns.extend(mistaken.filter(differs).find(|column| !columns.contains(column)));
    columns.extend(wrong.and_then(|it| declared_columns(it, it.step.main_note()?, failure).first().copied()));
    columns.extend(all.iter().find_map(|record| record.members_column));
    columns.extend(read);
    // Each of the main steps gets one column before any gets a second. The rest go by how often they change.
    columns.extend(main.iter().filter_map(|record| changed_columns(record, failure).first().copied()));
    let changed: Vec<usize> = main.iter().chain(&all).flat_map(|record| changed_columns(record, failure)).collect();
    let mut others = distinct(changed.clone());
    sort_by_key(&mut others, |column| Reverse(changed.iter().filter(|other| *other == column).count()));
    columns.extend(others);

    let mut frames = vec![failure.frame];
    for remark in lines.iter().flat_map(|line| &line.remarks) {
        if let Remark::Ends { end_frame, .. } = remark {
            frames.push(*end_frame);
        }
    }
    frames.extend(all.iter().flat_map(|record| [Some(record.frame), record.sender_frame()]).flatten());
    sort_by_key(&mut frames, |frame| *frame);
    frames.dedup();
    Scope {
        nodes: distinct(nodes),
        columns: distinct(columns).into_iter().map(|column| failure.info.columns[column].id).collect(),
        frames,
    }
}

/// The columns that the property's note declares, and those of the cells that it marks.
pub(super) fn failure_columns(failure: &Failure) -> Vec<usize> {
    let mut marked: Vec<usize> = failure.found.cells.iter().map(|(_, column)| *column).collect();
    // The picture shows the roles too.
    sort_by_key(&mut marked, |column| Some(*column) == failure.column_of(CellKind::Role));
    distinct([indices(&failure.found.columns, failure), marked].concat())
}

/// The columns that the step's note with this index declares.
pub(super) fn declared_columns(record: &Record, note: usize, failure: &Failure) -> Vec<usize> {
    let phrase = Erased::narrate(&record.step.notes[note], record.state.as_ref(), &failure.names);
    phrase.map(|phrase| indices(&phrase.columns, failure)).unwrap_or_default()
}

fn indices(ids: &[&str], failure: &Failure) -> Vec<usize> {
    ids.iter().filter_map(|id| failure.info.columns.iter().position(|column| column.id == *id)).collect()
}

/// A plug-in's property need not name a column. It reads what its witnesses write: two columns of each, those that other
/// steps seldom change. It cannot read one that changes while the watched state, and so the key fields, stay the same.
fn columns_read(records: &[Record], failure: &Failure, witnesses: &[usize]) -> Vec<usize> {
    let writers = |column: usize| records.iter().filter(move |record| record.change_of(column).is_some());
    let mut columns = Vec::new();
    for witness in witnesses.iter().rev().filter(|_| failure.info.loaded.is_some()) {
        let mut written: Vec<&Change> = records[*witness].changes().iter().collect();
        written.retain(|it| !it.now.values.is_empty() && !failure.is_of_nodes(&it.now));
        written.retain(|it| writers(it.column).all(|record| record.step.key_fields.0 != record.step.key_fields.1));
        sort_by_key(&mut written, |it| writers(it.column).count());
        columns.extend(written.iter().take(2).map(|change| change.column));
    }
    columns
}

/// The columns that a step changes. Those that last come first, and one that it only clears comes last, unless that is
/// a loss by a fault.
pub(super) fn changed_columns(record: &Record, failure: &Failure) -> Vec<usize> {
    let mut changes: Vec<&Change> = record.changes().iter().collect();
    sort_by_key(&mut changes, |it| (!failure.is_lasting(it.column), it.now.values.is_empty() != record.is_outside()));
    changes.into_iter().map(|change| change.column).collect()
}

fn distinct<T: PartialEq>(items: Vec<T>) -> Vec<T> {
    let mut kept = Vec::new();
    for item in items {
        if !kept.contains(&item) {
            kept.push(item);
        }
    }
    kept
}
