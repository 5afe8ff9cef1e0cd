//! Public names of earlier releases. They keep working, and the documentation does not show them.

use super::Timeline;
use super::position::TimelineError;
use crate::model::Model;

pub use super::cursor::Cursor as Walker;
pub use super::key::KeyKind as Kind;
pub use super::position::Position as Place;

#[doc(hidden)]
impl<P: Model> Timeline<P> {
    pub fn place(&self) -> Place {
        self.position()
    }

    pub fn deeds_done(&self) -> usize {
        self.planned_done()
    }

    pub fn walker(&self, place: Place) -> Result<Walker<P>, TimelineError> {
        self.cursor(place)
    }
}

#[doc(hidden)]
impl<P: Model> Walker<P> {
    pub fn place(&self) -> Place {
        self.position()
    }
}
