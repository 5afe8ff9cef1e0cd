//! [`Lab`], the type-erased interface to a run that the page and the command line use.
//!
//! It accepts scripts, action lines, seeks and replies from remote nodes, and returns the types of [`crate::view`].

pub(crate) mod actions;
mod active_faults;
mod branch_progress;
pub(crate) mod caption;
pub mod card;
mod claims;
mod clients;
pub mod core_requests;
mod difference;
mod drawings;
pub mod frame;
mod health;
pub mod itf;
mod job;
pub(crate) mod key_frames;
pub mod listing;
mod messages;
mod moment;
mod query;
mod query_syntax;
mod recorded;
mod remote_calls;
mod requests;
pub mod saved;
mod session;
#[cfg(all(test, feature = "typescript"))]
mod shapes;
pub(crate) mod simulated;
pub mod slice;
pub mod stored;
mod table_lint;
mod tables;
mod task;
pub mod transcript;
mod when;
pub mod words;
mod written;

use std::task::Poll;

use crate::module::ProtocolSummary;
use crate::node::NodeId;
use crate::registry::Registry;
use crate::scenario;
use crate::scenario::real_time;
use crate::view::{Appearance, Diagram, MessageStyle, RowDrawings};
use crate::view::{Choice, EnvelopeInfo, Frame, Grid, KeyMoment, LabStatus, Listing, Mark, Setup, StoryLine};

pub use crate::explanation::RequestWitness;
pub use crate::explanation::statement as chain_statement;
pub use crate::explanation::step as failure_step;
pub use crate::explanation::{ChainEvent, Explainer, Explanation, FailureTable};
pub use crate::remote::{BATCH_BYTES_MAX, Host, RemoteError};
pub use crate::scenario::{Completion, Diagnostic, complete_with};
pub use caption::Caption;
pub use caption::Highlight;
pub use caption::statement as caption_statement;
pub use claims::{check_lesson_run, false_claims};
pub use health::{Health, Remedy};
pub use job::{Difference, Found, Job};
pub use key_frames::MarkLabel;
pub use moment::Moment;
pub use query::{HITS_MAX, Hit};
pub use remote_calls::WorkerCommand;
pub use requests::{RequestState, ShownRequest, ShownRequests};
pub use session::{Limits, Progress};
pub use table_lint::{check_stories, misplaced_tables, spare_lines_of_tables};
pub use written::{TableSearch, WrittenTable, written_tables};

/// The checker without type parameters: a search for a counterexample, the alternatives at a frame, or what nodes know.
pub mod checker {
    pub use crate::checker::*;
}

/// Static figures of a run.
pub mod figure {
    pub use crate::figure::*;
}

/// The random driver: it turns a seed into a script, plays the script, and shrinks it if it fails.
pub mod swarm {
    pub use crate::swarm::*;
}

/// The version of the core. Frames of different versions are not compared.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The unit of a step through the history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "the docs of each variant describe its fields")]
pub enum Unit {
    /// Key frames only.
    Key,
    All,
}

/// The error for an attempt to change a recorded trace.
const READ_ONLY: &str = "This is an imported trace, so it is read-only.";

/// A run of some protocol, or a recorded trace. A call fails only on bad input, and then changes nothing.
///
/// The required methods are those that any recording supports: viewing, playback and long jobs. The methods that need a
/// protocol, change the run or talk to workers have defaults that suit a trace: they fail or do nothing. A lab that
/// simulates a protocol, or wraps another lab, overrides them all.
pub trait Lab {
    // ---- Viewing ----

    /// The run's static description.
    fn setup(&self) -> Setup;

    /// The roles that an action can name in place of a node.
    fn roles(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// Whether the protocol claims to tolerate the faults of this word of a `chaos` line.
    fn tolerates(&self, _word: &str) -> bool {
        true
    }

    /// Whether its times mean anything. Most traces have only steps, each of which plays for a second.
    fn has_times(&self) -> bool {
        true
    }

    /// The current position, and the branches.
    fn status(&mut self) -> LabStatus;

    /// How many nodes have started by the end of the current branch.
    fn node_count(&self) -> usize;

    /// The current frame, diffed against frame `since` or else the previous one.
    fn frame(&mut self, since: Option<usize>) -> Frame;

    /// Up to `count` key frames of the current branch, starting at index `from`.
    fn over_time(&mut self, from: usize, count: usize) -> Vec<KeyMoment>;

    /// The descriptions of up to `count` frames of the current branch, starting at frame `from`.
    fn story(&mut self, from: usize, count: usize) -> Vec<StoryLine>;

    /// The last `count` messages up to the current frame with their fates, oldest first.
    fn messages(&mut self, count: usize) -> Vec<EnvelopeInfo>;

    /// The marks of the current branch, starting at index `from`.
    fn marks(&self, from: usize) -> Vec<Mark>;

    /// The timeline label of each of those marks.
    fn mark_labels(&self, from: usize) -> Vec<MarkLabel> {
        let label = |mark: Mark| match mark.kind {
            "failure" => "Property violated".to_owned(),
            _ => caption::shorten(&mark.words),
        };
        let marks = self.marks(from).into_iter();
        marks
            .map(|mark| MarkLabel {
                label: label(mark),
                is_assertion: false,
                is_turning_point: false,
                earlier: Vec::new(),
            })
            .collect()
    }

    /// Summarizes the steps of the current branch after frame `since` up to `frame`, covering at least the last one.
    /// The current frame is unchanged.
    fn caption(&mut self, since: usize, frame: usize) -> Caption {
        caption::of_recording(self, since, frame)
    }

    /// The frames of the current branch that get a table, in order. Includes every failure. As the branch grows, tables
    /// are only appended.
    fn tables(&self) -> Vec<usize> {
        tables::of_marks(&self.marks(0))
    }

    /// The tables that the script writes for its own run. Each call plays that run.
    fn written_tables(&self) -> Result<Vec<WrittenTable>, Diagnostic> {
        self.search_tables().finish()
    }

    /// Starts the same search, for a caller that must not block.
    fn search_tables(&self) -> TableSearch {
        TableSearch::empty()
    }

    /// How the cluster is at a frame of the current branch, if its protocol says so.
    fn health(&self, _frame: usize) -> Option<Health> {
        None
    }

    /// What has become of the clients' requests at a frame of the current branch, compared with frame `since`. `None` if
    /// the branch has no request.
    fn requests(&self, _since: usize, _frame: usize) -> Option<ShownRequests> {
        None
    }

    /// Whether a frame of the current branch is a failure only because an assertion of the script fails.
    fn is_assertion_failure(&self, _frame: usize) -> bool {
        false
    }

    /// Whether an assertion about a mechanism fails at a frame of the current branch, before a graver failure.
    fn is_turning_point(&self, _frame: usize) -> bool {
        false
    }

    /// The frame of the failure that the current branch is about.
    fn main_failure(&self) -> Option<usize> {
        self.marks(0).iter().find(|mark| mark.kind == "failure").map(|mark| mark.frame)
    }

    /// Starts to explain the latest failure at or before `frame`, or else the main one. `None` if nothing fails, or if
    /// the run cannot be played again.
    fn explainer(&self, _frame: usize) -> Option<Explainer> {
        None
    }

    /// Starts to write a row for each of these frames, which are sorted. The run need not fail.
    fn row_writer(&self, _frames: Vec<usize>) -> Option<Explainer> {
        None
    }

    /// What each `expect` line of the script requires, as a sentence.
    fn requirements(&self) -> Vec<String> {
        Vec::new()
    }

    /// A script that replays the current branch.
    fn script(&self) -> String;

    /// Adds a notice for the page to display.
    fn notice(&mut self, words: &str);

    /// Renames a branch.
    ///
    /// # Errors
    /// The branch does not exist.
    fn rename(&mut self, branch: usize, name: &str) -> Result<(), Diagnostic>;

    // ---- Playback ----

    /// Moves to a frame, on `branch` if one is given. The frame is clamped to the branch's last.
    ///
    /// # Errors
    /// The branch does not exist.
    fn seek(&mut self, frame: usize, branch: Option<usize>) -> Result<(), Diagnostic>;

    /// The frame `by` units away from the current one.
    fn neighbour(&self, by: i64, unit: Unit) -> usize;

    /// The last frame of this unit at or before `time_ms`.
    fn frame_at(&self, time_ms: u64, unit: Unit) -> usize;

    /// The frame of the current branch to show first: see [`scenario::initial_frame`]. It may not be recorded yet.
    fn initial_frame(&self) -> usize;

    /// Applies the pending actions, then continues the run from the last frame of the branch.
    ///
    /// # Errors
    /// A pending action has become impossible, or the history is full.
    fn run(&mut self, limits: Limits) -> Result<Progress, Diagnostic>;

    /// Makes [`run`](Self::run) stop at the next frame that matches a query. `None` clears the query.
    ///
    /// # Errors
    /// The query is invalid. The previous one stays in effect.
    fn watch(&mut self, words: Option<&str>) -> Result<(), Diagnostic>;

    // ---- Long jobs ----

    /// Starts a job that replays entire branches, cancelling any job in progress.
    ///
    /// # Errors
    /// The frame has no scripted or manual action, a branch does not exist, or there are too many branches.
    fn begin(&mut self, job: Job) -> Result<(), Diagnostic>;

    /// Advances the job by at most `frames_max` frames. Any other method may be called in between.
    ///
    /// # Errors
    /// No job is in progress, or the branch limit has been reached since it started.
    fn work(&mut self, frames_max: usize) -> Result<Poll<Found>, Diagnostic>;

    /// Cancels the job in progress.
    fn give_up(&mut self);

    /// Runs a job to completion.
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

    /// Sets the computed columns. Each row of a frame then ends with one cell per condition, showing whether it holds
    /// at that node.
    ///
    /// # Errors
    /// A condition is invalid, or there are too many. The columns are then unchanged.
    fn compute(&mut self, conditions: &[&str]) -> Result<(), Diagnostic> {
        let message = "Computed columns cannot be added to a trace.";
        if conditions.is_empty() { Ok(()) } else { Err(Diagnostic::plain(message)) }
    }

    /// A node × node grid at `frame`, or at the current frame.
    ///
    /// # Errors
    /// The protocol has no such relation.
    fn grid(&mut self, _relation: &str, _frame: Option<usize>, _since: Option<usize>) -> Result<Grid, Diagnostic> {
        Err(Diagnostic::plain("A trace has no relations between nodes."))
    }

    /// A sheet of all nodes or of one, at `frame` or at the current frame. Nodes that do not exist at that frame are
    /// omitted.
    ///
    /// # Errors
    /// The protocol has no such sheet.
    fn sheet(
        &mut self,
        _sheet: &str,
        _node: Option<u16>,
        _frame: Option<usize>,
        _since: Option<usize>,
    ) -> Result<Listing, Diagnostic> {
        Err(Diagnostic::plain("A trace has only the state table."))
    }

    /// The current frame's table alone. A whole frame also needs the one before it, and going back is a replay.
    fn bare_table(&mut self) -> stored::BareTable {
        let Frame { frame, time_ms, rows, .. } = self.frame(None);
        stored::BareTable { frame, time_ms: time_ms as u64, rows }
    }

    /// An action of a saved run in the current words, if it comes after the shown frame.
    fn restore_action(&self, line: &str) -> String {
        line.to_owned()
    }

    /// What a [view fingerprint](stored::view_fingerprints) covers in place of the text of a cell with these values.
    fn stored_text(&self, _column: usize, _values: &[String]) -> Option<String> {
        None
    }

    // ---- Drawing (optional) ----

    /// How the protocol is drawn.
    fn appearance(&self) -> Appearance {
        Appearance::new(&[])
    }

    /// The typed cells and timeouts of the current frame, diffed against frame `since`.
    fn drawings(&mut self, _since: usize) -> Vec<RowDrawings> {
        Vec::new()
    }

    /// As [`messages`](Self::messages), each with its style.
    fn styled_messages(&mut self, count: usize) -> Vec<(EnvelopeInfo, MessageStyle)> {
        self.messages(count).into_iter().map(|message| (message, MessageStyle::default())).collect()
    }

    /// The protocol's diagrams of the current frame.
    fn diagrams(&mut self) -> Vec<Diagram> {
        Vec::new()
    }

    // ---- Changing the run (optional) ----

    /// The events that can happen next at the current frame, earliest first.
    fn choices(&mut self, _count: usize) -> Vec<Choice> {
        Vec::new()
    }

    /// Queues an action line at the current frame, for [`run`](Self::run) to apply. It happens at `at_ms`, or at the
    /// time of the next event if that is earlier.
    ///
    /// # Errors
    /// The line is invalid, or the action is impossible now.
    fn enqueue(&mut self, _line: &str, _at_ms: Option<u64>) -> Result<(), Diagnostic> {
        Err(Diagnostic::plain(READ_ONLY))
    }

    /// Adds to a run that was opened from a program's own frames. The current frame is unchanged.
    ///
    /// # Errors
    /// It is another kind of run, or the text has an invalid frame.
    fn add_frames(&mut self, _text: &str) -> Result<(), Diagnostic> {
        Err(Diagnostic::plain("Frames can be added only to frames, and this run plays a script."))
    }

    /// The number of events that the last `run` processed.
    fn taken(&self) -> usize {
        0
    }

    // ---- Following a real-time cluster (optional) ----

    /// Appends a line to the script's recording, for [`run`](Self::run) to follow.
    fn record(&mut self, _line: &str) -> Result<(), Diagnostic> {
        Err(Diagnostic::plain(READ_ONLY))
    }

    /// Whether the current frame is one that a real-time cluster has recorded.
    fn is_recorded(&self) -> bool {
        false
    }

    /// How the run's script plays in real time, with the user's changes up to the current frame.
    fn real_time_plan(&self) -> Result<real_time::Plan, Diagnostic> {
        Err(Diagnostic::plain(READ_ONLY))
    }

    /// Reads an action line for a real-time cluster. With `nth`, it is that turn of a repeated request.
    fn real_time_order(&self, _line: &str, _nth: Option<u32>) -> Result<real_time::Order, Diagnostic> {
        Err(Diagnostic::plain(READ_ONLY))
    }

    // ---- Nodes in workers (optional) ----

    /// Lets the run get ahead of its workers, which is many times faster. By default a step is taken only after its
    /// worker has replied, so that a step that panics or hangs stops no more than that worker.
    ///
    /// From now on, a wrong or missing reply rolls the branch back to the step that it belongs to. The last frames are
    /// therefore provisional after [`run`](Self::run) has returned [`Progress::Events`] for a limit of one event or
    /// more, or [`Progress::Waiting`]. To confirm them, run with a limit of 0 events for as long as that is waiting.
    fn run_ahead(&mut self) {}

    /// Lets a long jump go on without the workers, which take several times as long as the steps themselves. They end
    /// after 2,000 steps without an action or a stop at a time limit, and start again with the next one.
    fn spare_workers(&mut self) {}

    /// Takes the pending commands for the workers. Each is returned once.
    fn take_commands(&mut self) -> Vec<WorkerCommand> {
        Vec::new()
    }

    /// Delivers a worker's reply to a posted batch.
    fn answer(&mut self, _node: u16, _ticket: u32, _bytes: &[u8]) {}

    /// Reports that a node's worker has terminated unexpectedly.
    fn failed(&mut self, _node: u16, _why: &str) {}

    /// Terminates all workers. Each is respawned on its node's next step.
    fn rest(&mut self) {}
}

/// All errors and warnings for a script, for an editor to display. An empty script is valid.
pub fn diagnose_with(registry: &Registry, script: &str) -> Vec<Diagnostic> {
    if script.trim().is_empty() {
        return Vec::new();
    }
    let mut found = scenario::diagnose_with(registry, script, None);
    if let Ok(scenario) = scenario::read_with(registry, script, None) {
        found.extend(table_lint::diagnose_when_lines(&scenario, script));
        crate::collections::sort_by_key(&mut found, |diagnostic| (diagnostic.line, diagnostic.column));
    }
    found
}

/// Opens a script or a recorded trace. An empty script opens the first protocol's default scenario. `seed` is used if
/// the script has none; without either, a random seed is chosen. With `is_remote`, nodes run in workers and
/// [`Lab::run`] waits for their replies.
///
/// # Errors
/// The script or seed is invalid, or a random seed is needed and the system cannot provide one.
pub fn open_with(
    registry: &Registry,
    script: &str,
    seed: Option<&str>,
    is_remote: bool,
) -> Result<Box<dyn Lab>, Diagnostic> {
    if crate::trace::FileKind::of(script).opens_as_trace() {
        open_trace(script)
    } else {
        open_script(registry, script, seed, is_remote)
    }
}

/// As [`open_with`], for a trace only. It links no simulator.
///
/// # Errors
/// The text is not a trace in a supported format.
pub fn open_trace(trace: &str) -> Result<Box<dyn Lab>, Diagnostic> {
    recorded::open(trace)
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
        // The author's text is about one run: that of the command line's default seed.
        None if !scenario.tables.is_empty() => (1, false),
        None => (draw_seed()?, true),
    };
    simulated::Open { scenario, text, seed, seed_was_drawn, is_remote }.open()
}

/// The default script: that of the first registered protocol.
fn welcome(registry: &Registry) -> String {
    registry.summaries().first().map(ProtocolSummary::script).unwrap_or_default()
}

fn bad_seed(seed: &str) -> Diagnostic {
    let seed: String = seed.chars().take(40).collect();
    Diagnostic::plain(format!("“{seed}” is not a valid seed: expected a whole number from 0 to {}.", u64::MAX))
}

/// A random seed. 32 bits are enough to distinguish runs, and short enough to read aloud.
fn draw_seed() -> Result<u64, Diagnostic> {
    let drawn = getrandom::u32()
        .map_err(|error| Diagnostic::plain(format!("Could not generate a random seed ({error}). Specify one.")))?;
    Ok(drawn.into())
}

fn node_id(node: u16) -> NodeId {
    NodeId(node)
}

#[cfg(test)]
mod tests;
