//! The key frames shown to the user: those of the timeline, plus the frames at which an assertion of the script fails.
//! The timeline cannot know the latter, since time alone can make an assertion fail.

use std::borrow::Cow;

use serde::Serialize;

use super::actions::describe_action;
use super::caption::{self, label_of};
use super::tables::{Candidate, Tier};
use super::words::{describe_mark, mark_word};
use crate::collections::sort_by_key;
use crate::erased::Erased;
use crate::model::{Model, Presentation};
use crate::node::{Finding, Importance, NodeId};
use crate::scenario::{Claim, Expectation, Scenario, offending_cells};
use crate::timeline::{Key, KeyKind, PropertyStatus, Timeline};
use crate::view::{Mark, Outcome, Row, Tense, Voice};
use crate::world::Action;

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
    /// The earlier actions of the same moment, such as the other cuts of a partition.
    pub earlier: Vec<Mark>,
}

/// An assertion of the script that fails.
#[derive(Clone, Debug)]
pub(super) struct FailedAssertion {
    pub frame: usize,
    pub expectation: Expectation,
    /// What was found instead.
    pub found: String,
}

impl FailedAssertion {
    /// The index of the property that it claims to hold, if that is its claim.
    pub fn property(&self) -> Option<usize> {
        match self.expectation.claim {
            Claim::Property(index) if !self.expectation.is_negated => Some(index),
            _ => None,
        }
    }
}

/// The failed assertions worth reporting, sorted by frame. An assertion is about the script's own run, so one that
/// fails after a manual action is omitted. So is one about a property whose violation already has a key frame.
pub(super) fn failed_assertions(
    scenario: &Scenario,
    outcome: &Outcome,
    timeline: &Timeline<Erased>,
) -> Vec<FailedAssertion> {
    if outcome.standing != "broken" || timeline.position().branch != 0 {
        return Vec::new();
    }
    let keys = timeline.branch().keys();
    let is_manual = |key: &&Key| {
        let line = timeline.entry(key.frame).and_then(|entry| entry.line.as_ref());
        line.is_some_and(|line| scenario.line_of(line, key.frame).is_none())
    };
    let scripted_until = keys.iter().find(is_manual).map_or(usize::MAX, |key| key.frame);
    let mut failed = Vec::new();
    for (expectation, result) in scenario.expectations.iter().zip(&outcome.expectations) {
        let Some(frame) = result.frame.filter(|frame| result.standing == "broken" && *frame < scripted_until) else {
            continue;
        };
        let assertion = FailedAssertion { frame, expectation: expectation.clone(), found: result.words.clone() };
        let is_known = assertion.property().is_some_and(|property| {
            keys.iter().take_while(|key| key.frame <= frame).any(|key| key.kind == KeyKind::Failure(property))
        });
        if frame > 0 && !is_known {
            failed.push(assertion);
        }
    }
    sort_by_key(&mut failed, |assertion| assertion.frame);
    failed
}

/// The key frames of a timeline's branch, with the assertions that fail on it.
#[derive(Clone, Copy)]
pub(super) struct KeyFrames<'a> {
    pub timeline: &'a Timeline<Erased>,
    pub failed: &'a [FailedAssertion],
}

impl<'a> KeyFrames<'a> {
    /// All key frames, in order. A failed assertion that is not about a property uses the property index `usize::MAX`.
    pub fn all(self) -> Cow<'a, [Key]> {
        let mut keys = Cow::Borrowed(self.timeline.branch().keys());
        for assertion in self.failed {
            let (frame, kind) = (assertion.frame, KeyKind::Failure(assertion.property().unwrap_or(usize::MAX)));
            match keys.binary_search_by_key(&frame, |key| key.frame) {
                Ok(index) if matches!(keys[index].kind, KeyKind::Failure(_)) => {}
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

    /// The assertion that alone makes a frame a failure.
    fn assertion_at(self, frame: usize) -> Option<&'a FailedAssertion> {
        let assertion = self.failed.iter().find(|assertion| assertion.frame == frame)?;
        self.recorded(frame).is_none_or(|key| !matches!(key.kind, KeyKind::Failure(_))).then_some(assertion)
    }

    /// The word for the kind of a frame's mark; empty if it has none.
    pub fn mark_at(self, frame: usize) -> &'static str {
        if self.assertion_at(frame).is_some() {
            "failure"
        } else {
            self.recorded(frame).map_or("", |key| mark_word(key.kind))
        }
    }

    pub fn mark(self, key: &Key, scenario: &Scenario) -> Mark {
        let roster = self.timeline.branch().roster();
        let line = self.timeline.entry(key.frame).and_then(|entry| entry.line.as_ref());
        let is_verdict = matches!(key.kind, KeyKind::Failure(_) | KeyKind::Recovered(_));
        let words = match (self.assertion_at(key.frame), self.timeline.branch().key_note(key.frame), key.node) {
            (Some(assertion), ..) => format!("{}: {}", assertion.expectation.text, assertion.found),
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
        let is_drawn = timeline.entry(key.frame).is_some_and(|entry| entry.action == Action::Befall);
        let phrase = note.map(|(note, node)| (caption::phrase_of(note, node, None, roster), node));
        let is_major = note.is_some_and(|(note, _)| Erased::importance(note) >= Some(Importance::Key));
        let label = match (key.kind, phrase) {
            (KeyKind::Failure(usize::MAX), _) => "Assertion fails".to_owned(),
            (KeyKind::Failure(_), _) => "Invariant violated".to_owned(),
            (KeyKind::Recovered(_), _) => "Invariant restored".to_owned(),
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
        MarkLabel { label, is_assertion: self.assertion_at(key.frame).is_some(), earlier }
    }

    /// Ranks a key frame as a candidate for its own table.
    pub fn candidate(self, key: &Key) -> Candidate {
        let note = self.timeline.branch().key_note(key.frame);
        let is_ordered = self.timeline.entry(key.frame).is_some_and(|entry| entry.line.is_some());
        let tier = match (key.kind, note.and_then(Erased::importance)) {
            (KeyKind::Failure(_), _) => Tier::Failure,
            (_, Some(Importance::Major)) | (KeyKind::Leader | KeyKind::Commit, None) => Tier::Major,
            (KeyKind::Fault | KeyKind::Repair | KeyKind::Recovered(_), _) => Tier::Fault,
            _ => Tier::Minor,
        };
        let kind = note.map_or(mark_word(key.kind), Erased::note_kind);
        let is_role_change = key.kind == KeyKind::Leader;
        Candidate { frame: key.frame, at_ms: key.at_ms, tier, kind, node: key.node, is_ordered, is_role_change }
    }

    /// The properties at the timeline's frame. One that an assertion has found violated counts as broken from then on
    /// for as long as it stays violated, even if the protocol itself would still give it time.
    pub fn standings(self) -> Vec<PropertyStatus<Erased>> {
        let mut standings = self.timeline.standings().to_vec();
        for assertion in self.failed.iter().take_while(|assertion| assertion.frame <= self.timeline.position().frame) {
            if let Some(standing) = assertion.property().and_then(|index| standings.get_mut(index))
                && matches!(standing.finding, Finding::Broken { .. })
                && standing.since_frame <= assertion.frame as u64
            {
                (standing.is_broken, standing.since_frame) = (true, assertion.frame as u64);
            }
        }
        standings
    }

    /// Marks the cells that make an assertion fail at the timeline's frame.
    pub fn mark_offending_cells(self, rows: &mut [Row]) {
        for assertion in self.failed.iter().filter(|assertion| assertion.frame == self.timeline.position().frame) {
            for (node, column) in offending_cells(&assertion.expectation, self.timeline.world()) {
                if let Some(cell) = rows.get_mut(node.index()).and_then(|row| row.cells.get_mut(column)) {
                    cell.is_failed = true;
                }
            }
        }
    }
}
