use super::*;
use crate::lab::card::{CardCell, CardColumn, CardNode, CardSource, ShownColumn, TableCard, table_card};

fn table(rows: &[&[&str]]) -> Table {
    let mut rows = rows.iter().map(|row| row.iter().map(|text| (*text).to_owned()).collect());
    Table::plain(rows.next().expect("there is a heading"), rows.collect())
}

/// The x, y and content of each `<text>` element.
fn texts(svg: &str) -> Vec<(f64, f64, &str)> {
    let elements = svg.split("<text").skip(1);
    elements.map(|rest| (number(rest, "x"), number(rest, "y"), rest.split(['>', '<']).nth(1).expect("text"))).collect()
}

fn number(markup: &str, attribute: &str) -> f64 {
    let value = markup.split(&format!(" {attribute}=\"")).nth(1).and_then(|rest| rest.split('"').next());
    value.and_then(|value| value.parse().ok()).expect("the attribute is a number")
}

#[test]
fn markup_in_a_cell_is_escaped_in_every_format() {
    let table = table(&[&["Node", "Log"], &["<b>", "x|y\nz"]]);
    assert_eq!(table.markdown(), "| Node | Log |\n|---|---|\n| \\<b\\> | x\\|y z |\n");
    assert!(table.html("").contains("<th scope=\"row\">&lt;b&gt;</th>"));
    let svg = overwrite().picture(Style::Standalone).sheet("A & B\u{1}", "", "");
    assert!(svg.contains("<title>A &amp; B\u{fffd}</title>"), "{svg}");
}

#[test]
fn long_text_is_wrapped_without_loss_or_overlap() {
    let long = format!("{}{} z", "a word, ".repeat(30), "x".repeat(200));
    let svg = Drawing { width: 30.0, height: 0.0, body: String::new() }.sheet("", &long, "https://example.org/");
    let lines = texts(&svg);
    let all: String = lines.iter().map(|line| line.2).collect();
    assert_eq!(all.replace(' ', ""), format!("{long}https://example.org/").replace(' ', ""));
    assert!(lines.iter().all(|line| svg::text_width(line.2) < 60.0), "{svg}");
    assert!(lines[1..].windows(2).all(|pair| pair[1].1 > pair[0].1 + 1.0), "{svg}");
    assert!(lines.iter().all(|line| line.1 * 15.0 < number(&svg, "height")), "{svg}");
}

/// A deposed leader overwrites its second entry, while another node is down.
fn overwriting_card() -> TableCard {
    let script = "protocol raft\nnodes s1 s2 s3\nspacing 0ms\nnetwork latency=10ms\nrules ladder paper -no_op\n\
        at 0ms force no_leader at s1\nat 100ms write x=1 to s1\nat 500ms cut s1\nat 600ms write x=2 to s1\n\
        at 700ms force no_leader at s2\nat 800ms write x=3 to s2\nat 900ms crash s3\nat 1s heal s1\n";
    let mut lab = crate::testing::open(script, Some("7"), false).expect("the script is valid");
    lab.run(crate::lab::Limits { until_ms: 4_500, events_max: 1_000 }).expect("it runs");
    let (since, frame) = (lab.frame_at(999, crate::lab::Unit::All), lab.status().frames);
    table_card(&mut *lab, CardSource::Frame { since, frame }, &["log"], None)
}

fn overwrite() -> Snapshot {
    let TableCard { frame, columns, rows, .. } = overwriting_card();
    Snapshot { frame, columns, rows, cuts: Vec::new(), messages: Vec::new(), story: Vec::new() }
}

#[test]
fn a_log_is_aligned_by_index_and_its_text_has_the_overwritten_entry() {
    let cards = [overwriting_card()];
    let figure = Cards::new("", &cards);
    let html = figure.html();
    let (was, now) = html.split_once("</del> → <b>").expect("a cell has changed");
    assert!(was.ends_with("x=2₁") && now.split("</b>").next().is_some_and(|now| now.contains("x=3₂")), "{html}");
    let svg = figure.svg();
    let firsts: Vec<f64> = texts(&svg).iter().filter(|text| text.2 == "x=1").map(|text| text.0).collect();
    assert_eq!(firsts, [firsts[0]; 3]);
}

#[test]
fn cards_keep_their_numbers_in_the_run() {
    let cards = ["One", "Two"].map(|headline| TableCard { headline: headline.into(), ..TableCard::default() });
    let markdown = Cards { first_number: 41, ..Cards::new("", &cards) }.markdown();
    assert!(markdown.contains("**41. One**") && markdown.contains("**42. Two**"), "{markdown}");
}

#[test]
fn a_node_is_drawn_with_its_term_and_role() {
    let svg = overwrite().picture(Style::Inline).svg("");
    let words: Vec<&str> = texts(&svg).iter().map(|text| text.2).collect();
    assert_eq!(words, ["follower, term 2", "leader, term 2", "crashed, term 2", "s1", "s2", "s3"]);
}

fn last_card(script: &str, columns: &[&str]) -> TableCard {
    let mut lab = crate::testing::open(script, Some("7"), false).expect("the script is valid");
    lab.run(crate::lab::Limits { until_ms: 4_000, events_max: 100_000 }).expect("it runs");
    let frame = lab.status().frames;
    table_card(&mut *lab, CardSource::Frame { since: frame, frame }, columns, None)
}

#[test]
fn a_long_log_shows_where_it_differs_and_names_the_indices_in_view() {
    let writes: String = (1..=15).map(|n| format!("at {}ms write x={n} to s2\n", 1_000 + 20 * n)).collect();
    let script = format!(
        "protocol raft\nnodes s1 s2 s3\nspacing 0ms\nnetwork latency=10ms\nrules ladder paper -no_op\n\
         at 0ms force no_leader at s1\nat 500ms cut s1\nat 600ms write y=0 to s1\nat 700ms force no_leader at s2\n{writes}"
    );
    let svg = Cards::new("", &[last_card(&script, &["log"])]).svg();
    let words: Vec<&str> = texts(&svg).iter().map(|text| text.2).collect();
    assert!(["y=0", "x=1", "…", "x=15"].iter().all(|word| words.contains(word)), "{words:?}");
    assert!(words.iter().any(|word| word.starts_with("Log #1, ") && word.ends_with("–15")), "{words:?}");
}

#[test]
fn a_caption_stays_text_and_within_its_card() {
    let text = format!("- <b>{}\n\n{}", "과반수의 서버로부터 ".repeat(20), "W".repeat(100));
    let cards = [TableCard { headline: "</svg> *a*".into(), text: text.clone(), ..TableCard::default() }];
    let figure = Cards::new("A & B", &cards);
    let svg = figure.svg();
    let lines = texts(&svg);
    let drawn: String = lines.iter().map(|line| line.2).collect();
    assert!(drawn.replace(' ', "").ends_with(&escape_html(&text).replace([' ', '\n'], "")), "{drawn}");
    // Each of these letters is about 1 em wide.
    let letters = |line: &str| line.chars().filter(|sign| sign.is_alphabetic()).count() as f64;
    assert!(lines.iter().all(|line| 14.0 * letters(line.2) < number(&svg, "width")), "{svg}");
    assert!(svg.contains("<title>A &amp; B</title>") && svg.matches("</svg>").count() == 1, "{svg}");
    assert!(!figure.html().contains("\n\n") && figure.html().contains("- &lt;b&gt;"));
    assert!(figure.markdown().contains("**\\</svg\\> \\*a\\***\n\n\\- \\<b\\>"), "{}", figure.markdown());
}

#[test]
fn a_card_with_any_number_of_nodes_and_wrong_indices_is_drawn() {
    for count in [0, 1, 2, 7, 100] {
        let cell = CardCell { text: "a long value ".repeat(40), ..CardCell::default() };
        let node = |n| CardNode { name: format!("node-{n}"), cells: vec![cell.clone(); n % 2], ..CardNode::default() };
        for sides in [Vec::from_iter((0..count).map(|row| vec![row])), vec![vec![0, 0], vec![], vec![usize::MAX]]] {
            let cards = [TableCard {
                rows: (0..count).map(node).collect(),
                sides,
                columns: vec![CardColumn { title: "Value".into(), kind: "sequence".into(), ..CardColumn::default() }],
                shown: vec![ShownColumn::default(), ShownColumn { index: 9, ..ShownColumn::default() }],
                ..TableCard::default()
            }];
            let figure = Cards::new("", &cards);
            let svg = figure.svg();
            assert!(!svg.contains("NaN") && !svg.contains("inf"), "{svg}");
            for written in [svg, figure.html(), figure.markdown()] {
                assert!(cards[0].rows.iter().all(|node| written.contains(&node.name)), "{written}");
            }
        }
    }
}

#[test]
fn a_sentence_has_the_direction_of_its_language_whatever_the_nodes_are_called() {
    let rows = ["a", "אבי"].map(|name| CardNode { name: name.into(), ..CardNode::default() });
    for (headline, is_right_to_left) in
        [("הצומת a קורס", true), ("a قائد الآن", true), ("אבי crashes", false), ("1. a, אבי", false)]
    {
        let cards = [TableCard { headline: headline.into(), rows: rows.to_vec(), ..TableCard::default() }];
        let figure = Cards::new("", &cards);
        assert_eq!(figure.svg().contains(&format!(" direction=\"rtl\">{headline}<")), is_right_to_left, "{headline}");
        assert_eq!(figure.html().contains(&format!(" dir=\"rtl\"><b>{headline}<")), is_right_to_left, "{headline}");
    }
}

#[test]
fn an_arrow_points_at_the_new_value_between_right_to_left_names() {
    let cell = CardCell { text: "בני".into(), was: Some("אבי".into()), is_changed: true, ..CardCell::default() };
    let cards = [TableCard {
        rows: vec![CardNode { name: "גלי".into(), cells: vec![cell], ..CardNode::default() }],
        columns: vec![CardColumn { title: "Host".into(), kind: "node".into(), ..CardColumn::default() }],
        shown: vec![ShownColumn::default()],
        ..TableCard::default()
    }];
    let figure = Cards::new("", &cards);
    assert!(figure.svg().contains("אבי\u{200e}→בני"), "{}", figure.svg());
    assert!(figure.html().contains("אבי\u{200e}</del> → <b>בני"), "{}", figure.html());
    assert!(figure.markdown().contains("אבי\u{200e} → **בני"), "{}", figure.markdown());
}
