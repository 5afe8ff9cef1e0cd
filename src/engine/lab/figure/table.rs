//! A table as HTML, Markdown or SVG.

use std::iter::once;

use super::svg::{ACCENT, BOLD, CHAR_WIDTH, Drawing, FAILED, LINE, PADDING, Point, Style, line, round, text, wrap};
use super::{escape_html, escape_markdown};
use crate::view::{ColumnCard, Frame, Row};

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
    status: Option<&'static str>,
    fields: Vec<Field>,
}

#[derive(Clone, Debug, Default)]
struct Field {
    text: String,
    /// The previous text, if there was any.
    was: Option<String>,
    is_changed: bool,
    is_failed: bool,
    /// Cleared because the node has just become leader. Struck out, the votes that it won with would look lost.
    is_spent: bool,
}

impl Table {
    /// The state of the nodes at a frame, with changes and failures marked. `shown` are indices into `columns`.
    pub fn of_frame(frame: &Frame, columns: &[ColumnCard], shown: &[usize]) -> Self {
        let row = |row: &Row| {
            let is_new_leader = row.cells.iter().any(|cell| cell.tone == "leader" && cell.is_changed);
            let field = |index: &usize| {
                let Some(cell) = row.cells.get(*index) else { return Field::default() };
                let was = cell.was.clone().filter(|was| !was.is_empty());
                let is_cleared = was.is_some() && ["", "–"].contains(&&*cell.text);
                let is_spent = is_new_leader && is_cleared && !cell.is_failed && !columns[*index].is_durable;
                Field { text: cell.text.clone(), was, is_changed: cell.is_changed, is_failed: cell.is_failed, is_spent }
            };
            let status = Some(row.status).filter(|status| *status != "running");
            TableRow { name: row.name.clone(), status, fields: shown.iter().map(field).collect() }
        };
        let heads = once("Node").chain(shown.iter().map(|index| columns[*index].title));
        Self { heads: heads.map(str::to_owned).collect(), rows: frame.rows.iter().map(row).collect() }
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
            let status = row.status.map(|status| format!(" <small>{status}</small>")).unwrap_or_default();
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
        let cell = |(text, underline): (String, Option<&'static str>)| (wrap(&text, chars_max, style), underline);
        let mut rows: Vec<Vec<_>> = vec![self.heads.iter().map(|head| cell((head.clone(), None))).collect()];
        for row in &self.rows {
            rows.push(once((row.heading(), None)).chain(row.fields.iter().map(Field::marked)).map(cell).collect());
        }
        let chars = |at: usize| rows.iter().flat_map(|row| &row[at].0).map(|text| text.chars().count()).max();
        let widths: Vec<f64> =
            (0..self.heads.len()).map(|at| chars(at).unwrap_or(0) as f64 * CHAR_WIDTH + 3.0 * PADDING).collect();
        let width: f64 = widths.iter().sum();
        let (mut top, mut body) = (0.0, String::new());
        for (number, row) in rows.iter().enumerate() {
            let bottom = top + row.iter().map(|(lines, _)| lines.len()).max().unwrap_or(1) as f64 * LINE + PADDING;
            line(&mut body, Point { x: 0.0, y: bottom }, Point { x: width, y: bottom }, " opacity=\".25\"");
            let mut left = 0.0;
            for (at, ((lines, underline), cell_width)) in row.iter().zip(&widths).enumerate() {
                let weight = if number == 0 || at == 0 { BOLD } else { "" };
                for (down, content) in (1..).zip(lines) {
                    let baseline = Point { x: left + PADDING, y: top + f64::from(down) * LINE - 0.15 };
                    text(&mut body, baseline, "", weight, content);
                }
                if let Some(colour) = underline {
                    let stroke = format!(" stroke=\"{colour}\" stroke-width=\".18\"");
                    line(&mut body, Point { x: left, y: bottom }, Point { x: left + cell_width, y: bottom }, &stroke);
                }
                left += cell_width;
            }
            top = bottom;
        }
        Drawing { width: round(width), height: round(top + PADDING), body }
    }
}

impl TableRow {
    fn heading(&self) -> String {
        self.status.map_or_else(|| self.name.clone(), |status| format!("{} ({status})", self.name))
    }
}

impl Field {
    fn sign(&self) -> &'static str {
        if self.is_failed { "✗ " } else { "" }
    }

    /// As in the element, a dash stands for a value that has just gone.
    fn now(&self) -> &str {
        if self.text.is_empty() && self.is_changed { "–" } else { &self.text }
    }

    fn replaced(&self) -> Option<&str> {
        self.was.as_deref().filter(|was| *was != self.text)
    }

    fn html(&self) -> String {
        let class = match (self.is_failed, self.is_changed) {
            (true, _) => " class=\"failed\"",
            (false, true) => " class=\"changed\"",
            (false, false) => "",
        };
        let (sign, now) = (self.sign(), escape_html(self.now()));
        match self.replaced() {
            _ if self.is_spent => "<td class=\"changed\"><i>no longer needed</i></td>".to_owned(),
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

    /// The text in a drawing, and the colour of the line under it.
    fn marked(&self) -> (String, Option<&'static str>) {
        let was = self.replaced().map(|was| format!("{was} → ")).unwrap_or_default();
        let colour = if self.is_failed { Some(FAILED) } else { self.is_changed.then_some(ACCENT) };
        (format!("{}{was}{}", self.sign(), self.now()), colour)
    }
}
