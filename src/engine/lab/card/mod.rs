//! Decides what a card shows, for the page and for static figures alike.
//!
//! A [`CardBuilder`] turns a [`CardRequest`] into a [`TableCard`]: plain data, from which the viewer, the SVG and the text
//! are painted without a lab. A painter decides only what depends on its room, such as how many of the ranked columns fit.

mod arrows;
mod badge;
mod builder;
mod columns;
mod connections;
mod contrast;
mod faults;
mod logs;
mod model;
mod past;
mod request;
mod ring;
mod series;
mod sides;
mod source;
#[cfg(test)]
mod tests;

use super::Lab;
use crate::view::{ActiveFault, Frame, Param};

pub use arrows::CardArrow;
pub use badge::{Badge, BadgeKind};
pub use builder::CardBuilder;
pub use faults::BrokenLink;
pub use logs::{EntryChange, LogConflict, LogFocus};
pub use model::*;
pub use request::{CardKind, CardRequest, ColumnRequest, Counterpart, ReadColumn};
pub use ring::{Ring, Seat};
pub use series::{NewTables, ReplayedTable, TablesRequest, replayed_tables};
pub use source::{CardSource, table_card};

/// Moves the lab to a frame, and returns it.
fn frame_at(lab: &mut dyn Lab, frame: usize, since: usize) -> Frame {
    go_to(lab, frame);
    lab.frame(Some(since))
}

fn go_to(lab: &mut dyn Lab, frame: usize) {
    // Only a branch that does not exist is an error.
    _ = lab.seek(frame, None);
}

fn is_down(status: &str) -> bool {
    matches!(status, "crashed" | "left")
}

fn has_failed_cell(frame: &Frame) -> bool {
    frame.rows.iter().flat_map(|row| &row.cells).any(|cell| cell.is_failed)
}

/// For a card that no lab has built.
impl TableCard {
    /// Adds its sides and faults to its rows. `cuts` has the names of a sender and a receiver for each cut direction.
    pub(crate) fn with_faults(mut self, cuts: &[(&str, &str)], active: &[ActiveFault], network: &[Param]) -> Self {
        self.sides = sides::of(&self.rows, cuts);
        self.broken_links = faults::broken_links(&self, cuts, active);
        self.other_faults = faults::others(active, network);
        self
    }

    /// Adds its ring and arrows to its sides and messages.
    pub(crate) fn with_picture(mut self) -> Self {
        self.arrows = arrows::choose(&self, CardKind::Table, false);
        self.ring = Ring::large(self.rows.len(), 1.0, &self.sides);
        self
    }
}
