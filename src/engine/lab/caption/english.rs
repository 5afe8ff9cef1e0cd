//! Writes statements in English. Each of them is written, and nothing else.
//!
//! The headline is in the present tense. The text leads up to it, in the past tense if the protocol has marked its verbs,
//! and ends with the headline's own reason.

use super::QUOTED_OF_NODE;
use super::clause::is_same_set;
use super::statement::{Absence, Change, Event, Frequency, Statement};
use crate::node::{NodeId, Roster};
use crate::view::{Arg, Phrase, Tense, Voice, count_of, list_of, say};

/// How a clause begins.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Start {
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
        let (mut events, mut absences) = (Vec::new(), Vec::new());
        let mut named: &[NodeId] = &[];
        for statement in statements {
            match statement {
                Statement::Event(event) => events.push(event),
                Statement::Absent { nodes, peers, why } => {
                    let (template, subjects) = match why {
                        Absence::Down => ("@ ~be down", peers),
                        Absence::Paused => ("@ ~be paused", peers),
                        Absence::CutOff => ("@ ~be cut off from $0", nodes),
                    };
                    absences.push(self.state(template, subjects, peers, self.tense));
                    named = subjects;
                }
                _ => {}
            }
        }
        let (causes, rest) = events.split_at(events.iter().take_while(|event| !event.is_headline).count());
        let mut open = absences.pop().unwrap_or_default();
        if !absences.is_empty() {
            self.sentences.push(format!("{}, and {}.", absences.join(", "), std::mem::take(&mut open)));
            named = &[];
        }
        let named = self.causes(open, named, causes);
        self.explain(lead, !self.sentences.is_empty() && !is_same_set(named, &lead.subjects));
        for event in &rest[1..] {
            let is_named =
                self.sentences.is_empty() && lead.phrase.template.starts_with('@') && event.subjects == lead.subjects;
            let start = if is_named { Start::Pronoun } else { Start::Sentence };
            self.sentences.push(self.clause(event, Tense::Present, start) + ".");
        }
        for statement in statements {
            let (template, subjects, objects) = match statement {
                Statement::Lost(nodes) if lead.subjects.is_empty() => ("nothing ^reach @.", &nodes[..], &[][..]),
                Statement::Lost(nodes) => ("$0’s messages *do not reach @.", &nodes[..], &lead.subjects[..]),
                Statement::StillFollow { nodes, leader } => {
                    ("@ ~have not noticed yet, and still ~follow $0.", &nodes[..], std::slice::from_ref(leader))
                }
                Statement::OnlyRoutine => ("only routine messages were exchanged.", &[][..], &[][..]),
                _ => continue,
            };
            self.sentences.push(self.state(template, subjects, objects, Tense::Present));
        }
        self.sentences.append(&mut changes(statements, self.roster.len()));
        self.event(lead, Tense::Present, Start::Sentence)
    }

    fn state(&self, template: &'static str, subjects: &[NodeId], objects: &[NodeId], tense: Tense) -> String {
        say(template, &[&objects.to_vec()]).start(template, Voice { subjects, tense, roster: self.roster })
    }

    /// Writes the causes, at most two to a sentence. `open` is a clause about `named` that explains the first, or empty.
    /// Returns the nodes that a pronoun would then stand for.
    fn causes<'e>(&mut self, mut open: String, mut named: &'e [NodeId], causes: &[&'e Event]) -> &'e [NodeId] {
        for (place, event) in causes.iter().enumerate() {
            let has_subject = event.phrase.template.starts_with("@ ");
            let is_named = has_subject && is_same_set(named, &event.subjects);
            let is_result = place == 0 || causes[place - 1].phrase.is_trigger || !event.phrase.follows.is_empty();
            let (joint, start) = match (is_named, is_result) {
                (true, true) if named.len() == 1 => (", so it ", Start::Verb),
                (true, true) => (", so they ", Start::Verb),
                (true, false) => (", and ", Start::Verb),
                (false, _) => (", so ", Start::Clause),
            };
            if !open.is_empty() && (is_named || place == 0) {
                open = open + joint + &self.clause(event, self.tense, start);
                self.close(&mut open);
            } else {
                self.close(&mut open);
                open = self.clause(event, self.tense, if is_named { Start::Pronoun } else { Start::Sentence });
            }
            if !event.phrase.parts()[1].is_empty() {
                self.close(&mut open);
            }
            named = if has_subject { &event.subjects } else { &[] };
        }
        self.close(&mut open);
        named
    }

    fn close(&mut self, sentence: &mut String) {
        if !sentence.is_empty() {
            self.sentences.push(std::mem::take(sentence) + ".");
        }
    }

    /// The headline's own reason, its remark, the property that it violates and its count. It `needs_name` if a pronoun
    /// would stand for other nodes.
    fn explain(&mut self, lead: &Event, mut needs_name: bool) {
        let (phrase, voice) = (phrase_of(lead), self.voice(lead, Tense::Present));
        for part in phrase.parts()[1..].iter().filter(|part| !part.is_empty()) {
            let template = match part.split_once(' ') {
                Some(("~it", rest)) if needs_name => ["@ ", rest].concat(),
                Some(("~its", rest)) if needs_name => ["@’s ", rest].concat(),
                _ => (*part).to_owned(),
            };
            needs_name = false;
            self.sentences.push(phrase.start(&template, voice) + ".");
        }
        self.sentences.extend(violation(lead.violates));
        if let Some(times) = frequency(lead) {
            self.sentences.push(format!("This happened {times}."));
        }
    }

    /// What happened, how often, and why.
    pub fn clause(&self, event: &Event, tense: Tense, start: Start) -> String {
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
    pub fn event(&self, event: &Event, tense: Tense, start: Start) -> String {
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

/// A time as the page's clock shows it: "4.12 s", "2 min 03.5 s", "1 h 15 min 00.0 s".
pub(crate) fn clock(time_ms: u64) -> String {
    let minutes = time_ms / 60_000;
    let seconds = format!("{:02}.{} s", time_ms % 60_000 / 1_000, time_ms % 1_000 / 100);
    match minutes {
        0 => format!("{}.{:02} s", (time_ms + 5) / 1_000, (time_ms + 5) % 1_000 / 10),
        1..60 => format!("{minutes} min {seconds}"),
        _ => format!("{} h {:02} min {seconds}", minutes / 60, minutes % 60),
    }
}
