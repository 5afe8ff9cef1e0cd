//! `consensus-lab run` on the runs that the page of each release has saved.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde_json::{Value, json};

const STORED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/stored");

/// Calls the program with a text as its standard input; returns the exit status and the output.
fn call(args: &[&str], input: &str) -> (Option<i32>, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_consensus-lab"));
    let mut child = command.args(args).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("it starts");
    child.stdin.take().expect("the stream is piped").write_all(input.as_bytes()).expect("it reads all input");
    let output = child.wait_with_output().expect("it ends");
    (output.status.code(), String::from_utf8(output.stdout).expect("the output is UTF-8"))
}

/// Plays a saved run. The terminal runs no code from such a file, so its plug-in is passed as a file of its own.
fn report(text: &str) -> (Option<i32>, Value) {
    const PLUGIN: &str = concat!(env!("CARGO_TARGET_TMPDIR"), "/saved-plugin.js");
    let run: Option<Value> = text.split_once('\n').and_then(|(_, body)| serde_json::from_str(body).ok());
    let mut args = vec!["run", "--json", "-"];
    if let Some(code) = run.as_ref().and_then(|run| run["plugin"]["js"].as_str()) {
        fs::write(PLUGIN, code).expect("cargo created the folder");
        args.extend(["--plugin", PLUGIN]);
    }
    let (status, output) = call(&args, text);
    (status, serde_json::from_str(output.lines().next().expect("it prints a line")).expect("it prints JSON"))
}

fn read(path: impl AsRef<Path>) -> String {
    fs::read_to_string(Path::new(STORED).join(path)).expect("the fixture exists")
}

/// A modified saved run in format 2, with a matching header.
fn changed(name: &str, change: impl FnOnce(&mut Value)) -> String {
    let text = read(format!("0.2.0/records/{name}.txt"));
    let mut run: Value = serde_json::from_str(text.split_once('\n').expect("it has a header").1).expect("it is JSON");
    change(&mut run);
    let body = run.to_string();
    format!("consensus-lab run 2 {} {:08x}\n{body}", body.encode_utf16().count(), crc32fast::hash(body.as_bytes()))
}

#[test]
#[ignore = "slow: plays many runs"]
fn the_saved_runs_of_every_release_play_as_they_were_saved() {
    let list = |folder: PathBuf| fs::read_dir(folder).into_iter().flatten().map(|entry| entry.expect("listed").path());
    let files = list(STORED.into()).flat_map(|release| list(release.join("records")));
    let files: Vec<PathBuf> = files.filter(|file| file.extension().is_some_and(|ending| ending == "txt")).collect();
    assert!(files.len() > 20);
    for file in files {
        let shows = serde_json::from_str::<Value>(&read(file.with_extension("json"))).expect("JSON")["shows"].take();
        if shows["protocol"] == "trace" {
            let (status, tables) = call(&["trace", "-"], &read(&file));
            assert!(
                status == Some(1) && tables.contains("state 1") && tables.contains("no known “status”"),
                "{tables}"
            );
            assert!(call(&["run", "-"], &read(&file)).1.contains("open it with “consensus-lab trace”"));
            continue;
        }
        let (status, mut report) = report(&read(&file));
        // That run tampers with a chain, and does not declare the violation.
        let expected = if file.ends_with("old-column.txt") { 1 } else { 0 };
        assert_eq!((status, &report["others"]), (Some(expected), &Value::Null), "{}: {report}", file.display());
        for branch in report["saved"]["branches"].as_array_mut().expect("the fixture has this list") {
            branch.as_object_mut().expect("it is an object").remove("id");
        }
        for key in ["frame", "timeMs", "branch", "branches"] {
            assert_eq!(report["saved"][key], shows[key], "{}: {key}", file.display());
        }
        let shown = &shows["branches"][shows["branch"].as_u64().expect("the value is a number") as usize];
        assert!(report["frames"].as_u64() >= shown["frames"].as_u64(), "{} is played to its end", file.display());
    }
}

#[test]
fn a_run_that_differs_fails_and_names_the_frame() {
    let (status, report) = report(&changed("raft-rules-and-disks", |run| run["actions"][2]["line"] = json!("crash c")));
    let warning = report["others"][0]["message"].as_str().expect("there is a warning");
    assert_eq!((status, &report["saved"]["differs"]), (Some(1), &json!(true)));
    assert!(warning.starts_with("Branch 0 differs from the saved one from frame 43 on"), "{warning}");
}

#[test]
fn a_run_that_cannot_be_compared_does_not_pass() {
    let (status, output) = call(&["run", "-"], &changed("raft-branches", |run| run["columns"] = json!(["mood"])));
    assert_eq!(status, Some(1), "{output}");
    assert!(output.contains("could not be verified") && output.contains("no column “mood”"), "{output}");
    assert!(output.starts_with("UNDECIDED"), "{output}");
}

#[test]
fn a_run_plays_with_its_recorded_settings() {
    let without_lines = |run: &mut Value| run["script"] = json!("protocol raft\nnodes Aïcha b c d e\n");
    let (status, report) = report(&changed("raft-long", without_lines));
    assert_eq!((status, &report["others"]), (Some(0), &Value::Null), "{report}");
}

/// The releases before the rule `durable_view` always saved the view number, and their runs do not list the rule.
#[test]
fn a_vr_run_from_before_durable_view_plays_with_that_rule_on() {
    let script = include_str!("../scenarios/vr/r-durable-view.txt").replace("rules      -durable_view\n", "");
    let script = script.replace("broken, fixed by durable_view", "holds");
    let status_with = |rule: &str| {
        let text = changed("raft-fig-8", |run| {
            run["script"] = json!(script);
            run["settings"] = json!(format!("rules +latest_log +leave_old_view +recover_first +keep_log{rule}"));
            // Without columns, the fingerprints of the fixture are not compared.
            run["columns"] = Value::Null;
            run["branches"] = json!([{ "frames": 30 }]);
            run["frame"] = json!(0);
        });
        report(&text).1["assertions"]["status"].take()
    };
    assert_eq!(status_with(""), "holds");
    assert_eq!(status_with(" -durable_view"), "broken");
}

#[test]
fn an_action_that_cannot_be_repeated_is_named() {
    let (status, output) =
        call(&["run", "-"], &changed("raft-branches", |run| run["actions"][1]["frame"] = json!(u32::MAX)));
    assert_eq!(status, Some(1));
    assert!(output.contains("warning: The last 2 of its 3 actions could not be repeated."), "{output}");
}

#[test]
fn an_action_beyond_the_longest_history_is_refused_before_anything_is_replayed() {
    let (status, report) = report(&changed("raft-branches", |run| run["actions"][1]["frames"] = json!(u32::MAX)));
    assert_eq!(status, Some(2), "{report}");
}

#[test]
fn a_file_opens_as_an_editor_saves_it_and_whatever_its_text() {
    let text = changed("raft-branches", |run| run["title"] = json!(format!("Ai\u{308}cha 🦀{}", " ".repeat(100_000))));
    assert_eq!(report(&format!("\u{feff}{}\r\n", text.replacen('\n', "\r\n", 1))).0, Some(0));
}

#[test]
fn a_run_with_its_authors_cards_plays() {
    let cards = json!({"tables": [null], "columns": [["term", true]], "computed": [], "preferred": []});
    let text = changed("raft-branches", |run| run["cards"] = cards);
    for format in ["run 5", "run 6"] {
        let (status, report) = report(&text.replacen("run 2", format, 1));
        assert_eq!((status, &report["saved"]["differs"]), (Some(0), &json!(false)));
    }
}

#[test]
fn a_damaged_file_is_refused_with_the_cause() {
    let text = read("0.2.0/records/raft-fig-8.txt");
    for (damaged, cause) in [
        (text[..text.len() - 9].to_owned(), "it is incomplete"),
        (text.replace("raft", "rift"), "its checksum does not match"),
        (text.replacen("run 2", "run 7", 1), "needs a newer version"),
        (text.replacen("run 2", "run two", 1), "its first line is damaged"),
        (changed("raft-fig-8", |run| run["frame"] = json!(-1)), "it is malformed"),
        (changed("raft-fig-8", |run| run["branches"][0]["frames"] = json!(100_001)), "the limit is 100000"),
    ] {
        let (status, output) = call(&["run", "-"], &damaged);
        assert!(status == Some(2) && output.contains(cause), "{cause}: {output}");
    }
}

#[test]
fn a_saved_run_is_exported_as_itf() {
    let itf = Path::new(env!("CARGO_TARGET_TMPDIR")).join("saved-run.itf.json");
    let (status, output) = call(&["run", "--itf", &itf.to_string_lossy(), "-"], &read("0.2.0/records/raft-fig-8.txt"));
    assert!(status == Some(0) && output.ends_with(": 167 states\n"), "{output}");
}
