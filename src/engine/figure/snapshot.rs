//! The input of the picture and the space-time diagram.
//!
//! The `view` types hold `&'static str` and cannot be deserialised. These own their text and use the same JSON names,
//! so the page can pass on a frame that it got from another wasm module.

use serde::Deserialize;

use crate::lab::card::{CardCell, CardColumn, CardNode};
use crate::view::{Cell, EnvelopeInfo, Frame, Row, StoryLine};

/// A frame, with the messages and the story that led up to it.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Snapshot {
    pub(super) frame: usize,
    #[serde(default)]
    pub(super) columns: Vec<CardColumn>,
    pub(super) rows: Vec<CardNode>,
    pub(super) cuts: Vec<Cut>,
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
pub(super) struct Cut {
    pub from: String,
    pub to: String,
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
            ..CardNode::default()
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
            cuts: frame.cuts.iter().map(|cut| Cut { from: cut.from.clone(), to: cut.to.clone() }).collect(),
            messages: messages.iter().cloned().map(message).collect(),
            story: story.iter().cloned().map(event).collect(),
        }
    }

    pub(super) fn index_of(&self, name: &str) -> Option<usize> {
        self.rows.iter().position(|row| row.name == name)
    }
}
