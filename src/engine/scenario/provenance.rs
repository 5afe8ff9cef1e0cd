//! The origin of a script: that a search found it, which property it violates, where its steps begin, and that it was
//! edited.
//!
//! A search states that in one comment, such as `# origin: search property=agreement steps=6 start=2`. It belongs to the
//! leading comment, which a link keeps.

use serde::Serialize;

use super::lexer::without_bom;
use super::syntax::{ScriptLine, lines_of};

/// The comment that the link of a changed branch has above its description.
pub(super) const ORIGINAL: &str = "In the original run:";

/// How the comment with an [`Origin`] begins.
pub(super) const MARK: &str = "origin: search";

/// What a search says about a script that it wrote.
#[derive(Clone, Copy, Default)]
pub(super) struct Origin<'a> {
    /// Whether a search wrote it at all.
    pub is_found: bool,
    property: Option<&'a str>,
    /// How many steps the checker counted, and how many actions before them lead to the start state.
    steps: Option<usize>,
    start: Option<usize>,
    /// Whether it has such steps. A restored link may not say how many.
    has_steps: bool,
}

impl<'a> Origin<'a> {
    pub fn of(lines: &'a [ScriptLine]) -> Self {
        let Some(mark) = lines.iter().find(|line| is_mark(&line.text)) else { return Self::default() };
        let steps = number_after(&mark.text, " steps=");
        let start = number_after(&mark.text, " start=");
        Self {
            is_found: true,
            property: word_after(&mark.text, " property="),
            steps,
            start,
            has_steps: word_after(&mark.text, " steps=").is_some(),
        }
    }
}

/// The line by which a search marks a script as its own.
pub fn mark(property: &str) -> String {
    format!("# {MARK} property={property}\n")
}

/// A counterexample with its mark. Its last `steps` actions are those that the checker counted.
pub(crate) fn marked(script: &str, property: &str, steps: usize) -> String {
    let lines = lines_of(script);
    let start = lines.iter().rev().filter(|it| it.keyword == "at").skip(steps).filter(|it| !is_setup(it)).count();
    format!("# {MARK} property={property} steps={steps} start={start}\n{script}")
}

pub(crate) fn is_mark(line: &str) -> bool {
    comment_of(line)
        .is_some_and(|comment| comment.strip_prefix(MARK).is_some_and(|it| it.is_empty() || it.starts_with(' ')))
}

pub(super) fn comment_of(line: &str) -> Option<&str> {
    without_bom(line).trim().strip_prefix('#').map(str::trim)
}

/// The script of a changed branch may have gained such actions.
fn is_setup(line: &ScriptLine) -> bool {
    line.action.as_ref().is_some_and(|it| matches!(&*it.verb, "rule" | "spawn"))
}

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

/// The lines of the comment with which a script starts, without their signs. A mark counts as an empty one.
pub(super) fn leading_comment(script: &str) -> Vec<&str> {
    script.lines().map_while(|line| if is_mark(line) { Some("") } else { comment_of(line) }).collect()
}

pub(super) fn title_clauses(title: &str, origin: Origin<'_>) -> Vec<TitleClause> {
    let texts: Vec<&str> = title.strip_prefix("Untitled: ").unwrap_or(title).split(": ").collect();
    let mut clauses = Vec::new();
    for (index, text) in texts.iter().enumerate() {
        let is_last = index + 1 == texts.len();
        let rules = text.strip_prefix("Without ").filter(|_| index == 0 && !is_last);
        // A title that the user has rewritten stays as it is.
        let claim = text.split(" with ").next().unwrap_or(text);
        let property = origin.property.filter(|id| is_last && claim.strip_suffix(" breaks") == Some(id));
        clauses.push(TitleClause {
            text: (*text).to_owned(),
            without: rules.map(|ids| ids.split(", ").map(str::to_owned).collect()).unwrap_or_default(),
            property: property.map(str::to_owned),
        });
    }
    clauses
}

pub(super) fn finding(description: &str) -> Finding {
    let (summary, bounds) = description.split_at(description.find(". ").map_or(description.len(), |stop| stop + 1));
    Finding { summary: summary.to_owned(), bounds: bounds.trim().to_owned() }
}

/// Whether a search wrote the script, so that each of its lines was once possible.
pub fn is_found(script: &str) -> bool {
    script.lines().any(is_mark)
}

/// The steps of a counterexample; `None` unless the script is the checker's, and time stands still in it.
pub fn counted_steps(script: &str) -> Option<CountedSteps> {
    let lines = lines_of(script);
    let Origin { steps, start, has_steps: true, .. } = Origin::of(&lines) else { return None };
    let is_changed = lines.iter().any(|line| comment_of(&line.text) == Some(ORIGINAL));
    // The link of a replay with edited code lacks the steps that were skipped.
    let written = lines.iter().filter(|line| line.keyword == "at").count();
    let exact = steps.filter(|steps| !is_changed && written >= steps.saturating_add(start.unwrap_or(0)));
    let end_ms = lines.iter().find(|line| line.keyword == "run")?.time_ms?;
    let is_counted = |line: &&ScriptLine| line.keyword == "at" && (exact.is_some() || !is_setup(line));
    let actions: Vec<&ScriptLine> = lines.iter().filter(is_counted).collect();
    let index = match (exact, steps) {
        (Some(steps), _) => actions.len().checked_sub(steps)?,
        // A changed branch may have lost or gained steps, so there the start state's actions are counted.
        (None, Some(_)) => start.unwrap_or(0),
        (None, None) => actions.iter().position(|line| line.time_ms == Some(end_ms))?,
    };
    let first = actions.get(index).filter(|line| line.time_ms == Some(end_ms))?;
    Some(CountedSteps { count: exact.unwrap_or(0), line: first.number })
}

/// The frame from which a link's script has its sender's actions. `www/lab/run/time/marks.js` writes that last line.
pub(crate) fn changed_from(script: &str) -> Option<u32> {
    u32::try_from(number_after(script.lines().next_back()?, "# Changed by hand from frame ")?).ok()
}

fn word_after<'a>(text: &'a str, before: &str) -> Option<&'a str> {
    text.trim().split_once(before)?.1.split(' ').next()
}

pub(super) fn number_after(text: &str, before: &str) -> Option<usize> {
    word_after(text, before)?.parse().ok()
}
