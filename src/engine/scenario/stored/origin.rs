//! Recovers the origin of a stored script that has no [mark](crate::scenario::provenance), from the phrases in its title
//! and comments. Nothing else reads those, so searches may word theirs as they like.

use crate::scenario::provenance::{MARK, comment_of, is_mark, number_after};
use crate::scenario::syntax::{ScriptLine, lines_of};

/// The mark that a script lacks, with its line feed; `None` if it has one, or if no search wrote it.
pub(super) fn missing_mark(script: &str) -> Option<String> {
    let lines = lines_of(script);
    if lines.iter().any(|line| is_mark(&line.text)) {
        return None;
    }
    let title = lines.iter().find(|line| line.keyword == "title");
    let property = match title.map_or(&[][..], |line| &line.args) {
        [before @ .., id, verb] if verb == "breaks" && before.last().is_none_or(|it| it.ends_with(':')) => Some(&**id),
        _ => None,
    };
    let comment = comment_above(&lines);
    let steps = number_after(&comment, " is violated after ");
    // A link of format 1 may have only the checker's title.
    let has_title = property.is_some() && title.is_some_and(|line| line.number == 1 && line.args[0] == "Without");
    let is_minimised = title.is_some_and(|line| number_after(&line.text, ", violated by ").is_some());
    // A handwritten title may end in “breaks” too.
    let is_expected = property.is_some_and(|id| expects(&lines, id));
    if !(is_expected || steps.is_some() || has_title || is_minimised || quotes_expectation(&lines, &comment)) {
        return None;
    }

    let mut mark = format!("# {MARK}");
    if let Some(property) = property {
        mark += &format!(" property={property}");
    }
    match steps {
        Some(steps) => {
            let start = number_after(&comment, "reaches it with ").unwrap_or(0);
            mark += &format!(" steps={steps} start={start}");
        }
        None if has_title => mark += " steps=unknown",
        None => {}
    }
    Some(mark + "\n")
}

fn expects(lines: &[ScriptLine], id: &str) -> bool {
    let is_claim = |line: &ScriptLine| matches!(&line.args[..], [.., kind, last] if kind == "property" && last == id);
    id == "proof" || id == "assertion" || lines.iter().any(|line| line.keyword == "expect" && is_claim(line))
}

/// `swarm` quotes the expectation that failed.
fn quotes_expectation(lines: &[ScriptLine], comment: &str) -> bool {
    let is_quoted = |line: &ScriptLine| comment.contains(&format!("Expected “{}”: ", line.args.join(" ")));
    lines.iter().any(|line| line.keyword == "expect" && is_quoted(line))
}

/// The comments above a script's first line. A user may have put notes and blank lines before those of a search.
fn comment_above(lines: &[ScriptLine]) -> String {
    let mut comment = String::new();
    for line in lines.iter().take_while(|line| line.keyword.is_empty()) {
        comment.push_str(comment_of(&line.text).unwrap_or_default());
        comment.push(' ');
    }
    comment
}
