//! A card as plain data, from which it can be drawn without a lab.
//!
//! The `view` types hold `&'static str` and cannot be deserialised. These own their text, so the page can pass a card
//! from a protocol's module to the one that writes figures.

use serde::{Deserialize, Serialize};

use super::{Badge, BrokenLink, CardArrow, EntryChange, LogFocus, Ring, is_down};
use crate::lab::{Health, RequestState, ShownRequests};
use crate::view::{Drawing, SequenceEntry};

/// The tones of the cell that holds a node's role.
const ROLE_TONES: [&str; 4] = ["leader", "follower", "candidate", "joining"];

/// All that the card of one table shows.
///
/// It may come from JSON, so an index may be out of range. The methods leave such items out.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(default, rename_all = "camelCase")]
#[non_exhaustive]
pub struct TableCard {
    /// The branch of its run.
    pub branch: usize,
    /// The frame that it shows.
    pub frame: usize,
    /// The frame of the table before it.
    pub since: usize,
    /// The time of its frame.
    pub time_ms: f64,
    /// Its time or step: `12.40 s`, `Step 3`, `Start`.
    pub when: String,
    /// What sets it apart from ordinary cards.
    pub badge: Option<Badge>,
    /// The nodes that have started.
    pub rows: Vec<CardNode>,
    /// The names of the nodes that the script names, whether or not they have started.
    pub cast: Vec<String>,
    /// The number of the node whose step violates an invariant, if no cell shows that.
    pub failing_node: Option<u16>,
    /// The groups of rows between which no message passes. There is one unless the network is partitioned.
    pub sides: Vec<Vec<usize>>,
    /// The cut and lossy links between nodes that are up, except those that the divide of a partition stands for.
    pub broken_links: Vec<BrokenLink>,
    /// The faults that nodes, sides and links do not show, such as a slow disk, each without a full stop.
    pub other_faults: Vec<String>,
    /// Where the picture puts the nodes. It has no seats if the card has no picture.
    pub ring: Ring,
    /// The tree of a broadcast, root first, if that shows a large cluster better than the ring. Otherwise empty.
    pub tree: Vec<CardTreeNode>,
    /// The protocol's connections, and the edges of a broadcast's tree.
    pub connections: Vec<CardConnection>,
    /// Whether the text is about `messages`, so that even those that have arrived are drawn.
    pub has_named_messages: bool,
    /// The messages that the text is about, or else recent ones.
    pub messages: Vec<CardMessage>,
    /// Those to draw.
    pub arrows: Vec<CardArrow>,
    /// How many messages are in flight.
    pub in_flight: usize,
    /// All columns, in the order of a row's cells.
    pub columns: Vec<CardColumn>,
    /// The columns to draw, from left to right.
    pub shown: Vec<ShownColumn>,
    /// What precedes an index in the heading of a sequence: `#`, `Block `.
    pub index_prefix: String,
    /// What a solid entry of a sequence is.
    pub committed_label: String,
    /// What an outlined one is.
    pub pending_label: String,
    /// `None` if the run has no request, and so no card has a line for them.
    pub requests: Option<ShownRequests>,
    /// Without a full stop. It may be empty.
    pub headline: String,
    /// At a turning point, what should have happened. It comes before the text.
    pub instead: String,
    /// It may be empty.
    pub text: String,
    /// Lines below the text: the messages of a turning point's step, or why the cluster does not work.
    pub notes: Vec<String>,
    /// All that has happened since the table before, unless the text is an author's.
    pub events: Vec<String>,
    /// How the cluster is, in the live card and in one that has to explain it.
    #[serde(skip_deserializing)]
    pub health: Option<Health>,
}

/// A node and its row.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(default, rename_all = "camelCase")]
pub struct CardNode {
    /// Its number.
    pub node: u16,
    /// Its name.
    pub name: String,
    /// `running`, `paused`, `crashed` or `left`.
    #[cfg_attr(feature = "typescript", ts(type = "Row['status']"))]
    pub status: String,
    /// The previous status: empty if unchanged, `absent` if the node is new.
    #[cfg_attr(feature = "typescript", ts(type = "Row['statusWas']"))]
    pub status_was: String,
    /// Whether the frame's step is this node's.
    pub acted: bool,
    /// In the order of [`TableCard::columns`].
    pub cells: Vec<CardCell>,
    /// The timer that the picture draws as a ring.
    pub timeout: Option<CardTimeout>,
}

/// A [`Timer`](crate::view::Timer).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[expect(missing_docs, reason = "as in `Timer`")]
pub struct CardTimeout {
    pub title: String,
    pub left_ms: f64,
    pub total_ms: f64,
    pub is_held: bool,
}

/// A node of a tree.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[expect(missing_docs, reason = "as in `TreeNode`")]
pub struct CardTreeNode {
    pub name: String,
    pub parent: Option<String>,
}

/// A [`Cell`](crate::view::Cell) with its drawings.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(default, rename_all = "camelCase")]
#[expect(missing_docs, reason = "as in `Cell` and `RowDrawings`")]
pub struct CardCell {
    pub text: String,
    pub values: Vec<String>,
    pub tone: String,
    pub was: Option<String>,
    pub is_changed: bool,
    pub is_failed: bool,
    /// In a comparison, whether the other side has another text.
    pub is_different: bool,
    pub drawing: Option<CardDrawing>,
    /// Those of a sequence, in the order of their indices.
    pub changes: Vec<EntryChange>,
}

/// The fields of all variants of [`Drawing`]. The column's kind says which apply.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(default)]
#[expect(missing_docs, reason = "as in `Drawing`")]
pub struct CardDrawing {
    pub granted: Vec<String>,
    pub refused: Vec<String>,
    pub voters: usize,
    pub quorum: usize,
    pub first: u64,
    pub compacted: u64,
    pub entries: Vec<CardEntry>,
    pub peer: String,
    pub label: String,
    pub fields: Vec<u64>,
    pub read: u64,
}

/// A [`SequenceEntry`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[expect(missing_docs, reason = "as in `SequenceEntry`")]
pub struct CardEntry {
    pub label: String,
    pub term: Option<u64>,
    pub is_committed: bool,
}

/// A column of the protocol, or one that the reader or an explanation has added.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(default, rename_all = "camelCase")]
#[expect(missing_docs, reason = "as in `ColumnInfo` and `ColumnStyle`")]
pub struct CardColumn {
    pub id: String,
    pub title: String,
    pub help: String,
    /// `text`, `role`, `term`, `node`, `nodes`, `tally`, `sequence` or `bytes`. A `timer` has no cells, and shows each
    /// row's timeout.
    #[cfg_attr(feature = "typescript", ts(type = "CellKind | 'timer'"))]
    pub kind: String,
    pub is_durable: bool,
    pub is_detail: bool,
    pub rank: u8,
    pub chars: u8,
    /// Orders the columns from left to right. It is negative for a computed one.
    pub place: i32,
    /// What a column of sequences has to show.
    pub focus: Option<LogFocus>,
}

/// A column that a card shows if it has room.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(default, rename_all = "camelCase")]
pub struct ShownColumn {
    /// Its index in [`TableCard::columns`].
    pub index: usize,
    /// With 0 it is always shown. The others are tried in ascending order, and each is shown if it still fits.
    pub rank: usize,
    /// Whether the reader has added it to a large card, where it takes no room from the others.
    pub is_added: bool,
}

/// A line between two nodes.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct CardConnection {
    /// The index of one row.
    pub a: usize,
    /// The index of the other.
    pub b: usize,
    /// How it is drawn.
    pub look: ConnectionLook,
}

/// The state of a [`CardConnection`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub enum ConnectionLook {
    /// Both ends have it.
    Open,
    /// Only one end has it so far, or a broadcast is on its way along it.
    Opening,
    /// It is missing or has an error.
    Faulty,
    /// It was open at or since the previous table.
    Closed,
    /// A broadcast has passed along it.
    Tree,
    /// It is open, but the traffic goes through a hub.
    Idle,
    /// It leads to a hub that is down.
    Lost,
}

/// An [`EnvelopeInfo`](crate::view::EnvelopeInfo) with its style.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(default, rename_all = "camelCase")]
#[expect(missing_docs, reason = "as in `EnvelopeInfo` and `MessageStyle`")]
pub struct CardMessage {
    pub id: f64,
    pub kind: String,
    pub label: String,
    pub words: String,
    pub from: String,
    pub to: String,
    pub sent_frame: usize,
    pub sent_ms: f64,
    pub due_ms: Option<f64>,
    #[cfg_attr(feature = "typescript", ts(type = "Message['fate']"))]
    pub fate: String,
    pub fate_frame: Option<usize>,
    pub cause: String,
    #[cfg_attr(feature = "typescript", ts(type = "MessageShape"))]
    pub shape: String,
    pub term: Option<u64>,
}

impl CardColumn {
    /// A column without a style, to the right of all others.
    pub(super) fn added(id: &str, title: &str, help: &str, kind: &str) -> Self {
        let [id, title, help, kind] = [id, title, help, kind].map(str::to_owned);
        Self { id, title, help, kind, place: i32::from(i16::MAX), ..Self::default() }
    }

    pub(super) fn is_computed(&self) -> bool {
        self.place < 0
    }
}

impl From<Drawing> for CardDrawing {
    fn from(drawing: Drawing) -> Self {
        let entry = |SequenceEntry { label, term, is_committed }| CardEntry { label, term, is_committed };
        match drawing {
            Drawing::Tally { granted, refused, voters, quorum } => {
                Self { granted, refused, voters, quorum, ..Self::default() }
            }
            Drawing::Sequence { first, compacted, entries } => {
                Self { first, compacted, entries: entries.into_iter().map(entry).collect(), ..Self::default() }
            }
            Drawing::Bytes { peer, label, fields, read } => Self { peer, label, fields, read, ..Self::default() },
            _ => Self::default(),
        }
    }
}

impl CardNode {
    /// Whether it has crashed or left.
    pub fn is_down(&self) -> bool {
        is_down(&self.status)
    }

    /// Its role in the protocol's word, and that role's tone: `leader`, `follower`, `candidate` or `joining`. `None` if it
    /// is down, or if the protocol has no roles.
    pub fn role(&self) -> Option<(&str, &str)> {
        let cell = self.cells.iter().find(|cell| ROLE_TONES.contains(&cell.tone.as_str()))?;
        let word = if let [only] = &cell.values[..] { only } else { &cell.text };
        (!self.is_down()).then_some((word.as_str(), cell.tone.as_str()))
    }

    /// Whether it is up and takes itself for the leader.
    pub fn is_leader(&self) -> bool {
        self.role().is_some_and(|(_, tone)| tone == "leader")
    }
}

impl TableCard {
    /// A node's term, if the protocol has terms.
    pub fn term_of(&self, node: &CardNode) -> Option<u64> {
        node.cells.get(self.columns.iter().position(|column| column.kind == "term")?)?.values.first()?.parse().ok()
    }

    /// Whether a node is marked as violating an invariant or an assertion.
    pub fn is_failed(&self, node: &CardNode) -> bool {
        self.failing_node == Some(node.node) || node.cells.iter().any(|cell| cell.is_failed)
    }

    /// The index of the row of the node with this name.
    pub fn row_of(&self, name: &str) -> Option<usize> {
        self.rows.iter().position(|row| row.name == name)
    }

    /// Whether two rows are on different sides of a partition.
    pub fn are_parted(&self, one: usize, other: usize) -> bool {
        self.sides.iter().any(|side| side.contains(&one) != side.contains(&other))
    }

    /// The size of a side: `2 of 5`, or `2 up of 5` if it also has nodes that are down.
    pub fn side_label(&self, side: &[usize]) -> String {
        let up = side.iter().filter(|row| self.rows.get(**row).is_some_and(|node| !node.is_down())).count();
        let all = self.rows.iter().filter(|node| node.status != "left").count();
        format!("{up}{} of {all}", if up < side.len() { " up" } else { "" })
    }

    /// The items of the request line, such as `x=1 ✓ stored`, in the order of `requests`.
    pub fn request_items(&self) -> Vec<String> {
        let sign = |state| match state {
            RequestState::Waiting => '…',
            RequestState::Done => '✓',
            RequestState::Answered => '→',
            RequestState::Refused => '⊘',
            RequestState::Lost => '✗',
            RequestState::Unknown => '?',
        };
        let listed = self.requests.iter().flat_map(|requests| &requests.listed);
        listed.map(|request| format!("{} {} {}", request.label, sign(request.state), request.word)).collect()
    }
}
