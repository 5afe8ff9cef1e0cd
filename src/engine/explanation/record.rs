//! Replays a run, and keeps of each step what an explanation may need.

use super::Fuel;
use super::failure::{Failure, Test};
use super::witness::Observations;
use crate::collections::{SortedMap, sort_by_key};
use crate::erased::{Erased, Memory, Value};
use crate::model::{Model, Presentation};
use crate::network::{Envelope, Payload, Trap};
use crate::node::{Importance, NodeId};
use crate::scenario::{Judge, Scenario, envelope_kind, showing};
use crate::system_model::{FaultKind, Target};
use crate::timeline::{Cursor, Position, Timeline};
use crate::view::Content;
use crate::world::{Action, Intervention, Step, World};

/// Of the frames before the last this many, only key frames, external actions and answers are kept.
pub(super) const RECORDS_MAX: usize = 20_000;
/// Cells are compared at this many of the last frames, and at this many key frames before those.
pub(super) const WITH_CELLS_MAX: usize = 1_500;
const KEYS_WITH_CELLS_MAX: usize = 200;
/// Takes the place of both for a failure that [is a slow wait](Failure::is_slow_wait).
pub(super) const SLOW_WITH_CELLS_MAX: usize = 100;
/// A rerun can start before each of this many of the last scripted actions.
const FORKS_MAX: usize = 64;

/// What kind of event a step is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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

/// The faults of the network that are in force.
#[derive(Clone, Default)]
pub(super) struct NetworkFaults {
    pub cuts: Vec<(NodeId, NodeId)>,
    pub traps: Vec<Trap<Value>>,
}

#[derive(Clone)]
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
    /// Whether it changes a cell that is declared to survive a crash.
    pub changes_durable_cell: bool,
    /// The state after it, if it has notes. Their phrases may name values from it.
    pub state: Option<Memory>,
    /// After a fault or a repair; otherwise empty.
    pub network: NetworkFaults,
    /// The column that shows its node's members, if it changes them. It may be hidden, and so not be among `changes`.
    pub members_column: Option<usize>,
}

impl Record {
    pub fn changes(&self) -> &[Change] {
        self.changes.as_deref().unwrap_or_default()
    }

    pub fn change_of(&self, column: usize) -> Option<&Change> {
        self.changes().iter().find(|change| change.column == column)
    }

    /// Whether it changes this cell.
    pub fn writes(&self, (node, column): (NodeId, usize)) -> bool {
        self.step.node == Some(node) && self.change_of(column).is_some()
    }

    /// The term of its node after it; 0 in a protocol without terms.
    pub fn term(&self) -> u64 {
        self.step.key_fields.1.map_or(0, |fields| fields.term)
    }

    pub fn changes_members(&self) -> bool {
        let (before, after) = self.step.key_fields;
        before.zip(after).is_some_and(|(before, after)| before.members != after.members)
    }

    pub fn is_outside(&self) -> bool {
        matches!(self.kind, Kind::Fault | Kind::Repair)
    }

    /// The node that takes the step, or that the fault affects.
    pub fn node(&self) -> Option<NodeId> {
        node_of(&self.step)
    }

    /// Whether its node is down after it.
    pub fn stops_node(&self) -> bool {
        self.step.is_cut_short || self.step.action.fault_kind().is_some_and(FaultKind::stops_node)
    }

    /// The notes that are more than bookkeeping.
    pub fn notes(&self) -> impl Iterator<Item = &Value> {
        self.step.notes.iter().filter(|note| Erased::importance(note) != Some(Importance::Trivial))
    }

    pub fn note_kinds(&self) -> Vec<&'static str> {
        self.notes().map(Erased::note_kind).collect()
    }

    /// Whether it answers the request of an earlier step, of which there is nothing else to say.
    pub fn answers(&self, earlier: &Self) -> bool {
        let Action::Request { node, request } = &earlier.step.action else { return false };
        self.frame > earlier.frame
            && earlier.notes().next().is_none()
            && self.step.node == Some(*node)
            && self.step.replies.iter().any(|(it, _)| it == request)
    }

    /// The frame that sent the message that it handled.
    pub fn sender_frame(&self) -> Option<usize> {
        let envelope = self.step.envelope.as_ref()?;
        (self.kind == Kind::Step).then_some(envelope.sent_frame as usize)
    }

    /// The kind and the sender of the message that it handled, unless that only opens or closes a connection.
    pub fn received(&self) -> Option<(&'static str, NodeId)> {
        let envelope = self.step.envelope.as_ref()?;
        let is_handled = self.step.node.is_some() && matches!(envelope.content, Payload::Message(_));
        is_handled.then(|| (envelope_kind::<Erased>(envelope), envelope.from))
    }

    /// Whether the same node handles the same action in both, or the same kind of message from the same sender.
    pub fn has_input_of(&self, other: &Self) -> bool {
        let origin = |record: &Self| record.step.envelope.as_ref().map(|it| (it.from, envelope_kind::<Erased>(it)));
        self.step.node == other.step.node
            && match (&self.step.action, &other.step.action) {
                (Action::Deliver { .. }, Action::Deliver { .. }) => origin(self) == origin(other),
                (own, its) => own == its,
            }
    }
}

/// The node that takes a step, or that its fault affects.
pub(super) fn node_of(step: &Step<Erased>) -> Option<NodeId> {
    if step.action.target() == Some(Target::Status) { step.action.subject() } else { step.node }
}

pub(super) fn kind_of(action: &Action<Erased>, world: &World<Erased>) -> Kind {
    match (action.intervention(world.disk_ms()), action) {
        // A setting may be what breaks a run.
        (Some(Intervention::Fault | Intervention::Setting), _) => Kind::Fault,
        (Some(Intervention::Repair), _) => Kind::Repair,
        (None, Action::Deliver { .. } | Action::Fire { .. } | Action::Flush { .. }) => Kind::Step,
        (None, Action::Request { .. }) => Kind::Request,
        (None, Action::Spawn { .. }) => Kind::Start,
        (None, _) => Kind::Silent,
    }
}

/// Makes the records of one run. It remembers the cells of each crashed node, so that a restart shows what was lost.
#[derive(Clone, Default)]
pub(super) struct Recorder {
    before_crash: SortedMap<NodeId, Vec<Content>>,
}

impl Recorder {
    /// The record of the step that led to the cursor's frame. Its cells are compared if the world `before` it is given.
    pub fn record(&mut self, before: Option<&World<Erased>>, here: &Cursor<Erased>, failure: &Failure) -> Record {
        let step = here.step().expect("only frame 0 has no step");
        let world = here.world();
        let mut record = Record {
            frame: here.position().frame,
            step: step.clone(),
            kind: kind_of(&step.action, world),
            is_ordered: false,
            sent: sent_by(step, world),
            changes: None,
            changes_durable_cell: false,
            state: None,
            network: NetworkFaults::default(),
            members_column: None,
        };
        if record.notes().any(|note| Erased::importance(note) != Some(Importance::Routine)) {
            record.state = step.node.and_then(|node| world.machine(node)?.state().cloned());
        }
        if record.is_outside() {
            record.network.cuts = world.network().cuts().collect();
            record.network.traps = world.network().traps().to_vec();
        }
        let node = record.node();
        let before_crash = step.node.and_then(|node| self.before_crash.remove(&node));
        let Some(before) = before else { return record };
        let was = node.and_then(|node| cells(before, node, failure)).or(before_crash);
        let mut changes = Vec::new();
        if let Some((node, was)) = node.zip(was) {
            match cells(world, node, failure) {
                Some(now) => changes = differences(was, now),
                // The cells of a step that was cut short are not known.
                None if step.is_cut_short => {}
                None => _ = self.before_crash.insert(node, was),
            }
        }
        record.changes_durable_cell = changes.iter().any(|change| failure.info.columns[change.column].is_durable);
        record.changes = Some(changes);
        if let Some(node) = step.node.filter(|_| record.changes_members()) {
            record.members_column = members_column(before, world, node, failure);
        }
        record
    }
}

/// What a step sent, whether it was lost or not.
pub(super) fn sent_in<'a>(
    step: &'a Step<Erased>,
    world: &'a World<Erased>,
) -> impl Iterator<Item = &'a Envelope<Value>> {
    let posted = step.posted.iter().filter_map(|id| world.network().envelope(*id));
    let lost = step.lost.iter().map(|(envelope, _)| envelope).filter(|envelope| envelope.sent_frame == step.frame);
    posted.chain(lost).filter(|it| Some(it.from) == step.node && !matches!(it.content, Payload::Accept))
}

pub(super) fn sent_by(step: &Step<Erased>, world: &World<Erased>) -> Vec<(&'static str, NodeId)> {
    let mut sent: Vec<_> = sent_in(step, world).map(|it| (envelope_kind::<Erased>(it), it.to)).collect();
    sort_by_key(&mut sent, |(_, to)| *to);
    sent
}

/// The first column with a list of nodes that differs between the worlds before and after a change of members.
fn members_column(before: &World<Erased>, after: &World<Erased>, node: NodeId, failure: &Failure) -> Option<usize> {
    let (before, after) = showing(before, node).zip(showing(after, node))?;
    (0..failure.info.columns.len()).find(|column| {
        let now = Erased::cell(&after, *column);
        now.values.len() > 1 && failure.is_of_nodes(&now) && now != Erased::cell(&before, *column)
    })
}

/// The cells of a running node. A column that is hidden by default is left empty, unless it shows the failure.
fn cells(world: &World<Erased>, node: NodeId, failure: &Failure) -> Option<Vec<Content>> {
    let view = showing(world, node)?;
    let mut cells = Vec::new();
    for (index, column) in failure.info.columns.iter().enumerate() {
        let is_shown = !column.is_detail || failure.is_about(index);
        cells.push(if is_shown { Erased::cell(&view, index) } else { Content::default() });
    }
    Some(cells)
}

fn differences(was: Vec<Content>, now: Vec<Content>) -> Vec<Change> {
    let changes = was.into_iter().zip(now).enumerate().map(|(column, (was, now))| Change { column, was, now });
    changes.filter(|change| change.was.text != change.now.text).collect()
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
    /// The last is that of the failure's frame.
    pub records: Vec<Record>,
    /// From this index on, no step lacks a record, so counts are exact.
    pub complete_from: usize,
    /// Frame 0, then the frames before scripted actions.
    pub forks: Vec<Fork>,
    pub observations: Observations,
}

/// The index of a frame's record.
pub(super) fn index_of(records: &[Record], frame: usize) -> Option<usize> {
    records.binary_search_by_key(&frame, |record| record.frame).ok()
}

/// The record of a frame that a statement names.
pub(super) fn record_at(records: &[Record], frame: usize) -> &Record {
    &records[index_of(records, frame).expect("statements are made from records")]
}

pub(super) async fn replay(scenario: &Scenario, timeline: &Timeline<Erased>, failure: &Failure, fuel: &Fuel) -> Past {
    let mut alone = scenario.clone();
    alone.expectations.retain(|other| matches!(&failure.test, Test::Assertion(failed) if failed == other));
    let cursor = timeline.cursor(Position { frame: 0, ..timeline.position() }).expect("the current branch exists");
    let mut observations = Observations::new(cursor.seen().clone());
    let mut here = Fork { cursor, judge: Judge::new(&alone), recorder: Recorder::default() };
    let mut forks = vec![here.clone()];
    let mut records = Vec::new();
    let keys = timeline.branch().keys();
    let limit = |usual: usize| if failure.is_slow_wait() { SLOW_WITH_CELLS_MAX } else { usual };
    let cells_from = failure.frame.saturating_sub(limit(WITH_CELLS_MAX));
    let first_key = keys.partition_point(|key| key.frame < cells_from).saturating_sub(limit(KEYS_WITH_CELLS_MAX));
    here.cursor.keep_observations(true);
    for frame in 1..=failure.frame {
        fuel.spend().await;
        let ordered = timeline.entry(frame).filter(|entry| entry.line.is_some());
        let line = ordered.and_then(|entry| scenario.line_of(entry.line.as_ref()?, frame));
        let is_founding = line == Some(scenario.nodes_line)
            && ordered.is_some_and(|entry| matches!(entry.action, Action::Spawn { .. }));
        if ordered.is_some() && !is_founding {
            if forks.len() > FORKS_MAX {
                forks.remove(1);
            }
            let mut fork = here.clone();
            fork.cursor.keep_observations(false);
            forks.push(fork);
        }
        let key = keys.binary_search_by_key(&frame, |key| key.frame).ok();
        let has_cells = frame >= cells_from || key.is_some_and(|key| key >= first_key);
        let before = has_cells.then(|| here.cursor.world().clone());
        timeline.move_cursor(&mut here.cursor, frame);
        here.judge.see(&here.cursor);
        observations.add(&here.cursor);
        let has_answered = here.cursor.step().is_some_and(|step| !step.replies.is_empty());
        if key.is_some() || ordered.is_some() || has_answered || frame + RECORDS_MAX > failure.frame {
            let mut record = here.recorder.record(before.as_ref(), &here.cursor, failure);
            record.is_ordered = ordered.is_some();
            if is_founding {
                record.kind = Kind::Silent;
            }
            records.push(record);
        }
    }
    let complete_from = records.len().saturating_sub(RECORDS_MAX);
    Past { records, complete_from, forks, observations }
}
