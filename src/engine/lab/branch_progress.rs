//! What a branch has besides its history: how far its script got, and what became of the expectations.

use crate::model::Presentation;
use crate::scenario::{Judge, Scenario, ScriptCursor};
use crate::timeline::{Cursor, Position, Timeline};

/// One branch's script and judge.
pub struct BranchProgress<P: Presentation> {
    pub plan: ScriptCursor,
    judge: Judge,
    expects_nothing: bool,
    /// The last frame that the judge has seen.
    judged: usize,
    /// Where it looks while frames are left that it has not seen.
    behind: Option<Cursor<P>>,
}

impl<P: Presentation> BranchProgress<P> {
    /// A branch of which the judge has seen nothing yet.
    pub fn new(scenario: &Scenario) -> Self {
        let expects_nothing = scenario.expectations.is_empty();
        Self { plan: ScriptCursor::default(), judge: Judge::new(scenario), expects_nothing, judged: 0, behind: None }
    }

    /// What became of the expectations, as far as the judge has seen.
    pub fn judge(&self) -> &Judge {
        &self.judge
    }

    /// The judge sees the frame that was just made, if it has seen all before it.
    pub fn see(&mut self, here: &Cursor<P>) {
        if self.judged + 1 == here.position().frame {
            self.judge.see(here);
            self.judged += 1;
        }
    }

    /// The judge sees at most so many frames of its branch that it has not seen; whether none are left.
    pub fn catch_up(&mut self, timeline: &Timeline<P>, branch: usize, frames_max: usize) -> bool {
        let last = timeline.branches().get(branch).map_or(0, |branch| branch.last());
        if self.expects_nothing {
            self.judged = last;
        }
        for _ in 0..frames_max.min(last - self.judged.min(last)) {
            let from = Position { branch, frame: self.judged };
            let Some(cursor) = self.behind.take().or_else(|| timeline.cursor(from).ok()) else { return true };
            let cursor = self.behind.insert(cursor);
            timeline.lead(cursor, self.judged + 1);
            self.judge.see(cursor);
            self.judged += 1;
        }
        let is_done = self.judged >= last;
        if is_done {
            self.behind = None;
        }
        is_done
    }

    /// Nothing more happens: all expectations are decided, if the judge has seen everything.
    pub fn close(&mut self, here: &Cursor<P>) {
        if self.judged == here.position().frame {
            self.judge.close(here);
        }
    }
}
