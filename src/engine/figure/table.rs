//! A card's table as text, in HTML or Markdown.

use std::iter::once;

use super::direction::kept_left;
use super::{escape_html, escape_markdown};
use crate::lab::card::{CardColumn, CardNode};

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
    /// In the column of roles, the role without its sign, or the status of a node that is down. HTML is read aloud, and
    /// has this in place of the text.
    role: Option<String>,
}

impl Table {
    /// The state of the nodes, with changes and violations marked. `shown` are indices of `columns`; unknown ones are left out.
    pub(super) fn of_nodes(columns: &[CardColumn], nodes: &[&CardNode], shown: &[usize]) -> Self {
        let shown: Vec<_> = shown.iter().filter_map(|index| Some((*index, columns.get(*index)?))).collect();
        let heads = once("Node".to_owned()).chain(shown.iter().map(|(_, column)| column.title.clone())).collect();
        let row = |node: &&CardNode| TableRow {
            name: node.name.clone(),
            status: Some(node.status.clone()).filter(|status| status != "running"),
            fields: shown.iter().map(|(index, column)| Field::of(node, *index, column)).collect(),
        };
        Self { heads, rows: nodes.iter().map(row).collect() }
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
}

impl TableRow {
    fn heading(&self) -> String {
        self.status.as_ref().map_or_else(|| self.name.clone(), |status| format!("{} ({status})", self.name))
    }
}

impl Field {
    fn of(node: &CardNode, index: usize, column: &CardColumn) -> Self {
        let Some(cell) = node.cells.get(index) else { return Self::default() };
        let is_lost = node.is_down() && cell.text.is_empty() && column.kind != "role";
        let role = cell.values.first().or(node.is_down().then_some(&node.status));
        Self {
            text: cell.text.clone(),
            was: cell.was.clone().filter(|was| !was.is_empty() && !is_lost),
            is_changed: cell.is_changed && !is_lost,
            is_failed: cell.is_failed,
            role: role.filter(|_| column.kind == "role").cloned(),
        }
    }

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
        let class = match (self.is_failed, self.is_changed) {
            (true, _) => " class=\"failed\"",
            (false, true) => " class=\"changed\"",
            (false, false) => "",
        };
        let (sign, now) = (self.sign(), escape_html(self.role.as_deref().unwrap_or(self.now())));
        let is_role_sign = |sign: char| self.role.is_some() && !sign.is_alphanumeric();
        match self.replaced().map(|was| was.trim_start_matches(is_role_sign)) {
            Some(was) => format!("<td{class}>{sign}<del>{}</del> → <b>{now}</b></td>", escape_html(&kept_left(was))),
            None => format!("<td{class}>{sign}{now}</td>"),
        }
    }

    fn markdown(&self) -> String {
        let (sign, now) = (self.sign(), escape_markdown(if self.text.is_empty() { "–" } else { &self.text }));
        match &self.was {
            Some(was) => format!("{sign}{} → **{now}**", escape_markdown(&kept_left(was))),
            None if self.is_changed => format!("{sign}**{now}**"),
            None => format!("{sign}{now}"),
        }
    }
}
