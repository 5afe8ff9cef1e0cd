//! Compares a card with the other side of a comparison.

use super::{Counterpart, TableCard};
use crate::lab::Lab;

/// A comparison adds at most so many columns.
const COLUMNS_MAX: usize = 3;

/// Marks the cells that differ, and returns the indices of the columns to add, which are the same for both sides. Detail
/// columns count only if no other column differs.
pub(super) fn mark(card: &mut TableCard, lab: &mut dyn Lab, Counterpart { branch, frame }: Counterpart) -> Vec<usize> {
    if lab.seek(frame, Some(branch)).is_err() {
        return Vec::new();
    }
    let others = lab.frame(Some(frame)).rows;
    // The card's own branch exists.
    _ = lab.seek(card.frame, Some(card.branch));
    let (mut main, mut details) = (Vec::new(), Vec::new());
    for (index, column) in card.columns.iter().enumerate() {
        let mut differs = false;
        for row in &mut card.rows {
            let theirs = others.iter().find(|other| other.node == row.node).and_then(|other| other.cells.get(index));
            let Some(cell) = row.cells.get_mut(index) else { continue };
            cell.is_different = theirs.is_none_or(|theirs| theirs.text != cell.text);
            differs |= cell.is_different && theirs.is_some();
        }
        match (differs, column.is_detail) {
            (true, false) => main.push(index),
            (true, true) => details.push(index),
            (false, _) => {}
        }
    }
    let mut columns = if main.is_empty() { details } else { main };
    columns.truncate(COLUMNS_MAX);
    columns
}
