//! A search keeps to the user's own rules first, and names every other rule that its result has switched.

use consensus_lab::protocol::registry;
use consensus_lab::scenario::read;
use consensus_lab_engine::lab::checker::{Query, Report};

/// The rules that the cluster of Raft's home screen does without.
const HOME: &[&str] = &["-pre_vote", "-check_quorum", "-leader_stickiness"];

fn without(protocol: &str, rule: &str, own_rules: &[&str]) -> Query {
    let own_rules = own_rules.iter().map(ToString::to_string).collect();
    Query { protocol: protocol.into(), off: vec![rule.into()], own_rules, ..Query::default() }
}

/// The script of the first counterexample, which the rule has to fix, and its report.
fn first_failure(query: &Query) -> (String, Report) {
    let mut search = crate::built_in::search(query).expect("the query is valid");
    while !search.advance() && search.known().found.is_none() {}
    let script = search.known().found.expect("there is a counterexample").script;
    assert_eq!(read(&script).expect("the script is valid").fix().map(|fix| &fix.by), Some(&query.off), "{script}");
    (script, search.report())
}

fn switches(script: &str) -> Vec<&str> {
    let line = script.lines().find_map(|line| line.strip_prefix("rules ")).expect("a rule is off");
    let mut switches = Vec::from_iter(line.split_whitespace());
    switches.sort_unstable();
    switches
}

#[test]
fn a_failure_with_the_users_own_rules_comes_first() {
    for (rule, own_rules) in [("vote_once", &[][..]), ("vote_once", HOME), ("leader_steps_down", HOME)] {
        let (script, report) = first_failure(&without("raft", rule, own_rules));
        let tested = format!("-{rule}");
        let mut expected = [own_rules, &[&tested]].concat();
        expected.sort_unstable();
        assert_eq!((switches(&script), report.other_rules), (expected, Vec::new()));
    }
}

#[test]
fn without_commits_an_acknowledged_write_is_lost_with_the_default_timers() {
    for own_rules in [&[][..], HOME] {
        let (script, report) = first_failure(&without("raft", "commit", own_rules));
        assert!(script.contains("property leader_completeness") && !script.contains("params"), "{script}");
        assert_eq!((report.other_rules, report.settings), (Vec::new(), Vec::new()));
    }
}

#[test]
fn a_result_with_other_rules_begins_by_naming_all_of_them() {
    let (_, report) = first_failure(&Query { start_state: "paper".into(), ..without("raft", "vote_once", &[]) });
    let info = registry().info("raft").expect("it is built in");
    let paper = info.presets.iter().find(|preset| preset.id == "paper").expect("Raft has this rule set");
    let off = info.rules.iter().filter(|rule| rule.default && !paper.rules.contains(&rule.id));
    let off = Vec::from_iter(off.map(|rule| format!("-{}", rule.id)));
    assert_eq!(report.other_rules, off);
    let beginning = format!("With {} other rules off, election_safety is violated", off.len());
    assert!(report.summary.starts_with(&beginning), "{}", report.summary);
    assert_eq!(report.details[0], format!("Other rules: the run also has {}.", off.join(" ")));
}

#[test]
#[ignore = "slow: searches"]
fn other_rules_are_switched_once_the_users_own_have_shown_nothing() {
    let (script, report) = first_failure(&Query { events: Some(20_000), ..without("raft", "leader_steps_down", &[]) });
    assert_eq!(switches(&script), ["-check_quorum", "-leader_steps_down"]);
    assert!(report.summary.starts_with("With check_quorum also off, progress is violated"), "{}", report.summary);
    assert!(report.details[0].ends_with("without those switches found nothing."), "{}", report.details[0]);
}

#[test]
#[ignore = "slow: searches"]
fn a_featured_rule_fails_in_the_situation_that_it_is_for() {
    for (protocol, rule, line) in [
        ("raft", "random_timers", "stagger=0"),
        ("watercraft", "take_over", "crash b"),
        ("watercraft", "yield_to_newcomer", "spawn a through b"),
        ("watercraft", "redial", "merge"),
        ("pocket", "clean_up", "a b c d e f g h\n"),
        ("pocket", "offer_again", "heal a"),
        ("pocket", "probe_silence", "drop next CREDIT"),
    ] {
        let (script, report) = first_failure(&without(protocol, rule, &[]));
        assert!(script.contains(line) && report.other_rules.is_empty(), "{script}");
    }
}
