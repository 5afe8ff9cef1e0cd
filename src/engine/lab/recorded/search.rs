//! Searches a recorded trace. The query language is described in `query_syntax`; a condition compares a column of the
//! trace's table, as in `role some is leader` or `term 2 > 3`.

use crate::lab::query_syntax::{self, Clause};
use crate::scenario::Diagnostic;
use crate::trace::{CellValue, Trace, parse_number};

/// A parsed query.
pub struct TraceQuery {
    clauses: Vec<Clause>,
    conditions: Vec<Condition>,
}

struct Condition {
    column: usize,
    who: Who,
    relation: Operator,
    value: String,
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
    /// Parses a query. `columns` holds the column ids.
    ///
    /// # Errors
    /// The query is empty.
    pub fn read(trace: &Trace, columns: &[&str], words: &str) -> Result<Self, Diagnostic> {
        let mut conditions = Vec::new();
        let clauses = query_syntax::parse(words, str::to_lowercase, &mut |text| {
            let words: Vec<&str> = text.split_whitespace().collect();
            Ok(condition(trace, columns, &words).map(|condition| {
                conditions.push(condition);
                conditions.len() - 1
            }))
        })?;
        Ok(Self { clauses, conditions })
    }

    /// Whether the state at index `at` matches. `searchable` is its text in lowercase.
    pub fn finds(&self, trace: &Trace, at: usize, searchable: &str) -> bool {
        self.clauses.iter().any(|clause| {
            let mark = trace.moments[at].mark;
            let holds =
                |at: usize| clause.holds(mark, searchable, &mut |index| self.conditions[index].holds(trace, at));
            holds(at) && (clause.is_event() || at == 0 || !holds(at - 1))
        })
    }
}

impl Condition {
    fn holds(&self, trace: &Trace, at: usize) -> bool {
        let fits = |row: usize| Some(self.relation.fits(trace.cell(at, row, self.column)?, &self.value));
        // Global variables have a row of their own, in which most columns are empty.
        let mut answers = (0..trace.rows.len()).filter_map(fits);
        match self.who {
            Who::Some => answers.any(|fits| fits),
            Who::Everyone => answers.next().is_some_and(|first| first && answers.all(|fits| fits)),
            Who::Row(row) => fits(row).unwrap_or(false),
        }
    }
}

impl Operator {
    fn fits(self, shown: &CellValue, value: &str) -> bool {
        let is_same = |text: &str| text.eq_ignore_ascii_case(value);
        let numbers = || parse_number(&shown.text).zip(parse_number(value));
        match self {
            // Some values have a symbol prefix: ♛ leader.
            Operator::Is => is_same(&shown.text) || shown.text.split_once(' ').is_some_and(|(_, word)| is_same(word)),
            Operator::More => numbers().is_some_and(|(number, than)| number > than),
            Operator::Less => numbers().is_some_and(|(number, than)| number < than),
        }
    }
}

/// Parses a condition such as `role some is leader`. The quantifier defaults to `some`.
fn condition(trace: &Trace, columns: &[&str], words: &[&str]) -> Option<Condition> {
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
    (!value.is_empty()).then(|| Condition { column, who, relation, value: value.join(" ") })
}
