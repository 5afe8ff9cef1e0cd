//! What takes longer than a page may wait: jobs come in, and after as many slices as it takes their results go out.

use std::task::Poll;

use super::clients::Clients;
use super::query::{Hit, Search};
use super::session::{Session, plain};
use super::task::Task;
use crate::model::Presentation;
use crate::scenario::Diagnostic;
use crate::timeline::{Parting, Position};
use crate::view::ClientCall;
use crate::world::World;

/// Something that plays whole branches again.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields of a variant are named in its sentence")]
pub enum Job {
    /// The run without the action by hand that made a frame: a branch.
    Strike { frame: usize },
    /// The first frame in which two branches differ.
    Compare { one: usize, other: usize },
    /// A fingerprint of all frames of the shown branch.
    Chain,
    /// What clients asked on the shown branch.
    Clients,
    /// The frames of the shown branch that are looked for.
    Search { words: String },
}

/// What a job has come to.
#[derive(Clone, Debug, PartialEq)]
#[expect(missing_docs, reason = "the fields of a variant are named in its sentence")]
pub enum Found {
    /// The history stands at the last frame of a new branch.
    Branch,
    Difference(Difference),
    /// 16 hex digits: the same natively, in the page and in workers.
    Chain(String),
    /// At most [`HITS_MAX`](super::HITS_MAX) of them.
    Frames(Vec<Hit>),
    Calls(Vec<ClientCall>),
}

/// Where two branches part.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Difference {
    /// The first frame that differs in anything.
    pub frame: Option<usize>,
    /// The frames of the two at which what they do first differs.
    pub conduct: Option<[usize; 2]>,
    /// The difference in a sentence.
    pub words: String,
}

impl<P: Presentation> Session<P> {
    /// Begins a job; one that is not done yet is given up.
    ///
    /// # Errors
    /// A frame that was not made by hand, a branch that does not exist, too many branches. Nothing is begun then.
    pub fn begin(&mut self, job: Job) -> Result<(), Diagnostic> {
        self.task = None;
        let timeline = &self.timeline;
        self.task = Some(match job {
            Job::Strike { frame } => Task::Strike(Box::new(timeline.strike(frame).map_err(plain)?)),
            Job::Compare { one, other } => {
                Task::Compare(Box::new(timeline.comparison(one, other).map_err(plain)?), [one, other])
            }
            Job::Chain => Task::Chain(Box::new(timeline.chain())),
            Job::Clients => Task::Clients(Box::new(Clients::begin(timeline)?)),
            Job::Search { words } => Task::Search(Box::new(Search::begin(&self.scenario, timeline, &words)?)),
        });
        Ok(())
    }

    /// Goes on with the job for at most so many frames.
    ///
    /// # Errors
    /// No job was begun, or there are too many branches by now. The job is given up then.
    pub fn work(&mut self, frames_max: usize) -> Result<Poll<Found>, Diagnostic> {
        let Some(mut task) = self.task.take() else { return Err(Diagnostic::plain("There is nothing to go on with.")) };
        let found = match &mut task {
            Task::Strike(strike) => {
                let scenario = &self.scenario;
                let read = |world: &World<P>, line: &str| {
                    let action = scenario.read_line(world, line);
                    action.map(|action| vec![action]).map_err(|diagnostic| diagnostic.to_string())
                };
                strike.go_on(&read, frames_max).map(|()| None)
            }
            Task::Judge if self.catch_up(frames_max) => Poll::Ready(Some(Found::Branch)),
            Task::Judge => Poll::Pending,
            Task::Compare(comparison, branches) => {
                let parting = comparison.go_on(&self.timeline, frames_max);
                parting.map(|parting| Some(Found::Difference(self.difference(*branches, parting))))
            }
            Task::Chain(chain) => {
                chain.go_on(&self.timeline, frames_max).map(|chain| Some(Found::Chain(format!("{chain:016x}"))))
            }
            Task::Clients(clients) => clients.go_on(&self.timeline, frames_max).map(|calls| Some(Found::Calls(calls))),
            Task::Search(search) => search.go_on(&self.timeline, frames_max).map(|hits| Some(Found::Frames(hits))),
        };
        match (found, task) {
            (Poll::Ready(Some(found)), _) => return Ok(Poll::Ready(found)),
            (Poll::Ready(None), Task::Strike(strike)) => {
                self.timeline.adopt(*strike).map_err(plain)?;
                self.follow_branches();
                self.task = Some(Task::Judge);
            }
            (_, task) => self.task = Some(task),
        }
        Ok(Poll::Pending)
    }

    /// Gives up the job that was begun. Nothing of it is left, but a branch that is there already.
    pub fn give_up(&mut self) {
        self.task = None;
    }

    fn difference(&self, [one, other]: [usize; 2], Parting { frame, conduct }: Parting) -> Difference {
        let name = |branch: usize| &self.timeline.branches()[branch].name;
        let (one, other) = (name(one), name(other));
        let set = frame.filter(|frame| conduct.is_none_or(|conduct| conduct != [*frame; 2]));
        let when = match set {
            Some(1) => "from the start".to_owned(),
            Some(frame) => format!("from frame {frame} on"),
            None => String::new(),
        };
        let words = match (frame, conduct) {
            (None, _) => format!("“{one}” and “{other}” are alike as far as both go."),
            (_, Some([here, there])) if set.is_some() => format!(
                "Different settings {when}; the nodes first act differently at frame {here} of “{one}” and frame {there} of “{other}”."
            ),
            (_, None) => {
                format!("Different settings {when}; the nodes act alike as far as both go.")
            }
            (Some(frame), _) => format!("“{one}” and “{other}” are alike up to frame {}.", frame - 1),
        };
        Difference { frame, conduct, words }
    }

    /// The judge of the shown branch sees at most so many frames that it has not seen; whether none are left. A strike
    /// or an action at a past frame leaves it behind.
    pub fn catch_up(&mut self, frames_max: usize) -> bool {
        let Position { branch, .. } = self.timeline.position();
        self.progress[branch].catch_up(&self.timeline, branch, frames_max)
    }
}
