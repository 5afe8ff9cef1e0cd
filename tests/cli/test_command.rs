//! `test`, and counterexamples that are replayed with fixed code.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;

use serde_json::Value;

use super::plugins::{toy, tutorial};
use super::{call, call_in, call_with, errors, folder, out};

const STARTER: &str = include_str!("../../src/plugin/starter.js");
/// The shortest search: one slice of the checker and one long run, on any machine.
const BRIEFLY: &str = "test mine.js --threads 1 --time-limit 1ms";
const SAVED: &str = "mine.failures/one_leader-1.txt";
const FOUND: &str = "\
title    Untitled: one_leader breaks
protocol mine
nodes    a b c
spacing  0s
run      0s
at 0s    force election at a
at 0s    force election at c
at 0s    deliver RequestVote a -> b
at 0s    deliver Vote b -> a
at 0s    deliver RequestVote c -> b
at 0s    deliver Vote b -> c
expect   broken property one_leader
verdict  broken
";

fn voting_twice() -> String {
    STARTER.replace("ctx.rules.vote_once", "false")
}

/// A fresh folder with `mine.js`, and perhaps a saved failure.
pub fn project(name: &str, code: &str, saved: Option<&str>) -> PathBuf {
    let name = format!("test {name}");
    fs::remove_dir_all(folder(&name, &[])).unwrap();
    let root = folder(&name, &[("mine.js", code)]);
    if let Some(script) = saved {
        fs::create_dir(root.join("mine.failures")).unwrap();
        fs::write(root.join(SAVED), script).unwrap();
    }
    root
}

fn search(root: &Path) -> Output {
    call(&["test", &root.join("mine.js").to_string_lossy(), "--threads", "2", "--time-limit", "600s"])
}

#[track_caller]
pub fn assert_ends(output: &Output, status: i32, texts: &[&str]) {
    let all = out(output) + &errors(output);
    assert_eq!(output.status.code(), Some(status), "{all}");
    for text in texts {
        assert!(all.contains(text), "expected “{text}” in: {all}");
    }
}

#[test]
fn a_failure_is_saved_and_fails_until_it_is_fixed() {
    let root = project("loop", &voting_twice(), None);
    let texts = ["Searching for", "both lead", "Timing: ", "serve --open --plugin", "violated after 6 steps"];
    assert_ends(&search(&root), 1, &texts);
    assert_ends(&call_in(&root, BRIEFLY), 1, &["both lead", "1 saved run failed, so there was no search"]);
    assert_ends(&call_in(&root, "run --plugin mine.js mine.failures"), 1, &["both lead"]);
    assert_eq!(fs::read_dir(root.join("mine.failures")).unwrap().count(), 1);

    fs::write(root.join("other.js"), STARTER).unwrap();
    assert!(!out(&call_in(&root, &BRIEFLY.replace("mine", "other"))).contains("one_leader-1"));
    fs::write(root.join("mine.js"), STARTER).unwrap();
    assert_ends(&call_in(&root, BRIEFLY), 0, &["Skipped", "No Vote is in flight", "one_leader held"]);
    assert_ends(&call_in(&root, "run --plugin mine.js mine.failures"), 0, &["Skipped", "No Vote is in flight"]);
}

#[test]
fn the_tutorial_fails_with_its_bug_and_passes_without() {
    let root = project("tutorial", &tutorial("js").replace("if (version < s.version) return;", ""), None);
    assert_ends(&search(&root), 1, &["linearizable-1.txt"]);
    fs::write(root.join("mine.js"), tutorial("js")).unwrap();
    assert_ends(&call_in(&root, BRIEFLY), 0, &["The run holds"]);
}

#[test]
fn a_saved_file_is_never_overwritten() {
    let harmless = FOUND.replace("at 0s    deliver Vote b -> c\n", "");
    let root = project("exists", &voting_twice(), Some(&harmless));
    assert_ends(&search(&root), 1, &["one_leader-2.txt"]);
    assert_eq!(fs::read_to_string(root.join(SAVED)).unwrap(), harmless);
    assert_ends(&call_in(&root, "test mine.js --failures mine.js"), 2, &["is not a folder"]);
}

#[test]
#[cfg(unix)]
fn a_failure_that_cannot_be_saved_is_printed() {
    let root = project("unwritable", &voting_twice(), None);
    // Permissions would not stop the superuser.
    std::os::unix::fs::symlink("missing/folder", root.join("mine.failures")).unwrap();
    assert_ends(&search(&root), 1, &["cannot be written", "expect     property one_leader\nverdict    holds\n"]);
}

#[test]
fn a_timer_that_is_no_longer_set_is_skipped() {
    let root = project("timer", &voting_twice().replace("!disk.vote", "!disk.vote && ctx.me === 'a'"), Some(FOUND));
    assert_ends(&call_in(&root, BRIEFLY), 0, &["Line 7: Skipped", "Line 10: Skipped", "Line 11: Skipped"]);
    assert_ends(&call_in(&root, "run --plugin mine.js mine.failures"), 1, &["declared broken, but it holds"]);
}

#[test]
fn a_saved_failure_that_does_not_play_is_an_error() {
    let handwritten = FOUND.replace("Untitled: one_leader breaks", "The election breaks");
    for (code, script, message) in [
        (STARTER.to_owned(), &*handwritten, "Line 11: No Vote is in flight"),
        (STARTER.to_owned(), "\0\0", "Line 1, column 1: No line starts with"),
        (STARTER.replace("election", "ballot"), FOUND, "no timer “election”"),
        (STARTER.replace("RequestVote", "Ask"), FOUND, "no message “RequestVote”"),
        (STARTER.replace("one_leader", "unique"), FOUND, "“one_leader”"),
        (STARTER.replace("!disk.vote", "false"), FOUND, "No other step of the run is possible"),
    ] {
        let root = project("unplayable", &code, Some(script));
        assert_ends(&call_in(&root, BRIEFLY), 2, &[message, "1 saved run cannot be played"]);
        assert_ends(&call_in(&root, "run --plugin mine.js mine.failures"), 2, &[message]);
    }
    let root = project("renamed", STARTER, Some("protocol paxos\nnodes a\nrun 0s\nexpect property agreement\n"));
    assert_ends(&call_in(&root, BRIEFLY), 2, &["Expected “protocol mine”"]);
}

#[test]
fn a_saved_run_fails_on_any_invariant() {
    let code = STARTER.replace("invariants: {", "invariants: { idle: (all) => all.every((s) => !s.vote),");
    assert_ends(&call_in(&project("other", &code, Some(FOUND)), BRIEFLY), 1, &["-1.txt: idle is violated"]);
}

#[test]
fn only_properties_that_held_pass() {
    for (code, status, outcome, text) in [
        (STARTER.to_owned(), 0, "held", "one_leader held"),
        (toy("", "s.n++", "workload: { mayBlock: ['poke'] },"), 1, "undecided", "There is no property"),
        (STARTER.replace("< ctx.majority", "< 99"), 1, "undecided", "some node leads"),
        (STARTER.replace("s.voters.push", "s.votes.push"), 2, "violated", "TypeError"),
        (include_str!("../data/planted/outcomes/sour.js").to_owned(), 1, "violated", "proof-1.txt"),
        ("export default {".to_owned(), 2, "undecided", "SyntaxError"),
    ] {
        let output = call_in(&project("outcomes", &code, None), &format!("{BRIEFLY} --json"));
        assert_ends(&output, status, &[text]);
        let report: Value = serde_json::from_slice(&output.stdout).unwrap();
        assert_eq!(report["outcome"], outcome, "{report}");
        assert_eq!(report["passed"], status == 0);
        assert_eq!(report["error"]["message"].is_string(), status == 2);
    }
}

#[test]
fn a_note_above_a_counterexample_keeps_the_numbers_of_its_steps() {
    let script = out(&call(&["find", "--protocol", "raft", "--off", "vote_once"]));
    let plain = out(&call_with(&["run", "-"], &script));
    for note in ["# My note.\n", "# My note.\n\n"] {
        assert_eq!(out(&call_with(&["run", "-"], &format!("{note}{script}"))), plain);
    }
}

#[test]
fn the_help_and_new_lead_to_test() {
    let help = out(&call(&["--help"]));
    let commands = help.lines().filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    assert_eq!(Vec::from_iter(commands.take(5)), ["serve", "render", "run", "new", "test"]);
    assert_ends(&call_in(&project("new", "", None), "new ballot"), 0, &["consensus-lab test ballot.js"]);
}
