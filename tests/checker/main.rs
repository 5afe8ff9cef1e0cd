//! The model checker: the optimized search agrees with the reference search, and both match known state counts.
//!
//! Each of its many toy protocols has a typed copy of the checker. Those take longer to optimise than to run, so these
//! tests are not in tests/protocols.
#![cfg(not(target_arch = "wasm32"))]

#[path = "../support/built_in.rs"]
mod built_in;
#[allow(dead_code, reason = "tests/engine uses the rest")]
#[path = "../support/shipped.rs"]
mod shipped;
#[path = "../support/tier.rs"]
#[expect(dead_code, reason = "these tests choose their own samples")]
mod tier;

mod claims;
mod counterexamples;
mod mc_raft;
mod own_rules;
mod queries;
mod reductions;
mod slow;
mod threads;

use consensus_lab::scenario::{measure, read};
use consensus_lab_api::erased::Erased;
use consensus_lab_api::info::PropertyKind;
use consensus_lab_api::model::{Model, Presentation};
use consensus_lab_check::{Budget, EventSearch, Question, Scope, SearchEnd};
use consensus_lab_engine::lab::checker::{SearchConfig, inject_faults};
use consensus_lab_engine::scenario::{Fix, play};
use consensus_lab_sim::timeline::Cursor;

use mc_raft::McRaft;
use slow::{Found, Slow};

/// The same allocator as in the program.
#[cfg(feature = "program")]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The invariants of Figure 3.
const INVARIANTS: [&str; 5] =
    ["election_safety", "leader_append_only", "log_matching", "leader_completeness", "state_machine_safety"];

/// The final state of a scenario.
fn end_of<P: Presentation>(protocol: &str, script: &str) -> Cursor<P> {
    let scenario = read(&format!("protocol {protocol}\n{script}\n")).expect("the script is valid");
    play::<P>(&scenario, 1).expect("the script can be played").timeline.here().clone()
}

/// The question about all invariants of a run's protocol.
fn invariants_of<P: Model>(start: &Cursor<P>) -> Question<P> {
    let invariants = start.properties().filter(|(property, _)| property.kind == PropertyKind::Safety);
    Question::new(invariants.map(|(property, _)| property.id).collect())
}

fn scope(steps: &[(Budget, u8)]) -> Scope {
    steps.iter().fold(Scope::default(), |scope, (budget, steps)| {
        scope.with(*budget, *steps).expect("the value is small enough")
    })
}

/// The result of the optimized search, in the reference search's format.
fn fast<P: Model>(start: &Cursor<P>, question: Question<P>) -> Found {
    let mut search = EventSearch::new(start, question).expect("the search can start");
    while search.advance(10_000).ending.is_none() {}
    let progress = search.progress();
    assert!(!matches!(progress.ending, Some(SearchEnd::Differs(_) | SearchEnd::OutOfMemory)), "{progress:?}");
    Found {
        states_by_line: progress.states_by_line.clone(),
        generated: progress.generated,
        broken: search.find().map(|find| find.lines.len() as u32),
    }
}

/// Compares with independently counted results. Each case gives the servers, terms, requests and timeouts, and the
/// expected states, transitions and depth, each including the initial state. `CONSENSUS_LAB_STATES=10000000 cargo
/// test --release --test checker mc_raft -- --ignored` also runs the large cases.
#[test]
#[ignore = "slow: searches"]
fn mc_raft_matches_the_known_state_counts() {
    let states_max = std::env::var("CONSENSUS_LAB_STATES").ok().and_then(|states| states.parse().ok());
    let states_max = states_max.unwrap_or(40_000);
    /// Unique states, transitions and depth.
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

/// Runs both searches from the end of a scenario, with every kind of step enabled.
fn agree<P: Presentation>(protocol: &str, script: &str, requests: &[&str], lines_max: u32) {
    let start = end_of::<P>(protocol, script);
    let all = [
        (Budget::Timers, 2),
        (Budget::Crashes, 1),
        (Budget::Restarts, 1),
        (Budget::Requests, requests.len() as u8),
        (Budget::Duplicates, 1),
        (Budget::Links, 1),
    ];
    let read = |words: &&str| {
        P::read_request(start.world().rules(), &words.split(' ').collect::<Vec<_>>(), start.world().roster())
    };
    let requests = requests.iter().map(read).collect::<Result<Vec<_>, _>>().expect("the requests are valid");
    let question = Question { scope: scope(&all), requests: requests.clone(), lines_max, ..invariants_of(&start) };
    let slow = Slow { scope: question.scope, properties: &question.properties.clone(), requests: &requests, lines_max };
    let found = fast(&start, question);
    assert_eq!(found, slow.search(&start), "{protocol}");
}

#[test]
#[ignore = "slow: searches"]
fn both_searches_find_the_same_in_watercraft() {
    agree::<Erased>("watercraft", "nodes b c d\nrun 3s", &["send hello to c"], 4);
    agree::<Erased>("watercraft", "nodes b c\nspacing 0ms\nrun 0ms", &[], 8);
}

/// A timed run with one injected fault fails without a rule, and holds with it.
#[test]
#[ignore = "slow: searches"]
fn one_intervention_shows_what_a_rule_is_for() {
    let scenario = read("protocol watercraft\nnodes b c d e\nrules -take_over\nrun 3s").expect("the script is valid");
    let fix = Fix { by: vec!["take_over".to_owned()], without: Vec::new() };
    let config = SearchConfig { fix, ..SearchConfig::default() };
    let mut injector = inject_faults(&scenario, 1, &config, 2_000).expect("faults can be injected");
    while !injector.advance(10_000) {}
    assert_eq!(injector.finds().others, 0, "no single intervention violates anything with the rule on");
    assert_eq!(injector.tried().complete, Some(0), "the run holds without faults");
    let found = injector.finds().found.as_ref().expect("there is a counterexample");
    assert_eq!(found.lines.len(), 1, "{found:?}");
    let played = read(&found.script).and_then(|scenario| measure(&scenario, 1)).expect("the script can be played");
    assert_eq!(played.message, "❌ broken, as declared; ✅ with take_over on", "{}", found.script);
}

/// Faults are also injected into an idle cluster, so that the claim about all single faults is not vacuous.
#[test]
#[ignore = "slow: searches"]
fn faults_are_injected_into_an_idle_run_too() {
    let scenario = read("protocol itchain\nnodes A B C D\nrun 3.5s").expect("the script is valid");
    let mut injector = inject_faults(&scenario, 1, &SearchConfig::default(), 1_000).expect("faults can be injected");
    while injector.tried().complete.is_none_or(|complete| complete < 1) && !injector.advance(1) {}
    assert!(injector.tried().runs > 4 || injector.finds().found.as_ref().is_some(), "{:?}", injector.tried());
}

#[test]
#[ignore = "slow: searches"]
fn both_searches_find_the_same_in_itchain() {
    agree::<Erased>("itchain", "nodes b c d\nrun 3s", &["tx mint alice 100"], 4);
}

#[test]
#[ignore = "slow: searches"]
fn both_searches_find_the_same_in_pocket() {
    agree::<Erased>("pocket", "nodes b c\nrun 3s", &["send hello to c"], 5);
}

mod raft {
    use super::*;
    use consensus_lab::protocol::raft::Raft;

    fn question(steps: &[(Budget, u8)]) -> Question<Raft> {
        Question { scope: scope(steps), properties: INVARIANTS.to_vec(), ..Question::default() }
    }

    /// Three nodes that have just started, as in the paper.
    fn start(rules: &str) -> Cursor<Raft> {
        end_of("raft", &format!("nodes a b c\nspacing 0ms\nrules ladder paper {rules}\nrun 0ms"))
    }

    #[test]
    #[ignore = "slow: searches"]
    fn the_state_space_of_two_timers_has_the_known_size() {
        let found = fast(&start(""), question(&[(Budget::Timers, 2)]));
        assert_eq!((found.states_by_line.last(), found.generated, found.broken), (Some(&125_911), 470_394, None));
        assert_eq!(found.states_by_line.len(), 21, "the deepest schedule has 20 steps");
    }

    /// The length of the shortest counterexample without a rule, and the violated invariant.
    fn shortest(rules: &str, steps: &[(Budget, u8)]) -> Option<(usize, &'static str)> {
        let mut search = EventSearch::new(&start(rules), question(steps)).expect("the search can start");
        while search.advance(10_000).ending.is_none() {}
        let find = search.find()?;
        Some((find.lines.len(), find.property?))
    }

    #[test]
    #[ignore = "slow: searches"]
    fn counterexamples_have_the_known_lengths() {
        let timers = (Budget::Timers, 2);
        assert_eq!(shortest("-vote_once", &[timers]), Some((6, "election_safety")));
        let crash = [timers, (Budget::Crashes, 1), (Budget::Restarts, 1)];
        assert_eq!(shortest("-durable_vote", &crash), Some((8, "election_safety")));
    }

    /// Observer state that is dropped when checking a single invariant does not affect the result.
    #[test]
    #[ignore = "slow: searches"]
    fn both_searches_find_the_same_for_each_invariant_alone() {
        let script = "nodes a b c\nspacing 0ms\nrules ladder paper -vote_once\nrun 0ms";
        let start = end_of::<Raft>("raft", script);
        for invariant in INVARIANTS.iter().chain(&["linearizability"]) {
            let properties = vec![*invariant];
            let question =
                Question { properties: properties.clone(), lines_max: 6, ..question(&[(Budget::Timers, 2)]) };
            let slow = Slow { scope: question.scope, properties: &properties, requests: &[], lines_max: 6 };
            let (found, expected) = (fast(&start, question), slow.search(&start));
            assert_eq!(found.broken, (*invariant == "election_safety").then_some(6), "{invariant}");
            // When a search stops early, the order of the transitions at the last depth differs.
            assert_eq!((found.states_by_line, found.broken), (expected.states_by_line, expected.broken), "{invariant}");
        }
    }

    #[test]
    #[ignore = "slow: searches"]
    fn both_searches_find_the_same() {
        let start = start("");
        let question = question(&[(Budget::Timers, 1)]);
        let slow = Slow { scope: question.scope, properties: &INVARIANTS, requests: &[], lines_max: u32::MAX };
        assert_eq!(fast(&start, question), slow.search(&start));
        agree::<Raft>("raft", "nodes a b c\nspacing 0ms\nrules ladder paper\nrun 0ms", &[], 5);
        agree::<Raft>("raft", "nodes a b c\nrun 3s", &["write x=1", "read x"], 4);
    }
}
