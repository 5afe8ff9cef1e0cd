use super::*;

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
    let svg = table.draw(Style::Standalone).sheet("A & B\u{1}", "", "");
    assert!(svg.contains("<title>A &amp; B\u{fffd}</title>"), "{svg}");
    let [_title, node, log, name, first, second, _url] = texts(&svg)[..] else { panic!("{svg}") };
    assert_eq!([node.2, log.2, name.2, first.2, second.2], ["Node", "Log", "&lt;b&gt;", "x|y", "z"]);
    assert!(node.0 == name.0 && log.0 == first.0 && log.0 > node.0, "each cell is in its column");
}

#[test]
fn long_text_is_wrapped_without_loss_or_overlap() {
    let long = format!("{}{} z", "a word, ".repeat(30), "x".repeat(200));
    let svg = table(&[&["Log"], &[&long], &["end"]]).draw(Style::Standalone).sheet("", &long, "https://example.org/");
    let lines = texts(&svg);
    let all: String = lines.iter().map(|line| line.2).collect();
    assert_eq!(all.replace(' ', ""), format!("Log{long}end{long}https://example.org/").replace(' ', ""));
    assert!(lines.iter().all(|line| line.2.len() < 80), "{svg}");
    assert!(lines[1..].windows(2).all(|pair| pair[1].1 > pair[0].1 + 1.0), "{svg}");
    assert!(lines.iter().all(|line| line.1 * 15.0 < number(&svg, "height")), "{svg}");
}
