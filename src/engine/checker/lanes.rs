//! The reports of a search's lanes: copies of its random strategies, each with a seed and a core of its own. A lane may
//! be another wasm instance, so a report is serialised, and its counterexample is replayed before it counts.

use serde::{Deserialize, Serialize};

use super::explorer::Found;
use super::report::StartState;
use super::start_point::StartPoint;
use crate::system_model::FaultSet;
use crate::timed::{Schedule, Tally, reach::Reach, runner::Violation};

/// What a lane has done so far.
#[derive(Default, Serialize, Deserialize)]
pub struct LaneReport {
    pub(super) moves: u64,
    pub(super) runs: Tally,
    pub(super) reach: Reach,
    pub(super) tried: FaultSet,
    pub(super) found: Option<Claim>,
}

/// A counterexample. The schedule's header is the script of its start state.
#[derive(Serialize, Deserialize)]
pub(super) struct Claim {
    start_id: String,
    property: String,
    schedule: Schedule,
}

impl Claim {
    pub fn of(Found { start, lines, violation, .. }: &Found) -> Self {
        let header = start.script.clone();
        let schedule = Schedule { header, lines: lines.clone(), end_ms: violation.end_ms, ..Schedule::default() };
        Self { start_id: start.id.to_owned(), property: violation.property.to_owned(), schedule }
    }

    /// `first` is the search's first start state.
    pub fn confirm(&self, first: &StartPoint, given: &StartState) -> Option<Found> {
        let Schedule { header, lines, end_ms, .. } = &self.schedule;
        let info = first.scenario.info().ok()?;
        let property = info.properties.iter().find(|it| it.id == self.property)?.id;
        let violation = Violation { property, end_ms: *end_ms };
        let confirm = |point: &StartPoint, start| {
            point.violates(lines, violation).then(|| Found::new(point, start, lines.clone(), violation))
        };
        if *header == given.script {
            return confirm(first, given.clone());
        }
        let point = first.at_end_of(header, None)?;
        let mut start = point.generated();
        if let Some(declared) = info.search_starts.iter().find(|it| it.id == self.start_id) {
            start.id = declared.id;
            start.title = declared.title;
        }
        confirm(&point, start)
    }
}
