use proptest::prelude::*;

use crate::{FRAMES_MAX, Trace, read};

fn frames(text: &str) -> Trace {
    let mut trace = read(text).unwrap_or_else(|error| panic!("{text}: {error}"));
    assert!(trace.network.is_some(), "{text} is read as another format");
    trace.kept.clear();
    trace
}

fn row(trace: &Trace, frame: usize, row: usize) -> String {
    let cell = |column| trace.cell(frame, row, column).map_or("", |cell| &cell.text);
    Vec::from_iter((0..trace.columns.len()).map(cell)).join("|").replace('\u{a0}', " ")
}

fn marks(trace: &Trace) -> Vec<&str> {
    trace.moments[1..].iter().map(|state| state.mark).collect()
}

const TWO: [&str; 2] = [r#"{"nodes": {"a": {"n": 1}}}"#, r#"{"nodes": {"a": {"n": 2}}}"#];

#[test]
fn an_array_and_lines_in_any_usual_layout_are_the_same_frames() {
    let [one, two] = TWO;
    let expected = frames(&format!("[{one}, {two}]"));
    let pretty = |frame: &str| frame.replace('{', "{\n  ");
    for text in [
        format!("{one}\n{two}"),
        format!("\r\n{one}\r\n\r\n  {two}\r\n"),
        format!("{one},\n{two},\n"),
        format!("{}\n{}\n", pretty(one), pretty(two)),
        format!("[{one}]\n[{two}]"),
        format!("My run:\n```json\n{one}\n{two}\n```\n"),
    ] {
        assert_eq!(frames(&text), expected, "{text}");
    }
}

#[test]
fn a_list_of_a_specifications_states_is_not_taken_for_frames() {
    for text in [r#"[{"messages": [], "rm": 1}]"#, r#"[{"nodes": 3, "time": 0, "x": 1}]"#, r#"[{"n": 1}]"#] {
        assert!(read(text).expect("it is a trace").network.is_none(), "{text}");
    }
    assert_eq!(marks(&frames(r#"[{}, {"time": 5}, {"text": "Hi"}]"#)), ["", "", "news"]);
    assert_eq!(marks(&frames("[]")), [""; 0]);
    let state = r#"{"nodes": {"n1": {"term": 1}}, "msgs": []}"#;
    let trace = read(&format!("[{state}, {state}]")).expect("it is a trace");
    assert!(trace.network.is_none() && trace.notices[0].contains("a frame has no field “msgs”"));
    assert!(read(&format!("[{state}, {{}}]")).is_err_and(|error| error.message.contains("has no field “msgs”")));
}

#[test]
fn a_line_before_the_frames_is_named() {
    let error = read(&format!("\nStarting\n{}\n", TWO[0])).expect_err("it is no frame");
    assert!(error.line == 2 && error.message.starts_with("This line is no frame"), "{error}");
}

#[test]
fn what_is_left_out_is_unchanged_and_nodes_and_columns_come_and_go() {
    let trace = frames(
        r#"{"nodes": {"a": {"role": "peer", "n": 1}}}
           {"nodes": {"a": {"n": 1}}, "failed": false, "sides": [], "text": null}
           {"nodes": {"b": {"commitIndex": 7}}}
           {"nodes": {"a": {"role": "Primary", "n": null}}}
           {"nodes": {"a": null}}
           {"nodes": {"a": {"n": 2}}}"#,
    );
    let rows = Vec::from_iter((1..=6).map(|frame| row(&trace, frame, 0)));
    assert_eq!(rows, ["peer|1|", "peer|1|", "peer|1|", "Primary|–|", "||", "|2|"]);
    assert_eq!(marks(&trace), ["membership", "", "membership", "leader", "fault", "repair"]);
    assert_eq!(Vec::from_iter(trace.columns.iter().map(|it| &*it.title)), ["Role", "N", "Commit index"]);
    let network = trace.network.expect("they are frames");
    assert_eq!([2, 3].map(|frame| network.is_up(frame, 1)), [None, Some(true)]);
}

/// Links hold fingerprints of these texts.
#[test]
fn values_keep_their_texts() {
    for (json, text) in [
        ("12345678901234567890.50", "12345678901234567890.50"),
        ("true", "true"),
        (r#""<b>x</b>\u001b[2J\n""#, "<b>x</b> [2J "),
        ("[]", "–"),
        (r#"["a b", null, [1, 2]]"#, "a b null [1, 2]"),
        (r##"{"#set": 1, "tag": "x", "in": {"y": [1]}}"##, "#set=1 tag=x in.y=[1]"),
        (r#"[{"term": 1, "op": "x"}]"#, "{term: 1, op: x}"),
    ] {
        assert_eq!(row(&frames(&format!(r#"{{"nodes": {{"a": {{"v": {json}}}}}}}"#)), 1, 0), text);
    }
}

#[test]
fn times_in_any_usual_form_become_milliseconds() {
    for (times, expected) in [
        ("250 1750.4", [250, 1_750]),
        ("-500 1000", [0, 1_500]),
        ("1799429423.107 1799429424.607", [0, 1_500]),
        ("1799429423107 1799429424607", [0, 1_500]),
        ("1799429423107000 1799429424607000", [0, 1_500]),
        ("1799429423107000000 1799429424607000000", [0, 1_500]),
        (r#""2027-01-08T23:59:59Z" "2027-01-09T01:00:00.5+01:00""#, [0, 1_500]),
        (r#""2027-01-08_17:30:00,250" "2027-01-08_17:30:01.750123""#, [0, 1_500]),
    ] {
        let text =
            String::from_iter(times.split(' ').map(|time| format!("{{\"time\": {}}}\n", time.replace('_', " "))));
        assert_eq!(frames(&text).network.expect("they are frames").times_ms(), Some(&expected[..]), "{times}");
    }
    let times_ms = |text| frames(text).network.expect("they are frames").times_ms().map(<[u64]>::to_vec);
    assert_eq!(times_ms("{} {\"time\": 5} {}"), Some(vec![0, 5, 5]));
    assert_eq!(times_ms(TWO[0]), None);
}

#[test]
fn a_mistake_is_an_error_with_its_line() {
    for (line, message) in [
        (r#"{"node": {}}"#, "A frame has no field “node”. Did you mean “nodes”?"),
        (r#"{"event": 1}"#, "Its fields are time, nodes, text, failed, sides, messages."),
        (r#"{"time": 4}"#, "Time runs backwards: 4 is before"),
        (r#"{"time": "noon"}"#, "“time” must be milliseconds"),
        (r#"{"time": 1799429423107000000}"#, "centuries after the first"),
        (r#"{"nodes": {"Ann": {"n": "#, "This line is cut off"),
        (r#"{"text": "Ann is the"#, "This line is cut off"),
        (r#"{"nodes": {"Ann": {"n": NaN}}}"#, "JSON has no such number"),
        ("{'time': 6}", "print json.dumps(frame)"),
        ("Traceback (most recent call last):", "Expected a frame here"),
        (r#"{"nodes": ["Ann"]}"#, "“nodes” must have a row for each name"),
        (r#"{"sides": [["Ann"], ["Anne"]]}"#, "There is no node “Anne”. Did you mean “Ann”?"),
        (r#"{"sides": [["Ann"], ["Ann"]]}"#, "“sides” has Ann twice."),
        (r#"{"failed": {"Ann": ["rol"]}}"#, "There is no column “rol”. Did you mean “role”?"),
        (r#"{"failed": "two hosts"}"#, "The reason goes in “text”."),
        (r#"{"messages": [{"from": "Ann", "to": "Bob", "lable": "x"}]}"#, "Did you mean “label”?"),
    ] {
        for rest in ["", "\n{}\n"] {
            let text = format!("{{\"time\": 5, \"nodes\": {{\"Ann\": {{\"role\": 1}}}}}}\n\n{line}{rest}");
            let error = read(&text).expect_err(line);
            assert!(error.line == 3 && error.message.contains(message), "{line}: {error}");
        }
    }
    let error = read("[\n{\"nodse\": {\"a\": {}}, \"tme\": 1}]").expect_err("the first frame is misspelt");
    assert!(error.line == 2 && error.message.contains("Did you mean “nodes”?"), "{error}");
}

#[test]
fn there_is_a_limit_far_beyond_100_000_frames() {
    let error = read(&"{\"text\":\"x\"}\n".repeat(FRAMES_MAX + 1)).expect_err("it is too long");
    assert_eq!(error.to_string(), "Line 500001, column 1: There are more than 500000 frames.");
}

const PIECES: [&str; 8] = [
    r#"{"time": 7, "nodes": {"a": {"n": 1}, "b": null}}"#,
    r#"{"nodes": {"c": {"m": [1]}, "a": null}}"#,
    r#"{"time": 9, "sides": [["a"]], "failed": true}"#,
    r#"{"messages": [{"from": "d", "to": ["a", 1]}], "sides": []}"#,
    r#"{"nodes": {"e": {"k": 1}}, "failed": {"e": "none"}}"#,
    r#"{"text": "x", "failed": {"a": "n"}}"#,
    "{}",
    "{\"nodes\":",
];

proptest! {
    #[test]
    fn frames_that_are_added_equal_those_of_one_file_and_refused_ones_change_nothing(
        batches in prop::collection::vec(prop::collection::vec(0..PIECES.len(), 1..4), 0..8),
    ) {
        let (mut trace, mut text) = (frames("[]"), "[]".to_owned());
        for batch in batches {
            let longer = format!("{text}\n{}", Vec::from_iter(batch.iter().map(|piece| PIECES[*piece])).join("\n"));
            if trace.add_frames(&longer, text.len()).is_ok() {
                text = longer;
            }
            // A row keeps the room of a column that was taken back, so the cells are compared as they are read.
            let whole = frames(&text);
            prop_assert_eq!((&trace.network, &trace.moments, &trace.envelopes), (&whole.network, &whole.moments, &whole.envelopes));
            prop_assert_eq!((&trace.rows, &trace.columns), (&whole.rows, &whole.columns));
            for (frame, node) in (0..whole.moments.len()).flat_map(|frame| (0..whole.rows.len()).map(move |node| (frame, node))) {
                prop_assert_eq!((row(&trace, frame, node), trace.changed(frame)), (row(&whole, frame, node), whole.changed(frame)));
            }
        }
    }
}
