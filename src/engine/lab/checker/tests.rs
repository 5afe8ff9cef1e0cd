//! What a reader can ask of the checker.

use super::*;
use crate::testing::registry;

/// What is known after at most so many slices.
fn known(asked: &Asked, slices: usize) -> Known {
    let mut hunt = Hunt::with(&registry(), asked).expect("the question can be asked");
    let _ = (0..slices).any(|_| hunt.advance());
    hunt.known()
}

#[test]
fn a_second_vote_in_a_term_breaks_raft_after_six_lines() {
    let steps = vec![("timers".to_owned(), 2)];
    let asked = Asked { protocol: "raft".into(), off: vec!["vote_once".into()], steps, ..Asked::default() };
    let found_out = known(&asked, 100);
    let summary = found_out.summary();
    assert!(summary.starts_with("election_safety is violated after 6 steps. This is the shortest"), "{summary}");
    assert!(summary.contains("Bounds: timers 2. Start state: a fresh cluster"), "{summary}");
    assert!(
        Known { ending: Ending::Short, ..found_out.clone() }.summary().contains("A shorter counterexample may exist")
    );
    let found = found_out.found.expect("two lead in one term");
    let (ending, lines) = (found_out.ending, found.lines.len());
    assert_eq!((ending, found.property, lines), (Ending::Shortest, Some("election_safety"), 6));
    assert_eq!(found_out.proved_lines, 5);
    assert!(found.script.ends_with("broken, fixed by vote_once\n"), "{}", found.script);
    // Each line says what it does, and what would not happen without it.
    let [first, .., last] = found.lines.as_slice() else { panic!("there are six") };
    assert_eq!(first.words, "force no_leader at a");
    assert!(first.sentence.starts_with("a starts an election for term 1"), "{}", first.sentence);
    assert!(first.without.starts_with("Without it this does not happen: "), "{}", first.without);
    assert_eq!(last.without, "Without it nothing breaks.");
    let with_it = known(&Asked { off: Vec::new(), ..asked }, 1);
    assert_eq!((with_it.ending, with_it.found, with_it.is_over), (Ending::NoneUpTo, None, false));
}

/// A search from a moment in the middle of a run has what was done before, and nothing of what comes later.
#[test]
fn a_hunt_begins_at_any_moment_of_a_run() {
    let script = "protocol raft\nnodes a b c\nspacing 0ms\nrules ladder paper\nat 1s crash c\nat 2s crash b\nrun 3s";
    let moment = Some(FrameTime { frame: 4, time_ms: 1_000 });
    let reach = vec!["role a is leader".to_owned()];
    let asked = Asked { script: script.into(), moment, reach, ..Asked::default() };
    let found = known(&asked, 100).found.expect("b votes for a");
    assert_eq!(found.lines.len(), 3, "{}", found.script);
    assert!(found.script.contains("crash c") && !found.script.contains("crash b"), "{}", found.script);
    let at_its_end = known(&Asked { moment: None, ..asked }, 100);
    assert_eq!(at_its_end.found.map(|found| found.lines.len()), Some(4), "b has to restart first");
}

#[test]
fn a_hunt_can_begin_wherever_a_protocol_says() {
    for card in registry().cards() {
        for opening in registry().info(card.module.key).unwrap().openings {
            let (protocol, transport) = (card.module.protocol.to_owned(), card.module.transport.word().to_owned());
            let asked = Asked { protocol, transport, opening: opening.id.to_owned(), ..Asked::default() };
            assert!(Hunt::with(&registry(), &asked).is_ok(), "{} at {}", card.module.key, opening.id);
        }
    }
}

#[test]
fn what_cannot_be_asked_is_refused_with_a_sentence() {
    let refusal =
        |asked: Asked| Hunt::with(&registry(), &asked).err().map(|diagnostic| diagnostic.message).unwrap_or_default();
    assert!(refusal(Asked { protocol: "rafft".into(), ..Asked::default() }).contains("no protocol “rafft”"));
    let protocol = registry().cards()[0].module.protocol.to_owned();
    let asked = Asked { protocol, ..Asked::default() };
    let steps = vec![("timer".to_owned(), 1)];
    assert!(refusal(Asked { steps, ..asked.clone() }).contains("“timer”"));
    let steps = vec![("timers".to_owned(), 99)];
    assert_eq!(refusal(Asked { steps, ..asked.clone() }), "A scope has at most 31 timers.");
    assert!(refusal(Asked { off: vec!["nothing".into()], ..asked.clone() }).contains("“nothing”"));
    assert!(refusal(Asked { properties: vec!["nothing".into()], ..asked.clone() }).contains("“nothing”"));
    assert!(refusal(Asked { opening: "nowhere".into(), ..asked.clone() }).contains("no such place to begin"));
    assert!(refusal(Asked { reach: vec!["nothing".into()], ..asked }).contains("“nothing”"));
    assert!(refusal(Asked { script: "nodes".into(), ..Asked::default() }).contains("protocol"));
}
