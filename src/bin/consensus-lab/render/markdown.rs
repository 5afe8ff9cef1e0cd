//! A figure as Markdown: tables, sentences and the outcome, for pages that take no HTML.

use std::fmt::Write as _;

use consensus_lab::view::{Cell, Row};

use super::figure::Figure;

/// The whole, with a line's end.
pub fn markdown(figure: &Figure) -> String {
    let mut out = format!("**{}**\n", escaped(&figure.setup.title));
    for seen in &figure.moments {
        let columns = figure.columns(&seen.frame);
        let titles = columns.iter().filter_map(|place| figure.setup.columns.get(*place)).map(|column| column.title);
        let heads: Vec<String> = std::iter::once("Node").chain(titles).map(escaped).collect();
        let _ = writeln!(out, "\n| {} |\n|{}", heads.join(" | "), "---|".repeat(heads.len()));
        for row in &seen.frame.rows {
            let cells = columns.iter().map(|place| row.cells.get(*place).map_or_else(String::new, cell));
            let line: Vec<String> = std::iter::once(node(row)).chain(cells).collect();
            let _ = writeln!(out, "| {} |", line.join(" | "));
        }
        let _ = writeln!(out, "\n{}\n", escaped(&seen.frame.sentence));
        for reason in &seen.frame.reasons {
            let _ = writeln!(out, "- {}", escaped(&reason.text));
        }
        let gap = if seen.frame.reasons.is_empty() { "" } else { "\n" };
        let _ = writeln!(out, "{gap}*{}*", escaped(&figure.place(&seen.frame)));
    }
    let _ = writeln!(out, "\n{}", escaped(&figure.verdict));
    out
}

fn node(row: &Row) -> String {
    let name = escaped(&row.name);
    if row.status == "running" { name } else { format!("{name} ({})", row.status) }
}

fn cell(cell: &Cell) -> String {
    let text = if cell.text.is_empty() { "–".to_owned() } else { escaped(&cell.text) };
    let text = match cell.was.as_deref().filter(|was| !was.is_empty()) {
        Some(was) => format!("{} → **{text}**", escaped(was)),
        None if cell.is_changed => format!("**{text}**"),
        None => text,
    };
    if cell.is_failed { format!("✗ {text}") } else { text }
}

/// A text in which no sign of Markdown counts.
fn escaped(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for sign in text.chars() {
        if "\\|*_`<>[]~#&".contains(sign) {
            out.push('\\');
        }
        out.push(if sign == '\n' { ' ' } else { sign });
    }
    out
}
