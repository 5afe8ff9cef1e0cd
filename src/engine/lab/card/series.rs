//! Extends a row of cards as its run grows. The row is only appended to, so that no card moves while it is being read.

use serde::{Deserialize, Serialize};

use super::{CardBuilder, frame_at, go_to};
use crate::lab::{Lab, Unit};

/// How far a row of cards has come.
#[derive(Clone, Debug, Default, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(default, rename_all = "camelCase")]
pub struct TablesRequest {
    /// The frame of its last table.
    pub last: Option<usize>,
    /// No other frame up to this one gets a table.
    pub judged: Option<usize>,
    /// Whether the run has stopped growing, so that its last frame gets a table if it shows anything new.
    pub is_ended: bool,
    /// If all cards have the same columns, their ids. A table that would look like the one before is then left out.
    pub columns: Vec<String>,
}

/// What to append.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct NewTables {
    /// In ascending order.
    pub frames: Vec<usize>,
    /// For the next request.
    pub judged: Option<usize>,
}

/// A table of a failure, or its counterpart in a replay.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[expect(missing_docs, reason = "as in `FailureTable`")]
pub struct ReplayedTable {
    pub frame: usize,
    pub since: usize,
    pub time_ms: f64,
    pub columns: Vec<String>,
}

/// The moments of a failure's tables on the lab's current branch, which replays it with so many rules switched at the start.
pub fn replayed_tables(lab: &mut dyn Lab, original: Vec<ReplayedTable>, switches: usize) -> Vec<ReplayedTable> {
    let (count, last_frame) = (original.len(), lab.neighbour(i64::MAX, Unit::All));
    let mut tables: Vec<ReplayedTable> = Vec::new();
    let time_at = |lab: &mut dyn Lab, frame| lab.story(frame, 1).first().map_or(0.0, |line| line.time_ms);
    for (index, table) in original.into_iter().enumerate() {
        // Each switch is a step. Once the runs have parted, only their times can be compared.
        let twin = table.frame.saturating_add(switches).min(last_frame);
        let is_twin = index + 1 < count && time_at(lab, twin) == table.time_ms;
        let frame = if is_twin { twin } else { lab.frame_at(table.time_ms as u64, Unit::All) };
        let first_since = table.since.saturating_add(switches).min(frame.saturating_sub(1));
        let since = tables.last().map_or(first_since, |before| before.frame);
        if frame > since {
            tables.push(ReplayedTable { frame, since, time_ms: time_at(lab, frame), columns: table.columns });
        }
    }
    tables
}

impl CardBuilder {
    /// The tables of the lab's current branch that follow those of the request. The lab's position is unchanged.
    pub fn tables(&self, lab: &mut dyn Lab, request: &TablesRequest) -> NewTables {
        let (position, last_frame) = (lab.neighbour(0, Unit::All), lab.neighbour(i64::MAX, Unit::All));
        let mut candidates = lab.tables();
        let since = request.last.max(candidates.last().copied()).unwrap_or(0);
        if request.is_ended && last_frame > since && self.has_changed(lab, since, last_frame) {
            candidates.push(last_frame);
        }
        candidates.retain(|frame| Some(*frame) > request.judged.max(request.last));
        let mut new = NewTables { frames: Vec::new(), judged: request.judged };
        for frame in candidates {
            if !request.columns.is_empty() {
                new.judged = Some(frame);
                let since = new.frames.last().copied().or(request.last).unwrap_or(0);
                if !self.is_news(lab, &request.columns, since, frame) {
                    continue;
                }
            }
            new.frames.push(frame);
        }
        go_to(lab, position);
        new
    }

    fn has_changed(&self, lab: &mut dyn Lab, since: usize, frame: usize) -> bool {
        let frame = frame_at(lab, frame, since);
        let is_changed = |row: &crate::view::Row| {
            !row.status_was.is_empty()
                || row.cells.iter().zip(self.columns()).any(|(it, of)| it.is_changed && !of.is_detail)
        };
        frame.is_key || frame.rows.iter().any(is_changed)
    }

    /// Whether a table with these columns shows a change, a fault, a repair, an answer or another status.
    fn is_news(&self, lab: &mut dyn Lab, ids: &[String], since: usize, frame: usize) -> bool {
        if lab.health(frame).is_some_and(|health| health.since_frame > since) {
            return true;
        }
        let (before, after) = (frame_at(lab, since, since), frame_at(lab, frame, frame));
        let differs = |(was, now): (&crate::view::Row, &crate::view::Row)| {
            let mut cells = was.cells.iter().zip(&now.cells).zip(self.columns()).filter(|(_, it)| ids.contains(&it.id));
            was.status != now.status
                || cells
                    .any(|((was, now), _)| (&was.text, was.tone, was.is_failed) != (&now.text, now.tone, now.is_failed))
        };
        if before.cuts != after.cuts
            || before.rows.len() != after.rows.len()
            || before.rows.iter().zip(&after.rows).any(differs)
        {
            return true;
        }
        let caption = lab.caption(since, frame);
        caption.highlight.is_some() || caption.has_answer
    }
}
