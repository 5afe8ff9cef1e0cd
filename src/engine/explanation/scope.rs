//! The nodes, columns and frames that an explanation is about: first those that the property reads and the turning
//! point changes, then those of the chain's other steps, and last those of all the failure's steps.

use super::chain::Findings;
use super::failure::Failure;
use super::outline::Outline;
use super::record::{Change, Record, record_at};
use super::rows::Rows;
use super::statement::{Line, Remark};
use super::step::ColumnRead;
use crate::collections::sort_by_key;
use crate::erased::Erased;
use crate::model::Presentation;
use crate::node::NodeId;
use crate::view::CellKind;

/// The steps of a chain.
pub(super) struct Story<'a> {
    turning_point: Option<TurningPoint<'a>>,
    /// The witnesses, then the steps of the tables, of the short chain and of the whole; in each the latest first.
    steps: Vec<&'a Record>,
    lines: &'a [Line],
}

/// The turning point, as it is and as it would be with the rule.
struct TurningPoint<'a> {
    wrong: &'a Record,
    right: &'a Record,
    /// The column in which they are said to differ.
    column: Option<usize>,
}

impl<'a> Story<'a> {
    pub fn new(records: &'a [Record], findings: &'a Findings, lines: &'a [Line], outline: &Outline) -> Self {
        let turning_point = findings.turn.as_ref().map(|turn| TurningPoint {
            wrong: &records[turn.index],
            right: record_at(&turn.good.records, records[turn.index].frame),
            column: turn.difference.column(),
        });
        let mut steps: Vec<&Record> = findings.witnesses.iter().rev().map(|index| &records[*index]).collect();
        for index in
            outline.tables.iter().rev().chain(outline.short.iter().rev()).copied().chain((0..lines.len()).rev())
        {
            steps.extend(lines[index].steps().iter().map(|step| record_at(records, step.frame)));
        }
        Self { turning_point, steps, lines }
    }

    pub fn nodes(&self, failure: &Failure) -> Vec<NodeId> {
        let marked = &failure.found.nodes;
        let mut nodes = Vec::from_iter(marked.first().copied());
        nodes.extend(self.turning_point.as_ref().and_then(|turning_point| turning_point.wrong.node()));
        nodes.extend(marked.get(1));
        nodes.extend(self.steps.iter().filter_map(|record| record.node()));
        nodes.extend(marked);
        distinct(nodes)
    }

    /// `reads` are known only of a property in JavaScript.
    pub fn columns(&self, failure: &Failure, reads: &[ColumnRead], rows: &Rows) -> Vec<&'static str> {
        let mut read = indices(&Vec::from_iter(reads.iter().map(|read| read.column.as_str())), failure);
        read.extend(failure_columns(failure));
        // A narrow table has room for two columns: one that the property reads, and one that the turning point gets
        // wrong.
        let mut columns = Vec::from_iter(read.first().copied());
        if let Some(TurningPoint { wrong, right, column }) = self.turning_point {
            columns.extend(column);
            let changed = [wrong, right].into_iter().flat_map(|record| changed_columns(record, failure));
            let mut differing = changed.filter(|column| wrong.change_of(*column) != right.change_of(*column));
            columns.extend(differing.find(|column| !columns.contains(column)));
            let declared = wrong.step.main_note().map(|note| declared_columns(wrong, note, failure));
            columns.extend(declared.and_then(|declared| declared.first().copied()));
        }
        columns.extend(self.steps.iter().find_map(|record| record.members_column));
        columns.extend(read);
        // Each step gets one column before any gets a second.
        let steps = || self.turning_point.iter().map(|turning_point| &turning_point.wrong).chain(&self.steps);
        columns.extend(steps().filter_map(|record| changed_columns(record, failure).first().copied()));
        columns.extend(steps().flat_map(|record| changed_columns(record, failure)));
        let of_rows = rows.steps.iter().rev().flat_map(|step| &step.changes).map(|change| change.column.as_str());
        columns.extend(indices(&Vec::from_iter(of_rows), failure));
        distinct(columns).into_iter().map(|column| failure.info.columns[column].id).collect()
    }

    pub fn frames(&self, failure: &Failure, rows: &Rows) -> Vec<usize> {
        let mut frames = vec![failure.frame];
        for remark in self.lines.iter().flat_map(|line| &line.remarks) {
            if let Remark::Ends { end_frame, .. } = remark {
                frames.push(*end_frame);
            }
        }
        frames.extend(self.steps.iter().flat_map(|record| [Some(record.frame), record.sender_frame()]).flatten());
        frames.extend(rows.steps.iter().map(|step| step.frame));
        sort_by_key(&mut frames, |frame| *frame);
        frames.dedup();
        frames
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
    let phrase = Erased::narrate(&record.step.notes[note], record.state.as_ref(), &failure.names).phrase();
    phrase.map(|phrase| indices(&phrase.columns, failure)).unwrap_or_default()
}

fn indices(ids: &[&str], failure: &Failure) -> Vec<usize> {
    ids.iter().filter_map(|id| failure.info.columns.iter().position(|column| column.id == *id)).collect()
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
