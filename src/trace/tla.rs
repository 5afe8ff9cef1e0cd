//! TLA+ values as TLC prints them: numbers, strings, model values, sets, intervals, sequences, records and functions.

use std::borrow::Cow;

use super::expression::Expression;
use super::json::{DEPTH_MAX, NAME_CHARS_MAX, VALUES_MAX};
use super::{COLUMNS_MAX, TraceError, layout};

const FIELDS_MAX: usize = 1_000;

pub type Fields<'t> = Vec<(Cow<'t, str>, Expression<'t>)>;

/// Reads the state that starts at a byte offset: `/\ x = 1 /\ y = 2`, or `x = 1` alone. Also returns the offset after its
/// last value.
pub fn read_state(text: &str, at: usize) -> Result<(Fields<'_>, usize), TraceError> {
    let mut parser = Parser { text, at, values: 0 };
    let mut variables = Vec::new();
    while parser.take("/\\") || variables.is_empty() {
        let name = parser.new_name(&variables)?;
        parser.expect("=")?;
        variables.push((name, parser.value(0)?));
        if variables.len() > COLUMNS_MAX {
            return Err(parser.error(layout::too_many()));
        }
    }
    // `take` has skipped the blanks after the last value.
    let is_line_end = text[..parser.at].trim_end_matches([' ', '\t']).ends_with('\n') || parser.at == text.len();
    let end = text[..parser.at].trim_end().len();
    if is_line_end { Ok((variables, end)) } else { Err(parser.error("Expected the end of the line after a value.")) }
}

/// Reads the state that starts at a byte offset as a record: `[x |-> 1, y |-> 2]`.
pub fn read_record(text: &str, at: usize) -> Result<Fields<'_>, TraceError> {
    Parser { text, at, values: 0 }.record()
}

/// Reads a text that is one sequence of such states, and passes each to `each` with its offset.
pub fn read_records(
    text: &str,
    mut each: impl FnMut(usize, Fields<'_>) -> Result<(), TraceError>,
) -> Result<(), TraceError> {
    let mut parser = Parser { text, at: 0, values: 0 };
    parser.expect("<<")?;
    parser.list((",", ">>"), |this| {
        this.values = 0;
        each(text.len() - this.rest().len(), this.record()?)
    })?;
    if parser.rest().is_empty() { Ok(()) } else { Err(parser.expected("the end of the text")) }
}

struct Parser<'t> {
    text: &'t str,
    at: usize,
    values: usize,
}

impl<'t> Parser<'t> {
    fn error(&self, message: impl Into<String>) -> TraceError {
        TraceError::at(self.text, self.at, message)
    }

    /// The text after any blanks.
    fn rest(&mut self) -> &'t str {
        let rest = self.text[self.at..].trim_start();
        self.at = self.text.len() - rest.len();
        rest
    }

    fn take(&mut self, token: &str) -> bool {
        let is_next = self.rest().starts_with(token);
        self.at += if is_next { token.len() } else { 0 };
        is_next
    }

    fn expected(&mut self, what: &str) -> TraceError {
        let end = if self.rest().is_empty() { ", but the text ends. Is it cut off?" } else { "." };
        self.error(format!("Expected {what} here{end}"))
    }

    fn expect(&mut self, token: &str) -> Result<(), TraceError> {
        if self.take(token) { Ok(()) } else { Err(self.expected(&format!("“{token}”"))) }
    }

    /// An identifier or an integer.
    fn word(&mut self, what: &str) -> Result<&'t str, TraceError> {
        let rest = self.rest();
        let sign = usize::from(rest.starts_with('-'));
        let len = rest[sign..].find(|c: char| !(c.is_alphanumeric() || c == '_')).unwrap_or(rest.len() - sign);
        if len == 0 {
            return Err(self.expected(what));
        }
        self.at += sign + len;
        Ok(&rest[..sign + len])
    }

    /// The name of a variable or a field that is not among `known`.
    fn new_name(&mut self, known: &Fields<'t>) -> Result<Cow<'t, str>, TraceError> {
        let name = self.word("a name")?;
        if name.chars().count() > NAME_CHARS_MAX {
            return Err(self.error(format!("A name has at most {NAME_CHARS_MAX} characters.")));
        }
        match known.iter().any(|(other, _)| other == name) {
            true => Err(self.error(format!("“{name}” is given twice."))),
            false => Ok(name.into()),
        }
    }

    /// Reads items up to the token `close`.
    fn list(
        &mut self,
        (separator, close): (&str, &str),
        mut item: impl FnMut(&mut Self) -> Result<(), TraceError>,
    ) -> Result<(), TraceError> {
        let mut is_first = true;
        while !self.take(close) {
            if !std::mem::take(&mut is_first) && !self.take(separator) {
                return Err(self.expected(&format!("“{separator}” or “{close}”")));
            }
            item(self)?;
        }
        Ok(())
    }

    /// A record, which may be in parentheses.
    fn record(&mut self) -> Result<Fields<'t>, TraceError> {
        let is_wrapped = self.take("(");
        let at = self.at;
        let Expression::Record(fields) = self.value(0)? else {
            return Err(TraceError::at(self.text, at, "A state is a record with a value for each variable."));
        };
        if is_wrapped {
            self.expect(")")?;
        }
        Ok(fields)
    }

    fn value(&mut self, depth: usize) -> Result<Expression<'t>, TraceError> {
        self.values += 1;
        if depth > DEPTH_MAX || self.values > VALUES_MAX {
            return Err(self.error(format!("A state has at most {VALUES_MAX} values, nested {DEPTH_MAX} deep.")));
        }
        let (mut items, mut fields, mut pairs) = (Vec::new(), Vec::new(), Vec::new());
        if self.take("<<") {
            self.list((",", ">>"), |this| this.value(depth + 1).map(|item| items.push(item)))?;
            Ok(Expression::List(items))
        } else if self.take("{") {
            self.list((",", "}"), |this| this.value(depth + 1).map(|item| items.push(item)))?;
            Ok(Expression::set(items))
        } else if self.take("[") {
            self.list((",", "]"), |this| {
                // Each name is compared with all before it, so their number needs a bound.
                if fields.len() >= FIELDS_MAX {
                    return Err(this.error(format!("A record has at most {FIELDS_MAX} fields.")));
                }
                let name = this.new_name(&fields)?;
                this.expect("|->")?;
                this.value(depth + 1).map(|value| fields.push((name, value)))
            })?;
            Ok(Expression::Record(fields))
        } else if self.take("(") {
            self.list(("@@", ")"), |this| {
                let key = this.value(depth + 1)?;
                this.expect(":>")?;
                this.value(depth + 1).map(|value| pairs.push((key, value)))
            })?;
            pairs.sort_by(|(one, _), (other, _)| one.order().cmp(&other.order()));
            Ok(Expression::Map(pairs))
        } else if self.take("\"") {
            self.string()
        } else {
            self.scalar()
        }
    }

    fn scalar(&mut self) -> Result<Expression<'t>, TraceError> {
        let word = self.word("a value")?;
        if self.text[self.at..].starts_with("..") {
            self.at += "..".len();
            return Ok(Expression::Opaque(format!("{word}..{}", self.word("a number")?).into()));
        }
        Ok(match word {
            "TRUE" | "FALSE" => Expression::Bool(word == "TRUE"),
            _ if word.trim_start_matches('-').bytes().all(|byte| byte.is_ascii_digit()) => {
                Expression::Number(word.into())
            }
            _ => Expression::Text(word.into()),
        })
    }

    /// The rest of a string, after its opening quote.
    fn string(&mut self) -> Result<Expression<'t>, TraceError> {
        let (mut content, mut chars) = (String::new(), self.text[self.at..].char_indices());
        while let Some((offset, character)) = chars.next() {
            match character {
                '"' => {
                    self.at += offset + 1;
                    return Ok(Expression::Text(content.into()));
                }
                '\\' => content.extend(chars.next().map(|(_, escaped)| match escaped {
                    'n' => '\n',
                    't' => '\t',
                    'r' => '\r',
                    'f' => '\u{c}',
                    other => other,
                })),
                '\n' => break,
                other => content.push(other),
            }
        }
        Err(self.error("This string has no closing quote."))
    }
}
