//! A table's `when` line, and whether it is true at a frame.
//!
//! A search may find too much, but a table has to be at the right step. So the query is read more strictly here: an
//! action of the script is that action, and words must occur as a phrase.

use super::query::read_condition;
use super::query_syntax::{self, Clause};
use super::words::{explain, mark_word};
use crate::erased::Erased;
use crate::info::ProtocolInfo;
use crate::node::Roster;
use crate::scenario::{Diagnostic, PlannedTable, Scenario, TableTime, Watch, is_in_word, is_verb};
use crate::timeline::{Cursor, Timeline};

/// A parsed `when` line, with the state that its conditions keep between frames.
#[derive(Clone)]
pub(super) struct When<'s> {
    pub table: &'s PlannedTable,
    /// What is probably wrong with it. See `scenario::query_advice`.
    pub advice: Vec<Diagnostic>,
    /// Whether each word may occur anywhere in a step's text, even within another word. Stored scripts rely on that.
    pub is_loose: bool,
    clauses: Vec<Clause>,
    terms: Vec<Term>,
}

#[derive(Clone)]
enum Term {
    Condition {
        watch: Box<Watch>,
        is_true: bool,
    },
    /// An action of the script, such as `crash b`.
    Action(String),
    /// Words that begin with a node's name, such as `b crashes`. The step has to be about that node.
    Event {
        subject: String,
        /// In lowercase, with the name.
        words: Vec<String>,
    },
}

impl<'s> When<'s> {
    pub fn read(scenario: &Scenario, table: &'s PlannedTable) -> Result<Self, Diagnostic> {
        let (info, cast) = (scenario.info()?, scenario.cast(&Roster::default()));
        let actions = scenario.action_lines();
        let (mut terms, mut advice) = (Vec::new(), Vec::new());
        let clauses = query_syntax::parse(&table.when, str::to_ascii_lowercase, &mut |text| {
            let subject = text.split(' ').next().unwrap_or_default();
            terms.push(if actions.iter().any(|words| **words == *text) {
                Term::Action(text.to_owned())
            } else if let Some(watch) = read_condition(info, &cast, text)? {
                advice.extend(watch.advice(info, &cast));
                Term::Condition { watch: Box::new(watch), is_true: false }
            } else if cast.find(subject).is_some() {
                Term::Event {
                    subject: subject.to_owned(),
                    words: text.split(' ').map(str::to_ascii_lowercase).collect(),
                }
            } else if is_verb(subject) {
                let error = Diagnostic::plain(format!("The script has no action “{text}”."));
                return Err(Diagnostic { nearest: scenario.nearest_action(text), ..error });
            } else {
                advice.extend(scenario.advice_on_words(info, &cast, text).filter(|_| table.time.is_none()));
                return Ok(None);
            });
            Ok(Some(terms.len() - 1))
        });
        let line = Some(table.when_line);
        let clauses = clauses.map_err(|error| Diagnostic { line, column: None, to: None, ..error })?;
        for one in &mut advice {
            one.line = line;
        }
        Ok(Self { table, advice, is_loose: false, clauses, terms })
    }

    /// The time that it names, unless `at` is one of the script's own nodes or requests.
    pub fn time(&self) -> Option<TableTime> {
        self.table.time.filter(|_| self.terms.is_empty() && !self.is_loose)
    }

    /// Whether it has words to find in a step's text. A time is such words if it is read loosely.
    pub fn has_words(&self) -> bool {
        self.clauses.iter().any(Clause::has_words) || self.terms.iter().any(|term| matches!(term, Term::Event { .. }))
    }

    pub fn conditions(&mut self) -> impl Iterator<Item = &mut Watch> {
        self.terms.iter_mut().filter_map(|term| match term {
            Term::Condition { watch, .. } => Some(&mut **watch),
            _ => None,
        })
    }

    /// Evaluates its conditions. Must be called for every frame, in order.
    pub fn see(&mut self, here: &Cursor<Erased>) {
        for term in &mut self.terms {
            if let Term::Condition { watch, is_true } = term {
                *is_true = watch.see(here);
            }
        }
    }

    /// Whether it is true at the last frame, whose searchable text is given.
    pub fn holds(&self, timeline: &Timeline<Erased>, text: &str, is_loose: bool) -> bool {
        let frame = timeline.position().frame;
        let key = timeline.branch().keys().last().filter(|key| key.frame == frame);
        let mark = key.map_or("", |key| mark_word(key.kind));
        let is_strictly = |words: &[String]| is_loose || has_phrase(text, words);
        let has_all = |words: &[String]| words.iter().all(|word| text.contains(word.as_str()));
        let mut is_true = |index: usize| match &self.terms[index] {
            Term::Condition { is_true, .. } => *is_true,
            Term::Action(words) => {
                timeline.entry(frame).and_then(|entry| entry.line.as_ref()).is_some_and(|line| *line.words == **words)
            }
            Term::Event { subject, words } => {
                let is_about = match timeline.step().and_then(|step| step.node) {
                    Some(node) => timeline.world().roster().name(node) == subject,
                    None => text.split(' ').next().is_some_and(|first| first.eq_ignore_ascii_case(subject)),
                };
                is_about && has_all(&words[1..]) && is_strictly(words)
            }
        };
        let has_words = |words: &[String]| has_all(words) && is_strictly(words);
        self.clauses.iter().any(|clause| clause.holds_with(mark, &has_words, &mut is_true))
    }

    /// The warnings for a table that is at the last frame.
    pub fn warnings(&self, timeline: &Timeline<Erased>, text: &str) -> Vec<Diagnostic> {
        let mut warnings: Vec<_> = self.advice.iter().filter(|advice| advice.is_warning).cloned().collect();
        if self.is_loose
            && !self.holds(timeline, text, false)
            && let Some(step) = timeline.step()
        {
            let (when, (sentence, _)) = (&self.table.when, explain(step, timeline.world()));
            let why = if self.table.time.is_some() { "a time that fits between the other tables" } else { "a phrase" };
            let message = format!(
                "“{when}” is not {why}, so the table is at a step that merely contains these letters: “{sentence}”"
            );
            warnings.push(Diagnostic { is_warning: true, ..self.with_guess(message) });
        }
        warnings
    }

    /// The error for a moment that has not come by the end of the timeline. `extent` says where it was sought.
    pub fn never(
        &mut self,
        info: &ProtocolInfo,
        timeline: &Timeline<Erased>,
        since: usize,
        extent: &str,
    ) -> Diagnostic {
        if let Some(warning) = self.advice.iter().find(|advice| advice.is_warning) {
            return Diagnostic { is_warning: false, ..warning.clone() };
        }
        let mut message =
            format!("The moment of this table never comes: “{}” does not happen {extent}.", self.table.when);
        for watch in self.conditions() {
            message.extend([" ", &watch.findings(info, timeline, since)]);
        }
        self.with_guess(message)
    }

    fn with_guess(&self, message: String) -> Diagnostic {
        let guess = self.advice.iter().find(|advice| !advice.is_warning).cloned().unwrap_or_default();
        let message = if guess.message.is_empty() { message } else { format!("{message} {}", guess.message) };
        Diagnostic { message, line: Some(self.table.when_line), ..guess }
    }
}

/// Whether one sentence of the text has these whole words in a row. Punctuation is ignored.
fn has_phrase(text: &str, phrase: &[String]) -> bool {
    fn words_of(text: &str) -> Vec<&str> {
        text.split(|sign| !is_in_word(sign)).filter(|word| !word.is_empty()).collect()
    }
    let phrase = phrase.join(" ");
    let wanted = words_of(&phrase);
    let has_it = |sentence| words_of(sentence).windows(wanted.len()).any(|words| words == wanted);
    wanted.is_empty() || text.replace(". ", "\n").split('\n').any(has_it)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_phrase_is_whole_words_in_a_row_within_one_sentence() {
        let text = "etcd-1 becomes leader: it has the votes of b. votes are “x=10”\nb\nwaits";
        let has = |phrase: &str| has_phrase(text, &phrase.split(' ').map(str::to_owned).collect::<Vec<_>>());
        for phrase in ["etcd-1 becomes", "leader it has", "votes of b", "are x=10", "waits"] {
            assert!(has(phrase), "{phrase}");
        }
        for phrase in ["b votes", "1 becomes", "becomes lead", "leader becomes", "x=1", "b waits"] {
            assert!(!has(phrase), "{phrase}");
        }
    }
}
