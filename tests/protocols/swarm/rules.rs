//! For each rule, a random run that holds with it and fails without it. `rules.tsv` lists the protocol, the rule, the
//! source of the run, its seed and the violated expectation. The source is a fault profile or a scenario to vary.
//! `rules-not-found.tsv` lists the safety rules for which no generated run is known, and why.
//!
//! `CONSENSUS_LAB_UPDATE=1` searches a new seed for each line that is out of date.

use std::fs;
use std::path::Path;

use consensus_lab::protocol::Transport;
use consensus_lab_api::info::PropertyKind;
use consensus_lab_engine::lab::swarm::{Profile, vary};
use serde_json::{Map, Value};

use super::{REGISTRY, swarm, violation};
use crate::shipped::read;

const SEEDS: u64 = 200;

fn profile(name: &str) -> Option<Profile> {
    Profile::ALL.into_iter().find(|profile| profile.name == name)
}

fn is_invariant(expectation: &str) -> bool {
    expectation.starts_with("from 0s property ")
}

fn file(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).expect("the file exists")
}

/// The rules without which an invariant is violated, according to the protocol's table of counterexamples.
fn safety_rules(protocol: &str) -> Vec<String> {
    let properties = &REGISTRY.info(protocol).expect("the protocol exists").properties;
    let is_safety = |id: &Value| properties.iter().any(|it| it.kind == PropertyKind::Safety && id == it.id);
    let table = file(&format!("docs/counterexamples/{protocol}.json"));
    let rows: Map<String, Value> = serde_json::from_str(&table).expect("the table is JSON");
    let rows = rows.into_iter().filter(|(_, row)| is_safety(&row["property"]) || is_safety(&row["missed"]));
    rows.map(|(rule, _)| rule).collect()
}

/// The expectation that the run violates without the rule, if it holds with it.
fn violated(protocol: &str, rule: &str, source: &str, seed: u64) -> Option<String> {
    let script = |is_fixed: bool| {
        if let Some(profile) = profile(source) {
            let mut swarm = swarm(protocol, profile);
            swarm.rules = format!("{}{rule}", if is_fixed { '+' } else { '-' });
            return swarm.script(seed);
        }
        let text = file(&format!("tests/scenarios/{protocol}/{source}.txt"));
        let scenario = read(&text).expect("the scenario is valid");
        let switch = |(id, on)| format!("{}{id} ", if on == (is_fixed || id != rule) { '+' } else { '-' });
        let rules: String = scenario.fix().expect("its verdict names a fix").switches().map(switch).collect();
        vary(&REGISTRY, &text, &rules, seed).expect("the scenario has an end")
    };
    violation(&script(false)).filter(|_| violation(&script(true)).is_none()).map(|violation| violation.expected)
}

#[test]
#[ignore = "slow: plays many runs"]
fn each_rule_has_a_random_run_that_fails_without_it() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/swarm/rules.tsv");
    let is_update = std::env::var_os("CONSENSUS_LAB_UPDATE").is_some();
    let (mut table, mut outdated) = (String::new(), Vec::new());
    for row in fs::read_to_string(&path).expect("the table exists").lines() {
        let [protocol, rule, source, seed, expected] = row.split('\t').collect::<Vec<_>>()[..] else {
            panic!("expected five columns: {row}");
        };
        let is_same_kind = |found: &String| is_invariant(found) || !is_invariant(expected);
        let attempt = |seed| Some((seed, violated(protocol, rule, source, seed).filter(is_same_kind)?));
        let found = attempt(seed.parse().expect("a seed is a number")).filter(|(_, found)| found == expected);
        match found.or_else(|| (0..SEEDS).filter(|_| is_update).find_map(attempt)) {
            Some((seed, found)) => table += &format!("{protocol}\t{rule}\t{source}\t{seed}\t{found}\n"),
            None => {
                table += &format!("{row}\n");
                outdated.push(row.to_owned());
            }
        }
    }
    if is_update {
        fs::write(&path, table).expect("the table can be written");
    }
    assert!(outdated.is_empty(), "these runs do not fail as listed:\n{}", outdated.join("\n"));
}

#[test]
#[ignore = "slow: plays many runs"]
fn generated_runs_violate_an_invariant_without_each_safety_rule_or_it_is_a_listed_exception() {
    let (table, exceptions) = (file("tests/data/swarm/rules.tsv"), file("tests/data/swarm/rules-not-found.tsv"));
    let rows: Vec<Vec<&str>> = table.lines().map(|row| row.split('\t').collect()).collect();
    let protocols = crate::shipped::registry().modules().filter(|module| module.transport == Transport::Direct);
    for protocol in protocols.map(|module| module.protocol) {
        let is_found = |rule: &String| {
            rows.iter().any(|row| row[..2] == [protocol, rule] && profile(row[2]).is_some() && is_invariant(row[4]))
        };
        let mut missed: Vec<String> = safety_rules(protocol).into_iter().filter(|rule| !is_found(rule)).collect();
        let own = exceptions.lines().filter_map(|row| row.strip_prefix(protocol)?.strip_prefix('\t')?.split_once('\t'));
        let mut named: Vec<&str> = own.flat_map(|(rules, _reason)| rules.split(' ')).collect();
        missed.sort_unstable();
        named.sort_unstable();
        assert_eq!(missed, named, "the exceptions of {protocol} in rules-not-found.tsv");
    }
}
