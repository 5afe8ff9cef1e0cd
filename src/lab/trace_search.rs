//! What a person looks for in a trace: words come in, and of each state whether it is one of those goes out.
//!
//! Between the terms stand `and` and `or`, as in the search of a run. A term is a condition of the table (`role some is
//! leader`, `term 2 > 3`), or words of which a state has to say all. `not` before a term turns it around.

use crate::scenario::Diagnostic;
use crate::trace::{Shown, Trace};

/// What is looked for.
pub struct TraceQuery {
    any: Vec<Vec<Term>>,
}

enum Term {
    Words(Vec<String>),
    Not(Box<Term>),
    Condition { column: usize, who: Who, relation: Operator, value: String },
}

#[derive(Clone, Copy)]
enum Who {
    Some,
    Everyone,
    Row(usize),
}

#[derive(Clone, Copy)]
enum Operator {
    Is,
    More,
    Less,
}

impl TraceQuery {
    /// Reads what is looked for. `columns`: their ids.
    ///
    /// # Errors
    /// No words.
    pub fn read(trace: &Trace, columns: &[&str], words: &str) -> Result<Self, Diagnostic> {
        let term = |text: &str| {
            let words: Vec<&str> = text.split_whitespace().collect();
            let negated = words.strip_prefix(&["not"]).filter(|rest| !rest.is_empty());
            let words = negated.unwrap_or(&words);
            let term = condition(trace, columns, words)
                .unwrap_or_else(|| Term::Words(words.iter().map(|word| word.to_lowercase()).collect()));
            if negated.is_some() { Term::Not(Box::new(term)) } else { term }
        };
        let any: Vec<Vec<Term>> = words.split(" or ").map(|all| all.split(" and ").map(term).collect()).collect();
        if any.iter().flatten().any(|term| matches!(term, Term::Words(words) if words.is_empty())) {
            return Err(Diagnostic::plain("Write what to look for, like: becomes, or: role some is leader"));
        }
        Ok(Self { any })
    }

    /// Whether a state is looked for: one that says all words, or at which the conditions have become true. `said`:
    /// what it says, in small letters.
    pub fn finds(&self, trace: &Trace, at: usize, said: &str) -> bool {
        self.any.iter().any(|all| {
            let is_true = |at: usize| all.iter().all(|term| term.holds(trace, at, said));
            let is_event = all.iter().any(Term::has_words);
            is_true(at) && (is_event || at == 0 || !is_true(at - 1))
        })
    }
}

impl Term {
    fn has_words(&self) -> bool {
        match self {
            Term::Words(_) => true,
            Term::Not(term) => term.has_words(),
            Term::Condition { .. } => false,
        }
    }

    fn holds(&self, trace: &Trace, at: usize, said: &str) -> bool {
        match self {
            Term::Words(words) => words.iter().all(|word| said.contains(word)),
            Term::Not(term) => !term.holds(trace, at, said),
            Term::Condition { column, who, relation, value } => {
                let fits = |row: usize| Some(relation.fits(trace.cell(at, row, *column)?, value));
                // What belongs to no node has a row of its own, in which most columns stay empty.
                let mut answers = (0..trace.rows.len()).filter_map(fits);
                match who {
                    Who::Some => answers.any(|fits| fits),
                    Who::Everyone => answers.next().is_some_and(|first| first && answers.all(|fits| fits)),
                    Who::Row(row) => fits(*row).unwrap_or(false),
                }
            }
        }
    }
}

impl Operator {
    fn fits(self, shown: &Shown, value: &str) -> bool {
        let is_same = |text: &str| text.eq_ignore_ascii_case(value);
        let numbers = || Some((shown.text.parse::<f64>().ok()?, value.parse::<f64>().ok()?));
        match self {
            // Before some words stands their sign: ♛ leader.
            Operator::Is => is_same(&shown.text) || shown.text.split_once(' ').is_some_and(|(_, word)| is_same(word)),
            Operator::More => numbers().is_some_and(|(number, than)| number > than),
            Operator::Less => numbers().is_some_and(|(number, than)| number < than),
        }
    }
}

/// `role some is leader`; without a row it is some.
fn condition(trace: &Trace, columns: &[&str], words: &[&str]) -> Option<Term> {
    let (first, rest) = words.split_first()?;
    let column = columns.iter().position(|column| column.eq_ignore_ascii_case(first))?;
    let (who, rest) = match rest {
        ["some", rest @ ..] => (Who::Some, rest),
        ["everyone", rest @ ..] => (Who::Everyone, rest),
        [name, rest @ ..] if rest.len() > 1 && !["is", ">", "<"].contains(name) => {
            (Who::Row(trace.rows.iter().position(|row| row == name)?), rest)
        }
        rest => (Who::Some, rest),
    };
    let (relation, value) = match rest {
        ["is", value @ ..] => (Operator::Is, value),
        [">", value @ ..] => (Operator::More, value),
        ["<", value @ ..] => (Operator::Less, value),
        _ => return None,
    };
    (!value.is_empty()).then(|| Term::Condition { column, who, relation, value: value.join(" ") })
}
