//! Builds the rows, cells and grids of [`crate::view`] from a world, marking the changes since an earlier one.

use super::words::status_word;
use crate::collections::{SortedMap, sort_by_key};
use crate::info::{PropertyInfo, ProtocolInfo};
use crate::model::Presentation;
use crate::node::{Finding, NodeId, ParamInfo, ParamSet, start};
use crate::scenario::{EachNode, showing, showing_as};
use crate::timeline::PropertyStatus;
use crate::view::{
    Cell, Change, ColumnInfo, Content, CutLink, Grid, GridNode, GridPair, MomentCell, Pair, Param, PropertyResult, Row,
    Timer,
};
use crate::world::{Machine, Status, World};

/// Each node's status and cells at one frame, before diffing.
pub type Contents = SortedMap<NodeId, (&'static str, Vec<Content>)>;

/// The contents of all cells.
pub fn contents<P: Presentation>(world: &World<P>) -> Contents {
    let columns = &P::info(world.rules()).columns;
    let cells = |node, machine| match showing(world, node) {
        Some(showing) => (0..columns.len()).map(|column| P::cell(&showing, column)).collect(),
        None => at_rest(world, columns, node, machine),
    };
    world.machines().map(|(node, machine)| (node, (status_word(machine.status()), cells(node, machine)))).collect()
}

/// The cells of a node that is down: its durable columns, as it would recover them from disk.
fn at_rest<P: Presentation>(
    world: &World<P>,
    columns: &[ColumnInfo],
    me: NodeId,
    machine: &Machine<P>,
) -> Vec<Content> {
    let found = on_disk(world, me, machine);
    let showing = found.as_ref().and_then(|state| showing_as(world, me, state));
    let cell = |(index, column): (usize, &ColumnInfo)| match &showing {
        Some(showing) if is_on_disk(world, me, column) => P::cell(showing, index),
        _ => Content::default(),
    };
    columns.iter().enumerate().map(cell).collect()
}

fn is_on_disk<P: Presentation>(world: &World<P>, me: NodeId, column: &ColumnInfo) -> bool {
    let is_saved_in_real_time = P::info(world.rules()).appearance.real_time_durable_columns.contains(&column.id);
    column.is_durable || (is_saved_in_real_time && world.context(me).is_some_and(|ctx| ctx.is_real_time))
}

/// The state with which a crashed node would start from its disk.
pub fn on_disk<P: Presentation>(world: &World<P>, me: NodeId, machine: &Machine<P>) -> Option<P::State> {
    if machine.status() == Status::Crashed { restarted(world, me, machine) } else { None }
}

/// The same for any node that is down, including one that has left.
pub(super) fn restarted<P: Presentation>(world: &World<P>, me: NodeId, machine: &Machine<P>) -> Option<P::State> {
    let ctx = world.context(me)?;
    // With one time for all frames, a plug-in starts it only once.
    Some(start(&ctx.at(0), machine.disk()).0)
}

/// The rows of the State table: `now` compared with `was`.
pub fn rows<P: Presentation>(
    world: &World<P>,
    now: &Contents,
    was: &Contents,
    statuses: &[PropertyStatus<P>],
    acted: Option<NodeId>,
) -> Vec<Row> {
    let columns = &P::info(world.rules()).columns;
    let absent = ("absent", Vec::new());
    now.iter()
        .map(|(node, (status, contents))| {
            let (status_was, contents_were) = was.get(node).unwrap_or(&absent);
            let is_new = *status_was == "absent";
            let cells = contents.iter().enumerate().map(|(column, content)| {
                // The text of a durable cell may also show volatile state, such as how much of a log is committed.
                let is_intact = |before: &&Content| *status == "crashed" && before.values == content.values;
                let before = contents_were.get(column);
                let is_durable = columns.get(column).is_some_and(|column| column.is_durable);
                let cell = compared(content, before.filter(|before| !(is_durable && is_intact(before))));
                Cell {
                    is_changed: cell.is_changed || (is_new && !content.text.is_empty()),
                    is_failed: is_proof(statuses, *node, columns.get(column).map(|column| column.id)),
                    ..cell
                }
            });
            Row {
                node: node.0,
                name: world.roster().name(*node).to_owned(),
                status,
                status_was: if status_was == status { "" } else { status_was },
                acted: acted == Some(*node),
                cells: cells.collect(),
                timers: timers(world, *node),
            }
        })
        .collect()
}

/// Appends the computed columns to each row: ✓ or ✗ if the node is up and the condition applies to it.
pub fn add_computed(rows: &mut [Row], computed: &[EachNode], now: &Contents, was: &Contents) {
    for row in rows {
        let answer = |contents: &Contents, condition: &EachNode| {
            let (status, contents) = contents.get(&NodeId(row.node))?;
            let runs = ["running", "paused"].contains(status);
            Some(match condition.answer(&row.name, contents).filter(|_| runs) {
                Some(true) => Content::word("✓").toned("good"),
                Some(false) => Content::word("✗"),
                None => Content::default(),
            })
        };
        for condition in computed {
            let (now, before) = (answer(now, condition).unwrap_or_default(), answer(was, condition));
            let cell = compared(&now, before.as_ref());
            row.cells.push(Cell { is_changed: cell.is_changed || (before.is_none() && !now.text.is_empty()), ..cell });
        }
    }
}

/// Diffs a cell against its previous content, if any.
pub fn compared(now: &Content, before: Option<&Content>) -> Cell {
    let before = before.filter(|before| *before != now);
    Cell {
        text: now.text.clone(),
        values: now.values.clone(),
        tone: now.tone,
        was: before.map(|before| before.text.clone()).filter(|text| *text != now.text),
        is_changed: before.is_some(),
        is_failed: false,
    }
}

/// Whether a cell is evidence of a property violation.
fn is_proof<P: Presentation>(statuses: &[PropertyStatus<P>], node: NodeId, id: Option<&str>) -> bool {
    statuses.iter().filter(|status| status.is_broken).any(|status| match &status.finding {
        Finding::Broken { cells, .. } => cells.iter().any(|(proof, column)| *proof == node && Some(*column) == id),
        Finding::Holds | Finding::Unchecked { .. } => false,
    })
}

fn timers<P: Presentation>(world: &World<P>, node: NodeId) -> Vec<Timer> {
    let Some(machine) = world.machine(node) else { return Vec::new() };
    let roster = world.roster();
    let mut timers: Vec<(u64, Timer)> = machine
        .timers()
        .filter(|(_, setting)| !setting.rests())
        .map(|(timer, setting)| {
            let left_ms = setting.held_ms.unwrap_or_else(|| setting.due_ms.saturating_sub(world.now_ms()));
            let shown = Timer {
                word: P::timer_word(&timer, roster),
                title: P::timer_title(&timer, roster),
                left_ms: left_ms as f64,
                total_ms: setting.total_ms as f64,
                is_held: setting.held_ms.is_some(),
            };
            (left_ms, shown)
        })
        .collect();
    sort_by_key(&mut timers, |(left_ms, _)| *left_ms);
    timers.into_iter().map(|(_, timer)| timer).collect()
}

pub(super) fn changes_in(info: &ProtocolInfo, rows: &[Row]) -> Vec<MomentCell> {
    let changes_of = |row: &Row| {
        let columns = info.columns.iter().zip(&row.cells);
        columns
            .filter(|(_, cell)| cell.was.is_some() || (cell.is_changed && row.status_was == "absent"))
            .map(|(column, cell)| Change {
                column: column.title,
                was: cell.was.clone().unwrap_or_default(),
                now: cell.text.clone(),
                is_failed: cell.is_failed,
            })
            .collect()
    };
    rows.iter()
        .map(|row| MomentCell {
            node: row.node,
            changes: if row.status == "running" || row.status == "paused" { changes_of(row) } else { Vec::new() },
            status: match (row.status_was, row.status) {
                ("", _) => "",
                ("absent", _) => "started",
                ("crashed", "running") => "restarted",
                ("paused", "running") => "resumed",
                (_, status) => status,
            },
        })
        .collect()
}

/// The status of each property.
pub fn properties<P: Presentation>(world: &World<P>, statuses: &[PropertyStatus<P>]) -> Vec<PropertyResult> {
    let result = |(property, status): (PropertyInfo, &PropertyStatus<P>)| {
        let words = match status.reported() {
            Finding::Holds => String::new(),
            Finding::Unchecked { why } => P::narrate(why, None, world.roster()).sentence(NodeId(0), world.roster()),
            Finding::Broken { why, cells } => {
                let subject = cells.first().map_or(NodeId(0), |(node, _)| *node);
                P::narrate(why, None, world.roster()).sentence(subject, world.roster())
            }
        };
        PropertyResult {
            id: property.id,
            status: match status.reported() {
                _ if status.is_broken => "broken",
                Finding::Holds => "holds",
                Finding::Unchecked { .. } => "unchecked",
                Finding::Broken { .. } => "open",
            },
            words,
            frame: usize::try_from(status.since_frame).ok(),
        }
    };
    P::properties(world.rules()).zip(statuses).map(result).collect()
}

/// Which rules are on.
pub fn rules<P: Presentation>(world: &World<P>) -> Vec<bool> {
    (0..P::rule_count(world.rules())).map(|index| P::is_on(world.rules(), index)).collect()
}

/// The parameters, in the form that the page displays.
pub fn params(set: &impl ParamSet) -> Vec<Param> {
    param_values(set.infos())
}

pub(super) fn param_values(infos: Vec<ParamInfo>) -> Vec<Param> {
    let shown = |info: ParamInfo| Param {
        id: info.id,
        title: info.title,
        help: info.help,
        unit: info.unit,
        value: info.value,
        choices: info.choices.to_vec(),
    };
    infos.into_iter().map(shown).collect()
}

/// The links that are cut.
pub fn cuts<P: Presentation>(world: &World<P>) -> Vec<CutLink> {
    let name = |node| world.roster().name(node).to_owned();
    world.network().cuts().map(|(from, to)| CutLink { from: name(from), to: name(to) }).collect()
}

/// Each node's relation to every other node, before diffing.
pub fn pairs<P: Presentation>(world: &World<P>, relation: usize) -> Vec<Vec<Pair>> {
    if relation >= P::info(world.rules()).relations.len() {
        return Vec::new();
    }
    let ids: Vec<NodeId> = world.roster().ids().collect();
    let row = |(node, _)| match showing(world, node) {
        Some(showing) => ids.iter().map(|other| P::pair(&showing, relation, *other)).collect(),
        None => vec![Pair::default(); ids.len()],
    };
    world.machines().map(row).collect()
}

/// A node × node grid: `now` compared with `was`.
pub fn grid<P: Presentation>(
    world: &World<P>,
    relation: &'static str,
    frame: usize,
    now: Vec<Vec<Pair>>,
    was: &[Vec<Pair>],
) -> Grid {
    let node = |(node, machine): (NodeId, &Machine<P>)| GridNode {
        node: node.0,
        name: world.roster().name(node).to_owned(),
        status: status_word(machine.status()),
    };
    let nothing = Pair::default();
    let compare = |(i, row): (usize, Vec<Pair>)| {
        let pair = |(j, pair): (usize, Pair)| {
            let before = was.get(i).and_then(|row| row.get(j)).unwrap_or(&nothing);
            let is_changed = (before.holds, &before.mark) != (pair.holds, &pair.mark);
            GridPair { was: is_changed.then(|| before.mark.clone()), is_changed, pair }
        };
        row.into_iter().enumerate().map(pair).collect()
    };
    Grid {
        relation,
        frame,
        nodes: world.machines().map(node).collect(),
        pairs: now.into_iter().enumerate().map(compare).collect(),
    }
}
