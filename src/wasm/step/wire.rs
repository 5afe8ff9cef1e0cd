//! The values that cross the wasm boundary of a step. They name nodes and timers by text.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// What a node starts from.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Config {
    pub name: String,
    pub members: Vec<String>,
    pub contact: Option<String>,
    pub rules: Vec<(String, bool)>,
    pub params: Vec<(String, String)>,
    /// [`DiskRecord`]s, oldest first.
    pub disk: Vec<String>,
    pub disk_generation: u32,
    pub now_ms: u64,
}

/// Users store these, so the JSON of a protocol's disk and writes is a stored format.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum DiskRecord<D, W> {
    Snapshot(D),
    Write(W),
}

/// An event. The fields that its kind does not have are empty.
pub struct Input<'a> {
    pub kind: &'a str,
    pub text: &'a str,
    pub peer: &'a str,
    /// The dialler's name and the attempt.
    pub connection: Option<(&'a str, u16)>,
    pub now_ms: Option<u64>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Output<'a> {
    pub effects: Vec<Effect<'a>>,
    pub checksum: u64,
    /// The position of the fired timer among the node's timers, by which a recording names it.
    pub timer_index: usize,
}

#[derive(Serialize)]
pub struct Connection<'a> {
    pub dialler: &'a str,
    pub attempt: u16,
}

#[derive(Serialize)]
#[serde(tag = "type", rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Effect<'a> {
    Send {
        to: &'a str,
        kind: &'a str,
        message: String,
        #[serde(skip_serializing_if = "Option::is_none")]
        connection: Option<Connection<'a>>,
    },
    Connect {
        peer: &'a str,
    },
    Disconnect {
        peer: &'a str,
        connection: Connection<'a>,
    },
    SetTimer {
        timer: String,
        min_ms: u32,
        max_ms: u32,
    },
    CancelTimer {
        timer: String,
    },
    Save {
        record: String,
    },
    Reply {
        request: String,
        status: &'a str,
        text: String,
    },
    Apply {
        value: String,
    },
    Note {
        kind: &'a str,
        text: String,
    },
}

#[derive(Serialize)]
pub struct Cell {
    pub text: String,
    pub values: Vec<String>,
}

pub fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("the lab's maps are serialized as lists, so every value has a JSON form")
}

/// `what` is the subject of the error's sentence.
pub fn from_json<T: DeserializeOwned>(what: &str, json: &str) -> Result<T, String> {
    serde_json::from_str(json).map_err(|error| format!("{what} cannot be read: {error}."))
}
