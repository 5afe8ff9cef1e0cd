//! The tables in the body of a block that names its script with `src`. They replace the script's own, so that one run
//! can be shown in several figures.

use consensus_lab_engine::scenario::{Diagnostic, is_table_line};

/// The first word of a line, unless it is blank or a comment.
fn keyword(line: &str) -> Option<&str> {
    line.split_whitespace().next().filter(|word| !word.starts_with('#'))
}

/// The number of the first line of a body that is no part of a table.
pub fn first_foreign_line(body: &str) -> Option<u32> {
    let keywords = (1..).zip(body.lines()).filter_map(|(number, line)| Some((number, keyword(line)?)));
    let is_foreign =
        |index: usize, word| if index == 0 { !matches!(word, "table" | "without") } else { !is_table_line(word) };
    keywords.enumerate().find(|(index, (_, word))| is_foreign(*index, *word)).map(|(_, (number, _))| number)
}

/// Whether a body has more than blanks and comments.
pub fn has_lines(body: &str) -> bool {
    body.lines().any(|line| keyword(line).is_some())
}

/// Whether a body has a `without` line.
pub fn has_broken_story(body: &str) -> bool {
    body.lines().any(|line| keyword(line) == Some("without"))
}

/// A script with the tables of a body.
pub struct Story {
    /// The script's other lines keep their numbers, and the body follows them.
    pub text: String,
    lines_before_body: u32,
}

impl Story {
    pub fn new(script: &str, body: &str) -> Self {
        let lines = script.lines();
        let kept: Vec<&str> =
            lines.map(|line| if keyword(line).is_some_and(is_table_line) { "" } else { line }).collect();
        let head = format!("{}\n\n", kept.join("\n").trim_end());
        Self { lines_before_body: head.lines().count() as u32, text: head + body }
    }

    /// A diagnostic with its line counted from the start of the body; `None` if it is not about the body.
    pub fn in_body(&self, diagnostic: &Diagnostic) -> Option<Diagnostic> {
        let line = diagnostic.line?.checked_sub(self.lines_before_body).filter(|line| *line > 0)?;
        Some(Diagnostic { line: Some(line), ..diagnostic.clone() })
    }
}
