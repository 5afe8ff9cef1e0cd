//! The churn test passes every Rust protocol, and the default `swarm` finds what the rules about membership prevent.

use std::process::Command;

use consensus_lab::scenario::{measure, read};
use consensus_lab_engine::lab::swarm::{ChurnPace, Judged, Profile, Reason};

use super::{REGISTRY, swarm, violation};

const PROTOCOLS: [&str; 4] = ["raft", "watercraft", "itchain", "pocket"];
/// The seeds of `consensus-lab swarm`.
const DEFAULT_SEEDS: u64 = 50;

fn churn(key: &str, pace: ChurnPace, seed: u64) -> Judged {
    swarm(key, Profile::MIXED).churn(&REGISTRY, pace, seed, true).expect("it has the test")
}

/// The word after `verb` in each line that has this action.
fn targets<'a>(script: &'a str, verb: &str) -> Vec<&'a str> {
    let lines = script.lines().map(|line| Vec::from_iter(line.split_whitespace()));
    lines.filter(|words| words[0] == "at" && words[2] == verb).map(|words| words[3]).collect()
}

fn founders(script: &str) -> Vec<&str> {
    script.lines().find_map(|line| line.strip_prefix("nodes")).expect("it has nodes").split_whitespace().collect()
}

/// Without the rule, the default `swarm` has a shrunk failure of this kind. It replays, and holds with the rule.
#[track_caller]
fn assert_default_finds(key: &str, rule: &str, is_wanted: impl Fn(&str) -> bool) {
    let mut swarm = swarm(key, Profile::MIXED);
    swarm.rules = format!("-{rule}");
    let runs = (0..DEFAULT_SEEDS).map(|seed| swarm.judge_with_churn(&REGISTRY, seed, true).expect("the rule exists"));
    let mut failures = runs.filter(|run| run.outcome.violation().is_some()).map(|run| run.script);
    let script = failures.find(|script| is_wanted(script)).expect("some seed fails in this way");
    println!("{script}");
    assert!(violation(&script).is_some());
    assert_eq!(violation(&script.replace(&swarm.rules, "default")), None);
}

#[test]
#[ignore = "slow: plays many runs"]
fn every_protocol_serves_and_its_scripts_replay() {
    for (key, pace) in PROTOCOLS.into_iter().flat_map(|key| ChurnPace::ALL.map(|pace| (key, pace))) {
        let mut served = Vec::new();
        for seed in 0..20 {
            let Judged { script, outcome, .. } = churn(key, pace, seed);
            if pace == ChurnPace::Wild && outcome.reason() == Some(Reason::NoQuorum) {
                continue;
            }
            assert_eq!(outcome.word(), "held", "{outcome:?}\n{script}");
            let replayed = measure(&read(&script).expect(&script), seed).expect(&script);
            assert!(replayed.is_as_declared && script.contains(" is done"), "{}\n{script}", replayed.message);
            served.push(script);
        }
        let some = |has: fn(&str) -> bool| served.iter().any(|script| has(script));
        assert!(served.len() >= 15, "{key} {pace:?}");
        assert!(some(|it| founders(it) == ["a"] && targets(it, "leave").contains(&"a")), "{key} {pace:?}");
        assert!(some(|it| targets(it, "restart").len() >= 4), "{key} {pace:?}");
        assert_eq!(some(|it| founders(it).contains(&"|")), key != "raft", "{key} {pace:?}");
        assert_eq!(some(|it| it.contains(" partition ")), pace == ChurnPace::Wild, "{key} {pace:?}");
    }
}

#[test]
#[ignore = "slow: plays many runs"]
fn it_finds_the_stall_after_a_lone_founder_has_left() {
    assert_default_finds("itchain", "manage_members", |it| founders(it) == ["a"] && targets(it, "leave") == ["a"]);
}

#[test]
#[ignore = "slow: plays many runs"]
fn it_finds_visitors_that_stop_the_chain() {
    assert_default_finds("itchain", "manage_members", |it| {
        let departed = targets(it, "leave");
        departed.len() >= 2 && departed.iter().all(|node| !founders(it).contains(node))
    });
}

#[test]
#[ignore = "slow: plays many runs"]
fn it_finds_the_fork_of_eight_nodes() {
    assert_default_finds("itchain-sockets", "agreed_members", |it| {
        founders(it).len() >= 8
            && !founders(it).contains(&"|")
            && it.contains(" partition ")
            && it.contains("same_blocks")
    });
}

#[test]
#[ignore = "slow: plays many runs"]
fn it_finds_a_newcomer_that_hears_no_broadcast() {
    assert_default_finds("pocket", "join_ring", |it| {
        it.contains(" spawn ") && [" leave ", " crash ", "|"].iter().all(|word| !it.contains(word))
    });
}

#[test]
#[ignore = "slow: plays many runs"]
fn every_script_of_it_chain_checks_progress() {
    let swarm = swarm("itchain", Profile::MIXED);
    assert!((0..200).all(|seed| swarm.script(seed).contains("property progress")));
}

#[test]
#[ignore = "slow: plays many runs"]
fn the_command_plays_it_for_the_protocols_that_have_it() {
    for (args, status, text) in [
        ("--faults churn-10s --seeds 1", 0, "# 7 passed, 0 failed"),
        ("--faults churn --protocol paxos", 2, "paxos has no churn test"),
        ("--protocol itchain --transport direct --rules=-manage_members --seeds 8 --no-shrink", 1, "itchain, churn"),
    ] {
        let mut command = Command::new(env!("CARGO_BIN_EXE_consensus-lab"));
        let output = command.arg("swarm").args(args.split(' ')).output().expect("the program starts");
        let printed = String::from_utf8([output.stdout, output.stderr].concat()).expect("it prints text");
        assert!(output.status.code() == Some(status) && printed.contains(text), "{args}: {printed}");
    }
}
