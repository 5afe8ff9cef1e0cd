//! Typed cells and diagrams of the frames that a page draws. Searches, expectations and exports never compute them.

use std::sync::Arc;

use super::frame::on_disk;
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::model::{Model, Presentation};
use crate::network::{Envelope, Payload};
use crate::node::NodeId;
use crate::scenario::{showing, showing_as};
use crate::timeline::{Position, Timeline};
use crate::view::{CellKind, Diagram, Drawing, RowDrawings, RunView, Transit};
use crate::world::{Action, Status, World};

/// The number of frames whose drawings are cached.
const CACHED_MAX: usize = 48;
/// The maximum number of crashed nodes for which the pre-crash frame is looked up. It is less than [`CACHED_MAX`], so
/// that one frame never evicts its own lookups.
const CRASHED_MAX: usize = 32;
/// The entries at the end of a plug-in's sequence that are drawn. A violation may be about earlier ones, so it gets all.
const PLUGIN_ENTRIES_MAX: usize = 24;
/// The recorded history starts at a multiple of this, so that stepping back seldom replays it.
const HISTORY_ALIGNMENT: usize = 512;

type Message = <Erased as Model>::Message;
type Note = <Erased as Model>::Note;

/// The drawings of one frame, by node and then in the order of [`typed_columns`].
type Table = Vec<Vec<Option<Drawing>>>;

/// The part of a past step that diagrams can use.
struct PastStep {
    at_ms: u64,
    node: Option<NodeId>,
    notes: Vec<Note>,
    delivered: Option<Transit<Message>>,
}

/// The caches of one run.
#[derive(Default)]
pub(super) struct Drawings {
    /// Least recently used first.
    tables: Vec<(Position, Arc<Table>)>,
    /// The branch of `history`, and the frame before its first step.
    history_start: (usize, usize),
    history: Vec<PastStep>,
}

impl Drawings {
    /// The rows of the shown frame, compared with frame `since`.
    pub fn rows(&mut self, timeline: &Timeline<Erased>, info: &ProtocolInfo, since: usize) -> Vec<RowDrawings> {
        let (position, world) = (timeline.position(), timeline.world());
        let columns = typed_columns(info);
        let now = self.table(timeline, &columns, position.frame);
        let was = self.table(timeline, &columns, since.min(position.frame));
        let is_shortened = info.loaded.is_some() && !timeline.statuses().iter().any(|status| status.is_broken);
        let entries_max = if is_shortened { PLUGIN_ENTRIES_MAX } else { usize::MAX };
        let (mut rows, mut crashed) = (Vec::new(), 0);
        for ((node, machine), cells) in world.machines().zip(now.iter()) {
            let mut row = RowDrawings::new(node.0);
            let timeouts = machine.timers().filter(|(timer, setting)| !setting.rests() && Erased::is_timeout(timer));
            let first = timeouts
                .min_by_key(|(_, setting)| setting.held_ms.unwrap_or(setting.due_ms.saturating_sub(world.now_ms())));
            row.timeout = first.map(|(timer, _)| Erased::timer_word(&timer, world.roster()));
            let mut before_crash = None;
            if machine.status() == Status::Crashed && crashed < CRASHED_MAX {
                crashed += 1;
                before_crash = last_key(timeline, node).map(|frame| self.table(timeline, &columns, frame - 1));
            }
            for (place, (cell, (column, _))) in cells.iter().zip(&columns).enumerate() {
                let of = |table: &Table| Some(end_of(table.get(node.index())?.get(place)?.as_ref()?, entries_max));
                let mut cell = cell.as_ref().map(|cell| end_of(cell, entries_max));
                keep_committed(cell.as_mut(), before_crash.as_deref().and_then(of));
                let was = of(&was).filter(|was| Some(was) != cell.as_ref());
                if cell.is_some() || was.is_some() {
                    row.cells.push((*column, cell, was));
                }
            }
            rows.push(row);
        }
        rows
    }

    /// The diagrams of the shown frame.
    pub fn diagrams(&mut self, timeline: &Timeline<Erased>, info: &ProtocolInfo) -> Vec<Diagram> {
        if !info.appearance.has_diagrams {
            return Vec::new();
        }
        let world = timeline.world();
        let mut view = RunView::new(world.roster());
        view.nodes.extend(world.machines().filter_map(|(node, _)| showing(world, node)));
        for step in self.history(timeline, info.appearance.history_frames.into()) {
            view.notes.extend(step.notes.iter().filter_map(|note| Some((step.at_ms, step.node?, note))));
            view.messages.extend(step.delivered.as_ref().map(|transit| transit.with(&transit.message)));
        }
        view.messages.extend(world.network().envelopes().filter_map(|envelope| transit(envelope, None)));
        Erased::diagrams(world.rules(), &view)
    }

    fn table(&mut self, timeline: &Timeline<Erased>, columns: &[(usize, &str)], frame: usize) -> Arc<Table> {
        let position = Position { frame, ..timeline.position() };
        let place = self.tables.iter().position(|(cached, _)| *cached == position);
        let table = match place.map(|place| self.tables.remove(place)) {
            Some((_, table)) => table,
            None if position == timeline.position() || columns.is_empty() => Arc::new(draw(timeline.world(), columns)),
            None => Arc::new(draw(cursor_at(timeline, position).world(), columns)),
        };
        if self.tables.len() >= CACHED_MAX {
            self.tables.remove(0);
        }
        self.tables.push((position, Arc::clone(&table)));
        table
    }

    /// At least the last `frames` steps up to the shown frame, or all of them.
    fn history(&mut self, timeline: &Timeline<Erased>, frames: usize) -> &[PastStep] {
        let Position { branch, frame: shown } = timeline.position();
        if frames == 0 {
            return &[];
        }
        let start = shown.saturating_sub(frames) / HISTORY_ALIGNMENT * HISTORY_ALIGNMENT;
        let (known_branch, known_start) = std::mem::replace(&mut self.history_start, (branch, start));
        let outdated = start.checked_sub(known_start).filter(|_| known_branch == branch).unwrap_or(usize::MAX);
        self.history.drain(..outdated.min(self.history.len()));
        let known = start + self.history.len();
        if known < shown {
            let mut cursor = cursor_at(timeline, Position { branch, frame: known });
            for frame in known + 1..=shown {
                timeline.move_cursor(&mut cursor, frame);
                let step = cursor.step().expect("every frame but the first has a step");
                let is_delivery = matches!(step.action, Action::Deliver { .. }) && step.node.is_some();
                let envelope = step.envelope.as_ref().filter(|_| is_delivery);
                let delivered = envelope.and_then(|envelope| transit(envelope, Some(step.at_ms)));
                self.history.push(PastStep {
                    at_ms: step.at_ms,
                    node: step.node,
                    notes: step.notes.clone(),
                    delivered: delivered.map(|transit| transit.with(transit.message.clone())),
                });
            }
        }
        &self.history[..shown - start]
    }
}

/// The indices and ids of the columns whose kind needs a drawing.
pub(super) fn typed_columns(info: &ProtocolInfo) -> Vec<(usize, &'static str)> {
    let styles = info.appearance.columns.iter();
    let typed = styles.filter(|style| matches!(style.kind, CellKind::Tally | CellKind::Sequence | CellKind::Bytes));
    typed.filter_map(|style| Some((info.columns.iter().position(|column| column.id == style.id)?, style.id))).collect()
}

/// A crashed node is drawn as it would start from its disk.
pub(super) fn draw(world: &World<Erased>, columns: &[(usize, &str)]) -> Table {
    let mut table = Table::new();
    for (node, machine) in world.machines() {
        let restored = if columns.is_empty() { None } else { on_disk(world, node, machine) };
        let shown = machine.state().or(restored.as_ref()).and_then(|state| showing_as(world, node, state));
        table.push(columns.iter().map(|(_, id)| Erased::drawing(shown.as_ref()?, id)).collect());
    }
    table
}

/// A drawing with at most this many entries.
fn end_of(drawing: &Drawing, entries_max: usize) -> Drawing {
    let Drawing::Sequence { first, compacted, entries } = drawing else { return drawing.clone() };
    let skipped = entries.len().saturating_sub(entries_max);
    Drawing::Sequence { first: first + skipped as u64, compacted: *compacted, entries: entries[skipped..].to_vec() }
}

/// The node's last key frame up to the shown frame. For a crashed node that is its crash.
fn last_key(timeline: &Timeline<Erased>, node: NodeId) -> Option<usize> {
    let keys = timeline.branch().keys();
    let past = &keys[..keys.partition_point(|key| key.frame <= timeline.position().frame)];
    past.iter().rev().find(|key| key.node == Some(node)).map(|key| key.frame).filter(|frame| *frame > 0)
}

/// The commit index is lost in a crash, but the entries that it covered are no less committed.
fn keep_committed(on_disk: Option<&mut Drawing>, before_crash: Option<Drawing>) {
    let Some(Drawing::Sequence { first, entries, .. }) = on_disk else { return };
    let Some(Drawing::Sequence { first: first_before, entries: before, .. }) = before_crash else { return };
    for (index, entry) in (*first..).zip(entries) {
        let known = index.checked_sub(first_before).and_then(|place| before.get(place as usize));
        entry.is_committed |=
            known.is_some_and(|known| known.is_committed && known.label == entry.label && known.term == entry.term);
    }
}

fn transit(envelope: &Envelope<Message>, delivered_ms: Option<u64>) -> Option<Transit<&Message>> {
    let Envelope { from, to, over, due_ms, content: Payload::Message(message), .. } = envelope else { return None };
    let (arrival_ms, is_delivered) = (delivered_ms.unwrap_or(*due_ms), delivered_ms.is_some());
    Some(Transit { from: *from, to: *to, over: *over, arrival_ms, is_delivered, message })
}

fn cursor_at(timeline: &Timeline<Erased>, position: Position) -> crate::timeline::Cursor<Erased> {
    // `expect` would link the `Debug` of every error into each core.
    let Ok(cursor) = timeline.cursor(position) else { unreachable!("the shown branch exists") };
    cursor
}
