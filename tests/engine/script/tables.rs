//! The tables that a script writes itself.

use consensus_lab::lab::{WrittenTable, written_tables};
use consensus_lab::scenario::read;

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
        ("table T\nwhen 2s", "Line 9, column 6: A table is tied to an event or a condition"),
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
