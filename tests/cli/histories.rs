//! Histories as JSON, and histories in which there is little or nothing to check.

use super::{call, call_with, errors, folder, out};

fn on_text(command: &str, text: &str) -> (Option<i32>, String) {
    let output = call_with(&[command, "-"], text);
    (output.status.code(), out(&output) + &errors(&output))
}

/// A write of one value and a later read of another, as JSON objects.
fn entries(written: &str, read: &str) -> Vec<String> {
    let entries = [
        (0, "invoke", "write", written),
        (0, "ok", "write", written),
        (1, "invoke", "read", "null"),
        (1, "ok", "read", read),
    ];
    let object = |(process, kind, f, value)| {
        format!(r#"{{"type": "{kind}", "f": "{f}", "value": {value}, "process": {process}}}"#)
    };
    entries.map(object).to_vec()
}

#[test]
fn a_history_as_json_is_checked_in_any_layout() {
    let fault = r#"{"process": "nemesis", "type": "info", "f": "start", "value": {"a": [1e999]}}"#;
    for (read, status, verdict) in [("1", 0, ": linearizable, 2 operations\n1 "), ("2", 1, "not linearizable")] {
        let entries = entries("1", read);
        let lines = entries.join("\n");
        for text in [
            format!("[{}]", entries.join(",")),
            format!("\u{feff}[\r\n{}\r\n]", entries.join(",\r\n")),
            format!("{fault}\n{lines}\n"),
            format!("It fails:\n\n```json\n{lines}\n```\n"),
            lines.replace(", ", ",\n  "),
            lines.replace(": \"", ": \":"),
            lines.replace("\"process\": ", "\"process\": \"c").replace('}', "\"}"),
        ] {
            let (actual, report) = on_text("linearizability", &text);
            assert!(actual == Some(status) && report.contains(verdict), "{text}: {report}");
            assert_eq!(on_text("trace", &text).0, Some(status), "{text}");
            assert!(on_text("run", &text).1.contains("consensus-lab linearizability"), "{text}");
        }
    }
    assert!(on_text("linearizability", &entries("1", "2").join("\n\n")).1.contains("the answer of line 7"));
}

#[test]
fn json_values_compare_by_their_meaning() {
    for (written, read, status) in [
        (r#""é/""#, r#""\u00e9\/""#, 0),
        (r#"{"a": 1, "b": [null]}"#, r#"{"b":[null],"a":1}"#, 0),
        ("1", r#""1""#, 1),
        ("9007199254740993", "9007199254740992", 1),
    ] {
        let (actual, report) = on_text("linearizability", &entries(written, read).join("\n"));
        assert_eq!(actual, Some(status), "{written} {read}: {report}");
    }
}

#[test]
fn invalid_json_is_refused_with_its_cause_and_no_command_sends_it_to_another_in_vain() {
    let lines = entries("1", "1").join("\n");
    for (text, cause) in [
        (&lines[..lines.len() - 5], "Line 4: invalid JSON: the text is cut off"),
        (&lines.replace("\"ok\"", "\"done\""), "Line 2: unknown type “done”"),
        (&lines.replace("write", "txn"), "Line 1: the operation :txn is not supported"),
        (&lines.replace(": 1,", &format!(": {}{},", "[".repeat(999), "]".repeat(999))), "nested too deeply"),
        ("{\"history\": []}", "an object with “process”, “type” and “f”"),
        ("[]", "No operation found"),
    ] {
        let (status, report) = on_text("linearizability", text);
        assert!(status == Some(2) && report.contains(cause), "{text}: {report}");
        assert!(!on_text("run", text).1.contains("This is a trace"), "{text}");
    }
}

#[test]
fn a_folder_is_searched_for_histories_as_json() {
    let folder = folder(
        "json-histories",
        &[
            ("a.jsonl", &entries("1", "2").join("\n")),
            ("damaged.json", "{\"type\": \"invoke\", \"f\": wr"),
            ("results.json", "{\"valid\": 1}"),
        ],
    );
    let text = out(&call(&["linearizability", &folder.to_string_lossy()]));
    assert!(text.ends_with("\n0 linearizable, 1 not, 1 not judged\n"), "{text}");
}

#[test]
fn a_history_with_only_faults_is_refused_as_such() {
    for text in [
        "{:process :nemesis, :type :info, :f :start, :value nil}\n",
        "[{:type :info, :f :start, :process :nemesis}]",
        ":nemesis\t:info\t:start\tnil\n",
        "INFO  jepsen.util - :nemesis\t:info\t:start\tnil\n",
        r#"[{"process": "nemesis", "type": "info", "f": "start"}]"#,
    ] {
        for command in ["linearizability", "trace"] {
            let (status, report) = on_text(command, text);
            assert!(status == Some(2) && report.contains("has only faults"), "{command} {text}: {report}");
        }
    }
}

#[test]
fn a_history_that_could_not_have_failed_is_undecided() {
    for (write, read, why) in [
        (":fail", ":fail", "No operation succeeded"),
        (":info", ":info", "No operation succeeded"),
        (":ok", ":fail", "No read or compare-and-set succeeded"),
        (":fail", ":ok", "No update took effect"),
    ] {
        let text = format!("0 :invoke :write 1\n0 {write} :write 1\n1 :invoke :read nil\n1 {read} :read nil\n");
        for command in ["linearizability", "trace"] {
            let (status, report) = on_text(command, &text);
            assert!(status == Some(1) && report.contains(why), "{command} {text}: {report}");
        }
    }
}

/// A write and then a read, as JSON and as EDN. Each entry has further fields, written as `name=value`.
fn with_fields(fields: [&str; 4]) -> [String; 2] {
    let mut json = String::new();
    let mut edn = String::new();
    for ((kind, f), fields) in
        [("invoke", "write"), ("ok", "write"), ("invoke", "read"), ("ok", "read")].into_iter().zip(fields)
    {
        json += &format!(r#"{{"process": 0, "type": "{kind}", "f": "{f}""#);
        edn += &format!("{{:process 0 :type :{kind} :f :{f}");
        for (name, value) in fields.split(' ').filter_map(|field| field.split_once('=')) {
            json += &format!(r#", "{name}": {value}"#);
            edn += &format!(" :{name} {}", value.replace("null", "nil"));
        }
        json += "}\n";
        edn += "}\n";
    }
    [json, edn]
}

#[test]
fn missing_values_and_contradicting_times_are_reported() {
    for (fields, status, part) in [
        (["input=1", "", "", "output=2"], 2, "write has the field “value”"),
        (["value=1", "", "", "output=1"], 1, "Line 4 has no field “value”"),
        (["value=null", "", "", "value=null output=2"], 1, "Every write writes the initial value"),
        (["value=1 time=30", "time=40", "time=9", "value=1 time=20"], 1, "“time”, line 3 comes before line 2"),
        (["value=1 index=0", "index=2", "index=1", "value=null index=3"], 1, "“index”, line 3 comes before line 2"),
        (["value=1", "time=\"10:00:01.5Z\"", "time=\"10:00:01Z\"", "value=1"], 1, "line 3 comes before line 2"),
        (["value=1", "value=2", "", "value=1"], 2, "completes :write 2, but it invoked :write 1 in line 1"),
    ] {
        for text in with_fields(fields) {
            for command in ["linearizability", "trace"] {
                let (actual, report) = on_text(command, &text);
                assert!(actual == Some(status) && report.contains(part), "{text}{report}");
            }
        }
    }
    for text in with_fields(["value=1 time=9", "time=10", "time=10", "value=null time=11"]) {
        assert!(!on_text("linearizability", &text).1.contains("comes before"), "{text}");
    }
}
