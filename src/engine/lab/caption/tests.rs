//! The sentences of an explanation's line, from phrases that no protocol has to produce.

use super::sentences_of;
use crate::node::{NodeId, Roster};
use crate::view::say;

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
