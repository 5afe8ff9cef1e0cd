//! The result of `test`, as text and as JSON.

use std::io::{self, Write};

use consensus_lab_engine::lab::Explanation;
use consensus_lab_engine::lab::swarm::assumption_notes;
use consensus_lab_engine::scenario::Diagnostic;
use consensus_lab_engine::session::Verdict;
use consensus_lab_host::page;
use serde::Serialize;

use crate::output::{fitted, one_line};
use crate::report::JSON_VERSION;
use crate::{Context, Status, explanation};

/// The replay of a saved failure.
#[derive(Serialize)]
pub struct Saved {
    pub file: String,
    pub outcome: Verdict,
    pub message: String,
    pub skipped: Vec<Diagnostic>,
}

/// A new failure, or the first saved one that still fails.
#[derive(Serialize)]
pub struct Failure {
    /// `None` if it could not be saved.
    pub file: Option<String>,
    pub script: String,
    pub explanation: Option<Explanation>,
}

#[derive(Serialize)]
pub struct Error {
    pub message: String,
}

#[derive(Default, Serialize)]
pub struct Report {
    version: u32,
    kind: &'static str,
    pub file: String,
    pub protocol: Option<&'static str>,
    passed: bool,
    outcome: Verdict,
    /// Empty if an error is all there is to say.
    message: String,
    pub saved: Vec<Saved>,
    /// What the search has covered, or what the failure assumes of timers and values.
    pub details: Vec<String>,
    pub failure: Option<Failure>,
    pub error: Option<Error>,
    /// Whether the file was bundled with `--trust`, which `serve` then needs too.
    #[serde(skip)]
    pub is_trusted: bool,
}

impl Report {
    pub fn new(file: String) -> Self {
        Self { version: JSON_VERSION, kind: "test", file, ..Self::default() }
    }

    pub fn conclude(&mut self, outcome: Verdict, message: String) {
        self.outcome = outcome;
        self.message = message;
    }

    pub fn set_failure(&mut self, cx: &Context, failure: Failure) {
        self.details.extend(assumption_notes(&cx.registry, &failure.script));
        self.failure = Some(failure);
    }

    /// An error, such as an exception in the plug-in, takes a pass away.
    pub fn finish(&mut self, error: Option<String>) {
        if error.is_some() && self.outcome != Verdict::Violated {
            self.conclude(Verdict::Undecided, String::new());
        }
        self.error = error.map(|message| Error { message });
        self.passed = self.outcome == Verdict::Held;
    }

    pub fn status(&self) -> Status {
        match self.error {
            Some(_) => Status::Invalid,
            None => self.outcome.into(),
        }
    }

    pub fn write(&self, out: &mut dyn Write) -> io::Result<()> {
        let explained = self.failure.as_ref().and_then(|failure| failure.explanation.as_ref());
        let mut paragraphs = vec![
            self.saved.iter().map(Saved::text).collect(),
            explained.map(|it| explanation::text(it, "")).unwrap_or_default(),
            self.details.iter().map(|detail| fitted(&format!("{}\n", one_line(detail)))).collect(),
        ];
        if let Some(Failure { file, script, .. }) = &self.failure {
            paragraphs.push(match file {
                Some(file) => format!(
                    "The run is saved as {file}. To see it in the lab page:\n  {}\n",
                    page::command(&self.file, file, self.is_trusted)
                ),
                None => format!("The run could not be saved. This is its script:\n{script}"),
            });
        }
        if !self.message.is_empty() {
            paragraphs.push(result_line(self.outcome, &self.file, &self.message));
        }
        paragraphs.retain(|text: &String| !text.is_empty());
        write!(out, "{}", paragraphs.join("\n"))
    }
}

impl Saved {
    fn text(&self) -> String {
        let skipped: String = self.skipped.iter().map(|why| fitted(&format!("        {why}\n"))).collect();
        result_line(self.outcome, &self.file, &self.message) + &skipped
    }
}

fn result_line(outcome: Verdict, file: &str, message: &str) -> String {
    let label = match outcome {
        Verdict::Held => "passed",
        Verdict::Violated => "FAILED",
        Verdict::Undecided => "UNDECIDED",
    };
    fitted(&format!("{label}  {}: {}\n", one_line(file), one_line(message)))
}
