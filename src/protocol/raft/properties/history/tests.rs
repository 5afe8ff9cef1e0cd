//! Tests of the linearizability property on small histories.

use super::*;
use crate::properties::held_after;
use crate::storage::entry::Command;

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);

/// Builds a history from lines. `a: write x=1` invokes a request, and `a: write x=1 -> x=1` responds to it; `-> no` is
/// a refusal and `-> ?` an unknown outcome. `a: write x=1 => no` invokes and responds at once. `a ends` stops a node.
fn history_of(lines: &[&str]) -> History {
    let mut history = History::default();
    for line in lines {
        if let Some(node) = line.strip_suffix(" ends") {
            history.end(node_of(node));
            continue;
        }
        let (node, line) = line.split_once(": ").expect("a line starts with a node name");
        let node = node_of(node);
        let (asked, answer) = match (line.split_once(" => "), line.split_once(" -> ")) {
            (Some((asked, answer)), _) => {
                history.ask(node, &request_of(asked));
                (asked, Some(answer))
            }
            (None, Some((asked, answer))) => (asked, Some(answer)),
            (None, None) => {
                history.ask(node, &request_of(line));
                (line, None)
            }
        };
        match answer {
            Some("no") => history.answer(node, &request_of(asked), &Answer::Failed("no".to_owned())),
            Some("?") => history.answer(node, &request_of(asked), &Answer::unknown("timeout")),
            Some(why) if why.contains(" is not ") => {
                history.answer(node, &request_of(asked), &Answer::Failed(why.to_owned()));
            }
            Some(result) => history.answer(node, &request_of(asked), &Answer::Done(result.to_owned())),
            None => {}
        }
    }
    history
}

fn node_of(name: &str) -> NodeId {
    if name == "a" { A } else { B }
}

fn request_of(line: &str) -> Request {
    let words: Vec<&str> = line.split(' ').collect();
    crate::presentation::script::read(&words, &crate::node::Roster::default())
        .expect("the request is valid script syntax")
}

fn is_linearizable(lines: &[&str]) -> bool {
    match history_of(lines).verdict(true) {
        Linearizability::Holds => true,
        Linearizability::Broken { .. } => false,
        Linearizability::Unchecked(key) => panic!("{key} was not checked"),
    }
}

#[test]
fn a_read_sees_the_last_write_that_was_answered() {
    let before = ["a: write x=1", "a: write x=1 -> x=1", "a: write x=2", "a: write x=2 -> x=2", "b: read x"];
    assert!(is_linearizable(&[&before[..], &["b: read x -> 2"]].concat()));
    assert!(!is_linearizable(&[&before[..], &["b: read x -> 1"]].concat()));
    assert!(!is_linearizable(&[&before[..], &["b: read x -> nothing"]].concat()));
    assert!(is_linearizable(&["b: read y", "b: read y -> nothing"]));
}

#[test]
fn each_of_two_equal_reads_explains_one_answer() {
    let reads = ["a: write x=1 => x=1", "b: read x", "a: write x=2", "a: read x => 2", "b: read x"];
    assert!(!is_linearizable(&[&reads[..], &["b: read x -> 1", "b: read x -> 1"]].concat()));
    assert!(is_linearizable(&[&reads[..], &["b: read x -> 1", "b: read x -> 2"]].concat()));
    assert!(is_linearizable(&[&reads[..], &["b: read x -> 2", "b: read x -> 1"]].concat()));
}

#[test]
fn concurrent_writes_take_effect_in_any_single_order() {
    let both = ["a: write x=1", "b: write x=2", "b: read x", "b: read x -> 1", "a: write x=1 -> x=1"];
    assert!(is_linearizable(&[&both[..], &["a: read x", "a: read x -> 2"]].concat()));
    assert!(is_linearizable(&[&both[..], &["a: read x", "a: read x -> 1"]].concat()));
    let seen = ["a: read x", "a: read x -> 2", "a: read x", "a: read x -> 1"];
    assert!(!is_linearizable(&[&both[..], &seen].concat()), "neither write happens twice");
}

#[test]
fn a_read_may_precede_a_concurrent_write() {
    let lines = ["a: read x", "b: write x=1", "b: write x=1 -> x=1", "a: read x -> nothing"];
    assert!(is_linearizable(&lines));
    assert!(!is_linearizable(&["b: write x=1", "b: write x=1 -> x=1", "a: read x", "a: read x -> nothing"]));
}

#[test]
fn an_unanswered_write_takes_effect_at_most_once_at_any_time() {
    let lost = ["a: write x=1", "a: write x=1 -> x=1", "a: write x=2", "a ends", "b: read x", "b: read x -> 1"];
    assert!(is_linearizable(&lost));
    assert!(is_linearizable(&[&lost[..], &["b: read x", "b: read x -> 2"]].concat()));
    let twice = ["b: read x", "b: read x -> 2", "b: write x=3", "b: write x=3 -> x=3", "b: read x", "b: read x -> 2"];
    assert!(!is_linearizable(&[&lost[..], &twice].concat()));
}

#[test]
fn the_oldest_of_many_pending_reads_is_checked() {
    let asked = ["a: write x=1 => x=1", "b: read x"];
    let before = [&asked[..], &["a: read x"; 100], &["a: write x=2 => x=2", "b: read x"]].concat();
    assert_holds_until(&[&before[..], &["b: read x -> 1"]].concat(), "b: read x -> 1");
    assert_holds_until(&[&before[..], &["b ends"]].concat(), "b: read x => 1");
}

#[test]
fn a_stale_read_in_a_burst_of_reads_is_found() {
    let burst = [&["a: write x=1 => x=1", "a: write x=2 => x=2"][..], &["b: read x"; 16]].concat();
    assert_eq!(verdict_after(&burst, "b: read x -> 2"), "holds");
    assert_eq!(verdict_after(&burst, "b: read x -> 1"), "broken");
    let contended = [&burst[..], &["a: write x=3"; 50]].concat();
    assert_eq!(verdict_after(&contended, "b: read x -> 1"), "broken");
}

#[test]
fn a_node_that_was_asked_the_same_twice_may_answer_either() {
    let twice = ["a: read x", "b: write x=1", "b: write x=1 -> x=1", "a: read x"];
    assert!(is_linearizable(&[&twice[..], &["a: read x -> 1", "a: read x -> nothing"]].concat()));
    assert!(!is_linearizable(&[&twice[..], &["a: read x -> 2"]].concat()));
    let sums = ["a: write x+=1", "b: read x", "b: read x -> 1", "a: write x+=1"];
    assert!(is_linearizable(&[&sums[..], &["a: write x+=1 -> x=2", "a: write x+=1 -> x=1"]].concat()));
    assert!(!is_linearizable(&[&sums[..], &["a: write x+=1 -> x=2", "a: write x+=1 -> x=2"]].concat()));
}

#[test]
fn a_refused_write_must_not_take_effect_and_an_unknown_one_may() {
    let read = ["b: read x", "b: read x -> 1"];
    assert!(!is_linearizable(&[&["a: write x=1 => no"][..], &read].concat()));
    let again = ["a: write x=1 as c#1 => no", "b: write x=1 as c#1"];
    assert!(is_linearizable(&[&again[..], &read].concat()), "the retry may take effect");
    for write in ["a: write x=1", "a: write x=1 as c#1"] {
        let (refused, unknown) = (format!("{write} -> no"), format!("{write} -> ?"));
        assert_holds_until(&[write, &refused, read[0]], read[1]);
        assert_holds_until(&[write, read[0], read[1]], &refused);
        assert!(is_linearizable(&[write, &unknown, read[0], "b: read x -> nothing", read[0], read[1]]));
        assert!(is_linearizable(&[write, read[0], read[1], &unknown]));
    }
}

#[test]
fn a_refusal_applies_only_to_its_own_attempt() {
    let (first, second) = ("a: write x=1 as c#1", "b: write x=1 as c#1 => no");
    let read = ["b: read x", "b: read x -> 1"];
    assert!(is_linearizable(&[first, second, read[0], read[1]]));
    assert!(is_linearizable(&[first, "a: write x=1 as c#1 -> ?", second, read[0], read[1]]));
    assert!(is_linearizable(&[first, "a ends", second, read[0], read[1]]));
    assert_holds_until(&[first, second, "a: write x=1 as c#1 -> no", read[0]], read[1]);
}

#[test]
fn the_outcomes_of_equal_writes_may_come_in_either_order() {
    let twice = ["a: write x+=1", "b: read x => 1", "a: write x+=1"];
    let (refused, unknown) = ("a: write x+=1 -> no", "a: write x+=1 -> ?");
    for answers in [[unknown, refused], [refused, unknown]] {
        assert_holds_until(&[&twice[..], &answers].concat(), "b: read x => 2");
    }
    assert!(is_linearizable(&[&twice[..], &[unknown, "a: write x+=1 -> x=1", "b: read x => 2"]].concat()));
    assert_holds_until(&[&twice[..], &[refused]].concat(), refused);
}

#[test]
fn exactly_one_of_two_competing_comparisons_succeeds() {
    let both = ["a: write x=1 => x=1", "a: cas x 1 2", "b: cas x 1 3"];
    let won = [&both[..], &["a: cas x 1 2 -> x=2"]].concat();
    assert_holds_until(&won, "b: cas x 1 3 -> x=3");
    assert_holds_until(&[&won[..], &["b: cas x 1 3 -> x is not 1"]].concat(), "b: read x => 3");
    assert_holds_until(&[&both[..], &["a: cas x 1 2 -> x is not 1"]].concat(), "b: cas x 1 3 -> x is not 1");
}

#[test]
fn a_comparison_is_checked_against_the_value() {
    assert_holds_until(&["a: cas x 1 2 => x is not 1", "a: cas x nothing 2 => x=2"], "a: cas x 1 2 => x=2");
    assert_holds_until(&["a: write x=1 => x=1", "a: cas x 1 2 => no"], "a: cas x 1 2 => x is not 1");
    let retried = ["a: cas x 1 2 as c#1 => x is not 1", "a: write x=1 => x=1", "b: cas x 1 2 as c#1 => x is not 1"];
    assert_holds_until(&retried, "b: read x => 2");
}

#[test]
fn increments_add_up_and_a_retry_with_a_session_counts_once() {
    let read = |sum: &'static str| ["b: read x".to_owned(), format!("b: read x -> {sum}")];
    let anonymous = ["a: write x+=1", "a: write x+=1 -> x=1", "b: write x+=1", "b: write x+=1 -> x=2"];
    let known = [
        "a: write x+=1 as alice#1",
        "a ends",
        "b: write x+=1 as alice#1",
        "b: write x+=1 as alice#1 -> x=1",
        "a: write x+=1 as alice#1",
    ];
    for (lines, right, wrong) in [(&anonymous[..], "2", "1"), (&known[..], "1", "2")] {
        let with = |sum| {
            let read = read(sum);
            is_linearizable(&[lines, &[&*read[0], &*read[1]]].concat())
        };
        assert!(with(right) && !with(wrong), "{lines:?}");
    }
    assert!(!is_linearizable(&["a: write x+=1", "a: write x+=1 -> x=2"]));
}

#[test]
fn any_of_many_concurrent_writes_may_be_the_last() {
    let writes: Vec<String> = (0..60).map(|value| format!("a: write x={value}")).collect();
    let mut lines: Vec<&str> = writes.iter().map(|line| &**line).collect();
    let answers: Vec<String> = (0..60).map(|value| format!("a: write x={value} -> x={value}")).collect();
    lines.extend(answers.iter().map(|line| &**line));
    for read in ["b: read x => 0", "b: read x => 37", "b: read x => 59"] {
        assert_holds_until(&[&lines[..], &[read]].concat(), "b: read x => 20");
    }
    assert_holds_until(&lines, "b: read x => nothing");
}

/// The verdict on a history extended by one answer.
fn verdict_after(lines: &[&str], answer: &str) -> &'static str {
    match history_of(&[lines, &[answer]].concat()).verdict(true) {
        Linearizability::Holds => "holds",
        Linearizability::Unchecked(_) => "unchecked",
        Linearizability::Broken { .. } => "broken",
    }
}

/// Asserts that `lines` is linearizable, and that adding `answer` makes it non-linearizable.
fn assert_holds_until(lines: &[&str], answer: &str) {
    assert!(is_linearizable(lines), "{lines:?}");
    assert!(!is_linearizable(&[lines, &[answer]].concat()), "{lines:?} and then {answer}");
}

#[test]
fn an_observed_write_does_not_take_effect_again() {
    // The first write stays applied whether another write is refused or answered, or its node stops.
    for between in [&["b: write x=2 => no"][..], &["b: write x=2 => x=2"], &["a ends"]] {
        let seen = ["a: write x=1", "b: read x", "b: read x -> 1"];
        let replaced = ["b: write x=3 => x=3", "b: read x"];
        assert_holds_until(&[&seen[..], between, &replaced].concat(), "b: read x -> 1");
    }
}

#[test]
fn a_read_may_see_any_pending_write() {
    let writes = ["a: write x=1", "a: write x=2", "a: write x=3", "a: write x=4", "a: write x=5"];
    for answer in ["b: read x -> 1", "b: read x -> 5"] {
        assert!(is_linearizable(&[&writes[..], &["b: read x", answer]].concat()), "{answer}");
    }
}

#[test]
fn a_restarted_node_answers_only_new_requests() {
    let read = ["a: read x", "a ends", "b: write x=1 => x=1", "a: read x"];
    assert_holds_until(&read, "a: read x -> nothing");
    let write = ["a: write x=1", "b: read x", "b: read x -> 1", "a ends", "b: write x=2 => x=2"];
    let again = ["a: write x=1 => x=1", "b: read x"];
    assert_holds_until(&[&write[..], &again].concat(), "b: read x -> 2");
}

#[test]
fn abandoned_commands_are_counted_per_operation() {
    let lost = ["a: write x=1", "a ends", "a: write x=2", "a ends", "b: read x", "b: read x -> 2"];
    let replaced = ["b: write x=3 => x=3", "b: read x"];
    let before = [&lost[..], &replaced].concat();
    assert!(is_linearizable(&[&before[..], &["b: read x -> 1"]].concat()));
    assert_holds_until(&before, "b: read x -> 2");
    // Either the write or the increment produced the value, so the other may still take effect.
    let either = ["a: write x=1", "a ends", "a: write x+=1", "a ends", "b: read x", "b: read x -> 1"];
    assert!(is_linearizable(&[&either[..], &replaced, &["b: read x -> 1"]].concat()));
    assert!(is_linearizable(&[&either[..], &replaced, &["b: read x -> 4"]].concat()));
}

#[test]
fn many_identical_abandoned_commands_are_decided() {
    let mut lines = ["a: write x=1", "a: write x=2", "a ends"].repeat(256);
    lines.push("b: read x");
    assert!(is_linearizable(&[&lines[..], &["b: read x -> 2"]].concat()));
    assert_eq!(verdict_after(&lines, "b: read x -> 3"), "broken", "the search was exhaustive");
}

#[test]
fn the_numbers_of_requests_values_keys_and_clients_have_no_limit() {
    for template in [
        "a: write x=N",
        "a: write x=N => ?",
        "a: write x=N => x=N",
        "a: write kN=1 => kN=1",
        "a: write x=N as cN#1 => x=N",
        "a: write x+=1 as cN#1 => ?",
    ] {
        let many: Vec<String> = (0..300).map(|number| template.replace('N', &number.to_string())).collect();
        let mut lines = vec!["b: read x", "a: write x=7"];
        lines.extend(many.iter().map(|line| &**line));
        assert_eq!(verdict_after(&lines, "b: read x -> 7"), "holds", "{template}");
        assert_eq!(verdict_after(&lines, "b: read x -> never"), "broken", "{template}");
        assert_eq!(verdict_after(&lines, "b: write x=right => x=wrong"), "broken", "{template}");
    }
}

#[test]
fn a_comparison_that_is_done_has_succeeded_whatever_the_answer_says() {
    assert_holds_until(&["a: cas x nothing 1 => fine"], "a: cas x 2 3 => fine");
}

#[test]
fn one_of_two_equal_commands_is_answered_and_the_other_has_happened_too() {
    let sums = ["b: write x+=10", "a: write x+=1", "a: write x+=1", "b: read x", "b: read x -> 12"];
    let before = [&sums[..], &["a: write x+=1 -> x=11", "b: read x"]].concat();
    assert!(is_linearizable(&[&before[..], &["b: read x -> 12"]].concat()));
    assert_holds_until(&before, "b: read x -> 13");
    assert_holds_until(&before, "b: read x -> 22");
}

#[test]
fn a_completed_command_expires_the_earlier_ones_of_its_session() {
    let asked = ["a: write x=1 as alice#1", "a: write x=2 as alice#2"];
    let answered = ["a: write x=2 as alice#2 -> x=2", "b: write x=3 => x=3", "b: read x"];
    assert_holds_until(&[&asked[..], &answered].concat(), "b: read x -> 1");
    // Other clients' commands, and this client's later ones, may still take effect.
    let others = ["a: write x=5 as bob#1", "a: write x=6 as alice#3"];
    for answer in ["b: read x -> 5", "b: read x -> 6"] {
        assert!(is_linearizable(&[&asked[..], &others, &answered, &[answer]].concat()), "{answer}");
    }
}

#[test]
fn a_retry_gets_the_result_of_its_command() {
    let before = ["a: write x+=1 as alice#1 => x=1", "a: write x=5 => x=5", "b: write x+=1 as alice#1 => x=1"];
    assert_holds_until(&before, "b: write x+=1 as alice#1 => x=5");
    assert_holds_until(&["a: cas x nothing 1 as c#1 => x=1"], "a: cas x nothing 1 as c#1 => x is not nothing");
}

#[test]
fn a_late_retry_takes_effect_once() {
    let asked = ["a: write x=1 as alice#1", "a: write x=2 as alice#2", "b: write x=1 as alice#1"];
    let seen = ["b: read x", "b: read x -> 1", "b: write x=3 => x=3", "b: read x"];
    assert_holds_until(&[&asked[..], &seen].concat(), "b: read x -> 1");
}

#[test]
fn a_different_command_with_a_used_serial_may_or_may_not_take_effect() {
    for (known, other, read) in [
        ("a: write x=1 as alice#2 => x=1", "a: write x=1 as alice#1", "x -> 1"),
        ("a: write x=1 as alice#1 => x=1", "a: write y=1 as alice#1", "y -> 1"),
        ("a: write x=1 as alice#1 => x=1", "a: write x=2 as alice#1", "x -> 2"),
    ] {
        let key = &read[..1];
        let (reset, ask) = (format!("b: write {key}=9 => {key}=9"), format!("b: read {key}"));
        for answer in [format!("b: read {read}"), format!("b: read {key} -> 9")] {
            assert!(is_linearizable(&[known, &reset, other, &ask, &answer]), "{other}, {answer}");
        }
    }
    // Another client sent the same command, so both may take effect.
    let two = ["a: write x=7 as alice#1 => x=7", "b: write x=1", "a: write x=1 as alice#1"];
    let seen = ["b: read x", "b: read x -> 1", "b: write x=3 => x=3", "b: read x", "b: read x -> 1"];
    assert!(is_linearizable(&[&two[..], &seen].concat()));
}

#[test]
fn a_refused_command_does_not_reset_deduplication() {
    let refused = ["a: write x=1 as alice#1 => x=1", "b: write x=5 => x=5", "b: write x=2 as alice#2 => no"];
    let again = ["a: write x=1 as alice#1 => x=1", "b: read x"];
    let before = [&refused[..], &again].concat();
    assert!(is_linearizable(&[&before[..], &["b: read x -> 5"]].concat()), "answered twice, applied once");
    assert_holds_until(&before, "b: read x -> 1");
    let accepted = ["a: write x=2 as alice#2 => x=2", "b: read x", "b: read x -> 2"];
    assert!(is_linearizable(&[&refused[..], &accepted].concat()), "the refused command can be retried");
}

#[test]
fn a_result_for_another_key_does_not_constrain_this_one() {
    let request = Request::Write { command: Command::write(Some("a=b"), "1"), session: None };
    assert_eq!(held_after(&request, None, Some("a=b=1")), Some(Some("1".into())));
    let request = Request::Write { command: Command::write(Some("a"), "1"), session: None };
    assert_eq!(held_after(&request, None, Some("a=2")), None);
}
