//! Adds to a plug-in's step what its notes leave unsaid: the fields of its messages, and the cells that matter.

use super::acts::{Telling, change_act, is_bare, shown_cell};
use super::dataflow::Dataflow;
use super::fields::{self, Field, cell_parts, is_lower, is_number, parts};
use super::record::{Change, Kind, Record};
use super::statement::{Act, StepFacts};
use crate::collections::sort_by_key;
use crate::erased::Erased;
use crate::model::{Model, Presentation};
use crate::node::NodeId;
use crate::view::Content;

/// A longer value does not fit into a sentence.
const VALUE_CHARS_MAX: usize = 24;
/// The number of fields of one message, and of changed cells of a step without notes, that a line names.
const FIELDS_MAX: usize = 4;
const CHANGES_MAX: usize = 3;
/// The number of a node's entries that a line names.
const ENTRIES_MAX: usize = 2;

/// Adds them to the facts of a step. Those of a compiled protocol stay as they are.
pub(super) fn add(facts: &mut StepFacts, record: &Record, flow: &Dataflow<'_>, telling: Telling) {
    let Some(node) = record.step.node.filter(|_| record.world.is_some() && !record.step.is_cut_short) else { return };
    if !matches!(record.kind, Kind::Step | Kind::Request) {
        return;
    }
    let mut step = Specifics { record, flow, telling, said: said(facts, record, node, flow), changes: Vec::new() };
    step.changes = step.choose_changes();
    let received = step.received();
    let kept = step.kept(&received);
    let entries = step.entries();
    let acts = &mut facts.acts;
    for act in acts.iter_mut() {
        if let Act::Sends { kind, to, fields } = act {
            *fields = step.sent(kind, to, &received);
        }
    }
    if let Some((kind, from)) = record.received().filter(|_| !received.is_empty()) {
        acts.retain(|act| !matches!(act, Act::Receives { .. }));
        acts.insert(0, Act::Receives { kind, from, fields: received });
    }
    if !step.changes.is_empty() || !entries.is_empty() {
        acts.retain(|act| !matches!(act, Act::Changes { .. }));
    }
    acts.extend(step.changes.into_iter().map(change_act));
    acts.extend(entries);
    acts.extend(kept);
}

/// The plug-in's own words in the notes and answers that the line tells.
fn said(facts: &StepFacts, record: &Record, node: NodeId, flow: &Dataflow<'_>) -> String {
    let words = |act: &Act| match act {
        Act::Note { index, .. } => Some(Erased::explain(&record.step.notes[*index], node, &flow.failure.names)),
        Act::Answers { index } => Some(record.step.replies[*index].1.text().to_owned()),
        _ => None,
    };
    facts.acts.iter().filter_map(words).collect::<Vec<_>>().join(" ")
}

fn is_short(text: &str) -> bool {
    text.chars().count() <= VALUE_CHARS_MAX
}

struct Specifics<'a> {
    record: &'a Record,
    flow: &'a Dataflow<'a>,
    telling: Telling,
    said: String,
    /// The changes that the line tells.
    changes: Vec<&'a Change>,
}

impl<'a> Specifics<'a> {
    fn is_said(&self, value: &[&str]) -> bool {
        let said = parts(&self.said);
        !value.is_empty() && value.iter().all(|part| said.contains(part))
    }

    /// A step with notes gets the cell that it takes back, or else the data that they do not give. Any other step gets
    /// these first, and then its other cells.
    fn choose_changes(&self) -> Vec<&'a Change> {
        let (record, flow) = (self.record, self.flow);
        let is_replicated = |change: &Change| flow.replicated == Some(change.column);
        let mut changes: Vec<&Change> = record.changes().iter().collect();
        changes.retain(|change| is_short(&change.was.text) && is_short(&change.now.text));
        sort_by_key(&mut changes, |it| (!it.goes_back(), !flow.failure.is_about(it.column), !is_replicated(it)));
        if is_bare(record, flow.failure) {
            changes.retain(|it| is_replicated(it) || flow.failure.is_about(it.column) || !self.is_bookkeeping(it));
            changes.truncate(CHANGES_MAX);
            // The phrase of a loss ends in a clause, so it comes last.
            sort_by_key(&mut changes, |change| change.now.values.is_empty());
        } else {
            // An author who ranks the notes has said what matters.
            let is_ranked = record.step.notes.iter().any(|note| Erased::importance(note).is_some());
            let is_unsaid = |change: &Change| !is_ranked && !self.is_said(&cell_parts(&change.now));
            changes.retain(|change| change.goes_back() || (is_replicated(change) && is_unsaid(change)));
            changes.truncate(1);
        }
        changes
    }

    /// Whether a cell is cleared, is about other nodes, or numbers the requests.
    fn is_bookkeeping(&self, change: &Change) -> bool {
        let is_counter = |cell: &Content| matches!(cell_parts(cell)[..], [only] if is_number(only));
        change.now.values.is_empty()
            || self.flow.failure.is_of_nodes(&change.now)
            || (self.record.kind == Kind::Request && is_counter(&change.was) && is_counter(&change.now))
    }

    /// Whether the line gives the value of a field in another way. Numbers are often equal by chance, so for them the
    /// name has to agree too.
    fn is_known(&self, field: &Field) -> bool {
        let value = field.parts();
        let has_words = !value.iter().all(|part| is_number(part));
        let is_written = |change: &&Change| {
            let is_distinct = has_words || value.len() > 1 || self.flow.namesake(field) == Some(change.column);
            is_distinct && cell_parts(&change.now) == value
        };
        let is_in_notes = self.is_said(&value) && (has_words || self.is_said(&[&field.name]));
        !value.is_empty() && (is_in_notes || self.changes.iter().any(is_written))
    }

    /// The fields of the message that tell it from what the reader expects.
    fn received(&self) -> Vec<Field> {
        let Self { record, flow, .. } = *self;
        let own = |field: &Field| flow.counterpart(record, field).and_then(|column| record.cell_before(column));
        let kind = |record: &Record| record.received().map(|(kind, _)| kind);
        let varies = |field: &Field| {
            let mut others =
                flow.records.iter().filter(|other| !other.fields.is_empty() && kind(other) == kind(record));
            others.any(|other| !other.fields.contains(field))
        };
        let is_notable = |field: &Field| {
            let own = own(field);
            let own = own.as_ref().map(cell_parts);
            let is_behind = own.as_ref().is_some_and(|own| is_lower(&field.parts(), own));
            let stands_out = field.value != "0" && (is_behind || varies(field));
            own != Some(field.parts()) && (self.telling == Telling::Full || stands_out)
        };
        let mut fields = record.fields.clone();
        fields.retain(is_notable);
        self.best(fields)
    }

    /// The fields that all these receivers get. An answer to the sender is told where it arrives.
    fn sent(&self, kind: &str, to: &[NodeId], received: &[Field]) -> Vec<Field> {
        let record = self.record;
        if record.received().is_some_and(|(_, from)| to == [from]) {
            return Vec::new();
        }
        let all: Vec<Vec<Field>> = record.envelopes(kind).into_iter().map(fields::of).collect();
        let mut fields = all.first().cloned().unwrap_or_default();
        fields.retain(|field| !received.contains(field) && all.iter().all(|other| other.contains(field)));
        self.best(fields)
    }

    /// Those that are news, in their order. If they are too many, lists and the fields with a column stay.
    fn best(&self, mut fields: Vec<Field>) -> Vec<Field> {
        fields.retain(|it| is_short(&it.name) && is_short(&it.value) && it.value != "true" && !self.is_known(it));
        let mut ranked = fields.clone();
        sort_by_key(&mut ranked, |field| (!field.is_compound(), self.flow.namesake(field).is_none()));
        ranked.truncate(FIELDS_MAX);
        fields.retain(|field| ranked.contains(field));
        fields
    }

    /// The first cell that differs from its field in the message, and stays as it is.
    fn kept(&self, received: &[Field]) -> Option<Act> {
        let record = self.record;
        received.iter().find_map(|field| {
            let column = self.flow.counterpart(record, field).filter(|column| record.change_of(*column).is_none())?;
            let text = shown_cell(&record.cell(column)?);
            (!text.is_empty() && is_short(&text)).then_some(Act::Keeps { column, text })
        })
    }

    /// The entries of long cells that a step changes, if it does nothing else. Otherwise what a decisive step newly
    /// believes about the sender, unless the message says so.
    fn entries(&self) -> Vec<Act> {
        let Self { record, flow, .. } = *self;
        let mut entries: Vec<Entry<'_>> = record.changes().iter().flat_map(changed_entries).collect();
        let is_silent = record.step.notes.is_empty() && record.step.replies.is_empty() && record.sent.is_empty();
        if !is_silent || !self.changes.is_empty() {
            let sender = record.received().map(|(_, from)| flow.failure.names.name(from));
            entries.retain(|it| Some(it.key) == sender && is_number(it.was) && is_number(it.now));
            let is_carried = |entry: &Entry<'_>| record.fields.iter().any(|field| field.value == entry.now);
            if self.telling == Telling::Brief || record.fields.is_empty() || entries.iter().any(is_carried) {
                return Vec::new();
            }
        }
        let act = |Entry { column, key, was, now }: Entry<'_>| Act::ChangesEntry {
            column,
            key: key.to_owned(),
            was: was.to_owned(),
            now: now.to_owned(),
        };
        entries.into_iter().take(ENTRIES_MAX).map(act).collect()
    }
}

/// An entry that changes in a cell whose values have the form `KEY:VALUE`.
struct Entry<'a> {
    column: usize,
    key: &'a str,
    was: &'a str,
    now: &'a str,
}

fn changed_entries(change: &Change) -> Vec<Entry<'_>> {
    let mut entries = Vec::new();
    for (key, now) in change.now.values.iter().filter_map(|value| value.split_once(':')) {
        let mut before = change.was.values.iter().filter_map(|value| value.split_once(':')).filter(|it| it.0 == key);
        // A key that is a number, or that occurs twice, is rather the first part of a tuple in a list.
        if let (Some((_, was)), None) = (before.next(), before.next())
            && was != now
            && !is_number(key)
            && [key, was, now].into_iter().all(is_short)
        {
            entries.push(Entry { column: change.column, key, was, now });
        }
    }
    entries
}
