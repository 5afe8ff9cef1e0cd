//! What is kept of a file reads as the same table, and has nothing that the reader has skipped.

use super::*;

/// Only the notices about what was left out may differ.
pub fn assert_reads_alike(mut trace: Trace) {
    let kept = trace.kept.clone();
    assert!(FileKind::of(&kept).opens_as_trace(), "{kept}");
    // A figure ends its text with exactly one line end, and HTML drops one at its start.
    let in_figure =
        format!("{}\n", kept.strip_prefix('\n').filter(|_| trace.network.is_none()).unwrap_or(&kept).trim_end());
    trace.notices.retain(|notice| !notice.starts_with("The file has") && !notice.contains("starting a record"));
    for text in [&kept, &in_figure] {
        let mut again = read(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        if trace.network.is_some() {
            again.kept.clone_from(&kept);
        }
        assert_eq!(again, trace, "{text}");
    }
}

fn assert_private(text: &str) {
    let trace = read(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    assert!(text.contains("SECRET") && !trace.kept.contains("SECRET"), "{}", trace.kept);
    assert_reads_alike(trace);
}

#[test]
fn histories_keep_only_their_operations() {
    let log = "INFO jepsen.cli - {:password \"SECRET\"}\n\
               INFO [SECRET] - 0\t:invoke\t:write\t\"a\\tb\" SECRET\n; SECRET\n\
               INFO - :nemesis\t:info\t:start\t\"SECRET\"\tSECRET\n\
               INFO - 0\t:info\t:write\tSECRET\ttimed out\n\
               INFO - 1\t:invoke\t:read\tnil\nINFO - 1\t:ok\t:read\t\"a\\tb\"\tSECRET\n\
               INFO - 2\t:invoke\t:cas\t[1 2]\n";
    assert_private(log);
    assert_private(&log.replace("[1 2]", "[1e30 -2.5e19]"));
    let cut_off = format!("{log}INFO - SECRET");
    assert!(read(&cut_off).is_ok_and(|trace| trace.doubt.is_some()));
    assert_private(&cut_off);
    for times in [[1, 2, 3, 4], [3, 4, 1, 2]] {
        let [a, b, c, d] = times;
        assert_private(&format!(
            "; SECRET\n[#_{{:SECRET 1}} #SECRET.Op{{:process 0 :type :invoke :f :put :key \"k\" :value \"1\" :time {a}\n\
             :auth \"SECRET\"}} {{:process 0 :type :ok :f :put :time {b} :error \"SECRET\"}}\n\
             {{:process :nemesis :type :info :f :kill :value \"SECRET\" :error \"SECRET\" :key \"SECRET\"}}\n\
             {{:process 1 :type :invoke :f :get :key \"k\" :time {c}}}\n\n\
             {{:process 1 :type :ok :f :get :value \"1\" :time {d} :exception {{:url \"SECRET\"}}}}]\nSECRET"
        ));
        let json = format!(
            r#"{{"process": "ann", "type": "invoke", "f": "write", "value": [1,
               {{"a": 1.50}}], "index": {a}, "token": "SECRET"}} {{"process": "ann", "type": "ok", "f": "write", "index": {b}}}
               {{"process": "monkey", "type": "info", "f": "kill", "value": "SECRET", "error": "SECRET"}}
               {{"process": 1, "type": "invoke", "f": "read", "index": {c}}}
               {{"process": 1, "type": "ok", "f": "read", "result": "SECRET", "index": {d}}}
               {{"process": 1, "type": "invoke", "f": "cas", "value": [1, 2], "index": 5}}
               {{"process": 1, "type": "fail", "f": "cas", "value": "SECRET", "error": {{"code":
               7}}, "index": 6}}"#
        );
        assert_private(&json);
        assert_private(&format!("SECRET\n```json\n{json}\n```\nSECRET"));
    }
}

#[test]
fn an_operation_keeps_only_what_is_shown_or_judged_of_its_fields() {
    let error = format!(r#""{} SECRET""#, r#"é \" \\"#.repeat(40));
    assert_private(&format!("0\t:invoke\t:read\tSECRET\n0\t:fail\t:read\tnil\t[{error}]\nSECRET\t:info\t:kill\n"));
    for (written, asked) in [("1", r#""SECRET""#), (r#"[7, 1], "key": "SECRET""#, r#"[7, "SECRET"]"#)] {
        let json = format!(
            r#"{{"process": 0, "type": "invoke", "f": "write", "value": {written}}}
               {{"process": 0, "type": "ok", "f": "write", "key": "SECRET"}}
               {{"process": "SECRET", "type": "info", "f": "kill"}}
               {{"process": 1, "type": "invoke", "f": "read", "value": {asked}}}
               {{"process": 1, "type": "info", "f": "read", "error": [{error}]}}"#
        );
        assert_private(&json);
        let names = ["process", "type", "f", "value", "key", "error", "invoke", "ok", "info", "read", "write", "kill"];
        let keyword = |text: String, name| text.replace(&format!("\"{name}\""), &format!(":{name}"));
        assert_private(&names.into_iter().fold(json.replace(": ", " "), keyword));
    }
}

#[test]
fn json_traces_keep_only_their_states() {
    let state = r##"{"#meta": {"note": "SECRET"}, "time": {"#set": [2, 1]}, "text": "a"}"##;
    let itf = |status: &str, more: &str| {
        let meta =
            format!(r#"{{"source": "/home/SECRET/a.qnt", "description": "SECRET", "status": "{status}"{more}}}"#);
        format!(r##"{{"#meta": {meta}, "env": "SECRET", "vars": ["time", "text"], "states": [{state}], "loop": 0}}"##)
    };
    for status in ["ok", "violation", "error", "SECRET"] {
        assert_private(&itf(status, ""));
    }
    assert_private(&itf("", r#", "lab": {"script": "SECRET"}"#));
    assert_private(&format!("// SECRET\n[{}, {}]", itf("ok", "").replace("\"a\"", "\"SECRET\""), itf("failed", "")));
    assert_private(&format!("[{state}, {state}]"));
    assert_private(&itf("failed", "").replace("\"a\"}]", "\"a\"}, {\"text\": \"SECRET\"}]"));
    assert_private(r#"[{"x": 1, "_TEAction": {"location": "SECRET"}}]"#);
    let action =
        r#"{"name": "Go", "location": {"module": "M", "file": "SECRET"}, "context": {"i": [1]}, "x": "SECRET"}"#;
    for back in [1, 2] {
        let edges =
            format!(r#"[[[1, "SECRET"], {action}, [2, {state}]], [[2, {state}], {action}, [{back}, {state}]]]"#);
        assert_private(&format!(r#"{{"state": [[2, {state}], [1, {state}]], "action": {edges}, "by": "SECRET"}}"#));
    }
}

#[test]
fn tlc_output_keeps_only_its_error_and_its_behaviour() {
    let first = "/\\ x = (n1 :> <<1, -2>> @@ n2 :> {\"a\\\"\\n\\\\\", TRUE})\n/\\ y = [a |-> 1..3,\n  b |-> {}]";
    let states = format!(
        "State 1: <Initial predicate>\n{first}\n\nexport TOKEN=SECRET now\n\
         State 2: <Go(n1) line 9, col 5 to line 9, col 7 of module M>\nby SECRET\n/\\ x = 1\n\nState 3:\n/\\ y = 2\n"
    );
    let error =
        "Error: SECRET is not set.\nError: Invariant Safe is violated.\nError: The behavior up to this point is:";
    for end in [
        "",
        "\nSECRET done.",
        "\nState 4: Stuttering",
        "\nBack to state 2: <Undo line 1, col 1 to line 1, col 2 of module SECRET>",
        "\nState 1: <Initial predicate>\n/\\ x = \"SECRET\"",
    ] {
        let text = format!("TOKEN=SECRET\n{error}\n{states}{end}");
        assert_private(&text);
        assert_private(&String::from_iter(text.lines().map(|line| format!("[SECRET 12:00:01] {line}\n"))));
    }
    assert_private(&format!("SECRET\nError: Invariant Safe is violated by the initial state:\n{first}\n"));
    assert_private(&format!("SECRET\nState 7: <Go>\n{first}\n"));
    assert_private(&format!("State 1: <Go>\n{first}\n/\\ _TEAction = [location |-> \"SECRET\"]\n"));
    let step = |at| format!("_TEAction |-> [position |-> {at}, name |-> \"Go\", location |-> \"SECRET of module M\"]");
    assert_private(&format!("<<[{}, x |-> a], ([{}, x |-> 2]), [{}, x |-> SECRET]>>", step(3), step(4), step(3)));
    assert_private("\\* SECRET\n<<[x |-> 1], [x |-> 2]>>");
}

#[test]
fn a_log_of_etcd_keeps_only_its_events() {
    let events = ETCD.replace("{\"name\":", "{\"more\":{\"token\":\"SECRET\"},\"name\":");
    let log = String::from_iter(events.lines().map(|line| format!("SECRET {line} SECRET\n{{\"url\":\"SECRET\"}}\n\n")));
    assert_private(&format!("\n{log}"));
    let first = events.lines().next().expect("there is a line");
    for damaged in
        ["{\"SECRET".to_owned(), format!("{{\"event\":{{\"SECRET\n{first}"), format!("{{\"event\":SECRET{first}")]
    {
        assert!(read(&format!("{log}{damaged}")).is_ok_and(|trace| trace.doubt.is_some()));
        assert_private(&format!("{log}{damaged}"));
    }
    assert_private(&format!("{{\"url\": \"SECRET\"}}\n{}", events.replace(',', ",\n")));
}

#[test]
fn frames_lose_the_text_around_them() {
    assert_private("SECRET\n```\n// SECRET\n{\"nodes\": {\"a\": {\"n\": 1}}}\n```\nSECRET");
    assert_private("# SECRET\n{\"text\": \"Hello\"}\n");
}
