//! Histories as JSON, as elle-cli reads them: objects with `process`, `type`, `f` and `value`, in one array or one after
//! the other. Keywords are strings there, with or without their colon.
//!
//! Values are rewritten as EDN, so that they compare and print like those of any other history. They are taken as raw
//! slices of the text, which keeps every digit of a number and gives each entry its line.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use super::FormError;
use super::edn::DEPTH_MAX;
use super::jepsen::{Entry, EntryKind, NEMESIS, NIL, Stamp, Syntax, Value, has_value, line_breaks};

/// The fields of an entry. Others are ignored.
#[derive(Deserialize)]
struct Fields<'t> {
    #[serde(borrow)]
    process: Option<&'t RawValue>,
    #[serde(rename = "type")]
    kind: Option<String>,
    f: Option<String>,
    key: Option<&'t RawValue>,
    #[serde(default, deserialize_with = "even_null")]
    value: Option<&'t RawValue>,
    error: Option<&'t RawValue>,
    time: Option<&'t RawValue>,
    index: Option<&'t RawValue>,
}

/// Distinguishes `null` from a missing field.
fn even_null<'t, D: Deserializer<'t>>(field: D) -> Result<Option<&'t RawValue>, D::Error> {
    Deserialize::deserialize(field).map(Some)
}

/// The text from its first object on, if it starts like JSON that has objects.
pub fn first_object(text: &str) -> Option<&str> {
    let object = text.trim_start_matches(|c: char| c.is_whitespace() || c == '[');
    object.strip_prefix('{')?.trim_start().starts_with('"').then_some(object)
}

/// Whether a text starts with an entry of a history, and not with the state of a trace.
pub fn starts_with_entry(text: &str) -> bool {
    let first = serde_json::Deserializer::from_str(text).into_iter::<Fields<'_>>().next().and_then(Result::ok);
    first.is_some_and(|fields| {
        let has_kind = fields.kind.is_some_and(|kind| EntryKind::find(&keyword(&kind)).is_some());
        has_kind && (fields.process.is_some() || fields.f.is_some())
    })
}

pub fn entries(text: &str) -> Result<Vec<Entry>, FormError> {
    let objects: Result<Vec<&RawValue>, _> = if text.trim_start().starts_with('[') {
        serde_json::from_str(text)
    } else {
        serde_json::Deserializer::from_str(text).into_iter().collect()
    };
    let objects = objects.map_err(|error| FormError::invalid(error.line(), syntax_error(&error)))?;
    let mut entries = Vec::new();
    let (mut line, mut counted) = (1, 0);
    for object in objects {
        let offset = object.get().as_ptr().addr() - text.as_ptr().addr();
        line += line_breaks(&text[counted..offset]);
        counted = offset;
        entries.push(entry(line, object.get())?);
    }
    Ok(entries)
}

/// The error without its position, which may be relative to a part of the text.
fn syntax_error(error: &serde_json::Error) -> String {
    let message = error.to_string();
    let cause = message.rsplit_once(" at line ").map_or(&*message, |(cause, _)| cause);
    format!("invalid JSON: {}", if error.is_eof() { "the text is cut off" } else { cause })
}

fn keyword(name: &str) -> String {
    format!(":{}", name.trim_start_matches(':').to_ascii_lowercase())
}

fn entry(line: usize, object: &str) -> Result<Entry, FormError> {
    let incomplete = || FormError::invalid(line, "expected an operation, an object with “process”, “type” and “f”");
    if !object.starts_with('{') {
        return Err(incomplete());
    }
    let fields: Fields<'_> =
        serde_json::from_str(object).map_err(|error| FormError::invalid(line, syntax_error(&error)))?;
    let (Some(process), Some(kind), Some(function)) = (fields.process, fields.kind, fields.f) else {
        return Err(incomplete());
    };
    let unknown = || FormError::invalid(line, format!("unknown type “{kind}”: expected invoke, ok, fail or info"));
    let kind = EntryKind::find(&keyword(&kind)).ok_or_else(unknown)?;
    let process = serde_json::from_str(process.get()).unwrap_or_else(|_| process.get().to_owned());
    let process = if keyword(&process) == NEMESIS { NEMESIS.to_owned() } else { process };
    let read = |json: Option<&RawValue>| {
        let edn = json.map_or(Ok(NIL.to_owned()), |json| as_edn(json.get(), 0));
        let value = edn.and_then(|edn| Value::read(&edn).map_err(str::to_owned));
        value.map_err(|why| FormError::invalid(line, format!("invalid value: {why}")))
    };
    let raw = |json: Option<&RawValue>| json.map(|json| json.get().into());
    Ok(Entry {
        line,
        syntax: Syntax::Json { key: raw(fields.key), value: raw(fields.value) },
        kind,
        function: keyword(&function),
        key: fields.key.map(|key| read(Some(key))).transpose()?.map(|key| key.text),
        value: read(fields.value.filter(|_| has_value(&process, kind)))?,
        lacks_value: fields.value.is_none(),
        stamps: [fields.time, fields.index].map(|field| Stamp::read(field?.get())),
        error: fields.error.map(|error| error.get().to_owned()).unwrap_or_default(),
        process,
    })
}

pub fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

fn as_edn(json: &str, depth: usize) -> Result<String, String> {
    if depth > DEPTH_MAX {
        return Err("it is nested too deeply".to_owned());
    }
    let invalid = |error| syntax_error(&error);
    Ok(match json.as_bytes().first() {
        Some(b'[') => {
            let items: Vec<&RawValue> = serde_json::from_str(json).map_err(invalid)?;
            let items = items.into_iter().map(|item| as_edn(item.get(), depth + 1));
            format!("[{}]", items.collect::<Result<Vec<_>, _>>()?.join(" "))
        }
        Some(b'{') => {
            let fields: BTreeMap<String, &RawValue> = serde_json::from_str(json).map_err(invalid)?;
            let mut map = String::new();
            for (name, value) in fields {
                map.extend([&quoted(&name), " ", &as_edn(value.get(), depth + 1)?, " "]);
            }
            format!("{{{map}}}")
        }
        // JSON has escapes that EDN lacks, and several ways to write a character.
        Some(b'"') => quoted(&serde_json::from_str::<String>(json).map_err(invalid)?),
        _ if json == "null" => NIL.to_owned(),
        _ => json.to_owned(),
    })
}
