//! The phrases of [`Act`]s, and their negations.

use super::failure::Failure;
use super::record::Record;
use super::statement::Act;
use crate::collections::sort_by_key;
use crate::erased::Erased;
use crate::lab::actions::{Description, describe_step, request_text};
use crate::lab::caption::{phrase_of, reply_phrase};
use crate::model::Presentation;
use crate::view::{Content, Phrase, Tense, Voice, say};
use crate::world::Action;

/// A longer cell is abbreviated.
const CELL_CHARS_MAX: usize = 32;

/// The phrases of some acts of a step, in the order in which they happen.
pub(super) fn of_acts(record: &Record, acts: &[Act], failure: &Failure) -> Vec<Description> {
    let mut described: Vec<_> = acts.iter().filter_map(|act| Some((act, of_act(record, act, failure)?))).collect();
    let is_input = |act: &Act| matches!(act, Act::Action | Act::GetsRequest | Act::Receives { .. } | Act::TimesOut);
    sort_by_key(&mut described, |(act, (_, phrase))| (!is_input(act), !phrase.is_trigger));
    // The acts may not list every note, so the repeats of a phrase cannot be counted.
    let voice = Voice { subjects: &[], tense: Tense::Present, roster: &failure.names };
    let event = |phrase: &Phrase| phrase.fill(phrase.parts()[0], voice);
    let mut phrases: Vec<Description> = Vec::new();
    for (_, (node, phrase)) in described {
        if phrases.iter().all(|(_, other)| event(other) != event(&phrase)) {
            phrases.push((node, phrase));
        }
    }
    phrases
}

pub(super) fn of_act(record: &Record, act: &Act, failure: &Failure) -> Option<Description> {
    let (step, roster) = (&record.step, &*failure.names);
    let title = |column: &usize| failure.info.columns[*column].title;
    let phrase = match (act, &step.action) {
        (Act::Action, Action::Partition { groups })
            if groups.len() == 2 && groups.concat().len() == failure.world.roster().len() =>
        {
            say("the network ^be partitioned, with $0 on one side and $1 on the other", &[&groups[0], &groups[1]])
        }
        (Act::GetsRequest, Action::Request { request, .. }) => {
            say("@ ~get the request “$0”", &[&request_text::<Erased>(request, roster)])
        }
        (Act::TimesOut, Action::Fire { timer, .. }) => say("@ ~time out ($0)", &[&Erased::timer_title(timer, roster)]),
        (Act::Action | Act::GetsRequest | Act::TimesOut, _) => return Some(describe_step(step, &failure.world)),
        (Act::Receives { kind, from }, _) => say("@ ~get $0 from $1", &[kind, from]),
        (Act::Note { index, .. }, _) => phrase_of(&step.notes[*index], step.node?, record.state.as_ref(), roster),
        (Act::Sends { kind, to }, _) => say("@ ~send $0 to $1", &[kind, to]),
        (Act::Answers { index }, _) => {
            let (request, answer) = &step.replies[*index];
            reply_phrase(request, answer, false, roster)?
        }
        (Act::Changes { column, was, now }, _) => {
            let title = title(column);
            // With one argument, several changes share their verb.
            match (was.is_empty(), now.is_empty()) {
                _ if was.chars().count().max(now.chars().count()) > CELL_CHARS_MAX => {
                    say("@ ~change ~its “$0”", &[&title])
                }
                (true, _) => say("@ ~set ~its $0", &[&format!("“{title}” to {now}")]),
                (false, true) => say("@ ~lose ~its “$0”, which was $1", &[&title, was]),
                (false, false) => say("@ ~change ~its $0", &[&format!("“{title}” from {was} to {now}")]),
            }
        }
        (Act::IsCutShort, _) => say("@ ~crash in the middle of this step", &[]),
    };
    Some((step.node, phrase))
}

/// That an act does not happen. A protocol's own words are quoted, because no rule negates every sentence correctly.
pub(super) fn negated(record: &Record, act: &Act, failure: &Failure) -> Description {
    let phrase = match (act, of_act(record, act, failure)) {
        (Act::Sends { kind, to }, _) => say("@ ~do not send $0 to $1", &[kind, to]),
        (Act::Answers { .. }, Some((_, mut answer))) => {
            answer.template = "@ ~do not answer the request $0 with “$1”";
            answer
        }
        (_, Some((node, phrase))) => {
            let voice = Voice { subjects: node.as_slice(), tense: Tense::Present, roster: &failure.names };
            return (None, say("“$0” ^do not happen", &[&phrase.fill(phrase.parts()[0], voice)]));
        }
        (_, None) => say("@ ~act differently", &[]),
    };
    (record.step.node, phrase)
}

fn shown(content: &Content) -> String {
    let length = content.text.chars().count();
    match length.checked_sub(CELL_CHARS_MAX) {
        _ if content.values.is_empty() => "none".to_owned(),
        // A list grows at its end.
        Some(excess @ 1..) => format!("…{}", content.text.chars().skip(excess).collect::<String>()),
        _ => content.text.clone(),
    }
}

/// "old → new". Long cells that end alike are shown from where they differ.
pub(super) fn shown_change(was: &Content, now: &Content) -> String {
    let mut both = [was, now].map(shown);
    if both[0] == both[1] && both[0].starts_with('…') {
        let same = was.text.chars().zip(now.text.chars()).take_while(|(one, other)| one == other).count();
        let skipped = same.saturating_sub(CELL_CHARS_MAX / 2);
        let part = |it: &Content| it.text.chars().skip(skipped).take(CELL_CHARS_MAX).collect::<String>();
        both = [was, now].map(|it| format!("{}{}…", if skipped > 0 { "…" } else { "" }, part(it)));
    }
    both.join(" → ")
}
