//! Checks the tables in docs/counterexamples, which `find --each-rule` writes: each default rule has a
//! row, each counterexample replays and is fixed by its rule, and the quick searches are repeated.

use std::fs;
use std::path::{Path, PathBuf};

use consensus_lab::protocol::{self, Module, Transport};
use consensus_lab::scenario::measure;
use consensus_lab_engine::lab::checker::Search;
use consensus_lab_engine::lab::checker::{Ending, Query, SearchStatus};
use serde::Deserialize;
use serde_json::{Map, Value};

use crate::shipped::{read, registry};
use crate::tier::is_full_tier;

/// Proofs that need more states than this are not repeated.
const STATES_MAX: u64 = 150_000;
/// Nor is a search repeated that needed more random runs than this.
const RANDOM_RUNS_MAX: u64 = 100;
/// Only `npm run test:release` repeats a search that needed more states or more runs with injected faults than these.
const QUICK_STATES_MAX: u64 = 50_000;
const QUICK_RUNS_MAX: u64 = 100;
/// Of the other rows, CI searches one in this many. It replays the counterexamples of all.
const QUICK_ROWS_APART: usize = 3;
/// The maximum number of rules whose scenario violates a property although the search finds no counterexample.
const GAPS_MAX: usize = 1;

/// A row of a table.
struct Row {
    rule: String,
    /// The name and path of the scenario that shows the violation.
    file: Option<PathBuf>,
    found: Option<Found>,
    /// Whether its scenario violates a property although the search has found no counterexample.
    is_missed: bool,
}

/// A counterexample, and the search that has found it.
#[derive(Deserialize)]
struct Found {
    steps: usize,
    ending: String,
    /// How many of `unit` the search took, if that is known.
    effort: Option<u64>,
    unit: String,
    seed: u64,
}

fn top() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/counterexamples")
}

/// The protocols of this build, each with its table.
fn tables() -> Vec<(&'static Module, Vec<Row>)> {
    let is_there = |module: &&Module| module.transport == Transport::Direct && registry().info(module.key).is_some();
    let table = |module: &'static Module| {
        let file = top().join(format!("{}.json", module.protocol));
        let text = fs::read_to_string(&file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
        let data: Map<String, Value> = serde_json::from_str(&text).expect("the table is JSON");
        let mut rows: Vec<Row> = data.into_iter().map(row).collect();
        let rules = registry().info(module.key).expect("the protocol is in this build").rules;
        rows.sort_by_key(|row| (row.found.is_none(), rules.iter().position(|rule| rule.id == row.rule)));
        (module, rows)
    };
    registry().modules().filter(is_there).map(table).collect()
}

fn row((rule, data): (String, Value)) -> Row {
    Row {
        rule,
        file: data["file"].as_str().map(|link| top().join(link)),
        found: data.get("steps").map(|_| Found::deserialize(&data).expect("the row is complete")),
        is_missed: data.get("missed").is_some(),
    }
}

#[test]
#[ignore = "slow: searches"]
fn each_default_rule_has_a_row() {
    for (module, rows) in tables() {
        let rules = registry().info(module.key).expect("the protocol is in this build").rules;
        let mut expected: Vec<&str> = rules.iter().filter(|rule| rule.default).map(|rule| rule.id).collect();
        let mut listed: Vec<&str> = rows.iter().map(|row| row.rule.as_str()).collect();
        expected.sort_unstable();
        listed.sort_unstable();
        assert_eq!(listed, expected, "{}", module.protocol);
    }
}

#[test]
#[ignore = "slow: searches"]
fn each_scenario_fails_as_its_row_says() {
    for (module, rows) in tables() {
        for Row { rule, file, found, .. } in &rows {
            let Some(file) = file else { continue };
            let text = fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
            let scenario = read(&text).unwrap_or_else(|diagnostic| panic!("{}: {diagnostic}", file.display()));
            assert_eq!(scenario.module.protocol, module.protocol);
            let by = scenario.fix().map(|fix| fix.by.clone()).unwrap_or_default();
            assert_eq!(by, std::slice::from_ref(rule), "{}", file.display());
            // Predefined scenarios have their own test.
            let Some(Found { steps: lines, .. }) = found else { continue };
            let done = text.lines().filter(|line| line.starts_with("at ")).count();
            assert!(done >= *lines, "{}: found {done} steps, fewer than the listed {lines}", file.display());
            let measured = measure(&scenario, scenario.seed.unwrap_or(1))
                .unwrap_or_else(|diagnostic| panic!("{}: {diagnostic}", file.display()));
            assert!(measured.is_as_declared, "{}: {}", file.display(), measured.message);
        }
    }
}

#[test]
#[ignore = "slow: searches"]
fn quick_counterexamples_are_found_and_proved_again() {
    let mut stale = Vec::new();
    // A plug-in's rows need the limits of `find --each-rule`. The command line's tests repeat one for Paxos.
    for (module, rows) in tables().into_iter().filter(|(module, _)| crate::built_in::keys().contains(&module.protocol))
    {
        for Row { rule, found, .. } in rows.iter().step_by(if is_full_tier() { 1 } else { QUICK_ROWS_APART }) {
            let Some(Found { steps: lines, ending, effort, unit, seed }) = found else { continue };
            let effort = |wanted: &str| (unit == wanted).then_some(effort.unwrap_or(u64::MAX));
            let states = effort("state");
            let is_slow = states > Some(QUICK_STATES_MAX) || effort("run") > Some(QUICK_RUNS_MAX);
            if effort("random run") > Some(RANDOM_RUNS_MAX) || (is_slow && !is_full_tier()) {
                continue;
            }
            let is_proved = ending == "shortest" && states.is_some_and(|states| states <= STATES_MAX);
            let asked = Query { protocol: module.protocol.to_owned(), off: vec![rule.clone()], ..Query::default() };
            let mut search = Search::replayable(registry(), &asked).expect("the rule exists");
            if *seed != 1 {
                search.set_seed(*seed);
                search.sample_only();
            }
            let is_as_listed = |known: SearchStatus| {
                known.found.is_some_and(|found| found.lines.len() == *lines)
                    && (!is_proved || known.ending == Ending::Shortest)
            };
            while !search.advance() && !is_as_listed(search.known()) {}
            let SearchStatus { found, ending, .. } = search.known();
            if !is_as_listed(search.known()) {
                let steps = found.map(|found| found.lines.len());
                stale.push(format!("{} without {rule}: {steps:?} steps, {ending:?}; listed: {lines}", module.protocol));
            }
        }
    }
    assert!(stale.is_empty(), "the search no longer gives these rows:\n{}", stale.join("\n"));
}

/// Without those start states, each of these takes the systematic strategy more than a hundred slices.
#[test]
#[ignore = "slow: searches"]
fn a_start_state_that_names_a_rule_leads_to_an_early_counterexample() {
    // 50 of the systematic strategy, and those of the random runs, which begin 14 later.
    const SLICES_MAX: usize = 50 + 36;
    // The user's own rules have no lease, and so no stale read. They are searched first.
    const OWN_RULES_SLICES: usize = 240;
    for (protocol, rule, start) in [
        ("itchain", "count_anew", "bridge"),
        ("itchain", "elect_again", "halves"),
        ("raft", "leader_stickiness", "lease"),
        ("raft", "own_term_commit", "rivals"),
    ] {
        let asked = Query { protocol: protocol.to_owned(), off: vec![rule.to_owned()], ..Query::default() };
        // A replayable search has all start states from the beginning, but the lease's counterexample cannot be replayed.
        let (search, slices_max) = match start {
            "lease" => {
                let stale_read = Query { properties: vec!["linearizability".to_owned()], ..asked };
                (Search::with(protocol::registry(), &stale_read), OWN_RULES_SLICES + SLICES_MAX)
            }
            _ => (Search::replayable(protocol::registry(), &asked), SLICES_MAX),
        };
        let mut search = search.expect("the rule exists");
        let is_found = (0..=slices_max).any(|_| {
            search.advance();
            search.known().found.is_some()
        });
        assert!(is_found, "{protocol} without {rule}: {:?}", search.known());
        assert_eq!(search.report().start.id, start, "{protocol} without {rule}");
    }
}

#[test]
#[ignore = "slow: searches"]
fn few_rules_lack_a_counterexample() {
    let rows = tables().into_iter().flat_map(|(_, rows)| rows);
    let gaps: Vec<String> = rows.filter(|row| row.is_missed).map(|row| row.rule).collect();
    assert!(gaps.len() <= GAPS_MAX, "{gaps:#?}");
}

#[test]
#[ignore = "slow: searches"]
fn the_deep_raft_counterexamples_are_listed() {
    let (_, rows) =
        tables().into_iter().find(|(module, _)| module.key == "raft").expect("the protocol is in this build");
    for rule in ["own_term_commit", "own_term_before_change", "read_index", "ignore_stale", "consistency_check"] {
        assert!(rows.iter().any(|row| row.rule == rule && row.found.is_some()), "{rule}");
    }
}
