//! The requests that the methods of the JavaScript class `Core` take: `view`, `locate`, `change`, `begin` and `work`.
//!
//! `src/wasm/run` answers them. They are defined here because their TypeScript declarations are generated natively.
//! [`Lab`](super::Lab) describes most of them under a method of a similar name. Unknown fields are ignored.

#![expect(missing_docs, reason = "the methods of `Lab` describe the variants and their fields")]

use std::borrow::Cow;

use serde::{Deserialize, Deserializer};

use super::Unit;
use super::card::ReplayedTable;
use super::saved::SavedRun;

/// An index or a count. Any number is accepted: it is rounded down and clamped, and NaN is 0.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(from = "f64")]
pub struct Clamped(pub usize);

impl From<f64> for Clamped {
    fn from(number: f64) -> Self {
        Self(number as usize)
    }
}

impl From<Clamped> for usize {
    fn from(number: Clamped) -> Self {
        number.0
    }
}

pub(super) fn clamped<'de, D: Deserializer<'de>>(deserializer: D) -> Result<usize, D::Error> {
    Clamped::deserialize(deserializer).map(usize::from)
}

pub(super) fn clamped_option<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<usize>, D::Error> {
    Ok(Option::<Clamped>::deserialize(deserializer)?.map(usize::from))
}

/// The data that `Core.view` returns. By default, `frame` is the current frame and `since` the one before it. `count`
/// limits a list; it is also the number of frames of a trail, and of the switched rules of a replay.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[serde(tag = "of", rename_all = "kebab-case", rename_all_fields = "camelCase")]
pub enum ViewRequest {
    Caption { frame: Option<Clamped>, since: Option<Clamped> },
    Health { frame: Option<Clamped> },
    Failure { frame: Option<Clamped> },
    Diagrams { frame: Option<Clamped> },
    Columns,
    Grid { id: String, frame: Option<Clamped>, since: Option<Clamped> },
    Sheet { id: String, node: Option<Clamped>, frame: Option<Clamped>, since: Option<Clamped> },
    OverTime { from: Clamped, count: Clamped },
    Story { from: Clamped, count: Clamped },
    Marks { from: Clamped },
    Messages { count: Clamped, frame: Option<Clamped> },
    Choices { count: Clamped },
    ReplayedTables { tables: Vec<ReplayedTable>, count: Clamped },
    Script,
    Fingerprint { branch: Option<Clamped>, frame: Option<Clamped> },
    Trail { branch: Clamped, count: Clamped, slice_ms: Option<f64> },
    Taken,
    IsRecorded,
    Plan,
    Order { line: String, nth: Option<u32> },
}

/// The frame that `Core.locate` finds. `opening` is the frame to show first, `start` the last frame of a
/// counterexample's start state, and `failure` the failure that the branch is about.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[serde(tag = "at", rename_all = "kebab-case", rename_all_fields = "camelCase")]
pub enum Place {
    Neighbour { by: f64, unit: Option<Unit> },
    Time { time_ms: f64, unit: Option<Unit> },
    Opening,
    Start,
    Failure,
}

/// What `Core.change` applies, without taking a step. The text of `compute` has a condition on each line.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(tag = "do", rename_all = "kebab-case")]
pub enum RunChange<'a> {
    Compute {
        text: String,
    },
    Watch {
        text: String,
    },
    Unwatch,
    Rename {
        branch: Clamped,
        text: String,
    },
    Record {
        text: String,
    },
    AddFrames {
        text: String,
    },
    Notice {
        text: String,
    },
    RunAhead,
    SpareWorkers,
    Answer {
        node: u16,
        ticket: u32,
        // Serde reads a borrowed `Cow` as one block of bytes, but a `Vec` number by number.
        #[serde(borrow)]
        #[cfg_attr(feature = "typescript", ts(type = "Uint8Array"))]
        bytes: Cow<'a, [u8]>,
    },
    Fail {
        node: u16,
        text: String,
    },
    Rest,
}

/// The job that `Core.begin` starts. `strike` replays the run without the action of a frame.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum JobRequest {
    Strike { frame: Clamped },
    Compare { one: Clamped, other: Clamped },
    Chain,
    Clients,
    Search { words: String },
    Restore { saved: SavedRun },
    WrittenTables,
    Explain { frame: Option<Clamped> },
}

/// The `kind` of the [`JobRequest`] that `Core.work` continues.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum JobKind {
    Strike,
    Compare,
    Chain,
    Clients,
    Search,
    Restore,
    WrittenTables,
    Explain,
}
