//! Per-branch state besides the history: the position in the script, the results of the expectations and the tables.

use super::tables::Tables;
use crate::model::Presentation;
use crate::scenario::{Judge, Scenario, ScriptCursor};
use crate::timeline::{Cursor, Position, Timeline};

/// One branch's script cursor, expectation results and tables.
pub struct BranchProgress<P: Presentation> {
    pub plan: ScriptCursor,
    pub(super) tables: Tables,
    judge: Judge,
    expects_nothing: bool,
    /// The last frame that has been evaluated.
    judged: usize,
    /// The replay cursor, while evaluation lags behind the end of the branch.
    behind: Option<Cursor<P>>,
}

impl<P: Presentation> BranchProgress<P> {
    /// The state of a branch before any frame is evaluated.
    pub(super) fn new(scenario: &Scenario, tables: Tables) -> Self {
        let expects_nothing = scenario.expectations.is_empty();
        Self {
            plan: ScriptCursor::default(),
            tables,
            judge: Judge::new(scenario),
            expects_nothing,
            judged: 0,
            behind: None,
        }
    }

    /// The results of the expectations so far.
    pub fn judge(&self) -> &Judge {
        &self.judge
    }

    /// Evaluates a frame of the timeline's current branch, unless earlier frames are still unevaluated.
    pub fn see(&mut self, scenario: &Scenario, timeline: &Timeline<P>, here: &Cursor<P>) {
        let frame = here.position().frame;
        if self.judged + 1 == frame {
            self.judge.see(here);
            self.judged += 1;
        }
        if self.tables.seen + 1 == frame {
            // A failed assertion has a table too. One that fails by time alone is known only at the next frame.
            let previous_ms = timeline.entry(frame - 1).map_or(0, |entry| entry.at_ms);
            let has_ended = scenario.run_ms.is_some_and(|ms| (previous_ms..here.world().now_ms()).contains(&ms));
            if has_ended || self.judge.fails_at(frame - 1) {
                self.tables.flush(timeline);
            }
            self.tables.see(scenario, timeline, here);
            if self.judge.fails_at(frame) {
                self.tables.flush(timeline);
            }
        }
    }

    /// Evaluates up to `frames_max` outstanding frames of the current branch. Returns whether it has caught up.
    pub fn catch_up(&mut self, scenario: &Scenario, timeline: &Timeline<P>, frames_max: usize) -> bool {
        let last = timeline.branch().last();
        if self.expects_nothing {
            self.judged = last;
        }
        let first = self.judged.min(self.tables.seen);
        for frame in (first..last).take(frames_max) {
            let from = Position { frame, ..timeline.position() };
            let Some(mut cursor) = self.behind.take().or_else(|| timeline.cursor(from).ok()) else { return true };
            timeline.move_cursor(&mut cursor, frame + 1);
            self.see(scenario, timeline, &cursor);
            self.behind = Some(cursor);
        }
        let is_done = self.judged.min(self.tables.seen) >= last;
        if is_done {
            self.behind = None;
        }
        is_done
    }

    /// Ends the run and decides all expectations, provided that every frame has been evaluated.
    pub fn close(&mut self, timeline: &Timeline<P>, is_end_of_script: bool) {
        let here = timeline.here();
        if self.judged == here.position().frame {
            self.judge.close(here);
            // A run that is continued after the end of its script is closed again and again.
            if is_end_of_script {
                self.tables.flush(timeline);
            }
        }
    }
}
