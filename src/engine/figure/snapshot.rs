//! The input of the state table, the picture and the space-time diagram.
//!
//! The `view` types hold `&'static str` and cannot be deserialised. These own their text and use the same JSON names,
//! so the page can pass on a frame that it got from another wasm module.

use serde::Deserialize;

use crate::view::{
    Appearance, Cell, CellKind, ColumnInfo, Drawing, EnvelopeInfo, Frame, Row, RowDrawings, SequenceEntry, StoryLine,
};

/// A frame, with the messages and the story that led up to it.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Snapshot {
    pub(super) frame: usize,
    pub(super) time_ms: f64,
    #[serde(default)]
    pub(super) columns: Vec<Column>,
    pub(super) rows: Vec<Node>,
    pub(super) cuts: Vec<Link>,
    pub(super) messages: Vec<Message>,
    pub(super) story: Vec<Event>,
    /// An author has chosen the messages, so the picture has them all, even those that have arrived.
    #[serde(skip)]
    pub(super) has_chosen_messages: bool,
}

#[derive(Clone, Debug, Deserialize)]
pub(super) struct Node {
    pub node: u16,
    pub name: String,
    pub status: String,
    pub cells: Vec<Value>,
}

#[derive(Clone, Debug, Deserialize)]
pub(super) struct Column {
    pub title: String,
    pub kind: String,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Value {
    pub text: String,
    pub values: Vec<String>,
    pub tone: String,
    pub was: Option<String>,
    pub is_changed: bool,
    pub is_failed: bool,
    pub drawing: Option<Typed>,
    pub drawing_was: Option<Typed>,
}

/// The fields of all variants of [`Drawing`] that a figure shows.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Typed {
    pub granted: Vec<String>,
    pub refused: Vec<String>,
    pub voters: usize,
    pub quorum: usize,
    pub first: u64,
    pub entries: Vec<Entry>,
    pub peer: String,
    pub label: String,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Entry {
    pub label: String,
    pub term: Option<u64>,
    pub is_committed: bool,
}

impl From<Drawing> for Typed {
    fn from(drawing: Drawing) -> Self {
        let entry = |SequenceEntry { label, term, is_committed }| Entry { label, term, is_committed };
        match drawing {
            Drawing::Tally { granted, refused, voters, quorum } => {
                Self { granted, refused, voters, quorum, ..Self::default() }
            }
            Drawing::Sequence { first, entries, .. } => {
                Self { first, entries: entries.into_iter().map(entry).collect(), ..Self::default() }
            }
            Drawing::Bytes { peer, label, .. } => Self { peer, label, ..Self::default() },
            _ => Self::default(),
        }
    }
}

#[derive(Clone, Debug, Deserialize)]
pub(super) struct Link {
    pub from: String,
    pub to: String,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Message {
    pub kind: String,
    #[serde(default)]
    pub label: String,
    pub words: String,
    pub from: String,
    pub to: String,
    pub sent_frame: usize,
    pub sent_ms: f64,
    pub due_ms: Option<f64>,
    pub fate: String,
    pub fate_frame: Option<usize>,
    pub cause: String,
}

#[derive(Clone, Debug, Deserialize)]
pub(super) struct Event {
    pub frame: usize,
    pub node: Option<u16>,
    pub sentence: String,
    pub mark: String,
}

impl Snapshot {
    /// Takes what [`Lab`](crate::lab::Lab) returns from `frame`, `messages` and `story`.
    pub fn new(frame: &Frame, messages: &[EnvelopeInfo], story: &[StoryLine]) -> Self {
        let value = |cell: &Cell| {
            let Cell { text, values, tone, was, is_changed, is_failed } = cell.clone();
            Value { text, values, tone: tone.into(), was, is_changed, is_failed, ..Value::default() }
        };
        let node = |row: &Row| Node {
            node: row.node,
            name: row.name.clone(),
            status: row.status.into(),
            cells: row.cells.iter().map(value).collect(),
        };
        let message = |card: EnvelopeInfo| {
            let EnvelopeInfo {
                kind, label, words, from, to, sent_frame, sent_ms, due_ms, fate, fate_frame, cause, ..
            } = card;
            Message { kind, label, words, from, to, sent_frame, sent_ms, due_ms, fate: fate.into(), fate_frame, cause }
        };
        let event =
            |StoryLine { frame, node, sentence, mark, .. }| Event { frame, node, sentence, mark: mark.to_owned() };
        Self {
            frame: frame.frame,
            time_ms: frame.time_ms,
            columns: Vec::new(),
            rows: frame.rows.iter().map(node).collect(),
            cuts: frame.cuts.iter().map(|cut| Link { from: cut.from.clone(), to: cut.to.clone() }).collect(),
            messages: messages.iter().cloned().map(message).collect(),
            story: story.iter().cloned().map(event).collect(),
            has_chosen_messages: false,
        }
    }

    /// A frame with the messages that a script's `show` lines name.
    #[doc(hidden)]
    pub fn showing(frame: &Frame, messages: &[EnvelopeInfo]) -> Self {
        Self { has_chosen_messages: true, ..Self::new(frame, messages, &[]) }
    }

    /// Adds what [`Lab`](crate::lab::Lab) returns from `setup`, `appearance` and `drawings`. A table needs it, and a
    /// picture then shows terms.
    #[must_use]
    pub fn with_columns(mut self, columns: &[ColumnInfo], appearance: &Appearance, drawings: &[RowDrawings]) -> Self {
        let column = |card: &ColumnInfo| {
            let kind = match appearance.columns.iter().find(|style| style.id == card.id).map(|style| style.kind) {
                Some(CellKind::Role) => "role",
                Some(CellKind::Term) => "term",
                Some(CellKind::Node) => "node",
                Some(CellKind::Nodes) => "nodes",
                Some(CellKind::Tally) => "tally",
                Some(CellKind::Sequence) => "sequence",
                Some(CellKind::Bytes) => "bytes",
                _ => "text",
            };
            Column { title: card.title.to_owned(), kind: kind.to_owned() }
        };
        self.columns = columns.iter().map(column).collect();
        for (row, drawings) in self.rows.iter_mut().zip(drawings) {
            for (column, now, was) in drawings.cells.iter().cloned() {
                let Some(cell) = row.cells.get_mut(column) else { continue };
                (cell.drawing, cell.drawing_was) = (now.map(Typed::from), was.map(Typed::from));
            }
        }
        self
    }

    /// A node's term, if the protocol has terms.
    pub(super) fn term_of(&self, node: &Node) -> Option<u64> {
        node.cells.get(self.columns.iter().position(|column| column.kind == "term")?)?.text.parse().ok()
    }

    pub(super) fn index_of(&self, name: &str) -> Option<usize> {
        self.rows.iter().position(|row| row.name == name)
    }
}

impl Node {
    pub fn is_down(&self) -> bool {
        self.status == "crashed" || self.status == "left"
    }
}
