//! What an explanation claims about a run, as plain data. Its sentences are written from this alone, and the audit in
//! `tests/explanations` checks each claim against the run.

use crate::network::Cause;
use crate::node::NodeId;

/// All claims of an explanation.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Statements {
    /// One for each line of the chain.
    pub lines: Vec<Line>,
    /// One for each line of the short chain.
    pub short_lines: Vec<Line>,
    /// This variation, which has the named rules switched from frame 0 on, does not have the failure.
    pub fix: Option<Variation>,
    /// The faults that the failure needs.
    pub needs: Option<Needs>,
    /// The frames of the rows that are the failure, its witnesses, or faults that its schedule needs. If the rows are
    /// called needed, they lead to the failure by themselves, and no other than these can be left out.
    pub pinned: Vec<usize>,
}

/// Another run. It is the failing run up to `from_frame`, where the rules are switched. From there on, the scripted and
/// manual actions keep their times and their order, and one that has become impossible is skipped.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Variation {
    /// The last frame that the two runs share.
    pub from_frame: usize,
    /// Indices of rules, with their new values. A later action that switches one of them is skipped.
    pub switches: Vec<(usize, bool)>,
    /// The frames of the actions that are left out.
    pub omitted: Vec<usize>,
    /// The time up to which it is known not to have the failure.
    pub until_ms: u64,
    /// If there is one, the rules are switched only for the nodes' code in these steps, and that takes no frame.
    pub stretch: Option<Stretch>,
    /// Whether the random delays and losses are other ones from the start of the stretch on.
    pub is_reseeded: bool,
    /// A violation counts as the failure only if its property marks all of these nodes.
    pub only_at: Vec<NodeId>,
}

/// Consecutive steps of a run.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Stretch {
    /// The frame of the first.
    pub first_frame: usize,
    /// None has a later frame.
    pub last_frame: usize,
    /// None has a later time.
    pub last_ms: u64,
    /// The frame of a step that does not belong to it all the same.
    pub except: Option<usize>,
}

impl Stretch {
    /// All steps from this frame on.
    pub fn onwards(first_frame: usize) -> Self {
        Self { first_frame, last_frame: usize::MAX, last_ms: u64::MAX, except: None }
    }
}

/// Each scripted fault up to the failure is needed. If its line is deleted, the failure does not happen, and no other
/// line becomes impossible except a repair.
#[derive(Clone, Debug, PartialEq)]
pub struct Needs {
    /// Their frames; there is at least one. Without one of them, what an assertion about one moment claims does not turn
    /// false in the second half of the time between the last fault or repair and that moment.
    pub faults: Vec<usize>,
    /// Whether the network also loses messages at random before the failure.
    pub is_lossy: bool,
    /// Each of those variations is decided at least up to this time.
    pub until_ms: u64,
}

/// One line of the chain.
#[derive(Clone, Debug, PartialEq)]
pub struct Line {
    /// What it is about.
    pub subject: Subject,
    /// What else it says.
    pub remarks: Vec<Remark>,
}

impl Line {
    /// The steps of the failing run that it describes.
    pub fn steps(&self) -> &[StepFacts] {
        match &self.subject {
            Subject::Steps(steps) => steps,
            _ => &[],
        }
    }
}

/// What a line is about.
#[derive(Clone, Debug, PartialEq)]
pub enum Subject {
    /// These steps happen, in this order. No other fault or repair, and no step of another line, lies between them.
    Steps(Vec<StepFacts>),
    /// An assertion of the script about the mechanism fails at this frame, before the failure.
    #[expect(missing_docs, reason = "the variant's documentation covers the fields")]
    EarlierAssertion { frame: usize, at_ms: u64 },
    /// No step causes the failure: it is established at this time, which `is_end` of the run or else a deadline.
    #[expect(missing_docs, reason = "the variant's documentation covers the fields")]
    Deadline { at_ms: u64, is_end: bool },
}

/// Some of what happens in one step.
#[derive(Clone, Debug, PartialEq)]
pub struct StepFacts {
    /// Its frame. In a variation without a stretch, each switched rule counts as a frame.
    pub frame: usize,
    /// Its time.
    pub at_ms: u64,
    /// The node that takes it, if one does.
    pub node: Option<NodeId>,
    /// What happens in it.
    pub acts: Vec<Act>,
}

/// One thing that happens in a step.
#[derive(Clone, Debug, PartialEq)]
#[expect(missing_docs, reason = "each variant's documentation covers its fields")]
pub enum Act {
    /// The step's action takes place: a fault, a repair, a start, a flush, or an event of a connection.
    Action,
    /// The node gets the request of the step's action.
    GetsRequest,
    /// The node handles a message.
    Receives { kind: &'static str, from: NodeId },
    /// The node handles the timer of the step's action.
    TimesOut,
    /// The node emits its note with this index.
    Note { index: usize, kind: &'static str },
    /// The node sends a message of this kind to each of these nodes.
    Sends { kind: &'static str, to: Vec<NodeId> },
    /// The node gives its answer with this index to a client.
    Answers { index: usize },
    /// The text of a cell of the node changes. A cell without values has no text. Before a restart, a cell has its
    /// value from before the crash.
    Changes { column: usize, was: String, now: String },
    /// The node crashes before the step is complete.
    IsCutShort,
}

/// Something that a line says besides its subject. `frame` is that of one of its steps.
#[derive(Clone, Debug, PartialEq)]
#[expect(missing_docs, reason = "each variant's documentation covers its fields")]
pub enum Remark {
    /// Each step of the line is a timeout that the script or the user forces.
    Forced,
    /// The message that this step handles was sent then.
    SentEarlier { frame: usize, kind: &'static str, from: NodeId, sent_frame: usize, sent_ms: u64 },
    /// Up to the failure, what this step sends of this kind to these nodes is lost, and none of it arrives.
    Lost { frame: usize, kind: &'static str, to: Vec<NodeId> },
    /// This fault is in force until a step that has no line ends it, or ends a part of it.
    Ends { frame: usize, end_frame: usize, end_ms: u64, is_partial: bool },
    /// Up to the failure, the node handles this step's timer, or its kind of message from its sender, exactly `count` more
    /// times. With `is_identical`, only the steps with equal notes (apart from trivial ones) and equal kinds and receivers
    /// of messages are counted, and all of those are in the same term.
    Repeats { frame: usize, count: usize, last_frame: usize, last_ms: u64, is_identical: bool },
    /// Up to the failure, exactly `count` messages of this kind on this link that were sent at `first_frame` or later
    /// are lost for this cause, and none that was sent since then arrives.
    NeverArrive {
        kind: &'static str,
        from: NodeId,
        to: NodeId,
        cause: Cause,
        count: usize,
        first_frame: usize,
        first_ms: u64,
    },
    /// A variation that does not have the failure has this step, and the failing run has no step like it.
    Awaited { step: StepFacts, variation: Variation },
    /// The settings at the failure have this configuration warning.
    Warning(String),
    /// A variation that does not have the failure differs at this step. With `evidence` for its stretch it does not
    /// have the failure either, but it does if this step is left out of that stretch. With `is_only_from_here`, the
    /// run that has the variation's rules from its start does not have that other step.
    Instead { frame: usize, difference: Difference, variation: Variation, evidence: Stretch, is_only_from_here: bool },
}

/// How a variation differs at a step of the failing run.
#[derive(Clone, Debug, PartialEq)]
#[expect(missing_docs, reason = "each variant's documentation covers its fields")]
pub enum Difference {
    /// The node handles the same event in `other`. It does what `other` lists, which the failing step does not, and it
    /// does not do what `omits` lists of the failing step.
    Otherwise { other: StepFacts, omits: Vec<Act> },
    /// The failing step has the text `own` for this aspect, and the variation's has `good`. `None` if a step lacks it.
    Value { aspect: Aspect, own: Option<String>, good: Option<String> },
    /// The failing step leaves this cell as it is. The variation has its main note only `later`, and changes the cell then.
    Stalls { column: usize, later: StepFacts },
}

impl Difference {
    /// The column that it is about, if it names one.
    pub fn column(&self) -> Option<usize> {
        match self {
            Self::Value { aspect: Aspect::Cell { column, .. } | Aspect::Saved { column }, .. }
            | Self::Stalls { column, .. } => Some(*column),
            _ => None,
        }
    }
}

/// One result of a step.
#[derive(Clone, Debug, PartialEq)]
#[expect(missing_docs, reason = "each variant's documentation covers its fields")]
pub enum Aspect {
    /// A cell of the node. Before the step it `was` this, unless the node starts.
    Cell { column: usize, was: Option<String> },
    /// The cell that the node would have if it restarted with the fix once the step's writes are on its disk.
    Saved { column: usize },
    /// The content of a message that only one of the two steps sends.
    Message { kind: &'static str, to: NodeId },
    /// The duration to which the node sets a timer. It is empty if the node cancels the timer.
    Timer { title: String },
}
