//! The lines with which a script writes its own tables. They do not affect the run.
//!
//! `lab::written` finds each table's frame. The lines that address a reader, such as a question, are `lesson`'s.
//!
//! A `without` line begins a broken story: the tables after it describe the run in which its rules are off.

use super::completion::List;
use super::diagnostic::{Diagnostic, Errors, choices, quoted};
use super::lesson::PROMPT_LINES;
use super::lexer::{Line, Reader, words_of};
use super::parsed_action::{Known, time_ms};
use crate::node::read_duration_ms;

/// The keywords, with their help texts. The first begins a table, and the next five belong to the one above them.
pub(super) const TABLE_LINES: [(&str, &str); 7] = [
    ("table", "Begins a table with this headline"),
    ("when", "The event, condition or time that the table shows"),
    ("columns", "The columns of this table and the following ones"),
    ("show", "The messages in the table’s picture"),
    ("text", "The text below the table"),
    ("failed", "Makes the table red, and marks this column at these nodes"),
    ("without", "The following tables describe the run with these rules off"),
];
/// As many as the element's attribute `frames` takes.
const TABLES_MAX: usize = 100;
/// The kinds of marks that a query can name.
pub(crate) const MARKS: [&str; 9] =
    ["failure", "recovered", "fault", "repair", "action", "leader", "commit", "membership", "news"];

/// What follows `when at`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TableTime {
    /// After all steps at or before this time.
    Ms(u64),
    Frame(usize),
    End,
}

/// A table as its script describes it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct PlannedTable {
    pub headline: String,
    pub text: String,
    /// A query, with single spaces.
    pub when: String,
    pub when_line: u32,
    /// Present if the query has the form of a time.
    pub time: Option<TableTime>,
    /// Empty if the script has named none so far.
    pub columns: Vec<&'static str>,
    pub shown: Vec<ShownMessages>,
    /// The column and the nodes of its `failed` line.
    pub failed: Option<(&'static str, Vec<String>)>,
    /// The rules of the last `without` line above it, sorted. Empty if there is no such line.
    pub without: Vec<usize>,
    /// Its lines as they were written, after the `without` line that it follows directly.
    pub(super) source: String,
}

/// A `show` line. An end that is `None` is any node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ShownMessages {
    pub line: u32,
    pub kind: &'static str,
    pub from: Option<String>,
    pub to: Option<String>,
}

/// Whether a line with this keyword belongs to a table. A script that plays differently has to drop those.
pub fn is_table_line(keyword: &str) -> bool {
    const { words_of(TABLE_LINES) }.contains(&keyword) || const { words_of(PROMPT_LINES) }.contains(&keyword)
}

/// Reads all tables, and continues after errors.
pub(super) fn read(known: Known<'_>, lines: &[Line<'_>], errors: &mut Errors) -> Vec<PlannedTable> {
    let mut tables: Vec<PlannedTable> = Vec::new();
    // What the next table takes over from the lines above it.
    let mut next = PlannedTable::default();
    let keyword_of = |line: &Line<'_>, keyword: &str| line.words[0].text == keyword;
    let mut blocks = lines
        .chunk_by(|line, next| {
            !(keyword_of(line, "without") || keyword_of(next, "without") || keyword_of(next, "table"))
        })
        .peekable();
    while let Some(block) = blocks.next() {
        let refuse = |line: &Line<'_>, message: String| line.diagnose(Some(line.words[0]), message);
        let first = &block[0];
        if keyword_of(first, "without") {
            let without = errors.note(rules_of(known, first)).unwrap_or_default();
            if blocks.peek().is_none_or(|block| keyword_of(&block[0], "without")) {
                errors.push(refuse(first, "“without” needs a table below it, like: table Both are elected".to_owned()));
            } else if !without.is_empty() && tables.iter().any(|table| table.without == without) {
                errors.push(refuse(first, "An earlier line “without” has the same rules.".to_owned()));
            }
            next = PlannedTable { without, source: format!("{}\n\n", first.text), ..PlannedTable::default() };
            continue;
        }
        if first.words[0].text != "table" {
            let keyword = quoted(first.words[0].text);
            errors.push(refuse(first, format!("{keyword} needs a line above it, like: table The leader crashes")));
            continue;
        }
        if tables.len() == TABLES_MAX {
            errors.push(refuse(first, format!("A script has at most {TABLES_MAX} tables.")));
            break;
        }
        let mut table = next;
        let mut seen = Vec::new();
        for line in block {
            let keyword = line.words[0].text;
            if seen.contains(&keyword) {
                errors.push(refuse(line, format!("This table already has a line {}.", quoted(keyword))));
            } else if matches!(keyword, "when" | "columns" | "failed") {
                seen.push(keyword);
            }
            errors.note(table.read_line(known, line));
        }
        if !seen.contains(&"when") {
            let message = "When is this table? Add a line like: when role some is leader";
            errors.push(Diagnostic::at_line(first.number.unwrap_or_default(), message));
        }
        next = PlannedTable { columns: table.columns.clone(), without: table.without.clone(), ..Default::default() };
        tables.push(table);
    }
    tables
}

/// Reads `without vote_once forward`.
fn rules_of(known: Known<'_>, line: &Line<'_>) -> Result<Vec<usize>, Diagnostic> {
    let mut words = line.reader();
    words.take("without");
    let mut rules = Vec::new();
    while rules.is_empty() || words.peek().is_some() {
        words.seek(List::Rules);
        let rule = known.rule(line, words.word("a rule")?)?;
        if !rules.contains(&rule) {
            rules.insert(rules.partition_point(|other| *other < rule), rule);
        }
    }
    Ok(rules)
}

impl PlannedTable {
    fn read_line(&mut self, known: Known<'_>, line: &Line<'_>) -> Result<(), Diagnostic> {
        self.source.push_str(line.text);
        self.source.push('\n');
        let mut words = line.reader();
        match words.word("a keyword")?.text {
            "table" => prose(&mut words, "a headline")?.clone_into(&mut self.headline),
            "text" => {
                if !self.text.is_empty() {
                    self.text.push(' ');
                }
                self.text.push_str(prose(&mut words, "a text")?);
            }
            "when" => {
                words.seek(List::Columns);
                let first = words.clone().word("an event or a condition, like: role some is leader")?;
                if words.rest().len() == 1 && (first.text == "end" || read_duration_ms(first.text).is_some()) {
                    let error = line.diagnose(Some(first), "A time needs “at” before it.");
                    return Err(Diagnostic { nearest: Some(format!("at {}", first.text)), ..error });
                }
                self.time = table_time(words.clone());
                self.when = words.rest().iter().map(|word| word.text).collect::<Vec<_>>().join(" ");
                self.when_line = line.number.unwrap_or_default();
            }
            "columns" => {
                self.columns.clear();
                while self.columns.is_empty() || words.peek().is_some() {
                    words.seek(List::Columns);
                    let column = one_of(&mut words, "column", &known.vocabulary.columns)?;
                    if !self.columns.contains(&column) {
                        self.columns.push(column);
                    }
                }
            }
            "show" => self.shown.push(shown_messages(known, &mut words)?),
            "failed" => {
                words.seek(List::Columns);
                let column = one_of(&mut words, "column", &known.vocabulary.columns)?;
                let mut nodes = Vec::new();
                while words.peek().is_some() {
                    nodes.extend(known.end(&mut words)?);
                }
                self.failed = Some((column, nodes));
            }
            _ => {}
        }
        Ok(())
    }
}

/// Reads `at 4.5s`, `at frame 37` or `at end`. Anything else is left to the query language.
fn table_time(mut words: Reader<'_, '_>) -> Option<TableTime> {
    if words.take("mark") {
        words.line.seek_words(words.peek()?, &MARKS);
        return None;
    }
    if !words.take("at") {
        return None;
    }
    let time = if words.take("end") {
        TableTime::End
    } else if words.take("frame") {
        TableTime::Frame(words.word("").ok()?.text.parse().ok()?)
    } else {
        TableTime::Ms(time_ms(&mut words, "").ok()?)
    };
    words.peek().is_none().then_some(time)
}

/// All that follows the keyword.
fn prose<'a>(words: &mut Reader<'_, 'a>, expected: &str) -> Result<&'a str, Diagnostic> {
    match words.line.text.split_once(char::is_whitespace) {
        Some((_, rest)) => Ok(rest.trim_start()),
        None => words.word(expected).map(|word| word.text),
    }
}

/// Reads `RequestVote` or `RequestVote a -> any`.
fn shown_messages(known: Known<'_>, words: &mut Reader<'_, '_>) -> Result<ShownMessages, Diagnostic> {
    let kind = one_of(words, "message", &known.vocabulary.all_kinds().collect::<Vec<_>>())?;
    let mut shown = ShownMessages { line: words.line.number.unwrap_or_default(), kind, from: None, to: None };
    if words.peek().is_some() {
        shown.from = known.end(words)?;
        words.must("->")?;
        shown.to = known.end(words)?;
    }
    words.end()?;
    Ok(shown)
}

fn one_of(words: &mut Reader<'_, '_>, noun: &str, valid: &[&'static str]) -> Result<&'static str, Diagnostic> {
    let word = words.word(&format!("a {noun}"))?;
    let valid = || valid.iter().copied();
    valid().find(|one| *one == word.text).ok_or_else(|| {
        let message = format!("There is no {noun} {}: expected {}.", quoted(word.text), choices(valid()));
        words.line.wrong(word, message, valid())
    })
}
