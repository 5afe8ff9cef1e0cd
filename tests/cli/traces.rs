//! `trace` on the files in `tests/data/traces/cases`, `run --itf`, and control characters in any command's output.

use super::*;

/// The exit status and the output of `trace`.
fn trace(case: &str) -> (Option<i32>, String) {
    let output = call(&["trace", &format!("tests/data/traces/cases/{case}")]);
    (output.status.code(), out(&output))
}

#[test]
fn correct_etcd_runs_pass_and_skipped_lines_are_reported() {
    for (case, notice) in [
        ("restart.ndjson", None),
        ("old-append.ndjson", None),
        ("late-leader.ndjson", None),
        ("prefixed.log", None),
        ("text-between.ndjson", Some("Skipped 1 line without a trace event (line 2).")),
        ("other-event.ndjson", Some("Skipped 1 line without a trace event (line 2).")),
    ] {
        let (status, text) = trace(&format!("etcd-{case}"));
        assert_eq!((status, text.matches("\n✓ ").count()), (Some(0), 6), "{case}: {text}");
        assert_eq!(text.lines().nth(2).filter(|line| !line.starts_with("state 0")), notice, "{case}");
    }
}

#[test]
fn a_log_with_a_cut_event_is_undecided() {
    let (status, text) = trace("etcd-cut-off.ndjson");
    assert_eq!((status, text.matches("\n? ").count()), (Some(1), 6), "{text}");
    assert!(text.contains("The last line (3) is cut off") && !text.contains('✓'), "{text}");
}

#[test]
fn itf_and_tlc_files_show_what_they_contain() {
    for (case, expected_status, parts) in [
        (
            "itf-failed.itf.json",
            1,
            &["state 2  failure\nThe tool reports", "The next step is not possible.", "✗ Test"][..],
        ),
        ("tlc-dump.json", 1, &["Elect.", "\n  a  follower → leader  0 → 1\n  b  follower ", "✗ Invariant"]),
        ("itf-records-as-nodes.itf.json", 1, &["\n  a  follower → leader  0 → 1\n  b  follower "]),
        ("itf-apalache-counterexample.itf.json", 1, &["does not say whether it is a counterexample"]),
        ("itf-action-long.itf.json", 1, &["\nMichel is elected for term 2 with the votes of Jean and Michel.\n"]),
        ("itf-long-cell.itf.json", 1, &["log gains ", "characters unchanged]"]),
        ("itf-unit.itf.json", 1, &["Follower → Leader\n", "Red=0 → Red=1"]),
        ("itf-formula.itf.json", 1, &["itf-formula.itf.json\n", "→ one\\ntwo\n"]),
    ] {
        let (status, text) = trace(case);
        assert_eq!(status, Some(expected_status), "{case}: {text}");
        assert!(parts.iter().all(|part| text.contains(part)), "{case}: {text}");
    }
}

#[test]
fn the_change_at_the_end_of_a_long_cell_is_printed() {
    let file = fs::read_to_string("tests/data/traces/cases/itf-long-cell.itf.json").expect("the test case exists");
    let json: serde_json::Value = serde_json::from_str(&file).expect("it is JSON");
    let new = json["states"][1]["log"].as_array().and_then(|log| log.last()?.as_str()).expect("it has a last entry");
    let (_, text) = trace("itf-long-cell.itf.json");
    assert!(text.lines().rfind(|row| row.starts_with("  ")).is_some_and(|row| row.ends_with(new)), "{text}");
}

/// Exports a script as ITF, and returns the file.
fn export(name: &str, options: &[&str], script: &str) -> PathBuf {
    let file = folder("export", &[]).join(name);
    let output = call_with(&[&["run", "--itf", &file.to_string_lossy(), "-"], options].concat(), script);
    assert_eq!(output.status.code(), Some(0), "{name}: {}", out(&output));
    file
}

#[test]
fn the_seed_option_overrides_the_script_in_an_export() {
    let script = include_str!("../data/traces/cases/itf-seed.txt");
    let states = |name, options, script: &str| {
        let text = fs::read_to_string(export(name, options, script)).expect("the file was written");
        text.split_once("\"states\"").expect("the trace has states").1.to_owned()
    };
    let overridden = states("option.json", &["--seed", "3"], script);
    assert!(overridden == states("three.json", &[], &script.replace("seed 1", "seed 3")));
    assert!(overridden != states("one.json", &[], script));
}

#[test]
fn the_export_of_every_protocol_and_transport_opens_with_a_row_per_node() {
    let mut scripts = vec![
        include_str!("../data/traces/cases/itf-twice.txt").to_owned(),
        include_str!("../data/traces/cases/export-signs.txt").to_owned(),
        "protocol pocket\nnodes a b\nrun 2s\n".to_owned(),
    ];
    for protocol in ["raft", "watercraft", "itchain"] {
        for transport in ["direct", "sockets"] {
            scripts.push(format!("protocol {protocol}\ntransport {transport}\nnodes a b c\nat 2s crash b\nrun 3s\n"));
        }
    }
    for (number, script) in scripts.iter().enumerate() {
        let output = call(&["trace", &export(&format!("{number}.json"), &[], script).to_string_lossy()]);
        let text = out(&output);
        assert_eq!(output.status.code(), Some(0), "{script}{text}");
        assert!(["\n  a  ", "\n  b  ", "\n  world  "].iter().all(|row| text.contains(row)), "{script}{text}");
        assert!(!text.contains("….\n") && !text.contains("counterexample"), "{script}{text}");
    }
}

#[test]
fn control_characters_never_reach_the_terminal() {
    let script = GOOD.replace("Two nodes", "\u{1b}[2J\u{9b}\u{202e}");
    let wrong = "protocol raft\nnodes a\u{1b}[2J\n";
    let itf = r#"{"vars": ["\u001b[2J"], "states": [{"\u001b[2J": "\r\u0007"}]}"#;
    for (args, input) in [
        (&["run", "-"][..], wrong),
        (&["run", "--json", "-"], &script),
        (&["render", "-"], wrong),
        (&["trace", "-"], itf),
        (&["linearizability", "no\u{1b}[2J.edn"], ""),
    ] {
        let output = call_with(args, input);
        let text = out(&output) + &errors(&output);
        assert!(text.contains("\\u001b"), "{args:?}: {text}");
        assert!(!text.contains(['\u{1b}', '\u{9b}', '\u{202e}', '\r', '\u{7}']), "{args:?}: {text:?}");
    }
    let json = out(&call_with(&["run", "--json", "-"], &script));
    let first: serde_json::Value = serde_json::from_str(json.lines().next().unwrap_or_default()).expect("it is JSON");
    assert_eq!(first["title"], "\u{1b}[2J\u{9b}\u{202e}");
    assert!(!figure("--as markdown", &script).contains('\u{1b}'));

    let report = folder("control", &[]).join("report.xml");
    call_with(&["run", "--junit", &report.to_string_lossy(), "-"], wrong);
    assert!(!fs::read_to_string(report).expect("the file was written").contains('\u{1b}'));
}
