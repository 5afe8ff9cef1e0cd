//! Runs the command line as a subprocess and checks its output and exit status.
#![cfg(not(target_arch = "wasm32"))]

mod authoring;
#[path = "../support/built_in.rs"]
mod built_in;
mod causes;
mod explanations;
mod figures;
mod frames;
mod health;
mod histories;
mod inputs;
mod invariants;
mod language;
mod lessons;
mod linearizable;
mod ordinary_js;
mod other_files;
mod outcomes;
mod output_file;
mod planted;
mod plugins;
mod progress;
mod random_histories;
mod reach;
mod recovery;
mod saved_runs;
mod source_lines;
mod stalls;
mod steps;
mod system_model;
mod test_command;
mod tlc;
mod traces;
mod undecided;
mod verdicts;
mod walks;
mod wildcards;
mod workload_defaults;
mod workloads;
mod wrong_answers;

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

const GOOD: &str = "\
title    Two nodes
protocol watercraft
nodes    b c
seed     1
run      3s
expect   host everyone is b
verdict  holds
";

/// Creates a folder with scenario files for one test.
fn folder(test: &str, files: &[(&str, &str)]) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("cli").join(test);
    fs::create_dir_all(&folder).expect("the folder can be created");
    for (name, text) in files {
        fs::write(folder.join(name), text).expect("the file can be written");
    }
    folder
}

fn call(args: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_consensus-lab")).args(args).output().expect("the program starts")
}

/// Runs the program in a folder, with arguments that are separated by spaces.
fn call_in(folder: &Path, args: &str) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_consensus-lab"));
    command.current_dir(folder).args(args.split(' ')).output().expect("the program starts")
}

fn out(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).expect("the output is UTF-8")
}

fn errors(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).expect("the output is UTF-8")
}

#[test]
fn a_run_that_ends_as_declared_passes() {
    let folder = folder("passes", &[("good.txt", GOOD), ("notes.md", "no scenario")]);
    let output = call(&["run", &folder.to_string_lossy()]);
    assert_eq!(output.status.code(), Some(0));
    assert!(out(&output).contains("good.txt: ✅ holds"), "{}", out(&output));
    assert!(out(&output).ends_with("\n1 passed, 0 failed\n"), "{}", out(&output));
}

#[test]
fn names_are_unicode_normalized() {
    let script = GOOD.replace("nodes    b c", "nodes    Ai\u{308}cha c").replace("is b", "is A\u{ef}cha");
    assert_eq!(call_with(&["run", "-"], &script).status.code(), Some(0));
}

#[test]
fn a_run_that_ends_otherwise_fails_and_says_why() {
    let broken = GOOD.replace("is b", "is c");
    let wrong = GOOD.replace("nodes", "noeds");
    let folder = folder("fails", &[("1.txt", GOOD), ("2.txt", &broken), ("3.txt", &wrong)]);
    let output = call(&["run", &folder.join("1.txt").to_string_lossy(), &folder.join("2.txt").to_string_lossy()]);
    assert_eq!(output.status.code(), Some(1), "a scenario failed");
    let output = call(&["run", &folder.to_string_lossy()]);
    assert_eq!(output.status.code(), Some(2), "a script has an error");
    let out = out(&output);
    assert!(out.contains("2.txt: declared to hold, but broken: line 6, “host everyone is c”, at frame"), "{out}");
    assert!(out.contains("3.txt: Line 3, column 1: No line starts with “noeds”"), "{out}");
    assert!(out.contains("\nINVALID  ") && out.ends_with("\n1 passed, 1 failed, 1 invalid\n"), "{out}");
}

/// Runs the program with a text as its standard input.
fn call_with(args: &[&str], input: &str) -> Output {
    let mut child = Command::new(env!("CARGO_BIN_EXE_consensus-lab"))
        .args(args)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");
    // The program may close the pipe before it has read everything.
    let _ = child.stdin.take().expect("the stream is piped").write_all(input.as_bytes());
    child.wait_with_output().expect("the program exits")
}

#[test]
fn a_script_comes_from_the_standard_input() {
    let output = call_with(&["run", "-"], GOOD);
    assert_eq!((output.status.code(), out(&output).contains("passed  -: ✅ holds")), (Some(0), true));
    let output = call_with(&["run", "-"], &"x".repeat(1 << 20));
    assert_eq!(output.status.code(), Some(2));
    assert!(out(&output).contains("The script is too long"), "{}", out(&output));
}

#[test]
fn without_a_seed_two_calls_print_the_same() {
    let script = GOOD.replace("seed     1\n", "");
    let (one, other) = (call_with(&["run", "-"], &script), call_with(&["run", "-"], &script));
    assert!(out(&one).contains(", seed 1)"), "{}", out(&one));
    assert_eq!(out(&one), out(&other));
}

#[test]
fn json_output_has_one_object_per_scenario_and_a_final_total() {
    let broken = GOOD.replace("is b", "is c");
    let wrong = GOOD.replace("nodes", "noeds");
    let folder = folder("json", &[("1.txt", GOOD), ("2.txt", &broken), ("3.txt", &wrong)]);
    let output = call(&["run", "--json", &folder.to_string_lossy()]);
    assert_eq!(output.status.code(), Some(2));
    let lines: Vec<serde_json::Value> =
        out(&output).lines().map(|line| serde_json::from_str(line).expect("a JSON object")).collect();
    let [good, broken, wrong, total] = lines.as_slice() else { panic!("{lines:?}") };
    assert!(lines.iter().all(|line| line["version"] == 2), "{lines:?}");
    assert_eq!((&good["passed"], &good["protocol"], &good["seed"]), (&true.into(), &"watercraft".into(), &"1".into()));
    assert_eq!(broken["passed"], false);
    assert_eq!(
        (&broken["assertions"]["status"], &broken["assertions"]["expectations"][0]["line"]),
        (&"broken".into(), &6.into())
    );
    assert_eq!((&wrong["error"]["line"], &wrong["error"]["nearest"]), (&3.into(), &"nodes".into()));
    assert_eq!((&total["kind"], &total["passed"], &total["failed"]), (&"total".into(), &1.into(), &1.into()));
    assert_eq!(total["undecided"], 1, "the invalid script was not judged");
}

#[test]
fn a_junit_report_has_one_case_per_file() {
    let broken = GOOD.replace("is b", "is c").replace("Two nodes", "<&\">");
    let folder = folder("junit", &[("1.txt", GOOD), ("2.txt", &broken), ("3.txt", "nonsense<more>&\u{1}\u{ffff}\n")]);
    let report = folder.join("report.xml");
    let files: Vec<String> =
        ["1.txt", "2.txt", "3.txt"].map(|name| folder.join(name).to_string_lossy().into_owned()).to_vec();
    let args = ["run", "--junit", &report.to_string_lossy(), &files[0], &files[1], &files[2]].map(str::to_owned);
    let output = call(&args.each_ref().map(String::as_str));
    assert_eq!(output.status.code(), Some(2));
    let xml = fs::read_to_string(&report).expect("the file was written");
    assert!(xml.contains("tests=\"3\" skipped=\"0\" failures=\"1\" errors=\"1\""), "{xml}");
    assert_eq!(xml.matches("<testcase ").count(), 3, "{xml}");
    assert!(xml.contains("<failure message=\"declared to hold, but broken: line 6, “host everyone is c”"), "{xml}");
    assert!(xml.contains("No line starts with “nonsense&lt;more&gt;&amp;"), "{xml}");
    assert!(!xml.contains(['\u{1}', '\u{ffff}']), "XML forbids these characters: {xml}");
    assert!(!xml.contains("<more>"), "script text must be escaped: {xml}");
}

#[test]
fn tables_show_old_and_new_values() {
    let folder = folder("tables", &[("good.txt", GOOD)]);
    let output = call(&["run", "--tables", &folder.join("good.txt").to_string_lossy()]);
    let out = out(&output);
    assert!(out.starts_with("Two nodes\n\nframe 1  0s  action\nb comes online. It starts a new group.\n"), "{out}");
    assert!(out.contains("  b  joining → host"), "{out}");
}

#[test]
fn tables_show_the_rows_of_sheets_that_changed() {
    let script = "title Blocks\nprotocol itchain\nnodes b c d e\nseed 1\nat 2s tx mint alice 5 to b\nat 6s tamper 1 transaction at c\nat 7s leave e\nrun 8s\n";
    let folder = folder("sheets", &[("blocks.txt", script)]);
    let out = out(&call(&["run", "--tables", &folder.join("blocks.txt").to_string_lossy()]));
    // A node's new block, a changed cell, and the rows of a node that leaves.
    let rows: Vec<Vec<&str>> = out.lines().map(|line| line.split_whitespace().collect()).collect();
    let heads = ["Blocks:", "Height", "Seal", "Previous", "Check"];
    assert!(rows.iter().any(|row| row.starts_with(&heads)), "{out}");
    assert_eq!(rows.iter().filter(|row| row.starts_with(&["c", "+", "1"])).count(), 1, "{out}");
    assert!(out.lines().any(|line| line.trim_start().starts_with("c ") && line.contains("✓ → txSeal")), "{out}");
    assert_eq!(rows.iter().filter(|row| row.starts_with(&["e", "-"])).count(), 2, "{out}");
}

#[test]
fn other_rules_and_seeds_can_be_tried() {
    let folder = folder("others", &[("good.txt", GOOD)]);
    let file = folder.join("good.txt");
    let file = file.to_string_lossy();
    let output = call(&["run", "--rules", "none", "--seed", "7", &file]);
    assert_eq!(output.status.code(), Some(1));
    assert!(out(&output).contains(", seed 7)"), "{}", out(&output));
    let output = call(&["run", "--rules", "-redail", &file]);
    assert!(out(&output).contains("Did you mean “redial”?"), "{}", out(&output));
}

#[test]
fn a_script_runs_over_the_requested_transport() {
    // Sockets perform a handshake, and their rules exist only with that transport.
    let over = format!("{GOOD}expect count HELLO b -> any is at least 1\n");
    let folder = folder("transport", &[("good.txt", GOOD), ("over.txt", &over)]);
    let run =
        |args: &[&str], file: &str| out(&call(&[&["run"], args, &[&*folder.join(file).to_string_lossy()]].concat()));
    let sockets = ["--transport", "sockets"];
    assert!(run(&sockets, "good.txt").contains("✅ holds"));
    assert!(run(&sockets, "over.txt").contains("✅ holds"));
    assert!(run(&[], "over.txt").contains("There is no message “HELLO” to count"), "{}", run(&[], "over.txt"));
    assert!(run(&["--transport", "direct"], "good.txt").contains("✅ holds"));
    assert!(run(&["--rules", "-keep_open"], "good.txt").contains("There is no rule “keep_open”"));
    assert!(run(&["--rules", "none -keep_open", "--transport", "sockets"], "good.txt").contains(" frames"));
}

#[test]
fn a_usage_error_is_distinguished_from_a_failure() {
    let empty = folder("empty", &[]);
    let empty = empty.to_string_lossy();
    for (args, message) in [
        (&[][..], "Usage: consensus-lab <COMMAND>"),
        (&["rum"], "unrecognized subcommand 'rum'"),
        (&["run"], "required arguments were not provided"),
        (&["run", "--tabels", "x"], "a similar argument exists: '--tables'"),
        (&["run", "--transport", "sokets", "x"], "[possible values: direct, sockets]"),
        (&["run", "--seed", "-1", "x"], "expected a whole number"),
        (&["run", "--json", "--tables", "x"], "cannot be used with"),
        (&["run", "--itf", "out", "x", "y"], "exactly one script"),
        (&["run", ""], "a value is required"),
        (&["run", "--junit", "no/such/folder/report.xml", "-"], "report.xml cannot be written"),
        (&["run", "no/such/file.txt"], "no/such/file.txt cannot be read"),
        (&["run", &empty], "There is no .txt file in"),
        (&["rules", "raff"], "There is no protocol “raff”"),
    ] {
        let output = call(args);
        assert_eq!(output.status.code(), Some(2), "{args:?}");
        assert!(errors(&output).contains(message), "{args:?}: {}", errors(&output));
        assert_eq!(out(&output), "", "{args:?}");
    }
}

#[test]
fn the_last_of_two_competing_options_wins() {
    assert!(out(&call_with(&["run", "--seed", "3", "--seed=7", "-"], GOOD)).contains(", seed 7)"));
    assert_eq!(figure("--frames 3,5 --at 7", GOOD), figure("--at 7", GOOD));
}

#[test]
fn help_version_and_rules_are_printed() {
    let help = out(&call(&["--help"]));
    let commands = "serve render run new test find swarm go rules lint linearizability trace mdbook copy compress";
    let listed =
        help.lines().filter_map(|line| line.strip_prefix("  ")?.split(' ').next()).filter(|it| !it.starts_with('-'));
    assert_eq!(Vec::from_iter(listed).join(" "), commands);
    for command in commands.split(' ') {
        assert!(help.contains(&format!("\n  {command} ")), "{help}");
        let output = call(&[command, "--help"]);
        assert_eq!(output.status.code(), Some(0), "{command}: {}", errors(&output));
        assert!(out(&output).contains(&format!("Usage: consensus-lab {command}")), "{}", out(&output));
    }
    assert_eq!(out(&call(&["run", "-V"])), out(&call(&["--version"])));
    assert_eq!(out(&call(&["--version"])), format!("consensus-lab {}\n", env!("CARGO_PKG_VERSION")));
    assert!(out(&call(&["rules"])).contains("redial (on)"));
    assert!(out(&call(&["rules", "watercraft"])).starts_with("watercraft – "));
}

/// The counterexample is a scenario that fails without the rule and holds with it.
#[test]
fn a_counterexample_is_a_scenario_that_the_rule_fixes() {
    let output = call(&["find", "--protocol", "raft", "--off", "vote_once", "--from", "paper", "--timers", "2"]);
    let script = out(&output);
    assert_eq!(output.status.code(), Some(0), "{}", errors(&output));
    let summary = script.lines().next().unwrap_or_default();
    assert!(summary.contains("other rules off, election_safety is violated after 6 steps. This is the"), "{script}");
    assert!(script.contains("\nrules      ladder paper -vote_once\n"), "{script}");
    assert!(script.contains("\ntitle      Without vote_once: election_safety breaks\n"), "{script}");
    assert_eq!(script.lines().filter(|line| line.starts_with("at ")).count(), 6, "{script}");
    let played = out(&call_with(&["run", "-"], &script));
    assert!(played.contains("broken, as declared; ✅ with vote_once on"), "{played}");
    let output =
        call(&["find", "--json", "--protocol", "raft", "--off", "vote_once", "--timers", "1", "--events", "0"]);
    assert_eq!(output.status.code(), Some(1), "one timeout causes no violation");
    let line: serde_json::Value = serde_json::from_str(&out(&output)).expect("it is JSON");
    assert_eq!((&line["kind"], &line["ending"], &line["version"]), (&"find".into(), &"none".into(), &2.into()));
    assert!(line["start"]["script"].as_str().is_some_and(|script| script.contains("nodes      a b c\n")), "{line}");
    assert_eq!(line["bounds"]["budgets"][0], serde_json::json!(["timers", 1]));
    assert_eq!(line["bounds"]["properties"][0], "election_safety");
}

#[test]
fn a_script_says_what_a_search_finds() {
    let script = |rules: &str, ask: &str| {
        format!("protocol raft\nnodes a b c\nspacing 0ms\nrules ladder paper {rules}\nrun 0ms\ncheck {ask}\n")
    };
    let right = script("-vote_once", "property election_safety timers 2\nexpect shortest 6");
    let wrong = script("-vote_once", "property election_safety timers 2\nexpect none");
    let none = script("", "timers 1\nexpect none");
    let folder = folder("check", &[("1.txt", &right), ("2.txt", &wrong), ("3.txt", &none)]);
    let output = call(&["find", "--check", &folder.to_string_lossy()]);
    let text = out(&output);
    assert_eq!(output.status.code(), Some(1), "{text}");
    assert!(text.contains("2.txt: expected none: election_safety is violated after 6 steps"), "{text}");
    assert!(text.ends_with("\n2 passed, 1 failed\n"), "{text}");
    fs::write(folder.join("2.txt"), script("", "timer 2")).expect("the file can be written");
    let output = call(&["find", "--check", "--json", &folder.to_string_lossy()]);
    assert_eq!(output.status.code(), Some(2), "a script has an error");
    assert!(out(&output).contains("Did you mean “timers”?"), "{}", out(&output));
}

/// An interrupted search reports what it has proved so far.
#[cfg(target_os = "linux")]
#[test]
fn an_interrupted_search_says_what_it_has_proved() {
    interrupt_a_search("-INT", 2);
    interrupt_a_search("-TERM", 15);
}

#[test]
fn a_search_stops_at_its_time_limit() {
    let output = call(&["find", "--json", "--protocol", "raft", "--timers", "9", "--time-limit", "200ms"]);
    let line: serde_json::Value = serde_json::from_str(&out(&output)).expect("it is JSON");
    assert_eq!((output.status.code(), &line["stopped"]), (Some(1), &"time limit".into()));
    assert_eq!(errors(&output), "", "progress is shown only on a terminal");
}

#[test]
fn counterexamples_measures_a_rule_without_one_and_keeps_other_rows() {
    let scenario = include_str!("../scenarios/raft/r-batching.txt");
    let table = include_str!("../../docs/counterexamples/raft.md");
    let rows = include_str!("../../docs/counterexamples/raft.json");
    let folder = folder("counterexamples", &[("slow.txt", scenario), ("raft.md", table), ("raft.json", rows)]);
    let path = folder.to_string_lossy();
    let limits = ["--states", "0", "--moves", "0", "--events", "0"];
    let output = call(
        &[
            &["find", "--protocol", "raft", "--only", "batching", "--scenarios", &path, "--each-rule", &path],
            &limits[..],
        ]
        .concat(),
    );
    assert_eq!(output.status.code(), Some(0), "{}", errors(&output));
    let table = fs::read_to_string(folder.join("raft.md")).expect("the table is written");
    let row = table.lines().find(|row| row.starts_with("| [`batching`](slow.txt) |")).expect("the scenario is linked");
    assert!(row.contains(" messages instead of "), "{row}");
    assert!(table.contains("| [`vote_once`](raft/vote_once.txt) |"), "{table}");
    let rows = fs::read_to_string(folder.join("raft.json")).expect("the rows are written");
    let rows: serde_json::Value = serde_json::from_str(&rows).expect("the rows are JSON");
    assert_eq!([&rows["batching"]["file"], &rows["vote_once"]["file"]], ["slow.txt", "raft/vote_once.txt"]);
    assert!(rows["batching"]["messages"][0].as_u64() > rows["batching"]["messages"][1].as_u64(), "{rows}");
}

#[test]
fn counterexamples_tries_more_seeds_and_keeps_a_shorter_one_while_it_fails() {
    let script = include_str!("../../docs/counterexamples/watercraft/merge_registers.txt");
    let table = include_str!("../../docs/counterexamples/watercraft.md");
    let search = |script: &str, limits: &str| {
        let folder = folder("kept-rows", &[("watercraft.md", table)]);
        fs::create_dir_all(folder.join("watercraft")).expect("the folder is created");
        fs::write(folder.join("watercraft/merge_registers.txt"), script).expect("the script is written");
        let command =
            format!("find --protocol watercraft --only merge_registers --states 0 --moves 0 {limits} --each-rule");
        let output = call(&[command.split(' ').collect(), vec![&*folder.to_string_lossy()]].concat());
        assert_eq!(output.status.code(), Some(0), "{}", errors(&output));
        fs::read_to_string(folder.join("watercraft.md")).expect("the table is written")
    };
    assert_eq!(search(script, "--events 0"), table);
    assert!(
        !search(&script.replace("-merge_registers", "+merge_registers"), "--events 0").contains("merge_registers.txt")
    );
    assert!(search(script, "--events 10000 --seeds 50").contains("(random runs with seed "));
}

#[cfg(target_os = "linux")]
fn interrupt_a_search(signal: &str, number: u32) {
    let args = ["find", "--protocol", "raft", "--timers", "9", "--crashes", "3", "--restarts", "3"];
    let child = Command::new(env!("CARGO_BIN_EXE_consensus-lab")).args(args).stdout(Stdio::piped()).spawn();
    let child = child.expect("the program starts");
    let status = format!("/proc/{}/status", child.id());
    let is_ready = || {
        let status = fs::read_to_string(&status).expect("the program runs");
        let caught = status.lines().find_map(|line| line.strip_prefix("SigCgt:\t"));
        caught.and_then(|bits| u64::from_str_radix(bits, 16).ok()).is_some_and(|bits| bits >> (number - 1) & 1 == 1)
    };
    while !is_ready() {
        std::thread::yield_now();
    }
    let killed =
        Command::new("kill").args([signal, &child.id().to_string()]).status().expect("the kill command is available");
    assert!(killed.success());
    let output = child.wait_with_output().expect("the program exits");
    assert_eq!(output.status.code(), Some(1));
    assert!(out(&output).contains("# Stopped: interrupted."), "{}", out(&output));
}

/// The shortest run that reaches a goal, given as an expectation.
#[test]
fn a_search_finds_a_run_that_reaches_a_goal() {
    let reach = ["--reach", "role c is leader", "--reach", "term c is 2"];
    let output = call(&[&["find", "--protocol", "raft", "--timers", "3"], &reach[..]].concat());
    let script = out(&output);
    assert_eq!(output.status.code(), Some(0), "{script}{}", errors(&output));
    assert!(script.starts_with("# With 15 other rules off, the condition is reached after "), "{script}");
    assert!(script.contains("\nexpect     role c is leader\nexpect     term c is 2\nverdict    holds\n"), "{script}");
    assert!(out(&call_with(&["run", "-"], &script)).starts_with("passed  -: ✅ holds"), "{script}");
    let output = call(&["find", "--protocol", "raft", "--timers", "1", "--reach", "term c is 2"]);
    assert_eq!(output.status.code(), Some(1), "one timeout starts one term");
    assert!(
        out(&output).starts_with("# No run reaches the condition within the bounds, on a cluster of"),
        "{}",
        out(&output)
    );
}

#[test]
fn a_figure_is_deterministic_and_can_be_checked() {
    let folder = folder("figure", &[("good.txt", GOOD)]);
    let (script, kept) = (folder.join("good.txt"), folder.join("kept.svg"));
    let (script, kept) = (script.to_string_lossy(), kept.to_string_lossy());
    for form in ["html", "markdown", "svg", "json"] {
        let output = call(&["render", "--at", "end", "--as", form, &script]);
        assert_eq!(output.status.code(), Some(0), "{}", errors(&output));
        assert!(out(&output).contains("Two nodes"), "{}", out(&output));
        assert_eq!(out(&output), out(&call(&["render", "--at", "end", "--as", form, &script])));
    }
    let drawing = out(&call(&["render", "--at", "end", "--as", "svg", &script]));
    fs::write(&*kept, &drawing).expect("the file can be written");
    let check = ["render", "--at", "end", "--as", "svg", "--check", &kept, &script];
    assert_eq!(call(&check).status.code(), Some(0));
    fs::write(&*kept, drawing.replace("host", "guest")).expect("the file can be written");
    let output = call(&check);
    assert_eq!((output.status.code(), out(&output).as_str()), (Some(1), ""));
    assert!(errors(&output).contains("render it again"), "{}", errors(&output));
}

#[test]
fn a_run_is_replayed_from_its_itf_metadata() {
    let file = folder("again", &[]).join("run.itf.json");
    let written = |script: &str, seed: &str| {
        let output = call_with(&["run", "--seed", seed, "--itf", &file.to_string_lossy(), "-"], script);
        assert_eq!(output.status.code(), Some(0), "{}", errors(&output));
        fs::read_to_string(&file).expect("the file was written")
    };
    let text = written("title \"One\"\nprotocol raft\nnodes a b\nrun 3s\n", "7");
    let json: serde_json::Value = serde_json::from_str(&text).expect("it is JSON");
    let field = |name: &str| json["#meta"]["lab"][name].as_str().expect("the metadata has this field");
    assert_eq!((field("version"), field("seed")), (env!("CARGO_PKG_VERSION"), "7"));
    assert_eq!(written(field("script"), field("seed")), text);
}

#[test]
fn an_itf_export_is_played_with_its_seed_and_in_the_current_words() {
    let script = "protocol itchain\nnodes A\nseed 3\nrun 1s\nexpect flaws A is nothing\n";
    let export = serde_json::json!({ "#meta": { "lab": { "script": script, "seed": "7" } }, "vars": [], "states": [] });
    let output = call_with(&["run", "--json", "-"], &export.to_string());
    assert!(output.status.success() && out(&output).contains(r#""seed":"7""#), "{}", out(&output));
    assert!(out(&call_with(&["run", "-"], script)).contains("Did you mean “errors”?"));
}

/// The output of `render` for a script.
fn figure(options: &str, script: &str) -> String {
    let args: Vec<&str> = ["render"].into_iter().chain(options.split(' ')).chain(["-"]).collect();
    let output = call_with(&args, script);
    assert_eq!(output.status.code(), Some(0), "{options}: {}", errors(&output));
    out(&output)
}

#[test]
fn the_element_of_a_sequence_steps_through_its_frames() {
    let html = figure("--frames 7,3,5,7", GOOD);
    assert!(html.contains("<consensus-lab frame=\"3\" ") && html.contains(" frames=\"3,5,7\""), "{html}");
    assert_eq!(html.matches("<table>").count(), 3);
    assert!(!figure("--at 3", GOOD).contains(" frames="));
}

#[test]
fn each_view_is_rendered_in_its_own_form() {
    let view_of = |text: &str| match [">Role</text>", " r=\"17\"", "font-size=\"1\""].map(|sign| text.contains(sign)) {
        [true, true, false] => "card",
        [true, false, false] => "table",
        [false, true, false] => "picture",
        [false, false, true] => "space-time",
        _ => panic!("{text}"),
    };
    for view in ["table", "picture", "space-time"] {
        for form in ["html", "svg"] {
            assert_eq!(view_of(&figure(&format!("--at end --as {form} --view {view}"), GOOD)), view, "{form}");
        }
        let cards = figure(&format!("--frames 3,5,7 --as svg --view {view}"), GOOD);
        assert_eq!((view_of(&cards), cards.matches("<svg").count()), (view, 1));
        assert_eq!(cards.matches("rx=\"12\" fill=\"#fff\"").count(), 3, "{cards}");
        assert!(["3", "5", "7"].iter().all(|frame| cards.contains(&format!("frame {frame} of "))), "{cards}");
    }
    for form in ["html", "svg"] {
        assert_eq!(view_of(&figure(&format!("--at end --as {form}"), GOOD)), "card");
    }
    assert!(figure("--at end --as markdown --view table", GOOD).contains("| Node | Role |"));
}

#[test]
fn a_script_is_rendered_failing_and_fixed_and_the_prose_must_agree() {
    let script = include_str!("../scenarios/raft/a-s20-same-length.txt");
    let folder = folder("fixed", &[("script.txt", script), ("free.txt", "protocol raft\nnodes a\nrun 1s\n")]);
    let woven = |prose: &str, options: &str| {
        let text = format!("This run holds.\n~~~consensus-lab\n{GOOD}~~~\n{prose}\n~~~consensus-lab {options}\n~~~\n");
        fs::write(folder.join("text.md"), text).expect("the file can be written");
        let output = call(&["render", "--blocks", &folder.join("text.md").to_string_lossy()]);
        (output.status.code(), out(&output) + &errors(&output))
    };
    let (broken, fixed) = ("src=script.txt", "src=script.txt rules=+log_term_vote");
    let breaks = "This run breaks; with `log_term_vote` on it holds.";
    let holds = "”: This run holds.";
    for (prose, options, status, words) in [
        (breaks, broken, 0, "✗ broken, as declared"),
        ("This run\nbreaks; with log_term_vote on it holds.", broken, 0, "✗ broken, as declared"),
        ("This run is short.\n```\nThis run holds.\n```", broken, 0, "✗ broken, as declared"),
        ("This run holds.", fixed, 0, "ladder A9 +log_term_vote&#10;"),
        ("This run holds.", broken, 1, breaks),
        ("This run **holds**.", broken, 1, breaks),
        ("> This run\n> _holds_.", broken, 1, breaks),
        ("", "src=script.txt rules=,", 2, "expected rules like"),
        (&breaks.replace("log_term", "log_length"), broken, 1, "text.md:12: "),
        (&format!("{breaks} This run holds."), broken, 1, breaks),
        (breaks, fixed, 1, holds),
        ("This run holds.", "src=free.txt", 1, "has no verdict to claim"),
        ("", "src=free.txt rules=-pre_vote,-no_op", 0, "rules      -pre_vote -no_op&#10;"),
        ("", "src=script.txt rules=+batching", 1, "declared to hold, but broken"),
        ("", "src=script.txt rules=+log_trem_vote", 2, "Did you mean “log_term_vote”?"),
    ] {
        let found = woven(prose, options);
        assert!(found.0 == Some(status) && found.1.contains(words), "{prose} {options}: {found:?}");
    }
}

#[test]
fn the_text_around_a_block_is_not_normalised() {
    let text =
        figure("--blocks", &format!("Ai\u{308}cha\r\n\n> ```consensus-lab\n> {}```\n", GOOD.replace('\n', "\n> ")));
    assert!(text.starts_with("Ai\u{308}cha\r\n\n> <div"), "{text}");
}

#[test]
fn a_false_claim_gets_no_figure() {
    let broken = GOOD.replace("is b", "is c");
    let folder = folder("no-figure", &[("good.txt", GOOD), ("broken.txt", &broken)]);
    let path = |name: &str| folder.join(name).to_string_lossy().into_owned();
    let refused = [
        (vec!["render", "--at", "9999", "good.txt"], 1, "There is no frame 9999"),
        (vec!["render", "--at", "1min", "good.txt"], 1, "the run ends at 3s"),
        (vec!["render", "--at", "first-failure", "good.txt"], 1, "nothing fails"),
        (vec!["render", "broken.txt"], 1, "declared to hold, but broken"),
        (vec!["render", "--at", "soon", "good.txt"], 2, "Invalid moment “soon”"),
        (vec!["render", "--as", "markdown", "--view", "picture", "good.txt"], 2, "Markdown has tables only"),
        (vec!["render", "--as", "markdown", "--view", "space-time", "good.txt"], 2, "needs svg or html"),
        (vec!["render", "--as", "pdf", "good.txt"], 2, "[possible values: html, markdown, svg, json]"),
    ];
    for (mut args, status, words) in refused {
        let file = path(args.pop().expect("the file exists"));
        args.push(&file);
        let output = call(&args);
        assert_eq!((output.status.code(), out(&output).as_str()), (Some(status), ""), "{args:?}");
        assert!(errors(&output).contains(words), "{}", errors(&output));
    }
}

#[test]
fn an_mdbook_is_returned_with_its_figures() {
    let chapter = format!("# Hosts\n\n```consensus-lab at=end\n{GOOD}```\n");
    let book = |chapter: &str| {
        let chapter = serde_json::json!({ "Chapter": { "path": "hosts.md", "content": chapter, "sub_items": [] } });
        serde_json::json!([{ "root": "/", "config": { "book": { "src": "src" } } }, { "items": [chapter] }]).to_string()
    };
    let output = call_with(&["mdbook"], &book(&chapter));
    let found: serde_json::Value = serde_json::from_str(&out(&output)).expect("the output is a book");
    let content = found["items"][0]["Chapter"]["content"].as_str().expect("the chapter has a text");
    assert!(content.starts_with("# Hosts\n\n<div") && content.contains("<consensus-lab frame="), "{content}");
    let output = call_with(&["mdbook"], &book(&chapter.replace("is b", "is c")));
    assert_eq!((output.status.code(), out(&output).as_str()), (Some(1), ""));
    assert!(errors(&output).contains("src/hosts.md:3: declared to hold"), "{}", errors(&output));
    let output = call_with(&["mdbook"], &book(&chapter.replace("# Hosts", "This run breaks.")));
    assert_eq!((output.status.code(), out(&output).as_str()), (Some(1), ""));
    assert!(errors(&output).contains("one verdict before “Two nodes”: This run holds."), "{}", errors(&output));
    assert_eq!(call(&["mdbook", "supports", "html"]).status.code(), Some(0));
    assert_eq!(call(&["mdbook", "supports", "epub"]).status.code(), Some(1));
}

/// Merged shards give the same report as the whole search, and an incomplete set is rejected.
#[test]
fn shards_merge_into_one_report() {
    let sweep = ["swarm", "--json", "--protocol", "watercraft", "--transport", "direct", "--faults", "loss"];
    let print = |rest: &[&str]| out(&call(&[&sweep[..], rest].concat()));
    let whole = print(&["--seeds", "3", "--every-run"]);
    let part = |shard: &str| print(&["--seeds", "3", "--shard", shard]);
    let (one, two, other) = (part("1/2"), part("2/2"), print(&["--seeds", "2", "--shard", "2/2"]));
    let cut_off = &two[..two.len() / 2];
    let newer = two.replace("\"program\":\"", "\"program\":\"x");
    let older = two.replace("\"version\":2", "\"version\":1");
    let stopped = print(&["--seeds", "900000", "--time-limit", "1ms", "--shard", "2/2"]);
    let plain = print(&["--seeds", "1"]);
    let texts = [
        ("1", &*one),
        ("2", &two),
        ("plain", &plain),
        ("stopped", &stopped),
        ("other", &other),
        ("cut", cut_off),
        ("newer", &newer),
        ("older", &older),
    ];
    let folder = folder("merge", &texts);
    let merge = |names: &[&str]| {
        let paths: Vec<String> = names.iter().map(|name| folder.join(name).to_string_lossy().into_owned()).collect();
        let paths: Vec<&str> = paths.iter().map(String::as_str).collect();
        call(&[&["swarm", "--json", "--every-run", "--merge"], &paths[..]].concat())
    };
    let merged = merge(&["2", "1"]);
    assert_eq!((out(&merged), merged.status.code()), (whole, Some(0)), "{}", errors(&merged));
    for (names, expected) in [
        (&["1"][..], "Missing: 2/2."),
        (&["1", "1"], "Shard 1/2 is given twice"),
        (&["1", "cut"], "cut is truncated: it has no total line. Run this shard again."),
        (&["1", "newer"], "come from different builds of this program"),
        (&["1", "older"], "older comes from another version of this program"),
        (&["stopped"], "stopped was stopped before its last seed"),
        (&["plain"], "plain is no shard"),
        (&["1", "other"], "are shards of different searches"),
        (&[], "a value is required"),
    ] {
        let refused = merge(names);
        assert!(errors(&refused).contains(expected), "{names:?}: {}", errors(&refused));
        assert_eq!((refused.status.code(), out(&refused)), (Some(2), String::new()));
    }
}

#[test]
fn the_shards_of_random_runs_merge_with_their_failures() {
    let swarm = "swarm --protocol raft --transport direct --rules=-candidate --seeds 3 --no-shrink";
    let root = folder("random-shards", &[]);
    for number in 1..=2 {
        let output = call_in(&root, &format!("{swarm} --json --shard {number}/2"));
        fs::write(root.join(format!("{number}.json")), output.stdout).unwrap();
    }
    for format in ["", " --json", " --json --every-run"] {
        let whole = call_in(&root, &format!("{swarm}{format}"));
        assert_eq!(whole.status.code(), Some(1), "{}", errors(&whole));
        assert_eq!(call_in(&root, &format!("swarm{format} --merge 2.json 1.json")), whole);
    }
}

#[test]
fn options_that_a_search_would_ignore_are_refused() {
    let root = folder("ignored-options", &[("a.txt", GOOD)]);
    for (args, message) in [
        ("find a.txt a.txt", "Only --check takes several"),
        ("find --check", "required arguments"),
        ("find --check a.txt --timers 2", "cannot be used with"),
        ("find --protocol raft --only no_op", "--each-rule"),
        ("find --each-rule out --json", "cannot be used with"),
        ("swarm --faults loss --rules=-no_op", "takes no --rules"),
        ("swarm --seeds 3 --merge a.txt", "cannot be used with"),
    ] {
        let output = call_in(&root, args);
        assert!(output.status.code() == Some(2) && errors(&output).contains(message), "{args}: {}", errors(&output));
    }
}

#[test]
fn a_trace_of_another_tool_is_printed_state_by_state() {
    let output = call(&["trace", "tests/data/traces/token-lock.itf.json"]);
    assert_eq!(output.status.code(), Some(1), "it has no status");
    let text = out(&output);
    assert!(text.starts_with("Trace of TokenLock.tla\n"), "{text}");
    assert!(text.contains("jobs of queue becomes lint_OF_JOB test_OF_JOB;"), "{text}");
    assert!(text.contains("free → held\n"), "{text}");
    let etcd = fs::read_to_string("tests/data/traces/raft-election.ndjson").expect("the log exists");
    let forged = etcd.replacen("\"nid\":\"1\",\"state\":{\"term\":2", "\"nid\":\"1\",\"state\":{\"term\":0", 1);
    let output = call_with(&["trace", "-"], &forged);
    assert_eq!(output.status.code(), Some(1));
    assert!(out(&output).contains("✗ Terms grow  1 went from term 1 back to term 0 at line"), "{}", out(&output));
    let output = call_with(&["trace", "-"], "{\"vars\": [],\n \"states\": [1]}");
    assert_eq!((output.status.code(), out(&output).starts_with("-: Line 2, column 13: A state is")), (Some(2), true));
    assert_eq!(call_with(&["trace", "-"], GOOD).status.code(), Some(2));
}

#[test]
fn a_run_is_exported_for_other_tools() {
    let folder = folder("itf", &[("good.txt", GOOD)]);
    let (script, itf) = (folder.join("good.txt"), folder.join("run.itf.json"));
    let (script, itf) = (&*script.to_string_lossy(), &*itf.to_string_lossy());
    let output = call(&["run", "--itf", itf, script]);
    assert_eq!(output.status.code(), Some(0), "{}", errors(&output));
    let text = fs::read_to_string(itf).expect("the file was written");
    let json: serde_json::Value = serde_json::from_str(&text).expect("it is JSON");
    let states = json["states"].as_array().expect("the trace has states");
    assert!(out(&output).ends_with(&format!(": {} states\n", states.len())), "{}", out(&output));
    for state in states {
        for name in json["vars"].as_array().expect("the trace has variables") {
            assert!(!state[name.as_str().expect("a name")].is_null(), "{name}: {state}");
        }
    }
    assert_eq!(call(&["trace", itf]).status.code(), Some(0));
    assert_eq!(call(&["run", "--json", "--itf", itf, script]).status.code(), Some(2));
}
