//! The checker: the fast search finds what the slow one finds, and both find what was counted before.

#[cfg(feature = "raft")]
mod claims;
mod harms;
mod mc_raft;
#[cfg(feature = "raft")]
mod questions;
mod slow;

use consensus_lab::check::{Budget, EventSearch, Question, Scope, SearchEnd};
use consensus_lab::lab::checker::{Inquiry, disturb};
use consensus_lab::node::Protocol;
use consensus_lab::scenario::{Fix, measure, play, read};
use consensus_lab::timeline::Cursor;
use consensus_lab::view::Exhibit;

use mc_raft::McRaft;
use slow::{Found, Slow};

/// Figure 3's laws.
const LAWS: [&str; 5] =
    ["election_safety", "leader_append_only", "log_matching", "leader_completeness", "state_machine_safety"];

/// Where a scenario ends.
fn end_of<P: Exhibit>(script: &str) -> Cursor<P> {
    let scenario = read(&format!("protocol {}\n{script}\n", P::KEY)).expect("the script is right");
    play::<P>(&scenario, 1).expect("it can be played").timeline.here().clone()
}

fn scope(steps: &[(Budget, u8)]) -> Scope {
    steps.iter().fold(Scope::default(), |scope, (budget, steps)| scope.with(*budget, *steps).expect("it is small"))
}

/// What the fast search finds, in the words of the slow one.
fn fast<P: Protocol>(start: &Cursor<P>, question: Question<P>) -> Found {
    let mut search = EventSearch::new(start, question).expect("it can be searched");
    while search.advance(10_000).ending.is_none() {}
    let progress = search.progress();
    assert!(!matches!(progress.ending, Some(SearchEnd::Differs(_) | SearchEnd::OutOfMemory)), "{progress:?}");
    Found {
        states_by_line: progress.states_by_line.clone(),
        generated: progress.generated,
        broken: search.find().map(|find| find.lines.len() as u32),
    }
}

/// A model whose states others have counted: servers, terms, requests and timeouts, and what there is of states, moves
/// and lengths of schedules, the first state included in each. `CONSENSUS_LAB_STATES=10000000 cargo test --release
/// --features check --test native mc_raft` counts the large ones, too.
#[test]
fn mc_raft_has_as_many_states_as_others_have_counted() {
    let states_max = std::env::var("CONSENSUS_LAB_STATES").ok().and_then(|states| states.parse().ok());
    let states_max = states_max.unwrap_or(40_000);
    /// Unique states, moves and the depth.
    type Counts = (u64, u64, usize);
    let counted: [(u16, u8, u8, u8, Counts); 10] = [
        (2, 2, 1, 2, (716, 1_583, 16)),
        (2, 2, 2, 3, (10_851, 35_183, 21)),
        (3, 1, 1, 1, (11_272, 44_821, 19)),
        (3, 2, 0, 2, (33_052, 141_640, 18)),
        (3, 1, 1, 2, (82_903, 425_083, 24)),
        (2, 3, 2, 4, (400_300, 1_626_411, 28)),
        (3, 2, 0, 3, (871_150, 4_930_585, 23)),
        (3, 1, 2, 1, (1_288_453, 7_694_425, 26)),
        (3, 2, 1, 2, (8_905_222, 55_640_521, 29)),
        (3, 1, 2, 2, (9_051_034, 64_417_441, 31)),
    ];
    for (servers, terms, requests, timeouts, expected) in counted {
        if expected.0 > states_max {
            continue;
        }
        let begun = std::time::Instant::now();
        let found = match terms {
            1 => count_mc_raft::<1>(servers, requests, timeouts),
            2 => count_mc_raft::<2>(servers, requests, timeouts),
            _ => count_mc_raft::<3>(servers, requests, timeouts),
        };
        println!("{servers} {terms} {requests} {timeouts}: {found:?} in {:.1?}", begun.elapsed());
        assert_eq!(found, expected, "{servers} servers, {terms} terms, {requests} requests, {timeouts} timeouts");
    }
}

fn count_mc_raft<const TERM_MAX: u8>(servers: u16, requests: u8, timeouts: u8) -> (u64, u64, usize) {
    let (start, question) = McRaft::<TERM_MAX>::bounded(servers, requests, timeouts);
    let found = fast(&start, question);
    assert_eq!(found.broken, None);
    (found.states_by_line.last().copied().unwrap_or_default(), found.generated + 1, found.states_by_line.len())
}

/// The two searches, from the end of a scenario with all that can happen in it.
fn agree<P: Exhibit>(script: &str, requests: &[&str], lines_max: u32) {
    let start = end_of::<P>(script);
    let all = [
        (Budget::Timers, 2),
        (Budget::Crashes, 1),
        (Budget::Restarts, 1),
        (Budget::Requests, requests.len() as u8),
        (Budget::Duplicates, 1),
        (Budget::Links, 1),
    ];
    let read = |words: &&str| P::read_request(&words.split(' ').collect::<Vec<_>>(), start.world().roster());
    let requests = requests.iter().map(read).collect::<Result<Vec<_>, _>>().expect("the requests are right");
    let question = Question { scope: scope(&all), requests: requests.clone(), lines_max, ..Question::<P>::default() };
    let slow = Slow { scope: question.scope, properties: &question.properties.clone(), requests: &requests, lines_max };
    let found = fast(&start, question);
    assert_eq!(found, slow.search(&start), "{}", P::KEY);
}

#[cfg(feature = "watercraft")]
#[test]
fn both_searches_find_the_same_in_watercraft() {
    use consensus_lab::protocol::watercraft::WaterCraft;
    agree::<WaterCraft>("nodes b c d\nrun 3s", &["send hello to c"], 4);
    agree::<WaterCraft>("nodes b c\nspacing 0ms\nrun 0ms", &[], 8);
}

/// A run that goes by itself breaks without a rule once one thing is done to it, and not with the rule.
#[cfg(feature = "watercraft")]
#[test]
fn one_intervention_shows_what_a_rule_is_for() {
    let scenario = read("protocol watercraft\nnodes b c d e\nrules -take_over\nrun 3s").expect("the script is right");
    let fix = Fix { by: vec!["take_over".to_owned()], without: Vec::new() };
    let inquiry = Inquiry { fix, ..Inquiry::default() };
    let mut disturber = disturb(&scenario, 1, &inquiry, 2_000).expect("it can be disturbed");
    while !disturber.advance(10_000) {}
    assert_eq!(disturber.finds().others, 0, "no single intervention violates anything with the rule on");
    assert_eq!(disturber.tried().complete, Some(0), "by itself it holds");
    let found = disturber.finds().found.as_ref().expect("something was found");
    assert_eq!(found.lines.len(), 1, "{found:?}");
    let played = read(&found.script).and_then(|scenario| measure(&scenario, 1)).expect("it can be played");
    assert_eq!(played.words, "❌ broken, as declared; ✅ with take_over on", "{}", found.script);
}

/// Where a cluster is at rest, something can be put in as well: “all with one” is not said of nothing.
#[cfg(feature = "itchain")]
#[test]
fn a_run_that_is_quiet_is_disturbed_too() {
    let scenario = read("protocol itchain\nnodes A B C D\nrun 3.5s").expect("the script is right");
    let mut disturber = disturb(&scenario, 1, &Inquiry::default(), 1_000).expect("it can be disturbed");
    while disturber.tried().complete.is_none_or(|complete| complete < 1) && !disturber.advance(1) {}
    assert!(disturber.tried().runs > 4 || disturber.finds().found.as_ref().is_some(), "{:?}", disturber.tried());
}

#[cfg(feature = "itchain")]
#[test]
fn both_searches_find_the_same_in_itchain() {
    use consensus_lab::protocol::itchain::ItChain;
    agree::<ItChain>("nodes b c d\nrun 3s", &["tx mint alice 100"], 4);
}

#[cfg(feature = "pocket")]
#[test]
fn both_searches_find_the_same_in_pocket() {
    use consensus_lab::protocol::pocket::Pocket;
    agree::<Pocket>("nodes b c\nrun 3s", &["send hello to c"], 5);
}

#[cfg(feature = "raft")]
mod raft {
    use super::*;
    use consensus_lab::protocol::raft::Raft;

    fn question(steps: &[(Budget, u8)]) -> Question<Raft> {
        Question { scope: scope(steps), properties: LAWS.to_vec(), ..Question::default() }
    }

    /// Three nodes that have just started, as in the paper.
    fn start(rules: &str) -> Cursor<Raft> {
        end_of(&format!("nodes a b c\nspacing 0ms\nrules ladder paper {rules}\nrun 0ms"))
    }

    #[test]
    fn the_whole_space_of_two_timers_is_what_was_counted() {
        let found = fast(&start(""), question(&[(Budget::Timers, 2)]));
        assert_eq!((found.states_by_line.last(), found.generated, found.broken), (Some(&125_911), 470_394, None));
        assert_eq!(found.states_by_line.len(), 21, "the deepest schedule has 20 lines");
    }

    /// How long the shortest schedule is that breaks a law without a rule, and which one.
    fn shortest(rules: &str, steps: &[(Budget, u8)]) -> Option<(usize, &'static str)> {
        let mut search = EventSearch::new(&start(rules), question(steps)).expect("it can be searched");
        while search.advance(10_000).ending.is_none() {}
        let find = search.find()?;
        Some((find.lines.len(), find.property?))
    }

    #[test]
    fn a_missing_rule_breaks_a_law_after_as_many_lines_as_were_counted() {
        let timers = (Budget::Timers, 2);
        assert_eq!(shortest("-vote_once", &[timers]), Some((6, "election_safety")));
        let crash = [timers, (Budget::Crashes, 1), (Budget::Restarts, 1)];
        assert_eq!(shortest("-durable_vote", &crash), Some((8, "election_safety")));
    }

    /// What the observer forgets for a law alone does not matter to it.
    #[test]
    fn both_searches_find_the_same_for_each_law_alone() {
        let script = "nodes a b c\nspacing 0ms\nrules ladder paper -vote_once\nrun 0ms";
        let start = end_of::<Raft>(script);
        for law in LAWS.iter().chain(&["linearizability"]) {
            let properties = vec![*law];
            let question =
                Question { properties: properties.clone(), lines_max: 6, ..question(&[(Budget::Timers, 2)]) };
            let slow = Slow { scope: question.scope, properties: &properties, requests: &[], lines_max: 6 };
            let (found, expected) = (fast(&start, question), slow.search(&start));
            assert_eq!(found.broken, (*law == "election_safety").then_some(6), "{law}");
            // Where one ends, the moves of the last line come in another order.
            assert_eq!((found.states_by_line, found.broken), (expected.states_by_line, expected.broken), "{law}");
        }
    }

    #[test]
    fn both_searches_find_the_same() {
        let start = start("");
        let question = question(&[(Budget::Timers, 1)]);
        let slow = Slow { scope: question.scope, properties: &LAWS, requests: &[], lines_max: u32::MAX };
        assert_eq!(fast(&start, question), slow.search(&start));
        agree::<Raft>("nodes a b c\nspacing 0ms\nrules ladder paper\nrun 0ms", &[], 5);
        agree::<Raft>("nodes a b c\nrun 3s", &["write x=1", "read x"], 4);
    }
}
