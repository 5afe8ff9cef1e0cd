//! Writes the output of a step for `www/runtime/step-output.js`: entries of a type and its fields, each on a line.
//!
//! Writing and reading it as one JSON value would take longer than most steps.

use serde::Serialize;

/// Enough for most steps.
const USUAL_BYTES: usize = 512;

pub struct Output(Vec<u8>);

impl Output {
    pub fn new() -> Self {
        Self(Vec::with_capacity(USUAL_BYTES))
    }

    /// A type, a name or an id, none of which has a line break.
    pub fn word(&mut self, word: &str) -> &mut Self {
        self.0.extend_from_slice(word.as_bytes());
        self.0.push(b'\n');
        self
    }

    pub fn json(&mut self, value: &(impl Serialize + ?Sized)) -> &mut Self {
        serde_json::to_writer(&mut self.0, value).expect("every value has a JSON form");
        self.word("")
    }

    pub fn text(&mut self, text: &str) -> &mut Self {
        self.json(text)
    }

    pub fn number(&mut self, number: u64) -> &mut Self {
        self.json(&number)
    }

    pub fn finish(self) -> String {
        String::from_utf8(self.0).expect("JSON is UTF-8")
    }
}
