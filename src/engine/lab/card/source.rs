//! The cards of static figures: of any frame, of an author's table, or of an explanation's.

use super::{CardBuilder, CardRequest, ColumnRequest, ReadColumn, TableCard};
use crate::lab::{Explanation, Lab, WrittenTable};

/// Where a table comes from.
#[derive(Clone, Copy, Debug)]
pub enum CardSource<'a> {
    /// Any frame, with a generated caption.
    Frame {
        /// The frame of the table before it, or 0.
        since: usize,
        /// The frame to show.
        frame: usize,
    },
    /// The table with this index among all that the script writes.
    Written(&'a [WrittenTable], usize),
    /// The table with this index among those of an explanation.
    Explained(&'a Explanation, usize),
    /// The frame of a failure with a generated caption, and the marks that its explanation has found.
    Failure {
        /// The frame of the table before it.
        since: usize,
        /// Of the failure.
        explanation: &'a Explanation,
    },
}

/// The card of a table on the lab's current branch. The lab's position is unchanged.
///
/// `named` are the ids of columns that replace the card's own. With `start_frame`, the card is headed by its step, counted
/// from that frame, and otherwise by its time.
///
/// # Panics
/// The source has no table with that index.
pub fn table_card(lab: &mut dyn Lab, source: CardSource<'_>, named: &[&str], start_frame: Option<usize>) -> TableCard {
    let mut request = match source {
        CardSource::Frame { since, frame } => CardRequest { since, frame, ..CardRequest::default() },
        CardSource::Written(tables, index) => written(tables, index),
        CardSource::Explained(explanation, index) => explained(explanation, index),
        CardSource::Failure { since, explanation } => CardRequest {
            since,
            frame: explanation.frame,
            time_ms: Some(explanation.time_ms),
            is_failure: true,
            reads: reads(explanation),
            replaces_marks: explanation.reads.iter().any(|it| !it.nodes.is_empty()),
            ..CardRequest::default()
        },
    };
    request.start_frame = start_frame;
    if !named.is_empty() {
        request.columns.named = owned(named);
    }
    CardBuilder::new(lab).card(lab, &request)
}

fn written(tables: &[WrittenTable], index: usize) -> CardRequest {
    let table = &tables[index];
    let read = |(id, nodes): &(&str, Vec<String>)| ReadColumn {
        id: (*id).to_owned(),
        violators: nodes.clone(),
        ..ReadColumn::default()
    };
    CardRequest {
        reads: table.failed.iter().map(read).collect(),
        replaces_marks: table.failed.is_some(),
        since: table.since,
        frame: table.frame,
        time_ms: table.time_ms,
        headline: table.headline.clone(),
        text: Some(table.text.clone()),
        story_frames: tables.iter().map(|table| table.frame).collect(),
        message_ids: table.messages.iter().map(|id| *id as usize).collect(),
        columns: ColumnRequest { named: owned(&table.columns), ..ColumnRequest::default() },
        ..CardRequest::default()
    }
}

fn explained(explanation: &Explanation, index: usize) -> CardRequest {
    let table = &explanation.tables[index];
    let is_failure = table.frame == explanation.frame;
    CardRequest {
        since: table.since,
        frame: table.frame,
        time_ms: Some(table.time_ms),
        headline: table.headline.clone(),
        text: (!table.headline.is_empty()).then(|| table.text.clone()),
        instead: table.instead.clone(),
        notes: table.messages.clone(),
        is_explained: true,
        is_failure,
        reads: if is_failure { reads(explanation) } else { Vec::new() },
        columns: ColumnRequest {
            own: owned(&table.columns),
            shared: owned(&explanation.columns),
            ..ColumnRequest::default()
        },
        ..CardRequest::default()
    }
}

fn reads(explanation: &Explanation) -> Vec<ReadColumn> {
    let reads = explanation.reads.iter();
    reads.map(|it| ReadColumn { id: it.column.clone(), violators: it.nodes.clone(), ..ReadColumn::default() }).collect()
}

fn owned(ids: &[&str]) -> Vec<String> {
    ids.iter().map(|id| (*id).to_owned()).collect()
}
