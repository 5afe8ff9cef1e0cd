//! Turns the steps between two frames into items: all that a caption could tell.

use super::super::actions::{CONTENT_CHARS_MAX, Description, describe_action, describe_step, request_text};
use super::super::key_frames::FailedAssertion;
use super::super::words::beginning;
use super::statement::{Fact, Source};
use super::{Highlight, Item, Origin, QUOTED, QUOTED_OF_NODE, STEPS_MAX, Topic, phrase_of};
use crate::erased::{Erased, Value};
use crate::model::{Model, Presentation};
use crate::network::{Cause, Payload};
use crate::node::{Answer, AnswerKind, Finding, Importance, NodeId, Roster};
use crate::scenario::offending_cells;
use crate::timeline::{Key, KeyKind, Timeline};
use crate::view::{MessageShape, Phrase, say};
use crate::world::{Action, Intervention, Machine, Step, World};

/// The maximum number of key frames to report from the range that is not replayed. The latest ones are used.
const EARLY_KEYS_MAX: usize = 200;

/// Choosing takes quadratic time, and one step may have many notes. So only this many of the last notes and answers count.
const ITEMS_MAX: usize = 1_000;

/// The raw material of a caption.
#[derive(Default)]
pub(super) struct Found {
    /// In the order in which they happened.
    pub items: Vec<Item>,
    /// Why each lost message was lost.
    pub lost: Vec<Cause>,
    /// The frame of the last of these losses.
    pub last_loss_frame: usize,
    /// Whether every step was replayed, so that counts are exact.
    pub is_complete: bool,
    /// Whether the protocol had a phrase for any note.
    pub has_phrases: bool,
    /// The frame of the step that is being added.
    frame: usize,
    /// Its time.
    at_ms: u64,
}

/// The items of the steps after `since` up to `frame`. The timeline is left at `frame`.
pub(super) fn collect(
    timeline: &mut Timeline<Erased>,
    failed: &[FailedAssertion],
    since: usize,
    frame: usize,
) -> Found {
    let start = since.max(frame.saturating_sub(STEPS_MAX));
    let mut found = Found { is_complete: start == since, ..Found::default() };
    timeline.seek(start);
    let keys = timeline.branch().keys();
    let after = |frame: usize| keys.partition_point(|key| key.frame <= frame);
    for key in &keys[after(since).max(after(start).saturating_sub(EARLY_KEYS_MAX))..after(start)] {
        // Of several cuts at one moment, only the last is a key frame.
        let is_merged = |frame: &usize| {
            after(*frame) == after(*frame - 1) && timeline.entry(*frame).is_some_and(|entry| entry.line.is_some())
        };
        let first = (since + 1..key.frame).rev().take(EARLY_KEYS_MAX).take_while(is_merged).last();
        for frame in first.unwrap_or(key.frame)..key.frame {
            found.add_key(timeline, &Key { frame, kind: KeyKind::Action, node: None, ..*key });
        }
        found.add_key(timeline, key);
    }
    for at in start + 1..=frame {
        let was_broken: Vec<bool> = timeline.standings().iter().map(|standing| standing.is_broken).collect();
        timeline.seek(at);
        let Some(step) = timeline.step() else { continue };
        found.frame = at;
        found.at_ms = step.at_ms;
        found.add_step(timeline, step, at == frame);
        found.add_verdicts(timeline, &was_broken, failed.iter().find(|assertion| assertion.frame == at));
        if step.node.is_some() || frame - since > 1 {
            for (_, cause) in step.lost.iter().filter(|(_, cause)| *cause != Cause::ByHand) {
                found.lost.push(*cause);
                found.last_loss_frame = at;
            }
        }
    }
    found.trim();
    found.mark_closing(frame);
    found
}

/// The importance of an external action; `None` for a step that the simulator scheduled.
fn importance_of(action: &Action<Erased>) -> Option<Importance> {
    match action {
        Action::Deliver { .. } | Action::Fire { .. } | Action::Flush { .. } | Action::Befall => None,
        Action::Crash { .. }
        | Action::Leave { .. }
        | Action::Wipe { .. }
        | Action::Pause { .. }
        | Action::Partition { .. }
        | Action::Merge => Some(Importance::Major),
        Action::Follow { .. } => Some(Importance::Trivial),
        _ => Some(Importance::Key),
    }
}

/// What an external action changes; `None` for requests and new nodes, which are part of the ordinary run.
fn topic_of(action: &Action<Erased>) -> Option<Topic> {
    // Faults and repairs share their topics, so the usual latency of a disk does not matter.
    if action.intervention(0)? == Intervention::Setting {
        return Some(Topic::Settings);
    }
    Some(match action {
        Action::Cut { .. } | Action::Heal { .. } | Action::Partition { .. } | Action::Merge => Topic::Links,
        Action::Crash { node, .. }
        | Action::CrashAfter { node, .. }
        | Action::Spare { node }
        | Action::Restart { node }
        | Action::Start { node, .. }
        | Action::Pause { node }
        | Action::Resume { node }
        | Action::Wipe { node }
        | Action::Corrupt { node, .. }
        | Action::Leave { node } => Topic::Machine(*node),
        _ => Topic::Conditions,
    })
}

/// The index and phrase of a minor note that has a label, which therefore stands for the request that caused it.
fn in_place_of_request(step: &Step<Erased>, roster: &Roster) -> Option<(usize, Phrase)> {
    let index = step.main_note().filter(|_| matches!(step.action, Action::Request { .. }))?;
    let note =
        Some(&step.notes[index]).filter(|note| Erased::importance(note).is_some_and(|it| it < Importance::Key))?;
    Some((index, phrase_of(note, step.node?, None, roster))).filter(|(_, phrase)| !phrase.label.is_empty())
}

/// The arrival of a payload that its receiver has no note about, such as a part of a longer message.
fn silent_payload(step: &Step<Erased>) -> Option<Phrase> {
    let envelope = step.envelope.as_ref().filter(|_| step.node.is_some() && step.notes.is_empty())?;
    let Payload::Message(message) = &envelope.content else { return None };
    let is_payload = Erased::message_style(message).shape == MessageShape::Payload;
    is_payload.then(|| say("@ ~receive $0 from $1", &[&Erased::label(message), &envelope.from]))
}

/// The answer to a client. `None` if it only confirms a request that the step's notes have acknowledged.
pub(crate) fn reply_phrase(request: &Value, answer: &Answer, is_acknowledged: bool, roster: &Roster) -> Option<Phrase> {
    let (asked, is_read) = (request_text::<Erased>(request, roster), Erased::is_read(request));
    let text = beginning(answer.text().trim_end_matches('.'), CONTENT_CHARS_MAX);
    let template = match answer.kind() {
        AnswerKind::Failed => "@ ~refuse $0 with the answer “$1”",
        AnswerKind::Unknown => "@ ~leave the outcome of $0 open, with the answer “$1”",
        AnswerKind::Done if is_acknowledged && !is_read => return None,
        AnswerKind::Done if !is_read && asked.ends_with(&text) => "@ ~confirm $0",
        AnswerKind::Done => "@ ~answer the request $0 with “$1”",
    };
    Some(say(template, &[&format!("“{asked}”"), &text]))
}

fn add_columns(phrase: &mut Phrase, columns: impl Iterator<Item = &'static str>) {
    for column in columns {
        if !phrase.columns.contains(&column) {
            phrase.columns.push(column);
        }
    }
}

impl Found {
    pub fn add(&mut self, (node, phrase): Description, source: Source, importance: Importance) -> &mut Item {
        let origin = match source {
            Source::Reply(_) => Origin::Reply,
            Source::Input => Origin::Input,
            Source::Action | Source::Recovery(_) => Origin::Outside,
            Source::Note(_) | Source::KeyNote | Source::CutShort => Origin::Note,
            Source::Violation(_) | Source::Assertion => Origin::Failure,
        };
        let topic = match source {
            Source::CutShort => node.map(Topic::Machine),
            Source::Violation(index) | Source::Recovery(index) => Some(Topic::Property(index)),
            _ => None,
        };
        let highlight = match source {
            Source::CutShort => Some(Highlight::fault("crash")),
            Source::Violation(_) => Some(Highlight::violation("Invariant violated")),
            _ => None,
        };
        let index = self.items.len();
        self.items.push(Item {
            fact: Fact { frame: self.frame, at_ms: self.at_ms, node, source },
            can_list_texts: topic.is_none() && ![QUOTED, QUOTED_OF_NODE].contains(&phrase.template),
            importance: importance.min(phrase.importance_max),
            phrase,
            highlight,
            is_closing: false,
            origin,
            note_kind: "",
            topic,
            violates: "",
            kind: index,
            value: index,
        });
        &mut self.items[index]
    }

    fn trim(&mut self) {
        let mut excess = self.items.len().saturating_sub(ITEMS_MAX);
        self.is_complete &= excess == 0;
        self.items.retain(|item| {
            let is_dropped = excess > 0 && item.topic.is_none() && item.origin != Origin::Failure;
            excess -= usize::from(is_dropped);
            !is_dropped
        });
    }

    /// Marks the faults and repairs of the last steps, if these follow each other at one instant.
    fn mark_closing(&mut self, mut frame: usize) {
        for item in self.items.iter_mut().rev().filter(|item| item.is_fault_or_repair()) {
            if item.fact.frame != frame || item.fact.at_ms != self.at_ms {
                break;
            }
            item.is_closing = true;
            frame -= 1;
        }
    }

    fn add_action(
        &mut self,
        action: &Action<Erased>,
        world: &World<Erased>,
        description: Description,
        importance: Importance,
    ) {
        let item = self.add(description, Source::Action, importance);
        item.topic = topic_of(action);
        item.highlight = Highlight::of_action(action, world.disk_ms());
        item.can_list_texts = matches!(action, Action::Request { .. });
    }

    fn add_cut_short(&mut self, node: Option<NodeId>) {
        let template = "@ ~crash in the middle of a step. ~its writes *be on disk; the rest ^be not done";
        self.add((node, say(template, &[]).label("@ ~crash")), Source::CutShort, Importance::Major);
    }

    /// Adds what the timeline remembers of a key frame.
    fn add_key(&mut self, timeline: &Timeline<Erased>, key: &Key) {
        let (world, roster) = (timeline.world(), &**timeline.world().roster());
        let Some(action) = timeline.entry(key.frame).map(|entry| &entry.action) else { return };
        self.frame = key.frame;
        self.at_ms = key.at_ms;
        if let Some(importance) = importance_of(action) {
            self.add_action(action, world, describe_action(action, world, roster), importance);
        } else if *action == Action::Befall {
            let phrase = match key.kind {
                KeyKind::Fault => say("a random fault ^happen", &[]).label("random fault"),
                KeyKind::Repair => say("a random fault ^end", &[]).label("random repair"),
                _ => describe_action(action, world, roster).1,
            };
            let is_request = key.kind == KeyKind::Action && key.node.is_some();
            if !is_request {
                self.add((None, phrase), Source::Action, Importance::Key).topic = Some(Topic::Unknown);
            }
        }
        if let Some((note, node)) = timeline.branch().key_note(key.frame).zip(key.node) {
            let importance = Erased::importance(note).unwrap_or(Importance::Key);
            let description = (Some(node), phrase_of(note, node, None, roster));
            self.add(description, Source::KeyNote, importance).note_kind = Erased::note_kind(note);
        }
        let title = |index| Erased::properties(world.rules()).nth(index).map_or("?", |property| property.title);
        match key.kind {
            KeyKind::Fault if *action != Action::Befall && topic_of(action).is_none() => self.add_cut_short(key.node),
            KeyKind::Failure(index) => {
                let phrase = say("“$0” ^be violated", &[&title(index)]).label("invariant violated");
                self.add((None, phrase), Source::Violation(index), Importance::Major);
            }
            KeyKind::Recovered(index) => {
                let phrase = say("“$0” ^be no longer violated", &[&title(index)]).label("invariant restored");
                self.add((None, phrase), Source::Recovery(index), Importance::Key);
            }
            _ => {}
        }
    }

    fn add_step(&mut self, timeline: &Timeline<Erased>, step: &Step<Erased>, is_last: bool) {
        let (world, roster) = (timeline.world(), &**timeline.world().roster());
        let before = self.items.len();
        let mut told = None;
        if let Some((index, phrase)) = in_place_of_request(step, roster) {
            let importance = if is_last { Importance::Key } else { Importance::Detail };
            let item = self.add((step.node, phrase), Source::Note(index), importance);
            item.importance = importance;
            item.origin = Origin::Outside;
            item.note_kind = Erased::note_kind(&step.notes[index]);
            told = Some(index);
        } else if let Some(importance) = importance_of(&step.action) {
            self.add_action(&step.action, world, describe_step(step, world), importance);
            // The cells that a fault changes need no description.
            self.has_phrases |= step.node.is_none();
        } else if let Some(arrival) = silent_payload(step) {
            self.add((step.node, arrival), Source::Input, Importance::Detail);
        } else if is_last {
            self.add(describe_step(step, world), Source::Input, Importance::Trivial);
        }
        let keys = timeline.branch().keys();
        let key = keys.binary_search_by_key(&self.frame, |key| key.frame).ok().map(|index| keys[index].kind);
        if let Some(node) = step.node {
            self.add_notes(timeline, (step, node), told, key.is_some(), is_last);
            for (index, (request, answer)) in step.replies.iter().enumerate() {
                let is_acknowledged = matches!(step.action, Action::Request { .. }) && !step.notes.is_empty();
                if let Some(phrase) = reply_phrase(request, answer, is_acknowledged, roster) {
                    self.add((Some(node), phrase), Source::Reply(index), Importance::Detail);
                }
            }
            if step.is_cut_short {
                self.add_cut_short(step.node);
            }
        }
        // A key frame gets its own headline, even if it is a key frame only because a script or the user forced it.
        if key.is_some_and(|kind| !matches!(kind, KeyKind::Failure(_)))
            && is_last
            && let Some(main) = self.items[before..].iter_mut().rev().max_by_key(|item| (item.importance, item.origin))
        {
            main.importance = main.importance.max(Importance::Key.min(main.phrase.importance_max));
        }
    }

    /// Adds a step's notes, except the one with the index `told`.
    fn add_notes(
        &mut self,
        timeline: &Timeline<Erased>,
        (step, node): (&Step<Erased>, NodeId),
        told: Option<usize>,
        is_key: bool,
        is_last: bool,
    ) {
        let world = timeline.world();
        let state = world.machine(node).and_then(Machine::state);
        let start = self.items.len();
        for (index, note) in step.notes.iter().enumerate() {
            let fallback = if is_key && index == 0 { Importance::Key } else { Importance::Detail };
            let declared = Erased::importance(note);
            let importance = declared.unwrap_or(fallback);
            self.has_phrases |= declared.is_some();
            if (importance > Importance::Trivial || is_last) && told != Some(index) {
                let phrase = phrase_of(note, node, state, world.roster());
                self.has_phrases |= ![QUOTED, QUOTED_OF_NODE].contains(&phrase.template);
                let is_trigger = phrase.is_trigger;
                self.add((Some(node), phrase), Source::Note(index), importance).note_kind = Erased::note_kind(note);
                if is_trigger && let Some(trigger) = self.items.pop() {
                    self.items.insert(start, trigger);
                }
            }
        }
        // A caption that ends with a request says what the node did about it, even if that is only bookkeeping.
        if matches!(step.action, Action::Request { .. })
            && told.is_none()
            && self.items[start..].iter().all(|item| item.importance == Importance::Trivial)
            && let Some(first) = self.items.get_mut(start)
        {
            first.importance = Importance::Detail;
        }
    }

    /// Adds the properties that this step violates or restores, and the assertion that fails at it.
    fn add_verdicts(&mut self, timeline: &Timeline<Erased>, was_broken: &[bool], failed: Option<&FailedAssertion>) {
        let roster = &**timeline.world().roster();
        let mut omitted = failed;
        for (index, ((property, standing), was_broken)) in timeline.here().properties().zip(was_broken).enumerate() {
            let is_asserted = failed.is_some_and(|assertion| assertion.property() == Some(index));
            match &standing.finding {
                Finding::Broken { why, cells } if is_asserted || (standing.is_broken && !was_broken) => {
                    let node = cells.first().map_or(NodeId(0), |(node, _)| *node);
                    let mut phrase = phrase_of(why, node, None, roster);
                    add_columns(&mut phrase, cells.iter().map(|(_, column)| *column));
                    if phrase.label.is_empty() {
                        phrase.label = "invariant violated";
                    }
                    self.add((Some(node), phrase), Source::Violation(index), Importance::Major).violates =
                        property.title;
                    omitted = None;
                }
                _ if *was_broken && !standing.is_broken => {
                    let template = match standing.finding {
                        Finding::Holds => "“$0” ^hold again",
                        _ => "“$0” ^get more time to recover",
                    };
                    let phrase = say(template, &[&property.title]).label("invariant restored");
                    self.add((None, phrase), Source::Recovery(index), Importance::Key);
                }
                _ => {}
            }
        }
        if let Some(assertion) = omitted {
            let label = if assertion.is_turning_point { "turning point" } else { "assertion fails" };
            let mut phrase = say(QUOTED, &[&assertion.headline(timeline.world()), &""]).label(label);
            let columns = &Erased::info(timeline.world().rules()).columns;
            let cells = offending_cells(&assertion.expectation, timeline.world());
            add_columns(&mut phrase, cells.iter().filter_map(|(_, column)| Some(columns.get(*column)?.id)));
            self.add((None, phrase), Source::Assertion, Importance::Major).highlight =
                (!assertion.is_turning_point).then(|| Highlight::violation("Assertion fails"));
        }
    }
}
