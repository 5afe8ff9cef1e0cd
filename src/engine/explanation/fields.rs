//! The fields of a plug-in's messages, and the order of values.

use serde::Serialize;

use crate::erased::{Erased, Value};
use crate::model::Presentation;
use crate::network::{Envelope, Payload};

/// A field of a message.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
pub struct Field {
    /// Its name in the message.
    pub name: String,
    /// Its value as a cell would show it: `2`, `(1,b)`, `(1,x) (2,y)`. It is empty for an empty list.
    pub value: String,
}

/// The fields of a message, in the author's order. A compiled protocol's messages have none.
pub(super) fn of(envelope: &Envelope<Value>) -> Vec<Field> {
    match &envelope.content {
        Payload::Message(message) => of_message(message),
        _ => Vec::new(),
    }
}

pub(super) fn of_message(message: &Value) -> Vec<Field> {
    read(&Erased::fields_json(message))
}

fn read(json: &str) -> Vec<Field> {
    let Some(members) = json.strip_prefix('{').and_then(|rest| rest.strip_suffix('}')) else { return Vec::new() };
    let field = |member: &str| {
        let (name, value) = member.strip_prefix('"')?.split_once("\":")?;
        // Without its quotes, an empty text would read as an empty list, and an escape would be misread.
        let is_verbatim = value == "\"\"" || value.contains('\\');
        Some(Field { name: name.to_owned(), value: if is_verbatim { value.to_owned() } else { shown(value) } })
    };
    items(members).into_iter().filter_map(field).collect()
}

/// Splits the inside of a JSON list or object at its own commas.
fn items(inside: &str) -> Vec<&str> {
    let mut depth = 0;
    let mut is_quoted = false;
    let mut is_escaped = false;
    let is_separator = |sign: char| {
        match sign {
            '"' if !is_escaped => is_quoted = !is_quoted,
            '[' | '{' if !is_quoted => depth += 1,
            ']' | '}' if !is_quoted => depth -= 1,
            _ => {}
        }
        is_escaped = sign == '\\' && !is_escaped;
        sign == ',' && depth == 0 && !is_quoted
    };
    inside.split(is_separator).filter(|item| !item.is_empty()).collect()
}

fn shown(json: &str) -> String {
    if json == "null" {
        return "none".to_owned();
    }
    if !json.starts_with(['[', '{']) || json.len() < 2 || !json.ends_with([']', '}']) {
        return json.replace('"', "");
    }
    let items = items(&json[1..json.len() - 1]);
    let is_nested = items.iter().all(|item| item.starts_with(['[', '{']));
    // Deeper levels only change their brackets, so that the work is linear.
    let flat = |item: &&str| item.replace('"', "").replace(['[', '{'], "(").replace([']', '}'], ")");
    let items: Vec<String> = items.iter().map(flat).collect();
    if is_nested { items.join(" ") } else { format!("({})", items.join(",")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(json: &str) -> Vec<String> {
        read(json).iter().map(|field| format!("{}={}", field.name, field.value)).collect()
    }

    #[test]
    fn values_are_shown_as_in_cells() {
        let json = r#"{"term":2,"tag":[1,"b"],"entries":[[1,"x"],[2,"y"]],"rest":[],"by":{"a":1},"old":null}"#;
        assert_eq!(texts(json), ["term=2", "tag=(1,b)", "entries=(1,x) (2,y)", "rest=", "by=(a:1)", "old=none"]);
    }

    #[test]
    fn texts_do_not_end_a_field_and_what_would_be_misread_keeps_its_quotes() {
        assert_eq!(texts(r#"{"a":"x,[y","b":"\",\\","c":"","d":1}"#), ["a=x,[y", r#"b="\",\\""#, r#"c="""#, "d=1"]);
        assert!(texts("[1,2]").is_empty() && texts(r#"{"a":[1,…"#).is_empty() && texts("").is_empty());
    }
}
