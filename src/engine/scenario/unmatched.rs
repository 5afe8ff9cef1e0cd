//! Finds an expectation that passes only because its value is written unlike anything that the run shows.
//!
//! `lint` needs a column's declared domain. This check learns the form of any column, or of a request's results, from the
//! run itself. That a value never appears is no error, since that is what the script asserts.

use super::diagnostic::{Diagnostic, nearest, quoted};
use super::evaluation::cell;
use super::expectation::{ARROW, Claim, Expectation, Operator};
use super::lint::{KEYWORDS, passes_on_mismatch, script_words, with_exemption};
use super::plan::Scenario;
use super::redundancy::exempted_lines;
use super::request_status::RequestStatus;
use super::run::Run;
use crate::collections::SortedSet;
use crate::erased::Erased;
use crate::node::{Answer, Roster};
use crate::timeline::Cursor;
use crate::view::Domain;

/// An expectation is left alone once its column has shown this many different words.
const WORDS_MAX: usize = 1_000;
/// Shorter words are too often near each other by chance.
const MISSPELLING_CHARS_MIN: usize = 6;

/// An expectation that a mismatch would pass, with the words that it could have matched so far.
struct Comparison<'s> {
    expected: &'s Expectation,
    operator: Operator,
    values: &'s [String],
    shown: SortedSet<String>,
    /// The most words that were shown at once.
    len_max: usize,
}

/// Plays the scenario if it has such expectations, and returns an error for each one with a value of the wrong form.
/// `scenario` is what `script` parses to.
pub fn unmatched_values(scenario: &Scenario, script: &str, seed: u64) -> Vec<Diagnostic> {
    let exempted = exempted_lines(script);
    let checked = scenario.expectations.iter().filter(|it| !exempted.contains(&it.line));
    let mut open: Vec<_> = checked.filter_map(|it| Comparison::new(scenario, it)).collect();
    let Ok(mut run) = Run::<Erased>::new(scenario, seed) else { return Vec::new() };
    while !open.is_empty() && run.advance().unwrap_or(false) {
        open.iter_mut().for_each(|comparison| comparison.see(run.here()));
        open.retain(|comparison| comparison.shown.len() < WORDS_MAX && comparison.unseen().next().is_some());
    }
    let roster = scenario.cast(&Roster::default());
    let known = script_words(scenario, &roster);
    open.iter().filter_map(|comparison| comparison.error(&known)).collect()
}

impl<'s> Comparison<'s> {
    fn new(scenario: &Scenario, expected: &'s Expectation) -> Option<Self> {
        let info = scenario.info().ok()?;
        let is_free =
            |column: usize| matches!((info.column_domain)(info.columns[column].id), Domain::Any | Domain::Pairs);
        let is_result = |first: &str| !KEYWORDS.contains(&first.trim_end_matches(':'));
        let (operator, values) = match &expected.claim {
            Claim::Cell { column, relation, values, .. } if is_free(*column) => (*relation, values),
            Claim::Answer { relation: Operator::Is, values, .. } if is_result(values.first()?) => {
                (Operator::Is, values)
            }
            _ => return None,
        };
        passes_on_mismatch(scenario, expected).then(|| Self {
            expected,
            operator,
            values,
            shown: SortedSet::new(),
            len_max: 0,
        })
    }

    fn see(&mut self, here: &Cursor<Erased>) {
        let mut texts = Vec::new();
        if let Claim::Answer { request, node, .. } = &self.expected.claim {
            let mut status = RequestStatus::NotSent;
            status.update(here, request, node);
            if let RequestStatus::Answered(Answer::Done(result)) | RequestStatus::Served(Answer::Done(result), _) =
                status
                && result != Answer::EMPTY
            {
                texts.push(result);
            }
        } else if let Claim::Cell { column, .. } = self.expected.claim
            && let Some(content) = here.step().and_then(|step| cell(here.world(), step.node?, column))
            && !content.values.is_empty()
        {
            texts.push(content.values.join(" "));
            // `is` also accepts a cell as it is displayed.
            if self.operator == Operator::Is && content.text == self.values.join(" ") {
                texts.push(content.text);
            }
        }
        for text in &texts {
            self.len_max = self.len_max.max(text.split_whitespace().count());
            self.shown.extend(text.split_whitespace().map(str::to_owned));
        }
    }

    fn unseen(&self) -> impl Iterator<Item = &str> {
        self.values.iter().filter(|value| *value != ARROW && !self.shown.contains(*value)).map(String::as_str)
    }

    fn error(&self, known: &[&str]) -> Option<Diagnostic> {
        let shown = || self.shown.iter().map(String::as_str);
        let is_shown = |atom: &str| shown().flat_map(atoms).any(|other| other == atom);
        let is_scripted = |atom: &str| known.iter().copied().flat_map(atoms).any(|other| other == atom);
        let has_source = |atom: &str| atom.parse::<i64>().is_ok() || is_shown(atom) || is_scripted(atom);
        let is_too_long = self.operator != Operator::Lacks && self.values.len() > self.len_max;
        self.unseen().find_map(|value| {
            let shares = |word: &&str| atoms(word).any(|atom| atoms(value).any(|own| own == atom));
            let relative = shown().find(shares);
            let example = relative.or_else(|| shown().find(|word| atoms(word).next().is_some()))?;
            let is_foreign = !atoms(value).all(has_source);
            // A column may mix forms, so a value that has left no trace is just absent, unless it is a stray word.
            let is_absent = relative.is_none() && (!is_foreign || self.values.len() == 1);
            let is_misshapen = !is_absent && !shown().any(|word| punctuation(word).eq(punctuation(value)));
            let is_fragment = is_shown(value) && value.parse::<i64>().is_err();
            let is_surplus = is_foreign && is_too_long && !value.contains(is_punctuation);
            let in_other_case = shown().find(|word| word.eq_ignore_ascii_case(value)).map(str::to_owned);
            let near = nearest(value, shown()).filter(|_| value.len() >= MISSPELLING_CHARS_MIN);
            let meant = in_other_case.or(near).filter(|_| is_foreign);
            (is_misshapen || is_fragment || is_surplus || meant.is_some()).then(|| {
                let message = format!(
                    "This line may check nothing: the run shows values like {}, and none like {}.",
                    quoted(meant.as_deref().unwrap_or(example)),
                    quoted(value)
                );
                with_exemption(Diagnostic::at_line(self.expected.line, message))
            })
        })
    }
}

fn is_punctuation(c: char) -> bool {
    !c.is_alphanumeric() && c != '_' && c != '-'
}

fn punctuation(word: &str) -> impl Iterator<Item = char> {
    word.chars().filter(|c| is_punctuation(*c))
}

/// The names and numbers in a word.
fn atoms(word: &str) -> impl Iterator<Item = &str> {
    word.split(is_punctuation).filter(|atom| !atom.is_empty())
}
