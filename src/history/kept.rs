//! Writes a history again with only what was read of it, for links and figures. A log's other lines and an entry's other
//! fields may be private.
//!
//! Each entry keeps its syntax and its line, so the result is shown and judged as the file is.

use super::calls::History;
use super::jepsen::{CUT_MARK, Entry, STAMP_FIELDS, Stamp, Syntax, has_value, line_breaks};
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
        let fields = fields(entry, event.call.is_ok(), history.disorder.is_some()).into_iter();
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

/// The fields of an entry that are shown or judged, in its syntax. Of a fault, that is only its function.
fn fields(entry: &Entry, is_call: bool, has_stamps: bool) -> Vec<(&'static str, String)> {
    let (process, kind, function) = (&*entry.process, entry.kind.keyword(), &*entry.function);
    let ([process, kind, function], key, value) = match &entry.syntax {
        Syntax::Json { key, value } => {
            let process = if process.parse::<i64>().is_ok() { process.to_owned() } else { quoted(process) };
            ([process, quoted(&kind[1..]), quoted(&function[1..])], key.as_deref(), value.as_deref())
        }
        _ => {
            let value = Some(&*entry.value.text).filter(|_| !entry.lacks_value);
            ([process, kind, function].map(str::to_owned), entry.key.as_deref(), value)
        }
    };
    let mut fields = vec![("process", process), ("type", kind), ("f", function)];
    if !is_call {
        return fields;
    }
    if has_value(&entry.process, entry.kind) {
        fields.extend(key.map(|key| ("key", key.to_owned())));
        fields.extend(value.map(|value| ("value", value.to_owned())));
    } else if !entry.error.is_empty() {
        // The error's column comes after that of the value, which is nil here.
        fields.extend(matches!(entry.syntax, Syntax::Columns).then(|| ("value", entry.value.text.to_string())));
        fields.push(("error", entry.error.clone()));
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
