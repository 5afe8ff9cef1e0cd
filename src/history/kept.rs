//! Writes a history again with only what was read of it, for links and figures. A log's other lines and an entry's other
//! fields may be private.
//!
//! Each entry keeps its syntax and its line, so the result is shown and judged as the file is.

use serde_json::value::RawValue;

use super::calls::{Action, Call, History};
use super::error::{is_shortened, shown};
use super::jepsen::{CUT_MARK, Entry, EntryKind, NEMESIS, NIL, STAMP_FIELDS, Stamp, Syntax, has_value, line_breaks};
use super::json::quoted;

/// `entries` are those of the history's events.
pub fn text(history: &History, entries: &[Entry]) -> String {
    let is_json = entries.iter().any(|entry| matches!(entry.syntax, Syntax::Json { .. }));
    let mut text = String::new();
    if is_json {
        text.push('[');
    } else if entries.first().is_some_and(|first| first.line > 1) {
        // HTML drops an empty first line.
        text.push(' ');
    }
    let mut line = 1;
    for (index, (entry, event)) in entries.iter().zip(&history.events).enumerate() {
        if is_json && index > 0 {
            text.push(',');
        }
        text += &"\n".repeat(entry.line.saturating_sub(line));
        let call = event.call.as_ref().ok().map(|index| &history.calls[*index]);
        let fields = fields(entry, call, history.disorder.is_some()).into_iter();
        let written = match entry.syntax {
            Syntax::Columns => Vec::from_iter(fields.map(|(_, value)| value)).join("\t"),
            Syntax::Map => braced(fields.map(|(name, value)| format!(":{name} {value}"))),
            Syntax::Json { .. } => braced(fields.map(|(name, value)| format!("\"{name}\": {value}"))),
        };
        line = line.max(entry.line) + line_breaks(&written);
        text += &written;
    }
    if is_json {
        text.push(']');
    } else if let Some(cut_line) = history.cut_line {
        text += &"\n".repeat(cut_line.saturating_sub(line));
        text += CUT_MARK;
    }
    text + "\n"
}

fn braced(fields: impl Iterator<Item = String>) -> String {
    format!("{{{}}}", Vec::from_iter(fields).join(", "))
}

/// The fields of an entry that are shown or judged, in its syntax. Of a fault, which has no call, that is only its function.
fn fields(entry: &Entry, call: Option<&Call>, has_stamps: bool) -> Vec<(&'static str, String)> {
    let process = if call.is_some() { &entry.process } else { NEMESIS };
    let (kind, function) = (entry.kind.keyword(), &*entry.function);
    let ([process, kind, function], key, value) = match &entry.syntax {
        Syntax::Json { key, value } => {
            let process = if process.parse::<i64>().is_ok() { process.to_owned() } else { quoted(process) };
            ([process, quoted(&kind[1..]), quoted(&function[1..])], key.as_deref(), value.as_deref())
        }
        _ => {
            let value = (!entry.lacks_value).then_some(&*entry.value.text);
            ([process, kind, function].map(str::to_owned), entry.key.as_deref(), value)
        }
    };
    let mut fields = vec![("process", process), ("type", kind), ("f", function)];
    let Some(call) = call else { return fields };
    if has_value(&entry.process, entry.kind) {
        fields.extend(key.filter(|_| entry.key == call.key).map(|key| ("key", key.to_owned())));
        let is_unread = entry.kind == EntryKind::Invoke && matches!(call.action, Action::Read(_));
        fields.extend(value.map(|value| ("value", if is_unread { only_key(entry, value) } else { value.to_owned() })));
    } else if !entry.error.is_empty() {
        // The error's column comes after that of the value, which is nil here.
        fields.extend(matches!(entry.syntax, Syntax::Columns).then(|| ("value", NIL.to_owned())));
        let shown = call.response();
        fields.push(("error", if is_shortened(&shown) { quoted(&shown) } else { entry.error.clone() }));
    }
    for (name, stamp) in STAMP_FIELDS.into_iter().zip(&entry.stamps).filter(|_| has_stamps) {
        match stamp {
            Some(Stamp::Number(number)) => fields.push((name, format!("\"{number}\""))),
            Some(Stamp::Text(text)) => fields.push((name, quoted(text))),
            None => {}
        }
    }
    fields
}

/// The value with which a read is invoked, of which only a key is read.
fn only_key(entry: &Entry, value: &str) -> String {
    match (&entry.syntax, entry.value.pair.as_deref()) {
        (Syntax::Json { .. }, _) => {
            serde_json::from_str::<[&RawValue; 2]>(value).map_or("null".to_owned(), |[key, _]| format!("[{key}, null]"))
        }
        (_, Some([key, _])) => format!("[{} {NIL}]", key.text),
        (_, None) => NIL.to_owned(),
    }
}

/// An entry's error as it is shown. One that was kept in its shortened form is a string, whatever it has been.
pub fn shown_error(error: &str) -> String {
    let kept = serde_json::from_str::<String>(error).ok().filter(|text| is_shortened(text));
    shown(kept.as_deref().unwrap_or(error))
}
