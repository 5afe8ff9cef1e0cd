//! Follows values through a plug-in's messages and cells. Its notes may be few, so this is how its mistakes show: a
//! node acts on a message that is behind its own state, or holds a value that some earlier step made up.

use super::failure::Failure;
use super::fields::{Field, cell_parts, is_lower, is_number};
use super::record::{Change, Kind, Record, index_of};
use crate::view::{CellKind, Content};

/// The number of steps that act on outdated messages that are proposed.
const OUTDATED_MAX: usize = 2;
/// A node that handles one kind of input more often than this does so periodically.
const OCCASIONAL_MAX: usize = 3;

/// What a run shows about the meaning of a plug-in's columns.
pub(super) struct Dataflow<'a> {
    pub records: &'a [Record],
    pub failure: &'a Failure,
    /// The columns that take their value from a field of the same name, as a term does.
    adopted: Vec<usize>,
    /// The first column of data that is copied from node to node, such as a log.
    pub replicated: Option<usize>,
}

impl<'a> Dataflow<'a> {
    pub fn new(records: &'a [Record], failure: &'a Failure) -> Self {
        let mut flow = Self { records, failure, adopted: Vec::new(), replicated: None };
        for record in records {
            for field in &record.fields {
                let change = flow.namesake(field).and_then(|column| record.change_of(column));
                if let Some(change) = change.filter(|change| cell_parts(&change.now) == field.parts())
                    && !flow.adopted.contains(&change.column)
                {
                    flow.adopted.push(change.column);
                }
            }
        }
        let role = failure.column_of(CellKind::Role);
        let mut columns = (0..failure.info.columns.len()).filter(|column| Some(*column) != role);
        flow.replicated = columns.find(|column| flow.is_replicated(*column));
        flow
    }

    /// The steps of the plug-in whose cells are known, with their indices.
    fn steps(&self) -> impl DoubleEndedIterator<Item = (usize, &'a Record)> + use<'a> {
        self.records.iter().enumerate().filter(|(_, record)| record.world.is_some() && record.step.node.is_some())
    }

    fn is_replicated(&self, column: usize) -> bool {
        let mut written: Vec<(&Record, &Content)> = Vec::new();
        for (_, record) in self.steps().filter(|(_, record)| !record.is_outside()) {
            let Some(Change { now, .. }) = record.change_of(column).filter(|it| self.is_data(&it.now)) else {
                continue;
            };
            let is_elsewhere =
                written.iter().any(|(other, value)| other.step.node != record.step.node && *value == now);
            if is_elsewhere && record.received().is_some() {
                return true;
            }
            written.push((record, now));
        }
        false
    }

    /// Whether a cell holds more than a role, a counter, a flag, or something about each node.
    fn is_data(&self, cell: &Content) -> bool {
        let is_datum = match cell_parts(cell)[..] {
            [] => false,
            [only] => !is_number(only) && only.parse::<bool>().is_err(),
            _ => true,
        };
        is_datum && cell.tone.is_empty() && !self.failure.is_of_nodes(cell)
    }

    /// The column that has the name of a field.
    pub fn namesake(&self, field: &Field) -> Option<usize> {
        self.failure.info.columns.iter().position(|column| column.id.eq_ignore_ascii_case(&field.name))
    }

    /// The column that the receiver can compare a field with. A sequence number, say, is the sender's own, and means
    /// something to the receiver only in a reply.
    pub fn counterpart(&self, record: &Record, field: &Field) -> Option<usize> {
        self.namesake(field).filter(|column| self.request_of(record).is_some() || self.adopted.contains(column))
    }

    /// If a step handles a reply, the step that handled its request.
    fn request_of(&self, record: &Record) -> Option<&'a Record> {
        let sender = &self.records[index_of(self.records, record.sender_frame()?)?];
        sender.received().filter(|(_, asker)| Some(*asker) == record.step.node).map(|_| sender)
    }

    /// The last steps that change their node's state for a message that is behind that state.
    pub fn outdated(&self) -> Vec<usize> {
        let is_behind = |record: &Record, field: &Field| {
            let own = self.counterpart(record, field).and_then(|column| record.cell_before(column));
            // What a reply has beyond the fields of its request is the sender's own state, which may well be behind.
            let is_asked = |request: &Record| request.fields.iter().any(|its| its.name == field.name);
            self.request_of(record).is_none_or(is_asked)
                && own.is_some_and(|own| is_lower(&field.parts(), &cell_parts(&own)))
        };
        let steps = self.steps().rev().filter(|(_, record)| !record.changes().is_empty());
        let outdated = steps.filter(|(_, record)| record.fields.iter().any(|it| is_behind(record, it)));
        outdated.map(|(index, _)| index).take(OUTDATED_MAX).collect()
    }

    /// The steps that made up the lists and tuples that a step receives, holds or replaces: the proposal of a block, the
    /// append of an entry, the choice of a tag.
    pub fn origins(&self, index: usize) -> Vec<usize> {
        let record = &self.records[index];
        let mut origins = Vec::new();
        for column in (0..self.failure.info.columns.len()).filter(|column| self.holds_lists(*column)) {
            for cell in [record.cell(column), record.cell_before(column)].iter().flatten() {
                origins.extend(self.origin(&cell_parts(cell), Some(column)));
            }
        }
        for field in record.fields.iter().filter(|field| field.is_compound()) {
            origins.extend(self.origin(&field.parts(), None));
        }
        origins
    }

    /// The noted steps that gave the nodes of the last two witnesses the roles in which they act.
    pub fn promotions(&self, witnesses: &[usize]) -> Vec<usize> {
        let promotion = |witness: &usize| {
            let role = (self.records[*witness].step.node?, self.failure.column_of(CellKind::Role)?);
            let index = self.records[..=*witness].iter().rposition(|record| record.writes(role))?;
            self.records[index].notes().next().map(|_| index)
        };
        witnesses.iter().rev().take(2).filter_map(promotion).collect()
    }

    /// Whether a step that rolls a cell back is more than a periodic reset, such as that of a lease by a heartbeat.
    pub fn is_loss(&self, index: usize) -> bool {
        let record = &self.records[index];
        let is_lost = |change: &Change| self.replicated == Some(change.column) || change.goes_back();
        record.world.is_none()
            || record.changes().iter().any(is_lost)
            || self.records.iter().filter(|other| other.has_input_of(record)).count() <= OCCASIONAL_MAX
    }

    /// Whether a column holds lists or tuples that start with a number. One that was never empty or longer is a counter.
    fn holds_lists(&self, column: usize) -> bool {
        self.steps().filter_map(|(_, record)| record.change_of(column)).any(|Change { was, now, .. }| {
            let parts = cell_parts(now);
            parts.first().is_some_and(|first| is_number(first)) && (parts.len() > 1 || was.values.is_empty())
        })
    }

    /// The first step that sends a value, or writes it into this column or the replicated one. An initial value has none.
    fn origin(&self, value: &[&str], column: Option<usize>) -> Option<usize> {
        let columns = || column.into_iter().chain(self.replicated);
        let is_value = |cell: &Content| !value.is_empty() && cell_parts(cell) == value;
        let writes = |record: &Record| columns().filter_map(|it| record.change_of(it)).any(|it| is_value(&it.now));
        let writer = self.steps().find(|(_, record)| record.kind != Kind::Repair && writes(record));
        let carries = |field: &Field| !value.is_empty() && field.is_compound() && field.parts() == value;
        let receivers = self.steps().filter(|(_, record)| record.fields.iter().any(carries));
        let senders = receivers.filter_map(|(_, record)| index_of(self.records, record.sender_frame()?));
        let first = senders.chain(writer.map(|(index, _)| index)).min()?;
        let is_initial = columns().filter_map(|it| self.records[first].cell_before(it)).any(|cell| is_value(&cell));
        (!is_initial).then_some(first)
    }
}
