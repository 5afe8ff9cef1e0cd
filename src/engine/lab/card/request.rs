//! What a card is wanted for. Columns are named by their ids.

use serde::Deserialize;

use crate::lab::core_requests::{clamped, clamped_option};
use crate::lab::failure_step::FieldValue;

/// Where a card is shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "lowercase")]
pub enum CardKind {
    /// One of a row of cards, about what has happened since the one before.
    #[default]
    Table,
    /// The present of a running cluster. It marks no change, and its words are those of the cluster's health.
    Live,
    /// A moment by itself, with as many columns as there is room for. It has no words.
    Large,
}

/// The default is an ordinary card, with a generated caption.
#[derive(Clone, Debug, Default, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(default, rename_all = "camelCase")]
pub struct CardRequest {
    /// Where it is shown.
    pub kind: CardKind,
    /// The frame of the table before it.
    #[serde(deserialize_with = "clamped")]
    pub since: usize,
    /// The frame that it shows.
    #[serde(deserialize_with = "clamped")]
    pub frame: usize,
    /// Its time, if that is later than the frame's.
    pub time_ms: Option<f64>,
    /// With this, it is headed by its step, counted from that frame, and otherwise by its time.
    #[serde(deserialize_with = "clamped_option")]
    pub start_frame: Option<usize>,
    /// Leaves out the ring, the connections and the messages.
    pub omits_picture: bool,
    /// The ratio of width to height of a large card's picture.
    pub aspect: Option<f64>,
    /// Whether the run plays, so that a large card also has the messages that have just arrived.
    pub is_playing: bool,
    /// The earlier frame that the text beside a large card is about. Its node is marked as the one that has acted.
    #[serde(deserialize_with = "clamped_option")]
    pub narrated_frame: Option<usize>,
    /// A later frame, whose tree of a broadcast keeps the nodes in place while this one's grows.
    #[serde(deserialize_with = "clamped_option")]
    pub tree_frame: Option<usize>,
    /// The headline that goes with `text`.
    pub headline: String,
    /// An author's or an explanation's text, which replaces the caption.
    pub text: Option<String>,
    /// At a turning point, what should have happened.
    pub instead: String,
    /// The messages of a turning point's step, in words.
    pub notes: Vec<String>,
    /// If an author has written this table, the frames of all their tables. Otherwise empty.
    pub story_frames: Vec<usize>,
    /// The ids of the messages that the author shows.
    pub message_ids: Vec<usize>,
    /// Whether it is one of the tables that explain a failure.
    pub is_explained: bool,
    /// Whether it is the last of those.
    pub is_failure: bool,
    /// What the violated property reads.
    #[cfg_attr(feature = "typescript", ts(type = "Array<Partial<ReadColumn>>"))]
    pub reads: Vec<ReadColumn>,
    /// Whether the violators of `reads` replace the protocol's own marks. Otherwise they count only if it has none.
    pub replaces_marks: bool,
    /// The other side of a comparison. The cells that differ from it are marked, and their columns are shown.
    pub counterpart: Option<Counterpart>,
    /// Which columns it has.
    #[cfg_attr(feature = "typescript", ts(type = "Partial<ColumnRequest>"))]
    pub columns: ColumnRequest,
}

/// A frame of another branch.
#[derive(Clone, Copy, Debug, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[expect(missing_docs, reason = "the names say it")]
pub struct Counterpart {
    pub branch: usize,
    pub frame: usize,
}

/// What has a say in a card's columns, besides its own table.
#[derive(Clone, Debug, Default, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(default, rename_all = "camelCase")]
pub struct ColumnRequest {
    /// Those that an explanation's headline is about.
    pub own: Vec<String>,
    /// Those that all tables of an explanation share, the most important first.
    pub shared: Vec<String>,
    /// Whether they are the protocol's usual ones, as in the live card, and do not follow the caption.
    pub are_usual: bool,
    /// The page's columns for all its tables, which replace the card's own.
    pub fixed: Vec<String>,
    /// The author's, from left to right, which replace all of those.
    pub named: Vec<String>,
    /// Those that the reader has turned on.
    pub turned_on: Vec<String>,
    /// Those that the reader has turned off.
    pub turned_off: Vec<String>,
    /// Those that a request has changed.
    pub preferred: Vec<String>,
    /// Those that are worth showing, because they have had content.
    pub used: Vec<String>,
    /// Those that have had a value other than zero, in the order in which they got it.
    pub nonzero: Vec<String>,
    /// Whether even an author's columns give way, as on a phone.
    pub is_narrow: bool,
}

/// A column that a property reads, or a field of the state that has no column.
#[derive(Clone, Debug, Default, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(default, rename_all = "camelCase")]
pub struct ReadColumn {
    /// The id of the column.
    pub id: String,
    /// The names of the nodes whose values violate the property at this frame.
    pub violators: Vec<String>,
    /// If this is a field without a column, its heading. The card then gets one.
    pub title: Option<String>,
    /// That field's value at each node where it is known.
    pub values: Vec<FieldValue>,
}

impl CardRequest {
    pub(super) fn is_written(&self) -> bool {
        !self.story_frames.is_empty()
    }
}
