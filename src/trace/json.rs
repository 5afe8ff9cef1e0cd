//! JSON values with their positions, parsed by `serde_json`.
//!
//! `serde_json::Value` is not enough for traces: semantic errors need a position too, integers may have any length,
//! key order matters, and a long list of states must be read one state at a time. So containers are visited, and
//! scalars are taken as raw slices of the text, whose addresses give their positions.

use std::borrow::Cow;
use std::fmt;

use serde::de::{self, Deserialize, DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::value::RawValue;

use super::TraceError;

/// Maximum nesting depth, well within the stack of a wasm module.
pub const DEPTH_MAX: usize = 128;
/// Maximum number of values in one state or event.
pub const VALUES_MAX: usize = 1_000_000;
/// Maximum length of a key, in characters.
pub const NAME_CHARS_MAX: usize = 200;

/// A value and where it begins.
#[derive(Clone, Debug, PartialEq)]
pub struct Json<'t> {
    /// Its byte offset in the text.
    pub at: usize,
    pub value: Value<'t>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Value<'t> {
    Null,
    Bool(bool),
    /// The digits as written.
    Number(&'t str),
    Text(Cow<'t, str>),
    List(Vec<Json<'t>>),
    /// The fields in source order. Keys are unique.
    Record(Vec<(Cow<'t, str>, Json<'t>)>),
}

impl<'t> Json<'t> {
    /// A field of a record.
    pub fn field(&self, name: &str) -> Option<&Json<'t>> {
        match &self.value {
            Value::Record(fields) => fields.iter().find(|(field, _)| field == name).map(|(_, value)| value),
            _ => None,
        }
    }

    /// The value, if it is a string.
    pub fn text(&self) -> Option<&str> {
        if let Value::Text(text) = &self.value { Some(text) } else { None }
    }

    /// A number that fits into `T`.
    pub fn number<T: std::str::FromStr>(&self) -> Option<T> {
        if let Value::Number(digits) = self.value { digits.parse().ok() } else { None }
    }

    /// The items of a list.
    pub fn list(&self) -> Option<&[Json<'t>]> {
        if let Value::List(items) = &self.value { Some(items) } else { None }
    }
}

/// Called with the reader at a value, and with the position and the text of its key.
type EachField<'a, 't> = &'a mut dyn FnMut(&mut Reader<'t>, usize, Cow<'t, str>) -> Result<(), TraceError>;
/// Called with the reader at an item.
type EachItem<'a, 't> = &'a mut dyn FnMut(&mut Reader<'t>) -> Result<(), TraceError>;

/// Reads the values of a text one after the other.
pub struct Reader<'t> {
    text: &'t str,
    at: usize,
    values_left: usize,
    /// Why the visitor stopped, since serde's error type cannot carry it.
    error: Option<TraceError>,
}

impl<'t> Reader<'t> {
    pub fn new(text: &'t str) -> Self {
        Self::starting_at(text, 0)
    }

    /// A reader at a position that another reader of the same text has returned.
    pub fn starting_at(text: &'t str, at: usize) -> Self {
        Self { text, at, values_left: 0, error: None }
    }

    pub fn text(&self) -> &'t str {
        self.text
    }

    /// An error at a byte of the text.
    pub fn error_at(&self, at: usize, message: impl Into<String>) -> TraceError {
        TraceError::at(self.text, at, message)
    }

    /// The position and the value of the next byte that is not whitespace.
    pub fn peek(&mut self) -> (usize, Option<u8>) {
        self.skip(b" \t\n\r")
    }

    /// Reads a whole value.
    pub fn value(&mut self) -> Result<Json<'t>, TraceError> {
        self.parse(None)
    }

    /// The text of the next value, which is not read.
    pub fn raw(&self) -> Result<&'t str, TraceError> {
        let raw = <&RawValue>::deserialize(&mut serde_json::Deserializer::from_str(&self.text[self.at..]));
        raw.map(RawValue::get).map_err(|error| self.syntax_error(self.at, &error))
    }

    /// Reads an object one field at a time. A value that `each` does not read is skipped.
    pub fn fields(&mut self, each: EachField<'_, 't>) -> Result<(), TraceError> {
        self.expect(Some(b'{'), "an object")?;
        self.parse(Some(each)).map(drop)
    }

    /// Reads an array one item at a time.
    pub fn items(&mut self, each: EachItem<'_, 't>) -> Result<(), TraceError> {
        self.expect(Some(b'['), "an array")?;
        self.parse(Some(&mut |reader, _, _| each(reader))).map(drop)
    }

    /// Fails unless only whitespace follows.
    pub fn end(&mut self) -> Result<(), TraceError> {
        self.expect(None, "the end of the text")
    }

    /// Moves past these bytes, and returns the position and the value of the next one.
    pub fn skip(&mut self, skipped: &[u8]) -> (usize, Option<u8>) {
        let bytes = self.text.as_bytes();
        self.at += bytes[self.at..].iter().take_while(|byte| skipped.contains(byte)).count();
        (self.at, bytes.get(self.at).copied())
    }

    fn expect(&mut self, expected: Option<u8>, what: &str) -> Result<(), TraceError> {
        let (at, next) = self.peek();
        if next == expected { Ok(()) } else { Err(self.error_at(at, format!("Expected {what} here."))) }
    }

    fn parse(&mut self, each: Option<EachField<'_, 't>>) -> Result<Json<'t>, TraceError> {
        let start = self.at;
        let mut parser = serde_json::Deserializer::from_str(&self.text[start..]);
        // `DEPTH_MAX` is checked instead, with a position.
        parser.disable_recursion_limit();
        self.values_left = VALUES_MAX;
        let parsed = Builder { reader: self, depth: 0, each }.deserialize(&mut parser);
        parsed.map_err(|error| self.error.take().unwrap_or_else(|| self.syntax_error(start, &error)))
    }

    /// Converts an error of a parser that began at byte `start` and counts columns in bytes.
    fn syntax_error(&self, start: usize, error: &serde_json::Error) -> TraceError {
        let message = error.to_string();
        let message = message.split(" at line ").next().unwrap_or_default();
        let lines = self.text[start..].split_inclusive('\n').take(error.line().saturating_sub(1));
        let end = start + lines.map(str::len).sum::<usize>() + error.column();
        // The column includes the offending byte, except in these two cases.
        let at = end.saturating_sub(usize::from(!error.is_eof() && !message.starts_with("control character")));
        let at = (0..=at).rfind(|at| self.text.is_char_boundary(*at)).unwrap_or(0);
        let at = if message == "invalid escape" { self.text[..at].rfind('\\').unwrap_or(at) } else { at };
        self.error_at(at, format!("Invalid JSON: {message}."))
    }

    /// Stops the parser with a `TraceError`.
    fn stop<E: de::Error>(&mut self, error: TraceError) -> E {
        self.error = Some(error);
        E::custom("")
    }

    fn fail<T, E: de::Error>(&mut self, at: usize, message: String) -> Result<T, E> {
        Err(self.stop(self.error_at(at, message)))
    }

    /// Moves past a slice of the text, and returns where it starts.
    fn pass(&mut self, raw: &RawValue) -> usize {
        let at = raw.get().as_ptr().addr() - self.text.as_ptr().addr();
        self.at = at + raw.get().len();
        at
    }

    /// Decodes a scalar whose syntax has been checked.
    fn scalar(&mut self, raw: &'t RawValue) -> Json<'t> {
        let value = match raw.get() {
            "null" => Value::Null,
            word @ ("true" | "false") => Value::Bool(word == "true"),
            quoted if quoted.starts_with('"') => Value::Text(string(quoted)),
            number => Value::Number(number),
        };
        Json { at: self.pass(raw), value }
    }
}

/// A text as a JSON string.
pub fn quoted(text: &str) -> String {
    serde_json::to_string(text).expect("a string always serializes")
}

/// Parses a decimal number as a person may type it, such as `-1.5e3`, `+007` or `.5`.
///
/// `str::parse::<f64>` would add a second float parser to the wasm module, a tenth of its size.
pub fn parse_number(text: &str) -> Option<f64> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let digits = unsigned.strip_suffix('.').unwrap_or(unsigned);
    digits.strip_prefix('.').unwrap_or(digits).chars().next().filter(char::is_ascii_digit)?;
    // JSON requires exactly one zero if the integer part has no other digit.
    let digits = digits.trim_start_matches('0');
    let zero = if digits.starts_with(|first: char| first.is_ascii_digit()) { "" } else { "0" };
    let number: f64 = serde_json::from_str(&[zero, digits].concat()).ok()?;
    Some(if text.starts_with('-') { -number } else { number })
}

/// Decodes a string whose syntax has been checked.
fn string(quoted: &str) -> Cow<'_, str> {
    let mut rest = &quoted[1..quoted.len() - 1];
    if !rest.contains('\\') {
        return rest.into();
    }
    unescape(quoted).unwrap_or_else(|| {
        // serde_json refuses half of a surrogate pair. Decode escape by escape, and replace what it refuses.
        let mut text = String::new();
        while let Some(at) = rest.find('\\') {
            let decode = |len| Some((len, unescape(&format!("\"{}\"", rest.get(at..at + len)?))?));
            let (len, decoded) = [2, 6, 12].into_iter().find_map(decode).unwrap_or((6, "\u{fffd}".into()));
            text.push_str(&rest[..at]);
            text.push_str(&decoded);
            rest = &rest[at + len..];
        }
        (text + rest).into()
    })
}

fn unescape(quoted: &str) -> Option<Cow<'static, str>> {
    let builder = Builder { reader: &mut Reader::new(quoted), depth: 0, each: None };
    match serde_json::Deserializer::from_str(quoted).deserialize_any(builder) {
        Ok(Value::Text(text)) => Some(text.into_owned().into()),
        _ => None,
    }
}

/// Builds one value, and keeps the reader's position just after what the parser has consumed.
struct Builder<'r, 'e, 't> {
    reader: &'r mut Reader<'t>,
    depth: usize,
    /// If set, the children of the value are passed to it instead of being collected.
    each: Option<EachField<'e, 't>>,
}

impl<'t> Builder<'_, '_, 't> {
    fn child(&mut self) -> Builder<'_, 't, 't> {
        Builder { reader: self.reader, depth: self.depth + 1, each: None }
    }

    fn stream<E: de::Error>(&mut self, key_at: usize, key: Cow<'t, str>, value: &RawValue) -> Result<(), E> {
        self.reader.at = self.reader.pass(value);
        let result = self.each.as_mut().map_or(Ok(()), |each| each(self.reader, key_at, key));
        self.reader.pass(value);
        result.map_err(|error| self.reader.stop(error))
    }
}

impl<'t> DeserializeSeed<'t> for Builder<'_, '_, 't> {
    type Value = Json<'t>;

    fn deserialize<D: Deserializer<'t>>(self, parser: D) -> Result<Json<'t>, D::Error> {
        let Self { reader, depth, each } = self;
        // Inside a container, the parser has checked and consumed the separator.
        let (at, first) = if depth == 0 { reader.peek() } else { reader.skip(b" \t\n\r,:") };
        if depth >= DEPTH_MAX {
            return reader.fail(at, format!("Values are nested more than {DEPTH_MAX} deep here."));
        }
        if reader.values_left == 0 {
            return reader.fail(at, format!("This state has more than {VALUES_MAX} values."));
        }
        reader.values_left -= 1;
        if !matches!(first, Some(b'{' | b'[')) {
            return <&RawValue>::deserialize(parser).map(|raw| reader.scalar(raw));
        }
        reader.at += 1;
        let value = parser.deserialize_any(Builder { reader, depth, each })?;
        // Move past the closing bracket.
        reader.at = reader.peek().0 + 1;
        Ok(Json { at, value })
    }
}

macro_rules! refuse {
    ($($method:ident($($scalar:ty)?)),*) => {
        $(fn $method<E: de::Error>(self $(, _: $scalar)?) -> Result<Self::Value, E> {
            Err(E::custom(""))
        })*
    };
}

impl<'t> Visitor<'t> for Builder<'_, '_, 't> {
    type Value = Value<'t>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a value")
    }

    fn visit_seq<A: SeqAccess<'t>>(mut self, mut seq: A) -> Result<Value<'t>, A::Error> {
        let mut items = Vec::new();
        if self.each.is_some() {
            while let Some(raw) = seq.next_element()? {
                self.stream(0, "".into(), raw)?;
            }
        } else {
            while let Some(item) = seq.next_element_seed(self.child())? {
                items.push(item);
            }
        }
        Ok(Value::List(items))
    }

    fn visit_map<A: MapAccess<'t>>(mut self, mut map: A) -> Result<Value<'t>, A::Error> {
        let mut fields = Vec::new();
        let mut keys = Vec::new();
        while let Some(raw) = map.next_key::<&RawValue>()? {
            let (at, key) = (self.reader.pass(raw), string(raw.get()));
            if key.chars().nth(NAME_CHARS_MAX).is_some() {
                return self.reader.fail(at, format!("This name has more than {NAME_CHARS_MAX} characters."));
            }
            if self.each.is_some() {
                self.stream(at, key, map.next_value()?)?;
            } else {
                keys.push((key.clone(), at));
                fields.push((key, map.next_value_seed(self.child())?));
            }
        }
        keys.sort_unstable();
        match keys.windows(2).find(|pair| pair[0].0 == pair[1].0) {
            Some([_, (key, at)]) => self.reader.fail(*at, format!("Duplicate key “{key}”.")),
            _ => Ok(Value::Record(fields)),
        }
    }

    fn visit_str<E>(self, text: &str) -> Result<Value<'t>, E> {
        Ok(Value::Text(text.to_owned().into()))
    }

    // These scalars are read as raw slices. The default methods would still link float formatting into the wasm module.
    refuse!(visit_unit(), visit_bool(bool), visit_i64(i64), visit_u64(u64), visit_f64(f64));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Json<'_>, String> {
        let mut reader = Reader::new(text);
        let value = reader.value().and_then(|value| reader.end().map(|()| value));
        value.map_err(|error| error.to_string())
    }

    #[test]
    fn string_escapes_are_decoded() {
        let text = |text: &str| read(text).map(|json| json.text().unwrap_or_default().to_owned());
        assert_eq!(text(r#" "a\n\"\\é\u00e9\ud83d\ude00b" "#), Ok("a\n\"\\éé😀b".to_owned()));
        assert_eq!(text(r#""\ud83d!""#), Ok("\u{fffd}!".to_owned()));
        assert_eq!(text(r#""\\ud83d\ude00\ud83d\ude00\n""#), Ok("\\ud83d\u{fffd}😀\n".to_owned()));
        assert!(
            text(r#""\x""#).is_err_and(|message| message.starts_with("Line 1, column 2: Invalid JSON: invalid escape"))
        );
        assert!(text("\"a\nb\"").is_err_and(|message| message.starts_with("Line 1, column 3: ")));
        assert!(text("\"é\\u12é4\"").is_err_and(|message| message.contains("invalid escape")));
    }

    #[test]
    fn values_keep_their_positions_key_order_and_digits() {
        let text = " {\"z\" : [ [ ] , {} ,1e999], \"a\":\n-123456789012345678901234567890 }";
        let at = |part| text.find(part).expect("it is in the text");
        let json = |part, value| Json { at: at(part), value };
        let items = [("[ ]", Value::List(vec![])), ("{}", Value::Record(vec![])), ("1e", Value::Number("1e999"))];
        let list = json("[", Value::List(items.map(|(part, value)| json(part, value)).into()));
        let big = json("-", Value::Number("-123456789012345678901234567890"));
        assert_eq!(read(text), Ok(json("{", Value::Record(vec![("z".into(), list), ("a".into(), big)]))));
    }

    #[test]
    fn numbers_are_parsed_as_by_the_standard_library() {
        let numbers = "0 -0.25 +007 .5 5. 0e3 -1.5e3 100000000000000000000";
        for text in numbers.split(' ').chain(["", "-", ".", "--1", "e3", "1x", "1.2.3", "leader"]) {
            assert_eq!(parse_number(text), text.parse().ok(), "{text}");
        }
    }

    #[test]
    fn errors_have_a_line_and_a_column_in_characters() {
        let error = |text| read(text).map(|_| ()).unwrap_err();
        assert_eq!(error("{\n \"é\": 1 2}"), "Line 2, column 9: Invalid JSON: expected `,` or `}`.");
        assert_eq!(error("[1,"), "Line 1, column 4: Invalid JSON: EOF while parsing a value.");
        assert_eq!(error("{\"a\": 1, \"b\": 2, \"a\": 3}"), "Line 1, column 18: Duplicate key “a”.");
        assert_eq!(error("1.2.3"), "Line 1, column 4: Expected the end of the text here.");
        assert_eq!(error("[\"é\", é]"), "Line 1, column 7: Invalid JSON: expected value.");
    }

    #[test]
    fn exceeding_a_limit_is_an_error() {
        let deep = "[".repeat(100_000);
        assert!(read(&deep).is_err_and(|message| message.contains("more than 128 deep")));
        let name = format!("{{\"{}\": 1}}", "x".repeat(NAME_CHARS_MAX + 1));
        assert!(read(&name).is_err_and(|message| message.contains("more than 200 characters")));
        let many = format!("[{}1]", "1,".repeat(VALUES_MAX));
        assert!(read(&many).is_err_and(|message| message.contains("more than 1000000 values")));
    }
}
