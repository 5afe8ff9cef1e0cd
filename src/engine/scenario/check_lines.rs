//! Parses the lines that configure the model checker (`check`, `ask`, `reach` and the expected result) into
//! [`CheckLines`]. The search starts from the final state of the scenario in the remaining lines.
//!
//! ```text
//! check      property election_safety timers 3 crashes 1   # the bounds of the search
//! ask        write x=1                                     # a request that the search may send
//! expect     shortest 8                                    # or none
//! ```
//!
//! With lines such as `reach role a is leader`, the search looks for a state that satisfies all of them instead of a
//! violation.

use super::diagnostic::{Diagnostic, choices, quoted};
use super::grammar::read_with;
use super::lexer::{Line, Reader};
use super::plan::Scenario;
use super::vocabulary::Vocabulary;
use crate::registry::Registry;

/// The model checker configuration in a script.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CheckLines {
    /// The ids of the properties to check. Empty means all invariants.
    pub properties: Vec<String>,
    /// The maximum number of steps of each kind, by keyword.
    pub steps: Vec<(String, u8)>,
    /// The client requests, without a target node.
    pub requests: Vec<String>,
    /// Conditions that the goal state must satisfy together, in `expect` syntax.
    pub reach: Vec<String>,
    /// The expected result of the search.
    pub expected: Option<Shortest>,
}

/// The search result that a script expects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shortest {
    /// The shortest counterexample has this many steps.
    Lines(u32),
    /// There is no counterexample.
    None,
}

/// Parses a script and its checker configuration, which is `None` without a `check` line. `steps` lists the step kinds
/// that a scope can bound.
///
/// # Errors
/// The first error, with its line and column.
pub fn read_asked_with(
    registry: &Registry,
    text: &str,
    steps: &[&str],
) -> Result<(Scenario, Option<CheckLines>), Diagnostic> {
    let lines: Vec<(u32, &str)> = (1..).zip(text.lines()).collect();
    let cut =
        |(number, text): &(u32, &'_ str)| Line::cut(Some(*number), text).map(|line| line.words[0].text.to_owned());
    if !lines.iter().any(|line| cut(line).as_deref() == Some("check")) {
        return Ok((read_with(registry, text, None)?, None));
    }
    let mine: Vec<_> =
        lines.iter().filter_map(|(number, text)| Line::cut(Some(*number), text)).filter(is_asked).collect();
    let scenario = read_with(registry, &without_check_lines(text), None)?;
    let vocabulary = Vocabulary::of(scenario.info()?);
    let mut asked = CheckLines::default();
    let mut checks = 0;
    for line in &mine {
        let mut words = line.reader();
        match words.word("a line")?.text {
            "check" if checks > 0 => return Err(line.diagnose(None, "An earlier line already sets the check.")),
            "check" => {
                checks += 1;
                read_scope(&mut words, &vocabulary, steps, &mut asked)?;
            }
            "ask" => {
                words.clone().word("a client request, like: write x=1")?;
                asked.requests.push(words.text().to_owned());
            }
            "reach" => {
                words.clone().word("a condition, like: role a is leader")?;
                asked.reach.push(words.text().to_owned());
            }
            _ if asked.expected.is_some() => {
                return Err(line.diagnose(None, "An earlier line already sets the expected result of the search."));
            }
            _ => asked.expected = Some(read_expected(&mut words)?),
        }
    }
    Ok((scenario, Some(asked)))
}

/// A script whose lines that configure the search are blank, so that the others keep their numbers.
pub fn without_check_lines(text: &str) -> String {
    let is_kept = |line: &str| !Line::cut(None, line).is_some_and(|line| is_asked(&line));
    text.lines().flat_map(|line| [if is_kept(line) { line } else { "" }, "\n"]).collect()
}

/// Whether a line configures the search rather than the run.
fn is_asked(line: &Line<'_>) -> bool {
    let words: Vec<&str> = line.words.iter().map(|word| word.text).collect();
    matches!(words.as_slice(), ["check" | "ask" | "reach", ..] | ["expect", "shortest", ..] | ["expect", "none"])
}

fn read_scope(
    words: &mut Reader<'_, '_>,
    vocabulary: &Vocabulary,
    steps: &[&str],
    asked: &mut CheckLines,
) -> Result<(), Diagnostic> {
    let line = words.line;
    while let Some(word) = words.peek() {
        words.word("a step")?;
        if word.text == "property" {
            let id = words.word("the id of a property")?;
            let properties = || vocabulary.properties.iter().copied();
            if !properties().any(|property| property == id.text) {
                let message = format!("There is no property {}: expected {}.", quoted(id.text), choices(properties()));
                return Err(line.wrong(id, message, properties()));
            }
            asked.properties.push(id.text.to_owned());
        } else if steps.contains(&word.text) {
            let count = words.word("how many")?;
            let bad = || {
                line.diagnose(Some(count), format!("{} is not a valid number of {}.", quoted(count.text), word.text))
            };
            asked.steps.push((word.text.to_owned(), count.text.parse().map_err(|_| bad())?));
        } else {
            let right = || steps.iter().copied().chain(["property"]);
            let message = format!("There is no search option {}: expected {}.", quoted(word.text), choices(right()));
            return Err(line.wrong(word, message, right()));
        }
    }
    Ok(())
}

fn read_expected(words: &mut Reader<'_, '_>) -> Result<Shortest, Diagnostic> {
    let line = words.line;
    let expected = if words.take("none") {
        Shortest::None
    } else {
        words.must("shortest")?;
        let count = words.word("a number of lines")?;
        let bad = || line.diagnose(Some(count), format!("{} is not a valid number of lines.", quoted(count.text)));
        Shortest::Lines(count.text.parse().map_err(|_| bad())?)
    };
    words.end()?;
    Ok(expected)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{read_asked, registry};

    const STEPS: [&str; 2] = ["timers", "crashes"];

    fn diagnostic(lines: &str) -> String {
        let text = format!("protocol {}\nnodes b c\nrun 1s\n{lines}", registry().summaries()[0].module.protocol);
        read_asked(&text, &STEPS).expect_err("the script is invalid").to_string()
    }

    #[test]
    fn parses_checker_lines_alongside_the_scenario() {
        let protocol = registry().summaries()[0].module.protocol;
        let text =
            format!("protocol {protocol}\ncheck timers 3 crashes 1\nnodes b c\nask write x=1\nexpect shortest 8\n");
        let (scenario, asked) = read_asked(&text, &STEPS).expect("the script is valid");
        assert_eq!(scenario.expectations, []);
        let steps = vec![("timers".to_owned(), 3), ("crashes".to_owned(), 1)];
        let requests = vec!["write x=1".to_owned()];
        let expected = Some(Shortest::Lines(8));
        assert_eq!(asked, Some(CheckLines { steps, requests, expected, ..CheckLines::default() }));
        assert_eq!(read_asked(&format!("protocol {protocol}\nnodes b\n"), &STEPS).map(|(_, asked)| asked), Ok(None));
    }

    #[test]
    fn invalid_checker_lines_are_reported_with_their_position() {
        let wrong = diagnostic("check timer 3");
        assert!(wrong.starts_with("Line 4, column 7: There is no search option “timer”"), "{wrong}");
        assert!(wrong.ends_with("Did you mean “timers”?"), "{wrong}");
        assert_eq!(diagnostic("check timers x"), "Line 4, column 14: “x” is not a valid number of timers.");
        assert!(diagnostic("check timers").contains("Unexpected end of line"));
        assert!(diagnostic("check property one_hots").contains("There is no property “one_hots”"));
        assert!(diagnostic("check timers 1\nexpect shortest").contains("Line 5"));
        assert!(diagnostic("check timers 1\ncheck timers 2").contains("An earlier line already sets the check."));
        assert!(diagnostic("check timers 1\nnoeds b").starts_with("Line 5, column 1: No line starts with “noeds”"));
    }
}
