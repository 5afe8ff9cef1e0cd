//! The answers of a plug-in as they cross the interface.

use std::collections::BTreeMap;
use std::sync::Arc;

use consensus_lab_api::view::{Content, Drawing, SequenceEntry};
use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::description::Text;
use crate::failure::{Failure, FailureKind};
use crate::plugin::Plugin;

/// How many callers of a line that throws are kept. Most of them may be in a package.
const CALLERS_MAX: usize = 64;

/// Parses an answer, or the error that stands in its place.
pub fn parse<T: DeserializeOwned>(answer: &str) -> Result<T, Failure> {
    #[derive(Deserialize)]
    struct Thrown {
        error: Error,
    }
    #[derive(Deserialize)]
    struct Error {
        message: String,
        line: Option<u32>,
        #[serde(default)]
        callers: Vec<u32>,
    }
    serde_json::from_str(answer).map_err(|malformed| match serde_json::from_str(answer) {
        Ok(Thrown { error }) => Failure {
            line: error.line,
            callers: error.callers.into_iter().take(CALLERS_MAX).collect(),
            ..Failure::new(FailureKind::Exception, error.message)
        },
        // The position is one in the answer, and would be mistaken for one in the source.
        Err(_) => Failure::malformed(malformed.to_string().split(" at line ").next().unwrap_or_default()),
    })
}

/// Whether a JSON string cannot hold these bytes as they are.
pub fn needs_escape(text: &[u8]) -> bool {
    // Without an early exit, the loop is vectorised.
    text.iter().fold(false, |found, byte| found | (*byte < b' ') | (*byte == b'"') | (*byte == b'\\'))
}

/// Appends a text as a JSON string.
pub fn push_quoted(json: &mut String, text: &str) {
    if needs_escape(text.as_bytes()) {
        json.push_str(&serde_json::Value::from(text).to_string());
    } else {
        json.push('"');
        json.push_str(text);
        json.push('"');
    }
}

/// A text as a JSON string.
pub fn quoted(text: &str) -> String {
    let mut json = String::with_capacity(text.len() + 2);
    push_quoted(&mut json, text);
    json
}

/// Appends a JSON array or object, each of whose entries `push` appends.
pub fn push_joined<T>(
    json: &mut String,
    [open, close]: [char; 2],
    entries: impl IntoIterator<Item = T>,
    push: impl Fn(&mut String, T),
) {
    json.push(open);
    for (index, entry) in entries.into_iter().enumerate() {
        if index > 0 {
            json.push(',');
        }
        push(json, entry);
    }
    json.push(close);
}

/// A JSON array or object with these entries.
pub fn joined(brackets: [char; 2], entries: impl Iterator<Item = String>) -> String {
    let mut json = String::new();
    push_joined(&mut json, brackets, entries, |json, entry| json.push_str(&entry));
    json
}

/// The fields of an object as `Protocol::outline` describes them; `None` for any other JSON.
pub fn outline(json: &str) -> Option<Vec<(u64, &str)>> {
    let fields: BTreeMap<&str, &RawValue> = serde_json::from_str(json).ok()?;
    let outlined = fields.into_values().map(RawValue::get).map(|text| match (text.parse(), text.strip_suffix(']')) {
        (Ok(number), _) => (number, ""),
        (_, Some(items)) => (serde_json::from_str::<Vec<IgnoredAny>>(text).map_or(0, |all| all.len() as u64), items),
        _ => (u64::from(text != "null"), text),
    });
    Some(outlined.collect())
}

pub const ARRAY: [char; 2] = ['[', ']'];
pub const OBJECT: [char; 2] = ['{', '}'];

/// JSON that only the plug-in interprets.
#[derive(Clone, Debug, PartialEq)]
pub struct Json(pub Arc<str>);

impl<'de> Deserialize<'de> for Json {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Self(<&RawValue>::deserialize(deserializer)?.get().into()))
    }
}

/// Unlike a plain `Option`, this distinguishes `null` from a missing field.
fn present<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Json>, D::Error> {
    Json::deserialize(deserializer).map(Some)
}

/// The keys and JSON values of one `save`.
pub type Entries = Arc<[(Arc<str>, Arc<str>)]>;

fn sorted_entries<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Entries, D::Error> {
    let entries = BTreeMap::<Arc<str>, Json>::deserialize(deserializer)?;
    Ok(entries.into_iter().map(|(key, value)| (key, value.0)).collect())
}

#[derive(Deserialize)]
pub struct Loaded {
    #[serde(rename = "loaded")]
    _is_loaded: bool,
}

#[derive(Deserialize)]
pub struct Versioned {
    pub interface: u32,
}

/// The answer to `start` and `step`.
#[derive(PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stepped {
    pub state: Json,
    #[serde(default, deserialize_with = "present")]
    pub watched: Option<Json>,
    pub effects: Vec<Effect>,
}

#[derive(PartialEq, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Effect {
    Send { to: String, kind: String, body: Json, label: Option<Text>, text: Option<Text>, term: Option<u64> },
    SetTimer { id: String, min_ms: u32, max_ms: u32 },
    CancelTimer { id: String },
    Save(#[serde(deserialize_with = "sorted_entries")] Entries),
    Reply { request: String, status: Status, text: String },
    Note { text: Text, kind: Option<String>, importance: Option<Importance>, column: Option<String> },
    Log(Text),
    Warn(Text),
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Status {
    Done,
    Failed,
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Importance {
    Trivial,
    Routine,
    Detail,
    Key,
    Major,
}

/// The answer to `observe`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Observed {
    pub history: Json,
}

/// The answer to `apply`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Applied {
    pub state: Json,
    pub answer: Option<Text>,
}

/// The answer to `warn`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Warned {
    pub warnings: Vec<Text>,
}

/// The answer to `judge`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Judged {
    pub holds: bool,
    #[serde(default)]
    pub why: Text,
    #[serde(default)]
    pub nodes: Vec<String>,
    pub column: Option<String>,
}

/// The answer to `show`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Shown {
    pub cells: Vec<Cell>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Cell {
    values: Vec<String>,
    text: Option<Text>,
    tone: Option<Tone>,
    tally: Option<Tally>,
    sequence: Option<Sequence>,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "camelCase")]
enum Tone {
    Leader,
    Follower,
    Candidate,
    Joining,
    Good,
    Bad,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Tally {
    granted: Vec<Text>,
    #[serde(default)]
    refused: Vec<Text>,
    voters: u8,
    quorum: u8,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Sequence {
    first: Option<u32>,
    entries: Vec<Entry>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Entry {
    label: Text,
    term: Option<u64>,
    #[serde(default)]
    committed: bool,
}

/// The entries at the end of a sequence that can be drawn. The engine needs more than a few only at a violation.
const DRAWN_ENTRIES_MAX: usize = 1_000;

fn strings(texts: &[Text]) -> Vec<String> {
    texts.iter().map(|text| text.0.clone()).collect()
}

impl Cell {
    pub fn content(&self, plugin: &Plugin) -> Content {
        let values: Vec<String> = self.values.iter().map(|value| plugin.data(value)).collect();
        let text = self.text.as_ref().map_or_else(|| crate::text::plain(&values.join(" ")), |text| text.0.clone());
        let tones = ["leader", "follower", "candidate", "joining", "good", "bad"];
        Content::text(text, values).toned(self.tone.map_or("", |tone| tones[tone as usize]))
    }

    pub fn drawing(&self) -> Option<Drawing> {
        if let Some(Tally { granted, refused, voters, quorum }) = &self.tally {
            let granted = strings(granted);
            let refused = strings(refused);
            return Some(Drawing::Tally { granted, refused, voters: (*voters).into(), quorum: (*quorum).into() });
        }
        let Sequence { first, entries } = self.sequence.as_ref()?;
        let skipped = entries.len().saturating_sub(DRAWN_ENTRIES_MAX);
        let entry = |it: &Entry| SequenceEntry { label: it.label.0.clone(), term: it.term, is_committed: it.committed };
        let first = u64::from(first.unwrap_or(1)) + skipped as u64;
        Some(Drawing::Sequence { first, compacted: 0, entries: entries[skipped..].iter().map(entry).collect() })
    }
}
