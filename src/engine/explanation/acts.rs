//! Picks the [`Act`]s that describe a step: its notes and answers, or else its input, its messages and its cells.

use std::cmp::Reverse;

use super::failure::Failure;
use super::record::{Change, Kind, Record};
use super::statement::{Act, Difference, StepFacts};
use crate::collections::sort_by_key;
use crate::erased::{Erased, Value};
use crate::lab::caption::phrase_of;
use crate::model::{Model, Presentation};
use crate::node::{AnswerKind, Importance, NodeId};
use crate::system_model::FaultKind;
use crate::view::{Content, Tense, Voice};
use crate::world::Action;

/// The number of cells of one step that a sentence names.
const CHANGES_MAX: usize = 2;
/// A longer cell does not fit into a sentence.
const CELL_CHARS_MAX: usize = 16;

/// How much of a step to describe.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Verbosity {
    Brief,
    /// For a witness, the turning point and the failure, where any note may be the one that matters.
    Full,
}

impl Verbosity {
    fn notes_max(self, kind: Kind) -> usize {
        match (self, kind) {
            (Self::Brief, Kind::Step) => 2,
            (Self::Brief, _) => 1,
            (Self::Full, _) => 4,
        }
    }

    fn answers_max(self) -> usize {
        if self == Self::Full { 3 } else { 1 }
    }
}

/// What a fault is called when faults are counted; `None` for any other action, such as a change of a parameter.
pub(super) fn fault_noun(action: &Action<Erased>) -> Option<&'static str> {
    let kind = match action {
        Action::Settings { settings } => return fault_noun(settings.first()?),
        Action::Network { .. } => FaultKind::Link,
        // One that ends at once only repairs all faults, as in the scripts of `swarm`.
        Action::Chaos { for_ms: ..2, .. } => return None,
        Action::Trap { trap } if trap.nth.is_some() => trap.what.fault_kind(),
        _ => action.fault_kind()?,
    };
    kind.info().noun
}

pub(super) fn importance_of(note: &Value) -> Importance {
    Erased::importance(note).unwrap_or(Importance::Key)
}

/// How much a step does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Activity {
    /// Bookkeeping or a heartbeat.
    Routine,
    /// A small part of the story, such as a vote.
    Detail,
    /// It changes a cell or answers a client.
    Change,
    /// A key frame, a request or a fault.
    Key,
    /// A new leader, or the like.
    Major,
}

pub(super) fn activity(record: &Record) -> Activity {
    let step = &record.step;
    let by_notes = match step.notes.iter().map(importance_of).max() {
        Some(Importance::Major) => Activity::Major,
        Some(Importance::Key) => Activity::Key,
        Some(Importance::Detail) => Activity::Detail,
        _ => Activity::Routine,
    };
    let is_described = step.notes.iter().any(|note| Erased::importance(note).is_some());
    let otherwise = match record.kind {
        Kind::Silent => return Activity::Routine,
        Kind::Request | Kind::Start | Kind::Fault | Kind::Repair => Activity::Key,
        Kind::Step if step.is_cut_short => Activity::Major,
        Kind::Step if !step.replies.is_empty() => Activity::Change,
        // A protocol that ranks its notes has said how much the step matters.
        Kind::Step if is_described => Activity::Routine,
        Kind::Step if step.key_fields.0 != step.key_fields.1 => Activity::Key,
        Kind::Step if !record.changes().is_empty() => Activity::Change,
        Kind::Step => Activity::Routine,
    };
    by_notes.max(otherwise)
}

/// Whether the protocol has no phrase for what a step does, so that its input and its cells have to be named.
pub(super) fn is_bare(record: &Record, failure: &Failure) -> bool {
    let notes = main_notes(record, 1);
    notes
        .iter()
        .all(|index| Erased::narrate(&record.step.notes[*index], None, failure.world.roster()).phrase().is_none())
}

/// The indices of a step's most important notes, in their order.
fn main_notes(record: &Record, notes_max: usize) -> Vec<usize> {
    let importance = |index: &usize| importance_of(&record.step.notes[*index]);
    let mut notes: Vec<usize> = (0..record.step.notes.len()).collect();
    sort_by_key(&mut notes, |index| Reverse(importance(index)));
    let Some(highest) = notes.first().map(importance) else { return notes };
    notes.retain(|index| importance(index) >= highest.min(Importance::Detail));
    notes.truncate(if highest == Importance::Trivial { 1 } else { notes_max });
    sort_by_key(&mut notes, |index| *index);
    notes
}

pub(super) fn note_act(record: &Record, index: usize) -> Act {
    Act::Note { index, kind: Erased::note_kind(&record.step.notes[index]) }
}

/// The text of a cell in a statement.
pub(super) fn shown_cell(cell: &Content) -> String {
    if cell.values.is_empty() { String::new() } else { cell.text.clone() }
}

pub(super) fn change_act(change: &Change) -> Act {
    Act::Changes { column: change.column, was: shown_cell(&change.was), now: shown_cell(&change.now) }
}

/// The first of these kinds of message, with its receivers.
fn send_act(sent: &[(&'static str, NodeId)]) -> Option<Act> {
    let (kind, _) = *sent.first()?;
    let mut to: Vec<NodeId> = sent.iter().filter(|(its, _)| *its == kind).map(|(_, to)| *to).collect();
    to.dedup();
    Some(Act::Sends { kind, to })
}

pub(super) fn facts(record: &Record, acts: Vec<Act>) -> StepFacts {
    StepFacts { frame: record.frame, at_ms: record.step.at_ms, node: record.step.node, acts }
}

/// What happens in a step. There is at least one act.
pub(super) fn of_step(record: &Record, failure: &Failure, verbosity: Verbosity) -> StepFacts {
    let step = &record.step;
    let is_bare = is_bare(record, failure);
    let notes = main_notes(record, verbosity.notes_max(record.kind));
    let answers = main_answers(record, verbosity, !notes.is_empty());
    // A plug-in's note need not say what set off the step, and at a decisive one that may be the bug.
    let has_unsaid_message =
        failure.info.loaded.is_some() && verbosity == Verbosity::Full && record.received().is_some();
    let mut acts = Vec::from_iter(input(record, is_bare || has_unsaid_message, &answers));
    acts.extend(notes.iter().map(|index| note_act(record, *index)));
    if notes.is_empty() && answers.is_empty() && record.kind != Kind::Repair {
        acts.extend(send_act(&record.sent));
    }
    acts.extend(answers.into_iter().map(|index| Act::Answers { index }));
    if step.is_cut_short {
        acts.push(Act::IsCutShort);
    }
    acts.extend(main_changes(record, failure, verbosity, is_bare));
    facts(record, acts)
}

/// What sets off a step, unless its notes or its answer say so.
fn input(record: &Record, is_needed: bool, answers: &[usize]) -> Option<Act> {
    let step = &record.step;
    match (&step.action, record.received()) {
        _ if step.node.is_none() => Some(Act::Action),
        _ if record.kind == Kind::Step && !is_needed => None,
        (Action::Deliver { .. }, Some((kind, from))) => Some(Act::Receives { kind, from }),
        (Action::Fire { .. }, _) => Some(Act::TimesOut),
        (Action::Request { request, .. }, _) => {
            let is_answered = answers.iter().any(|index| step.replies[*index].0 == *request);
            (!is_answered).then_some(Act::GetsRequest)
        }
        _ => Some(Act::Action),
    }
}

/// The indices of the answers to report. An immediate "done" adds nothing to a note, unless it is the result of a read.
fn main_answers(record: &Record, verbosity: Verbosity, has_notes: bool) -> Vec<usize> {
    let replies = &record.step.replies;
    let is_read = |index: &usize| Erased::is_read(&replies[*index].0);
    let is_implied = |index: &usize| {
        let is_done = replies[*index].1.kind() == AnswerKind::Done;
        verbosity == Verbosity::Brief && record.kind == Kind::Request && has_notes && is_done && !is_read(index)
    };
    let mut answers: Vec<usize> = (0..replies.len()).filter(|index| !is_implied(index)).collect();
    sort_by_key(&mut answers, |index| !is_read(index));
    answers.truncate(verbosity.answers_max());
    sort_by_key(&mut answers, |index| *index);
    answers
}

fn is_short(cell: &Content) -> bool {
    cell.text.chars().count() <= CELL_CHARS_MAX
}

/// The changed cells that the notes may not mention: what a restart has forgotten, and what a bare step has done.
fn main_changes(record: &Record, failure: &Failure, verbosity: Verbosity, is_bare: bool) -> Vec<Act> {
    let is_only_change = record.kind == Kind::Step && record.changes().len() == 1;
    let is_news = |change: &&Change| {
        let is_marked = failure.is_about(change.column);
        if record.kind == Kind::Repair {
            let is_forgotten = !change.was.values.is_empty() && change.was.values != change.now.values;
            return is_forgotten && failure.is_lasting(change.column) && change.now.tone.is_empty();
        }
        let is_lasting = verbosity == Verbosity::Full && record.kind == Kind::Step && failure.is_lasting(change.column);
        is_bare
            && record.step.replies.is_empty()
            && (is_marked || is_lasting || change.was.tone != change.now.tone || is_only_change)
    };
    let mut changes: Vec<&Change> = record.changes().iter().filter(is_news).collect();
    changes.retain(|change| is_short(&change.was) && is_short(&change.now));
    sort_by_key(&mut changes, |change| !failure.is_about(change.column));
    changes.into_iter().take(CHANGES_MAX).map(change_act).collect()
}

/// Whether `record` does at the same node what would be said of `other`: it has its main note, or notes that read like
/// all those reported. If `other` has no note, their inputs are compared.
pub(super) fn has_event_of(record: &Record, other: &Record, failure: &Failure) -> bool {
    let Some(&main) = main_notes(other, 1).first() else { return record.has_input_of(other) };
    let Some(node) = other.step.node.filter(|node| record.step.node == Some(*node)) else { return false };
    let sentence =
        |note: &Value| Erased::narrate(note, None, failure.world.roster()).sentence(node, failure.world.roster());
    // Notes that differ only in a field that they do not show read the same.
    let reads_alike = |index: &usize| {
        let original = &other.step.notes[*index];
        let is_alike =
            |note| Erased::note_kind(note) == Erased::note_kind(original) && sentence(note) == sentence(original);
        record.step.notes.iter().any(is_alike)
    };
    record.step.notes.contains(&other.step.notes[main])
        || main_notes(other, Verbosity::Brief.notes_max(other.kind)).iter().all(reads_alike)
}

/// How `good` differs from `own` in its notes, its answers, or the kinds and receivers of its messages. With a slow disk
/// only the notes are compared, because the rest may be waiting for a write.
pub(super) fn difference(own: &Record, good: &Record, is_disk_slow: bool, failure: &Failure) -> Option<Difference> {
    let own_notes = notes_only_of(own, good, failure);
    let good_notes = notes_only_of(good, own, failure);
    let rank = |record: &Record, notes: &[usize]| notes.iter().map(|it| importance_of(&record.step.notes[*it])).max();
    let mut omits = Vec::new();
    if rank(own, &own_notes) > rank(good, &good_notes) {
        omits.extend(own_notes.first().map(|index| note_act(own, *index)));
    }
    let mut does = Vec::new();
    if omits.is_empty() || rank(good, &good_notes) >= Some(Importance::Detail) {
        does.extend(good_notes.iter().take(2).map(|index| note_act(good, *index)));
    }
    if does.is_empty() && omits.is_empty() && is_disk_slow {
        return None;
    }
    let answer_only_of = |one: &Record, other: &Record| {
        let index = one.step.replies.iter().position(|reply| !other.step.replies.contains(reply))?;
        Some(Act::Answers { index })
    };
    let sent_only_by = |one: &Record, other: &Record| {
        send_act(&one.sent.iter().copied().filter(|sent| !other.sent.contains(sent)).collect::<Vec<_>>())
    };
    if does.is_empty() && !is_disk_slow {
        does.extend(answer_only_of(good, own));
    }
    if does.is_empty() && omits.is_empty() {
        omits.extend(answer_only_of(own, good));
    }
    if does.is_empty() && omits.is_empty() {
        does.extend(sent_only_by(good, own));
    }
    if does.is_empty() && omits.is_empty() {
        omits.extend(sent_only_by(own, good));
    }
    if does.is_empty() && omits.is_empty() {
        return None;
    }
    Some(Difference::Otherwise { other: facts(good, does), omits })
}

/// The indices of the notes of `one` that `other` lacks, the most important first and without bookkeeping. Two notes may
/// differ only in values that are never shown, such as a random timeout, so they are compared as a reader would compare them.
pub(super) fn notes_only_of(one: &Record, other: &Record, failure: &Failure) -> Vec<usize> {
    let (node, roster) = (one.step.node.unwrap_or(NodeId(0)), failure.world.roster());
    let shown = |note: &Value| {
        let phrase = phrase_of(note, node, None, roster);
        phrase.fill(phrase.parts()[0], Voice { subjects: &[node], tense: Tense::Present, roster })
    };
    let theirs: Vec<String> = other.step.notes.iter().map(shown).collect();
    let mut notes: Vec<usize> = (0..one.step.notes.len()).collect();
    notes.retain(|index| {
        let note = &one.step.notes[*index];
        importance_of(note) > Importance::Trivial && !theirs.contains(&shown(note))
    });
    sort_by_key(&mut notes, |index| Reverse(importance_of(&one.step.notes[*index])));
    notes
}
