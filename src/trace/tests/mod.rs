//! Tests of reading ITF traces and logs of etcd's raft.

use proptest::prelude::*;

use super::*;

mod formats;
mod invariants;
mod kept;

const ETCD: &str = include_str!("../../../tests/data/traces/raft-election.ndjson");

/// The cells of a row at a state, with their headings.
fn row(trace: &Trace, moment: usize, name: &str) -> String {
    let row = trace.rows.iter().position(|row| row == name).expect("the row exists");
    let cell = |(column, info): (usize, &TraceColumn)| {
        let shown = trace.cell(moment, row, column).filter(|shown| !shown.text.is_empty())?;
        Some(format!("{}={}", info.title, shown.text))
    };
    trace.columns.iter().enumerate().filter_map(cell).collect::<Vec<_>>().join(" | ")
}

fn itf(vars: &str, states: &str) -> Result<Trace, String> {
    read(&format!("{{\"vars\": [{vars}],\n\"states\": [{states}]}}")).map_err(|error| error.to_string())
}

#[test]
fn the_keys_that_variables_share_are_rows() {
    let trace = itf(
        r#""role", "term", "time""#,
        r##"{"role": {"#map": [["a", "follower"], ["b", "leader"]]}, "term": {"#map": [["b", 1], ["a", {"#bigint": "2"}]]}, "time": 0},
            {"role": {"#map": [["a", "leader"], ["b", "leader"]]}, "term": {"#map": [["b", 1], ["a", 2]]}, "time": 0}"##,
    )
    .expect("it is a trace");
    assert_eq!(trace.rows, ["a", "b", "world"]);
    assert_eq!(row(&trace, 0, "a"), "role=follower | term=2");
    assert_eq!(row(&trace, 1, "a"), "role=leader | term=2");
    assert_eq!(row(&trace, 1, "world"), "time=0");
    assert_eq!(trace.changed(1), [(0, 0)]);
    assert_eq!(trace.moments[1].sentence, "role of a becomes leader.");
}

#[test]
fn a_step_with_many_changes_gives_one_value_and_names_the_rest() {
    let trace =
        itf(r#""x", "y", "z""#, r#"{"x": 0, "y": 0, "z": 0}, {"x": 1, "y": 1, "z": 1}, {"x": 2, "y": 2, "z": 1}"#);
    let moments = trace.expect("it is a trace").moments;
    assert_eq!(moments[1].sentence, "x becomes 1; y and z change too.");
    assert_eq!(moments[2].sentence, "x becomes 2; y becomes 2.");
}

#[test]
fn fields_of_a_nested_map_of_records_become_columns() {
    let state = |height| {
        format!(
            r##"{{"s": {{"nodes": {{"#map": [["n1", {{"height": {height}, "step": "new"}}]]}}, "sent": {{"#set": [2, 10, 1]}}}}}}"##
        )
    };
    let trace = itf(r#""s""#, &format!("{}, {}", state(1), state(2))).expect("it is a trace");
    assert_eq!(row(&trace, 1, "n1"), "height=2 | step=new");
    assert_eq!(row(&trace, 1, "world"), "sent=1 2 10");
}

#[test]
fn traces_in_the_style_of_quint_are_read() {
    let trace = read(include_str!("../../../tests/data/traces/acceptor.itf.json")).expect("it is a trace");
    assert_eq!((&*trace.title, trace.moments.len()), ("Trace of acceptor.qnt", 6));
    assert_eq!(trace.rows, ["north", "world"]);
    assert_eq!(row(&trace, 5, "north"), "promised=4 | votedBallot=1 | votedValue=tea");
    let sum = read(include_str!("../../../tests/data/traces/lease.itf.json")).expect("it is a trace");
    assert_eq!([0, 1].map(|moment| row(&sum, moment, "world")), ["lease=Vacant", "lease=Until(1500)"]);
}

#[test]
fn sets_and_maps_in_another_order_are_the_same() {
    let states = r##"{"x": {"#set": [1, 2]}, "y": {"#map": [[[1], 1], [[2], 2]]}},
                     {"x": {"#set": [2, 1]}, "y": {"#map": [[[2], 2], [[1], 1]]}}"##;
    let trace = itf(r#""x", "y""#, states).expect("it is a trace");
    assert_eq!(trace.changed(1), []);
    assert_eq!(trace.moments[1].sentence, "Nothing changes.");
}

#[test]
fn compound_values_are_flattened_into_cells() {
    let states = r##"{"x": {"a": 1, "b": {"c": "two words", "d": []}}, "y": {"#tup": [1, 2]}, "z": {"#set": []}}"##;
    let trace = itf(r#""x", "y", "z""#, states).expect("it is a trace");
    assert_eq!(row(&trace, 0, "world"), "x=a=1 b.c=two\u{a0}words b.d=[] | y=(1, 2) | z=∅");
}

#[test]
fn quint_actions_and_picks_are_reported() {
    let states = r#"{"x": 0, "mbt::actionTaken": "init", "mbt::nondetPicks": {"amount": {"tag": "None", "value": {}}}},
        {"x": 5, "mbt::actionTaken": "deposit", "mbt::nondetPicks": {"amount": {"tag": "Some", "value": 5}}}"#;
    let trace = itf(r#""x", "mbt::actionTaken", "mbt::nondetPicks""#, states).expect("it is a trace");
    assert_eq!(trace.columns.len(), 1);
    assert_eq!(trace.moments[1].sentence, "deposit.");
    assert_eq!((trace.moments[0].reasons.len(), &*trace.moments[1].reasons[0]), (0, "amount is 5."));
}

#[test]
fn itf_errors_have_positions() {
    let error = |states| itf(r#""x""#, states).expect_err("it is wrong");
    assert_eq!(error(r#"{"x": 1}, {"y": 1}"#), "Line 2, column 22: State 1 has no “x”, which “vars” names.");
    assert!(error(r##"{"x": {"#map": [["a", 1], ["a", 2]]}}"##).contains("column 38: This map has the key a twice."));
    assert!(error(r##"{"x": {"#map": [["a"]]}}"##).contains("Expected a pair"));
    assert!(error(r##"{"x": {"#bigint": "0x1"}}"##).contains("#bigint must be a whole number in quotes."));
    assert!(error(r##"{"x": {"#bag": []}}"##).contains("“#bag”: expected one of #bigint"));
    assert!(error(r#"{"x": null}"#).contains("“null” is not a valid value"));
    assert!(error("").contains("The trace has no states."));
    assert!(error("1").contains("A state is an object"));
    assert!(read("{\n\"port\": 80}").is_err_and(|error| error.message.contains("-dumpTrace json")));
    assert!(read(r#"{"states": []}"#).is_err_and(|error| error.message.contains("no field “vars”")));
}

#[test]
fn loops_and_multiple_traces_produce_notices() {
    let one = r##"{"#meta": {"status": "ok"}, "vars": ["x"], "states": [{"x": 1}], "loop": 0}"##;
    let notices = read(&format!("[{one}, {one}]")).expect("it is a list of traces").notices;
    assert_eq!(notices.len(), 2);
    assert!(notices[0].contains("from state 0 for ever"), "{notices:?}");
}

#[test]
fn too_many_states_are_rejected() {
    let states = vec![r#"{"x":1}"#; STATES_MAX + 1].join(",\n");
    let error = itf(r#""x""#, &states).expect_err("there are too many");
    assert_eq!(error, format!("Line {}, column 1: The trace has more than 100000 states.", STATES_MAX + 2));
}

#[test]
fn more_variables_than_there_are_columns_are_refused_at_once() {
    let states: Vec<String> = (0..50_000).map(|number| format!("{{\"v{number}\": 1}}")).collect();
    let error = itf("", &states.join(",\n")).expect_err("there are too many");
    assert_eq!(error, format!("Line {}, column 1: The trace has more than {COLUMNS_MAX} variables.", COLUMNS_MAX + 2));
    assert!(itf(&vec!["\"x\""; 201].join(","), "").is_err_and(|message| message.contains("more than 200 variables")));
}

#[test]
fn the_log_of_etcd_is_a_run_of_its_nodes() {
    let trace = read(ETCD).expect("it is a log");
    assert_eq!(trace.moments.len(), ETCD.lines().count() + 1);
    assert_eq!(trace.rows, ["1", "2", "3", "4"]);
    let leads = trace.moments.iter().position(|moment| moment.mark == "leader").expect("a leader is elected");
    assert_eq!(trace.moments[leads].sentence, "Node 3 leads term 2.");
    assert!(row(&trace, leads, "3").starts_with("Role=♛ leader | Term=2 | Voted for=3 | Commit=3"));
    assert!(trace.properties.iter().all(|property| property.violation.is_none()), "{:?}", trace.properties);
    assert!(trace.envelopes.iter().filter(|envelope| envelope.arrived.is_some()).count() > 10);
}

/// The log, with one word of one line changed.
fn forged(line: impl Fn(&str) -> bool, from: &str, to: &str) -> Trace {
    let mut done = false;
    let forge = |text: &str| {
        let is_it = !done && line(text) && text.contains(from);
        done |= is_it;
        if is_it { text.replace(from, to) } else { text.to_owned() }
    };
    let text = ETCD.lines().map(forge).collect::<Vec<_>>().join("\n");
    assert!(done, "no line has {from}");
    read(&text).expect("it is still a log")
}

/// The id and message of each violated property.
fn broken(trace: &Trace) -> Vec<(&'static str, String)> {
    let violations = trace
        .properties
        .iter()
        .filter_map(|property| Some((property.id, property.violation.as_ref()?.message.clone())));
    violations.collect()
}

#[test]
fn raft_invariants_are_checked_on_an_imported_log() {
    let is_follower = |line: &str| line.contains(r#""nid":"1","state":{"term":2"#);
    let two = broken(&forged(is_follower, "StateFollower", "StateLeader"));
    assert_eq!(two[0].0, "election_safety");
    assert!(two[0].1.starts_with("Two leaders in term 2: 1 at line "), "{two:?}");
    let vote = broken(&forged(is_follower, r#""vote":"3""#, r#""vote":"2""#));
    assert!(vote.iter().any(|(id, _)| *id == "one_vote"), "{vote:?}");
    let back = broken(&forged(is_follower, r#""state":{"term":2"#, r#""state":{"term":9"#));
    assert!(back.iter().any(|(id, message)| *id == "terms_grow" && message.contains("from term 9 back to term 2")));
    let leads = |line: &str| line.contains("BecomeLeader");
    let poor = broken(&forged(leads, r#""log":3"#, r#""log":2"#));
    assert_eq!(poor.iter().map(|(id, _)| *id).collect::<Vec<_>>(), ["leader_completeness", "commit_in_log"]);
    let sends = |line: &str| line.contains("MsgApp\"") && line.contains("StateLeader");
    let other = broken(&forged(sends, r#""logTerm":1"#, r#""logTerm":7"#));
    assert_eq!(other.iter().map(|(id, _)| *id).collect::<Vec<_>>(), ["state_machine_safety"]);
}

#[test]
fn other_outputs_of_model_checkers_name_the_file_to_open() {
    for (text, line, file) in [
        ("An example execution:\n\n[State 0] { n: 0 }\n\n[violation] Found an issue.\n", 3, "--out-itf"),
        ("---- MODULE Lock_TTrace_17 ----\nEXTENDS Lock\n====\n", 1, "-dumpTrace json"),
        ("[State 12]\r\n{\r\n  n: 0\r\n}\r\n", 1, "--out-itf"),
        ("---- MODULE counterexample ----\nEXTENDS Door\nState0 ==\n  n = 0\n====\n", 3, "violation1.itf.json"),
        ("State 1: state invariant 0 violated.\nCheck the trace in: out/violation1.tla\n", 2, "violation1.itf.json"),
    ] {
        assert!(crate::FileKind::of(text).opens_as_trace(), "{text}");
        let error = read(text).expect_err("it is not ITF");
        assert!(error.line == line && error.message.contains(file), "{error}");
    }
    assert!(!crate::FileKind::of("protocol raft\n# [State 0]\ntitle State0 == 1\n").opens_as_trace());
}

#[test]
fn log_errors_have_positions() {
    let first = ETCD.lines().next().expect("there is a line");
    let error = |line: &str| read(&format!("{first}\n{line}")).expect_err("it is wrong").to_string();
    assert!(error(r#"DEBUG {"tag":"trace","event":{}}"#).starts_with("Line 2, column 30: In an event of etcd’s raft"));
    assert!(error(&first.replace(r#""term":0"#, r#""term":-1"#)).contains("“term” must be a whole number"));
    assert!(error(&first.replace("StateFollower", "Boss")).contains("“role” must be StateFollower,"));
    assert!(error(&first.replace(r#""nid":"1""#, r#""nid":"x""#)).contains("“nid” must be a decimal node id"));
    assert!(read(r#"{"a": 1}"#).is_err_and(|error| error.message.starts_with("This is not a trace")));
}

proptest! {
    /// Reading never panics, whatever is deleted from or inserted into a trace.
    #[test]
    fn a_damaged_trace_is_read_or_refused(at in 0usize..4_000, cut in 0usize..40, put in "[\\[\\]{}\",:#a-z0-9é\\\\-]{0,12}", format in 0usize..3) {
        const ITF: &str = include_str!("../../../tests/data/traces/token-lock.itf.json");
        let text: Vec<char> = [ETCD, ITF, include_str!("../../../tests/data/traces/cases/tlc-dump.json")][format].chars().take(6_000).collect();
        let at = at % text.len();
        let (before, after) = (&text[..at], &text[(at + cut).min(text.len())..]);
        let damaged: String = before.iter().copied().chain(put.chars()).chain(after.iter().copied()).collect();
        match read(&damaged) {
            Ok(trace) => kept::assert_reads_alike(trace),
            Err(error) => prop_assert!(error.line as usize <= damaged.lines().count() + 1 && !error.message.is_empty()),
        }
    }
}

#[test]
fn a_counterexample_fails_at_its_last_state_and_loop_may_be_null() {
    let text = r##"{"#meta": {"status": "violation"}, "vars": ["x"], "states": [{"x": 1}, {"x": 2}], "loop": null}"##;
    let trace = read(text).expect("it is ITF");
    assert_eq!(trace.properties[0].violation.as_ref().map(|violation| violation.moment), Some(1));
}
