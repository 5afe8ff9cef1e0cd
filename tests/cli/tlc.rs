//! TLC's output as text: plain and with `-tool`, wrapped, annotated and cut off.

use super::{call, call_with, out};

const LAST_HEADING: &str = "State 3: <Inc line 5, col 8 to line 5, col 20 of module Count>";

/// A behaviour in which `n` counts to 2. The third heading is in line 11.
fn plain(error: &str, ending: &str) -> String {
    format!(
        "Error: {error}\nError: The behavior up to this point is:\n\
         State 1: <Initial predicate>\n/\\ n = 0\n/\\ on = FALSE\n\n\
         State 2: <Inc line 5, col 8 to line 5, col 20 of module Count>\n/\\ n = 1\n/\\ on = FALSE\n\n\
         {LAST_HEADING}\n/\\ n = 2\n/\\ on = TRUE\n\n{ending}3 states generated, 3 distinct states found.\n"
    )
}

/// The same as `-tool` prints it.
fn tool(error: &str, ending: &str) -> String {
    let message = |code, severity, text: &str| {
        format!("@!@!@STARTMSG {code}:{severity} @!@!@\n{text}\n@!@!@ENDMSG {code} @!@!@\n")
    };
    let text = plain("", ending);
    let states = text[text.find("State 1").expect("it has states")..]
        .split("\n\n")
        .map(|state| message(2217, 4, state.trim_start_matches("State ")));
    message(2110, 1, error) + &message(2121, 1, "The behavior up to this point is:") + &states.collect::<String>()
}

fn trace(text: &str) -> (Option<i32>, String) {
    let output = call_with(&["trace", "-"], text);
    (output.status.code(), out(&output))
}

#[test]
fn a_wrapped_or_annotated_heading_still_starts_its_state() {
    let text = plain("Invariant Small is violated.", "");
    let (status, expected) = trace(&text);
    assert!(status == Some(1) && expected.contains("state 3  failure") && expected.contains("1 → 2"), "{expected}");
    let wrapped = LAST_HEADING
        .match_indices(' ')
        .skip(1)
        .map(|(at, _)| format!("{}\n{}\n", &LAST_HEADING[..at], &LAST_HEADING[at + 1..]));
    let annotated = [" <-- here\n", " (n = 2 is wrong)\n", "\nThis is the bad one:\n", " "]
        .map(|note| format!("{LAST_HEADING}{note}"));
    for heading in wrapped.chain(annotated) {
        assert_eq!(trace(&text.replace(&format!("{LAST_HEADING}\n"), &heading)).1, expected, "{heading}");
    }
    assert_eq!(trace(&text.replace("Initial predicate", "Initial\npredicate").replace(" of ", " of\n")).1, expected);
    assert_eq!(trace(&text.replace("is violated", "is\nviolated")).1, expected);
}

#[test]
fn a_state_is_never_dropped_or_shortened_silently() {
    let text = plain("Invariant Small is violated.", "");
    let one_variable = text.replace("/\\ on = FALSE\n", "").replace("/\\ on = TRUE\n", "").replace("/\\ ", "");
    for (text, line) in [
        (text.replace("State 3", "**State 3"), 11),
        (text.replace("State 3:", "Sta\nte 3:"), 13),
        (text.replace("State 3:", "Step three"), 12),
        (one_variable.replace("State 3:", "Step three"), 10),
        (text.replace("/\\ on = TRUE", "Progress(3) at noon\n/\\ on = TRUE"), 14),
        (text.replace("TRUE", "TR\nUE"), 14),
        (text[..text.find("module Count>\n/\\ n = 2").expect("it has a third state")].to_owned(), 11),
    ] {
        let (status, report) = trace(&text);
        assert!(status == Some(2) && report.contains(&format!("Line {line},")), "{text}: {report}");
    }
    let cut_off = &text[..text.find("/\\ on = TRUE").expect("it has a third state")];
    assert!(trace(cut_off).1.contains("may be cut off"));
}

#[test]
fn the_verdict_is_the_error_of_tlc_also_with_tool() {
    for (error, ending, parts) in [
        ("Deadlock reached.", "", &["✗ Deadlock freedom  TLC reports: Deadlock reached."][..]),
        ("Invariant Small is violated.", "", &["✗ Invariant  TLC reports: Invariant Small is violated."]),
        ("Action property Grows is violated.", "", &["✗ Property  TLC reports: Action property Grows"]),
        (
            "The first argument of Assert evaluated to FALSE; the second argument was:\n\"big\"",
            "",
            &["✗ Assertion", "\"big\""],
        ),
        ("Attempted to apply Head to the empty sequence.", "", &["✗ Error-free evaluation  TLC reports: Attempted"]),
        (
            "Temporal properties were violated.",
            "State 4: Stuttering\n\n",
            &["✗ Property", "state 4  failure", "Stuttering", "stays in state 3"],
        ),
        (
            "Temporal properties were violated.",
            "Back to state 2: <Reset>\n\n",
            &["✗ Property", "repeats from state 2", "is Reset"],
        ),
    ] {
        let (status, text) = trace(&plain(error, ending));
        assert!(status == Some(1) && parts.iter().all(|part| text.contains(part)), "{error}: {text}");
        assert_eq!(trace(&tool(error, &ending.replace("Back to state 2", "2: Back to state"))).1, text);
    }
}

#[test]
fn states_have_the_numbers_that_their_tool_gives_them() {
    let first = |text: String| text.lines().find(|line| line.starts_with("state ")).map(|line| line.trim().to_owned());
    let of_case = |case: &str| first(out(&call(&["trace", &format!("tests/data/traces/cases/{case}")])));
    assert_eq!(first(trace(&plain("Deadlock reached.", "")).1).as_deref(), Some("state 1"));
    assert_eq!(of_case("tlc-dump.json").as_deref(), Some("state 1"));
    assert_eq!(of_case("itf-unit.itf.json").as_deref(), Some("state 0"));
}

#[test]
fn an_excerpt_keeps_the_numbers_of_its_states() {
    for (ending, part) in [
        ("", "state 3  failure"),
        ("State 4: Stuttering\n\n", "stays in state 3"),
        ("Back to state 1: <Reset>\n\n", "repeats from state 1"),
    ] {
        let text = plain("", ending);
        let excerpt = &text[text.find("State 2").expect("it has a second state")..];
        let (status, report) = trace(excerpt);
        assert!(status == Some(1) && report.contains("begins at state 2") && report.contains(part), "{report}");
        assert_eq!(trace(&excerpt.replace("State 3", "State 5")).0, Some(2));
    }
}

#[test]
fn the_prefixes_of_a_log_are_skipped() {
    for text in [plain, tool].map(|print| print("Invariant Small is violated.", "")) {
        let expected = trace(&text);
        for prefix in
            ["2026-01-02T10:00:0$.123Z ", "[10:00:$] ", "check\tRun TLC\t10:$ ", "#12 0.$ ", "tlc-1  | ", "> "]
        {
            let line = |(number, line): (usize, &str)| {
                (prefix.replace('$', &number.to_string()) + line).trim_end().to_owned() + "\r\n"
            };
            assert_eq!(trace(&text.lines().enumerate().map(line).collect::<String>()), expected, "{prefix}");
        }
    }
}

#[test]
fn an_export_of_the_toolbox_opens() {
    let state = |position: usize| {
        format!("[\n _TEAction |-> [position |-> {position}, name |-> \"Inc\"],\nn |-> {position}\n]")
    };
    let export = |positions: [usize; 3]| trace(&format!("<<\n{}\n>>\n", positions.map(state).join(",\n")));
    for (positions, status, part) in [
        ([1, 2, 3], 1, "2 → 3"),
        ([7, 8, 9], 1, "state 9  failure"),
        ([1, 2, 1], 1, "The step back is Inc"),
        ([1, 2, 4], 2, "Expected state 3"),
    ] {
        let (actual, report) = export(positions);
        assert!(actual == Some(status) && report.contains(part) && !report.contains("_TEAction"), "{report}");
    }
    assert!(trace("<< [n |-> 0], [n |->").1.contains("cut off"));
}

#[test]
fn comments_before_a_trace_are_skipped() {
    for text in [r#"[{"n": 0}, {"n": 1}]"#, "<<([n |-> 0]), ([n |-> 1])>>"] {
        for start in ["// a\n# b\n", "/* a\nb */ ", "\\* a\n(* b *)\n", "See:\n```\n// a\n"] {
            let (status, report) = trace(&format!("{start}{text}"));
            assert!(status == Some(1) && report.contains("0 → 1"), "{start}: {report}");
        }
    }
}

#[test]
fn too_many_rows_get_a_notice() {
    for count in [100, 101] {
        let function = (0..count).map(|node| format!("n{node} :> 0")).collect::<Vec<_>>().join(" @@ ");
        let history = (0..count).map(|process| format!("{process} :invoke :read nil\n")).collect();
        for text in [format!("<<[term |-> ({function})]>>"), format!("<<[all |-> [term |-> ({function})]]>>"), history]
        {
            assert_eq!(trace(&text).1.contains("share one row"), count > 100, "{text}");
        }
    }
}
