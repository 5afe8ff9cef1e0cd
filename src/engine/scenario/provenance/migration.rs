//! Recovers the origin of a script that an earlier release wrote, from the phrases in its title and comments. Nothing
//! else reads those, so today's searches may word theirs as they like.

use super::{Origin, ScriptLine, comment_of, number_after};

pub fn origin(lines: &[ScriptLine]) -> Origin<'_> {
    let title = lines.iter().find(|line| line.keyword == "title");
    let property = match title.map_or(&[][..], |line| &line.args) {
        [before @ .., id, verb] if verb == "breaks" && before.last().is_none_or(|it| it.ends_with(':')) => Some(&**id),
        _ => None,
    };
    // A handwritten title may end in the same way.
    let is_expected = |id: &str| {
        let is_claim =
            |line: &ScriptLine| matches!(&line.args[..], [.., kind, last] if kind == "property" && last == id);
        id == "proof" || id == "assertion" || lines.iter().any(|line| line.keyword == "expect" && is_claim(line))
    };
    let is_minimised = title.is_some_and(|line| number_after(&line.text, ", violated by ").is_some());
    let comment = comment_above(lines);
    let steps =
        comment.split_once(" is violated after ").and_then(|(_, rest)| rest.split_once(" step")?.0.parse().ok());
    // A link of version 0.1.0 may have only the checker's title.
    let has_title = property.is_some() && title.is_some_and(|line| line.number == 1 && line.args[0] == "Without");
    Origin {
        is_found: property.is_some_and(is_expected) || is_minimised,
        property,
        steps,
        start: number_after(&comment, "reaches it with "),
        has_steps: steps.is_some() || has_title,
    }
}

/// `swarm` quoted the expectation that failed.
pub fn is_from_swarm(lines: &[ScriptLine]) -> bool {
    let comment = comment_above(lines);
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
