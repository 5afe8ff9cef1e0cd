//! A figure as HTML: the element with what it shows written out inside, for readers without scripts, for paper, and
//! until the element's script has come. No line is empty, so that it may stand in Markdown.

use std::fmt::Write as _;

use consensus_lab::view::{Cell, Frame, Row};

use super::figure::Figure;
use super::markup::escaped;
use super::svg;
use super::{FigureOptions, View};

/// The whole, with a line's end.
pub fn html(figure: &Figure, asked: &FigureOptions) -> String {
    let mut out = String::new();
    let first = figure.moments.first().map_or(0, |seen| seen.frame.frame);
    let (seed, title) = (escaped(&figure.setup.seed), escaped(&figure.setup.title));
    let mut attributes = format!("frame=\"{first}\" seed=\"{seed}\" label=\"{title}\"");
    let frames: Vec<String> = figure.moments.iter().map(|seen| seen.frame.frame.to_string()).collect();
    let frames = if frames.len() > 1 { frames.join(",") } else { String::new() };
    for (name, value) in [
        ("frames", frames.as_str()),
        ("view", asked.view().word()),
        ("controls", asked.controls.as_deref().unwrap_or_default()),
    ] {
        if !value.is_empty() {
            let _ = write!(attributes, " {name}=\"{}\"", escaped(value));
        }
    }
    // A block of its own for every reader of Markdown: some know the names of all elements, and not this one.
    let _ = writeln!(out, "<div class=\"lab-embed\">\n<consensus-lab {attributes}>\n<figure class=\"lab-figure\">");
    let _ = writeln!(out, "<p class=\"lab-title\">{title}</p>");
    for seen in &figure.moments {
        if asked.view() == View::Table {
            table(&mut out, figure, &figure.columns(&seen.frame), &seen.frame);
        } else {
            let _ = writeln!(out, "<div class=\"lab-scroll\">{}</div>", svg::drawing(figure, seen, asked.view()));
        }
        let _ = writeln!(out, "<p class=\"lab-sentence\">{}</p>", escaped(&seen.frame.sentence));
        if !seen.frame.reasons.is_empty() {
            let reasons = seen.frame.reasons.iter().map(|reason| format!("<li>{}</li>", escaped(&reason.text)));
            let _ = writeln!(out, "<ul class=\"lab-reasons\">{}</ul>", reasons.collect::<String>());
        }
    }
    let _ = writeln!(out, "<figcaption>{}</figcaption>", escaped(&figure.verdict));
    // The element plays what stands here.
    let script = escaped(figure.setup.script.trim_end()).replace('\n', "&#10;");
    let _ = writeln!(out, "<details><summary>Script</summary><pre class=\"lab-script\">{script}&#10;</pre></details>");
    out.push_str("</figure>\n</consensus-lab>\n</div>\n");
    out
}

fn table(out: &mut String, figure: &Figure, columns: &[usize], frame: &Frame) {
    let _ = write!(out, "<div class=\"lab-scroll\"><table><caption>{}</caption>", escaped(&figure.place(frame)));
    let titles = columns.iter().filter_map(|place| figure.setup.columns.get(*place)).map(|column| column.title);
    let heads = std::iter::once("Node").chain(titles).map(|title| format!("<th scope=\"col\">{}</th>", escaped(title)));
    let _ = write!(out, "<thead><tr>{}</tr></thead><tbody>", heads.collect::<String>());
    for row in &frame.rows {
        let cells = columns.iter().map(|place| match (row.cells.get(*place), figure.setup.columns.get(*place)) {
            (Some(one), Some(column)) if !column.is_durable && is_spent(one, row) => SPENT.to_owned(),
            (one, _) => one.map_or_else(String::new, cell),
        });
        let _ = write!(out, "<tr><th scope=\"row\">{}</th>{}</tr>", node(row), cells.collect::<String>());
    }
    out.push_str("</tbody></table></div>\n");
}

/// A node's name, with its status where it does not run.
fn node(row: &Row) -> String {
    let name = escaped(&row.name);
    if row.status == "running" { name } else { format!("{name} <small>{}</small>", row.status) }
}

const SPENT: &str = "<td class=\"changed\"><i>no longer needed</i></td>";

/// As in the element: struck out, the votes that a node has just won with would look lost.
fn is_spent(cell: &Cell, row: &Row) -> bool {
    let is_emptied = cell.was.as_deref().is_some_and(|was| !was.is_empty()) && ["", "–"].contains(&&*cell.text);
    is_emptied && !cell.is_failed && row.cells.iter().any(|other| other.tone == "leader" && other.is_changed)
}

fn cell(cell: &Cell) -> String {
    let class = match (cell.is_failed, cell.is_changed) {
        (true, _) => " class=\"failed\"",
        (false, true) => " class=\"changed\"",
        (false, false) => "",
    };
    // As in the element, a dash stands only for what has just gone.
    let text = if cell.text.is_empty() && cell.is_changed { "–".to_owned() } else { escaped(&cell.text) };
    let sign = if cell.is_failed { "✗ " } else { "" };
    match cell.was.as_deref().filter(|was| !was.is_empty() && *was != cell.text) {
        Some(was) => format!("<td{class}>{sign}<del>{}</del> → <b>{text}</b></td>", escaped(was)),
        None => format!("<td{class}>{sign}{text}</td>"),
    }
}
