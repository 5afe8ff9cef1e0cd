//! The properties that a finished run has violated. A verdict depends only on a script's expectations, so a run can hold
//! and still violate an invariant that the script does not mention.

use serde::Serialize;

use super::{Claim, Scenario, When};
use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::model::Presentation;
use crate::node::{Finding, NodeId};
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
    /// What is wrong there, without a full stop.
    pub message: String,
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
