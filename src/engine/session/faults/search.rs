//! What the page's *Random faults* asks for. Each task works on a replay of the shown run, so that what it finds happens
//! there too.

use serde::{Deserialize, Serialize};

use super::Faults;
use super::minimise::{MinimalFaults, Minimiser};
use super::trial::{FaultFailure, FaultRun, Trial};
use crate::lab::saved::{Replay, ReplayStep, SavedRun};
use crate::lab::{Diagnostic, Lab, Limits, Progress, open_script};
use crate::registry::Registry;
use crate::session::{Conclusion, Session};

/// The lab is replaced at this many branches, because its limit is 64.
const BRANCHES_MAX: usize = 60;

/// A run, and what to do with it.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FaultRequest {
    script: String,
    seed: String,
    run: SavedRun,
    /// Whether the protocol is a user's plug-in, and the registry's only one.
    is_own_plugin: bool,
    task: FaultTask,
}

/// What to do from the run's shown frame on.
#[derive(Clone, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(tag = "do", rename_all = "lowercase", rename_all_fields = "camelCase")]
#[expect(missing_docs, reason = "the docs of each variant describe its fields")]
pub enum FaultTask {
    /// Plays and judges the run, in which random faults with this seed have just begun.
    Judge { seed: u32, for_ms: u64 },
    /// Tries `count` seeds from `seed` on, at `time_ms`. `faults` are the weights of a `chaos` line, such as `crash=2`.
    Find { seed: u32, count: u32, faults: String, for_ms: u64, time_ms: u64 },
    /// Shrinks the faults after frame `from` that have led to a failure.
    Minimise { from: usize, failure: FaultFailure },
}

/// What a task has found so far. Each field belongs to one kind of task.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct FaultFindings {
    /// What the runs have shown.
    pub conclusion: Conclusion,
    /// The run that is being played, or was played last.
    pub run: Option<FaultRun>,
    /// Its seed. `None` for the run without faults, with which a search begins.
    pub seed: Option<u32>,
    /// The fewest faults that are known to be enough.
    pub minimal: Option<MinimalFaults>,
}

/// A task in progress.
pub struct FaultSearch {
    request: FaultRequest,
    lab: Box<dyn Lab>,
    session: Session<Faults>,
    stage: Stage,
    trial: Option<Trial>,
    /// The seed of the present or next trial.
    seed: Option<u32>,
}

enum Stage {
    Replaying(Box<Replay>),
    Playing,
    /// The session plays its own runs.
    Concluding,
    Minimising(Box<Minimiser>),
    Done,
}

impl FaultSearch {
    /// # Errors
    /// The script is invalid.
    pub fn new(registry: &Registry, request: FaultRequest) -> Result<Self, Diagnostic> {
        Ok(Self {
            lab: open_script(registry, &request.script, Some(&request.seed), false)?,
            session: Session::faults(registry, request.is_own_plugin),
            stage: Stage::Replaying(Box::new(Replay::new(request.run.clone()))),
            trial: None,
            seed: if let FaultTask::Judge { seed, .. } = request.task { Some(seed) } else { None },
            request,
        })
    }

    /// Works for a moment, and returns `true` at the end.
    ///
    /// # Errors
    /// The faults cannot be injected, or the history is full.
    pub fn advance(&mut self, registry: &Registry) -> Result<bool, Diagnostic> {
        match &mut self.stage {
            Stage::Replaying(replay) => {
                if replay.advance(self.lab.as_mut())? == ReplayStep::Done {
                    self.begin()?;
                }
            }
            Stage::Playing => {
                let trial = self.trial.as_mut().expect("this stage begins with a trial");
                if trial.advance(self.lab.as_mut(), &mut self.session)? {
                    self.follow(registry)?;
                }
            }
            Stage::Concluding => return self.session.advance(&|| 0),
            Stage::Minimising(minimiser) => return minimiser.advance(registry),
            Stage::Done => return Ok(true),
        }
        Ok(false)
    }

    /// What it has found. Only with `is_final` are a judged run's faults and elections counted, which takes time.
    pub fn known(&mut self, is_final: bool) -> FaultFindings {
        if let Some(trial) =
            self.trial.as_mut().filter(|_| is_final && matches!(self.request.task, FaultTask::Judge { .. }))
        {
            trial.count(self.lab.as_mut());
        }
        FaultFindings {
            conclusion: self.session.conclusion(),
            run: self.trial.as_ref().map(|trial| trial.run.clone()),
            seed: self.seed,
            minimal: if let Stage::Minimising(minimiser) = &self.stage { Some(minimiser.known()) } else { None },
        }
    }

    /// Begins the task, or its next trial.
    fn begin(&mut self) -> Result<(), Diagnostic> {
        let lab = self.lab.as_mut();
        let trial = match &self.request.task {
            FaultTask::Minimise { from, failure } => {
                self.stage = Stage::Minimising(Box::new(Minimiser::new(lab, *from, failure.clone())));
                return Ok(());
            }
            FaultTask::Judge { seed, for_ms } => Trial::new(lab, *seed, *for_ms),
            FaultTask::Find { seed: first, faults, for_ms, time_ms, .. } => {
                lab.seek(self.request.run.frame, Some(self.request.run.branch))?;
                // A line that changes nothing makes the branch of the run without faults.
                let line = match (self.seed, lab.frame(None).network.first()) {
                    (None, Some(option)) => format!("network {}={}", option.id, option.value),
                    (seed, _) => format!("chaos seed={} {faults} for {for_ms}ms", seed.unwrap_or(*first)),
                };
                lab.enqueue(&line, Some(*time_ms))?;
                while lab.run(Limits { until_ms: 0, events_max: 0 })? == Progress::Behind {}
                Trial::new(lab, self.seed.unwrap_or(*first), *for_ms)
            }
        };
        self.trial = Some(trial);
        self.stage = Stage::Playing;
        Ok(())
    }

    /// Decides what follows a trial.
    fn follow(&mut self, registry: &Registry) -> Result<(), Diagnostic> {
        self.stage = Stage::Concluding;
        let FaultTask::Find { seed: first, count, .. } = self.request.task else { return Ok(()) };
        if self.trial.as_ref().is_some_and(|trial| trial.run.failure.is_some()) {
            self.stage = Stage::Done;
            return Ok(());
        }
        let next = self.seed.map_or(first, |seed| seed.saturating_add(1));
        if next >= first.saturating_add(count) {
            return Ok(());
        }
        if self.seed.replace(next).is_none() {
            self.session = Session::faults(registry, self.request.is_own_plugin);
        }
        if self.lab.status().branches.len() < BRANCHES_MAX {
            return self.begin();
        }
        self.lab = open_script(registry, &self.request.script, Some(&self.request.seed), false)?;
        self.stage = Stage::Replaying(Box::new(Replay::new(self.request.run.clone())));
        Ok(())
    }
}
