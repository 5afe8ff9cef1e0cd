//! Writes the output of a step: a line of JSON, followed by a line for each message and each disk record.
//!
//! Those are JSON text themselves, and escaping them would take longer than most steps.

use serde::Serialize;

/// Enough for most steps.
const USUAL_BYTES: usize = 512;

/// An object whose first field is `effects`. A new field belongs to the latest effect, until that list has ended.
pub struct Output {
    json: Vec<u8>,
    lines: Vec<u8>,
    has_effects: bool,
}

fn push_json(bytes: &mut Vec<u8>, value: &(impl Serialize + ?Sized)) {
    serde_json::to_writer(bytes, value)
        .expect("the lab's maps are serialized as lists, so every value has a JSON form");
}

impl Output {
    pub fn new() -> Self {
        let json = Vec::with_capacity(2 * USUAL_BYTES);
        let mut output = Self { json, lines: Vec::with_capacity(USUAL_BYTES), has_effects: false };
        output.push(r#"{"effects":["#);
        output
    }

    fn push(&mut self, json: &str) -> &mut Self {
        self.json.extend_from_slice(json.as_bytes());
        self
    }

    pub fn effect(&mut self, kind: &str) -> &mut Self {
        let start = if self.has_effects { r#"},{"type":""# } else { r#"{"type":""# };
        self.has_effects = true;
        self.push(start).push(kind).push("\"")
    }

    pub fn field(&mut self, name: &str, value: &(impl Serialize + ?Sized)) -> &mut Self {
        self.push(",\"").push(name).push("\":");
        push_json(&mut self.json, value);
        self
    }

    pub fn text(&mut self, name: &str, value: &str) -> &mut Self {
        self.field(name, value)
    }

    pub fn number(&mut self, name: &str, value: u64) -> &mut Self {
        self.field(name, &value)
    }

    /// Adds the message or the record of the latest effect.
    pub fn line(&mut self, value: &impl Serialize) {
        self.lines.push(b'\n');
        push_json(&mut self.lines, value);
    }

    pub fn end_effects(&mut self) -> &mut Self {
        self.push(if self.has_effects { "}]" } else { "]" })
    }

    pub fn finish(mut self) -> String {
        self.push("}");
        self.json.extend_from_slice(&self.lines);
        String::from_utf8(self.json).expect("JSON is UTF-8")
    }
}
