//! Each history has a fact a line: its node, its kind, its fields, and `@` with its line. `+` in place of a node stays
//! in the frame.

use serde_json::{Value, json};

use super::*;
use crate::play::Violation;

const STARTS: &str = "0 Start has_log=true\n1 Start has_log=true\n2 Start has_log=true\n";

fn fact(words: &[&str]) -> String {
    let mut fact = json!({
        "is": words[0], "at": [], "written_at": [], "after": [], "fields": "", "is_certain": true, "first": 1,
        "is_in_handler": false, "is_vote": false, "consents": true, "previous": -1, "count": 0, "name": "field",
    });
    for word in &words[1..] {
        match word.split_once('=') {
            Some((name, value)) => fact[name] = serde_json::from_str(value).unwrap_or_else(|_| Value::from(value)),
            None => fact["at"] = json!([word.replace('@', "a.go:")]),
        }
    }
    fact.to_string()
}

/// The line that a history is traced to; empty if the trace has only steps.
fn traced(property: &'static str, parts: &[&str]) -> String {
    let violation = Violation { property, title: "", is_liveness: false, text: String::new() };
    let mut record = Record { violation: Some(violation), servers: 3, ..Record::default() };
    let mut when = Moment::default();
    for line in [STARTS].iter().chain(parts).flat_map(|part| part.lines()) {
        let words: Vec<&str> = line.split_whitespace().collect();
        if let Ok(node) = words[0].parse() {
            when = Moment { frame: when.frame + 1, node, ..when };
        }
        record.facts.push((when, fact(&words[1..])));
    }
    let trace = Trace::of(&record, &serde_json::from_str(r#"{"files": {}}"#).unwrap());
    assert!(!trace.steps.is_empty(), "the history is not understood");
    trace.place().map(Place::to_string).unwrap_or_default()
}

/// The vote is at line 10, and the win at line 11.
fn elects(voter: usize, winner: usize, term: u64) -> String {
    format!(
        "{winner} Term term={term}\n{voter} Term term={term}\n+ Vote term={term} candidate={winner} @10
         + Reply peer={winner} term={term} is_vote=true\n{winner} Leads term={term} @11"
    )
}

fn appends(node: usize, term: u64, command: &str) -> String {
    format!("{node} Log kept=0 @20\n+ Entry index=1 term={term} command={command} @21")
}

fn commits(node: usize, command: &str) -> String {
    format!("{node} Commit index=1 @30\n+ Apply index=1 command={command} @31")
}

/// s0 leads in term 1, and commits x after `middle`. Then s2 is elected by s1, and commits y.
fn overwritten(middle: &[&str]) -> String {
    let first = [elects(1, 0, 1), appends(0, 1, "x")].join("\n");
    let rest = [commits(0, "x"), elects(1, 2, 2), appends(2, 2, "y"), appends(1, 2, "y"), commits(2, "y")].join("\n");
    traced("same_commands", &[&first, &middle.join("\n"), &rest])
}

#[test]
fn a_second_vote_is_traced_to_what_has_undone_the_first() {
    let restart = "1 Start has_log=true\n+ Term term=0";
    let with = |middle: &str| traced("one_leader", &[&elects(1, 0, 1), middle, &elects(1, 2, 1)]);
    assert_eq!(with("1 Vote term=1 candidate=-1 @5"), "a.go:5");
    assert_eq!(with("0 Vote term=1 candidate=-1 @5"), "a.go:10");
    assert_eq!(with(restart), "a.go:10");
    assert_eq!(with(&format!("1 Save has_log=true has_vote=true\n{restart}")), "");
}

#[test]
fn a_vote_from_an_earlier_term_is_traced_to_its_reply() {
    let first = "0 Term term=1\n1 Reply peer=0 term=1 is_vote=true @4\n0 Leads term=1";
    assert_eq!(traced("one_leader", &[first, &elects(1, 2, 1)]), "a.go:4");
}

#[test]
fn a_win_with_votes_of_another_term_is_traced_to_the_winner() {
    assert_eq!(
        traced("one_leader", &[&elects(1, 2, 1), &elects(1, 0, 2), "2 Term term=2\n2 Leads term=2 @7"]),
        "a.go:7"
    );
}

#[test]
fn a_lost_entry_is_traced_to_its_removal_and_not_to_a_cleared_vote() {
    assert_eq!(overwritten(&["0 Vote term=1 candidate=-1 @5", &appends(1, 1, "x"), "1 Log kept=0 @6"]), "a.go:6");
}

#[test]
fn an_entry_that_a_crash_takes_is_traced_to_its_append_unless_it_was_saved() {
    let restart = "+ Reply peer=0 term=1\n1 Start has_log=true";
    assert_eq!(overwritten(&[&appends(1, 1, "x"), restart]), "a.go:21");
    assert_eq!(overwritten(&[&appends(1, 1, "x"), "+ Save has_log=true has_vote=true", restart]), "");
}

#[test]
fn a_commit_in_a_minority_is_traced_to_what_was_counted() {
    let counts = "0 Move cursor=matchIndex peer=1 from=0 to=1 @8";
    assert_eq!(overwritten(&[]), "a.go:30");
    assert_eq!(overwritten(&[counts]), "a.go:8");
    assert_eq!(overwritten(&["1 Reply peer=0 term=1 previous=0 count=1 @9", counts]), "a.go:9");
}

#[test]
fn a_leader_without_a_committed_entry_is_traced_to_the_vote() {
    assert_eq!(overwritten(&[&appends(1, 1, "x")]), "a.go:10");
}

#[test]
fn figure_8_is_traced_to_the_commit_and_not_to_the_rightful_removal() {
    let alone = [elects(1, 0, 1), appends(0, 1, "x"), elects(1, 2, 2), appends(2, 2, "y")].join("\n");
    let counted = [elects(1, 0, 3), appends(1, 1, "x"), commits(0, "x")].join("\n");
    let replaced = [elects(1, 2, 4), appends(1, 2, "y"), commits(2, "y")].join("\n");
    assert_eq!(traced("same_commands", &[&alone, &counted, &replaced]), "a.go:30");
}

#[test]
fn an_entry_that_no_leader_has_made_is_traced_to_its_writer() {
    let sound = [elects(1, 0, 1), appends(0, 1, "x"), appends(1, 1, "x"), commits(0, "x")].join("\n");
    assert_eq!(traced("same_commands", &[&sound, &appends(2, 0, "nil"), &commits(2, "nil")]), "a.go:21");
}

#[test]
fn only_a_refusal_that_repeats_has_a_line() {
    let refusal = "1 Request method=Append\n+ Reply peer=0 term=1 consents=false @9\n";
    let with = |count| traced("progress", &[&elects(1, 0, 1), &appends(0, 1, "x"), &refusal.repeat(count)]);
    assert_eq!([with(1), with(3)], ["", "a.go:9"]);
}

#[test]
fn a_read_without_start_has_a_line_only_if_its_server_is_behind() {
    let write = r#"3 Ask key=x value=a1
        0 Apply index=1 command=a1#1
        + Answer clerk=3 index=1 command=a1#1 applied=1 has_result=true @40
        3 Return answer=OK calls=1
        3 Ask key=x value="""#;
    let with = |applied| {
        let read = format!(r#"1 Answer clerk=3 index=0 command="" applied={applied} has_result=true @41"#);
        traced(LINEARIZABLE, &[write, &read, "3 Return answer=nothing calls=1 @42"])
    };
    assert_eq!([with(0), with(1)], ["a.go:41", ""]);
}
