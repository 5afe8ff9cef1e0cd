//! The forms in which TLC, Quint and Apalache write their traces.

use super::*;

const FIRST: &str = r#"{"role": {"a": "follower", "b": "follower"}, "next": [], "n": 0}"#;
const SECOND: &str = r#"{"role": {"a": "leader", "b": "follower"}, "next": {"a": {"a": 1, "b": 2}}, "n": 0}"#;

#[test]
fn every_form_of_a_tlc_dump_gives_the_same_table() {
    let elect = r#"{"name": "Elect", "location": {"module": "Vote"}, "context": {"i": "a"}, "parameters": ["i"]}"#;
    let edge = format!("[[1, {FIRST}], {elect}, [2, {SECOND}]]");
    let graph = format!(r#"{{"action": [{edge}], "state": [[2, {SECOND}], [1, {FIRST}]]}}"#);
    let wrapped = format!(r#"{{"counterexample": {graph}, "vars": ["role", "next", "n"]}}"#);
    for (text, has_actions) in [(wrapped, true), (graph, true), (format!("[{FIRST},\n{SECOND}]"), false)] {
        let trace = read(&text).expect("it is a dump");
        assert_eq!(trace.rows, ["a", "b", "world"]);
        assert_eq!([0, 1].map(|at| row(&trace, at, "a")), ["role=follower", "role=leader | next=a=1 b=2"]);
        assert_eq!(broken(&trace).len(), usize::from(has_actions));
        if has_actions {
            let TraceState { sentence, reasons, .. } = &trace.moments[1];
            assert_eq!([&trace.title, sentence, &reasons[0]], ["Trace of Vote", "Elect.", "i is a."]);
        }
    }
}

#[test]
fn a_tlc_lasso_names_the_state_that_it_returns_to() {
    let states = format!("[[1, {FIRST}], [2, {SECOND}]]");
    let trace =
        read(&format!(r#"{{"action": [[[2, {SECOND}], {{"name": "Reset"}}, [1, {FIRST}]]], "state": {states}}}"#));
    assert!(trace.expect("it is a dump").notices[0].contains("repeats from state 1 for ever. The step back is Reset."));
}

#[test]
fn an_edge_from_the_last_state_of_a_tlc_dump_to_itself_is_stuttering() {
    let trace = read(&format!(r#"{{"action": [[[1, {FIRST}], {{}}, [1, {FIRST}]]], "state": [[1, {FIRST}]]}}"#));
    assert!(trace.expect("it is a dump").moments[1].sentence.starts_with("Stuttering"));
}

#[test]
fn a_tlc_dump_with_wrong_numbers_is_refused() {
    let error = |states: &str| read(&format!(r#"{{"action": [], "state": [{states}]}}"#)).expect_err(states).message;
    assert_eq!(error("[1, {}], [1, {}]"), "Two states have the number 1.");
    assert!(error("[0, {}]").contains("a number from 1 to 1") && error("[1]").contains("[number, state]"));
    assert_eq!(error(""), "The trace has no states.");
}

#[test]
fn records_with_fields_of_different_types_are_not_nodes() {
    let trace = itf(r#""x", "y""#, r#"{"x": {"error": false, "value": 1}, "y": {"error": true, "value": 2}}"#);
    assert_eq!(trace.expect("it is a trace").rows, ["world"]);
}

#[test]
fn a_quint_test_ends_as_its_status_says() {
    let verdicts = |status: &str, states: &str| {
        let text = format!(r##"{{"#meta": {{"status": "{status}"}}, "vars": ["x", "y"], "states": [{states}]}}"##);
        let trace = read(&text).map_err(|error| error.message)?;
        Ok(trace.properties.iter().filter_map(|property| Some(property.violation.as_ref()?.moment)).collect::<Vec<_>>())
    };
    assert_eq!(verdicts("failed", r#"{"x": 1, "y": 1}, {}"#), Ok(vec![1]));
    assert_eq!(verdicts("failed", r#"{"x": 1, "y": 1}, {"x": 2}"#), Ok(vec![1]));
    assert_eq!(verdicts("failed", r#"{"x": 1, "y": 1}"#), Ok(vec![0]));
    assert_eq!(verdicts("failed", "{}"), Ok(vec![0]));
    assert_eq!(verdicts("passed", r#"{"x": 1, "y": 1}, {}"#), Ok(vec![]));
    let gap = verdicts("failed", r#"{}, {"x": 1, "y": 1}"#);
    assert_eq!(gap, Err("State 0 has no “x”, which “vars” names.".to_owned()));
}

#[test]
fn apalaches_unit_value_is_not_shown() {
    for unit in [r#"{"tag": "UNIT"}"#, r#""u_OF_UNIT""#, r#""U_OF_UNIT""#] {
        let trace = itf(r#""x""#, &format!(r#"{{"x": {{"tag": "Leader", "value": {unit}}}}}"#)).expect("it is a trace");
        assert_eq!(row(&trace, 0, "world"), "x=Leader");
    }
}

#[test]
fn variables_named_like_an_etcd_event_do_not_make_a_log() {
    let trace = itf(r#""event""#, "\n{\"event\": {\"nid\": 1}}").expect("it is ITF");
    assert_eq!(row(&trace, 0, "world"), "event=nid=1");
}
