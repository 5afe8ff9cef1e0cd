//! Replays a run, and keeps of each step what an explanation may need.

use super::Fuel;
use super::failure::{Failure, Test};
use crate::collections::SortedMap;
use crate::erased::{Erased, Value};
use crate::model::{Model, Presentation};
use crate::network::Payload;
use crate::node::{Importance, NodeId};
use crate::scenario::{Judge, Scenario, envelope_kind, showing};
use crate::timeline::{Cursor, Position, Timeline};
use crate::view::Content;
use crate::world::{Action, CLOCK_NOMINAL, Step, World};

/// Of the frames before the last this many, only key frames and external actions are kept.
pub(super) const RECORDS_MAX: usize = 20_000;
/// Cells are compared at this many of the last frames, and at so many key frames before those.
pub(super) const WITH_CELLS_MAX: usize = 1_500;
const KEYS_WITH_CELLS_MAX: usize = 200;
/// A rerun can start before each of this many of the last scripted actions.
const FORKS_MAX: usize = 64;

/// What kind of event a step is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// A node handles a message, a timer or a flush.
    Step,
    Request,
    Start,
    Fault,
    Repair,
    /// Nothing that a reader needs to know.
    Silent,
}

/// A cell that a step changed.
#[derive(Clone, PartialEq)]
pub(super) struct Change {
    pub column: usize,
    pub was: Content,
    pub now: Content,
}

pub(super) struct Record {
    pub frame: usize,
    pub step: Step<Erased>,
    pub kind: Kind,
    /// Whether a script or the user ordered it.
    pub is_ordered: bool,
    /// The kinds and receivers of the messages that it sent, whether they were lost or not.
    pub sent: Vec<(&'static str, NodeId)>,
    /// `None` if the cells were not compared.
    pub changes: Option<Vec<Change>>,
}

impl Record {
    pub fn changes(&self) -> &[Change] {
        self.changes.as_deref().unwrap_or_default()
    }

    pub fn is_outside(&self) -> bool {
        matches!(self.kind, Kind::Fault | Kind::Repair)
    }

    /// The node that takes the step, or that the fault strikes.
    pub fn node(&self) -> Option<NodeId> {
        match self.step.action {
            Action::Crash { node, .. }
            | Action::Wipe { node }
            | Action::Leave { node }
            | Action::Pause { node }
            | Action::Resume { node } => Some(node),
            _ => self.step.node,
        }
    }

    /// The notes that are more than bookkeeping.
    pub fn notes(&self) -> impl Iterator<Item = &Value> {
        self.step.notes.iter().filter(|note| Erased::importance(note) != Some(Importance::Trivial))
    }

    /// The frame that sent the message that it handled.
    pub fn sender_frame(&self) -> Option<usize> {
        let envelope = self.step.envelope.as_ref().filter(|_| self.kind == Kind::Step)?;
        usize::try_from(envelope.sent_frame).ok()
    }

    /// The kind and the sender of the message that it handled, unless that only opens or closes a connection.
    pub fn received(&self) -> Option<(&'static str, NodeId)> {
        let envelope = self.step.envelope.as_ref().filter(|it| matches!(it.content, Payload::Message(_)))?;
        Some((envelope_kind::<Erased>(envelope), envelope.from)).filter(|_| self.step.node.is_some())
    }
}

fn kind_of(step: &Step<Erased>, world: &World<Erased>) -> Kind {
    match &step.action {
        Action::Deliver { .. } | Action::Fire { .. } | Action::Flush { .. } => Kind::Step,
        Action::Request { .. } => Kind::Request,
        Action::Spawn { .. } => Kind::Start,
        Action::Befall | Action::Skip { .. } | Action::Repeat { .. } | Action::Cancel { .. } => Kind::Silent,
        Action::Restart { .. }
        | Action::Start { .. }
        | Action::Untrap { .. }
        | Action::Spare { .. }
        | Action::Calm
        | Action::Resume { .. }
        | Action::Heal { .. }
        | Action::Merge
        | Action::Release { .. }
        | Action::Clock { speed: CLOCK_NOMINAL, .. } => Kind::Repair,
        // As on the timeline, one node's disk is slow only if it is slower than the others.
        Action::Disk { node, latency_ms } if latency_ms.unwrap_or(0) <= node.map_or(0, |_| world.disk_ms()) => {
            Kind::Repair
        }
        Action::Link { settings, .. } if settings.is_empty() => Kind::Repair,
        _ => Kind::Fault,
    }
}

/// Follows the cells of each node from step to step. A crash does not clear them, so a restart shows what was lost.
#[derive(Clone, Default)]
pub(super) struct Recorder(SortedMap<NodeId, Vec<Content>>);

impl Recorder {
    /// The record of the step that led to the cursor's frame.
    pub fn record(&mut self, here: &Cursor<Erased>, failure: &Failure, has_cells: bool) -> Option<Record> {
        let (step, world) = (here.step()?, here.world());
        let posted = step.posted.iter().filter_map(|id| world.network().envelope(*id));
        let lost = step.lost.iter().map(|(envelope, _)| envelope).filter(|envelope| envelope.sent_frame == step.frame);
        let messages = posted.chain(lost).filter(|it| step.node.is_some() && !matches!(it.content, Payload::Accept));
        let mut sent: Vec<_> = messages.map(|envelope| (envelope_kind::<Erased>(envelope), envelope.to)).collect();
        crate::collections::sort_by_key(&mut sent, |(_, to)| *to);
        let mut changes = has_cells.then(Vec::new);
        if let (Some(changes), Some(view)) = (&mut changes, step.node.and_then(|node| showing(world, node))) {
            let cell = |(index, column): (usize, &crate::view::ColumnInfo)| {
                if column.is_detail && !failure.is_about(index) {
                    Content::default()
                } else {
                    Erased::cell(&view, index)
                }
            };
            let now: Vec<Content> = failure.info.columns.iter().enumerate().map(cell).collect();
            let pairs = self.0.get(&view.me).into_iter().flatten().zip(&now).enumerate();
            for (column, (was, now)) in pairs.filter(|(_, (was, now))| was.text != now.text) {
                changes.push(Change { column, was: was.clone(), now: now.clone() });
            }
            self.0.insert(view.me, now);
        }
        let frame = here.position().frame;
        Some(Record { frame, step: step.clone(), kind: kind_of(step, world), is_ordered: false, sent, changes })
    }
}

/// A frame from which the run can be played again.
#[derive(Clone)]
pub(super) struct Fork {
    pub cursor: Cursor<Erased>,
    /// Judges the failed assertion alone.
    pub judge: Judge,
    pub recorder: Recorder,
}

/// The run up to its failure.
pub(super) struct Past {
    pub records: Vec<Record>,
    /// Frame 0, then the frames before scripted actions.
    pub forks: Vec<Fork>,
}

/// The index of a frame's record.
pub(super) fn index_of(records: &[Record], frame: usize) -> Option<usize> {
    records.binary_search_by_key(&frame, |record| record.frame).ok()
}

pub(super) async fn replay(scenario: &Scenario, timeline: &Timeline<Erased>, failure: &Failure, fuel: &Fuel) -> Past {
    let mut alone = scenario.clone();
    alone.expectations.retain(|other| matches!(&failure.test, Test::Assertion(failed) if failed == other));
    let cursor = timeline.cursor(Position { frame: 0, ..timeline.position() }).expect("the current branch exists");
    let mut here = Fork { cursor, judge: Judge::new(&alone), recorder: Recorder::default() };
    let mut past = Past { records: Vec::new(), forks: vec![here.clone()] };
    let keys = timeline.branch().keys();
    let exact_from = failure.frame.saturating_sub(WITH_CELLS_MAX);
    let first_key = keys.partition_point(|key| key.frame < exact_from).saturating_sub(KEYS_WITH_CELLS_MAX);
    for frame in 1..=failure.frame {
        fuel.spend().await;
        let entry = timeline.entry(frame).filter(|entry| entry.line.is_some());
        if entry.is_some_and(|entry| entry.at_ms > 0 || !matches!(entry.action, Action::Spawn { .. })) {
            if past.forks.len() > FORKS_MAX {
                past.forks.remove(1);
            }
            past.forks.push(here.clone());
        }
        timeline.move_cursor(&mut here.cursor, frame);
        here.judge.see(&here.cursor);
        let key = keys.binary_search_by_key(&frame, |key| key.frame).ok();
        if key.is_some() || entry.is_some() || frame + RECORDS_MAX > failure.frame {
            let has_cells = frame >= exact_from || key.is_some_and(|key| key >= first_key);
            let Some(mut record) = here.recorder.record(&here.cursor, failure, has_cells) else { continue };
            record.is_ordered = entry.is_some();
            let line = entry.and_then(|entry| scenario.line_of(entry.line.as_ref()?, frame));
            if record.kind == Kind::Start && line == Some(scenario.nodes_line) {
                record.kind = Kind::Silent;
            }
            past.records.push(record);
        }
    }
    past
}
