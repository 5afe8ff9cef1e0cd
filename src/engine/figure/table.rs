//! A table as HTML, Markdown or SVG.

use std::iter::once;

use super::snapshot::Snapshot;
use super::svg::{
    BOLD, CHANGED, Drawing, LINE, PADDING, Point, Style, VIOLATED, line, rect, round, text, text_width, wrap,
};
use super::tokens::{self, Token, cell_tokens, sequence_tokens, sequence_window, width_of};
use super::{escape_html, escape_markdown};
use crate::lab::card::{CardCell, CardColumn, CardNode};

/// Text in rows and columns. The first column holds the row headings.
#[derive(Clone, Debug)]
pub struct Table {
    heads: Vec<String>,
    rows: Vec<TableRow>,
}

#[derive(Clone, Debug)]
struct TableRow {
    name: String,
    /// The status of a node that is not running.
    status: Option<String>,
    fields: Vec<Field>,
}

#[derive(Clone, Debug, Default)]
struct Field {
    text: String,
    /// The previous text, if there was any.
    was: Option<String>,
    is_changed: bool,
    is_failed: bool,
    /// What HTML and SVG show instead of the text, if the cell is typed.
    tokens: Vec<Token>,
    /// Its changes are marked entry by entry.
    is_sequence: bool,
}

impl Table {
    /// The state of the nodes, with changes and violations marked. `shown` are indices of the snapshot's
    /// [columns](Snapshot::with_columns); unknown ones are left out.
    pub fn of_snapshot(snapshot: &Snapshot, shown: &[usize]) -> Self {
        Self::of_nodes(&snapshot.columns, &Vec::from_iter(&snapshot.rows), shown)
    }

    pub(super) fn of_nodes(columns: &[CardColumn], nodes: &[&CardNode], shown: &[usize]) -> Self {
        let terms = columns.iter().position(|column| column.kind == "term");
        let (mut heads, empty) = (vec!["Node".to_owned()], CardCell::default());
        let mut rows: Vec<TableRow> = Vec::new();
        for node in nodes {
            let status = Some(node.status.clone()).filter(|status| status != "running");
            rows.push(TableRow { name: node.name.clone(), status, fields: Vec::new() });
        }
        for (index, column) in shown.iter().filter_map(|index| Some((*index, columns.get(*index)?))) {
            let cells: Vec<&CardCell> = nodes.iter().map(|node| node.cells.get(index).unwrap_or(&empty)).collect();
            let window = (column.kind == "sequence").then(|| sequence_window(&cells)).flatten();
            let start = window.as_ref().map(|window| *window.start()).filter(|start| *start > 1);
            heads.push(start.map_or_else(|| column.title.clone(), |start| format!("{} from #{start}", column.title)));
            let mut sequences = window.map(|window| sequence_tokens(&cells, window)).unwrap_or_default().into_iter();
            for ((row, node), cell) in rows.iter_mut().zip(nodes).zip(cells) {
                let sequence = sequences.next();
                let is_lost = node.is_down() && cell.text.is_empty() && column.kind != "role";
                let term = terms.and_then(|terms| node.cells.get(terms)?.text.parse().ok()).unwrap_or(1);
                row.fields.push(Field {
                    text: cell.text.clone(),
                    was: cell.was.clone().filter(|was| !was.is_empty() && !is_lost),
                    is_changed: cell.is_changed && !is_lost,
                    is_failed: cell.is_failed,
                    is_sequence: sequence.is_some(),
                    tokens: sequence.unwrap_or_else(|| cell_tokens(&column.kind, cell, node, term)),
                });
            }
        }
        Self { heads, rows }
    }

    /// A table without marks. Rows are padded or truncated to the number of `heads`.
    pub fn plain(heads: Vec<String>, rows: Vec<Vec<String>>) -> Self {
        let row = |texts: Vec<String>| {
            let mut texts = texts.into_iter();
            let name = texts.next().unwrap_or_default();
            let fields = (1..heads.len()).map(|_| Field { text: texts.next().unwrap_or_default(), ..Field::default() });
            TableRow { name, status: None, fields: fields.collect() }
        };
        Self { rows: rows.into_iter().map(row).collect(), heads }
    }

    /// A `<table>` element on one line. An empty `caption` is omitted.
    pub fn html(&self, caption: &str) -> String {
        let mut out = "<table>".to_owned();
        if !caption.is_empty() {
            out += &format!("<caption>{}</caption>", escape_html(caption));
        }
        out += "<thead><tr>";
        out.extend(self.heads.iter().map(|head| format!("<th scope=\"col\">{}</th>", escape_html(head))));
        out += "</tr></thead><tbody>";
        for row in &self.rows {
            let status = row
                .status
                .as_ref()
                .map(|status| format!(" <small>{}</small>", escape_html(status)))
                .unwrap_or_default();
            out += &format!("<tr><th scope=\"row\">{}{status}</th>", escape_html(&row.name));
            out.extend(row.fields.iter().map(Field::html));
            out += "</tr>";
        }
        out + "</tbody></table>"
    }

    /// A Markdown table that ends with a newline.
    pub fn markdown(&self) -> String {
        let line = |cells: Vec<String>| format!("| {} |\n", cells.join(" | "));
        let mut out = line(self.heads.iter().map(|head| escape_markdown(head)).collect());
        out += &format!("|{}\n", "---|".repeat(self.heads.len()));
        for row in &self.rows {
            out += &line(once(escape_markdown(&row.heading())).chain(row.fields.iter().map(Field::markdown)).collect());
        }
        out
    }

    /// Draws the table, wrapping long cells.
    pub fn draw(&self, style: Style) -> Drawing {
        let chars_max = if style == Style::Inline { 28 } else { 72 };
        let plain = |text: String| Field { text, ..Field::default() };
        let mut rows: Vec<Vec<Field>> = vec![self.heads.iter().cloned().map(plain).collect()];
        rows.extend(self.rows.iter().map(|row| once(plain(row.heading())).chain(row.fields.iter().cloned()).collect()));
        let lines = |field: &Field| if field.tokens.is_empty() { wrap(&field.marked(), chars_max) } else { Vec::new() };
        let content_width =
            |field: &Field| lines(field).iter().map(|line| text_width(line)).fold(width_of(&field.tokens), f64::max);
        let column_width =
            |at: usize| rows.iter().map(|row| content_width(&row[at])).fold(0.0, f64::max) + 3.0 * PADDING;
        let widths: Vec<f64> = (0..self.heads.len()).map(column_width).collect();
        let width: f64 = widths.iter().sum();
        let (mut top, mut body) = (0.0, String::new());
        for (number, row) in rows.iter().enumerate() {
            let height = row.iter().map(|field| lines(field).len()).fold(1, usize::max) as f64 * LINE + 2.0 * PADDING;
            line(&mut body, Point { x: 0.0, y: top + height }, Point { x: width, y: top + height }, " opacity=\".15\"");
            let (mut left, middle) = (0.0, top + PADDING + LINE / 2.0);
            for (at, (field, cell_width)) in row.iter().zip(&widths).enumerate() {
                if field.is_failed || (field.is_changed && !field.is_sequence) {
                    let look = if field.is_failed { VIOLATED } else { CHANGED };
                    rect(
                        &mut body,
                        Point { x: left + 0.1, y: top + 0.15 },
                        (cell_width - 0.3, height - 0.3),
                        0.5,
                        look,
                    );
                }
                let weight = if number == 0 || at == 0 { BOLD } else { "" };
                for (down, content) in (0..).zip(lines(field)) {
                    let baseline = Point { x: left + PADDING, y: middle + 0.34 + f64::from(down) * LINE };
                    text(&mut body, baseline, "", weight, &content);
                }
                tokens::draw(&mut body, &field.tokens, Point { x: left + PADDING, y: middle });
                if field.is_failed && !field.tokens.is_empty() {
                    text(
                        &mut body,
                        Point { x: left + cell_width - 0.3, y: top + 0.95 },
                        "end",
                        " font-size=\".8\"",
                        "✗",
                    );
                }
                left += cell_width;
            }
            top += height;
        }
        Drawing { width: round(width), height: round(top + PADDING), body }
    }
}

impl TableRow {
    fn heading(&self) -> String {
        self.status.as_ref().map_or_else(|| self.name.clone(), |status| format!("{} ({status})", self.name))
    }
}

impl Field {
    fn sign(&self) -> &'static str {
        if self.is_failed { "✗ " } else { "" }
    }

    /// As in the element, a dash represents a value that was just cleared.
    fn now(&self) -> &str {
        if self.text.is_empty() && self.is_changed { "–" } else { &self.text }
    }

    fn replaced(&self) -> Option<&str> {
        self.was.as_deref().filter(|was| *was != self.text)
    }

    fn html(&self) -> String {
        let class = match (self.is_failed, self.is_changed && !self.is_sequence) {
            (true, _) => " class=\"failed\"",
            (false, true) => " class=\"changed\"",
            (false, false) => "",
        };
        let (sign, now) = (self.sign(), escape_html(self.now()));
        match self.replaced() {
            _ if !self.tokens.is_empty() => {
                format!("<td{class}>{}{}</td>", tokens::html(&self.tokens), if self.is_failed { " ✗" } else { "" })
            }
            Some(was) => format!("<td{class}>{sign}<del>{}</del> → <b>{now}</b></td>", escape_html(was)),
            None => format!("<td{class}>{sign}{now}</td>"),
        }
    }

    fn markdown(&self) -> String {
        let (sign, now) = (self.sign(), escape_markdown(if self.text.is_empty() { "–" } else { &self.text }));
        match &self.was {
            Some(was) => format!("{sign}{} → **{now}**", escape_markdown(was)),
            None if self.is_changed => format!("{sign}**{now}**"),
            None => format!("{sign}{now}"),
        }
    }

    /// The text in a drawing.
    fn marked(&self) -> String {
        let was = self.replaced().map(|was| format!("{was} → ")).unwrap_or_default();
        format!("{}{was}{}", self.sign(), self.now())
    }
}
