//! Turns a note into a [`Phrase`], so that captions can merge notes.
//!
//! An author writes `rejects ballot 1: it has promised 2`. The verb at the start, and one after `: it`, can be put
//! into the plural; all other words stay as they are. A note that seems to have a further verb is only quoted.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

use consensus_lab_api::view::{Phrase, say};

/// Templates are kept for the life of the process. Beyond this number, a note with a new one is only quoted.
const TEMPLATES_MAX: usize = 4_096;
const VERB_CHARS_MAX: usize = 20;

/// The base form of a verb in the third person singular.
fn base_form(word: &str) -> Option<String> {
    if !word.bytes().all(|byte| byte.is_ascii_lowercase()) || word.len() > VERB_CHARS_MAX {
        return None;
    }
    let stem = word.strip_suffix('s')?;
    Some(match word {
        "is" => "be".to_owned(),
        "has" => "have".to_owned(),
        "dies" | "lies" | "ties" => stem.to_owned(),
        "was" | "always" | "sometimes" | "perhaps" | "thus" | "as" | "its" | "this" | "s" => return None,
        _ if word.ends_with("ss") => return None,
        _ if word.ends_with("ies") => format!("{}y", &word[..word.len() - 3]),
        _ if ["sses", "shes", "ches", "xes", "oes"].iter().any(|end| word.ends_with(end)) => {
            word[..word.len() - 2].to_owned()
        }
        _ => stem.to_owned(),
    })
}

/// The template of a clause that starts with its verb, and the text of the argument with this number.
fn clause(text: &str, argument: u8) -> Option<(String, &str)> {
    let (verb, rest) = text.split_once(' ').unwrap_or((text, ""));
    let verb = base_form(verb)?;
    Some(match rest.strip_prefix("its ") {
        _ if rest.is_empty() => (format!("~{verb}"), rest),
        Some(rest) => (format!("~{verb} ~its ${argument}"), rest),
        None => (format!("~{verb} ${argument}"), rest),
    })
}

fn keep(template: String) -> Option<&'static str> {
    static KEPT: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
    let mut kept = KEPT.lock().unwrap_or_else(PoisonError::into_inner);
    if !kept.contains(&*template) && kept.len() < TEMPLATES_MAX {
        kept.insert(template.clone().leak());
    }
    kept.get(&*template).copied()
}

/// The words that follow a node's name, as they are.
pub fn quotation(text: &str) -> Phrase {
    say("@$0", &[&format!(" {}", text.trim_end_matches('.'))])
}

/// The phrase for the words that follow a node's name; `None` if they do not start with a verb.
pub fn phrase(text: &str) -> Option<Phrase> {
    let text = text.trim_end_matches('.');
    let (event, cause) = text.split_once(": ").unwrap_or((text, ""));
    let (event, object) = clause(event, 0)?;
    let is_joint = |word: &str| word.ends_with([',', ';']) || matches!(word, "and" | "but" | "or" | "then" | "so");
    let mut pairs = text.split(' ').zip(text.split(' ').skip(1));
    if pairs.any(|(word, next)| is_joint(word) && (next == "it" || base_form(next).is_some())) {
        return Some(quotation(text));
    }
    let (cause, reason) = match cause.strip_prefix("it ").and_then(|rest| clause(rest, 1)) {
        Some((template, reason)) => (format!(": ~it {template}"), reason),
        None if cause.is_empty() => (String::new(), ""),
        // With the empty argument the first letter is not capitalised; it may be that of a node's name.
        None => (": $1$2".to_owned(), cause),
    };
    Some(say(keep(format!("@ {event}{cause}"))?, &[&object, &reason, &""]))
}

#[cfg(test)]
mod tests {
    use consensus_lab_api::node::{NodeId, Roster};
    use consensus_lab_api::view::{Tense, Voice};

    use super::*;

    #[test]
    fn a_note_is_put_into_the_plural() {
        let roster = Roster::of_names(["a", "b"]).expect("the names are valid");
        let voice = Voice { subjects: &[NodeId(0), NodeId(1)], tense: Tense::Present, roster: &roster };
        for (note, plural) in [
            ("rejects ballot 1: it has promised 2", "a and b reject ballot 1: they have promised 2"),
            ("replies", "a and b reply"),
            ("flushes its log: ~x @ is full", "a and b flush their log: ~x @ is full"),
            ("chooses $1", "a and b choose $1"),
            ("is ready.", "a and b are ready"),
        ] {
            let phrase = phrase(note).expect("it starts with a verb");
            assert_eq!(phrase.fill(phrase.template, voice), plural);
            assert_eq!(phrase.sentence(NodeId(0), &roster), format!("a {}.", note.trim_end_matches('.')));
        }
        assert_eq!(["cannot vote", "was here", ""].map(phrase), [None, None, None]);
    }
}
