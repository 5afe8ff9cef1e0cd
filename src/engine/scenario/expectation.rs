//! Parses and validates `expect` lines into [`Expectation`]s.

use super::completion::List;
use super::diagnostic::{Diagnostic, choices, quoted};
use super::lexer::{Reader, Word, after_else};
use super::parsed_action::{Known, RESERVED, time_ms};
use super::stored::current_column;

/// The maximum number of expectations in a script.
pub const EXPECTATIONS_MAX: usize = 200;

/// The keyword after `expect` that marks an expectation as expected to fail. Same word as in `verdict broken`.
pub(super) const BROKEN_MARK: &str = "broken";

/// Keywords that can appear in place of a column id.
pub(super) const BEFORE_COLUMNS: [&str; 8] = [BROKEN_MARK, "at", "by", "from", "not", "count", "property", "answer"];

/// The comparison operators.
pub(super) const RELATIONS: [(&str, Operator); 6] = [
    ("is", Operator::Is),
    ("has", Operator::Has),
    ("lacks", Operator::Lacks),
    ("starts", Operator::Starts),
    (">", Operator::Above),
    ("<", Operator::Below),
];

impl Operator {
    /// Its word in a script.
    pub(crate) fn word(self) -> &'static str {
        RELATIONS.iter().find(|(_, operator)| *operator == self).expect("each has a word").0
    }
}

/// One `expect` line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expectation {
    /// Its line in the script.
    pub line: u32,
    /// The line without the word `expect` and the mark.
    pub text: String,
    /// Whether it is expected to fail under `verdict broken`, written `expect broken …`.
    pub is_to_break: bool,
    /// When it has to be true.
    pub when: When,
    /// Whether the claim must be false.
    pub is_negated: bool,
    /// What has to be true.
    pub claim: Claim,
}

/// When a claim is evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum When {
    /// At the end of the run.
    End,
    /// After all events at or before this time.
    At(u64),
    /// At some frame not later than this time.
    By(u64),
    /// In the state at the first time and at every frame up to the second, or to the end of the run.
    During(u64, Option<u64>),
}

/// The assertion that an expectation makes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the docs of each variant describe its fields")]
pub enum Claim {
    /// A comparison with nodes' cells in the column with this index.
    Cell { column: usize, who: Who, relation: Operator, values: Vec<String> },
    /// The protocol's property with this index holds.
    Property(usize),
    /// The number of messages of a kind sent on a link. An endpoint of `None` matches any node.
    Count { kind: String, from: Option<String>, to: Option<String>, amount: Amount },
    /// The number of notes of a kind recorded by one node, or by all. A note explains a step's decision.
    Notes { kind: &'static str, node: Option<String>, amount: Amount },
    /// The answer to the latest occurrence of `request` (in script syntax) at this node.
    Answer { request: String, node: String, relation: Operator, values: Vec<String> },
}

/// The nodes that a claim quantifies over.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Who {
    /// Each of these nodes. A node that is down fails the claim.
    Nodes(Vec<String>),
    /// All nodes, of which there must be at least one.
    Everyone(Among),
    /// No node.
    Nobody(Among),
    /// At least one node.
    Some(Among),
}

/// The nodes that `everyone`, `nobody` and `some` range over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Among {
    /// All live nodes, including paused ones.
    Running,
    /// Live nodes that are not paused: `everyone awake`.
    Awake,
}

/// Separates the old and new values in a cell that shows a transition: “a b c → a b d”.
pub(super) const ARROW: &str = "→";

/// How the values of a cell compare with those of a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operator {
    /// The values are equal, in the same order.
    Is,
    /// The cell contains all claimed values.
    Has,
    /// The cell contains none of the claimed values.
    Lacks,
    /// The cell starts with the claimed values.
    Starts,
    /// The cell is a single number greater than the claimed one.
    Above,
    /// The cell is a single number less than the claimed one.
    Below,
}

/// A bound on a count of messages or notes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the docs of each variant describe its fields")]
pub enum Amount {
    Exactly(u64),
    AtLeast(u64),
    AtMost(u64),
}

impl Who {
    /// The nodes that the quantifier ranges over.
    pub(super) fn among(&self) -> Among {
        match self {
            Who::Everyone(among) | Who::Nobody(among) | Who::Some(among) => *among,
            Who::Nodes(_) => Among::Running,
        }
    }
}

impl Expectation {
    /// The latest time that it refers to; `None` for the end of the run.
    pub fn last_ms(&self) -> Option<u64> {
        match self.when {
            When::End | When::During(_, None) => None,
            When::At(ms) | When::By(ms) | When::During(_, Some(ms)) => Some(ms),
        }
    }
}

impl Known<'_> {
    /// Parses the rest of a line after `expect`.
    pub fn expectation(self, words: &mut Reader<'_, '_>) -> Result<Expectation, Diagnostic> {
        let line = words.line.number.unwrap_or_default();
        let is_to_break = words.take(BROKEN_MARK);
        let text = words.text().to_owned();
        let first = words.peek();
        let when = when(words)?;
        let is_negated = words.take("not");
        let claim = if words.take("count") {
            if matches!(when, When::At(_) | When::By(_)) {
                let message =
                    "A count needs a time range: write from 2s until 5s or from 2s, or omit it for the whole run.";
                return Err(words.line.diagnose(first, message));
            }
            if words.take("note") { self.notes(words)? } else { self.count(words)? }
        } else if words.take("answer") {
            self.answer(words)?
        } else if words.take("property") {
            self.property(words)?
        } else {
            self.cell(words)?
        };
        words.end()?;
        Ok(Expectation { line, text, is_to_break, when, is_negated, claim })
    }

    fn count(self, words: &mut Reader<'_, '_>) -> Result<Claim, Diagnostic> {
        let kind = words.word("a kind of message")?;
        if !self.vocabulary.kinds.contains(&kind.text) {
            let kinds = choices(self.vocabulary.kinds.iter().copied());
            let message = format!("There is no message {} to count: expected {kinds}.", quoted(kind.text));
            return Err(words.line.wrong(kind, message, self.vocabulary.kinds.iter().copied()));
        }
        let from = self.end(words)?;
        words.must("->")?;
        let to = self.end(words)?;
        Ok(Claim::Count { kind: kind.text.to_owned(), from, to, amount: amount(words)? })
    }

    /// Reads `AlreadyVoted at c is 1`.
    fn notes(self, words: &mut Reader<'_, '_>) -> Result<Claim, Diagnostic> {
        let word = words.word("a kind of note")?;
        let notes = || self.vocabulary.notes.iter().copied();
        let kind = notes().find(|kind| *kind == word.text).ok_or_else(|| {
            let message = format!("There is no note {} to count: expected {}.", quoted(word.text), choices(notes()));
            words.line.wrong(word, message, notes())
        })?;
        words.must("at")?;
        let node = self.end(words)?;
        Ok(Claim::Notes { kind, node, amount: amount(words)? })
    }

    /// Parses `read x at b is x=1`: a request in action syntax and its expected answer.
    fn answer(self, words: &mut Reader<'_, '_>) -> Result<Claim, Diagnostic> {
        let line = words.line;
        let first = words.peek();
        let is_relation = |word: &Word<'_>| RELATIONS.iter().any(|(known, _)| *known == word.text);
        let is_end = |three: &[Word<'_>]| ["at", "to"].contains(&three[0].text) && is_relation(&three[2]);
        let Some(length) = words.rest().windows(3).position(is_end).filter(|length| *length > 0) else {
            let message = "Expected a request, its node and its result, like: answer REQUEST at NODE is RESULT";
            return Err(line.diagnose(first, message));
        };
        let mut said = Vec::new();
        while said.len() < length {
            said.push(words.word("a request")?.text);
        }
        let requests = || self.vocabulary.requests.iter().map(|form| form.verb);
        if let Some(verb) = first.filter(|verb| !requests().any(|request| request == verb.text)) {
            let message = format!("There is no request {}: expected {}.", quoted(verb.text), choices(requests()));
            return Err(line.wrong(verb, message, requests()));
        }
        let request = self.vocabulary.check_written_request(&said, self.roster);
        let request = request.map_err(|message| line.diagnose(first, message))?;
        words.word("at")?;
        let name = words.word("a node's name")?;
        if name.text != "any" {
            self.node_called(line, name)?;
        }
        let (relation, values) = compared(words)?;
        Ok(Claim::Answer { request, node: name.text.to_owned(), relation, values })
    }

    /// Reads one end of a link; `any` is `None`.
    pub(super) fn end(self, words: &mut Reader<'_, '_>) -> Result<Option<String>, Diagnostic> {
        if words.take("any") {
            return Ok(None);
        }
        let name = words.word("a node's name or any")?;
        self.node_called(words.line, name)?;
        Ok(Some(name.text.to_owned()))
    }

    fn property(self, words: &mut Reader<'_, '_>) -> Result<Claim, Diagnostic> {
        let id = words.word("the id of a property")?;
        let properties = || self.vocabulary.properties.iter().copied();
        let place = properties().position(|property| property == id.text);
        place.map(Claim::Property).ok_or_else(|| {
            let message = format!("There is no property {}: expected {}.", quoted(id.text), choices(properties()));
            words.line.wrong(id, message, properties())
        })
    }

    fn cell(self, words: &mut Reader<'_, '_>) -> Result<Claim, Diagnostic> {
        let id = words.word("a column, property or count")?;
        let columns = || self.vocabulary.columns.iter().copied();
        words.line.seek(id, List::Columns);
        let Some(column) = columns().position(|column| column == id.text) else {
            let message = format!("There is no column {}: expected {}.", quoted(id.text), choices(columns()));
            let right = columns().chain(BEFORE_COLUMNS);
            let error = words.line.wrong(id, message, right);
            let renamed = current_column(self.vocabulary.protocol, id.text);
            return Err(Diagnostic { nearest: renamed.map(str::to_owned).or(error.nearest), ..error });
        };
        let who = self.who(words)?;
        let (relation, values) = compared(words)?;
        Ok(Claim::Cell { column, who, relation, values })
    }

    fn who(self, words: &mut Reader<'_, '_>) -> Result<Who, Diagnostic> {
        let first = words.word("a node's name, everyone, nobody or some")?;
        words.line.seek_words(first, &["everyone", "nobody", "some"]);
        let all = [("everyone", Who::Everyone as fn(Among) -> Who), ("nobody", Who::Nobody), ("some", Who::Some)];
        if let Some((_, who)) = all.into_iter().find(|(word, _)| *word == first.text) {
            return Ok(who(if words.take("awake") { Among::Awake } else { Among::Running }));
        }
        let mut names = Vec::new();
        let mut next: Option<Word<'_>> = Some(first);
        while let Some(name) = next.filter(|word| names.is_empty() || !RESERVED.contains(&word.text)) {
            let is_known = self.node_called(words.line, name);
            if let (Err(_), false) = (&is_known, names.is_empty()) {
                // A second unknown word is more likely to be a wrong verb than a wrong name.
                let message = format!("Expected is, has, lacks or starts, found {}.", quoted(name.text));
                return Err(words.line.wrong(name, message, ["is", "has", "lacks", "starts"]));
            }
            is_known?;
            if !names.is_empty() {
                words.word("a node's name")?;
            }
            names.push(name.text.to_owned());
            next = words.peek();
        }
        Ok(Who::Nodes(names))
    }
}

fn when(words: &mut Reader<'_, '_>) -> Result<When, Diagnostic> {
    const TIME: &str = "a time, like 7.1s";
    if words.take("at") {
        return Ok(When::At(time_ms(words, TIME)?));
    }
    if words.take("by") {
        return Ok(When::By(time_ms(words, TIME)?));
    }
    if !words.take("from") {
        return Ok(When::End);
    }
    let from_ms = time_ms(words, TIME)?;
    if !words.take("until") {
        return Ok(When::During(from_ms, None));
    }
    let word = words.peek();
    let until_ms = time_ms(words, TIME)?;
    if until_ms < from_ms {
        return Err(words.line.diagnose(word, "The “until” time is before the “from” time."));
    }
    Ok(When::During(from_ms, Some(until_ms)))
}

/// Reads `is 5`, `is at least 5` or `is at most 5`.
fn amount(words: &mut Reader<'_, '_>) -> Result<Amount, Diagnostic> {
    words.must("is")?;
    if !words.take("at") {
        return number(words).map(Amount::Exactly);
    }
    let word = words.word("least or most")?;
    match word.text {
        "least" => number(words).map(Amount::AtLeast),
        "most" => number(words).map(Amount::AtMost),
        other => {
            let message = format!("Expected “at least” or “at most”, found {}.", quoted(other));
            Err(words.line.wrong(word, message, ["least", "most"]))
        }
    }
}

/// Parses an operator and its values: `is c d`, `lacks e`, `is nothing`. `->` is accepted for an arrow.
fn compared(words: &mut Reader<'_, '_>) -> Result<(Operator, Vec<String>), Diagnostic> {
    let known = || RELATIONS.iter().map(|(word, _)| *word);
    let word = words.word("is, has, lacks or starts")?;
    let relation = RELATIONS.iter().find(|(known, _)| *known == word.text).map(|(_, relation)| *relation);
    let relation = relation.ok_or_else(|| {
        let message = format!("Expected is, has, lacks or starts, found {}.", quoted(word.text));
        words.line.wrong(word, message, known())
    })?;
    if matches!(relation, Operator::Above | Operator::Below) {
        return Ok((relation, vec![number(words)?.to_string()]));
    }
    if let Some(keyword) = stray_else(words.rest()).filter(|_| !words.line.may_compare_else) {
        let message =
            "“else” would be compared as a value. Only an “expect” line has a sentence, in quotes: else \"…\"";
        return Err(words.line.diagnose(Some(keyword), message));
    }
    let value = |word: Word<'_>| if word.text == "->" { ARROW } else { word.text }.to_owned();
    let values = match words.word("at least one value")? {
        nothing if nothing.text == "nothing" && words.peek().is_none() => Vec::new(),
        first => [first].into_iter().chain(words.all()).map(value).collect(),
    };
    Ok((relation, values))
}

/// An `else` after a value that starts a sentence. That of “ask someone else” is a part of an answer.
fn stray_else<'a>(values: &[Word<'a>]) -> Option<Word<'a>> {
    let takes_else = |word: &str| {
        let word = word.to_ascii_lowercase();
        let rest = ["some", "any", "every"].iter().find_map(|start| word.strip_prefix(start));
        rest.is_some_and(|rest| ["one", "body", "thing", "where"].contains(&rest))
            || ["nobody", "nowhere", "or"].contains(&&*word)
    };
    values.windows(2).find(|pair| after_else(pair[1].text).is_some() && !takes_else(pair[0].text)).map(|pair| pair[1])
}

fn number(words: &mut Reader<'_, '_>) -> Result<u64, Diagnostic> {
    let word = words.word("a number")?;
    let bad = || words.line.diagnose(Some(word), format!("{} is not a whole number.", quoted(word.text)));
    word.text.parse().map_err(|_| bad())
}
