//! The properties that a finished run has violated, whether its script mentions them or not, and the expectations that it
//! has not met.

use serde::Serialize;

use super::{Claim, Expectation, Scenario, When};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::model::Presentation;
use crate::node::{Finding, NodeId, write_duration_ms};
use crate::timeline::{KeyKind, Position, Timeline};
use crate::view::Outcome;

/// The first violation of a property.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Violated {
    /// The property's index among those of the protocol.
    #[serde(skip)]
    pub index: usize,
    /// Its id.
    pub property: &'static str,
    /// Its title.
    pub title: &'static str,
    /// Whether it is an invariant, and not a liveness property.
    pub is_safety: bool,
    /// The frame of the violation.
    pub frame: usize,
    /// Its time, in milliseconds.
    #[serde(skip)]
    pub time_ms: u64,
    /// What is wrong there, without a full stop.
    pub message: String,
}

impl Violated {
    /// Whether the script expects `not property ID`, or the protocol says that it does not promise the property.
    pub fn is_declared(&self, scenario: &Scenario) -> bool {
        let is_expected = |line: &Expectation| line.is_negated && line.claim == Claim::Property(self.index);
        scenario.expectations.iter().any(is_expected) || !self.is_promised(scenario)
    }

    /// Whether the protocol promises the property.
    pub fn is_promised(&self, scenario: &Scenario) -> bool {
        scenario.info().is_ok_and(|info| !info.workload.excluded_properties.contains(&self.property))
    }
}

/// Describes the first of these violations that is of an invariant and not declared, and the line that would declare it.
/// `mark` follows `expect` in that line.
pub(super) fn undeclared(scenario: &Scenario, violated: &[Violated], mark: &str) -> Option<String> {
    let Violated { property, frame, time_ms, message, .. } =
        violated.iter().find(|violated| violated.is_safety && !violated.is_declared(scenario))?;
    let by = write_duration_ms(time_ms.next_multiple_of(1_000).min(scenario.end_ms()));
    Some(format!(
        "{property} is violated at frame {frame}: {message}. If that is intended, add: expect {mark}by {by} not property \
         {property}"
    ))
}

/// The violations in the order of their frames. Nothing is replayed for a run that has none.
pub(super) fn violations(timeline: &Timeline<Erased>) -> Vec<Violated> {
    let mut violated: Vec<Violated> = Vec::new();
    let is_known = |violated: &[Violated], index| violated.iter().any(|known| known.index == index);
    for key in timeline.branch().keys() {
        if !matches!(key.kind, KeyKind::Failure(index) if !is_known(&violated, index)) {
            continue;
        }
        let Ok(here) = timeline.cursor(Position { frame: key.frame, ..timeline.position() }) else { continue };
        // A key frame names only the first of the properties that its step violates.
        for (index, (property, status)) in here.properties().enumerate() {
            if let Finding::Broken { why, cells } = &status.finding
                && status.is_broken
                && !is_known(&violated, index)
            {
                let subject = cells.first().map_or(NodeId(0), |(node, _)| *node);
                violated.push(Violated {
                    index,
                    property: property.id,
                    title: property.title,
                    is_safety: property.kind == PropertyKind::Safety,
                    frame: key.frame,
                    time_ms: here.world().now_ms(),
                    message: Erased::narrate(why, None, here.world().roster())
                        .sentence(subject, here.world().roster())
                        .trim_end_matches('.')
                        .to_owned(),
                });
            }
        }
    }
    violated
}

/// An expectation that is not met.
pub(crate) struct Unmet {
    pub expected: String,
    /// The index of the property that it is about, if any.
    pub property: Option<usize>,
    pub message: String,
    pub frame: usize,
    pub time_ms: u64,
    /// Whether that is only because its property could not be checked.
    pub is_unchecked: bool,
}

/// Separates the expectations that are violated from those that are undecided.
pub(super) fn unmet(scenario: &Scenario, timeline: &Timeline<Erased>, outcome: &Outcome) -> Vec<Unmet> {
    let time_of = |frame| timeline.entry(frame).map_or(0, |entry| entry.at_ms);
    let mut all = Vec::new();
    for (line, result) in scenario.expectations.iter().zip(&outcome.expectations) {
        let Some(frame) = result.frame.filter(|_| result.status == "broken") else { continue };
        let message = result.words.clone();
        let property = if let Claim::Property(index) = line.claim { Some(index) } else { None };
        let mut unmet = Unmet {
            expected: line.text.clone(),
            property,
            message,
            frame,
            time_ms: time_of(frame),
            is_unchecked: false,
        };
        if let Some(index) = property
            && let Ok(here) = timeline.cursor(Position { frame, ..timeline.position() })
            && matches!(here.statuses()[index].finding, Finding::Unchecked { .. })
        {
            // A property that has given up on some of its checks may still find a violation later.
            let is_covered = |later: usize| match line.when {
                When::During(_, until_ms) => later > frame && until_ms.is_none_or(|ms| time_of(later) <= ms),
                _ => false,
            };
            match violations(timeline).into_iter().find(|it| it.index == index && is_covered(it.frame)) {
                Some(Violated { frame, message, .. }) if !line.is_negated => {
                    unmet = Unmet { message: message + ".", frame, time_ms: time_of(frame), ..unmet };
                }
                _ => unmet.is_unchecked = true,
            }
        }
        all.push(unmet);
    }
    all
}
