//! The label at the head of a card.

use serde::{Deserialize, Serialize};

use super::past::Evidence;
use super::{CardRequest, frame_at};
use crate::lab::{Highlight, Lab};
use crate::view::{Frame, HealthStatus};

/// Heads a written table at which an assertion fails. A story's reader has never seen the script's assertions.
const GOES_WRONG: &str = "Goes wrong";

/// What sets a card apart from ordinary ones.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Badge {
    /// How it is drawn.
    pub kind: BadgeKind,
    /// Its words, such as `Fault: crash`.
    pub text: String,
}

/// The kind of a [`Badge`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum BadgeKind {
    /// A fault is injected.
    Fault,
    /// The cluster works again.
    Recovery,
    /// Confirmed data is lost.
    Loss,
    /// It is unavailable or split until it is repaired.
    Outage,
    /// The turning point that leads to a failure.
    Turn,
    /// An invariant or an assertion fails here.
    Violation,
    /// An invariant has been violated at an earlier table. The text says whether this one still shows that.
    Violated,
    /// Where a story stands between a fault and its end: `Recovering` or `Healed`.
    Progress,
}

/// `evidence` is the strongest for any violated property. The lab is left at any frame.
pub(super) fn choose(
    lab: &mut dyn Lab,
    request: &CardRequest,
    frame: &Frame,
    highlight: Option<&Highlight>,
    evidence: Option<Evidence>,
) -> Option<Badge> {
    let badge = |kind, text: &str| Some(Badge { kind, text: text.to_owned() });
    if !request.instead.is_empty() && !request.is_failure {
        return badge(BadgeKind::Turn, "The mistake");
    }
    let is_violated = frame.properties.iter().any(|property| property.status == "broken");
    if request.is_written() && request.replaces_marks {
        return badge(BadgeKind::Violation, if is_violated { "Property violated" } else { GOES_WRONG });
    }
    if frame.mark == "failure" {
        let of_assertion = if request.is_written() { GOES_WRONG } else { "Assertion fails" };
        let text = if lab.is_assertion_failure(frame.frame) { of_assertion } else { "Property violated" };
        return badge(BadgeKind::Violation, text);
    }
    // An explanation's table has a headline of its own, and may span faults that it is not about.
    let is_own = request.text.is_none() || request.is_written() || frame.mark == "fault";
    let is_healed =
        request.is_written() && frame.cuts.is_empty() && !frame_at(lab, frame.since, frame.since).cuts.is_empty();
    // A table at the healing is about that, and not about a recovery before it.
    let is_outdated = |it: &Highlight| is_healed && frame.mark == "repair" && it.kind == "recovery" && !it.is_data_lost;
    if let Some(highlight) = highlight.filter(|it| is_own && !is_outdated(it)) {
        let kind = match highlight.kind {
            "fault" => BadgeKind::Fault,
            "violation" => BadgeKind::Violation,
            _ if highlight.is_data_lost => BadgeKind::Loss,
            "recovery" => BadgeKind::Recovery,
            _ => BadgeKind::Outage,
        };
        if kind == BadgeKind::Violation && request.is_written() && !is_violated {
            return badge(kind, GOES_WRONG);
        }
        let began_ms = frame.time_ms - highlight.took_ms.unwrap_or(0.0);
        if matches!(kind, BadgeKind::Fault | BadgeKind::Violation | BadgeKind::Loss)
            || (!is_violated && (!request.is_written() || describes_fault(lab, request, began_ms)))
        {
            return badge(kind, &highlight.text);
        }
    }
    if is_violated {
        let is_shown = evidence == Some(Evidence::Shown);
        return badge(BadgeKind::Violated, if is_shown { "Still violated" } else { "Violated earlier" });
    }
    if lab.is_turning_point(frame.frame) {
        return badge(BadgeKind::Turn, "Turning point");
    }
    if !request.is_written() || !describes_fault(lab, request, frame.time_ms) {
        return None;
    }
    if is_healed {
        return badge(BadgeKind::Progress, "Healed");
    }
    let health = lab.health(frame.frame).filter(|it| it.status != HealthStatus::Working && !it.is_starting)?;
    badge(if health.status.needs_repair() { BadgeKind::Outage } else { BadgeKind::Progress }, health.label)
}

/// Whether the story has a table for a fault by that time. Otherwise a label about health would be unexplained.
fn describes_fault(lab: &dyn Lab, request: &CardRequest, by_ms: f64) -> bool {
    let marks = lab.marks(0);
    marks.iter().any(|mark| mark.kind == "fault" && mark.time_ms <= by_ms && request.story_frames.contains(&mark.frame))
}
