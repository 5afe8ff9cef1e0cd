//! The reports of a search's lanes: copies of its random strategies, each with a seed and a core of its own. A lane may
//! be another wasm instance, so a report is text, and its counterexample is replayed before it counts.

use super::explorer::Found;
use super::report::StartState;
use super::start_point::{StartPoint, Violation};
use crate::collections::SortedMap;
use crate::erased::Erased;

/// A line with the moves and the timed runs so far. A counterexample follows with its start state's id, its property,
/// its end and its steps, and after an empty line the start state's script.
pub(super) fn report(moves: u64, runs: u64, found: Option<&Found>) -> String {
    let mut text = format!("{moves} {runs}\n");
    if let Some(Found { start, lines, violation, altered: None, .. }) = found {
        let end = violation.end_ms.map_or("-".to_owned(), |end_ms| end_ms.to_string());
        text += &format!("#{}\n{}\n{end}\n", start.id, violation.property);
        text.extend(lines.iter().map(|(at_ms, words)| format!("{at_ms} {words}\n")));
        text.extend(["\n", &start.script]);
    }
    text
}

/// The latest report of each lane.
#[derive(Default)]
pub(super) struct Lanes(pub SortedMap<usize, String>);

impl Lanes {
    /// The moves and the timed runs of all lanes.
    pub fn totals(&self) -> [u64; 2] {
        [0, 1].map(|place| {
            let numbers = self.0.values().filter_map(|report| report.split_whitespace().nth(place)?.parse().ok());
            numbers.fold(0, u64::saturating_add)
        })
    }

    /// `first` is the search's first start state.
    pub fn found(&self, first: &StartPoint<Erased>, given: &StartState) -> Option<Found> {
        self.0.values().find_map(|report| {
            let (head, script) = report.split_once("\n\n")?;
            let mut lines = head.lines().skip(1);
            let id = lines.next()?.strip_prefix('#')?;
            let property = lines.next()?;
            let end = lines.next()?;
            let step =
                |line: &str| line.split_once(' ').and_then(|(at, words)| Some((at.parse().ok()?, words.to_owned())));
            let lines: Vec<_> = lines.map(step).collect::<Option<_>>()?;
            let info = first.scenario.info().ok()?;
            let property = info.properties.iter().find(|it| it.id == property)?.id;
            let violation = Violation { property, end_ms: end.parse().ok() };
            let confirm = |point: &StartPoint<Erased>, start| {
                point.violates(&lines, violation).then(|| Found::new(point, start, lines.clone(), violation))
            };
            if script == given.script {
                return confirm(first, given.clone());
            }
            let point = first.at_end_of(script, None)?;
            let mut start = point.generated();
            if let Some(declared) = info.openings.iter().find(|it| it.id == id) {
                start.id = declared.id;
                start.title = declared.title;
            }
            confirm(&point, start)
        })
    }
}
