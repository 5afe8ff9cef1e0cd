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
        ("Temporal properties were violated.", "Back to state 2: <Reset>\n\n", &["✗ Property", "repeats from state 2"]),
    ] {
        let (status, text) = trace(&plain(error, ending));
        assert!(status == Some(1) && parts.iter().all(|part| text.contains(part)), "{error}: {text}");
        assert_eq!(trace(&tool(error, &ending.replace("Back to state 2", "2: Back to state"))).1, text);
    }
}

#[test]
fn states_have_the_numbers_that_their_tool_gives_them() {
    let first = |text: String| text.lines().find(|line| line.starts_with("state ")).map(|line| line.trim().to_owned());
    let of_case = |case: &str| first(out(&call(&["trace", &format!("tests/traces/cases/{case}")])));
    assert_eq!(first(trace(&plain("Deadlock reached.", "")).1).as_deref(), Some("state 1"));
    assert_eq!(of_case("tlc-dump.json").as_deref(), Some("state 1"));
    assert_eq!(of_case("itf-unit.itf.json").as_deref(), Some("state 0"));
}
