//! A card as plain data, from which it can be drawn without a lab.
//!
//! The `view` types hold `&'static str` and cannot be deserialised. These own their text and use the same JSON names, so
//! the page can put a card together from what a protocol's module has given it.

use serde::{Deserialize, Serialize};

use super::{Badge, is_down};
use crate::lab::{RequestState, ShownRequests};
use crate::view::{Drawing, SequenceEntry};

/// The tones of the cell that holds a node's role.
const ROLE_TONES: [&str; 4] = ["leader", "follower", "candidate", "joining"];

/// All that the card of one table shows.
///
/// It may come from JSON, so an index may be out of range. The methods leave such items out.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
#[non_exhaustive]
pub struct TableCard {
    /// The frame that it shows.
    pub frame: usize,
    /// The frame of the table before it.
    pub since: usize,
    /// Its time or step: `12.40 s`, `Step 3`, `Start`.
    pub when: String,
    /// What sets it apart from ordinary cards.
    pub badge: Option<Badge>,
    /// The nodes that have started.
    pub rows: Vec<CardNode>,
    /// The number of the node whose step violates an invariant, if no cell shows that.
    pub failing_node: Option<u16>,
    /// The groups of rows between which no message passes. There is one unless the network is partitioned.
    pub sides: Vec<Vec<usize>>,
    /// All cut links, one entry per direction. [`broken_links`](Self::broken_links) has those to draw.
    pub cuts: Vec<CardLink>,
    /// Other faults and workloads. [`faults`](Self::faults) has them in words.
    pub active_faults: Vec<CardFault>,
    /// The options of the network.
    pub network: Vec<CardSetting>,
    /// The protocol's connections, and the edges of a broadcast's tree.
    pub connections: Vec<CardConnection>,
    /// Whether the text is about `messages`, so that even those that have arrived are drawn.
    pub has_named_messages: bool,
    /// [`arrows`](Self::arrows) has those to draw.
    pub messages: Vec<CardMessage>,
    /// All columns, in the order of a row's cells.
    pub columns: Vec<CardColumn>,
    /// The columns to draw, from left to right.
    pub shown: Vec<ShownColumn>,
    /// What precedes an index in the heading of a sequence: `#`, `Block `.
    pub index_prefix: String,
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
}

/// A node and its row.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct CardNode {
    /// Its number.
    pub node: u16,
    /// Its name.
    pub name: String,
    /// `running`, `paused`, `crashed` or `left`.
    pub status: String,
    /// The previous status: empty if unchanged, `absent` if the node is new.
    pub status_was: String,
    /// In the order of [`TableCard::columns`].
    pub cells: Vec<CardCell>,
}

/// A [`Cell`](crate::view::Cell) with its drawings.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
#[expect(missing_docs, reason = "as in `Cell` and `RowDrawings`")]
pub struct CardCell {
    pub text: String,
    pub values: Vec<String>,
    pub tone: String,
    pub was: Option<String>,
    pub is_changed: bool,
    pub is_failed: bool,
    pub drawing: Option<CardDrawing>,
    pub drawing_was: Option<CardDrawing>,
}

/// The fields of all variants of [`Drawing`] that a figure shows. The column's kind says which apply.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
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
}

/// A [`SequenceEntry`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[expect(missing_docs, reason = "as in `SequenceEntry`")]
pub struct CardEntry {
    pub label: String,
    pub term: Option<u64>,
    pub is_committed: bool,
}

/// A column of the protocol.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CardColumn {
    /// Its heading.
    pub title: String,
    /// `text`, `role`, `term`, `node`, `nodes`, `tally`, `sequence` or `bytes`.
    pub kind: String,
}

/// A column that a card shows if it has room.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct ShownColumn {
    /// Its index in [`TableCard::columns`].
    pub index: usize,
    /// With 0 it is always shown. The others are tried in ascending order, and each is shown if it still fits.
    pub rank: usize,
}

/// One direction of a link.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CardLink {
    /// The name of the sender.
    pub from: String,
    /// The name of the receiver.
    pub to: String,
}

/// An [`ActiveFault`](crate::view::ActiveFault).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[expect(missing_docs, reason = "as in `ActiveFault`")]
pub struct CardFault {
    pub words: String,
    pub undo: String,
    pub node: String,
}

/// An option and its value, in script syntax.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[expect(missing_docs, reason = "as in `Param`")]
pub struct CardSetting {
    pub id: String,
    pub value: String,
}

/// A line between two nodes.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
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
#[serde(default, rename_all = "camelCase")]
#[expect(missing_docs, reason = "as in `EnvelopeInfo` and `MessageStyle`")]
pub struct CardMessage {
    pub kind: String,
    pub label: String,
    pub from: String,
    pub to: String,
    /// `in flight`, `waiting`, `delivered` or `lost`.
    pub fate: String,
    pub fate_frame: Option<usize>,
    /// `request`, `reply`, `payload` or `heartbeat`.
    pub shape: String,
    pub term: Option<u64>,
}

/// A message in the picture.
#[derive(Clone, Debug, PartialEq)]
pub struct CardArrow<'a> {
    /// The index of the sender's row.
    pub from: usize,
    /// The index of the receiver's row.
    pub to: usize,
    /// A word or two: `vote?`, `lost`, `3 lost`. It is empty for routine traffic, which is a dot.
    pub label: String,
    /// Whether it never arrives.
    pub is_lost: bool,
    /// The message itself.
    pub message: &'a CardMessage,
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
            Drawing::Bytes { peer, label, .. } => Self { peer, label, ..Self::default() },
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

    /// The messages to draw: those that the text is about, or else those in flight and the last loss on each link. The
    /// divide of a partition stands for those that it stops.
    pub fn arrows(&self) -> Vec<CardArrow<'_>> {
        let since = self.since.min(self.frame.saturating_sub(1));
        let is_new_loss = |it: &CardMessage| it.fate == "lost" && it.fate_frame.is_some_and(|frame| frame > since);
        let mut arrows = Vec::new();
        for (index, message) in self.messages.iter().enumerate() {
            let (Some(from), Some(to)) = (self.row_of(&message.from), self.row_of(&message.to)) else { continue };
            let is_lost = message.fate == "lost";
            if from == to || (self.are_parted(from, to) && (is_lost || message.fate == "in flight")) {
                continue;
            }
            let is_alike = |it: &&CardMessage| is_new_loss(it) && it.from == message.from && it.to == message.to;
            let losses = |messages: &[CardMessage]| messages.iter().filter(is_alike).count();
            let label = match (self.has_named_messages, is_lost) {
                (true, true) if self.messages.len() == 1 => format!("{} lost", message.label),
                (true, true) => "lost".to_owned(),
                (true, false) => message.label.clone(),
                (false, true) if !is_new_loss(message) || losses(&self.messages[index..]) > 1 => continue,
                (false, true) if losses(&self.messages) > 1 => format!("{} lost", losses(&self.messages)),
                (false, true) => "lost".to_owned(),
                (false, false) if message.fate == "delivered" => continue,
                (false, false) if message.shape == "heartbeat" => String::new(),
                (false, false) => message.label.clone(),
            };
            arrows.push(CardArrow { from, to, label, is_lost, message });
        }
        arrows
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
