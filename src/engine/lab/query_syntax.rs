//! The query language of search, "pause on" and `when` moments, shared by simulated runs and recorded traces.
//!
//! A query is a list of terms joined by `and` and `or`; `and` binds tighter. A term is one of:
//!
//! - a condition such as `role some is leader`, which matches the frames at which it becomes true. Runs and traces have
//!   different tables, so the caller parses and evaluates conditions;
//! - `mark leader`, or any other kind of mark, which matches the key frames of that kind;
//! - any other words, all of which must occur in the frame's text. Case is ignored.
//!
//! `not` before a term negates it. In quotes it is an ordinary word.

use crate::scenario::{Diagnostic, MARKS};

/// Terms joined by `and`.
#[derive(Clone, Debug)]
pub struct Clause(Vec<Term>);

#[derive(Clone, Debug)]
struct Term {
    is_negated: bool,
    test: Test,
}

#[derive(Clone, Debug)]
enum Test {
    /// The index that the caller's parser returned.
    Condition(usize),
    Mark(&'static str),
    /// In lowercase.
    Words(Vec<String>),
}

/// Parses a query into the clauses that `or` joins.
///
/// `condition` is offered each term, first with its `not` and then without. It returns an index of the caller's choice,
/// or `None` if the term is not a condition. `lowercase` must be the function that is applied to the frames' text.
///
/// # Errors
/// An empty term, or an error from `condition`.
pub fn parse(
    query: &str,
    lowercase: fn(&str) -> String,
    condition: &mut dyn FnMut(&str) -> Result<Option<usize>, Diagnostic>,
) -> Result<Vec<Clause>, Diagnostic> {
    let mut term = |text: &str| {
        if let Some(index) = condition(text)? {
            return Ok(Term { is_negated: false, test: Test::Condition(index) });
        }
        let negated = text.trim().strip_prefix("not ");
        let text = negated.unwrap_or(text).trim();
        let mark = text.strip_prefix("mark ").and_then(|word| MARKS.iter().find(|mark| **mark == word.trim()));
        let test = match (negated.map(&mut *condition).transpose()?.flatten(), mark) {
            (Some(index), _) => Test::Condition(index),
            (None, Some(mark)) => Test::Mark(mark),
            (None, None) if text.is_empty() => {
                return Err(Diagnostic::plain("Write what to look for, like: crashes, or: role some is leader"));
            }
            (None, None) => {
                let unquoted = text.split_whitespace().map(|word| lowercase(word.trim_matches(['"', '“', '”', '\''])));
                Test::Words(unquoted.collect())
            }
        };
        Ok(Term { is_negated: negated.is_some(), test })
    };
    query.split(" or ").map(|all| all.split(" and ").map(&mut term).collect::<Result<_, _>>().map(Clause)).collect()
}

impl Clause {
    /// Whether evaluating it needs the frame's text.
    pub fn has_words(&self) -> bool {
        self.0.iter().any(|term| matches!(term.test, Test::Words(_)))
    }

    /// Whether it matches every frame at which it holds. A clause of conditions only matches where it becomes true.
    pub fn is_event(&self) -> bool {
        self.0.iter().any(|term| !matches!(term.test, Test::Condition(_)))
    }

    /// Evaluates it for a frame with this mark and this lowercase text. Conditions may keep state between frames, so
    /// every one is evaluated, even after a term has failed.
    pub fn holds(&self, mark: &str, text: &str, condition: &mut dyn FnMut(usize) -> bool) -> bool {
        self.holds_with(mark, &|words| words.iter().all(|word| text.contains(word.as_str())), condition)
    }

    /// As [`holds`](Self::holds), where `has_words` says whether the frame's text has a term's words.
    pub fn holds_with(
        &self,
        mark: &str,
        has_words: &dyn Fn(&[String]) -> bool,
        condition: &mut dyn FnMut(usize) -> bool,
    ) -> bool {
        let mut holds = true;
        for Term { is_negated, test } in &self.0 {
            let is_true = match test {
                Test::Condition(index) => condition(*index),
                Test::Mark(wanted) => mark == *wanted,
                Test::Words(words) => has_words(words),
            };
            holds &= is_true != *is_negated;
        }
        holds
    }
}
