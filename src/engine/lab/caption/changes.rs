//! Finds the changed cells, for protocols without phrases and for recordings.

use super::super::frame::{contents, rows};
use super::statement::{Change, Statement};
use crate::erased::Erased;
use crate::timeline::Timeline;
use crate::view::{Cell, ColumnInfo, Row};

/// The maximum number of changes to describe; the rest are only counted.
const CHANGES_MAX: usize = 3;
/// A longer value is not quoted: it reads better in the table.
const VALUE_CHARS_MAX: usize = 24;

/// The table at `frame`, compared with that at `since`. The timeline is left at `frame`.
pub(super) fn between(timeline: &mut Timeline<Erased>, since: usize, frame: usize) -> Vec<Row> {
    timeline.seek(since);
    let was = contents(timeline.world());
    timeline.seek(frame);
    let world = timeline.world();
    rows(world, &contents(world), &was, &[], None)
}

/// Each change once, with all rows that share it.
pub(super) fn in_rows(rows: &[Row], columns: &[ColumnInfo]) -> Vec<Statement> {
    let mut statements = Vec::new();
    let mut more = 0;
    for (index, column) in columns.iter().enumerate().filter(|(_, column)| !column.is_detail) {
        let start = statements.len();
        // The first cell of each of this column's statements.
        let mut cells: Vec<&Cell> = Vec::new();
        for row in rows.iter().filter(|row| row.status_was.is_empty()) {
            let Some(cell) = row.cells.get(index).filter(|cell| cell.is_changed) else { continue };
            let same = cells.iter().position(|other| other.was == cell.was && other.text == cell.text);
            if let Some(Statement::Changed(change)) = same.map(|same| &mut statements[start + same]) {
                change.rows.push(row.name.clone());
            } else if statements.len() < CHANGES_MAX {
                cells.push(cell);
                statements.push(Statement::Changed(change_of(cell, column, row)));
            } else {
                more += 1;
            }
        }
    }
    if more > 0 {
        statements.push(Statement::MoreChanged(more));
    }
    statements
}

fn change_of(cell: &Cell, column: &ColumnInfo, row: &Row) -> Change {
    let quoted = |text: &str| (text.chars().count() <= VALUE_CHARS_MAX).then(|| text.to_owned());
    let now = quoted(&cell.text);
    let was = match (cell.was.as_deref(), now.as_deref()) {
        (None | Some(""), _) | (_, None | Some("")) => None,
        (Some(was), _) => quoted(was),
    };
    Change { column: column.title, rows: vec![row.name.clone()], was, now }
}
