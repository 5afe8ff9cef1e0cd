//! Checks that each subject of a clause did what its phrase says, with each of its values, and as often as it says.
//!
//! The protocol is asked for the phrase of each note again. The phrases of actions are the generator's, so these are
//! checked against the action itself.

use std::collections::BTreeSet;
use std::mem::discriminant;

use consensus_lab::node::NodeId;
use consensus_lab::view::Phrase;
use consensus_lab_api::erased::Erased;
use consensus_lab_api::model::Presentation;
use consensus_lab_api::view::Arg;
use consensus_lab_engine::lab::caption_statement::{Event, Fact, Frequency, Source};
use consensus_lab_sim::world::Action;

use super::{Interval, has_frame};
use crate::faults::{is_fault, is_repair};
use crate::history::{Frame, kind_of};
use crate::report::{Check, Report, Verdict};

/// One value of an argument. Nodes sort as the text lists them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Item {
    Node(NodeId),
    Number(u64),
    Text(String),
}

/// One time that a node did what a phrase says.
struct Occurrence {
    node: Option<NodeId>,
    /// The values of each argument that the clause mentions.
    values: Vec<Vec<Item>>,
}

pub fn check(interval: &Interval, report: &mut Report) {
    for event in interval.events() {
        let named = |why| format!("“{}”: {why}", event.phrase.template);
        let occurrences = described(interval, event);
        let verdict = match &occurrences {
            Some(occurrences) => occurrences.as_ref().map_err(String::clone).and_then(|it| arguments(event, it)),
            None => event.facts.iter().try_for_each(|fact| other_fact(interval, event, fact)),
        };
        report.add(Check::CaptionPhrase, &interval.text, verdict.map_err(named));
        if event.frequency != Frequency::Unstated {
            let verdict =
                if occurrences.is_some() { note_count(interval, event) } else { other_count(interval, event) };
            report.add(Check::CaptionCount, &interval.text, verdict.map_err(named));
        }
    }
}

fn items(arg: &Arg) -> Vec<Item> {
    match arg {
        Arg::Nodes(nodes) => nodes.iter().map(|node| Item::Node(*node)).collect::<BTreeSet<_>>().into_iter().collect(),
        Arg::Numbers(numbers) => numbers.iter().map(|number| Item::Number(*number)).collect(),
        Arg::Texts(texts) => texts.iter().cloned().map(Item::Text).collect(),
        _ => panic!("the audit does not know the argument {arg:?}"),
    }
}

/// The values of `phrase` for each argument that the clause mentions.
fn values(event: &Event, phrase: &Phrase) -> Vec<Vec<Item>> {
    let is_mentioned = |index: &usize| event.phrase.template.contains(&format!("${index}"));
    (0..10).filter(is_mentioned).map(|index| phrase.args.get(index).map(items).unwrap_or_default()).collect()
}

/// The protocol's phrase for a note. Without a replay, there is no state to narrate it with.
fn narration(frame: &Frame, index: usize, has_state: bool) -> Option<Phrase> {
    let state = frame.step.node.and_then(|node| frame.world.machine(node)?.state()).filter(|_| has_state);
    Erased::narrate(&frame.step.notes[index], state, frame.world.roster()).phrase().map(Phrase::for_caption)
}

/// Whether the clause has the phrase's template, apart from a cause or remark that it leaves out.
fn has_template(event: &Event, phrase: &Phrase) -> bool {
    event.phrase.parts().iter().zip(phrase.parts()).all(|(described, own)| described.is_empty() || *described == own)
}

fn note_index(frame: &Frame, fact: &Fact) -> Option<usize> {
    match fact.source {
        Source::Note(index) => Some(index),
        Source::KeyNote => frame.step.main_note(),
        _ => None,
    }
}

/// What the facts of a clause are occurrences of; `None` unless they are notes for which the protocol has phrases.
fn described(interval: &Interval, event: &Event) -> Option<Result<Vec<Occurrence>, String>> {
    let mut all = Vec::new();
    for fact in &event.facts {
        let frame = interval.frame(fact.frame);
        let phrase = narration(frame, note_index(frame, fact)?, fact.source != Source::KeyNote)?;
        if !has_template(event, &phrase) {
            return Some(Err(format!("frame {} has “{}”", fact.frame, phrase.template)));
        }
        all.push(Occurrence { node: fact.node, values: values(event, &phrase) });
    }
    Some(Ok(all))
}

fn arguments(event: &Event, occurrences: &[Occurrence]) -> Verdict {
    let listed = values(event, &event.phrase);
    for (argument, list) in listed.iter().enumerate() {
        for subject in &event.subjects {
            let own = occurrences.iter().filter(|it| it.node == Some(*subject));
            let found: BTreeSet<Item> = own.flat_map(|it| it.values[argument].clone()).collect();
            let claimed: BTreeSet<Item> = if event.is_mutual && argument == 0 {
                event.subjects.iter().filter(|other| *other != subject).map(|other| Item::Node(*other)).collect()
            } else {
                list.iter().cloned().collect()
            };
            ensure!(found == claimed, "{subject:?} does it with {found:?}, not with {claimed:?}");
        }
    }
    let varies =
        |argument: &usize| occurrences.iter().any(|it| it.values[*argument] != occurrences[0].values[*argument]);
    let varying: Vec<usize> = (0..listed.len()).filter(varies).collect();
    for occurrence in occurrences {
        let places = |argument: usize| -> Vec<_> {
            occurrence.values[argument].iter().map(|item| listed[argument].iter().position(|it| it == item)).collect()
        };
        let corresponds = varying.windows(2).all(|pair| places(pair[0]) == places(pair[1]));
        ensure!(corresponds, "{:?} do not correspond in the lists {listed:?}", occurrence.values);
    }
    Ok(())
}

fn is_as_often(frequency: Frequency, count: usize) -> Verdict {
    let is_true = match frequency {
        Frequency::Unstated => count >= 1,
        Frequency::Repeatedly => count >= 2,
        Frequency::Times(times) => count == times,
    };
    ensure!(is_true, "it happens {count} times, not {frequency:?}");
    Ok(())
}

/// Counts the notes of the whole interval that read like each fact.
fn note_count(interval: &Interval, event: &Event) -> Verdict {
    let mut all = Vec::new();
    for frame in interval.frames().iter().filter(|it| it.step.node.is_some_and(|it| event.subjects.contains(&it))) {
        let is_key_note = event.facts.iter().any(|it| it.frame == frame.number && it.source == Source::KeyNote);
        let phrases = (0..frame.step.notes.len()).filter_map(|index| narration(frame, index, !is_key_note));
        for phrase in phrases.filter(|phrase| has_template(event, phrase)) {
            all.push((frame.number, Occurrence { node: frame.step.node, values: values(event, &phrase) }));
        }
    }
    let mut counted: Vec<&Occurrence> = Vec::new();
    for fact in described(interval, event).expect("its facts are notes with phrases")? {
        let is_like = |other: &Occurrence| other.node == fact.node && other.values == fact.values;
        if counted.iter().any(|other| is_like(other)) {
            continue;
        }
        let like: Vec<_> = all.iter().filter(|(_, other)| is_like(other)).collect();
        is_as_often(event.frequency, like.len())?;
        let is_exact = event.frequency != Frequency::Repeatedly;
        ensure!(!is_exact || like.iter().all(|(frame, _)| has_frame(event, *frame)), "an occurrence is not a fact");
        counted.extend(like.first().map(|(_, occurrence)| occurrence));
    }
    Ok(())
}

/// Counts the steps of the whole interval that do the same as each fact.
fn other_count(interval: &Interval, event: &Event) -> Verdict {
    for fact in &event.facts {
        let model = interval.frame(fact.frame);
        let occurrences = |frame: &Frame| match fact.source {
            _ if frame.step.node != model.step.node => 0,
            Source::Note(_) | Source::KeyNote => {
                let sentence = &model.sentences()[note_index(model, fact).expect("the step has a note")];
                frame.sentences().iter().filter(|it| *it == sentence).count()
            }
            Source::Reply(index) => frame.step.replies.iter().filter(|it| **it == model.step.replies[index]).count(),
            Source::Action | Source::Input => usize::from(has_same_input(frame, model)),
            _ => event.facts.iter().filter(|it| it.frame == frame.number).count(),
        };
        is_as_often(event.frequency, interval.frames().iter().map(occurrences).sum())?;
    }
    Ok(())
}

/// Whether two steps have the same action, as far as its phrase shows.
fn has_same_input(one: &Frame, other: &Frame) -> bool {
    let message = |frame: &Frame| frame.step.envelope.as_ref().map(|it| (kind_of(it), it.from, it.to));
    let sizes = |groups: &[Vec<NodeId>]| groups.iter().map(Vec::len).collect::<Vec<_>>();
    match (&one.step.action, &other.step.action) {
        (Action::Partition { groups }, Action::Partition { groups: others }) => sizes(groups) == sizes(others),
        (own, theirs) if message(one).is_some() => {
            discriminant(own) == discriminant(theirs) && message(one) == message(other)
        }
        (own, theirs) => own == theirs,
    }
}

fn other_fact(interval: &Interval, event: &Event, fact: &Fact) -> Verdict {
    let frame = interval.frame(fact.frame);
    let texts: Vec<&String> = event.phrase.args.iter().flat_map(texts_of).collect();
    let roster = frame.world.roster();
    let words_of =
        |request| Erased::request_in_words(request, roster).unwrap_or_else(|| Erased::write_request(request, roster));
    // A long text is cut, and its first letter may change case.
    let quotes = |whole: &str| {
        let start = whole.chars().take(20).collect::<String>().to_lowercase();
        texts.iter().any(|text| text.to_lowercase().contains(start.trim_end_matches('.')))
    };
    match fact.source {
        Source::Note(_) | Source::KeyNote => {
            let sentence = &frame.sentences()[note_index(frame, fact).expect("the step has a note")];
            let is_part = |text: &&String| sentence.to_lowercase().contains(text.to_lowercase().trim_end_matches('…'));
            ensure!(texts.iter().any(|it| !it.is_empty() && is_part(it)), "frame {} says “{sentence}”", fact.frame);
        }
        Source::Reply(index) => {
            let request = words_of(&frame.step.replies[index].0);
            ensure!(quotes(&request), "frame {} answers “{request}”", fact.frame);
        }
        Source::Action => {
            if let Action::Request { request, .. } = &frame.step.action {
                let request = words_of(request);
                ensure!(quotes(&request), "frame {} has the request “{request}”", fact.frame);
            }
            let words = verbs_of(&frame.step.action);
            let is_named = words.is_empty() || words.iter().any(|word| event.phrase.template.contains(word));
            // Of a step that the caption has not replayed, it knows only that a random fault begins or ends.
            let is_drawn = match event.phrase.template {
                "a random fault ^happen" => is_fault(frame),
                "a random fault ^end" => is_repair(frame),
                _ => false,
            };
            ensure!(is_named || is_drawn, "frame {} has {:?}", fact.frame, frame.step.action);
            links(interval, event)?;
        }
        _ => {}
    }
    Ok(())
}

fn texts_of(arg: &Arg) -> &[String] {
    match arg {
        Arg::Texts(texts) => texts,
        _ => &[],
    }
}

/// A phrase for this action has one of these words.
fn verbs_of(action: &Action<Erased>) -> &'static [&'static str] {
    match action {
        Action::Crash { .. } => &["crash", "fail"],
        Action::Restart { .. } | Action::Start { .. } => &["restart"],
        Action::Pause { .. } => &["pause"],
        Action::Resume { .. } => &["resume"],
        Action::Leave { .. } => &["leave"],
        Action::Cut { .. } | Action::Partition { .. } => &["cut", "partition"],
        Action::Heal { .. } | Action::Merge => &["heal", "reconnect"],
        Action::Chaos { for_ms: ..2, .. } => &["repair"],
        Action::Drop { .. } => &["drop"],
        Action::Duplicate { .. } => &["duplicate"],
        Action::Delay { .. } => &["delay"],
        _ => &[],
    }
}

/// "a is cut off from b and c" claims both directions of each link.
fn links(interval: &Interval, event: &Event) -> Verdict {
    let mut changed = Vec::new();
    for fact in &event.facts {
        match &interval.frame(fact.frame).step.action {
            Action::Cut { links } | Action::Heal { links } => changed.extend(links),
            _ => return Ok(()),
        }
    }
    let Some(Arg::Nodes(others)) = event.phrase.args.first() else { return Ok(()) };
    for &one in &event.subjects {
        for &other in others.iter().filter(|other| **other != one) {
            let is_changed = changed.contains(&&(one, other)) && changed.contains(&&(other, one));
            ensure!(is_changed, "the link between {one:?} and {other:?} does not change both ways");
        }
    }
    Ok(())
}
