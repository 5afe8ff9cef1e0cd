//! Long-running operations, executed in time slices so that the page stays responsive.

use std::task::Poll;

use super::clients::Clients;
use super::query::{Hit, Search};
use super::session::{Session, plain};
use super::task::Task;
use crate::model::Presentation;
use crate::scenario::Diagnostic;
use crate::timeline::{Divergence, Position};
use crate::view::ClientCall;
use crate::world::World;

/// An operation that replays entire branches.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the docs of each variant describe its fields")]
pub enum Job {
    /// Replays the run as a new branch, without the scripted or manual action at `frame`.
    ReplayWithout { frame: usize },
    /// Finds the first frame in which two branches differ.
    Compare { one: usize, other: usize },
    /// Computes a fingerprint of all frames of the current branch.
    Chain,
    /// Collects the client requests of the current branch.
    Clients,
    /// Finds the frames of the current branch that match a query.
    Search { words: String },
}

/// The result of a job.
#[derive(Clone, Debug, PartialEq)]
#[expect(missing_docs, reason = "the docs of each variant describe its fields")]
pub enum Found {
    /// A new branch was created, and its last frame is now the current frame.
    Branch,
    Difference(Difference),
    /// 16 hex digits: the same natively, in the page and in workers.
    Chain(String),
    /// The matching frames, at most [`HITS_MAX`](super::HITS_MAX).
    Frames(Vec<Hit>),
    Calls(Vec<ClientCall>),
}

/// The point at which two branches diverge.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Difference {
    /// The first frame that differs in any way.
    pub frame: Option<usize>,
    /// The frame in each branch at which the nodes first behave differently.
    pub conduct: Option<[usize; 2]>,
    /// A one-sentence description of the difference.
    pub words: String,
}

impl<P: Presentation> Session<P> {
    /// Starts a job, cancelling any job in progress.
    ///
    /// # Errors
    /// The frame has no scripted or manual action, a branch does not exist, or there are too many branches.
    pub fn begin(&mut self, job: Job) -> Result<(), Diagnostic> {
        self.task = None;
        let timeline = &self.timeline;
        self.task = Some(match job {
            Job::ReplayWithout { frame } => {
                Task::ReplayWithout(Box::new(timeline.replay_without(frame).map_err(plain)?))
            }
            Job::Compare { one, other } => {
                Task::Compare(Box::new(timeline.comparison(one, other).map_err(plain)?), [one, other])
            }
            Job::Chain => Task::Chain(Box::new(timeline.chain())),
            Job::Clients => Task::Clients(Box::new(Clients::begin(timeline)?)),
            Job::Search { words } => Task::Search(Box::new(Search::begin(&self.scenario, timeline, &words)?)),
        });
        Ok(())
    }

    /// Advances the job by at most `frames_max` frames.
    ///
    /// # Errors
    /// No job is in progress, or the branch limit has been reached since it started. The job is then cancelled.
    pub fn work(&mut self, frames_max: usize) -> Result<Poll<Found>, Diagnostic> {
        let Some(mut task) = self.task.take() else { return Err(Diagnostic::plain("No job is in progress.")) };
        let found = match &mut task {
            Task::ReplayWithout(replay) => {
                let scenario = &self.scenario;
                let read = |world: &World<P>, line: &str| {
                    let action = scenario.read_line(world, line);
                    action.map(|action| vec![action]).map_err(|diagnostic| diagnostic.to_string())
                };
                replay.advance(&read, frames_max).map(|()| None)
            }
            Task::Judge if self.catch_up(frames_max) => Poll::Ready(Some(Found::Branch)),
            Task::Judge => Poll::Pending,
            Task::Compare(comparison, branches) => {
                let parting = comparison.advance(&self.timeline, frames_max);
                parting.map(|parting| Some(Found::Difference(self.difference(*branches, parting))))
            }
            Task::Chain(chain) => {
                chain.advance(&self.timeline, frames_max).map(|chain| Some(Found::Chain(format!("{chain:016x}"))))
            }
            Task::Clients(clients) => clients.go_on(&self.timeline, frames_max).map(|calls| Some(Found::Calls(calls))),
            Task::Search(search) => search.go_on(&self.timeline, frames_max).map(|hits| Some(Found::Frames(hits))),
        };
        match (found, task) {
            (Poll::Ready(Some(found)), _) => return Ok(Poll::Ready(found)),
            (Poll::Ready(None), Task::ReplayWithout(replay)) => {
                self.timeline.adopt(*replay).map_err(plain)?;
                self.follow_branches();
                self.task = Some(Task::Judge);
            }
            (_, task) => self.task = Some(task),
        }
        Ok(Poll::Pending)
    }

    /// Cancels the job in progress. A branch that it has already created is kept.
    pub fn give_up(&mut self) {
        self.task = None;
    }

    fn difference(&self, [one, other]: [usize; 2], Divergence { frame, conduct }: Divergence) -> Difference {
        let name = |branch: usize| &self.timeline.branches()[branch].name;
        let (one, other) = (name(one), name(other));
        let set = frame.filter(|frame| conduct.is_none_or(|conduct| conduct != [*frame; 2]));
        let when = match set {
            Some(1) => "from the start".to_owned(),
            Some(frame) => format!("from step {frame} on"),
            None => String::new(),
        };
        let words = match (frame, conduct) {
            (None, _) => format!("“{one}” and “{other}” are identical up to the end of the shorter one."),
            (_, Some([here, there])) if set.is_some() => format!(
                "Different settings {when}; the nodes first act differently at step {here} of “{one}” and step {there} of “{other}”."
            ),
            (_, None) => {
                format!("Different settings {when}; the nodes behave identically up to the end of the shorter branch.")
            }
            (Some(frame), _) => format!("“{one}” and “{other}” are identical up to step {}.", frame - 1),
        };
        Difference { frame, conduct, words }
    }

    /// Evaluates the expectations on up to `frames_max` outstanding frames of the current branch. Returns whether it
    /// has caught up. Evaluation lags whenever a new branch is created.
    pub fn catch_up(&mut self, frames_max: usize) -> bool {
        let Position { branch, .. } = self.timeline.position();
        self.progress[branch].catch_up(&self.scenario, &self.timeline, frames_max)
    }
}
