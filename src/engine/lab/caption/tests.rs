//! Choosing, merging and counting, on items that no protocol has to produce.

use super::collect::Found;
use super::compose::compose;
use super::statement::{Event, Frequency, Source, Statement};
use super::{Item, Topic, sentences_of};
use crate::node::{Importance, NodeId, Roster};
use crate::view::say;

const NODES: usize = 3;

/// Adds a step in which `node` does one thing.
fn step<'a>(found: &'a mut Found, node: u16, template: &'static str, importance: Importance) -> &'a mut Item {
    let frame = found.items.len() + 1;
    let item = found.add((Some(NodeId(node)), say(template, &[])), Source::Note(0), importance);
    item.fact.frame = frame;
    item
}

fn events(found: &mut Found) -> Vec<Event> {
    found.is_complete = true;
    let statements = compose(found, found.items.len(), NODES).into_iter();
    statements.filter_map(|it| if let Statement::Event(event) = it { Some(event) } else { None }).collect()
}

fn frames(events: &[Event]) -> Vec<Vec<usize>> {
    events.iter().map(|event| event.facts.iter().map(|fact| fact.frame).collect()).collect()
}

#[test]
fn the_length_of_the_words_does_not_change_the_choice() {
    let choice = |padding: &str| {
        let mut found = Found::default();
        for number in 0..12 {
            step(&mut found, 0, format!("@ ~do {number}{padding}").leak(), Importance::Key);
        }
        frames(&events(&mut found))
    };
    assert_eq!(choice(""), [[7], [8], [9], [10], [11], [12]]);
    assert_eq!(choice(&" and not much else".repeat(9)), choice(""));
}

#[test]
fn equal_words_of_different_notes_are_not_merged() {
    let mut found = Found::default();
    step(&mut found, 0, "@ ~vote", Importance::Key).note_kind = "pre_vote";
    step(&mut found, 1, "@ ~vote", Importance::Key).note_kind = "vote";
    step(&mut found, 2, "@ ~vote", Importance::Key).note_kind = "vote";
    assert_eq!(frames(&events(&mut found)), [vec![1], vec![2, 3]]);
}

#[test]
fn a_count_is_given_only_if_it_is_the_total() {
    let mut found = Found::default();
    step(&mut found, 0, "@ ~retry", Importance::Key);
    step(&mut found, 0, "@ ~retry", Importance::Key);
    assert_eq!(events(&mut found)[0].frequency, Frequency::Times(2));
    step(&mut found, 1, "@ ~crash", Importance::Major).topic = Some(Topic::Machine(NodeId(1)));
    step(&mut found, 0, "@ ~retry", Importance::Key);
    let events = events(&mut found);
    assert_eq!(frames(&events), [vec![1, 2], vec![3], vec![4]]);
    assert_eq!(events[0].frequency, Frequency::Repeatedly);
}

#[test]
fn a_failure_leads_then_importance_then_faults_then_the_latest_steps() {
    let mut found = Found::default();
    step(&mut found, 0, "@ ~disagree", Importance::Major).origin = super::Origin::Failure;
    step(&mut found, 0, "@ ~be cut off", Importance::Key).topic = Some(Topic::Links);
    step(&mut found, 0, "@ ~lead", Importance::Major);
    for template in ["@ ~ask", "@ ~wait", "@ ~retry", "@ ~refuse", "@ ~stop"] {
        step(&mut found, 0, template, Importance::Key);
    }
    let events = events(&mut found);
    assert_eq!(frames(&events), [[1], [2], [3], [6], [7], [8]]);
    assert!(events[0].is_headline);
}

#[test]
fn a_line_of_a_chain_keeps_every_phrase_its_order_and_its_count() {
    let roster = Roster::of_names(["a", "b", "c"]).expect("the names are valid");
    let line = |phrases: &[(u16, &'static str)]| {
        let described = phrases.iter().map(|(node, template)| (Some(NodeId(*node)), say(template, &[])));
        sentences_of(described.collect(), "", &roster)
    };
    assert_eq!(
        line(&[(0, "@ ~vote"), (1, "@ ~vote"), (0, "@ ~lead"), (2, "@ ~vote")]),
        "a and b vote. a leads. c votes."
    );
    assert_eq!(line(&[(0, "@ ~vote"), (0, "@ ~vote"), (1, "@ ~vote")]), "a votes (twice). b votes.");
    let turns = [(0, "@ ~ask"), (1, "@ ~answer")].repeat(8);
    assert_eq!(line(&turns), ["a asks. b answers."; 8].join(" "));
}

#[test]
fn a_second_clause_is_shortened_only_if_it_repeats_the_first() {
    let roster = Roster::of_names(["a"]).expect("the name is valid");
    let both = |one, other| {
        let described = [one, other].map(|template| (Some(NodeId(0)), say(template, &[])));
        sentences_of(described.to_vec(), "", &roster)
    };
    assert_eq!(both("@ ~lock key x", "@ ~lock key y"), "a locks key x and y.");
    assert_eq!(both("@ ~unlock key x", "@ ~lock key y"), "a unlocks key x and locks key y.");
}
