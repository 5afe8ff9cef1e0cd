//! Parses a client's request against the forms that the protocol declares.

use super::{Known, ParsedAction, VERBS};
use crate::scenario::completion::List;
use crate::scenario::diagnostic::{Diagnostic, quoted};
use crate::scenario::lexer::{Reader, Word};
use crate::view::RequestForm;

impl Known<'_> {
    pub(super) fn request<'a>(self, words: &mut Reader<'_, 'a>) -> Result<ParsedAction<'a>, Diagnostic> {
        let line = words.line;
        let verb = words.peek().ok_or_else(|| Diagnostic::plain("Expected an action."))?;
        let requests = self.vocabulary.requests.iter().map(|form| form.verb);
        if !requests.clone().any(|request| request == verb.text) {
            if self.vocabulary.rule_ids().any(|id| id == verb.text) {
                return Err(self.rule_as_action(words, verb));
            }
            line.seek(verb, List::Actions);
            let mut all: Vec<&str> = VERBS.iter().map(|(verb, _)| *verb).collect();
            // A verb has as many forms as it has blanks to fill; it is one word all the same.
            requests.for_each(|request| {
                if !all.contains(&request) {
                    all.push(request)
                }
            });
            let mut wrong = line.wrong(verb, format!("There is no action {}.", quoted(verb.text)), all.clone());
            // The list is long: one word that is near says more.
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
        let node = self.node_called(line, name)?;
        let said: Vec<&str> = words.all().iter().map(|word| word.text).collect();
        match (self.vocabulary.try_request)(&said, self.roster) {
            Ok(_) => Ok(ParsedAction::Request { words: said, node }),
            Err(message) => Err(line.diagnose(Some(verb), message)),
        }
    }
}
