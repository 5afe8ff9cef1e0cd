//! Keeps users' text from controlling the terminal.
//!
//! Titles, values, file names and traces may contain escape sequences that would clear the screen or overwrite a
//! verdict. Everything that a command prints passes through here, and control characters appear as `\u001b`. Inside a
//! JSON string that notation means the same character, so JSON output keeps its values.

use std::fmt::Write as _;
use std::io::{self, Write};

use unicode_width::UnicodeWidthStr;

/// A writer that escapes control characters other than line ends and tabs.
pub struct Escaping<W>(pub W);

impl<W: Write> Write for Escaping<W> {
    /// Expects whole characters, as `write!` passes them.
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let text = String::from_utf8_lossy(bytes).replace("\r\n", "\n");
        self.0.write_all(escape(&text, "\n\t").as_bytes())?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// A writer that discards what a closed pipe no longer takes, so that a command still ends with its verdict.
pub struct Finishing<W>(pub W);

impl<W: Write> Write for Finishing<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        unless_closed(self.0.write_all(bytes)).map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        unless_closed(self.0.flush())
    }
}

fn unless_closed(written: io::Result<()>) -> io::Result<()> {
    written.or_else(|error| if error.kind() == io::ErrorKind::BrokenPipe { Ok(()) } else { Err(error) })
}

/// Writes a text that has our own colour codes. All of the user's text in it must be [`one_line`] already.
pub fn write_styled(out: &mut dyn Write, text: &str) -> io::Result<()> {
    if !super::system::has_colour() {
        return write!(out, "{text}");
    }
    out.flush()?;
    write!(io::stdout(), "{text}")
}

/// Prints a line on the standard error. If that is closed, the exit status is all that can be reported.
pub fn print_error(message: &str) {
    let _ = writeln!(Escaping(io::stderr()), "{message}");
}

/// Escapes line breaks and tabs too, for text that must stay in its line or table cell.
pub fn one_line(text: &str) -> String {
    escape(&text.replace('\n', "\\n").replace('\t', "\\t"), "")
}

/// Breaks a text at its spaces into lines of at most `columns` characters, or of one word. The first line starts with
/// `first`, and the others with `indent`.
pub fn wrapped(text: &str, first: &str, indent: &str, columns: usize) -> String {
    let mut words = text.split(' ');
    let mut lines = String::new();
    let mut line = [first, words.next().unwrap_or_default()].concat();
    for word in words {
        if line.width() + word.width() >= columns {
            lines.extend([&line, "\n"]);
            line = [indent, word].concat();
        } else {
            line.extend([" ", word]);
        }
    }
    lines + &line + "\n"
}

/// In a terminal, wraps each line of a text that is too long, and indents its rest. A pipe gets the text as it is.
pub fn fitted(text: &str) -> String {
    super::system::terminal_width().map_or_else(|| text.to_owned(), |columns| fitted_within(text, columns))
}

fn fitted_within(text: &str, columns: usize) -> String {
    let fit = |line: &str| {
        let words = line.trim_start_matches(' ');
        let margin = &line[..line.len() - words.len()];
        wrapped(words, margin, &format!("{margin}  "), columns)
    };
    text.lines().map(fit).collect()
}

fn escape(text: &str, allowed: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        // Bidirectional overrides would reorder the rest of the line.
        let is_override = matches!(character, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
        if (character.is_control() || is_override) && !allowed.contains(character) {
            let _ = write!(escaped, "\\u{:04x}", u32::from(character));
        } else {
            escaped.push(character);
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_long_lines_wrap_and_wide_characters_count_twice() {
        let text = "a  b\n\n  one two three\n東京 東京 東京\n";
        assert_eq!(fitted_within(text, 11), "a  b\n\n  one two\n    three\n東京 東京\n  東京\n");
    }
}
