//! The key frames shown to the user: those of the timeline, plus the frames at which an assertion of the script fails.
//! The timeline cannot know the latter, since time alone can make an assertion fail.

use std::borrow::Cow;
use std::cmp::Reverse;

use serde::Serialize;

use super::actions::describe_action;
use super::caption::{self, label_of};
use super::words::{describe_mark, mark_word};
use crate::collections::{SortedMap, sort_by_key};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::model::{Model, Presentation};
use crate::node::{Finding, Importance, NodeId};
use crate::scenario::{Claim, Expectation, Judge, Observed, Scenario, offending_cells};
use crate::timeline::{Key, KeyKind, PropertyStatus, Timeline};
use crate::view::{Mark, Row, Tense, Voice};
use crate::world::{Action, World};

/// Display details that supplement a [`Mark`].
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct MarkLabel {
    /// Two to four words for the timeline.
    pub label: String,
    /// Whether it is a failure only because an assertion of the script fails.
    pub is_assertion: bool,
    /// Whether an assertion about a mechanism fails here, before a graver failure.
    pub is_turning_point: bool,
    /// The earlier actions of the same moment, such as the other cuts of a partition.
    pub earlier: Vec<Mark>,
}

/// An assertion of the script that fails.
#[derive(Clone, Debug)]
pub(crate) struct FailedAssertion {
    pub frame: usize,
    pub expectation: Expectation,
    /// What was found instead, as the outcome's sentence and as data.
    pub found: String,
    pub observed: Observed,
    /// What the script says is wrong then.
    pub sentence: Option<String>,
    /// Whether it is about a property whose violation the timeline has recorded. `frame` is then that of the violation.
    pub is_recorded: bool,
    /// Whether something more serious fails later. It then shows where the run goes wrong, and is no failure itself.
    pub is_turning_point: bool,
}

/// How directly a failure says what is wrong with the cluster.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Gravity {
    /// An assertion about messages or notes.
    Mechanism,
    /// An assertion about cells or answers.
    State,
    /// A liveness property that the script does not mention.
    Liveness,
    /// An assertion with a sentence.
    Described,
    /// A safety property, or any property that the script asserts.
    Property,
}

impl FailedAssertion {
    /// The index of the property that it claims to hold, if that is its claim.
    pub fn property(&self) -> Option<usize> {
        match self.expectation.claim {
            Claim::Property(index) if !self.expectation.is_negated => Some(index),
            _ => None,
        }
    }

    fn gravity(&self) -> Gravity {
        match self.expectation.claim {
            _ if self.property().is_some() => Gravity::Property,
            _ if self.sentence.is_some() => Gravity::Described,
            Claim::Count { .. } | Claim::Notes { .. } => Gravity::Mechanism,
            _ => Gravity::State,
        }
    }

    /// What is wrong in `world`, the world at its frame, without a full stop.
    pub fn headline(&self, world: &World<Erased>) -> String {
        self.sentence.clone().unwrap_or_else(|| self.expectation.shortfall(&self.observed, world))
    }
}

/// The failed assertions worth reporting, sorted by frame, and the gravest first within one. An assertion is about the
/// script's own run, so one that fails after a manual action is omitted.
pub(crate) fn failed_assertions(
    script: &str,
    scenario: &Scenario,
    judge: &Judge,
    timeline: &Timeline<Erased>,
) -> Vec<FailedAssertion> {
    let outcome = judge.outcome();
    if outcome.status != "broken" || timeline.position().branch != 0 {
        return Vec::new();
    }
    let keys = timeline.branch().keys();
    let is_manual = |key: &&Key| {
        let line = timeline.entry(key.frame).and_then(|entry| entry.line.as_ref());
        line.is_some_and(|line| scenario.line_of(line, key.frame).is_none())
    };
    let changed_from = crate::scenario::provenance::changed_from(script).map_or(usize::MAX, |frame| frame as usize);
    let scripted_until = keys.iter().find(is_manual).map_or(usize::MAX, |key| key.frame).min(changed_from);
    let mut failed = Vec::new();
    for (place, (expectation, result)) in scenario.expectations.iter().zip(&outcome.expectations).enumerate() {
        let Some(frame) = result.frame.filter(|frame| result.status == "broken" && *frame < scripted_until) else {
            continue;
        };
        let mut assertion = FailedAssertion {
            frame,
            expectation: expectation.clone(),
            found: result.words.clone(),
            observed: judge.observed(place).cloned().unwrap_or_default(),
            sentence: scenario.sentence_of(expectation).map(str::to_owned),
            is_recorded: false,
            is_turning_point: false,
        };
        let is_violation =
            |key: &&Key| key.frame <= frame && assertion.property().map(KeyKind::Failure) == Some(key.kind);
        if let Some(key) = keys.iter().rfind(is_violation) {
            (assertion.frame, assertion.is_recorded) = (key.frame, true);
        }
        failed.extend((frame > 0).then_some(assertion));
    }
    sort_by_key(&mut failed, |assertion| (assertion.frame, Reverse(assertion.gravity())));
    let properties = &Erased::info(timeline.world().rules()).properties;
    let violations = keys.iter().take_while(|key| key.frame < scripted_until).filter_map(|key| match key.kind {
        KeyKind::Failure(index) if properties.get(index)?.kind == PropertyKind::Safety => {
            Some((key.frame, Gravity::Property))
        }
        KeyKind::Failure(_) => Some((key.frame, Gravity::Liveness)),
        _ => None,
    });
    let all: Vec<_> = violations.chain(failed.iter().map(|it| (it.frame, it.gravity()))).collect();
    for assertion in &mut failed {
        assertion.is_turning_point =
            all.iter().any(|(frame, gravity)| *frame > assertion.frame && *gravity > assertion.gravity())
                && !all.iter().any(|(frame, gravity)| *frame == assertion.frame && *gravity > assertion.gravity());
    }
    failed
}

/// The key frames of a timeline's branch, with the assertions that fail on it.
#[derive(Clone, Copy)]
pub(crate) struct KeyFrames<'a> {
    pub timeline: &'a Timeline<Erased>,
    pub failed: &'a [FailedAssertion],
}

impl<'a> KeyFrames<'a> {
    /// All key frames, in order. A failed assertion that is not about a property uses the property index `usize::MAX`.
    pub fn all(self) -> Cow<'a, [Key]> {
        let mut keys = Cow::Borrowed(self.timeline.branch().keys());
        for assertion in self.failed {
            let (frame, failure) = (assertion.frame, KeyKind::Failure(assertion.property().unwrap_or(usize::MAX)));
            let kind = if assertion.is_turning_point { KeyKind::News } else { failure };
            match keys.binary_search_by_key(&frame, |key| key.frame) {
                Ok(index) if assertion.is_turning_point || matches!(keys[index].kind, KeyKind::Failure(_)) => {}
                Ok(index) => keys.to_mut()[index].kind = kind,
                Err(index) => {
                    let at_ms = self.timeline.entry(frame).map_or(0, |entry| entry.at_ms);
                    keys.to_mut().insert(index, Key { frame, at_ms, kind, node: None });
                }
            }
        }
        keys
    }

    /// The timeline's own key frame, ignoring assertions.
    fn recorded(self, frame: usize) -> Option<&'a Key> {
        let keys = self.timeline.branch().keys();
        keys.binary_search_by_key(&frame, |key| key.frame).ok().map(|index| &keys[index])
    }

    /// The gravest assertion that fails at a frame, unless a property is violated there.
    fn failing_at(self, frame: usize) -> Option<&'a FailedAssertion> {
        let assertion = self.failed.iter().find(|assertion| assertion.frame == frame)?;
        self.recorded(frame).is_none_or(|key| !matches!(key.kind, KeyKind::Failure(_))).then_some(assertion)
    }

    /// The assertion that alone makes a frame a failure.
    pub fn assertion_at(self, frame: usize) -> Option<&'a FailedAssertion> {
        self.failing_at(frame).filter(|assertion| !assertion.is_turning_point)
    }

    pub fn is_turning_point(self, frame: usize) -> bool {
        self.failing_at(frame).is_some_and(|assertion| assertion.is_turning_point)
    }

    /// The frame of the failure that the run is about: the first that the script asserts against or that is never
    /// repaired, or else the first.
    pub fn main_failure(self) -> Option<usize> {
        let keys = self.all();
        let mut failures = keys.iter().filter(|key| matches!(key.kind, KeyKind::Failure(_)));
        let recovered = |key: &Key| match key.kind {
            KeyKind::Recovered(index) => Some((index, key.frame)),
            _ => None,
        };
        let mut repairs = SortedMap::new();
        keys.iter().filter_map(recovered).for_each(|(index, frame)| _ = repairs.insert(index, frame));
        let counts = |key: &&Key| {
            self.failed.iter().any(|assertion| assertion.frame == key.frame)
                || matches!(key.kind, KeyKind::Failure(index) if repairs.get(&index).is_none_or(|at| *at < key.frame))
        };
        failures.clone().find(counts).or_else(|| failures.next()).map(|key| key.frame)
    }

    /// The word for the kind of a frame's mark; empty if it has none.
    pub fn mark_at(self, frame: usize) -> &'static str {
        match (self.failing_at(frame), self.recorded(frame)) {
            (Some(assertion), _) if !assertion.is_turning_point => "failure",
            (Some(_), None) => mark_word(KeyKind::News),
            (_, key) => key.map_or("", |key| mark_word(key.kind)),
        }
    }

    pub fn mark(self, key: &Key, scenario: &Scenario) -> Mark {
        let roster = self.timeline.branch().roster();
        let line = self.timeline.entry(key.frame).and_then(|entry| entry.line.as_ref());
        let is_verdict = matches!(key.kind, KeyKind::Failure(_) | KeyKind::Recovered(_));
        let assertion =
            self.failing_at(key.frame).filter(|it| !it.is_turning_point || self.recorded(key.frame).is_none());
        let words = match (assertion, self.timeline.branch().key_note(key.frame), key.node) {
            (Some(assertion), ..) => assertion.sentence.clone().unwrap_or_else(|| {
                let requirement = assertion.expectation.requirement(&Erased::info(self.timeline.world().rules()));
                format!("{requirement} Found: {}", assertion.found)
            }),
            (None, Some(note), Some(node)) if line.is_none() && !is_verdict => {
                let phrase = caption::phrase_of(note, node, None, roster);
                phrase.start(phrase.parts()[0], Voice { subjects: &[node], tense: Tense::Present, roster })
            }
            _ => {
                describe_mark(&Erased::info(self.timeline.world().rules()), key, line.map(|line| &*line.words), roster)
            }
        };
        Mark {
            frame: key.frame,
            time_ms: key.at_ms as f64,
            kind: mark_word(key.kind),
            words,
            script_line: line.and_then(|line| scenario.line_of(line, key.frame)),
        }
    }

    pub fn label(self, key: &Key, scenario: &Scenario) -> MarkLabel {
        let (timeline, roster) = (self.timeline, self.timeline.branch().roster());
        // Every scripted or manual action is a key frame unless it was merged into the next one.
        let is_merged = |frame: &usize| {
            self.recorded(key.frame).is_some()
                && self.recorded(*frame).is_none()
                && timeline.entry(*frame).is_some_and(|entry| entry.line.is_some())
        };
        let first = (1..key.frame).rev().take_while(is_merged).last().unwrap_or(key.frame);
        let kind = self.recorded(key.frame).map_or(key.kind, |key| key.kind);
        let earlier = (first..key.frame).map(|frame| self.mark(&Key { frame, kind, ..*key }, scenario)).collect();
        let note = timeline.branch().key_note(key.frame).zip(key.node);
        let is_outside = matches!(key.kind, KeyKind::Fault | KeyKind::Repair | KeyKind::Action);
        // The timeline does not record which fault was drawn.
        let is_drawn = timeline.entry(key.frame).is_some_and(|entry| entry.action == Action::InjectNext);
        let phrase = note.map(|(note, node)| (caption::phrase_of(note, node, None, roster), node));
        let is_major = note.is_some_and(|(note, _)| Erased::importance(note) >= Some(Importance::Key));
        let label = match (key.kind, phrase) {
            _ if self.is_turning_point(key.frame) => "Turning point".to_owned(),
            (KeyKind::Failure(usize::MAX), _) => "Assertion fails".to_owned(),
            (KeyKind::Failure(_), _) => "Property violated".to_owned(),
            (KeyKind::Recovered(_), _) => "Property restored".to_owned(),
            (_, Some((phrase, node))) if !is_outside || is_major || !phrase.label.is_empty() => {
                label_of(&phrase, &[node], roster)
            }
            (KeyKind::Fault, _) if is_drawn => "Random fault".to_owned(),
            (KeyKind::Repair, _) if is_drawn => "Random repair".to_owned(),
            (_, None) if !is_outside => format!("{} changes", key.node.map_or("State", |node| roster.name(node))),
            _ => {
                let entries = (first..=key.frame).filter_map(|frame| timeline.entry(frame));
                let described: Vec<_> =
                    entries.map(|entry| describe_action(&entry.action, timeline.world(), roster)).collect();
                let mut nodes: Vec<NodeId> = described.iter().filter_map(|(node, _)| *node).collect();
                nodes.dedup();
                described.last().map(|(_, phrase)| label_of(phrase, &nodes, roster)).unwrap_or_default()
            }
        };
        let (is_assertion, is_turning_point) =
            (self.assertion_at(key.frame).is_some(), self.is_turning_point(key.frame));
        MarkLabel { label, is_assertion, is_turning_point, earlier }
    }

    /// The properties at the timeline's frame. One that an assertion has found violated counts as broken from then on
    /// for as long as it stays violated, even if the protocol itself would still give it time.
    pub fn statuses(self) -> Vec<PropertyStatus<Erased>> {
        let mut statuses = self.timeline.statuses().to_vec();
        for assertion in self.failed.iter().take_while(|assertion| assertion.frame <= self.timeline.position().frame) {
            if let Some(status) = assertion.property().and_then(|index| statuses.get_mut(index))
                && !assertion.is_recorded
                && matches!(status.finding, Finding::Broken { .. })
                && status.since_frame <= assertion.frame as u64
            {
                (status.is_broken, status.since_frame) = (true, assertion.frame as u64);
            }
        }
        statuses
    }

    /// Marks the cells that make an assertion fail at the timeline's frame.
    pub fn mark_offending_cells(self, rows: &mut [Row]) {
        let frame = self.timeline.position().frame;
        for assertion in self.failed.iter().filter(|assertion| assertion.frame == frame && !assertion.is_turning_point)
        {
            for (node, column) in offending_cells(&assertion.expectation, self.timeline.world()) {
                if let Some(cell) = rows.get_mut(node.index()).and_then(|row| row.cells.get_mut(column)) {
                    cell.is_failed = true;
                }
            }
        }
    }
}
