//! Ranks the columns of a card. They depend on its table alone, so nothing that happens later changes them.

use super::CardRequest;
use crate::lab::{Caption, Lab};
use crate::view::{Cell, CellKind, Frame, Row};

/// The tables of a failure always show this many of its explanation's columns.
const FAILURE_COLUMNS: usize = 2;

/// The indices of the columns, the most important first, and how many of them are shown even where they do not fit.
pub(super) fn rank(lab: &dyn Lab, request: &CardRequest, frame: &Frame, caption: &Caption) -> (Vec<usize>, usize) {
    let (columns, appearance) = (lab.setup().columns, lab.appearance());
    let indices_of = |ids: &[&str]| {
        let mut indices = Vec::new();
        for id in ids {
            if let Some(index) = columns.iter().position(|column| column.id == *id) {
                indices.push(index);
            }
        }
        indices
    };
    let style_of = |index: usize| appearance.columns.iter().find(|style| style.id == columns[index].id);
    let has_value = |index: usize| any_cell(frame, index, |_, cell| !cell.values.is_empty());
    let is_failed = |index: usize| any_cell(frame, index, |_, cell| cell.is_failed);
    let of_caption = indices_of(&caption.columns);
    let own = if request.own_columns.is_empty() { &of_caption } else { &request.own_columns };
    let is_shared = !request.shared_columns.is_empty();

    let mut declared = Vec::new();
    add(&mut declared, first(own, if request.is_failure { FAILURE_COLUMNS } else { 1 }), &|_| true);
    add(&mut declared, &request.shared_columns, &|_| true);
    add(&mut declared, own, &|_| true);
    let mut all = Vec::new();
    let mut main: Vec<usize> = Vec::new();
    // Rank 0 comes last.
    let rank_of = |index: usize| style_of(index).map_or(0, |style| style.rank).wrapping_sub(1);
    for (index, column) in columns.iter().enumerate() {
        all.push(index);
        if !column.is_detail {
            main.insert(main.iter().take_while(|other| rank_of(**other) <= rank_of(index)).count(), index);
        }
    }

    let mut ranked = Vec::new();
    add(&mut ranked, first(&declared, if is_shared { FAILURE_COLUMNS } else { 1 }), &|_| true);
    let required = ranked.len();
    let shows_failure = ranked.iter().any(|index| is_failed(*index));
    add(&mut ranked, &all, &is_failed);
    let required = if shows_failure { required } else { ranked.len().min(required + 1) };

    let mut usual = indices_of(&appearance.table_columns);
    add(&mut ranked, first(&usual, 1), &|_| true);
    // The usual columns keep the cards alike. Those of a failure are about its own columns.
    add(&mut ranked, &usual, &|index| !is_shared && has_value(index));
    add(&mut ranked, &declared, &|_| true);
    if usual.is_empty() {
        // A crash or a start changes every cell of a row.
        add(&mut usual, &main, &|index| any_cell(frame, index, |row, it| it.is_changed && row.status_was.is_empty()));
        add(&mut usual, &main, &has_value);
        add(&mut usual, first(&main, 1), &|_| true);
    }
    let is_log = |index: usize| style_of(index).is_some_and(|style| style.kind == CellKind::Sequence);
    add(&mut ranked, &usual, &|index| !is_log(index) || has_value(index));
    add(&mut ranked, &usual, &|_| true);
    (ranked, required)
}

/// Appends the wanted columns that the list does not have yet.
fn add(list: &mut Vec<usize>, columns: &[usize], is_wanted: &dyn Fn(usize) -> bool) {
    for index in columns {
        if !list.contains(index) && is_wanted(*index) {
            list.push(*index);
        }
    }
}

fn first(columns: &[usize], count: usize) -> &[usize] {
    columns.get(..count).unwrap_or(columns)
}

fn any_cell(frame: &Frame, column: usize, is_match: fn(&Row, &Cell) -> bool) -> bool {
    frame.rows.iter().any(|row| row.cells.get(column).is_some_and(|cell| is_match(row, cell)))
}
