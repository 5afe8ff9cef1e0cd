//! The recording of a real-time cluster: the inputs of its nodes, in an order in which causes come first.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use consensus_lab_api::checksum::Checksum;

use crate::network::Cause;
use crate::node::{Connection, NodeId, Roster};

/// It only grows, so all worlds of a timeline share one while the cluster still runs.
#[derive(Debug)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Recording {
    /// The names that real nodes know from the start.
    pub members: Arc<Roster>,
    pub format: u32,
    /// The version of the lab that made it.
    pub version: String,
    /// The members, and the nodes that the records add.
    cast: Mutex<Roster>,
    records: Mutex<Vec<Arc<Record>>>,
}

/// One frame of a recording.
#[derive(Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub struct Record {
    /// The line that it was read from.
    pub text: String,
    /// The time on the node's own clock. It may be a little earlier than that of the record before.
    pub at_ms: u64,
    pub input: RecordedInput,
    /// `None` if no node took a step.
    pub checksum: Option<Checksum>,
    /// The durations that the node drew for its timers with a range.
    pub drawn_ms: Vec<u32>,
    /// The initial membership of the node that it spawns, unless that is the recording's members.
    pub configured: Option<Vec<NodeId>>,
}

/// What caused a recorded step.
#[derive(Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "a field without a comment is what its name says")]
pub enum RecordedInput {
    /// A message arrives or is lost. `index` counts the messages in flight on its link, oldest first.
    Message { from: NodeId, to: NodeId, index: usize, loss: Option<Cause> },
    /// `index` counts the node's timers, in their own order.
    Timer { node: NodeId, index: usize },
    /// A connection opens or closes at `node`.
    Connection { peer: NodeId, node: NodeId, over: Connection, is_open: bool },
    /// The whole machine has stood still.
    Stall { length_ms: u64 },
    /// A start, a fault or a request, as a line of a script.
    Line { words: Arc<str>, is_request: bool },
}

impl Recording {
    /// An empty recording, written in this format by this version of the lab.
    pub fn new(members: Roster, format: u32, version: String) -> Self {
        Self {
            cast: Mutex::new(members.clone()),
            members: Arc::new(members),
            format,
            version,
            records: Mutex::default(),
        }
    }

    /// Whether its nodes knew that they ran in real time. Up to format 3, they took the simulator's steps.
    pub fn has_real_time_steps(&self) -> bool {
        self.format >= 4
    }

    /// The number of first members, as its nodes knew it. Up to format 4, they did not.
    pub fn founder_count(&self) -> usize {
        if self.format >= 5 { self.members.len() } else { 0 }
    }

    /// The names of the nodes that have appeared so far.
    pub fn cast(&self) -> MutexGuard<'_, Roster> {
        self.cast.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Appends a record.
    pub fn push(&self, record: Record) {
        self.records.lock().unwrap_or_else(PoisonError::into_inner).push(Arc::new(record));
    }

    /// The record at this index, if it has arrived.
    pub fn get(&self, index: usize) -> Option<Arc<Record>> {
        self.records.lock().unwrap_or_else(PoisonError::into_inner).get(index).cloned()
    }

    /// The records, oldest first.
    pub fn records(&self) -> impl Iterator<Item = Arc<Record>> {
        (0..).map_while(|index| self.get(index))
    }
}

impl PartialEq for Recording {
    fn eq(&self, other: &Self) -> bool {
        self.members == other.members && self.records().eq(other.records())
    }
}

impl Eq for Recording {}
