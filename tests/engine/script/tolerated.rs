//! Loose script text that is played all the same, and gets at most a warning.

use crate::built_in::diagnose;
use consensus_lab::scenario::{measure, read};

/// Asserts that the script ends as it declares, and returns the verdict's message.
#[track_caller]
fn passes(script: &str) -> String {
    let measured = measure(&read(script).expect("the script parses"), 42).expect("the script runs");
    assert!(measured.is_as_declared, "{}", measured.message);
    measured.message
}

#[track_caller]
fn warnings(script: &str) -> Vec<String> {
    let found = diagnose(script, None);
    assert!(found.iter().all(|diagnostic| diagnostic.is_warning), "{found:?}");
    found.iter().map(ToString::to_string).collect()
}

/// Without `settle_crossed_dials` and `redial`, c does not become the host. Either rule fixes that.
const NO_HOST: &str = "protocol watercraft\nnodes b c d\nspacing 0ms\nat 4s leave b\nrun 15s\n\
                       rules -settle_crossed_dials -redial -found_alone\nexpect host c d is c\n";

#[test]
fn a_bare_verdict_broken_is_met_by_any_failing_expectation() {
    let script = format!("{NO_HOST}expect at 3s host c d is b\nverdict broken");
    assert_eq!(passes(&script), "❌ broken, as declared");
    let found = warnings(&script);
    assert!(found.len() == 1 && found[0].starts_with("Line 9, column 9: Specify what should fail"), "{found:?}");
    let holding =
        read(&script.replace("expect host c d is c", "expect at 2s host c d is b")).expect("the script parses");
    assert!(!measure(&holding, 42).expect("the script runs").is_as_declared);
}

#[test]
fn a_fix_may_list_a_rule_twice() {
    let script = format!("{NO_HOST}verdict broken, fixed by redial redial");
    assert_eq!(passes(&script), "❌ broken, as declared; ✅ with redial on");
    assert_eq!(warnings(&script), ["Line 8, column 33: “redial” is listed twice."]);
}

#[test]
fn an_unneeded_rule_in_the_fix_of_an_unmarked_script_is_only_reported() {
    let words = passes(&format!("{NO_HOST}verdict broken, fixed by settle_crossed_dials redial"));
    assert!(words.ends_with("(settle_crossed_dials is not needed: the run holds with redial on alone)"), "{words}");
}

#[test]
fn a_typed_arrow_matches_the_same_characters_in_a_cell() {
    passes("protocol watercraft\nnodes b c\nat 3s send x -> y at b\nrun 4s\nexpect received c has b: x -> y");
}
