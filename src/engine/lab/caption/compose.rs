//! Writes a caption from merged events.
//!
//! The most important event is the headline, in the present tense, followed by its cause. The text then runs forward in
//! time, in the past tense. If that exceeds about 35 words, it is written again tersely: without the remark and minor
//! causes, and with as many events as fit.

use std::cmp::Reverse;

use super::collect::Found;
use super::merge::{is_same_set, merge};
use super::{Event, Origin, QUOTED_OF_NODE, label_of};
use crate::collections::sort_by_key;
use crate::network::Cause;
use crate::node::{Importance, NodeId, Roster};
use crate::view::{Arg, Tense, Voice, count_of};

/// The maximum number of events in the text besides the headline.
const NARRATED_MAX: usize = 6;
/// A longer caption, including its headline, is written tersely.
const USUAL_CHARS: usize = 180;
/// A terse caption adds details, and key events, up to these lengths.
const DETAILS_UNTIL_CHARS: usize = 170;
const KEY_EVENTS_UNTIL_CHARS: usize = 205;
/// A longer terse caption mentions routine traffic only if it spans more steps than were replayed.
const ROUTINE_UNTIL_CHARS: usize = 145;
/// Up to this many events keep their causes even in a terse caption.
const FEW_EVENTS: usize = 3;
/// With fewer nodes, their names are no longer than "all nodes".
const ALL_FROM: usize = 4;
/// The maximum number of kinds of routine traffic to name.
const ROUTINE_MAX: usize = 2;

/// The headline, the sentences of the text, and the label.
pub(super) fn compose(found: &Found, steps: usize, roster: &Roster) -> (String, Vec<String>, String) {
    let ranked = rank(&found.events);
    let Some((&lead, others)) = ranked.split_first() else {
        return ("Nothing has happened yet".to_owned(), Vec::new(), "Initial state".to_owned());
    };
    let mut writer = Writer { roster, is_complete: found.is_complete, lead, is_terse: false };
    let headline = writer.event(lead, Tense::Present, Start::Sentence);
    let mut sentences = write_text(&writer, found, others, steps, headline.len());
    if headline.len() + length_of(&sentences) > USUAL_CHARS {
        writer.is_terse = true;
        let events = without_causes(&found.events, lead);
        sentences = write_text(&writer, found, &rank(&events), steps, headline.len());
    }
    (headline, sentences, label_of(&lead.phrase, &lead.subjects, roster))
}

/// Events of one moment in the present tense, after `opening`.
pub(super) fn plainly(events: &[Event], opening: &str, roster: &Roster) -> String {
    let Some(lead) = events.first() else { return String::new() };
    let told: Vec<&Event> = events.iter().take(NARRATED_MAX).collect();
    let mut sentences = Vec::new();
    Writer { roster, is_complete: true, lead, is_terse: false }.narrate(
        &told,
        Tense::Present,
        Some(opening),
        &mut sentences,
    );
    if events.len() > NARRATED_MAX {
        sentences.push(format!("{} follow.", count_of((events.len() - NARRATED_MAX) as u64, "more event")));
    }
    sentences.join(" ")
}

/// The events, most important first.
fn rank(events: &[Event]) -> Vec<&Event> {
    let mut ranked: Vec<&Event> = events.iter().collect();
    sort_by_key(&mut ranked, |event| {
        let is_failure = event.origin == Origin::Failure;
        Reverse((is_failure, event.importance, event.last.0, event.origin, Reverse(event.last.1)))
    });
    ranked
}

/// The events other than `lead`, merged regardless of their causes. Key events that lead to a failure keep theirs.
fn without_causes(events: &[Event], lead: &Event) -> Vec<Event> {
    let mut others = events.to_vec();
    others.retain(|event| event.first != lead.first);
    for event in &mut others {
        if events.len() > FEW_EVENTS && (lead.origin != Origin::Failure || event.importance != Importance::Key) {
            event.phrase.template = event.phrase.parts()[0];
        }
    }
    merge(&mut others);
    others
}

/// The sentences after a headline of `chars` characters. `others` are ranked by importance.
fn write_text(writer: &Writer<'_>, found: &Found, others: &[&Event], steps: usize, chars: usize) -> Vec<String> {
    let lead = writer.lead;
    let mut sentences = writer.explain(false);
    // The message or timer is named only if nothing else says what set off the step.
    let has_trigger = found.events.iter().any(|event| event.phrase.is_trigger)
        || lead.phrase.args.iter().any(|arg| matches!(arg, Arg::Nodes(_)));
    let includes_input =
        steps == 1 && !has_trigger && lead.origin != Origin::Failure && lead.importance != Importance::Routine;
    // A failure's explanation does not displace the events that led to it.
    let explained = if lead.origin == Origin::Failure { length_of(&sentences) / 2 } else { length_of(&sentences) };
    let (narrated, omitted) = writer.select(others, chars + explained, includes_input);
    let is_part_of_lead = |event: &Event| {
        event.first.0 == lead.first.0
            && event.first > lead.first
            && event.last.0 == lead.last.0
            && event.subjects == lead.subjects
    };
    let (mut earlier, mut along, mut later) = (Vec::new(), Vec::new(), Vec::new());
    for event in narrated {
        match event {
            _ if lead.origin != Origin::Failure && is_part_of_lead(event) => along.push(event),
            _ if event.first < lead.first || (lead.origin == Origin::Failure && event.first.0 == lead.last.0) => {
                earlier.push(event)
            }
            _ => later.push(event),
        }
    }
    let has_room = !writer.is_terse || !found.is_complete || chars + length_of(&sentences) <= ROUTINE_UNTIL_CHARS;
    let is_alone = earlier.is_empty() && later.is_empty();
    if earlier.is_empty() {
        sentences = writer.explain(true);
        writer.narrate(&along, Tense::Present, None, &mut sentences);
    } else {
        later.splice(0..0, along);
    }
    let opening = earlier.first().filter(|first| clock(first.at_ms) != clock(lead.at_ms));
    let opening = opening.map_or_else(|| "Just before, ".to_owned(), |first| date(first));
    writer.narrate(&earlier, Tense::Past, Some(&opening), &mut sentences);
    let is_after = later.first().is_some_and(|first| first.first.0 >= lead.last.0);
    writer.narrate(&later, Tense::Past, Some(if is_after { "Then " } else { "In between, " }), &mut sentences);
    if omitted > 0 && !found.is_complete {
        sentences.push("Many events are omitted.".to_owned());
    } else if omitted > 0 {
        sentences.push(format!("{} are omitted.", count_of(omitted as u64, "event")));
    }
    // After other events, routine traffic is worth a sentence only if it fills most of the time.
    if has_room && (is_alone || !found.is_complete || chars + length_of(&sentences) <= ROUTINE_UNTIL_CHARS) {
        let (routine, opening) = match (is_alone, found.is_complete) {
            (true, _) => (others, "Until then"),
            (false, false) => (others, "All along"),
            (false, true) => (&[][..], "In all"),
        };
        sentences.extend(writer.routine(routine, &found.lost, opening));
    }
    if lead.importance <= Importance::Routine && steps > 1 && sentences.is_empty() {
        sentences.push("Only routine messages were exchanged.".to_owned());
    }
    sentences
}

fn length_of(sentences: &[String]) -> usize {
    sentences.iter().map(String::len).sum()
}

/// How a clause begins.
#[derive(Clone, Copy, PartialEq)]
enum Start {
    Sentence,
    /// After other words of the sentence.
    Clause,
    /// With "It" or "They" for the subjects.
    Pronoun,
    /// Without the subjects, which the previous clause has named.
    Verb,
}

struct Writer<'a> {
    roster: &'a Roster,
    is_complete: bool,
    /// The event of the headline.
    lead: &'a Event,
    is_terse: bool,
}

impl Writer<'_> {
    fn voice<'e>(&'e self, event: &'e Event, tense: Tense) -> Voice<'e> {
        Voice { subjects: &event.subjects, tense, roster: self.roster }
    }

    /// What happened, without its cause.
    fn event(&self, event: &Event, tense: Tense, start: Start) -> String {
        let (phrase, voice) = (&event.phrase, self.voice(event, tense));
        let template = phrase.parts()[0];
        if template == QUOTED_OF_NODE && event.subjects.len() > 1 && !phrase.fill("$0", voice).starts_with(':') {
            // A quoted sentence cannot be put into the plural.
            let (first, others) = event.subjects.split_at(1);
            let others = phrase.fill("as ~do @", Voice { subjects: others, tense: Tense::Present, ..voice });
            return format!("{}, {others}", phrase.fill(template, Voice { subjects: first, ..voice }));
        }
        match (start, template.strip_prefix("@ ")) {
            (Start::Verb, Some(rest)) => phrase.fill(rest, voice),
            (Start::Pronoun, Some(rest)) => phrase.start(&["~it ", rest].concat(), voice),
            (_, Some(rest)) if event.subjects.len() >= self.roster.len().max(ALL_FROM) => {
                [if start == Start::Clause { "all" } else { "All" }, " nodes ", &phrase.fill(rest, voice)].concat()
            }
            (Start::Clause, _) => phrase.fill(template, voice),
            _ => phrase.start(template, voice),
        }
    }

    /// How often each subject did it; empty for once.
    fn frequency(&self, event: &Event) -> String {
        let subjects = event.subjects.len().max(1);
        match event.count / subjects {
            0 | 1 => String::new(),
            _ if event.phrase.parts()[0].contains(" not ") => String::new(),
            _ if !self.is_complete || !event.count.is_multiple_of(subjects) => " repeatedly".to_owned(),
            2 => " twice".to_owned(),
            times => format!(" {times} times"),
        }
    }

    /// What happened, how often, and why.
    fn clause(&self, event: &Event, tense: Tense, start: Start) -> String {
        let mut text = self.event(event, tense, start) + &self.frequency(event);
        let cause = event.phrase.parts()[1];
        if !cause.is_empty() {
            text = format!("{text} because {}", event.phrase.fill(cause, self.voice(event, tense)));
        }
        if event.violates.is_empty() { text } else { format!("{text}, which violated “{}”", event.violates) }
    }

    /// The sentences that follow the headline: its cause, its remark, and the property that it violates. A remark
    /// would read as the start of the story, so it is left out unless the headline `is_first` in time.
    fn explain(&self, is_first: bool) -> Vec<String> {
        let (lead, frequency) = (self.lead, self.frequency(self.lead));
        let [_, cause, remark] = lead.phrase.parts();
        let has_room = lead.origin == Origin::Failure || (is_first && !self.is_terse && frequency.is_empty());
        let parts = [cause, if lead.has_remark && has_room { remark } else { "" }];
        let sentence = |part: &str| lead.phrase.start(part, self.voice(lead, Tense::Present)) + ".";
        let mut sentences: Vec<String> = parts.into_iter().filter(|part| !part.is_empty()).map(sentence).collect();
        if !lead.violates.is_empty() {
            sentences.push(format!("This violates “{}”.", lead.violates));
        }
        if !frequency.is_empty() {
            sentences.push(format!("This happened{frequency}."));
        }
        sentences
    }

    /// The events that fit into the text, in their order, and the number of key events that do not. The text has
    /// `chars` characters so far.
    fn select<'e>(&self, ranked: &[&'e Event], mut chars: usize, includes_input: bool) -> (Vec<&'e Event>, usize) {
        let (mut narrated, mut omitted) = (Vec::new(), Vec::new());
        for &event in ranked {
            if event.importance < Importance::Detail && !(includes_input && event.origin == Origin::Input) {
                continue;
            }
            let is_key = event.importance >= Importance::Key;
            let has_room = narrated.len() < NARRATED_MAX;
            let length = if has_room { self.clause(event, Tense::Past, Start::Clause).len() } else { 0 };
            // What the headline's own step answers a client is part of the headline.
            let is_answer =
                event.origin == Origin::Reply && event.last.0 == self.lead.last.0 && ranked.len() <= FEW_EVENTS;
            let fits = !self.is_terse
                || is_answer
                || chars + length <= if is_key { KEY_EVENTS_UNTIL_CHARS } else { DETAILS_UNTIL_CHARS };
            if narrated.is_empty() || (has_room && fits) {
                narrated.push(event);
                chars += length;
            } else if is_key {
                omitted.push(event);
            }
        }
        // Counting a single event would take as many words as telling it.
        if omitted.len() == 1 {
            narrated.append(&mut omitted);
        }
        sort_by_key(&mut narrated, |event| event.first);
        (narrated, omitted.len())
    }

    /// Narrates events in order. Two consecutive events with the same subjects share a sentence, and faults and
    /// requests get a timestamp. Without an `opening`, the events continue the headline.
    fn narrate(&self, events: &[&Event], tense: Tense, opening: Option<&str>, sentences: &mut Vec<String>) {
        let mut rest = events;
        let mut dated_ms = events.first().map_or(0, |first| first.at_ms);
        let mut named: &[NodeId] = &[];
        while let [event, others @ ..] = rest {
            let mut text = if opening.is_none() {
                self.clause(event, tense, Start::Pronoun)
            } else if let Some(opening) = opening.filter(|it| !it.is_empty() && rest.len() == events.len()) {
                [opening, &self.clause(event, tense, Start::Clause)].concat()
            } else if event.origin == Origin::Outside && clock(event.at_ms) != clock(dated_ms) {
                dated_ms = event.at_ms;
                date(event) + &self.clause(event, tense, Start::Clause)
            } else if named.len() > usize::from(tense == Tense::Past) && is_same_set(named, &event.subjects) {
                self.clause(event, tense, Start::Pronoun)
            } else {
                self.clause(event, tense, Start::Sentence)
            };
            (rest, named) = (others, &event.subjects);
            if let [next, others @ ..] = rest
                && is_same_set(&next.subjects, &event.subjects)
                && [event.phrase.template, next.phrase.template].iter().all(|template| template.starts_with("@ "))
                && event.phrase.parts()[1].is_empty()
                && !self.event(event, tense, Start::Verb).contains(" and ")
                && (next.origin != Origin::Outside || next.at_ms == event.at_ms)
            {
                let second = self.clause(next, tense, Start::Verb);
                // Words that only repeat the first clause are left out: "reached a quorum of Prevotes and PreCommits".
                let shared = text.rsplit_once(' ').zip(second.rsplit_once(' '));
                let last = shared.filter(|((one, _), (other, _))| other.contains(' ') && one.ends_with(other));
                text = format!("{text} and {}", last.map_or(&*second, |(_, (_, word))| word));
                rest = others;
            }
            sentences.push(text + ".");
        }
    }

    /// One sentence about periodic traffic and lost messages.
    fn routine(&self, ranked: &[&Event], lost: &[Cause], opening: &str) -> Option<String> {
        let kinds = if self.is_terse { usize::from(lost.is_empty() || !self.is_complete) } else { ROUTINE_MAX };
        let routine = ranked.iter().filter(|event| event.importance == Importance::Routine).take(kinds);
        let mut clauses: Vec<String> = routine.map(|event| self.clause(event, Tense::Past, Start::Clause)).collect();
        if let Some(first) = lost.first() {
            let place = match first {
                _ if lost.iter().any(|cause| cause != first) => "",
                Cause::Cut if lost.len() == 1 => " on a cut link",
                Cause::Closed if lost.len() == 1 => " on a closed connection",
                Cause::Cut => " on cut links",
                Cause::ReceiverDown => " because the receiver was down",
                Cause::Closed => " on closed connections",
                Cause::Chance => " at random",
                _ => "",
            };
            let (least, verb) =
                (if self.is_complete { "" } else { "at least " }, if lost.len() == 1 { "was" } else { "were" });
            clauses.push(format!("{least}{} {verb} lost{place}", count_of(lost.len() as u64, "message")));
        }
        match &clauses[..] {
            [] => None,
            [only] => Some(format!("{opening}, {only}.")),
            [others @ .., last] => Some(format!("{opening}, {}, and {last}.", others.join(", "))),
        }
    }
}

/// The timestamp that starts an event's sentence.
fn date(event: &Event) -> String {
    format!("{} {}, ", if event.is_spread { "From" } else { "At" }, clock(event.at_ms))
}

/// A time as the page's clock shows it: "4.12 s", "2 min 03.5 s".
pub(in crate::lab) fn clock(time_ms: u64) -> String {
    match time_ms {
        0..60_000 => format!("{}.{:02} s", (time_ms + 5) / 1_000, (time_ms + 5) % 1_000 / 10),
        _ => format!("{} min {:02}.{} s", time_ms / 60_000, time_ms % 60_000 / 1_000, time_ms % 1_000 / 100),
    }
}
