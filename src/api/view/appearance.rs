//! How a page draws a protocol's cells, messages and timers.
//!
//! A cell's [`Content`](super::Content) is what scripts and links compare. Everything here is presentation only: it is
//! computed for the frames that are drawn, and may change between releases.

use serde::Serialize;

/// How the cells of a column are drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum CellKind {
    /// The text as it is. A value of the form `NODE:TEXT` is drawn as that node's chip and the text.
    #[default]
    Text,
    /// The first value, with the icon of its tone.
    Role,
    /// A number, in the colour of that term.
    Term,
    /// The name of one node.
    Node,
    /// The names of several nodes.
    Nodes,
    /// A [`Drawing::Tally`].
    Tally,
    /// A [`Drawing::Sequence`].
    Sequence,
    /// A [`Drawing::Bytes`].
    Bytes,
}

/// The kind, importance and width of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct ColumnStyle {
    /// The column's id.
    pub id: &'static str,
    /// How its cells are drawn.
    pub kind: CellKind,
    /// A column with a rank is shown from the first frame, and rank 1 is the last to be dropped from a narrow table.
    /// With 0 it is shown once it holds something.
    pub rank: u8,
    /// The usual length of its text in characters, to reserve its width; 0 if unknown.
    pub chars: u8,
}

impl ColumnStyle {
    /// A column of this kind, without a rank.
    pub const fn new(id: &'static str, kind: CellKind) -> Self {
        Self { id, kind, rank: 0, chars: 0 }
    }

    /// Sets the rank.
    #[must_use]
    pub const fn rank(self, rank: u8) -> Self {
        Self { rank, ..self }
    }

    /// Sets the usual length of the text.
    #[must_use]
    pub const fn chars(self, chars: u8) -> Self {
        Self { chars, ..self }
    }
}

/// What a page needs to know to draw a protocol. Start from [`Appearance::new`] and set the fields that apply.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Appearance {
    /// The styled columns, from left to right. Other columns follow them as text.
    pub columns: Vec<ColumnStyle>,
    /// The heading of the timer column; see [`TimerFormat::is_timeout`](super::TimerFormat::is_timeout).
    pub timeout_title: &'static str,
    /// The rank of the timer column; with 0 the table has none.
    pub timeout_rank: u8,
    /// The id of the relation whose pairs are connections. A pair's tone is `"joining"` while the connection opens and
    /// `"bad"` when it is faulty.
    pub link_relation: Option<&'static str>,
    /// What precedes an index in the heading of a sequence: `"#"`, `"Block "`.
    pub index_prefix: &'static str,
    /// The legend's label for a committed entry.
    pub committed_label: &'static str,
    /// The legend's label for any other entry.
    pub pending_label: &'static str,
    /// Whether [`Description::diagrams`](super::Description::diagrams) returns any.
    pub has_diagrams: bool,
    /// The number of past frames that are replayed to collect notes and delivered messages for the diagrams.
    pub history_frames: u16,
    /// The ids of the columns that a table of Over time has besides those of its headline, the most important first.
    pub table_columns: Vec<&'static str>,
    /// The ids of the columns that may name the node through which a node's traffic goes. The first that does counts.
    pub hub_columns: Vec<&'static str>,
    /// The ids of the columns that never change, which a card leaves out first.
    pub constant_columns: Vec<&'static str>,
    /// The ids of the columns that are on disk only in real time. A crashed real-time node shows them too.
    pub real_time_durable_columns: Vec<&'static str>,
    /// Whether a card's time has a third decimal where it needs one.
    pub has_fine_times: bool,
}

impl Appearance {
    /// These columns, a timer column, no connections and no diagrams.
    pub fn new(columns: &[ColumnStyle]) -> Self {
        Self {
            columns: columns.to_vec(),
            timeout_title: "Timer",
            timeout_rank: 3,
            link_relation: None,
            index_prefix: "#",
            committed_label: "committed",
            pending_label: "not known to be committed",
            has_diagrams: false,
            history_frames: 0,
            table_columns: Vec::new(),
            hub_columns: Vec::new(),
            constant_columns: Vec::new(),
            real_time_durable_columns: Vec::new(),
            has_fine_times: false,
        }
    }
}

/// The data of a cell whose kind needs more than its text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(tag = "kind", rename_all = "camelCase", rename_all_fields = "camelCase")]
#[non_exhaustive]
pub enum Drawing {
    /// Votes against a quorum.
    Tally {
        /// The nodes whose votes count.
        granted: Vec<String>,
        /// The nodes that refused, or voted for something else.
        refused: Vec<String>,
        /// How many nodes may vote.
        voters: usize,
        /// How many votes are needed.
        quorum: usize,
    },
    /// The end of a log or a chain.
    Sequence {
        /// The index of the first of `entries`.
        first: u64,
        /// The last index that a snapshot has replaced; 0 if none has.
        compacted: u64,
        /// The last entries, in order. Two dozen are enough.
        entries: Vec<SequenceEntry>,
    },
    /// The progress of reading a record from a stream.
    Bytes {
        /// The node that writes the stream.
        peer: String,
        /// The progress as text: `"body 5 of 11"`.
        label: String,
        /// The length of each field, in bytes.
        fields: Vec<u64>,
        /// How many bytes have been read.
        read: u64,
    },
}

/// An entry of a [`Drawing::Sequence`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct SequenceEntry {
    /// A few characters: `"x=1"`, or the start of a hash.
    pub label: String,
    /// The term in which it was written, if entries have one.
    pub term: Option<u64>,
    /// Whether this node knows it to be committed.
    pub is_committed: bool,
}

/// How a message is drawn in the picture.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum MessageShape {
    /// It asks or announces something: a solid pill.
    #[default]
    Request,
    /// It answers a request: an outlined pill.
    Reply,
    /// It carries data: a box.
    Payload,
    /// Routine traffic: a dot.
    Heartbeat,
}

/// The shape and colour of a message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct MessageStyle {
    /// Its shape.
    pub shape: MessageShape,
    /// The term that it belongs to, which gives it its colour.
    pub term: Option<u64>,
}

impl MessageStyle {
    /// A style with this shape and term.
    pub const fn new(shape: MessageShape, term: Option<u64>) -> Self {
        Self { shape, term }
    }
}

/// What a frame's row needs for drawing, beyond its texts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct RowDrawings {
    /// The node's number.
    pub node: u16,
    /// The script name of the timeout that expires first.
    pub timeout: Option<String>,
    /// For each column that has a drawing now or had one: its index, the drawing, and the earlier drawing if that
    /// differs.
    pub cells: Vec<(usize, Option<Drawing>, Option<Drawing>)>,
}

impl RowDrawings {
    /// A row without drawings.
    pub fn new(node: u16) -> Self {
        Self { node, timeout: None, cells: Vec::new() }
    }
}
