//! Turns the steps between two frames into events.

use super::super::actions::{CONTENT_CHARS_MAX, Description, describe_action, describe_step, request_text};
use super::super::key_frames::FailedAssertion;
use super::super::words::beginning;
use super::{Event, Origin, QUOTED, QUOTED_OF_NODE, STEPS_MAX, phrase_of};
use crate::erased::{Erased, Value};
use crate::model::{Model, Presentation};
use crate::network::{Cause, Payload};
use crate::node::{Answer, AnswerKind, Finding, Importance, NodeId, Roster};
use crate::timeline::{Key, KeyKind, Timeline};
use crate::view::{MessageShape, Phrase, say};
use crate::world::{Action, Machine, Step};

/// The maximum number of key frames to report from the range that is not replayed. The latest ones are used.
const EARLY_KEYS_MAX: usize = 200;

/// The raw material of a caption.
#[derive(Default)]
pub(super) struct Found {
    /// In the order in which they happened.
    pub events: Vec<Event>,
    /// Why each lost message was lost.
    pub lost: Vec<Cause>,
    /// Whether every step was replayed, so that counts are exact.
    pub is_complete: bool,
    /// Whether the protocol had a phrase for any note.
    pub has_phrases: bool,
    /// The frame and the time of the step that is being added.
    at: (usize, u64),
}

/// The events of the steps after `since` up to `frame`. The timeline is left at `frame`.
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
        found.add_key(timeline, key);
    }
    for at in start + 1..=frame {
        let was_broken: Vec<bool> = timeline.standings().iter().map(|standing| standing.is_broken).collect();
        timeline.seek(at);
        let Some(step) = timeline.step() else { continue };
        found.at = (at, step.at_ms);
        found.add_step(timeline, step, at == frame);
        found.add_verdicts(timeline, &was_broken, failed.iter().find(|assertion| assertion.frame == at));
        if step.node.is_some() || frame - since > 1 {
            found.lost.extend(step.lost.iter().map(|(_, cause)| *cause).filter(|cause| *cause != Cause::ByHand));
        }
    }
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
        _ => Some(Importance::Key),
    }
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
pub(in crate::lab) fn reply_phrase(
    request: &Value,
    answer: &Answer,
    is_acknowledged: bool,
    roster: &Roster,
) -> Option<Phrase> {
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

impl Found {
    pub fn add(&mut self, (node, phrase): Description, importance: Importance, origin: Origin) -> &mut Event {
        let (frame, at_ms) = self.at;
        let place = (frame, self.events.len());
        self.events.push(Event {
            phrase,
            subjects: node.into_iter().collect(),
            importance,
            origin,
            violates: "",
            first: place,
            last: place,
            at_ms,
            is_spread: false,
            count: 1,
            has_remark: true,
        });
        &mut self.events[place.1]
    }

    /// Adds what the timeline remembers of a key frame.
    fn add_key(&mut self, timeline: &Timeline<Erased>, key: &Key) {
        let (world, roster) = (timeline.world(), timeline.branch().roster());
        self.at = (key.frame, key.at_ms);
        if let Some(action) = timeline.entry(key.frame).map(|entry| &entry.action) {
            let drawn = (*action == Action::Befall).then_some(Importance::Key);
            if let Some(importance) = importance_of(action).or(drawn) {
                self.add(describe_action(action, world, roster), importance, Origin::Outside);
            }
        }
        if let Some((note, node)) = timeline.branch().key_note(key.frame).zip(key.node) {
            let importance = Erased::importance(note).unwrap_or(Importance::Key);
            self.add((Some(node), phrase_of(note, node, None, roster)), importance, Origin::Note);
        }
        if let KeyKind::Failure(index) = key.kind {
            let title = Erased::properties(world.rules()).nth(index).map_or("?", |property| property.title);
            self.add(
                (None, say("“$0” ^be violated", &[&title]).label("invariant violated")),
                Importance::Major,
                Origin::Failure,
            );
        }
    }

    fn add_step(&mut self, timeline: &Timeline<Erased>, step: &Step<Erased>, is_last: bool) {
        let (world, roster) = (timeline.world(), &**timeline.world().roster());
        let before = self.events.len();
        let (told, deed) = in_place_of_request(step, roster).unzip();
        match (importance_of(&step.action), silent_payload(step)) {
            (Some(importance), _) => {
                let importance = if deed.is_some() && !is_last { Importance::Detail } else { importance };
                let description = deed.map_or_else(|| describe_step(step, world), |deed| (step.node, deed));
                self.add(description, importance, Origin::Outside);
                // The cells that a fault changes need no description.
                self.has_phrases |= step.node.is_none();
            }
            (None, Some(arrival)) => _ = self.add((step.node, arrival), Importance::Detail, Origin::Input),
            _ if is_last => _ = self.add(describe_step(step, world), Importance::Trivial, Origin::Input),
            _ => {}
        }
        let keys = timeline.branch().keys();
        let key = keys.binary_search_by_key(&self.at.0, |key| key.frame).ok().map(|index| keys[index].kind);
        if let Some(node) = step.node {
            self.add_notes(timeline, (step, node), told, key.is_some(), is_last);
            for (request, answer) in &step.replies {
                let is_acknowledged = matches!(step.action, Action::Request { .. }) && !step.notes.is_empty();
                if let Some(phrase) = reply_phrase(request, answer, is_acknowledged, roster) {
                    self.add((Some(node), phrase), Importance::Detail, Origin::Reply);
                }
            }
            if step.is_cut_short {
                let template = "@ ~crash in the middle of a step. ~its writes *be on disk; the rest ^be not done";
                self.add((Some(node), say(template, &[]).label("@ ~crash")), Importance::Major, Origin::Note);
            }
        }
        // A key frame gets its own headline, even if it is a key frame only because a script or the user forced it.
        if key.is_some_and(|kind| !matches!(kind, KeyKind::Failure(_)))
            && is_last
            && let Some(main) =
                self.events[before..].iter_mut().rev().max_by_key(|event| (event.importance, event.origin))
        {
            main.importance = main.importance.max(Importance::Key);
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
        let mut narrated = Vec::new();
        for (index, note) in step.notes.iter().enumerate() {
            let fallback = if is_key && index == 0 { Importance::Key } else { Importance::Detail };
            let declared = Erased::importance(note);
            let importance = declared.unwrap_or(fallback);
            self.has_phrases |= declared.is_some();
            if (importance > Importance::Trivial || is_last) && told != Some(index) {
                let phrase = phrase_of(note, node, state, world.roster());
                self.has_phrases |= ![QUOTED, QUOTED_OF_NODE].contains(&phrase.template);
                narrated.insert(if phrase.is_trigger { 0 } else { narrated.len() }, (phrase, importance));
            }
        }
        // A caption that ends with a request says what the node did about it, even if that is only bookkeeping.
        if matches!(step.action, Action::Request { .. })
            && told.is_none()
            && narrated.iter().all(|(_, importance)| *importance == Importance::Trivial)
            && let Some((_, first)) = narrated.first_mut()
        {
            *first = Importance::Detail;
        }
        for (phrase, importance) in narrated {
            self.add((Some(node), phrase), importance, Origin::Note);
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
                    if phrase.label.is_empty() {
                        phrase.label = "invariant violated";
                    }
                    self.add((Some(node), phrase), Importance::Major, Origin::Failure).violates = property.title;
                    omitted = None;
                }
                _ if *was_broken && !standing.is_broken => {
                    let template = match standing.finding {
                        Finding::Holds => "“$0” ^hold again",
                        _ => "“$0” ^get more time to recover",
                    };
                    let phrase = say(template, &[&property.title]).label("invariant restored");
                    self.add((None, phrase), Importance::Key, Origin::Outside);
                }
                _ => {}
            }
        }
        if let Some(assertion) = omitted {
            let label = if assertion.is_turning_point { "turning point" } else { "assertion fails" };
            let phrase = say(QUOTED, &[&assertion.headline(timeline.world()), &""]).label(label);
            self.add((None, phrase), Importance::Major, Origin::Failure);
        }
    }
}
