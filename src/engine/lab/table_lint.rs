//! Checks of a script's tables for the editor and the command line. The protocols' wasm modules do not contain them.

use std::task::Poll;

use super::when::When;
use super::written::{TableSearch, written_tables};
use crate::node::Roster;
use crate::scenario::{Diagnostic, Scenario, nearest_word, read_with};

/// The errors of the `when` lines that need no run.
fn check_when_lines(scenario: &Scenario) -> Vec<Diagnostic> {
    let Ok(info) = scenario.info() else { return Vec::new() };
    let cast = scenario.cast(&Roster::default());
    let mut found = Vec::new();
    for table in &scenario.tables {
        match When::read(scenario, table) {
            Err(error) => found.push(error),
            Ok(when) if when.advice.iter().any(|advice| advice.is_warning) => {
                found.extend(when.advice.into_iter().filter(|advice| advice.is_warning).map(as_error));
            }
            Ok(mut when) => {
                for lint in when.conditions().filter_map(|watch| watch.impossible_value(info, &cast)) {
                    found.push(Diagnostic {
                        nearest: lint.nearest,
                        ..Diagnostic::at_line(table.when_line, lint.message)
                    });
                }
            }
        }
    }
    found
}

/// As [`check_when_lines`], for an editor, which puts a suggestion in the place of the text that is marked.
pub(super) fn diagnose_when_lines(scenario: &Scenario, script: &str) -> Vec<Diagnostic> {
    let mut found = check_when_lines(scenario);
    for diagnostic in &mut found {
        let (Some(line), Some(meant)) = (diagnostic.line, diagnostic.nearest.take()) else { continue };
        let text = script.lines().nth((line as usize).saturating_sub(1)).unwrap_or_default();
        let mut column = 1;
        for word in text.split(char::is_whitespace) {
            let to = column + word.chars().count() as u32;
            if diagnostic.message.contains(&format!("“{word}”")) && nearest_word(word, &[&meant]).is_some() {
                (diagnostic.column, diagnostic.to) = (Some(column), Some(to));
            }
            column = to + 1;
        }
        if diagnostic.column.is_some() {
            diagnostic.nearest = Some(meant);
        } else {
            diagnostic.message += &format!(" Did you mean “{meant}”?");
        }
    }
    found
}

fn as_error(diagnostic: Diagnostic) -> Diagnostic {
    Diagnostic { is_warning: false, ..diagnostic }
}

/// The `when` lines that put a table at another moment than they say, in line order. It plays the script if that has
/// any tables. A story whose tables are not found at all is left to [`check_stories`].
pub fn misplaced_tables(scenario: &Scenario, seed: u64) -> Vec<Diagnostic> {
    let mut errors = check_when_lines(scenario);
    for story in scenario.stories() {
        for table in written_tables(&story, seed).unwrap_or_default() {
            for error in table.warnings.into_iter().map(as_error) {
                if !errors.contains(&error) {
                    errors.push(error);
                }
            }
        }
    }
    errors.sort_by_key(|error| error.line);
    errors
}

/// Removes from the lines that make no difference to the verdict those without which a table would be missing, or would
/// show something else. `scenario` is what `script` parses to.
pub fn spare_lines_of_tables(scenario: &Scenario, script: &str, seed: u64, redundant: &mut Vec<Diagnostic>) {
    let Some(usual) = shown(scenario, seed).filter(|shown| !shown.is_empty()) else { return };
    redundant.retain(|diagnostic| {
        if scenario.expectations.iter().any(|expected| Some(expected.line) == diagnostic.line) {
            return true;
        }
        let lines = (1..).zip(script.lines()).filter(|(number, _)| Some(*number) != diagnostic.line);
        let without: String = lines.flat_map(|(_, text)| [text, "\n"]).collect();
        let other = read_with(scenario.registry(), &without, None).ok().and_then(|other| shown(&other, seed));
        other.as_ref() == Some(&usual)
    });
}

/// The texts that the tables of each story show; `None` if a table is not found.
fn shown(scenario: &Scenario, seed: u64) -> Option<Vec<Vec<String>>> {
    let mut texts = Vec::new();
    for story in scenario.stories() {
        let Ok(Poll::Ready(found)) = TableSearch::new(&story, seed).poll(usize::MAX) else { return None };
        texts.extend(found.into_iter().map(|found| found.texts));
    }
    Some(texts)
}

/// Checks the tables of the working story and of each broken one.
///
/// # Errors
/// As [`written_tables`].
pub fn check_stories(scenario: &Scenario, seed: u64) -> Result<(), Diagnostic> {
    scenario.stories().iter().try_for_each(|story| written_tables(story, seed).map(drop))
}
