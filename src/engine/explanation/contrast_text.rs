//! The English of a [`Difference`]: what is wrong with a step, and what its node does with the fix.

use super::acts::{importance_of, note_act, notes_only_of};
use super::failure::Failure;
use super::phrases::{negated, of_act};
use super::record::Record;
use super::statement::{Act, Aspect, Difference};
use crate::lab::words::beginning;
use crate::node::Importance;
use crate::view::{Phrase, Tense, Voice, say};

/// A longer value is abbreviated.
const VALUE_CHARS_MAX: usize = 32;
/// A heading gives both what a node does and what it should do only up to this length.
const HEADING_CHARS_MAX: usize = 72;
/// Those two may end alike. From this many words on, the ending is not repeated.
const SHARED_WORDS_MIN: usize = 2;

/// What is wrong with the step `own`, without a full stop. `good` is the same step with the fix.
pub(super) fn heading(own: &Record, good: &Record, difference: &Difference, failure: &Failure) -> Option<String> {
    let voice = Voice { subjects: own.step.node.as_slice(), tense: Tense::Present, roster: &failure.names };
    let words = |phrase: &Phrase| phrase.start(phrase.parts()[0], voice);
    let phrase = |record: &Record, act: &Act| Some(of_act(record, act, failure)?.1);
    let (missing, omits) = match difference {
        Difference::Otherwise { other, omits } => (other.acts.first(), omits),
        Difference::Value { aspect, own, good } => return Some(words(&of_value(aspect, own, good, failure).wrong)),
        Difference::Stalls { column, .. } => {
            let done = words(&phrase(own, &note_act(own, own.step.main_note()?))?);
            return Some(format!("{done}, but its “{}” does not change", failure.info.columns[*column].title));
        }
    };
    let notable = notes_only_of(own, good, failure).into_iter().next();
    let notable = notable.filter(|index| importance_of(&own.step.notes[*index]) >= Importance::Detail);
    let answer = own.step.replies.iter().position(|reply| !good.step.replies.contains(reply));
    let done = omits.first().cloned().or(notable.map(|index| note_act(own, index)));
    let done = done.or(answer.map(|index| Act::Answers { index })).and_then(|act| phrase(own, &act));
    let due = missing.and_then(|act| phrase(good, act));
    let verb = due.as_ref().and_then(|due| infinitive(due, voice));
    let name = failure.names.name(own.step.node?);
    let Some(done) = done.as_ref().map(words) else {
        return Some(match verb {
            Some(verb) => format!("{name} does not {verb}"),
            None => words(&negated(good, missing?, failure).1),
        });
    };
    let both = due.and_then(|due| with_other_word(&done, &words(&due)));
    let both = both.or_else(|| Some(with_duty(&done, &verb?)).filter(|it| it.chars().count() <= HEADING_CHARS_MAX));
    // A note that says what is lacking needs no more.
    let is_plain = [" not ", " no ", " fails "].iter().all(|word| !done.contains(word));
    let rest = done.strip_prefix(&format!("{name} ")).filter(|_| is_plain);
    Some(both.or(rest.map(|rest| format!("{name} wrongly {rest}"))).unwrap_or(done))
}

/// "refuse to vote for a", if the phrase is one positive clause about its node.
fn infinitive(phrase: &Phrase, voice: Voice<'_>) -> Option<String> {
    let rest = phrase.parts()[0].strip_prefix("@ ~")?;
    let is_auxiliary = ["be ", "have ", "do ", "can"].iter().any(|verb| rest.starts_with(verb));
    let is_compound = [" and ~", ", ~", " but ", " no "].iter().any(|part| rest.contains(part));
    (!is_auxiliary && !is_compound).then(|| phrase.fill(rest, voice))
}

/// "a proposes y instead of x in ballot 3", if two clauses differ in one word after their verb.
fn with_other_word(done: &str, due: &str) -> Option<String> {
    let (mut words, others): (Vec<&str>, Vec<&str>) = (done.split(' ').collect(), due.split(' ').collect());
    let place = words.iter().zip(&others).position(|(one, other)| one != other)?;
    if place < 2 || words[place + 1..] != others[place + 1..] {
        return None;
    }
    let both = format!("{} instead of {}", words[place], others[place]);
    words[place] = &both;
    Some(words.join(" "))
}

/// "b votes for c in term 1 but should refuse to vote".
fn with_duty(done: &str, verb: &str) -> String {
    let mut words: Vec<&str> = verb.split(' ').collect();
    let shared = words[1..].iter().rev().zip(done.rsplit(' ')).take_while(|(one, other)| *one == other).count();
    if shared >= SHARED_WORDS_MIN && ["for", "in"].contains(&words[words.len() - shared]) {
        words.truncate(words.len() - shared);
    }
    format!("{done} but should {}", words.join(" "))
}

/// What a node does without the fix, and with it.
pub(super) struct Sides {
    pub wrong: Phrase,
    pub right: Phrase,
}

pub(super) fn of_value(aspect: &Aspect, own: &Option<String>, good: &Option<String>, failure: &Failure) -> Sides {
    let (wrong, right) = match (aspect, own.as_deref(), good.as_deref()) {
        (Aspect::Cell { was: None, .. }, Some(""), _) => ("@ ~start without ~its “$0”", "@ ~start with “$0” at $2"),
        (Aspect::Cell { was: None, .. }, ..) => ("@ ~start with “$0” at $1 instead of $2", "@ ~start with “$0” at $2"),
        (Aspect::Cell { was, .. }, _, Some("")) if was == own => ("@ ~do not clear ~its “$0”", "@ ~clear ~its “$0”"),
        (Aspect::Cell { was, .. }, ..) if was == own => ("@ ~do not change ~its “$0” to $2", "@ ~set ~its “$0” to $2"),
        (Aspect::Cell { was, .. }, Some(""), _) if was == good => {
            ("@ wrongly ~clear ~its “$0”", "@ ~keep ~its “$0” at $2")
        }
        (Aspect::Cell { was, .. }, ..) if was == good => {
            ("@ wrongly ~change ~its “$0” to $1", "@ ~do not change ~its “$0”")
        }
        (Aspect::Cell { .. }, ..) => ("@ ~set ~its “$0” to $1 instead of $2", "@ ~set ~its “$0” to $2"),
        (Aspect::Saved { .. }, None | Some(""), _) => {
            ("@ ~do not save ~its “$0” ($2)", "@ ~save ~its “$0”, so it ^survive a restart")
        }
        (Aspect::Saved { .. }, ..) => {
            ("@ ~do not save ~its “$0” ($2)", "@ ~save ~its “$0”, so a restart finds $2 instead of $1")
        }
        (Aspect::Message { .. }, None, _) => ("@ ~do not send $0 to $3", "@ ~send $0 to $3"),
        (Aspect::Message { .. }, _, None) => ("@ wrongly ~send $0 to $3", "@ ~do not send this $0 to $3"),
        (Aspect::Message { .. }, ..) => ("@ ~send $0 to $3 with “$1” instead of “$2”", "@ ~send $0 to $3 with “$2”"),
        (Aspect::Timer { .. }, _, Some("")) => ("@ ~do not cancel ~its timer “$0”", "@ ~cancel ~its timer “$0”"),
        (Aspect::Timer { .. }, Some(""), None) => {
            ("@ wrongly ~cancel ~its timer “$0”", "@ ~leave ~its timer “$0” alone")
        }
        (Aspect::Timer { .. }, _, None) => ("@ wrongly ~set ~its timer “$0”", "@ ~leave ~its timer “$0” alone"),
        (Aspect::Timer { .. }, None | Some(""), _) => ("@ ~do not set ~its timer “$0”", "@ ~set ~its timer “$0” to $2"),
        (Aspect::Timer { .. }, ..) => ("@ ~set ~its timer “$0” to $1 instead of $2", "@ ~set ~its timer “$0” to $2"),
    };
    let (title, to) = match aspect {
        Aspect::Cell { column, .. } | Aspect::Saved { column } => (failure.info.columns[*column].title, None),
        Aspect::Message { kind, to } => (*kind, Some(*to)),
        Aspect::Timer { title } => (&**title, None),
    };
    let [own, good] = abbreviated([own, good].map(|it| it.as_deref().filter(|it| !it.is_empty()).unwrap_or("none")));
    let [wrong, right] = [wrong, right].map(|template| say(template, &[&title, &own, &good, &to]));
    Sides { wrong, right }
}

/// Long values are shown from a little before the place where they differ.
fn abbreviated(values: [&str; 2]) -> [String; 2] {
    let same = values[0].chars().zip(values[1].chars()).take_while(|(one, other)| one == other).count();
    let are_short = values.iter().all(|value| value.chars().count() <= VALUE_CHARS_MAX);
    let mut skipped = if are_short { 0 } else { same.saturating_sub(VALUE_CHARS_MAX / 2) };
    if skipped > 0 {
        skipped += values[0].chars().take(same).skip(skipped).position(|it| it == ' ').map_or(0, |space| space + 1);
    }
    values.map(|value| {
        let rest = beginning(&value.chars().skip(skipped).collect::<String>(), VALUE_CHARS_MAX);
        if skipped > 0 { format!("…{rest}") } else { rest }
    })
}
