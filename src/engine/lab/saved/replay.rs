//! Replays a saved run in small steps, so that a page stays responsive and its workers can answer in between.

use serde::Serialize;

use super::trail::Verification;
use super::{BranchDifference, SavedAction, SavedRun};
use crate::lab::{Diagnostic, Job, Lab, Limits, Progress};
use crate::scenario::syntax::parse_script;

/// How many events or frames one step takes.
const BATCH: usize = 64;
/// Applies the pending actions, and takes no other step.
const ONLY_ACTIONS: Limits = Limits { until_ms: 0, events_max: 0 };

/// Repeats the actions of a saved run, plays each branch to its saved length, verifies it, and shows the saved frame. It
/// stops at the first action that cannot be repeated, because later ones refer to frames and branches that depend on it.
pub struct Replay {
    run: SavedRun,
    phase: Phase,
    /// What is left of a run that is under way.
    limits: Option<Limits>,
    /// The branch, its length and the wanted length when it was last played on. It may have had no further event.
    played: Option<(usize, usize, usize)>,
    is_stopped: bool,
    replayed: Replayed,
}

enum Phase {
    /// The next action is due, once its branch is long enough.
    Actions,
    /// That action is being applied: it is about to make this fork, and has these current words.
    Applying {
        fork: Fork,
        from: usize,
        line: String,
    },
    /// This branch is played to its saved length, and then to its verdict.
    Extending {
        branch: usize,
        is_finishing: bool,
    },
    Verifying {
        branch: usize,
        verification: Option<Verification>,
    },
    Done,
}

/// What a call of [`Replay::advance`] ends with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplayStep {
    /// There is more to do.
    Working,
    /// The lab waits for its workers.
    Waiting,
    /// [`Replay::replayed`] is complete.
    Done,
}

/// What a replay has found.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Replayed {
    /// For each action that was repeated, its line in the current words. It is empty for one that has no line.
    pub lines: Vec<String>,
    /// Why the others could not be.
    pub obstacle: Option<String>,
    /// The branches that those actions have made.
    pub forks: Vec<Fork>,
    /// Deleted branches are not compared, and a replay that was stopped compares none.
    pub differences: Vec<BranchDifference>,
}

/// The start of a branch.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Fork {
    /// Its id.
    pub branch: usize,
    /// When it leaves its parent.
    pub time_ms: f64,
    /// The action that it leaves out, if it is such a replay.
    pub struck: Option<Struck>,
}

/// An action, and the branch and frame that still have it.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[expect(missing_docs, reason = "the struct's comment describes them")]
pub struct Struck {
    pub line: String,
    pub name: String,
    pub branch: usize,
    pub frame: usize,
}

impl Replay {
    /// Each call has to be given the same lab, newly opened with the run's script and seed.
    pub fn new(run: SavedRun) -> Self {
        Self {
            run,
            phase: Phase::Actions,
            limits: None,
            played: None,
            is_stopped: false,
            replayed: Replayed::default(),
        }
    }

    /// Plays no further frame. The actions that need none are still repeated.
    pub fn stop(&mut self) {
        self.is_stopped = true;
        if let Some(limits) = &mut self.limits {
            limits.events_max = 0;
        }
    }

    /// The length to which the lab's branch is being played.
    pub fn target(&self) -> usize {
        self.played.map_or(0, |(_, _, target)| target)
    }

    /// What it has found so far.
    pub fn replayed(&self) -> &Replayed {
        &self.replayed
    }

    /// Does a little of the work.
    ///
    /// # Errors
    /// A branch cannot be played to its saved length, because the history is full.
    pub fn advance(&mut self, lab: &mut dyn Lab) -> Result<ReplayStep, Diagnostic> {
        match self.try_advance(lab) {
            Err(error) if matches!(self.phase, Phase::Actions | Phase::Applying { .. }) => {
                self.replayed.obstacle = Some(error.message);
                self.limits = None;
                self.phase = Phase::Extending { branch: 0, is_finishing: false };
                Ok(ReplayStep::Working)
            }
            step => step,
        }
    }

    fn try_advance(&mut self, lab: &mut dyn Lab) -> Result<ReplayStep, Diagnostic> {
        if let Some(limits) = &mut self.limits {
            // The last call has a limit of 0, with which the workers confirm every frame.
            let events_max = limits.events_max.min(BATCH);
            let progress = lab.run(Limits { events_max, ..*limits })?;
            limits.events_max = limits.events_max.saturating_sub(lab.taken());
            match progress {
                Progress::Waiting => return Ok(ReplayStep::Waiting),
                Progress::Behind => return Ok(ReplayStep::Working),
                Progress::Events if events_max > 0 => return Ok(ReplayStep::Working),
                _ => self.limits = None,
            }
        }
        match &mut self.phase {
            Phase::Actions => self.begin_action(lab)?,
            Phase::Applying { fork, from, line } => {
                if fork.struck.is_some() && lab.work(BATCH)?.is_pending() {
                    return Ok(ReplayStep::Working);
                }
                fork.branch = lab.status().branch;
                self.replayed.forks.extend((fork.branch != *from).then(|| fork.clone()));
                self.replayed.lines.push(std::mem::take(line));
                self.phase = Phase::Actions;
            }
            &mut Phase::Extending { branch, is_finishing } => self.extend(lab, branch, is_finishing)?,
            Phase::Verifying { branch, verification: Some(verification) } => {
                if verification.advance(lab, &self.run, &mut self.replayed.differences) {
                    self.phase = Phase::Verifying { branch: *branch + 1, verification: None };
                }
            }
            &mut Phase::Verifying { branch, .. } => self.begin_verification(lab, branch)?,
            Phase::Done => return Ok(ReplayStep::Done),
        }
        Ok(ReplayStep::Working)
    }

    fn begin_action(&mut self, lab: &mut dyn Lab) -> Result<(), Diagnostic> {
        let Some(action) = self.run.actions.get(self.replayed.lines.len()).cloned() else {
            self.phase = Phase::Extending { branch: 0, is_finishing: false };
            return Ok(());
        };
        if let SavedAction::Rename { branch, name } = &action {
            lab.rename(*branch, name)?;
            self.replayed.lines.push(String::new());
        }
        let Some((branch, frame, frames)) = action.place() else { return Ok(()) };
        if self.play_to(lab, branch, frames)? {
            return Ok(());
        }
        lab.seek(frame, Some(branch))?;
        let mut status = lab.status();
        if (status.frame, status.frames) != (frame, frames) {
            return Err(Diagnostic::plain(format!("The run does not reach step {frame} as it did.")));
        }
        let mut fork = Fork { branch, time_ms: status.time_ms, struck: None };
        let mut current = String::new();
        if let SavedAction::Act { line, time_ms, .. } = &action {
            current = lab.restore_action(line);
            lab.enqueue(&current, *time_ms)?;
            self.limits = Some(ONLY_ACTIONS);
        } else {
            let name = status.branches.swap_remove(branch).name;
            fork.struck = Some(Struck { line: lab.frame(None).line, name, branch, frame });
            lab.begin(Job::ReplayWithout { frame })?;
        }
        self.phase = Phase::Applying { fork, from: branch, line: current };
        Ok(())
    }

    /// Moves to the end of a branch, and returns whether it has to be played on.
    fn play_to(&mut self, lab: &mut dyn Lab, branch: usize, target: usize) -> Result<bool, Diagnostic> {
        lab.seek(usize::MAX, Some(branch))?;
        let frames = lab.status().frames;
        if frames >= target || self.is_stopped || self.played == Some((branch, frames, target)) {
            return Ok(false);
        }
        self.played = Some((branch, frames, target));
        self.limits = Some(Limits { until_ms: u64::MAX, events_max: target - frames });
        Ok(true)
    }

    fn extend(&mut self, lab: &mut dyn Lab, branch: usize, is_finishing: bool) -> Result<(), Diagnostic> {
        let Some(saved) = self.run.branches.get(branch).filter(|_| branch < lab.status().branches.len()) else {
            self.phase = Phase::Verifying { branch: 0, verification: None };
            return Ok(());
        };
        let was_decided = saved.is_decided;
        if is_finishing {
            self.phase = Phase::Extending { branch: branch + 1, is_finishing: false };
        } else if !self.play_to(lab, branch, saved.frames)? {
            let outcome = lab.status().outcome;
            let is_open = outcome.status == "open" || outcome.expectations.iter().any(|it| it.status == "open");
            if was_decided && is_open && !self.is_stopped {
                self.limits = end_ms(lab).map(|until_ms| Limits { until_ms, events_max: usize::MAX });
            }
            self.phase = Phase::Extending { branch, is_finishing: true };
        }
        Ok(())
    }

    fn begin_verification(&mut self, lab: &mut dyn Lab, branch: usize) -> Result<(), Diagnostic> {
        let branches = lab.status().branches;
        if self.is_stopped || branch >= branches.len().min(self.run.branches.len()) {
            self.phase = Phase::Done;
            return lab.seek(self.run.frame, Some(if self.run.branch < branches.len() { self.run.branch } else { 0 }));
        }
        self.phase = if self.run.removed.contains(&branch) && branch != self.run.branch {
            Phase::Verifying { branch: branch + 1, verification: None }
        } else {
            Phase::Verifying {
                branch,
                verification: Some(Verification::new(&self.run, branch, branches[branch].frames)),
            }
        };
        Ok(())
    }
}

/// The time of a script's `run` line, or else of the last step of its recording.
fn end_ms(lab: &dyn Lab) -> Option<u64> {
    let setup = lab.setup();
    let recorded = || parse_script(&setup.script).lines.into_iter().rfind(|line| line.keyword == ">")?.time_ms;
    setup.end_ms.or_else(recorded).map(|ms| ms as u64)
}
