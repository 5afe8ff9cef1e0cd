//! Finds a trace inside other text: in a Markdown fence, after comments, or behind the prefixes of a CI log.
//!
//! What surrounds it is blanked, so that errors keep their lines and columns.

use super::{log_lines, starts_like_json, tlc_text, toolbox};

/// How comments start and end in the languages that traces are pasted from.
const COMMENTS: [(&str, &str); 5] = [("//", "\n"), ("#", "\n"), ("\\*", "\n"), ("/*", "*/"), ("(*", "*)")];

/// The trace in a text that cannot be read as it is.
pub fn extract(text: &str) -> Option<String> {
    if tlc_text::has_states(text) || log_lines::has_event(text) {
        return None;
    }
    // A timestamp in brackets starts like JSON.
    let unprefixed = without_log_prefixes(text);
    if unprefixed.is_some() || starts_like_value(text) {
        return unprefixed;
    }
    fenced(text).or_else(|| after_comments(text))
}

fn starts_like_value(text: &str) -> bool {
    starts_like_json(text) || toolbox::is_export(text)
}

fn blanked(text: &str) -> impl Iterator<Item = char> {
    text.chars().map(|c| if c == '\n' { c } else { ' ' })
}

/// The first fenced block of Markdown that starts like a value.
fn fenced(text: &str) -> Option<String> {
    let is_fence = |line: &str| ["```", "~~~"].iter().any(|fence| line.trim_start().starts_with(fence));
    let mut lines = text.lines().enumerate();
    loop {
        let (index, _) = lines.find(|(_, line)| is_fence(line))?;
        let block = lines.by_ref().map(|(_, line)| line).take_while(|line| !is_fence(line));
        let block = block.collect::<Vec<_>>().join("\n");
        if let Some(block) = after_comments(&block) {
            return Some("\n".repeat(index + 1) + &block);
        }
    }
}

fn after_comments(text: &str) -> Option<String> {
    let mut rest = text.trim_start();
    while let Some((start, end)) = COMMENTS.iter().find(|(start, _)| rest.starts_with(start)) {
        rest = rest[start.len()..].split_once(end)?.1.trim_start();
    }
    starts_like_value(rest).then(|| blanked(&text[..text.len() - rest.len()]).collect::<String>() + rest)
}

fn without_log_prefixes(text: &str) -> Option<String> {
    let prefix = text.lines().find_map(tlc_text::log_prefix)?;
    // A script may quote TLC in its comments.
    if text.lines().any(|line| matches!(line.split_whitespace().next(), Some("protocol" | "nodes"))) {
        return None;
    }
    let pattern: Vec<char> = prefix.chars().filter(|c| !is_variable(*c)).collect();
    let numbers_at_end = prefix[prefix.trim_end_matches(is_variable).len()..].split_whitespace().count();
    let mut plain = String::new();
    for line in text.split_inclusive('\n') {
        let rest = after_prefix(line, &pattern, numbers_at_end).unwrap_or(line);
        plain.extend(blanked(&line[..line.len() - rest.len()]));
        plain += rest;
    }
    tlc_text::has_states(&plain).then_some(plain)
}

/// The prefixes of one log differ in their digits and their padding.
fn is_variable(c: char) -> bool {
    c.is_ascii_digit() || c == ' '
}

fn after_prefix<'l>(mut line: &'l str, pattern: &[char], numbers_at_end: usize) -> Option<&'l str> {
    for fixed in pattern {
        line = line.trim_start_matches(is_variable).strip_prefix(*fixed)?;
    }
    for _ in 0..numbers_at_end {
        let is_digit = |c: char| c.is_ascii_digit();
        line = line.trim_start_matches(' ').strip_prefix(is_digit)?.trim_start_matches(is_digit);
    }
    Some(line)
}
