//! How a frame's values and column names are shown. Links hold fingerprints of the cells' texts, so those must not change.

use crate::expression::Expression;
use crate::json::{Json, Value};
use crate::table::CellValue;

/// What a cell has for `null`, and for an empty text, list or object. As in a plug-in, it is a dash.
const NONE: &str = "–";

pub fn shown(json: Json<'_>) -> CellValue {
    let is_empty = match &json.value {
        Value::Null => true,
        Value::Text(text) => text.is_empty(),
        Value::List(items) => items.is_empty(),
        Value::Record(fields) => fields.is_empty(),
        Value::Bool(_) | Value::Number(_) => false,
    };
    if is_empty { CellValue::word(NONE) } else { expression(json).shown() }
}

/// Unlike in ITF, no key has a meaning.
fn expression(json: Json<'_>) -> Expression<'_> {
    match json.value {
        Value::Null => Expression::Text("null".into()),
        Value::Bool(is) => Expression::Bool(is),
        Value::Number(digits) => Expression::Number(digits.into()),
        Value::Text(text) => Expression::Text(on_one_line(&text).map_or(text, Into::into)),
        Value::List(items) => Expression::List(items.into_iter().map(expression).collect()),
        Value::Record(fields) => {
            let field = |(key, value): (std::borrow::Cow<'_, str>, _)| (plain(&key).into(), expression(value));
            Expression::Record(fields.into_iter().map(field).collect())
        }
    }
}

/// The text with a blank for each control character, which a terminal would obey; `None` if it has none.
fn on_one_line(text: &str) -> Option<String> {
    text.contains(char::is_control).then(|| text.replace(char::is_control, " "))
}

pub fn plain(text: &str) -> String {
    on_one_line(text).unwrap_or_else(|| text.to_owned())
}

/// `commit_index` and `commitIndex` are headed “Commit index”, as in a plug-in.
pub fn heading(key: &str) -> String {
    let chars: Vec<char> = plain(key).chars().collect();
    let is_lower = |at: Option<usize>| at.and_then(|at| chars.get(at)).is_some_and(char::is_ascii_lowercase);
    let mut heading = String::new();
    for (at, char) in chars.iter().enumerate() {
        match char {
            _ if at == 0 => heading.push(char.to_ascii_uppercase()),
            '_' => heading.push(' '),
            'A'..='Z' if is_lower(at.checked_sub(1)) && is_lower(Some(at + 1)) => {
                heading.extend([' ', char.to_ascii_lowercase()]);
            }
            _ => heading.push(*char),
        }
    }
    heading
}
