//! Captions: what happened between two frames, in a headline and a few sentences.
//!
//! `collect` turns the steps into events, `merge` joins equal ones, and `compose` picks the most important as the
//! headline and narrates the rest in the order of time. A recording has no phrases, so `recorded` works from its sentences and
//! cells. The work and the length are bounded regardless of the number of frames.

mod changes;
mod collect;
mod compose;
mod merge;
mod recorded;

use serde::Serialize;

use super::actions::Description;
use super::key_frames::FailedAssertion;
use super::words::beginning;
use crate::erased::{Erased, Memory, Value};
use crate::model::Presentation;
use crate::node::{Importance, NodeId, Roster};
use crate::timeline::Timeline;
use crate::view::{Arg, Phrase, Tense, Voice, say};

pub(super) use collect::reply_phrase;
pub(super) use compose::clock;
pub(super) use recorded::of_recording;

/// The maximum number of steps to replay, counted from the end. Earlier steps contribute only their key frames.
const STEPS_MAX: usize = 300;
const HEADLINE_CHARS_MAX: usize = 140;
const TEXT_CHARS_MAX: usize = 600;
const LABEL_WORDS_MAX: usize = 4;
const LABEL_CHARS_MAX: usize = 32;

/// The templates of a sentence that a protocol wrote itself, with and without the node's name at its start.
pub(super) const QUOTED_OF_NODE: &str = "@$0";
pub(super) const QUOTED: &str = "$0$1";

/// What happened between two frames.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Caption {
    /// The most important event, without a full stop.
    pub headline: String,
    /// Its cause and the other events, in sentences. It may be empty.
    pub text: String,
    /// Two to four words for the timeline.
    pub label: String,
    /// The time of the earlier frame, in milliseconds.
    pub since_ms: f64,
    /// The number of steps between the two frames.
    pub steps: usize,
}

impl Caption {
    /// The headline and the text as one paragraph.
    pub fn paragraph(&self) -> String {
        format!("{}. {}", self.headline, self.text).trim_end().to_owned()
    }

    fn new(headline: &str, sentences: &[String], label: String, since_ms: f64, steps: usize) -> Self {
        let headline = beginning(headline.trim_end_matches('.'), HEADLINE_CHARS_MAX);
        Self { headline, text: beginning(&sentences.join(" "), TEXT_CHARS_MAX), label, since_ms, steps }
    }
}

/// Something that one or several nodes did, or that was done to the cluster.
#[derive(Clone, Debug)]
struct Event {
    phrase: Phrase,
    subjects: Vec<NodeId>,
    importance: Importance,
    origin: Origin,
    /// The title of the property that it violates, if any.
    violates: &'static str,
    /// The frame of its first occurrence, and its index in the list of events.
    first: (usize, usize),
    /// The frame and index of its last occurrence.
    last: (usize, usize),
    /// The time of its first occurrence.
    at_ms: u64,
    /// Whether some occurrence was later than that.
    is_spread: bool,
    /// The number of occurrences, summed over all subjects.
    count: usize,
    /// Whether the phrase's remark is true of all occurrences.
    has_remark: bool,
}

/// Where an event comes from. Of two equally important events of one step, the later variant leads.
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

/// The caption of a frame of the timeline's branch. The timeline is left at that frame.
pub(super) fn of_run(
    timeline: &mut Timeline<Erased>,
    failed: &[FailedAssertion],
    since: usize,
    frame: usize,
) -> Caption {
    let frame = frame.min(timeline.branch().last());
    let since = since.min(frame.saturating_sub(1));
    let since_ms = timeline.entry(since).map_or(0, |entry| entry.at_ms) as f64;
    let mut found = collect::collect(timeline, failed, since, frame);
    let changed = if found.has_phrases { Vec::new() } else { changes::between(timeline, since, frame) };
    merge::merge(&mut found.events);
    let (headline, mut sentences, label) = compose::compose(&found, frame - since, timeline.world().roster());
    sentences.extend(changed);
    Caption::new(&headline, &sentences, label, since_ms, frame - since)
}

/// Events of one moment as sentences in the present tense, after `opening`. Equal events are merged.
pub(super) fn sentences_of(described: Vec<Description>, opening: &str, roster: &Roster) -> String {
    let mut found = collect::Found::default();
    for description in described {
        found.add(description, Importance::Key, Origin::Note);
    }
    merge::merge(&mut found.events);
    compose::plainly(&found.events, opening, roster)
}

/// The protocol's phrase for a note, or else its sentence as a quotation.
pub(super) fn phrase_of(note: &Value, node: NodeId, state: Option<&Memory>, roster: &Roster) -> Phrase {
    Erased::narrate(note, state, roster).unwrap_or_else(|| {
        let sentence = beginning(Erased::explain(note, node, roster).trim_end_matches('.'), HEADLINE_CHARS_MAX);
        match sentence.strip_prefix(roster.name(node)).filter(|rest| rest.starts_with([' ', ':'])) {
            Some(rest) => say(QUOTED_OF_NODE, &[&rest]),
            None => say(QUOTED, &[&sentence, &""]),
        }
    })
}

/// The phrase's label, or else the first words of its event. Lists of nodes are replaced by their count.
pub(super) fn label_of(phrase: &Phrase, subjects: &[NodeId], roster: &Roster) -> String {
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
pub(super) fn shorten(text: &str) -> String {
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
