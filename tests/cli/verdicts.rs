//! A script passes only for the reason that it states, and `run` says what its verdict leaves out.

use serde_json::Value;

use super::{call, call_with, errors, folder, out};

const WRITE: &str = "protocol raft\nnodes a b c\nat 0ms force no_leader at a\nat 5s write x=1 to a\nrun 8s\n";
const TWO_LEADERS: &str = "protocol raft\nnodes a b c\nspacing 0ms\nrules ladder paper -vote_once\n\
                           at 1s force no_leader at a\nat 1s force no_leader at b\nrun 30s\n";
/// With `reject_lower`, b refuses the old Accept, so there is no Accepted for line 12.
const OLD_BALLOT: &str = "protocol paxos\nnodes a b c\nspacing 0ms\nnetwork latency=10ms\nrules -reject_lower\n\
                          at 1s cut a - c\nat 1s delay next Accept a -> b by 5s\nat 1s propose x at a\n\
                          at 1.1s hold retry at a\nat 2s propose y at c\nat 3s deliver Accept a -> b\n\
                          at 3.001s deliver Accepted b -> a\nrun 10s\nexpect from 0s property agreement\n\
                          verdict broken, fixed by reject_lower\n";

/// The exit status, and all that is printed.
fn on_script(args: &[&str], script: &str) -> (Option<i32>, String) {
    let output = call_with(&[args, &["-"]].concat(), script);
    (output.status.code(), out(&output) + &errors(&output))
}

fn json_of(script: &str) -> Value {
    let (_, text) = on_script(&["run", "--json"], script);
    serde_json::from_str(text.lines().next().unwrap_or_default()).expect("the first line is JSON")
}

#[test]
fn a_sentence_in_any_quotes_is_no_value() {
    for ending in [
        "else 'It got through'",
        "else ‘It got through’",
        "else `It got through`",
        "else „It got through“",
        "else « It got through »",
        "else\"It got through\"",
        "else: \"It got through\"",
        "ELSE \"It got through\".",
        "else \"It got through",
    ] {
        let json = json_of(&format!("{WRITE}expect store nobody is x=1 {ending}"));
        assert_eq!(json["assertions"]["status"], "broken", "{ending}: {json}");
        assert_eq!(json["explanation"]["headline"], "It got through", "{ending}");
    }
}

#[test]
fn a_sentence_without_quotes_or_with_text_after_it_is_refused() {
    for claim in
        ["store nobody is x=1", "not store a has x=1", "store a is nothing", "not answer write x=1 to a is done"]
    {
        for ending in
            ["else It got through", "else", "Else: it got through", "else \"It got\" through", "else 'No' or so"]
        {
            let (status, text) = on_script(&["run"], &format!("{WRITE}expect {claim} {ending}"));
            assert!(
                status == Some(2) && text.contains("Line 6") && text.contains("“else”"),
                "{claim} {ending}: {text}"
            );
        }
    }
    let (status, text) = on_script(&["check"], &format!("{WRITE}check timers 0\nreach store a is x=1 else \"No\""));
    assert!(status == Some(2) && text.contains("“else”"), "{text}");
}

#[test]
fn the_word_else_can_still_be_a_value() {
    for lines in [
        "at 6s write 1 to a\nat 7s write else to a\nexpect log a has 1 else",
        "expect log a lacks else",
        "expect not answer write x=1 to a is refused: ask someone else",
    ] {
        let (status, text) = on_script(&["run"], &format!("{WRITE}{lines}"));
        assert!(status == Some(0) && !text.contains("warning"), "{lines}: {text}");
    }
}

#[test]
fn other_prose_among_the_values_of_a_negative_expectation_is_warned_of() {
    for values in
        ["x=1 \"Lost\"", "x=1 // why", "x=1 -- why", "x=1 otherwise no", "x=1 and y=2", "'x=1'", "x=1, else \"No\""]
    {
        let (_, text) = on_script(&["run"], &format!("{WRITE}expect store nobody is {values}"));
        assert!(text.contains("is compared as a value"), "{values}: {text}");
    }
}

#[test]
fn a_violation_that_the_script_does_not_check_is_reported_and_the_verdict_stays() {
    let holding = format!("{TWO_LEADERS}expect role some is leader\nverdict holds\n");
    let (status, text) = on_script(&["run"], &holding);
    assert!(status == Some(0) && text.contains("✅ holds") && text.contains("How it happened"), "{text}");
    let json = json_of(&holding);
    assert_eq!((&json["passed"], &json["violated"][0]["property"]), (&true.into(), &"election_safety".into()));
    assert_eq!(json["explanation"]["frame"], json["violated"][0]["frame"]);
    assert!(on_script(&["render", "--as", "markdown"], &holding).1.contains("is violated at frame"));

    let without_verdict = format!("{TWO_LEADERS}expect role some is leader\n");
    let files = [("1.txt", &*holding), ("2.txt", &without_verdict), ("3.txt", TWO_LEADERS), ("4.txt", WRITE)];
    let (folder, junit) = (folder("unchecked", &files), folder("unchecked", &[]).join("report.xml"));
    let text = out(&call(&["run", "--junit", &junit.to_string_lossy(), &folder.to_string_lossy()]));
    assert_eq!(text.matches("warning: The run violates election_safety").count(), 3, "{text}");
    assert_eq!(text.matches("both led in term 1").count(), 3, "{text}");
    assert_eq!(std::fs::read_to_string(junit).expect("it was written").matches("election_safety").count(), 3);
    assert_eq!(json_of(WRITE)["violated"], Value::Array(Vec::new()));
}

#[test]
fn a_violation_that_remains_with_the_fix_is_reported() {
    let script = format!("{TWO_LEADERS}expect at 5s log some has ∅\nverdict broken, fixed by no_op\n");
    let (status, text) = on_script(&["run"], &script.replace("-vote_once", "-vote_once -no_op"));
    assert!(status == Some(0) && text.contains("With the fix, the run violates election_safety"), "{text}");
}

#[test]
fn an_action_that_the_fix_prevents_is_skipped() {
    let passing = "✅ with reject_lower on, where line 13 is impossible and skipped";
    for action in ["drop Accepted b -> a", "duplicate Accepted b -> a", "delay Accepted b -> a by 1s"] {
        // The copy of the Accept still violates the invariant if the answer to the first is dropped.
        let script = OLD_BALLOT.replace("at 3s deliver", "at 3s duplicate Accept a -> b\nat 3s deliver");
        let script = script.replace("deliver Accepted b -> a", action);
        let (status, text) = on_script(&["run"], &script);
        assert!(status == Some(0) && text.contains(passing), "{action}: {text}");
    }
    assert_eq!(json_of(OLD_BALLOT)["skippedWithFix"][0]["line"], 12);
    for args in [
        &["run"][..],
        &["run", "--tables", "--rules", "+reject_lower"],
        &["render"],
        &["render", "--rules", "+reject_lower"],
    ] {
        let (status, text) = on_script(args, OLD_BALLOT);
        assert_eq!(status, Some(0), "{args:?}: {text}");
    }
    let (status, text) = on_script(&["lint"], OLD_BALLOT);
    assert!(status != Some(2) && !text.contains("in flight"), "{text}");
}

#[test]
fn an_action_that_is_impossible_as_written_stays_an_error() {
    let script = OLD_BALLOT.replace("Accepted b -> a", "Accepted c -> a");
    for args in [&["run"][..], &["run", "--rules", "+reject_lower"], &["render", "--rules", "+reject_lower"], &["lint"]]
    {
        let (status, text) = on_script(args, &script);
        assert!(status == Some(2) && text.contains("No Accepted is in flight"), "{args:?}: {text}");
    }
}
