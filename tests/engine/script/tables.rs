//! The tables that a script writes itself.

use crate::built_in::diagnose_in_lab as diagnose;
use consensus_lab::scenario::read;
use consensus_lab_engine::lab::{WrittenTable, check_stories, written_tables};

/// Seven lines. a leads, c crashes, and then b does.
const RUN: &str = "protocol raft\nnodes a b c\nrules ladder paper\nat 1s force no_leader at a\n\
    at 2s crash c\nat 3s crash b\nrun 5s\n";

fn tables(lines: &str) -> Result<Vec<WrittenTable>, String> {
    read(&format!("{RUN}{lines}")).and_then(|scenario| written_tables(&scenario, 1)).map_err(|error| error.to_string())
}

fn frames(conditions: &[&str]) -> Vec<usize> {
    let lines: Vec<String> = conditions.iter().map(|when| format!("table T\nwhen {when}\n")).collect();
    tables(&lines.concat()).expect("every moment comes").iter().map(|table| table.frame).collect()
}

#[test]
fn a_table_has_its_text_as_written_and_keeps_the_columns_before_it() {
    let lines = "table #1: <b>a</b> leads?\nwhen role a is leader # why\ncolumns term role\nshow RequestVote a -> any\n\
        text Rule #2\n  text  \"holds\".\ntable Next\nwhen crash c\n";
    let [first, second] = &tables(lines).expect("they are valid")[..] else { panic!("there are two tables") };
    assert_eq!((&*first.headline, &*first.text), ("#1: <b>a</b> leads?", "Rule #2 \"holds\"."));
    assert_eq!((first.messages.len(), second.messages.len()), (2, 0));
    assert_eq!((second.since, &second.columns[..]), (first.frame, &["term", "role"][..]));
}

#[test]
fn each_table_is_at_the_first_matching_step_after_the_previous_one() {
    let crashes = frames(&["crash c", "crash b"]);
    assert_eq!(frames(&["crashes", "crashes"]), crashes);
    assert_eq!(frames(&["mark fault", "mark fault"]), crashes);
    assert_eq!(frames(&["b crashes"]), crashes[1..]);
    assert_eq!(frames(&["crash c", "count RequestVote a -> any is 2"])[1], crashes[0] + 1);
}

#[test]
fn an_error_names_its_line() {
    for (lines, expected) in [
        ("table T\nwhen role b is leader", "Line 9: The moment of this table never comes"),
        ("table T\nwhen a crashes", "Line 9: The moment of this table never comes"),
        ("table T\nwhen crash b\ntable U\nwhen crash c", "Line 11: The moment of this table never comes"),
        ("table T\nwhen crash a", "Line 9: The script has no action “crash a”."),
        ("table T\nwhen 2s", "Line 9, column 6: A time needs “at” before it. Did you mean “at 2s”?"),
        ("table T\nwhen at 6s", "Line 9: The run ends at 5s, before 6s."),
        (
            "table T\nwhen at 4.5s\ntable U\nwhen at 2.5s",
            "Line 11: “at 2.5s” is not after the previous table, which is at 4.5s.",
        ),
        ("table T\nwhen crash b\ntable U\nwhen at 3001ms", "Line 11: “at 3001ms” shows no new step after the"),
        ("table T\nwhen at frame 9999", "Line 9: The moment of this table never comes"),
        ("table T\nwhen term some >= 4", "Line 9: There is no “>=”. Write: term some > 3"),
        ("table T\nwhen term<=4", "Line 9: There is no “<=”. Write: term some < 5"),
        (
            "table T\nwhen count RequestVote a -> b >= 2",
            "Line 9: There is no “>=”. Write: count RequestVote a -> b is at least 2",
        ),
        (
            "table T\nwhen role a is not leader",
            "Line 9: “not” is compared as a value here. Write: not role a is leader",
        ),
        (
            "table T\nwhen role everyone is not leader",
            "Line 9: “not” is compared as a value here. Write: role nobody is leader",
        ),
        ("table T\nwhen role d is leader", "Line 9: There is no node"),
        ("table T\nwhen crash c\nshow RequestVote b -> any", "Line 10: No such RequestVote"),
        ("table T\nwhen crash c\nshow Vote", "Line 10, column 6: There is no message “Vote”"),
        ("table T\nwhen crash c\ncolumns rol", "Line 10, column 9: There is no column “rol”"),
        ("table T\nwhen crash c\nwhen crash b", "Line 10, column 1: This table already has"),
        ("table T\ntext Hello", "Line 8: When is this table?"),
        ("table\nwhen crash c", "Line 8, column 6: Unexpected end of line"),
        ("text Hello", "Line 8, column 1: “text” needs a line above it"),
        (&"table T\nwhen crash c\n".repeat(101), "Line 208, column 1: A script has at most 100 tables."),
    ] {
        let error = tables(lines).expect_err(lines);
        assert!(error.starts_with(expected), "{lines}: {error}");
    }
}

fn table(when: &str) -> Result<WrittenTable, String> {
    tables(&format!("table T\nwhen {when}\n")).map(|mut tables| tables.remove(0))
}

fn warnings(when: &str) -> String {
    table(when).expect(when).warnings.iter().map(ToString::to_string).collect()
}

#[test]
fn a_time_is_the_last_step_up_to_it_and_heads_its_table() {
    let crash = frames(&["crash b"])[0];
    let at = |when| table(when).map(|table| (table.frame, table.time_ms, table.warnings.len()));
    assert_eq!(at("at 3001ms"), Ok((crash, Some(3_001.0), 0)));
    assert_eq!(at("at 2999ms"), Ok((crash - 1, Some(2_999.0), 0)));
    assert_eq!(at("at end"), at("at 5s"));
    assert_eq!(at("at frame 7"), Ok((7, None, 0)));
    assert_eq!(at("crash b"), Ok((crash, None, 0)));
}

#[test]
fn an_impossible_action_is_blamed_in_place_of_the_table_after_it() {
    let misspelled = "at 4s force nolader at a\ntable T\n";
    let error = tables(&format!("{misspelled}when term a is 2\n")).expect_err("there is no second election");
    assert!(error.starts_with("Line 8: No timer “nolader”"), "{error}");
    let loose = tables("at 1.5s force nolader at b\ntable T\nwhen crashes c\n").expect("a loose `when` is accepted");
    assert_eq!(loose[0].warnings[0].line, Some(8));
    // An action after the table has nothing to do with it.
    let early = tables(&format!("{misspelled}when at 2.5s\nshow InstallSnapshot\n")).expect_err("none is sent");
    assert!(early.starts_with("Line 11: "), "{early}");
}

#[test]
fn words_match_as_a_phrase() {
    let (voted, elected) = (frames(&["voted_for b is a"]), frames(&["role a is leader"]));
    assert_eq!(frames(&["b votes"]), voted);
    assert_eq!(frames(&["becomes leader"]), elected);
    assert_eq!(warnings("b votes") + &warnings("becomes leader"), "");
}

#[test]
fn words_that_are_no_phrase_still_find_their_step_with_a_warning() {
    assert_eq!(frames(&["crashes c"]), frames(&["crash c"]));
    let warning = warnings("crashes c");
    assert!(warning.starts_with("Line 9: “crashes c” is not a phrase") && warning.contains("“c crashes"), "{warning}");
    // Read loosely, these are words that occur before the crash.
    let story = tables("table T\nwhen at end\ntable U\nwhen crash c\n").expect("a loose `when` is accepted");
    assert!(story[0].warnings[0].message.starts_with("“at end” is not a time that fits"), "{story:?}");
}

#[test]
fn a_misspelling_gets_a_suggestion_even_where_a_table_is_found() {
    for (term, meant) in
        [("role a is leadr", "leader"), ("rol a is leader", "role"), ("mark falt", "fault"), ("leader b is A", "a")]
    {
        let suggestion = format!("Did you mean “{meant}”?");
        assert!(table(term).is_err_and(|error| error.ends_with(&suggestion)), "{term}");
        assert!(warnings(&format!("not {term}")).ends_with(&suggestion), "{term}");
    }
    for (term, meant) in [("RequestVoet", "RequestVote"), ("crash cc", "crash c"), ("crahs c", "crash c")] {
        assert!(table(term).is_err_and(|error| error.ends_with(&format!("Did you mean “{meant}”?"))), "{term}");
    }
}

#[test]
fn a_moment_that_never_comes_says_what_was_found() {
    for (when, found) in [
        ("role b is leader", "At b, the column role held “follower”."),
        ("term some > 7", "At the nodes, the column term held “0” and “1”."),
        ("count RequestVote a -> any is 7", "The count ends at 2."),
    ] {
        let error = table(when).expect_err(when);
        assert!(error.ends_with(found), "{error}");
    }
}

#[test]
fn the_editor_marks_the_word_that_a_suggestion_replaces() {
    let found = |lines: &str| diagnose(&format!("{RUN}{lines}")).iter().map(ToString::to_string).collect::<String>();
    assert!(found("table T\nwhen not role a is leadr").starts_with("Line 9, column 20: The column role never shows"));
    assert!(found("table T\nwhen not term a is high").starts_with("Line 9: The column term never shows “high”"));
    assert!(found("title Issue #42").starts_with("Line 8, column 13: “#42” starts a comment"));
    assert_eq!(found("title Issue # a comment\ntable T\nwhen at end\ntable U\nwhen b votes"), "");
}

#[test]
fn an_action_of_a_recording_can_be_named() {
    let recorded = "protocol raft\nnodes a\n> recording 3 0.0.0\n> 0 - spawn a | a\n> 40 - crash a\n";
    let scenario = read(&format!("{recorded}table T\nwhen crash b\n")).expect("the script is valid");
    let error = written_tables(&scenario, 1).expect_err("b is no node").to_string();
    assert_eq!(error, "Line 7: The script has no action “crash b”. Did you mean “crash a”?");
}

/// Two candidates stand together. Without `vote_once`, both are elected.
const ELECTION: &str = "protocol raft\nnodes a b c\nspacing 0ms\nnetwork latency=200ms\n\
    at 1s force no_leader at a\nat 1s force no_leader at b\nrun 4s\n\
    table Start\nwhen role a b c is follower\ncolumns role\n\
    table Candidates\nwhen role a b is candidate\ncolumns role term\n\
    table One leader\nwhen role a is leader\n\
    table Agreed\nwhen role b is follower\ncolumns leader\n";

fn story(rules: &str, lines: &str) -> Result<Vec<WrittenTable>, String> {
    let script = format!("{ELECTION}rules ladder paper {rules}\n{lines}");
    read(&script).and_then(|scenario| written_tables(&scenario, 1)).map_err(|error| error.to_string())
}

fn headlines(rules: &str, lines: &str) -> String {
    let tables = story(rules, lines).expect("every moment comes");
    tables.iter().map(|table| &*table.headline).collect::<Vec<_>>().join(", ")
}

#[test]
fn a_broken_story_keeps_the_tables_that_come_earlier_and_show_the_same() {
    let both = "without vote_once\ntable Both\nwhen role a b is leader\n";
    assert_eq!(headlines("", both), "Start, Candidates, One leader, Agreed");
    assert_eq!(headlines("-vote_once", both), "Start, Candidates, One leader, Both");
    let tables = story("-vote_once", both).expect("every moment comes");
    assert_eq!((tables[3].since, &tables[3].columns[..]), (tables[2].frame, &["role", "term"][..]));
    let earlier = "without vote_once\ntable Reworded\nwhen role a b is candidate\n";
    assert_eq!(headlines("-vote_once", earlier), "Start, Reworded");
    // The logs differ at 3s, so that table is left out.
    let logs = "table Logs\nwhen at 3s\ncolumns log\nwithout no_op\ntable Empty\nwhen at end\n";
    assert_eq!(headlines("-no_op", logs), "Start, Candidates, One leader, Agreed, Empty");
}

#[test]
fn the_broken_story_with_the_most_rules_off_is_chosen() {
    let lines = "without vote_once\ntable One\nwhen at 0s\nwithout no_op vote_once\ntable Two\nwhen at 0s\n";
    assert!(headlines("-vote_once", lines).ends_with("One"));
    assert!(headlines("-vote_once -no_op", lines).ends_with("Two"));
}

#[test]
fn every_story_of_a_script_is_checked() {
    let script = format!("{ELECTION}rules ladder paper\nwithout vote_once\ntable T\nwhen role c is leader\n");
    let scenario = read(&script).expect("it is valid");
    assert!(written_tables(&scenario, 1).is_ok());
    let error = check_stories(&scenario, 1).expect_err("c never leads");
    assert_eq!(error.line, Some(22), "{error}");
}

#[test]
fn a_without_line_needs_known_rules_and_a_table() {
    let table = "table T\nwhen at end\n";
    for (lines, expected) in [
        (format!("without\n{table}"), "a rule"),
        (format!("without vote_onc\n{table}"), "There is no rule “vote_onc”"),
        ("without vote_once\n".to_owned(), "needs a table below it"),
        ("without vote_once\ntext Why\n".to_owned(), "needs a line above it"),
        (format!("without no_op vote_once\n{table}without vote_once no_op\n{table}"), "has the same rules"),
    ] {
        let error = story("", &lines).expect_err("it is invalid");
        assert!(error.contains(expected), "{lines}: {error}");
    }
}

#[test]
fn switched_rules_keep_the_tables_only_for_their_own_story() {
    let script = format!("{ELECTION}rules ladder paper\nwithout vote_once\ntable T\nwhen role a b is leader\n");
    for (words, rules, count) in [("-vote_once", 1, 4), ("-vote_once -no_op", 0, 0), ("+vote_once", 0, 0)] {
        let mut scenario = read(&script).expect("it is valid");
        let without = scenario.switch_story(words).expect("the rules exist");
        let tables = written_tables(&scenario, 1).expect("every moment comes");
        assert_eq!((without.len(), tables.len()), (rules, count), "{words}");
    }
}
