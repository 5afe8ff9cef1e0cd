//! Reads the page's requests. They are read field by field, so that a protocol's module needs no deserializer. A field that
//! is missing or has another type is empty.

use consensus_lab_engine::lab::card::{CardKind, CardRequest, ColumnRequest, Counterpart, ReadColumn, TablesRequest};
use consensus_lab_engine::lab::saved::{SavedAction, SavedBranch, SavedRun, Trail};
use consensus_lab_engine::scenario::Edit;
use js_sys::{Array, Reflect};
use wasm_bindgen::prelude::*;

use crate::object::{composed, position, whole};

/// An object of the page.
pub struct Fields(pub JsValue);

impl Fields {
    pub fn get(&self, name: &str) -> JsValue {
        if self.0.is_object() { Reflect::get(&self.0, &name.into()).unwrap_or_default() } else { JsValue::UNDEFINED }
    }

    pub fn flag(&self, name: &str) -> bool {
        self.get(name).is_truthy()
    }

    pub fn number(&self, name: &str) -> Option<f64> {
        self.get(name).as_f64()
    }

    pub fn index(&self, name: &str) -> Option<usize> {
        self.number(name).map(position)
    }

    pub fn text(&self, name: &str) -> String {
        self.get(name).as_string().unwrap_or_default()
    }

    pub fn list(&self, name: &str) -> Vec<JsValue> {
        self.get(name).dyn_ref::<Array>().map(Array::to_vec).unwrap_or_default()
    }

    pub fn texts(&self, name: &str) -> Vec<String> {
        self.list(name).iter().filter_map(JsValue::as_string).collect()
    }

    pub fn indices(&self, name: &str) -> Vec<usize> {
        self.list(name).iter().filter_map(JsValue::as_f64).map(position).collect()
    }

    pub fn objects(&self, name: &str) -> impl Iterator<Item = Self> + use<> {
        self.list(name).into_iter().map(Self)
    }
}

/// Reads a `CardRequest` of `www/lab/engine/messages.js`.
pub fn card_request(request: JsValue) -> CardRequest {
    let given = Fields(request);
    let (columns, other) = (Fields(given.get("columns")), Fields(given.get("counterpart")));
    let read = |read: Fields| ReadColumn {
        id: read.text("id"),
        violators: read.texts("violators"),
        title: read.get("title").as_string(),
        values: read.objects("values").map(|value| (value.text("node"), value.text("text"))).collect(),
    };
    CardRequest {
        kind: match given.text("kind").as_str() {
            "live" => CardKind::Live,
            "large" => CardKind::Large,
            _ => CardKind::Table,
        },
        since: given.index("since").unwrap_or(0),
        frame: given.index("frame").unwrap_or(0),
        time_ms: given.number("timeMs"),
        start_frame: given.index("startFrame"),
        omits_picture: given.flag("omitsPicture"),
        aspect: given.number("aspect"),
        is_playing: given.flag("isPlaying"),
        narrated_frame: given.index("narratedFrame"),
        tree_frame: given.index("treeFrame"),
        headline: given.text("headline"),
        text: given.get("text").as_string(),
        instead: given.text("instead"),
        notes: given.texts("notes"),
        story_frames: given.indices("storyFrames"),
        message_ids: given.indices("messageIds"),
        is_explained: given.flag("isExplained"),
        is_failure: given.flag("isFailure"),
        reads: given.objects("reads").map(read).collect(),
        replaces_marks: given.flag("replacesMarks"),
        counterpart: other
            .index("branch")
            .map(|branch| Counterpart { branch, frame: other.index("frame").unwrap_or(0) }),
        columns: ColumnRequest {
            own: columns.texts("own"),
            shared: columns.texts("shared"),
            are_usual: columns.flag("areUsual"),
            fixed: columns.texts("fixed"),
            named: columns.texts("named"),
            turned_on: columns.texts("turnedOn"),
            turned_off: columns.texts("turnedOff"),
            preferred: columns.texts("preferred"),
            used: columns.texts("used"),
            nonzero: columns.texts("nonzero"),
            is_narrow: columns.flag("isNarrow"),
        },
    }
}

/// Reads a `TablesRequest`.
pub fn tables_request(request: JsValue) -> TablesRequest {
    let given = Fields(request);
    TablesRequest {
        last: given.index("last"),
        judged: given.index("judged"),
        is_ended: given.flag("isEnded"),
        columns: given.texts("columns"),
    }
}

/// Reads a saved run whose fields the page has checked.
pub fn saved_run(record: JsValue) -> SavedRun {
    let given = Fields(record);
    let action = |action: Fields| {
        let [branch, frame, frames] = ["branch", "frame", "frames"].map(|name| action.index(name).unwrap_or(0));
        match action.text("do").as_str() {
            "rename" => SavedAction::Rename { branch, name: action.text("name") },
            "strike" => SavedAction::Strike { branch, frame, frames },
            _ => {
                let (line, time_ms) = (composed(&action.text("line")), action.number("timeMs").map(whole));
                SavedAction::Act { branch, frame, frames, line, time_ms }
            }
        }
    };
    let branch = |branch: Fields| {
        let trail = Fields(branch.get("trail"));
        SavedBranch {
            frames: branch.index("frames").unwrap_or(0),
            is_decided: branch.flag("isDecided"),
            trail: trail.index("step").map(|step| Trail { step, hex: trail.text("hex") }),
        }
    };
    SavedRun {
        actions: given.objects("actions").map(action).collect(),
        branches: given.objects("branches").map(branch).collect(),
        branch: given.index("branch").unwrap_or(0),
        frame: given.index("frame").unwrap_or(0),
        columns: given.flag("columns").then(|| given.texts("columns")),
        fingerprint: given.text("fingerprint"),
        removed: given.indices("removed"),
    }
}

/// Reads a `ScriptEdit`.
pub fn script_edit(edit: JsValue) -> Option<Edit> {
    let given = Fields(edit);
    Some(match given.text("do").as_str() {
        "line" => Edit::Line { keyword: given.text("keyword"), argument: given.text("argument") },
        "without" => Edit::Without(given.texts("keywords")),
        "transport" => Edit::Transport(given.text("word")),
        "comment" => Edit::Comment(given.text("text")),
        "rules-off" => Edit::RulesOff(given.texts("ids")),
        "broken-story" => Edit::BrokenStory(given.texts("ids")),
        _ => return None,
    })
}
