//! Runs this crate's program as a user would.

use std::io::Write;
use std::process::{Command, Stdio};

/// Runs the program with these arguments and this standard input. It must succeed and print `expected`.
#[track_caller]
fn assert_prints(args: &str, input: &str, expected: &str) -> String {
    let mut program = Command::new(env!("CARGO_BIN_EXE_own-protocol"));
    program.args(args.split(' ')).current_dir(env!("CARGO_MANIFEST_DIR")).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = program.spawn().expect("the program starts");
    child.stdin.take().expect("stdin is piped").write_all(input.as_bytes()).expect("the program reads its input");
    let output = child.wait_with_output().expect("the program ends");
    let text = String::from_utf8(output.stdout).expect("the output is UTF-8");
    assert!(output.status.success() && text.contains(expected), "`{args}` ended with {}:\n{text}", output.status);
    text
}

#[test]
fn a_scenario_runs_and_renders() {
    assert_prints("run two-leaders.txt", "", "1 passed, 0 failed");
    let table = assert_prints("render two-leaders.txt --at end --as markdown", "", "Role");
    assert_eq!(table.lines().filter(|line| line.starts_with('|') && line.contains("leader")).count(), 2, "{table}");
}

#[test]
fn the_checker_finds_a_counterexample_that_replays() {
    let script = assert_prints("find --protocol election --off vote_once", "", "one_leader breaks");
    assert!(script.contains("broken, fixed by vote_once\n# "), "{script}");
    assert_prints("run -", &script, "1 passed, 0 failed");
}

#[test]
fn the_other_commands_know_the_protocol() {
    assert_prints("rules", "", "election\n\n  vote_once (on)");
    assert_prints("swarm --faults fixed --seeds 3", "", "12 passed, 0 failed");
    assert_prints("--help", "", "Usage: own-protocol");
}
