//! Finds the trace events of etcd's raft in an application's log.
//!
//! As in etcd's `tla/validate.sh`, text before a line's first brace is ignored, and so are lines without an event.
//! Whatever is skipped is reported. An event that cannot be read leaves the invariants undecided.

use super::TraceError;
use super::json::{Json, Reader};

/// After this many braces that start no valid JSON, the rest of a line is skipped.
const ATTEMPTS_MAX: usize = 16;

/// Called with the text that an event's positions refer to, the event, and its line number.
type EachEvent<'a> = &'a mut dyn FnMut(&str, &Json<'_>, u32) -> Result<(), TraceError>;

/// Whether some line looks like an event, and is not a script's comment. `isTrace` in the page has the same rule.
pub fn has_event(text: &str) -> bool {
    let is_event = |(prefix, json): (&str, &str)| {
        !prefix.contains('#') && json.contains("\"event\":") && json.contains("\"nid\":")
    };
    text.lines().filter_map(|line| line.split_once('{')).any(is_event)
}

/// What was not read, as sentences.
pub struct Omissions {
    /// The lines that have no event.
    pub foreign: Option<String>,
    /// Those that may have had one.
    pub damaged: Option<String>,
}

/// Calls `each` for every event.
pub fn read(text: &str, each: EachEvent<'_>) -> Result<Omissions, TraceError> {
    if !has_event(text) && is_reformatted(text) {
        return read_reformatted(text, each);
    }
    let (mut foreign, mut damaged) = (Skipped::default(), Skipped::default());
    let mut cut_off = None;
    let mut lines = (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty()).peekable();
    while let Some((number, line)) = lines.next() {
        let (has_event, is_invalid) = read_line(line, number, each)?;
        if is_invalid && !has_event && lines.peek().is_none() && line.contains("{\"") {
            cut_off = Some(format!("The last line ({number}) is cut off, and was skipped."));
        } else if is_invalid && line.matches("\"event\":").count() > usize::from(has_event) {
            damaged.add(number);
        } else if !has_event {
            foreign.add(number);
        }
    }
    let damaged = damaged.notice("with an event that is cut off or invalid JSON");
    Ok(Omissions { foreign: foreign.notice("without a trace event"), damaged: damaged.or(cut_off) })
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

fn read_reformatted(text: &str, each: EachEvent<'_>) -> Result<Omissions, TraceError> {
    let (mut foreign, mut counted, mut line) = (Skipped::default(), 0, 1);
    for record in records(text) {
        let record = record?;
        line += text[counted..record.at].matches('\n').count() as u32;
        counted = record.at;
        match event_of(&record) {
            Some(event) => each(text, event, line)?,
            None => foreign.add(line),
        }
    }
    Ok(Omissions { foreign: foreign.notice("starting a record without a trace event"), damaged: None })
}

/// Returns whether the line has an event, and whether it has invalid JSON. It can have both: a restarted program
/// appends to the line that its crash cut off.
fn read_line(line: &str, number: u32, each: EachEvent<'_>) -> Result<(bool, bool), TraceError> {
    let (mut at, mut failures, mut has_event) = (0, 0, false);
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
            has_event = true;
            each(rest, event, number).map_err(|error| TraceError {
                line: number,
                column: error.column.saturating_add(prefix.chars().count() as u32),
                ..error
            })?;
        }
    }
    Ok((has_event, failures > 0))
}

/// etcd's example logger tags its records. Without a tag, an event is recognised by its node id.
fn event_of<'j, 't>(record: &'j Json<'t>) -> Option<&'j Json<'t>> {
    let event = record.field("event")?;
    let is_ours = record.field("tag").map_or(event.field("nid").is_some(), |tag| tag.text() == Some("trace"));
    is_ours.then_some(event)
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
