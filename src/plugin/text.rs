//! Makes a plug-in's texts safe to show.

use crate::failure::Failure;
use crate::limits::{ID_CHARS_MAX, TEXT_CHARS_MAX};

/// Control characters, and those that reorder the text around them.
fn is_unsafe(c: char) -> bool {
    c.is_control() || matches!(c, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// One bounded line without control characters.
pub fn plain(text: &str) -> String {
    if text.len() <= TEXT_CHARS_MAX && !text.contains(is_unsafe) {
        return text.to_owned();
    }
    let safe = |c| match c {
        '\n' | '\t' => ' ',
        _ if is_unsafe(c) => char::REPLACEMENT_CHARACTER,
        _ => c,
    };
    let mut chars = text.chars();
    let mut line: String = chars.by_ref().take(TEXT_CHARS_MAX).map(safe).collect();
    line.extend(chars.next().map(|_| '…'));
    line
}

/// The lines of a script, each one [`plain`].
pub fn script(text: &str) -> String {
    text.lines().map(|line| plain(line.trim()) + "\n").collect()
}

/// Checks that an id is one word of a script.
pub fn check_id(what: &str, id: &str) -> Result<(), Failure> {
    let is_word = id.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
    if is_word && (1..=ID_CHARS_MAX).contains(&id.len()) {
        return Ok(());
    }
    Err(Failure::invalid(format!("invalid {what} “{id}”: expected 1 to {ID_CHARS_MAX} ASCII letters, digits or “_”")))
}
