//! The values of the Informal Trace Format, and how a cell shows them. TLC's plain JSON values are a subset.
//!
//! Source: Apalache's ADR-015. Where its revisions differ, both forms are accepted, such as plain JSON numbers.

use std::borrow::Cow;
use std::fmt::{self, Write as _};

use super::TraceError;
use super::json::{Json, Reader, Value};
use super::table::CellValue;

/// A value of a variable.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Expression<'t> {
    Bool(bool),
    /// The digits as written.
    Number(Cow<'t, str>),
    Text(Cow<'t, str>),
    List(Vec<Expression<'t>>),
    Tuple(Vec<Expression<'t>>),
    /// Sorted, because the same set may be written in different orders.
    Set(Vec<Expression<'t>>),
    /// Sorted by key.
    Map(Vec<(Expression<'t>, Expression<'t>)>),
    Record(Vec<(Cow<'t, str>, Expression<'t>)>),
    /// A variant of a sum type: `Some(40)`.
    Variant(Cow<'t, str>, Option<Box<Expression<'t>>>),
    /// The tool's description of a value that it could not serialize.
    Opaque(Cow<'t, str>),
}

/// Nested records are flattened until the prefix of their field names reaches this length.
const PREFIX_BYTES_MAX: usize = 60;
/// The cell text for an empty list or set.
const NOTHING: &str = "∅";

/// The keys that tag the type of a value.
const MARKS: [&str; 5] = ["#bigint", "#tup", "#set", "#map", "#unserializable"];

impl<'t> Expression<'t> {
    /// Converts a JSON value. `reader` provides the source text for error positions.
    ///
    /// # Errors
    /// The value is not valid ITF, or a map has a duplicate key.
    pub fn read(reader: &Reader<'t>, json: Json<'t>) -> Result<Self, TraceError> {
        Ok(match json.value {
            Value::Null => return Err(reader.error_at(json.at, "“null” is not a valid value in a trace.")),
            Value::Bool(is) => Expression::Bool(is),
            Value::Number(number) => Expression::Number(number.into()),
            Value::Text(text) => Expression::Text(text),
            Value::List(items) => Expression::List(Self::all(reader, items)?),
            Value::Record(fields) if fields.iter().any(|(name, _)| name.starts_with('#')) => {
                Self::marked(reader, json.at, fields)?
            }
            Value::Record(fields) => Self::record(reader, fields)?,
        })
    }

    fn all(reader: &Reader<'t>, items: Vec<Json<'t>>) -> Result<Vec<Self>, TraceError> {
        items.into_iter().map(|item| Self::read(reader, item)).collect()
    }

    /// Converts a tagged value: `{"#set": […]}`.
    fn marked(reader: &Reader<'t>, at: usize, mut fields: Vec<(Cow<'t, str>, Json<'t>)>) -> Result<Self, TraceError> {
        let error = |message: String| Err(reader.error_at(at, message));
        let (Some((mark, json)), true) = (fields.pop(), fields.is_empty()) else {
            return error("A key that starts with # must be the only key of its object.".to_owned());
        };
        Ok(match (&*mark, json.value) {
            ("#bigint", Value::Text(digits)) if is_whole(&digits) => Expression::Number(digits),
            ("#tup", Value::List(items)) => Expression::Tuple(Self::all(reader, items)?),
            ("#set", Value::List(items)) => Self::set(Self::all(reader, items)?),
            ("#map", Value::List(pairs)) => Self::map(reader, pairs)?,
            ("#unserializable", Value::Text(text)) => Expression::Opaque(text),
            ("#bigint", _) => return error("#bigint must be a whole number in quotes.".to_owned()),
            ("#unserializable", _) => return error("#unserializable must be a string.".to_owned()),
            (known, _) if MARKS.contains(&known) => return error(format!("{known} must be an array.")),
            _ => return error(format!("Unknown key “{mark}”: expected one of {}.", MARKS.join(", "))),
        })
    }

    pub fn set(mut items: Vec<Self>) -> Self {
        items.sort_by(|one, other| one.order().cmp(&other.order()));
        Expression::Set(items)
    }

    fn map(reader: &Reader<'t>, pairs: Vec<Json<'t>>) -> Result<Self, TraceError> {
        let mut map = Vec::with_capacity(pairs.len());
        for Json { at, value } in pairs {
            let pair = if let Value::List(pair) = value { <[Json<'t>; 2]>::try_from(pair).ok() } else { None };
            let Some([key, value]) = pair else {
                return Err(reader.error_at(at, "Expected a pair [key, value] here."));
            };
            map.push((Self::read(reader, key)?, Self::read(reader, value)?, at));
        }
        map.sort_by(|(one, _, _), (other, _, _)| one.order().cmp(&other.order()));
        match map.windows(2).find(|pair| pair[0].0 == pair[1].0) {
            Some(pair) => Err(reader.error_at(pair[1].2, format!("This map has the key {} twice.", pair[1].0))),
            None => Ok(Expression::Map(map.into_iter().map(|(key, value, _)| (key, value)).collect())),
        }
    }

    /// The sort key: numbers come first, in numeric order.
    pub fn order(&self) -> (i128, &Self) {
        let number = if let Expression::Number(digits) = self { digits.parse().ok() } else { None };
        (number.unwrap_or(i128::MAX), self)
    }

    /// A record, or the variant of a sum type, which is written like one.
    fn record(reader: &Reader<'t>, fields: Vec<(Cow<'t, str>, Json<'t>)>) -> Result<Self, TraceError> {
        let is_variant = fields.iter().all(|(name, _)| name == "tag" || name == "value")
            && fields.iter().any(|(name, json)| name == "tag" && json.text().is_some());
        let read = |(name, json)| Self::read(reader, json).map(|value| (name, value));
        // Some tools write `null` as the value of a unit variant.
        let is_none = |json: &Json<'t>| is_variant && json.value == Value::Null;
        let fields =
            fields.into_iter().filter(|(_, json)| !is_none(json)).map(read).collect::<Result<Vec<_>, TraceError>>()?;
        if !is_variant {
            return Ok(Expression::Record(fields));
        }
        let (mut tag, mut inner) = (Cow::Borrowed(""), None);
        for (name, value) in fields {
            match value {
                Expression::Text(text) if name == "tag" => tag = text,
                // Quint writes “no value” as an empty tuple or record, and Apalache as its unit value.
                Expression::Tuple(items) if items.is_empty() => {}
                Expression::Record(fields) if fields.is_empty() => {}
                Expression::Variant(unit, None) if unit == "UNIT" => {}
                Expression::Text(unit) if unit.eq_ignore_ascii_case("u_OF_UNIT") => {}
                value => inner = Some(Box::new(value)),
            }
        }
        Ok(Expression::Variant(tag, inner))
    }

    /// The fields of a record, or the entries of a map with scalar keys. These can become the rows of a table.
    pub fn entries(&self) -> Option<Vec<(Cow<'_, str>, &Expression<'t>)>> {
        match self {
            Expression::Record(fields) => {
                Some(fields.iter().map(|(name, value)| (Cow::Borrowed(&**name), value)).collect())
            }
            Expression::Map(pairs) => pairs.iter().map(|(key, value)| Some((key.word()?, value))).collect(),
            _ => None,
        }
    }

    /// The value as text, if it is a scalar.
    fn word(&self) -> Option<Cow<'_, str>> {
        match self {
            Expression::Bool(is) => Some(if *is { "true" } else { "false" }.into()),
            Expression::Number(word) | Expression::Text(word) | Expression::Variant(word, None) => {
                Some(Cow::Borrowed(word))
            }
            _ => None,
        }
    }

    /// Renders the value as a cell. A collection becomes a space-separated list, as elsewhere in the lab, so that the
    /// changed parts can be highlighted.
    pub fn shown(&self) -> CellValue {
        let mut parts = Vec::new();
        match self {
            Expression::List(items) | Expression::Set(items) => parts.extend(items.iter().map(ToString::to_string)),
            Expression::Record(_) | Expression::Map(_) => self.add_fields("", &mut parts),
            single => return CellValue::word(single.to_string()),
        }
        if parts.is_empty() {
            return CellValue::word(NOTHING);
        }
        // Non-breaking spaces keep each part on one line.
        let parts: Box<[Box<str>]> = parts.into_iter().map(|part| part.replace(' ', "\u{a0}").into()).collect();
        CellValue { text: parts.join(" ").into(), parts, tone: "" }
    }

    /// Adds each field as `name=value`, with dotted names for nested records.
    fn add_fields(&self, before: &str, parts: &mut Vec<String>) {
        match self {
            Expression::Record(fields) => {
                for (name, value) in fields {
                    match value {
                        Expression::Record(_) if before.len() < PREFIX_BYTES_MAX => {
                            value.add_fields(&format!("{before}{name}."), parts)
                        }
                        value => parts.push(format!("{before}{name}={value}")),
                    }
                }
            }
            Expression::Map(pairs) => parts.extend(pairs.iter().map(|(key, value)| format!("{key}={value}"))),
            _ => {}
        }
    }
}

fn is_whole(text: &str) -> bool {
    let digits = text.strip_prefix('-').unwrap_or(text);
    !digits.is_empty() && digits.bytes().all(|digit| digit.is_ascii_digit())
}

impl fmt::Display for Expression<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Expression::Bool(is) => write!(f, "{is}"),
            Expression::Number(text) | Expression::Text(text) | Expression::Opaque(text) => f.write_str(text),
            Expression::List(items) => listed(f, ['[', ']'], items, |f, item| write!(f, "{item}")),
            Expression::Tuple(items) => listed(f, ['(', ')'], items, |f, item| write!(f, "{item}")),
            Expression::Set(items) => listed(f, ['{', '}'], items, |f, item| write!(f, "{item}")),
            Expression::Map(pairs) => listed(f, ['{', '}'], pairs, |f, (key, value)| write!(f, "{key} → {value}")),
            Expression::Record(fields) => {
                listed(f, ['{', '}'], fields, |f, (name, value)| write!(f, "{name}: {value}"))
            }
            Expression::Variant(tag, None) => f.write_str(tag),
            Expression::Variant(tag, Some(value)) => write!(f, "{tag}({value})"),
        }
    }
}

fn listed<T>(
    f: &mut fmt::Formatter<'_>,
    [open, close]: [char; 2],
    items: &[T],
    write: impl Fn(&mut fmt::Formatter<'_>, &T) -> fmt::Result,
) -> fmt::Result {
    f.write_char(open)?;
    for (place, item) in items.iter().enumerate() {
        if place > 0 {
            f.write_str(", ")?;
        }
        write(f, item)?;
    }
    f.write_char(close)
}
