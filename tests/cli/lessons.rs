//! `run` on a lesson: its claims, its answers and its goals, and the errors of its form.

use std::fs;
use std::path::Path;

use super::{call, call_with, errors, out};

/// The lesson that the handbook tells a teacher to write.
fn example() -> &'static str {
    let chapter = include_str!("../../docs/handbook/teaching.md");
    let (_, rest) = chapter.split_once("```text\n").expect("the chapter has a lesson");
    rest.split_once("```").expect("its block ends").0
}

/// Runs the example with one change. Returns the status, and the output with single spaces.
fn run_with(old: &str, new: &str) -> (Option<i32>, String) {
    assert!(example().contains(old), "{old}");
    let output = call_with(&["run", "-"], &example().replacen(old, new, 1));
    (output.status.code(), Vec::from_iter((out(&output) + &errors(&output)).split_whitespace()).join(" "))
}

fn line_of(text: &str) -> usize {
    1 + example().lines().position(|line| line.contains(text)).expect("the example has it")
}

#[test]
fn every_claim_and_answer_of_the_built_in_lessons_is_true() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/scenarios");
    let folders = fs::read_dir(root).unwrap().flat_map(|folder| fs::read_dir(folder.unwrap().path()));
    let files = folders.flatten().map(|file| file.unwrap().path().display().to_string());
    let lessons = Vec::from_iter(files.filter(|file| file.ends_with(".lesson")));
    assert_eq!(lessons.len(), 31);
    let output = call(&Vec::from_iter(["run"].into_iter().chain(lessons.iter().map(String::as_str))));
    assert!(output.status.success(), "{}{}", out(&output), errors(&output));
}

#[test]
fn the_handbooks_lesson_passes_as_people_save_it() {
    for text in [example().to_owned(), format!("\u{feff}{}", example().replace('\n', "\r\n"))] {
        let output = call_with(&["run", "-", "--tables"], &text);
        assert!(output.status.success(), "{}", out(&output));
        assert_eq!(out(&output).matches("is as its tables say").count(), 3);
        assert!(out(&output).contains("One vote, one leader"));
    }
}

#[test]
fn a_false_claim_answer_or_solution_fails_at_its_line() {
    let claim = "term Michel Aïcha is 1";
    for false_one in [
        "role Tom is leader",
        "earlier Tom crashes",
        "never role Michel is candidate",
        "later term Tom is 9",
        "end term Tom is 0",
    ] {
        let (status, report) = run_with(claim, false_one);
        let expected = format!("{}: The claim “{false_one}” is false.", line_of(claim));
        assert!(status == Some(1) && report.contains(&expected), "{report}");
    }
    for (old, new, message) in [
        ("; not role Aïcha is leader", "", "The wrong answer “Michel” is true"),
        ("Both | role Michel Aïcha", "Both | role Tom", "The right answer “Both” is false"),
        ("; not role Aïcha is leader", "; role Aicha is leader", "Aicha"),
        ("; not role Aïcha is leader", "; rolle Aïcha is leader", "no column “rolle”. Did you mean “role”?"),
        ("allow      crash 2", "allow crsh 2", "The solution needs “allow crash 2”"),
        ("solution   at 10s crash follower\n", "", "The solution does not meet this goal"),
        ("role nobody is leader for 15s", "role some is leader", "met without any action"),
    ] {
        let (status, report) = run_with(old, new);
        assert!(status == Some(1) && report.contains(message), "{report}");
    }
}

#[test]
fn a_goal_lasts_to_the_end_of_a_run_in_which_nothing_happens_any_more() {
    let (status, report) = run_with("allow      crash 2", "solution at 9s crash follower");
    assert_eq!(status, Some(0), "{report}");
}

#[test]
fn an_answer_with_rules_is_right_only_if_they_bear_out_the_replay() {
    let asked = |right: &str, wrong: &str| format!("question Which?\nright A | rules {right}\nwrong B | rules {wrong}");
    let button = "try        Replay with the rule";
    assert_eq!(run_with(button, &asked("+vote_once", "-no_op")).0, Some(0));
    let (_, report) = run_with(button, &asked("-no_op", "+vote_once"));
    assert!(report.contains("right answer “A” is false") && report.contains("wrong answer “B” is true"), "{report}");
}

#[test]
fn an_incomplete_lesson_is_refused_with_its_line() {
    let of_table = line_of("Term 1 has two leaders");
    for (old, new, line, message) in [
        ("question   Who will win?", "", of_table, "A question needs"),
        ("right      Both", "wrong      Both", of_table, "one line “right”"),
        ("animate", "try Go", of_table, "either a question or"),
        ("right      Both", "right      Michel", line_of("right  "), "words of its own"),
        ("claim      term Michel Aïcha is 1", "why No.", line_of("claim  "), "needs a line “wrong” above"),
        ("claim      term Michel Aïcha is 1", "try Go", line_of("story  "), "no table precedes it"),
        ("animate", "animat", line_of("animate"), "“animate”"),
        ("+vote_once", "+vote_onse", line_of("replay  "), "vote_once"),
        ("story      Two candidates", "replay", line_of("story  "), "needs a story above it"),
        ("for 15s", "for ever", line_of("goal  "), "Expected a time"),
        ("crash 2", "crash", line_of("allow  "), "verbs and numbers"),
        ("at 1.2s", "at 9s", line_of("at 1.2s"), "The run ends at 3s"),
    ] {
        let (status, report) = run_with(old, new);
        assert!(status == Some(2) && report.contains(message) && report.contains(&format!("ine {line}")), "{report}");
    }
    let output = call_with(&["lint", "-"], example());
    assert!((out(&output) + &errors(&output)).contains("This is a lesson."));
}

#[test]
fn an_author_can_make_a_card_red() {
    let story = "protocol raft\nnodes a b c\nrun 9s\ntable Alone\nwhen role some is leader\n";
    let tables = |lines: &str| out(&call_with(&["run", "-", "--tables"], &format!("{story}{lines}")));
    assert!(!tables("").contains("Goes wrong"));
    assert!(tables("failed role a b\n").contains("Goes wrong"));
    assert!(tables("failed role d\n").contains("“d”"));
}
