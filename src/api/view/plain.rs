//! Says what has changed in a table that comes without words: a user's own frames, or a plug-in without notes.

use super::conventions::{ROLE_COLUMN, is_leader};
use super::{Cell, ColumnInfo, Row, list_of};

/// The most clauses about cells. The table marks the others.
const CLAUSES_MAX: usize = 4;
/// A longer value is not quoted: it reads better in the table.
const VALUE_CHARS_MAX: usize = 32;
const NAME_CHARS_MAX: usize = 24;
/// Lists that take more comparisons than this are only said to have changed.
const COMPARISONS_MAX: usize = 10_000;

/// What some nodes do.
struct Clause {
    nodes: Vec<String>,
    /// For one node, and for several.
    verbs: [&'static str; 2],
    rest: String,
    column: Option<&'static str>,
}

/// What has changed, the most important first.
#[derive(Debug, Default)]
pub struct Changes {
    /// Each without a full stop.
    pub sentences: Vec<String>,
    /// The ids of the columns that they are about.
    pub columns: Vec<&'static str>,
}

/// Describes the nodes that come or go, then roles and leaders, and then the other cells.
pub fn changes(rows: &[Row], columns: &[ColumnInfo]) -> Changes {
    let mut clauses: Vec<Clause> = Vec::new();
    let mut add = |row: &Row, (verbs, rest): Words, column| {
        let node = beginning(&row.name, NAME_CHARS_MAX);
        match clauses.iter_mut().find(|it| it.verbs == verbs && it.rest == rest) {
            Some(clause) => clause.nodes.push(node),
            None => clauses.push(Clause { nodes: vec![node], verbs, rest, column }),
        }
    };
    let is_first = rows.iter().all(|row| row.status_was == "absent");
    for row in rows {
        if let Some(words) = of_status(row, is_first) {
            add(row, words, None);
        }
    }
    for weight in 0..3 {
        let columns = columns.iter().enumerate().filter(|(_, it)| !it.is_detail && weight_of(it) == weight);
        for (index, column) in columns {
            for row in rows {
                if let Some(words) = row.cells.get(index).and_then(|cell| of_cell(row, cell, column, rows)) {
                    add(row, words, Some(column.id));
                }
            }
        }
    }
    let mut changes = Changes::default();
    for Clause { nodes, verbs, rest, column } in clauses.into_iter().take(CLAUSES_MAX) {
        let verb = verbs[usize::from(nodes.len() > 1)];
        changes.sentences.push(format!("{} {verb} {rest}", list_of(&nodes)).trim_end().to_owned());
        changes.columns.extend(column.filter(|id| !changes.columns.contains(id)));
    }
    changes
}

/// The verbs of a clause, and what follows them.
type Words = ([&'static str; 2], String);

fn weight_of(column: &ColumnInfo) -> u8 {
    if column.id == ROLE_COLUMN { 0 } else { 2 - u8::from(is_leader(column.id)) }
}

fn of_status(row: &Row, is_first: bool) -> Option<Words> {
    let verbs = match (row.status_was, row.status) {
        ("absent", "running") if is_first => ["starts", "start"],
        ("absent", "running") => ["joins", "join"],
        ("absent", "crashed") => ["is down", "are down"],
        ("running", "crashed") => ["goes down", "go down"],
        ("crashed", "running") => ["comes back", "come back"],
        _ => return None,
    };
    Some((verbs, String::new()))
}

fn of_cell(row: &Row, cell: &Cell, column: &ColumnInfo, rows: &[Row]) -> Option<Words> {
    let filled = |text: &str| if text == "–" { String::new() } else { text.to_owned() };
    let (was, now) = (filled(cell.was.as_deref().unwrap_or_default()), filled(&cell.text));
    if !cell.is_changed || was == now {
        return None;
    }
    let is_short = |text: &str| text.chars().nth(VALUE_CHARS_MAX).is_none();
    // A start or a crash changes every cell, of which only a crown is news.
    if !row.status_was.is_empty() {
        return (column.id == ROLE_COLUMN && is_leader(&now)).then_some((["is", "are"], now));
    }
    let title = beginning(column.title, VALUE_CHARS_MAX);
    let is_node = |name: &str| rows.iter().any(|row| row.name == name);
    let has_new_crown = row.cells.iter().any(|it| it.is_changed && it.tone == "leader");
    Some(match weight_of(column) {
        0 if !now.is_empty() && is_short(&now) => (["becomes", "become"], now),
        1 if now == row.name && has_new_crown => return None,
        1 if now == row.name => (["takes itself for the", "take themselves for the"], column.id.to_owned()),
        1 if is_node(&now) => (["now follows", "now follow"], now),
        1 if now.is_empty() => (["has no", "have no"], column.id.to_owned()),
        _ if now.is_empty() => (["clears", "clear"], title),
        _ => match of_list(cell, &was, &title).filter(|(_, rest)| is_short(&rest[..rest.len() - title.len()])) {
            Some(words) => words,
            None if is_short(&now) => (["sets", "set"], format!("{title} to {now}")),
            None => (["changes", "change"], title),
        },
    })
}

/// What a list gains and loses. A cell's text has a blank between its items.
fn of_list(cell: &Cell, was: &str, title: &str) -> Option<Words> {
    let before: Vec<String> = was.split(' ').filter(|item| !item.is_empty()).map(str::to_owned).collect();
    let now: Vec<String> = cell.text.split(' ').map(str::to_owned).collect();
    if now.len() != cell.values.len() || (now.len() == 1 && (before.len() < 2 || !before.contains(&now[0]))) {
        return None;
    }
    // A log may be long, and mostly changes at its end.
    let same = before.iter().zip(&now).take_while(|(before, now)| before == now).count();
    let (mut removed, mut added) = (before[same..].to_vec(), Vec::new());
    if removed.len() * (now.len() - same) > COMPARISONS_MAX {
        return None;
    }
    for item in &now[same..] {
        match removed.iter().position(|other| other == item) {
            Some(place) => drop(removed.remove(place)),
            None => added.push(item.clone()),
        }
    }
    Some(match (list_of(&added), list_of(&removed)) {
        _ if added.is_empty() && removed.is_empty() => return None,
        (added, _) if removed.is_empty() => (["adds", "add"], format!("{added} to {title}")),
        (_, removed) if added.is_empty() => (["removes", "remove"], format!("{removed} from {title}")),
        (added, removed) => (["replaces", "replace"], format!("{removed} by {added} in {title}")),
    })
}

/// The first `chars_max` characters of a text, with an ellipsis if there are more.
pub fn beginning(text: &str, chars_max: usize) -> String {
    match text.char_indices().nth(chars_max) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
