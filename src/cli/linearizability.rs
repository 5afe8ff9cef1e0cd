//! `linearizability`: checks whether recorded client histories are linearizable.

use std::io::Write;
use std::path::{Path, PathBuf};

use consensus_lab_history::{EntryKind, History, Judgement, Linearization};
use consensus_lab_trace::{FileKind, fenced_history};

use super::files::{advice, find_by_extension, is_trace, read_text};
use super::output::fitted;
use super::system::shown;
use super::{CallError, Status};

const JSON_EXTENSIONS: [&str; 3] = ["json", "jsonl", "ndjson"];

/// Check whether client histories are linearizable
///
/// Supports a register (read, write, cas) and a string store (get, put, append), also with independent keys.
#[derive(clap::Args)]
pub struct Linearizability {
    /// Jepsen, Maelstrom or Knossos histories (history.edn, history.txt, jepsen.log, JSON), or folders; - is standard input
    #[arg(required = true, value_name = "FILE")]
    pub paths: Vec<PathBuf>,
    /// The initial value of every key, as EDN [default: nil]
    #[arg(long, value_name = "VALUE", allow_negative_numbers = true)]
    initial: Option<String>,
    /// Print the order that explains the answers or, if there is none, the longest one that was found
    #[arg(long = "order")]
    has_order: bool,
}

impl Linearizability {
    pub fn execute(&self, out: &mut dyn Write) -> Result<Status, CallError> {
        let mut files = Vec::new();
        for path in &self.paths {
            files.append(&mut find_histories(path)?);
        }
        let mut done = Status::Passed;
        let mut good = 0;
        let mut bad = 0;
        for path in &files {
            let (status, report) = match self.read(path) {
                Ok(history) => {
                    let Linearization { judgement, order, .. } = history.linearize();
                    let (status, report) = match (history.doubt(judgement), judgement) {
                        (Some(doubt), _) => (Status::Failed, format!("not judged. {doubt}")),
                        (None, Judgement::Broken(event)) => {
                            bad += 1;
                            (Status::Failed, describe_violation(&history, event))
                        }
                        (None, _) => {
                            good += 1;
                            (Status::Passed, describe_pass(&history))
                        }
                    };
                    (status, if self.has_order { report + &write_order(&history, &order, status) } else { report })
                }
                Err(message) => (Status::Invalid, message),
            };
            done = done.max(status);
            write!(out, "{}", fitted(&format!("{}: {report}\n", shown(path))))?;
            out.flush()?;
        }
        match files.len() - good - bad {
            0 => writeln!(out, "{good} linearizable, {bad} not")?,
            others => writeln!(out, "{good} linearizable, {bad} not, {others} not judged")?,
        }
        Ok(done)
    }

    fn read(&self, path: &Path) -> Result<History, String> {
        let text = read_text(path).map_err(|error| error.to_string())?;
        let text = fenced_history(&text).unwrap_or(text);
        let mut history = History::read(&text).map_err(|error| match FileKind::of(&text) {
            FileKind::History | FileKind::Unknown => error.to_string(),
            // It may be a damaged history in JSON.
            FileKind::Trace if !is_trace(&text) => error.to_string(),
            kind => advice(kind, &text).to_owned(),
        })?;
        if let Some(value) = &self.initial {
            history.set_initial(value).map_err(|why| format!("Invalid value for --initial: {why}."))?;
        }
        history.check_model().map_err(|error| error.to_string())?;
        Ok(history)
    }
}

/// Jepsen's store has each history in three forms, next to other logs, so there only `history.edn` is taken.
fn find_histories(path: &Path) -> Result<Vec<PathBuf>, CallError> {
    let mut files = Vec::new();
    find_by_extension(path, &[["edn", "log", "txt"], JSON_EXTENSIONS].concat(), &mut files)?;
    files.retain(|file| file == path || !is_other_json(file));
    let is_edn = |file: &PathBuf| file.ends_with("history.edn");
    if files.iter().any(is_edn) && files.iter().any(|file| file.ends_with("jepsen.log")) {
        files.retain(is_edn);
    }
    if files.is_empty() {
        return Err(CallError::Usage(format!(
            "There is no .edn, .log or .txt file in {}, and no history as JSON.",
            shown(path)
        )));
    }
    Ok(files)
}

/// Whether a file is JSON, but no history. Results and settings are kept beside histories in that format. A file that may
/// be a damaged history stays, so that its error is reported.
fn is_other_json(file: &Path) -> bool {
    let extension = file.extension().unwrap_or_default();
    JSON_EXTENSIONS.iter().any(|json| extension.eq_ignore_ascii_case(json))
        && read_text(file).is_ok_and(|text| FileKind::of(&text) != FileKind::History && !text.contains("\"invoke\""))
}

/// A line for each operation, in the order in which they take effect.
fn write_order(history: &History, order: &[usize], status: Status) -> String {
    let mut text = if status == Status::Passed { "" } else { "\n  the longest valid order that was found:" }.to_owned();
    for (number, call) in (1..).zip(order.iter().map(|index| &history.calls[*index])) {
        let line = history.events[call.invoked].line;
        let outcome = match call.outcome {
            EntryKind::Ok => format!("returned {}", call.response()),
            _ => "took effect without an answer".to_owned(),
        };
        text += &format!("\n  {number}. line {line}, process {}: {} {outcome}", call.process, call.request());
    }
    text
}

fn describe_pass(history: &History) -> String {
    let failed = history.failed_len();
    let count = history.calls.len() - failed;
    let plural = if count == 1 { "" } else { "s" };
    let note = if failed == 0 { String::new() } else { format!(" ({failed} more failed)") };
    format!("linearizable, {count} operation{plural}{note}")
}

fn describe_violation(history: &History, event: usize) -> String {
    let event = &history.events[event];
    let mut report = format!("not linearizable: no order explains the answer of line {}", event.line);
    if let Ok(index) = event.call {
        let call = &history.calls[index];
        report += &format!(
            "
  process {}: {} returned {}",
            call.process,
            call.request(),
            call.response()
        );
    }
    report
}
