//! Each history has a fact a line: its node, its kind, its fields, and `@` with its line. `+` in place of a node stays
//! in the frame.

use serde_json::{Value, json};

use super::*;
use crate::play::Violation;

const STARTS: &str = "0 Start has_log=true\n1 Start has_log=true\n2 Start has_log=true\n";

fn fact(words: &[&str]) -> String {
    let mut fact = json!({
        "is": words[0], "at": [], "written_at": [], "after": [], "fields": "", "is_aligned": true, "first": 1,
        "has_spare_slots": false, "has_kept_role": false, "offset": 0, "first_term": 0, "first_command": "",
        "notified_at": [], "snapshot": -1,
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

/// The line that a history is traced to; after `~` if the failure only shows there; empty if the trace has only steps.
fn traced(property: &'static str, parts: &[&str]) -> String {
    let violation =
        Violation { property, title: "", is_liveness: false, text: "panicked at a.go:2: a.go:3".to_owned() };
    let mut record = Record { violation: Some(violation), servers: 3, ..Record::default() };
    let mut when = Moment::default();
    for line in [STARTS].iter().chain(parts).flat_map(|part| part.lines()) {
        let words: Vec<&str> = line.split_whitespace().collect();
        if let Ok(node) = words[0].parse() {
            when = Moment { frame: when.frame + 1, node, ..when };
        }
        record.facts.push((when, fact(&words[1..])));
    }
    let trace = Trace::of(&record, &serde_json::from_str(r#"{"files": {"a.go": "func f() {\nuse(field)"}}"#).unwrap());
    assert!(!trace.steps.is_empty(), "the history is not understood");
    let mark = if trace.is_established { "" } else { "~" };
    trace.place().map(|place| format!("{mark}{place}")).unwrap_or_default()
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
    assert_eq!(overwritten(&[]), "~a.go:30");
    assert_eq!(overwritten(&["2 Move cursor=matchIndex peer=1 from=0 to=1"]), "a.go:30");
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
    assert_eq!([with(1), with(3)], ["", "~a.go:9"]);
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

#[test]
fn a_leader_that_keeps_its_role_is_traced_to_its_change_of_term() {
    let kept = "0 Term term=2 @6\n0 Leads term=2 has_kept_role=true";
    assert_eq!(traced("one_leader", &[&elects(1, 0, 1), &elects(1, 2, 2), kept]), "a.go:6");
}

#[test]
fn a_lost_term_outweighs_a_cleared_vote() {
    let middle = "1 Vote term=1 candidate=-1 @5\n1 Start has_log=true\n+ Term term=0";
    assert_eq!(traced("one_leader", &[&elects(1, 0, 1), middle, &elects(1, 2, 1)]), "a.go:10");
}

#[test]
fn a_removal_that_a_false_leader_has_asked_for_is_traced_to_its_request() {
    let removal = "2 Order peer=1 term=1 @7\n1 Log kept=0 @6\n+ Reply peer=2 term=1 previous=0";
    assert_eq!(overwritten(&[&appends(1, 1, "x"), removal]), "a.go:7");
}

#[test]
fn an_entry_that_was_wrong_in_its_request_is_traced_to_the_sender() {
    let sound = [elects(1, 0, 1), appends(0, 1, "x"), appends(1, 1, "x"), commits(0, "x")].join("\n");
    let sent = "0 Sent index=1 term=0 command=nil @7";
    assert_eq!(traced("same_commands", &[&sound, sent, &appends(2, 0, "nil"), &commits(2, "nil")]), "a.go:7");
}

#[test]
fn a_vote_is_not_blamed_for_a_wrong_last_term() {
    let with =
        |last| overwritten(&[&appends(1, 1, "x"), &format!("2 Log kept=0\n+ Candidacy term=2 last_term={last} @7")]);
    assert_eq!([with(0), with(2)], ["a.go:10", "a.go:7"]);
    let refused = "0 Term term=2\n+ Candidacy term=2 last_term=0 @7
        1 Request method=Vote\n+ Reply peer=0 term=2 is_vote=true consents=false";
    assert_eq!(traced("progress", &[&appends(0, 1, "x"), "0 Log first=2 kept=1", refused]), "a.go:7");
    let rival = appends(2, 2, "y");
    assert_eq!(traced("progress", &[&appends(0, 1, "x"), "0 Log first=2 kept=1", &rival, refused]), "");
}

#[test]
fn indices_that_count_from_0_are_understood() {
    let counts = "0 Move cursor=matchIndex peer=1 from=-1 to=0 offset=1 @8";
    assert_eq!(overwritten(&[counts]), "a.go:8");
    let reply = "1 Reply peer=0 term=1 previous=-1 count=1 first_term=1 first_command=x @9";
    assert_eq!(overwritten(&[reply, counts]), "a.go:9");
}

#[test]
fn guessed_indices_count_once_an_apply_has_confirmed_them() {
    let with = |node| overwritten(&[&format!("{node} Log kept=1 is_aligned=false")]);
    assert_eq!([with(0), with(1)], ["~a.go:30", ""]);
}

#[test]
fn a_refusal_is_not_blamed_for_an_entry_that_counts_as_acknowledged() {
    let refusals = "1 Request method=Append\n+ Reply peer=0 term=1 previous=1 consents=false @9\n".repeat(3);
    let with = |cause| traced("progress", &[&elects(1, 0, 1), &appends(0, 1, "x"), cause, &refusals]);
    assert_eq!(with("1 Reply peer=0 term=1 previous=0 count=1 @7"), "a.go:7");
    assert_eq!(with("0 Move cursor=matchIndex peer=1 from=0 to=1 @8"), "a.go:8");
}

const GAP: &str = "0 Misplaced check=applied_in_order index=4 next=1 @31";
const TORN: &str = "0 Disk is_torn=true newest=3 @7";

#[test]
fn a_gap_after_a_restart_is_traced_to_a_save_or_to_nothing() {
    let with = |later| traced("applied_in_order", &[TORN, later, "0 Start has_log=true", GAP]);
    assert_eq!([with(""), with("0 Disk is_torn=false newest=3")], ["a.go:7", ""]);
}

#[test]
fn a_gap_only_shows_at_its_send() {
    let with = |log| traced("applied_in_order", &["0 Move cursor=lastApplied peer=0 from=0 to=3 @8", log, GAP]);
    assert_eq!([with("+ Log first=4 kept=3"), with("")], ["~a.go:31", "~a.go:31"]);
}

#[test]
fn wrong_snapshot_data_is_traced_as_far_back_as_it_was_wrong() {
    let sent = "0 SentOtherData index=3 @8";
    let with = |disk, request| traced("snapshots_agree", &[disk, request, "1 Install index=3 applied=0 fits=false @9"]);
    assert_eq!([with(TORN, sent), with("", sent), with(TORN, "")], ["a.go:7", "a.go:8", "~a.go:9"]);
}

#[test]
fn a_panic_is_traced_to_the_next_index_that_a_leader_has_set_or_kept() {
    let beyond = "0 Log kept=0\n+ Move cursor=nextIndex peer=1 from=1 to=5 @8";
    let with = |later: &str| traced("no_panic", &[&elects(1, 0, 1), beyond, later]);
    assert_eq!([with(""), with(&elects(1, 0, 2)), with("0 Term term=2")], ["a.go:8", "a.go:11", "~a.go:2"]);
}

#[test]
fn a_lost_write_is_traced_to_its_answer_although_its_command_has_no_label() {
    let history = r#"3 Ask key=x value=a1
        0 Apply index=1 command=op#2
        + Store key=x item=x=b2 index=1 is_loaded=false
        + Answer clerk=3 index=1 command=op#1 applied=1 has_result=true @40
        3 Return answer=OK calls=1
        3 Ask key=x value=""
        3 Return answer=b2 calls=1"#;
    assert_eq!(traced(LINEARIZABLE, &[history]), "a.go:40");
}

#[test]
fn an_acknowledgement_after_a_later_vote_is_traced_to_what_has_lowered_the_term() {
    let elected = [elects(1, 0, 1), appends(0, 1, "x"), elects(1, 2, 2)].join("\n");
    let accepted = appends(1, 1, "x") + "\n+ Reply peer=0 term=1 previous=0 count=1 @9";
    let rest = [commits(0, "x"), appends(2, 2, "y"), appends(1, 2, "y"), commits(2, "y")].join("\n");
    let with = |change| traced("same_commands", &[&elected, change, &accepted, &rest]);
    assert_eq!([with(""), with("1 Term term=1 @5")], ["a.go:9", "a.go:5"]);
}

#[test]
fn a_snapshot_that_repeats_has_a_line_only_if_it_is_ignored() {
    let snapshot = "1 Request method=Install\n+ Reply peer=0 term=1 snapshot=1 consents=false @7\n";
    let refusal = "1 Request method=Append\n+ Reply peer=0 term=1 previous=1 consents=false @9\n";
    let with = |log, round: &str| {
        traced("progress", &[&elects(1, 0, 1), "0 Entry index=2 term=1 command=x", log, &round.repeat(3)])
    };
    assert_eq!(with("", &[snapshot, refusal].concat()), "~a.go:7");
    assert_eq!(with("1 Log first=2 kept=1", snapshot), "");
}

#[test]
fn the_writes_of_a_vote_in_one_step_are_told_apart() {
    let with = |first: &str, second: &str| {
        let one = format!("0 Term term=1\n1 Term term=1\n{first}+ Reply peer=0 term=1 is_vote=true\n0 Leads term=1");
        let other = format!("2 Term term=1\n1 Call\n{second}+ Reply peer=2 term=1 is_vote=true\n2 Leads term=1");
        traced("one_leader", &[&one, &other])
    };
    let vote = |candidate: i64, line: u32| format!("+ Vote term=1 candidate={candidate} @{line}\n");
    assert_eq!(with(&vote(0, 4), &[vote(-1, 5), vote(2, 6)].concat()), "a.go:5");
    assert_eq!(with(&[vote(0, 4), vote(-1, 5)].concat(), &vote(2, 6)), "a.go:5");
    assert_eq!(with(&[vote(0, 4), vote(-1, 5), vote(0, 4)].concat(), &vote(2, 6)), "a.go:6");
    assert_eq!(with("", &vote(2, 6)), "~a.go:6");
}

#[test]
fn a_cursor_that_counts_from_the_snapshot_has_not_gone_back() {
    let fall = "0 Move cursor=lastApplied peer=0 from=5 to=2 @8";
    let repeat = "0 Misplaced check=applied_in_order index=3 next=6 @31";
    let with = |log| traced("applied_in_order", &[fall, log, repeat]);
    assert_eq!([with(""), with("+ Log first=4 kept=5")], ["a.go:8", "~a.go:31"]);
}
