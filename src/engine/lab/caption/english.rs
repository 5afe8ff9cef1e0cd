//! Writes statements in English. Each of them is written, and nothing else.
//!
//! The headline is in the present tense, followed by its cause. The text then runs forward in time, in the past tense if
//! the protocol has marked its verbs.

use super::QUOTED_OF_NODE;
use super::merge::is_same_set;
use super::statement::{Change, Event, Frequency, Source, Statement, Time};
use crate::network::Cause;
use crate::node::{NodeId, Roster};
use crate::view::{Arg, Phrase, Tense, Voice, count_of, list_of, say};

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

/// Collects the sentences of a text.
pub(super) struct Writer<'a> {
    pub roster: &'a Roster,
    /// The tense of the events other than the headline.
    pub tense: Tense,
    pub sentences: Vec<String>,
}

impl Writer<'_> {
    /// Writes the text of a caption, and returns its headline.
    pub fn caption(&mut self, statements: &[Statement], lead: &Event) -> String {
        let (mut events, mut tallies, mut is_until_then) = (Vec::new(), Vec::new(), false);
        let (mut opening, mut admission) = ("In all", "");
        for statement in statements {
            match statement {
                Statement::Event(event) => events.push(event),
                Statement::Routine(event) => {
                    let times = frequency(event).map(|times| format!(" {times}")).unwrap_or_default();
                    tallies.push(self.event(event, self.tense, Start::Clause) + &times);
                    is_until_then = event.time == Time::UntilHeadline;
                    opening = "Along the way";
                }
                Statement::Lost { count, is_lower_bound, cause, time } => {
                    tallies.push(losses(*count, *is_lower_bound, *cause));
                    is_until_then = *time == Time::UntilHeadline;
                }
                Statement::Omitted { has_faults: false } => admission = "Other events are left out.",
                Statement::Omitted { has_faults: true } => admission = "Some faults or repairs are left out.",
                Statement::OnlyRoutine => admission = "Only routine messages were exchanged.",
                Statement::StillFollow { nodes, leader } => {
                    let phrase = say("@ still ~follow $0.", &[leader]);
                    let voice = Voice { subjects: nodes, tense: Tense::Present, roster: self.roster };
                    self.sentences.push(phrase.fill(phrase.template, voice));
                }
                Statement::Changed(_) | Statement::MoreChanged(_) => {}
            }
        }
        self.explain(lead);
        self.story(&events, lead);
        let opening = if is_until_then { "Until then" } else { opening };
        match &tallies[..] {
            [] => {}
            [only] => self.sentences.push(format!("{opening}, {only}.")),
            [others @ .., last] => self.sentences.push(format!("{opening}, {}, and {last}.", others.join(", "))),
        }
        if !admission.is_empty() {
            self.sentences.push(admission.to_owned());
        }
        self.sentences.append(&mut changes(statements, self.roster.len()));
        self.event(lead, Tense::Present, Start::Sentence)
    }

    /// The sentences that follow the headline: its cause, its remark, the property that it violates and its count.
    fn explain(&mut self, lead: &Event) {
        let (phrase, voice) = (phrase_of(lead), self.voice(lead, Tense::Present));
        for part in &phrase.parts()[1..] {
            if !part.is_empty() {
                self.sentences.push(phrase.start(part, voice) + ".");
            }
        }
        self.sentences.extend(violation(lead.violates));
        if let Some(times) = frequency(lead) {
            self.sentences.push(format!("This happened {times}."));
        }
    }

    /// The events before and after the headline.
    fn story(&mut self, events: &[&Event], lead: &Event) {
        let (earlier, rest) = events.split_at(events.iter().take_while(|event| !event.is_headline).count());
        let mut later = &rest[1..];
        let is_failure = matches!(lead.facts[0].source, Source::Violation(_) | Source::Assertion);
        if !earlier.is_empty() {
            return self.narrate(&[earlier, later].concat(), self.tense, Some(""));
        }
        if !is_failure {
            let is_along = |event: &&&Event| event.has_same_steps(lead) && event.subjects == lead.subjects;
            let along;
            (along, later) = later.split_at(later.iter().take_while(is_along).count());
            self.narrate(along, Tense::Present, None);
        }
        let is_simultaneous = is_failure && later.first().is_some_and(|first| first.has_same_steps(lead));
        self.narrate(later, self.tense, Some(if is_simultaneous { "In the same step, " } else { "Then " }));
    }

    /// Narrates events in order. Two consecutive events with the same subjects can share a sentence. Without an
    /// `opening`, the events continue the headline.
    pub fn narrate(&mut self, events: &[&Event], tense: Tense, opening: Option<&str>) {
        let mut rest = events;
        let mut time = Time::Unstated;
        let mut named: &[NodeId] = &[];
        while let [event, others @ ..] = rest {
            let mut prefix = if rest.len() == events.len() { opening.unwrap_or("") } else { "" }.to_owned();
            if event.time != time {
                prefix = date(event.time, prefix);
            }
            let is_named = named.len() > usize::from(tense == Tense::Past) && is_same_set(named, &event.subjects);
            let start = match opening {
                _ if !prefix.is_empty() => Start::Clause,
                Some(_) if !is_named => Start::Sentence,
                _ => Start::Pronoun,
            };
            let mut text = prefix + &self.clause(event, tense, start);
            rest = others;
            named = &event.subjects;
            time = event.time;
            if let [next, others @ ..] = rest
                && (next.time == event.time || next.time == Time::Unstated)
                && is_same_set(&next.subjects, &event.subjects)
                && [event.phrase.template, next.phrase.template].iter().all(|template| template.starts_with("@ "))
                && event.phrase.parts()[1].is_empty()
                // A second verb would read as a part of the first one's list, aside or negation.
                && let predicate = self.event(event, tense, Start::Verb)
                && ![" and ", ", ", " not "].iter().any(|mark| predicate.contains(*mark))
            {
                let second = self.clause(next, tense, Start::Verb);
                // Words that only repeat the first clause are left out: "reached a quorum of Prevotes and PreCommits".
                let first = self.clause(event, tense, Start::Verb);
                let shared = first.rsplit_once(' ').zip(second.rsplit_once(' '));
                let last = shared.filter(|((one, _), (other, _))| other.contains(' ') && one == other);
                let and = if next.time == event.time { "and" } else { "and then" };
                text = format!("{text} {and} {}", last.map_or(&*second, |(_, (_, word))| word));
                rest = others;
            }
            self.sentences.push(text + ".");
        }
    }

    /// What happened, how often, and why.
    fn clause(&self, event: &Event, tense: Tense, start: Start) -> String {
        let mut text = self.event(event, tense, start);
        match frequency(event) {
            Some(times) if event.frequency == Frequency::Repeatedly => text = format!("{text} {times}"),
            // Without the parentheses, "did not answer twice" would deny the count.
            Some(times) => text = format!("{text} ({times})"),
            None => {}
        }
        let cause = event.phrase.parts()[1];
        if !cause.is_empty() {
            text = format!("{text} because {}", phrase_of(event).fill(cause, self.voice(event, tense)));
        }
        if event.violates.is_empty() { text } else { format!("{text}, which violated “{}”", event.violates) }
    }

    /// What happened, without its cause.
    fn event(&self, event: &Event, tense: Tense, start: Start) -> String {
        let (phrase, voice) = (phrase_of(event), self.voice(event, tense));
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
            (_, Some(rest)) if event.is_all_nodes => {
                [if start == Start::Clause { "all" } else { "All" }, " nodes ", &phrase.fill(rest, voice)].concat()
            }
            (Start::Clause, _) => phrase.fill(template, voice),
            _ => phrase.start(template, voice),
        }
    }

    fn voice<'e>(&self, event: &'e Event, tense: Tense) -> Voice<'e>
    where
        Self: 'e,
    {
        Voice { subjects: &event.subjects, tense, roster: self.roster }
    }
}

/// An event's phrase, with "each other" filled in.
pub(super) fn phrase_of(event: &Event) -> Phrase {
    let mut phrase = event.phrase.clone();
    if event.is_mutual {
        phrase.args[0] = Arg::Texts(vec!["each other".to_owned()]);
    }
    phrase
}

/// The sentence that names a violated property, unless its title is empty.
pub(super) fn violation(title: &str) -> Option<String> {
    (!title.is_empty()).then(|| format!("This violates “{title}”."))
}

fn frequency(event: &Event) -> Option<String> {
    match event.frequency {
        Frequency::Unstated => None,
        Frequency::Repeatedly => Some("repeatedly".to_owned()),
        Frequency::Times(2) => Some("twice".to_owned()),
        Frequency::Times(times) => Some(format!("{times} times")),
    }
}

fn losses(count: usize, is_lower_bound: bool, cause: Option<Cause>) -> String {
    let place = match cause {
        Some(Cause::Cut) if count == 1 => " on a cut link",
        Some(Cause::Closed) if count == 1 => " on a closed connection",
        Some(Cause::Cut) => " on cut links",
        Some(Cause::Closed) => " on closed connections",
        Some(Cause::ReceiverDown) => " because the receiver was down",
        Some(Cause::Chance) => " at random",
        _ => "",
    };
    let least = if is_lower_bound { "at least " } else { "" };
    let verb = if count == 1 { "was" } else { "were" };
    format!("{least}{} {verb} lost{place}", count_of(count as u64, "message"))
}

/// The sentences about the changed cells of a table with `rows` rows: "At a and b, Term changed from 0 to 1."
pub(super) fn changes(statements: &[Statement], rows: usize) -> Vec<String> {
    let (mut sentences, mut clauses) = (Vec::new(), Vec::new());
    for (index, statement) in statements.iter().enumerate() {
        match statement {
            Statement::Changed(change) => {
                clauses.push(changed(change));
                if !matches!(statements.get(index + 1), Some(Statement::Changed(next)) if next.rows == change.rows) {
                    let place = if rows == 1 { String::new() } else { format!("At {}, ", list_of(&change.rows)) };
                    sentences.push(place + &list_of(&clauses) + ".");
                    clauses.clear();
                }
            }
            Statement::MoreChanged(cells) => {
                sentences.push(format!("{} changed too.", count_of(*cells as u64, "other cell")));
            }
            _ => {}
        }
    }
    sentences
}

fn changed(Change { column, was, now, .. }: &Change) -> String {
    match (was, now.as_deref()) {
        (_, None) => format!("{column} changed"),
        (_, Some("")) => format!("{column} was cleared"),
        (Some(was), Some(now)) => format!("{column} changed from {was} to {now}"),
        (None, Some(now)) => format!("{column} became {now}"),
    }
}

/// The words that start a sentence: `opening`, if there is one, and the time.
fn date(time: Time, opening: String) -> String {
    let mut text = match time {
        Time::Span { from_ms, to_ms } if clock(from_ms) == clock(to_ms) => format!("At {}, ", clock(from_ms)),
        Time::Span { from_ms, to_ms } => format!("From {} to {}, ", clock(from_ms), clock(to_ms)),
        Time::By(to_ms) => format!("By {}, ", clock(to_ms)),
        Time::JustBefore => "Just before, ".to_owned(),
        Time::Unstated | Time::UntilHeadline => return opening,
    };
    if !opening.is_empty() {
        text[..1].make_ascii_lowercase();
    }
    opening + &text
}

/// A time as the page's clock shows it: "4.12 s", "2 min 03.5 s".
pub(crate) fn clock(time_ms: u64) -> String {
    match time_ms {
        0..60_000 => format!("{}.{:02} s", (time_ms + 5) / 1_000, (time_ms + 5) % 1_000 / 10),
        _ => format!("{} min {:02}.{} s", time_ms / 60_000, time_ms % 60_000 / 1_000, time_ms % 1_000 / 100),
    }
}
