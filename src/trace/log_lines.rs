//! Finds the trace events of etcd's raft in an application's log.
//!
//! As in etcd's `tla/validate.sh`, text before a line's first brace is ignored, and so are lines without an event.
//! Whatever is skipped is reported. An event that cannot be read leaves the invariants undecided.

use super::TraceError;
use super::json::{Json, Reader};
use super::kept::OMITTED;

/// After this many braces that start no valid JSON, the rest of a line is skipped.
const ATTEMPTS_MAX: usize = 16;
/// What is kept of an event that is cut off or invalid, so that it still leaves the invariants undecided.
const DAMAGED: &str = "{\"event\": … ";

/// Called with the text that an event's positions refer to, the event, and its line number. Returns the record that is
/// kept of it.
type EachEvent<'a> = &'a mut dyn FnMut(&str, &Json<'_>, u32) -> Result<String, TraceError>;

/// Whether some line looks like an event, and is not a script's comment. `isTrace` in the page has the same rule.
pub fn has_event(text: &str) -> bool {
    let is_event = |(prefix, json): (&str, &str)| {
        !prefix.contains('#') && json.contains("\"event\":") && json.contains("\"nid\":")
    };
    text.lines().filter_map(|line| line.split_once('{')).any(is_event)
}

/// What was read, and what was not.
pub struct Reading {
    /// The records of the events, each in its line.
    pub kept: String,
    /// The lines that have no event, as a sentence.
    pub foreign: Option<String>,
    /// Those that may have had one.
    pub damaged: Option<String>,
}

/// Calls `each` for every event.
pub fn read(text: &str, each: EachEvent<'_>) -> Result<Reading, TraceError> {
    if !has_event(text) && is_reformatted(text) {
        return read_reformatted(text, each);
    }
    let (mut foreign, mut damaged) = (Skipped::default(), Skipped::default());
    let (mut cut_off, mut kept) = (None, Kept::default());
    let mut lines = (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty()).peekable();
    while let Some((number, line)) = lines.next() {
        let (records, is_invalid) = read_line(line, number, each)?;
        let has_event = !records.is_empty();
        if is_invalid && !has_event && lines.peek().is_none() && line.contains("{\"") {
            cut_off = Some(format!("The last line ({number}) is cut off, and was skipped."));
            kept.add(number, DAMAGED);
        } else if is_invalid && line.matches("\"event\":").count() > usize::from(has_event) {
            damaged.add(number);
            kept.add(number, DAMAGED);
        } else if !has_event {
            foreign.add(number);
            kept.add(number, OMITTED);
        }
        kept.add(number, &records);
    }
    let damaged = damaged.notice("with an event that is cut off or invalid JSON");
    Ok(Reading { kept: kept.text, foreign: foreign.notice("without a trace event"), damaged: damaged.or(cut_off) })
}

/// Whether a text is a log whose records span several lines, as after `jq .` or `jq -s .`.
pub fn is_reformatted(text: &str) -> bool {
    let is_event = |record: Json<'_>| record.field("event").is_some_and(|event| event.field("nid").is_some());
    records(text).any(|record| record.is_ok_and(is_event))
}

/// The values of a text, or the items of its array. Ends after the first error.
fn records(text: &str) -> impl Iterator<Item = Result<Json<'_>, TraceError>> {
    let mut reader = Some(Reader::new(text));
    std::iter::from_fn(move || {
        reader.as_mut()?.skip(b" \t\n\r[,]").1?;
        let record = reader.as_mut()?.value();
        reader.take_if(|_| record.is_err());
        Some(record)
    })
}

fn read_reformatted(text: &str, each: EachEvent<'_>) -> Result<Reading, TraceError> {
    let (mut foreign, mut counted, mut line) = (Skipped::default(), 0, 1);
    let mut kept = Kept::default();
    for record in records(text) {
        let record = record?;
        line += text[counted..record.at].matches('\n').count() as u32;
        counted = record.at;
        match event_of(&record) {
            Some(event) => kept.add(line, &each(text, event, line)?),
            None => foreign.add(line),
        }
    }
    Ok(Reading { kept: kept.text, foreign: foreign.notice("starting a record without a trace event"), damaged: None })
}

/// Returns what is kept of the line's events, and whether it has invalid JSON. It can have both: a restarted program
/// appends to the line that its crash cut off.
fn read_line(line: &str, number: u32, each: EachEvent<'_>) -> Result<(String, bool), TraceError> {
    let (mut at, mut failures, mut records) = (0, 0, String::new());
    while let Some(skip) = line[at..].find('{').filter(|_| failures < ATTEMPTS_MAX) {
        let (prefix, rest) = line.split_at(at + skip);
        let mut reader = Reader::new(rest);
        let Ok(record) = reader.value() else {
            failures += 1;
            at = prefix.len() + 1;
            continue;
        };
        at = prefix.len() + reader.peek().0;
        if let Some(event) = event_of(&record) {
            records += &each(rest, event, number).map_err(|error| TraceError {
                line: number,
                column: error.column.saturating_add(prefix.chars().count() as u32),
                ..error
            })?;
        }
    }
    Ok((records, failures > 0))
}

/// etcd's example logger tags its records. Without a tag, an event is recognised by its node id.
fn event_of<'j, 't>(record: &'j Json<'t>) -> Option<&'j Json<'t>> {
    let event = record.field("event")?;
    let is_ours = record.field("tag").map_or(event.field("nid").is_some(), |tag| tag.text() == Some("trace"));
    is_ours.then_some(event)
}

#[derive(Default)]
struct Kept {
    text: String,
    line_ends: u32,
}

impl Kept {
    fn add(&mut self, line: u32, text: &str) {
        // HTML drops an empty first line.
        if self.text.is_empty() && line > 1 {
            self.text.push(' ');
        }
        self.text += &"\n".repeat((line - 1 - self.line_ends) as usize);
        self.text += text;
        self.line_ends = line - 1;
    }
}

#[derive(Default)]
struct Skipped {
    count: usize,
    first: u32,
}

impl Skipped {
    fn add(&mut self, line: u32) {
        if self.count == 0 {
            self.first = line;
        }
        self.count += 1;
    }

    fn notice(&self, why: &str) -> Option<String> {
        let Self { count, first } = self;
        match count {
            0 => None,
            1 => Some(format!("Skipped 1 line {why} (line {first}).")),
            _ => Some(format!("Skipped {count} lines {why} (the first is line {first}).")),
        }
    }
}
