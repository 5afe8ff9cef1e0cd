//! The input of the picture and of the space-time diagram.
//!
//! The `view` types hold `&'static str` and cannot be deserialised. These own their text and use the same JSON names,
//! so the page can pass on a frame that it got from another wasm module.

use serde::Deserialize;

use crate::view::{Cell, EnvelopeCard, Frame, Row, StoryLine};

/// A frame, with the messages and the story that led up to it.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Snapshot {
    pub(super) frame: usize,
    pub(super) time_ms: f64,
    pub(super) rows: Vec<Node>,
    pub(super) cuts: Vec<Link>,
    pub(super) messages: Vec<Message>,
    pub(super) story: Vec<Event>,
}

#[derive(Clone, Debug, Deserialize)]
pub(super) struct Node {
    pub node: u16,
    pub name: String,
    pub status: String,
    pub acted: bool,
    pub cells: Vec<Value>,
}

#[derive(Clone, Debug, Deserialize)]
pub(super) struct Value {
    pub text: String,
    pub tone: String,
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
    pub fn new(frame: &Frame, messages: &[EnvelopeCard], story: &[StoryLine]) -> Self {
        let value = |cell: &Cell| Value { text: cell.text.clone(), tone: cell.tone.into() };
        let node = |row: &Row| Node {
            node: row.node,
            name: row.name.clone(),
            status: row.status.into(),
            acted: row.acted,
            cells: row.cells.iter().map(value).collect(),
        };
        let message = |card: EnvelopeCard| {
            let EnvelopeCard { kind, words, from, to, sent_frame, sent_ms, due_ms, fate, fate_frame, cause, .. } = card;
            Message { kind, words, from, to, sent_frame, sent_ms, due_ms, fate: fate.into(), fate_frame, cause }
        };
        let event =
            |StoryLine { frame, node, sentence, mark, .. }| Event { frame, node, sentence, mark: mark.to_owned() };
        Self {
            frame: frame.frame,
            time_ms: frame.time_ms,
            rows: frame.rows.iter().map(node).collect(),
            cuts: frame.cuts.iter().map(|cut| Link { from: cut.from.clone(), to: cut.to.clone() }).collect(),
            messages: messages.iter().cloned().map(message).collect(),
            story: story.iter().cloned().map(event).collect(),
        }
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
