//! The student's files as they were compiled, and the places in them that sentences name.

use std::collections::BTreeMap;
use std::fmt::{self, Write};
use std::fs;
use std::path::Path;

use consensus_lab_host::system::{cannot_read, shown};
use serde::{Deserialize, Serialize};

use crate::diagnosis::Diagnosis;

/// The file in which `adapter/prepare` keeps them, and from which the page shows them.
pub const SOURCES: &str = "sources.json";
/// An excerpt ends a longer line, such as one with embedded data, with an ellipsis.
const LINE_CHARS_MAX: usize = 240;

#[derive(Deserialize)]
pub struct Sources {
    files: BTreeMap<String, String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Place {
    file: String,
    /// From 1.
    line: usize,
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.file, self.line)
    }
}

impl Place {
    /// Reads `FILE:LINE`.
    pub fn parse(text: &str) -> Option<Self> {
        let (file, line) = text.rsplit_once(':')?;
        Some(Self { file: file.to_owned(), line: line.parse().ok()? })
    }
}

impl Sources {
    pub fn read(work: &Path) -> Result<Self, String> {
        let file = work.join(SOURCES);
        let text = fs::read_to_string(&file).map_err(|error| cannot_read(&file, &error))?;
        serde_json::from_str(&text)
            .map_err(|error| format!("{} is damaged ({error}). Run the command again.", shown(&file)))
    }

    /// The file for a saved failure. The page shows the diagnosis for the run that has this title.
    pub fn to_json_with(&self, title: &str, diagnosis: &Diagnosis) -> String {
        let mut failure = serde_json::json!(diagnosis);
        failure["title"] = title.into();
        serde_json::json!({ "version": 1, "files": self.files, "failure": failure }).to_string()
    }

    /// Each `FILE:LINE` of a text whose file is one of these, in order.
    pub fn places_in(&self, text: &str) -> Vec<Place> {
        let mut found = Vec::new();
        for (colon, _) in text.match_indices(':') {
            let (before, after) = (&text[..colon], &text[colon + 1..]);
            let digits = after.split(|c: char| !c.is_ascii_digit()).next().unwrap_or_default();
            let file = self.files.keys().filter(|name| before.ends_with(*name)).max_by_key(|name| name.len());
            if let (Some(file), Ok(line)) = (file, digits.parse()) {
                found.push(Place { file: file.clone(), line });
            }
        }
        found
    }

    /// How many lines above a place its function begins. `None` if no line above it starts with `func`.
    pub fn lines_into_function(&self, place: &Place) -> Option<usize> {
        let above: Vec<&str> = self.files.get(&place.file)?.lines().take(place.line).collect();
        above.iter().rev().position(|line| line.starts_with("func "))
    }

    /// Whether a place is further down in the function of another.
    pub fn follows(&self, place: &Place, other: &Place) -> bool {
        let is_below = place.file == other.file && place.line > other.line;
        is_below && self.lines_into_function(place).is_some_and(|lines| lines >= place.line - other.line)
    }

    /// The lines from one place to a later one of its function; none for any other two.
    pub fn lines_between(&self, from: &Place, to: &Place) -> impl Iterator<Item = &str> {
        let text = self.files.get(&from.file).filter(|_| self.follows(to, from));
        text.map_or("", String::as_str).lines().take(to.line).skip(from.line)
    }

    /// Whether the function of a place has a name up to there.
    pub fn has_used(&self, place: &Place, name: &str) -> bool {
        self.lines_into_function(place).is_some_and(|lines| self.excerpt(place, lines, 0).contains(name))
    }

    /// The numbered lines around a place, with `>` at the place itself.
    pub fn excerpt(&self, place: &Place, lines_before: usize, lines_after: usize) -> String {
        let text = self.files.get(&place.file).map_or("", String::as_str);
        let shown = place.line.saturating_sub(lines_before)..=place.line + lines_after;
        let lines: Vec<(usize, String)> = (1..)
            .zip(text.lines())
            .filter(|(number, _)| shown.contains(number))
            .map(|(number, line)| (number, line.trim_end().replace('\t', "    ")))
            .collect();
        let indent_of = |line: &str| line.len() - line.trim_start_matches(' ').len();
        let indent = lines.iter().filter(|(_, line)| !line.is_empty()).map(|(_, line)| indent_of(line)).min();
        let mut excerpt = String::new();
        for (number, line) in &lines {
            let sign = if *number == place.line { '>' } else { ' ' };
            let code = line.get(indent.unwrap_or(0)..).unwrap_or_default();
            let code = match code.char_indices().nth(LINE_CHARS_MAX) {
                Some((end, _)) => format!("{}…", &code[..end]),
                None => code.to_owned(),
            };
            _ = writeln!(excerpt, "{}", format!("  {sign} {number:>4}  {code}").trim_end());
        }
        excerpt
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sources() -> Sources {
        let files = [("util.go", "a\r\n\tb\r\n\t\tc\r\n"), ("kv/util.go", "x\nfunc f() {\n\tfunc () {\n\t\tg()\n")];
        Sources { files: files.into_iter().map(|(name, text)| (name.to_owned(), text.to_owned())).collect() }
    }

    #[test]
    fn a_place_has_the_longest_known_name() {
        let places = sources().places_in("x: 1 (kv/util.go:12, called from util.go:3; other.go:4) util.go:");
        assert_eq!(places.iter().map(Place::to_string).collect::<Vec<_>>(), ["kv/util.go:12", "util.go:3"]);
    }

    #[test]
    fn a_function_begins_at_the_top_level() {
        let lines = [1, 2, 4].map(|line| sources().lines_into_function(&Place { file: "kv/util.go".to_owned(), line }));
        assert_eq!(lines, [None, Some(0), Some(2)]);
    }

    #[test]
    fn an_excerpt_shortens_a_long_line_visibly() {
        let sources = Sources { files: [("data.go".to_owned(), "é".repeat(LINE_CHARS_MAX + 1))].into() };
        let excerpt = sources.excerpt(&Place { file: "data.go".to_owned(), line: 1 }, 0, 0);
        assert_eq!(excerpt, format!("  >    1  {}…\n", "é".repeat(LINE_CHARS_MAX)));
    }

    #[test]
    fn an_excerpt_ends_with_its_file_and_loses_the_common_indent() {
        let place = Place { file: "util.go".to_owned(), line: 3 };
        assert_eq!(sources().excerpt(&place, 1, 5), "       2  b\n  >    3      c\n");
    }
}
