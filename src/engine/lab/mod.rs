//! The whole without type parameters: one object that a page or a terminal can hold.
//!
//! What comes in: a script, lines, frames to go to, the answers of remote nodes. What goes out: the shapes of
//! [`crate::view`].

mod actions;
mod branch_progress;
mod caption;
pub mod checker;
mod clients;
mod compat;
mod drawings;
pub mod figure;
pub mod frame;
pub mod itf;
mod job;
mod key_frames;
pub mod listing;
mod messages;
mod moment;
mod opened;
mod query;
mod query_syntax;
mod remote_calls;
mod session;
#[cfg(all(test, feature = "typescript"))]
mod shapes;
pub mod slice;
mod standing;
pub mod stored;
pub mod swarm;
mod tables;
mod task;
mod trace_lab;
mod trace_search;
pub mod transcript;
pub mod words;

use std::task::Poll;

use crate::module::ProtocolCard;
use crate::node::NodeId;
use crate::registry::Registry;
use crate::scenario;
use crate::view::{Appearance, Diagram, MessageStyle, RowDrawings};
use crate::view::{Choice, EnvelopeCard, Frame, Grid, KeyMoment, LabStatus, Listing, Mark, Setup, StoryLine};

pub use crate::remote::{BATCH_BYTES_MAX, Host, RemoteError};
pub use crate::scenario::{Completion, Diagnostic, complete_with};
pub use caption::Caption;
pub use job::{Difference, Found, Job};
pub use key_frames::MarkLabel;
pub use moment::{BareNumber, Moment};
pub use query::{HITS_MAX, Hit};
pub use remote_calls::WorkerCommand;
pub use session::{Limits, Progress};

#[doc(hidden)]
pub use compat::*;

/// The version of the core. Frames of different versions are not compared.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The unit of a step through the history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields of a variant are named in its sentence")]
pub enum Unit {
    /// Key frames alone.
    Key,
    All,
}

/// The error for an attempt to change a recorded trace.
const READ_ONLY: &str = "This is a trace from elsewhere: it can be looked at, not changed.";

/// A run of some protocol, or a recorded trace. A call fails only on bad input, and then changes nothing.
///
/// The required methods are those that any recording supports: viewing, playback and long jobs. The methods that need a
/// protocol, change the run or talk to workers have defaults that suit a trace: they refuse or do nothing. A lab that
/// simulates a protocol, or wraps another lab, overrides them all.
pub trait Lab {
    // ---- Viewing ----

    /// What does not change while the run lasts.
    fn setup(&self) -> Setup;

    /// The roles that an action can name in place of a node.
    fn roles(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// Where the run stands, and its branches.
    fn status(&mut self) -> LabStatus;

    /// The shown frame, compared with frame `since` or else with the one before it.
    fn frame(&mut self, since: Option<usize>) -> Frame;

    /// So many key frames of the shown branch, from the `from`-th on.
    fn over_time(&mut self, from: usize, count: usize) -> Vec<KeyMoment>;

    /// What so many frames of the shown branch have to say, from frame `from` on.
    fn story(&mut self, from: usize, count: usize) -> Vec<StoryLine>;

    /// The last messages up to the shown frame with their fates, oldest first.
    fn messages(&mut self, count: usize) -> Vec<EnvelopeCard>;

    /// The marks of the shown branch from the `from`-th on.
    fn marks(&self, from: usize) -> Vec<Mark>;

    /// For each of these marks, its label for the timeline.
    fn mark_labels(&self, from: usize) -> Vec<MarkLabel> {
        let label = |mark: Mark| match mark.kind {
            "failure" => "Invariant violated".to_owned(),
            _ => caption::shorten(&mark.words),
        };
        let marks = self.marks(from).into_iter();
        marks.map(|mark| MarkLabel { label: label(mark), is_assertion: false, earlier: Vec::new() }).collect()
    }

    /// What happened on the shown branch after frame `since` up to `frame`; at least the last step. The shown frame
    /// stays as it is.
    fn caption(&mut self, since: usize, frame: usize) -> Caption {
        caption::of_recording(self, since, frame)
    }

    /// The key frames of the shown branch that deserve a table of their own, in order. Every failure is among them.
    fn tables(&self) -> Vec<usize> {
        tables::choose(self.marks(0).iter().map(Into::into).collect())
    }

    /// The shown branch as a script that plays it again.
    fn script(&self) -> String;

    /// Something for the page to say.
    fn notice(&mut self, words: &str);

    /// Names a branch.
    ///
    /// # Errors
    /// A branch that does not exist.
    fn rename(&mut self, branch: usize, name: &str) -> Result<(), Diagnostic>;

    // ---- Playback ----

    /// Shows a frame; of another branch if one is given. Clamped to the branch's last.
    ///
    /// # Errors
    /// A branch that does not exist.
    fn seek(&mut self, frame: usize, branch: Option<usize>) -> Result<(), Diagnostic>;

    /// The frame so many units away from the shown one.
    fn neighbour(&self, by: i64, unit: Unit) -> usize;

    /// The last frame of this unit not later than a time.
    fn frame_at(&self, time_ms: u64, unit: Unit) -> usize;

    /// The frame of the shown branch with which a reader begins: see [`scenario::opening`]. It may not be recorded yet.
    fn opening(&self) -> usize;

    /// Takes the pending actions, then runs on from the last frame of the branch.
    ///
    /// # Errors
    /// A pending action that has become impossible, or a full history.
    fn run(&mut self, limits: Limits) -> Result<Progress, Diagnostic>;

    /// From here on a run stops at the first frame that is looked for; `None`: no more.
    ///
    /// # Errors
    /// A condition with a mistake; what was looked for before stays.
    fn watch(&mut self, words: Option<&str>) -> Result<(), Diagnostic>;

    // ---- Long jobs ----

    /// Begins a job that plays whole branches again; one that is not done yet is given up.
    ///
    /// # Errors
    /// A frame that was not made by hand, a branch that does not exist, too many branches. Nothing is begun then.
    fn begin(&mut self, job: Job) -> Result<(), Diagnostic>;

    /// Goes on with the job for at most so many frames. Between two slices everything else may be done.
    ///
    /// # Errors
    /// No job was begun, or there are too many branches by now.
    fn work(&mut self, frames_max: usize) -> Result<Poll<Found>, Diagnostic>;

    /// Gives up the job that was begun.
    fn give_up(&mut self);

    /// Does a whole job at once.
    ///
    /// # Errors
    /// As [`begin`](Self::begin).
    fn complete(&mut self, job: Job) -> Result<Found, Diagnostic> {
        self.begin(job)?;
        loop {
            if let Poll::Ready(found) = self.work(usize::MAX)? {
                return Ok(found);
            }
        }
    }

    // ---- Views that need a protocol (optional) ----

    /// Computed columns: from here on each row of a frame ends with a cell for each of these conditions, which says
    /// whether it is so at that node.
    ///
    /// # Errors
    /// A condition with a mistake, or too many; the columns stay as they were.
    fn compute(&mut self, conditions: &[&str]) -> Result<(), Diagnostic> {
        let message = "The columns of a trace are those that it was written with.";
        if conditions.is_empty() { Ok(()) } else { Err(Diagnostic::plain(message)) }
    }

    /// A node × node grid at a frame, or at the shown one.
    ///
    /// # Errors
    /// A relation that the protocol does not have.
    fn grid(&mut self, _relation: &str, _frame: Option<usize>, _since: Option<usize>) -> Result<Grid, Diagnostic> {
        Err(Diagnostic::plain("A trace has no relations between nodes."))
    }

    /// A sheet at a frame, or at the shown one, of all nodes or of one. A node that is not there at that frame is not
    /// in it.
    ///
    /// # Errors
    /// A sheet that the protocol does not have.
    fn sheet(
        &mut self,
        _sheet: &str,
        _node: Option<u16>,
        _frame: Option<usize>,
        _since: Option<usize>,
    ) -> Result<Listing, Diagnostic> {
        Err(Diagnostic::plain("A trace has one table alone."))
    }

    // ---- Drawing (optional) ----

    /// How the protocol is drawn.
    fn appearance(&self) -> Appearance {
        Appearance::new(&[])
    }

    /// The typed cells and timeouts of the shown frame, compared with frame `since`.
    fn drawings(&mut self, _since: usize) -> Vec<RowDrawings> {
        Vec::new()
    }

    /// As [`messages`](Self::messages), each with its style.
    fn styled_messages(&mut self, count: usize) -> Vec<(EnvelopeCard, MessageStyle)> {
        self.messages(count).into_iter().map(|card| (card, MessageStyle::default())).collect()
    }

    /// The protocol's diagrams of the shown frame.
    fn diagrams(&mut self) -> Vec<Diagram> {
        Vec::new()
    }

    // ---- Changing the run (optional) ----

    /// What can happen next at the shown frame, soonest first.
    fn choices(&mut self, _count: usize) -> Vec<Choice> {
        Vec::new()
    }

    /// Queues what a line says, at the shown frame; [`run`](Self::run) takes it. `at_ms`: the time at which it
    /// happens, if nothing else comes between the shown frame and then.
    ///
    /// # Errors
    /// A line that is wrong or cannot be done now.
    fn enqueue(&mut self, _line: &str, _at_ms: Option<u64>) -> Result<(), Diagnostic> {
        Err(Diagnostic::plain(READ_ONLY))
    }

    /// The former name of [`enqueue`](Self::enqueue).
    #[doc(hidden)]
    fn wish(&mut self, line: &str, at_ms: Option<u64>) -> Result<(), Diagnostic> {
        self.enqueue(line, at_ms)
    }

    /// How many events the last `run` took.
    fn taken(&self) -> usize {
        0
    }

    // ---- Nodes in workers (optional) ----

    /// What the bus is to do; each order is given once.
    fn take_commands(&mut self) -> Vec<WorkerCommand> {
        Vec::new()
    }

    /// The former name of [`take_commands`](Self::take_commands).
    #[doc(hidden)]
    fn take_orders(&mut self) -> Vec<WorkerCommand> {
        self.take_commands()
    }

    /// The answer to a posted batch has come.
    fn answer(&mut self, _node: u16, _ticket: u32, _bytes: &[u8]) {}

    /// A node's worker has ended by itself.
    fn failed(&mut self, _node: u16, _why: &str) {}

    /// Nobody looks: all workers end, and each node gets another one when it takes its next step.
    fn rest(&mut self) {}
}

/// All that is wrong with a script, as an editor marks it. An empty one can be opened.
pub fn diagnose_with(registry: &Registry, script: &str) -> Vec<Diagnostic> {
    if script.trim().is_empty() { Vec::new() } else { scenario::diagnose_with(registry, script, None) }
}

/// Opens a run. An empty script is the first protocol's own; a trace stands for the run that it records. `seed` counts
/// if the script has none; without either one is drawn. `is_remote`: nodes live elsewhere and [`Lab::run`] waits for
/// their answers.
///
/// # Errors
/// A script or a seed that is wrong; or no source of chance where a seed must be drawn.
pub fn open_with(
    registry: &Registry,
    script: &str,
    seed: Option<&str>,
    is_remote: bool,
) -> Result<Box<dyn Lab>, Diagnostic> {
    if crate::trace::is_trace(script) { open_trace(script) } else { open_script(registry, script, seed, is_remote) }
}

/// As [`open_with`], for a trace only. It links no simulator.
///
/// # Errors
/// The text is no trace that the lab can read.
pub fn open_trace(trace: &str) -> Result<Box<dyn Lab>, Diagnostic> {
    trace_lab::open(trace)
}

/// As [`open_with`], for a script only. It links no trace reader.
///
/// # Errors
/// As [`open_with`].
pub fn open_script(
    registry: &Registry,
    script: &str,
    seed: Option<&str>,
    is_remote: bool,
) -> Result<Box<dyn Lab>, Diagnostic> {
    let text = if script.trim().is_empty() { welcome(registry) } else { script.to_owned() };
    let scenario = scenario::read_with(registry, &text, None)?;
    let given = seed.map(str::trim).filter(|seed| !seed.is_empty());
    let given = given.map(|seed| seed.parse::<u64>().map_err(|_| bad_seed(seed))).transpose()?;
    let (seed, seed_was_drawn) = match scenario.seed.or(given) {
        Some(seed) => (seed, false),
        None => (draw_seed()?, true),
    };
    opened::Open { scenario, text, seed, seed_was_drawn, is_remote }.open()
}

/// What a page opens with: the script of the build's first protocol.
fn welcome(registry: &Registry) -> String {
    registry.cards().first().map(ProtocolCard::script).unwrap_or_default()
}

fn bad_seed(seed: &str) -> Diagnostic {
    let seed: String = seed.chars().take(40).collect();
    Diagnostic::plain(format!("“{seed}” is no seed: write a whole number from 0 to {}.", u64::MAX))
}

/// A seed for a run that was given none. 32 bits are enough to tell runs apart, and short enough to be read aloud.
fn draw_seed() -> Result<u64, Diagnostic> {
    let drawn =
        getrandom::u32().map_err(|error| Diagnostic::plain(format!("No seed could be drawn ({error}). Give one.")))?;
    Ok(drawn.into())
}

fn node_id(node: u16) -> NodeId {
    NodeId(node)
}

#[cfg(test)]
mod tests;
