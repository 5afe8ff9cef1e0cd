//! Parses a client's request against the forms that the protocol declares.

use super::{COUNTER, Known, ParsedAction, VERB_WORDS, is_verb, time_ms};
use crate::model::Model;
use crate::scenario::completion::List;
use crate::scenario::diagnostic::{Diagnostic, quoted};
use crate::scenario::lexer::{Reader, Word};
use crate::view::RequestForm;
use crate::world::{ActionError, REPETITIONS_MAX};

impl Known<'_> {
    /// Parses a request and its target. If `is_repeated`, [`COUNTER`] is accepted in place of a number.
    pub(super) fn request<'a, P: Model>(
        self,
        words: &mut Reader<'_, 'a>,
        is_repeated: bool,
    ) -> Result<ParsedAction<'a, P>, Diagnostic> {
        let line = words.line;
        let verb = words.peek().ok_or_else(|| Diagnostic::plain("Expected an action."))?;
        let requests = self.vocabulary.requests.iter().map(|form| form.verb);
        if !requests.clone().any(|request| request == verb.text) {
            if self.vocabulary.rule_ids().any(|id| id == verb.text) {
                return Err(self.rule_as_action(words, verb));
            }
            line.seek(verb, List::Actions);
            let mut all: Vec<&str> = VERB_WORDS.to_vec();
            // A verb can have several forms. List it once.
            requests.for_each(|request| {
                if !all.contains(&request) {
                    all.push(request)
                }
            });
            let mut wrong = line.wrong(verb, format!("There is no action {}.", quoted(verb.text)), all.clone());
            // The full list is long, so show it only if there is no suggestion.
            if wrong.nearest.is_none() {
                wrong.message = format!("{} All actions: {}.", wrong.message, all.join(", "));
            }
            return Err(wrong);
        }
        let takes_to = |form: &&RequestForm| form.verb == verb.text && form.line.ends_with("to {at}");
        let takes_to = self.vocabulary.requests.iter().any(|form| takes_to(&form));
        let ending = if takes_to { "“to” or “at”" } else { "“at”" };
        let is_at = |word: &&Word<'_>| word.text == "at" || (takes_to && word.text == "to");
        let behind = |words: &mut Reader<'_, '_>, expected: &str| {
            words.all();
            words.word(expected).map(drop)
        };
        if words.rest().len() < 3 {
            behind(words, &format!("{ending} and a node's name"))?;
        }
        if let [.., before, last] = words.rest()
            && is_at(&last)
            && !is_at(&before)
        {
            behind(words, "a node's name")?;
        }
        let name = words.last("a node's name")?;
        let at = words.last(&format!("{ending} and a node's name"))?;
        if !is_at(&&at) || words.peek().is_none() {
            line.seek_words(name, if takes_to { &["to", "at"] } else { &["at"] });
            let message = format!("Expected {ending} and a node's name at the end of the line.");
            return Err(line.diagnose(Some(name), message));
        }
        let node = self.target_called(line, name)?;
        let said = words.all();
        if let Err(message) = self.try_request(&said, &[], is_repeated) {
            // Only the protocol knows which words of a request are nodes. Usually it is the last one.
            let roles: Vec<u32> = said.iter().filter(|word| self.is_role(word.text)).map(|word| word.column).collect();
            let mut guesses = [&roles[roles.len().saturating_sub(1)..], &roles[..]].into_iter();
            let roles = guesses.find(|roles| !roles.is_empty() && self.try_request(&said, roles, is_repeated).is_ok());
            line.roles.borrow_mut().extend(roles.ok_or_else(|| line.diagnose(Some(verb), message))?);
        }
        Ok(ParsedAction::Request { words: said.iter().map(|word| word.text).collect(), node })
    }

    /// Asks the protocol whether it accepts a request, with arbitrary nodes for the words at the columns `roles`.
    fn try_request(self, said: &[Word<'_>], roles: &[u32], is_repeated: bool) -> Result<String, String> {
        let mut stand_ins = self.roster.ids().map(|node| self.roster.name(node));
        let text = |word: &Word<'_>| match roles.contains(&word.column) {
            true => stand_ins.next().unwrap_or(word.text).to_owned(),
            false if is_repeated => word.text.replace(COUNTER, "1"),
            false => word.text.to_owned(),
        };
        let texts: Vec<String> = said.iter().map(text).collect();
        self.vocabulary.check_written_request(&texts.iter().map(String::as_str).collect::<Vec<_>>(), self.roster)
    }

    /// Whether a word starts a request of the protocol.
    pub(super) fn is_request(self, verb: &str) -> bool {
        self.vocabulary.requests.iter().any(|form| form.verb == verb)
    }

    /// Reads what follows `every`: `500ms write x=1 to a`, and optionally `for 10s`.
    pub(super) fn repeat<'a, P: Model>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a, P>, Diagnostic> {
        let (line, period) = (words.line, words.peek());
        let every_ms = time_ms(words, "a period, like 500ms")?;
        let mut for_ms = None;
        if matches!(words.rest(), [.., before, _] if before.text == "for") {
            let mut tail = words.clone();
            while tail.rest().len() > 1 {
                tail.word("a request")?;
            }
            for_ms = Some(time_ms(&mut tail, "a length of time, like 10s")?);
            words.last("a length of time")?;
            words.last("“for”")?;
        }
        if every_ms == 0 || for_ms.is_some_and(|for_ms| for_ms < every_ms) {
            return Err(line.diagnose(period, ActionError::BadPeriod.to_string()));
        }
        if for_ms.is_some_and(|for_ms| for_ms / every_ms > u64::from(REPETITIONS_MAX)) {
            let message = format!("A request is repeated at most {REPETITIONS_MAX} times: choose a longer period.");
            return Err(line.diagnose(period, message));
        }
        let verb = words.clone().word("a request")?;
        if is_verb(verb.text) && !self.is_request(verb.text) {
            let message = format!("{} is not a request. For repeated faults, use “chaos”.", quoted(verb.text));
            return Err(line.diagnose(Some(verb), message));
        }
        let text = words.rest().iter().map(|word| word.text).collect::<Vec<_>>().join(" ");
        self.request::<P>(words, true)?;
        Ok(ParsedAction::Repeat { text, every_ms, for_ms })
    }

    /// Reads what follows `cancel`: `every`, alone or with the period and request that started a workload.
    pub(super) fn cancel<'a, P: Model>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a, P>, Diagnostic> {
        words.must("every")?;
        Ok(ParsedAction::Cancel(match words.peek().map(|_| self.repeat::<P>(words)).transpose()? {
            Some(ParsedAction::Repeat { text, every_ms, .. }) => Some((every_ms, text)),
            _ => None,
        }))
    }
}
