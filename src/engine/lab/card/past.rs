//! Distinguishes a violation that a card still shows from one that lies in the past.
//!
//! An invariant about a run's history stays violated for good, although the nodes may have repaired the damage. So the
//! marked cells are compared with those that were marked at first. `past-violation.js` does the same for the page's other
//! views.

use super::frame_at;
use crate::lab::Lab;
use crate::view::{Cell, Frame, PropertyResult};

/// What has become of the cells that showed a violation, from the weakest evidence to the strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Evidence {
    /// Only some are still marked, or none. Of two nodes that disagreed, that is usually the one that was right.
    Partial,
    /// They are marked, but one holds another value.
    Changed,
    Shown,
}

/// The strongest evidence for any violated property, or `None` if all hold. The lab is left at any frame.
pub(super) fn evidence(lab: &mut dyn Lab, frame: &Frame) -> Option<Evidence> {
    frame.properties.iter().filter(|it| it.status == "broken").map(|it| evidence_of(lab, frame, it)).max()
}

fn evidence_of(lab: &mut dyn Lab, frame: &Frame, violated: &PropertyResult) -> Evidence {
    let Some(since) = violated.frame.filter(|since| *since < frame.frame) else { return Evidence::Shown };
    let first = frame_at(lab, since, since);
    // A property that had time to recover is about the present, and so is one that is now violated in another way.
    if !first.properties.iter().any(|it| it.id == violated.id && it.status == "broken" && it.words == violated.words) {
        return Evidence::Shown;
    }
    // At the first frame, an assertion may have marked other columns too.
    let is_marked = |column: usize| frame.rows.iter().any(|row| row.cells.get(column).is_some_and(|it| it.is_failed));
    let of_rows = first.rows.iter().filter_map(|row| {
        let now = frame.rows.iter().find(|it| it.node == row.node).map_or(&[][..], |it| &it.cells);
        let witnesses = row.cells.iter().enumerate().filter(|(column, cell)| cell.is_failed && is_marked(*column));
        witnesses.map(|(column, was)| compare(was, now.get(column))).max()
    });
    of_rows.min().unwrap_or(Evidence::Partial)
}

fn compare(was: &Cell, now: Option<&Cell>) -> Evidence {
    match now.filter(|now| now.is_failed) {
        None => Evidence::Partial,
        // A log or a chain may have grown.
        Some(now) if now.values.starts_with(&was.values) => Evidence::Shown,
        Some(_) => Evidence::Changed,
    }
}
