//! The values that cross the wasm boundary of a step. They name nodes and timers by text.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// What a node starts from. Only `name` and `members` are needed.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Config {
    pub name: String,
    pub members: Vec<String>,
    /// The names that the cluster has gained since its start.
    pub added: Vec<String>,
    /// The node's initial membership, unless that is `members`.
    pub configured: Option<Vec<String>>,
    pub contact: Option<String>,
    pub rules: Vec<(String, bool)>,
    pub params: Vec<(String, String)>,
    /// The JSON of `DiskRecord`s, oldest first.
    pub disk: Vec<String>,
    pub disk_generation: u32,
    pub now_ms: u64,
    /// Whether a step computes its checksum, which only a recording needs.
    pub has_checksums: bool,
    /// Whether a step describes its notes and applied values.
    pub has_notes: bool,
    /// Whether a step may change a node that has no copy, which is faster. A panic then destroys the node.
    pub is_in_place: bool,
}

/// An event. The fields that its kind does not have are empty.
pub struct Input<'a> {
    pub kind: &'a str,
    pub text: &'a str,
    pub peer: &'a str,
    /// The dialler's name and the attempt.
    pub connection: Option<(&'a str, u16)>,
    /// 0 for none.
    pub request_id: u64,
    pub now_ms: Option<u64>,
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
