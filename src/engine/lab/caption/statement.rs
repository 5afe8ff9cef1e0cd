//! What a caption claims, as plain data. The text is written from these statements, and tests check them against the run.
//!
//! A caption covers the steps after its earlier frame, up to and including its own frame: the *interval*. A step is
//! named by the frame that it leads to. A caption's statements begin with its [`Statement::Event`]s: the causes of the
//! headline in the order of their first steps, the headline, and what came with it. All lie in the
//! interval. The other statements follow. A last sentence about lost requests is that of the table's line of requests,
//! and has no statement.

use crate::node::NodeId;
use crate::view::Phrase;

/// One claim of a caption.
#[derive(Clone, Debug, PartialEq)]
pub enum Statement {
    /// Something happened at this point of the story.
    ///
    /// Every fault or repair between its first and last step is one of its own steps. If it describes a fault, then
    /// every later action of the interval that undoes that fault is an event too: the restart after a crash, the heal
    /// after a cut.
    Event(Event),
    /// Why the first event's nodes did not hear from others, when each took its step.
    Absent {
        /// Those of its nodes of which this is true.
        nodes: Vec<NodeId>,
        /// The others.
        peers: Vec<NodeId>,
        /// What kept them silent.
        why: Absence,
    },
    /// A message that a step of the headline sent to each of these nodes was lost in the interval.
    Lost(Vec<NodeId>),
    /// The interval has no external action, and no note that is more important than routine traffic.
    OnlyRoutine,
    /// At the end of the interval, a node that is down is still the leader according to others.
    StillFollow {
        /// All of those others.
        nodes: Vec<NodeId>,
        /// The node that is down.
        leader: NodeId,
    },
    /// A cell differs between the tables at the two ends of the interval.
    Changed(Change),
    /// Exactly this many other cells differ, not counting detail columns and rows whose status changed.
    MoreChanged(usize),
}

/// Why a node cannot be heard.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Absence {
    /// It has crashed or left.
    Down,
    /// It is paused.
    Paused,
    /// It runs, but the link from it is cut.
    CutOff,
}

/// One clause: what one or several nodes did, or what was done to the cluster.
///
/// It claims that each of `subjects` did what `phrase` says, with each of the values that its arguments list. If several
/// arguments list the values of different facts, they correspond in order ("x and y at index 2 and 3").
#[derive(Clone, Debug, PartialEq)]
pub struct Event {
    /// What it rests on, in the order of the run. There is at least one fact, and no other event has any of them.
    pub facts: Vec<Fact>,
    /// The nodes that the text names for the phrase's `@`: those of the facts, each once.
    pub subjects: Vec<NodeId>,
    /// The words. The template is that of each fact, without the cause or the remark if the text leaves them out. Each
    /// argument that it mentions is the union of that argument over the facts.
    pub phrase: Phrase,
    /// Whether this is the headline. Exactly one event is, unless the interval is empty.
    pub is_headline: bool,
    /// Whether the text may say "all nodes": the subjects are all nodes that exist at the end of the interval.
    pub is_all_nodes: bool,
    /// Whether the text says "each other" for the first argument: each subject did it to each other subject, and the
    /// facts have no other object.
    pub is_mutual: bool,
    /// How often the text says that it happened.
    pub frequency: Frequency,
    /// The title of the property that the text says it violates, or empty.
    pub violates: &'static str,
}

/// One thing that one step did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fact {
    /// The frame that the step leads to.
    pub frame: usize,
    /// The time of the step.
    pub at_ms: u64,
    /// The node that the fact's phrase is about, if any. For a note or a reply it is the node that took the step.
    pub node: Option<NodeId>,
    /// The part of the step.
    pub source: Source,
}

/// A part of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// Its external action: a fault, a repair, a setting or a request.
    Action,
    /// What the simulator had scheduled: a delivery, a loss, a timer or a flush.
    Input,
    /// The note with this index in `Step::notes`.
    Note(usize),
    /// The note that the timeline keeps for a key frame (`Branch::key_note`). The step was not replayed.
    KeyNote,
    /// The answer with this index in `Step::replies`.
    Reply(usize),
    /// The node crashed in the middle of the step.
    CutShort,
    /// The property with this index becomes violated, or is violated when the script asserts it.
    Violation(usize),
    /// The property with this index was violated before the step, and no longer counts as violated.
    Recovery(usize),
    /// An assertion of the script fails at this frame.
    Assertion,
}

/// How often each subject of an event did it, with each of the listed values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Frequency {
    /// At least once; the text gives no count.
    Unstated,
    /// At least twice.
    Repeatedly,
    /// Exactly this often in the whole interval, and the facts are all of these occurrences.
    Times(usize),
}

/// The same change in one or several rows of a column.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The column's title.
    pub column: &'static str,
    /// The names of the rows.
    pub rows: Vec<String>,
    /// The text of each of these cells at the start of the interval, if the caption quotes it.
    pub was: Option<String>,
    /// Their text at its end, if the caption quotes it. If it is empty, the caption says that they were cleared.
    pub now: Option<String>,
}
