//! Script errors and warnings, with their position, the expected input and a spelling suggestion.

use std::fmt;

use serde::Serialize;

use crate::module::Module;
use crate::registry::Registry;

/// An error or warning about a script, a line or a link. Nothing was run or changed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Diagnostic {
    /// A sentence that describes the problem and what was expected.
    pub message: String,
    /// The 1-based line number; `None` for a standalone line.
    pub line: Option<u32>,
    /// The 1-based column where the problem starts, in characters.
    pub column: Option<u32>,
    /// The column where the problem ends (exclusive).
    pub to: Option<u32>,
    /// A suggested replacement for the text from `column` to `to`.
    pub nearest: Option<String>,
    /// Whether this is only a warning: the script runs, but may not do what was intended.
    pub is_warning: bool,
}

impl Diagnostic {
    /// A diagnostic about a text as a whole.
    pub fn plain(message: impl Into<String>) -> Self {
        Self { message: message.into(), ..Self::default() }
    }

    /// A diagnostic about a whole line of a script.
    pub fn at_line(line: u32, message: impl Into<String>) -> Self {
        Self { line: Some(line), ..Self::plain(message) }
    }

    /// This build does not have the module that a script names.
    pub fn absent(module: &Module) -> Self {
        Self::plain(format!("The protocol {} is not in this build.", quoted(&module.words())))
    }

    /// As [`absent`](Self::absent), with a list of the modules that the registry does have.
    pub fn absent_from(registry: &Registry, module: &Module) -> Self {
        let here: Vec<String> = registry.summaries().iter().map(|summary| summary.module.words()).collect();
        let (what, here) = (quoted(&module.words()), choices(here.iter().map(String::as_str)));
        Self::plain(format!("The protocol {what} is not in this build, which has {here}."))
    }
}

impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.line, self.column) {
            (Some(line), Some(column)) => write!(f, "Line {line}, column {column}: ")?,
            (Some(line), None) => write!(f, "Line {line}: ")?,
            (None, Some(column)) => write!(f, "Column {column}: ")?,
            (None, None) => {}
        }
        f.write_str(&self.message)?;
        match &self.nearest {
            Some(nearest) => write!(f, " Did you mean “{nearest}”?"),
            None => Ok(()),
        }
    }
}

impl std::error::Error for Diagnostic {}

/// Collects errors up to a limit, so that parsing can continue after the first one.
pub(super) struct Errors {
    pub found: Vec<Diagnostic>,
    max: usize,
}

impl Errors {
    /// An empty list that holds at most `max` errors.
    pub fn up_to(max: usize) -> Self {
        Self { found: Vec::new(), max }
    }

    /// Whether the limit has been reached.
    pub fn is_full(&self) -> bool {
        self.found.len() >= self.max
    }

    /// Records an error. Duplicates are ignored, because a line may be parsed more than once.
    pub fn push(&mut self, error: Diagnostic) {
        if !self.is_full() && !self.found.contains(&error) {
            self.found.push(error);
        }
    }

    /// Returns the value, or records the error and returns `None`.
    pub fn note<T>(&mut self, read: Result<T, Diagnostic>) -> Option<T> {
        read.map_err(|error| self.push(error)).ok()
    }
}

/// The maximum number of characters of an invalid word that a message quotes.
const QUOTED_CHARS_MAX: usize = 40;

/// Quotes a word, truncating it if it is long.
pub(super) fn quoted(word: &str) -> String {
    quoted_up_to(word, QUOTED_CHARS_MAX)
}

fn quoted_up_to(word: &str, chars_max: usize) -> String {
    match word.char_indices().nth(chars_max) {
        None => format!("“{word}”"),
        Some((end, _)) => format!("“{}…”", &word[..end]),
    }
}

/// The maximum number of characters of a cell or an answer that an expectation's result quotes.
const SHOWN_CHARS_MAX: usize = 400;

/// Quotes a cell or an answer, truncating it if it is long.
pub(super) fn shown_text(text: &str) -> String {
    quoted_up_to(text, SHOWN_CHARS_MAX)
}

/// The candidate closest to `wrong`, if the edit distance is at most 1 or a third of the length. Returns `None` if
/// `wrong` is itself a candidate.
pub(super) fn nearest<'a>(wrong: &str, right: impl IntoIterator<Item = &'a str>) -> Option<String> {
    nearest_word(wrong, &right.into_iter().collect::<Vec<_>>())
}

/// Suggests the word of `right` that `wrong` is probably a misspelling of.
pub fn nearest_word(wrong: &str, right: &[&str]) -> Option<String> {
    let length = wrong.chars().count();
    if length > QUOTED_CHARS_MAX || right.contains(&wrong) {
        return None;
    }
    let lower = wrong.to_ascii_lowercase();
    let far = |word: &str| strsim::osa_distance(&lower, &word.to_ascii_lowercase());
    let nearest = right.iter().min_by_key(|word| far(word))?;
    let longer = length.max(nearest.chars().count());
    let is_near = far(nearest) < longer && far(nearest) <= 1.max(longer / 3);
    is_near.then(|| (*nearest).to_owned())
}

/// The word as typed on a keyboard, if a word processor has put in dashes, arrows, quotes or invisible characters.
pub(super) fn retyped(word: &str) -> Option<String> {
    let mut plain = String::new();
    for c in word.chars() {
        match c {
            '\u{2010}'..='\u{2015}' | '−' | '↔' => plain.push('-'),
            '→' | '⟶' | '➔' => plain.push_str("->"),
            '‘' | '’' => plain.push('\''),
            '“' | '”' | '\u{ad}' | '\u{200b}' | '\u{2060}' | super::lexer::BOM => {}
            other => plain.push(other),
        }
    }
    (plain != word && !plain.is_empty()).then_some(plain)
}

/// Joins words as `a, b or c`. Long lists are truncated.
pub(super) fn choices<'a>(words: impl IntoIterator<Item = &'a str>) -> String {
    list_of(words.into_iter().collect())
}

fn list_of(mut words: Vec<&str>) -> String {
    const SHOWN_MAX: usize = 16;
    if words.len() > SHOWN_MAX {
        words.truncate(SHOWN_MAX);
        return format!("{} and others", words.join(", "));
    }
    match words.split_last() {
        None => "nothing".to_owned(),
        Some((last, [])) => (*last).to_owned(),
        Some((last, rest)) => format!("{} or {last}", rest.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggests_only_close_words() {
        assert_eq!(nearest("laeve", ["leave", "crash"]), Some("leave".into()));
        assert_eq!(nearest("WC_PNIG", ["WC_PING", "WC_PEERS"]), Some("WC_PING".into()));
        assert_eq!(nearest("aicha", ["Aïcha", "Michel"]), Some("Aïcha".into()));
        assert_eq!(nearest("banana", ["leave", "crash"]), None);
        assert_eq!(nearest("x", ["b"]), None);
        assert_eq!(nearest("x", []), None);
    }

    #[test]
    fn long_lists_and_long_words_are_cut() {
        assert_eq!(choices(["a", "b", "c"]), "a, b or c");
        assert_eq!(choices([]), "nothing");
        assert!(choices(std::iter::repeat_n("x", 1_000)).ends_with("x, x and others"));
        assert!(quoted(&"é".repeat(10_000)).chars().count() < 50);
    }
}
