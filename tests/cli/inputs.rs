//! Files as users have them: the samples in `tests/data/inputs`, other encodings and line endings, and bad files among good.

use std::fs;

use super::{GOOD, call, call_with, errors, folder, out};

fn sample(name: &str) -> String {
    format!("{}/tests/data/inputs/{name}", env!("CARGO_MANIFEST_DIR"))
}

fn text_of(name: &str) -> String {
    fs::read_to_string(sample(name)).expect("the sample is UTF-8")
}

/// Runs a command on a sample, and checks its exit status and that it prints each of `parts`.
fn check(command: &[&str], name: &str, status: i32, parts: &[&str]) -> String {
    let output = call(&[command, &[&sample(name)]].concat());
    let printed = out(&output) + &errors(&output);
    assert_eq!(output.status.code(), Some(status), "{name}: {printed}");
    for part in parts {
        assert!(printed.contains(part), "{name} lacks “{part}”: {printed}");
    }
    printed
}

#[test]
fn histories_get_their_verdicts() {
    for name in ["register.edn", "vector.edn", "today.log", "tabs.txt", "error-column.log", "keys.log"] {
        check(&["linearizability"], &format!("history-{name}"), 0, &[": linearizable, 3 operations\n"]);
    }
    for name in ["failed-cas.log", "nemesis.edn", "bom.edn"] {
        check(&["linearizability"], &format!("history-{name}"), 0, &[": linearizable, 2 operations"]);
    }
    check(&["linearizability"], "history-one-line.edn", 1, &["line 1\n  process 1: get on key \"k\" returned \"b\"\n"]);
    check(
        &["linearizability"],
        "history-stale.log",
        1,
        &["not linearizable: no order explains the answer of line 6\n"],
    );
    check(&["trace"], "history-stale.log", 1, &["✗ Linearizability", "Process 1 completes read: 3 (line 6)."]);
}

#[test]
fn a_register_can_start_with_a_value() {
    let history = "0\t:invoke\t:read\tnil\n0\t:ok\t:read\t0\n0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n";
    let status = |args: &[&str]| call_with(args, history).status.code();
    assert_eq!(
        (status(&["linearizability", "-"]), status(&["linearizability", "--initial", "0", "-"])),
        (Some(1), Some(0))
    );
}

#[test]
fn only_the_history_of_a_jepsen_store_is_checked() {
    let history = text_of("history-register.edn");
    let store =
        folder("store", &[("history.edn", &history), ("jepsen.log", "INFO"), ("results.edn", "{:valid? true}")]);
    let output = call(&["linearizability", &store.to_string_lossy()]);
    assert!(out(&output).ends_with("history.edn: linearizable, 3 operations\n1 linearizable, 0 not\n"));
}

#[test]
fn a_long_standard_input_is_read_to_its_end() {
    let log = "INFO  other - waiting\n".repeat(4_000) + &text_of("history-stale.log");
    assert!(out(&call_with(&["linearizability", "-"], &log)).contains("the answer of line 4006\n"));
    let page = "A line of prose.\n".repeat(5_000) + &text_of("doc-wrong.md");
    let output = call_with(&["render", "--blocks", "-"], &page);
    assert_eq!((output.status.code(), errors(&output).starts_with("-:5001: declared to hold")), (Some(1), true));
}

#[test]
fn blocks_in_documents_are_checked_unless_they_are_examples() {
    let render = ["render", "--blocks"];
    check(&render, "doc-quoted.md", 1, &["doc-quoted.md:1: declared to hold"]);
    check(&render, "doc-tight.md", 0, &["</div>\n\n## Next chapter\n"]);
    assert_eq!(check(&render, "doc-indented.md", 0, &[]), text_of("doc-indented.md"));
    let page = format!("Text\n\n```consensus-lab\n{}```\n", text_of("script-never-shown.txt"));
    assert!(
        errors(&call_with(&["render", "--blocks", "-"], &page))
            .starts_with("-:8: Column 23: The column role never shows")
    );
}

#[test]
fn a_typo_in_a_script_is_an_error_with_a_suggestion() {
    let run = |name: &str, status, parts: &[&str]| check(&["run"], &format!("script-{name}.txt"), status, parts);
    run("never-shown", 2, &["Line 5, column 23: The column role never shows “Leader”", "mean “leader”?"]);
    run("and", 2, &["Line 2, column 11: This makes a node called “and”."]);
    assert_eq!(run("names", 2, &["“D’Arcy” cannot be", "mean “D'Arcy”?"]).matches("Line ").count(), 1);
    assert_eq!(run("commas", 2, &["with spaces only. Did you mean “a b c”?"]).matches("Line ").count(), 1);
    run("dashes", 2, &["mean “-pre_vote”?", "mean “-”?", "mean “->”?"]);
    run("times", 2, &["mean “5s”?", "mean “6s”?", "mean “7.5s”?", "mean “1min”?"]);
    run("utf16", 0, &["passed"]);
    run("cr", 0, &["passed"]);
    run("windows-1252", 2, &["Line 2, column 9: This is not valid UTF-8", "either binary, such as an image"]);
}

#[test]
fn a_search_refuses_a_misspelled_goal() {
    let output = call(&["find", "--protocol", "raft", "--reach", "role a is Leader"]);
    assert_eq!(output.status.code(), Some(2));
    assert!((out(&output) + &errors(&output)).contains("never shows “Leader”"));
}

#[test]
fn every_command_reads_every_encoding_and_line_ending() {
    let path = folder("encodings", &[]).join("input");
    let document = format!("# Zoë\n\n```consensus-lab\n{GOOD}```\n");
    for (command, text) in [
        (&["run"][..], GOOD),
        (&["render"], GOOD),
        (&["render", "--blocks"], &document),
        (&["linearizability"], &text_of("history-stale.log")),
        (&["trace"], include_str!("../data/traces/token-lock.itf.json")),
        (&["trace"], include_str!("../data/traces/raft-election.ndjson")),
    ] {
        let result = |bytes: &[u8]| {
            fs::write(&path, bytes).expect("the file can be written");
            let output = call(&[command, &[&path.to_string_lossy()]].concat());
            (output.status.code(), out(&output).replace("\r\n", "\n"))
        };
        let expected = result(text.as_bytes());
        assert_ne!(expected.0, Some(2), "{command:?}");
        let marked = |ending| format!("\u{feff}{}", text.replace('\n', ending));
        let utf16 = |ending, bytes: fn(u16) -> [u8; 2]| marked(ending).encode_utf16().flat_map(bytes).collect();
        for bytes in [marked("\r").into_bytes(), utf16("\r\n", u16::to_le_bytes), utf16("\n", u16::to_be_bytes)] {
            assert_eq!(result(&bytes), expected, "{command:?}");
        }
    }
}

#[test]
fn a_bad_file_does_not_stop_a_folder() {
    let folder = folder("bad-file", &[("1.txt", "p\0r\0"), ("3.TXT", GOOD), ("._3.txt", "\0")]);
    fs::copy(sample("script-windows-1252.txt"), folder.join("2.txt")).expect("the file can be copied");
    let (report, path) = (folder.join("report.xml"), folder.to_string_lossy());
    let output = call(&["run", "--json", "--junit", &report.to_string_lossy(), &path]);
    let lines: Vec<serde_json::Value> = out(&output).lines().map(|line| line.parse().expect("it is JSON")).collect();
    assert_eq!((output.status.code(), lines[1]["error"]["line"].as_u64()), (Some(2), Some(2)));
    assert_eq!((lines[3]["passed"].as_u64(), lines[3]["undecided"].as_u64()), (Some(1), Some(2)));
    let report = fs::read_to_string(report).expect("the report was written");
    assert_eq!((report.matches("<testcase ").count(), report.matches("<error ").count()), (3, 2), "{report}");
    for (command, total) in
        [("lint", "in 3 files\n"), ("find --check", "0 failed, 3 invalid\n"), ("linearizability", "3 not judged\n")]
    {
        let printed = out(&call(&Vec::from_iter(command.split(' ').chain([&*path]))));
        assert!(
            printed.contains("2.txt: Line 2, column 9: This is not valid UTF-8") && printed.ends_with(total),
            "{printed}"
        );
    }
}

#[test]
fn swarm_accepts_the_largest_seed_and_rejects_an_empty_range() {
    let sweep = ["swarm", "--protocol", "watercraft", "--transport", "direct", "--faults", "link-cut"];
    let output = call(&[&sweep[..], &["--seed", &u64::MAX.to_string()]].concat());
    assert!(out(&output).ends_with("\n# 1 passed, 0 failed\n"), "{}", out(&output));
    assert_eq!(call(&[&sweep[..], &["--seeds", "0"]].concat()).status.code(), Some(2));
}
