//! Writes given phrases in their order, for a line of an explanation. Nothing is chosen or left out.

use super::super::actions::Description;
use super::Item;
use super::clause::{Clause, classify, is_same_set, merge};
use super::collect::Found;
use super::english::{Start, Writer};
use super::statement::{Event, Source};
use crate::node::{Importance, NodeId, Roster};
use crate::view::Tense;

/// Phrases of one moment as sentences in the present tense, after `prefix`. All are written, in their order, and
/// neighbours of one kind share a clause.
pub(crate) fn sentences_of(described: Vec<Description>, prefix: &str, roster: &Roster) -> String {
    let mut found = Found::default();
    for description in described {
        let item = found.add(description, Source::Input, Importance::Key);
        item.can_list_texts &= item.fact.node.is_some();
    }
    classify(&mut found.items);
    let (items, mut clauses) = (&found.items, Vec::new());
    let all: Vec<usize> = (0..items.len()).collect();
    for clause in arrange(items, &all) {
        if clause.is_even {
            clauses.push(clause);
            continue;
        }
        // No single count is true of this clause.
        let identity = |index: &usize| (items[*index].value, items[*index].fact.node);
        for equal in clause.members.chunk_by(|one, next| identity(one) == identity(next)) {
            clauses.push(merge_first(items, equal));
        }
    }
    let events: Vec<&Event> = clauses.iter().map(|clause| &clause.event).collect();
    narrate(&Writer { roster, tense: Tense::Present, sentences: Vec::new() }, &events, prefix)
}

fn arrange(items: &[Item], mut rest: &[usize]) -> Vec<Clause> {
    let mut clauses = Vec::new();
    while let Some(&first) = rest.first() {
        let length = rest.iter().take_while(|index| items[**index].kind == items[first].kind).count();
        let clause = merge_first(items, &rest[..length]);
        rest = &rest[clause.members.len()..];
        clauses.push(clause);
    }
    clauses
}

/// A clause for the first of some items of one kind, and for as many of the following as can join it.
fn merge_first(items: &[Item], run: &[usize]) -> Clause {
    let first = &items[run[0]];
    let same_value = run.iter().take_while(|index| items[**index].value == first.value).count();
    let same_node = run.iter().take_while(|index| items[**index].fact.node == first.fact.node).count();
    let lengths = [run.len(), same_value.max(same_node), same_value.min(same_node), 1];
    lengths.iter().find_map(|length| merge(items, &run[..*length])).expect("a single item is a clause")
}

/// Two consecutive events with the same subjects can share a sentence.
fn narrate(writer: &Writer<'_>, mut rest: &[&Event], mut prefix: &str) -> String {
    let mut sentences = Vec::new();
    let mut named: &[NodeId] = &[];
    while let [event, others @ ..] = rest {
        let start = match prefix {
            "" if !named.is_empty() && is_same_set(named, &event.subjects) => Start::Pronoun,
            "" => Start::Sentence,
            _ => Start::Clause,
        };
        let mut text = prefix.to_owned() + &writer.clause(event, Tense::Present, start);
        prefix = "";
        rest = others;
        named = &event.subjects;
        if let [next, others @ ..] = rest
            && is_same_set(&next.subjects, &event.subjects)
            && [event.phrase.template, next.phrase.template].iter().all(|template| template.starts_with("@ "))
            && event.phrase.parts()[1].is_empty()
            // A second verb would read as a part of the first one's list, aside or negation.
            && let predicate = writer.event(event, Tense::Present, Start::Verb)
            && ![" and ", ", ", " not "].iter().any(|mark| predicate.contains(*mark))
        {
            let second = writer.clause(next, Tense::Present, Start::Verb);
            // Words that only repeat the first clause are left out: "reaches a quorum of Prevotes and PreCommits".
            let first = writer.clause(event, Tense::Present, Start::Verb);
            let shared = first.rsplit_once(' ').zip(second.rsplit_once(' '));
            let last = shared.filter(|((one, _), (other, _))| other.contains(' ') && one == other);
            text = format!("{text} and {}", last.map_or(&*second, |(_, (_, word))| word));
            rest = others;
        }
        sentences.push(text + ".");
    }
    sentences.join(" ")
}
