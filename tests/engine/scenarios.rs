//! Plays every file under `tests/scenarios/`: its verdict must match the declared one, and each of its lines must
//! affect the outcome.
//!
//! A line that is only setup says so in a comment: `at 2s crash b  # setting`. So does an expectation that holds
//! regardless: `expect property log_matching  # always`.

use std::collections::BTreeSet;

use consensus_lab::scenario::{Measured, Scenario, measure};
use consensus_lab_engine::scenario::{Fix, Verdict, redundant_lines_with};

use crate::runs::{in_parallel, scripts};
use crate::shipped::{read, registry};
use crate::tier::sampled;

/// The default seed.
const SEED: u64 = 1;

#[test]
fn every_scenario_ends_as_it_declares() {
    let scripts = scripts();
    let failure = |(name, script): &(String, String)| match measured(script) {
        // An unneeded rule in a fix does not fail every script, but ours must not have one.
        Ok(measured) if measured.is_as_declared && !measured.message.contains("is not needed") => None,
        Ok(measured) => Some(format!("{name}: {}", measured.message)),
        Err(diagnostic) => Some(format!("{name}: {diagnostic}")),
    };
    let failures: Vec<String> = in_parallel(&scripts, failure).into_iter().flatten().collect();
    assert!(failures.is_empty(), "{} of {} scenarios fail:\n{}", failures.len(), scripts.len(), failures.join("\n"));
}

#[test]
#[ignore = "slow: plays many runs"]
fn every_line_makes_a_difference() {
    let diagnostics = |(name, script): &(String, String)| {
        let diagnostics = redundant_lines_with(registry(), script, SEED).unwrap_or_else(|diagnostic| vec![diagnostic]);
        diagnostics.into_iter().map(|diagnostic| format!("{name}: {diagnostic}")).collect::<Vec<_>>()
    };
    let diagnostics = in_parallel(&sampled(scripts()), diagnostics).concat();
    assert!(diagnostics.is_empty(), "{} lines:\n{}", diagnostics.len(), diagnostics.join("\n"));
}

#[test]
fn every_rule_fixes_a_scenario() {
    let mut needed = BTreeSet::new();
    for (name, script) in scripts() {
        let scenario = scenario_of(&name, &script);
        let switches = scenario.fix().into_iter().flat_map(Fix::switches);
        needed.extend(switches.map(|(rule, on)| (scenario.module.protocol, rule.to_owned(), on)));
    }
    let mut failures = Vec::new();
    // A transport has its own rules, and its own scenarios for them.
    for key in registry().keys() {
        let infos = registry().info(key).expect("the protocol is in the list").rules;
        for rule in infos.iter() {
            let id = rule.id;
            // A rule that is off by default is a variant: it may be the cause of a failure or its fix.
            let is_needed = needed.contains(&(key, id.to_owned(), true))
                || (!rule.default && needed.contains(&(key, id.to_owned(), false)));
            if !is_needed {
                let wanted = if rule.default { "fixed by" } else { "fixed by or without" };
                failures.push(format!("{key}: no scenario is “{wanted} {id}”: write one"));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// If a failing script has several expectations, the one that fails must be marked, so that another failure cannot take
/// its place.
#[test]
fn the_failing_expectation_is_marked_if_there_are_several() {
    for (name, script) in scripts() {
        let scenario = scenario_of(&name, &script);
        let is_marked = scenario.expectations.iter().any(|expected| expected.is_to_break);
        let is_single = scenario.expectations.len() < 2;
        let is_broken = matches!(scenario.verdict, Some(Verdict::Broken(_)));
        assert!(is_marked || is_single || !is_broken, "{name}: write “expect broken …”");
    }
}

fn scenario_of(name: &str, script: &str) -> Scenario {
    read(script).unwrap_or_else(|diagnostic| panic!("{name}: {diagnostic}"))
}

fn measured(text: &str) -> Result<Measured, String> {
    let scenario = read(text).map_err(|diagnostic| diagnostic.to_string())?;
    if scenario.verdict.is_none() {
        return Err("it declares no verdict".to_owned());
    }
    measure(&scenario, scenario.seed.unwrap_or(SEED)).map_err(|diagnostic| diagnostic.to_string())
}
