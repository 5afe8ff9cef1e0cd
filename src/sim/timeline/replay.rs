//! Replays a run without one of its manual actions, incrementally, to produce a new branch.

use std::collections::VecDeque;
use std::task::Poll;

use super::branch::Branches;
use super::{BRANCHES_MAX, Cursor, Line, Position, Timeline, TimelineError};
use crate::model::Model;
use crate::schedule::earliest;
use crate::world::{Action, World};

/// Resolves a script line to actions in a world, or returns why it cannot.
pub type Read<'a, P> = dyn Fn(&World<P>, &str) -> Result<Vec<Action<P>>, String> + 'a;

/// A branch under construction that omits one manual action. Scheduled events are simulated again, and later manual
/// actions are reapplied at their original times.
#[derive(Clone, Debug)]
pub struct ReplayWithout<P: Model> {
    /// A timeline with only the new branch. It lacks the frames before the fork, so it must never seek.
    run: Timeline<P>,
    later: VecDeque<RepeatedAction>,
    end_ms: u64,
    /// The number of events so far in the same millisecond as the next manual action.
    same_ms: usize,
}

/// A manual action to reapply.
#[derive(Clone, Debug)]
struct RepeatedAction {
    at_ms: u64,
    /// The number of events that preceded it within its millisecond.
    same_ms_before: usize,
    line: Line,
}

impl<P: Model> Timeline<P> {
    /// Starts a replay without the manual action that produced `frame`. The timeline is unchanged until the branch is
    /// [adopted](Self::adopt).
    ///
    /// # Errors
    /// The frame was not produced by a manual action, or there are too many branches.
    pub fn replay_without(&self, frame: usize) -> Result<ReplayWithout<P>, TimelineError> {
        let omitted = self.entry(frame).and_then(|entry| entry.line.clone());
        let Some(omitted) = omitted else { return Err(TimelineError::NotByHand(frame)) };
        if self.branches.0.len() >= BRANCHES_MAX {
            return Err(TimelineError::TooManyBranches);
        }
        let fork = Position { frame: frame - 1, ..self.position() };
        let Cursor { mut observed, step, .. } = self.branches.cursor(fork);
        observed.world.leave_recording();
        let name = format!("without “{}”", omitted.words);
        observed.planned_done = omitted.planned.map_or(observed.planned_done, |planned| planned + 1);
        let branch = self.branches.forked(name, fork, observed.clone());
        let here = Cursor { position: Position { branch: 0, ..fork }, observed, step };
        Ok(ReplayWithout {
            run: Timeline { branches: Branches(vec![branch]), here, waypoints: Vec::new() },
            later: self.planned_after(frame),
            end_ms: self.branch().end_ms,
            same_ms: 0,
        })
    }

    /// Adds the branch that a replay has built, and moves to its last frame.
    ///
    /// # Errors
    /// There are too many branches.
    pub fn adopt(&mut self, replay: ReplayWithout<P>) -> Result<(), TimelineError> {
        if self.branches.0.len() >= BRANCHES_MAX {
            return Err(TimelineError::TooManyBranches);
        }
        let branch = self.branches.0.len();
        self.here = replay.run.here;
        self.here.position.branch = branch;
        self.branches.0.extend(replay.run.branches.0);
        Ok(())
    }

    fn planned_after(&self, frame: usize) -> VecDeque<RepeatedAction> {
        let mut plan = VecDeque::new();
        let mut same_ms: (u64, usize) = (0, 0);
        for entry in (frame + 1..=self.branch().last()).filter_map(|later| self.entry(later)) {
            if same_ms.0 != entry.at_ms {
                same_ms = (entry.at_ms, 0);
            }
            match &entry.line {
                Some(line) => {
                    plan.push_back(RepeatedAction {
                        at_ms: entry.at_ms,
                        same_ms_before: same_ms.1,
                        line: line.clone(),
                    });
                }
                None => same_ms.1 += 1,
            }
        }
        plan
    }
}

impl<P: Model> ReplayWithout<P> {
    /// Advances by at most `frames_max` frames. `read` resolves a line to actions; lines that have become
    /// impossible are listed in the branch's `skipped`.
    pub fn advance(&mut self, read: &Read<'_, P>, frames_max: usize) -> Poll<()> {
        for _ in 0..frames_max {
            let (until_ms, same_ms_max) =
                self.later.front().map_or((self.end_ms, usize::MAX), |planned| (planned.at_ms, planned.same_ms_before));
            let is_before = |ms: u64| ms < until_ms || (ms == until_ms && self.same_ms < same_ms_max);
            let next = earliest(self.run.world()).filter(|next| is_before(next.due_ms));
            if let Some(next) = next {
                self.same_ms += usize::from(next.due_ms == until_ms);
                if self.run.push(next.due_ms, next.action, None).is_ok() {
                    continue;
                }
            }
            let Some(planned) = self.later.pop_front() else { return Poll::Ready(()) };
            if self.later.front().is_none_or(|later| later.at_ms != planned.at_ms) {
                self.same_ms = 0;
            }
            self.reapply(planned, read);
        }
        Poll::Pending
    }

    fn reapply(&mut self, planned: RepeatedAction, read: &Read<'_, P>) {
        let taken = read(self.run.world(), &planned.line.words).and_then(|actions| {
            actions.into_iter().try_for_each(|action| {
                self.run.push(planned.at_ms, action, Some(planned.line.clone())).map_err(|error| error.to_string())
            })
        });
        if let Err(why) = taken {
            self.run.branch_mut().skipped.push((planned.line.words.to_string(), why));
        }
    }
}
