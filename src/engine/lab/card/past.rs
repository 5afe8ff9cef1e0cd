//! Distinguishes a violation that a card still shows from one that lies in the past.
//!
//! An invariant about a run's history stays violated for good, although the nodes may have repaired the damage. So the
//! marked cells are compared with those that were marked at first. In doubt a violation counts as past, because it is
//! always true that it has happened.

use super::{frame_at, go_to};
use crate::lab::Lab;
use crate::view::{Cell, Frame, PropertyResult};

/// A frame is replayed from a checkpoint, so this many first frames of violations are remembered.
const REMEMBERED_MAX: usize = 16;

/// What has become of the cells that showed a violation, from the weakest evidence to the strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Evidence {
    /// Only some are still marked, or none. Of two nodes that disagreed, that is usually the one that was right.
    Partial,
    /// They are marked, but one holds another value.
    Changed,
    Shown,
}

/// The frames at which the violations of a run began.
#[derive(Default)]
pub(super) struct Violations {
    firsts: Vec<Frame>,
}

impl Violations {
    /// The id of each violated property, with its evidence. The lab has to be at `frame`, and stays there.
    pub fn evidence(&mut self, lab: &mut dyn Lab, frame: &Frame) -> Vec<(&'static str, Evidence)> {
        let mut all = Vec::new();
        for violated in frame.properties.iter().filter(|it| it.status == "broken") {
            let evidence = match violated.frame.filter(|since| *since < frame.frame) {
                Some(since) => evidence_of(self.first(lab, frame, since), frame, violated),
                None => Evidence::Shown,
            };
            all.push((violated.id, evidence));
        }
        all
    }

    fn first(&mut self, lab: &mut dyn Lab, frame: &Frame, since: usize) -> &Frame {
        let known = self.firsts.iter().position(|it| (it.branch, it.frame) == (frame.branch, since));
        let place = known.unwrap_or_else(|| {
            if self.firsts.len() == REMEMBERED_MAX {
                self.firsts.clear();
            }
            self.firsts.push(frame_at(lab, since, since));
            go_to(lab, frame.frame);
            self.firsts.len() - 1
        });
        &self.firsts[place]
    }
}

fn evidence_of(first: &Frame, frame: &Frame, violated: &PropertyResult) -> Evidence {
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
