//! Finds lines that can be parsed, but cannot mean what they say.
//!
//! The worst typo is one that passes: `expect role nobody is Leader` holds in every run, because no role is spelled
//! like that. These checks are not part of parsing a script, so the protocols' wasm modules do not contain them.

use super::diagnostic::{Diagnostic, choices, nearest, quoted};
use super::expectation::{Claim, Expectation, Operator, Who};
use super::grammar::Draft;
use super::lexer::{Line, QUOTES, Word, without_comment};
use super::plan::Scenario;
use super::redundancy::exempted_lines;
use super::watch::Watch;
use crate::info::ProtocolInfo;
use crate::node::{Roster, read_duration_ms};
use crate::view::Domain;

/// Words that people write between names.
const CONJUNCTIONS: [&str; 5] = ["and", "or", "plus", "then", "with"];
/// Words with a meaning of their own in an expected answer. The first has it in a cell too.
pub(super) const KEYWORDS: [&str; 7] = ["nothing", "pending", "empty", "done", "refused", "failed", "unknown"];

/// `draft` and `scenario` are those of `script`.
pub(super) fn lint(script: &str, draft: &Draft<'_>, scenario: &Scenario) -> Vec<Diagnostic> {
    let Some(info) = scenario.registry().info(scenario.module.key) else { return Vec::new() };
    let roster = scenario.cast(&Roster::default());
    let known = script_words(scenario, &roster);
    let exempted = exempted_lines(script);
    let mut found = Vec::new();
    for line in draft.lines() {
        if line.words[0].text == "nodes" {
            found.extend(prose_among_names(line));
        }
        if line.words[0].text == "title" {
            found.extend(cut_title(script, line).map(as_warning));
        }
        let Some(expected) = scenario.expectations.iter().find(|expected| Some(expected.line) == line.number) else {
            continue;
        };
        if let Some(error) = impossible_value(info, &roster, line, expected) {
            found.push(error);
            continue;
        }
        let guess = misspelled_value(&known, line, expected)
            .or_else(|| prose_among_values(&known, line, expected))
            .or_else(|| misplaced_time(&known, line, expected))
            .or_else(|| malformed_pair(info, scenario, line, expected));
        // Where a mismatch fails the script, the run shows whether the guess is right.
        if !passes_on_mismatch(scenario, expected) {
            found.extend(guess.map(as_warning));
        } else if !exempted.contains(&expected.line) {
            found.extend(guess.map(with_exemption));
        }
    }
    found
}

fn as_warning(diagnostic: Diagnostic) -> Diagnostic {
    Diagnostic { is_warning: true, ..diagnostic }
}

/// An error that rests on a guess says how to overrule it.
pub(super) fn with_exemption(error: Diagnostic) -> Diagnostic {
    Diagnostic { message: format!("{} If it is meant, end the line with “# always”.", error.message), ..error }
}

/// Whether the script passes if this expectation's values match nothing.
pub(super) fn passes_on_mismatch(scenario: &Scenario, expected: &Expectation) -> bool {
    let (Claim::Cell { relation, .. } | Claim::Answer { relation, .. }) = expected.claim else { return false };
    if is_negative(expected, relation) {
        return !expected.is_to_break;
    }
    // A run with the fix has to meet a marked expectation, which proves that its values can match.
    expected.is_to_break && scenario.fix().is_none()
}

/// `title Issue #42` is the title “Issue”. A comment that is meant as one has a space after its sign.
fn cut_title(script: &str, line: &Line<'_>) -> Option<Diagnostic> {
    let text = script.lines().nth(line.number?.checked_sub(1)? as usize)?;
    let kept = without_comment(text);
    let word = text[kept.len()..].split_whitespace().next().filter(|word| word.chars().any(|sign| sign != '#'))?;
    let word = Word { text: word, column: kept.chars().count() as u32 + 1 };
    let message = format!("{} starts a comment, so the title ends before it.", quoted(word.text));
    Some(Diagnostic { nearest: Some(format!("({})", word.text)), ..line.diagnose(Some(word), message) })
}

impl Watch {
    /// As [`impossible_value`].
    pub(crate) fn impossible_value(&self, info: &ProtocolInfo, roster: &Roster) -> Option<Diagnostic> {
        impossible_value(info, roster, &Line::cut(None, &self.expected.text)?, &self.expected)
    }
}

/// The keys and values of a script's requests, and the names of its nodes.
pub(super) fn script_words<'s>(scenario: &'s Scenario, roster: &'s Roster) -> Vec<&'s str> {
    let actions = scenario.timed.iter().chain(&scenario.framed).flat_map(|planned| parts(&planned.text));
    actions.chain(roster.ids().flat_map(|node| parts(roster.name(node)))).collect()
}

/// Whether a comparison is met when its values match nothing.
fn is_negative(expected: &Expectation, operator: Operator) -> bool {
    let is_nobody = matches!(expected.claim, Claim::Cell { who: Who::Nobody(_), .. });
    expected.is_negated ^ is_nobody ^ (operator == Operator::Lacks)
}

/// Finds a time after the values.
fn misplaced_time(known: &[&str], line: &Line<'_>, expected: &Expectation) -> Option<Diagnostic> {
    let (operator, [_, .., last]) = comparison(line, expected)? else { return None };
    let is_time = last.text.ends_with(char::is_alphabetic) && read_duration_ms(last.text).is_some();
    let message =
        format!("{} is compared as a value. A time comes first: expect at {} …", quoted(last.text), last.text);
    (is_time && is_negative(expected, operator) && !known.contains(&last.text))
        .then(|| line.diagnose(Some(*last), message))
}

/// Finds anything but `KEY=VALUE` in a column of [`Domain::Pairs`].
fn malformed_pair(
    info: &ProtocolInfo,
    scenario: &Scenario,
    line: &Line<'_>,
    expected: &Expectation,
) -> Option<Diagnostic> {
    let Claim::Cell { column, .. } = expected.claim else { return None };
    let id = info.columns.get(column).map(|column| column.id).filter(|id| (info.column_domain)(id) == Domain::Pairs)?;
    let is_requested = |text: &str| scenario.timed.iter().chain(&scenario.framed).any(|it| it.text.contains(text));
    // A value may have several words, if a request has them in that order.
    let mut value = String::new();
    let word =
        comparison(line, expected)?.1.iter().filter(|word| !word.text.chars().all(is_symbol)).find(
            |word| match word.text.split_once('=') {
                Some((key, first)) => {
                    first.clone_into(&mut value);
                    key.is_empty() || first.is_empty()
                }
                None if value.is_empty() => true,
                None => {
                    value.extend([" ", word.text]);
                    !is_requested(&value)
                }
            },
        )?;
    Some(line.diagnose(Some(*word), format!("The column {id} never shows {}: expected KEY=VALUE.", quoted(word.text))))
}

/// `nodes a b and c` makes four nodes, and `nodes 3 servers` two.
fn prose_among_names(line: &Line<'_>) -> Option<Diagnostic> {
    let is_number = |word: &Word<'_>| word.text.parse::<usize>().is_ok();
    let names = &line.words[1..];
    if let [count, noun] = names
        && is_number(count)
        && noun.text.ends_with('s')
    {
        let message =
            format!("This makes two nodes, called {} and {}. List the names: nodes a b c", count.text, noun.text);
        return Some(line.diagnose(Some(*count), message));
    }
    let pair = names.windows(2).skip(1).find(|pair| CONJUNCTIONS.contains(&pair[0].text))?;
    let warning = line.diagnose(Some(pair[0]), format!("This makes a node called {}.", quoted(pair[0].text)));
    Some(Diagnostic { to: Some(pair[1].end()), nearest: Some(pair[1].text.to_owned()), ..warning })
}

/// The operator of an expectation and the words of its values, which end its line.
fn comparison<'l, 'a>(line: &'l Line<'a>, expected: &Expectation) -> Option<(Operator, &'l [Word<'a>])> {
    let (Claim::Cell { relation, values, .. } | Claim::Answer { relation, values, .. }) = &expected.claim else {
        return None;
    };
    Some((*relation, line.words.get(line.words.len().checked_sub(values.len())?..)?))
}

/// Finds a comparison whose result is the same in every run, such as one with a value outside the column's [`Domain`].
pub(super) fn impossible_value(
    info: &ProtocolInfo,
    roster: &Roster,
    line: &Line<'_>,
    expected: &Expectation,
) -> Option<Diagnostic> {
    let (operator, values) = comparison(line, expected)?;
    if values.is_empty() && operator != Operator::Is {
        let message = "This comparison with “nothing” is always true. Write “is nothing”, or put “not” before it.";
        return Some(line.diagnose(None, message));
    }
    let Claim::Cell { column, .. } = expected.claim else { return None };
    let id = info.columns.get(column)?.id;
    let domain = (info.column_domain)(id);
    let never = |word: Word<'_>, shown: &str| {
        let message = format!("The column {id} never shows {}: expected {shown}.", quoted(word.text));
        line.diagnose(Some(word), message)
    };
    let names: Vec<&str> = roster.ids().map(|node| roster.name(node)).collect();
    let is_number = |text: &str| text.parse::<u64>().is_ok_and(|number| number.to_string() == text);
    if matches!(operator, Operator::Above | Operator::Below) {
        let is_text = matches!(domain, Domain::Words(_) | Domain::PerNode(_))
            || (domain == Domain::Nodes && !names.iter().any(|name| is_number(name)));
        return is_text.then(|| line.diagnose(None, format!("The column {id} never shows a number.")));
    }
    let outside = |word: Word<'_>, allowed: &[&str]| {
        let error = || never(word, &choices(allowed.iter().copied()));
        (!allowed.contains(&word.text))
            .then(|| Diagnostic { nearest: nearest(word.text, allowed.iter().copied()), ..error() })
    };
    // `is` also accepts a cell as it is displayed: “♛ leader”, “✓a ✗b”, “a b (c)”.
    let is_displayed = operator == Operator::Is;
    let values = values.iter().take_while(|word| !is_displayed || !word.text.starts_with('('));
    let values = values.filter(|word| word.text != "->" && !word.text.chars().all(is_symbol));
    let mut values = values.map(|word| if is_displayed { undecorated(*word) } else { *word });
    let is_single = matches!(domain, Domain::Number | Domain::Words(_)) && operator != Operator::Lacks;
    let second = values.clone().nth(1).filter(|_| is_single);
    let outlier = values.find_map(|word| match domain {
        Domain::Number => (!is_number(word.text)).then(|| never(word, "a whole number")),
        Domain::Words(words) => outside(word, words),
        Domain::Nodes => outside(word, &names),
        Domain::PerNode(words) => match word.text.split(':').collect::<Vec<_>>()[..] {
            [name, value, ..] => outside(word.part(0, name), &names).or_else(|| {
                let value = word.part(name.chars().count() + 1, value);
                if words.is_empty() { None } else { outside(value, words) }
            }),
            _ => Some(never(word, "NODE:VALUE")),
        },
        _ => None,
    });
    outlier.or_else(|| Some(line.diagnose(Some(second?), format!("The column {id} shows only one value."))))
}

/// Finds a remark, a second condition or punctuation among the values, where a mismatch makes the script pass.
fn prose_among_values(known: &[&str], line: &Line<'_>, expected: &Expectation) -> Option<Diagnostic> {
    const REMARK_STARTS: [&str; 6] = ["//", "/*", "--", ";", "—", "otherwise"];
    const CONNECTIVES: [&str; 6] = ["and", "or", "but", "because", "&&", "||"];
    let (operator, values) = comparison(line, expected)?;
    // An answer may be a sentence of the protocol.
    let is_cell = matches!(expected.claim, Claim::Cell { .. });
    let is_prose = |word: &&Word<'_>| {
        let text = word.text;
        let is_remark = text.starts_with(QUOTES) || REMARK_STARTS.iter().any(|start| text.starts_with(start));
        let is_joined = CONNECTIVES.contains(&text) || text.ends_with([',', ';', '.']);
        (is_remark || (is_cell && is_joined)) && !known.contains(&text)
    };
    let word = values.iter().find(is_prose).filter(|_| is_negative(expected, operator) || expected.is_to_break)?;
    let advice = "A line has one condition, values take no quotes or commas, and a comment starts with “#”.";
    Some(line.diagnose(Some(*word), format!("{} is compared as a value. {advice}", quoted(word.text))))
}

/// Dashes, arrows and dingbats.
fn is_symbol(c: char) -> bool {
    matches!(c, '–' | '\u{2190}'..='\u{27bf}')
}

fn undecorated(word: Word<'_>) -> Word<'_> {
    let text = word.text.trim_start_matches(is_symbol);
    word.part(word.text.chars().count() - text.chars().count(), text.trim_end_matches(is_symbol))
}

/// The names, keys and values in a text such as `write x=1 as alice#1`.
fn parts(text: &str) -> impl Iterator<Item = &str> {
    text.split([' ', '=', '+', ':', '#', ',']).filter(|part| !part.is_empty())
}

/// Finds a misspelled keyword, or a value that differs only in case from a word that the script uses.
fn misspelled_value(known: &[&str], line: &Line<'_>, expected: &Expectation) -> Option<Diagnostic> {
    let (_, values) = comparison(line, expected)?;
    let keywords = if matches!(expected.claim, Claim::Answer { .. }) { &KEYWORDS[..] } else { &KEYWORDS[..1] };
    // Short words are too often near a keyword by chance.
    if let [word] = values
        && word.text.len() > 5
        && !known.contains(&word.text)
        && let Some(meant) = nearest(word.text, keywords.iter().copied())
    {
        let message = format!("{} is not a keyword, so it is compared as text.", quoted(word.text));
        return Some(Diagnostic { nearest: Some(meant), ..line.diagnose(Some(*word), message) });
    }
    values.iter().enumerate().find_map(|(index, word)| {
        // The words of a sentence are the protocol's, not the script's.
        let is_own = values.len() == 1 || word.text.contains(['=', ':', '#']);
        let candidates = || keywords.iter().filter(|_| index == 0).chain(known.iter().filter(|_| is_own));
        parts(word.text).filter(|part| !candidates().any(|other| other == part)).find_map(|part| {
            // Unicode's case tables would add several kB to every core.
            let meant = candidates().find(|other| other.eq_ignore_ascii_case(part))?;
            let message = format!("Values are case-sensitive, so {} does not match {}.", quoted(part), quoted(meant));
            Some(Diagnostic {
                nearest: Some(word.text.replacen(part, meant, 1)),
                ..line.diagnose(Some(*word), message)
            })
        })
    })
}
