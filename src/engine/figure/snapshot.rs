//! The input of the state table, the picture and the space-time diagram.
//!
//! The `view` types hold `&'static str` and cannot be deserialised. These own their text and use the same JSON names,
//! so the page can pass on a frame that it got from another wasm module.

use serde::Deserialize;

use crate::lab::card::{CardCell, CardColumn, CardDrawing, CardLink, CardNode};
use crate::view::{Appearance, Cell, CellKind, ColumnInfo, EnvelopeInfo, Frame, Row, RowDrawings, StoryLine};

/// A frame, with the messages and the story that led up to it.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Snapshot {
    pub(super) frame: usize,
    #[serde(default)]
    pub(super) columns: Vec<CardColumn>,
    pub(super) rows: Vec<CardNode>,
    pub(super) cuts: Vec<CardLink>,
    pub(super) messages: Vec<Message>,
    pub(super) story: Vec<Event>,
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
            CardCell { text, values, tone: tone.into(), was, is_changed, is_failed, ..CardCell::default() }
        };
        let node = |row: &Row| CardNode {
            node: row.node,
            name: row.name.clone(),
            status: row.status.into(),
            status_was: row.status_was.into(),
            cells: row.cells.iter().map(value).collect(),
        };
        let message = |card: EnvelopeInfo| {
            let EnvelopeInfo { kind, label, words, from, to, sent_frame, fate, fate_frame, cause, .. } = card;
            Message { kind, label, words, from, to, sent_frame, fate: fate.into(), fate_frame, cause }
        };
        let event =
            |StoryLine { frame, node, sentence, mark, .. }| Event { frame, node, sentence, mark: mark.to_owned() };
        Self {
            frame: frame.frame,
            columns: Vec::new(),
            rows: frame.rows.iter().map(node).collect(),
            cuts: frame.cuts.iter().map(|cut| CardLink { from: cut.from.clone(), to: cut.to.clone() }).collect(),
            messages: messages.iter().cloned().map(message).collect(),
            story: story.iter().cloned().map(event).collect(),
        }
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
            CardColumn { title: card.title.to_owned(), kind: kind.to_owned() }
        };
        self.columns = columns.iter().map(column).collect();
        for (row, drawings) in self.rows.iter_mut().zip(drawings) {
            for (column, now, was) in drawings.cells.iter().cloned() {
                let Some(cell) = row.cells.get_mut(column) else { continue };
                (cell.drawing, cell.drawing_was) = (now.map(CardDrawing::from), was.map(CardDrawing::from));
            }
        }
        self
    }

    pub(super) fn index_of(&self, name: &str) -> Option<usize> {
        self.rows.iter().position(|row| row.name == name)
    }
}
