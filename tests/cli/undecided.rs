//! A history or a trace that was not really judged does not pass.

use super::{call_with, out};

fn on_text(command: &str, text: &str) -> (Option<i32>, String) {
    let output = call_with(&[command, "-"], text);
    (output.status.code(), out(&output))
}

/// Both commands that judge a history end with this status, and say this.
#[track_caller]
fn assert_judged(history: &str, status: i32, words: &str) {
    for command in ["linearizability", "trace"] {
        let (got, text) = on_text(command, history);
        assert!(got == Some(status) && text.contains(words), "{command}: {text}");
        assert_eq!(text.contains('✓'), status == 0 && command == "trace", "{text}");
    }
}

/// An operation from `time` to ten units later.
fn operation(process: u32, function: &str, value: &str, outcome: &str, time: i32) -> String {
    let argument = if function == "read" { "nil" } else { value };
    let entry = |kind, value, time| {
        format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value}, :time {time}}}\n")
    };
    entry("invoke", argument, time) + &entry(outcome, value, time + 10)
}

#[test]
fn a_history_passes_only_if_its_file_and_its_times_agree_on_that() {
    let stale = operation(0, "read", "nil", "ok", 30) + &operation(1, "write", "1", "ok", -20);
    assert_judged(&stale, 1, "is linearizable only in the order of the file");
    let early = operation(0, "read", "1", "ok", 30) + &operation(1, "write", "1", "ok", 0);
    assert_judged(&early, 1, "is not linearizable only in the order of the file");
    let write = operation(0, "write", "1", "ok", 0);
    let reads = |value| operation(1, "read", value, "ok", 50) + &operation(2, "read", "1", "ok", 20);
    assert_judged(&(write.clone() + &reads("1")), 0, "ineariza");
    assert_judged(&(write + &reads("2")), 1, "no order explains");
}

#[test]
fn a_log_that_is_cut_inside_an_operation_is_undecided() {
    let lines = [
        "0\t:invoke\t:write\t1",
        "0\t:ok\t:write\t1",
        "1\t:invoke\t:read\tnil",
        "1\t:ok\t:read\t1",
        "2\t:invoke\t:read\tnil",
    ];
    for prefix in ["", "INFO  jepsen.util - "] {
        let log: String = lines.iter().map(|line| format!("{prefix}{line}\n")).collect();
        for cut in ["2", "2\t:o"] {
            assert_judged(&format!("{log}{prefix}{cut}"), 1, "cut off in line 6");
        }
        assert_judged(&format!("{log}{prefix}2\t:ok\t:read\t1\nEverything looks good!"), 0, "ineariza");
    }
}

#[test]
fn every_trace_of_a_file_counts() {
    let trace =
        |status: &str| format!(r##"{{"#meta": {{"status": "{status}"}}, "vars": ["x"], "states": [{{"x": 0}}]}}"##);
    for (statuses, status, words) in [
        (["ok", "violation", "ok"], 1, "This is number 2."),
        (["", "ok", "failed"], 1, "This is number 3."),
        (["ok", "ok", ""], 1, "Undecided."),
        (["ok", "ok", "ok"], 0, "This is number 1."),
    ] {
        let (got, text) = on_text("trace", &format!("[{}]", statuses.map(trace).join(",\n")));
        assert!(got == Some(status) && text.contains(words), "{statuses:?}: {text}");
    }
}
