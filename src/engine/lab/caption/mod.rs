//! Captions: what happened between two frames, in a headline and a few sentences.
//!
//! Facts come first and words last. `collect` turns steps into items, `headline` picks the main one, and `causes` follows
//! it back through the messages and steps that led to it. The result is a list of [`statement`]s, which `english` writes
//! down and `picture` finds the messages of. All other events are only listed. A trace has no notes, so `recorded` works
//! from its sentences and cells, and `plain` describes the cells of code without notes. The work and the length are bounded regardless of the number of frames.

mod causes;
mod changes;
mod clause;
mod collect;
mod english;
mod headline;
mod highlight;
mod outdated;
mod picture;
mod recorded;
mod sequence;
mod silence;
pub mod statement;
#[cfg(test)]
mod tests;

use consensus_lab_api::loaded::LOG_NOTE_KIND;
use serde::Serialize;

use self::collect::Found;
use self::english::{Start, Writer};
use self::statement::{Absence, Event, Fact, Source, Statement};
use super::key_frames::FailedAssertion;
use super::words::beginning;
use crate::erased::{Erased, Memory, Value};
use crate::model::{Model, Presentation};
use crate::node::{Importance, NodeId, Roster};
use crate::timeline::Timeline;
use crate::view::plain;
use crate::view::{Arg, EnvelopeInfo, MessageStyle, Narration, Phrase, Row, Tense, Voice, say};

pub(crate) use collect::reply_phrase;
pub(crate) use english::clock;
pub use highlight::Highlight;
pub(crate) use recorded::of_recording;
pub(crate) use sequence::sentences_of;

/// The maximum number of steps to replay, counted from the end. Earlier steps contribute only their key frames.
const STEPS_MAX: usize = 300;
/// The last guards against a protocol's very long sentences. The number of clauses keeps other captions far below them.
pub(crate) const HEADLINE_CHARS_MAX: usize = 140;
const TEXT_CHARS_MAX: usize = 600;
/// Three lines of a card. The earliest causes of a longer text are only listed.
const TEXT_CHARS_AIM: usize = 120;
/// The number of lines in the list of all events.
const EVENTS_MAX: usize = 40;
const LABEL_WORDS_MAX: usize = 4;
const LABEL_CHARS_MAX: usize = 32;

/// The templates of a sentence that a protocol wrote itself, with and without the node's name at its start.
pub(crate) const QUOTED_OF_NODE: &str = "@$0";
pub(crate) const QUOTED: &str = "$0$1";

/// What happened between two frames.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Caption {
    /// The most important event, without a full stop.
    pub headline: String,
    /// What led to it, in order. It may be empty.
    pub text: String,
    /// Two to four words for the timeline.
    pub label: String,
    /// The time of the earlier frame, in milliseconds.
    pub since_ms: f64,
    /// The number of steps between the two frames.
    pub steps: usize,
    /// The ids of the columns that the headline is about, the most important first.
    pub columns: Vec<&'static str>,
    /// The label of its table, unless that is an ordinary one.
    pub highlight: Option<Highlight>,
    /// Whether one of its steps answers a client.
    pub has_answer: bool,
    /// The sentence of the text that names the property that the headline violates, or empty.
    pub violates: String,
    /// The messages that the text is about.
    pub messages: Vec<(EnvelopeInfo, MessageStyle)>,
    /// The events between the two frames, each with its time. It is empty if the caption mentions them all.
    pub events: Vec<String>,
    /// What the headline and the text claim. It is empty for a recording, whose sentences are quoted, and where the
    /// headline is a change of cells.
    #[serde(skip)]
    #[cfg_attr(feature = "typescript", ts(skip))]
    pub statements: Vec<Statement>,
}

impl Caption {
    /// The headline and the text as one paragraph.
    pub fn paragraph(&self) -> String {
        let stop = if self.headline.ends_with(['.', '?', '!']) { "" } else { "." };
        format!("{}{stop} {}", self.headline, self.text).trim_end().to_owned()
    }

    /// The event of the headline.
    pub(crate) fn lead(&self) -> Option<&Event> {
        lead_of(&self.statements)
    }

    pub(crate) fn new(headline: &str, sentences: &[String], label: String, since_ms: f64, steps: usize) -> Self {
        let headline = beginning(headline.trim_end_matches('.'), HEADLINE_CHARS_MAX);
        Self {
            headline,
            text: beginning(&sentences.join(" "), TEXT_CHARS_MAX),
            label,
            since_ms,
            steps,
            ..Self::default()
        }
    }
}

/// A fact with what is needed to rank and describe it.
#[derive(Clone, Debug)]
struct Item {
    fact: Fact,
    phrase: Phrase,
    importance: Importance,
    origin: Origin,
    /// The kind of its note, or empty.
    note_kind: &'static str,
    /// What it changes, if it is a fault, a repair, a setting or a verdict. Nothing is merged across such an item.
    topic: Option<Topic>,
    /// The title of the property that it violates, or empty.
    violates: &'static str,
    /// The label of a table that it heads.
    highlight: Option<Highlight>,
    /// Whether it is one of the faults or repairs with which the interval ends.
    is_closing: bool,
    /// Whether the table at the end of the interval no longer shows what it says.
    is_outdated: bool,
    /// The values of its node's main cell after its step, if it is a key event that names a column.
    cell: Option<Vec<String>>,
    /// The nodes whose silence it reacts to, as far as a fault explains that.
    absent: Vec<(NodeId, Absence)>,
    /// Whether a text in its first argument is a value that can be listed with others, and not a title or a sentence.
    can_list_texts: bool,
    /// The index of the first item that differs from this one at most in its node and its arguments.
    kind: usize,
    /// The index of the first item that differs from this one at most in its node.
    value: usize,
}

impl Item {
    fn is_fault_or_repair(&self) -> bool {
        matches!(self.topic, Some(Topic::Links | Topic::Machine(_) | Topic::Conditions))
    }
}

/// What a fault, a repair, a setting or a verdict changes. A later item of the same topic may undo it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Topic {
    /// Which links are cut.
    Links,
    /// Whether a node runs, and what is left of its disk.
    Machine(NodeId),
    /// What happens to messages, timers, clocks and disks.
    Conditions,
    /// Rules and parameters.
    Settings,
    /// Whether the property with this index holds.
    Property(usize),
    /// A random fault or repair that was not replayed. The timeline does not record which one was drawn.
    Unknown,
}

/// Where an item comes from. Of two equally important items of one step, the later variant leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Origin {
    Reply,
    /// The message or timer that a node handled.
    Input,
    /// A fault, a repair or a request.
    Outside,
    Note,
    Failure,
}

/// The caption of a frame of the timeline's branch, ending with the sentence `losses`. The timeline is left at that
/// frame.
pub(crate) fn of_run(
    timeline: &mut Timeline<Erased>,
    failed: &[FailedAssertion],
    since: usize,
    frame: usize,
    losses: Option<String>,
) -> Caption {
    let frame = frame.min(timeline.branch().last());
    let since = since.min(frame.saturating_sub(1));
    let since_ms = timeline.entry(since).map_or(0, |entry| entry.at_ms) as f64;
    let found = collect::collect(timeline, failed, since, frame);
    let Some(mut lead) = headline::choose(&found, timeline.world().roster().len()) else {
        return Caption::new("Nothing has happened yet", &[], "Initial state".to_owned(), since_ms, frame - since);
    };
    let item = &found.items[lead.members[0]];
    let mut past = causes::trace(timeline, &found, &lead);
    timeline.seek(frame);
    let followers = left_behind(&lead.event, timeline);
    let companions = headline::companions(&found, &lead);
    let has_sequel = followers.is_some()
        || companions.iter().any(|it| {
            it.subjects.iter().all(|node| lead.event.subjects.contains(node))
                && matches!(it.facts[0].source, Source::Note(_))
        });
    // Only a remark that is written for captions can be understood after other sentences.
    let is_plugin = Erased::info(timeline.world().rules()).loaded.is_some();
    // The remark of a plug-in's message is its raw fields.
    let has_raw_remark = is_plugin && item.origin == Origin::Input;
    if has_sequel
        || has_raw_remark
        || (!past.causes.is_empty() && item.phrase.plain.is_empty() && item.origin != Origin::Failure)
    {
        lead.event.phrase.template = clause::without_remark(&lead.event.phrase);
    }
    let lost = picture::lost(&found, &lead);
    let messages = picture::messages(&found, &lead, &past.messages, &lost, timeline.world());
    let mut rest = Vec::from_iter(followers);
    if found.is_only_routine() {
        rest.push(Statement::OnlyRoutine);
    }
    let mut changed = plain::Changes::default();
    if !found.has_phrases {
        let mut rows = changes::between(timeline, since, frame);
        let info = Erased::info(timeline.world().rules());
        let columns = &info.columns;
        if let Some(loaded) = &info.loaded {
            rows.iter_mut().filter(|row| !row.status_was.is_empty()).for_each(without_changes);
            changed = loaded.describe_changes(&rows, columns);
        } else {
            rest.append(&mut changes::in_rows(&rows, columns));
        }
    }
    // A plug-in's notes are free text, which keeps its tense.
    let tense = if is_plugin { Tense::Present } else { Tense::Past };
    let mut writer = Writer { roster: timeline.world().roster(), tense, sentences: Vec::new() };
    let unreached: Vec<NodeId> = lost.iter().map(|(envelope, _)| envelope.to).collect();
    let (mut statements, mut headline) = loop {
        let events = past.causes.iter().chain([&lead.event]).chain(&companions);
        let mut statements: Vec<Statement> = events.cloned().map(Statement::Event).collect();
        statements.extend_from_slice(&past.absences);
        let is_absent =
            |node| past.absences.iter().any(|it| matches!(it, Statement::Absent { peers, .. } if peers.contains(node)));
        if !unreached.iter().all(is_absent) {
            statements.push(Statement::Lost(unreached.clone()));
        }
        statements.extend_from_slice(&rest);
        writer.sentences.clear();
        let headline = writer.caption(&statements, &lead.event);
        writer.sentences.extend(losses.clone());
        // The reader of a failure has come for its causes.
        let fits = item.origin == Origin::Failure || writer.sentences.join(" ").chars().count() <= TEXT_CHARS_AIM;
        if fits || !past.shorten(usize::from(losses.is_none())) {
            break (statements, headline);
        }
    };
    let is_described = |item: &Item| {
        statements.iter().any(|it| matches!(it, Statement::Event(event) if event.facts.contains(&item.fact)))
    };
    let has_more = found.items.iter().any(|item| item.importance >= Importance::Detail && !is_described(item));
    let mut label = label_of(&english::phrase_of(&lead.event), &lead.event.subjects, writer.roster);
    let mut changes = changed.sentences.into_iter();
    // What a step has changed says more than that it has had a message or a timer, or what it has logged.
    if (item.origin == Origin::Input || item.note_kind == LOG_NOTE_KIND)
        && let Some(change) = changes.next()
    {
        label = shorten(&change);
        headline = change;
        writer.sentences = Vec::from_iter(losses);
        statements.clear();
    }
    writer.sentences.extend(changes.map(|change| change + "."));
    Caption {
        columns: [&item.phrase.columns[..], &changed.columns].concat(),
        highlight: item.highlight.clone(),
        violates: english::violation(item.violates).unwrap_or_default(),
        messages,
        events: if has_more { list_events(&found, &writer) } else { Vec::new() },
        statements,
        ..Caption::new(&headline, &writer.sentences, label, since_ms, frame - since)
    }
}

/// A start or a crash is an event of its own, which the caption describes.
fn without_changes(row: &mut Row) {
    row.status_was = "";
    row.cells.clear();
}

/// The headline of [`of_run`], without the replay that finds its causes.
pub(crate) fn headline_of(
    timeline: &mut Timeline<Erased>,
    failed: &[FailedAssertion],
    since: usize,
    frame: usize,
) -> String {
    let found = collect::collect(timeline, failed, since, frame);
    let writer = Writer { roster: timeline.world().roster(), tense: Tense::Present, sentences: Vec::new() };
    let Some(lead) = headline::choose(&found, writer.roster.len()) else { return String::new() };
    beginning(writer.event(&lead.event, Tense::Present, Start::Sentence).trim_end_matches('.'), HEADLINE_CHARS_MAX)
}

/// A line for each event that is more than routine. If they are too many, the latest key events come first.
fn list_events(found: &Found, writer: &Writer<'_>) -> Vec<String> {
    let items = &found.items;
    let mut listed: Vec<usize> = (0..items.len()).collect();
    listed.retain(|index| items[*index].importance >= Importance::Detail);
    let total = listed.len();
    for least in [Importance::Key, Importance::Major] {
        while listed.len() > EVENTS_MAX
            && let Some(place) = listed.iter().position(|it| items[*it].importance < least)
        {
            listed.remove(place);
        }
    }
    let mut lines = Vec::new();
    for index in &listed[listed.len().saturating_sub(EVENTS_MAX)..] {
        let text = writer.clause(&clause::around(items, *index, &[]).event, Tense::Present, Start::Sentence);
        lines.push(format!("{}: {}.", clock(items[*index].fact.at_ms), beginning(&text, TEXT_CHARS_MAX)));
    }
    if total > EVENTS_MAX || !found.is_complete {
        lines.push("Other events are left out.".to_owned());
    }
    lines
}

fn lead_of(statements: &[Statement]) -> Option<&Event> {
    statements.iter().find_map(|statement| match statement {
        Statement::Event(event) if event.is_headline => Some(event),
        _ => None,
    })
}

/// The followers of a leader that the headline, which is the timeline's current step, takes down.
fn left_behind(lead: &Event, timeline: &Timeline<Erased>) -> Option<Statement> {
    let world = timeline.world();
    let [Fact { frame, node: Some(leader), source: Source::Action, .. }] = lead.facts[..] else { return None };
    if frame != timeline.position().frame || world.machine(leader)?.state().is_some() {
        return None;
    }
    let follows = |state| Erased::key_fields(state).leader == Some(leader);
    let nodes: Vec<NodeId> =
        world.machines().filter(|(_, it)| it.state().is_some_and(follows)).map(|(node, _)| node).collect();
    (!nodes.is_empty()).then_some(Statement::StillFollow { nodes, leader })
}

/// The protocol's phrase for a note, or else its sentence as a quotation.
pub(crate) fn phrase_of(note: &Value, node: NodeId, state: Option<&Memory>, roster: &Roster) -> Phrase {
    let sentence = match Erased::narrate(note, state, roster) {
        Narration::Phrase(phrase) => return phrase,
        quoted => quoted.sentence(node, roster),
    };
    let sentence = beginning(sentence.trim_end_matches('.'), HEADLINE_CHARS_MAX);
    match sentence.strip_prefix(roster.name(node)).filter(|rest| rest.starts_with([' ', ':'])) {
        Some(rest) => say(QUOTED_OF_NODE, &[&rest]),
        None => say(QUOTED, &[&sentence, &""]),
    }
}

/// The phrase's label, or else the first words of its event. Lists of nodes are replaced by their count.
pub(crate) fn label_of(phrase: &Phrase, subjects: &[NodeId], roster: &Roster) -> String {
    let template = if phrase.label.is_empty() { phrase.parts()[0] } else { phrase.label };
    let mut template = template.to_owned();
    let mut count = |mark: &str, nodes: &[NodeId]| {
        if nodes.len() > 1 {
            template = template.replace(mark, &format!("{} nodes", nodes.len()));
        }
    };
    count("@", subjects);
    for (index, arg) in phrase.args.iter().enumerate() {
        if let Arg::Nodes(nodes) = arg {
            count(&format!("${index}"), nodes);
        }
    }
    shorten(&phrase.start(&template, Voice { subjects, tense: Tense::Present, roster }))
}

/// The first words of a text, as a label.
pub(crate) fn shorten(text: &str) -> String {
    const DANGLING: [&str; 13] =
        ["a", "an", "the", "to", "of", "for", "from", "and", "in", "at", "with", "now", "becomes"];
    let clause = text.split_once("; ").map_or(text, |(first, _)| first);
    let mut words: Vec<&str> = clause.split(' ').take(LABEL_WORDS_MAX + 1).collect();
    if words.len() > LABEL_WORDS_MAX {
        words.pop();
        words.truncate(words.iter().position(|word| *word == "that").filter(|at| *at >= 2).unwrap_or(words.len()));
        while words.len() > 2 && words.last().is_some_and(|word| DANGLING.contains(word)) {
            words.pop();
        }
    }
    beginning(words.join(" ").trim_end_matches(['.', ',', ':', ';']), LABEL_CHARS_MAX)
}
