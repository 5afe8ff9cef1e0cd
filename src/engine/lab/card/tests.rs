//! Cards of real runs.

use super::*;
use crate::lab::{Limits, Progress};
use crate::testing::open;

const HEAD: &str = "protocol raft\nseed 1\nspacing 0ms\nparams heartbeat=500ms no_leader=2s spread=2s\n";

const PARTITION: &str = "nodes a b c d e
at 100ms force no_leader at b
at 2s partition a b | c d e
at 2100ms write x=2 to b
at 20s merge
run 25s
table The network splits
when partition a b | c d e
columns log role
table B cannot commit
when write x=2 to b
text It needs three copies.
show AppendEntries b -> a
table The links work again
when merge";

fn played(script: &str) -> Box<dyn Lab> {
    let mut lab = open(&format!("{HEAD}{script}"), None, false).unwrap();
    let until_ms = lab.setup().end_ms.unwrap() as u64;
    while matches!(lab.run(Limits { until_ms, events_max: usize::MAX }).unwrap(), Progress::Events | Progress::Behind) {
    }
    lab
}

fn written_cards(script: &str) -> Vec<TableCard> {
    let mut lab = played(script);
    let tables = lab.written_tables().unwrap();
    (0..tables.len()).map(|index| table_card(lab.as_mut(), CardSource::Written(&tables, index), &[], None)).collect()
}

fn last_card(script: &str) -> TableCard {
    let mut lab = played(script);
    let frame = lab.status().frames;
    table_card(lab.as_mut(), CardSource::Frame { since: frame - 1, frame }, &[], None)
}

fn badge(card: &TableCard) -> Option<(BadgeKind, &str)> {
    card.badge.as_ref().map(|badge| (badge.kind, badge.text.as_str()))
}

/// The titles of the columns in the order of their ranks. Those that are always shown have a `!`.
fn ranked(card: &TableCard) -> String {
    let mut shown = card.shown.clone();
    shown.sort_by_key(|column| column.rank);
    let title = |it: &ShownColumn| card.columns[it.index].title.clone() + if it.rank == 0 { "!" } else { "" };
    shown.iter().map(title).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_story_has_its_authors_words_columns_and_messages() {
    let cards = written_cards(PARTITION);
    let card = &cards[1];
    assert_eq!([&card.when, &card.headline, &card.text], ["2.10 s", "B cannot commit", "It needs three copies."]);
    assert_eq!(ranked(card), "Log! Role!");
    assert_eq!(card.arrows.iter().map(|arrow| (arrow.from, arrow.to)).collect::<Vec<_>>(), [(1, 0)]);
    assert_eq!(card.request_items(), ["x=2 … at b"]);
    assert!(card.rows[1].is_leader() && card.term_of(&card.rows[1]) == Some(1));
    assert!(cards[0].arrows.is_empty());
}

#[test]
fn a_story_says_where_it_stands_between_a_fault_and_its_end() {
    let cards = written_cards(PARTITION);
    let badges: Vec<_> = cards.iter().filter_map(badge).collect();
    let progress = [(BadgeKind::Progress, "Recovering"), (BadgeKind::Progress, "Healed")];
    assert_eq!(badges, [(BadgeKind::Fault, "Fault: partition"), progress[0], progress[1]]);
    let without_table =
        PARTITION.replace("table The network splits\nwhen partition a b | c d e\ncolumns log role\n", "");
    // Without a table of its own, the fault is still named on the next card, but its course is not followed.
    assert_eq!(Vec::from_iter(written_cards(&without_table).iter().filter_map(badge)), badges[..1]);
}

#[test]
fn a_violation_that_the_logs_no_longer_show_is_past_and_marks_no_cell() {
    let at_end = |rest: &str| {
        let faults = "at 7s cut a\nat 7s force no_leader at b\nat 8s write 100 to a\nat 8s write 200 to b";
        let card = last_card(&format!("nodes a b c\nrules ladder A8\n{faults}\n{rest}"));
        (card.badge.as_ref().map(|it| it.text.clone()), card.rows.iter().filter(|row| card.is_failed(row)).count())
    };
    assert_eq!(at_end("run 10s"), (Some("Still violated".into()), 2));
    assert_eq!(at_end("at 10s heal a\nrun 20s"), (Some("Violated earlier".into()), 0));
}

#[test]
fn a_partition_has_sides_and_no_single_cuts() {
    let cards = written_cards(PARTITION);
    assert_eq!(cards[0].sides, [vec![0, 1], vec![2, 3, 4]]);
    assert_eq!(cards[0].side_label(&cards[0].sides[0]), "2 of 5");
    assert_eq!(cards[0].faults(), ["Partition: a, b | c, d, e"]);
    assert_eq!((cards[2].sides.len(), cards[2].faults().len()), (1, 0));
}

#[test]
fn a_node_that_is_down_joins_no_two_sides() {
    let card = last_card("nodes a b c\nat 1s cut b - c\nat 1s crash a\nrun 2s");
    assert_eq!(card.faults(), ["Partition: a, b | c", "Crashed: a"]);
    assert_eq!(card.side_label(&card.sides[0]), "1 up of 3");
}

#[test]
fn active_faults_are_named_and_workloads_are_not() {
    let faults = "at 1s cut a -> b\nat 1s link b - c loss=50%\nat 1s network loss=5%\nat 1s disk latency=200ms at a\n";
    let card = last_card(&format!("nodes a b c\n{faults}at 1s every 1s write x=1 to a\nrun 2s"));
    let expected = [
        "Link cut: a → b",
        "Lossy link: b ↔ c loses 50%",
        "The network loses 5% of all messages",
        "In effect: disk latency=200ms at a",
    ];
    assert_eq!(card.faults(), expected);
}

#[test]
fn the_column_of_the_headline_is_required_and_the_first_table_marks_nothing() {
    let mut lab = played("nodes a b c\nat 100ms force no_leader at a\nat 1s write x=1 to a\nrun 2s");
    let (tables, position) = (lab.tables(), lab.status().frame);
    let first = table_card(lab.as_mut(), CardSource::Frame { since: 0, frame: tables[0] }, &[], Some(1));
    assert!(first.rows.iter().flat_map(|row| &row.cells).all(|cell| !cell.is_changed));
    assert_eq!(first.when, format!("Step {}", tables[0] - 1));
    let [.., since, frame] = tables[..] else { panic!("the run has several tables") };
    let commit = table_card(lab.as_mut(), CardSource::Frame { since, frame }, &[], None);
    assert!(ranked(&commit).starts_with("Log! Role Term"), "{}", ranked(&commit));
    assert!(commit.rows.iter().flat_map(|row| &row.cells).any(|cell| cell.is_changed));
    assert_eq!(lab.status().frame, position);
}

#[test]
fn a_failure_has_its_badge_and_always_shows_a_failed_column() {
    let mut lab = played("nodes a b c\nat 100ms force no_leader at a\nrun 2s\nexpect at 1s term a is 7");
    let frame = lab.main_failure().unwrap();
    let card = table_card(lab.as_mut(), CardSource::Frame { since: 3, frame }, &[], None);
    assert_eq!(badge(&card), Some((BadgeKind::Violation, "Assertion fails")));
    assert!(ranked(&card).contains("Term!") && card.is_failed(&card.rows[0]), "{}", ranked(&card));
}

#[test]
fn a_usual_column_comes_before_the_other_columns_of_the_headline_except_in_a_failure() {
    let mut lab = played("nodes a b c\nat 100ms force no_leader at a\nrun 2s");
    let ids = |ids: &[&str]| Vec::from_iter(ids.iter().map(|id| (*id).to_owned()));
    let mut request = CardRequest { frame: lab.status().frames, ..CardRequest::default() };
    let mut builder = CardBuilder::new(lab.as_ref());
    request.columns.own = ids(&["votes", "commit"]);
    let own = ranked(&builder.card(lab.as_mut(), &request));
    assert!(own.starts_with("Votes! Role Log Term"), "{own}");
    request.columns.shared = ids(&["log", "store"]);
    assert_eq!(ranked(&builder.card(lab.as_mut(), &request)), "Votes! Log! Role Store Commit index Term");
}

#[test]
fn where_nothing_is_declared_the_changed_columns_come_first() {
    let state = |count| format!(r##"{{"up": {{"#map": [["a", true]]}}, "zcount": {{"#map": [["a", {count}]]}}}}"##);
    let trace = format!(r#"{{"vars": ["up", "zcount"], "states": [{}, {}]}}"#, state(1), state(2));
    let mut lab = open(&trace, None, false).unwrap();
    let card = table_card(lab.as_mut(), CardSource::Frame { since: 0, frame: 1 }, &[], Some(0));
    assert_eq!(ranked(&card).replace('!', "").to_lowercase(), "zcount up");
}

#[test]
fn indices_from_elsewhere_cause_no_panic() {
    let mut card = written_cards(PARTITION).remove(1);
    card.rows.truncate(1);
    card.columns.clear();
    assert!(card.term_of(&card.rows[0]).is_none());
    assert_eq!(card.faults().len(), 1);
}
