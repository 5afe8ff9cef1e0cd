//! Whether a reader could tell two tables apart.

use crate::model::Presentation;
use crate::scenario::showing;
use crate::timeline::{Position, Timeline};
use crate::view::{Content, Drawing};
use crate::world::World;

/// Whether the table of `frame` differs from that of `since` in a main column, or in one that the step `lead` is about.
/// It replays those frames, so ask only about a table that nothing else justifies.
pub(super) fn differs<P: Presentation>(timeline: &Timeline<P>, since: usize, lead: usize, frame: usize) -> bool {
    let Ok(mut cursor) = timeline.cursor(Position { frame: since, ..timeline.position() }) else { return true };
    let before = cursor.world().clone();
    timeline.move_cursor(&mut cursor, lead);
    let note = cursor.step().and_then(|step| step.notes.get(step.main_note()?));
    let named =
        note.and_then(|note| P::narrate(note, None, cursor.world().roster()).phrase()).map(|phrase| phrase.columns);
    let named = named.unwrap_or_default();
    timeline.move_cursor(&mut cursor, frame);
    let info = P::info(before.rules());
    let mut shown = info.columns.iter().enumerate().filter(|(_, it)| !it.is_detail || named.contains(&it.id));
    shown.any(|(index, column)| cells(&before, index, column.id) != cells(cursor.world(), index, column.id))
}

/// A column's cell for each node that is up.
fn cells<P: Presentation>(world: &World<P>, index: usize, id: &str) -> Vec<Option<(Content, Option<Drawing>)>> {
    let cell = |node| showing(world, node).map(|view| (P::cell(&view, index), P::drawing(&view, id)));
    world.roster().ids().map(cell).collect()
}
