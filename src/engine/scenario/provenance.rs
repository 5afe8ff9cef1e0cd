//! Reads what the title and the comments of a script say about its origin: that a search found it, where its steps
//! begin, and that it was edited.
//!
//! Links and files of every release carry these phrases, so they are a stored format. Only this module reads them.

use serde::Serialize;

use super::syntax::{ScriptLine, lines_of};

/// The comment that the link of a changed branch has above its description.
pub(super) const ORIGINAL: &str = "In the original run:";

/// A part of a title, with the ids that the checker has written into it.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct TitleClause {
    /// The clause as written.
    pub text: String,
    /// What it says the run is without.
    pub without: Vec<String>,
    /// What it says is violated.
    pub property: Option<String>,
}

/// The description of a script that a search wrote.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct Finding {
    /// What was found.
    pub summary: String,
    /// What was searched.
    pub bounds: String,
}

/// The steps that the checker counted. The actions before them lead to the start state.
#[derive(Clone, Copy, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[non_exhaustive]
pub struct CountedSteps {
    /// Their number, or 0 if it is unknown.
    pub count: usize,
    /// The line of the first.
    pub line: u32,
}

/// The lines of the comment with which a script starts, without their signs.
pub(super) fn leading_comment(script: &str) -> Vec<&str> {
    let lines = script.trim_start_matches('\u{feff}').lines();
    lines.map_while(|line| line.trim().strip_prefix('#')).map(str::trim).collect()
}

pub(super) fn title_clauses(title: &str) -> Vec<TitleClause> {
    let is_id = |id: &&str| !id.is_empty() && id.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
    let texts: Vec<&str> = title.strip_prefix("Untitled: ").unwrap_or(title).split(": ").collect();
    let mut clauses = Vec::new();
    for (index, text) in texts.iter().enumerate() {
        let is_last = index + 1 == texts.len();
        let rules = text.strip_prefix("Without ").filter(|_| index == 0 && !is_last);
        clauses.push(TitleClause {
            text: (*text).to_owned(),
            without: rules.map(|ids| ids.split(", ").map(str::to_owned).collect()).unwrap_or_default(),
            property: text.strip_suffix(" breaks").filter(|id| is_last && is_id(id)).map(str::to_owned),
        });
    }
    clauses
}

pub(super) fn finding(title: &[TitleClause], description: &str) -> Option<Finding> {
    let last = title.last()?;
    if last.property.is_none() && number_between(&last.text, ", violated by ", " fault").is_none() {
        return None;
    }
    let (summary, bounds) = description.split_at(description.find(". ").map_or(description.len(), |stop| stop + 1));
    Some(Finding { summary: summary.to_owned(), bounds: bounds.trim().to_owned() })
}

/// The comments above a script's first line. A user may have put notes and blank lines before those of a search.
fn comments_above(script: &str) -> impl Iterator<Item = &str> {
    let lines = script.trim_start_matches('\u{feff}').lines().map(str::trim).filter(|line| !line.is_empty());
    lines.map_while(|line| line.strip_prefix('#')).map(str::trim)
}

fn stated_steps(comment: &str) -> Option<usize> {
    number_between(comment, " is violated after ", " step")
}

/// The line by which a search marks a script as its own.
pub const FOUND_MARK: &str = "# origin: search";

/// Whether a search wrote the script, so that each of its lines was once possible.
pub fn is_found(script: &str) -> bool {
    script.lines().any(|line| line.trim() == FOUND_MARK) || is_found_without_mark(script)
}

/// Earlier releases wrote no mark. Their titles and comments count only if they name what the script expects.
fn is_found_without_mark(script: &str) -> bool {
    let lines = lines_of(script);
    let expectations = || lines.iter().filter(|line| line.keyword == "expect").map(|line| line.args.join(" "));
    let is_expected = |id: &str| {
        ["proof", "assertion"].contains(&id) || expectations().any(|it| it.ends_with(&format!("property {id}")))
    };
    let title = lines.iter().find(|line| line.keyword == "title").map(|line| line.args.join(" ")).unwrap_or_default();
    let title = title_clauses(&title);
    let is_quoted = |comment: &str| expectations().any(|it| comment.starts_with(&format!("Expected “{it}”: ")));
    (finding(&title, "").is_some() && title.last().and_then(|it| it.property.as_deref()).is_none_or(is_expected))
        || comments_above(script).any(|line| stated_steps(line).is_some() || is_quoted(line))
}

/// The steps of a counterexample; `None` unless the script is the checker's, and time stands still in it.
pub fn counted_steps(script: &str) -> Option<CountedSteps> {
    let comment = Vec::from_iter(comments_above(script));
    let is_changed = comment.contains(&ORIGINAL);
    let steps = comment.iter().copied().find_map(stated_steps);
    // A link of version 0.1.0 may have only the checker's title.
    let title = script.lines().next()?.strip_prefix("title ").unwrap_or_default().trim();
    let has_title = title.starts_with("Without ") && title.ends_with(" breaks");
    if steps.is_none() && !has_title {
        return None;
    }
    let exact = steps.filter(|_| !is_changed);
    let lines = lines_of(script);
    let end_ms = lines.iter().find(|line| line.keyword == "run")?.time_ms?;
    let is_setup = |line: &ScriptLine| line.action.as_ref().is_some_and(|it| matches!(&*it.verb, "rule" | "spawn"));
    let is_counted = |line: &&ScriptLine| line.keyword == "at" && (exact.is_some() || !is_setup(line));
    let actions: Vec<&ScriptLine> = lines.iter().filter(is_counted).collect();
    let index = match (exact, steps) {
        (Some(steps), _) => actions.len().checked_sub(steps)?,
        // A changed branch may have lost or gained steps, so there the start state's actions are counted.
        (None, Some(_)) => number_between(&comment.join(" "), "reaches it with ", " action").unwrap_or(0),
        (None, None) => actions.iter().position(|line| line.time_ms == Some(end_ms))?,
    };
    let first = actions.get(index).filter(|line| line.time_ms == Some(end_ms))?;
    Some(CountedSteps { count: exact.unwrap_or(0), line: first.number })
}

/// The frame from which a link's script has its sender's actions. `www/run/marks.js` writes that last line.
pub(crate) fn changed_from(script: &str) -> Option<u32> {
    script.lines().next_back()?.strip_prefix("# Changed by hand from frame ")?.split(' ').next()?.parse().ok()
}

fn number_between(text: &str, before: &str, after: &str) -> Option<usize> {
    text.split_once(before)?.1.split_once(after)?.0.parse().ok()
}
