//! The syntax of the histories that Jepsen, Maelstrom and Knossos write. Each form becomes a list of [`Entry`]:
//!
//! - EDN maps with `:process`, `:type`, `:f` and `:value`, bare or in a vector or list (`history.edn`)
//! - the same four as columns, at the start of a line (`history.txt`) or after a logger's prefix (`jepsen.log`)
//! - JSON objects, which `json` reads
//!
//! Other lines of a log are skipped. Whatever starts like an operation is either read or refused.

use std::sync::Arc;

use clojure_reader::edn::Edn;

use super::edn::{parse, skip_blanks, skip_line, split_form, untagged};
use super::{FormError, json};

pub const NIL: &str = "nil";
pub const NEMESIS: &str = ":nemesis";
/// Takes the place of a last line that is cut off. Unlike that line, it may have a line end.
pub const CUT_MARK: &str = "; … cut off";
/// The functions of the supported models.
pub const FUNCTIONS: [&str; 6] = [":read", ":get", ":write", ":put", ":cas", ":append"];

/// The `:type` of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum EntryKind {
    /// The operation begins.
    Invoke,
    /// It took effect.
    Ok,
    /// It did not take effect.
    Fail,
    /// It may take effect at any later time, or never.
    Info,
}

impl EntryKind {
    pub(crate) fn find(keyword: &str) -> Option<Self> {
        [Self::Invoke, Self::Ok, Self::Fail, Self::Info].into_iter().find(|kind| kind.keyword() == keyword)
    }

    pub(crate) fn keyword(self) -> &'static str {
        match self {
            Self::Invoke => ":invoke",
            Self::Ok => ":ok",
            Self::Fail => ":fail",
            Self::Info => ":info",
        }
    }
}

/// An EDN value. Equal values have the same text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Value {
    pub text: Arc<str>,
    /// Its elements, if it is a vector of two.
    pub pair: Option<Box<[Value; 2]>>,
}

impl Value {
    fn nil() -> Self {
        Self { text: NIL.into(), pair: None }
    }

    /// Pairs are split as deep as `[key [from to]]` needs.
    fn new(value: &Edn<'_>, depth: usize) -> Self {
        let pair = match value {
            Edn::Vector(items) | Edn::List(items) if items.len() == 2 && depth < 2 => {
                Some(Box::new([&items[0], &items[1]].map(|item| Self::new(item, depth + 1))))
            }
            _ => None,
        };
        Self { text: value.to_string().into(), pair }
    }

    /// Reads the first form of a text.
    pub fn read(text: &str) -> Result<Self, &'static str> {
        Ok(Self::new(&parse(&split_form(text)?.0)?, 0))
    }
}

/// The fields that say when an entry was recorded.
pub const STAMP_FIELDS: [&str; 2] = ["time", "index"];

/// The value of such a field.
#[derive(PartialEq, PartialOrd)]
pub enum Stamp {
    Number(f64),
    /// A date and time, which sorts as text in ISO 8601.
    Text(Box<str>),
}

impl Stamp {
    /// Reads EDN or JSON.
    pub fn read(value: &str) -> Option<Self> {
        let string = value.split('"').nth(1);
        let number = string.unwrap_or(value).trim_end_matches('N').parse().ok();
        number.map(Self::Number).or_else(|| Some(Self::Text(string?.trim_end_matches('Z').into())))
    }

    /// A key that sorts as the stamp does.
    pub fn rank(&self) -> (i64, Box<str>) {
        match self {
            // The bits of a negative number grow with its magnitude.
            Self::Number(number) => (number.abs().to_bits() as i64 * if *number < 0.0 { -1 } else { 1 }, "".into()),
            Self::Text(text) => (i64::MAX, text.clone()),
        }
    }
}

/// How an entry is written.
pub enum Syntax {
    Columns,
    Map,
    /// With the JSON of these fields, which the entry has as EDN.
    Json {
        key: Option<Box<str>>,
        value: Option<Box<str>>,
    },
}

/// An invocation or a completion. The process and the function are as written, such as `3` and `:read`.
pub struct Entry {
    pub line: usize,
    pub syntax: Syntax,
    pub process: String,
    pub kind: EntryKind,
    pub function: String,
    /// The field `:key`, which porcupine's histories have.
    pub key: Option<Arc<str>>,
    /// `nil` where it has no meaning: for the nemesis, and after `:fail` and `:info`.
    pub value: Value,
    /// Whether the field `:value` is absent, as opposed to `nil`.
    pub lacks_value: bool,
    /// The [`STAMP_FIELDS`].
    pub stamps: [Option<Stamp>; 2],
    /// The error of a completion, if it has one.
    pub error: String,
}

/// Whether a text has the operations of a history. Those in the comments of a script do not count.
pub fn has_operations(text: &str) -> bool {
    if let Some(object) = json::first_object(text) {
        return json::starts_with_entry(object);
    }
    let starts_word = |at: usize| text[..at].chars().next_back().is_none_or(|c| c.is_whitespace() || c == '{');
    let has = |keyword| text.match_indices(keyword).any(|(at, _)| starts_word(at));
    let is_script = || lines(text).any(|line| line.split_whitespace().next() == Some("protocol"));
    [":invoke", NEMESIS, ":process"].into_iter().any(has) && !is_script()
}

/// The last line of a log, if it has no line end and is no entry, although it begins like the line of the last entry.
pub fn unfinished_line(text: &str, entries: &[Entry]) -> Option<usize> {
    if let Some(before) = text.trim_end().strip_suffix(CUT_MARK) {
        return Some(line_breaks(before) + 1);
    }
    let last = text.rsplit(['\n', '\r']).next().filter(|line| !line.trim().is_empty())?;
    let (number, entry) = (line_breaks(text) + 1, entries.last()?);
    let first_sign = |line: &str| line.trim_start().chars().next().map(|c| if c.is_ascii_digit() { '0' } else { c });
    let is_alike = lines(text).nth(entry.line - 1).is_some_and(|line| first_sign(line) == first_sign(last));
    (entry.line < number && is_alike && !last.trim_end().ends_with('}')).then_some(number)
}

/// The number of line ends: LF, CRLF or CR.
pub fn line_breaks(text: &str) -> usize {
    text.matches(['\n', '\r']).count() - text.matches("\r\n").count()
}

/// Lines that end in LF, CRLF or CR.
fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().flat_map(|line| line.split('\r'))
}

/// A line that is not blank, and has no entry.
pub struct Skipped<'t> {
    pub line: usize,
    pub text: &'t str,
}

impl<'t> Skipped<'t> {
    /// The process whose damaged entry it seems to be: a number that a type or a function follows within two words.
    pub fn process(&self) -> Option<&'t str> {
        // The analysis at the end of a log prints operations as maps.
        if self.text.contains(['{', '}']) || self.text.contains(":process") {
            return None;
        }
        let words: Vec<&str> = self.text.split_whitespace().collect();
        let keyword = words.iter().position(|word| EntryKind::find(word).is_some() || FUNCTIONS.contains(word))?;
        words[..keyword].iter().rev().take(2).copied().find(|word| word.parse::<u64>().is_ok())
    }
}

/// Reads all entries, and appends the other lines to `skipped`.
pub fn entries<'t>(text: &'t str, skipped: &mut Vec<Skipped<'t>>) -> Result<Vec<Entry>, FormError> {
    let start = skip_blanks(text);
    let start = start.strip_prefix(['[', '(']).map_or(start, skip_blanks);
    if start.starts_with('{') {
        return if json::first_object(text).is_some() { json::entries(text) } else { maps(text, skipped) };
    }
    let entries = columns(text, skipped)?;
    // A log also prints maps, such as the operations in its analysis, so they only count if there are no columns.
    if entries.is_empty() && text.contains(":process") {
        skipped.clear();
        return maps(text, skipped);
    }
    match lines(text).position(|line| entries.is_empty() && line.contains(":invoke")) {
        Some(index) => {
            Err(FormError::invalid(index + 1, "expected PROCESS :invoke :F VALUE, separated by tabs or spaces"))
        }
        None => Ok(entries),
    }
}

fn maps<'t>(text: &'t str, skipped: &mut Vec<Skipped<'t>>) -> Result<Vec<Entry>, FormError> {
    let mut entries = Vec::new();
    let (mut rest, mut line, mut counted) = (text, 1, 0);
    // The closing bracket and the first line of the collection that holds the maps.
    let mut open: Option<(char, usize)> = None;
    loop {
        rest = skip_blanks(rest);
        let offset = text.len() - rest.len();
        line += line_breaks(&text[counted..offset]);
        counted = offset;
        let invalid = |why: &str| FormError::invalid(line, format!("invalid EDN: {why}"));
        let is_tag = rest.strip_prefix('#').is_some_and(|tag| tag.starts_with(|c: char| c.is_alphabetic() || c == '_'));
        rest = match (rest.chars().next(), open) {
            (None, None) => return Ok(entries),
            (None, Some((close, first))) => {
                return Err(invalid(&format!("the text ends before the “{close}” that closes line {first}")));
            }
            (Some(bracket @ ('[' | '(')), None) => {
                open = Some((if bracket == '[' { ']' } else { ')' }, line));
                &rest[1..]
            }
            (Some(bracket), Some((close, _))) if bracket == close => {
                open = None;
                &rest[1..]
            }
            (Some(first), _) if first == '{' || is_tag || open.is_some() => {
                let discarded = rest.strip_prefix("#_");
                let (form, after) = split_form(discarded.unwrap_or(rest)).map_err(invalid)?;
                if discarded.is_none() {
                    entries.push(map_entry(line, &parse(&form).map_err(invalid)?)?);
                }
                after
            }
            _ => {
                let after = skip_line(rest);
                let other = &rest[..rest.len() - after.len()];
                if [":process", ":type", ":value"].iter().any(|field| other.contains(field)) {
                    return Err(invalid("the fields of an operation are outside a map"));
                }
                skipped.push(Skipped { line, text: other });
                after
            }
        };
    }
}

fn map_entry(line: usize, form: &Edn<'_>) -> Result<Entry, FormError> {
    let map @ Edn::Map(_) = untagged(form) else { return Err(FormError::NoOperation(line)) };
    let field = |name: &'static str| map.get(&Edn::key(name));
    let required = |name| field(name).map(ToString::to_string).ok_or(FormError::NoOperation(line));
    let (process, kind) = (required("process")?, required("type")?);
    let unknown = || FormError::invalid(line, format!("unknown type {kind}: expected :invoke, :ok, :fail or :info"));
    let kind = EntryKind::find(&kind).ok_or_else(unknown)?;
    let value = field("value").filter(|_| has_value(&process, kind));
    Ok(Entry {
        line,
        syntax: Syntax::Map,
        kind,
        function: required("f")?,
        key: field("key").map(|key| key.to_string().into()),
        value: value.map_or_else(Value::nil, |value| Value::new(value, 0)),
        lacks_value: field("value").is_none(),
        stamps: STAMP_FIELDS.map(|name| Stamp::read(&field(name)?.to_string())),
        error: field("error").map(ToString::to_string).unwrap_or_default(),
        process,
    })
}

pub fn has_value(process: &str, kind: EntryKind) -> bool {
    process != NEMESIS && matches!(kind, EntryKind::Invoke | EntryKind::Ok)
}

fn columns<'t>(text: &'t str, skipped: &mut Vec<Skipped<'t>>) -> Result<Vec<Entry>, FormError> {
    let mut entries = Vec::new();
    for (line, text) in (1..).zip(lines(text)) {
        if !entries.is_empty() && text.contains("jepsen.core") && text.contains("Running test") {
            return Err(FormError::invalid(line, "a second test starts here: judge one test at a time"));
        }
        if text.trim().is_empty() || text.trim_start().starts_with(';') {
            continue;
        }
        match column_entry(line, &without_colours(text))? {
            Some(entry) => entries.push(entry),
            None => skipped.push(Skipped { line, text }),
        }
    }
    Ok(entries)
}

/// Removes the colour codes of console output, such as `ESC[32m`.
fn without_colours(line: &str) -> String {
    let mut parts = line.trim_end_matches('\0').split("\u{1b}[");
    let first = parts.next();
    let after_codes = parts.map(|part| part.split_once(|c: char| c.is_ascii_alphabetic()).map_or("", |(_, text)| text));
    first.into_iter().chain(after_codes).collect()
}

/// The first word and what follows it.
fn split_word(text: &str) -> (&str, &str) {
    let text = text.trim_start();
    text.split_at(text.find(char::is_whitespace).unwrap_or(text.len()))
}

/// Reads `3 :ok :cas [1 2] ERROR` after any prefix, because loggers and their layouts vary.
fn column_entry(line: usize, text: &str) -> Result<Option<Entry>, FormError> {
    let (mut process, mut rest) = split_word(text);
    let (kind, is_tabbed) = loop {
        let (word, after) = split_word(rest);
        let is_tabbed = rest.starts_with('\t');
        rest = after;
        match EntryKind::find(word) {
            Some(kind) if is_tabbed || process == NEMESIS || process.parse::<i64>().is_ok() => break (kind, is_tabbed),
            _ if word.is_empty() => return Ok(None),
            _ => process = word,
        }
    };
    let (function, rest) = split_word(rest);
    // A map that is printed without commas can have a number before `:ok` too.
    if !is_tabbed && (text.contains(":process") || !(function.is_empty() || function.starts_with(':'))) {
        return Ok(None);
    }
    let rest = rest.trim();
    let (value, error) = if !has_value(process, kind) {
        (Value::nil(), rest.split_once('\t').map_or("", |(_, error)| error))
    } else if rest.is_empty() {
        return Err(FormError::invalid(line, "the operation has no value: is the file cut off?"));
    } else {
        (Value::read(rest).map_err(|why| FormError::invalid(line, format!("invalid value: {why}")))?, "")
    };
    let (process, function, error) = (process.to_owned(), function.to_owned(), error.to_owned());
    Ok(Some(Entry {
        line,
        syntax: Syntax::Columns,
        process,
        kind,
        function,
        key: None,
        value,
        lacks_value: false,
        stamps: [None, None],
        error,
    }))
}
