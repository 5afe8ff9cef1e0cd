//! A script passes only for the reason that it states, and `run` says what its verdict leaves out.

use serde_json::Value;

use super::{call_with, errors, out};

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
    let (status, text) =
        on_script(&["find", "--check"], &format!("{WRITE}check timers 0\nreach store a is x=1 else \"No\""));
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
fn other_prose_among_the_values_of_a_negative_expectation_is_refused() {
    for values in
        ["x=1 \"Lost\"", "x=1 // why", "x=1 -- why", "x=1 otherwise no", "x=1 and y=2", "'x=1'", "x=1, else \"No\""]
    {
        let (status, text) = on_script(&["run"], &format!("{WRITE}expect store nobody is {values}"));
        assert!(status == Some(2) && text.contains("is compared as a value"), "{values}: {text}");
    }
}

/// The line that a report suggests.
fn suggested_line(report: &str) -> &str {
    let (_, rest) = report.split_once("If that is intended, add: ").expect(report);
    rest.split_once(" (").expect(report).0
}

#[test]
fn a_violated_invariant_fails_unless_the_script_declares_it() {
    for ending in ["", "expect role some is leader\n", "expect role some is leader\nverdict holds\n"] {
        let script = format!("{TWO_LEADERS}{ending}");
        let (status, text) = on_script(&["run"], &script);
        assert!(status == Some(1) && !text.contains('✅'), "{text}");
        assert!(text.contains("both led in term 1") && text.contains("How it happened"), "{text}");
        let json = json_of(&script);
        assert_eq!((&json["passed"], &json["violated"][0]["property"]), (&false.into(), &"election_safety".into()));
        assert_eq!(json["explanation"]["frame"], json["violated"][0]["frame"]);
        let declared = format!("{script}{}\n", suggested_line(&text));
        assert_eq!(on_script(&["run"], &declared).0, Some(0), "{declared}");
    }
    let switched = TWO_LEADERS.replace(" -vote_once", "");
    assert_eq!(on_script(&["run"], &switched).0, Some(0));
    assert_eq!(on_script(&["run", "--rules", "-vote_once"], &switched).0, Some(1));
    assert_eq!(json_of(WRITE)["violated"], Value::Array(Vec::new()));
}

#[test]
fn a_document_cannot_say_that_a_run_with_a_violation_holds() {
    let rendered = |claim: &str, lines: &str| {
        on_script(&["render", "--blocks"], &format!("{claim}\n\n```consensus-lab at=end\n{TWO_LEADERS}{lines}```\n"))
    };
    let declared = "expect by 2s not property election_safety\n";
    for lines in ["", "expect role some is leader\nverdict holds\n", declared] {
        assert_eq!(rendered("This run holds.", lines).0, Some(1), "{lines}");
    }
    assert_eq!(rendered("", "expect role some is leader\n").0, Some(1));
    assert_eq!(rendered("This run holds, except for `election_safety`.", declared).0, Some(0));
    let (status, text) = rendered("", "");
    assert!(status == Some(0) && text.contains("is violated at frame"), "{text}");
}

#[test]
fn a_broken_story_shows_a_violation_that_its_expectations_miss() {
    let working = TWO_LEADERS.replace(" -vote_once", "");
    let story = "table One\nwhen role a is leader\nwithout vote_once\ntable Two\nwhen role a b is leader\n";
    let script = format!("{working}expect role some is leader\n{story}");
    let (status, text) = on_script(&["render", "--as", "markdown", "--rules", "-vote_once"], &script);
    assert!(status == Some(0) && text.contains("✗ broken, as declared"), "{text}");
}

#[test]
fn a_violation_that_remains_with_the_fix_fails_too() {
    let script = format!("{TWO_LEADERS}expect at 5s log some has ∅\nverdict broken, fixed by no_op\n");
    let script = script.replace("-vote_once", "-vote_once -no_op");
    let (status, text) = on_script(&["run"], &script);
    assert!(status == Some(1) && text.contains("with no_op on, election_safety is violated"), "{text}");
}

#[test]
fn a_line_that_cannot_mean_what_it_says_is_refused_by_every_command() {
    for (line, message) in [
        ("expect from 0s role nobody is Leader", "never shows “Leader”"),
        ("expect store b lacks x:1", "expected KEY=VALUE"),
        ("expect store b lacks X=1", "case-sensitive"),
        ("expect by 7 role a is leader", "needs a unit"),
        ("at 6000 crash b", "needs a unit"),
        ("params heartbeat=500", "needs a unit"),
        ("at 1s chaos seed=1 every=700 for 1s", "needs a unit"),
    ] {
        let script = format!("{WRITE}{line}\n");
        let assert_refused = |args: &[&str], script: &str| {
            let (status, text) = on_script(args, script);
            assert!(status == Some(2) && text.contains(message) && text.contains("Line 6"), "{args:?} {line}: {text}");
        };
        for args in [&["run"][..], &["render"], &["lint"], &["swarm", "--seeds", "1"], &["find", "--timers", "0"]] {
            assert_refused(args, &script);
        }
        assert_refused(&["run", "--itf", concat!(env!("CARGO_TARGET_TMPDIR"), "/misread.itf.json")], &script);
        assert_refused(&["find", "--check"], &format!("{script}check property election_safety timers 0\n"));
        assert!(consensus_lab::scenario::read(&script).is_err(), "{line}");
        let (status, text) = on_script(&["run"], &format!("# origin: search\n{script}"));
        assert!(status != Some(2) && text.contains("warning: Line 7"), "a saved failure opens: {text}");
    }
    assert_eq!(on_script(&["run"], &format!("{WRITE}expect store b lacks X=1  # always\n")).0, Some(0));
}

#[test]
fn a_table_at_another_moment_than_it_says_is_refused() {
    for (when, status) in [("b votes for c", 2), ("role nobody is Leader", 2), ("b votes for a", 0)] {
        let script = format!("{WRITE}table Headline\nwhen {when}\n");
        let document = format!("```consensus-lab\n{script}```\n");
        for (args, text) in [(&["run"][..], &script), (&["render"], &script), (&["render", "--blocks"], &document)] {
            let (got, report) = on_script(args, text);
            assert_eq!(got, Some(status), "{args:?} {when}: {report}");
        }
    }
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
