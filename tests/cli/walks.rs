//! The walks that a JavaScript plug-in takes with its states in place. A search compares some of them with the simulator
//! step by step, which also refuses a step outside the declared faults, and warns of any difference.

use std::fs;
use std::path::Path;
use std::process::Output;

use super::plugins::{assert_fails_with, assert_passes, toy, with_plugin};
use super::{errors, out};

/// Enough for two comparisons, and no other strategy.
const ONLY_WALKS: &str = "--threads 1 --states 0 --events 0 --moves 3000";
const DIFFERS: &str = "a fast random walk differs from the simulator";

fn find(test: &str, code: &str, protocol: &str, more: &str) -> Output {
    let words = format!("find --protocol {protocol} {ONLY_WALKS} {more}");
    with_plugin(test, code, &words.split_whitespace().collect::<Vec<_>>(), "")
}

#[track_caller]
fn assert_agrees(code: &str, protocol: &str, more: &str) {
    let output = find("agrees", code, protocol, more);
    assert_eq!((output.status.code(), errors(&output)), (Some(1), String::new()), "{protocol}: {}", out(&output));
    assert!(out(&output).contains("Wide walks: 3,"), "{protocol}: {}", out(&output));
}

#[test]
#[ignore = "slow: searches"]
fn walks_in_place_agree_with_the_simulator_step_by_step() {
    let planted = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/planted");
    let read = |file: &str| fs::read_to_string(planted.join(file)).expect("the file exists");
    // Observers, `tell`, ordered links, parts, lost disks, clocks, keyed timers, models and a state in memory.
    for (file, protocol) in [
        ("raft.js", "myraft"),
        ("abd.js", "abd"),
        ("deep/kvraft.js", "kvraft"),
        ("published/lwt.js", "lwt"),
        ("stale/isr.js", "isr"),
        ("stale/zab.js", "zab"),
        ("declared/ledger.js", "ledger"),
        ("declared/redlock.js", "redlock"),
        ("stalls/gset.js", "gset"),
    ] {
        assert_agrees(&read(file), protocol, "");
    }
    for excluded in ["'crash', 'force'", "'restart', 'duplicate'"] {
        let declared = format!("DECLARED = {{ workload: {{ values: 'unique', excludedFaults: [{excluded}] }} }}");
        assert_agrees(&read("spy.js").replace("DECLARED = {}", &declared), "spy", "--property new_values");
    }
    let ordered = "DECLARED = { links: 'ordered', workload: { excludedFaults: ['drop', 'crash'] } }";
    assert_agrees(&read("spy.js").replace("DECLARED = {}", ordered), "spy", "--property no_gap --off careful");
}

/// In place, the first step leaves one array in two fields. The simulator makes two of it.
fn sharing(invariant: &str) -> String {
    let body = "if (s.one) s.one.push(1); else s.one = s.other = [];";
    toy("", body, &format!("invariants: {{ it: (all) => all.every((s) => !s.one || {invariant}) }},"))
}

#[test]
fn a_proposal_that_does_not_replay_is_reported_and_is_no_failure() {
    let output = find("unreplayed", &sharing("s.other.length === 0"), "toy", "");
    assert_eq!(output.status.code(), Some(1), "{}", out(&output));
    assert!(errors(&output).contains(DIFFERS) && errors(&output).contains("Ping"), "{}", errors(&output));
    assert!(!errors(&output).contains("keep differing"), "with copies they agree: {}", errors(&output));
}

#[test]
fn a_violation_that_a_shared_object_hides_is_still_found() {
    let code = sharing("s.one.length < s.other.length + 9");
    let output = find("hidden", &code, "toy", "");
    assert!(out(&output).starts_with("# it is violated"), "{}{}", out(&output), errors(&output));
    assert_passes(&with_plugin("hidden", &code, &["run", "-"], &out(&output)));
}

#[test]
#[ignore = "slow: searches"]
fn a_step_that_exceeds_a_limit_in_a_walk_gets_its_error_and_its_steps() {
    for (body, message) in
        [("for (;;);", "out of fuel"), ("for (const all = []; ; ) all.push('x'.repeat(1e6));", "out of memory")]
    {
        let code = toy("", &format!("if (++s.n === 6) {{ {body} }}"), "");
        let output = find("exceeding", &code, "toy", "");
        assert_fails_with(&output, message);
        assert!(out(&output).starts_with("# plugin_runs is violated"), "{}", out(&output));
        assert_eq!(out(&output).matches(" deliver Ping ").count(), 6, "{}", out(&output));
    }
}

#[test]
fn the_native_program_says_that_it_keeps_the_sandbox() {
    let output = find("trust", &toy("", "s.n++", ""), "toy", "--trust");
    assert!(errors(&output).contains("Only the npm program has --trust"), "{}", errors(&output));
    assert_eq!(output.status.code(), Some(1));
}
