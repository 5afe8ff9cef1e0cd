//! Builds a [`Listing`]: each node's rows of a sheet at one frame, diffed against an earlier frame.

use super::frame::{compared, on_disk};
use super::words::status_word;
use crate::collections::SortedMap;
use crate::model::Presentation;
use crate::node::NodeId;
use crate::scenario::{showing, showing_as};
use crate::view::{ListedNode, ListedRow, Listing, NodeView, SheetRow, SheetRows};
use crate::world::{Machine, World};

/// The maximum number of rows in a listing, chosen so that it can be redrawn while the slider is dragged. The nodes
/// share the rows equally, with at least one each.
pub const ROWS_MAX: usize = 120;

/// The rows of each node in a sheet at one frame, before they are compared.
#[derive(Default)]
pub struct Filled {
    nodes: Vec<ListedNode>,
    rows: SortedMap<NodeId, SheetRows>,
    /// The row limit per node.
    share: usize,
}

/// As [`fill`], for the sheet with this index.
pub(super) fn fill_sheet<P: Presentation>(
    world: &World<P>,
    sheet: usize,
    only: Option<NodeId>,
    like: Option<&Filled>,
) -> Filled {
    let is_durable = P::info(world.rules()).sheets[sheet].is_durable;
    fill_by(world, (is_durable, &|node, rows| P::rows(node, sheet, rows)), only, like)
}

/// Whether a sheet survives a crash, and what adds a node's rows to it.
type Source<'a, P> = (bool, &'a dyn Fn(&NodeView<'_, P>, &mut SheetRows));

fn fill_by<P: Presentation>(
    world: &World<P>,
    sheet: Source<'_, P>,
    only: Option<NodeId>,
    like: Option<&Filled>,
) -> Filled {
    let machines = || world.machines().filter(|(node, _)| only.is_none_or(|only| only == *node));
    let share = like.map_or_else(|| share_of(machines().count()), |like| like.share);
    let mut filled = Filled { share, ..Filled::default() };
    for (node, machine) in machines() {
        filled.nodes.push(ListedNode {
            node: node.0,
            name: world.roster().name(node).to_owned(),
            status: status_word(machine.status()),
            rows: Vec::new(),
            more: 0,
        });
        filled.rows.insert(node, rows_of(world, sheet, (node, machine), share));
    }
    filled
}

/// The row limit per node for a cluster of this size.
fn share_of(nodes: usize) -> usize {
    (ROWS_MAX / nodes.max(1)).max(1)
}

fn rows_of<P: Presentation>(
    world: &World<P>,
    (is_durable, add_rows): Source<'_, P>,
    (me, machine): (NodeId, &Machine<P>),
    max: usize,
) -> SheetRows {
    let mut rows = SheetRows::new(max);
    if let Some(showing) = showing(world, me) {
        add_rows(&showing, &mut rows);
    } else if is_durable {
        let found = on_disk(world, me, machine);
        let showing = found.as_ref().and_then(|state| showing_as(world, me, state));
        showing.iter().for_each(|showing| add_rows(showing, &mut rows));
    }
    rows
}

/// As [`listing`], for the sheet with this id.
pub(super) fn compare(sheet: &'static str, (frame, now): (usize, &Filled), (since, was): (usize, &Filled)) -> Listing {
    let mut nodes = now.nodes.clone();
    let nothing = SheetRows::default();
    for node in &mut nodes {
        let rows = now.rows.get(&NodeId(node.node)).unwrap_or(&nothing);
        node.rows = rows_between(rows, was.rows.get(&NodeId(node.node)).unwrap_or(&nothing));
        node.more = rows.more();
    }
    let is_changed = |row: &&ListedRow| !row.turn.is_empty() || row.cells.iter().any(|cell| cell.is_changed);
    let changed = nodes.iter().map(|node| node.rows.iter().filter(is_changed).count()).sum();
    Listing { sheet, frame, since, changed, nodes }
}

/// Diffs a node's rows, keeping removed rows at their old positions.
///
/// In a truncated list, the last rows may enter or leave the view only because earlier rows changed. They are marked as
/// neither new nor removed.
fn rows_between(now: &SheetRows, was: &SheetRows) -> Vec<ListedRow> {
    let (at, at_before) = (places(now), places(was));
    let kept_until = |rows: &[SheetRow], places: &SortedMap<&str, usize>| {
        rows.iter().rposition(|row| places.contains_key(&*row.key)).map_or(0, |last| last + 1)
    };
    let news_end = if was.more() > 0 { kept_until(now.rows(), &at_before) } else { usize::MAX };
    let gone_end = if now.more() > 0 { kept_until(was.rows(), &at) } else { usize::MAX };
    // The run of removed rows that starts at this index of the old list.
    let gone_from = |place: usize| {
        let rest = was.rows().iter().enumerate().skip(place);
        let gone = rest.take_while(|(place, row)| *place < gone_end && !at.contains_key(&*row.key));
        gone.map(|(_, row)| listed(row, None, "gone")).collect::<Vec<ListedRow>>()
    };
    let mut rows = gone_from(0);
    for (place, row) in now.rows().iter().enumerate() {
        match at_before.get(&*row.key) {
            Some(&before) => {
                rows.push(listed(row, was.rows().get(before), ""));
                rows.extend(gone_from(before + 1));
            }
            None => rows.push(listed(row, None, if place < news_end { "new" } else { "" })),
        }
    }
    rows
}

/// The index of each row, by key.
fn places(rows: &SheetRows) -> SortedMap<&str, usize> {
    rows.rows().iter().enumerate().map(|(place, row)| (&*row.key, place)).collect()
}

fn listed(row: &SheetRow, before: Option<&SheetRow>, turn: &'static str) -> ListedRow {
    let was = |column: usize| before.and_then(|before| before.cells.get(column));
    let cells = row.cells.iter().enumerate().map(|(column, content)| compared(content, was(column)));
    ListedRow { key: row.key.clone(), turn, cells: cells.collect() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::Content;

    /// Parses rows written as "key=value", keeping at most `max`.
    fn rows(max: usize, words: &str) -> SheetRows {
        let mut rows = SheetRows::new(max);
        for word in words.split_whitespace() {
            let (key, value) = word.split_once('=').unwrap_or((word, ""));
            rows.add(|| SheetRow { key: key.to_owned(), cells: vec![Content::word(value)] });
        }
        rows
    }

    fn check(was: &SheetRows, now: &SheetRows, wanted: &str) {
        let described = rows_between(now, was).into_iter().map(|row| {
            let cell = &row.cells[0];
            let change = cell.was.as_ref().map(|was| format!("={was}→{}", cell.text)).unwrap_or_default();
            format!(
                "{}{}{change}",
                match row.turn {
                    "new" => "+",
                    "gone" => "-",
                    _ => "",
                },
                row.key
            )
        });
        assert_eq!(described.collect::<Vec<_>>().join(" "), wanted);
    }

    #[test]
    fn rows_are_compared_by_their_keys() {
        let free = |words| rows(9, words);
        check(&free("a=1 b=1"), &free("a=1 b=2"), "a b=1→2");
        check(&free("a b"), &free("x a b y"), "+x a b +y");
        check(&free("a b c d"), &free("b d"), "-a b -c d");
        check(&free("a b c"), &free(""), "-a -b -c");
        check(&free(""), &free("a b"), "+a +b");
        check(&free("a b c"), &free("c a"), "c a -b");
    }

    #[test]
    fn nodes_share_the_row_limit() {
        assert_eq!([0, 1, 5, 120, 1_000].map(share_of), [120, 120, 24, 1, 1]);
    }

    #[test]
    fn truncation_does_not_mark_rows_as_new_or_removed() {
        check(&rows(3, "c b a"), &rows(3, "d c b a"), "+d c b");
        check(&rows(3, "d c b a"), &rows(3, "c b a"), "-d c b a");
        check(&rows(2, "d c b a"), &rows(2, "c b a"), "-d c b");
        check(&rows(2, "d c b a"), &rows(2, "d b a"), "d b");
    }
}
