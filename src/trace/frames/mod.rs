//! A program's own frames: JSON objects, in an array or one after the other. `docs/handbook/own-network.md` has the format.
//!
//! State 0 of the trace is empty, and frame N is state N. A frame costs time in proportion to its own text, so frames can
//! be added to a trace of any length.

mod cell;
mod frame;
mod network;
#[cfg(test)]
mod tests;
mod time;

use std::collections::BTreeSet;

use consensus_lab_history::has_operations;
use serde_json::value::RawValue;

use super::json::{Json, Reader, Value};
use super::table::{CheckedProperty, Trace, TraceState};
use super::{TraceError, UNTITLED, log_lines};

pub use network::Network;

/// Maximum number of frames.
pub const FRAMES_MAX: usize = 500_000;
/// Maximum size of their text, in bytes.
pub const FRAMES_BYTES_MAX: usize = 256 << 20;

const FIELDS: [&str; 6] = ["time", "nodes", "text", "failed", "sides", "messages"];
const BLANKS: &[u8] = b" \t\n\r";

/// What is wrong with a frame, and the byte at which that is.
type Refusal = (usize, String);

/// The word that `word` is, or is probably a misspelling of.
fn nearest<'w>(word: &str, words: impl IntoIterator<Item = &'w str>) -> Option<&'w str> {
    let lower = word.to_ascii_lowercase();
    let distance = |known: &str| strsim::osa_distance(&lower, &known.to_ascii_lowercase());
    words.into_iter().min_by_key(|known| distance(known)).filter(|known| distance(known) <= 1 && word.len() > 2)
}

/// Whether a text is meant as frames, judging by its first object.
pub fn are_meant(text: &str) -> bool {
    resemblance(text) == Resemblance::Frames
}

/// What to say about a list of TLC's states that its author may have meant as frames.
pub fn doubt(text: &str) -> Option<String> {
    let Resemblance::ExceptFor(key) = resemblance(text) else { return None };
    let fields = FIELDS.join(", ");
    Some(format!(
        "This is shown as a list of TLC’s states, because a frame has no field “{key}”. Its fields are {fields}."
    ))
}

#[derive(PartialEq)]
enum Resemblance {
    None,
    /// An array of objects that all have the same keys, one of which is this one.
    ExceptFor(String),
    Frames,
}

/// TLC also writes a plain array of objects, whose keys are a specification's variables. So there, one familiar key among
/// others is not enough.
fn resemblance(text: &str) -> Resemblance {
    let mut reader = Reader::new(text);
    let is_array = reader.peek().1 == Some(b'[');
    match reader.skip(b" \t\n\r[").1 {
        Some(b'{') => {}
        Some(b']') => return Resemblance::Frames,
        _ => return Resemblance::None,
    }
    // The signs are `nodes` with rows, and a `text`.
    let (mut familiar, mut signs, mut foreign, mut is_other_format) = (0, 0, None, false);
    // A frame that is cut off or invalid still has its first keys.
    _ = reader.fields(&mut |reader, _, key| {
        is_other_format |= key.starts_with('#') || ["vars", "states", "counterexample"].contains(&&*key);
        match nearest(&key, FIELDS) {
            Some("nodes") => signs += usize::from(reader.value().is_ok_and(|nodes| has_rows(&nodes))),
            Some("text") => signs += usize::from(reader.peek().1 == Some(b'"')),
            Some(_) => {}
            None => {
                foreign.get_or_insert_with(|| cell::plain(&key));
                return Ok(());
            }
        }
        familiar += 1;
        Ok(())
    });
    let is_likely = match foreign {
        None => !is_array || familiar > 0 || is_empty_object(text),
        Some(_) => !is_array && familiar > 0,
    };
    if is_other_format || (signs == 0 && (!is_likely || log_lines::has_event(text))) || has_operations(text) {
        return Resemblance::None;
    }
    foreign
        .filter(|_| is_array && signs == 1 && has_equal_keys(text))
        .map_or(Resemblance::Frames, Resemblance::ExceptFor)
}

/// Whether a text is an array of objects that all have the same keys.
fn has_equal_keys(text: &str) -> bool {
    let mut shapes = BTreeSet::new();
    let read = Reader::new(text).items(&mut |reader| {
        let mut keys = BTreeSet::new();
        reader.fields(&mut |_, _, key| {
            keys.insert(key);
            Ok(())
        })?;
        shapes.insert(keys);
        Ok(())
    });
    read.is_ok() && shapes.len() == 1
}

fn has_rows(nodes: &Json<'_>) -> bool {
    let is_row = |row: &Json<'_>| matches!(row.value, Value::Record(_) | Value::Null);
    matches!(&nodes.value, Value::Record(rows) if !rows.is_empty() && rows.iter().all(|(_, row)| is_row(row)))
}

fn is_empty_object(text: &str) -> bool {
    Reader::new(text).skip(b" \t\n\r[{").1 == Some(b'}')
}

pub fn read(text: &str) -> Result<Trace, TraceError> {
    let mut trace = Trace::new(UNTITLED.to_owned(), Vec::new(), Vec::new());
    trace.network = Some(Network::default());
    trace.moments.push(TraceState::default());
    trace.properties.push(CheckedProperty {
        id: "failed",
        title: "The program’s own check",
        help: "The program that has written the frames decides which of them fail.",
        violation: None,
    });
    trace.add_frames(text, 0)?;
    // Nothing is skipped here: an unknown line or field is an error.
    text.clone_into(&mut trace.kept);
    Ok(trace)
}

impl Trace {
    /// Adds the frames that `text` has from byte `start` on.
    ///
    /// # Errors
    /// The trace has another format, a frame is invalid, or a limit is exceeded. The trace is then unchanged.
    pub fn add_frames(&mut self, text: &str, start: usize) -> Result<(), TraceError> {
        let refuse = |message: String| Err(TraceError::at(text, start, message));
        if text.len() > FRAMES_BYTES_MAX {
            return refuse(format!("The frames have more than {} MB.", FRAMES_BYTES_MAX >> 20));
        }
        let Some(mut network) = self.network.take() else {
            return refuse("Frames can be added only to frames, and this is another kind of trace.".to_owned());
        };
        let (states, rows, columns, clock) = (self.moments.len(), self.rows.len(), self.columns.len(), network.clock);
        let added = each_frame(text, start, &mut |json| frame::add(self, &mut network, json));
        if added.is_err() {
            self.truncate(states, rows, columns);
            network.truncate(states, rows, columns);
            network.clock = clock;
        }
        self.network = Some(network);
        added
    }
}

fn each_frame(
    text: &str,
    start: usize,
    add: &mut dyn FnMut(Json<'_>) -> Result<(), Refusal>,
) -> Result<(), TraceError> {
    let mut read = |reader: &mut Reader<'_>| {
        let at = reader.peek().0;
        let json = reader.value().map_err(|error| cut_off(text, at).unwrap_or(error))?;
        add(json).map_err(|(at, message)| TraceError::at(text, at, message))
    };
    let mut reader = Reader::starting_at(text, start);
    loop {
        let outcome = match reader.skip(b" \t\n\r,") {
            (_, None) => return Ok(()),
            (_, Some(b'[')) => reader.items(&mut read),
            (_, Some(b'{')) => read(&mut reader),
            (at, _) => Err(reader.error_at(at, "Expected a frame here: a JSON object, such as {\"nodes\": {…}}.")),
        };
        outcome.map_err(|error| with_cause(text, error))?;
    }
}

/// The error for a frame that was meant to fill one line. The parser would take the next line for the rest of it.
fn cut_off(text: &str, at: usize) -> Option<TraceError> {
    let line = text[at..].lines().next()?.trim_end();
    let is_open = serde_json::from_str::<&RawValue>(line).is_err_and(|error| error.is_eof());
    let is_alone = matches!(Reader::starting_at(text, at + line.len()).skip(BLANKS).1, None | Some(b'{'));
    (is_open && is_alone).then(|| TraceError::at(text, at + line.len(), "This line is cut off: its frame has no end."))
}

/// Explains the invalid JSON that Python writes.
fn with_cause(text: &str, error: TraceError) -> TraceError {
    let line = text.lines().nth(error.line as usize - 1).unwrap_or_default();
    let rest = &line[line.char_indices().nth(error.column as usize - 1).map_or(line.len(), |(at, _)| at)..];
    let cause = match rest {
        _ if rest.starts_with("NaN") || rest.starts_with("Infinity") => {
            " JSON has no such number: write null or a text."
        }
        _ if rest.starts_with('\'') => " JSON needs double quotes: in Python, print json.dumps(frame).",
        _ => "",
    };
    TraceError { message: error.message + cause, ..error }
}
