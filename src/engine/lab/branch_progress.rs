//! Per-branch state besides the history: the position in the script and the results of the expectations.

use crate::model::Presentation;
use crate::scenario::{Judge, Scenario, ScriptCursor};
use crate::timeline::{Cursor, Position, Timeline};

/// One branch's script cursor and expectation results.
pub struct BranchProgress<P: Presentation> {
    pub plan: ScriptCursor,
    judge: Judge,
    expects_nothing: bool,
    /// The last frame that has been evaluated.
    judged: usize,
    /// The replay cursor, while evaluation lags behind the end of the branch.
    behind: Option<Cursor<P>>,
}

impl<P: Presentation> BranchProgress<P> {
    /// The state of a branch before any frame is evaluated.
    pub fn new(scenario: &Scenario) -> Self {
        let expects_nothing = scenario.expectations.is_empty();
        Self { plan: ScriptCursor::default(), judge: Judge::new(scenario), expects_nothing, judged: 0, behind: None }
    }

    /// The results of the expectations so far.
    pub fn judge(&self) -> &Judge {
        &self.judge
    }

    /// Evaluates the frame that was just added, unless earlier frames are still unevaluated.
    pub fn see(&mut self, here: &Cursor<P>) {
        if self.judged + 1 == here.position().frame {
            self.judge.see(here);
            self.judged += 1;
        }
    }

    /// Evaluates up to `frames_max` outstanding frames. Returns whether it has caught up.
    pub fn catch_up(&mut self, timeline: &Timeline<P>, branch: usize, frames_max: usize) -> bool {
        let last = timeline.branches().get(branch).map_or(0, |branch| branch.last());
        if self.expects_nothing {
            self.judged = last;
        }
        for _ in 0..frames_max.min(last - self.judged.min(last)) {
            let from = Position { branch, frame: self.judged };
            let Some(cursor) = self.behind.take().or_else(|| timeline.cursor(from).ok()) else { return true };
            let cursor = self.behind.insert(cursor);
            timeline.move_cursor(cursor, self.judged + 1);
            self.judge.see(cursor);
            self.judged += 1;
        }
        let is_done = self.judged >= last;
        if is_done {
            self.behind = None;
        }
        is_done
    }

    /// Ends the run and decides all expectations, provided that every frame has been evaluated.
    pub fn close(&mut self, here: &Cursor<P>) {
        if self.judged == here.position().frame {
            self.judge.close(here);
        }
    }
}
