//! Reads single EDN forms with `clojure-reader`.
//!
//! A form is delimited here before it is parsed. That bounds its nesting, because the library prints values
//! recursively, and rewrites the few things that Clojure prints and the library rejects: the escapes `\b`, `\f` and
//! `\uXXXX`, `##Inf`, and the suffixes of big numbers.

use clojure_reader::edn::{self, Edn};
use clojure_reader::error::Code;

pub const DEPTH_MAX: usize = 128;
/// Tags nest without brackets, so they have a bound of their own.
const TAGS_MAX: usize = 1_000;
const CUT_OFF: &str = "the text ends in the middle of this form";

/// Skips whitespace, commas and comments.
pub fn skip_blanks(mut text: &str) -> &str {
    loop {
        text = text.trim_start_matches(|c: char| c.is_whitespace() || c == ',');
        if !text.starts_with(';') {
            return text;
        }
        text = skip_line(text);
    }
}

/// Skips to the end of the line.
pub fn skip_line(text: &str) -> &str {
    text.trim_start_matches(|c| c != '\n' && c != '\r')
}

/// Splits off the first form, rewritten for [`parse`]. Also returns the text after it.
pub fn split_form(text: &str) -> Result<(String, &str), &'static str> {
    let (mut form, mut rest) = (String::new(), text);
    let (mut depth, mut tags) = (0, 0);
    loop {
        rest = skip_blanks(rest);
        let first = rest.chars().next().ok_or(CUT_OFF)?;
        let mut is_complete = true;
        rest = match first {
            '"' => copy_string(&rest[1..], &mut form)?,
            '{' | '[' | '(' | '}' | ']' | ')' => {
                depth = if "{[(".contains(first) { depth + 1 } else { usize::saturating_sub(depth, 1) };
                form.push(first);
                &rest[1..]
            }
            _ => {
                // The character after a backslash is never a delimiter.
                let skipped = if first == '\\' { rest.chars().take(2).map(char::len_utf8).sum() } else { 0 };
                let is_end = |c: char| c.is_whitespace() || ",;\"{[()]}".contains(c);
                let (token, after) = rest.split_at(rest[skipped..].find(is_end).map_or(rest.len(), |at| at + skipped));
                is_complete = first != '#' || token.starts_with("##");
                tags += if is_complete || token == "#" { 0 } else { token.matches('#').count() };
                copy_token(token, &mut form);
                after
            }
        };
        if depth > DEPTH_MAX || tags > TAGS_MAX {
            return Err("this form is nested too deeply");
        }
        if depth == 0 && is_complete {
            return Ok((form, rest));
        }
    }
}

fn copy_token(token: &str, form: &mut String) {
    let is_number = token.trim_start_matches(['-', '+']).starts_with(|c: char| c.is_ascii_digit());
    form.push_str(match token.strip_prefix("##") {
        Some(symbolic) => symbolic,
        None if is_number => token.trim_end_matches(['N', 'M']),
        None => token,
    });
    // A large float is printed without its point, and a link has it that way.
    if is_number && token.parse::<i64>().is_err() && token.parse::<f64>().is_ok_and(|it| it.to_string() == token) {
        form.push_str(if token.contains('.') { "" } else { ".0" });
    }
    // `#{` opens a set.
    if token != "#" {
        form.push(' ');
    }
}

/// Copies a string whose opening quote has been read, and returns the text after it.
fn copy_string<'t>(text: &'t str, form: &mut String) -> Result<&'t str, &'static str> {
    let mut chars = text.chars();
    form.push('"');
    loop {
        let decoded = match chars.next().ok_or(CUT_OFF)? {
            '"' => break,
            '\\' => match chars.next().ok_or(CUT_OFF)? {
                'b' => '\u{8}',
                'f' => '\u{c}',
                'u' => {
                    let digits: String = chars.by_ref().take(4).collect();
                    let code = u32::from_str_radix(&digits, 16).map_err(|_| "a string has an invalid escape")?;
                    // Half a surrogate pair is no character. A private-use character keeps it distinct.
                    char::from_u32(code).or(char::from_u32(code + 0xf_0000)).unwrap_or_default()
                }
                other => {
                    form.extend(['\\', other]);
                    continue;
                }
            },
            other => other,
        };
        form.extend(matches!(decoded, '"' | '\\').then_some('\\').into_iter().chain([decoded]));
    }
    form.push('"');
    Ok(chars.as_str())
}

/// Parses what [`split_form`] returned.
pub fn parse(form: &str) -> Result<Edn<'_>, &'static str> {
    edn::read_string(form).map_err(|error| match error.code {
        Code::HashMapDuplicateKey | Code::SetDuplicateKey => "a map or set has a duplicate key",
        Code::InvalidEscape => "a string has an invalid escape",
        Code::InvalidNumber | Code::InvalidRadix(_) => "a number is invalid or exceeds 64 bits",
        Code::UnmatchedDelimiter(_) => "the brackets do not match",
        Code::UnexpectedEOF => "a key or tag has no value",
        _ => "a keyword, tag or character is invalid",
    })
}

/// The value without its tags, so that a record such as `#jepsen.history.Op{…}` is a map.
pub fn untagged<'a, 'e>(mut value: &'a Edn<'e>) -> &'a Edn<'e> {
    while let Edn::Tagged(_, inner) = value {
        value = inner;
    }
    value
}
