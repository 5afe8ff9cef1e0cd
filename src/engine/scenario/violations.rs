//! The properties that a finished run has violated. A verdict depends only on a script's expectations, so a run can hold
//! and still violate an invariant that the script does not mention.

use serde::Serialize;

use crate::erased::Erased;
use crate::info::PropertyKind;
use crate::model::Presentation;
use crate::node::{Finding, NodeId};
use crate::timeline::{KeyKind, Position, Timeline};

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
    pub words: String,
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
                    words: Erased::explain(why, subject, here.world().roster()).trim_end_matches('.').to_owned(),
                });
            }
        }
    }
    violated
}
