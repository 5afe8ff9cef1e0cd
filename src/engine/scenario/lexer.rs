//! Splits script lines into words with their columns, dropping comments and whitespace.

use std::cell::RefCell;

use super::completion::{CARET, Candidates, List};
use super::diagnostic::{Diagnostic, nearest_word, quoted, retyped};

/// The quotation marks that people type, or that their editors put in.
pub(super) const QUOTES: [char; 13] = ['"', '“', '”', '„', '«', '»', '\'', '‘', '’', '‚', '`', '‹', '›'];
/// How many of them, from the first, are double ones.
const DOUBLE_QUOTES_LEN: usize = 6;

/// Invisible. A caller that decodes a file itself may have left one at the start of the script.
pub(super) const BOM: char = '\u{feff}';

/// A word of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Word<'a> {
    pub text: &'a str,
    /// The 1-based start column, in characters.
    pub column: u32,
}

/// A line with at least one word.
#[derive(Clone, Debug)]
pub(super) struct Line<'a> {
    /// The 1-based line number; `None` for a standalone line.
    pub number: Option<u32>,
    /// The text without its comment.
    pub text: &'a str,
    pub words: Vec<Word<'a>>,
    /// What the parser expected at the caret, if the line contains one.
    candidates: RefCell<Candidates>,
    /// Warnings and errors about input that can be read, but is probably unintended.
    findings: RefCell<Vec<Diagnostic>>,
    /// The columns of the words that were read as roles in place of nodes.
    pub roles: RefCell<Vec<u32>>,
    /// Whether `else` may be one of its values, because its script sends that word or has a node of that name.
    pub may_compare_else: bool,
}

impl<'a> Word<'a> {
    /// The column just past the word.
    pub fn end(self) -> u32 {
        self.column.saturating_add(u32::try_from(self.text.chars().count()).unwrap_or(u32::MAX))
    }

    /// A substring that starts `from` characters into the word, such as the value after `=`, for precise error spans.
    pub fn part(self, from: usize, text: &'a str) -> Self {
        Self { text, column: self.column.saturating_add(u32::try_from(from).unwrap_or(u32::MAX)) }
    }
}

impl<'a> Line<'a> {
    /// Splits a line into words; `None` if there are none. A `#` at the start of a word begins a comment.
    pub fn cut(number: Option<u32>, text: &'a str) -> Option<Self> {
        let text = without_comment(without_bom(text));
        let mut words = Vec::new();
        let mut start: Option<(usize, u32)> = None;
        let mut column = 0;
        for (at, c) in text.char_indices() {
            column += 1;
            match (start, c.is_whitespace()) {
                (None, false) => start = Some((at, column)),
                (Some((from, at_column)), true) => {
                    words.push(Word { text: &text[from..at], column: at_column });
                    start = None;
                }
                _ => {}
            }
        }
        if let Some((from, at_column)) = start {
            words.push(Word { text: &text[from..], column: at_column });
        }
        let text = text.trim();
        let (candidates, findings, roles) = Default::default();
        (!words.is_empty()).then_some(Self {
            number,
            text,
            words,
            candidates,
            findings,
            roles,
            may_compare_else: false,
        })
    }

    /// Removes a final `else "…"` from the line, and returns what is between the quotes, which may be of any kind.
    ///
    /// # Errors
    /// Text follows the closing quote.
    pub fn take_sentence(&mut self) -> Result<Option<&'a str>, Diagnostic> {
        let opens = |at: &usize| match after_else(self.words[*at].text) {
            Some("") => self.words.get(at + 1).is_some_and(|next| next.text.starts_with(QUOTES)),
            rest => rest.is_some(),
        };
        let Some(at) = (1..self.words.len()).find(opens) else { return Ok(None) };
        let keyword = self.words[at];
        let rest = Reader { line: self, next: at, end: self.words.len() }.text();
        self.text = self.text[..self.text.len() - rest.len()].trim_end();
        self.words.truncate(at);

        let quoted = rest.trim_start_matches(|c| !QUOTES.contains(&c));
        let (double, single) = QUOTES.split_at(DOUBLE_QUOTES_LEN);
        let closing = if quoted.starts_with(double) { double } else { single };
        let inner = quoted.strip_prefix(QUOTES).unwrap_or(quoted);
        let sentence = if let Some(sentence) = inner.trim_end_matches(['.', ',', ';']).strip_suffix(QUOTES) {
            sentence
        } else if inner.contains(closing) {
            return Err(
                self.diagnose(Some(keyword), "The sentence after “else” must end the line with its closing quote.")
            );
        } else {
            self.warn(keyword, "This sentence has no closing quote. A “#” starts a comment.".to_owned(), None);
            inner
        };
        Ok(Some(sentence.trim().trim_end_matches('.')).filter(|sentence| !sentence.is_empty()))
    }

    /// An error at the given word or, without one, at the last word.
    pub fn diagnose(&self, at: Option<Word<'_>>, message: impl Into<String>) -> Diagnostic {
        let word = at.or(self.words.last().copied());
        let column = word.map(|word| word.column);
        let to = word.map(Word::end);
        let plain = Diagnostic::plain(message);
        // Only a message that quotes the word is about its spelling.
        let nearest = at.and_then(|word| retyped(word.text).filter(|_| plain.message.contains(&quoted(word.text))));
        Diagnostic { line: self.number, column, to, nearest, ..plain }
    }

    /// An error for a word that is not among the candidates `right`, with a spelling suggestion.
    pub fn wrong<'r>(
        &self,
        word: Word<'_>,
        message: impl Into<String>,
        right: impl IntoIterator<Item = &'r str>,
    ) -> Diagnostic {
        self.wrong_of(word, message.into(), &right.into_iter().collect::<Vec<_>>())
    }

    fn wrong_of(&self, word: Word<'_>, message: String, right: &[&str]) -> Diagnostic {
        self.seek_words(word, right);
        let error = self.diagnose(Some(word), message);
        let retyped = error.nearest.clone().filter(|plain| right.contains(&&**plain));
        Diagnostic { nearest: retyped.or_else(|| nearest_word(word.text, right)).or(error.nearest), ..error }
    }

    /// Records a warning about a word that is valid but probably unintended. `nearest` is the suggested replacement.
    pub fn warn(&self, word: Word<'_>, message: String, nearest: Option<String>) {
        let warning = Diagnostic { nearest, is_warning: true, ..self.diagnose(Some(word), message) };
        self.findings.borrow_mut().push(warning);
    }

    /// Records an error about a word that can be read, but cannot mean what it says. See [`read_checked`](super::read_checked).
    pub fn reject(&self, word: Word<'_>, message: String, nearest: String) {
        self.findings.borrow_mut().push(Diagnostic { nearest: Some(nearest), ..self.diagnose(Some(word), message) });
    }

    /// Rejects a time without a unit. In stored data it means milliseconds.
    pub fn reject_if_unitless(&self, time: Word<'_>) {
        let is_bare = time.text.bytes().all(|byte| byte.is_ascii_digit()) && time.text.bytes().any(|byte| byte != b'0');
        if is_bare {
            let message = "A time needs a unit: ms, s, min or h.".to_owned();
            self.reject(time, message, format!("{}ms", time.text));
        }
    }

    /// Takes what [`warn`](Self::warn) and [`reject`](Self::reject) have recorded.
    pub fn take_findings(&self) -> Vec<Diagnostic> {
        self.findings.take()
    }

    /// Records completion candidates if `word` is the caret.
    pub fn seek_words(&self, word: Word<'_>, right: &[&str]) {
        if word.text == CARET {
            self.candidates.borrow_mut().words.extend(right.iter().map(|right| (*right).to_owned()));
        }
    }

    /// Records a category of completions if `word` is the caret.
    pub fn seek(&self, word: Word<'_>, list: List) {
        if word.text == CARET {
            self.candidates.borrow_mut().list = Some(list);
        }
    }

    /// Takes the completions recorded at the caret.
    pub fn take_candidates(&self) -> Candidates {
        self.candidates.take()
    }

    /// A reader positioned at the first word.
    pub fn reader(&self) -> Reader<'_, 'a> {
        Reader { line: self, next: 0, end: self.words.len() }
    }
}

/// If a word is the keyword `else`, in any case and perhaps with a colon: the quotation that is joined to it, or nothing.
pub(super) fn after_else(word: &str) -> Option<&str> {
    let (keyword, rest) = word.split_at_checked("else".len())?;
    let rest = rest.trim_start_matches([':', ',']);
    let is_quotation = rest.strip_prefix(QUOTES).is_some_and(|inner| inner != "s");
    (keyword.eq_ignore_ascii_case("else") && (rest.is_empty() || is_quotation)).then_some(rest)
}

pub(super) fn without_bom(line: &str) -> &str {
    line.trim_start_matches(BOM)
}

/// Strips the comment, which begins with a `#` at the start of a word.
pub(super) fn without_comment(text: &str) -> &str {
    let mut is_start = true;
    for (at, c) in text.char_indices() {
        if c == '#' && is_start {
            return &text[..at];
        }
        is_start = c.is_whitespace();
    }
    text
}

/// A cursor over the words of a line.
#[derive(Clone, Debug)]
pub(super) struct Reader<'l, 'a> {
    pub line: &'l Line<'a>,
    next: usize,
    end: usize,
}

impl<'a> Reader<'_, 'a> {
    /// Returns the next word without consuming it.
    pub fn peek(&self) -> Option<Word<'a>> {
        self.rest().first().copied()
    }

    /// The remaining words.
    pub fn rest(&self) -> &[Word<'a>] {
        &self.line.words[self.next..self.end]
    }

    /// The source text of the remaining words.
    pub fn text(&self) -> &'a str {
        let Some(first) = self.peek() else { return "" };
        let skipped = usize::try_from(first.column - self.line.words[0].column).unwrap_or(usize::MAX);
        self.line.text.char_indices().nth(skipped).map_or("", |(at, _)| &self.line.text[at..])
    }

    /// Consumes the next word. `expected` describes it for the error message, as in "a node's name".
    pub fn word(&mut self, expected: &str) -> Result<Word<'a>, Diagnostic> {
        let Some(word) = self.peek() else {
            let last = self.line.words[..self.end].last().copied();
            let after = last.map_or_else(String::new, |last| format!(" after {}", quoted(last.text)));
            let behind = last.map(|last| Word { text: "", column: last.end() });
            return Err(self.line.diagnose(behind, format!("Unexpected end of line{after}: expected {expected}.")));
        };
        self.next += 1;
        Ok(word)
    }

    /// Records a category of completions if the next word is the caret.
    pub fn seek(&self, list: List) {
        if let Some(word) = self.peek() {
            self.line.seek(word, list);
        }
    }

    /// Consumes the next word if it equals `text`.
    pub fn take(&mut self, text: &str) -> bool {
        let word = self.peek();
        let is_there = word.is_some_and(|word| word.text == text);
        if let Some(word) = word {
            self.line.seek_words(word, &[text]);
        }
        self.next += usize::from(is_there);
        is_there
    }

    /// Consumes the next word, which must equal `text`.
    pub fn must(&mut self, text: &str) -> Result<(), Diagnostic> {
        let word = self.word(&quoted(text))?;
        if word.text == text {
            return Ok(());
        }
        Err(self.line.wrong(word, format!("Expected {}, found {}.", quoted(text), quoted(word.text)), [text]))
    }

    /// Consumes the last word.
    pub fn last(&mut self, expected: &str) -> Result<Word<'a>, Diagnostic> {
        match self.rest().last().copied() {
            Some(word) => {
                self.end -= 1;
                Ok(word)
            }
            None => self.word(expected),
        }
    }

    /// Consumes all remaining words.
    pub fn all(&mut self) -> Vec<Word<'a>> {
        let rest = self.rest().to_vec();
        self.next = self.end;
        rest
    }

    /// Fails if any words remain.
    pub fn end(&self) -> Result<(), Diagnostic> {
        match self.peek() {
            None => Ok(()),
            Some(word) => {
                Err(self.line.diagnose(Some(word), format!("Remove {}: nothing may follow here.", quoted(word.text))))
            }
        }
    }
}

/// The words of a table that also has their help texts. As a constant, it keeps those texts out of every module but the
/// editor's.
pub(super) const fn words_of<const N: usize>(table: [(&'static str, &str); N]) -> [&'static str; N] {
    let mut words = [""; N];
    let mut index = 0;
    while index < N {
        words[index] = table[index].0;
        index += 1;
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    fn columns(text: &str) -> Vec<(&str, u32)> {
        Line::cut(None, text).map_or_else(Vec::new, |line| line.words.iter().map(|w| (w.text, w.column)).collect())
    }

    #[test]
    fn columns_count_characters_and_comments_start_at_a_word() {
        assert_eq!(columns("  cut\tAïcha - c  # later"), [("cut", 3), ("Aïcha", 7), ("-", 13), ("c", 15)]);
        assert_eq!(columns("say c#1"), [("say", 1), ("c#1", 5)]);
        assert_eq!(columns("# all"), []);
        assert_eq!(columns("\u{3000}é\r"), [("é", 2)]);
    }
}
